#include "cmd/api/transactions/forgotten_topics.h"

#include "cluster/metadata/image.h"
#include "cluster/metadata/topic_name.h"
#include "cluster/options/coordinator_options.h"
#include "cmd/api/access/access.h"
#include "cmd/api/internal_topics.h"
#include "cmd/api/topics/topic_creator.h"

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

}  // namespace api
