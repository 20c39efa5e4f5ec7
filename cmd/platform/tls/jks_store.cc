// JKS, Java's own key store before PKCS12.  A big-endian file: magic, version, count, entries, and a
// checksum over the password and all before it.
//
//   1 alias date key chain     a private key, wrapped in an EncryptedPrivateKeyInfo
//   2 alias date certificate   a trusted certificate
//
// Facts: sun.security.provider.JavaKeyStore and KeyProtector.
#include <algorithm>
#include <cstdint>
#include <utility>

#include <openssl/crypto.h>
#include <openssl/sha.h>

#include "cmd/platform/tls/key_store_forms.h"
#include "wire/base/big_endian.h"

namespace tls {
namespace {

constexpr uint32_t kJksMagic = 0xfeedfeed;
constexpr uint32_t kJceksMagic = 0xcececece;
constexpr std::string_view kChecksumWords = "Mighty Aphrodite";
constexpr uint32_t kPrivateKey = 1;
constexpr uint32_t kTrustedCertificate = 2;
constexpr uint32_t kTypedVersion = 2;  // certificates say their type since then

std::string sha1(std::string_view text) {
  std::string digest(SHA_DIGEST_LENGTH, '\0');
  SHA1(bytes_of(text), text.size(), reinterpret_cast<unsigned char*>(digest.data()));
  return digest;
}

class Cursor {
 public:
  explicit Cursor(std::string_view bytes) : rest_(bytes) {}

  bool ok() const { return ok_; }
  uint32_t number() {
    const std::string_view part = take(sizeof(uint32_t));
    return ok_ ? wire::load_big_endian<uint32_t>(bytes_of(part)) : 0;
  }
  // With a length of two bytes, or of four.
  std::string_view name() {
    const std::string_view part = take(sizeof(uint16_t));
    return ok_ ? take(wire::load_big_endian<uint16_t>(bytes_of(part))) : std::string_view();
  }
  std::string_view data() {
    const uint32_t size = number();
    return take(size);
  }
  std::string_view take(size_t size) {
    if (size > rest_.size()) ok_ = false;
    if (!ok_) return {};
    const std::string_view part = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return part;
  }

 private:
  std::string_view rest_;
  bool ok_ = true;
};

wire::Result<Openssl<EVP_PKEY>> decrypt_key(std::string_view wrapped, const std::string& password) {
  const unsigned char* at = bytes_of(wrapped);
  const Openssl<X509_SIG> info(d2i_X509_SIG(nullptr, &at, static_cast<long>(wrapped.size())));
  if (info == nullptr) return bad_store("the JKS file is damaged");
  const ASN1_OCTET_STRING* octets = nullptr;
  X509_SIG_get0(info.get(), nullptr, &octets);
  const std::string_view data(reinterpret_cast<const char*>(ASN1_STRING_get0_data(octets)),
                              static_cast<size_t>(ASN1_STRING_length(octets)));
  constexpr size_t kSalt = SHA_DIGEST_LENGTH;
  if (data.size() < kSalt + SHA_DIGEST_LENGTH) return bad_store("the JKS file is damaged");
  const std::string secret = to_utf16(password);
  std::string key(data.substr(kSalt, data.size() - kSalt - SHA_DIGEST_LENGTH));
  std::string stream(data.substr(0, kSalt));
  for (size_t i = 0; i < key.size(); ++i) {
    if (i % SHA_DIGEST_LENGTH == 0) stream = sha1(secret + stream);
    key[i] = static_cast<char>(key[i] ^ stream[i % SHA_DIGEST_LENGTH]);
  }
  if (sha1(secret + key) != data.substr(data.size() - SHA_DIGEST_LENGTH))
    return wrong_key_password();
  auto decoded = decode_key(key, "");
  OPENSSL_cleanse(key.data(), key.size());
  return decoded;
}

Openssl<X509> read_certificate(Cursor& cursor, uint32_t version) {
  if (version >= kTypedVersion) cursor.name();
  const std::string_view der = cursor.data();
  const unsigned char* at = bytes_of(der);
  return Openssl<X509>(cursor.ok() ? d2i_X509(nullptr, &at, static_cast<long>(der.size()))
                                   : nullptr);
}

wire::Status read_entry(Cursor& cursor, uint32_t version, StoreContent& content) {
  const uint32_t kind = cursor.number();
  const std::string_view alias = cursor.name();
  cursor.take(sizeof(uint64_t));  // when it was made
  if (!cursor.ok() || (kind != kPrivateKey && kind != kTrustedCertificate))
    return bad_store("the JKS file is damaged");
  const std::string_view wrapped = kind == kPrivateKey ? cursor.data() : std::string_view();
  const uint32_t certificates = kind == kPrivateKey ? cursor.number() : 1;
  Certificates chain;
  for (uint32_t i = 0; i < certificates; ++i) {
    chain.push_back(read_certificate(cursor, version));
    if (chain.back() == nullptr) return bad_store("the JKS file is damaged");
  }
  if (kind == kTrustedCertificate) {
    content.trusted.push_back(std::move(chain.front()));
    return {};
  }
  const auto open = [key = std::string(wrapped)](const std::string& password) {
    return decrypt_key(key, password);
  };
  content.keys.push_back({std::string(alias), open, std::move(chain)});
  return {};
}

}  // namespace

bool is_jks(std::string_view bytes) {
  if (bytes.size() < sizeof(uint32_t)) return false;
  const auto magic = wire::load_big_endian<uint32_t>(bytes_of(bytes));
  return magic == kJksMagic || magic == kJceksMagic;
}

wire::Result<StoreContent> read_jks(std::string_view bytes,
                                    const std::optional<std::string>& password) {
  Cursor cursor(bytes);
  if (cursor.number() == kJceksMagic) {
    return bad_store(
        "it is a JCEKS file, which this version does not read: convert it with keytool "
        "-importkeystore -deststoretype pkcs12");
  }
  const uint32_t version = cursor.number();
  const uint32_t entries = cursor.number();
  if (!cursor.ok() || bytes.size() < SHA_DIGEST_LENGTH) return bad_store("the JKS file is damaged");
  // As Java: without a password the checksum is not looked at.
  const size_t end = bytes.size() - SHA_DIGEST_LENGTH;
  if (password) {
    const auto spellings = spellings_of(*password);
    const auto fits = [&](const std::string& spelling) {
      return sha1(to_utf16(spelling).append(kChecksumWords).append(bytes.substr(0, end))) ==
             bytes.substr(end);
    };
    if (std::none_of(spellings.begin(), spellings.end(), fits))
      return bad_store("the password of the JKS file is wrong, or the file is damaged");
  }
  StoreContent content;
  for (uint32_t i = 0; i < entries; ++i) {
    if (auto read = read_entry(cursor, version, content); !read.ok()) return read.error();
  }
  return content;
}

}  // namespace tls
