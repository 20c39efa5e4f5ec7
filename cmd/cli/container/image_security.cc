#include "cmd/cli/container/image_security.h"

#include <algorithm>
#include <array>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cluster/config/config_def.h"
#include "cluster/config/config_text.h"
#include "cluster/config/listeners.h"
#include "cluster/config/sources/first_users.h"
#include "cluster/config/sources/java_options.h"
#include "wire/base/text.h"

namespace cli::container {
namespace {

using cluster::config::Environment;
using cluster::config::EnvironmentReading;
using cluster::config::format_first_user;
using cluster::config::IgnoredVariable;
using cluster::config::invalid_config;
using cluster::config::jaas_file_path;
using cluster::config::java_system_properties;
using cluster::config::parse_assignment;
using cluster::config::Properties;
using cluster::config::ReadFile;
using cluster::config::split_list;

constexpr std::string_view kSecretFileSuffix = "_FILE";

// Files in /etc/kafka/secrets; of the credentials the content counts.
struct SecretFile {
  std::string_view variable;
  const char* property;
  bool is_content;
};
constexpr std::array kSecretFiles = {
    SecretFile{"KAFKA_SSL_KEYSTORE_FILENAME", "ssl.keystore.location", false},
    SecretFile{"KAFKA_SSL_KEYSTORE_CREDENTIALS", "ssl.keystore.password", true},
    SecretFile{"KAFKA_SSL_KEY_CREDENTIALS", "ssl.key.password", true},
    SecretFile{"KAFKA_SSL_TRUSTSTORE_FILENAME", "ssl.truststore.location", false},
    SecretFile{"KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "ssl.truststore.password", true},
};
constexpr std::string_view kSecretsFolder = "/etc/kafka/secrets/";

constexpr std::array<std::string_view, 10> kLoginVariables = {
    "KAFKA_CLIENT_USERS",          "KAFKA_CLIENT_PASSWORDS", "KAFKA_INTER_BROKER_USER",
    "KAFKA_INTER_BROKER_PASSWORD", "KAFKA_CONTROLLER_USER",  "KAFKA_CONTROLLER_PASSWORD",
    "KAFKA_CLIENT_USER",           "KAFKA_CLIENT_PASSWORD",  "KAFKA_BROKER_USER",
    "KAFKA_BROKER_PASSWORD"};
// The names of earlier releases, the newest first.
struct EarlierNames {
  std::string_view variable;
  std::array<std::string_view, 2> earlier;
};
constexpr std::array kEarlierNames = {
    EarlierNames{"KAFKA_CLIENT_USERS", {"KAFKA_CLIENT_USER", "KAFKA_BROKER_USER"}},
    EarlierNames{"KAFKA_CLIENT_PASSWORDS", {"KAFKA_CLIENT_PASSWORD", "KAFKA_BROKER_PASSWORD"}},
};
// Whom bitnami's image takes for a password without a name.  Its passwords for names without one are known to everybody: there are none here.
constexpr const char* kUsualClient = "user";
constexpr const char* kUsualController = "controller_user";
constexpr std::array<std::string_view, 4> kStoreVariables = {
    "KAFKA_TLS_TYPE", "KAFKA_TLS_CLIENT_AUTH", "KAFKA_TLS_TRUSTSTORE_FILE",
    "KAFKA_CERTIFICATE_PASSWORD"};
// Where people mount files; `conf` is of earlier releases.
constexpr std::array<std::string_view, 4> kConfigFolders = {
    "/opt/bitnami/kafka/config/", "/bitnami/kafka/config/", "/opt/bitnami/kafka/conf/",
    "/bitnami/kafka/conf/"};
// The arguments that bitnami's image appends to kafka-server-start.sh.
constexpr std::string_view kExtraFlags = "KAFKA_EXTRA_FLAGS";

// The listener of KAFKA_TLS_<LISTENER>_CLIENT_AUTH; empty for other variables.
std::string_view listener_of_client_auth(std::string_view variable) {
  constexpr std::string_view kPrefix = "KAFKA_TLS_";
  constexpr std::string_view kSuffix = "_CLIENT_AUTH";
  if (!variable.starts_with(kPrefix)) return {};
  variable.remove_prefix(kPrefix.size());
  if (variable.ends_with(kSecretFileSuffix)) variable.remove_suffix(kSecretFileSuffix.size());
  return variable.ends_with(kSuffix) ? variable.substr(0, variable.size() - kSuffix.size())
                                     : std::string_view();
}

template <typename Variables>
bool names(const Variables& variables, std::string_view variable) {
  if (variable.ends_with(kSecretFileSuffix) &&
      std::find(variables.begin(), variables.end(),
                variable.substr(0, variable.size() - kSecretFileSuffix.size())) !=
          variables.end()) {
    return true;
  }
  return std::find(variables.begin(), variables.end(), variable) != variables.end();
}

std::string without_line_end(std::string text) {
  while (text.ends_with('\n') || text.ends_with('\r')) text.pop_back();
  return text;
}

struct User {
  std::string name;
  std::string password;
};

class Reading {
 public:
  Reading(const Environment& environment, const ReadFile& read_file, Properties told)
      : environment_(environment), read_file_(read_file), told_(std::move(told)) {}

  wire::Result<Properties> read() {
    if (std::string path = jaas_file_path(java_system_properties(environment_)); !path.empty())
      properties_["odradek.jaas.file"] = std::move(path);
    read_extra_flags();
    read_secret_files();
    if (is_any_set(kStoreVariables) || has_mounted_key_store()) read_stores();
    read_client_auth_of_listeners();
    read_mounted_jaas_file();
    if (is_any_set(kLoginVariables)) read_logins();
    read_bootstrap_users();
    return finish();
  }

  // `file` is the whole configuration, so it has the logins and stores.
  wire::Result<Properties> read_beside(const Properties& file) {
    if (std::string path = jaas_file_path(java_system_properties(environment_)); !path.empty())
      properties_["odradek.jaas.file"] = std::move(path);
    if (const auto path = find_mounted("kafka_jaas.conf")) properties_["odradek.jaas.file"] = *path;
    read_extra_flags();
    told_.insert(file.begin(), file.end());
    read_bootstrap_users();
    return finish();
  }

  wire::Result<IgnoredSecurity> read_ignored() {
    if (std::string value = client_auth_of("KAFKA_TLS_CLIENT_AUTH"); !value.empty())
      properties_["ssl.client.auth"] = std::move(value);
    read_client_auth_of_listeners();
    const bool creates_users = wants_bootstrap_users();
    if (failure_) return *failure_;
    IgnoredSecurity security{.variables = {}, .client_auth = std::move(properties_)};
    for (const auto& [variable, value] : environment_) {
      // Without its value, a variable that names the JAAS file does not count.
      if (value.empty() || variable == kExtraFlags || !is_of_image_security(variable, {})) continue;
      if (!creates_users || !names(kLoginVariables, variable))
        security.variables.push_back(variable);
    }
    return security;
  }

  const std::vector<IgnoredVariable>& ignored() const { return ignored_; }

 private:
  wire::Result<Properties> finish() {
    if (failure_) return *failure_;
    for (auto& [property, value] : overrides_) properties_[property] = std::move(value);
    return std::move(properties_);
  }

  template <typename Variables>
  bool is_any_set(const Variables& variables) const {
    return std::any_of(environment_.begin(), environment_.end(),
                       [&](const auto& entry) { return names(variables, entry.first); });
  }

  // The content of a file; the first that cannot be read ends it all.
  std::string content_of(const std::string& path) {
    auto content = read_file_(path);
    if (content.ok()) return without_line_end(*std::move(content));
    fail(content.error());
    return {};
  }

  void fail(wire::Error error) {
    if (!failure_) failure_ = std::move(error);
  }

  std::string value_of(std::string_view variable) {
    if (const auto found = environment_.find(variable); found != environment_.end())
      return found->second;
    const auto file = environment_.find(std::string(variable) + std::string(kSecretFileSuffix));
    return file == environment_.end() ? std::string() : content_of(file->second);
  }

  std::string told(std::string_view property, std::string_view otherwise) const {
    const auto found = told_.find(property);
    return found == told_.end() || found->second.empty() ? std::string(otherwise) : found->second;
  }

  void read_secret_files() {
    for (const SecretFile& row : kSecretFiles) {
      const auto found = environment_.find(row.variable);
      if (found == environment_.end() || found->second.empty()) continue;
      const std::string path = std::string(kSecretsFolder) + found->second;
      properties_[row.property] = row.is_content ? content_of(path) : path;
    }
  }

  // Nothing if none of bitnami's folders has the file.
  std::optional<std::string> find_mounted(const std::string& name) const {
    std::vector<std::string> folders(kConfigFolders.begin(), kConfigFolders.end());
    if (const auto moved = environment_.find("KAFKA_MOUNTED_CONF_DIR"); moved != environment_.end())
      folders.insert(folders.begin() + 1,
                     moved->second + (moved->second.ends_with('/') ? "" : "/"));
    for (const std::string& folder : folders) {
      std::string path = folder + name;
      // A store that is no text is there all the same.
      const auto read = read_file_(path);
      if (read.ok() || !read.error().detail.starts_with("cannot read")) return path;
    }
    return std::nullopt;
  }

  std::string certificate_path(const std::string& name) const {
    return find_mounted("certs/" + name)
        .value_or(fmt::format("{}certs/{}", kConfigFolders.front(), name));
  }

  bool is_for_bitnami() const {
    return std::any_of(environment_.begin(), environment_.end(),
                       [](const auto& entry) { return entry.first.starts_with("KAFKA_CFG_"); });
  }

  // `part` of a security protocol: SSL or SASL.
  bool has_listener_with(std::string_view part) const {
    const std::vector<std::string> all = listeners();
    return std::any_of(all.begin(), all.end(), [&](const std::string& each) {
      return protocol_of(each).find(part) != std::string::npos;
    });
  }

  std::vector<std::string> controller_listeners() const {
    return split_list(wire::to_upper(told("controller.listener.names", "CONTROLLER")));
  }

  // False if the variables do not tell: the listeners may be in a file.
  bool is_without_tls() const {
    const std::vector<std::string> all = listeners();
    const std::vector<std::string> of_controllers = controller_listeners();
    const auto is_plain = [&](const std::string& listener) {
      const std::string protocol = protocol_of(listener);
      // Without an entry in the map, a controller listener is PLAINTEXT.
      return protocol.ends_with("PLAINTEXT") ||
             (protocol == listener && !protocol.ends_with("SSL") &&
              names(of_controllers, listener));
    };
    return !all.empty() && std::all_of(all.begin(), all.end(), is_plain) &&
           std::all_of(of_controllers.begin(), of_controllers.end(), is_plain);
  }

  // False if the variables do not tell.
  bool lacks_listener(const std::string& listener) const {
    std::vector<std::string> known =
        split_list(wire::to_upper(told("listener.security.protocol.map", "")));
    if (known.empty() && told("listeners", "").empty()) return false;
    for (std::string& entry : known) entry = entry.substr(0, entry.find(':'));
    return !names(known, listener) && !names(listeners(), listener) &&
           !names(controller_listeners(), listener);
  }

  // With it, bitnami's image demands client certificates, even if no KAFKA_TLS_* is set.
  bool has_mounted_key_store() const {
    return is_for_bitnami() && has_listener_with("SSL") &&
           find_mounted("certs/kafka.keystore.jks").has_value();
  }

  // It takes the place of the users in variables.
  void read_mounted_jaas_file() {
    if (!is_for_bitnami() || !has_listener_with("SASL")) return;
    const auto path = find_mounted("kafka_jaas.conf");
    if (!path) return;
    properties_["odradek.jaas.file"] = *path;
    has_mounted_jaas_file_ = true;
  }

  void read_extra_flags() {
    constexpr std::string_view kOverride = "--override";
    std::istringstream words(value_of(kExtraFlags));
    for (std::string word; words >> word;) {
      std::string assignment;
      if (word == kOverride) words >> assignment;
      if (word.starts_with("--override=")) assignment = word.substr(kOverride.size() + 1);
      const auto parsed = parse_assignment(assignment);
      if (!parsed.ok())
        return fail(invalid_config("KAFKA_EXTRA_FLAGS can only have --override name=value"));
      const auto& [property, value] = *parsed;
      if (told_.emplace(property, value).first->second != value) {
        return fail(invalid_config(fmt::format(
            "KAFKA_EXTRA_FLAGS and another variable both set {}: remove one", property)));
      }
      overrides_[property] = value;
    }
  }

  // Empty if it is not set.
  std::string client_auth_of(const std::string& variable) {
    std::string value = wire::to_lower(value_of(variable));
    if (!value.empty() && value != "required" && value != "requested" && value != "none") {
      fail(invalid_config(
          fmt::format("{}={}: it must be required, requested or none", variable, value)));
    }
    return value;
  }

  void read_client_auth_of_listeners() {
    for (const auto& [variable, text] : environment_) {
      const std::string_view listener = listener_of_client_auth(variable);
      if (listener.empty()) continue;
      std::string value = client_auth_of(fmt::format("KAFKA_TLS_{}_CLIENT_AUTH", listener));
      if (value.empty()) continue;
      // Bitnami's image looks for the variables of its listeners, and for no others.
      if (lacks_listener(wire::to_upper(listener))) {
        ignored_.push_back({variable, fmt::format("there is no listener {}; the variable is "
                                                  "KAFKA_TLS_<name of a listener>_CLIENT_AUTH",
                                                  listener)});
        continue;
      }
      properties_[fmt::format("listener.name.{}.ssl.client.auth", wire::to_lower(listener))] =
          std::move(value);
    }
  }

  // A demand for client certificates stays, so that the node says what it cannot enforce.
  void ignore_stores(const std::string& client_auth) {
    if (!client_auth.empty()) properties_["ssl.client.auth"] = client_auth;
    for (const auto& [variable, text] : environment_) {
      if (names(kStoreVariables, variable) && !variable.starts_with("KAFKA_TLS_CLIENT_AUTH"))
        ignored_.push_back({variable, "no listener has SSL or SASL_SSL"});
    }
  }

  void read_stores() {
    const std::string client_auth = client_auth_of("KAFKA_TLS_CLIENT_AUTH");
    if (is_without_tls()) return ignore_stores(client_auth);
    const std::string password = value_of("KAFKA_CERTIFICATE_PASSWORD");
    const std::string trusted = value_of("KAFKA_TLS_TRUSTSTORE_FILE");
    const bool is_pem = wire::to_upper(value_of("KAFKA_TLS_TYPE")) == "PEM";
    properties_["ssl.client.auth"] = client_auth.empty() ? "required" : client_auth;
    const std::string trust_store =
        !trusted.empty()
            ? trusted
            : certificate_path(is_pem ? "kafka.truststore.pem" : "kafka.truststore.jks");
    properties_["ssl.truststore.location"] = trust_store;
    if (!password.empty()) properties_["ssl.key.password"] = password;
    if (is_pem) {
      // If a file has a listener with TLS, that listener says that it has no key.
      if (listeners().empty() && !find_mounted("certs/kafka.keystore.key")) return;
      return read_pem_store();
    }
    properties_["ssl.keystore.location"] = certificate_path("kafka.keystore.jks");
    if (password.empty()) return;
    properties_["ssl.keystore.password"] = password;
    properties_["ssl.truststore.password"] = password;
  }

  // By their paths, so that the node sees renewed files.
  void read_pem_store() {
    const std::string key_path = certificate_path("kafka.keystore.key");
    const std::string chain_path = certificate_path("kafka.keystore.pem");
    std::string key = content_of(key_path);
    std::string chain = content_of(chain_path);
    if (told_.contains("ssl.keystore.key") || told_.contains("ssl.keystore.certificate.chain")) {
      properties_["ssl.keystore.key"] = std::move(key);
      properties_["ssl.keystore.certificate.chain"] = std::move(chain);
      return;
    }
    properties_["ssl.keystore.location"] = chain_path;
    properties_["odradek.ssl.key.location"] = key_path;
  }

  // The value, or that of an earlier name.
  std::string login_value_of(std::string_view variable) {
    std::string value = value_of(variable);
    for (const EarlierNames& row : kEarlierNames) {
      if (row.variable != variable) continue;
      for (const std::string_view earlier : row.earlier)
        if (value.empty()) value = value_of(earlier);
    }
    return value;
  }

  // Nobody without a password.
  User node_login(std::string_view user, std::string_view password, const char* usual) {
    User login = {value_of(user), value_of(password)};
    if (login.name.empty() && !login.password.empty()) login.name = usual;
    return login;
  }

  std::vector<User> clients() {
    const auto split = [](std::string text) {
      std::replace(text.begin(), text.end(), ';', ',');
      return split_list(text);
    };
    std::vector<std::string> users = split(login_value_of("KAFKA_CLIENT_USERS"));
    const std::vector<std::string> passwords = split(login_value_of("KAFKA_CLIENT_PASSWORDS"));
    if (users.empty() && passwords.size() == 1) users.emplace_back(kUsualClient);
    if (users.size() != passwords.size() && !failure_) {
      failure_ = invalid_config(
          fmt::format("KAFKA_CLIENT_USERS names {} and KAFKA_CLIENT_PASSWORDS has {}: give each "
                      "user a password",
                      users.size(), passwords.size()));
    }
    std::vector<User> clients;
    for (size_t i = 0; i < std::min(users.size(), passwords.size()); ++i)
      clients.push_back({users[i], passwords[i]});
    return clients;
  }

  // `own`: as whom this node logs in at other nodes' listener.
  void add_login(const std::string& listener, const std::string& mechanism, const User* own,
                 const std::vector<User>& users) {
    const bool is_plain = mechanism == "PLAIN";
    if (!is_plain && !mechanism.starts_with("SCRAM-")) return;
    std::string login = is_plain
                            ? "org.apache.kafka.common.security.plain.PlainLoginModule required"
                            : "org.apache.kafka.common.security.scram.ScramLoginModule required";
    if (own != nullptr) {
      login +=
          fmt::format(" username={} password={}", quote_jaas(own->name), quote_jaas(own->password));
      if (is_plain) login += fmt::format(" user_{}={}", own->name, quote_jaas(own->password));
    }
    for (const User& user : users) {
      const bool is_own = own != nullptr && user.name == own->name;
      if (is_plain && !is_own)
        login += fmt::format(" user_{}={}", user.name, quote_jaas(user.password));
    }
    if (!has_mounted_jaas_file_) {
      properties_[fmt::format("listener.name.{}.{}.sasl.jaas.config", wire::to_lower(listener),
                              wire::to_lower(mechanism))] = login + ";";
    }
    if (is_plain) return;
    for (const User& user : users) add_scram_user(mechanism, user);
    if (own != nullptr) add_scram_user(mechanism, *own);
  }

  void add_scram_user(const std::string& mechanism, const User& user) {
    if (user.password.empty()) return;  // anybody could log in
    const std::string line = format_first_user(mechanism, user.name, user.password);
    std::string& all = properties_["odradek.scram.users"];
    if (all.find(line) == std::string::npos) all += line + "\n";
  }

  void read_logins() {
    const std::string mechanisms =
        told("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
    properties_["sasl.enabled.mechanisms"] = mechanisms;
    const User broker =
        node_login("KAFKA_INTER_BROKER_USER", "KAFKA_INTER_BROKER_PASSWORD", kUsualClient);
    const User controller =
        node_login("KAFKA_CONTROLLER_USER", "KAFKA_CONTROLLER_PASSWORD", kUsualController);
    const std::vector<User> users = clients();
    const std::vector<std::string> of_controllers = controller_listeners();
    const std::string of_brokers = wire::to_upper(told("inter.broker.listener.name", "INTERNAL"));
    for (const std::string& listener : listeners()) {
      if (!protocol_of(listener).starts_with("SASL_")) continue;
      if (std::find(of_controllers.begin(), of_controllers.end(), listener) !=
          of_controllers.end()) {
        const std::string mechanism =
            wire::to_upper(told("sasl.mechanism.controller.protocol", "PLAIN"));
        // Or the clients' SCRAM users could log in at the controller.
        properties_[fmt::format("listener.name.{}.sasl.enabled.mechanisms",
                                wire::to_lower(listener))] = mechanism;
        add_login(listener, mechanism, controller.name.empty() ? nullptr : &controller, {});
        continue;
      }
      const bool is_internal = listener == of_brokers && !broker.name.empty();
      for (const std::string& mechanism : split_list(mechanisms))
        add_login(listener, wire::to_upper(mechanism), is_internal ? &broker : nullptr, users);
    }
  }

  bool wants_bootstrap_users() {
    const std::string wanted = wire::to_lower(value_of("KAFKA_KRAFT_BOOTSTRAP_SCRAM_USERS"));
    return wanted == "true" || wanted == "yes" || wanted == "1";
  }

  // Bitnami's chart asks for them.  A controller creates the users of listeners that it does not have.
  void read_bootstrap_users() {
    if (!wants_bootstrap_users()) return;
    const auto add = [this](const std::string& mechanism, const User& user) {
      const std::string name = wire::to_upper(wire::trim(mechanism));
      if (name.starts_with("SCRAM-")) add_scram_user(name, user);
    };
    for (const std::string& mechanism : split_list(told("sasl.enabled.mechanisms", ""))) {
      for (const User& user : clients()) add(mechanism, user);
    }
    add(told("sasl.mechanism.inter.broker.protocol", ""),
        node_login("KAFKA_INTER_BROKER_USER", "KAFKA_INTER_BROKER_PASSWORD", kUsualClient));
    add(told("sasl.mechanism.controller.protocol", ""),
        node_login("KAFKA_CONTROLLER_USER", "KAFKA_CONTROLLER_PASSWORD", kUsualController));
  }

  // In upper case, as Kafka compares them.
  std::vector<std::string> listeners() const {
    std::vector<std::string> all = split_list(told("listeners", told("advertised.listeners", "")));
    for (std::string& entry : all) entry = wire::to_upper(entry.substr(0, entry.find("://")));
    return all;
  }

  // By the map, or by its own name.
  std::string protocol_of(const std::string& listener) const {
    for (const std::string& entry :
         split_list(wire::to_upper(told("listener.security.protocol.map", "")))) {
      if (entry.starts_with(listener + ":")) return entry.substr(listener.size() + 1);
    }
    return listener;
  }

  const Environment& environment_;
  const ReadFile& read_file_;
  Properties told_;
  Properties properties_;
  Properties overrides_;
  std::vector<IgnoredVariable> ignored_;
  bool has_mounted_jaas_file_ = false;
  std::optional<wire::Error> failure_;
};

}  // namespace

std::string quote_jaas(std::string_view text) {
  std::string result = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') result += '\\';
    result += c;
  }
  return result + '"';
}

bool is_of_image_security(std::string_view variable, std::string_view value) {
  const Environment alone = {{std::string(variable), std::string(value)}};
  if (!jaas_file_path(java_system_properties(alone)).empty()) return true;
  if (variable == kExtraFlags || !listener_of_client_auth(variable).empty()) return true;
  return names(kLoginVariables, variable) || names(kStoreVariables, variable) ||
         std::any_of(kSecretFiles.begin(), kSecretFiles.end(),
                     [&](const SecretFile& row) { return row.variable == variable; });
}

wire::Result<Properties> read_image_security(const Environment& environment,
                                             const ReadFile& read_file, const Properties& told,
                                             std::vector<IgnoredVariable>* ignored) {
  Reading reading(environment, read_file, told);
  auto properties = reading.read();
  if (ignored != nullptr)
    ignored->insert(ignored->end(), reading.ignored().begin(), reading.ignored().end());
  return properties;
}

wire::Result<EnvironmentReading> read_all_variables(const Environment& environment,
                                                    const ReadFile& read_file) {
  Environment others = environment;
  std::erase_if(others,
                [](const auto& entry) { return is_of_image_security(entry.first, entry.second); });
  auto reading = cluster::config::read_environment(others, read_file);
  if (!reading.ok()) return reading;
  Properties told;
  for (const auto& setting : reading->settings) told.emplace(setting.property, setting.value);
  auto security = read_image_security(environment, read_file, told, &reading->ignored);
  if (!security.ok()) return security.error();
  for (auto& [property, value] : *security) {
    if (!told.contains(property))
      reading->settings.push_back({property, std::move(value), "the image's variables"});
  }
  std::ranges::sort(reading->settings, {}, &cluster::config::EnvironmentSetting::property);
  return reading;
}

wire::Result<Properties> read_security_beside_file(const Environment& environment,
                                                   const ReadFile& read_file,
                                                   const Properties& file) {
  return Reading(environment, read_file, {}).read_beside(file);
}

wire::Result<IgnoredSecurity> read_ignored_security(const Environment& environment,
                                                    const ReadFile& read_file) {
  return Reading(environment, read_file, {}).read_ignored();
}

}  // namespace cli::container
