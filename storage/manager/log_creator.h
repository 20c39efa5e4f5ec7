// Chooses the directory of a new log, and creates the log there.
#pragma once

#include <memory>

#include "storage/manager/directory_set.h"
#include "storage/manager/log_table.h"

namespace storage {

class LogCreator {
 public:
  LogCreator(DirectorySet& directories, LogTable& table)
      : directories_(directories), table_(table) {}

  // Creates the log in `directory`.  If that is null, offline or fails, it takes the online directory
  // with the fewest logs that is not cordoned, and so on.  It passes over directories whose disk takes
  // the name for another log's: INVALID_TOPIC_EXCEPTION if no other is left.
  wire::Result<Log*> create(const TopicPartition& name, wire::Uuid topic_id,
                            std::shared_ptr<const LogOptions> options, LogDirectory* directory);
  // Does not add the log to the table.  An error takes the directory offline.
  wire::Result<std::unique_ptr<Log>> create_in(LogDirectory& directory, LogOpen how);
  // INVALID_TOPIC_EXCEPTION if the disk ignores case, and another log there has the name in another case.
  wire::Status check_name_is_free(const LogDirectory& directory, const TopicPartition& name) const;

 private:
  // Null if none is online and has the name free.
  LogDirectory* emptiest(const TopicPartition& name) const;

  DirectorySet& directories_;
  LogTable& table_;
};

}  // namespace storage
