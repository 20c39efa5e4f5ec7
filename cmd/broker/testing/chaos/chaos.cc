// What all events share: whom they may strike, their record, refusals and closed connections.
#include "cmd/broker/testing/chaos/chaos.h"

#include <algorithm>

#include <fmt/core.h>
#include <fnmatch.h>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/races/applications.h"
#include "cmd/broker/api/races/window_table.h"
#include "cmd/broker/testing/events/leader_rotation.h"
#include "cmd/broker/testing/intercept/message_text.h"
#include "cmd/broker/testing/intercept/report/report_journal.h"
#include "cmd/broker/testing/intercept/strike.h"
#include "cmd/platform/os/system_random.h"
#include "storage/fs/file_system.h"
#include "wire/api/create_topics.h"
#include "wire/api/delete_topics.h"
#include "wire/api/metadata.h"
#include "wire/base/clock.h"
#include "wire/base/log.h"

namespace api::chaos {

using wire::ApiKey;

wire::Result<std::unique_ptr<Chaos>> Chaos::start_if_planned(Services& services,
                                                             storage::FileSystem& files) {
  const cluster::config::BrokerConfig& config = *services.config;
  if (!config.get_bool("odradek.test.faults") || !config.is_broker())
    return std::unique_ptr<Chaos>();
  const std::string folder(config.get_string(report::kRunDirectoryConfig));
  const auto plan = read_plan(files, folder);
  if (!plan.ok()) return plan.error();
  if (!plan->has_value()) return std::unique_ptr<Chaos>();
  os::SystemRandom random;
  const auto file = storage::create_empty_file(
      files, fmt::format("{}/{}{}", folder, wire::Uuid::random(random).to_string(), kEventsEnding));
  if (!file.ok()) return file.error();
  return std::make_unique<Chaos>(services, **plan, EventFile(*file));
}

Chaos::Chaos(Services& services, Plan plan, EventFile file)
    : services_(services),
      plan_(std::move(plan)),
      schedule_(plan_.seed, plan_.kinds),
      file_(std::move(file)),
      uneven_reads_(plan_.seed % 2 == 0 ? UnevenReads::Order::kReversed
                                        : UnevenReads::Order::kAsAsked),
      held_(*services.timers) {
  set_interceptor(services_, kChaos, this);
}

Chaos::~Chaos() {
  set_interceptor(services_, kChaos, nullptr);
}

void Chaos::take(Intercepted& request, ResponseSlot& slot) {
  if (!is_target(request)) return request.pass_on(slot);
  last_connection_ = std::max(last_connection_, request.connection.id);
  if (is_dropped(request)) return drop(request.connection.id, slot);
  if (!refuse_if_unavailable(request, slot) && !take_by_api(request, slot)) request.pass_on(slot);
}

bool Chaos::is_target(const Intercepted& request) const {
  const auto spares = [&request](const std::string& pattern) {
    return ::fnmatch(pattern.c_str(), request.client_id.c_str(), 0) == 0;
  };
  return request.is_of_admitted_client() && is_application(request.connection, request.client_id) &&
         std::ranges::none_of(plan_.spared, spares);
}

cluster::metadata::TopicPtr Chaos::topic_of(const std::string& name, const wire::Uuid& id) const {
  return name.empty() ? services_.image->topic(id) : services_.image->topic(name);
}

bool Chaos::take_by_api(Intercepted& request, ResponseSlot& slot) {
  switch (request.key) {
    case ApiKey::kProduce:
      return take_produce(request, slot);
    case ApiKey::kEndTxn:
      return take_end_of_transaction(request, slot);
    case ApiKey::kFetch:
      return take_fetch(request, slot);
    case ApiKey::kFindCoordinator:
      return take_find_coordinator();
    case ApiKey::kJoinGroup:
      return take_join(request, slot);
    case ApiKey::kSyncGroup:
      return take_sync(request, slot);
    case ApiKey::kHeartbeat:
      return take_heartbeat(request, slot);
    case ApiKey::kConsumerGroupHeartbeat:
      return take_consumer_heartbeat(request, slot);
    case ApiKey::kOffsetCommit:
    case ApiKey::kTxnOffsetCommit:
      return take_offset_commit(request, slot);
    case ApiKey::kCreateTopics:
    case ApiKey::kDeleteTopics:
    case ApiKey::kMetadata:
      return take_topic_change(request, slot);
    default:
      return false;
  }
}

// --- Events and their record

bool Chaos::strike(const Chance& chance, const std::string& client_id,
                   absl::FunctionRef<Happened(DueEvent)> cause) {
  if (events_left_ == 0) return false;
  for (const DueEvent due : schedule_.count(chance)) {
    Happened happened = cause(due);
    if (!happened) continue;
    schedule_.note_struck(chance, due.kind);
    record(due.kind, client_id, *std::move(happened));
    return true;
  }
  return false;
}

// An event that the run cannot see would make its explanation false, so none follows a failure.
void Chaos::record(EventKind kind, const std::string& client_id, std::string what) {
  if (events_left_ == 0) return;
  wire::log::info("chaos: {} strikes client {}: {}", row_of(kind).name, tree::word(client_id),
                  what);
  const wire::Status written = file_.append(
      {services_.clock->wall_ms(), kind, wire::log::printable(client_id), std::move(what)});
  events_left_ = written.ok() ? events_left_ - 1 : 0;
  if (events_left_ > 0) return;
  wire::log::warn(
      "chaos ends in this broker: {}",
      written.ok() ? fmt::format("{} events have struck", kEventsMax) : written.error().detail);
}

// --- Refusals

bool Chaos::refuse(const Fault& fault, Intercepted& request, ResponseSlot& slot) {
  tree::Value body;
  Strike planned;
  if (!tree::decode_request(request.key, request.version, request.body(), body) ||
      !planned.plan(fault, request, body))
    return false;
  request.fault = fault.id;
  std::move(planned).carry_out(request, slot, [](Outcome outcome) { outcome.deliver(); });
  return true;
}

bool Chaos::refuse_if_unavailable(Intercepted& request, ResponseSlot& slot) {
  const wire::DurationMs now_ms = services_.clock->monotonic_ms();
  std::erase_if(refusals_, [now_ms](const Refusal& refusal) { return refusal.until_ms <= now_ms; });
  return std::ranges::any_of(refusals_, [&](const Refusal& refusal) {
    return refusal.fault.api == request.key && refuse(refusal.fault, request, slot);
  });
}

void Chaos::keep_refusing(Fault fault) {
  refusals_.push_back({std::move(fault), services_.clock->monotonic_ms() + kRefusalMs});
}

// --- Closed connections

void Chaos::drop(uint64_t connection, ResponseSlot& slot) {
  if (dropped_connections_.size() == kRememberedMax) dropped_connections_.clear();
  dropped_connections_.insert(connection);
  slot.fail("chaos closes it");
  // The client now looks for its coordinator, and that request would wait behind a held Fetch.
  paused_until_ms_.clear();
  held_.release_all();
}

// A client learns of a restart when it next uses a connection, as after the crash of a machine.  In
// production another broker would serve its bootstrap, and a lost LeaveGroup would only make the next
// test wait for a session timeout.  So only these requests find the connection closed.
bool Chaos::is_dropped(const Intercepted& request) const {
  using enum ApiKey;
  constexpr std::array kWork = {kProduce,         kFetch,  kHeartbeat,       kOffsetCommit,
                                kTxnOffsetCommit, kEndTxn, kAddOffsetsToTxn, kAddPartitionsToTxn};
  const bool is_stale = last_stale_connection_ && request.connection.id <= *last_stale_connection_;
  return dropped_connections_.contains(request.connection.id) ||
         (is_stale && std::ranges::find(kWork, request.key) != kWork.end());
}

std::string Chaos::restart() {
  last_stale_connection_ = last_connection_;
  events::rotate_own_leaders(services_);
  return fmt::format(
      "Broker {} closed the connections of all clients, and its leaders and "
      "coordinators were elected again",
      services_.node_id);
}

// --- Requests that take effect after their response

void Chaos::pass_on_with_wide_window(wire::DurationMs RaceWindows::*window, Intercepted& request,
                                     ResponseSlot& slot) {
  const wire::DurationMs usual_ms =
      std::exchange(services_.race_windows.*window, kWideWindows.*window);
  request.pass_on(slot);
  services_.race_windows.*window = usual_ms;
}

bool Chaos::take_topic_change(Intercepted& request, ResponseSlot& slot) {
  const cluster::metadata::MetadataImage& image = *services_.image;
  const bool is_deletion = request.key == ApiKey::kDeleteTopics;
  std::vector<std::string> names;
  if (is_deletion) {
    const auto asked =
        decode<wire::DeleteTopicsRequest>(request).value_or(wire::DeleteTopicsRequest());
    names = asked.topic_names;
    for (const auto& topic : asked.topics) names.push_back(topic.name.value_or(""));
  } else if (request.key == ApiKey::kCreateTopics) {
    const auto asked = decode<wire::CreateTopicsRequest>(request);
    if (!asked || asked->validate_only) return false;
    for (const auto& topic : asked->topics) names.push_back(topic.name);
  } else {
    const auto asked = decode<wire::MetadataRequest>(request);
    if (!asked || !asked->topics || !asked->allow_auto_topic_creation ||
        !services_.config->get_bool("auto.create.topics.enable"))
      return false;
    for (const auto& topic : *asked->topics) names.push_back(topic.name.value_or(""));
  }
  const auto changed = std::ranges::find_if(names, [&](const std::string& name) {
    return !name.empty() && (image.topic(name) != nullptr) == is_deletion;
  });
  if (changed == names.end()) return false;
  const auto window = is_deletion ? &RaceWindows::deleted_topic_ms : &RaceWindows::new_topic_ms;
  const std::string change = fmt::format(
      "The {} of topic {}", is_deletion ? "deletion" : "creation", wire::log::printable(*changed));
  // A suite may give the topics of all its tests one name, so each change is a subject of its own.
  const std::string subject = fmt::format("{} {}", image.provenance().last_offset, change);
  return strike({Occasion::kTopicChange, subject}, request.client_id, [&](DueEvent) {
    pass_on_with_wide_window(window, request, slot);
    return fmt::format("{} took effect {} ms after its response", change, kWideWindows.*window);
  });
}

}  // namespace api::chaos
