// `odradek produce`: each line of a file or of standard input is a record.
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>

#include <CLI/CLI.hpp>
#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include "cmd/cli/cli.h"
#include "cmd/cli/records/format.h"
#include "cmd/cli/records/json_records.h"
#include "cmd/cli/records/line_source.h"
#include "cmd/cli/records/record_properties.h"
#include "cmd/cli/records/schema_options.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/interrupt.h"
#include "cmd/client/records/producer.h"
#include "cmd/registry/reading/record_codec.h"

namespace cli {
namespace {

struct ProduceOptions {
  Surface surface;
  std::string topic;
  std::string file;
  std::string key_separator;
  std::string key;
  std::vector<std::string> headers;
  std::string codec;
  std::string acks;
  std::string delimiter;
  int32_t partition = -1;
  bool json = false;
  bool encode = false;
  std::string key_subject;
  std::string value_subject;
  std::string message;
  std::string registry;
};

wire::Result<client::ProducerOptions> producer_options(const ProduceOptions& options,
                                                       client::ClientProperties properties) {
  if (!options.codec.empty()) {
    if (!wire::compression_by_name(options.codec)) {
      return client::wrong("--codec takes none, gzip, snappy, lz4 or zstd, not \"" + options.codec +
                           "\"");
    }
    properties["compression.type"] = options.codec;
  }
  if (const std::string& acks = options.acks; !acks.empty()) {
    if (acks != "all" && acks != "-1" && acks != "1" && acks != "0") {
      return client::wrong("--acks takes all, 1 or 0, not \"" + acks + "\"");
    }
    properties["acks"] = acks;
  }
  client::ProducerOptions producer{.topic = options.topic, .is_idempotent = true};
  if (auto read = read_producer_properties(properties, producer); !read.ok()) return read.error();
  return producer;
}

// Makes records of lines.
class LineRecords {
 public:
  static wire::Result<LineRecords> create(const ProduceOptions& options) {
    LineRecords records(options);
    for (const std::string& header : options.headers) {
      const size_t equals = header.find('=');
      if (equals == std::string::npos)
        return client::wrong("a header is name=value, not \"" + header + "\"");
      records.headers_.emplace_back(header.substr(0, equals), header.substr(equals + 1));
    }
    // A backslash that begins no escape stands for itself.
    records.key_separator_ = unescape(options.key_separator).value_or(options.key_separator);
    if (auto found = records.find_schemas(); !found.ok()) return found.error();
    return records;
  }

  // Nothing if the line ends no record.
  wire::Result<std::optional<client::OutgoingRecord>> add_line(std::string_view line) {
    ++line_number_;
    if (line_number_ == 1 && options_.delimiter.empty() && line.starts_with(wire::kUtf8Mark)) {
      line.remove_prefix(wire::kUtf8Mark.size());
    }
    auto read = options_.json ? json_.add_line(line) : std::optional(split_line(line));
    if (!read.ok())
      return client::wrong("line " + std::to_string(line_number_) + ": " + read.error().detail);
    if (!*read) return read;
    client::OutgoingRecord& record = **read;
    if (!record.key && !options_.key.empty()) record.key = options_.key;
    record.partition = options_.partition;
    record.headers.insert(record.headers.end(), headers_.begin(), headers_.end());
    if (auto encoded = encode(key_encoder_, "key", record.key); !encoded.ok())
      return encoded.error();
    if (auto encoded = encode(value_encoder_, "value", record.value); !encoded.ok())
      return encoded.error();
    return read;
  }
  wire::Status finish() const { return json_.finish(); }

 private:
  explicit LineRecords(const ProduceOptions& options) : options_(options) {}

  wire::Status find_schemas() {
    std::string value_subject = options_.value_subject;
    if (value_subject.empty() && options_.encode) value_subject = options_.topic + "-value";
    if (value_subject.empty() && !options_.message.empty())
      return client::wrong("--message needs --encode or --value-subject");
    if (value_subject.empty() && options_.key_subject.empty()) {
      if (options_.registry.empty()) return {};
      return client::wrong("--schema-registry needs --encode, --key-subject or --value-subject");
    }
    const auto registry = connect_registry(options_.registry);
    if (!registry.ok()) return registry.error();
    const auto find = [&](const std::string& subject, const std::string& message,
                          std::optional<registry::RecordEncoder>& into) -> wire::Status {
      if (subject.empty()) return {};
      auto encoder = registry::RecordEncoder::of_subject(*registry, subject, message);
      if (!encoder.ok()) return encoder.error();
      into = *std::move(encoder);
      return {};
    };
    if (auto found = find(options_.key_subject, "", key_encoder_); !found.ok()) return found;
    return find(value_subject, options_.message, value_encoder_);
  }

  wire::Status encode(const std::optional<registry::RecordEncoder>& encoder, const char* part,
                      std::optional<std::string>& bytes) const {
    if (!encoder || !bytes) return {};
    auto encoded = encoder->encode(*bytes);
    if (!encoded.ok())
      return client::wrong(
          fmt::format("line {}, the {}: {}", line_number_, part, encoded.error().detail));
    bytes = *std::move(encoded);
    return {};
  }

  client::OutgoingRecord split_line(std::string_view line) const {
    client::OutgoingRecord record;
    const size_t cut = key_separator_.empty() ? std::string::npos : line.find(key_separator_);
    if (cut != std::string::npos) {
      record.key = line.substr(0, cut);
      line.remove_prefix(cut + key_separator_.size());
    }
    record.value = line;
    return record;
  }

  const ProduceOptions& options_;
  std::string key_separator_;
  decltype(client::OutgoingRecord::headers) headers_;
  JsonRecords json_;
  std::optional<registry::RecordEncoder> key_encoder_;
  std::optional<registry::RecordEncoder> value_encoder_;
  int64_t line_number_ = 0;
};

wire::Status send_lines(LineSource& lines, LineRecords& records, client::Producer& producer) {
  std::string line;
  wire::Status input;
  while (input.ok()) {
    // Somebody types, or a program writes now and then: what is there goes out.
    if (lines.would_wait()) {
      if (auto flushed = producer.flush(); !flushed.ok()) return flushed;
    }
    if (!lines.next(line)) {
      input = lines.end();
      if (input.ok() && !lines.is_cut()) input = records.finish();
      break;
    }
    const auto record = records.add_line(line);
    if (!record.ok()) {
      input = record.error();
    } else if (*record) {
      if (auto added = producer.add(**record); !added.ok()) return added;
    }
  }
  // The records before a wrong line are written, so that the user can go on from that line.
  auto flushed = producer.flush();
  return flushed.ok() ? input : flushed;
}

int produce(client::Client& client, const ProduceOptions& options,
            const client::ClientProperties& properties) {
  auto settings = producer_options(options, properties);
  if (!settings.ok()) return fail(settings.error());
  auto records = LineRecords::create(options);
  if (!records.ok()) return fail(records.error());
  const auto delimiter = unescape(options.delimiter);
  if (!delimiter || delimiter->empty() != options.delimiter.empty()) {
    return fail(client::wrong("-D takes text, with \\n, \\t or \\xNN in it"));
  }
  int input = STDIN_FILENO;
  if (!options.file.empty() && options.file != "-") {
    input = ::open(options.file.c_str(), O_RDONLY | O_CLOEXEC);
    if (input < 0) return fail("cannot read " + options.file + ": " + std::strerror(errno));
  }
  auto producer = client::Producer::open(client, std::move(*settings));
  if (!producer.ok()) return fail(producer.error());
  watch_for_interrupt();
  LineSource lines(input, *delimiter);  // kAnyLineEnd if it was not given
  const auto sent = send_lines(lines, *records, **producer);
  if (input != STDIN_FILENO) ::close(input);
  const int exit_code = !sent.ok()       ? fail(sent.error())
                        : lines.is_cut() ? unfinished_exit_code()
                                         : 0;
  if (const size_t count = (*producer)->written(); sent.ok() || count > 0) {
    std::fprintf(stderr, "%zu record%s produced\n", count, count == 1 ? "" : "s");
  }
  return exit_code;
}

void add_encoding_options(CLI::App& command, ProduceOptions& options) {
  command.add_flag("--encode", options.encode,
                   "Values are JSON: encode them by the latest schema of the subject TOPIC-value");
  command.add_option("--value-subject", options.value_subject, "The same with another subject");
  command.add_option("--key-subject", options.key_subject, "The same for keys");
  command.add_option("--message", options.message,
                     "The message of a Protobuf schema for values (default: its first)");
  add_registry_option(command, options.registry);
}

}  // namespace

void add_produce(CLI::App& app, int& exit_code) {
  auto* command =
      app.add_subcommand("produce", "Write each line of a file or the input as a record");
  command->footer(R"(
With --json, a line is {"key": ..., "value": ..., "headers": [{"key": ..., "value": ...}]}. Only
"value" is needed; null makes a tombstone. The "partition" and "timestamp" of a line are not copied.
Without read_committed, a copy has the records of aborted transactions too.

While a leader moves or restarts, records are sent again for delivery.timeout.ms (two minutes). With
--acks all they are written once even so.

Examples:
  echo hello | odradek produce greetings
  printf 'anna:1\nbert:2\n' | odradek produce scores -K :
  odradek produce tweets tweets.jsonl --codec zstd -H source=file
  odradek consume tweets -o start -e --isolation-level read_committed -f json | )"
                  "odradek produce copies --json\n");
  auto options = std::make_shared<ProduceOptions>();
  add_connection(*command, options->surface);
  command
      ->add_option("topic", options->topic,
                   "Topic; created if it does not exist and the broker allows it")
      ->required();
  command->add_option("file", options->file, "A file (default: standard input)");
  auto* separator = command->add_option("-K,--key-separator", options->key_separator,
                                        "What divides key and value in a line; \\t is a tab");
  command->add_option("-k,--key", options->key, "The key of every record that has none");
  command->add_option("-H,--header", options->headers, "name=value; may be given again")
      ->take_all();
  command->add_option("-p,--partition", options->partition, "Partition (default: by key)")
      ->check(check_not_negative);
  command->add_flag("--json", options->json, "Lines are JSON, as `consume -f json` prints them")
      ->excludes(separator);
  command->add_option(
      "-D,--delimiter", options->delimiter,
      "What ends a record (default: \\n, \\r\\n or \\r, as in Kafka's console producer)");
  command->add_option("-z,--codec", options->codec, "none, gzip, snappy, lz4 or zstd")
      ->default_str("none");
  command->add_option("--acks", options->acks, "all, 1 or 0")->default_str("all");
  add_encoding_options(*command, *options);
  command->callback([options, &exit_code] {
    exit_code =
        with_client(options->surface, kProducerProperties,
                    [&](client::Client& client, const client::ClientProperties& properties) {
                      return produce(client, *options, properties);
                    });
  });
}

}  // namespace cli
