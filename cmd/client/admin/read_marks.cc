#include "cmd/client/admin/read_marks.h"

#include <fmt/core.h>

#include "cmd/client/admin/configs.h"
#include "cmd/client/client.h"
#include "wire/api/describe_configs.h"
#include "wire/base/crc32c.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace client {
namespace {

template <typename Number>
bool read_mark_number(std::string_view word, Number& to) {
  const auto number = wire::parse_number<Number>(word);
  if (number) to = *number;
  return number.has_value();
}

wire::Result<ReadMarks> ask_for_marks(Client& client, wire::NodeId id, ConfigResourceType type,
                                      const std::set<std::string>& names) {
  ReadMarks marks;
  const auto broker = client.node(id);
  if (!broker.ok()) return broker.error();
  // Apache Kafka before 4.0 logs an error for the configs of a group.  This version came with 4.0.
  if (!(*broker)->serves(wire::ApiKey::kDescribeGroups, 6)) return marks;
  wire::DescribeConfigsRequest request;
  for (const std::string& name : names) {
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<int8_t>(type);
    resource.resource_name = name;
    resource.configuration_keys = std::vector{std::string(kReadsKey)};
  }
  const auto response = (*broker)->call<wire::DescribeConfigsResponse>(request);
  if (!response.ok()) return response.error();
  for (const auto& result : response->results) {
    if (result.error_code != wire::ErrorCode::kNone)
      return wire::Error{result.error_code, describe(result.error_code, result.error_message)};
    for (const auto& entry : result.configs) {
      if (const auto mark = parse_mark(entry.value.value_or("")))
        marks[{entry.name, mark->partition}].push_back(*mark);
    }
  }
  return marks;
}

}  // namespace

uint32_t client_id_hash(std::string_view client_id) {
  return wire::crc32c({reinterpret_cast<const uint8_t*>(client_id.data()), client_id.size()});
}

std::string mark_text(const ReadMark& mark) {
  return fmt::format("{} {} {} {} {} {:d}", mark.partition, mark.client, mark.offset, mark.first_ms,
                     mark.last_ms, mark.is_connected);
}

std::optional<ReadMark> parse_mark(std::string_view text) {
  const auto words = wire::split_words(text, " ");
  if (words.size() != 6) return std::nullopt;
  ReadMark mark{.is_connected = words[5] == "1"};
  const bool is_valid =
      read_mark_number(words[0], mark.partition) && read_mark_number(words[1], mark.client) &&
      read_mark_number(words[2], mark.offset) && read_mark_number(words[3], mark.first_ms) &&
      read_mark_number(words[4], mark.last_ms) && mark.first_ms >= 0 && mark.last_ms >= 0;
  return is_valid ? std::optional(mark) : std::nullopt;
}

wire::Result<ReadMarks> offset_lookups(Client& client, wire::NodeId coordinator,
                                       const std::string& group) {
  return ask_for_marks(client, coordinator, ConfigResourceType::kGroup, {group});
}

wire::Result<ReadMarks> fetch_marks(Client& client, wire::NodeId leader,
                                    const std::set<std::string>& topics) {
  return ask_for_marks(client, leader, ConfigResourceType::kTopic, topics);
}

}  // namespace client
