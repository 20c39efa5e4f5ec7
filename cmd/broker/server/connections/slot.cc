// Slot: from a request that was taken to its response.
#include "cmd/broker/api/request_metrics.h"
#include "cmd/broker/server/connections/connection.h"
#include "cmd/broker/server/connections/request_hop.h"
#include "wire/base/check.h"

namespace server {
namespace {

constexpr size_t kSizeBytes = 4;  // what stands before each response

}  // namespace

void Slot::fill() {
  owner_.hop_ != nullptr ? owner_.hop_->filled(*this) : arrive();
}

void Slot::fail(std::string_view reason) {
  owner_.hop_ != nullptr ? owner_.hop_->failed(*this, reason) : arrive_failed(reason);
}

void Slot::arrive() {
  CHECK(!ready_);
  const size_t size = response_.size() - kSizeBytes;
  if (connection_ == nullptr) return owner_.recycle(this);
  ready_ = true;
  if (size > 0 || sends_empty_) {
    response_.patch(0, static_cast<int32_t>(size));
    response_bytes_ = response_.size();
    owner_.hold_response(*this);
  }
  if (throttle_ms_ > 0) connection_->mute(throttle_ms_);
  if (login_step_ != api::LoginStep::kNone) connection_->take_login_step(*this);
  connection_->slot_ready(*this, response_bytes_);
}

void Slot::arrive_failed(std::string_view reason) {
  CHECK(!ready_);
  if (connection_ == nullptr) return owner_.recycle(this);
  ready_ = true;  // the connection recycles it when it closes
  connection_->refuse(reason);
}

void Slot::note_errors(const api::ErrorCounts& errors) {
  if (owner_.services_.clients.request_metrics != nullptr)
    owner_.services_.clients.request_metrics->failed(api_key_, errors);
}

void Slot::note_received(const wire::Bytes& frame) {
  if (owner_.services_.clients.request_metrics == nullptr) return;
  const bool is_request = frame.size() >= kSizeBytes;  // and no bare token
  const auto version = static_cast<int16_t>(is_request ? frame[2] << 8 | frame[3] : 0);
  owner_.services_.clients.request_metrics->received(api_key_, version, frame.size());
}

void Slot::note_response() {
  const size_t size = response_.size();
  count_response(uv_hrtime(), size > kSizeBytes ? size : 0);
}

void Slot::count_response(uint64_t now_ns, size_t response_bytes) {
  if (owner_.services_.clients.request_metrics == nullptr) return;
  owner_.services_.clients.request_metrics->responded(api_key_, (now_ns - received_ns_) / 1'000,
                                                      response_bytes);
}

void Slot::reset() {
  connection_ = nullptr;
  next_ = nullptr;
  request_bytes_ = response_bytes_ = memory_bytes_ = 0;
  reservation_ = {};
  ready_ = suppressed_ = is_beyond_limit_ = sends_empty_ = false;
  login_step_ = api::LoginStep::kNone;
  throttle_ms_ = 0;
  charge_.reset();
  response_.reuse();
  response_.write(int32_t{0});
}

}  // namespace server
