#include <string>
#include <utility>

#include <zlib.h>

#include "wire/base/check.h"
#include "wire/records/codecs/codec.h"

namespace wire::codecs {
namespace {

constexpr int kGzipWindowBits = 15 + 16;  // the largest window, gzip's header and trailer
constexpr int kMemoryLevel = 8;           // zlib's default

class GzipDecompressor final : public Decompressor {
 public:
  explicit GzipDecompressor(std::span<const uint8_t> input) {
    stream_.next_in = const_cast<uint8_t*>(input.data());
    stream_.avail_in = static_cast<uInt>(input.size());
    CHECK(inflateInit2(&stream_, kGzipWindowBits) == Z_OK);
  }
  ~GzipDecompressor() override { inflateEnd(&stream_); }
  GzipDecompressor(const GzipDecompressor&) = delete;
  GzipDecompressor& operator=(const GzipDecompressor&) = delete;

  Result<size_t> read(std::span<uint8_t> out) override {
    stream_.next_out = out.data();
    stream_.avail_out = static_cast<uInt>(out.size());
    while (stream_.avail_out > 0 && !ended_) {
      const int outcome = inflate(&stream_, Z_NO_FLUSH);
      if (outcome == Z_STREAM_END) {
        if (!begin_next_member()) ended_ = true;
      } else if (outcome == Z_BUF_ERROR) {
        return corrupt("gzip", "the stream ends too early");
      } else if (outcome != Z_OK) {
        return corrupt("gzip", stream_.msg == nullptr ? "bad stream" : stream_.msg);
      }
    }
    return out.size() - stream_.avail_out;
  }

 private:
  // RFC 1952: a file is a series of members.  What does not begin like one is ignored, as Java
  // does.
  bool begin_next_member() {
    if (stream_.avail_in < 2 || stream_.next_in[0] != 0x1F || stream_.next_in[1] != 0x8B) {
      return false;
    }
    return inflateReset(&stream_) == Z_OK;
  }

  z_stream stream_{};
  bool ended_ = false;
};

class GzipCompressor final : public Compressor {
 public:
  explicit GzipCompressor(int level) {
    CHECK(deflateInit2(&stream_, level, Z_DEFLATED, kGzipWindowBits, kMemoryLevel,
                       Z_DEFAULT_STRATEGY) == Z_OK);
  }
  ~GzipCompressor() override { deflateEnd(&stream_); }
  GzipCompressor(const GzipCompressor&) = delete;
  GzipCompressor& operator=(const GzipCompressor&) = delete;

  void add(std::span<const uint8_t> plain, Piece piece, std::string& packed) override {
    stream_.next_in = const_cast<uint8_t*>(plain.data());
    stream_.avail_in = static_cast<uInt>(plain.size());
    // The bound does not cover what zlib has kept of earlier pieces.
    for (bool is_full = true; is_full;) {
      const size_t used = packed.size();
      packed.resize(used + deflateBound(&stream_, stream_.avail_in));
      stream_.next_out = reinterpret_cast<uint8_t*>(packed.data()) + used;
      stream_.avail_out = static_cast<uInt>(packed.size() - used);
      CHECK(deflate(&stream_, piece == Piece::kLast ? Z_FINISH : Z_NO_FLUSH) != Z_STREAM_ERROR);
      is_full = stream_.avail_out == 0;
      packed.resize(packed.size() - stream_.avail_out);
    }
  }

 private:
  z_stream stream_{};
};

}  // namespace

std::unique_ptr<Compressor> gzip_compressor(int level) {
  return std::make_unique<GzipCompressor>(level);
}

std::unique_ptr<Decompressor> gzip_decompressor(std::span<const uint8_t> input) {
  return std::make_unique<GzipDecompressor>(input);
}

}  // namespace wire::codecs
