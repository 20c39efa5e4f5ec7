#include "cmd/broker/server/connections/request_hop.h"

#include <utility>

#include "cmd/broker/api/dispatch.h"
#include "cmd/broker/api/records/produce_precheck.h"
#include "cmd/broker/server/connections/connection.h"

namespace server {

RequestHop::Request::Request(RequestHop& hop, std::shared_ptr<api::ConnectionInfo> info,
                             wire::Bytes frame, Slot& slot)
    : hop_(hop), info_(std::move(info)), frame_(std::move(frame)), slot_(&slot) {}

RequestHop::Request::Request(Request&& other) noexcept
    : hop_(other.hop_),
      info_(std::move(other.info_)),
      frame_(std::move(other.frame_)),
      slot_(std::exchange(other.slot_, nullptr)) {}

RequestHop::Request::~Request() {
  if (slot_ != nullptr) hop_.failed(*slot_, "the broker stops");
}

void RequestHop::Request::dispatch() {
  Slot& slot = *std::exchange(slot_, nullptr);
  slot.note_received(frame_);
  api::dispatch(hop_.services_, *info_, std::move(frame_), slot);
}

RequestHop::~RequestHop() {
  connections_.forget(request_queue_);
  broker_.forget(response_queue_);
}

void RequestHop::request(const std::shared_ptr<api::ConnectionInfo>& info, wire::Bytes frame,
                         Slot& slot) {
  slot.set_prechecked(api::precheck_produce(frame));
  to_send_.requests.emplace_back(*this, info, std::move(frame), slot);
  connections_.at_turn_end(request_queue_);
}

void RequestHop::closed(std::shared_ptr<api::ConnectionInfo> info) {
  to_send_.closed.push_back(std::move(info));
  connections_.at_turn_end(request_queue_);
}

void RequestHop::room_made() {
  ++to_send_.rooms_made;
  connections_.at_turn_end(request_queue_);
}

void RequestHop::send_requests() {
  if (to_send_.requests.empty() && to_send_.closed.empty() && to_send_.rooms_made == 0) return;
  {
    const std::lock_guard lock(sent_mutex_);
    sent_.push_back(std::exchange(to_send_, {}));
  }
  call_on_broker(&RequestHop::receive_requests);
}

void RequestHop::call_on_broker(void (RequestHop::*function)()) {
  broker_.post(lifetime_.guard([this, function] { (this->*function)(); }));
}

void RequestHop::receive_requests() {
  std::vector<Delivery> deliveries;
  {
    const std::lock_guard lock(sent_mutex_);
    deliveries.swap(sent_);
  }
  for (Delivery& delivery : deliveries) {
    if (!is_cut_) {  // else they are dropped
      for (Request& request : delivery.requests) to_serve_.push_back(std::move(request));
    }
  }
  serve();
  for (const Delivery& delivery : deliveries) {
    for (const auto& info : delivery.closed) counter_.closed(*info);
    for (size_t i = 0; i < delivery.rooms_made; ++i) counter_.room_made();
  }
}

void RequestHop::serve() {
  if (deferred_.is_armed()) return;
  const int64_t deadline_ns = broker_.clock().precise_ns() + Shard::kRequestsNs;
  while (!to_serve_.empty()) {
    if (broker_.clock().precise_ns() >= deadline_ns) return serve_on_next_turn();
    if (under_way_bytes_.load() >= kUnderWayMax) {
      is_waiting_.store(true);
      // Or everything has arrived meanwhile, and nobody will say so.
      if (under_way_bytes_.load() >= kUnderWayMax || !is_waiting_.exchange(false)) return;
    }
    Request request = std::move(to_serve_.front());
    to_serve_.pop_front();
    request.dispatch();
  }
}

void RequestHop::serve_on_next_turn() {
  deferred_.defer(broker_, "requests", [this] { serve(); });
}

void RequestHop::filled(Slot& slot) {
  slot.note_response();
  add_outcome({&slot, slot.response().size(), std::nullopt});
}

void RequestHop::failed(Slot& slot, std::string_view reason) {
  add_outcome({&slot, 0, std::string(reason)});
}

void RequestHop::add_outcome(Outcome outcome) {
  under_way_bytes_.fetch_add(outcome.response_bytes);
  outcomes_.push_back(std::move(outcome));
  is_cut_ ? send_outcomes() : broker_.at_turn_end(response_queue_);
}

void RequestHop::send_outcomes() {
  if (outcomes_.empty()) return;
  auto outcomes = std::exchange(outcomes_, {});
  if (is_cut_) return arrive(outcomes);
  connections_.post([this, outcomes = std::move(outcomes)]() mutable { arrive(outcomes); });
}

void RequestHop::arrive(std::vector<Outcome>& outcomes) {
  for (Outcome& outcome : outcomes) {
    outcome.failure ? outcome.slot->arrive_failed(*outcome.failure) : outcome.slot->arrive();
    under_way_bytes_.fetch_sub(outcome.response_bytes);
  }
  if (is_waiting_.load() && under_way_bytes_.load() < kUnderWayMax && is_waiting_.exchange(false))
    call_on_broker(&RequestHop::serve);
}

void RequestHop::cut() {
  is_cut_ = true;
  connections_.run_once(false);  // what was under way to it
  send_outcomes();
  to_serve_.clear();
  send_requests();
  receive_requests();
}

}  // namespace server
