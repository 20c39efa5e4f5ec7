#include "cluster/membership/initial_controllers.h"

#include <optional>
#include <utility>
#include <vector>

#include "cluster/config/config_def.h"
#include "cluster/config/listeners.h"
#include "wire/base/number.h"
#include "wire/base/uuid.h"

namespace cluster {
namespace {

std::optional<raft::Voter> parse_controller(std::string_view text, const std::string& listener) {
  const size_t at = text.find('@');
  const size_t last_colon = text.rfind(':');
  if (at == std::string_view::npos || last_colon == std::string_view::npos || last_colon < at) {
    return std::nullopt;
  }
  const wire::NodeId id =
      wire::parse_number<wire::NodeId>(text.substr(0, at)).value_or(wire::kNoNode);
  if (id < 0) return std::nullopt;
  const auto address = config::parse_host_and_port(text.substr(at + 1, last_colon - at - 1));
  const auto directory_id = wire::Uuid::parse(text.substr(last_colon + 1));
  if (!address || address->host.empty() || !directory_id || directory_id->is_zero()) {
    return std::nullopt;
  }
  return raft::Voter{.key = {id, *directory_id},
                     .endpoints = {{listener, address->host, address->port}}};
}

}  // namespace

wire::Result<raft::VoterSet> parse_initial_controllers(std::string_view text,
                                                       const std::string& listener) {
  raft::VoterSet voters;
  for (const std::string& entry : config::split_list(text)) {
    auto voter = parse_controller(entry, listener);
    if (!voter) {
      return wire::Error{
          wire::ErrorCode::kInvalidConfig,
          "\"" + entry +
              "\" is no initial controller: each is id@host:port:directory.id, with a "
              "directory.id as `storage random-uuid` prints it"};
    }
    const std::string id = std::to_string(voter->key.id);
    auto more = voters.with_added(std::move(*voter));
    if (!more) {
      return wire::Error{wire::ErrorCode::kInvalidConfig,
                         "node " + id + " is named twice among the initial controllers"};
    }
    voters = std::move(*more);
  }
  if (voters.empty()) {
    return wire::Error{wire::ErrorCode::kInvalidConfig, "no initial controllers are given"};
  }
  return voters;
}

}  // namespace cluster
