// Configs of topics and brokers change while they are in use. Limits may fall below batches that are
// already in the log.
//
// min.insync.replicas stays: a leader that has not heard of a higher value yet commits records that
// the eligible leader replicas lack, in Apache Kafka, too.
#include <utility>

#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class ConfigChange final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    const auto image = metadata();
    if (image == nullptr) return;
    if (random_.chance(25)) return change_brokers(*image);
    const auto chosen = choose_partition(
        image.get(), [](std::string_view topic) { return !is_internal(topic); }, 60);
    if (!chosen) return;
    constexpr std::pair<const char*, const char*> kChanges[] = {
        {"internal.segment.bytes", "200"}, {"internal.segment.bytes", "3000"},
        {"max.message.bytes", "200"},      {"index.interval.bytes", "1"},
        {"segment.index.bytes", "48"},     {"flush.messages", "1"},
        {"file.delete.delay.ms", "0"},     {"message.timestamp.type", "LogAppendTime"},
        {"compression.type", "snappy"},    {"preallocate", "true"}};
    const auto [name, value] = random_.pick(kChanges);
    const auto& configs = image->configs().topic(chosen->topic);
    const bool is_set = configs.contains(name) && configs.find(name)->second == value;
    alter_configs(chosen->topic,
                  {{name, is_set ? std::nullopt : std::optional<std::string>(value)}}, of_topics_);
  }

  // Producers retry batches that these refuse.
  std::string repair() override {
    return remove_configs({"internal.segment.bytes", "max.message.bytes"});
  }

 private:
  void change_brokers(const cluster::metadata::MetadataImage& image) {
    const char* const name = random_.chance(70) ? "num.replica.fetchers" : "log.cleaner.threads";
    const auto& configs = image.configs().cluster_default();
    const bool is_raised = configs.contains(name) && configs.find(name)->second == "2";
    alter_configs("", {{name, is_raised ? "1" : "2"}}, of_brokers_);
  }

  uint64_t& of_topics_ = counter("change a topic config");
  uint64_t& of_brokers_ = counter("change a broker config");
};

}  // namespace

std::unique_ptr<Operation> make_config_change(const OperationContext& context) {
  return std::make_unique<ConfigChange>(context);
}

}  // namespace sim
