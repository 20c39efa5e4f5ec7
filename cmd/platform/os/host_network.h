// Whether a container shares the network of its host.
#pragma once

namespace os {

// Whether this process sees a network card or a bridge.  A container with its own network has neither.
bool is_in_host_network();

}  // namespace os
