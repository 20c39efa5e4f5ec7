#include "cluster/config/sources/first_users.h"

#include <fmt/core.h>

namespace cluster::config {

std::string format_first_user(std::string_view mechanism, std::string_view name,
                              std::string_view password) {
  return fmt::format("{}=[name=\"{}\",password=\"{}\"]", mechanism, name, password);
}

}  // namespace cluster::config
