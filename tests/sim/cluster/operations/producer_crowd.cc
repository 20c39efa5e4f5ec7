// An application makes a producer for each record, so brokers with little room forget some and refuse others.
// Each sends its batch again seconds later, as if the response had been lost.  No record may be stored twice.
#include <string>

#include "sim/cluster/client.h"
#include "sim/cluster/operations/kinds.h"

namespace sim {
namespace {

class ProducerCrowd final : public Operation {
 public:
  using Operation::Operation;

  void configure() override { world_.settings.has_little_room_for_producers = true; }

  void act() override {
    const auto image = metadata();
    if (!image) return;
    if (!crowded_ || image->topic(crowded_->key.topic) == nullptr) {
      crowded_ = choose_partition(
          image.get(), [](std::string_view topic) { return !is_internal(topic); }, 80);
    }
    for (int count = 0; count < 3 && crowded_; ++count) add_producer(*crowded_);
  }

 private:
  void add_producer(const ChosenPartition& chosen) {
    // Three brokers take turns, each with a block of its own.  The controller gives out lower ids.
    const int producer = 1'000'000 + producer_count_ % 3 * 100'000 + producer_count_ / 3;
    ++producer_count_;
    ProducedBatch batch{.partition = chosen.key,
                        .topic = chosen.topic,
                        .records = {},
                        .producer_id = producer,
                        .producer_epoch = 0,
                        .sequence = 0};
    add_record(world_, random_, batch, producer);
    send(batch);
    after(random_.up_to(5'000), [this, batch] { send(batch); });
  }

  void send(const ProducedBatch& batch) {
    const auto image = metadata();
    const wire::NodeId leader = image ? leader_of(*image, batch.partition) : wire::kNoNode;
    if (leader == wire::kNoNode || world_.is_healed) return;
    call<wire::ProduceResponse>(
        leader, produce_request(batch, -1),
        [this, number = batch.records.front().number](const auto& response) {
          if (!response) return;
          const auto& outcome = response->responses.at(0).partition_responses.at(0);
          if (outcome.error_code == wire::ErrorCode::kNone)
            world_.history.records[number].acknowledged = outcome.base_offset;
          if (outcome.error_code == wire::ErrorCode::kPolicyViolation)
            ++(outcome.error_message.value_or("").contains("stored already") ? doubted_ : refused_);
        });
  }

  std::optional<ChosenPartition> crowded_;
  int producer_count_ = 0;
  uint64_t& doubted_ = counter("refuse the retry of a forgotten producer");
  uint64_t& refused_ = counter("refuse a producer for lack of room");
};

}  // namespace

std::unique_ptr<Operation> make_producer_crowd(const OperationContext& context) {
  return std::make_unique<ProducerCrowd>(context);
}

}  // namespace sim
