#include "cmd/broker/testing/intercept/faults.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include <fmt/core.h>

#include "cmd/broker/api/api_table.h"
#include "cmd/broker/testing/events/group_events.h"
#include "cmd/broker/testing/intercept/message_text.h"
#include "cmd/broker/testing/intercept/strike.h"
#include "wire/base/clock.h"
#include "wire/base/log.h"

namespace api {
namespace {

constexpr size_t kDroppedConnectionsMax = 1024;

// Followers of Apache Kafka have client ids of their own.
bool is_of_follower(const tree::Value& body) {
  const tree::Value* const state = body.find("replica_state");
  const tree::Value* const id = (state != nullptr ? *state : body).find("replica_id");
  return id != nullptr && id->number >= 0;
}

// A client believes these errors.  Unless the group changes as they say, the client's next join waits
// for the member that it has given up, or starts no new generation.
void make_error_true(wire::ErrorCode error, const tree::Value& body, Services& services) {
  using enum wire::ErrorCode;
  const tree::Value* const group = body.find("group_id");
  const tree::Value* const member = body.find("member_id");
  if (group == nullptr || member == nullptr) return;
  const std::string group_id(group->bytes.view());
  if (error == kUnknownMemberId || error == kIllegalGeneration || error == kFencedMemberEpoch) {
    events::expel_member(services, group_id, std::string(member->bytes.view()));
  } else if (error == kRebalanceInProgress) {
    const wire::Status started = events::start_rebalance(services, group_id, events::Visit::kBrief);
    if (!started.ok()) wire::log::info("a fault starts no rebalance: {}", started.error().detail);
  }
}

}  // namespace

Faults::Faults(Services& services) : services_(services), delayed_(*services.timers) {
  services_.clients.faults = this;
}

Faults::~Faults() {
  set_interceptor(services_, kFaults, nullptr);
  services_.clients.faults = nullptr;
}

wire::Status Faults::add(Fault fault) {
  if (fault.is_after_append && !fault.drops_connection && fault.error == wire::ErrorCode::kNone)
    fault.error = wire::ErrorCode::kRequestTimedOut;
  if (auto valid = fault.validate(); !valid.ok()) return valid;
  if (fault.id.empty()) fault.id = std::to_string(next_id_);
  if (find(fault.id) != nullptr)
    return wire::Error{wire::ErrorCode::kDuplicateResource, "there is a fault " + fault.id};
  if (faults_.size() == kFaultsMax) {
    return wire::Error{wire::ErrorCode::kInvalidRequest,
                       fmt::format("there are {} faults: clear some", kFaultsMax)};
  }
  // A command gives a fault the same number on all brokers.
  if (fault.id.size() < 16 && fault.id.find_first_not_of("0123456789") == std::string::npos)
    next_id_ = std::max<int64_t>(next_id_, std::atoll(fault.id.c_str()) + 1);
  while (find(std::to_string(next_id_)) != nullptr) ++next_id_;
  wire::log::info("fault {} is added: {}", fault.id, fault.text());
  faults_.push_back(std::move(fault));
  set_interceptor(services_, kFaults, this);
  return {};
}

const Fault* Faults::find(std::string_view id) const {
  for (const Fault& fault : faults_) {
    if (fault.id == id) return &fault;
  }
  return nullptr;
}

size_t Faults::clear(std::string_view id) {
  const size_t count =
      std::erase_if(faults_, [id](const Fault& fault) { return id.empty() || fault.id == id; });
  if (count > 0)
    wire::log::info("{} cleared", id.empty() ? "all faults are" : fmt::format("fault {} is", id));
  if (faults_.empty()) {
    set_interceptor(services_, kFaults, nullptr);
    dropped_.clear();
  }
  if (id.empty()) {
    delayed_.release_all();
  } else {
    delayed_.release(id);
  }
  return count;
}

void Faults::take(Intercepted& request, ResponseSlot& slot) {
  for (const Dropped& dropped : dropped_) {
    if (dropped.connection != request.connection.id) continue;
    request.fault = dropped.fault;
    return deliver_after(dropped.closes_at_ms - services_.clock->monotonic_ms(), dropped.fault,
                         {slot, {}, true, "fault " + dropped.fault + " drops its connection"});
  }
  if (!request.is_of_admitted_client()) return request.pass_on(slot);
  tree::Value body;
  for (Fault& fault : faults_) {
    if (!fault.may_strike(request)) continue;
    if (body.field == nullptr &&
        !tree::decode_request(request.key, request.version, request.body(), body)) {
      break;
    }
    if (request.key == wire::ApiKey::kFetch) {
      if (fault.client_id.empty() && is_of_follower(body)) continue;
      const bool needs_partitions =
          fault.error != wire::ErrorCode::kNone || !fault.selector.topic.empty();
      if (needs_partitions && !leave_fetch_session(request, body, slot)) return;
    }
    Strike planned;
    if (!planned.plan(fault, request, body)) continue;
    if (fault.skipped == fault.skip) return strike(fault, std::move(planned), body, request, slot);
    ++fault.skipped;
  }
  request.pass_on(slot);
}

void Faults::strike(Fault& fault, Strike planned, const tree::Value& body, Intercepted& request,
                    ResponseSlot& slot) {
  ++fault.struck;
  request.fault = fault.id;
  const ConnectionInfo& connection = request.connection;
  wire::log::warn("fault {} strikes {} request {} of client {} at {}:{} (strike {}; {})", fault.id,
                  wire::api_name(request.key), request.correlation_id,
                  tree::word(request.client_id), connection.client_host, connection.client_port,
                  fault.struck, fault.text());
  if (fault.drops_connection && !fault.is_after_append) {
    if (dropped_.size() == kDroppedConnectionsMax) dropped_.erase(dropped_.begin());
    dropped_.push_back({connection.id, services_.clock->monotonic_ms() + fault.delay_ms, fault.id});
  }
  // A request that takes effect first must still find its member.
  if (!fault.is_after_append) make_error_true(fault.error, body, services_);
  std::move(planned).carry_out(
      request, slot,
      [weak = weak_from_this(), id = fault.id, delay_ms = fault.delay_ms](Outcome outcome) {
        const auto self = weak.lock();
        self ? self->deliver_after(delay_ms, id, std::move(outcome)) : outcome.deliver();
      });
  if (fault.is_after_append) make_error_true(fault.error, body, services_);
}

void Faults::deliver_after(wire::DurationMs delay_ms, const std::string& fault, Outcome outcome) {
  if (delay_ms <= 0 || find(fault) == nullptr) return outcome.deliver();
  delayed_.hold(fault, delay_ms, std::move(outcome));
}

}  // namespace api
