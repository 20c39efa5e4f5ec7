#include "cmd/shims/kafka/topic_pattern.h"

#include <algorithm>

#include "cmd/cli/surface.h"
#include "cmd/client/admin/topics.h"
#include "wire/base/text.h"

namespace cli::shims {
namespace {

// Spaces and quotes around are a shell's leftovers.
std::string cleaned(std::string text) {
  std::replace(text.begin(), text.end(), ',', '|');
  std::erase(text, ' ');
  return std::string(wire::trim(text, "\"'"));
}

}  // namespace

wire::Result<TopicPattern> TopicPattern::create(const std::string& text) {
  const std::string plain = cleaned(text);
  auto pattern = client::JavaPattern::compile(plain);
  if (!pattern.ok()) {
    return client::wrong(plain + " is an invalid regex.");
  }
  return TopicPattern(*std::move(pattern));
}

wire::Result<std::vector<std::string>> topics_like(client::Client& client,
                                                   const std::string& text) {
  const auto pattern = TopicPattern::create(text);
  if (!pattern.ok()) return pattern.error();
  const auto all = list_topics(client);
  if (!all.ok()) return all.error();
  std::vector<std::string> topics;
  for (const client::TopicDescription& topic : *all) {
    const auto matches = pattern->matches(topic.name);
    if (!matches.ok()) return matches.error();
    if (!topic.internal && *matches) topics.push_back(topic.name);
  }
  return topics;
}

}  // namespace cli::shims
