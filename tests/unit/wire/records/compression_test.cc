#include "wire/records/compression.h"

#include <memory>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <lz4frame.h>
#include <snappy.h>
#include <sys/resource.h>
#include <zlib.h>
#include <zstd.h>

#include "wire/base/big_endian.h"
#include "wire/base/random.h"
#include "wire/records/record_batch_builder.h"

namespace wire {
namespace {

constexpr CompressionType kCodecs[] = {CompressionType::kGzip, CompressionType::kSnappy,
                                       CompressionType::kLz4, CompressionType::kZstd};
constexpr size_t kNoLimit = size_t{1} << 40;

std::span<const uint8_t> bytes(std::string_view text) {
  return {reinterpret_cast<const uint8_t*>(text.data()), text.size()};
}

std::string sample(size_t size, uint64_t seed) {
  SeededRandom random(seed);
  std::string text(size, '\0');
  for (size_t i = 0; i < size; ++i) {
    // Runs and noise in turn.
    text[i] = static_cast<char>(i / 4096 % 2 == 0 ? random.next() : i / 64);
  }
  return text;
}

class EveryCodec : public testing::TestWithParam<CompressionType> {};
INSTANTIATE_TEST_SUITE_P(Codecs, EveryCodec, testing::ValuesIn(kCodecs), [](const auto& tested) {
  return std::string(compression_name(tested.param));
});

TEST_P(EveryCodec, GivesBackWhatItTook) {
  for (const int size : {0, 1, 100, 32'767, 32'768, 32'769, 65'536, 65'537, 300'000}) {
    const std::string plain = sample(static_cast<size_t>(size), 7);
    const Bytes packed = compress({GetParam(), std::nullopt}, bytes(plain));
    const auto back = decompress(GetParam(), packed.span(), kNoLimit);
    ASSERT_TRUE(back.ok()) << back.error().detail;
    EXPECT_TRUE(back->view() == plain) << size;
  }
}

TEST_P(EveryCodec, StreamsInPiecesOfAnySize) {
  const std::string plain = sample(200'000, 8);
  const Bytes packed = compress({GetParam(), std::nullopt}, bytes(plain));
  for (const int piece : {1000, 4096, 65'536, 131'072}) {
    const auto source = Decompressor::create(GetParam(), packed.span());
    std::string back;
    std::vector<uint8_t> out(static_cast<size_t>(piece));
    while (true) {
      const auto got = source->read(out);
      ASSERT_TRUE(got.ok()) << got.error().detail;
      back.append(reinterpret_cast<const char*>(out.data()), *got);
      if (*got < out.size()) break;
    }
    EXPECT_TRUE(back == plain) << piece;
  }
}

// The places in xerial's frame at which a block ends.  The frame has no mark for its own end.
std::set<size_t> ends_of_snappy_blocks(const Bytes& packed) {
  constexpr size_t kHeaderSize = 16;
  std::set<size_t> ends;
  for (size_t at = kHeaderSize; at < packed.size();
       at += sizeof(uint32_t) + load_big_endian<uint32_t>(packed.data() + at))
    ends.insert(at);
  return ends;
}

TEST_P(EveryCodec, RefusesInputThatIsCutOff) {
  const std::string plain = sample(70'000, 9);
  const Bytes packed = compress({GetParam(), std::nullopt}, bytes(plain));
  const auto ends =
      GetParam() == CompressionType::kSnappy ? ends_of_snappy_blocks(packed) : std::set<size_t>();
  std::set<size_t> sizes = ends;
  for (size_t size = 1; size < packed.size(); size += 1 + packed.size() / 97) sizes.insert(size);
  for (size_t size = 1; size <= 32; ++size) sizes.insert({size, packed.size() - size});
  for (const size_t size : sizes) {
    const auto back = decompress(GetParam(), packed.span().first(size), kNoLimit);
    ASSERT_EQ(back.ok(), ends.contains(size)) << size;
    if (back.ok()) {
      EXPECT_TRUE(plain.starts_with(back->view()) && back->size() < plain.size()) << size;
    } else {
      EXPECT_EQ(back.error().code, ErrorCode::kCorruptMessage) << size;
    }
  }
}

TEST_P(EveryCodec, SurvivesEveryFlippedByte) {
  const std::string plain = sample(3000, 10);
  const Bytes packed = compress({GetParam(), std::nullopt}, bytes(plain));
  for (size_t at = 0; at < packed.size(); ++at) {
    std::string broken(packed.view());
    broken[at] = static_cast<char>(broken[at] ^ (1 << at % 8));
    const auto back = decompress(GetParam(), bytes(broken), 1 << 20);
    // Only gzip has a checksum of its content, so the others may return other bytes.
    if (back.ok() && GetParam() == CompressionType::kGzip) {
      EXPECT_TRUE(back->view() == plain) << at;
    } else if (!back.ok() && !exceeds_inflate_limit(back.error())) {
      EXPECT_EQ(back.error().code, ErrorCode::kCorruptMessage) << at;
    }
  }
}

TEST_P(EveryCodec, StopsAtTheLimit) {
  const std::string plain(1'000'000, 'x');
  const Bytes packed = compress({GetParam(), std::nullopt}, bytes(plain));
  const auto refused = decompress(GetParam(), packed.span(), plain.size() - 1);
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code, ErrorCode::kInvalidRecord);
  EXPECT_TRUE(decompress(GetParam(), packed.span(), plain.size()).ok());
}

TEST(Compression, LevelsAreKafkas) {
  const auto levels = [](CompressionType type) {
    const auto range = compression_levels(type);
    return range ? std::vector{range->min, range->max, range->default_level} : std::vector<int>();
  };
  EXPECT_EQ(levels(CompressionType::kGzip), (std::vector{1, 9, -1}));
  EXPECT_EQ(levels(CompressionType::kLz4), (std::vector{1, 17, 9}));
  EXPECT_EQ(levels(CompressionType::kZstd), (std::vector{-131'072, 22, 3}));
  EXPECT_TRUE(levels(CompressionType::kSnappy).empty());
  EXPECT_TRUE(levels(CompressionType::kNone).empty());
}

TEST(Compression, TheLevelReachesTheCodecAndIsClamped) {
  std::string plain;
  SeededRandom random(11);
  while (plain.size() < 50'000) plain += "word " + std::to_string(random.next() % 500);
  for (const CompressionType type : kCodecs) {
    const auto range = compression_levels(type);
    if (!range.has_value()) continue;
    SCOPED_TRACE(compression_name(type));
    const auto packed = [&](std::optional<int> level) {
      const Bytes result = compress({type, level}, bytes(plain));
      const auto back = decompress(type, result.span(), kNoLimit);
      EXPECT_TRUE(back.ok() && back->view() == plain);
      return std::string(result.view());
    };
    EXPECT_LT(packed(range->max).size(), packed(range->min).size());
    EXPECT_TRUE(packed(std::nullopt) == packed(range->default_level));
    EXPECT_TRUE(packed(-1'000'000) == packed(range->min));
    EXPECT_TRUE(packed(1000) == packed(range->max));
  }
}

TEST(Compression, NamesAreKafkas) {
  int id = 0;  // as in the attributes of a batch
  for (const std::string_view name : {"none", "gzip", "snappy", "lz4", "zstd"}) {
    const auto type = static_cast<CompressionType>(id++);
    EXPECT_EQ(compression_by_name(name), type);
    EXPECT_EQ(compression_name(type), name);
  }
  EXPECT_EQ(compression_by_name("producer"), std::nullopt);
}

TEST(Snappy, AcceptsABareBlock) {
  const std::string plain = sample(40'000, 12);
  std::string packed;
  snappy::Compress(plain.data(), plain.size(), &packed);
  const auto back = decompress(CompressionType::kSnappy, bytes(packed), kNoLimit);
  ASSERT_TRUE(back.ok()) << back.error().detail;
  EXPECT_TRUE(back->view() == plain);
}

TEST(Snappy, RefusesALengthThatNoBlockCanHold) {
  const std::string packed("\xFF\xFF\xFF\xFF\x0F\x00\x61", 7);
  const auto back = decompress(CompressionType::kSnappy, bytes(packed), kNoLimit);
  ASSERT_FALSE(back.ok());
  EXPECT_EQ(back.error().detail, "Broken snappy data: a block declares more than it can hold");
}

// The most memory that this process has had so far.
int64_t peak_resident_bytes() {
  rusage usage{};
  EXPECT_EQ(getrusage(RUSAGE_SELF, &usage), 0);
#ifdef __APPLE__
  return usage.ru_maxrss;
#else
  return int64_t{usage.ru_maxrss} * 1024;
#endif
}

TEST(Zstd, DeclaredWindowCostsNoMemory) {
  const int64_t peak_before = peak_resident_bytes();
  // A header that declares a window of 128 MiB, and a block of one byte.
  const std::string packed("\x28\xB5\x2F\xFD\x00\x88\x09\x00\x00\x61", 10);
  std::vector<std::unique_ptr<Decompressor>> many;
  for (int i = 0; i < 40; ++i) {  // 5 GiB of windows
    many.push_back(Decompressor::create(CompressionType::kZstd, bytes(packed)));
    uint8_t out[16];
    const auto got = many.back()->read(out);
    ASSERT_TRUE(got.ok()) << got.error().detail;
    EXPECT_EQ(*got, 1U);
    EXPECT_EQ(out[0], 'a');
  }
  // With huge pages, each window that is touched takes a few MiB.
  EXPECT_LT(peak_resident_bytes() - peak_before, int64_t{512} << 20);
}

// Debian's library reads the formats before zstd 0.8 with decoders that allocate what they declare.
TEST(Zstd, RefusesFramesOfLegacyFormats) {
  // Format 0.7: a window of 128 MiB, a raw block of one byte, the end.
  const std::string legacy("\x27\xB5\x2F\xFD\x00\x88\x40\x00\x01\x61\xC0\x00\x00", 13);
  EXPECT_FALSE(decompress(CompressionType::kZstd, bytes(legacy), kNoLimit).ok());
  const Bytes modern = compress({CompressionType::kZstd, std::nullopt}, bytes("modern"));
  const std::string both = std::string(modern.view()) + legacy;
  EXPECT_FALSE(decompress(CompressionType::kZstd, bytes(both), kNoLimit).ok());
}

TEST(Zstd, ReadsSeveralFramesAndSkipsSkippableOnes) {
  const Bytes one = compress({CompressionType::kZstd, std::nullopt}, bytes("one "));
  const Bytes two = compress({CompressionType::kZstd, std::nullopt}, bytes("two"));
  const std::string skippable("\x53\x2A\x4D\x18\x02\x00\x00\x00\xAA\xBB", 10);
  const std::string all = std::string(one.view()) + skippable + std::string(two.view());
  const auto back = decompress(CompressionType::kZstd, bytes(all), kNoLimit);
  ASSERT_TRUE(back.ok()) << back.error().detail;
  EXPECT_EQ(back->view(), "one two");
}

TEST(Gzip, ReadsSeveralMembers) {
  const Bytes one = compress({CompressionType::kGzip, std::nullopt}, bytes("one "));
  const Bytes two = compress({CompressionType::kGzip, std::nullopt}, bytes("two"));
  const std::string both = std::string(one.view()) + std::string(two.view());
  const auto back = decompress(CompressionType::kGzip, bytes(both), kNoLimit);
  ASSERT_TRUE(back.ok());
  EXPECT_EQ(back->view(), "one two");
}

std::string lz4_frame(const std::string& plain, const LZ4F_preferences_t& preferences) {
  std::string packed(LZ4F_compressFrameBound(plain.size(), &preferences), '\0');
  packed.resize(
      LZ4F_compressFrame(packed.data(), packed.size(), plain.data(), plain.size(), &preferences));
  return packed;
}

TEST(Lz4, ReadsFramesOfOtherWriters) {
  const std::string plain = sample(400'000, 13);
  for (const LZ4F_blockSizeID_t size : {LZ4F_max64KB, LZ4F_max256KB, LZ4F_max4MB}) {
    LZ4F_preferences_t preferences{};
    preferences.frameInfo.blockMode = LZ4F_blockIndependent;
    preferences.frameInfo.blockSizeID = size;
    preferences.frameInfo.contentChecksumFlag = LZ4F_contentChecksumEnabled;
    preferences.frameInfo.blockChecksumFlag = LZ4F_blockChecksumEnabled;
    preferences.frameInfo.contentSize = plain.size();
    const auto back =
        decompress(CompressionType::kLz4, bytes(lz4_frame(plain, preferences)), kNoLimit);
    ASSERT_TRUE(back.ok()) << back.error().detail;
    EXPECT_TRUE(back->view() == plain);
  }
}

TEST(Lz4, RefusesLinkedBlocksAsKafkaDoes) {
  LZ4F_preferences_t preferences{};
  preferences.frameInfo.blockMode = LZ4F_blockLinked;
  const std::string packed = lz4_frame(sample(200'000, 14), preferences);
  EXPECT_FALSE(decompress(CompressionType::kLz4, bytes(packed), kNoLimit).ok());
}

TEST(Lz4, ForgivesTheHeaderHashOfOldMessageSetsOnly) {
  const Bytes packed = compress({CompressionType::kLz4, std::nullopt}, bytes("hello"));
  std::string broken(packed.view());
  broken[6] = static_cast<char>(broken[6] ^ 0x55);
  EXPECT_FALSE(decompress(CompressionType::kLz4, bytes(broken), kNoLimit, 2).ok());
  EXPECT_TRUE(decompress(CompressionType::kLz4, bytes(broken), kNoLimit, 0).ok());
}

TEST(Lz4, IsReadByTheLibrarysOwnReader) {
  const std::string plain = sample(150'000, 15);
  const Bytes packed = compress({CompressionType::kLz4, std::nullopt}, bytes(plain));
  LZ4F_dctx* context = nullptr;
  ASSERT_FALSE(LZ4F_isError(LZ4F_createDecompressionContext(&context, LZ4F_VERSION)));
  std::string back(plain.size(), '\0');
  size_t out = back.size();
  size_t in = packed.size();
  EXPECT_EQ(LZ4F_decompress(context, back.data(), &out, packed.data(), &in, nullptr), 0U);
  LZ4F_freeDecompressionContext(context);
  EXPECT_TRUE(back == plain);
}

class LittleMemory : public EveryCodec {
 protected:
  LittleMemory() { set_held_inflation_max(size_t{4} << 20); }
  ~LittleMemory() override { set_held_inflation_max(SIZE_MAX); }

  // Returns the number of records that have come back as they were.
  static Result<int> build_and_walk(int count, const std::string& value) {
    BatchOptions options;
    options.compression.type = GetParam();
    RecordBatchBuilder builder(options);
    for (int i = 0; i < count; ++i) builder.append(i, "key", value);
    EXPECT_GT(builder.plain_size(), static_cast<size_t>(count) * value.size());
    int equal = 0;
    const Status walked = for_each_record_view(RecordBatchView::trusted(builder.build()), kNoLimit,
                                               [&](const RecordView& record) {
                                                 equal += record.value == value ? 1 : 0;
                                                 return true;
                                               });
    if (!walked.ok()) return walked.error();
    return equal;
  }
};
INSTANTIATE_TEST_SUITE_P(Codecs, LittleMemory, testing::ValuesIn(kCodecs));

TEST_P(LittleMemory, ALargeBatchOfSmallRecordsIsBuiltAndReadInPieces) {
  EXPECT_EQ(build_and_walk(90, sample(100'000, 1)).value(), 90);
}

TEST_P(LittleMemory, WhatMustBeHeldAsAWholeIsRefused) {
  const std::string large(size_t{5} << 20, 'x');
  EXPECT_TRUE(exceeds_inflate_limit(build_and_walk(1, large).error()));
  const Bytes packed = compress({.type = GetParam(), .level = std::nullopt}, bytes(large));
  EXPECT_TRUE(exceeds_inflate_limit(decompress(GetParam(), packed.span(), kNoLimit).error()));
}

TEST(Compressor, AZstdFrameOfSeveralPiecesTellsItsSize) {
  const std::string piece = sample(200'000, 1);
  const auto compressor = Compressor::create({.type = CompressionType::kZstd, .level = 3});
  std::string packed;
  compressor->add(bytes(piece), Compressor::Piece::kNotLast, packed);
  compressor->add(bytes(piece), Compressor::Piece::kLast, packed);
  EXPECT_EQ(ZSTD_getFrameContentSize(packed.data(), packed.size()), 400'000U);
  EXPECT_EQ(decompress(CompressionType::kZstd, bytes(packed), kNoLimit)->view(), piece + piece);
}

}  // namespace
}  // namespace wire
