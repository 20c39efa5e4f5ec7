// PKCS12, as keytool and OpenSSL write it.
//
// Java before 17 encrypts the certificates with RC2 of 40 bits.  OpenSSL has that cipher in a module that is
// loaded from a file, which a program in one piece has not, and as the old functions used here.
#include <algorithm>
#include <array>
#include <utility>

#include <openssl/err.h>
#include <openssl/pkcs12.h>
#include <openssl/rc2.h>

#include "cmd/platform/tls/key_store_forms.h"
#include "wire/base/text.h"

namespace tls {
namespace {

struct FreeBags {
  void operator()(STACK_OF(PKCS12_SAFEBAG) * bags) const {
    sk_PKCS12_SAFEBAG_pop_free(bags, PKCS12_SAFEBAG_free);
  }
};
using Bags = std::unique_ptr<STACK_OF(PKCS12_SAFEBAG), FreeBags>;

struct FreeSafes {
  void operator()(STACK_OF(PKCS7) * safes) const { sk_PKCS7_pop_free(safes, PKCS7_free); }
};

struct FreeParameters {
  void operator()(PBEPARAM* parameters) const { PBEPARAM_free(parameters); }
};

// Nothing: the empty password as no bytes at all, which some tools write for two zero bytes.
using Password = std::optional<std::string>;

const char* data_of(const Password& password) {
  return password ? password->data() : nullptr;
}
int size_of(const Password& password) {
  return password ? static_cast<int>(password->size()) : 0;
}

// An encrypted safe with 40 bits of RC2; nothing if the password is another one.
Bags decrypt_rc2(const PKCS7_ENC_CONTENT& content, const Password& password) {
  constexpr int kKeyBytes = 5;
  const std::unique_ptr<PBEPARAM, FreeParameters> parameters(static_cast<PBEPARAM*>(
      ASN1_TYPE_unpack_sequence(ASN1_ITEM_rptr(PBEPARAM), content.algorithm->parameter)));
  if (parameters == nullptr || content.enc_data == nullptr) return nullptr;
  const long iterations = ASN1_INTEGER_get(parameters->iter);
  constexpr long kIterationsMax = 10'000'000;
  if (iterations < 1 || iterations > kIterationsMax) return nullptr;
  unsigned char key_bytes[kKeyBytes];
  unsigned char vector[RC2_BLOCK];
  const auto derive = [&](int what, unsigned char* into, int size) {
    return PKCS12_key_gen_utf8(data_of(password), size_of(password), parameters->salt->data,
                               parameters->salt->length, what, static_cast<int>(iterations), size,
                               into, EVP_sha1()) == 1;
  };
  if (!derive(PKCS12_KEY_ID, key_bytes, kKeyBytes) || !derive(PKCS12_IV_ID, vector, RC2_BLOCK))
    return nullptr;
  const auto size = static_cast<size_t>(content.enc_data->length);
  if (size == 0 || size % RC2_BLOCK != 0) return nullptr;
  std::string plain(size, '\0');
  auto* const data = reinterpret_cast<unsigned char*>(plain.data());
  RC2_KEY key;
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  RC2_set_key(&key, kKeyBytes, key_bytes, kKeyBytes * 8);
  RC2_cbc_encrypt(content.enc_data->data, data, static_cast<long>(size), &key, vector, RC2_DECRYPT);
#pragma GCC diagnostic pop
  const auto padding = static_cast<size_t>(data[size - 1]);
  if (padding == 0 || padding > RC2_BLOCK) return nullptr;
  const unsigned char* at = data;
  return Bags(reinterpret_cast<STACK_OF(PKCS12_SAFEBAG)*>(ASN1_item_d2i(
      nullptr, &at, static_cast<long>(size - padding), ASN1_ITEM_rptr(PKCS12_SAFEBAGS))));
}

wire::Result<Bags> open_safe(PKCS7& safe, const std::vector<Password>& passwords) {
  Bags bags;
  if (safe.d.ptr != nullptr && PKCS7_type_is_data(&safe)) bags.reset(PKCS12_unpack_p7data(&safe));
  if (bags != nullptr) return bags;
  if (safe.d.ptr == nullptr || !PKCS7_type_is_encrypted(&safe))
    return bad_store("the PKCS12 file is damaged");
  const PKCS7_ENC_CONTENT& content = *safe.d.encrypted->enc_data;
  if (content.enc_data == nullptr) return bad_store("the PKCS12 file is damaged");
  const bool is_rc2 = OBJ_obj2nid(content.algorithm->algorithm) == NID_pbe_WithSHA1And40BitRC2_CBC;
  if (!is_rc2) {
    if (auto checked = check_encryption(*content.algorithm); !checked.ok()) return checked.error();
  }
  for (const Password& password : passwords) {
    bags = is_rc2 ? decrypt_rc2(content, password)
                  : Bags(PKCS12_unpack_p7encdata(&safe, data_of(password), size_of(password)));
    if (bags != nullptr) return bags;
  }
  return bad_store("the password of the PKCS12 file is wrong, or not set");
}

// What ties a key to its certificate.  Either may be empty.
struct BagName {
  std::string id;
  std::string alias;
};

BagName name_of(PKCS12_SAFEBAG* bag) {
  BagName name;
  const ASN1_TYPE* const id = PKCS12_SAFEBAG_get0_attr(bag, NID_localKeyID);
  if (id != nullptr && id->type == V_ASN1_OCTET_STRING) {
    name.id.assign(reinterpret_cast<const char*>(id->value.octet_string->data),
                   static_cast<size_t>(id->value.octet_string->length));
  }
  if (char* const alias = PKCS12_get_friendlyname(bag)) {
    name.alias = wire::to_lower(alias);
    OPENSSL_free(alias);
  }
  return name;
}

// keytool gives this attribute to the certificates that it imports as trusted.
bool is_marked_trusted(const PKCS12_SAFEBAG* bag) {
  constexpr std::string_view kTrustedKeyUsage = "2.16.840.1.113894.746875.1.1";
  const STACK_OF(X509_ATTRIBUTE)* const attributes = PKCS12_SAFEBAG_get0_attrs(bag);
  for (int i = 0; i < sk_X509_ATTRIBUTE_num(attributes); ++i) {
    std::array<char, 64> number{};
    OBJ_obj2txt(number.data(), static_cast<int>(number.size()),
                X509_ATTRIBUTE_get0_object(sk_X509_ATTRIBUTE_value(attributes, i)), /*no_name=*/1);
    if (number.data() == kTrustedKeyUsage) return true;
  }
  return false;
}

std::string der_of_key(const PKCS12_SAFEBAG* bag) {
  unsigned char* bytes = nullptr;
  const int size = PKCS12_SAFEBAG_get_nid(bag) == NID_keyBag
                       ? i2d_PKCS8_PRIV_KEY_INFO(PKCS12_SAFEBAG_get0_p8inf(bag), &bytes)
                       : i2d_X509_SIG(PKCS12_SAFEBAG_get0_pkcs8(bag), &bytes);
  if (size <= 0) return {};
  std::string der(reinterpret_cast<const char*>(bytes), static_cast<size_t>(size));
  OPENSSL_clear_free(bytes, der.size());
  return der;
}

// Gathers the bags of all safes.
class Entries {
 public:
  void add(PKCS12_SAFEBAG* bag) {
    const int kind = PKCS12_SAFEBAG_get_nid(bag);
    if (kind == NID_keyBag || kind == NID_pkcs8ShroudedKeyBag) {
      const BagName& name = key_names_.emplace_back(name_of(bag));
      const auto open = [der = der_of_key(bag)](const std::string& password) {
        return decode_key(der, password);
      };
      content_.keys.push_back(
          {name.alias.empty() ? std::to_string(key_names_.size()) : name.alias, open, {}});
    } else if (X509* const certificate = PKCS12_SAFEBAG_get1_cert(bag)) {
      (is_marked_trusted(bag) ? content_.trusted : content_.others).emplace_back(certificate);
      certificates_.emplace_back(name_of(bag), certificate);
    }
  }

  StoreContent finish() && {
    for (size_t i = 0; i < key_names_.size(); ++i) {
      if (X509* const own = certificate_of(key_names_[i]))
        content_.keys[i].chain.push_back(share(own));
    }
    return std::move(content_);
  }

 private:
  // By name, as a trust store's reader has no password for the key.  Null if none fits.
  X509* certificate_of(const BagName& key) const {
    X509* best = nullptr;
    int best_rank = 0;
    for (const auto& [name, certificate] : certificates_) {
      const int rank = (!key.id.empty() && name.id == key.id ? 2 : 0) +
                       (!key.alias.empty() && name.alias == key.alias ? 1 : 0);
      if (rank <= best_rank) continue;
      best = certificate;
      best_rank = rank;
    }
    const bool takes_first = best == nullptr && key.id.empty() && key_names_.size() == 1;
    return takes_first && !certificates_.empty() ? certificates_.front().second : best;
  }

  StoreContent content_;
  std::vector<BagName> key_names_;
  std::vector<std::pair<BagName, X509*>> certificates_;
};

}  // namespace

wire::Result<StoreContent> read_pkcs12(std::string_view bytes,
                                       const std::optional<std::string>& password) {
  const unsigned char* at = bytes_of(bytes);
  const Openssl<PKCS12> file(d2i_PKCS12(nullptr, &at, static_cast<long>(bytes.size())));
  const std::unique_ptr<STACK_OF(PKCS7), FreeSafes> safes(
      file == nullptr ? nullptr : PKCS12_unpack_authsafes(file.get()));
  if (safes == nullptr) return bad_store("the PKCS12 file is damaged");
  const std::vector<std::string> spellings = spellings_of(password.value_or(""));
  std::vector<Password> passwords(spellings.begin(), spellings.end());
  if (spellings.front().empty()) passwords.emplace_back();
  const auto fits = [&](const Password& each) {
    return PKCS12_verify_mac(file.get(), data_of(each), size_of(each)) == 1;
  };
  // As Java: without a password the checksum is not looked at, and encrypted safes are left out.
  if (password && PKCS12_mac_present(file.get()) == 1 &&
      std::none_of(passwords.begin(), passwords.end(), fits)) {
    return bad_store("the password of the PKCS12 file is wrong");
  }
  Entries entries;
  std::optional<wire::Error> left_out;
  for (int i = 0; i < sk_PKCS7_num(safes.get()); ++i) {
    const auto bags = open_safe(*sk_PKCS7_value(safes.get(), i), passwords);
    if (!bags.ok()) {
      if (password) return bags.error();
      left_out = bags.error();
      continue;
    }
    for (int k = 0; k < sk_PKCS12_SAFEBAG_num(bags->get()); ++k)
      entries.add(sk_PKCS12_SAFEBAG_value(bags->get(), k));
  }
  ERR_clear_error();  // of spellings that did not fit
  StoreContent content = std::move(entries).finish();
  if (left_out && content.trusted.empty() && content.others.empty()) return *left_out;
  return content;
}

}  // namespace tls
