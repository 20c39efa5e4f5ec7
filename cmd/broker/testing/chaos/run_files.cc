#include "cmd/broker/testing/chaos/run_files.h"

#include <algorithm>
#include <utility>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "storage/fs/file_system.h"
#include "wire/base/text.h"
#include "wire/json/json_text.h"
#include "wire/json/json_writer.h"

namespace api::chaos {
namespace {

using ChaosJson = nlohmann::ordered_json;

std::optional<Plan> plan_of(const ChaosJson& json) {
  Plan plan{.seed = json.at("seed"), .spared = json.at("spared")};
  for (const ChaosJson& name : json.at("kinds")) {
    const std::optional<EventKind> kind = find_event_kind(name.get<std::string>());
    if (!kind) return std::nullopt;
    plan.kinds.insert(*kind);
  }
  return plan;
}

std::optional<Event> event_of(const ChaosJson& json) {
  const std::optional<EventKind> kind = find_event_kind(json.at("kind").get<std::string>());
  if (!kind) return std::nullopt;
  return Event{json.at("time_ms"), *kind, json.at("client_id"), json.at("what")};
}

template <typename T>
wire::Result<T> parse_as(std::optional<T> (*convert)(const ChaosJson&), std::string_view text,
                         const std::string& path) {
  std::string why = "it names an unknown kind of event";
  try {
    if (std::optional<T> converted = convert(wire::parse_json(text))) return *std::move(converted);
  } catch (const ChaosJson::exception& error) {
    why = error.what();
  }
  return wire::Error{
      wire::ErrorCode::kCorruptMessage,
      fmt::format("cannot read {}: {}. The run and its brokers must be of the same release", path,
                  why)};
}

}  // namespace

wire::Status write_plan(storage::FileSystem& files, const std::string& folder, const Plan& plan) {
  wire::JsonWriter json;
  json.object().field("seed", plan.seed).field("spared", plan.spared).array("kinds");
  for (const EventKind kind : plan.kinds) json.value(row_of(kind).name);
  const auto file = storage::replace_file_unsynced(files, storage::join_path(folder, kPlanFile),
                                                   wire::Bytes::adopt(json.take()));
  return file.ok() ? wire::Status() : file.error();
}

wire::Result<std::optional<Plan>> read_plan(storage::FileSystem& files, const std::string& folder) {
  const std::string path = storage::join_path(folder, kPlanFile);
  if (folder.empty() || !files.exists(path)) return std::optional<Plan>();
  const auto bytes = storage::read_file(files, path);
  if (!bytes.ok()) return bytes.error();
  auto plan = parse_as(plan_of, bytes->view(), path);
  if (!plan.ok()) return plan.error();
  return std::optional(*std::move(plan));
}

wire::Result<std::vector<Event>> read_events(storage::FileSystem& files,
                                             const std::string& folder) {
  const auto entries = files.list(folder);
  if (!entries.ok()) return entries.error();
  std::vector<Event> events;
  for (const storage::DirectoryEntry& entry : *entries) {
    if (!entry.name.ends_with(kEventsEnding)) continue;
    const std::string path = storage::join_path(folder, entry.name);
    const auto bytes = storage::read_file(files, path);
    if (!bytes.ok()) return bytes.error();
    const std::string_view whole_lines = bytes->view().substr(0, bytes->view().rfind('\n') + 1);
    for (const std::string_view line : wire::split_words(whole_lines, "\n")) {
      auto event = parse_as(event_of, line, path);
      if (!event.ok()) return event.error();
      events.push_back(*std::move(event));
    }
  }
  std::ranges::stable_sort(events, {}, &Event::time_ms);
  return events;
}

wire::Status EventFile::append(const Event& event) {
  wire::JsonWriter json;
  json.object().field("time_ms", event.time_ms).field("kind", row_of(event.kind).name);
  json.field("client_id", event.client_id).field("what", event.what);
  const auto line = wire::Bytes::adopt(json.take() + "\n");
  return file_->write(std::exchange(size_, size_ + static_cast<int64_t>(line.size())), line);
}

}  // namespace api::chaos
