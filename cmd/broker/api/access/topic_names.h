// The name of a topic that a request may have by its id alone.
#pragma once

#include <string>

#include "cluster/metadata/image.h"
#include "cmd/broker/api/access/access.h"

namespace api {

// "" if there is no such topic: the handler says so.
inline std::string topic_name(const Access& access, const wire::Uuid& id) {
  const auto topic = access.services().image->topic(id);
  return topic == nullptr ? std::string() : topic->name;
}

}  // namespace api
