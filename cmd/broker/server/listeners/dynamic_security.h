// The dynamic configs that concern a node's listeners, apart from the metadata image, so that another
// thread can read them.
#pragma once

#include <string>
#include <string_view>

#include "cluster/config/config_layers.h"
#include "cmd/broker/server/listeners/security_files.h"
#include "wire/base/result.h"

namespace server {

struct DynamicSecurity {
  cluster::metadata::ConfigMap broker;
  cluster::metadata::ConfigMap all_brokers;

  static DynamicSecurity of(const cluster::config::Layers& layers);
  // REQUIRES: this outlives the result.
  cluster::config::Layers over(const cluster::config::BrokerConfig& file) const {
    return {file, broker, all_brokers};
  }

  // Without what is for other listeners.
  DynamicSecurity for_listener(std::string_view listener) const;
  // Without the listeners' own keys, which do not decide who is admitted.
  DynamicSecurity without_key_stores() const;
  DynamicSecurity without_tls() const;
  // With the values of config providers in place of their variables.  The providers may be declared in
  // the file or dynamically.
  wire::Result<DynamicSecurity> resolved(const cluster::config::BrokerConfig& file,
                                         SecurityFiles& files) const;
  // Whether a variable stands in a value that error messages repeat.
  bool has_visible_variables() const;

  bool operator==(const DynamicSecurity&) const = default;
};

}  // namespace server
