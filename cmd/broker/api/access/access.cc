#include "cmd/broker/api/access/access.h"

namespace api {

bool Access::may(Operation operation, ResourceType type, std::string_view name, Audit audit) const {
  return is_open() || services_->clients.access_control->allows({.subject = subject(),
                                                                 .operation = operation,
                                                                 .type = type,
                                                                 .name = name,
                                                                 .api = api_},
                                                                audit);
}

bool Access::may_with_some(Operation operation, ResourceType type) const {
  return is_open() ||
         services_->clients.access_control->authorizer().allows_some(subject(), operation, type);
}

int32_t Access::among(int32_t offered, ResourceType type, std::string_view name) const {
  if (is_open()) return offered;
  int32_t allowed = 0;
  for (int bit = 0; bit < 31; ++bit) {
    const int32_t mask = int32_t{1} << bit;
    if ((offered & mask) != 0 && may(static_cast<Operation>(bit), type, name, Audit::kSilent))
      allowed |= mask;
  }
  return allowed;
}

}  // namespace api
