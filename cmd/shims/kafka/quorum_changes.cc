#include "cmd/shims/kafka/quorum_changes.h"

#include <map>

#include <fmt/core.h>

#include "cluster/config/listeners.h"
#include "cluster/config/path_list.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/cli/terminal/print.h"
#include "storage/directory/meta_properties.h"
#include "storage/fs/posix_file_system.h"
#include "wire/api/remove_raft_voter.h"
#include "wire/api/unregister_controller.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace cli::shims {
namespace {

constexpr std::string_view kIsValid = " Is this a valid controller configuration file?";
constexpr int32_t kQuorumChangeTimeoutMs = 30'000;

std::string value_of(const PropertyFile& properties, const std::string& name) {
  const auto found = properties.find(name);
  return found == properties.end() ? "" : found->second;
}

wire::Result<wire::NodeId> read_id(const PropertyFile& properties) {
  if (!properties.contains("node.id"))
    return client::wrong(fmt::format("node.id not found in configuration file.{}", kIsValid));
  const std::string text = value_of(properties, "node.id");
  const auto number = wire::parse_number<wire::NodeId>(text);
  if (!number) return client::wrong(fmt::format("For input string: \"{}\"", text));
  const wire::NodeId id = *number;
  if (id < 0)
    return client::wrong(fmt::format("node.id was negative in configuration file.{}", kIsValid));
  if (value_of(properties, "process.roles").find("controller") == std::string::npos) {
    return client::wrong(fmt::format(
        "process.roles did not contain 'controller' in configuration file.{}", kIsValid));
  }
  return id;
}

wire::Result<wire::Uuid> read_directory_id(const PropertyFile& properties) {
  std::string directory = value_of(properties, "metadata.log.dir");
  if (directory.empty()) {
    directory = cluster::config::list_entry_to_path(
        wire::split(value_of(properties, "log.dirs"), ',').front());
  }
  if (directory.empty()) {
    return client::wrong(
        fmt::format("Neither metadata.log.dir nor log.dirs were found.{}", kIsValid));
  }
  storage::PosixFileSystem files;
  const auto known = storage::read_meta_properties(files, directory);
  if (!known.ok()) return known.error();
  if (!known->has_value()) return client::wrong("Unable to read meta.properties from " + directory);
  if (!(*known)->directory_id) return client::wrong("No directory id found in " + directory);
  return *(*known)->directory_id;
}

// Blanks around it do not count.
std::string upper_case(const std::string& text) {
  std::string name = wire::to_upper(text);
  std::erase(name, ' ');
  return name;
}

using Listeners = std::vector<wire::AddRaftVoterRequest::Listener>;

wire::Result<Listeners> read_endpoints(const PropertyFile& properties) {
  std::map<std::string, cluster::config::HostAndPort> known;
  // What is advertised counts more.
  for (const char* property : {"listeners", "advertised.listeners"}) {
    for (const std::string& text : wire::split(value_of(properties, property), ',')) {
      if (text.empty()) continue;
      const size_t name_end = text.find("://");
      const auto address =
          name_end == std::string::npos
              ? std::nullopt
              : cluster::config::parse_host_and_port(std::string_view(text).substr(name_end + 3));
      if (!address)
        return client::wrong(fmt::format("Unable to parse {} to a broker endpoint", text));
      known[upper_case(text.substr(0, name_end))] = *address;
    }
  }
  if (!properties.contains("controller.listener.names"))
    return client::wrong(fmt::format("controller.listener.names was not found.{}", kIsValid));
  Listeners listeners;
  for (const std::string& text :
       wire::split(value_of(properties, "controller.listener.names"), ',')) {
    const std::string name = upper_case(text);
    const auto endpoint = known.find(name);
    if (endpoint == known.end())
      return client::wrong("Cannot find information about controller listener name: " + name);
    const std::string& host = endpoint->second.host;
    listeners.push_back({name, host.empty() ? "localhost" : host, endpoint->second.port});
  }
  return listeners;
}

std::string endpoints_text(const Listeners& listeners) {
  std::vector<std::string> texts;
  for (const auto& listener : listeners) {
    const bool is_v6 = listener.host.find(':') != std::string::npos;
    texts.push_back(fmt::format("{}://{}{}{}:{}", listener.name, is_v6 ? "[" : "", listener.host,
                                is_v6 ? "]" : "", listener.port));
  }
  return wire::join(texts, ", ");
}

// What a broker or the client's side says against it, as Java prints it.
int refuse(const wire::Error& error) {
  return failed(java_class(error.code) + ": " + plain_detail(error));
}

int refuse_unregistration(std::string_view action, wire::NodeId id, const std::string& why) {
  return failed(
      fmt::format("Failed to {0} {1}: {2}. To unregister the controller from the cluster, run "
                  "`kafka-cluster.sh unregister-controller --id {1}`.",
                  action, id, why));
}

// In the words of Java's Uuid.fromString.
std::string why_no_uuid(const std::string& text) {
  constexpr size_t kLengthMax = 24;
  if (text.size() > kLengthMax) {
    return fmt::format("Input string with prefix `{}` is too long to be decoded as a base64 UUID",
                       text.substr(0, kLengthMax));
  }
  if (text.size() == 1) return "Input byte[] should at least have 2 bytes for base64 bytes";
  return fmt::format(
      "Input string `{}` decoded as {} bytes, which is not equal to the expected 16 bytes of a "
      "base64-encoded UUID",
      text, text.size() * 6 / 8);
}

}  // namespace

wire::Result<wire::AddRaftVoterRequest> read_new_controller(const PropertyFile& properties) {
  const auto id = read_id(properties);
  if (!id.ok()) return id.error();
  const auto directory_id = read_directory_id(properties);
  if (!directory_id.ok()) return directory_id.error();
  auto listeners = read_endpoints(properties);
  if (!listeners.ok()) return listeners.error();
  wire::AddRaftVoterRequest request;
  request.cluster_id = std::nullopt;
  request.timeout_ms = kQuorumChangeTimeoutMs;
  request.voter_id = *id;
  request.voter_directory_id = *directory_id;
  request.listeners = *std::move(listeners);
  return request;
}

int add_controller(client::Client& client, const wire::AddRaftVoterRequest& controller,
                   bool is_dry_run) {
  if (!is_dry_run) {
    const auto response = client.call<wire::AddRaftVoterResponse>(controller);
    if (!response.ok()) return refuse(response.error());
    if (response->error_code != wire::ErrorCode::kNone) {
      return refuse(
          {response->error_code, client::describe(response->error_code, response->error_message)});
    }
  }
  print_output("{} controller {} with directory id {} and endpoints: {}\n",
               is_dry_run ? "DRY RUN of adding" : "Added", controller.voter_id,
               controller.voter_directory_id.to_string(), endpoints_text(controller.listeners));
  return 0;
}

wire::Status unregister_controller(client::Client& client, wire::NodeId id) {
  wire::UnregisterControllerRequest request;
  request.controller_id = id;
  const auto response = client.call<wire::UnregisterControllerResponse>(request);
  if (!response.ok()) return response.error();
  if (response->error_code == wire::ErrorCode::kNone) return {};
  return wire::Error{response->error_code,
                     java_message(response->error_code, response->error_message.value_or(""))};
}

int remove_controller(client::Client& client, wire::NodeId id, const std::string& directory_id,
                      bool is_dry_run, bool unregisters) {
  if (id < 0) return failed(fmt::format("Invalid negative --controller-id: {}", id));
  const auto directory = wire::Uuid::parse(directory_id);
  if (!directory)
    return failed("Failed to parse --controller-directory-id: " + why_no_uuid(directory_id));
  if (!is_dry_run) {
    wire::RemoveRaftVoterRequest request;
    request.cluster_id = std::nullopt;
    request.voter_id = id;
    request.voter_directory_id = *directory;
    const auto response = client.call<wire::RemoveRaftVoterResponse>(request);
    if (!response.ok()) return refuse(response.error());
    const wire::Error error{response->error_code,
                            client::describe(response->error_code, response->error_message)};
    if (unregisters && (error.code == wire::ErrorCode::kUnsupportedVersion ||
                        error.code == wire::ErrorCode::kVoterNotFound)) {
      return refuse_unregistration("remove KRaft voter", id, plain_detail(error));
    }
    if (error.code != wire::ErrorCode::kNone) return refuse(error);
  }
  print_output("{} KRaft controller {} with directory id {}\n",
               is_dry_run ? "DRY RUN of removing" : "Removed", id, directory->to_string());
  if (!unregisters) return 0;
  if (const auto done = is_dry_run ? wire::Status() : unregister_controller(client, id); !done.ok())
    return refuse_unregistration("unregister controller", id, plain_detail(done.error()));
  print_output("{} KRaft controller {}\n", is_dry_run ? "DRY RUN of unregistering" : "Unregistered",
               id);
  return 0;
}

}  // namespace cli::shims
