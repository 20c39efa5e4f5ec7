#include "cmd/platform/tls/new_authority.h"

#include <openssl/ec.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include "cmd/platform/tls/openssl_pointers.h"

namespace tls {
namespace {

constexpr long kDaySeconds = 24 * 60 * 60;
constexpr long kDaysValid = 825;  // more is refused by some systems

bool set_name(X509_NAME* name, const char* common_name) {
  return X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_UTF8,
                                    reinterpret_cast<const unsigned char*>(common_name), -1, -1,
                                    0) == 1;
}

bool add_extension(X509* certificate, X509* issuer, int kind, const char* value) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  X509_EXTENSION* const extension = X509V3_EXT_conf_nid(nullptr, &context, kind, value);
  if (extension == nullptr) return false;
  const bool is_added = X509_add_ext(certificate, extension, -1) == 1;
  X509_EXTENSION_free(extension);
  return is_added;
}

// Valid from yesterday, since clocks differ.
Openssl<X509> new_certificate(const char* common_name, EVP_PKEY* key) {
  Openssl<X509> certificate(X509_new());
  uint32_t serial = 0;
  const bool is_made =
      certificate != nullptr &&
      RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof(serial)) == 1 &&
      X509_set_version(certificate.get(), 2) == 1 &&
      ASN1_INTEGER_set(X509_get_serialNumber(certificate.get()), serial >> 1) == 1 &&
      X509_gmtime_adj(X509_getm_notBefore(certificate.get()), -kDaySeconds) != nullptr &&
      X509_gmtime_adj(X509_getm_notAfter(certificate.get()), kDaysValid * kDaySeconds) != nullptr &&
      set_name(X509_get_subject_name(certificate.get()), common_name) &&
      X509_set_pubkey(certificate.get(), key) == 1;
  return is_made ? std::move(certificate) : nullptr;
}

bool sign(X509* certificate, X509* issuer, EVP_PKEY* issuer_key) {
  return X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1 &&
         X509_sign(certificate, issuer_key, EVP_sha256()) > 0;
}

template <typename Write>
std::string pem_of(Write write) {
  const Openssl<BIO> bio(BIO_new(BIO_s_mem()));
  if (bio == nullptr || write(bio.get()) != 1) return {};
  char* text = nullptr;
  const long size = BIO_get_mem_data(bio.get(), &text);
  return {text, static_cast<size_t>(size)};
}

std::string pem_of(X509* certificate) {
  return pem_of([&](BIO* bio) { return PEM_write_bio_X509(bio, certificate); });
}

}  // namespace

wire::Result<NewAuthority> make_authority(const std::string& host) {
  const auto failed = [] {
    return wire::Error{wire::ErrorCode::kUnknownServerError,
                       "no certificate can be made: " + openssl_error()};
  };
  const Openssl<EVP_PKEY> authority_key(EVP_EC_gen("P-256"));
  const Openssl<EVP_PKEY> broker_key(EVP_EC_gen("P-256"));
  if (authority_key == nullptr || broker_key == nullptr) return failed();
  const Openssl<X509> authority =
      new_certificate("Odradek authority for development", authority_key.get());
  const Openssl<X509> broker = new_certificate("localhost", broker_key.get());
  std::string names = "DNS:localhost,IP:127.0.0.1,IP:::1";
  if (!host.empty() && host != "localhost") names += ",DNS:" + host;
  const bool is_signed =
      authority != nullptr && broker != nullptr &&
      add_extension(authority.get(), authority.get(), NID_basic_constraints, "critical,CA:TRUE") &&
      add_extension(authority.get(), authority.get(), NID_key_usage, "critical,keyCertSign") &&
      add_extension(authority.get(), authority.get(), NID_subject_key_identifier, "hash") &&
      sign(authority.get(), authority.get(), authority_key.get()) &&
      add_extension(broker.get(), authority.get(), NID_basic_constraints, "critical,CA:FALSE") &&
      add_extension(broker.get(), authority.get(), NID_ext_key_usage, "serverAuth") &&
      add_extension(broker.get(), authority.get(), NID_subject_alt_name, names.c_str()) &&
      add_extension(broker.get(), authority.get(), NID_authority_key_identifier, "keyid") &&
      sign(broker.get(), authority.get(), authority_key.get());
  if (!is_signed) return failed();
  return NewAuthority{.authority = pem_of(authority.get()),
                      .broker_key = pem_of([&](BIO* bio) {
                        return PEM_write_bio_PrivateKey(bio, broker_key.get(), nullptr, nullptr, 0,
                                                        nullptr, nullptr);
                      }),
                      .broker_chain = pem_of(broker.get())};
}

}  // namespace tls
