// A refused connection advises to start `odradek dev`.  That misleads a user whose cluster has lost a broker.
#pragma once

#include <string>

#include "wire/base/result.h"

namespace client {

inline std::string without_advice(const wire::Error& error) {
  return error.detail.substr(0, error.detail.find(": start one with"));
}

}  // namespace client
