#include "cmd/platform/tls/tls_settings.h"

#include "cluster/config/config_def.h"
#include "cmd/platform/os/process_environment.h"
#include "wire/base/text.h"

namespace tls {
namespace {

ClientAuth to_client_auth(const std::string& text) {
  const std::string value = wire::to_lower(text);
  if (value.empty() || value == "none") return ClientAuth::kNone;
  if (value == "requested") return ClientAuth::kRequested;
  return value == "required" ? ClientAuth::kRequired : ClientAuth::kInvalid;
}

void read_system_properties(TlsSettings& settings) {
  cluster::config::Properties properties = os::process_system_properties();
  settings.checks_revocation =
      wire::to_lower(properties["com.sun.net.ssl.checkRevocation"]) == "true";
  StoreSettings& store = settings.trust_store;
  const std::string location = properties["javax.net.ssl.trustStore"];
  if (!store.location.empty() || !store.pem.empty() || location.empty()) return;
  const std::string password = properties["javax.net.ssl.trustStorePassword"];
  store = {.location = location,
           .type = properties["javax.net.ssl.trustStoreType"],
           .password = password.empty() ? std::nullopt : std::optional(password),
           .pem = {}};
}

}  // namespace

TlsSettings read_tls_settings(const FindProperty& find) {
  const auto text = [&](const std::string& name) {
    return std::string(wire::java_trim(find(name).value_or("")));
  };
  TlsSettings settings;
  settings.key_store = {
      .location = text("ssl.keystore.location"),
      .type = text("ssl.keystore.type"),
      .password = find("ssl.keystore.password"),
      .pem = text("ssl.keystore.key") + "\n" + text("ssl.keystore.certificate.chain")};
  settings.key_password = find("ssl.key.password");
  settings.trust_store = {.location = text("ssl.truststore.location"),
                          .type = text("ssl.truststore.type"),
                          .password = find("ssl.truststore.password"),
                          .pem = text("ssl.truststore.certificates")};
  if (settings.key_store.pem == "\n") settings.key_store.pem.clear();
  if (const auto protocols = find("ssl.enabled.protocols"); protocols && !protocols->empty())
    settings.protocols = cluster::config::split_list(*protocols);
  settings.cipher_suites = cluster::config::split_list(text("ssl.cipher.suites"));
  settings.client_auth = to_client_auth(text("ssl.client.auth"));
  settings.checks_host =
      !wire::java_trim(find("ssl.endpoint.identification.algorithm").value_or("https")).empty();
  read_system_properties(settings);
  return settings;
}

}  // namespace tls
