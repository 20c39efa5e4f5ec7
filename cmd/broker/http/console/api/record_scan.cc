#include "cmd/broker/http/console/api/record_scan.h"

#include <algorithm>
#include <functional>
#include <map>
#include <queue>
#include <tuple>
#include <utility>

#include <fmt/core.h>

#include "cmd/broker/http/console/api/scanned_record.h"
#include "cmd/broker/http/console/api/transaction_outcomes.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace console {
namespace {

// No further fetch, or window, begins after this.
constexpr wire::DurationMs kStepMs = 250;
// A window that takes longer is given up; the first must end, or there would be no progress.
constexpr wire::DurationMs kWindowMs = 750;
constexpr wire::DurationMs kFirstWindowMs = 5'000;
constexpr wire::DurationMs kOutcomesMs = 500;
constexpr int64_t kWindowGrowth = 8;
constexpr int64_t kWindowBytesMax = int64_t{8} << 20;
constexpr int64_t kWindowRecordsMax = 100'000;
// All partitions together collect so many hits for the merge, or the step's limit if that is more.
constexpr size_t kHitsMax = 5'000;

struct Hit {
  wire::Offset offset = 0;
  wire::TimestampMs timestamp = 0;
  wire::ProducerId transactional_producer = wire::kNoProducerId;
  size_t bytes = 0;       // of its JSON, or the most that it can have
  std::string json = {};  // It is empty if the step had no memory left when it met the record.
};

// The scan of one partition.
struct Lane {
  client::TopicPartition name;
  wire::Offset position = 0;
  wire::Offset bound = 0;
  // In the order of the scan.  The one beyond the quota only marks where the next step begins.
  std::vector<Hit> hits = {};
  std::vector<Hit> window = {};  // backwards: those of the window that is being read
  size_t bytes = 0;              // of the hits
  size_t taken = 0;
  // Forwards, this is the first record that a fetch has brought after the lane had enough.
  std::optional<wire::Offset> passed_over = {};
  // Of the record furthest in the direction of the scan, whether it is a hit or not.
  std::optional<wire::TimestampMs> reached_time = {};
  std::optional<wire::TimestampMs> window_time = {};
  bool has_moved = false;
};

wire::Error read_too_slow() {
  return {wire::ErrorCode::kRequestTimedOut,
          "the records cannot be read in time: choose one partition"};
}

class Scan {
 public:
  Scan(client::Client& client, const ScanOptions& options, const Offsets& positions,
       const Offsets& bounds)
      : client_(client),
        options_(options),
        quota_(std::clamp<size_t>(std::max(kHitsMax, options.limit) / positions.size(), 1,
                                  options.limit)) {
    for (const auto& [name, position] : positions)
      lanes_.push_back({name, position, bounds.at(name)});
  }

  wire::Status read_forwards();
  wire::Status read_backwards();
  wire::Result<ScanStep> finish();

 private:
  Lane& lane_of(const client::TopicPartition& name) {
    return *std::ranges::lower_bound(lanes_, name.partition, {},
                                     [](const Lane& lane) { return lane.name.partition; });
  }
  bool is_at_bound(const Lane& lane) const {
    return options_.is_backwards ? lane.position <= lane.bound : lane.position >= lane.bound;
  }
  // A second hit tells the merge how far the other lanes may go, so it is read unless the first fills the step.
  bool has_enough(const Lane& lane) const {
    const size_t sharers = lane.hits.size() > 1 ? lanes_.size() : 1;
    return lane.hits.size() > quota_ || lane.bytes * sharers >= options_.bytes_max;
  }
  bool is_open(const Lane& lane) const { return !has_enough(lane) && !is_at_bound(lane); }
  // It rises in the direction of the scan.
  int64_t rank_of(int64_t number) const { return options_.is_backwards ? ~number : number; }
  client::ReaderOptions reader_options() const;
  Hit hit_of(const client::FetchedRecord& fetched);
  std::vector<Hit*> merge();
  // These two are for the hits that are taken.
  wire::Status add_missing_json();
  void add_outcomes(Lane& lane, const client::Wait& budget);
  // A record of a few bytes may stand for megabytes of JSON, which a filter by a field parses.
  bool decodes_too_long() const {
    return (options_.decoder != nullptr || options_.field) && overtime_.is_over();
  }
  // From these offsets up to the lanes' positions.
  wire::Status read_window(Offsets next, wire::DurationMs limit_ms);

  client::Client& client_;
  const ScanOptions& options_;
  const size_t quota_;  // of hits in one partition
  const client::Wait step_{client_.caller(), kStepMs};
  const client::Wait overtime_{client_.caller(), 8 * kStepMs};
  std::vector<Lane> lanes_;  // by partition
  int64_t scanned_ = 0;
  int64_t window_bytes_ = 0;
  size_t json_bytes_ = 0;  // of all hits
};

client::ReaderOptions Scan::reader_options() const {
  client::ReaderOptions reader = brief_reader(options_.isolation, 0);
  if (std::cmp_less(options_.bytes_max, reader.fetch_bytes))
    reader.fetch_bytes = static_cast<int32_t>(options_.bytes_max);
  return reader;
}

Hit Scan::hit_of(const client::FetchedRecord& fetched) {
  const bool is_transactional = fetched.batch != nullptr && fetched.batch->is_transactional();
  Hit hit{.offset = fetched.record.offset,
          .timestamp = fetched.record.timestamp,
          .transactional_producer =
              is_transactional ? fetched.batch->producer_id() : wire::kNoProducerId,
          .bytes = record_json_bytes_max(fetched.record, options_)};
  if (json_bytes_ > 0 && json_bytes_ + hit.bytes > options_.bytes_max) return hit;
  hit.json = record_json(fetched, options_);
  hit.bytes = hit.json.size();
  json_bytes_ += hit.bytes;
  return hit;
}

wire::Status Scan::read_forwards() {
  const auto visit = [&](const client::FetchedRecord& fetched) {
    Lane& lane = lane_of(fetched.partition);
    if (has_enough(lane)) {
      if (!lane.passed_over) lane.passed_over = fetched.record.offset;
      // A small fetch may hold gigabytes of compressed records.
      return !overtime_.is_over();
    }
    ++scanned_;
    lane.reached_time = fetched.record.timestamp;
    if (matches_filters(fetched, options_))
      lane.bytes += lane.hits.emplace_back(hit_of(fetched)).bytes;
    return !decodes_too_long() && (lanes_.size() > 1 || !has_enough(lane));
  };
  for (bool is_first = true; is_first || !step_.is_over(); is_first = false) {
    Offsets next;
    for (const Lane& lane : lanes_) {
      if (is_open(lane)) next[lane.name] = lane.position;
    }
    if (next.empty()) break;
    client::RecordReader reader(client_, reader_options());
    reader.assign(next);
    if (auto polled = reader.poll(visit); !polled.ok()) return polled;
    for (const auto& [name, offset] : reader.positions()) {
      Lane& lane = lane_of(name);
      lane.has_moved |= lane.position != offset;
      lane.position = lane.passed_over.value_or(offset);
    }
  }
  return {};
}

wire::Status Scan::read_window(Offsets next, wire::DurationMs limit_ms) {
  const auto visit = [&](const client::FetchedRecord& fetched) {
    Lane& lane = lane_of(fetched.partition);
    if (fetched.record.offset >= lane.position) return next.size() > 1;
    ++scanned_;
    if (!lane.window_time) lane.window_time = fetched.record.timestamp;
    window_bytes_ += static_cast<int64_t>(fetched.record.size);
    if (decodes_too_long()) return false;
    if (!matches_filters(fetched, options_)) return true;
    // Only the newest count.  They are dropped in bulk, which is cheaper.
    if (lane.window.size() > 2 * quota_) {
      const auto kept = lane.window.begin() + (std::ssize(lane.window) / 2);
      for (auto hit = lane.window.begin(); hit != kept; ++hit) json_bytes_ -= hit->json.size();
      lane.window.erase(lane.window.begin(), kept);
    }
    lane.window.push_back(hit_of(fetched));
    return true;
  };
  client::RecordReader reader(client_, reader_options());
  reader.assign(next);
  for (const client::Wait wait(client_.caller(), limit_ms); !next.empty();) {
    if (wait.is_over() || client_.caller().has_cancelled()) return read_too_slow();
    if (auto polled = reader.poll(visit); !polled.ok()) return polled;
    if (decodes_too_long()) return read_too_slow();
    next = reader.positions();
    const auto is_read = [&](const auto& at) { return at.second >= lane_of(at.first).position; };
    if (std::erase_if(next, is_read) > 0) reader.assign(next);
  }
  return {};
}

// Kafka reads only forwards.  The windows begin with one record, which may have megabytes.
wire::Status Scan::read_backwards() {
  for (int64_t width = 1, round = 0; round == 0 || !step_.is_over(); ++round) {
    Offsets from;
    for (const Lane& lane : lanes_) {
      if (is_open(lane)) from[lane.name] = std::max(lane.bound, lane.position - width);
    }
    if (from.empty()) break;
    const int64_t scanned_before = scanned_;
    window_bytes_ = 1;
    if (auto read = read_window(from, round == 0 ? kFirstWindowMs : kWindowMs); !read.ok()) {
      scanned_ = scanned_before;
      if (round == 0 || read.error().code != wire::ErrorCode::kRequestTimedOut) return read;
      break;
    }
    for (const auto& [name, offset] : from) {
      Lane& lane = lane_of(name);
      lane.position = offset;
      lane.has_moved = true;
      if (lane.window_time) lane.reached_time = std::exchange(lane.window_time, std::nullopt);
      for (; !lane.window.empty(); lane.window.pop_back())
        lane.bytes += lane.hits.emplace_back(std::move(lane.window.back())).bytes;
    }
    // Compaction leaves wide gaps, so the limit counts records and not offsets.
    const int64_t records = scanned_ - scanned_before + 1;
    width = std::clamp<int64_t>(
        std::min(width * kWindowBytesMax / window_bytes_, width * kWindowRecordsMax / records), 1,
        std::min<int64_t>(width * kWindowGrowth, INT32_MAX));
  }
  return {};
}

// The JSON of the other hits makes room.  A record that compaction has removed meanwhile stays without JSON.
wire::Status Scan::add_missing_json() {
  std::map<client::TopicPartition, std::map<wire::Offset, Hit*>> missing;
  for (Lane& lane : lanes_) {
    for (size_t i = 0; i < lane.hits.size(); ++i) {
      Hit& hit = lane.hits[i];
      if (i >= lane.taken) {
        std::string().swap(hit.json);
      } else if (hit.json.empty()) {
        missing[lane.name][hit.offset] = &hit;
      }
    }
  }
  const auto visit = [&](const client::FetchedRecord& fetched) {
    const auto& hits = missing.at(fetched.partition);
    if (const auto hit = hits.find(fetched.record.offset); hit != hits.end())
      hit->second->json = record_json(fetched, options_);
    return missing.size() > 1 || fetched.record.offset < hits.rbegin()->first;
  };
  client::RecordReader reader(client_, reader_options());
  for (const client::Wait wait(client_.caller(), kFirstWindowMs); !missing.empty();) {
    if (wait.is_over() || client_.caller().has_cancelled()) return read_too_slow();
    Offsets next;
    for (const auto& [name, hits] : missing) next[name] = hits.begin()->first;
    reader.assign(next);
    if (auto polled = reader.poll(visit); !polled.ok()) return polled;
    for (const auto& [name, position] : reader.positions()) {
      auto& hits = missing.at(name);
      hits.erase(hits.begin(), hits.lower_bound(position));
      if (hits.empty()) missing.erase(name);
    }
  }
  return {};
}

void Scan::add_outcomes(Lane& lane, const client::Wait& budget) {
  TransactionalRecords records;
  for (size_t i = 0; i < lane.taken; ++i) {
    if (lane.hits[i].transactional_producer != wire::kNoProducerId)
      records[lane.hits[i].offset] = lane.hits[i].transactional_producer;
  }
  if (records.empty()) return;
  const bool are_committed = options_.isolation == client::Isolation::kReadCommitted;
  const auto outcomes = transaction_outcomes(
      client_, lane.name, are_committed ? TransactionalRecords() : records, budget);
  for (size_t i = 0; i < lane.taken; ++i) {
    Hit& hit = lane.hits[i];
    if (!records.contains(hit.offset) || hit.json.empty()) continue;
    const auto found = outcomes.find(hit.offset);
    const std::string_view unfound = are_committed ? "committed" : "unknown";
    hit.json.insert(
        hit.json.size() - 1,
        fmt::format(R"(,"transaction":"{}")", found != outcomes.end() ? found->second : unfound));
  }
}

// By timestamp, but in the order of offsets within a partition.
std::vector<Hit*> Scan::merge() {
  // A step that is held back must not end where it began, or the next one would, too.
  const bool has_progress = std::ranges::any_of(
      lanes_, [](const Lane& lane) { return lane.has_moved && lane.hits.empty(); });
  using Head = std::tuple<int64_t, int64_t, Lane*>;  // the ranks of its next hit and its partition
  std::priority_queue<Head, std::vector<Head>, std::greater<>> heads;
  // Beyond this rank, a lane may have records that it has not read yet.
  int64_t known_rank = INT64_MAX;
  const auto offer = [&](Lane& lane) {
    if (lane.taken < lane.hits.size()) {
      heads.emplace(rank_of(lane.hits[lane.taken].timestamp), rank_of(lane.name.partition), &lane);
    } else if (!is_at_bound(lane)) {
      known_rank =
          std::min(known_rank, lane.reached_time ? rank_of(*lane.reached_time) : INT64_MIN);
    }
  };
  for (Lane& lane : lanes_) offer(lane);
  std::vector<Hit*> merged;
  size_t bytes = 0;
  while (merged.size() < options_.limit && !heads.empty()) {
    const auto [rank, partition_rank, lane] = heads.top();
    heads.pop();
    if (lane->taken == quota_ || (rank > known_rank && (has_progress || !merged.empty()))) break;
    bytes += lane->hits[lane->taken].bytes;
    if (bytes > options_.bytes_max && !merged.empty()) break;
    merged.push_back(&lane->hits[lane->taken++]);
    offer(*lane);
  }
  return merged;
}

wire::Result<ScanStep> Scan::finish() {
  const bool is_backwards = options_.is_backwards;
  const std::vector<Hit*> merged = merge();
  if (auto added = add_missing_json(); !added.ok()) return added.error();
  const client::Wait budget(client_.caller(), kOutcomesMs);
  for (Lane& lane : lanes_) add_outcomes(lane, budget);
  ScanStep step;
  for (Hit* hit : merged) {
    if (!hit->json.empty()) step.records.push_back(std::move(hit->json));
  }
  if (is_backwards) std::ranges::reverse(step.records);
  for (const Lane& lane : lanes_) {
    const bool has_more = lane.taken < lane.hits.size();
    step.positions[lane.name] =
        has_more ? lane.hits[lane.taken].offset + (is_backwards ? 1 : 0) : lane.position;
  }
  step.scanned = scanned_;
  return step;
}

}  // namespace

std::optional<Offsets> parse_cursor(const std::string& topic, std::string_view text) {
  Offsets positions;
  for (const std::string_view pair : wire::split_words(text, ",")) {
    std::string_view rest = pair;
    const auto index = wire::take_number<wire::PartitionIndex>(rest).value_or(-1);
    const auto offset =
        rest.starts_with(':') ? wire::parse_number<wire::Offset>(rest.substr(1)).value_or(-1) : -1;
    if (index < 0 || offset < 0) {
      return std::nullopt;
    }
    positions[{topic, index}] = offset;
  }
  return positions;
}

std::string cursor_text(const Offsets& positions) {
  std::string text;
  for (const auto& [name, offset] : positions)
    text += fmt::format("{}{}:{}", text.empty() ? "" : ",", name.partition, offset);
  return text;
}

client::ReaderOptions brief_reader(client::Isolation isolation, int32_t wait_ms) {
  return {.isolation = isolation,
          .max_wait_ms = wait_ms,
          .fetch_bytes = 4 << 20,
          .partition_fetch_bytes = 256 << 10,
          .may_reset = false,
          .is_bounded = true};
}

wire::Result<ScanStep> scan_records(client::Client& client, const ScanOptions& options,
                                    const Offsets& positions, const Offsets& bounds) {
  if (positions.empty()) return ScanStep();
  Scan scan(client, options, positions, bounds);
  const wire::Status read = options.is_backwards ? scan.read_backwards() : scan.read_forwards();
  if (!read.ok()) return read.error();
  return scan.finish();
}

wire::Result<bool> await_record(client::Client& client, const Offsets& positions,
                                client::Isolation isolation, int32_t wait_ms) {
  client::ReaderOptions options = brief_reader(isolation, wait_ms);
  options.fetch_bytes = 1;  // A broker returns one batch in any case.
  client::RecordReader reader(client, options);
  reader.assign(positions);
  const wire::Status polled = reader.poll([](const client::FetchedRecord&) { return false; });
  if (!polled.ok()) return polled.error();
  return reader.positions() != positions;
}

}  // namespace console
