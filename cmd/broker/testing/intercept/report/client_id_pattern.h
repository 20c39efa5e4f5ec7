// Groups client ids that differ only in a number or a random part.
#pragma once

#include <string>
#include <string_view>

namespace api::report {

// "consumer-billing-17" becomes "consumer-billing-*".  Version numbers stay, because
// "kafka-python-2.0.2" is all that this client says about its software.
std::string client_id_pattern(std::string_view client_id);

}  // namespace api::report
