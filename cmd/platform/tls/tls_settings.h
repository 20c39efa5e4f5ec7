// What ssl.* says, read: where keys and certificates are, and what is accepted.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace tls {

// A file, or its content; neither: there is no store.
struct StoreSettings {
  std::string location;
  std::string type;
  std::optional<std::string> password;
  std::string pem;
};

enum class ClientAuth : uint8_t { kNone, kRequested, kRequired, kInvalid };

struct TlsSettings {
  StoreSettings key_store;
  std::string key_location;  // of the key, if key_store is a file of PEM certificates
  std::optional<std::string> key_password;
  StoreSettings trust_store;
  std::vector<std::string> protocols = {"TLSv1.2", "TLSv1.3"};
  std::vector<std::string> cipher_suites;  // empty: the library's choice
  ClientAuth client_auth = ClientAuth::kNone;
  // Of a client: whether the certificate must be for the name that was dialled.
  bool checks_host = true;
  // Java's system property com.sun.net.ssl.checkRevocation.
  bool checks_revocation = false;
};

// How settings are found: the value of a property like ssl.keystore.location, if it is set.
using FindProperty = std::function<std::optional<std::string>(const std::string& name)>;
// Without a trust store among them, that of the system property javax.net.ssl.trustStore counts.
TlsSettings read_tls_settings(const FindProperty& find);

}  // namespace tls
