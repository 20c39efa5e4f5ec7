// kcat -C and -G: prints records, says on the standard error where a partition ends.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <set>

#include <fmt/core.h>

#include "cmd/cli/records/format.h"
#include "cmd/cli/records/print_records.h"
#include "cmd/cli/records/read_ends.h"
#include "cmd/cli/records/record_properties.h"
#include "cmd/cli/records/unpack.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/escape.h"
#include "cmd/cli/terminal/interrupt.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/client/admin/groups.h"
#include "cmd/client/admin/topics.h"
#include "cmd/client/java_pattern.h"
#include "cmd/client/records/committing_reader.h"
#include "cmd/client/records/group_reader.h"
#include "cmd/shims/kcat/kcat.h"
#include "cmd/shims/kcat/kcat_avro.h"
#include "wire/base/text.h"

namespace cli::shims {
namespace {

// Where -o begins and, with e@, ends.
struct KcatRange {
  std::optional<client::StartPosition> start;
  std::optional<client::StartPosition> end;
  bool stored = false;  // where the group of -X group.id has committed
};

wire::Result<KcatRange> range_of(const KcatOptions& options) {
  KcatRange range;
  for (const std::string& text : options.offsets) {
    const bool is_end = text.starts_with("e@");
    if (!is_end) range.stored = text == "stored";
    if (text == "stored") continue;
    const auto position = client::parse_start(is_end ? text.substr(1) : text);
    if (!position) {
      return client::wrong("Invalid offset: " + text);
    }
    if (position->kind == client::StartPosition::Kind::kTimestamp && options.mode == 'G') {
      return client::wrong("-o ..@ timestamps can't be used with -G mode");
    }
    (is_end ? range.end : range.start) = *position;
  }
  return range;
}

// Says once of each partition that its end has been reached, as kcat does.
class PartitionEnds {
 public:
  PartitionEnds(client::Client& client, const KcatOptions& options, client::Isolation isolation)
      : client_(client), options_(options), isolation_(isolation) {}

  // `stops`: nothing is printed beyond them.
  void set(client::Positions ends, bool stops) {
    ends_ = std::move(ends);
    stops_ = stops;
  }
  client::Positions limits() const { return stops_ ? ends_ : client::Positions(); }
  bool is_beyond(const client::FetchedRecord& fetched) const {
    const auto end = ends_.find(fetched.partition);
    return stops_ && end != ends_.end() && fetched.record.offset >= end->second;
  }

  // The ends for -e.
  wire::Result<client::Positions> find_last(const std::set<client::TopicPartition>& partitions) {
    auto found = find_read_ends(client_, partitions, isolation_);
    if (!found.ok()) return found.error();
    if (completeness_.ok()) completeness_ = found->completeness;
    return std::move(found->offsets);
  }
  const wire::Status& completeness() const { return completeness_; }

  // Whether the consumer exits here.
  wire::Result<bool> look(const client::Positions& positions) {
    if (options_.mode == 'G' && options_.exit_at_end) {
      if (auto found = find_ends(positions); !found.ok()) return found.error();
    }
    const bool are_all_reached = has_reached(positions, ends_);
    std::vector<client::TopicPartition> news;
    for (const auto& [partition, next] : positions) {
      const auto end = ends_.find(partition);
      if (end != ends_.end() && next >= end->second && reached_.insert(partition).second)
        news.push_back(partition);
    }
    for (const client::TopicPartition& partition : news) {
      if (options_.quiet()) break;
      const bool last = options_.exit_at_end && are_all_reached && partition == news.back();
      std::fprintf(stderr, "%% Reached end of topic %s [%d] at offset %lld%s\n",
                   partition.topic.c_str(), partition.partition,
                   static_cast<long long>(positions.at(partition)), last ? ": exiting" : "");
    }
    return are_all_reached && (stops_ || options_.exit_at_end);
  }

 private:
  // Of the partitions that the group has assigned since the last look.
  wire::Status find_ends(const client::Positions& positions) {
    std::set<client::TopicPartition> unknown;
    for (const auto& [partition, next] : positions) {
      if (!ends_.contains(partition)) unknown.insert(partition);
    }
    const auto found = find_last(unknown);
    if (!found.ok()) return found.error();
    ends_.insert(found->begin(), found->end());
    return {};
  }

  client::Client& client_;
  const KcatOptions& options_;
  const client::Isolation isolation_;
  client::Positions ends_;
  wire::Status completeness_;
  bool stops_ = false;
  std::set<client::TopicPartition> reached_;
};

bool has_format_field(const std::string& format, char letter) {
  for (size_t at = format.find('%'); at != std::string::npos; at = format.find('%', at + 2)) {
    if (format[at + 1] == letter) return true;
  }
  return false;
}

class KcatPrinter final : public RecordPrinter {
 public:
  static wire::Result<KcatPrinter> create(const KcatOptions& options, PartitionEnds& ends,
                                          std::optional<KcatAvro> avro) {
    KcatPrinter printer(options, ends, std::move(avro));
    std::string text = options.format;
    if (text.empty()) {
      // The delimiters are text already, in which % and \ mean themselves.
      printer.plain_ = !options.json;
      text = "%s";
    }
    auto format = RecordFormat::parse(text);
    if (!format) {
      return client::wrong("Invalid format: " + options.format);
    }
    printer.format_ = std::move(*format);
    printer.format_.set_for_terminal(is_output_a_terminal());
    printer.shows_key_ =
        printer.plain_ ? !options.key_delimiter.empty() : has_format_field(text, 'k');
    printer.shows_value_ = has_format_field(text, 's');
    return printer;
  }

  bool append(const client::FetchedRecord& fetched, std::string& to) override {
    if (ends_.is_beyond(fetched)) return true;
    if (auto shown = append_record(fetched, to); !shown.ok()) {
      kcat_failed(fmt::format("Failed to format message in {} [{}] at offset {}: {}",
                              fetched.partition.topic, fetched.partition.partition,
                              fetched.record.offset, shown.error().detail));
      failed_ = options_.exits_on_error;
      return !failed_;
    }
    ++count_;
    return true;
  }
  bool has_enough() const override { return options_.count >= 0 && count_ >= options_.count; }
  wire::Result<bool> is_at_end(const client::Positions& positions) override {
    return ends_.look(positions);
  }
  bool failed() const { return failed_; }

 private:
  KcatPrinter(const KcatOptions& options, PartitionEnds& ends, std::optional<KcatAvro> avro)
      : options_(options), ends_(ends), avro_(std::move(avro)) {}

  // What stands for a key or value: with -s its numbers or JSON, with -Z NULL if there is nothing.
  wire::Status text_of(const client::FetchedRecord& fetched, registry::Part part,
                       std::string& text) {
    const bool is_key = part == registry::Part::kKey;
    const auto bytes = is_key ? fetched.record.key : fetched.record.value;
    const std::string& layout = is_key ? options_.key_layout : options_.value_layout;
    text.clear();
    // As in kcat, `-s avro` works with keys of plain text unless they are printed.
    if (!(is_key ? shows_key_ : shows_value_)) return {};
    if (!bytes || bytes->empty()) {
      if (options_.empty_is_null) text = "NULL";
      return {};
    }
    if (layout.empty()) {
      text = *bytes;
      return {};
    }
    if (layout != kAvroLayout) return unpack(layout, *bytes, ByteOrder::kBigEndian, text);
    auto decoded = avro_->decode(fetched, part);
    if (!decoded.ok()) return decoded.error();
    text = std::move(decoded->json);
    return {};
  }

  wire::Status append_record(const client::FetchedRecord& fetched, std::string& to) {
    if (options_.json && avro_) {
      std::string envelope;
      wire::Status made = avro_->append_envelope(fetched, envelope);
      to += for_output(std::move(envelope));
      return made;
    }
    if (options_.json) {
      append_kcat_json(fetched, to);
      return {};
    }
    if (auto read = text_of(fetched, registry::Part::kKey, key_); !read.ok()) return read;
    if (auto read = text_of(fetched, registry::Part::kValue, value_); !read.ok()) {
      return read;
    }
    if (!plain_) {
      format_.append(fetched, key_, value_, to);
      return {};
    }
    if (!options_.key_delimiter.empty()) to += for_output(key_) + options_.key_delimiter;
    to += for_output(value_) + options_.delimiter;
    return {};
  }

  const KcatOptions& options_;
  PartitionEnds& ends_;
  std::optional<KcatAvro> avro_;
  RecordFormat format_;
  bool shows_key_ = false;
  bool shows_value_ = false;
  bool plain_ = false;
  std::string key_;
  std::string value_;
  int64_t count_ = 0;
  bool failed_ = false;
};

// The topics of -G; those that begin with ^ are regular expressions, as for librdkafka.
wire::Result<std::vector<std::string>> subscribed_topics(client::Client& client,
                                                         const KcatOptions& options) {
  std::vector<std::string> topics;
  for (const std::string& text : options.topics) {
    if (!text.starts_with('^')) {
      topics.push_back(text);
      continue;
    }
    const auto pattern = client::JavaPattern::compile(text.ends_with('$') ? text : text + ".*");
    if (!pattern.ok()) return pattern.error();
    const auto all = list_topics(client);
    if (!all.ok()) return all.error();
    for (const client::TopicDescription& topic : *all) {
      const auto matches = pattern->matches(topic.name);
      if (!matches.ok()) return matches.error();
      if (*matches) topics.push_back(topic.name);
    }
  }
  return topics;
}

// Without -E, kcat gives up when all brokers are down.
Outage kcat_outage(client::Client& client, const KcatOptions& options,
                   const client::ReaderOptions& reading) {
  if (options.exits_on_error) return Outage::kFail;
  client.give_up_after(5'000);
  return reading.is_bounded ? Outage::kWaitUnlessDeleted : Outage::kWait;
}

wire::Result<bool> read_group(client::Client& client, const KcatOptions& options,
                              const client::GroupReaderOptions& reading, KcatPrinter& printer) {
  const auto topics = subscribed_topics(client, options);
  if (!topics.ok()) return topics.error();
  if (topics->empty()) return client::wrong("no topic matches " + wire::join(options.topics, " "));
  client::GroupReader reader(client, options.group, *topics, reading);
  const auto is_pattern = [](const std::string& text) { return text.starts_with('^'); };
  if (std::any_of(options.topics.begin(), options.topics.end(), is_pattern)) {
    reader.watch_matching([&] { return subscribed_topics(client, options); });
  }
  return print_records(reader, printer, kcat_outage(client, options, reading.reader));
}

client::StartPosition kcat_start(const KcatRange& range, const client::ReaderOptions& reading) {
  if (range.stored) return reading.reset;
  return range.start.value_or(
      client::StartPosition{.kind = client::StartPosition::Kind::kEarliest});
}

// Where to begin in each partition.
wire::Result<std::map<client::TopicPartition, wire::Offset>> first_offsets(
    client::Client& client, const std::set<client::TopicPartition>& partitions,
    const KcatRange& range, const client::ReaderOptions& reading, const std::string& group) {
  auto offsets =
      available_offsets(client, partitions, kcat_start(range, reading), reading.isolation);
  if (!offsets.ok() || !range.stored) return offsets;
  if (group.empty())
    return client::wrong("-o stored takes the group whose offsets it means: -X group.id=NAME");
  if (reading.isolation == client::Isolation::kReadCommitted) {
    const auto stable =
        wait_for_stable_offsets(client, group, partitions, [] { return wire::Status(); });
    if (!stable.ok()) return stable.error();
  }
  const auto committed = committed_offsets(client, group);
  if (!committed.ok()) return committed.error();
  for (auto& [partition, offset] : *offsets) {
    if (const auto found = committed->find(partition); found != committed->end()) {
      offset = found->second.offset;
    } else if (!reading.may_reset) {
      return client::no_committed_offset(group, partition);
    }
  }
  return offsets;
}

wire::Result<bool> read_partitions(client::Client& client, const KcatOptions& options,
                                   const client::GroupReaderOptions& settings,
                                   const KcatRange& range, const std::string& group,
                                   PartitionEnds& ends, KcatPrinter& printer) {
  const client::ReaderOptions& reading = settings.reader;
  const auto partitions =
      partitions_to_read(client, options.topics, options.partition, "Topic {} has no partition {}");
  if (!partitions.ok()) return partitions.error();
  const auto positions = first_offsets(client, *partitions, range, reading, group);
  if (!positions.ok()) return positions.error();
  const client::StartPosition end =
      range.end.value_or(client::StartPosition{.kind = client::StartPosition::Kind::kLatest});
  auto last = range.end ? awaited_offsets(client, *partitions, end, reading.isolation)
              : options.exit_at_end
                  ? ends.find_last(*partitions)
                  : available_offsets(client, *partitions, end, reading.isolation);
  if (!last.ok()) return last.error();
  std::erase_if(*last, [](const auto& entry) { return entry.second == wire::kNoOffset; });
  // A time that is still to come is waited for, unless -e says not to.
  if (range.end && !options.exit_at_end) {
    const auto times = list_offsets(client, *partitions, range.end->value, reading.isolation);
    if (!times.ok()) return times.error();
    for (const auto& [partition, answer] : *times) {
      if (answer.offset == wire::kNoOffset) (*last)[partition] = INT64_MAX;
    }
  }
  ends.set(*std::move(last), options.exit_at_end || range.end);
  client::RecordReader reader(client, reading);
  reader.assign(*positions, kcat_start(range, reading));
  const Outage outage = kcat_outage(client, options, reading);
  if (!range.stored || !settings.commits) return print_records(reader, printer, outage);
  client::CommittingReader committing(client, group, reader, ends.limits(),
                                      std::chrono::milliseconds(settings.commit_interval_ms));
  return print_records(committing, printer, outage);
}

}  // namespace

int kcat_consume(client::Client& client, const KcatOptions& options,
                 const cluster::config::Properties& configs) {
  if (options.topics.empty()) return kcat_failed("-C takes -t topic");
  const auto range = range_of(options);
  if (!range.ok()) return kcat_failed(range.error().detail);
  // librdkafka reads committed records unless it is told otherwise.
  client::GroupReaderOptions reading{.reader = {.isolation = client::Isolation::kReadCommitted,
                                                .tells_of_open_transactions = true},
                                     .start = range->start};
  std::string group;
  if (auto read = read_consumer_properties(configs, group, reading); !read.ok())
    return kcat_failed(read.error().detail);
  const bool has_end = options.exit_at_end || range->end;
  reading.reader.is_bounded = has_end;
  reading.reader.reads_whole_topics = options.mode != 'G' && options.partition < 0;
  PartitionEnds ends(client, options, reading.reader.isolation);
  auto avro = KcatAvro::create(options, configs);
  if (!avro.ok()) return kcat_failed(avro.error().detail);
  auto printer = KcatPrinter::create(options, ends, *std::move(avro));
  if (!printer.ok()) return kcat_failed(printer.error().detail);
  const auto done = options.mode == 'G'
                        ? read_group(client, options, reading, *printer)
                        : read_partitions(client, options, reading, *range, group, ends, *printer);
  if (!done.ok()) return kcat_failed(done.error().detail);
  if (printer->failed()) return 1;
  if (*done && !printer->has_enough() && !ends.completeness().ok())
    return kcat_failed(ends.completeness().error().detail);
  return !*done && (has_end || options.count >= 0) ? unfinished_exit_code() : 0;
}

}  // namespace cli::shims
