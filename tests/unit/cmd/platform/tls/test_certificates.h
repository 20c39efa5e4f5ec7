// Certificates made in memory, for tests of what is trusted.
#pragma once

#include <map>
#include <string>

#include <openssl/pem.h>

#include "cmd/platform/tls/openssl_pointers.h"
#include "wire/base/check.h"

namespace tls {

struct TestCertificate {
  Openssl<EVP_PKEY> key;
  Openssl<X509> certificate;

  std::string pem() const {
    return written([&](BIO* into) { return PEM_write_bio_X509(into, certificate.get()); });
  }
  std::string key_pem() const {
    return written([&](BIO* into) {
      return PEM_write_bio_PrivateKey(into, key.get(), nullptr, nullptr, 0, nullptr, nullptr);
    });
  }
  template <typename Write>
  static std::string written(Write write) {
    const Openssl<BIO> text(BIO_new(BIO_s_mem()));
    CHECK(write(text.get()) == 1);
    char* data = nullptr;
    const long size = BIO_get_mem_data(text.get(), &data);
    return {data, static_cast<size_t>(size)};
  }
};

struct CertificateOptions {
  // As in openssl.cnf.
  std::map<std::string, std::string> extensions = {};
  long first_day = -1;  // from today
  long last_day = 1;
  long version = X509_VERSION_3;
  const EVP_MD* digest = EVP_sha256();
  EVP_PKEY* key = nullptr;  // null: a new EC key
};

// For CN=`name`, or for the empty name; self-signed if `issuer` is null.
inline TestCertificate issue(const std::string& name, const TestCertificate* issuer,
                             const CertificateOptions& options = {}) {
  constexpr long kDay = 24 * 3600;
  static long serial = 0;
  if (options.key != nullptr) EVP_PKEY_up_ref(options.key);
  TestCertificate made{Openssl<EVP_PKEY>(options.key != nullptr
                                             ? options.key
                                             : EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256")),
                       Openssl<X509>(X509_new())};
  X509* const certificate = made.certificate.get();
  if (issuer == nullptr) issuer = &made;
  X509_set_version(certificate, options.version);
  ASN1_INTEGER_set(X509_get_serialNumber(certificate), ++serial);
  if (!name.empty()) {
    X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate), "CN", MBSTRING_UTF8,
                               reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
  }
  X509_set_issuer_name(certificate, X509_get_subject_name(issuer->certificate.get()));
  X509_gmtime_adj(X509_getm_notBefore(certificate), options.first_day * kDay);
  X509_gmtime_adj(X509_getm_notAfter(certificate), options.last_day * kDay);
  X509_set_pubkey(certificate, made.key.get());
  for (const auto& [extension, value] : options.extensions) {
    X509_EXTENSION* const added =
        X509V3_EXT_nconf(nullptr, nullptr, extension.c_str(), value.c_str());
    CHECK(added != nullptr);
    X509_add_ext(certificate, added, -1);
    X509_EXTENSION_free(added);
  }
  CHECK(X509_sign(certificate, issuer->key.get(), options.digest) > 0);
  return made;
}

inline TestCertificate issue_authority(const std::string& name, const TestCertificate* issuer,
                                       CertificateOptions options = {}) {
  options.extensions.emplace("basicConstraints", "critical,CA:TRUE");
  return issue(name, issuer, options);
}

}  // namespace tls
