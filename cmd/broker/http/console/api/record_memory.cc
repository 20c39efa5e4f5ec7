#include "cmd/broker/http/console/api/record_memory.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <utility>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image.h"
#include "cluster/options/replica_options.h"
#include "cmd/broker/http/console/router.h"
#include "cmd/client/client.h"

namespace console {
namespace {

constexpr int64_t kStepsInShare = 8;
constexpr int64_t kStepBytesMin = int64_t{256} << 10;
constexpr int64_t kStepBytesMax = int64_t{32} << 20;
constexpr wire::DurationMs kClaimPatienceMs = 10'000;

size_t base64_size(size_t bytes) {
  return (bytes + 2) / 3 * 4;
}

}  // namespace

size_t RecordSizes::claim_for_step() const {
  return step_bytes + batch_bytes + (2 * std::max(step_bytes, base64_size(batch_bytes)));
}

size_t RecordSizes::claim_for_record() const {
  return 2 * batch_bytes;
}

RecordSizes record_sizes(const Call& call, const std::string& topic) {
  RecordSizes sizes{.step_bytes = kStepBytesMin};
  call.on_shard([&](api::Services& services) {
    const auto& configs = services.image->configs();
    const auto options = cluster::options::partition_options(
        configs.topic(topic), cluster::config::layers_of(*services.config, configs));
    sizes.batch_bytes = static_cast<size_t>(options.log.max_message_bytes);
    sizes.step_bytes = static_cast<size_t>(std::clamp(
        services.config->memory().http_responses / kStepsInShare, kStepBytesMin, kStepBytesMax));
  });
  return sizes;
}

wire::Result<MemoryClaim> claim_memory(const Call& call, size_t bytes) {
  const auto grant = std::make_shared<std::promise<void>>();
  const std::future<void> granted = grant->get_future();
  auto claim = std::make_unique<http::MemoryShare::Claim>(call.router.record_memory(), bytes,
                                                          [grant] { grant->set_value(); });
  if (claim->was_granted_at_once()) return claim;
  constexpr std::chrono::milliseconds kSlice{client::kWaitSliceMs};
  client::Caller& caller = call.client.caller();
  for (const client::Wait wait(caller, kClaimPatienceMs);
       !wait.is_over() && !caller.has_cancelled();) {
    if (granted.wait_for(kSlice) == std::future_status::ready) return claim;
  }
  return wire::Error{wire::ErrorCode::kRequestTimedOut,
                     "Other reads of records take all memory that this broker has for them. Try "
                     "again, or give it more memory."};
}

http::ServerResponse with_claim(http::ServerResponse response, MemoryClaim claim) {
  size_t bytes = 0;
  for (const std::string& piece : response.body) bytes += piece.size();
  // The server joins several pieces into a copy.
  claim->resize(response.body.size() > 1 ? 2 * bytes : bytes);
  response.receipt =
      std::make_shared<http::Receipt>([claim = std::move(claim)](bool /*is_written*/) {});
  return response;
}

}  // namespace console
