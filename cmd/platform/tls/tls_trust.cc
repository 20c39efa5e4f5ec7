#include "cmd/platform/tls/tls_trust.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include "wire/base/text.h"

namespace tls {
namespace {

// OpenSSL's security level 1: no MD5 or SHA-1.
constexpr int kSecurityBitsMin = 80;
// By their length: OpenSSL rounds the strength of a shorter key up.
constexpr int kRsaBitsMin = 1024;
constexpr int kEcBitsMin = 224;
constexpr int kUnknownAuthority = X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY;

struct Free {
  void operator()(NAME_CONSTRAINTS* constraints) const { NAME_CONSTRAINTS_free(constraints); }
  void operator()(ASN1_BIT_STRING* bits) const { ASN1_BIT_STRING_free(bits); }
  void operator()(STACK_OF(X509) * list) const { sk_X509_free(list); }
  void operator()(STACK_OF(ASN1_OBJECT) * list) const { sk_ASN1_OBJECT_free(list); }
};

// Null if the certificate has none.
template <typename Extension, typename Deleter = Free>
std::unique_ptr<Extension, Deleter> extension_of(const X509* certificate, int name) {
  return std::unique_ptr<Extension, Deleter>(
      static_cast<Extension*>(X509_get_ext_d2i(certificate, name, nullptr, nullptr)));
}

bool is_self_issued(const X509* certificate) {
  return X509_NAME_cmp(X509_get_subject_name(certificate), X509_get_issuer_name(certificate)) == 0;
}

bool may_have_issued(X509* issuer, X509* certificate) {
  if (X509_NAME_cmp(X509_get_subject_name(issuer), X509_get_issuer_name(certificate)) != 0)
    return false;
  const ASN1_OCTET_STRING* const wanted = X509_get0_authority_key_id(certificate);
  const ASN1_OCTET_STRING* const own = X509_get0_subject_key_id(issuer);
  return wanted == nullptr || own == nullptr || ASN1_OCTET_STRING_cmp(wanted, own) == 0;
}

bool has_strong_key(const X509* certificate) {
  const EVP_PKEY* const key = X509_get0_pubkey(certificate);
  if (key == nullptr || EVP_PKEY_get_security_bits(key) < kSecurityBitsMin) return false;
  const int type = EVP_PKEY_get_base_id(key);
  if (type == EVP_PKEY_RSA || type == EVP_PKEY_RSA_PSS || type == EVP_PKEY_DSA)
    return EVP_PKEY_get_bits(key) >= kRsaBitsMin;
  return type != EVP_PKEY_EC || EVP_PKEY_get_bits(key) >= kEcBitsMin;
}

// What holds for each certificate below the trust anchor.
int check_certificate(X509* certificate) {
  const uint32_t flags = X509_get_extension_flags(certificate);
  if ((flags & (EXFLAG_INVALID | EXFLAG_PROXY)) != 0) return X509_V_ERR_INVALID_EXTENSION;
  if ((flags & EXFLAG_CRITICAL) != 0) return X509_V_ERR_UNHANDLED_CRITICAL_EXTENSION;
  int bits = 0;
  if (X509_get_signature_info(certificate, nullptr, nullptr, &bits, nullptr) != 1 ||
      bits < kSecurityBitsMin) {
    return X509_V_ERR_CA_MD_TOO_WEAK;
  }
  // Zero stands for a date that cannot be read.
  if (X509_cmp_current_time(X509_get0_notBefore(certificate)) >= 0)
    return X509_V_ERR_CERT_NOT_YET_VALID;
  if (X509_cmp_current_time(X509_get0_notAfter(certificate)) <= 0)
    return X509_V_ERR_CERT_HAS_EXPIRED;
  return X509_V_OK;
}

// From the peer's certificate to the trust anchor.
using Path = std::vector<X509*>;

bool has_alternative_name(const X509* certificate, int type) {
  const auto names = extension_of<GENERAL_NAMES, OpensslFree>(certificate, NID_subject_alt_name);
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    if (sk_GENERAL_NAME_value(names.get(), i)->type == type) return true;
  }
  return false;
}

std::string bytes_of(const ASN1_STRING* text) {
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
          static_cast<size_t>(ASN1_STRING_length(text))};
}

// Empty if it is no text.
std::string lower_text_of(const ASN1_STRING* name) {
  unsigned char* text = nullptr;
  const int size = ASN1_STRING_to_UTF8(&text, name);
  if (size < 0) return {};
  std::string lower =
      wire::to_lower({reinterpret_cast<const char*>(text), static_cast<size_t>(size)});
  OPENSSL_free(text);
  return lower;
}

// In lower case; empty if there is none.
std::string last_common_name(const X509* certificate) {
  const X509_NAME* const subject = X509_get_subject_name(certificate);
  for (int i = X509_NAME_entry_count(subject) - 1; i >= 0; --i) {
    const X509_NAME_ENTRY* const entry = X509_NAME_get_entry(subject, i);
    if (OBJ_obj2nid(X509_NAME_ENTRY_get_object(entry)) == NID_commonName)
      return lower_text_of(X509_NAME_ENTRY_get_data(entry));
  }
  return {};
}

struct HostName {
  int type;           // GEN_DNS or GEN_IPADD
  std::string bytes;  // of an address: 4 or 16
};

// Nothing if the text is neither an IP address nor a DNS name.
std::optional<HostName> parse_host_name(const std::string& text) {
  constexpr std::string_view kOfHosts = "abcdefghijklmnopqrstuvwxyz0123456789-.:";
  if (text.empty() || text.find_first_not_of(kOfHosts) != std::string::npos) return std::nullopt;
  std::array<char, sizeof(in6_addr)> address{};
  if (::inet_pton(AF_INET, text.c_str(), address.data()) == 1)
    return HostName{GEN_IPADD, {address.data(), sizeof(in_addr)}};
  if (::inet_pton(AF_INET6, text.c_str(), address.data()) == 1)
    return HostName{GEN_IPADD, {address.data(), address.size()}};
  const std::string labels = "." + text + ".";
  for (const char* const wrong : {":", "..", ".-"}) {
    if (labels.find(wrong) != std::string::npos) return std::nullopt;
  }
  return HostName{GEN_DNS, text};
}

// REQUIRES: both are of one type.
bool is_in_subtree(const HostName& name, const GENERAL_NAME& base) {
  if (name.type == GEN_DNS) {
    const std::string domain = wire::to_lower(bytes_of(base.d.dNSName));
    return domain.empty() || name.bytes == domain ||
           name.bytes.ends_with(domain.starts_with('.') ? domain : "." + domain);
  }
  const std::string range = bytes_of(base.d.iPAddress);  // an address and its mask
  const size_t size = name.bytes.size();
  if (range.size() != 2 * size) return false;
  for (size_t i = 0; i < size; ++i) {
    if (((name.bytes[i] ^ range[i]) & range[size + i]) != 0) return false;
  }
  return true;
}

// Nothing if no subtree is of the name's type.
std::optional<bool> is_in_any(const HostName& name, const STACK_OF(GENERAL_SUBTREE) * subtrees) {
  std::optional<bool> found;
  for (int i = 0; i < sk_GENERAL_SUBTREE_num(subtrees); ++i) {
    const GENERAL_NAME& base = *sk_GENERAL_SUBTREE_value(subtrees, i)->base;
    if (base.type != name.type) continue;
    if (is_in_subtree(name, base)) return true;
    found = false;
  }
  return found;
}

// As Java: the CN stands in for missing alternative names of its type.  OpenSSL skips a CN without
// a dot, such as admin, and knows no addresses there.
int check_common_name(const X509* certificate, const NAME_CONSTRAINTS& constraints) {
  const auto name = parse_host_name(last_common_name(certificate));
  if (!name || has_alternative_name(certificate, name->type)) return X509_V_OK;
  if (is_in_any(*name, constraints.excludedSubtrees).value_or(false))
    return X509_V_ERR_EXCLUDED_VIOLATION;
  return is_in_any(*name, constraints.permittedSubtrees).value_or(true)
             ? X509_V_OK
             : X509_V_ERR_PERMITTED_VIOLATION;
}

int check_name_constraints(const Path& path, size_t authority) {
  const auto constraints = extension_of<NAME_CONSTRAINTS>(path[authority], NID_name_constraints);
  if (constraints == nullptr) return X509_V_OK;
  for (size_t i = 0; i < authority; ++i) {
    if (i > 0 && is_self_issued(path[i])) continue;
    if (const int error = NAME_CONSTRAINTS_check(path[i], constraints.get()); error != X509_V_OK)
      return error;
    // Java ignores the constraints of a trust anchor, so users named like no host pass there.
    if (authority + 1 == path.size()) continue;
    if (const int error = check_common_name(path[i], *constraints); error != X509_V_OK)
      return error;
  }
  // OpenSSL would take an IPv4 address for a DNS name.
  const auto name = parse_host_name(last_common_name(path[0]));
  if (name && name->type == GEN_IPADD && authority + 1 < path.size()) return X509_V_OK;
  return has_alternative_name(path[0], GEN_DNS)
             ? X509_V_OK
             : NAME_CONSTRAINTS_check_CN(path[0], constraints.get());
}

int check_authority(const Path& path, size_t at) {
  X509* const authority = path[at];
  if (!has_strong_key(authority)) return X509_V_ERR_CA_KEY_TOO_SMALL;
  if (at + 1 == path.size()) {
    // Version 1 has no extensions to say that it is an authority.  Only 1 stands for CA:TRUE.
    if (X509_get_version(authority) != X509_VERSION_1 && X509_check_ca(authority) != 1)
      return X509_V_ERR_INVALID_CA;
  } else {
    if (X509_check_ca(authority) != 1) return X509_V_ERR_INVALID_CA;
    const long length_max = X509_get_pathlen(authority);
    const auto length = std::count_if(path.begin() + 1, path.begin() + static_cast<long>(at),
                                      [](X509* each) { return !is_self_issued(each); });
    if (length_max >= 0 && length > length_max) return X509_V_ERR_PATH_LENGTH_EXCEEDED;
  }
  return check_name_constraints(path, at);
}

// Policies only matter where an authority demands one.
int check_policies(const Path& path) {
  const auto demands_policy = [](const X509* each) {
    return X509_get_ext_by_NID(each, NID_policy_constraints, -1) >= 0;
  };
  if (std::none_of(path.begin(), path.end() - 1, demands_policy)) return X509_V_OK;
  const std::unique_ptr<STACK_OF(X509), Free> certificates(sk_X509_new_null());
  for (X509* const each : path) sk_X509_push(certificates.get(), each);
  const std::unique_ptr<STACK_OF(ASN1_OBJECT), Free> accepted(sk_ASN1_OBJECT_new_null());
  sk_ASN1_OBJECT_push(accepted.get(), OBJ_nid2obj(NID_any_policy));
  X509_POLICY_TREE* tree = nullptr;
  int is_explicit = 0;
  const int result = X509_policy_check(&tree, &is_explicit, certificates.get(), accepted.get(), 0);
  X509_policy_tree_free(tree);
  return result == X509_PCY_TREE_VALID ? X509_V_OK : X509_V_ERR_NO_EXPLICIT_POLICY;
}

int check_path(const Path& path) {
  // From the anchor down, so that a stranger cannot make us compute with keys of its own.
  for (size_t i = path.size() - 1; i > 0; --i) {
    if (X509_verify(path[i - 1], X509_get0_pubkey(path[i])) != 1) return kUnknownAuthority;
  }
  for (size_t i = 0; i + 1 < path.size(); ++i) {
    if (const int error = check_certificate(path[i]); error != X509_V_OK) return error;
  }
  for (size_t i = 1; i < path.size(); ++i) {
    if (const int error = check_authority(path, i); error != X509_V_OK) return error;
  }
  return check_policies(path);
}

// Tries every path: an authority may have several certificates, of which some have expired.
class PathSearch {
 public:
  PathSearch(X509* certificate, const std::vector<X509*>& sent, const Certificates& trusted)
      : sent_(sent), trusted_(trusted), path_({certificate}) {}

  int run() { return extend() ? X509_V_OK : error_; }

 private:
  static constexpr size_t kLengthMax = 10;

  bool take_step(X509* issuer) {
    if (steps_left_ == 0 || !may_have_issued(issuer, path_.back())) return false;
    --steps_left_;
    path_.push_back(issuer);
    return true;
  }

  bool extend() {
    for (const auto& anchor : trusted_) {
      if (!take_step(anchor.get())) continue;
      const int error = check_path(path_);
      if (error == X509_V_OK) return true;
      if (error_ == kUnknownAuthority) error_ = error;
      path_.pop_back();
    }
    if (path_.size() == kLengthMax) return false;
    for (X509* const issuer : sent_) {
      if (std::find(path_.begin(), path_.end(), issuer) != path_.end() || !take_step(issuer))
        continue;
      if (extend()) return true;
      path_.pop_back();
    }
    return false;
  }

  const std::vector<X509*>& sent_;
  const Certificates& trusted_;
  Path path_;
  // Certificates of one name make many paths, and a handshake runs on a shard.
  int steps_left_ = 64;
  int error_ = kUnknownAuthority;
};

// As Java's EndEntityChecker.  For a missing extension OpenSSL reports all bits as set.
int check_purpose(X509* certificate, PeerRole role) {
  const bool is_client = role == PeerRole::kClient;
  const uint32_t usage =
      role == PeerRole::kServerOfRsaKeyExchange ? KU_KEY_ENCIPHERMENT : KU_DIGITAL_SIGNATURE;
  const uint32_t purposes = XKU_ANYEKU | (is_client ? XKU_SSL_CLIENT : XKU_SSL_SERVER | XKU_SGC);
  const auto type = extension_of<ASN1_BIT_STRING>(certificate, NID_netscape_cert_type);
  const bool fits =
      (X509_get_key_usage(certificate) & usage) != 0 &&
      (X509_get_extended_key_usage(certificate) & purposes) != 0 &&
      (type == nullptr || ASN1_BIT_STRING_get_bit(type.get(), is_client ? 0 : 1) == 1);
  return fits ? X509_V_OK : X509_V_ERR_INVALID_PURPOSE;
}

bool matches_label(std::string_view label, std::string_view pattern) {
  size_t star = pattern.find('*');
  if (star == std::string_view::npos) return label == pattern;
  if (!label.starts_with(pattern.substr(0, star))) return false;
  for (; star != std::string_view::npos; star = pattern.find('*')) {
    const size_t at = label.find(pattern.substr(0, star));
    if (at == std::string_view::npos) return false;
    label.remove_prefix(at + star);
    pattern.remove_prefix(star + 1);
  }
  return label.ends_with(pattern);
}

// A star stands for a part of one label, and not of the last.
bool matches_host(std::string_view host, std::string_view pattern) {
  if (pattern.empty()) return false;
  for (size_t dot = pattern.find('.'); dot != std::string_view::npos; dot = pattern.find('.')) {
    const size_t end = host.find('.');
    if (end == std::string_view::npos ||
        !matches_label(host.substr(0, end), pattern.substr(0, dot)))
      return false;
    host.remove_prefix(end + 1);
    pattern.remove_prefix(dot + 1);
  }
  return host == pattern;
}

}  // namespace

int verify_peer(X509* certificate, const std::vector<X509*>& sent, const Certificates& trusted,
                PeerRole role) {
  if (!has_strong_key(certificate)) return X509_V_ERR_EE_KEY_TOO_SMALL;
  const auto is_it = [&](const auto& each) { return X509_cmp(each.get(), certificate) == 0; };
  if (std::any_of(trusted.begin(), trusted.end(), is_it)) return X509_V_OK;
  // A signature that does not fit on one path is no error of the connection.
  ERR_set_mark();
  const int error = PathSearch(certificate, sent, trusted).run();
  ERR_pop_to_mark();
  return error != X509_V_OK ? error : check_purpose(certificate, role);
}

bool is_for_host_name(X509* certificate, const std::string& host) {
  const std::string wanted = wire::to_lower(host);
  if (has_alternative_name(certificate, GEN_DNS)) {
    const auto names = extension_of<GENERAL_NAMES, OpensslFree>(certificate, NID_subject_alt_name);
    for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
      const GENERAL_NAME* const name = sk_GENERAL_NAME_value(names.get(), i);
      if (name->type == GEN_DNS && matches_host(wanted, lower_text_of(name->d.dNSName)))
        return true;
    }
    return false;
  }
  return matches_host(wanted, last_common_name(certificate));
}

std::string describe_refusal(long reason) {
  switch (reason) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return "its certificate has expired";
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return "its certificate is not valid yet, by the clock of this machine";
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return "its certificate is for another name: dial a name that it has, or set "
             "ssl.endpoint.identification.algorithm to nothing";
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
      return "its certificate is of an unknown authority: name the authority's certificate "
             "(ssl.truststore.location, ssl.ca.location)";
    case X509_V_ERR_CA_MD_TOO_WEAK:
      return "its certificate is signed with SHA-1 or MD5, which is too weak: have it signed with "
             "SHA-256";
    case X509_V_ERR_EE_KEY_TOO_SMALL:
    case X509_V_ERR_CA_KEY_TOO_SMALL:
      return "the key of its certificate or of an issuer is too weak: RSA needs 1024 bits, EC 224";
    case X509_V_ERR_INVALID_CA:
      return "the issuer of its certificate is no authority: the issuer needs basicConstraints "
             "CA:TRUE, and keyCertSign if it has a keyUsage";
    case X509_V_ERR_INVALID_PURPOSE:
      return "its certificate is for another purpose: keyUsage needs digitalSignature, and "
             "extendedKeyUsage clientAuth for a client or serverAuth for a server";
    default:
      return std::string("its certificate is refused: ") + X509_verify_cert_error_string(reason);
  }
}

}  // namespace tls
