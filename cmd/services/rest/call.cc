#include "cmd/services/rest/call.h"

#include <fmt/core.h>

#include "cmd/client/admin/offsets.h"
#include "wire/base/number.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"

namespace rest {
namespace {

// It becomes a tree, of several times this size.
constexpr size_t kObjectBytesMax = size_t{1} << 20;

}  // namespace

int32_t Call::number(size_t argument) const {
  return wire::parse_number<int32_t>(arguments.at(argument)).value();
}

Problem no_route(const http::ServerRequest& request, const http::NoRoute& missed) {
  if (!missed.methods.empty()) {
    Problem problem(Code::kMethodNotAllowed,
                    fmt::format("{} takes no {}", request.path, request.method));
    problem.allow = missed.allow();
    return problem;
  }
  return {Code::kNotFound,
          fmt::format("this REST proxy has no route {}. It has /topics, /brokers and /consumers of "
                      "v2, and below /v3/clusters the brokers, topics, partitions, configs, "
                      "consumer groups and records",
                      request.path)};
}

std::string base_url(const http::ServerRequest& request) {
  return (request.has_tls ? "https://" : "http://") + request.host;
}

Result<wire::Json> parse_object(const http::ServerRequest& request) {
  if (wire::trim(request.body).empty()) return wire::Json::object();
  if (request.body.size() > kObjectBytesMax) {
    return Problem{Code::kTooLarge,
                   fmt::format("a body without records has at most {} bytes", kObjectBytesMax)};
  }
  auto json = wire::Json::parse(request.body);
  if (!json.ok()) return Problem{Code::kBadRequest, "the body is no JSON: " + json.error().detail};
  if (json->is_null()) return wire::Json::object();
  if (!json->is_object()) return Problem{Code::kBadRequest, "the body must be a JSON object"};
  return *std::move(json);
}

Result<> check_members(const wire::Json& body, std::initializer_list<std::string_view> names) {
  for (const wire::Json& member : body.items()) {
    if (std::ranges::count(names, member.name()) > 0) continue;
    return Problem{
        Code::kUnprocessable,
        fmt::format("the body has the member \"{}\", but takes only {}",
                    wire::decode_utf8(member.name(), 100),
                    wire::join(std::vector<std::string>(names.begin(), names.end()), ", "))};
  }
  return {};
}

Result<client::Apply> read_validate_only(const wire::Json& body) {
  const wire::Json& flag = body["validate_only"];
  if (flag.is_null() || flag.text() == "false") return client::Apply::kYes;
  if (flag.text() == "true") return client::Apply::kNo;
  return Problem{Code::kBadRequest, "validate_only must be true or false"};
}

Result<std::optional<int64_t>> limit_of(const http::ServerRequest& request, const char* name) {
  const std::string* const text = request.parameter(name);
  const auto number = text == nullptr ? -1 : wire::parse_number<int64_t>(*text);
  if (!number) return Problem{Code::kBadRequest, fmt::format("{} must be a whole number", name)};
  return number > 0 ? number : std::nullopt;
}

std::optional<int64_t> integer_in(const wire::Json& json, int64_t min, int64_t max) {
  if (!json.is_number() && !json.is_string()) return std::nullopt;
  const auto number = wire::parse_number<int64_t>(json.text());
  return number && *number >= min && *number <= max ? number : std::nullopt;
}

Problem no_topic(const std::string& name, Code code) {
  return {code, fmt::format("Topic {} not found.", name)};
}

Result<client::TopicDescription> find_topic(client::Client& client, const std::string& name,
                                            Code missing) {
  auto topics = client::describe_topics(client, {name});
  if (!topics.ok()) return topics.error();
  const auto code =
      topics->empty() ? wire::ErrorCode::kUnknownTopicOrPartition : topics->front().error;
  if (code == wire::ErrorCode::kUnknownTopicOrPartition) return no_topic(name, missing);
  if (code != wire::ErrorCode::kNone) return wire::Error{code, client::describe(code)};
  return std::move(topics->front());
}

Result<client::PartitionState> find_partition(client::Client& client, const std::string& topic,
                                              wire::PartitionIndex index, Code missing_topic) {
  auto found = find_topic(client, topic, missing_topic);
  if (!found) return found.error();
  if (index < std::ssize(found->partitions))
    return std::move(found->partitions[static_cast<size_t>(index)]);
  return Problem{Code::kNoSuchPartition, fmt::format("topic {} has no partition {}, only {}", topic,
                                                     index, found->partitions.size())};
}

Result<OffsetRange> find_offsets(client::Client& client, const client::TopicPartition& partition) {
  OffsetRange range;
  for (const wire::TimestampMs time : {client::kEarliestTime, client::kLatestTime}) {
    auto listed = client::list_offsets(client, {partition}, time);
    if (!listed.ok()) return listed.error();
    const client::ListedOffset& found = (*listed)[partition];
    if (found.error == wire::ErrorCode::kLeaderNotAvailable)
      return Problem{Code::kNoLeader, partition.to_string() + " has no leader"};
    if (found.error != wire::ErrorCode::kNone)
      return wire::Error{found.error, client::describe(found.error)};
    (time == client::kEarliestTime ? range.start : range.end) = found.offset;
  }
  return range;
}

}  // namespace rest
