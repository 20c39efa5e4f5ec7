// kafka-delegation-tokens: DelegationTokenCommand of Apache Kafka.
#include <array>
#include <cstdio>
#include <filesystem>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cluster/security/delegation_tokens.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/cli/terminal/print.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/shims/kafka/java_date.h"
#include "cmd/shims/tool.h"
#include "wire/api/create_delegation_token.h"
#include "wire/api/describe_delegation_token.h"
#include "wire/api/expire_delegation_token.h"
#include "wire/api/renew_delegation_token.h"
#include "wire/base/base64.h"
#include "wire/base/text.h"

namespace cli::shims {
namespace {

using Token = wire::DescribeDelegationTokenResponse::DescribedDelegationToken;
using Principal = std::pair<std::string, std::string>;

constexpr OptionRow kTokenOptions[] = {
    {"bootstrap-server", Takes::kText, "REQUIRED: The Kafka server to connect to."},
    {"command-config", Takes::kText, "REQUIRED: Property file with configs of the client."},
    {"create", Takes::kNothing, "Create a new delegation token."},
    {"renew", Takes::kNothing, "Renew a delegation token."},
    {"expire", Takes::kNothing, "Expire a delegation token."},
    {"describe", Takes::kNothing, "Describe the tokens of --owner-principal."},
    {"owner-principal", Takes::kOptionalText, "User:name who owns the token, or may renew it."},
    {"renewer-principal", Takes::kOptionalText, "User:name who may renew the new token."},
    {"max-life-time-period", Takes::kLong, "Milliseconds; -1: as long as the broker allows."},
    {"renew-time-period", Takes::kLong, "Milliseconds; -1: as long as the broker allows."},
    {"expiry-time-period", Takes::kLong, "Milliseconds; -1: at once."},
    {"hmac", Takes::kOptionalText, "HMAC of the delegation token."},
    kHelpRow,
    kVersionRow,
};

constexpr std::string_view kTokensAbout =
    "This tool helps to create, renew, expire, or describe delegation tokens.";

wire::Status check_token_options(const ToolOptions& options) {
  if (options.has("create") + options.has("renew") + options.has("expire") +
          options.has("describe") !=
      1) {
    return client::wrong(
        "Command must include exactly one action: --create, --renew, --expire or --describe");
  }
  std::vector<const char*> needed = {"bootstrap-server", "command-config"};
  if (options.has("create")) needed.push_back("max-life-time-period");
  if (options.has("renew")) needed.insert(needed.end(), {"hmac", "renew-time-period"});
  if (options.has("expire")) needed.insert(needed.end(), {"hmac", "expiry-time-period"});
  for (const char* const name : needed) {
    if (auto given = require_option(options, name); !given.ok()) return given;
  }
  for (const wire::Status& status :
       {forbid_with(options, "create", {"hmac", "renew-time-period", "expiry-time-period"}),
        forbid_with(
            options, "renew",
            {"renewer-principal", "max-life-time-period", "expiry-time-period", "owner-principal"}),
        forbid_with(options, "expire",
                    {"max-life-time-period", "renew-time-period", "owner-principal"}),
        forbid_with(options, "describe",
                    {"renew-time-period", "max-life-time-period", "hmac", "expiry-time-period"})}) {
    if (!status.ok()) return status;
  }
  return {};
}

wire::Result<std::vector<Principal>> token_principals(const ToolOptions& options,
                                                      const char* name) {
  std::vector<Principal> principals;
  for (const std::string& text : options.values(name)) {
    if (text.find(':') == std::string::npos) {
      return client::wrong("expected a string in format principalType:principalName but got " +
                           text);
    }
    principals.push_back(cluster::security::split_principal(text));
  }
  return principals;
}

std::string list_of(const std::vector<Principal>& principals) {
  std::vector<std::string> names;
  for (const auto& [type, name] : principals) names.push_back(type + ":" + name);
  return "[" + wire::join(names, ", ") + "]";
}

std::string date_of(wire::TimestampMs time_ms) {
  return JavaDate::create("yyyy-MM-dd'T'HH:mm").value().text(time_ms);
}

// Connects with the first request, as Java's client does.
class TokenClient {
 public:
  TokenClient(std::string bootstrap, PropertyFile configs)
      : bootstrap_(std::move(bootstrap)), configs_(std::move(configs)) {}

  template <typename Response, typename Request>
  wire::Result<Response> call(const Request& request) const {
    std::fflush(stdout);
    const auto client = connect(bootstrap_, configs_, "adminclient-1");
    if (!client.ok()) {
      const wire::Error& error = client.error();
      return wire::Error{error.code, java_class(error.code) + ": " + plain_detail(error)};
    }
    auto response = (*client)->call<Response>(request);
    if (!response.ok() || response->error_code == wire::ErrorCode::kNone) return response;
    return wire::Error{response->error_code, java_class(response->error_code) + ": " +
                                                 java_message(response->error_code)};
  }

 private:
  const std::string bootstrap_;
  const PropertyFile configs_;
};

void print_row(const std::array<std::string, 8>& row) {
  print_output("\n{:<15} {:<30} {:<15} {:<15} {:<25} {:<15} {:<15} {:<15}\n", row[0], row[1],
               row[2], row[3], row[4], row[5], row[6], row[7]);
}

void print_tokens(const std::vector<Token>& tokens) {
  print_row(
      {"TOKENID", "HMAC", "OWNER", "REQUESTER", "RENEWERS", "ISSUEDATE", "EXPIRYDATE", "MAXDATE"});
  for (const Token& token : tokens) {
    std::vector<Principal> renewers;
    for (const auto& renewer : token.renewers)
      renewers.emplace_back(renewer.principal_type, renewer.principal_name);
    print_row({token.token_id, wire::encode_base64(token.hmac.view()),
               token.principal_type + ":" + token.principal_name,
               token.token_requester_principal_type + ":" + token.token_requester_principal_name,
               list_of(renewers), date_of(token.issue_timestamp), date_of(token.expiry_timestamp),
               date_of(token.max_timestamp)});
  }
}

wire::Status create_token(const TokenClient& client, const ToolOptions& options) {
  const auto renewers = token_principals(options, "renewer-principal");
  if (!renewers.ok()) return renewers.error();
  wire::CreateDelegationTokenRequest request;
  request.max_lifetime_ms = options.number("max-life-time-period");
  print_output("Calling create token operation with renewers :{} , max-life-time-period :{}\n",
               list_of(*renewers), request.max_lifetime_ms);
  const auto owners = token_principals(options, "owner-principal");
  if (!owners.ok()) return owners.error();
  if (!owners->empty())
    std::tie(request.owner_principal_type, request.owner_principal_name) = owners->front();
  for (const auto& [type, name] : *renewers) request.renewers.push_back({type, name});
  const auto created = client.call<wire::CreateDelegationTokenResponse>(request);
  if (!created.ok()) return created.error();
  print_output("Created delegation token with tokenId : {}\n", created->token_id);
  Token token;
  token.principal_type = created->principal_type;
  token.principal_name = created->principal_name;
  token.token_requester_principal_type = created->token_requester_principal_type;
  token.token_requester_principal_name = created->token_requester_principal_name;
  token.issue_timestamp = created->issue_timestamp_ms;
  token.expiry_timestamp = created->expiry_timestamp_ms;
  token.max_timestamp = created->max_timestamp_ms;
  token.token_id = created->token_id;
  token.hmac = created->hmac;
  for (const auto& [type, name] : *renewers) token.renewers.push_back({type, name});
  print_tokens({token});
  return {};
}

wire::Result<wire::Bytes> hmac_of(const ToolOptions& options) {
  constexpr std::string_view kLetters =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";
  const std::string text = options.value_or("hmac", "");
  const size_t odd = text.find_first_not_of(kLetters);
  if (odd != std::string::npos)
    return client::wrong(
        fmt::format("Illegal base64 character {:x}", static_cast<uint8_t>(text[odd])));
  auto hmac = wire::decode_base64(text);
  if (!hmac) return client::wrong("Input byte array has wrong 4-byte ending unit");
  return wire::Bytes::adopt(*std::move(hmac));
}

wire::Status renew_token(const TokenClient& client, const ToolOptions& options) {
  wire::RenewDelegationTokenRequest request;
  request.renew_period_ms = options.number("renew-time-period");
  print_output("Calling renew token operation with hmac :{} , renew-time-period :{}\n",
               options.value_or("hmac", "null"), request.renew_period_ms);
  const auto hmac = hmac_of(options);
  if (!hmac.ok()) return hmac.error();
  request.hmac = *hmac;
  const auto renewed = client.call<wire::RenewDelegationTokenResponse>(request);
  if (!renewed.ok()) return renewed.error();
  print_output("Completed renew operation. New expiry date : {}",
               date_of(renewed->expiry_timestamp_ms));
  return {};
}

wire::Status expire_token(const TokenClient& client, const ToolOptions& options) {
  wire::ExpireDelegationTokenRequest request;
  request.expiry_time_period_ms = options.number("expiry-time-period");
  print_output("Calling expire token operation with hmac :{} , expire-time-period :{}\n",
               options.value_or("hmac", "null"), request.expiry_time_period_ms);
  const auto hmac = hmac_of(options);
  if (!hmac.ok()) return hmac.error();
  request.hmac = *hmac;
  const auto expired = client.call<wire::ExpireDelegationTokenResponse>(request);
  if (!expired.ok()) return expired.error();
  print_output("Completed expire operation. New expiry date : {}",
               date_of(expired->expiry_timestamp_ms));
  return {};
}

wire::Status describe_tokens(const TokenClient& client, const ToolOptions& options) {
  const auto owners = token_principals(options, "owner-principal");
  if (!owners.ok()) return owners.error();
  if (owners->empty()) {
    print_output("Calling describe token operation for current user.\n");
  } else {
    print_output("Calling describe token operation for owners: {}\n", list_of(*owners));
  }
  // Without owners the list is empty, not null, and so is the response: Kafka's tool does the same.
  wire::DescribeDelegationTokenRequest request;
  request.owners.emplace();
  for (const auto& [type, name] : *owners) request.owners->push_back({type, name});
  const auto described = client.call<wire::DescribeDelegationTokenResponse>(request);
  if (!described.ok()) return described.error();
  print_output("Total number of tokens : {}", described->tokens.size());
  print_tokens(described->tokens);
  return {};
}

}  // namespace

int kafka_delegation_tokens(const Words& words) {
  const Parsed parsed = parse_tool(kTokenOptions, words, kTokensAbout);
  if (parsed.exit_code) return *parsed.exit_code;
  const ToolOptions& options = parsed.options;
  if (const auto checked = check_token_options(options); !checked.ok())
    return usage(checked.error().detail, kTokenOptions);
  const std::string path = options.value_or("command-config", "");
  if (std::error_code error; !std::filesystem::exists(path, error) && !error) return failed(path);
  auto configs = gather_properties(options, "command-config", "");
  if (!configs.ok()) return failed(configs.error().detail);
  warn_of_unread(*configs, {});
  const TokenClient client(options.value_or("bootstrap-server", ""), *std::move(configs));
  const wire::Status done = options.has("create")   ? create_token(client, options)
                            : options.has("renew")  ? renew_token(client, options)
                            : options.has("expire") ? expire_token(client, options)
                                                    : describe_tokens(client, options);
  return done.ok() ? 0 : failed(done.error().detail);
}

}  // namespace cli::shims
