#include "bench/load/groups.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "bench/load/clock.h"
#include "bench/load/process.h"
#include "bench/load/requests.h"
#include "bench/load/topic.h"
#include "wire/api/alter_share_group_offsets.h"
#include "wire/api/consumer_group_heartbeat.h"
#include "wire/api/metadata.h"
#include "wire/api/share_fetch.h"

namespace load {
namespace {

using wire::ErrorCode;

constexpr int16_t kGroupHeartbeatVersion = 1;
constexpr int16_t kShareFetchVersion = 1;
constexpr int16_t kMetadataWithIdsVersion = 12;
constexpr int64_t kGroupPatienceNs = 120 * kNsPerSecond;
// Behind the length, a flexible header and the throttle time.
constexpr size_t kFlexibleErrorAt = 13;

template <typename Response>
wire::Result<Response> parse_response(const wire::Result<wire::Bytes>& frame, wire::ApiKey key,
                                      int16_t version) {
  if (!frame.ok()) return frame.error();
  wire::Reader reader(frame->slice(sizeof(int32_t)));
  wire::ResponseHeader header;
  wire::read_response_header(reader, key, version, header);
  Response response;
  response.decode(reader, version);
  if (!reader.ok()) return wire::Error{ErrorCode::kUnknownServerError, std::string(reader.error())};
  return response;
}

struct HeartbeatMember {
  wire::ConsumerGroupHeartbeatRequest request;  // the next one
  size_t partitions = 0;
  std::string last_response;
};

void join_again(HeartbeatMember& member, const Options& options) {
  member.request.member_epoch = 0;
  member.request.rebalance_timeout_ms = 300'000;
  member.request.subscribed_topic_names = {{options.topic}};
  member.request.topic_partitions.emplace();
  member.partitions = 0;
}

// Whether the heartbeat has changed nothing.
wire::Result<bool> send_heartbeat(Dialogue& dialogue, HeartbeatMember& member,
                                  const Options& options) {
  auto& request = member.request;
  const auto frame = dialogue.ask(frame_of(request, kGroupHeartbeatVersion));
  const auto response = parse_response<wire::ConsumerGroupHeartbeatResponse>(
      frame, request.kApiKey, kGroupHeartbeatVersion);
  if (!response.ok()) return response.error();
  const ErrorCode error = response->error_code;
  if (error == ErrorCode::kUnknownMemberId || error == ErrorCode::kFencedMemberEpoch) {
    join_again(member, options);
    return false;
  }
  if (error != ErrorCode::kNone) return wire::Error{error, "a heartbeat is refused"};
  const bool is_steady = !request.topic_partitions && !response->assignment &&
                         request.member_epoch == response->member_epoch;
  member.last_response = frame->view();
  request.member_epoch = response->member_epoch;
  request.rebalance_timeout_ms = -1;
  request.subscribed_topic_names.reset();
  request.topic_partitions.reset();
  if (!response->assignment) return is_steady;
  request.topic_partitions.emplace();
  member.partitions = 0;
  for (const auto& topic : response->assignment->topic_partitions) {
    request.topic_partitions->push_back({topic.topic_id, topic.partitions});
    member.partitions += topic.partitions.size();
  }
  return false;
}

// One group that reads the topic once.
class SharePass {
 public:
  SharePass(const Options& options, wire::Uuid topic_id, const std::vector<LogBounds>& logs)
      : options_(options), topic_id_(topic_id), logs_(logs) {
    for (const LogBounds& log : logs) unread_.push_back(log.end - log.start);
  }

  wire::Status run(Measurement& measured);

 private:
  struct Consumer {
    Connection connection{SIZE_MAX};
    wire::ShareFetchRequest request;
    std::string frame;
    size_t partition = 0;
  };

  wire::Status begin();
  wire::Status fetch(Consumer& consumer);
  wire::Status on_response(Consumer& consumer, std::string_view frame, Measurement& measured);

  const Options& options_;
  const wire::Uuid topic_id_;
  const std::vector<LogBounds>& logs_;
  std::vector<int64_t> unread_;  // by partition
  Poller poller_;
  std::vector<std::unique_ptr<Consumer>> consumers_;
  size_t ended_ = 0;
};

wire::Status SharePass::begin() {
  wire::AlterShareGroupOffsetsRequest start;
  start.group_id = "share-" + std::to_string(monotonic_ns());
  auto& topic = start.topics.emplace_back();
  topic.topic_name = options_.topic;
  for (size_t i = 0; i < logs_.size(); ++i)
    topic.partitions.push_back({static_cast<int32_t>(i), logs_[i].start});
  Dialogue dialogue(options_);
  if (auto set = dialogue.ask_until_accepted(frame_of(start, 0), kFlexibleErrorAt); !set.ok())
    return set;
  for (size_t i = 0; i < static_cast<size_t>(options_.connections); ++i) {
    Consumer& consumer = *consumers_.emplace_back(std::make_unique<Consumer>());
    if (auto connected = consumer.connection.connect(options_); !connected.ok()) return connected;
    poller_.add(consumer.connection.fd(), i);
    consumer.partition = i % logs_.size();
    wire::ShareFetchRequest& request = consumer.request;
    request.group_id = start.group_id;
    request.member_id = wire::Uuid{1, i}.to_string();
    request.max_wait_ms = 10;
    request.min_bytes = 1;
    // The defaults of Java's share consumer.
    request.max_bytes = 50 << 20;
    request.max_records = request.batch_size = 500;
    request.topics.emplace_back().topic_id = topic_id_;
    request.topics[0].partitions.emplace_back().partition_index =
        static_cast<int32_t>(consumer.partition);
  }
  return {};
}

wire::Status SharePass::fetch(Consumer& consumer) {
  consumer.frame = frame_of(consumer.request, kShareFetchVersion);
  consumer.connection.queue({&consumer.frame, 0, monotonic_ns()});
  return consumer.connection.send_some();
}

wire::Status SharePass::on_response(Consumer& consumer, std::string_view frame,
                                    Measurement& measured) {
  constexpr int8_t kAccept = 1;
  constexpr int32_t kFinalEpoch = -1;
  wire::ShareFetchRequest& request = consumer.request;
  const auto response = parse_response<wire::ShareFetchResponse>(
      wire::Bytes::copy(frame), request.kApiKey, kShareFetchVersion);
  if (!response.ok()) return response.error();
  if (response->error_code != ErrorCode::kNone)
    return wire::Error{response->error_code, "a share fetch is refused"};
  auto& accepted = request.topics[0].partitions[0].acknowledgement_batches;
  accepted.clear();
  for (const auto& topic : response->responses) {
    for (const auto& data : topic.partitions) {
      for (const ErrorCode error : {data.error_code, data.acknowledge_error_code}) {
        if (error != ErrorCode::kNone) return wire::Error{error, "a share partition has failed"};
      }
      for (const auto& range : data.acquired_records) {
        if (range.delivery_count != 1)
          return wire::Error{ErrorCode::kInvalidRecord, "records are delivered again"};
        accepted.push_back({range.first_offset, range.last_offset, {kAccept}});
        const int64_t count = range.last_offset - range.first_offset + 1;
        unread_[consumer.partition] -= count;
        measured.bytes += count * options_.record_bytes;
      }
    }
  }
  ++measured.requests;
  if (request.share_session_epoch == kFinalEpoch) {
    ++ended_;
    return {};
  }
  request.share_session_epoch =
      unread_[consumer.partition] > 0 ? request.share_session_epoch + 1 : kFinalEpoch;
  return fetch(consumer);
}

wire::Status SharePass::run(Measurement& measured) {
  wire::Status status = begin();
  const int64_t began = monotonic_ns();
  measured.broker_cpu_seconds -= cpu_seconds_of(options_.broker_pids);
  measured.client_cpu_seconds -= own_cpu_seconds();
  for (size_t i = 0; status.ok() && i < consumers_.size(); ++i) status = fetch(*consumers_[i]);
  while (status.ok() && ended_ < consumers_.size()) {
    if (monotonic_ns() > began + kGroupPatienceNs)
      return wire::Error{ErrorCode::kRequestTimedOut, "the share group does not get all records"};
    for (const epoll_event& event : poller_.wait(kNsPerSecond)) {
      Consumer& consumer = *consumers_[event.data.u64];
      wire::Status received = consumer.connection.receive_some(
          [&](const Sending& sent, std::string_view frame, size_t) {
            measured.latency.record(monotonic_ns() - sent.started_ns);
            if (status.ok()) status = on_response(consumer, frame, measured);
          });
      if (!received.ok()) return received;
    }
  }
  measured.seconds += static_cast<double>(monotonic_ns() - began) / kNsPerSecond;
  measured.broker_cpu_seconds += cpu_seconds_of(options_.broker_pids);
  measured.client_cpu_seconds += own_cpu_seconds();
  return status;
}

// The first request creates __consumer_offsets, which then has to load.
wire::Status await_group_coordinator(const Options& options) {
  Options all_partitions = options;
  all_partitions.groups = 200;
  return find_coordinators(all_partitions);
}

}  // namespace

wire::Result<Workload> heartbeat_workload(const Options& options) {
  if (options.partitions < options.members)
    return wire::Error{ErrorCode::kInvalidRequest, "each member needs a partition"};
  if (auto found = await_group_coordinator(options); !found.ok()) return found.error();
  std::vector<HeartbeatMember> members(static_cast<size_t>(options.groups * options.members));
  for (size_t i = 0; i < members.size(); ++i) {
    members[i].request.group_id =
        "consumers-" + std::to_string(i % static_cast<size_t>(options.groups));
    members[i].request.member_id = wire::Uuid{1, i}.to_string();
    join_again(members[i], options);
  }
  Dialogue dialogue(options);
  const int64_t deadline = monotonic_ns() + kGroupPatienceNs;
  for (bool is_stable = false; !is_stable;) {
    if (monotonic_ns() > deadline)
      return wire::Error{ErrorCode::kRequestTimedOut, "the groups do not become stable"};
    is_stable = true;
    size_t assigned = 0;
    for (HeartbeatMember& member : members) {
      const auto is_steady = send_heartbeat(dialogue, member, options);
      if (!is_steady.ok()) return is_steady.error();
      is_stable = is_stable && *is_steady && member.partitions > 0;
      assigned += member.partitions;
    }
    is_stable = is_stable && assigned == static_cast<size_t>(options.groups) *
                                             static_cast<size_t>(options.partitions);
  }
  Workload workload;
  for (const HeartbeatMember& member : members)
    workload.frames.push_back(frame_of(member.request, kGroupHeartbeatVersion));
  workload.judge = [members = std::move(members)](const Answer& answer) -> wire::Result<int64_t> {
    if (answer.head == members[answer.frame].last_response) return int64_t{0};
    return wire::Error{ErrorCode::kUnknownServerError, "a stable group has changed"};
  };
  return workload;
}

wire::Result<Measurement> run_share_consumers(const Options& options) {
  if (options.connections < options.partitions)
    return wire::Error{ErrorCode::kInvalidRequest, "each partition needs a connection"};
  if (auto created = create_topic(options); !created.ok()) return created.error();
  if (auto found = await_group_coordinator(options); !found.ok()) return found.error();
  std::vector<LogBounds> logs;
  for (int partition = 0; partition < options.partitions; ++partition) {
    auto bounds = log_bounds(options, partition);
    if (bounds.ok() && bounds->end == 0) {
      if (auto filled = fill(options); !filled.ok()) return filled.error();
      bounds = log_bounds(options, partition);
    }
    if (!bounds.ok()) return bounds.error();
    logs.push_back(*bounds);
  }
  wire::MetadataRequest request;
  request.topics.emplace().emplace_back().name = options.topic;
  const auto metadata = parse_response<wire::MetadataResponse>(
      Dialogue(options).ask(frame_of(request, kMetadataWithIdsVersion)), request.kApiKey,
      kMetadataWithIdsVersion);
  if (!metadata.ok()) return metadata.error();
  Measurement measured;
  for (const double seconds : {options.warm_up_seconds, options.seconds}) {
    measured = {};
    while (measured.seconds < seconds) {
      SharePass pass(options, metadata->topics.at(0).topic_id, logs);
      if (auto read = pass.run(measured); !read.ok()) return read.error();
    }
  }
  measured.resident_bytes = resident_bytes_of(options.broker_pids);
  return measured;
}

}  // namespace load
