// Owners of what OpenSSL allocates, and its last error in words.
#pragma once

#include <memory>
#include <string>

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/pkcs12.h>
#include <openssl/x509v3.h>

namespace tls {

struct OpensslFree {
  void operator()(BIO* bio) const { BIO_free(bio); }
  void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
  void operator()(X509* certificate) const { X509_free(certificate); }
  void operator()(X509_SIG* encrypted) const { X509_SIG_free(encrypted); }
  void operator()(PKCS8_PRIV_KEY_INFO* info) const { PKCS8_PRIV_KEY_INFO_free(info); }
  void operator()(GENERAL_NAMES* names) const { GENERAL_NAMES_free(names); }
  void operator()(PKCS12* store) const { PKCS12_free(store); }
};
template <typename T>
using Openssl = std::unique_ptr<T, OpensslFree>;

// One more owner of the certificate.
inline Openssl<X509> share(X509* certificate) {
  X509_up_ref(certificate);
  return Openssl<X509>(certificate);
}

// The newest error of this thread, and forgets them all; "unknown" if there is none.
std::string openssl_error();

}  // namespace tls
