// Writes the users that a new cluster begins with. cluster/security/first_users.h parses them.
#pragma once

#include <string>
#include <string_view>

namespace cluster::config {

// One user in the form of --add-scram. The password may have any character.
std::string format_first_user(std::string_view mechanism, std::string_view name,
                              std::string_view password);

}  // namespace cluster::config
