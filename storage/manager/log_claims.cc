#include "storage/manager/log_claims.h"

#include <algorithm>
#include <bit>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include <fmt/core.h>

#include "wire/base/log.h"

namespace storage {

namespace {

// partition.metadata has no checksum.  A topic that was created again has a random id, which differs
// in about 64 bits.  Damage that leaves an id readable changes few.
bool is_damaged_form_of(wire::Uuid found, wire::Uuid topic_id) {
  constexpr int kDamagedBitsMax = 24;
  const int bits = std::popcount(found.most_significant ^ topic_id.most_significant) +
                   std::popcount(found.least_significant ^ topic_id.least_significant);
  return found.is_zero() || bits <= kDamagedBitsMax;
}

// Without the mark the empty log would pass for whole, so its sync does not wait for a checkpoint.
void mark_replacement(Log& log, wire::Offset lost_end) {
  log.mark_suspect(SuspectMark::Cause::kLostEnd, 0, lost_end);
  if (!log.directory().is_queuing()) return;  // the shard would wait for the disk
  const auto synced = log.directory().change(
      [path = log.path()](FileSystem& files) { return files.sync_directory(path); });
  if (!synced) log.directory().fail(synced.error());
}

}  // namespace

wire::Result<Log*> LogClaims::open_log(const Assignment& assignment,
                                       std::shared_ptr<const LogOptions> options) {
  const TopicPartition& name = assignment.name;
  std::vector<Unclaimed> found = table_.take_all(name);
  const std::optional<wire::Offset> lost_end = drop_other_topics(assignment, found);
  Log* log = choose_log(assignment, found);
  if (log == nullptr && !may_create(assignment)) {
    if (!found.empty()) table_.unclaimed[name] = std::move(found);
    return wire::Error{wire::ErrorCode::kKafkaStorageError,
                       "a log directory that may hold it is offline. Repair the directory or "
                       "remove it from log.dirs, and restart the broker"};
  }
  if (log == nullptr) {
    const auto adopted = adopt_future(assignment, found);
    if (!adopted) {
      table_.unclaimed[name] = std::move(found);
      return adopted.error();
    }
    log = *adopted;
  }
  // One future log may go on.
  for (Unclaimed& future : found) {
    const LogDirectory& directory = future.log->directory();
    if (log == nullptr) {
      remover_.set_aside(
          std::move(future.log),
          "it is the unfinished copy of a replica whose log is gone, so the replica begins "
          "empty");
    } else if (&directory != &log->directory() && !table_.unclaimed.contains(name)) {
      table_.unclaimed[name].push_back(std::move(future));
    } else {
      // A failure is logged with its directory.
      (void)remover_.delete_log(std::move(future.log), 0);
    }
  }
  if (log != nullptr) {
    log->set_options(std::move(options));
    return log;
  }
  LogDirectory* const assigned = directories_.find(assignment.directory_id);
  auto created = creator_.create(name, assignment.topic_id, std::move(options), assigned);
  if (!created) return created;
  if (assignment.is_only_replica && assigned == nullptr && !assignment.directory_id.is_reserved()) {
    wire::log::warn(
        "the log directory of {} is gone, and no other replica can lead: it begins empty",
        name.to_string());
  }
  if (lost_end || assignment.is_suspect) mark_replacement(**created, lost_end.value_or(0));
  return created;
}

std::optional<wire::Offset> LogClaims::drop_other_topics(const Assignment& assignment,
                                                         std::vector<Unclaimed>& found) {
  std::optional<wire::Offset> lost_end;
  std::erase_if(found, [&](Unclaimed& each) {
    each.missing_source.reset();
    const wire::Uuid topic_id = each.log->topic_id();
    if (topic_id == assignment.topic_id) return false;
    const auto& mark = each.log->suspect_mark();
    const wire::Offset end = std::max(each.log->log_end_offset(), mark ? mark->end_offset : 0);
    const bool has_had_records = end > 0 || mark;
    if (has_had_records && !each.is_future && is_damaged_form_of(topic_id, assignment.topic_id))
      lost_end = std::max(end, lost_end.value_or(0));
    // A crash has interrupted its creation.  A failure is logged with its directory.
    if (topic_id.is_zero() && !has_had_records) {
      (void)remover_.delete_log(std::move(each.log), 0);
      return true;
    }
    remover_.set_aside(std::move(each.log),
                       fmt::format("its topic id is {}, not {}", topic_id.to_string(),
                                   assignment.topic_id.to_string()));
    return true;
  });
  return lost_end;
}

// A replica is in two directories if one of them failed, or lost a rename in a power cut, when the
// replica left it.
Log* LogClaims::choose_log(const Assignment& assignment, std::vector<Unclaimed>& found) {
  const auto rank = [&](const Unclaimed& each) {
    const Log& log = *each.log;
    return std::tuple(!each.is_future, log.log_end_offset() > 0,
                      log.directory().id() == assignment.directory_id, log.directory().online(),
                      log.log_end_offset());
  };
  const auto best = std::max_element(
      found.begin(), found.end(), [&](const auto& a, const auto& b) { return rank(a) < rank(b); });
  if (best == found.end() || best->is_future) return nullptr;
  Log* const log = (table_.current[assignment.name] = std::move(best->log)).get();
  found.erase(best);
  std::erase_if(found, [&](Unclaimed& each) {
    if (each.is_future) return false;
    const std::string reason =
        fmt::format("it ends at offset {}, and the replica is {}, which ends at {}",
                    each.log->log_end_offset(), log->path(), log->log_end_offset());
    remover_.set_aside(std::move(each.log), reason);
    return true;
  });
  return log;
}

// An empty log must not replace one in an offline directory.  As in Apache Kafka
// (Partition.createLogInAssignedDirectoryId), a MIGRATING replica may be in any directory.
bool LogClaims::may_create(const Assignment& assignment) const {
  if (!assignment.may_be_elsewhere) {
    if (assignment.directory_id == wire::kUnassignedDirectory) return true;
    const LogDirectory* const assigned = directories_.find(assignment.directory_id);
    if (assigned != nullptr) return assigned->online();
  }
  return directories_.are_all_online();
}

// A future log without its log is what a stop during a promotion leaves, or a source that has
// failed after the controller was told of the move.
wire::Result<Log*> LogClaims::adopt_future(const Assignment& assignment,
                                           std::vector<Unclaimed>& futures) {
  auto future = std::find_if(futures.begin(), futures.end(), [&](const Unclaimed& each) {
    return each.log->directory().id() == assignment.directory_id;
  });
  // The metadata version may have no directories, or the image may be older than the move.
  const LogDirectory* const assigned = directories_.find(assignment.directory_id);
  if (future == futures.end() &&
      (assigned != nullptr || assignment.directory_id == wire::kMigratingDirectory)) {
    future = futures.begin();
  }
  if (future == futures.end() || !future->log->directory().online()) return nullptr;
  if (auto status = check_is_complete(assignment, *future); !status) return status.error();
  if (auto status = creator_.check_name_is_free(future->log->directory(), assignment.name); !status)
    return status.error();
  Log& log = *(table_.current[assignment.name] = std::move(future->log));
  futures.erase(future);
  wire::log::warn("{} was being moved to {}, and its old log is gone: the move ends at offset {}",
                  assignment.name.to_string(), log.directory().path(), log.log_end_offset());
  std::vector<LogDirectory*> others;
  for (const auto& each : directories_.all()) {
    if (each.get() != &log.directory()) others.push_back(each.get());
  }
  promotions_.begin(log, others);
  return &log;
}

// The source goes on acknowledging records after the controller was told of the move.  Apache Kafka
// adopts the future log without them (LogManager.recoverAbandonedFutureLogs), and it may then lead.
wire::Status LogClaims::check_is_complete(const Assignment& assignment, Unclaimed& future) const {
  // The controller does not know the replica's directory, so it cannot be told another.
  if (assignment.directory_id.is_reserved()) return {};
  if (!future.source) return {};
  // A source that works has lost its log to the promotion.
  const LogDirectory* const source = directories_.find(*future.source);
  if (source != nullptr && source->online()) return {};
  const bool is_gone = directories_.are_all_online();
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

std::optional<wire::Uuid> LogClaims::missing_source(const TopicPartition& name) const {
  const auto found = table_.unclaimed.find(name);
  if (found == table_.unclaimed.end()) return std::nullopt;
  for (const Unclaimed& each : found->second) {
    if (each.missing_source) return each.missing_source;
  }
  return std::nullopt;
}

std::vector<TopicPartition> LogClaims::set_strays_aside(const IsAssigned& is_assigned) {
  std::set<TopicPartition> names;
  for (const auto& [name, log] : table_.current) {
    if (!is_assigned(name, log->topic_id())) names.insert(name);
  }
  for (const auto& [name, found] : table_.unclaimed) {
    if (!table_.current.contains(name)) names.insert(name);
  }
  std::vector<TopicPartition> strays;
  for (const TopicPartition& name : names) {
    for (Unclaimed& each : table_.take_all(name)) {
      if (is_assigned(name, each.log->topic_id())) {
        // Its replica waits for an offline directory.
        table_.unclaimed[name].push_back(std::move(each));
      } else {
        remover_.set_aside(std::move(each.log),
                           "no partition of this broker has its name and topic id");
      }
    }
    if (!table_.unclaimed.contains(name)) strays.push_back(name);
  }
  return strays;
}

}  // namespace storage
