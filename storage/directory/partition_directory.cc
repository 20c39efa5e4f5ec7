#include "storage/directory/partition_directory.h"

#include <fmt/core.h>

#include "storage/directory/checkpoint_text.h"

namespace storage {

namespace {

constexpr size_t kLongestName = 255;

}  // namespace

std::optional<PartitionDirectory> parse_partition_directory(std::string_view name) {
  PartitionDirectory result;
  for (const auto suffix :
       {kDeleteDirectorySuffix, kStrayDirectorySuffix, kFutureDirectorySuffix}) {
    if (!name.ends_with(suffix)) continue;
    const std::string_view head = name.substr(0, name.size() - suffix.size());
    const size_t dot = head.rfind('.');
    if (dot == std::string_view::npos || dot + 1 == head.size()) continue;
    result.suffix = suffix;
    name = head.substr(0, dot);
    break;
  }
  const size_t dash = name.rfind('-');
  if (dash == std::string_view::npos || dash == 0) return std::nullopt;
  const auto partition = parse_number(name.substr(dash + 1));
  if (!partition || *partition < 0 || *partition > INT32_MAX) return std::nullopt;
  result.name = {std::string(name.substr(0, dash)), static_cast<wire::PartitionIndex>(*partition)};
  return result;
}

wire::Result<std::vector<std::string>> list_strays(FileSystem& files,
                                                   const std::string& directory) {
  const auto entries = files.list(directory);
  if (!entries) return entries.error();
  std::vector<std::string> paths;
  for (const DirectoryEntry& entry : *entries) {
    const auto parsed = parse_partition_directory(entry.name);
    if (entry.is_directory && parsed && parsed->suffix == kStrayDirectorySuffix)
      paths.push_back(join_path(directory, entry.name));
  }
  return paths;
}

bool is_ignored_directory(std::string_view name) {
  return name == "remote-log-index-cache" || name == "lost+found";
}

bool is_misplaced_state(std::string_view name) {
  return name == ".odradek" || name == "..odradek";
}

std::string renamed_partition_directory(const TopicPartition& name, std::string_view suffix,
                                        wire::Random& random) {
  const uint64_t high = random.next();
  const uint64_t low = random.next();
  const std::string tail = fmt::format("-{}.{:016x}{:016x}{}", name.partition, high, low, suffix);
  return name.topic.substr(0, kLongestName - tail.size()) + tail;
}

bool may_have_future_directory(const TopicPartition& name) {
  constexpr size_t kUniqueDigits = 32;
  return name.to_string().size() + 1 + kUniqueDigits + kFutureDirectorySuffix.size() <=
         kLongestName;
}

}  // namespace storage
