#include "cmd/platform/security/oauth/token_endpoint.h"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include <fmt/core.h>
#include <nlohmann/json.hpp>
#include <poll.h>

#include "cluster/config/config_text.h"
#include "cmd/platform/http/client.h"
#include "cmd/platform/security/oauth/jwt_assertion.h"
#include "cmd/platform/security/sasl/sasl_client.h"
#include "wire/base/base64.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace security {
namespace {

using cluster::config::invalid_config;
using wire::Base64;

constexpr const char* kUrl = "sasl.oauthbearer.token.endpoint.url";
constexpr const char* kClientId = "sasl.oauthbearer.client.credentials.client.id";
constexpr const char* kClientSecret = "sasl.oauthbearer.client.credentials.client.secret";
constexpr std::string_view kRetrievers[] = {
    "org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever",
    "org.apache.kafka.common.security.oauthbearer.ClientCredentialsJwtRetriever",
    "org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever",
    "org.apache.kafka.common.security.oauthbearer.FileJwtRetriever",
};

struct EndpointSettings {
  http::Request request;
  http::ClientOptions options;
  // If set, each request ends with a new assertion: the body is complete up to its value.
  MakeAssertion assertion;
  wire::DurationMs backoff_ms = 0;
  wire::DurationMs backoff_max_ms = 0;
};

// application/x-www-form-urlencoded
std::string form_encode(std::string_view text) {
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || c == '-' || c == '_' || c == '.' || c == '*') {
      encoded += c;
    } else {
      encoded += c == ' ' ? "+" : fmt::format("%{:02X}", byte);
    }
  }
  return encoded;
}

// Of file:/path, file:///path, file://localhost/path and file:relative.
std::string path_of_file_url(std::string_view url) {
  url.remove_prefix(std::string_view("file:").size());
  if (url.starts_with("//")) url.remove_prefix(std::min(url.find('/', 2), url.size()));
  return std::string(url);
}

std::string string_field(const nlohmann::json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}

std::optional<wire::TimestampMs> time_claim(const nlohmann::json& claims, const char* name) {
  const auto found = claims.find(name);
  if (found == claims.end() || !found->is_number()) return std::nullopt;
  constexpr double kSecondsMax = 1e12;
  return static_cast<wire::TimestampMs>(std::clamp(found->get<double>(), 0.0, kSecondsMax) * 1000);
}

// The fields of RFC 6749, 5.2, or Okta's.  The rest of the body may echo secrets.
std::string describe_refusal(const http::Response& response) {
  std::string text = fmt::format("HTTP status {}", response.status);
  const auto body = nlohmann::json::parse(response.body, nullptr, false);
  for (const char* const name : {"error", "error_description", "errorCode", "errorSummary"}) {
    if (const std::string value = string_field(body, name); !value.empty())
      text += ", " + wire::log::printable(value);
  }
  return text;
}

// NETWORK_EXCEPTION: a retry may succeed.
wire::Result<Credential> request_token(const EndpointSettings& endpoint, int cancelled) {
  http::Request request = endpoint.request;
  if (endpoint.assertion) {
    const auto assertion = endpoint.assertion(system_wall_ms());
    if (!assertion.ok()) return assertion.error();
    request.body += form_encode(*assertion);
  }
  http::ClientOptions options = endpoint.options;
  options.cancelled = cancelled;
  const auto response = http::send(request, options);
  if (!response.ok()) return response.error();
  const int status = response->status;
  if (status == 200 || status == 201) return parse_token_response(response->body);
  const bool is_transient =
      status == 408 || status == 429 || (status >= 500 && status != 501 && status != 505);
  if (is_transient)
    return wire::Error{wire::ErrorCode::kNetworkException, describe_refusal(*response)};
  return login_failure(describe_refusal(*response) +
                       "; check the URL, the client's credentials and the scope");
}

wire::Result<Credential> request_with_retries(const EndpointSettings& endpoint, int cancelled) {
  using Clock = std::chrono::steady_clock;
  const auto deadline = Clock::now() + std::chrono::milliseconds(endpoint.backoff_max_ms);
  for (wire::DurationMs backoff_ms = std::max<wire::DurationMs>(endpoint.backoff_ms, 1);;
       backoff_ms *= 2) {
    auto token = request_token(endpoint, cancelled);
    if (token.ok()) return token;
    const wire::DurationMs left_ms =
        std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now()).count();
    pollfd cancellation{.fd = cancelled, .events = POLLIN, .revents = 0};
    if (token.error().code != wire::ErrorCode::kNetworkException || left_ms <= 0 ||
        ::poll(&cancellation, 1, static_cast<int>(std::min(backoff_ms, left_ms))) != 0) {
      return login_failure(fmt::format("no OAuth token from {} ({}): {}",
                                       endpoint.request.url.authority(), kUrl,
                                       token.error().detail));
    }
  }
}

// A property wins over the deprecated JAAS option.
std::optional<std::string> property_or_option(const LoginProperties& properties,
                                              const char* property, const LoginModule& module,
                                              std::string_view option) {
  const auto value = properties.text(property);
  return value ? value : option_text(module, option);
}

wire::Status read_grant(bool is_jwt_bearer, const LoginModule& module, LoginProperties& properties,
                        EndpointSettings& endpoint) {
  const auto scope = property_or_option(properties, "sasl.oauthbearer.scope", module, "scope");
  const auto id = property_or_option(properties, kClientId, module, "clientId");
  std::string& body = endpoint.request.body;
  body = "grant_type=" + form_encode(is_jwt_bearer ? "urn:ietf:params:oauth:grant-type:jwt-bearer"
                                                   : "client_credentials");
  if (is_jwt_bearer || has_client_assertion(properties)) {
    auto assertion = read_assertion(properties);
    if (!assertion.ok()) return assertion.error();
    endpoint.assertion = *std::move(assertion);
    if (scope) body += "&scope=" + form_encode(*scope);
    if (is_jwt_bearer) {
      body += "&assertion=";
      return {};
    }
    if (id) body += "&client_id=" + form_encode(*id);
    body += "&client_assertion_type=" +
            form_encode("urn:ietf:params:oauth:client-assertion-type:jwt-bearer") +
            "&client_assertion=";
    return {};
  }
  const auto secret = property_or_option(properties, kClientSecret, module, "clientSecret");
  if (!id || !secret) {
    return invalid_config(fmt::format("{} needs {}, or the JAAS option {}", kUrl,
                                      id ? kClientSecret : kClientId,
                                      id ? "clientSecret" : "clientId"));
  }
  // As in Kafka, this property decides about the scope, too.
  const bool encodes = properties.flag("sasl.oauthbearer.header.urlencode");
  const auto encode = [&](const std::string& text) { return encodes ? form_encode(text) : text; };
  endpoint.request.headers.emplace_back(
      "Authorization", "Basic " + wire::encode_base64(encode(*id) + ":" + encode(*secret)));
  if (scope) body += "&scope=" + encode(*scope);
  return {};
}

wire::Status read_transport(const LoginModule& module, LoginProperties& properties,
                            const tls::TlsContext::ReadFile& read_file,
                            EndpointSettings& endpoint) {
  // Java waits for ever if a timeout is not set, or is 0.
  const auto timeout = [&](const char* name) {
    const wire::DurationMs timeout_ms = properties.integer(name, 0, 0, INT32_MAX);
    return timeout_ms > 0 ? timeout_ms : 10'000;
  };
  endpoint.options.connect_timeout_ms = timeout("sasl.login.connect.timeout.ms");
  endpoint.options.timeout_ms =
      endpoint.options.connect_timeout_ms + timeout("sasl.login.read.timeout.ms");
  endpoint.backoff_ms = properties.integer("sasl.login.retry.backoff.ms", 100, 0, INT32_MAX);
  endpoint.backoff_max_ms =
      properties.integer("sasl.login.retry.backoff.max.ms", 10'000, 0, INT32_MAX);
  if (!endpoint.request.url.has_tls) return {};
  // The stores for the provider are options of the login module.  Those for the brokers do not apply.
  tls::TlsSettings settings = tls::read_tls_settings([&](const std::string& name) {
    const std::string* const value = module.option(name);
    return value == nullptr ? std::nullopt : std::optional(*value);
  });
  settings.checks_host = true;  // Java's HTTPS client always does
  auto context = tls::TlsContext::for_client(settings, read_file);
  if (!context.ok()) {
    return invalid_config(
        fmt::format("{}: the options of the login module: {}", kUrl, context.error().detail));
  }
  endpoint.options.tls = *std::move(context);
  return {};
}

wire::Result<RetrieveToken> read_token_file(const std::string& path) {
  if (const auto readable = read_credential_file(kUrl, path); !readable.ok())
    return readable.error();
  return RetrieveToken([path](int /*cancelled*/) -> wire::Result<Credential> {
    const auto text = read_credential_file(kUrl, path);
    if (!text.ok()) return text.error();
    auto token = parse_access_token(*text);
    if (token.ok()) return token;
    return login_failure(fmt::format("{}: {}: {}", kUrl, path, token.error().detail));
  });
}

}  // namespace

wire::Result<Credential> parse_access_token(std::string_view jwt) {
  jwt = trim_blanks(jwt);
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("-._~+/=").find(static_cast<char>(c)) != std::string_view::npos;
  };
  if (std::count(jwt.begin(), jwt.end(), '.') != 2 ||
      !std::all_of(jwt.begin(), jwt.end(), is_allowed)) {
    return login_failure("the access token is no JWT");
  }
  const size_t begin = jwt.find('.') + 1;
  const auto payload = wire::decode_base64(jwt.substr(begin, jwt.rfind('.') - begin), Base64::kUrl);
  const auto claims = nlohmann::json::parse(payload.value_or(""), nullptr, false);
  if (!claims.is_object())
    return login_failure("the payload of the access token is no JSON object");
  const auto expires_ms = time_claim(claims, "exp");
  if (!expires_ms) return login_failure("the access token has no expiration time (claim exp)");
  return Credential{.secret = std::string(jwt),
                    .issued_ms = time_claim(claims, "iat").value_or(*expires_ms),
                    .expires_ms = *expires_ms};
}

wire::Result<Credential> parse_token_response(std::string_view body) {
  const auto document = nlohmann::json::parse(body, nullptr, false);
  for (const char* const name : {"access_token", "id_token"}) {
    const std::string token = string_field(document, name);
    if (!trim_blanks(token).empty()) return parse_access_token(token);
  }
  return login_failure("the response is no JSON object with an access_token");
}

wire::Result<RetrieveToken> read_token_endpoint(const LoginModule& module,
                                                LoginProperties& properties,
                                                const tls::TlsContext::ReadFile& read_file) {
  const auto retriever = properties.java_class("sasl.oauthbearer.jwt.retriever.class", kRetrievers);
  const auto url = properties.text(kUrl);
  if (!url) return invalid_config(fmt::format("OAuthBearerLoginCallbackHandler needs {}", kUrl));
  const bool is_file = wire::to_lower(*url).starts_with("file:");
  if (!retriever.empty() && !retriever.ends_with(".DefaultJwtRetriever") &&
      retriever.ends_with(".FileJwtRetriever") != is_file) {
    return invalid_config(fmt::format("sasl.oauthbearer.jwt.retriever.class={} needs {} in {}",
                                      retriever, is_file ? "an HTTP URL" : "a file: URL", kUrl));
  }
  if (is_file) return read_token_file(path_of_file_url(*url));
  const auto parsed = http::parse_url(*url);
  if (!parsed) {
    // Not quoted: a URL may contain a password.
    return invalid_config(fmt::format(
        "{} must begin with https://, http:// or file:, and have neither blanks nor a user name",
        kUrl));
  }
  EndpointSettings endpoint;
  endpoint.request.method = "POST";
  endpoint.request.url = *parsed;
  endpoint.request.headers = {{"Accept", "application/json"},
                              {"Cache-Control", "no-cache"},
                              {"Content-Type", "application/x-www-form-urlencoded"}};
  const bool is_jwt_bearer = retriever.ends_with(".JwtBearerJwtRetriever");
  if (auto read = read_grant(is_jwt_bearer, module, properties, endpoint); !read.ok())
    return read.error();
  if (auto read = read_transport(module, properties, read_file, endpoint); !read.ok())
    return read.error();
  return RetrieveToken([endpoint = std::move(endpoint)](int cancelled) {
    return request_with_retries(endpoint, cancelled);
  });
}

}  // namespace security
