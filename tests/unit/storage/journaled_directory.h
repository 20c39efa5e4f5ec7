// A log directory with a journal, on a disk whose power can be cut.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "storage/manager/log_directories.h"
#include "tests/unit/storage/crash_harness.h"
#include "tests/unit/storage/log_fixture.h"

namespace storage::testing {

class JournaledDirectory {
 public:
  // With kDeferred, calls are queued and appends wait for their syncs, as in a broker.
  enum class Writes : bool { kAtOnce, kDeferred };

  JournaledDirectory(FaultyFileSystem& files, uint64_t seed, const LogOptions& options = {},
                     Writes writes = Writes::kAtOnce, std::vector<std::string> paths = {"/data"})
      : random_(seed),
        services_{files, clock, random_, disk},
        options_(std::make_shared<LogOptions>(options)) {
    services_.queues_calls = writes == Writes::kDeferred;
    auto opened = LogDirectories::open(services_, {.paths = std::move(paths),
                                                   .cluster_id = "cluster",
                                                   .node_id = 1,
                                                   .metadata_directory = {},
                                                   .doubts_page_cache = true});
    if (!opened) return;
    directories = std::move(*opened);
    directories->sync_queue().use_journals();
    is_loaded_ = directories->load([this](const std::string&) { return options_; }).ok();
  }

  bool ok() const { return is_loaded_ && directories->all().front()->online(); }
  SyncQueue& queue() const { return directories->sync_queue(); }
  Log* find(int partition) const { return as_replica(directories->find({"tweets", partition})); }
  Log* create(int partition) {
    const auto log = directories->create({"tweets", partition}, {7, 8}, options_);
    return log ? as_replica(*log) : nullptr;
  }
  // Runs the jobs that bring the records into memory.  REQUIRES: the log has no gap.
  std::vector<std::string> read_all(Log& log) {
    std::vector<std::string> values;
    for (;;) {
      const wire::Offset next = std::ssize(values);
      std::ranges::move(read_values(log, next), std::back_inserter(values));
      if (std::ssize(values) > next) continue;
      const auto read = log.read({.offset = next, .max_bytes = 1 << 20});
      if (!read || !read->cold) return values;
      wait_for({&*read->cold, 1}, LogDirectory::Patience::kEndless, [] {});
      disk.run_all();
    }
  }

  ManualDiskExecutor disk;
  wire::ManualClock clock;

 private:
  static Log* as_replica(Log* log) {
    if (log != nullptr) log->writes().leave_to_syncs();
    return log;
  }

  wire::SeededRandom random_;
  StorageServices services_;
  std::shared_ptr<const LogOptions> options_;
  bool is_loaded_ = false;

 public:
  std::unique_ptr<LogDirectories> directories;  // last, because its logs use the others
};

}  // namespace storage::testing
