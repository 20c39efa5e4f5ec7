#include "cmd/broker/testing/intercept/release_features.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/core.h>

#include "cluster/metadata/image.h"
#include "cmd/broker/testing/intercept/message_tree.h"
#include "cmd/broker/testing/intercept/release_responses.h"

namespace api {
namespace {

using cluster::config::Release;
using cluster::config::ReleasedVersions;

// Empty if the release takes the level.  `current`: the cluster's real level.
std::string problem_of_level(const Release& release, std::string_view feature, int64_t level,
                             int16_t current) {
  const ReleasedVersions known = feature_versions_in(release, feature);
  const std::string name = fmt::format("Kafka {} ({})", release.name, cluster::config::kAsVersion);
  if (!known.exists()) return fmt::format("{} has no feature {}", name, feature);
  if (!known.contains(level)) {
    return fmt::format("Invalid update version {} for feature {}: {} has the levels {} to {}",
                       level, feature, name, known.min, known.max);
  }
  if (current > known.max && level < known.max)
    return fmt::format("{} cannot lower {}: emulate an earlier release instead", name, feature);
  return {};
}

}  // namespace

void show_features_of(const Release& release, wire::ApiVersionsResponse& response) {
  for (auto& feature : std::exchange(response.supported_features, {})) {
    const ReleasedVersions known = feature_versions_in(release, feature.name);
    feature.min_version = known.min;
    feature.max_version = known.max;
    if (known.exists()) response.supported_features.push_back(std::move(feature));
  }
  for (auto& feature : std::exchange(response.finalized_features, {})) {
    const int16_t level =
        std::min(feature.max_version_level, feature_versions_in(release, feature.name).max);
    feature.min_version_level = feature.max_version_level = level;
    if (level > 0) response.finalized_features.push_back(std::move(feature));
  }
  // With ZooKeeper the epoch is the version of a node that has no features; before KIP-584 none.
  if (response.finalized_features.empty() && response.finalized_features_epoch >= 0)
    response.finalized_features_epoch = is_before(release, "2.7") ? -1 : 0;
}

bool refuse_feature_update(const Release& release, Intercepted& request, ResponseSlot& slot) {
  tree::Value asked;
  if (!tree::decode_request(request.key, request.version, request.body(), asked)) {
    slot.fail("its UpdateFeatures cannot be decoded");
    return true;
  }
  for (tree::Value& update : asked.find("feature_updates")->items) {
    const std::string_view feature = update.find("feature")->bytes.view();
    const int16_t current = request.services.image->features().level(feature);
    int64_t& level = update.find("max_version_level")->number;
    if (std::string problem = problem_of_level(release, feature, level, current);
        !problem.empty()) {
      const auto code = has_zookeeper(release) ? wire::ErrorCode::kInvalidRequest
                                               : wire::ErrorCode::kInvalidUpdateVersion;
      respond_with_error(request, asked, slot, code, std::move(problem));
      return true;
    }
    if (level == feature_versions_in(release, feature).max)
      level = std::max<int64_t>(level, current);
  }
  request.replace_body(asked);
  return false;
}

}  // namespace api
