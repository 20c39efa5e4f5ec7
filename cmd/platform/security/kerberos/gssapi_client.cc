#include "cmd/platform/security/kerberos/gssapi_client.h"

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cmd/platform/security/credential_cache.h"
#include "cmd/platform/security/kerberos/kerberos_process.h"
#include "wire/base/number.h"

namespace security {
namespace {

using cluster::config::invalid_config;
using kerberos::Operation;
using kerberos::Outcome;

constexpr wire::DurationMs kTimeoutMs = 30'000;  // several KDCs may be down
constexpr uint64_t kContext = 1;                 // the only one of its process
constexpr std::string_view kNoLayerChoice("\x01\x00\x00\x00", 4);

wire::Result<std::string> call(KerberosProcess& process, Operation operation,
                               std::string_view bytes = {}) {
  auto response = process.call(kContext, operation, bytes);
  if (response.outcome != Outcome::kDone) return login_failure("Kerberos: " + response.bytes);
  return std::move(response.bytes);
}

// Without mutual authentication, like Java's client: the broker proves its identity by the message that it signs.
class GssapiClient final : public SaslClient {
 public:
  GssapiClient(std::unique_ptr<KerberosProcess> process, std::string first)
      : process_(std::move(process)), first_(std::move(first)) {}

  std::string first_message() override { return std::move(first_); }

  wire::Result<std::string> respond(std::string_view challenge) override {
    const auto process = std::move(process_);
    if (process == nullptr) return std::string();
    auto layers = call(*process, Operation::kUnwrap, challenge);
    if (!layers.ok()) return layers;
    if (layers->size() != kNoLayerChoice.size() || (layers->front() & kNoLayerChoice.front()) == 0)
      return login_failure("Kerberos: the broker requires a security layer");
    return call(*process, Operation::kWrap, kNoLayerChoice);
  }

 private:
  std::unique_ptr<KerberosProcess> process_;  // null after the last message
  std::string first_;
};

struct KerberosSettings {
  std::string service;
  std::string principal;
  std::string keytab;  // empty: the tickets are in `ticket_cache`
  std::string ticket_cache;
};

class KerberosLogin final : public ClientLogin {
 public:
  KerberosLogin(KerberosSettings settings, const RenewalRules& rules)
      : ClientLogin("GSSAPI"),
        settings_(std::move(settings)),
        tickets_(
            "Kerberos ticket",
            [this](const std::string& host, int cancelled) { return fetch(host, cancelled); },
            rules) {}

  wire::Result<std::unique_ptr<SaslClient>> begin(const std::string& host) const override {
    auto process = settings_.keytab.empty() ? open(host, -1) : resume(host);
    if (!process.ok()) return process.error();
    auto first = call(**process, Operation::kStep);
    if (!first.ok()) return first.error();
    return std::unique_ptr<SaslClient>(
        std::make_unique<GssapiClient>(*std::move(process), *std::move(first)));
  }
  void note_rejection(const std::string& host) const override { tickets_.note_rejection(host); }

 private:
  using Process = wire::Result<std::unique_ptr<KerberosProcess>>;

  std::string target(const std::string& host) const { return settings_.service + "@" + host; }

  Process open(const std::string& host, int cancelled) const {
    return KerberosProcess::start(
        {"initiate", target(host), settings_.principal, settings_.keytab, settings_.ticket_cache},
        kTimeoutMs, cancelled);
  }

  // With cached tickets: needs no KDC.
  Process resume(const std::string& host) const {
    const auto tickets = tickets_.get(host);
    if (!tickets.ok()) return tickets.error();
    auto process = KerberosProcess::start({"resume", target(host)}, kTimeoutMs);
    if (!process.ok()) return process;
    if (auto taken = call(**process, Operation::kImport, *tickets); !taken.ok())
      return taken.error();
    return process;
  }

  // Logs in at the KDC.  The first step of an exchange fetches the service ticket.
  wire::Result<Credential> fetch(const std::string& host, int cancelled) const {
    const auto process = open(host, cancelled);
    if (!process.ok()) return process.error();
    if (auto first = call(**process, Operation::kStep); !first.ok()) return first.error();
    const wire::TimestampMs now_ms = system_wall_ms();
    const auto lifetime = call(**process, Operation::kLifetime);
    if (!lifetime.ok()) return lifetime.error();
    auto tickets = call(**process, Operation::kExport);
    if (!tickets.ok()) return tickets.error();
    const int64_t seconds = wire::leading_number<int64_t>(*lifetime).value_or(0);
    // Kerberos counts whole seconds, so up to one of them has passed already.
    return Credential{.secret = *std::move(tickets),
                      .issued_ms = now_ms,
                      .expires_ms = now_ms + (seconds - 1) * 1000};
  }

  const KerberosSettings settings_;
  mutable CredentialCache tickets_;  // last: its thread uses the settings
};

// The first part of the brokers' principals, such as kafka in kafka/host.
wire::Result<std::string> read_service(const LoginModule& module,
                                       const LoginProperties& properties) {
  const auto property = properties.text("sasl.kerberos.service.name");
  const auto option = option_text(module, "serviceName");
  if (property && option && *property != *option) {
    return invalid_config(
        fmt::format("sasl.kerberos.service.name={}, but serviceName={} in the JAAS configuration",
                    *property, *option));
  }
  if (property || option) return property ? *property : *option;
  return invalid_config("GSSAPI needs sasl.kerberos.service.name, which is often kafka");
}

}  // namespace

wire::Result<ClientLoginPtr> make_kerberos_login(const LoginModule& module,
                                                 LoginProperties& properties) {
  auto service = read_service(module, properties);
  if (!service.ok()) return service.error();
  const bool has_keytab = is_option_true(module, "useKeyTab");
  KerberosSettings settings{.service = *std::move(service),
                            .principal = option_text(module, "principal").value_or(""),
                            .keytab = has_keytab ? option_text(module, "keyTab").value_or("") : "",
                            .ticket_cache = option_text(module, "ticketCache").value_or("")};
  if (has_keytab && (settings.keytab.empty() || settings.principal.empty())) {
    return invalid_config(
        "sasl.jaas.config: Krb5LoginModule with useKeyTab=true needs keyTab=\"...\" and "
        "principal=\"...\"");
  }
  const RenewalRules rules{
      .window_factor = properties.fraction("sasl.kerberos.ticket.renew.window.factor", 0.8, 0, 1),
      .window_jitter = properties.fraction("sasl.kerberos.ticket.renew.jitter", 0.05, 0, 1),
      .min_period_ms =
          properties.integer("sasl.kerberos.min.time.before.relogin", 60'000, 0, INT64_MAX / 2),
      .buffer_ms = 0};
  return ClientLoginPtr(std::make_shared<KerberosLogin>(std::move(settings), rules));
}

}  // namespace security
