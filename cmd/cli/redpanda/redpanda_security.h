// TLS, logins and rights of redpanda.yaml, of Redpanda's cluster properties and variables, as Kafka's properties.
//
//   authentication_method, enable_sasl             SASL at a listener
//   kafka_api_tls                                  listener.name.<listener>.ssl.*
//   kafka_enable_authorization, superusers         authorizer.class.name, super.users
//   RP_BOOTSTRAP_USER=name:password[:mechanism]    odradek.scram.users
//
// What is asked for and cannot be had here is refused: nobody is to find a listener open that was to be closed.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <yaml-cpp/yaml.h>

#include "cluster/config/sources/environment.h"
#include "cluster/config/sources/properties.h"
#include "wire/base/result.h"

namespace cli {

class RedpandaSecurity {
 public:
  // Whether the cluster property is one of these, and taken.
  static bool is_property(std::string_view name);
  void set_property(std::string_view name, std::vector<std::string> values);
  // none, sasl or mtls_identity; empty: as the cluster has it.
  wire::Status set_method(const std::string& listener, const std::string& method);
  // An element of kafka_api_tls.
  void set_tls(const std::string& listener, const YAML::Node& element);
  // The value of RP_BOOTSTRAP_USER, which no message repeats.
  wire::Status set_first_user(const std::string& text);

  // Whether anything is secured for clients that come to no listener of their own.
  bool is_on() const { return is_true("enable_sasl") || !tls_.empty(); }
  // PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.
  std::string protocol_of(const std::string& listener) const;
  // Adds what these listeners need.  `notes`: what is asked for, and not here.
  wire::Status add_to(cluster::config::Properties& properties,
                      const std::vector<std::string>& listeners,
                      const cluster::config::ReadFile& read_file,
                      std::vector<std::string>& notes) const;

 private:
  struct Tls {
    std::string certificate;
    std::string key;
    std::string trusted;
    bool requires_certificate = false;
  };

  std::vector<std::string> values_of(std::string_view property) const;
  bool is_true(std::string_view property) const;
  bool has_rights() const;
  bool has_sasl(const std::string& listener) const;
  std::string method_of(const std::string& listener) const;
  wire::Status add_tls(cluster::config::Properties& properties, const std::string& listener,
                       const Tls& tls, const cluster::config::ReadFile& read_file) const;
  wire::Status add_mechanisms(cluster::config::Properties& properties,
                              std::vector<std::string>& notes) const;
  void add_first_user(cluster::config::Properties& properties,
                      const std::vector<std::string>& listeners) const;

  std::map<std::string, std::vector<std::string>, std::less<>> properties_;
  std::map<std::string, std::string, std::less<>> methods_;  // by listener
  std::map<std::string, Tls, std::less<>> tls_;              // by listener
  // Of RP_BOOTSTRAP_USER; without a name there is none.
  std::string user_;
  std::string password_;
  std::string mechanism_ = "SCRAM-SHA-256";
};

}  // namespace cli
