// Logs whose batches have one record each, and damage to their files.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <utility>

#include "tests/unit/storage/log_fixture.h"

namespace storage::testing {

class ScrubFixture : public LogFixture {
 protected:
  static constexpr int kSegmentBatches = 100;

  ScrubFixture() { options_.segment_bytes = static_cast<int32_t>(kSegmentBatches * batch_bytes_); }

  std::unique_ptr<Log> filled_log(LogDirectory& directory, const std::string& topic, int batches) {
    LogOpen wanted = how();
    wanted.name = {topic, 0};
    wanted.path = join_path(directory.path(), wanted.name.to_string());
    auto log = std::move(*Log::open(directory, std::move(wanted)));
    fill(*log, batches);
    return log;
  }
  static void fill(Log& log, int batches) {
    for (int i = 0; i < batches; ++i) append(log, {.value_size = 1'000});
    log.note_high_watermark(log.log_end_offset());
    sync(log);
  }
  static std::string path_of(const Log& log, wire::Offset offset,
                             std::string_view suffix = kLogSuffix) {
    return log.segments()[log.segments().index_of(offset)].path(suffix);
  }
  // A second call undoes the first.
  void flip_byte(const std::string& path, int64_t position) {
    const auto file = *files_.open(path, OpenMode::kUpdate);
    std::array<uint8_t, 1> byte{};
    ASSERT_TRUE(file->read(position, byte).ok());
    byte[0] ^= 0x10;
    ASSERT_TRUE(file->write(position, wire::Bytes::copy(std::span<const uint8_t>(byte))).ok());
  }
  void flip(const Log& log, wire::Offset offset, int64_t byte = 500) {
    flip_byte(path_of(log, offset), offset % kSegmentBatches * batch_bytes_ + byte);
  }

  const int64_t batch_bytes_ = static_cast<int64_t>(make_batch({.value_size = 1'000}).size());
};

}  // namespace storage::testing
