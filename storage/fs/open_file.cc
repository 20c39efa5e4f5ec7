#include "storage/fs/open_file.h"

#include <algorithm>
#include <array>
#include <utility>

namespace storage {
namespace {

// Calls `visit` with the slices of these bytes, as far as the writes have them without a gap.  Returns
// how many bytes that are.
template <typename Visit>
size_t visit_slices(const std::deque<OpenFile::Write>& writes, int64_t position, size_t size,
                    Visit visit) {
  size_t count = 0;
  auto write = std::ranges::partition_point(
      writes, [&](const OpenFile::Write& each) { return each.end() <= position; });
  for (; write != writes.end() && write->position <= position && count < size; ++write) {
    auto skipped = static_cast<size_t>(position - write->position);
    for (const wire::Bytes& chunk : write->chunks) {
      const size_t from = std::min(skipped, chunk.size());
      const size_t taken = std::min(chunk.size() - from, size - count);
      if (taken > 0) visit(chunk.slice(from, taken));
      skipped -= from;
      count += taken;
    }
    position = write->end();
  }
  return count;
}

// Returns the zeros from `position` to the next multiple of a page.
wire::Bytes padding_behind(int64_t position) {
  static constexpr std::array<uint8_t, kUncachedPageBytes> kZeros = {};
  const int64_t size = (kUncachedPageBytes - position % kUncachedPageBytes) % kUncachedPageBytes;
  return wire::Bytes::unowned(std::span(kZeros).first(static_cast<size_t>(size)));
}

// REQUIRES: the chunks have at least `size` bytes.
wire::Bytes copy_last_bytes(std::span<const wire::Bytes> chunks, size_t size) {
  const auto copy = std::make_shared_for_overwrite<uint8_t[]>(size);
  uint8_t* first = copy.get() + size;
  for (auto chunk = chunks.rbegin(); first != copy.get(); ++chunk) {
    const auto count = std::min(chunk->size(), static_cast<size_t>(first - copy.get()));
    first = std::copy_backward(chunk->end() - count, chunk->end(), first);
  }
  return {copy, copy.get(), size};
}

}  // namespace

OpenFile::Write own_write(int64_t position, std::span<const wire::Bytes> chunks,
                          size_t copied_chunk_max) {
  OpenFile::Write write{.position = position};
  size_t copied_bytes = 0;
  for (const wire::Bytes& chunk : chunks) {
    write.size += static_cast<int64_t>(chunk.size());
    if (chunk.size() <= copied_chunk_max) copied_bytes += chunk.size();
  }
  const auto buffer =
      copied_bytes == 0 ? nullptr : std::make_shared_for_overwrite<uint8_t[]>(copied_bytes);
  uint8_t* run = buffer.get();  // of small chunks, up to `next`
  uint8_t* next = run;
  const auto end_run = [&] {
    if (next != run) write.chunks.emplace_back(buffer, run, static_cast<size_t>(next - run));
    run = next;
  };
  for (const wire::Bytes& chunk : chunks) {
    if (chunk.size() <= copied_chunk_max) {
      next = std::copy(chunk.begin(), chunk.end(), next);
      continue;
    }
    end_run();
    write.chunks.push_back(chunk);
  }
  end_run();
  return write;
}

wire::Result<std::shared_ptr<File>> OpenFile::get() const {
  const std::lock_guard lock(mutex_);
  return file_;
}

void OpenFile::set(wire::Result<std::shared_ptr<File>> file) {
  const std::lock_guard lock(mutex_);
  file_ = std::move(file);
}

// --- Writing -------------------------------------------------------------------------------------

void OpenFile::add(Write write) {
  const std::lock_guard lock(mutex_);
  writes_.push_back(std::move(write));
  ++added_;
}

wire::Status OpenFile::make_writes(WriteMark last, Caching caching, WriteQueue& queue) {
  if (made_ >= last) return {};
  if (auto status = queue.status(); !status) return status;
  const std::lock_guard one_writer(writer_mutex_);
  while (failure_.ok()) {
    // It holds the chunks, so their memory is not freed under mutex_.
    const Run run = next_run(last, queue);
    if (run.count == 0) break;
    const auto file = get();
    failure_ = file ? make(**file, run.joined, caching) : file.error();
    if (!failure_) {
      // A reader may have made the write.  The directory must not stay online until the next sync.
      queue.add([failure = failure_](FileSystem&) { return failure; });
      break;
    }
    if (run.joined.deferred) queue.note_deferred(-run.joined.size);
    const std::lock_guard lock(mutex_);
    writes_.erase(writes_.begin(), writes_.begin() + static_cast<ptrdiff_t>(run.count));
    made_ += run.count;
  }
  return failure_;
}

OpenFile::Run OpenFile::next_run(WriteMark last, const WriteQueue& queue) const {
  const std::lock_guard lock(mutex_);
  Run run;
  Write& joined = run.joined;
  for (const Write& write : writes_) {
    if (made_ + run.count >= last || !queue.is_done(write.follows)) break;
    if (run.count == 0) {
      joined = write;
    } else if (joined.deferred && write.deferred && write.position == joined.end()) {
      joined.size += write.size;
      joined.chunks.insert(joined.chunks.end(), write.chunks.begin(), write.chunks.end());
      joined.deferred = write.deferred;
    } else {
      break;
    }
    ++run.count;
  }
  return run;
}

wire::Status OpenFile::make(File& file, const Write& write, Caching caching) {
  if (caching == Caching::kBypass && write.deferred == Caching::kBypass &&
      write.size >= uncached_bytes_min_) {
    const auto is_written = write_whole_pages(file, write);
    if (!is_written) return is_written.error();
    if (*is_written) return {};
  }
  if (std::exchange(last_page_end_, -1) != write.position || last_page_.empty())
    return file.write(write.position, write.chunks);
  // For a write to a part of that page, the kernel would first read it from the disk.
  std::vector<wire::Bytes> chunks = {last_page_};
  chunks.insert(chunks.end(), write.chunks.begin(), write.chunks.end());
  const int64_t page = write.position - std::ssize(last_page_);
  if (write.end() - page < kUncachedPageBytes) chunks.push_back(padding_behind(write.end()));
  return file.write(page, chunks);
}

// The first page is written again with the bytes that it had, as a write-back of the page cache does.
wire::Result<bool> OpenFile::write_whole_pages(File& file, const Write& write) {
  const auto before = page_before(file, write.position);
  if (!before) return false;
  std::vector<wire::Bytes> pages = {*before};
  pages.insert(pages.end(), write.chunks.begin(), write.chunks.end());
  pages.push_back(padding_behind(write.end()));
  auto is_written = file.write_uncached(write.position - std::ssize(*before), pages);
  if (!is_written || !*is_written) return is_written;

  pages.pop_back();
  last_page_ = copy_last_bytes(pages, static_cast<size_t>(write.end() % kUncachedPageBytes));
  is_padded_ = !last_page_.empty();
  // A repair may still change bytes that have come from the file.
  last_page_end_ = std::ssize(last_page_) <= write.size ? write.end() : -1;
  return true;
}

std::optional<wire::Bytes> OpenFile::page_before(const File& file, int64_t position) const {
  if (position == last_page_end_) return last_page_;
  const int64_t size = position % kUncachedPageBytes;
  if (size == 0) return wire::Bytes();
  const auto bytes = read_part(file, position - size, static_cast<size_t>(size));
  if (!bytes || std::cmp_less(bytes->size(), size)) return std::nullopt;
  return *bytes;
}

bool OpenFile::may_be_padded() const {
  const std::lock_guard lock(mutex_);
  return is_padded_ || std::ranges::any_of(writes_, [](const Write& write) {
           return write.deferred == Caching::kBypass;
         });
}

void OpenFile::note_truncated() {
  const std::lock_guard one_writer(writer_mutex_);
  last_page_end_ = -1;
  is_padded_ = false;
}

// --- Reading -------------------------------------------------------------------------------------

const File* OpenFile::written_up_to(int64_t end) const {
  const std::lock_guard lock(mutex_);
  return writes_.empty() || writes_.front().position >= end ? opened() : nullptr;
}

wire::Result<size_t> OpenFile::read_cached(int64_t position, std::span<uint8_t> into) const {
  std::unique_lock lock(mutex_);
  if (!file_) return file_.error();
  const int64_t written_end = writes_.empty() ? INT64_MAX : writes_.front().position;
  const auto in_file = static_cast<size_t>(
      std::clamp<int64_t>(written_end - position, 0, static_cast<int64_t>(into.size())));
  if (in_file > 0) {
    if (*file_ == nullptr) return size_t{0};
    const File& file = **file_;
    // The shard must not wait for the copy of another thread.
    if (in_file == into.size()) lock.unlock();
    auto count = file.read_cached(position, into.first(in_file));
    if (!count || *count < in_file || !lock) return count;
  }
  uint8_t* next = into.data() + in_file;
  return in_file + visit_slices(writes_, position + static_cast<int64_t>(in_file),
                                into.size() - in_file, [&next](const wire::Bytes& slice) {
                                  next = std::ranges::copy(slice, next).out;
                                });
}

std::optional<std::vector<wire::Bytes>> OpenFile::share_pending(int64_t position,
                                                                int64_t size) const {
  std::vector<wire::Bytes> slices;
  const std::lock_guard lock(mutex_);
  const size_t count =
      visit_slices(writes_, position, static_cast<size_t>(size),
                   [&slices](wire::Bytes slice) { slices.push_back(std::move(slice)); });
  if (std::cmp_less(count, size)) return std::nullopt;
  return slices;
}

}  // namespace storage
