// Key and trust stores as files of unknown origin: JKS, PKCS12 and PEM.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "cmd/platform/tls/key_store.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  (void)tls::read_key_store(bytes, {.store = "secret1", .key = "secret2"});
  (void)tls::read_key_store(bytes, {});
  (void)tls::read_trust_store(bytes, std::nullopt);
  return 0;
}
