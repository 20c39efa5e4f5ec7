#include "cluster/membership/known_directories.h"

#include <utility>
#include <variant>

#include <fmt/core.h>

#include "cluster/membership/stored_metadata.h"
#include "cluster/metadata/record.h"
#include "storage/directory/checkpoint_text.h"

namespace cluster {

std::string known_directories_text(const KnownDirectories& directories) {
  std::string text = storage::checkpoint_head(directories.size());
  for (const auto& [path, id] : directories) text += fmt::format("{} {}\n", id.to_string(), path);
  return text;
}

wire::Result<KnownDirectories> parse_known_directories(std::string_view text,
                                                       const std::string& path) {
  const auto lines = storage::checkpoint_lines(text, path);
  if (!lines.ok()) return lines.error();
  KnownDirectories directories;
  for (const std::string_view line : *lines) {
    const size_t blank = line.find(' ');
    const auto id = wire::Uuid::parse(line.substr(0, blank));
    if (blank == std::string_view::npos || !id)
      return storage::malformed(path, "a line is not a directory id and a path");
    directories.emplace(line.substr(blank + 1), *id);
  }
  return directories;
}

wire::Result<std::vector<wire::Uuid>> registered_directories(storage::FileSystem& files,
                                                             const std::string& metadata_directory,
                                                             wire::NodeId broker) {
  wire::RegisterBrokerRecord last;
  last.broker_epoch = -1;
  const auto read =
      for_each_stored_record(files, metadata_directory, [&](const wire::Bytes& frame) {
        const auto decoded = metadata::decode_record(frame);
        const auto* const registration =
            decoded.ok() ? std::get_if<wire::RegisterBrokerRecord>(&decoded->message) : nullptr;
        if (registration != nullptr && registration->broker_id == broker &&
            registration->broker_epoch > last.broker_epoch) {
          last = *registration;
        }
      });
  if (!read.ok()) return read.error();
  return std::move(last.log_dirs);
}

}  // namespace cluster
