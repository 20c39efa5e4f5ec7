// Topics of a CreateTopics request that this broker refuses without asking the controller.
#pragma once

#include "absl/functional/function_ref.h"
#include "wire/api/create_topics.h"
#include "wire/base/reply.h"
#include "wire/base/result.h"

namespace api {

// Takes the topics that fail `check` out of the request, and makes `reply` add their errors.
void refuse_topics(
    wire::CreateTopicsRequest& request, wire::Reply<wire::CreateTopicsResponse>& reply,
    absl::FunctionRef<wire::Status(const wire::CreateTopicsRequest::CreatableTopic&)> check);

}  // namespace api
