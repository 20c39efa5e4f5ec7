// The journal of a log directory: any file is refused or read, and so is any frame with a valid checksum.
#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/log/journal_format.h"
#include "storage/log/journal_salvage.h"
#include "wire/base/big_endian.h"
#include "wire/base/check.h"
#include "wire/base/crc32c.h"

namespace {

void parse(std::span<const uint8_t> file) {
  const auto bytes = wire::Bytes::copy(file);
  auto entries = storage::parse_journal(bytes);
  const auto salvaged = storage::salvage_journal(bytes);
  CHECK(!storage::has_unreadable_block(bytes) || file.size() > storage::kJournalPageBytes);
  if (!entries || !salvaged) return;
  entries->insert(entries->end(), salvaged->begin(), salvaged->end());
  size_t size = 0;
  for (const auto& entry : *entries) size += entry.batches.size();
  CHECK(size <= file.size());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  parse({data, size});
  // The input says how large the head is, and which version it has.
  if (size < storage::kJournalFrameHeaderBytes) return 0;
  std::vector<uint8_t> frame(data, data + size);
  const auto head_bytes = std::clamp<size_t>(data[7], storage::kJournalFrameHeaderBytes, size);
  wire::store_big_endian(frame.data() + 4, static_cast<uint32_t>(head_bytes));
  wire::store_big_endian(frame.data(), wire::crc32c(std::span(frame).first(head_bytes).subspan(4)));
  parse(frame);
  return 0;
}
