#include "cmd/platform/tls/distinguished_name.h"

#include <array>
#include <optional>
#include <string_view>

#include <fmt/core.h>
#include <openssl/asn1.h>
#include <openssl/objects.h>

namespace tls {
namespace {

// RFC 2253 has letters for these; all others are numbers with their value in hexadecimal digits.
const char* letters_of(int attribute) {
  switch (attribute) {
    case NID_commonName:
      return "CN";
    case NID_countryName:
      return "C";
    case NID_localityName:
      return "L";
    case NID_stateOrProvinceName:
      return "ST";
    case NID_organizationName:
      return "O";
    case NID_organizationalUnitName:
      return "OU";
    case NID_streetAddress:
      return "STREET";
    case NID_domainComponent:
      return "DC";
    case NID_userId:
      return "UID";
    default:
      return nullptr;
  }
}

// Nothing for the types that Java writes in hexadecimal digits.
std::optional<std::string> text_of(const ASN1_STRING* value) {
  const int type = ASN1_STRING_type(value);
  if (type != V_ASN1_PRINTABLESTRING && type != V_ASN1_T61STRING && type != V_ASN1_IA5STRING &&
      type != V_ASN1_BMPSTRING && type != V_ASN1_UTF8STRING) {
    return std::nullopt;
  }
  unsigned char* bytes = nullptr;
  const int size = ASN1_STRING_to_UTF8(&bytes, value);
  if (size < 0) return std::nullopt;
  std::string text(bytes, bytes + size);
  OPENSSL_free(bytes);
  return text;
}

// Java escapes more than RFC 2253 asks for: = and # anywhere, and all spaces at the ends.
std::string escaped(std::string_view value) {
  constexpr std::string_view kSpecial = ",=+<>#;\"\\";
  const size_t first = value.find_first_not_of(" \r");
  const size_t last = value.find_last_not_of(" \r");
  std::string text;
  for (size_t i = 0; i < value.size(); ++i) {
    if (value[i] == '\0') {
      text += "\\00";
      continue;
    }
    if (i < first || i > last || kSpecial.find(value[i]) != std::string_view::npos) text += '\\';
    text += value[i];
  }
  return text;
}

std::string describe(const X509_NAME_ENTRY* entry) {
  const ASN1_OBJECT* const attribute = X509_NAME_ENTRY_get_object(entry);
  const ASN1_STRING* const value = X509_NAME_ENTRY_get_data(entry);
  const char* const letters = letters_of(OBJ_obj2nid(attribute));
  if (const auto readable = text_of(value); readable && letters != nullptr)
    return fmt::format("{}={}", letters, escaped(*readable));
  std::array<char, 128> number{};
  OBJ_obj2txt(number.data(), static_cast<int>(number.size()), attribute, /*no_name=*/1);
  unsigned char* der = nullptr;
  std::string text = fmt::format("{}=#", letters != nullptr ? letters : number.data());
  const int bytes = i2d_ASN1_PRINTABLE(value, &der);
  for (int i = 0; i < bytes; ++i) text += fmt::format("{:02x}", der[i]);
  OPENSSL_free(der);
  return text;
}

}  // namespace

std::string distinguished_name(const X509_NAME& name) {
  std::string text;
  // The last part comes first.  The attributes of one part keep their order.
  int previous = -1;
  size_t part_end = 0;
  for (int i = 0; i < X509_NAME_entry_count(&name); ++i) {
    const X509_NAME_ENTRY* const entry = X509_NAME_get_entry(&name, i);
    const std::string attribute = describe(entry);
    if (X509_NAME_ENTRY_set(entry) == previous) {
      text.insert(part_end, "+" + attribute);
      part_end += attribute.size() + 1;
    } else {
      text.insert(0, text.empty() ? attribute : attribute + ",");
      part_end = attribute.size();
    }
    previous = X509_NAME_ENTRY_set(entry);
  }
  return text;
}

}  // namespace tls
