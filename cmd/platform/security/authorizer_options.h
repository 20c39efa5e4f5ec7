// What the properties of a broker say of ACLs.
#pragma once

#include <optional>

#include "cluster/config/broker_config.h"
#include "cluster/security/authorizer.h"

namespace security {

// Nothing without authorizer.class.name: then everybody may do everything.
std::optional<cluster::security::Authorizer::Options> authorizer_options(
    const cluster::config::BrokerConfig& config);

}  // namespace security
