// A follower appends any bytes: it refuses them whole, or a recovery finds the same log again.
#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "storage/directory/log_directory.h"
#include "storage/fs/memory_file_system.h"
#include "storage/log/log.h"
#include "storage/log/recovery_markers.h"
#include "wire/base/check.h"
#include "wire/base/log.h"
#include "wire/records/record_batch.h"

namespace {

// Makes the checksums of format 2 right, or hardly anything would be appended.
void repair_checksums(std::span<uint8_t> bytes) {
  while (bytes.size() >= wire::kBatchHeaderSize) {
    const auto batch = wire::RecordBatchView::parse(wire::Bytes::unowned(bytes));
    if (!batch.ok()) return;
    wire::store_big_endian<uint32_t>(bytes.data() + wire::kBatchCrcAt, batch->computed_crc());
    bytes = bytes.subspan(batch->size_bytes());
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  wire::log::set_level(wire::log::Level::kOff);
  std::vector<uint8_t> bytes(data, data + size);
  const std::string_view name(reinterpret_cast<const char*>(data), size);
  if (const auto marker = storage::TruncationMarker::parse(name)) {
    CHECK(storage::TruncationMarker::parse(marker->file_name()) == marker);
  }
  if (const auto mark = storage::SuspectMark::parse(name)) {
    CHECK(mark->file_name() == name);
    CHECK(std::min({mark->first_offset, mark->end_offset, mark->whole_bytes}) >= 0);
  }
  repair_checksums(bytes);

  const wire::ManualClock clock;
  wire::SeededRandom random(1);
  storage::ManualDiskExecutor disk;
  storage::MemoryFileSystem files(clock);
  storage::StorageServices services{files, clock, random, disk};
  storage::LogDirectory directory(services, "/data");
  CHECK(files.make_directory("/data").ok());
  auto options = std::make_shared<storage::LogOptions>();
  options->segment_bytes = 300;
  options->index_interval_bytes = 64;
  storage::LogOpen how;
  how.name = {"t", 0};
  how.path = "/data/t-0";
  how.options = options;
  how.log_start_offset = static_cast<wire::Offset>(size % 2);

  auto log = storage::Log::open(directory, how);
  CHECK(log.ok());
  const bool appended = (*log)->append_as_follower(wire::Bytes::copy(bytes)).ok();
  CHECK(directory.online());
  CHECK(appended || (*log)->empty());
  const wire::Offset end = (*log)->log_end_offset();
  const int64_t size_bytes = (*log)->size_bytes();
  log->reset();
  log = storage::Log::open(directory, how);
  CHECK(log.ok());
  CHECK((*log)->log_end_offset() == end);
  CHECK((*log)->size_bytes() == size_bytes);
  return 0;
}
