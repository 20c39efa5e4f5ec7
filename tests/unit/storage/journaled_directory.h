// A log directory with a journal, on a disk whose power can be cut.
#pragma once

#include <cstdint>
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
  JournaledDirectory(FaultyFileSystem& files, uint64_t seed, const LogOptions& options = {},
                     std::vector<std::string> paths = {"/data"})
      : random_(seed),
        services_{files, clock_, random_, disk},
        options_(std::make_shared<LogOptions>(options)) {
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
  Log* find(int partition) const { return directories->find({"tweets", partition}); }
  Log* create(int partition) {
    const auto log = directories->create({"tweets", partition}, {7, 8}, options_);
    return log ? *log : nullptr;
  }

  ManualDiskExecutor disk;

 private:
  wire::ManualClock clock_;
  wire::SeededRandom random_;
  StorageServices services_;
  std::shared_ptr<const LogOptions> options_;
  bool is_loaded_ = false;

 public:
  std::unique_ptr<LogDirectories> directories;  // last, because its logs use the others
};

}  // namespace storage::testing
