#include "cmd/platform/tls/tls_context.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/core.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <unistd.h>

#include "cluster/config/config_text.h"
#include "cmd/platform/tls/distinguished_name.h"
#include "cmd/platform/tls/tls_trust.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace tls {
namespace {

using cluster::config::invalid_config;

// One of these is seen from its bytes, and need not be the one that was named.
bool is_known_type(std::string_view type) {
  const std::string wanted = wire::to_lower(type);
  return wanted.empty() || wanted == "jks" || wanted == "pkcs12" || wanted == "pem";
}

bool is_set(const StoreSettings& store) {
  return !store.location.empty() || !store.pem.empty();
}

// What messages call a store.
std::string key_store_name(const StoreSettings& store) {
  return store.pem.empty() ? "ssl.keystore.location=" + store.location
                           : "ssl.keystore.key with ssl.keystore.certificate.chain";
}
std::string trust_store_name(const StoreSettings& store) {
  return store.pem.empty() ? "ssl.truststore.location=" + store.location
                           : "ssl.truststore.certificates";
}

wire::Error store_error(std::string_view name, std::string_view detail) {
  return invalid_config(fmt::format("{}: {}", name, detail));
}

wire::Result<std::string> content_of(const StoreSettings& store, std::string_view name,
                                     const TlsContext::ReadFile& read_file) {
  if (!is_known_type(store.type)) {
    return store_error(
        name,
        fmt::format("a store of the type {} cannot be read; take JKS, PKCS12 or PEM", store.type));
  }
  if (!store.pem.empty()) return store.pem;
  auto read = read_file(store.location);
  if (!read.ok()) return store_error(name.substr(0, name.find('=')), read.error().detail);
  return read;
}

// OpenSSL looks for authorities where the system that built this program has them; others have them in a
// file elsewhere.
void trust_system(SSL_CTX* context) {
  SSL_CTX_set_default_verify_paths(context);
  if (::access(X509_get_default_cert_dir(), F_OK) == 0 ||
      ::access(X509_get_default_cert_file(), F_OK) == 0) {
    return;
  }
  constexpr std::array kBundles = {"/etc/ssl/certs/ca-certificates.crt",  // Alpine, Arch
                                   "/etc/pki/tls/certs/ca-bundle.crt",    // Fedora, Red Hat
                                   "/etc/ssl/ca-bundle.pem",              // SUSE
                                   "/etc/ssl/cert.pem"};                  // macOS
  for (const char* const bundle : kBundles) {
    if (SSL_CTX_load_verify_file(context, bundle) == 1) break;
  }
  openssl_error();  // of the files that are not there
}

struct Suites {
  std::string of_1_2;
  std::string of_1_3;
};

// Java's names of cipher suites are the standard's, OpenSSL has its own for those before TLS 1.3.
Suites find_suites(SSL_CTX* context, const std::vector<std::string>& names) {
  SSL_CTX_set_cipher_list(context, "ALL:!aNULL:!PSK:!SRP");
  Suites suites;
  STACK_OF(SSL_CIPHER)* const known = SSL_CTX_get_ciphers(context);
  for (const std::string& name : names) {
    for (int i = 0; i < sk_SSL_CIPHER_num(known); ++i) {
      const SSL_CIPHER* const cipher = sk_SSL_CIPHER_value(known, i);
      const char* const standard = SSL_CIPHER_standard_name(cipher);
      if (name != SSL_CIPHER_get_name(cipher) && (standard == nullptr || name != standard))
        continue;
      std::string& list =
          SSL_CIPHER_get_kx_nid(cipher) == NID_kx_any ? suites.of_1_3 : suites.of_1_2;
      list += (list.empty() ? "" : ":") + std::string(SSL_CIPHER_get_name(cipher));
    }
  }
  return suites;
}

// As Java, this offers no version for which it has no cipher suite.
wire::Status set_versions_and_suites(SSL_CTX* context, const TlsSettings& settings) {
  const auto is_enabled = [&](std::string_view version) {
    return std::find(settings.protocols.begin(), settings.protocols.end(), version) !=
           settings.protocols.end();
  };
  bool has_1_2 = is_enabled("TLSv1.2");
  bool has_1_3 = is_enabled("TLSv1.3");
  if (!has_1_2 && !has_1_3) {
    return invalid_config(
        "ssl.enabled.protocols has neither TLSv1.2 nor TLSv1.3: add one; earlier versions are too "
        "weak and not supported");
  }
  if (!settings.cipher_suites.empty()) {
    const Suites suites = find_suites(context, settings.cipher_suites);
    has_1_2 = has_1_2 && !suites.of_1_2.empty();
    has_1_3 = has_1_3 && !suites.of_1_3.empty();
    if (!has_1_2 && !has_1_3) {
      return invalid_config(
          "ssl.cipher.suites has no supported suite for the versions in ssl.enabled.protocols: "
          "take "
          "one with AES or CHACHA20; those with 3DES, RC4, NULL or anon are too weak");
    }
    SSL_CTX_set_ciphersuites(context, suites.of_1_3.c_str());
    if (has_1_2) SSL_CTX_set_cipher_list(context, suites.of_1_2.c_str());
  }
  SSL_CTX_set_min_proto_version(context, has_1_2 ? TLS1_2_VERSION : TLS1_3_VERSION);
  SSL_CTX_set_max_proto_version(context, has_1_3 ? TLS1_3_VERSION : TLS1_2_VERSION);
  return {};
}

// Why OpenSSL has just refused a certificate of the key store.
std::string describe_unusable(const X509* certificate) {
  const int reason = ERR_GET_REASON(ERR_peek_last_error());
  std::string words = openssl_error();
  if (reason == SSL_R_CA_MD_TOO_WEAK) words = describe_refusal(X509_V_ERR_CA_MD_TOO_WEAK);
  if (reason == SSL_R_EE_KEY_TOO_SMALL || reason == SSL_R_CA_KEY_TOO_SMALL)
    words = describe_refusal(X509_V_ERR_EE_KEY_TOO_SMALL);
  return fmt::format("{} cannot be used: {}",
                     distinguished_name(*X509_get_subject_name(certificate)), words);
}

// Makes it the context's key of its type.  Issuers that OpenSSL refuses leave the chain: a peer that has
// them in its trust store does not need them.
wire::Status use_key(SSL_CTX* context, KeyEntry& entry, std::vector<std::string>& warnings) {
  if (SSL_CTX_use_certificate(context, entry.chain.front().get()) != 1 ||
      SSL_CTX_use_PrivateKey(context, entry.key.get()) != 1) {
    return invalid_config(describe_unusable(entry.chain.front().get()));
  }
  SSL_CTX_clear_chain_certs(context);
  for (size_t i = 1; i < entry.chain.size(); ++i) {
    if (SSL_CTX_add1_chain_cert(context, entry.chain[i].get()) == 1) continue;
    warnings.push_back(describe_unusable(entry.chain[i].get()));
    entry.chain.resize(i);
  }
  return {};
}

PeerRole role_of_peer(const SSL* ssl) {
  if (SSL_is_server(ssl) == 1) return PeerRole::kClient;
  const SSL_CIPHER* const cipher = SSL_get_pending_cipher(ssl);
  const bool decrypts = cipher != nullptr && SSL_CIPHER_get_kx_nid(cipher) == NID_kx_rsa;
  return decrypts ? PeerRole::kServerOfRsaKeyExchange : PeerRole::kServer;
}

// Against the name or address that the connection was told to expect, if any.
int check_host(X509* certificate, X509_VERIFY_PARAM* expected) {
  const char* const name = X509_VERIFY_PARAM_get0_host(expected, 0);
  if (name != nullptr && !is_for_host_name(certificate, name)) return X509_V_ERR_HOSTNAME_MISMATCH;
  ERR_set_mark();  // OpenSSL takes the lack of an address for an error
  char* const address = X509_VERIFY_PARAM_get1_ip_asc(expected);
  ERR_pop_to_mark();
  const bool fits = address == nullptr || X509_check_ip_asc(certificate, address, 0) == 1;
  OPENSSL_free(address);
  return fits ? X509_V_OK : X509_V_ERR_IP_ADDRESS_MISMATCH;
}

// In the place of X509_verify_cert().
int verify(X509_STORE_CTX* request, void* trusted) {
  const auto* const ssl = static_cast<const SSL*>(
      X509_STORE_CTX_get_ex_data(request, SSL_get_ex_data_X509_STORE_CTX_idx()));
  X509* const certificate = X509_STORE_CTX_get0_cert(request);
  STACK_OF(X509)* const untrusted = X509_STORE_CTX_get0_untrusted(request);
  std::vector<X509*> sent;
  for (int i = 0; i < sk_X509_num(untrusted); ++i) sent.push_back(sk_X509_value(untrusted, i));
  int error =
      verify_peer(certificate, sent, *static_cast<const Certificates*>(trusted), role_of_peer(ssl));
  if (error == X509_V_OK) error = check_host(certificate, X509_STORE_CTX_get0_param(request));
  X509_STORE_CTX_set_error(request, error);
  return error == X509_V_OK ? 1 : 0;
}

bool is_accepted(const X509* certificate, const STACK_OF(X509_NAME) * authorities) {
  for (int i = 0; i < sk_X509_NAME_num(authorities); ++i) {
    const X509_NAME* const name = sk_X509_NAME_value(authorities, i);
    if (X509_NAME_cmp(name, X509_get_issuer_name(certificate)) == 0 ||
        X509_NAME_cmp(name, X509_get_subject_name(certificate)) == 0) {
      return true;
    }
  }
  return false;
}

// A client shows the first key whose issuer the server accepts, and else none: a server that only
// requests a certificate refuses a wrong one, but admits a client without.
int choose_key(SSL* ssl, void* keys) {
  SSL_certs_clear(ssl);
  const STACK_OF(X509_NAME)* const authorities = SSL_get0_peer_CA_list(ssl);
  for (const KeyEntry& entry : *static_cast<const std::vector<KeyEntry>*>(keys)) {
    const bool fits = sk_X509_NAME_num(authorities) <= 0 ||
                      std::any_of(entry.chain.begin(), entry.chain.end(), [&](const auto& each) {
                        return is_accepted(each.get(), authorities);
                      });
    if (!fits) continue;
    bool is_used = SSL_use_certificate(ssl, entry.chain.front().get()) == 1 &&
                   SSL_use_PrivateKey(ssl, entry.key.get()) == 1;
    for (size_t i = 1; is_used && i < entry.chain.size(); ++i)
      is_used = SSL_add1_chain_cert(ssl, entry.chain[i].get()) == 1;
    return is_used ? 1 : 0;
  }
  return 1;
}

}  // namespace

TlsContext::~TlsContext() {
  SSL_CTX_free(context_);
}

wire::Status TlsContext::set_rules(const TlsSettings& settings) {
  // Keys of 1,024 bits and the like, which Java takes too.
  SSL_CTX_set_security_level(context_, 1);
  SSL_CTX_set_options(
      context_, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_IGNORE_UNEXPECTED_EOF);
  // An idle connection holds no buffers.  set_keys() completes chains once, not each handshake.
  SSL_CTX_set_mode(context_, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                                 SSL_MODE_NO_AUTO_CHAIN);
  SSL_CTX_set_read_ahead(context_, 1);
  return set_versions_and_suites(context_, settings);
}

wire::Status TlsContext::set_keys(const TlsSettings& settings, const ReadFile& read_file) {
  const std::string name = key_store_name(settings.key_store);
  auto bytes = content_of(settings.key_store, name, read_file);
  if (!bytes.ok()) return bytes.error();
  // A listener or a dynamic config may name another store, which has its own key.
  if (!settings.key_location.empty() && settings.key_store.pem.empty() &&
      bytes->find("-----BEGIN") != std::string::npos &&
      bytes->find("PRIVATE KEY-----") == std::string::npos) {
    const auto key = read_file(settings.key_location);
    if (!key.ok()) return store_error("odradek.ssl.key.location", key.error().detail);
    *bytes += "\n" + *key;
  }
  auto store =
      read_key_store(*bytes, {.store = settings.key_store.password, .key = settings.key_password});
  if (!store.ok()) return store_error(name, store.error().detail);
  // From the last to the first, as a key replaces the one of its type.
  for (auto entry = store->keys.rbegin(); entry != store->keys.rend(); ++entry) {
    if (entry->chain.size() == 1) append_issuers(entry->chain, {&trusted_});
    if (auto used = use_key(context_, *entry, store->warnings); used.ok()) {
      keys_.insert(keys_.begin(), std::move(*entry));
    } else {
      store->warnings.push_back(used.error().detail);
    }
  }
  if (keys_.empty()) return store_error(name, store->warnings.back());
  for (const std::string& warning : store->warnings) wire::log::warn("{}: {}", name, warning);
  return {};
}

wire::Status TlsContext::set_trust(const TlsSettings& settings, const ReadFile& read_file) {
  if (!is_set(settings.trust_store)) {
    trust_system(context_);
    return {};
  }
  const std::string name = trust_store_name(settings.trust_store);
  const auto bytes = content_of(settings.trust_store, name, read_file);
  if (!bytes.ok()) return bytes.error();
  auto store = read_trust_store(*bytes, settings.trust_store.password);
  if (!store.ok()) return store_error(name, store.error().detail);
  for (const auto& certificate : store->left_out) {
    wire::log::warn(
        "{}: {} is in the file, but is not a trusted entry: to trust it, add it with keytool "
        "-importcert",
        name, distinguished_name(*X509_get_subject_name(certificate.get())));
  }
  trusted_ = std::move(store->trusted);
  SSL_CTX_set_cert_verify_callback(context_, verify, &trusted_);
  return {};
}

wire::Status TlsContext::ask_for_certificates(const TlsSettings& settings,
                                              const ReadFile& read_file) {
  if (settings.checks_revocation) {
    return invalid_config(
        "com.sun.net.ssl.checkRevocation=true: Odradek checks no revocation lists and would admit "
        "revoked certificates: deny their principals by ACLs, and remove the system property");
  }
  if (!is_set(settings.trust_store)) {
    wire::log::warn(
        "ssl.client.auth is set without ssl.truststore.location: every certificate of the system's "
        "public authorities is admitted");
  }
  if (auto set = set_trust(settings, read_file); !set.ok()) return set;
  // Java's clients choose their certificate by these names.
  for (const auto& certificate : trusted_) SSL_CTX_add_client_CA(context_, certificate.get());
  const int mode = settings.client_auth == ClientAuth::kRequired
                       ? SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT
                       : SSL_VERIFY_PEER;
  SSL_CTX_set_verify(context_, mode, nullptr);
  return {};
}

wire::Result<std::shared_ptr<const TlsContext>> TlsContext::for_server(const TlsSettings& settings,
                                                                       const ReadFile& read_file) {
  const std::shared_ptr<TlsContext> context(new TlsContext(SSL_CTX_new(TLS_server_method())));
  if (auto set = context->set_rules(settings); !set.ok()) return set.error();
  SSL_CTX_set_options(context->context_, SSL_OP_CIPHER_SERVER_PREFERENCE);
  // For the suites TLS_DHE_*.  Only where they are named: their key exchange is slow.
  if (!settings.cipher_suites.empty()) SSL_CTX_set_dh_auto(context->context_, 1);
  // Each context has its own session cache and ticket keys, so no session outlives its trust store.
  constexpr std::string_view kSessions = "odradek";
  SSL_CTX_set_session_id_context(context->context_,
                                 reinterpret_cast<const unsigned char*>(kSessions.data()),
                                 kSessions.size());
  if (!is_set(settings.key_store)) {
    return invalid_config(
        "ssl.keystore.location is not set: a listener with TLS needs a key and its certificate");
  }
  if (settings.client_auth == ClientAuth::kInvalid)
    return invalid_config("ssl.client.auth must be required, requested or none");
  if (settings.client_auth != ClientAuth::kNone) {
    if (auto set = context->ask_for_certificates(settings, read_file); !set.ok())
      return set.error();
  }
  if (auto set = context->set_keys(settings, read_file); !set.ok()) return set.error();
  return std::shared_ptr<const TlsContext>(context);
}

wire::Result<std::shared_ptr<const TlsContext>> TlsContext::for_client(const TlsSettings& settings,
                                                                       const ReadFile& read_file) {
  const std::shared_ptr<TlsContext> context(new TlsContext(SSL_CTX_new(TLS_client_method())));
  if (auto set = context->set_rules(settings); !set.ok()) return set.error();
  if (auto set = context->set_trust(settings, read_file); !set.ok()) return set.error();
  if (is_set(settings.key_store)) {
    if (auto set = context->set_keys(settings, read_file); !set.ok()) return set.error();
    SSL_CTX_set_cert_cb(context->context_, choose_key, &context->keys_);
  }
  SSL_CTX_set_verify(context->context_, SSL_VERIFY_PEER, nullptr);
  context->checks_host_ = settings.checks_host;
  return std::shared_ptr<const TlsContext>(context);
}

wire::Result<std::shared_ptr<const TlsContext>> TlsContext::without_keys() const {
  const std::shared_ptr<TlsContext> context(new TlsContext(SSL_CTX_new(TLS_client_method())));
  if (auto set = context->set_rules({}); !set.ok()) return set.error();
  for (const auto& certificate : trusted_)
    context->trusted_.emplace_back(X509_dup(certificate.get()));
  if (trusted_.empty()) {
    trust_system(context->context_);
  } else {
    SSL_CTX_set_cert_verify_callback(context->context_, verify, &context->trusted_);
  }
  SSL_CTX_set_verify(context->context_, SSL_VERIFY_PEER, nullptr);
  context->checks_host_ = checks_host_;
  return std::shared_ptr<const TlsContext>(context);
}

}  // namespace tls
