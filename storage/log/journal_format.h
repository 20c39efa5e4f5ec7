// The bytes of a log directory's journal (journal.h).  Numbers are big-endian.
//
//   file    blocks of 1 MiB, which are used again in any order
//   block   frames, each at a multiple of 4 KiB, so that no write touches a page of an earlier one
//   frame   head, then the batches of its entries
//   head    CRC32C of the rest of the head (4), size of the head (4), salt (8), version (1), entries
//   entry   topic id (16), partition (4), chain (8), first offset (8), previous epoch (4),
//           size of the batches (4), CRC32C of the first 21 bytes of each batch (4)
//
// Those 21 bytes end with the batch's own checksum, which covers the rest of it.  So a frame is sealed
// without reading its records.  That is version 1.  In version 0, which release 0.4.0 wrote, an entry has
// its batches in the place of its checksum.  All versions begin a head alike, so that each release can
// tell a later version from a torn frame.
//
// Behind its last frame a block has the remains of older ones.  Each use of a block has another
// random salt, so neither those frames nor a client's record in them can pass for a new frame.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "wire/base/bytes.h"
#include "wire/base/result.h"
#include "wire/base/types.h"
#include "wire/base/uuid.h"

namespace storage {

inline constexpr std::string_view kJournalFile = "sync-journal";
inline constexpr std::string_view kDamagedJournalFile = "sync-journal.damaged";
inline constexpr size_t kJournalBlockBytes = size_t{1} << 20;
inline constexpr size_t kJournalPageBytes = size_t{4} << 10;
inline constexpr size_t kJournalFrameHeaderBytes = 17;
inline constexpr size_t kJournalEntryHeaderBytes = 48;

constexpr size_t round_up_to_journal_page(size_t bytes) {
  return (bytes + kJournalPageBytes - 1) / kJournalPageBytes * kJournalPageBytes;
}

// Batches that were appended to one log.
struct JournalEntry {
  wire::Uuid topic_id;
  int32_t partition = 0;
  // Rises when the log is truncated or made anew.  Its segments then have all that is needed of the
  // entries of earlier chains.
  uint64_t chain = 0;
  // Where the log ended before the batches, and the leader epoch of its last record.
  wire::Offset first_offset = 0;
  wire::Epoch previous_epoch = wire::kNoEpoch;
  // A parser sets these two.  The position counts from the first byte that it was given.
  wire::Bytes batches = {};
  size_t position = 0;
};

// Builds a frame without copying its batches.
class JournalFrame {
 public:
  bool empty() const { return head_.size() == kJournalFrameHeaderBytes; }
  size_t size() const { return head_.size() + batch_bytes_; }
  // REQUIRES: each of the chunks has whole batches.
  void add(const JournalEntry& entry, std::vector<wire::Bytes> chunks = {});
  // Returns the frame, with zeros up to a whole page, and begins the next one.
  std::vector<wire::Bytes> seal(uint64_t salt);

 private:
  std::vector<uint8_t> head_ = std::vector<uint8_t>(kJournalFrameHeaderBytes);
  std::vector<wire::Bytes> batches_;
  size_t batch_bytes_ = 0;
};

// The entries of all whole frames.  They share the memory of `file`.  A frame that a power cut has
// torn ends its block; a whole one that cannot be read is a KAFKA_STORAGE_ERROR.
wire::Result<std::vector<JournalEntry>> parse_journal(const wire::Bytes& file);

}  // namespace storage
