// The registrations of controllers (KIP-919) and their removal (KIP-1312).
#include <string>
#include <utility>

#include <fmt/core.h>

#include "cluster/controller/brokers.h"
#include "cluster/metadata/registration.h"
#include "wire/base/log.h"

namespace cluster::controller {

using wire::ErrorCode;

Decision<wire::ControllerRegistrationResponse> register_controller(
    const ControllerState& state, const OperationContext&,
    const wire::ControllerRegistrationRequest& request) {
  Decision<wire::ControllerRegistrationResponse> decision;
  if (!state.version().controller_registration_supported()) {
    decision.response.error_code = ErrorCode::kUnsupportedVersion;
    decision.response.error_message =
        "The current MetadataVersion is too old to support controller registrations.";
    return decision;
  }
  wire::RegisterControllerRecord record;
  record.controller_id = request.controller_id;
  metadata::copy_registration(request, record);
  decision.records.push_back({std::move(record), 0});
  return decision;
}

Decision<wire::UnregisterControllerResponse> unregister_controller(
    const ControllerState& state, const OperationContext&,
    const wire::UnregisterControllerRequest& request) {
  Decision<wire::UnregisterControllerResponse> decision;
  const auto refuse = [&](ErrorCode code, std::string message) {
    decision.response.error_code = code;
    decision.response.error_message = std::move(message);
  };
  const wire::NodeId id = request.controller_id;
  if (id == state.options.node_id) {
    refuse(ErrorCode::kInvalidRequest, "Controller cannot unregister itself while it is active.");
  } else if (!state.version().controller_unregistration_supported()) {
    refuse(ErrorCode::kUnsupportedVersion,
           "The current MetadataVersion is too old to support controller unregistration.");
  } else if (!state.cluster().controllers.contains(id)) {
    refuse(ErrorCode::kControllerIdNotRegistered,
           fmt::format("Controller ID {} is not currently registered.", id));
  } else {
    wire::log::info("controller {} is unregistered", id);
    wire::UnregisterControllerRecord record;
    record.controller_id = id;
    decision.records.push_back({std::move(record), 0});
  }
  return decision;
}

}  // namespace cluster::controller
