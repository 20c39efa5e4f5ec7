// The keys, certificates and rules that TLS connections of one listener, or to other servers, share.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "cmd/platform/tls/key_store.h"
#include "cmd/platform/tls/tls_settings.h"
#include "wire/base/result.h"

using SSL_CTX = struct ssl_ctx_st;

namespace tls {

class TlsContext {
 public:
  using ReadFile = std::function<wire::Result<std::string>(const std::string& path)>;

  // INVALID_CONFIG names the property that is wrong.
  static wire::Result<std::shared_ptr<const TlsContext>> for_server(const TlsSettings& settings,
                                                                    const ReadFile& read_file);
  static wire::Result<std::shared_ptr<const TlsContext>> for_client(const TlsSettings& settings,
                                                                    const ReadFile& read_file);
  // One that trusts whom this one trusts, and shows no certificate.  REQUIRES: this is a client's.
  wire::Result<std::shared_ptr<const TlsContext>> without_keys() const;
  ~TlsContext();
  TlsContext(const TlsContext&) = delete;
  TlsContext& operator=(const TlsContext&) = delete;

  // REQUIRES: this outlives the connections that are made of it.
  SSL_CTX* get() const { return context_; }
  bool checks_host() const { return checks_host_; }
  // Those of the key store that can be used.
  const std::vector<KeyEntry>& keys() const { return keys_; }

 private:
  explicit TlsContext(SSL_CTX* context) : context_(context) {}
  wire::Status set_rules(const TlsSettings& settings);
  wire::Status set_keys(const TlsSettings& settings, const ReadFile& read_file);
  wire::Status set_trust(const TlsSettings& settings, const ReadFile& read_file);
  wire::Status ask_for_certificates(const TlsSettings& settings, const ReadFile& read_file);

  SSL_CTX* const context_;
  std::vector<KeyEntry> keys_;
  Certificates trusted_;  // empty: the system's authorities count
  bool checks_host_ = true;
};

}  // namespace tls
