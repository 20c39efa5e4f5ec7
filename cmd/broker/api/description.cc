#include "cmd/broker/api/description.h"

#include <algorithm>
#include <cstdint>

#include "wire/base/log.h"

namespace api {
namespace {

constexpr Micros kDescriptionSliceMicros = 1'000;
// Each holds its request and the results of its first slice, also after its client has hung up.
constexpr size_t kWaitingDescriptionsMax = 1'000;

// False after the last step.
bool run_steps(DescriptionStep& step, Micros budget) {
  for (Micros used = 0; used < budget;) {
    const std::optional<Micros> cost = step();
    if (!cost) return false;
    used += std::max<Micros>(*cost, 1);
  }
  return true;
}

}  // namespace

void describe_in_steps(const Services& services, DescriptionStep step) {
  cluster::Backlog* const backlog = services.descriptions;
  const Micros budget =
      backlog == nullptr ? SIZE_MAX : services.timers->slice_size(kDescriptionSliceMicros);
  if (!run_steps(step, budget) || backlog == nullptr) return;
  if (backlog->size() >= kWaitingDescriptionsMax) {
    return wire::log::warn(
        "a request for many groups, configs, partitions or transactions is refused: {} others are "
        "waiting, which is the limit. Let monitoring tools ask less often",
        kWaitingDescriptionsMax);
  }
  backlog->add_repeated(
      budget, [budget, step = std::move(step)]() mutable { return run_steps(step, budget); });
  backlog->start(0);
}

}  // namespace api
