#include "cmd/broker/api/topics/refused_topics.h"

#include <optional>
#include <utility>
#include <vector>

namespace api {

void refuse_topics(
    wire::CreateTopicsRequest& request, wire::Reply<wire::CreateTopicsResponse>& reply,
    absl::FunctionRef<wire::Status(const wire::CreateTopicsRequest::CreatableTopic&)> check) {
  std::vector<wire::CreateTopicsResponse::CreatableTopicResult> refused;
  std::erase_if(request.topics, [&](const auto& topic) {
    const wire::Status checked = check(topic);
    if (checked.ok()) return false;
    auto& result = refused.emplace_back();
    result.name = topic.name;
    result.error_code = checked.error().code;
    result.error_message = checked.error().detail;
    return true;
  });
  if (refused.empty()) return;
  reply = wire::Reply<wire::CreateTopicsResponse>(
      [refused = std::move(refused),
       inner = std::move(reply)](std::optional<wire::CreateTopicsResponse> response) mutable {
        if (!response) return;
        response->topics.insert(response->topics.end(), refused.begin(), refused.end());
        inner(*std::move(response));
      });
}

}  // namespace api
