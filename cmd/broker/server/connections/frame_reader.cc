#include "cmd/broker/server/connections/frame_reader.h"

#include <algorithm>
#include <cstring>

#include <fmt/core.h>

#include "cmd/broker/api/dispatch.h"
#include "cmd/broker/server/connections/foreign_protocol.h"

namespace server {
namespace {

// Key, version, correlation id and the length of the client id.
constexpr size_t kSmallestRequest = 10;
constexpr size_t kHeadSize = 4;  // key and version
constexpr size_t kGrowthFactor = 4;
// Of a request of which little has come: tens of thousands may stay half-open.
constexpr size_t kFirstBuffer = 256;
// A frame of which so much may have to be copied out of the slab.
constexpr size_t kLargeFrame = 64 * 1024;

uint32_t big_endian32(const uint8_t* bytes) {
  return static_cast<uint32_t>(bytes[0]) << 24 | static_cast<uint32_t>(bytes[1]) << 16 |
         static_cast<uint32_t>(bytes[2]) << 8 | bytes[3];
}

// A client of Kafka 0.9 logs in by GSSAPI without a request before its tokens.  They begin with this byte, which no request
// does: its API would be the 24576th.
bool is_first_token(FrameReader::Frames frames, const uint8_t* head) {
  constexpr uint8_t kFirstOfKerberos = 0x60;
  return frames == FrameReader::Frames::kLogin && head[0] == kFirstOfKerberos;
}

int16_t big_endian16(const uint8_t* bytes) {
  return static_cast<int16_t>(bytes[0] << 8 | bytes[1]);
}

std::string describe_bad_size(int32_t size, size_t max, FrameReader::Frames frames) {
  if (size < static_cast<int32_t>(kSmallestRequest)) {
    return fmt::format("it declared a request of {} bytes, smaller than any request", size);
  }
  return fmt::format("it declared a request of {} bytes, more than {}={}", size,
                     frames == FrameReader::Frames::kRequests ? "socket.request.max.bytes"
                                                              : "sasl.server.max.receive.size",
                     max);
}

}  // namespace

bool FrameReader::judge_size() {
  const auto size = static_cast<int32_t>(big_endian32(prefix_));
  const auto smallest = reads_tokens() ? 0 : static_cast<int32_t>(kSmallestRequest);
  if (size < smallest || static_cast<size_t>(size) > frame_bytes_max_) {
    auto foreign = foreign_protocol(prefix_);
    refusal_ =
        foreign ? std::move(foreign->mistake) : describe_bad_size(size, frame_bytes_max_, frames_);
    if (foreign) rejection_bytes_ = foreign->answer;
    return false;
  }
  frame_size_ = static_cast<size_t>(size);
  return true;
}

bool FrameReader::judge_header(const uint8_t* head) {
  const uint32_t key_and_version = big_endian32(head);
  // A client asks for the same again and again.
  if (key_and_version == accepted_header_ || reads_tokens() || is_first_token(frames_, head)) {
    return true;
  }
  auto refusal = api::refuse_header(big_endian16(head), big_endian16(head + 2), kind_);
  if (refusal) {
    refusal_ = std::move(*refusal);
    return false;
  }
  accepted_header_ = key_and_version;
  return true;
}

int16_t FrameReader::key_of(const uint8_t* head) const {
  const bool is_token = reads_tokens() || is_first_token(frames_, head);
  return is_token ? static_cast<int16_t>(wire::ApiKey::kSaslAuthenticate) : big_endian16(head);
}

// Behind a large frame others of its size are likely, as full batches are.  Reads then end where
// frames do; the beginning of one more would have to be copied out of the slab.
size_t FrameReader::expected(size_t room) const {
  const size_t whole = sizeof(prefix_) + frame_size_;
  if (whole < kLargeFrame) return room;
  return whole <= room ? room / whole * whole : BufferPool::kSmallest;
}

// By what has come, or what came in the frame before: a declared size alone gets nothing.
void FrameReader::grow(BufferPool& pool, size_t needed) {
  if (needed <= body_.capacity) return;
  size_t wanted = needed <= kFirstBuffer ? kFirstBuffer : needed * kGrowthFactor;
  if (last_size_ >= kLargeFrame)
    wanted = std::max(wanted, std::min(last_size_, BufferPool::kLargestKept));
  wanted = std::min(wanted, frame_size_);
  const bool recycled = wanted >= BufferPool::kSmallest;
  take_over(recycled ? pool.take(wanted) : BufferPool::take_exactly(wanted));
}

void FrameReader::take_over(FrameBuffer larger) {
  if (body_filled_ > 0) std::memcpy(larger.memory.get(), body_.memory.get(), body_filled_);
  body_ = std::move(larger);
}

int FrameReader::prepare(ReadSlab& slab, BufferPool& pool, iovec (&pieces)[2]) {
  int count = 0;
  direct_ = 0;
  if (body_.capacity > 0) {
    if (body_filled_ == body_.capacity) {
      const size_t step = std::min(frame_size_ - body_filled_, BufferPool::kSmallest);
      grow(pool, body_filled_ + step);
    }
    direct_ = std::min(body_.capacity, frame_size_) - body_filled_;
    pieces[count++] = {body_.memory.get() + body_filled_, direct_};
    if (body_filled_ + direct_ < frame_size_) return count;
  }
  auto room = slab.room();
  room = room.first(expected(room.size()));
  pieces[count++] = {room.data(), room.size()};
  return count;
}

iovec FrameReader::prepare_one(ReadSlab& slab, BufferPool& pool) {
  direct_ = 0;
  if (!knows_size()) return {slab.room().data(), BufferPool::kSmallest};
  // Large ones are mappings, whose pages come with the bytes.
  if (body_.capacity < frame_size_) take_over(pool.take(frame_size_));
  direct_ = frame_size_ - body_filled_;
  return {body_.memory.get() + body_filled_, direct_};
}

void FrameReader::received(size_t size, ReadSlab& slab) {
  const size_t direct = std::min(size, direct_);
  body_filled_ += direct;
  if (size > direct) rest_ = slab.take(size - direct);
}

FrameReader::Next FrameReader::next(BufferPool& pool, wire::Bytes& frame,
                                    const RequestOrder& order) {
  if (prefix_filled_ < sizeof(prefix_)) {
    // Until a token is answered, it is open whether a token or a request follows, and their sizes have other limits.
    if (reads_tokens() && order.is_blocked()) return Next::kMayNotBegin;
    const size_t part = std::min(sizeof(prefix_) - prefix_filled_, rest_.size());
    if (part > 0) {
      std::memcpy(prefix_ + prefix_filled_, rest_.data(), part);
      prefix_filled_ = static_cast<uint8_t>(prefix_filled_ + part);
      rest_ = rest_.slice(part);
    }
    if (prefix_filled_ < sizeof(prefix_)) {
      rest_ = {};
      parked_ = false;
      return Next::kNeedsBytes;
    }
    if (!judge_size()) return Next::kRefused;
  }
  const bool whole_in_rest = body_filled_ == 0 && rest_.size() >= frame_size_;
  if (whole_in_rest) {
    if (!judge_header(rest_.data())) return Next::kRefused;
    if (!order.may_begin(key_of(rest_.data()))) return Next::kMayNotBegin;
    frame = rest_.slice(0, frame_size_);
    rest_ = rest_.slice(frame_size_);
  } else {
    if (body_filled_ == 0 && rest_.size() >= kHeadSize && !judge_header(rest_.data()))
      return Next::kRefused;
    const size_t part = std::min(frame_size_ - body_filled_, rest_.size());
    if (part > 0) {
      grow(pool, body_filled_ + part);
      std::memcpy(body_.memory.get() + body_filled_, rest_.data(), part);
      body_filled_ += part;
      rest_ = rest_.slice(part);
    }
    if (body_filled_ >= kHeadSize && !judge_header(body_.memory.get())) return Next::kRefused;
    if (body_filled_ < frame_size_) {
      rest_ = {};
      parked_ = false;
      return Next::kNeedsBytes;
    }
    const uint8_t* const data = body_.memory.get();
    if (!order.may_begin(key_of(data))) return Next::kMayNotBegin;
    frame = wire::Bytes(std::move(body_.memory), data, frame_size_);
    body_ = {};
    body_filled_ = 0;
  }
  prefix_filled_ = 0;
  last_size_ = frame_size_;
  return Next::kFrame;
}

void FrameReader::park() {
  if (parked_ || rest_.empty()) return;
  rest_ = wire::Bytes::copy(rest_.span());
  parked_ = true;
}

}  // namespace server
