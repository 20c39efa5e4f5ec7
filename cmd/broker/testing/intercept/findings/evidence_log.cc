#include "cmd/broker/testing/intercept/findings/evidence_log.h"

#include <algorithm>
#include <utility>

#include "storage/fs/file_system.h"
#include "wire/base/log.h"

namespace api::findings {
namespace {

constexpr size_t kRoomForLastGap = 64;

// An empty log stands for missing evidence, so each has at least this.
wire::Bytes encoded_start() {
  return encode_observation({.event = Started()});
}

}  // namespace

EvidenceLog::EvidenceLog(Memory memory) : memory_(memory) {
  clear();
}

wire::Status EvidenceLog::save_in(std::shared_ptr<storage::FileSystem> files,
                                  const std::string& path) {
  std::string log;
  if (files->exists(path)) {
    const auto saved = storage::read_file(*files, path);
    if (!saved.ok()) return saved.error();
    const auto decoded = decode_observations(*saved);
    if (!decoded.ok())
      return wire::Error{decoded.error().code, path + ": " + decoded.error().detail};
    log = saved->view().substr(0, decoded->size);
    if (log.empty()) log = encode_observation({.event = Gap()}).view();
  }
  // The start tells the connections of this process from those of the last.
  const bool has_room = log.size() + encoded_start().size() + kRoomForLastGap <= kBytesMax;
  if (has_room) log += encoded_start().view();
  auto file = storage::replace_file_unsynced(*files, path, wire::Bytes::copy(log));
  if (!file.ok()) return file.error();
  files_ = std::move(files);
  file_ = *std::move(file);
  size_ = log.size();
  if (memory_ == Memory::kCopy) bytes_ = std::move(log);
  return {};
}

void EvidenceLog::add(Observation observation) {
  if (is_full_) return;
  has_requests_ = true;
  // Evidence sorts by time, which must keep this order even if the clock is set back.
  time_ms_ = observation.time_ms = std::max(time_ms_, observation.time_ms);
  if (auto* const produced = std::get_if<Produced>(&observation.event)) {
    if (!takes_fingerprints()) produced->records.clear();
    fingerprints_ += produced->records.size();
  }
  const wire::Bytes encoded = encode_observation(observation);
  if (size_ + encoded.size() + kRoomForLastGap <= kBytesMax) return append(encoded);
  is_full_ = true;
  const wire::Bytes gap = encode_observation({.time_ms = time_ms_, .event = Gap{.is_final = true}});
  if (size_ + gap.size() <= kBytesMax) append(gap);
}

void EvidenceLog::clear() {
  bytes_ = std::string();
  size_ = fingerprints_ = 0;
  has_requests_ = is_full_ = false;
  if (file_ != nullptr) check(file_->truncate(0));
  append(encoded_start());
}

void EvidenceLog::append(const wire::Bytes& encoded) {
  if (memory_ == Memory::kCopy) bytes_ += encoded.view();
  if (file_ != nullptr) check(file_->write(static_cast<int64_t>(size_), encoded));
  size_ += encoded.size();
}

void EvidenceLog::check(const wire::Status& written) {
  if (written.ok()) return;
  // That needs no free space.
  const bool is_emptied = std::exchange(file_, nullptr)->truncate(0).ok();
  wire::log::warn("cannot save the evidence for the findings of the report: {}{}",
                  written.error().detail, is_emptied ? "" : ". They may be wrong");
}

}  // namespace api::findings
