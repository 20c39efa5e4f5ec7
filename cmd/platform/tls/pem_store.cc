// PEM with any white space between its parts, as Kafka reads it: a value in a properties file or in a
// variable often has no line ends, and OpenSSL's reader needs them.
#include <algorithm>
#include <utility>

#include <fmt/core.h>
#include <openssl/pem.h>

#include "cmd/platform/tls/key_store_forms.h"
#include "wire/base/base64.h"

namespace tls {
namespace {

constexpr std::string_view kSpace = " \t\r\n\f\v";

struct Block {
  std::string label;  // without spaces: "PRIVATEKEY"
  std::string_view headers;
  std::string_view data;
};

std::string without_spaces(std::string_view text) {
  std::string letters(text);
  std::erase_if(letters, [](char c) { return kSpace.find(c) != std::string_view::npos; });
  return letters;
}

// Headers end with their line, or with their last value if all is one line.
size_t size_of_headers(std::string_view body) {
  const size_t colon = body.rfind(':');
  if (colon == std::string_view::npos) return 0;
  const size_t line_end = body.find_first_of("\r\n", colon);
  if (body.find_first_not_of(kSpace, line_end) != std::string_view::npos) return line_end;
  return std::min(body.find_first_of(kSpace, body.find_first_not_of(kSpace, colon + 1)),
                  body.size());
}

// Takes the next block off the text.  One without an end has no data.
std::optional<Block> take_block(std::string_view& text) {
  constexpr std::string_view kBegin = "-BEGIN";
  const size_t begin = text.find(kBegin);
  if (begin == std::string_view::npos) return std::nullopt;
  text.remove_prefix(begin + kBegin.size());
  const size_t label_end = std::min(text.find('-'), text.size());
  Block block{without_spaces(text.substr(0, label_end)), {}, {}};
  text.remove_prefix(std::min(text.find_first_not_of('-', label_end), text.size()));
  const size_t end = text.find("-END");
  if (end == std::string_view::npos) {
    text = {};
    return block;
  }
  std::string_view body = text.substr(0, end);
  text.remove_prefix(end);
  while (body.ends_with('-')) body.remove_suffix(1);
  block.headers = body.substr(0, size_of_headers(body));
  block.data = body.substr(block.headers.size());
  return block;
}

int give_password(char* into, int size, int /*writing*/, void* password) {
  const auto& text = *static_cast<const std::string*>(password);
  if (text.size() > static_cast<size_t>(size)) return -1;
  std::copy(text.begin(), text.end(), into);
  return static_cast<int>(text.size());
}

// OpenSSL's encryption from before PKCS8.  `parameters` are those of DEK-Info: "AES-256-CBC,<IV>".
wire::Result<Openssl<EVP_PKEY>> decrypt_traditional(std::string der, const std::string& parameters,
                                                    std::string password) {
  std::string headers = fmt::format("Proc-Type: 4,ENCRYPTED\nDEK-Info: {}\n", parameters);
  EVP_CIPHER_INFO info{};
  if (PEM_get_EVP_CIPHER_INFO(headers.data(), &info) != 1 || info.cipher == nullptr)
    return bad_store("the header DEK-Info of its private key is wrong: " + openssl_error());
  const char* const name = EVP_CIPHER_get0_name(info.cipher);
  EVP_CIPHER* const fetched = EVP_CIPHER_fetch(nullptr, name, nullptr);
  if (fetched == nullptr) return weak_encryption(name);
  EVP_CIPHER_free(fetched);
  auto size = static_cast<long>(der.size());
  if (PEM_do_header(&info, reinterpret_cast<unsigned char*>(der.data()), &size, give_password,
                    &password) != 1) {
    return wrong_key_password();
  }
  auto key = decode_key(std::string_view(der).substr(0, static_cast<size_t>(size)), "");
  OPENSSL_cleanse(der.data(), der.size());
  if (!key.ok()) return wrong_key_password();
  return key;
}

StoredKey key_of(const Block& block, std::string der, size_t number) {
  constexpr std::string_view kEncryption = "DEK-Info:";
  std::string parameters;
  if (const size_t at = block.headers.find(kEncryption); at != std::string_view::npos)
    parameters = without_spaces(block.headers.substr(at + kEncryption.size()));
  const auto open = [der = std::move(der), parameters](const std::string& password) {
    return parameters.empty() ? decode_key(der, password)
                              : decrypt_traditional(der, parameters, password);
  };
  return {std::to_string(number), open, {}};
}

}  // namespace

wire::Result<StoreContent> read_pem(std::string_view text) {
  StoreContent content;
  while (const std::optional<Block> block = take_block(text)) {
    const bool is_key = block->label.ends_with("PRIVATEKEY");
    const bool is_commented_out = block->data.find('#') != std::string_view::npos;
    if (is_commented_out || (!is_key && !block->label.ends_with("CERTIFICATE"))) continue;
    std::string der = wire::decode_base64(without_spaces(block->data)).value_or("");
    if (is_key) {
      content.keys.push_back(key_of(*block, std::move(der), content.keys.size() + 1));
      continue;
    }
    const unsigned char* at = bytes_of(der);
    content.trusted.emplace_back(d2i_X509(nullptr, &at, static_cast<long>(der.size())));
    if (content.trusted.back() == nullptr)
      return bad_store(fmt::format("its certificate {} is damaged", content.trusted.size()));
  }
  return content;
}

}  // namespace tls
