// Finds the newest record of a segment in its records, and the batches whose header is older than their
// records; long files are read away from the shard.
//
// The headers of batches say it as well, and those that this program has validated are right.  Of a
// file that another version or another broker wrote that is not known; and before retention deletes
// what was written lately and claims to be old, somebody has to look.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "storage/directory/log_directory.h"
#include "storage/fs/file_system.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace storage {

struct MaxTimestamp {
  wire::TimestampMs timestamp = wire::kNoTimestamp;
  wire::Offset offset = 0;  // last offset of the batch that holds it
};

// Batches side by side, some of which have newer records than their headers say.
struct MisdatedRange {
  wire::TimestampMs newest = wire::kNoTimestamp;  // record of those batches
  int64_t position = 0;                           // of the first of them
  int64_t end = 0;                                // of the last
};

struct CheckedTimestamps {
  MaxTimestamp newest;
  // In the order of the file; each has a newer record than all before it.
  std::vector<MisdatedRange> misdated;
  bool has_damage = false;  // so there may be newer records than `newest`
};

class TimestampCheck {
 public:
  // Up to here nobody waits longer for the reading than for another thread.
  static constexpr int64_t kReadAtOnceMax = 1 << 20;

  enum class Urgency : uint8_t {
    kBackground,  // a long file is read when disk and processor are idle
    kAwaited,     // LogDirectory::after_reads() tells of each step
  };

  // Reads the first `size` bytes of the file: at once if they are few and the shard may wait, else in
  // a job.
  TimestampCheck(LogDirectory& directory, const std::shared_ptr<File>& file, int64_t size,
                 Urgency urgency);
  ~TimestampCheck() { state_->is_abandoned = true; }
  TimestampCheck(const TimestampCheck&) = delete;
  TimestampCheck& operator=(const TimestampCheck&) = delete;

  bool done() const { return state_->done; }
  // False if a client would wait for a background job, which a busy broker may put off for minutes.
  bool serves(Urgency urgency) const {
    return done() || urgency == Urgency::kBackground || state_->job == LogDirectory::Job::kRead;
  }
  // Replaces an earlier callback.  It is called even if this is gone by then.  REQUIRES: !done().
  void when_done(wire::Callback<void()> callback) { state_->when_done = std::move(callback); }
  // REQUIRES: done().
  const wire::Result<CheckedTimestamps>& result() const { return state_->result; }

 private:
  struct State {
    // Blocks.
    void read_step(File& file);
    bool has_more() const { return result.ok() && position < size && !is_abandoned; }

    LogDirectory::Job job = LogDirectory::Job::kRead;
    int64_t size = 0;
    int64_t position = 0;
    std::atomic<bool> is_abandoned = false;
    wire::Result<CheckedTimestamps> result = CheckedTimestamps();
    // On the shard only.
    bool done = false;
    wire::Callback<void()> when_done;
  };

  static void run_job(LogDirectory& directory, const std::shared_ptr<File>& file,
                      const std::shared_ptr<State>& state);

  std::shared_ptr<State> state_ = std::make_shared<State>();
};

}  // namespace storage
