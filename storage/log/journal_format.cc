#include "storage/log/journal_format.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <span>
#include <utility>

#include <fmt/core.h>

#include "storage/log/journal_salvage.h"
#include "storage/segment/segment_scanner.h"
#include "wire/base/big_endian.h"
#include "wire/base/crc32c.h"

namespace storage {

namespace {

constexpr uint8_t kJournalVersion = 1;
// No checksum of a batch covers its offset, its length and its epoch.
constexpr size_t kBatchBytesBeforeChecked = 21;

enum FrameField : uint8_t { kFrameSizeAt = 4, kFrameSaltAt = 8, kFrameVersionAt = 16 };
enum EntryField : uint8_t {
  kEntryTopicIdLowAt = 8,
  kEntryPartitionAt = 16,
  kEntryChainAt = 20,
  kEntryOffsetAt = 28,
  kEntryEpochAt = 36,
  kEntrySizeAt = 40,
  kEntryChecksumAt = 44,
};

// Takes the first batch off `batches`.  Returns nothing if they do not begin with a whole one.
std::optional<std::span<const uint8_t>> take_batch(std::span<const uint8_t>& batches) {
  const auto extent = wire::read_entry_extent(batches);
  if (!extent || !*extent) return std::nullopt;
  const size_t size = (*extent)->size;
  if (size < kBatchBytesBeforeChecked || size > batches.size()) return std::nullopt;
  return std::exchange(batches, batches.subspan(size)).first(size);
}

uint32_t checksum_batch_starts(std::span<const uint8_t> batches, uint32_t crc = 0) {
  while (const auto batch = take_batch(batches))
    crc = wire::crc32c(batch->first(kBatchBytesBeforeChecked), crc);
  return crc;
}

bool are_intact(std::span<const uint8_t> batches, uint32_t checksum_of_starts) {
  if (checksum_batch_starts(batches) != checksum_of_starts) return false;
  while (const auto batch = take_batch(batches)) {
    const auto entry = read_log_entry(*batch, 0);
    if (!entry || !*entry || !has_valid_crc(**entry, wire::Bytes::unowned(*batch))) return false;
  }
  return batches.empty();
}

// The head that `bytes` begin with, if it is whole.
std::optional<wire::Bytes> whole_head(const wire::Bytes& bytes) {
  if (bytes.size() < kJournalFrameHeaderBytes) return std::nullopt;
  const size_t size = wire::load_big_endian<uint32_t>(bytes.data() + kFrameSizeAt);
  if (size < kJournalFrameHeaderBytes || size > bytes.size()) return std::nullopt;
  wire::Bytes head = bytes.slice(0, size);
  const auto crc = wire::load_big_endian<uint32_t>(head.data());
  if (crc != wire::crc32c(head.span().subspan(kFrameSizeAt))) return std::nullopt;
  return head;
}

JournalEntry read_entry_header(const uint8_t* header) {
  return {.topic_id = {wire::load_big_endian<uint64_t>(header),
                       wire::load_big_endian<uint64_t>(header + kEntryTopicIdLowAt)},
          .partition = wire::load_big_endian<int32_t>(header + kEntryPartitionAt),
          .chain = wire::load_big_endian<uint64_t>(header + kEntryChainAt),
          .first_offset = wire::load_big_endian<int64_t>(header + kEntryOffsetAt),
          .previous_epoch = wire::load_big_endian<int32_t>(header + kEntryEpochAt)};
}

struct Frame {
  size_t size = 0;
  std::vector<JournalEntry> entries = {};  // Their positions count from the frame.
};

// The frame that `bytes` begin with, if it is whole.
wire::Result<std::optional<Frame>> parse_frame(const wire::Bytes& bytes) {
  const auto head = whole_head(bytes);
  if (!head) return std::optional<Frame>();
  const uint8_t version = (*head)[kFrameVersionAt];
  if (version > kJournalVersion) {
    return wire::Error{
        wire::ErrorCode::kKafkaStorageError,
        fmt::format(
            "it has version {}, and this release reads up to version {}. Start and stop the "
            "release that wrote it",
            version, kJournalVersion)};
  }
  const wire::Error overrun{wire::ErrorCode::kKafkaStorageError,
                            "an entry is larger than its frame"};
  const size_t header_bytes = version == 0 ? size_t{kEntryChecksumAt} : kJournalEntryHeaderBytes;
  Frame frame{.size = head->size()};
  for (size_t next = kJournalFrameHeaderBytes; next < head->size();) {
    const uint8_t* const header = head->data() + next;
    next += header_bytes;
    if (next > head->size()) return overrun;
    JournalEntry entry = read_entry_header(header);
    const size_t size = wire::load_big_endian<uint32_t>(header + kEntrySizeAt);
    size_t& batches_at = version == 0 ? next : frame.size;
    entry.position = std::exchange(batches_at, batches_at + size);
    if (next > head->size()) return overrun;
    // A power cut may have kept the head, and not the size of the file.
    if (frame.size > bytes.size()) return std::optional<Frame>();
    entry.batches = bytes.slice(entry.position, size);
    if (version > 0 && !are_intact(entry.batches.span(),
                                   wire::load_big_endian<uint32_t>(header + kEntryChecksumAt)))
      return std::optional<Frame>();
    frame.entries.push_back(std::move(entry));
  }
  return std::optional(std::move(frame));
}

uint64_t salt_at(const wire::Bytes& block, size_t position) {
  return wire::load_big_endian<uint64_t>(block.data() + position + kFrameSaltAt);
}

// Where the first whole head of any salt begins, behind the first page.
std::optional<size_t> find_later_frame(const wire::Bytes& block) {
  for (size_t position = kJournalPageBytes; position < block.size();
       position += kJournalPageBytes) {
    if (whole_head(block.slice(position))) return position;
  }
  return std::nullopt;
}

// If only the first salt is damaged, a later frame has the right one.  The checksum proves it.
wire::Bytes with_first_salt_mended(const wire::Bytes& block) {
  const auto later = whole_head(block) ? std::nullopt : find_later_frame(block);
  if (!later) return block;
  wire::Bytes mended = wire::Bytes::copy(block.span());
  wire::store_big_endian(mended.exclusive_data() + kFrameSaltAt, salt_at(block, *later));
  return whole_head(mended) ? mended : block;
}

enum class JournalPart : uint8_t { kBeforeDamage, kBehindDamage };

wire::Status parse_block(const wire::Bytes& block, size_t block_position, JournalPart wanted,
                         std::vector<JournalEntry>& entries) {
  JournalPart part = JournalPart::kBeforeDamage;
  for (size_t position = 0; position + kJournalFrameHeaderBytes <= block.size();) {
    auto frame = salt_at(block, position) == salt_at(block, 0) ? parse_frame(block.slice(position))
                                                               : std::optional<Frame>();
    if (!frame) return frame.error();
    if (!*frame) {
      // A first page that was never written has a salt that a client could guess.
      if (wanted == JournalPart::kBeforeDamage || salt_at(block, 0) == 0) break;
      part = JournalPart::kBehindDamage;
      position += kJournalPageBytes;
      continue;
    }
    for (JournalEntry& entry : (*frame)->entries) {
      entry.position += block_position + position;
      if (part == wanted) entries.push_back(std::move(entry));
    }
    position += round_up_to_journal_page((*frame)->size);
  }
  return {};
}

wire::Result<std::vector<JournalEntry>> parse_blocks(const wire::Bytes& file, JournalPart wanted) {
  std::vector<JournalEntry> entries;
  for (size_t position = 0; position < file.size(); position += kJournalBlockBytes) {
    const size_t size = std::min(kJournalBlockBytes, file.size() - position);
    if (auto status = parse_block(with_first_salt_mended(file.slice(position, size)), position,
                                  wanted, entries);
        !status)
      return status.error();
  }
  return entries;
}

}  // namespace

void JournalFrame::add(const JournalEntry& entry, std::vector<wire::Bytes> chunks) {
  size_t size = 0;
  uint32_t checksum = 0;
  for (wire::Bytes& chunk : chunks) {
    size += chunk.size();
    checksum = checksum_batch_starts(chunk.span(), checksum);
    batches_.push_back(std::move(chunk));
  }
  batch_bytes_ += size;
  head_.resize(head_.size() + kJournalEntryHeaderBytes);
  uint8_t* const header = head_.data() + head_.size() - kJournalEntryHeaderBytes;
  wire::store_big_endian(header, entry.topic_id.most_significant);
  wire::store_big_endian(header + kEntryTopicIdLowAt, entry.topic_id.least_significant);
  wire::store_big_endian(header + kEntryPartitionAt, entry.partition);
  wire::store_big_endian(header + kEntryChainAt, entry.chain);
  wire::store_big_endian(header + kEntryOffsetAt, entry.first_offset);
  wire::store_big_endian(header + kEntryEpochAt, entry.previous_epoch);
  wire::store_big_endian(header + kEntrySizeAt, static_cast<uint32_t>(size));
  wire::store_big_endian(header + kEntryChecksumAt, checksum);
}

std::vector<wire::Bytes> JournalFrame::seal(uint64_t salt) {
  static constexpr std::array<uint8_t, kJournalPageBytes> kZeros = {};
  wire::store_big_endian(head_.data() + kFrameSizeAt, static_cast<uint32_t>(head_.size()));
  wire::store_big_endian(head_.data() + kFrameSaltAt, salt);
  head_[kFrameVersionAt] = kJournalVersion;
  wire::store_big_endian(head_.data(), wire::crc32c(std::span(head_).subspan(kFrameSizeAt)));

  std::vector<wire::Bytes> chunks;
  chunks.reserve(batches_.size() + 2);
  chunks.push_back(wire::Bytes::copy(head_));
  std::ranges::move(batches_, std::back_inserter(chunks));
  chunks.push_back(
      wire::Bytes::unowned(std::span(kZeros).first(round_up_to_journal_page(size()) - size())));
  head_.resize(kJournalFrameHeaderBytes);
  batches_.clear();
  batch_bytes_ = 0;
  return chunks;
}

wire::Result<std::vector<JournalEntry>> parse_journal(const wire::Bytes& file) {
  return parse_blocks(file, JournalPart::kBeforeDamage);
}

wire::Result<std::vector<JournalEntry>> salvage_journal(const wire::Bytes& file) {
  return parse_blocks(file, JournalPart::kBehindDamage);
}

bool has_unreadable_block(const wire::Bytes& file) {
  for (size_t position = 0; position < file.size(); position += kJournalBlockBytes) {
    const size_t size = std::min(kJournalBlockBytes, file.size() - position);
    const wire::Bytes block = with_first_salt_mended(file.slice(position, size));
    const auto later = whole_head(block) ? std::nullopt : find_later_frame(block);
    if (!later) continue;
    // The salts of one journal are counted up, so this block's earlier use had one that is near.
    if (salt_at(block, 0) - salt_at(block, *later) > UINT32_MAX) return true;
  }
  return false;
}

}  // namespace storage
