#include "cmd/broker/api/transactions/forgotten_topics.h"

#include <memory>
#include <utility>

#include "cluster/metadata/image.h"
#include "cluster/metadata/topic_name.h"
#include "cluster/options/coordinator_options.h"
#include "cluster/transactions/producer_adoption.h"
#include "cluster/transactions/transaction_coordinator.h"
#include "cmd/broker/api/access/access.h"
#include "cmd/broker/api/internal_topics.h"
#include "cmd/broker/api/topics/image_watch.h"
#include "cmd/broker/api/topics/topic_creator.h"
#include "wire/base/log.h"

namespace api {

[[gnu::cold]] bool create_forgotten_topics(RequestContext& context,
                                           std::vector<std::string> names) {
  const Services& services = context.services;
  if (services.topic_creator == nullptr ||
      !services.config->get_bool("auto.create.topics.enable") ||
      !cluster::options::transaction_options(*services.config).adopts_producers) {
    return false;
  }
  const Access access(context);
  const bool may_create_all = access.may(Operation::kCreate, Audit::kSilent);
  std::erase_if(names, [&](const std::string& name) {
    if (services.image->topic(name) != nullptr || is_internal_topic(name) ||
        cluster::metadata::invalid_topic_name(name))
      return true;
    return !may_create_all && !access.may(Operation::kCreate, ResourceType::kTopic, name);
  });
  if (names.empty()) return false;
  services.topic_creator->create_automatic(context, names, [](const TopicCreator::Failures&) {});
  return true;
}

[[gnu::cold]] bool is_forgotten_producer(const Services& services,
                                         const std::string& transactional_id) {
  if (services.image_watch == nullptr || services.config == nullptr ||
      !cluster::options::transaction_options(*services.config).adopts_producers) {
    return false;
  }
  if (services.image->topic(cluster::transactions::kTransactionTopic) == nullptr) return true;
  const auto known = services.coordinators.transactions->describe(transactional_id);
  return known.error_code == wire::ErrorCode::kTransactionalIdNotFound ||
         known.transaction_timeout_ms == cluster::transactions::kAdoptedTimeoutMs;
}

[[gnu::cold]] void await_forgotten_partitions(const Services& services,
                                              const std::string& transactional_id,
                                              std::vector<storage::TopicPartition> partitions,
                                              wire::Callback<void(wire::ErrorCode)> done) {
  constexpr wire::DurationMs kWaitMs = 5'000;
  const auto missing =
      std::make_shared<std::vector<storage::TopicPartition>>(std::move(partitions));
  const auto has_all = [missing](const cluster::metadata::MetadataImage& image) {
    std::erase_if(*missing, [&](const storage::TopicPartition& each) {
      const auto topic = image.topic(each.topic);
      return topic != nullptr && topic->partition(each.partition) != nullptr;
    });
    return missing->empty();
  };
  auto respond = [missing, id = wire::log::printable(transactional_id),
                  done = std::move(done)](bool) mutable {
    if (missing->empty()) return done(wire::ErrorCode::kUnknownTopicOrPartition);
    wire::log::warn(
        "the producer \"{}\" fails with INVALID_TXN_STATE: it is from before a reset or restart, "
        "and {}-{} does not exist. Create that partition after each reset, or use a new producer",
        id, wire::log::printable(missing->front().topic), missing->front().partition);
    // A fatal error: after an abortable one, the commit of kafka-python still waits.
    done(wire::ErrorCode::kInvalidTxnState);
  };
  services.image_watch->wait(services.image, has_all, kWaitMs, std::move(respond));
}

}  // namespace api
