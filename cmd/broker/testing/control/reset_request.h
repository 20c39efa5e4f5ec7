// The body of POST /api/v1/reset.
//
// The test holds the topics that it wants back, and sends them with each reset.  So they outlive
// a restart of the brokers, and a change of the active controller.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/metadata/image.h"
#include "wire/api/create_topics.h"
#include "wire/base/result.h"

namespace console {

struct ResetRequest {
  using Topic = wire::CreateTopicsRequest::CreatableTopic;

  // If set, the active controller has done the reset, and this broker waits for its metadata.
  std::optional<wire::Offset> offset;
  std::vector<Topic> topics;  // created beside those of odradek.create.topics
  bool keeps_schemas = false;
  std::vector<std::string> fixture;  // see fixture_check.h
};

wire::Result<ResetRequest> parse_reset_request(std::string_view body);

// The body that creates the topics of `image` again, except those of coordinators and the registry.
std::string reset_request_with_topics_of(const cluster::metadata::MetadataImage& image);

}  // namespace console
