// Recognizes topics that Apache Kafka keeps in tiered storage (KIP-405), which this version lacks.
#pragma once

#include <string_view>

#include "cluster/metadata/configs.h"
#include "wire/base/text.h"

namespace cluster::metadata {

inline constexpr std::string_view kRemoteStorageEnable = "remote.storage.enable";

// The metadata log keeps a boolean as the client has spelled it.
inline bool is_set_to_true(const ConfigMap& configs, std::string_view name) {
  const auto found = configs.find(name);
  return found != configs.end() && wire::equals_ignore_case(wire::java_trim(found->second), "true");
}

// The config has no default at the level of brokers.
inline bool is_tiered(const ConfigMap& topic_configs) {
  return is_set_to_true(topic_configs, kRemoteStorageEnable);
}

}  // namespace cluster::metadata
