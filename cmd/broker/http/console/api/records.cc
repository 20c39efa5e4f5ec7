// Reads, searches and deletes records.
#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cmd/broker/http/console/api/handlers.h"
#include "cmd/broker/http/console/api/record_memory.h"
#include "cmd/broker/http/console/api/record_scan.h"
#include "cmd/broker/http/console/api/schemas.h"
#include "cmd/client/admin/offsets.h"
#include "wire/base/text.h"

namespace console {
namespace {

// A step has a cost for each partition, so a reader of a wide topic needs large steps.
constexpr int64_t kRecordsPerStepMax = 10'000;
constexpr int64_t kValueBytesMax = 64 << 10;
constexpr size_t kShownBytesMax = size_t{4} << 20;  // of values in one response
constexpr int64_t kLiveWaitMsMax = 2'000;

ScanOptions scan_options(Call& call) {
  ScanOptions options;
  options.value_bytes = static_cast<size_t>(call.integer("value_bytes", 4096, 1, kValueBytesMax));
  options.is_whole = call.boolean("whole", false);
  if (options.is_whole && call.boolean("decode", false))
    call.reject("give only one of whole and decode");
  options.limit = static_cast<size_t>(call.integer("limit", 50, 1, kRecordsPerStepMax));
  if (!options.is_whole)
    options.limit = std::min(options.limit, kShownBytesMax / options.value_bytes);
  options.key = call.find("key");
  if (options.key == "") options.key.reset();  // an empty field of a form
  options.text = wire::to_lower(call.find("text").value_or(""));
  const std::string field = call.find("field").value_or("");
  const auto field_value = call.find("field_value");
  if (!field.empty()) {
    options.field.emplace(field, field_value);
  } else if (!field_value.value_or("").empty()) {
    call.reject("field_value needs field, the path of a field such as customer.city");
  }
  const std::string isolation = call.find("isolation").value_or("read_uncommitted");
  if (isolation == "read_committed") {
    options.isolation = client::Isolation::kReadCommitted;
  } else if (isolation != "read_uncommitted") {
    call.reject("isolation must be read_uncommitted or read_committed");
  }
  return options;
}

// Nothing unless the request asks for decoding.
std::optional<registry::RecordDecoder> decoder_for(Call& call) {
  if (!call.boolean("decode", false)) return std::nullopt;
  auto registry = schema_registry(call);
  if (registry.ok()) return registry::RecordDecoder(*std::move(registry));
  call.reject(registry.error().detail);
  return std::nullopt;
}

// Where the step begins: at a position, at a cursor, or else at the newest records.
struct AskedStart {
  std::optional<client::StartPosition> from;
  std::optional<Offsets> cursor;  // It may be out of range, and lack partitions.
  bool is_backwards = false;
};

AskedStart asked_start(Call& call, const std::string& topic) {
  const auto from = call.find("from");
  const auto before = call.find("before");
  const auto after = call.find("after");
  if (int{from.has_value()} + int{before.has_value()} + int{after.has_value()} > 1)
    call.reject("give only one of from, before and after");
  AskedStart asked;
  asked.is_backwards = !from && !after;
  if (from) {
    asked.from = client::parse_start(*from);
    if (!asked.from) call.reject("from must be start, end, an offset, -N or @TIME");
  } else if (before || after) {
    asked.cursor = parse_cursor(topic, before.value_or(after.value_or("")));
    if (!asked.cursor) call.reject("a cursor is PARTITION:OFFSET, with commas between them");
  }
  return asked;
}

// The partitions of a read that have a leader.
struct Readable {
  Offsets starts;
  Offsets ends;
  std::vector<wire::PartitionIndex> offline;
};

wire::Result<Readable> find_readable(client::Client& client, const Partitions& partitions,
                                     client::Isolation isolation, bool is_partial) {
  const auto extents = extents_of(client, partitions);
  if (!extents.ok()) return extents.error();
  if (!is_partial) {
    const OfflinePartitions offline = offline_partitions(client, *extents);
    if (!offline.empty()) return offline.begin()->second;
  }
  Readable readable;
  for (const auto& [name, extent] : *extents) {
    if (extent.end < 0) {
      readable.offline.push_back(name.partition);
      continue;
    }
    readable.starts[name] = extent.start;
    readable.ends[name] =
        isolation == client::Isolation::kReadCommitted ? extent.stable_end : extent.end;
  }
  return readable;
}

// Returns where the step begins in each readable partition.
wire::Result<Offsets> first_positions(client::Client& client, const AskedStart& asked,
                                      const Readable& readable, client::Isolation isolation) {
  Partitions partitions;
  for (const auto& [name, start] : readable.starts) partitions.insert(name);
  wire::Result<Offsets> given = asked.cursor.value_or(readable.ends);
  if (asked.from) given = client::start_offsets(client, partitions, *asked.from, isolation);
  if (!given.ok()) return given;
  Offsets first;
  for (const auto& [name, start] : readable.starts)
    first[name] = std::max(start, std::min((*given)[name], readable.ends.at(name)));
  return first;
}

// Waits until a partition grows, and then moves `ends` on.  The wait claims less memory than a step, so
// that it does not hold up other reads.
wire::Status await_new_ends(Call& call, const RecordSizes& sizes, client::Isolation isolation,
                            int32_t wait_ms, Offsets& ends) {
  const auto claim = claim_memory(call, sizes.batch_bytes);
  if (!claim.ok()) return claim.error();
  const auto has_grown = await_record(call.client, ends, isolation, wait_ms);
  if (!has_grown.ok()) return has_grown.error();
  if (!*has_grown) return {};
  Partitions partitions;
  for (const auto& [name, end] : ends) partitions.insert(name);
  auto later = client::start_offsets(call.client, partitions, {}, isolation);
  if (!later.ok()) return later.error();
  ends = *std::move(later);
  return {};
}

// Returns how many offsets lie between the two, in the direction of the scan.
int64_t offsets_between(const Offsets& from, const Offsets& to, bool is_backwards) {
  int64_t sum = 0;
  for (const auto& [name, offset] : from)
    sum += std::max<int64_t>((to.at(name) - offset) * (is_backwards ? -1 : 1), 0);
  return sum;
}

// An offline partition keeps the position that it had in the request.
std::string next_cursor(Offsets positions, const AskedStart& asked, const Partitions& partitions) {
  for (const auto& entry : asked.cursor.value_or(Offsets())) {
    if (partitions.contains(entry.first)) positions.insert(entry);
  }
  return cursor_text(positions);
}

// Ends the object with the member "records".  They are moved, because they may have megabytes.
http::ServerResponse records_response(JsonWriter& json, std::vector<std::string> records) {
  http::ServerResponse response{.content_type = "application/json"};
  std::string head = json.take();
  head.back() = ',';
  response.body.push_back(head + R"("records":[)");
  for (std::string& record : records) {
    if (response.body.size() > 1) response.body.emplace_back(",");
    response.body.push_back(std::move(record));
  }
  response.body.emplace_back("]}\n");
  return response;
}

wire::Error deletion_error(const client::TopicPartition& partition, wire::ErrorCode code) {
  if (code != wire::ErrorCode::kPolicyViolation)
    return {code, partition.to_string() + ": " + client::describe(code)};
  return {code, fmt::format("The cleanup.policy of \"{}\" lacks delete, so its records cannot be "
                            "deleted. Set it to compact,delete, or produce a tombstone for a key.",
                            partition.topic)};
}

}  // namespace

http::ServerResponse get_records(Call& call, History&) {
  const std::string topic = call.required("topic");
  const int64_t index = call.integer("partition", -1, 0, INT32_MAX);
  const AskedStart asked = asked_start(call, topic);
  const bool is_partial = call.boolean("partial", false);
  const auto wait_ms = static_cast<int32_t>(call.integer("wait_ms", 0, 0, kLiveWaitMsMax));
  ScanOptions options = scan_options(call);
  options.is_backwards = asked.is_backwards;
  auto decoder = decoder_for(call);
  if (decoder) options.decoder = &*decoder;
  if (!call.status.ok()) return error_response(call.status.error());
  const auto partitions = find_partitions(call.client, topic, index);
  if (!partitions.ok()) return error_response(partitions.error());
  auto readable = find_readable(call.client, *partitions, options.isolation, is_partial);
  if (!readable.ok()) return error_response(readable.error());
  const auto first = first_positions(call.client, asked, *readable, options.isolation);
  if (!first.ok()) return error_response(first.error());
  const RecordSizes sizes = record_sizes(call, topic);
  options.bytes_max = sizes.step_bytes;
  Offsets& bounds = asked.is_backwards ? readable->starts : readable->ends;
  if (wait_ms > 0 && !asked.is_backwards && !bounds.empty() && *first == bounds) {
    const wire::Status waited = await_new_ends(call, sizes, options.isolation, wait_ms, bounds);
    if (!waited.ok()) return error_response(waited.error());
  }
  auto claim = claim_memory(call, *first == bounds ? 0 : sizes.claim_for_step());
  if (!claim.ok()) return error_response(claim.error());
  auto step = scan_records(call.client, options, *first, bounds);
  if (!step.ok()) return error_response(step.error());
  const Offsets& last = step->positions;
  JsonWriter json;
  json.object().field("scanned", step->scanned).field("offline", readable->offline);
  json.field("advanced", offsets_between(*first, last, asked.is_backwards));
  json.field("remaining", offsets_between(last, bounds, asked.is_backwards));
  json.field("before", next_cursor(asked.is_backwards ? last : *first, asked, *partitions));
  json.field("after", next_cursor(asked.is_backwards ? *first : last, asked, *partitions));
  return with_claim(records_response(json, std::move(step->records)), *std::move(claim));
}

http::ServerResponse get_record(Call& call, History&) {
  const std::string topic = call.required("topic");
  const int64_t index = call.integer("partition", -1, 0, INT32_MAX);
  const int64_t offset = call.integer("offset", -1, 0, INT64_MAX);
  const auto header = static_cast<size_t>(call.integer("index", 0, 0, INT32_MAX));
  const std::string part = call.find("part").value_or("value");
  if (index < 0 || offset < 0) call.reject("partition and offset are needed");
  if (part != "value" && part != "key" && part != "header")
    call.reject("part must be value, key or header");
  auto decoder = decoder_for(call);
  if (!call.status.ok()) return error_response(call.status.error());
  const auto partitions = find_partitions(call.client, topic, index);
  if (!partitions.ok()) return error_response(partitions.error());
  auto claim = claim_memory(call, record_sizes(call, topic).claim_for_record());
  if (!claim.ok()) return error_response(claim.error());
  http::ServerResponse response =
      error_response(404, "NOT_FOUND",
                     fmt::format("there is no record with such a {} at offset {}", part, offset));
  client::RecordReader reader(call.client, brief_reader(client::Isolation::kReadUncommitted, 0));
  reader.assign({{*partitions->begin(), offset}});
  const wire::Status polled = reader.poll([&](const client::FetchedRecord& fetched) {
    const wire::RecordView& record = fetched.record;
    const auto bytes = part == "value"                  ? record.value
                       : part == "key"                  ? record.key
                       : header < record.headers.size() ? record.headers[header].value
                                                        : std::nullopt;
    if (record.offset != offset || !bytes) return false;
    const auto decoded =
        decoder && part != "header"
            ? decoder->decode(topic, record,
                              part == "key" ? registry::Part::kKey : registry::Part::kValue)
            : std::nullopt;
    response = {.content_type = "application/octet-stream"};
    if (decoded && !decoded->ok()) {
      response = error_response(decoded->error());
    } else {
      response.body.emplace_back(decoded ? (*decoded)->json : *bytes);
    }
    return false;
  });
  if (!polled.ok()) return error_response(polled.error());
  return with_claim(std::move(response), *std::move(claim));
}

http::ServerResponse remove_records(Call& call, History&) {
  const std::string topic = call.required("topic");
  const int64_t index = call.integer("partition", -1, 0, INT32_MAX);
  const int64_t before = call.integer("before", -1, 0, INT64_MAX);
  const auto id = call.find("topic_id");
  call.allow_only({"topic", "topic_id", "partition", "before"});
  if (!call.status.ok()) return error_response(call.status.error());
  const auto partitions = find_partitions(call.client, topic, index);
  if (!partitions.ok()) return error_response(partitions.error());
  const auto readable = find_readable(call.client, *partitions, client::Isolation::kReadUncommitted,
                                      /*is_partial=*/false);
  if (!readable.ok()) return error_response(readable.error());
  Offsets asked;
  for (const auto& [name, end] : readable->ends)
    asked[name] = before < 0 ? end : std::min(before, end);
  // DeleteRecords has no topic id, so the check comes as late as it can.
  const auto checked = id ? check_topic_id(call.client, topic, *id) : wire::Uuid();
  if (!checked.ok()) return error_response(checked.error());
  const auto trimmed = client::delete_records(call.client, asked);
  if (!trimmed.ok()) return error_response(trimmed.error());
  JsonWriter json;
  json.object().array("partitions");
  for (const auto& [name, result] : *trimmed) {
    if (result.error != wire::ErrorCode::kNone)
      return error_response(deletion_error(name, result.error));
    json.object().field("partition", name.partition).field("start", result.low_watermark).end();
  }
  return json_response(json.take());
}

}  // namespace console
