// LogDirectories: which of the logs on the disks belongs to a replica, and which are strays.
#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/core.h>

#include "storage/directory/partition_directory.h"
#include "storage/manager/log_directories.h"
#include "storage/manager/log_directories_state.h"
#include "wire/base/log.h"

namespace storage {

wire::Result<Log*> LogDirectories::open_log(const Assignment& assignment,
                                            std::shared_ptr<const LogOptions> options) {
  const TopicPartition& name = assignment.name;
  std::vector<FoundLog> found = take_all(name);
  // Damage to a topic id looks like a topic that was created again.
  bool may_have_had_records = false;
  std::erase_if(found, [&](FoundLog& each) {
    each.missing_source.reset();
    const wire::Uuid topic_id = each.log->topic_id();
    if (topic_id == assignment.topic_id) return false;
    may_have_had_records |=
        !each.is_future && (each.log->log_end_offset() > 0 || each.log->markers().is_incomplete());
    // A crash has interrupted its creation.  A failure is logged with its directory.
    if (topic_id.is_zero() && each.log->log_end_offset() == 0) {
      (void)delete_log(std::move(each.log), 0);
      return true;
    }
    set_aside(std::move(each.log), fmt::format("its topic id is {}, not {}", topic_id.to_string(),
                                               assignment.topic_id.to_string()));
    return true;
  });
  Log* log = choose_log(assignment, found);
  if (log == nullptr && !may_create(assignment)) {
    if (!found.empty()) found_[name] = std::move(found);
    return wire::Error{wire::ErrorCode::kKafkaStorageError,
                       "a log directory that may hold it is offline. Repair the directory or "
                       "remove it from log.dirs, and restart the broker"};
  }
  if (log == nullptr) {
    const auto adopted = adopt_future(assignment, found);
    if (!adopted) {
      found_[name] = std::move(found);
      return adopted.error();
    }
    log = *adopted;
  }
  // One future log may go on.
  for (FoundLog& future : found) {
    const LogDirectory& directory = future.log->directory();
    if (log == nullptr) {
      set_aside(std::move(future.log),
                "it is the unfinished copy of a replica whose log is gone, so the replica begins "
                "empty");
    } else if (&directory != &log->directory() && !found_.contains(name)) {
      found_[name].push_back(std::move(future));
    } else {
      (void)delete_log(std::move(future.log), 0);  // a failure is logged with its directory
    }
  }
  if (log != nullptr) {
    log->set_options(std::move(options));
    return log;
  }
  LogDirectory* const assigned = find(assignment.directory_id);
  auto created = create(name, assignment.topic_id, std::move(options), assigned);
  if (!created) return created;
  if (assignment.is_only_replica && assigned == nullptr && !assignment.directory_id.is_reserved()) {
    wire::log::warn(
        "the log directory of {} is gone, and no other replica can lead: it begins empty",
        name.to_string());
  }
  (*created)->set_incomplete(may_have_had_records);
  return created;
}

std::vector<LogDirectories::FoundLog> LogDirectories::take_all(const TopicPartition& name) {
  std::vector<FoundLog> all;
  if (auto log = logs_.extract(name)) all.push_back({.log = std::move(*log)});
  if (auto future = futures_.extract(name)) {
    all.push_back({.log = std::move(future.mapped().log),
                   .is_future = true,
                   .source = future.mapped().source});
  }
  if (auto found = found_.extract(name)) {
    std::move(found.mapped().begin(), found.mapped().end(), std::back_inserter(all));
  }
  return all;
}

// A replica is in two directories if one of them failed, or lost a rename in a power cut, when the
// replica left it.
Log* LogDirectories::choose_log(const Assignment& assignment, std::vector<FoundLog>& found) {
  const auto rank = [&](const FoundLog& each) {
    const Log& log = *each.log;
    return std::tuple(!each.is_future, log.log_end_offset() > 0,
                      log.directory().id() == assignment.directory_id, log.directory().online(),
                      log.log_end_offset());
  };
  const auto best = std::max_element(
      found.begin(), found.end(), [&](const auto& a, const auto& b) { return rank(a) < rank(b); });
  if (best == found.end() || best->is_future) return nullptr;
  Log* const log = (logs_[assignment.name] = std::move(best->log)).get();
  found.erase(best);
  std::erase_if(found, [&](FoundLog& each) {
    if (each.is_future) return false;
    const std::string reason =
        fmt::format("it ends at offset {}, and the replica is {}, which ends at {}",
                    each.log->log_end_offset(), log->path(), log->log_end_offset());
    set_aside(std::move(each.log), reason);
    return true;
  });
  return log;
}

// An empty log must not replace one in an offline directory.  As in Apache Kafka
// (Partition.createLogInAssignedDirectoryId), a MIGRATING replica may be in any directory.
bool LogDirectories::may_create(const Assignment& assignment) const {
  if (!assignment.may_be_elsewhere) {
    if (assignment.directory_id == wire::kUnassignedDirectory) return true;
    const LogDirectory* const assigned = find(assignment.directory_id);
    if (assigned != nullptr) return assigned->online();
  }
  return std::all_of(directories_.begin(), directories_.end(),
                     [](const auto& each) { return each->online(); });
}

// A future log without its log is what a stop during a promotion leaves, or a source that has
// failed after the controller was told of the move.
wire::Result<Log*> LogDirectories::adopt_future(const Assignment& assignment,
                                                std::vector<FoundLog>& futures) {
  auto future = std::find_if(futures.begin(), futures.end(), [&](const FoundLog& each) {
    return each.log->directory().id() == assignment.directory_id;
  });
  // The metadata version may have no directories, or the image may be older than the move.
  const LogDirectory* const assigned = find(assignment.directory_id);
  if (future == futures.end() &&
      (assigned != nullptr || assignment.directory_id == wire::kMigratingDirectory)) {
    future = futures.begin();
  }
  if (future == futures.end() || !future->log->directory().online()) return nullptr;
  if (auto status = check_is_complete(assignment, *future); !status) return status.error();
  if (auto status = check_name_is_free(future->log->directory(), assignment.name); !status)
    return status.error();
  Log& log = *(logs_[assignment.name] = std::move(future->log));
  futures.erase(future);
  wire::log::warn("{} was being moved to {}, and its old log is gone: the move ends at offset {}",
                  assignment.name.to_string(), log.directory().path(), log.log_end_offset());
  std::vector<LogDirectory*> others;
  for (const auto& each : directories_) {
    if (each.get() != &log.directory()) others.push_back(each.get());
  }
  begin_promotion(log, others);
  return &log;
}

// The source goes on acknowledging records after the controller was told of the move.  Apache Kafka
// adopts the future log without them (LogManager.recoverAbandonedFutureLogs), and it may then lead.
wire::Status LogDirectories::check_is_complete(const Assignment& assignment,
                                               FoundLog& future) const {
  // The controller does not know the replica's directory, so it cannot be told another.
  if (assignment.directory_id.is_reserved()) return {};
  if (!future.source) return {};
  // A source that works has lost its log to the promotion.
  const LogDirectory* const source = find(*future.source);
  if (source != nullptr && source->online()) return {};
  const bool is_gone = std::all_of(directories_.begin(), directories_.end(),
                                   [](const auto& each) { return each->online(); });
  if (is_gone && assignment.is_only_replica) return {};
  future.missing_source = future.source;
  return wire::Error{
      wire::ErrorCode::kKafkaStorageError,
      fmt::format(
          "{} is an unfinished copy that may lack the last records, and its source, the log "
          "directory with the id {}, is {}",
          future.log->path(), future.source->to_string(),
          is_gone ? "gone. The replica begins empty once the controller knows that"
                  : "offline. Repair the directory or remove it from log.dirs, and restart "
                    "the broker")};
}

std::optional<wire::Uuid> LogDirectories::missing_source(const TopicPartition& name) const {
  const auto found = found_.find(name);
  if (found == found_.end()) return std::nullopt;
  for (const FoundLog& each : found->second) {
    if (each.missing_source) return each.missing_source;
  }
  return std::nullopt;
}

std::vector<TopicPartition> LogDirectories::set_strays_aside(const IsAssigned& is_assigned) {
  std::set<TopicPartition> names;
  for (const auto& [name, log] : logs_) {
    if (!is_assigned(name, log->topic_id())) names.insert(name);
  }
  for (const auto& [name, found] : found_) {
    if (!logs_.contains(name)) names.insert(name);
  }
  std::vector<TopicPartition> strays;
  for (const TopicPartition& name : names) {
    for (FoundLog& each : take_all(name)) {
      if (is_assigned(name, each.log->topic_id())) {
        // Its replica waits for an offline directory.
        found_[name].push_back(std::move(each));
      } else {
        set_aside(std::move(each.log), "no partition of this broker has its name and topic id");
      }
    }
    if (!found_.contains(name)) strays.push_back(name);
  }
  return strays;
}

void LogDirectories::set_aside(std::unique_ptr<Log> log, std::string_view reason) {
  const std::string path = log->path();
  // A failure is logged with its directory.  The next start finds the log again.
  const auto renamed = rename_away(std::move(log), kStrayDirectorySuffix);
  if (!renamed) return;
  wire::log::warn("{} is a stray: {}. It is now {}; delete it if its records are not needed", path,
                  reason, *renamed);
}

}  // namespace storage
