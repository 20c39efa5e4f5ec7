#include "cmd/cli/broker/secure_dev.h"

#include <algorithm>
#include <cstring>
#include <filesystem>

#include <errno.h>
#include <fcntl.h>
#include <fmt/core.h>
#include <openssl/rand.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster/config/listeners.h"
#include "cmd/cli/properties_text.h"
#include "cmd/cli/terminal/escape.h"
#include "cmd/platform/os/network_facts.h"
#include "cmd/platform/os/text_file.h"
#include "cmd/platform/tls/new_authority.h"
#include "wire/base/base64.h"
#include "wire/base/text.h"
#include "wire/json/json_writer.h"

namespace cli {
namespace {

constexpr size_t kPasswordBytes = 15;

wire::Error cannot_write(const std::string& path, const char* reason) {
  return {wire::ErrorCode::kInvalidConfig, fmt::format("cannot write {}: {}", path, reason)};
}

// Nobody else may read it.
wire::Status write_private(const std::string& path, const std::string& text) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  const bool is_written =
      file >= 0 && ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  const int reason = errno;
  if (file >= 0) ::close(file);
  if (is_written) return {};
  return cannot_write(path, std::strerror(reason));
}

// Held by one process at a time, until this ends.
class DirectoryLock {
 public:
  explicit DirectoryLock(const std::string& path) {
    std::error_code failure;
    std::filesystem::create_directories(std::filesystem::path(path).parent_path(), failure);
    ::mkdir(path.c_str(), S_IRWXU);
    descriptor_ = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    struct stat found {};
    if (descriptor_ < 0 || ::fstat(descriptor_, &found) != 0 ||
        ::flock(descriptor_, LOCK_EX) != 0) {
      status_ = cannot_write(path, std::strerror(errno));
    } else if (found.st_uid != ::geteuid()) {
      // It may be in /tmp, where anybody can make it first.
      status_ = cannot_write(path, "it belongs to another user");
    }
  }
  ~DirectoryLock() {
    if (descriptor_ >= 0) ::close(descriptor_);
  }
  DirectoryLock(const DirectoryLock&) = delete;
  DirectoryLock& operator=(const DirectoryLock&) = delete;

  const wire::Status& status() const { return status_; }

 private:
  int descriptor_ = -1;
  wire::Status status_;
};

wire::Result<DevSecrets> make_secrets(const std::string& directory) {
  auto authority = tls::make_authority(os::machine_name());
  if (!authority.ok()) return authority.error();
  const auto made = make_password();
  if (!made.ok()) return made.error();
  const std::string& password = *made;
  for (const auto& [name, text] :
       {std::pair("/ca.pem", authority->authority), std::pair("/broker.key", authority->broker_key),
        std::pair("/broker.pem", authority->broker_chain),
        // The last, because it says that all are there.
        std::pair("/password", password)}) {
    if (auto written = write_private(directory + name, text); !written.ok()) return written.error();
  }
  return DevSecrets{directory + "/ca.pem", authority->broker_key, authority->broker_chain,
                    password};
}

std::string replaced(std::string text, std::string_view from, std::string_view to) {
  if (const size_t at = text.find(from); at != std::string::npos) text.replace(at, from.size(), to);
  return text;
}

// The JAAS configuration of a node that logs in as the only user that it admits.
std::string node_login(std::string_view user, std::string_view password) {
  return fmt::format(
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"{0}\" "
      "password=\"{1}\" user_{0}=\"{1}\";",
      user, password);
}

void set_controller_login(const std::string& login, cluster::config::Properties& node) {
  node["listener.name.controller.sasl.enabled.mechanisms"] = "PLAIN";
  node["sasl.mechanism.controller.protocol"] = "PLAIN";
  node["listener.name.controller.plain.sasl.jaas.config"] = login;
}

// JSON's escapes are Python's, too.
std::string python_string(std::string_view text) {
  wire::JsonWriter json;
  return json.value(text).take();
}

}  // namespace

wire::Result<std::string> make_password() {
  std::string random(kPasswordBytes, '\0');
  if (RAND_bytes(reinterpret_cast<unsigned char*>(random.data()), kPasswordBytes) != 1)
    return wire::Error{wire::ErrorCode::kUnknownServerError, "no random numbers for a password"};
  return wire::encode_base64(random, wire::Base64::kUrl);
}

wire::Result<DevSecrets> keep_dev_secrets(const std::string& directory) {
  std::error_code error;
  const std::string absolute = std::filesystem::absolute(directory, error).lexically_normal();
  if (error) return cannot_write(directory, error.message().c_str());
  const DirectoryLock lock(absolute);
  if (!lock.status().ok()) return lock.status().error();
  const auto password = os::read_bytes(absolute + "/password");
  auto key = os::read_bytes(absolute + "/broker.key");
  auto chain = os::read_bytes(absolute + "/broker.pem");
  const bool is_trusted = os::read_bytes(absolute + "/ca.pem").ok();
  if (!password.ok() || !key.ok() || !chain.ok() || !is_trusted) return make_secrets(absolute);
  return DevSecrets{absolute + "/ca.pem", *std::move(key), *std::move(chain), *password};
}

void secure_listeners(const DevSecrets& secrets, cluster::config::Properties& node) {
  const std::string login = node_login(kDevUser, secrets.password);
  set_controller_login(login, node);
  const std::string listeners = replaced(node["listeners"], "PLAINTEXT://", "SASL_SSL://");
  for (const auto& [name, value] : std::initializer_list<std::pair<const char*, std::string>>{
           {"listeners", listeners},
           {"listener.security.protocol.map", "SASL_SSL:SASL_SSL,CONTROLLER:SASL_SSL"},
           {"inter.broker.listener.name", "SASL_SSL"},
           {"sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512"},
           {"sasl.mechanism.inter.broker.protocol", "PLAIN"},
           {"listener.name.sasl_ssl.plain.sasl.jaas.config", login},
           {"ssl.keystore.key", secrets.key},
           {"ssl.keystore.certificate.chain", secrets.chain},
           {"ssl.truststore.location", secrets.authority_path},
       }) {
    node.insert_or_assign(name, value);
  }
}

void guard_controller_listener(const cluster::config::Properties& settings,
                               const std::string& password, cluster::config::Properties& node) {
  const bool is_users_choice = std::ranges::any_of(settings, [](const auto& setting) {
    const auto& [name, value] = setting;
    const bool is_list = name == "listeners" || name == "listener.security.protocol.map";
    return name == "controller.listener.names" || name.starts_with("listener.name.controller.") ||
           (is_list && wire::to_upper(value).find("CONTROLLER:") != std::string::npos);
  });
  std::string& map = node["listener.security.protocol.map"];
  const auto protocols = cluster::config::parse_protocol_map(map);  // the node reports a bad one
  if (is_users_choice || !protocols.ok() || std::ranges::all_of(*protocols, [](const auto& entry) {
        return entry.second == cluster::config::SecurityProtocol::kPlaintext;
      }))
    return;
  map = replaced(map, "CONTROLLER:PLAINTEXT", "CONTROLLER:SASL_PLAINTEXT");
  // With this name, ACLs and super.users see the nodes as they do on a listener without logins.
  set_controller_login(node_login("ANONYMOUS", password), node);
}

wire::Result<std::string> write_client_config(const DevSecrets& secrets) {
  std::string path =
      std::filesystem::path(secrets.authority_path).replace_filename("client.properties");
  const std::string text = format_properties({
      {"security.protocol", "SASL_SSL"},
      {"ssl.truststore.type", "PEM"},
      {"ssl.truststore.location", secrets.authority_path},
      {"sasl.mechanism", "PLAIN"},
      {"sasl.jaas.config", fmt::format("org.apache.kafka.common.security.plain.PlainLoginModule "
                                       "required username=\"{}\" password=\"{}\";",
                                       kDevUser, secrets.password)},
  });
  if (auto written = write_private(path, text); !written.ok()) return written.error();
  return path;
}

std::string client_advice(const DevSecrets& secrets, const std::string& bootstrap) {
  return fmt::format(
      R"(
SASL_SSL on {0}, user {1}. For clients:

Python (kafka-python; confluent-kafka takes the names of kcat)
  KafkaProducer(bootstrap_servers='{0}', security_protocol='SASL_SSL', ssl_cafile={4},
                sasl_mechanism='PLAIN', sasl_plain_username='{1}', sasl_plain_password='{2}')

Java, Scala and Kafka's tools (--command-config client.properties)
  security.protocol=SASL_SSL
  ssl.truststore.type=PEM
  {5}  sasl.mechanism=PLAIN
  sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="{1}" password="{2}";

kcat, and all of librdkafka
  kcat -b {0} -L -X security.protocol=SASL_SSL -X ssl.ca.location={3} \
    -X sasl.mechanisms=PLAIN -X sasl.username={1} -X sasl.password={2}

odradek's commands
  export ODRADEK_USER={1} ODRADEK_PASSWORD={2} ODRADEK_CA={3}

)",
      bootstrap, kDevUser, secrets.password, shell_string(secrets.authority_path),
      python_string(secrets.authority_path),
      format_properties({{"ssl.truststore.location", secrets.authority_path}}));
}

}  // namespace cli
