// Keys and certificates out of PEM, PKCS12 and JKS files.
//
// The form is seen from the bytes, as Java does it: a PKCS12 file is often called kafka.keystore.jks.
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/platform/tls/openssl_pointers.h"
#include "wire/base/result.h"

namespace tls {

using Certificates = std::vector<Openssl<X509>>;

struct KeyEntry {
  std::string alias;
  Openssl<EVP_PKEY> key;
  Certificates chain;  // the key's own certificate first
};

struct KeyStore {
  // At least one, each with its certificate, in the order in which Java's key manager tries them.
  std::vector<KeyEntry> keys;
  // Why other keys of the store are left out.
  std::vector<std::string> warnings;
};

struct TrustStore {
  Certificates trusted;  // at least one
  // In the file, but not trusted by Java: the issuers of a key, and PKCS12 certificates without the mark
  // that keytool gives them.
  Certificates left_out;
};

struct StorePasswords {
  std::optional<std::string> store;
  std::optional<std::string> key;  // if it is another one
};

// INVALID_CONFIG says what is wrong, and whether another password may help.
wire::Result<KeyStore> read_key_store(std::string_view bytes, const StorePasswords& passwords);
// Decrypts no private key, so a key store with its own key password can be a trust store, too.
wire::Result<TrustStore> read_trust_store(std::string_view bytes,
                                          const std::optional<std::string>& password);

// Continues a chain, which is not empty, as far as the candidates have its issuers.
void append_issuers(Certificates& chain, std::initializer_list<const Certificates*> candidates);

}  // namespace tls
