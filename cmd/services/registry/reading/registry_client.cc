#include "cmd/services/registry/reading/registry_client.h"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <memory>

#include <fmt/core.h>

#include "cmd/platform/http/client_pool.h"
#include "cmd/platform/os/text_file.h"
#include "cmd/services/registry/reading/registry_urls.h"
#include "cmd/services/registry/reading/retries.h"
#include "cmd/services/registry/state/imports.h"
#include "wire/base/base64.h"
#include "wire/base/percent_encoding.h"
#include "wire/base/text.h"

namespace registry {
namespace {

using wire::ErrorCode;

constexpr size_t kResponseBytesMax = size_t{32} << 20;

struct RegistryServer {
  std::string shown;  // without the login
  http::Url url;
  std::string login;
};

wire::Result<std::vector<RegistryServer>> servers_at(const RegistryClient::Address& address) {
  std::vector<RegistryServer> servers;
  for (const std::string& each : split_urls(address.url)) {
    std::string text(wire::trim(each));
    std::string login = take_login(text);
    auto url = http::parse_url(text);
    if (!url) {
      return schema::invalid(fmt::format(
          "the URL of a schema registry is http://HOST:PORT or https://HOST:PORT, not \"{}\"",
          text));
    }
    url->target.erase(url->target.find_last_not_of('/') + 1);
    const bool inherits = !servers.empty() && servers.back().url.has_tls == url->has_tls;
    if (login.empty()) login = inherits ? servers.back().login : address.login;
    servers.push_back({std::move(text), *std::move(url), std::move(login)});
  }
  return servers;
}

// Sends requests to the server that has responded last, and to the others if that one fails.
class Failover {
 public:
  Failover(std::vector<RegistryServer> servers, http::ClientOptions options,
           std::string bearer_token)
      : servers_(std::move(servers)),
        connections_(std::move(options)),
        bearer_token_(std::move(bearer_token)) {}

  wire::Result<http::Response> send(const RegistryClient::Request& request) {
    if (request.method != "DELETE" || servers_.size() == 1) return send_to_any(request);
    // A deletion is sent once: if only its response was lost, "latest" is another version by now.
    if (auto probed = send_to_any({.target = "/schemas/types"}); !probed) return probed;
    return send_to(servers_[current_], request);
  }

 private:
  wire::Result<http::Response> send_to_any(const RegistryClient::Request& request) {
    std::vector<std::string> failures;
    std::optional<http::Response> server_error;
    for (size_t first = current_, tried = 0; tried < servers_.size(); ++tried) {
      const size_t at = (first + tried) % servers_.size();
      auto response = send_to(servers_[at], request);
      if (!response) {
        failures.push_back(response.error().detail);
        continue;
      }
      current_ = at;
      if (response->status < 500) return response;
      server_error = *std::move(response);
    }
    if (server_error) return *std::move(server_error);
    return wire::Error{ErrorCode::kNetworkException, wire::join(failures, "; ")};
  }

  wire::Result<http::Response> send_to(const RegistryServer& server,
                                       const RegistryClient::Request& request) {
    http::Request sent{.method = request.method, .url = server.url, .body = request.body};
    sent.url.target += request.target;
    if (!server.login.empty()) {
      sent.headers.emplace_back("Authorization", "Basic " + wire::encode_base64(server.login));
    } else if (!bearer_token_.empty()) {
      sent.headers.emplace_back("Authorization", "Bearer " + bearer_token_);
    }
    if (!request.body.empty()) sent.headers.emplace_back("Content-Type", "application/json");
    // On a kept connection a request may arrive twice, which only a deletion minds.
    auto response = request.method == "DELETE" ? http::send(sent, connections_.options())
                                               : connections_.send(sent);
    if (response) return response;
    const std::string& why = response.error().detail;
    // The TLS layer names the settings of a connection to brokers.
    const bool names_setting = why.find("ssl.") != std::string::npos;
    return wire::Error{
        ErrorCode::kNetworkException,
        fmt::format("the schema registry at {}: {}{}", server.shown, why,
                    names_setting ? ". The registry's settings begin with schema.registry.ssl., "
                                    "and $ODRADEK_CA names an authority for any command"
                                  : "")};
  }

  const std::vector<RegistryServer> servers_;
  http::ConnectionPool connections_;
  const std::string bearer_token_;
  std::atomic<size_t> current_ = 0;
};

// Tells the user of a command how to get a registry if nothing listens at the address.
RegistryClient::Send with_advice(RegistryClient::Send send) {
  return [send = std::move(send)](
             const RegistryClient::Request& request) -> wire::Result<http::Response> {
    auto response = send(request);
    if (response || !response.error().detail.ends_with(std::strerror(ECONNREFUSED)))
      return response;
    return wire::Error{
        response.error().code,
        response.error().detail +
            ". No registry runs there. A broker's own registry is off until you start it with "
            "`odradek dev --schema-registry`, or set odradek.schema.registry.listener"};
  };
}

}  // namespace

wire::Result<RegistryClient> RegistryClient::at(const Address& address) {
  auto servers = servers_at(address);
  if (!servers) return servers.error();
  http::ClientOptions options{
      .tls = address.tls, .timeout_ms = address.timeout_ms, .body_bytes_max = kResponseBytesMax};
  if (options.tls == nullptr &&
      std::ranges::any_of(*servers, &http::Url::has_tls, &RegistryServer::url)) {
    tls::TlsSettings settings;
    if (!address.ca_file.empty()) settings.trust_store = {address.ca_file, "PEM", std::nullopt, ""};
    if (!address.certificate_file.empty())
      settings.key_store = {address.certificate_file, "PEM", std::nullopt, ""};
    settings.key_location = address.key_file;
    auto context = tls::TlsContext::for_client(settings, os::read_bytes);
    if (!context) return context.error();
    options.tls = *std::move(context);
  }
  const auto failover =
      std::make_shared<Failover>(*std::move(servers), std::move(options), address.bearer_token);
  Send send = [failover](const Request& request) { return failover->send(request); };
  if (address.caller != nullptr) send = with_advice(with_retries(std::move(send), *address.caller));
  return RegistryClient(std::move(send));
}

wire::Result<wire::Json> RegistryClient::call(const Request& request) const {
  const auto response = send_(request);
  if (!response) return response.error();
  auto json = wire::Json::parse(response->body);
  const int status = response->status;
  if (status == 200 && json) return json;
  if (!json || !(*json)["message"].is_string()) {
    // A proxy that guards the registry refuses in its own words.
    return wire::Error{
        status == 403 || status == 405 ? ErrorCode::kPolicyViolation : ErrorCode::kNetworkException,
        fmt::format("the response has the HTTP status {}, and {}", status,
                    json ? "no message" : json.error().detail)};
  }
  // A client without a login fails at each record, as if the registry were away.
  const bool is_away = status >= 500 || status == 401 || status == 408 || status == 429;
  const ErrorCode code = status == 404 ? ErrorCode::kResourceNotFound
                         : is_away     ? ErrorCode::kNetworkException
                                       : ErrorCode::kPolicyViolation;
  return wire::Error{code, (*json)["message"].text()};
}

wire::Result<schema::SchemaPtr> RegistryClient::parse(const wire::Json& object) const {
  const auto content = Content::read(object);
  if (!content) return schema::invalid(content.error().message);
  ErrorCode code = ErrorCode::kInvalidRequest;
  const auto find = [&](const Subject& subject, int32_t version) -> Result<ContentPtr> {
    const auto json = call({.target = fmt::format("{}/versions/{}?deleted=true",
                                                  subject_path(subject.text()), version)});
    if (!json) {
      code = json.error().code;
      return Refusal{Code::kInvalidSchema, "a reference: " + json.error().detail};
    }
    auto found = Content::read(*json);
    if (!found) return found.error();
    return ContentPtr(std::make_shared<const Content>(std::move(*found)));
  };
  auto parsed = parse_content(*content, Subject::parse(object["subject"].text()).context,
                              schema::Origin::kStored, find);
  if (!parsed) return wire::Error{code, parsed.error().message};
  return std::move(*parsed);
}

wire::Result<wire::Json> RegistryClient::remove(std::string_view subject, std::string_view version,
                                                Deletion deletion) const {
  const auto path_of = [subject](std::string_view number) {
    return subject_path(subject) +
           (number.empty() ? "" : "/versions/" + wire::percent_encoded(number));
  };
  auto deleted = call({"DELETE", path_of(version)});
  // It may be soft-deleted already.
  if (deletion == Deletion::kSoft ||
      (!deleted && deleted.error().code != ErrorCode::kResourceNotFound))
    return deleted;
  if (deleted && deleted->is_number()) version = deleted->text();  // "latest" is another one by now
  return call({"DELETE", path_of(version) + "?permanent=true"});
}

std::string subject_path(std::string_view subject) {
  return "/subjects/" + wire::percent_encoded(subject);
}

}  // namespace registry
