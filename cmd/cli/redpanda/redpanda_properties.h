// Redpanda's properties that are Kafka's under another name: for `rpk redpanda start` and `rpk cluster config`.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace cli {

struct RedpandaProperty {
  std::string_view redpanda;
  std::string_view kafka;
  // A value that they spell differently, if there is one.
  std::string_view redpanda_word = {};
  std::string_view kafka_word = {};

  std::string kafka_value(std::string_view value) const;
  std::string redpanda_value(std::string_view value) const;
};

// Those of a cluster, by name.
std::span<const RedpandaProperty> redpanda_cluster_properties();
// Of a cluster, also by an older name.  Null if it has no counterpart.
const RedpandaProperty* find_redpanda_cluster_property(std::string_view name);
// Of a cluster or of a node.
const RedpandaProperty* find_redpanda_property(std::string_view name);

}  // namespace cli
