// Tries a change of this node's dynamic configs before it is stored: opens key stores, and takes ports.
#pragma once

#include <string>
#include <vector>

#include "cluster/metadata/configs.h"
#include "wire/base/callback.h"
#include "wire/base/result.h"

namespace api {

class BrokerConfigCheck {
 public:
  // `configs`: all of this node's own after the change; `named`: those of the request.  `done` gets
  // INVALID_REQUEST if they would not work.  It is called on the shard, perhaps before this returns.
  virtual void check(cluster::metadata::ConfigMap configs, const std::vector<std::string>& named,
                     wire::Callback<void(wire::Status)> done) = 0;

 protected:
  ~BrokerConfigCheck() = default;
};

}  // namespace api
