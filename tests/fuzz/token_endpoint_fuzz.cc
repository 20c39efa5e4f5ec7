// What an OAuth provider responds, and what a file of tokens holds.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "cmd/platform/security/oauth/token_endpoint.h"
#include "wire/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const auto& token :
       {security::parse_token_response(text), security::parse_access_token(text)}) {
    // This byte separates the fields of the SASL message.
    CHECK(!token.ok() || token->secret.find('\x01') == std::string::npos);
  }
  return 0;
}
