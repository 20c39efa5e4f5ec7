#include "tests/unit/cluster/replica/repair/repair_fixture.h"

#include <algorithm>
#include <iostream>

#include <fmt/core.h>

#include "cluster/metadata/registration.h"
#include "wire/base/text.h"
#include "wire/records/record_batch_builder.h"

namespace cluster::replica {
namespace {

constexpr size_t kBatchChecksumAt = 17;

wire::FetchResponse failed_fetch(const wire::Uuid& topic_id, wire::ErrorCode error) {
  wire::FetchResponse response;
  auto& topic = response.responses.emplace_back();
  topic.topic_id = topic_id;
  topic.partitions.emplace_back().error_code = error;
  return response;
}

}  // namespace

void RepairTest::SetUp() {
  ::testing::internal::CaptureStderr();
  cluster_.loader.add_listener(*this);
  cluster_.start(0);
  start(assignment_);
  cluster_.create_on("tweets", assignment_);
  set_min_insync_replicas(2);
  for (wire::Offset offset = 0; offset < kEnd; ++offset) {
    for (const wire::NodeId id : assignment_) {
      if (offset > 0 && offset % 3 == 0) CHECK(log(id).roll().ok());
    }
    ASSERT_EQ(produce(), wire::ErrorCode::kNone);
  }
  run(10'000, 1'000);  // until the checkpoints have all records, and reads check them
}

void RepairTest::TearDown() {
  running_.clear();
  logged_ += ::testing::internal::GetCapturedStderr();
  if (HasFailure()) std::cerr << logged_;
}

const std::string& RepairTest::logged() {
  logged_ += ::testing::internal::GetCapturedStderr();
  ::testing::internal::CaptureStderr();
  return logged_;
}

void RepairTest::on_image(const metadata::ImageChanges& changes, const metadata::ImagePtr& previous,
                          const metadata::ImagePtr& image) {
  for (const auto& [id, each] : running_) each->replicas.on_image(changes, previous, image);
}

wire::Result<PeerResponse> RepairTest::respond(wire::NodeId sender, Peer peer,
                                               const PeerRequest& request) {
  using controller::Controller;
  const wire::Error unreachable{wire::ErrorCode::kNetworkException, "it cannot be reached"};
  if (const auto* const change = std::get_if<wire::AlterPartitionRequest>(&request))
    return PeerResponse(cluster_.call(&Controller::alter_partition, *change));
  if (const auto* const assignment = std::get_if<wire::AssignReplicasToDirsRequest>(&request)) {
    if (drops_assignments_) return unreachable;
    return PeerResponse(cluster_.call(&Controller::assign_replicas_to_dirs, *assignment));
  }
  if (cut_.contains(sender) || cut_.contains(peer.node) || !running_.contains(peer.node) ||
      broker(peer.node).partition() == nullptr)
    return unreachable;
  if (const auto* const lookup = std::get_if<wire::ListOffsetsRequest>(&request))
    return PeerResponse(broker(peer.node).list_offsets(*lookup));
  const auto& asked = std::get<wire::FetchRequest>(request);
  const wire::ErrorCode error =
      fetch_error_ ? fetch_error_(peer.node, asked) : wire::ErrorCode::kNone;
  if (error != wire::ErrorCode::kNone)
    return PeerResponse(failed_fetch(partition(peer.node).topic_id(), error));
  return PeerResponse(broker(peer.node).fetch(asked));
}

void RepairTest::run(wire::DurationMs duration_ms, wire::DurationMs step_ms) {
  for (wire::DurationMs passed = 0; passed < duration_ms; passed += step_ms) {
    cluster_.timers.advance(step_ms);
    const bool is_new_second = cluster_.clock.monotonic_ms() % 1'000 < step_ms;
    for (const auto& [id, each] : running_) {
      if (is_new_second || cluster_.image().broker(id)->fenced)
        cluster_.heartbeat(id, /*want_shut_down=*/false, /*want_fence=*/!each->is_ready);
      if (is_new_second) each->directories->checkpoint();
      for (auto& sent : std::exchange(each->sent, {}))
        sent.done(respond(id, sent.peer, sent.request));
      each->timers.run_due();
      each->disk.run_all();
      each->timers.run_due();
    }
  }
}

bool RepairTest::run_until(const std::function<bool()>& condition) {
  for (int step = 0; step < 3'000; ++step) {
    if (condition()) return true;
    run(20);
  }
  return false;
}

void RepairTest::launch(wire::NodeId id) {
  auto process = std::make_unique<BrokerProcess>(id, cluster_.clock, cluster_.random, disk(id),
                                                 options_, syncs_, queues_calls_);
  auto request = cluster_.registration(id, ++serial_);
  request.log_dirs = {process->directories->all().front()->id()};
  if (!torn_.contains(id))
    request.previous_broker_epoch = process->directories->previous_broker_epoch();
  if (id != older_broker_) {
    request.features.clear();
    metadata::list_broker_features(cluster_.loader.latest()->features(), syncs_, request.features);
  }
  // The controller may first wait for the end of the last session.
  ASSERT_TRUE(run_until([&] {
    const auto response = cluster_.call(&controller::Controller::register_broker, request);
    process->epoch = response.broker_epoch;
    return response.error_code == wire::ErrorCode::kNone;
  }));
  if (syncs_) process->directories->mark_synced(process->epoch, [] {});
  const metadata::ImagePtr latest = cluster_.loader.latest();
  BrokerProcess& started = *(running_[id] = std::move(process));
  started.replicas.on_image(metadata::everything_in(*latest), latest, latest);
  started.replicas.when_suspects_are_reported([&started] { started.is_ready = true; });
}

void RepairTest::start(const Brokers& ids) {
  for (const wire::NodeId id : ids) launch(id);
  run();
}

void RepairTest::stop(const Brokers& ids) {
  for (const wire::NodeId id : ids) {
    BrokerProcess& process = broker(id);
    if (process.replicas.has_unproven_logs()) process.directories->remember_crash();
    process.replicas.release_logs();
    process.disk.run_all();
    ASSERT_TRUE(process.directories->shut_down(process.epoch).ok());
  }
  kill(ids);
}

void RepairTest::kill(const Brokers& ids) {
  for (const wire::NodeId id : ids) {
    broker(id).disk.run_all();
    running_.erase(id);
    disk(id).keep_all();
  }
  for (const wire::NodeId id : ids)
    cluster_.heartbeat(id, /*want_shut_down=*/false, /*want_fence=*/true);
  run(100);
}

void RepairTest::cut_power() {
  for (const auto& [id, each] : running_) {
    cluster_.heartbeat(id);
    each->disk.run_all();
  }
  running_.clear();
  for (auto& [id, each] : disks_) each.lose_unsynced();
  run(10'000, 1'000);
}

std::optional<wire::ErrorCode> RepairTest::produce(int16_t acks) {
  wire::RecordBatchBuilder builder;
  builder.append(cluster_.clock.wall_ms(), "key", fmt::format("{:05}", ++serial_));
  wire::Bytes batch = builder.build();
  const std::string bytes(batch.view().substr(kBatchChecksumAt));
  const auto outcome = std::make_shared<std::optional<AppendOutcome>>();
  partition(image().leader)
      .append(std::move(batch), {.required_acks = acks, .timeout_ms = 60'000},
              [outcome](AppendOutcome result) { *outcome = std::move(result); });
  for (int step = 0; step < 100 && !*outcome; ++step) run(20);
  if (!*outcome) return std::nullopt;
  const AppendOutcome& result = **outcome;
  if (result.error != wire::ErrorCode::kNone) return result.error;
  produced_[result.base_offset] = bytes;
  if (acks == -1) {
    EXPECT_TRUE(committed_.emplace(result.base_offset, bytes).second)
        << "offset " << result.base_offset << " is acknowledged twice";
  }
  return result.error;
}

wire::FetchResponse::PartitionData RepairTest::fetch(wire::NodeId id, wire::Offset offset) {
  FetchPartition request;
  request.fetch_offset = offset;
  request.max_bytes = 1;
  ReadLimits limits{.max_bytes = 1, .at_least_one_batch = true, .only_from_leader = false};
  return partition(id).read(request, limits);
}

RepairTest::Batches RepairTest::consume(wire::NodeId id) {
  Batches batches;
  for (wire::Offset offset = log(id).log_start_offset();;) {
    const auto data = fetch(id, offset);
    if (!data.records || data.records->empty()) return batches;
    const auto batch = wire::RecordBatchView::trusted(*data.records);
    batches[batch.base_offset()] = data.records->view().substr(kBatchChecksumAt);
    offset = batch.next_offset();
  }
}

void RepairTest::configure(const std::string& name, const std::string& value) {
  wire::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<int8_t>(metadata::ConfigResourceType::kTopic);
  resource.resource_name = "tweets";
  auto& config = resource.configs.emplace_back();
  config.name = name;
  config.value = value;
  const auto response = cluster_.call(&controller::Controller::incremental_alter_configs, request);
  ASSERT_EQ(response.responses.at(0).error_code, wire::ErrorCode::kNone);
  run(100);
}

void RepairTest::set_min_insync_replicas(int32_t count) {
  options_.min_insync_replicas = count;
  configure("min.insync.replicas", std::to_string(count));
}

void RepairTest::allow_unclean_elections() {
  options_.unclean_leader_election = true;
  configure("unclean.leader.election.enable", "true");
}

void RepairTest::elect_uncleanly() {
  wire::ElectLeadersRequest request;
  request.election_type = 1;
  auto& topic = request.topic_partitions.emplace().emplace_back();
  topic.topic = "tweets";
  topic.partitions = {0};
  cluster_.call(&controller::Controller::elect_leaders, request);
  run();
}

wire::Status RepairTest::accept(wire::NodeId id) {
  wire::Status status = broker(id).replicas.accept(broker(id).partition());
  run();
  return status;
}

std::string RepairTest::segment(wire::Offset base) {
  return path(storage::segment_file_name(base, storage::kLogSuffix));
}

void RepairTest::remove(wire::NodeId id, const std::string& file) {
  ASSERT_TRUE(disk(id).remove(file).ok()) << file;
}

std::pair<std::shared_ptr<storage::File>, int64_t> RepairTest::locate(wire::NodeId id,
                                                                      wire::Offset offset) {
  for (const auto& [name, bytes] : files(id, storage::kLogSuffix)) {
    const size_t found = bytes.find(produced_.at(offset));
    if (found == std::string::npos) continue;
    return {disk(id).open(path(name), storage::OpenMode::kUpdate).value(),
            static_cast<int64_t>(found - kBatchChecksumAt)};
  }
  return {};
}

void RepairTest::damage(wire::NodeId id, wire::Offset offset, int64_t position) {
  const auto [file, batch] = locate(id, offset);
  ASSERT_TRUE(file != nullptr && file->write(batch + position, wire::Bytes::copy("?")).ok());
}

void RepairTest::cut_segment(wire::NodeId id, wire::Offset offset) {
  const auto [file, batch] = locate(id, offset);
  ASSERT_TRUE(file != nullptr && file->truncate(batch).ok());
}

void RepairTest::mark(wire::NodeId id, Cause cause, wire::Offset offset) {
  log(id).mark_suspect(cause, offset);
  broker(id).replicas.on_suspect(partition(id));
}

RepairTest::Files RepairTest::files(wire::NodeId id, std::string_view suffix) {
  Files found;
  const auto entries = disk(id).list("/data/tweets-0").value();
  for (const auto& entry : entries) {
    if (!entry.name.ends_with(suffix)) continue;
    const wire::Bytes bytes = storage::read_file(disk(id), path(entry.name)).value();
    if (!bytes.empty()) found[entry.name] = bytes.view();
  }
  return found;
}

std::set<wire::Offset> RepairTest::stored(const Brokers& ids) {
  std::string all;
  for (const wire::NodeId id : ids) {
    for (const auto& [name, bytes] : files(id)) all += bytes;
  }
  std::set<wire::Offset> offsets;
  for (const auto& [offset, bytes] : committed_) {
    if (all.find(bytes) != std::string::npos) offsets.insert(offset);
  }
  return offsets;
}

void RepairTest::give_up(wire::Offset first, wire::Offset end) {
  committed_.erase(committed_.lower_bound(first), committed_.lower_bound(end));
}

std::string RepairTest::describe() {
  std::string text =
      fmt::format("leader {}, ISR [{}], ELR [{}], {} committed", image().leader,
                  wire::join(image().isr), wire::join(image().elr), committed_.size());
  for (const auto& [id, each] : running_) {
    text +=
        fmt::format("; broker {} is {}, ends at {} and serves {}", id,
                    to_string(partition(id).state()), log(id).log_end_offset(), consume(id).size());
  }
  return text;
}

::testing::AssertionResult RepairTest::heals() {
  const auto is_whole = [this](const auto& each) {
    const wire::NodeId id = each.first;
    const Batches batches = consume(id);
    return batches == consume(image().leader) && std::ranges::includes(batches, committed_) &&
           image().is_in_sync(id) && each.second->replicas.reports().empty() &&
           files(id, ".kept").empty();
  };
  for (int round = 0; round < 200; ++round) {
    run(300);
    if (running_.contains(image().leader) && partition(image().leader).is_leader() &&
        std::ranges::count_if(running_, is_whole) == std::ssize(running_))
      return ::testing::AssertionSuccess();
  }
  return ::testing::AssertionFailure() << describe();
}

::testing::AssertionResult RepairTest::stays_stopped() {
  const auto segments = [this] {
    std::map<wire::NodeId, Files> all;
    for (const wire::NodeId id : assignment_) all[id] = files(id, storage::kLogSuffix);
    return all;
  };
  const auto before = segments();
  run_for_minutes();
  if (segments() != before)
    return ::testing::AssertionFailure() << "segments have changed: " << describe();
  for (const auto& [id, each] : running_) {
    if (partition(id).is_leader()) return ::testing::AssertionFailure() << describe();
  }
  return ::testing::AssertionSuccess();
}

}  // namespace cluster::replica
