// Listeners of a node that was only told where clients are sent, as Confluent's image derives them:
// advertised.listeners=INSIDE://kafka:29092,OUTSIDE://localhost:9092 and no listeners.
#pragma once

#include <string>
#include <vector>

#include "cluster/config/sources/properties.h"

namespace cluster::config {

enum class AdvertisedBy : uint8_t { kFile, kEnvironment };

// Sets `listeners`, if it is missing or empty, to the advertised names and ports, on every address.
// A single PLAINTEXT:// of a file stays with Apache's default, port 9092: there the advertised port
// is where that one is published.  So is the port of PLAINTEXT://auto:PORT, wherever it is said.
// Adds a line to `notes` if it does so.
void derive_listeners(Properties& properties, AdvertisedBy advertised_by,
                      std::vector<std::string>& notes);

}  // namespace cluster::config
