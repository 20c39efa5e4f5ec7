// LogReader: reads that are checked for damage.  BacklogReader serves the large ones of clients and
// followers.  Most others show at once that they are valid, and the rest is repeated within the range that
// LogChecks finds valid.
#include <algorithm>

#include "storage/log/backlog_reader.h"
#include "storage/log/log_reader.h"

namespace storage {
namespace {

// A file that could not be opened is opened anew by the check, so that the reader would wait for ever.
template <typename Found>
bool hides_failure(const wire::Error& of_check, const wire::Result<Found>& first_try) {
  return is_being_read(of_check) && !first_try &&
         first_try.error().code == wire::ErrorCode::kKafkaStorageError;
}

bool is_empty_for_want_of_room(const FetchedRecords& fetched, const ReadRequest& request) {
  return fetched.records.empty() && (!request.min_one_message || fetched.wanted_memory_bytes > 0);
}

}  // namespace

bool LogReader::has_hint(wire::Offset offset) const {
  return std::ranges::any_of(hints_, [&](const ReadHint& hint) { return hint.offset == offset; });
}

wire::Status LogReader::confine(ReadRequest& request, int64_t checked_bytes) {
  if (auto status = folder_.check_online(); !status) return status;
  // The read before may have taken one from a damaged header.
  hints_ = {};
  const auto valid = checks_.find_valid(request.offset, checked_bytes, request.is_for_replica);
  if (!valid) return valid.error();
  if (*valid) lead_to(request, **valid);
  return {};
}

void LogReader::lead_to(ReadRequest& request, const LogChecks::Range& range) {
  request.offset = std::max(request.offset, range.segment_base);
  request.upper_bound_offset = std::min(request.upper_bound_offset, range.end_offset);
  request.max_bytes = std::min(request.max_bytes, range.size);
  hints_.front() = {request.offset, range.segment_base, range.position};
}

bool LogReader::sweep() {
  tail_.sweep();
  if (backlog_ != nullptr && (!folder_.directory().online() || backlog_->sweep())) backlog_.reset();
  return tail_.rests() && backlog_ == nullptr;
}

std::optional<wire::Result<FetchedRecords>> LogReader::read_backlog(const ReadRequest& request) {
  // Producers wait for these records, so they must not queue behind the checks for consumers.
  const bool is_awaited = request.is_for_replica && request.offset >= segments_.high_watermark;
  const bool wants_records = request.max_bytes > 0 || request.min_one_message;
  if (!request.may_be_in_file || is_awaited || !wants_records ||
      !folder_.directory().services().checks_on_threads || !folder_.check_online())
    return std::nullopt;
  if (backlog_ == nullptr)
    backlog_ = std::make_shared<BacklogReader>(folder_, segments_, checks_.epochs());
  BacklogReader::Found read = backlog_->read(request);
  if (read.cold) return FetchedRecords{.records = {}, .cold = std::move(read.cold)};
  if (read.records.empty()) return std::nullopt;
  const ReadPlace place{read.segment, read.records.file_place()->position};
  const int64_t size = std::clamp(request.max_bytes, static_cast<int64_t>(read.records.size()),
                                  place.segment->size() - place.position);
  return found(request, place, std::move(read.records), read.next_offset,
               static_cast<size_t>(size));
}

wire::Result<FetchedRecords> LogReader::read_checked(ReadRequest request) {
  if (auto fetched = read_backlog(request)) return std::move(*fetched);
  request.may_be_in_file = false;
  const bool continues = has_hint(request.offset);
  auto fetched = try_read(request);
  if (!fetched && is_being_read(fetched.error())) return fetched;
  if (fetched && (fetched->cold || is_empty_for_want_of_room(*fetched, request) ||
                  checks_.is_plain(fetched->records, request.offset, continues))) {
    return fetched;
  }
  // One byte more, so that the next read still reports that memory has cut it short.
  const wire::Status status =
      confine(request, std::min(request.max_bytes - 1, request.memory.bytes) + 1);
  if (status) return try_read(request);
  if (!hides_failure(status.error(), fetched)) return status.error();
  checks_.report_damage(request.offset);
  return fetched;
}

wire::Result<ListedBatches> LogReader::list_checked(ReadRequest request, wire::Offset last_offset) {
  const bool continues = has_hint(request.offset);
  auto listed = try_listing(request, last_offset);
  if (!listed && is_being_read(listed.error())) return listed;
  if (listed && (listed->cold || (listed->batches.empty() && !request.min_one_message) ||
                 checks_.is_plain(listed->batches, request.offset, continues))) {
    return listed;
  }
  // A share consumer asks for many megabytes and takes few records.
  int64_t listed_bytes = 0;
  if (listed) {
    for (const BatchExtent& batch : listed->batches) listed_bytes += batch.size;
  }
  if (listed_bytes > 0) {
    ReadRequest of_listed = request;
    of_listed.max_bytes = listed_bytes;
    if (auto checked = read_backlog(of_listed); checked && checked->ok()) {
      if ((*checked)->cold) return ListedBatches{.cold = std::move((*checked)->cold)};
      // That read has left a hint at its end.
      const ReadHint end = hints_[(next_hint_ + hints_.size() - 1) % hints_.size()];
      const auto size = static_cast<int64_t>((*checked)->records.size());
      lead_to(request, {end.segment_base, end.position - size, size, end.offset});
      return try_listing(request, std::max(last_offset, request.offset));
    }
  }
  const wire::Status status = confine(request, listed_bytes);
  if (status) return try_listing(request, std::max(last_offset, request.offset));
  if (!hides_failure(status.error(), listed)) return status.error();
  checks_.report_damage(request.offset);
  return listed;
}

}  // namespace storage
