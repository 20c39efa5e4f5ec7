// Owns the open logs of a broker.  A partition has at most one current log and one future log.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "storage/log/log.h"
#include "wire/base/iterable_map.h"

namespace storage {

struct LogTable {
  struct Future {
    std::unique_ptr<Log> log;
    wire::Uuid source = {};                             // as in its move marker
    std::optional<wire::Offset> synced_log_start = {};  // as of the last FutureLogs::sync()
  };
  // A future log that is not resumed, or the second log of a name.
  struct Unclaimed {
    std::unique_ptr<Log> log;
    bool is_future = false;
    bool is_checkpointed = false;
    std::optional<wire::Uuid> source = {};          // as in its move marker
    std::optional<wire::Uuid> missing_source = {};  // as of the last LogClaims::open_log()
  };

  // The current log, or null.
  Log* find(const TopicPartition& name) const;
  Log* future(const TopicPartition& name) const;
  std::vector<Log*> current_logs() const;
  // Logs of all three kinds: those of one directory, or with null those of all.
  std::vector<Log*> open_logs(const LogDirectory* directory = nullptr) const;
  // Takes every log of that name out of the table.
  std::vector<Unclaimed> take_all(const TopicPartition& name);

  wire::IterableMap<TopicPartition, std::unique_ptr<Log>> current;
  std::map<TopicPartition, Future> futures;
  std::map<TopicPartition, std::vector<Unclaimed>> unclaimed;  // no vector is empty
};

}  // namespace storage
