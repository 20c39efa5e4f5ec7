#include "storage/manager/log_table.h"

#include <iterator>
#include <utility>

namespace storage {

Log* LogTable::find(const TopicPartition& name) const {
  const auto found = current.find(name);
  return found == current.end() ? nullptr : found->second.get();
}

Log* LogTable::future(const TopicPartition& name) const {
  const auto found = futures.find(name);
  return found == futures.end() ? nullptr : found->second.log.get();
}

std::vector<Log*> LogTable::current_logs() const {
  std::vector<Log*> logs;
  logs.reserve(current.size());
  for (const auto& [name, log] : current) logs.push_back(log.get());
  return logs;
}

std::vector<Log*> LogTable::open_logs(const LogDirectory* directory) const {
  std::vector<Log*> logs;
  const auto add = [&](const std::unique_ptr<Log>& log) {
    if (directory == nullptr || &log->directory() == directory) logs.push_back(log.get());
  };
  for (const auto& [name, log] : current) add(log);
  for (const auto& [name, future] : futures) add(future.log);
  for (const auto& [name, found] : unclaimed) {
    for (const Unclaimed& each : found) add(each.log);
  }
  return logs;
}

std::vector<LogTable::Unclaimed> LogTable::take_all(const TopicPartition& name) {
  std::vector<Unclaimed> all;
  if (auto log = current.extract(name)) all.push_back({.log = std::move(*log)});
  if (auto future = futures.extract(name)) {
    all.push_back({.log = std::move(future.mapped().log),
                   .is_future = true,
                   .source = future.mapped().source});
  }
  if (auto found = unclaimed.extract(name)) {
    std::move(found.mapped().begin(), found.mapped().end(), std::back_inserter(all));
  }
  return all;
}

}  // namespace storage
