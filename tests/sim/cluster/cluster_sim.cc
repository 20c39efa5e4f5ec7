#include "sim/cluster/cluster_sim.h"

#include <algorithm>
#include <utility>

#include "sim/cluster/consumers.h"
#include "sim/cluster/partition_owners.h"
#include "sim/cluster/producers.h"
#include "sim/cluster/share_consumers.h"
#include "sim/cluster/transactional_producer.h"

namespace sim {
namespace {

constexpr wire::DurationMs kBeginningMs = 1'500;
constexpr wire::DurationMs kWorkAfterHealingMs = 1'000;
constexpr wire::DurationMs kCopingPhaseMs = 40'000;
constexpr wire::DurationMs kRepairPhaseMs = 30'000;
constexpr wire::DurationMs kProgressMs = 5'000;
constexpr wire::DurationMs kFinaleMs = 2'500;
constexpr wire::DurationMs kCalmWorkMs = 2'000;
// Two processes may be down one after the other, each for up to a second, and each is missed for a moment.
constexpr wire::DurationMs kStandstillMaxMs = 6'000;

void draw_topics(wire::Random& random, SimSettings& drawn) {
  for (const char* topic : {kIdleTopic, kStreamTopic, kCompactedTopic, kWindowedTopic}) {
    if (random.below(100) < 40) drawn.topics.emplace_back(topic);
  }
  std::vector<std::string> favourites = drawn.topics;
  favourites.insert(favourites.end(), {"__consumer_offsets", std::string(kPassingPrefix) + "0"});
  drawn.favourite_topic = favourites[random.below(favourites.size())];
  drawn.compacts_internal_topics = is_internal(drawn.favourite_topic) || random.below(100) < 10;
  constexpr wire::DurationMs kDeleteRetentions[] = {100, 400, 3'000, 86'400'000};
  drawn.delete_retention_ms = kDeleteRetentions[random.below(std::size(kDeleteRetentions))];
  drawn.segment_bytes = random.below(2) == 0 ? 1'500 : 20'000;
  drawn.padding_max = random.below(100) < 25 ? 300 : 0;
}

// Either the cache of a node runs short of descriptors first, or the system.
void draw_limits(wire::Random& random, SimSettings& drawn) {
  const uint64_t percent = random.below(100);
  if (percent < 10) drawn.open_files_max = 4 + random.below(30);
  if (percent >= 90) drawn.descriptors = 32 + random.below(10);
  if (random.below(100) < 30) drawn.journal_blocks_max = 2 + random.below(2);
}

void move_inside_model(wire::Random& random, SimSettings& drawn) {
  drawn.brokers = std::max(drawn.brokers, 3);
  drawn.replicas_max = 3;
  drawn.min_insync_replicas = 2;
  drawn.syncs = true;
  drawn.power_cut_percent = random.below(101);
}

SimSettings draw_settings(uint64_t seed, const RunOptions& options) {
  wire::SeededRandom random(seed * 2 + 1);
  constexpr int kControllers[] = {1, 1, 3, 3, 3, 5};
  constexpr int kBrokers[] = {1, 2, 3, 3, 3, 4, 5};
  SimSettings drawn;
  drawn.seed = seed;
  drawn.trace = options.trace;
  drawn.shows_events = options.shows_events;
  drawn.fault = options.fault;
  drawn.controllers = kControllers[random.below(std::size(kControllers))];
  drawn.brokers = kBrokers[random.below(std::size(kBrokers))];
  drawn.combined = random.below(2) == 0;
  drawn.syncs = random.below(100) < 70;
  // What is not synced may go with the power.
  drawn.power_cut_percent = drawn.syncs && random.below(100) < 60 ? random.below(101) : 0;
  drawn.replicas_max = static_cast<int>(1 + random.below(3));
  drawn.min_insync_replicas =
      static_cast<int>(1 + random.below(static_cast<uint64_t>(drawn.replicas_max)));
  drawn.log_directories = static_cast<int>(1 + random.below(3));
  drawn.shares_metadata_directory = random.below(100) < 40;
  // Most operations need other replicas.
  if (options.is_directed()) {
    drawn.brokers = std::max(drawn.brokers, 3);
    drawn.replicas_max = 3;
  }
  draw_topics(random, drawn);
  drawn.one_by_one = random.below(100) < 25 && !options.is_directed();
  drawn.has_consumer_group = random.below(100) < 20;
  drawn.has_share_group = random.below(100) < 20;
  drawn.has_streams_group = random.below(100) < 20;
  if (drawn.has_share_group && random.below(100) < 30) drawn.favourite_topic = kShareStateTopic;
  draw_limits(random, drawn);
  drawn.scrubs = random.below(100) < 30;
  if (random.below(100) < 60 && !drawn.one_by_one && !options.scenario)
    move_inside_model(random, drawn);
  if (options.scenario) options.scenario->apply(drawn);
  // As long as by default, so that it is noticed who waits for what never comes.
  if (drawn.one_by_one || random.below(2) == 0) drawn.transaction_timeout_ms = 60'000;
  if (drawn.one_by_one) drawn.peer_timeout_ms = 30'000;
  if (random.below(100) < 60) drawn.uncached_bytes_min = random.below(2) == 0 ? 1 : 200;
  if (random.below(100) < 25) drawn.producers_per_slice = 1 + random.below(2);
  return drawn;
}

}  // namespace

ClusterSim::ClusterSim(uint64_t seed, const RunOptions& options)
    : world_(draw_settings(seed, options)), log_(world_, options.shows_log) {
  const SimSettings& settings = world_.settings;
  world_.trace("seed {}, {}: {} controllers, {} brokers{}, {}; {} replicas, {} in sync at least",
               seed, settings.one_by_one ? "calm" : "stormy", settings.controllers,
               settings.brokers, settings.combined ? " in the same processes" : "",
               settings.syncs ? "synced" : "not synced", settings.replicas_max,
               settings.min_insync_replicas);
  world_.trace("{} log directories; delete.retention.ms={}; most operations are on {}",
               settings.log_directories, settings.delete_retention_ms, settings.favourite_topic);
  add_nodes();
  add_operations(options);
  turns_.resize(world_.nodes.size());
}

// Pending requests get their responses while their clients are there.
ClusterSim::~ClusterSim() {
  world_.settings.trace = false;
  for (const auto& node : world_.nodes) node->stop(SimNode::Stop::kKill);
}

void ClusterSim::add_nodes() {
  const SimSettings& settings = world_.settings;
  const int controllers = settings.controllers;
  const int count =
      settings.combined ? std::max(controllers, settings.brokers) : controllers + settings.brokers;
  for (int i = 0; i < count; ++i) {
    const bool is_broker = settings.combined ? i < settings.brokers : i >= controllers;
    world_.nodes.push_back(
        std::make_unique<SimNode>(world_, i + 1, /*is_controller=*/i < controllers, is_broker));
    SimNode& node = *world_.members.emplace_back(world_.nodes.back().get());
    node.set_disk_ms(random_.below(12));
    node.properties()["log.cleaner.backoff.ms"] = random_.chance(70) ? "150" : "1000";
    node.properties()["log.retention.check.interval.ms"] = "400";
    supervisor_.adopt(node);
  }
}

void ClusterSim::add_operations(const RunOptions& options) {
  // With few faults a cluster gets into deep states; with many, into rare ones.
  constexpr uint64_t kFaultPercents[] = {15, 30, 50};
  const uint64_t fault_percent = random_.pick(kFaultPercents);
  int number = 100;
  for (const OperationKind& kind : operation_kinds()) {
    const std::string name(kind.name);
    RandomStream& random = world_.streams.of(name);
    const Scenario::Times* const times =
        options.scenario ? options.scenario->times_of(name) : nullptr;
    const bool is_wanted = times != nullptr || options.with.contains(name);
    const uint64_t drawn = 1 + random.below(std::max<uint64_t>(kind.percent_max, 1));
    const uint64_t percent = is_wanted ? kind.percent_max : drawn;
    // Each is made, so that its counters appear in the coverage.
    auto operation =
        kind.make({world_, supervisor_, disks_, check_, log_, random, number++, percent});
    const bool is_on = options.scenario ? kind.use == OperationKind::Use::kAlways
                                        : is_turned_on(kind, fault_percent, random);
    if (!is_on && !is_wanted) continue;
    if (options.without.contains(kind.name)) continue;
    world_.trace("operation {}: {} %", kind.name, percent);
    if (kind.use == OperationKind::Use::kCalmStep) {
      calm_steps_.push_back(operation.get());
    } else if (times != nullptr && !times->empty()) {
      for (const wire::DurationMs time_ms : *times)
        world_.scheduler.after(kBeginningMs + time_ms, [due = operation.get()] { due->act(); });
    } else {
      const wire::DurationMs delay_ms = kind.use == OperationKind::Use::kAlways ? 0 : kBeginningMs;
      world_.scheduler.after(delay_ms, [begun = operation.get()] { begun->begin(); });
    }
    operations_.push_back(std::move(operation));
  }
  // From the last: one adds a machine, which the others configure, too.
  for (auto each = operations_.rbegin(); each != operations_.rend(); ++each) (*each)->configure();
}

bool ClusterSim::is_turned_on(const OperationKind& kind, uint64_t fault_percent,
                              RandomStream& random) const {
  const bool is_calm = world_.settings.one_by_one;
  if (!is_calm && kind.suits != nullptr && kind.suits(world_.settings)) return true;
  switch (kind.use) {
    case OperationKind::Use::kAlways:
      return true;
    case OperationKind::Use::kFault:
      return !is_calm && random.chance(fault_percent);
    case OperationKind::Use::kStormyWork:
      return !is_calm && random.chance(50);
    case OperationKind::Use::kRareWork:
      return !is_calm && random.chance(15);
    case OperationKind::Use::kWork:
      return random.chance(50);
    case OperationKind::Use::kCalmStep:
      return is_calm && random.chance(kind.percent_max);
  }
  return false;
}

void ClusterSim::add_clients() {
  const auto add = [this](auto client) {
    client->start();
    clients_.push_back(std::move(client));
  };
  int number = 0;
  for (uint64_t i = 1 + random_.below(2); i > 0; --i) {
    add(std::make_unique<Producer>(world_, number++, /*idempotent=*/false));
    add(std::make_unique<Producer>(world_, number++, /*idempotent=*/true));
    add(std::make_unique<TransactionalProducer>(world_, number++, random_.chance(50) ? 1 : 2));
    add(std::make_unique<OffsetCommitter>(world_, number++));
  }
  add(std::make_unique<Consumer>(world_, number++, /*read_committed=*/false));
  add(std::make_unique<Consumer>(world_, number++, /*read_committed=*/true));
  if (world_.settings.has_consumer_group) add_consumer_group(world_, clients_);
  if (world_.settings.has_share_group) add_share_group(world_, clients_);
  if (world_.settings.has_streams_group) add_streams_group(world_, clients_);
  for (auto i = static_cast<size_t>(number); i < clients_.size(); ++i) clients_[i]->start();
}

std::string ClusterSim::run() {
  for (SimNode* node : world_.members) supervisor_.start(*node);
  add_clients();
  // No faults yet: there shall be something to lose.
  run_for(kBeginningMs);
  if (world_.settings.one_by_one) {
    take_calm_step();
    watch_clients();
  }
  if (run_for(kFaultPhaseMs)) heal();
  while (!world_.settings.one_by_one && std::ranges::any_of(operations_, &Operation::is_busy)) {
    if (!run_for(250)) break;
  }
  run_for(kWorkAfterHealingMs);
  await("after the faults have ended", kCopingPhaseMs, &ClusterSim::why_not_coping);
  for (const auto& client : clients_) client->wind_down();
  await("after all is repaired", kRepairPhaseMs, &ClusterSim::repair);
  if (!world_.history.is_over()) compare_everything();
  compares_logs_ = false;
  for (const auto& operation : operations_) {
    if (!world_.history.is_over() && operation->begin_finale()) run_for(kFinaleMs);
  }
  world_.model.count_run();
  return world_.history.failure();
}

bool ClusterSim::run_for(wire::DurationMs duration_ms) {
  const wire::DurationMs end = world_.scheduler.now() + duration_ms;
  // Time passes only with events.
  world_.scheduler.after(duration_ms, [] {});
  while (!world_.history.is_over()) {
    if (!world_.scheduler.run_one(end)) return true;
    look_at_nodes();
  }
  return false;
}

void ClusterSim::look_at_nodes() {
  for (size_t i = 0; i < turns_.size(); ++i) {
    SimNode& node = *world_.nodes[i];
    if (turns_[i] == node.turns()) continue;
    turns_[i] = node.turns();
    log_.charge(&node);
    if (compares_logs_ && i < world_.members.size()) check_.look_at(node);
    node.check_invariants();
  }
  log_.charge(nullptr);
}

void ClusterSim::await(const char* phase, wire::DurationMs limit_ms,
                       std::string (ClusterSim::*why_not)()) {
  wire::DurationMs end = world_.scheduler.now() + limit_ms;
  const wire::DurationMs latest_end = end + 4 * limit_ms;
  std::string last_work;
  while (!world_.history.is_over()) {
    // A share group reads one small segment a fetch. While it advances, its backlog is no failure.
    std::string work;
    for (const auto& client : clients_) work += client->unfinished_work();
    if (std::exchange(last_work, work) != work)
      end = std::clamp(world_.scheduler.now() + kProgressMs, end, latest_end);
    const std::string missing = (this->*why_not)();
    if (missing.empty()) return;
    if (world_.scheduler.now() > end) return world_.history.fail("{}: {}", phase, missing);
    world_.trace("{}: {}", phase, missing);
    run_for(250);
  }
}

void ClusterSim::take_calm_step() {
  if (world_.is_healed || calm_steps_.empty()) return;
  if (std::ranges::any_of(calm_steps_, &Operation::is_busy)) {
    rested_at_ms_ = world_.scheduler.now() + kCalmWorkMs;
  } else if (world_.scheduler.now() >= rested_at_ms_ && why_not_whole(world_).empty()) {
    random_.pick(calm_steps_)->act();
  }
  world_.scheduler.after(50, [this] { take_calm_step(); });
}

void ClusterSim::watch_clients() {
  if (world_.is_healed) return;
  for (size_t i = 0; i < clients_.size(); ++i) {
    if (clients_[i]->standstill_ms() > kStandstillMaxMs)
      world_.history.fail("client {} has stood still for {} ms", i, clients_[i]->standstill_ms());
  }
  world_.scheduler.after(50, [this] { watch_clients(); });
}

void ClusterSim::heal() {
  world_.trace("--- the faults end");
  world_.is_healed = true;
  for (const auto& operation : operations_) operation->heal();
  for (SimNode* node : world_.members) {
    node->set_disk_ms(1);
    supervisor_.start(*node);
  }
}

std::string ClusterSim::why_not_coping() {
  std::string missing = why_not_led(world_);
  if (missing.empty()) missing = why_not_available(world_);
  for (const auto& operation : operations_) {
    if (missing.empty()) missing = operation->why_not_coping();
  }
  return missing;
}

std::string ClusterSim::repair() {
  std::string missing;
  for (const auto& operation : operations_) {
    if (std::string own = operation->repair(); missing.empty()) missing = std::move(own);
  }
  for (SimNode* node : world_.members) {
    disks_.repair(*node);
    // A log directory comes back only with a restart, as in Apache Kafka.
    if (has_offline_directory(*node)) supervisor_.restart(*node);
  }
  if (std::string state = why_not_converged(world_); !state.empty()) return state;
  for (const auto& client : clients_) {
    if (!client->is_idle()) return client->unfinished_work();
  }
  return missing;
}

void ClusterSim::compare_everything() {
  for (SimNode* node : world_.members) check_.look_at_everything(*node);
  ClientCheck clients(world_.history);
  for (const auto& [id, topic] : active_controller(world_)->services().image->topics().by_id()) {
    if (is_internal(topic->name)) continue;
    for (wire::PartitionIndex index = 0; index < std::ssize(topic->partitions); ++index)
      clients.check_partition({{id, index}, topic->name});
  }
  clients.check_transactions();
}

}  // namespace sim
