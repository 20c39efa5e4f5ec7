#include "storage/log/read_request.h"

#include <algorithm>
#include <utility>

namespace storage {

void wait_for(std::span<const ColdRange> ranges, LogDirectory::Patience patience,
              wire::Callback<void()> done) {
  std::vector<LogDirectory*> directories;
  size_t checks = 0;
  for (const ColdRange& range : ranges) {
    if (range.check != nullptr) {
      ++checks;
      continue;
    }
    if (range.file != nullptr) range.directory->prefetch(range.file, range.position, range.size);
    if (std::ranges::count(directories, range.directory) == 0)
      directories.push_back(range.directory);
  }
  struct Wait {
    size_t left;
    wire::Callback<void()> done;
  };
  const auto wait = std::make_shared<Wait>(Wait{checks + directories.size(), std::move(done)});
  const auto end_one = [wait] {
    if (--wait->left == 0) wait->done();
  };
  for (const ColdRange& range : ranges) {
    if (range.check != nullptr) range.check->emplace_back(end_one);
  }
  for (LogDirectory* directory : directories) directory->after_reads(end_one, patience);
}

}  // namespace storage
