// A client of any schema registry that has Confluent's API.  It blocks.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "cmd/http/client.h"
#include "cmd/registry/state/content.h"
#include "cmd/registry/state/subject.h"

namespace registry {

class RegistryClient {
 public:
  struct Request {
    std::string method = "GET";
    std::string target;  // the path with the query
    std::string body = {};
  };
  using Send = std::function<wire::Result<http::Response>(const Request&)>;

  explicit RegistryClient(Send send) : send_(std::move(send)) {}

  struct Address {
    std::string url;           // it may have a login: https://USER:PASSWORD@HOST:PORT
    std::string ca_file = {};  // empty: the system's authorities count
    wire::DurationMs timeout_ms = 30'000;
  };
  static wire::Result<RegistryClient> at(const Address& address);

  // RESOURCE_NOT_FOUND for the status 404, NETWORK_EXCEPTION if another try may work, POLICY_VIOLATION otherwise.
  wire::Result<schema::Json> call(const Request& request) const;
  // `object` is the response for an id or a version.  Fetches its references.
  wire::Result<schema::SchemaPtr> parse(const schema::Json& object) const;

 private:
  Send send_;
};

// "/subjects/orders-value".
std::string subject_path(std::string_view subject);

}  // namespace registry
