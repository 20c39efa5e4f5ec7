// How a node's ACLs, credentials and listeners follow the metadata, from before it has a quorum.
#include <utility>

#include "cluster/metadata/local_image.h"
#include "cmd/server/ip_address.h"
#include "cmd/server/node.h"
#include "wire/base/log.h"

namespace server {

// Before the controller's listeners serve, and before the node connects to another.
wire::Status Node::start_security() {
  if (access_control_ != nullptr || security_.snapshot().has_security()) {
    const auto bootstrap = bootstrap_records();
    if (!bootstrap.ok()) return bootstrap.error();
    auto local = cluster::metadata::local_image(services_.image, raft_->log(), *bootstrap);
    if (!local.ok()) return local.error();
    services_.local_image = *std::move(local);
  }
  const auto& image = services_.local_image ? services_.local_image : services_.image;
  if (access_control_ != nullptr) access_control_->update(image->acls());
  return security_.start(cluster::config::layers_of(config_, image->configs()));
}

void Node::follow_security(bool acls_changed, bool configs_changed) {
  const cluster::metadata::MetadataImage& image = *services_.image;
  if (services_.local_image != nullptr) {
    // The quorum may have truncated the end of the local log.
    const auto* const self = image.broker(config_.node_id());
    const bool has_caught_up =
        image.provenance().last_offset >= services_.local_image->provenance().last_offset ||
        raft_->high_watermark() >= raft_->end_offset() ||
        (self != nullptr && self->incarnation_id == incarnation_id_);
    if (!has_caught_up) return;
    services_.local_image = nullptr;
    acls_changed = configs_changed = true;
  }
  if (acls_changed && access_control_ != nullptr) access_control_->update(image.acls());
  if (configs_changed) security_.update(cluster::config::layers_of(config_, image.configs()));
}

void Node::on_security_changed() {
  listeners_.update();
  if (!waits_for_listener_ || closed_listener() != nullptr) return;
  waits_for_listener_ = false;
  ask_to_be_unfenced();
}

const SecuredListener* Node::closed_listener() const {
  for (const auto& endpoint : config_.advertised_listeners()) {
    const SecuredListener* const listener = security_.snapshot().find(endpoint.listener);
    if (listener != nullptr && listener->is_closed) return listener;
  }
  return nullptr;
}

// A leader that clients cannot reach is worse than a missing broker.  A broker that is alone serves its
// other listeners, through which the config can be repaired.
bool Node::stays_fenced() {
  const SecuredListener* const closed = closed_listener();
  if (closed == nullptr) return false;
  waits_for_listener_ = services_.image->cluster().brokers.size() > 1;
  if (waits_for_listener_) {
    wire::log::error("this broker stays fenced until listener {} accepts clients",
                     closed->endpoint.listener);
  } else if (config_.is_controller()) {
    const Listener& own =
        *listeners_.find(config_.advertised_controller_listeners().front().listener);
    wire::log::info("this node's address for kafka-configs --bootstrap-controller is {}",
                    host_and_port(own.address(), own.port()));
  }
  return waits_for_listener_;
}

}  // namespace server
