// One reader for each form of a key store, and what the readers share.
#pragma once

#include <functional>
#include <string_view>

#include "cmd/platform/tls/key_store.h"

namespace tls {

struct StoredKey {
  std::string alias;
  // Decrypts the key with a password.
  std::function<wire::Result<Openssl<EVP_PKEY>>(const std::string& password)> open;
  // Its own certificate, if the file says which that is; in JKS the issuers follow.
  Certificates chain;
};

struct StoreContent {
  std::vector<StoredKey> keys;
  Certificates trusted;
  Certificates others;
};

bool is_jks(std::string_view bytes);
wire::Result<StoreContent> read_jks(std::string_view bytes,
                                    const std::optional<std::string>& password);
wire::Result<StoreContent> read_pkcs12(std::string_view bytes,
                                       const std::optional<std::string>& password);
wire::Result<StoreContent> read_pem(std::string_view text);

// The password in UTF-8 and, if it is not ASCII, as Java reads its bytes in a properties file: as
// ISO-8859-1.  A store may have been written with either.
std::vector<std::string> spellings_of(const std::string& password);
// Big-endian, without an end mark.
std::string to_utf16(const std::string& text);

// Of a DER key: plain, or a PKCS8 EncryptedPrivateKeyInfo.
wire::Result<Openssl<EVP_PKEY>> decode_key(std::string_view der, const std::string& password);
// Fails for DES, RC2 and RC4, which OpenSSL 3 has retired: they would look like a wrong password.
wire::Status check_encryption(const X509_ALGOR& algorithm);
wire::Error weak_encryption(std::string_view algorithm);
wire::Error wrong_key_password();
wire::Error bad_store(std::string detail);

inline const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

}  // namespace tls
