// Properties of listeners and of access that are set, and that no part of the node has read.
#pragma once

#include <string>
#include <vector>

#include "cluster/config/listener_properties.h"
#include "wire/base/result.h"

namespace cluster::config {

// What a node has found out by reading the properties of all its listeners.
struct ListenerReading {
  const Layers& layers;
  const std::vector<Endpoint>& listeners;
  const PropertyNames& read;
};

// Judges the entries of `given` that were not read.  INVALID_CONFIG if one would restrict access and a
// listener is open without it; the error has the name under which it would be read.  Otherwise the
// warnings that name them.  Neither repeats a value.
wire::Result<std::vector<std::string>> check_unread(const Properties& given,
                                                    const ListenerReading& reading);

}  // namespace cluster::config
