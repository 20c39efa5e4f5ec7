#include "cmd/broker/testing/intercept/held_responses.h"

#include <algorithm>
#include <utility>

#include "wire/base/log.h"

namespace api {

HeldResponses::~HeldResponses() {
  for (Held& held : held_) {
    held.outcome.has_failed = true;
    held.outcome.failure = "the broker stops";
  }
  release_all();
}

void HeldResponses::hold(std::string holder, wire::DurationMs delay_ms, Outcome outcome) {
  bytes_ += outcome.message.size();
  const auto held = held_.insert(held_.end(), {std::move(outcome), std::move(holder)});
  held->timer.set(timers_, delay_ms, [this, held] { deliver(held); });
  while (held_.size() > kCountMax || bytes_ > kBytesMax) {
    wire::log::warn("a delayed response is sent early: {} with {} bytes are delayed", held_.size(),
                    bytes_);
    deliver(held_.begin());
  }
}

bool HeldResponses::release(std::string_view holder) {
  bool had_any = false;
  for (auto held = held_.begin(); held != held_.end();) {
    const auto each = held++;
    if (each->holder != holder) continue;
    had_any = true;
    deliver(each);
  }
  return had_any;
}

void HeldResponses::release_after(std::string_view holder, wire::DurationMs delay_ms) {
  for (auto held = held_.begin(); held != held_.end(); ++held) {
    if (held->holder != holder) continue;
    held->holder.clear();
    held->timer.set(timers_, delay_ms, [this, held] { deliver(held); });
  }
}

void HeldResponses::release_all() {
  while (!held_.empty()) deliver(held_.begin());
}

void HeldResponses::deliver(std::list<Held>::iterator held) {
  bytes_ -= held->outcome.message.size();
  Outcome outcome = std::move(held->outcome);
  held_.erase(held);
  outcome.deliver();
}

}  // namespace api
