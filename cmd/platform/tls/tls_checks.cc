#include "cmd/platform/tls/tls_checks.h"

#include <algorithm>
#include <array>
#include <vector>

#include <fmt/core.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "cluster/config/config_text.h"
#include "cmd/platform/tls/distinguished_name.h"
#include "cmd/platform/tls/tls_trust.h"
#include "wire/base/check.h"

namespace tls {
namespace {

using cluster::config::invalid_config;

const X509_NAME& subject_of(const KeyEntry& entry) {
  return *X509_get_subject_name(entry.chain.front().get());
}

Openssl<GENERAL_NAMES> alternative_names_of(const KeyEntry& entry) {
  return Openssl<GENERAL_NAMES>(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(entry.chain.front().get(), NID_subject_alt_name, nullptr, nullptr)));
}

std::string to_text(GENERAL_NAME* name) {
  const Openssl<BIO> text(BIO_new(BIO_s_mem()));
  GENERAL_NAME_print(text.get(), name);
  char* data = nullptr;
  const long size = BIO_get_mem_data(text.get(), &data);
  return {data, static_cast<size_t>(size)};
}

wire::Status check_successor(const KeyEntry& before, const KeyEntry& after,
                             AllowedChanges allowed) {
  if (!allowed.distinguished_name && X509_NAME_cmp(&subject_of(before), &subject_of(after)) != 0) {
    return invalid_config(fmt::format(
        "the DistinguishedName of the new key store is {} and not {}: keep the name, or restart "
        "with ssl.allow.dn.changes=true",
        distinguished_name(subject_of(after)), distinguished_name(subject_of(before))));
  }
  if (allowed.alternative_names) return {};
  const auto wanted = alternative_names_of(before);
  const auto present = alternative_names_of(after);
  for (int i = 0; i < sk_GENERAL_NAME_num(wanted.get()); ++i) {
    GENERAL_NAME* const name = sk_GENERAL_NAME_value(wanted.get(), i);
    bool is_kept = false;
    for (int k = 0; k < sk_GENERAL_NAME_num(present.get()) && !is_kept; ++k)
      is_kept = GENERAL_NAME_cmp(name, sk_GENERAL_NAME_value(present.get(), k)) == 0;
    if (is_kept) continue;
    return invalid_config(
        fmt::format("the SubjectAltNames of the new key store lack {}: keep the name, or restart "
                    "with ssl.allow.san.changes=true",
                    to_text(name)));
  }
  return {};
}

struct FreeConnection {
  void operator()(SSL* ssl) const { SSL_free(ssl); }
};
using Connection = std::unique_ptr<SSL, FreeConnection>;

// Whether this side has finished.  `peer`: what messages call the other side.
wire::Result<bool> advance(SSL* ssl, std::string_view peer) {
  ERR_clear_error();
  const int status = SSL_do_handshake(ssl);
  if (status == 1) return true;
  if (SSL_get_error(ssl, status) == SSL_ERROR_WANT_READ) return false;
  const long verified = SSL_get_verify_result(ssl);
  const std::string reason = openssl_error();
  return invalid_config(fmt::format("the TLS handshake with the {} fails: {}", peer,
                                    verified == X509_V_OK ? reason : describe_refusal(verified)));
}

}  // namespace

wire::Status check_same_identity(const TlsContext& before, const TlsContext& after,
                                 AllowedChanges allowed) {
  const bool allows_all = allowed.distinguished_name && allowed.alternative_names;
  if (allows_all && before.keys().empty() == after.keys().empty()) return {};
  if (before.keys().size() != after.keys().size()) {
    return invalid_config(
        fmt::format("the new key store has {} keys and the old one {}: that change needs a restart",
                    after.keys().size(), before.keys().size()));
  }
  // Aliases, and with them the order, may change.
  std::vector<const KeyEntry*> successors;
  for (const KeyEntry& entry : after.keys()) successors.push_back(&entry);
  for (const KeyEntry& entry : before.keys()) {
    const auto found = std::find_if(successors.begin(), successors.end(), [&](const auto* each) {
      return check_successor(entry, *each, allowed).ok();
    });
    if (found == successors.end()) return check_successor(entry, *successors.front(), allowed);
    successors.erase(found);
  }
  return {};
}

wire::Status try_handshake(std::shared_ptr<const TlsContext> client,
                           std::shared_ptr<const TlsContext> server) {
  const Connection of_client(SSL_new(client->get()));
  const Connection of_server(SSL_new(server->get()));
  CHECK(of_client != nullptr && of_server != nullptr);
  const std::array pipes = {BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem())};
  for (BIO* const pipe : pipes) BIO_up_ref(pipe);  // both sides own it
  SSL_set_bio(of_client.get(), pipes[0], pipes[1]);
  SSL_set_bio(of_server.get(), pipes[1], pipes[0]);
  SSL_set_connect_state(of_client.get());
  SSL_set_accept_state(of_server.get());
  constexpr int kRoundsMax = 8;  // a handshake takes three
  for (int round = 0; round < kRoundsMax; ++round) {
    const auto client_done = advance(of_client.get(), "server");
    if (!client_done.ok()) return client_done.error();
    const auto server_done = advance(of_server.get(), "client");
    if (!server_done.ok()) return server_done.error();
    if (*client_done && *server_done) return {};
  }
  return invalid_config("the TLS handshake does not end");
}

}  // namespace tls
