// `odradek produce`: the lines or the values of a file or of standard input become records.
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>
#include <tuple>
#include <utility>

#include <CLI/CLI.hpp>
#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cmd/cli/commands.h"
#include "cmd/cli/data/transfer.h"
#include "cmd/cli/records/format.h"
#include "cmd/cli/records/produce_input.h"
#include "cmd/cli/records/record_properties.h"
#include "cmd/cli/schema_options.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/interrupt.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/client/kafka/records/producer.h"
#include "cmd/client/registry/reading/record_codec.h"
#include "wire/base/text.h"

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
  bool keeps_partitions = false;
  bool keeps_timestamps = false;
  std::string format;
  std::string key_field;
  dataset::CsvOptions csv;
  bool encode = false;
  std::string key_subject;
  std::string value_subject;
  std::string message;
  std::string registry;

  bool uses_registry() const { return encode || !value_subject.empty() || !key_subject.empty(); }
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

// Gives the records of the input what the options say: keys, headers, a partition and an encoding.
class RecordEdits {
 public:
  static wire::Result<RecordEdits> create(const ProduceOptions& options,
                                          const client::ClientProperties& properties) {
    RecordEdits records(options);
    for (const std::string& header : options.headers) {
      const size_t equals = header.find('=');
      if (equals == std::string::npos)
        return client::wrong("a header is name=value, not \"" + header + "\"");
      records.headers_.emplace_back(header.substr(0, equals), header.substr(equals + 1));
    }
    // A backslash that begins no escape stands for itself.
    records.key_separator_ = unescape(options.key_separator).value_or(options.key_separator);
    if (auto found = records.find_schemas(properties); !found.ok()) return found.error();
    return records;
  }

  const std::optional<registry::RecordEncoder>& value_encoder() const { return value_encoder_; }

  // An empty line is no JSON, and many files end with one.
  bool skips(const client::OutgoingRecord& record) const {
    const bool is_line = !options_.json && (options_.format.empty() || options_.format == "lines");
    return is_line && value_encoder_ && record.value && wire::trim(*record.value).empty();
  }

  wire::Status apply(client::OutgoingRecord& record, const ProduceInput& input) {
    if (!key_separator_.empty()) split_key(record, input);
    if (!record.key && !options_.key.empty()) record.key = options_.key;
    if (!options_.keeps_partitions) record.partition = options_.partition;
    record.headers.insert(record.headers.end(), headers_.begin(), headers_.end());
    if (auto encoded = encode(key_encoder_, "key", record.key, input); !encoded.ok())
      return encoded;
    if (value_encoder_ && (options_.format == "csv" || options_.format == "tsv")) {
      auto typed = value_encoder_->typed_row(*record.value);
      if (!typed.ok()) return client::wrong(input.place() + ": " + typed.error().detail);
      record.value = *std::move(typed);
    }
    return encode(value_encoder_, "value", record.value, input);
  }

 private:
  explicit RecordEdits(const ProduceOptions& options) : options_(options) {}

  wire::Status find_schemas(const client::ClientProperties& properties) {
    std::string value_subject = options_.value_subject;
    if (value_subject.empty() && options_.encode) value_subject = options_.topic + "-value";
    if (value_subject.empty() && !options_.message.empty())
      return client::wrong("--message needs --encode or --value-subject");
    if (value_subject.empty() && options_.key_subject.empty()) {
      if (options_.registry.empty()) return {};
      return client::wrong("--schema-registry needs --encode, --key-subject or --value-subject");
    }
    const auto registry = connect_registry(options_.registry, properties);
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

  static wire::Status encode(const std::optional<registry::RecordEncoder>& encoder,
                             const char* part, std::optional<std::string>& bytes,
                             const ProduceInput& input) {
    if (!encoder || !bytes) return {};
    auto encoded = encoder->encode(*bytes, warn_once);
    if (!encoded.ok())
      return client::wrong(
          fmt::format("{}, the {}: {}", input.place(), part, encoded.error().detail));
    bytes = *std::move(encoded);
    return {};
  }

  void split_key(client::OutgoingRecord& record, const ProduceInput& input) {
    std::string& line = *record.value;
    if (const size_t cut = line.find(key_separator_); cut != std::string::npos) {
      record.key = line.substr(0, cut);
      line.erase(0, cut + key_separator_.size());
    } else if (options_.key.empty() && !std::exchange(has_missed_separator_, true)) {
      warn_once(fmt::format("{} lacks the key separator `{}`: such lines get no key", input.place(),
                            options_.key_separator));
    }
  }

  const ProduceOptions& options_;
  std::string key_separator_;
  decltype(client::OutgoingRecord::headers) headers_;
  std::optional<registry::RecordEncoder> key_encoder_;
  std::optional<registry::RecordEncoder> value_encoder_;
  bool has_missed_separator_ = false;
};

// Nothing: the bytes of each line.
wire::Result<std::optional<dataset::RecordFile::Options>> input_format(
    const ProduceOptions& options, const RecordEdits& edits) {
  using dataset::FileFormat;
  std::optional<dataset::RecordFile::Options> chosen;
  if (!options.delimiter.empty() && !options.format.empty() && options.format != "lines") {
    return client::wrong(
        fmt::format("-D ends a record, and is not for --format {}. The separator of CSV is "
                    "detected, or a first line such as `sep=;` names it",
                    options.format));
  }
  if ((!options.csv.columns.empty() || options.csv.has_header) && options.format != "csv" &&
      options.format != "tsv")
    return client::wrong("--columns and --has-header need --format csv or tsv");
  if (options.json) {
    chosen = {
        FileFormat::kRecords, "", {options.keeps_partitions, options.keeps_timestamps, warn_once}};
  } else if (options.format == "text") {
    chosen = {.format = FileFormat::kText};
  } else if (const auto name = dataset::parse_file_name("." + options.format)) {
    if (!options.key_separator.empty())
      return client::wrong("-K is for lines. With this format, --key-field names the key");
    chosen = {.format = name->format, .key_field = options.key_field, .csv = options.csv};
    chosen->csv.warn = warn_once;
    return chosen;
  } else if (edits.value_encoder() && options.format.empty() && options.key_separator.empty() &&
             options.delimiter.empty()) {
    chosen = {edits.value_encoder()->takes_arrays() ? FileFormat::kJsonValues : FileFormat::kJson,
              options.key_field};
    return chosen;
  }
  if (options.key_field.empty()) return chosen;
  return client::wrong("--key-field needs --format json, jsonl or csv");
}

wire::Result<ProduceInput::Options> input_options(const ProduceOptions& options,
                                                  const RecordEdits& edits) {
  ProduceInput::Options input;
  auto format = input_format(options, edits);
  if (!format.ok()) return format.error();
  input.format = *std::move(format);
  input.doubts_lines = options.format.empty();
  const auto delimiter = unescape(options.delimiter);
  if (!delimiter || delimiter->empty() != options.delimiter.empty())
    return client::wrong(R"(-D takes text, with \n, \t or \xNN in it)");
  input.delimiter = *delimiter;
  if (options.file != "-") input.path = options.file;
  input.fd = input.path.empty() ? STDIN_FILENO : ::open(input.path.c_str(), O_RDONLY | O_CLOEXEC);
  if (input.fd >= 0) return input;
  return wire::Error{wire::ErrorCode::kUnknownServerError,
                     "cannot read " + input.path + ": " + std::strerror(errno)};
}

bool is_input_from_file() {
  struct stat status {};
  return ::fstat(STDIN_FILENO, &status) == 0 && S_ISREG(status.st_mode);
}

// Sends the records of the input.
class RecordSender {
 public:
  RecordSender(const ProduceOptions& options, RecordEdits& edits, client::Producer& producer)
      : options_(options), edits_(edits), producer_(producer) {}

  wire::Status flush() {
    if (sent_.ok()) sent_ = producer_.flush();
    return sent_;
  }

  wire::Status send(ProduceInput& input) {
    // A pipe may have no end, and somebody may type.
    const bool shows_progress =
        (!options_.file.empty() && options_.file != "-") || is_input_from_file();
    dataset::Progress progress = terminal_progress();
    progress.begin("writing " + options_.topic);
    wire::Status read;
    while (read.ok() && sent_.ok()) {
      const auto record = input.next();
      if (record.ok() && *record == nullptr) break;
      read = record.ok() ? add(**record, input) : record.error();
      // The input ends by itself at an interrupt, behind the records that it has read.
      if (shows_progress) std::ignore = progress.count_record();
    }
    // The records before a wrong line are written, so that the user can go on from that line.
    return flush().ok() ? read : sent_;
  }

 private:
  wire::Status add(client::OutgoingRecord& record, const ProduceInput& input) {
    if (edits_.skips(record)) return {};
    const wire::PartitionIndex named = record.partition;
    if (auto edited = edits_.apply(record, input); !edited.ok()) return edited;
    // Java and librdkafka hash keys differently.
    if (named > 0 && record.partition < 0 && record.key && !std::exchange(has_moved_keys_, true)) {
      warn_once(
          "the \"partition\" of each record is not kept, so keys may go to other partitions "
          "than their producer's. --keep-partitions keeps it");
    }
    sent_ = producer_.add(record);
    return {};
  }

  const ProduceOptions& options_;
  RecordEdits& edits_;
  client::Producer& producer_;
  wire::Status sent_;  // after a failure nothing more is sent
  bool has_moved_keys_ = false;
};

int produce(client::Client& client, const ProduceOptions& options,
            const client::ClientProperties& properties) {
  auto settings = producer_options(options, properties);
  if (!settings.ok()) return fail(settings.error());
  auto edits = RecordEdits::create(options, properties);
  if (!edits.ok()) return fail(edits.error());
  auto source = input_options(options, *edits);
  if (!source.ok()) return fail(source.error());
  auto producer = client::Producer::open(client, std::move(*settings));
  if (!producer.ok()) return fail(producer.error());
  watch_for_interrupt();
  RecordSender sender(options, *edits, **producer);
  source->before_waiting = [&sender] { return sender.flush(); };
  const auto input = ProduceInput::open(*source);
  const auto sent = sender.send(*input);
  if (source->fd != STDIN_FILENO) ::close(source->fd);
  const int exit_code = !sent.ok()        ? fail(sent.error())
                        : input->is_cut() ? unfinished_exit_code()
                                          : 0;
  if (const size_t count = (*producer)->written(); sent.ok() || count > 0) {
    std::fprintf(stderr, "%zu record%s produced\n", count, count == 1 ? "" : "s");
  }
  return exit_code;
}

void add_input_format_options(CLI::App& command, ProduceOptions& options) {
  command
      .add_option(
          "--format", options.format,
          "What a value is. lines: the bytes of a line (default); json: an element of an "
          "array, or an object; jsonl: a line of JSON; csv, tsv: a row, as an object; text: a "
          "line that is not empty. All but lines may be gzip")
      ->check(CLI::IsMember({"lines", "json", "jsonl", "csv", "tsv", "text"}))
      ->excludes("--json");
  command.add_option("--key-field", options.key_field, "The field or column that is the key");
  command
      .add_option("--columns", options.csv.columns,
                  "Their names, for CSV without a header: id,item")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check([](const std::string& name) {
        return std::string(name.empty() ? "a name is empty" : "");
      });
  command
      .add_flag("--has-header", options.csv.has_header,
                "The first row of CSV is its header, even if it looks like data")
      ->excludes("--columns");
  command
      .add_flag("--keep-partitions", options.keeps_partitions, "Use each record's \"partition\"")
      ->needs("--json")
      ->excludes("--partition");
  command
      .add_flag("--keep-timestamps", options.keeps_timestamps, "Use each record's \"timestamp\"")
      ->needs("--json");
}

void add_encoding_options(CLI::App& command, ProduceOptions& options) {
  command.add_flag(
      "--encode", options.encode,
      "Values are JSON in any layout: encode them by the latest schema of TOPIC-value");
  command.add_option("--value-subject", options.value_subject, "The same with another subject");
  command.add_option("--key-subject", options.key_subject, "The same for keys");
  command.add_option("--message", options.message,
                     "The message of a Protobuf schema for values (default: its first)");
  add_registry_option(command, options.registry);
}

}  // namespace

void add_produce(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "produce", "Write the lines, JSON values or CSV rows of a file as records");
  command->footer(R"(
With --json, a line is {"key": ..., "value": ..., "headers": [{"key": ..., "value": ...}]}. Only
"value" is needed; null makes a tombstone. The "partition" and "timestamp" of a line are not copied
unless an option says so. Without read_committed, a copy has the records of aborted transactions
too. `odradek export` and `odradek import` make faithful copies.

While a leader moves or restarts, records are sent again for delivery.timeout.ms (two minutes). With
--acks all they are written once even so.

Examples:
  echo hello | odradek produce greetings
  printf 'anna:1\nbert:2\n' | odradek produce scores -K :
  odradek produce tweets tweets.jsonl --codec zstd -H source=file
  odradek produce orders orders.json --format json --key-field id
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
  add_input_format_options(*command, *options);
  add_encoding_options(*command, *options);
  command->callback([options, &exit_code] {
    const auto all = with_registry_properties(kProducerProperties);
    exit_code =
        with_client(options->surface,
                    options->uses_registry() ? client::PropertyNames(all) : kProducerProperties,
                    [&](client::Client& client, const client::ClientProperties& properties) {
                      return produce(client, *options, properties);
                    });
  });
}

}  // namespace cli
