// Decides whether a peer's certificate is trusted, by the rules of Java's PKIX trust manager.
//
// OpenSSL's own rules differ: it needs a self-signed root, takes a certificate with its issuer's name
// for self-signed, and checks dates and purposes of trust anchors.  Here:
// - A certificate that is itself in the trust store is trusted, whatever its dates and purposes.
// - Any other needs a path of signatures to an authority in the trust store, root or not.  The dates of
//   that authority do not count.
// Stricter than Java: signatures by SHA-1 are refused, and name constraints of that authority hold.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cmd/platform/tls/key_store.h"

namespace tls {

enum class PeerRole : uint8_t {
  kClient,
  kServer,
  kServerOfRsaKeyExchange,  // its key decrypts, and signs nothing
};

// X509_V_OK, or the X509_V_ERR_* that says why not.  `sent`: the peer's other certificates, in any order.
int verify_peer(X509* certificate, const std::vector<X509*>& sent, const Certificates& trusted,
                PeerRole role);

// As Java's HostnameChecker: by the DNS names of the certificate, or by its last CN if it has none.
bool is_for_host_name(X509* certificate, const std::string& host);

// An X509_V_ERR_* in words, with the way out.
std::string describe_refusal(long reason);

}  // namespace tls
