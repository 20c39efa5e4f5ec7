// Topics are created, deleted, created again at once, and given more partitions.
// A broker that moves a replica to another log directory may be down meanwhile.
#include <utility>

#include "sim/cluster/operations/kinds.h"
#include "storage/manager/log_directories.h"
#include "wire/api/create_partitions.h"
#include "wire/api/delete_topics.h"

namespace sim {
namespace {

class TopicChurn final : public Operation {
 public:
  using Operation::Operation;

  void act() override {
    const std::string name = fmt::format("{}{}", kPassingPrefix, random_.chance(70) ? 0 : 1);
    const auto image = metadata();
    if (image == nullptr) return;
    const auto topic = image->topic(name);
    if (topic == nullptr) return create(name, creations_);
    if (SimNode* const broker = moving_broker(name); broker != nullptr && random_.chance(70))
      return remove_during_outage(*topic, *broker);
    if (random_.chance(15) && topic->partitions.size() < 3) return add_partition(*topic);
    // Half of them live long enough for other operations.
    if (random_.chance(50)) remove(*topic);
  }

 private:
  void create(const std::string& name, uint64_t& created) {
    create_topic(name, random_.chance(60) ? 1 : 2, world_.settings.replication_factor(),
                 [&created](bool succeeded) { created += succeeded ? 1 : 0; });
  }

  void remove(const cluster::metadata::TopicImage& topic) {
    world_.trace("topic {} is deleted", topic.name);
    world_.history.deleted_topics.insert(topic.id);
    wire::DeleteTopicsRequest request;
    request.timeout_ms = 800;
    request.topics.emplace_back().topic_id = topic.id;
    call<wire::DeleteTopicsResponse>(
        any_broker(), std::move(request), [this, name = topic.name](auto response) {
          if (!response || response->responses.at(0).error_code != wire::ErrorCode::kNone) return;
          ++deletions_;
          if (!world_.is_healed && random_.chance(60)) create(name, recreations_);
        });
  }

  // One that has a future log of the topic's first partition, or null.
  SimNode* moving_broker(const std::string& topic) const {
    for (SimNode* node : world_.members) {
      if (!node->is_broker() || !node->is_running()) continue;
      if (node->services().records.log_directories->future({topic, 0}) != nullptr) return node;
    }
    return nullptr;
  }

  // The broker starts with a future log of the deleted topic.
  void remove_during_outage(const cluster::metadata::TopicImage& topic, SimNode& broker) {
    if (!supervisor_.may_crash()) return;
    ++interrupted_moves_;
    supervisor_.stop(broker, crash());
    supervisor_.start_within(broker, 1'500);
    remove(topic);
  }

  void add_partition(const cluster::metadata::TopicImage& topic) {
    world_.trace("topic {} gets another partition", topic.name);
    wire::CreatePartitionsRequest request;
    request.timeout_ms = 800;
    request.topics.push_back(
        {topic.name, static_cast<int32_t>(topic.partitions.size() + 1), std::nullopt});
    call<wire::CreatePartitionsResponse>(any_broker(), std::move(request), [this](auto response) {
      if (response && response->results.at(0).error_code == wire::ErrorCode::kNone) ++additions_;
    });
  }

  uint64_t& creations_ = counter("create a topic");
  uint64_t& deletions_ = counter("delete a topic");
  uint64_t& recreations_ = counter("create a deleted topic again at once");
  uint64_t& interrupted_moves_ = counter("delete a topic while a broker that moves it is down");
  uint64_t& additions_ = counter("add a partition");
};

}  // namespace

std::unique_ptr<Operation> make_topic_churn(const OperationContext& context) {
  return std::make_unique<TopicChurn>(context);
}

}  // namespace sim
