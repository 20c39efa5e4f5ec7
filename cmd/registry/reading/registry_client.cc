#include "cmd/registry/reading/registry_client.h"

#include <fmt/core.h>

#include "cmd/os/text_file.h"
#include "cmd/registry/state/imports.h"
#include "wire/base/base64.h"
#include "wire/base/percent_encoding.h"

namespace registry {
namespace {

using wire::ErrorCode;

constexpr size_t kResponseBytesMax = size_t{32} << 20;

// Removes USER:PASSWORD@ from the URL, and returns the value of an Authorization header.
std::string take_login(std::string& url) {
  const size_t scheme = url.find("://");
  const size_t begin = scheme == std::string::npos ? 0 : scheme + 3;
  const size_t end = url.rfind('@');
  if (end == std::string::npos || end < begin) return {};
  const std::string login = wire::percent_decoded(url.substr(begin, end - begin));
  url.erase(begin, end + 1 - begin);
  return "Basic " + wire::encode_base64(login);
}

}  // namespace

wire::Result<RegistryClient> RegistryClient::at(const Address& address) {
  std::string text = address.url;
  const std::string login = take_login(text);
  auto url = http::parse_url(text);
  if (!url) {
    return schema::invalid(fmt::format(
        "the URL of a schema registry is http://HOST:PORT or https://HOST:PORT, not \"{}\"", text));
  }
  url->target.erase(url->target.find_last_not_of('/') + 1);
  http::ClientOptions options{.timeout_ms = address.timeout_ms,
                              .body_bytes_max = kResponseBytesMax};
  if (url->has_tls) {
    tls::TlsSettings settings;
    if (!address.ca_file.empty()) settings.trust_store = {address.ca_file, "PEM", std::nullopt, ""};
    auto context = tls::TlsContext::for_client(settings, os::read_bytes);
    if (!context) return context.error();
    options.tls = *std::move(context);
  }
  return RegistryClient([base = *url, text, login, options](const Request& request) {
    http::Request sent{.method = request.method, .url = base, .body = request.body};
    sent.url.target += request.target;
    if (!login.empty()) sent.headers.emplace_back("Authorization", login);
    if (!request.body.empty()) sent.headers.emplace_back("Content-Type", "application/json");
    auto response = http::send(sent, options);
    if (response) return response;
    return wire::Result<http::Response>(
        wire::Error{ErrorCode::kNetworkException,
                    fmt::format("the schema registry at {}: {}", text, response.error().detail)});
  });
}

wire::Result<schema::Json> RegistryClient::call(const Request& request) const {
  const auto response = send_(request);
  if (!response) return response.error();
  auto json = schema::Json::parse(response->body);
  const int status = response->status;
  if (status == 200 && json) return json;
  if (!json || !(*json)["message"].is_string()) {
    return wire::Error{ErrorCode::kNetworkException,
                       fmt::format("the response has the HTTP status {}, and {}", status,
                                   json ? "no message" : json.error().detail)};
  }
  // A client without a login fails at each record, as if the registry were away.
  const ErrorCode code = status == 404                    ? ErrorCode::kResourceNotFound
                         : status >= 500 || status == 401 ? ErrorCode::kNetworkException
                                                          : ErrorCode::kPolicyViolation;
  return wire::Error{code, (*json)["message"].text()};
}

wire::Result<schema::SchemaPtr> RegistryClient::parse(const schema::Json& object) const {
  const auto content = Content::read(object);
  if (!content) return schema::invalid(content.refusal().message);
  ErrorCode code = ErrorCode::kInvalidRequest;
  const auto find = [&](const Subject& subject, int32_t version) -> Outcome<ContentPtr> {
    const auto json = call({.target = fmt::format("{}/versions/{}?deleted=true",
                                                  subject_path(subject.text()), version)});
    if (!json) {
      code = json.error().code;
      return Refusal{Code::kInvalidSchema, "a reference: " + json.error().detail};
    }
    auto found = Content::read(*json);
    if (!found) return found.refusal();
    return ContentPtr(std::make_shared<const Content>(std::move(*found)));
  };
  auto parsed = parse_content(*content, Subject::parse(object["subject"].text()).context,
                              schema::Origin::kStored, find);
  if (!parsed) return wire::Error{code, parsed.refusal().message};
  return std::move(*parsed);
}

std::string subject_path(std::string_view subject) {
  return "/subjects/" + wire::percent_encoded(subject);
}

}  // namespace registry
