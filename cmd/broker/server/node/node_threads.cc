#include "cmd/broker/server/node/node_threads.h"

#include <algorithm>

#include "storage/sync/journal.h"
#include "storage/sync/sync_queue.h"

namespace server {
namespace {

using Priority = ThreadPool::Priority;

constexpr int kReadThreads = 4;
constexpr int kCheckThreads = 2;
constexpr int kValidationThreads = 2;
constexpr int kLoginThreads = 2;
constexpr int kGroupThreads = 2;
// The upper limit of log.cleaner.threads.
constexpr int kCleanerThreadsMax = 8;

// A directory that hangs keeps the threads of its syncs, its write, its checkpoint, its watch and its probe.  The other
// directories and the metadata log must not wait for them.  Threads start only when they are needed.
int disk_threads(size_t log_directories) {
  constexpr size_t kSyncs =
      storage::SyncQueue::kJobsMax + storage::SyncQueue::kIdleJobsMax + storage::Journal::kSyncsMax;
  return static_cast<int>((kSyncs + 4) * log_directories + 6);
}

}  // namespace

NodeThreads::NodeThreads(Machine& machine, const std::vector<std::string>& log_directories)
    : disk(machine.make_pool("disk", disk_threads(log_directories.size()), Priority::kNormal)),
      reads(machine.make_pool("requests", kReadThreads, Priority::kNormal)),
      validation(machine.make_pool("validation", kValidationThreads, Priority::kNormal)),
      logins(machine.make_pool("logins", kLoginThreads, Priority::kNormal)),
      groups(machine.make_pool("groups", kGroupThreads, Priority::kNormal)),
      cleaner(machine.make_pool("cleaner", kCleanerThreadsMax, Priority::kLow)) {
  for (size_t i = 0; i <= log_directories.size(); ++i) {
    directories_.push_back({i < log_directories.size() ? log_directories[i] : "",
                            machine.make_pool("disk reads", kReadThreads, Priority::kNormal),
                            machine.make_pool("file removal", 1, Priority::kLow),
                            machine.make_pool("read checks", kCheckThreads, Priority::kNormal),
                            machine.make_pool("follower checks", 1, Priority::kNormal),
                            // Not kLow: a job first makes the queued writes of its directory.
                            machine.make_pool("scrub", 1, Priority::kNormal)});
  }
}

const NodeThreads::OfDirectory& NodeThreads::find(const std::string& directory) const {
  return *std::ranges::find(directories_.begin(), directories_.end() - 1, directory,
                            &OfDirectory::path);
}

storage::DirectoryThreads NodeThreads::of(const std::string& directory) const {
  const OfDirectory& found = find(directory);
  return {*found.reads, *found.removal, *found.checks, *found.follower_checks};
}

void NodeThreads::finish_log_jobs() const {
  for (const OfDirectory& each : directories_) {
    each.checks->finish_jobs();
    each.follower_checks->finish_jobs();
    each.reads->finish_jobs();
  }
  for (const auto* pool : {&cleaner, &reads, &validation, &disk}) (*pool)->finish_jobs();
}

void NodeThreads::stop() const {
  for (const OfDirectory& each : directories_) {
    each.scrub->stop();
    each.removal->stop();
    each.checks->stop();
    each.follower_checks->stop();
    each.reads->stop();
  }
  for (const auto* pool : {&cleaner, &reads, &validation, &logins, &groups, &disk}) (*pool)->stop();
}

}  // namespace server
