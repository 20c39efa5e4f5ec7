// kafka-dump-log: DumpLogSegments of Apache Kafka.
#include <cstdio>

#include <fmt/core.h>

#include "cmd/cli/records/segment_dump.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/shims/tool.h"
#include "wire/base/text.h"

namespace cli::shims {
namespace {

constexpr std::string_view kOfApache = "not part of this tool; Apache's own has it";

constexpr OptionRow kDumpLogOptions[] = {
    {"files", Takes::kText, "REQUIRED: the files, divided by commas."},
    {"print-data-log", Takes::kNothing, "Keys and values, too."},
    {"deep-iteration", Takes::kNothing, "Each record of a batch."},
    {"skip-record-metadata", Takes::kNothing, "Keys and values only."},
    {"cluster-metadata-decoder", Takes::kNothing, "Values are records of the metadata log."},
    {"max-bytes", Takes::kInteger, "So many bytes of a log."},
    {"max-message-size", Takes::kInteger, "Size of the largest message.", Use::kGiven,
     "batches of any size are read"},
    {"index-sanity-check", Takes::kNothing, "Only whether an index is sound."},
    {"verify-index-only", Takes::kNothing, "Only whether an index agrees with its log."},
    {"key-decoder-class", Takes::kOptionalText, "StringDecoder, which is the default."},
    {"value-decoder-class", Takes::kOptionalText, "The same of values."},
    {"offsets-decoder", Takes::kNothing, "", Use::kRefused, kOfApache},
    {"transaction-log-decoder", Takes::kNothing, "", Use::kRefused, kOfApache},
    {"share-group-state-decoder", Takes::kNothing, "", Use::kRefused, kOfApache},
    {"remote-log-metadata-decoder", Takes::kNothing, "", Use::kRefused, kOfApache},
    kHelpRow,
    kVersionRow,
};

void print_dumped(const std::string& lines) {
  std::fwrite(lines.data(), 1, lines.size(), stdout);
}

// Where both streams go to one file, the problem must not stand in the middle of a line.
void report_dump_problem(const std::string& problem) {
  std::fflush(stdout);
  std::fprintf(stderr, "%s\n", problem.c_str());
}

}  // namespace

int kafka_dump_log(const Words& words) {
  const Parsed parsed =
      parse_tool(kDumpLogOptions, words,
                 "This tool helps to parse a log file and dump its contents to the "
                 "console, useful for debugging a seemingly corrupt log segment.");
  if (parsed.exit_code) return *parsed.exit_code;
  const ToolOptions& options = parsed.options;
  if (const auto given = require_option(options, "files"); !given.ok()) {
    return usage(given.error().detail, kDumpLogOptions);
  }
  for (const char* decoder : {"key-decoder-class", "value-decoder-class"}) {
    if (!options.value_or(decoder, "StringDecoder").ends_with("StringDecoder")) {
      return failed(fmt::format("--{} {}: this tool prints text; Apache's own loads other classes",
                                decoder, options.value_or(decoder, "")));
    }
  }
  SegmentDumpOptions dumping;
  const bool metadata = options.has("cluster-metadata-decoder");
  dumping.payloads = options.has("print-data-log") || metadata;
  dumping.skip_record_metadata = options.has("skip-record-metadata");
  dumping.records =
      dumping.payloads || options.has("deep-iteration") || dumping.skip_record_metadata;
  if (metadata) dumping.payload = SegmentDumpOptions::Payload::kMetadata;
  dumping.bytes_max = options.number_or("max-bytes", INT32_MAX);
  if (options.has("index-sanity-check")) {
    dumping.index = SegmentDumpOptions::Index::kSanity;
  } else if (options.has("verify-index-only")) {
    dumping.index = SegmentDumpOptions::Index::kVerify;
  }
  for (const std::string& path : wire::split(options.value_or("files", ""), ',')) {
    const auto dump = dump_segment_file(path, dumping, {print_dumped, report_dump_problem});
    if (!dump.ok()) {
      report_dump_problem(dump.error().detail);
      return 1;
    }
  }
  return 0;
}

}  // namespace cli::shims
