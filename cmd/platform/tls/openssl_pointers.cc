#include "cmd/platform/tls/openssl_pointers.h"

#include <openssl/err.h>

namespace tls {

std::string openssl_error() {
  const unsigned long code = ERR_peek_last_error();
  ERR_clear_error();
  const char* const reason = ERR_reason_error_string(code);
  return reason == nullptr ? "unknown" : reason;
}

}  // namespace tls
