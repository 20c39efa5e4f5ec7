// A certificate authority made up for one broker, for development.
#pragma once

#include <string>

#include "wire/base/result.h"

namespace tls {

struct NewAuthority {
  std::string authority;   // its certificate, as PEM: what clients trust
  std::string broker_key;  // as PEM
  std::string
      broker_chain;  // the broker's certificate, as PEM: for localhost, 127.0.0.1, ::1 and `host`
};

wire::Result<NewAuthority> make_authority(const std::string& host);

}  // namespace tls
