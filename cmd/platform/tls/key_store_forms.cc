#include "cmd/platform/tls/key_store_forms.h"

#include <array>
#include <utility>

#include <fmt/core.h>
#include <openssl/err.h>

#include "cluster/config/config_text.h"
#include "wire/base/utf8.h"

namespace tls {
namespace {

struct FreePbe2Parameters {
  void operator()(PBE2PARAM* parameters) const { PBE2PARAM_free(parameters); }
};

// NID_undef if the scheme is unknown.
int cipher_of(const X509_ALGOR& algorithm) {
  const int scheme = OBJ_obj2nid(algorithm.algorithm);
  if (scheme == NID_pbes2) {
    const std::unique_ptr<PBE2PARAM, FreePbe2Parameters> parameters(static_cast<PBE2PARAM*>(
        ASN1_TYPE_unpack_sequence(ASN1_ITEM_rptr(PBE2PARAM), algorithm.parameter)));
    return parameters == nullptr ? NID_undef : OBJ_obj2nid(parameters->encryption->algorithm);
  }
  int cipher = NID_undef;
  EVP_PBE_find(EVP_PBE_TYPE_OUTER, scheme, &cipher, nullptr, nullptr);
  return cipher;
}

}  // namespace

wire::Error bad_store(std::string detail) {
  ERR_clear_error();
  return cluster::config::invalid_config(std::move(detail));
}

wire::Error wrong_key_password() {
  return bad_store(
      "its private key cannot be decrypted: ssl.key.password is wrong, or not set and not that of "
      "the store");
}

wire::Error weak_encryption(std::string_view algorithm) {
  return bad_store(fmt::format(
      "it is encrypted with {}, which is too weak and not supported: encrypt it with AES (keytool "
      "-importkeystore -deststoretype pkcs12, or openssl pkcs8 -topk8 -v2 aes256)",
      algorithm));
}

wire::Status check_encryption(const X509_ALGOR& algorithm) {
  const int cipher = cipher_of(algorithm);
  if (cipher == NID_undef) {
    std::array<char, 80> name{};
    OBJ_obj2txt(name.data(), static_cast<int>(name.size()), algorithm.algorithm, /*no_name=*/0);
    return bad_store(fmt::format("it is encrypted with the unknown scheme {}: encrypt it with AES",
                                 name.data()));
  }
  EVP_CIPHER* const fetched = EVP_CIPHER_fetch(nullptr, OBJ_nid2sn(cipher), nullptr);
  if (fetched == nullptr) return weak_encryption(OBJ_nid2sn(cipher));
  EVP_CIPHER_free(fetched);
  return {};
}

wire::Result<Openssl<EVP_PKEY>> decode_key(std::string_view der, const std::string& password) {
  const unsigned char* at = bytes_of(der);
  const Openssl<X509_SIG> encrypted(d2i_X509_SIG(nullptr, &at, static_cast<long>(der.size())));
  Openssl<EVP_PKEY> key;
  if (encrypted == nullptr) {
    at = bytes_of(der);
    key.reset(d2i_AutoPrivateKey(nullptr, &at, static_cast<long>(der.size())));
  } else {
    const X509_ALGOR* algorithm = nullptr;
    X509_SIG_get0(encrypted.get(), &algorithm, nullptr);
    if (auto checked = check_encryption(*algorithm); !checked.ok()) return checked.error();
    const auto size = static_cast<int>(password.size());
    Openssl<PKCS8_PRIV_KEY_INFO> info(PKCS8_decrypt(encrypted.get(), password.data(), size));
    // PKCS12 has two encodings of the empty password.
    if (info == nullptr && size == 0) info.reset(PKCS8_decrypt(encrypted.get(), nullptr, 0));
    if (info == nullptr) return wrong_key_password();
    key.reset(EVP_PKCS82PKEY(info.get()));
  }
  if (key == nullptr) return bad_store("its private key cannot be read: " + openssl_error());
  ERR_clear_error();
  return key;
}

std::vector<std::string> spellings_of(const std::string& password) {
  std::string as_latin1;
  for (const char c : password) wire::append_utf8(as_latin1, static_cast<uint8_t>(c));
  if (as_latin1 == password) return {password};
  return {password, as_latin1};
}

std::string to_utf16(const std::string& text) {
  constexpr int kEndMark = 2;
  unsigned char* bytes = nullptr;
  int size = 0;
  if (OPENSSL_utf82uni(text.data(), static_cast<int>(text.size()), &bytes, &size) == nullptr)
    return {};
  std::string wide(reinterpret_cast<const char*>(bytes), static_cast<size_t>(size - kEndMark));
  OPENSSL_clear_free(bytes, static_cast<size_t>(size));
  return wide;
}

}  // namespace tls
