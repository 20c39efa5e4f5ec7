#include "cmd/services/rest/read_memory.h"

#include <algorithm>
#include <chrono>
#include <future>

namespace rest {

int32_t ReadMemory::page_bytes() const {
  return static_cast<int32_t>(std::clamp<size_t>(share_->limit_bytes() / 16, 64 << 10, 4 << 20));
}

ReadClaim::ReadClaim(const ReadMemory& memory, client::Caller& caller)
    : memory_(memory), caller_(caller) {
  caller_.set_fetch_gate([this](size_t bytes) { return admit(bytes); });
}

bool ReadClaim::admit(size_t fetched_bytes) {
  // A consumer sends no heartbeat meanwhile.
  constexpr std::chrono::seconds kPatience{5};
  constexpr size_t kUnclaimedBytesMax = size_t{8} << 10;
  if (fetched_bytes <= kUnclaimedBytesMax) return true;
  // One record takes five times its size on its way, and the share is a twentieth of the memory.
  is_too_large_ = fetched_bytes > 2 * std::max(memory_.share_->limit_bytes(), size_t{1} << 20);
  if (is_too_large_) return false;
  // The JSON grows by doubling.  Compressed records may fill a whole page.
  const auto page_bytes = static_cast<size_t>(memory_.page_bytes());
  const size_t bytes = std::max(3 * fetched_bytes, std::min(16 * fetched_bytes, 2 * page_bytes));
  // Reads that wait while they hold memory could wait for each other.
  if (claim_ != nullptr) {
    claim_->resize(claimed_bytes_ = std::max(claimed_bytes_, bytes));
    return true;
  }
  std::promise<void> promise;
  const std::future<void> granted = promise.get_future();
  claimed_bytes_ = bytes;
  claim_ = std::make_unique<http::MemoryShare::Claim>(
      memory_.share_, bytes, [promise = std::move(promise)]() mutable { promise.set_value(); });
  is_refused_ =
      !claim_->was_granted_at_once() && granted.wait_for(kPatience) != std::future_status::ready;
  if (is_refused_) claim_.reset();
  return !is_refused_;
}

Problem ReadClaim::problem_of(const wire::Error& error) const {
  if (is_too_large_) {
    return {Code::kKafkaError,
            "the next batch is too large for this broker's memory. Read it with a Kafka client, or "
            "give the broker more memory"};
  }
  if (!is_refused_) return error;
  return {Code::kUnavailable,
          "other reads take all memory that this broker has for them. Try again, or give it more "
          "memory"};
}

std::shared_ptr<http::Receipt> ReadClaim::receipt_for(const Body& body,
                                                      wire::Callback<void(bool)> done) {
  if (claim_ != nullptr) claim_->resize(body.json.size());
  return std::make_shared<http::Receipt>(
      [claim = std::move(claim_), done = std::move(done)](bool is_written) mutable {
        claim.reset();
        done(is_written);
      });
}

}  // namespace rest
