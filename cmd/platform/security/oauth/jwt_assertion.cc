#include "cmd/platform/security/oauth/jwt_assertion.h"

#include <cstring>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/core.h>
#include <nlohmann/json.hpp>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/pem.h>

#include "cluster/config/config_text.h"
#include "cmd/platform/os/system_random.h"
#include "cmd/platform/tls/openssl_pointers.h"
#include "wire/base/base64.h"
#include "wire/base/text.h"
#include "wire/base/uuid.h"

namespace security {
namespace {

using cluster::config::invalid_config;
using wire::Base64;
using wire::encode_base64;

constexpr const char* kFile = "sasl.oauthbearer.assertion.file";
constexpr const char* kKeyFile = "sasl.oauthbearer.assertion.private.key.file";
constexpr const char* kPassphrase = "sasl.oauthbearer.assertion.private.key.passphrase";
constexpr const char* kTemplateFile = "sasl.oauthbearer.assertion.template.file";
constexpr const char* kAlgorithm = "sasl.oauthbearer.assertion.algorithm";
constexpr const char* kIssuer = "sasl.oauthbearer.assertion.claim.iss";

struct Settings {
  bool is_ecdsa = false;  // ES256, or else RS256
  std::string key_file;
  std::string passphrase;
  std::optional<std::string> template_file;
  std::map<std::string, std::string> claims;
  int64_t exp_seconds = 0;
  int64_t nbf_seconds = 0;
  bool includes_jti = false;
};

// Without a callback OpenSSL would ask at the terminal.
int copy_passphrase(char* into, int size, int /*writing*/, void* passphrase) {
  const auto& text = *static_cast<const std::string*>(passphrase);
  if (text.empty() || text.size() > static_cast<size_t>(size)) return -1;
  text.copy(into, text.size());
  return static_cast<int>(text.size());
}

// Java also takes PKCS #8 in Base64 without the lines of PEM around it, and in lines of any length.
tls::Openssl<EVP_PKEY> parse_key(const std::string& text, std::string passphrase) {
  const auto reader_of = [](const std::string& bytes) {
    return tls::Openssl<BIO>(BIO_new_mem_buf(bytes.data(), static_cast<int>(bytes.size())));
  };
  tls::Openssl<EVP_PKEY> key(
      PEM_read_bio_PrivateKey(reader_of(text).get(), nullptr, copy_passphrase, &passphrase));
  if (key != nullptr) return key;
  constexpr std::string_view kEndOfHeader = "PRIVATE KEY-----";
  const size_t header = text.find(kEndOfHeader);
  std::string base64 = text.substr(header == std::string::npos ? 0 : header + kEndOfHeader.size());
  base64 = base64.substr(0, base64.find('-'));
  std::erase_if(base64, [](char c) { return c == '\n' || c == '\r' || c == ' '; });
  const std::string der = wire::decode_base64(base64).value_or("");
  key.reset(passphrase.empty() ? d2i_PrivateKey_bio(reader_of(der).get(), nullptr)
                               : d2i_PKCS8PrivateKey_bio(reader_of(der).get(), nullptr,
                                                         copy_passphrase, &passphrase));
  return key;
}

wire::Result<tls::Openssl<EVP_PKEY>> read_key(const Settings& settings) {
  const auto text = read_credential_file(kKeyFile, settings.key_file);
  if (!text.ok()) return text.error();
  tls::Openssl<EVP_PKEY> key = parse_key(*text, settings.passphrase);
  ERR_clear_error();
  if (key == nullptr) {
    return invalid_config(fmt::format("{}: {} has no private key in PEM, or {} is wrong", kKeyFile,
                                      settings.key_file, kPassphrase));
  }
  const bool fits = settings.is_ecdsa ? EVP_PKEY_get_base_id(key.get()) == EVP_PKEY_EC &&
                                            EVP_PKEY_get_bits(key.get()) == 256
                                      : EVP_PKEY_get_base_id(key.get()) == EVP_PKEY_RSA;
  if (fits) return key;
  return invalid_config(fmt::format(
      "{}={}, but {} has another type of key", kAlgorithm,
      settings.is_ecdsa ? "ES256 needs a P-256 key" : "RS256 needs an RSA key", settings.key_file));
}

// JWS has the two numbers of an ECDSA signature side by side (RFC 7518, 3.4), OpenSSL has them in DER.
std::optional<std::string> concatenate_ecdsa(const std::string& der) {
  constexpr int kNumberBytes = 32;
  const auto* cursor = reinterpret_cast<const unsigned char*>(der.data());
  const std::unique_ptr<ECDSA_SIG, decltype(&ECDSA_SIG_free)> numbers(
      d2i_ECDSA_SIG(nullptr, &cursor, static_cast<long>(der.size())), ECDSA_SIG_free);
  std::string signature(size_t{2} * kNumberBytes, '\0');
  auto* const into = reinterpret_cast<unsigned char*>(signature.data());
  if (numbers == nullptr || BN_bn2binpad(ECDSA_SIG_get0_r(numbers.get()), into, kNumberBytes) < 0 ||
      BN_bn2binpad(ECDSA_SIG_get0_s(numbers.get()), into + kNumberBytes, kNumberBytes) < 0) {
    return std::nullopt;
  }
  return signature;
}

std::optional<std::string> sign(EVP_PKEY* key, bool is_ecdsa, std::string_view text) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(),
                                                                        EVP_MD_CTX_free);
  auto size = static_cast<size_t>(EVP_PKEY_get_size(key));
  std::string signature(size, '\0');
  if (context == nullptr ||
      EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key) != 1 ||
      EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(signature.data()), &size,
                     reinterpret_cast<const unsigned char*>(text.data()), text.size()) != 1) {
    return std::nullopt;
  }
  signature.resize(size);
  return is_ecdsa ? concatenate_ecdsa(signature) : signature;
}

wire::Status apply_template(const std::string& path, nlohmann::json& header,
                            nlohmann::json& payload) {
  const auto text = read_credential_file(kTemplateFile, path);
  if (!text.ok()) return text.error();
  const auto document = nlohmann::json::parse(*text, nullptr, false);
  for (const auto& [name, part] : {std::pair("header", &header), std::pair("payload", &payload)}) {
    const auto found = document.find(name);
    if (!document.is_object() || (found != document.end() && !found->is_object())) {
      return invalid_config(
          fmt::format("{}: {} must be a JSON object with the objects \"header\" and \"payload\"",
                      kTemplateFile, path));
    }
    if (found != document.end()) part->update(*found);
  }
  return {};
}

std::string encode_part(const nlohmann::json& part) {
  return encode_base64(part.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace),
                       Base64::kUrl);
}

// As in Kafka, the template overrides the properties' claims, and the computed claims override both.
wire::Result<std::string> make_signed(const Settings& settings, wire::TimestampMs now_ms) {
  const auto key = read_key(settings);
  if (!key.ok()) return key.error();
  nlohmann::json header = nlohmann::json::object();
  nlohmann::json payload = settings.claims;
  if (settings.template_file) {
    if (auto applied = apply_template(*settings.template_file, header, payload); !applied.ok())
      return applied.error();
  }
  header["alg"] = settings.is_ecdsa ? "ES256" : "RS256";
  header["typ"] = "JWT";
  const int64_t now = now_ms / 1000;
  payload["iat"] = now;
  payload["exp"] = now + settings.exp_seconds;
  payload["nbf"] = now - settings.nbf_seconds;
  if (settings.includes_jti) {
    os::SystemRandom random;
    payload["jti"] = wire::Uuid::random(random).to_string();
  }
  const std::string text = encode_part(header) + "." + encode_part(payload);
  const auto signature = sign(key->get(), settings.is_ecdsa, text);
  if (!signature) {
    return invalid_config(
        fmt::format("{}: {} cannot sign: {}", kKeyFile, settings.key_file, tls::openssl_error()));
  }
  return text + "." + encode_base64(*signature, Base64::kUrl);
}

wire::Result<MakeAssertion> read_source(LoginProperties& properties) {
  if (const auto path = properties.text(kFile)) {
    return MakeAssertion([path](wire::TimestampMs /*now_ms*/) -> wire::Result<std::string> {
      const auto text = read_credential_file(kFile, *path);
      if (!text.ok()) return text.error();
      if (!trim_blanks(*text).empty()) return std::string(trim_blanks(*text));
      return invalid_config(fmt::format("{}: {} is empty", kFile, *path));
    });
  }
  Settings settings;
  const std::string algorithm = properties.text(kAlgorithm).value_or("RS256");
  settings.is_ecdsa = wire::to_lower(algorithm) == "es256";
  if (!settings.is_ecdsa && wire::to_lower(algorithm) != "rs256")
    return invalid_config(fmt::format("{}={}: it must be RS256 or ES256", kAlgorithm, algorithm));
  settings.key_file = properties.text(kKeyFile).value_or("");
  if (settings.key_file.empty())
    return invalid_config(fmt::format("an OAuth assertion needs {} or {}", kKeyFile, kFile));
  settings.passphrase = properties.text(kPassphrase).value_or("");
  settings.template_file = properties.text(kTemplateFile);
  for (const auto& [claim, property] :
       {std::pair("iss", kIssuer), std::pair("aud", "sasl.oauthbearer.assertion.claim.aud"),
        std::pair("sub", "sasl.oauthbearer.assertion.claim.sub")}) {
    if (auto value = properties.text(property)) settings.claims[claim] = *std::move(value);
  }
  settings.exp_seconds =
      properties.integer("sasl.oauthbearer.assertion.claim.exp.seconds", 300, 0, 86'400);
  settings.nbf_seconds =
      properties.integer("sasl.oauthbearer.assertion.claim.nbf.seconds", 60, 0, 3'600);
  settings.includes_jti = properties.flag("sasl.oauthbearer.assertion.claim.jti.include");
  return MakeAssertion([settings = std::move(settings)](wire::TimestampMs now_ms) {
    return make_signed(settings, now_ms);
  });
}

}  // namespace

bool has_client_assertion(const LoginProperties& properties) {
  return properties.text(kFile) || properties.text(kIssuer);
}

wire::Result<MakeAssertion> read_assertion(LoginProperties& properties) {
  auto make = read_source(properties);
  if (!make.ok()) return make;
  if (const auto checked = (*make)(0); !checked.ok()) return checked.error();
  return make;
}

}  // namespace security
