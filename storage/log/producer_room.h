// Keeps the producers of one log within the node's share of the memory.
//
// When half of the share is used, a crowded log forgets its idle producers.  It can then no longer
// recognise their retries, so it refuses the batches that might be one (forgotten_producers.h).  When all
// is used, it refuses new producers.  The first producers of a log do not count, so that one application
// cannot lock the others out.
//
// Clients choose the timestamps of their batches, so offsets tell how long a producer has been idle.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "storage/directory/storage_services.h"
#include "storage/log/log_folder.h"
#include "storage/producer/producer_states.h"
#include "wire/base/result.h"

namespace storage {

class ProducerRoom {
 public:
  static constexpr int64_t kBytesPerProducer = 64;

  // REQUIRES: both outlive this.
  ProducerRoom(LogFolder& folder, ProducerStates& states)
      : folder_(folder),
        budget_(folder.directory().services().producers),
        states_(states),
        marked_ms_(folder.clock().monotonic_ms()) {}
  ProducerRoom(const ProducerRoom&) = delete;
  ProducerRoom& operator=(const ProducerRoom&) = delete;
  ~ProducerRoom() { budget_.used_bytes -= counted_bytes_; }

  // Checks a client's append before it is written.
  wire::Status admit(const ProducerUpdates& updates) const {
    if (is_uncrowded() && states_.table().forgotten().empty()) return {};
    return admit_unknown(updates);
  }
  void note_appended() {
    if (!is_uncrowded()) make_up_for_growth();
  }
  // A follower has appended batches with timestamps up to `newest_ms`.  Before, it had `known` producers.
  void note_copied(size_t known, wire::TimestampMs newest_ms);
  // Tells the budget how many producers the log has now.
  void count();
  // The log was loaded or truncated.
  void restart_at(wire::Offset high_watermark);
  enum class Swept : uint8_t { kNothing, kPart, kAll };
  // Forgets one slice of the idle producers if memory is scarce, or if the disk has no room for them.
  Swept sweep(wire::Offset high_watermark, bool lacks_disk_space);

 private:
  bool is_uncrowded() const { return states_.size() < budget_.uncounted_per_log; }
  bool is_scarce() const {
    return counted_bytes_ > 0 && budget_.used_bytes >= budget_.limit_bytes / 2;
  }
  bool is_overfull() const { return budget_.used_bytes / 2 >= budget_.limit_bytes; }
  wire::Status admit_unknown(const ProducerUpdates& updates) const;
  bool has_room_for(const ProducerState& state) const;
  void make_up_for_growth();
  // Goes on with the pass over the producers, and looks at about `tests` of them.  If it is urgent,
  // their timestamps alone tell whether they are idle.
  void forget_idle(size_t tests, bool is_urgent);

  const LogFolder& folder_;
  ProducerBudget& budget_;
  ProducerStates& states_;
  int64_t counted_bytes_ = 0;
  // All batches below this offset were committed at least the budget's idle_ms ago.
  wire::Offset idle_offset_ = 0;
  wire::Offset marked_offset_ = 0;  // It was the high watermark at marked_ms_.
  wire::TimestampMs marked_ms_;
  std::optional<wire::ProducerId> unswept_;  // The next slice begins with this id.
  bool has_forgotten_ = false;               // It is about the slices before that one.
};

}  // namespace storage
