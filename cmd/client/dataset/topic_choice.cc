#include "cmd/client/dataset/topic_choice.h"

#include <fmt/core.h>
#include <fnmatch.h>

#include "wire/base/log.h"

namespace dataset {

wire::Result<std::set<std::string>> choose_topics(const std::set<std::string>& all,
                                                  const std::vector<std::string>& patterns,
                                                  const std::string& owner) {
  if (patterns.empty()) return all;
  std::set<std::string> chosen;
  for (const std::string& pattern : patterns) {
    bool has_matched = false;
    for (const std::string& topic : all) {
      if (::fnmatch(pattern.c_str(), topic.c_str(), 0) != 0) continue;
      chosen.insert(topic);
      has_matched = true;
    }
    if (has_matched) continue;
    return wire::Error{wire::ErrorCode::kUnknownTopicOrPartition,
                       fmt::format("{} has no topic \"{}\"", owner, wire::log::printable(pattern))};
  }
  return chosen;
}

}  // namespace dataset
