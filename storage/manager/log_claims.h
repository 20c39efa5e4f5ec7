// Decides which of the logs on the disks belongs to a replica, and which are strays.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "storage/manager/directory_set.h"
#include "storage/manager/log_creator.h"
#include "storage/manager/log_remover.h"
#include "storage/manager/log_table.h"
#include "storage/manager/promotions.h"

namespace storage {

class LogClaims {
 public:
  // A replica of this broker, as the metadata image has it.
  struct Assignment {
    TopicPartition name;
    wire::Uuid topic_id;
    wire::Uuid directory_id = wire::kUnassignedDirectory;  // KIP-858
    bool is_only_replica = false;
    // It may have records in another directory than the controller knows.
    bool may_be_elsewhere = false;
    // The controller knows it as suspect, so a new log in its place is suspect, too.
    bool is_suspect = false;
  };

  LogClaims(const DirectorySet& directories, LogTable& table, Promotions& promotions,
            LogCreator& creator, LogRemover& remover)
      : directories_(directories),
        table_(table),
        promotions_(promotions),
        creator_(creator),
        remover_(remover) {}

  // Finds the replica's log, or adopts a future log that has lost its source, or creates a log.
  // Other logs of that name become strays.  KAFKA_STORAGE_ERROR: the log may be in an offline
  // directory, or no directory is online, or see missing_source().  INVALID_TOPIC_EXCEPTION: see
  // LogCreator.  REQUIRES: no log of that name is in use.
  wire::Result<Log*> open_log(const Assignment& assignment,
                              std::shared_ptr<const LogOptions> options);
  // If open_log() has just refused the future log of an unfinished move: the directory that the
  // move began in, which is offline or gone.  The controller must be told that the replica is there.
  std::optional<wire::Uuid> missing_source(const TopicPartition& name) const;
  // Renames the logs and future logs of no replica to <topic>-<partition>.<uuid>-stray, and returns
  // their names.  Strays stay on the disk.
  using IsAssigned = std::function<bool(const TopicPartition& name, wire::Uuid topic_id)>;
  std::vector<TopicPartition> set_strays_aside(const IsAssigned& is_assigned);

 private:
  using Unclaimed = LogTable::Unclaimed;

  // Takes the logs with another topic id out of `found`.  If one of them had the replica's records,
  // and its id is damaged, returns the offset that it has reached.
  std::optional<wire::Offset> drop_other_topics(const Assignment& assignment,
                                                std::vector<Unclaimed>& found);
  // Leaves only the future logs in `found`.
  Log* choose_log(const Assignment& assignment, std::vector<Unclaimed>& found);
  bool may_create(const Assignment& assignment) const;
  // Null if there is none to adopt; an error if the replica must not be opened.
  wire::Result<Log*> adopt_future(const Assignment& assignment, std::vector<Unclaimed>& futures);
  wire::Status check_is_complete(const Assignment& assignment, Unclaimed& future) const;

  const DirectorySet& directories_;
  LogTable& table_;
  Promotions& promotions_;
  LogCreator& creator_;
  LogRemover& remover_;
};

}  // namespace storage
