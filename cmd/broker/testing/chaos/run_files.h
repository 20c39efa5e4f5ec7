// The two files by which `odradek run --chaos` and its brokers talk, in the folder of the run.
//
// The run writes the plan before it starts the command.  Each broker appends to a file of events of its
// own, one line of JSON for each, because fixtures end their brokers with SIGKILL right after a test.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/broker/testing/chaos/event_kind.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace storage {
class File;
class FileSystem;
}  // namespace storage

namespace api::chaos {

inline constexpr std::string_view kPlanFile = "chaos.plan";
inline constexpr std::string_view kEventsEnding = ".struck";

struct Plan {
  uint64_t seed = 1;
  std::set<EventKind> kinds = {};
  // No event is aimed at a client whose id matches one of these patterns of fnmatch().
  std::vector<std::string> spared = {};

  bool operator==(const Plan&) const = default;
};

struct Event {
  wire::TimestampMs time_ms = 0;
  EventKind kind = {};
  std::string client_id;
  std::string what;  // It is a sentence without its full stop.

  bool operator==(const Event&) const = default;
};

wire::Status write_plan(storage::FileSystem& files, const std::string& folder, const Plan& plan);
// Returns nothing if the run has no chaos.
wire::Result<std::optional<Plan>> read_plan(storage::FileSystem& files, const std::string& folder);

// Returns the events of all brokers by their time.  It ignores a line that a kill has cut short.
wire::Result<std::vector<Event>> read_events(storage::FileSystem& files, const std::string& folder);

// Appends the events of one broker to its file.
class EventFile {
 public:
  explicit EventFile(std::shared_ptr<storage::File> file) : file_(std::move(file)) {}

  wire::Status append(const Event& event);

 private:
  std::shared_ptr<storage::File> file_;
  int64_t size_ = 0;
};

}  // namespace api::chaos
