#include "cmd/dataset/encoded_topic.h"

#include <vector>

#include <fmt/core.h>

#include "cmd/client/records/topic_sample.h"
#include "cmd/dataset/topic_registry.h"
#include "cmd/services/registry/state/records.h"

namespace dataset {

std::set<Part> encoded_parts(client::Client& client, const std::string& topic) {
  const auto metadata = client.metadata(std::vector<std::string>{registry::kSchemasTopic});
  if (!metadata || metadata->topics.empty() ||
      metadata->topics.front().error_code != wire::ErrorCode::kNone)
    return {};
  std::set<Part> parts;
  client::sample_topic(client, topic, [&parts](const client::FetchedRecord& fetched) {
    for (const Part part : kParts) {
      const auto& bytes = part == Part::kKey ? fetched.record.key : fetched.record.value;
      if (leading_id(bytes.value_or("")) > 0 || !schema_header(fetched.record, part).empty())
        parts.insert(part);
    }
  });
  if (parts.empty()) return {};
  // Binary numbers begin like an id, too.
  const registry::RegistryClient schemas = registry_on_topic(client);
  std::erase_if(parts, [&](Part part) {
    const std::string subject = fmt::format("{}-{}", topic, part_name(part));
    return !schemas.call({.target = registry::subject_path(subject) + "/versions"});
  });
  return parts;
}

bool is_plain(client::OutgoingRecord& record, Part part) {
  const auto& bytes = part == Part::kKey ? record.key : record.value;
  return bytes && (bytes->size() < kIdPrefixBytes || bytes->front() != '\0') &&
         schema_header(record, part).empty();
}

}  // namespace dataset
