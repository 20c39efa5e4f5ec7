// odradek-kerberos: the calls of MIT Kerberos, for odradek, which starts it for the first listener or client with GSSAPI.
//
//   odradek-kerberos accept PRINCIPAL KEYTAB
//   odradek-kerberos initiate SERVICE@HOST PRINCIPAL KEYTAB CACHE      (what is empty is left to krb5.conf)
//   odradek-kerberos resume SERVICE@HOST                               (an initiator that imports its credential)
//
// A program of its own, because Debian has Kerberos as shared libraries only: the packages' odradek is static, runs without
// them, and could not load them.  And an initiator waits for its KDC.  Standard input is the socket to odradek;
// with that it ends.
#include <cstdio>
#include <cstdlib>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <gssapi/gssapi.h>
#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>
#include <krb5/krb5.h>
#include <strings.h>
#include <unistd.h>

#include "cmd/platform/kerberos/message.h"
#include "cmd/platform/os/memory_file/memory_file.h"

namespace kerberos {
namespace {

constexpr int kSocket = STDIN_FILENO;

gss_buffer_desc buffer_of(std::string& text) {
  return {text.size(), text.data()};
}

// Takes what the library has allocated.
std::string take(gss_buffer_desc& buffer) {
  std::string text;
  if (buffer.length > 0) text.assign(static_cast<const char*>(buffer.value), buffer.length);
  OM_uint32 ignored = 0;
  gss_release_buffer(&ignored, &buffer);
  return text;
}

// The words of libkrb5, such as "Clock skew too great"; of GSSAPI if it has none.
std::string reason_of(OM_uint32 major, OM_uint32 minor) {
  const bool is_of_krb5 = minor != 0;
  OM_uint32 more = 0;
  OM_uint32 ignored = 0;
  gss_buffer_desc text{};
  gss_display_status(&ignored, is_of_krb5 ? minor : major,
                     is_of_krb5 ? GSS_C_MECH_CODE : GSS_C_GSS_CODE, gss_mech_krb5, &more, &text);
  return take(text);
}

Message failure(OM_uint32 major, OM_uint32 minor) {
  // As Apache Kafka has it.
  const auto code = static_cast<krb5_error_code>(minor);
  const bool is_for_now = code == KRB5KRB_AP_ERR_REPEAT || code == KRB5KRB_AP_ERR_TKT_NYV;
  return {0, static_cast<uint32_t>(is_for_now ? Outcome::kFailedForNow : Outcome::kFailed),
          reason_of(major, minor)};
}

Message done(std::string bytes) {
  return {0, static_cast<uint32_t>(Outcome::kDone), std::move(bytes)};
}

class Credential {
 public:
  // Either of them returns the realm of names without one, or why there is no credential.
  Message open_acceptor(std::string principal, const std::string& keytab);
  Message open_initiator(std::string target, std::string principal, const std::string& keytab,
                         const std::string& cache);
  Message set_target(std::string target);

  Message serve(Message request);
  void forget(uint64_t context);

 private:
  using Store = std::vector<gss_key_value_element_desc>;

  Message acquire(std::string principal, gss_cred_usage_t usage, Store store);
  Message step(gss_ctx_id_t& context, std::string token);

  gss_cred_id_t credential_ = GSS_C_NO_CREDENTIAL;
  gss_name_t target_ = GSS_C_NO_NAME;  // of an initiator
  std::map<uint64_t, gss_ctx_id_t> contexts_;
};

std::string default_realm() {
  krb5_context context = nullptr;
  if (krb5_init_context(&context) != 0) return {};
  char* realm = nullptr;
  std::string text;
  if (krb5_get_default_realm(context, &realm) == 0) {
    text = realm;
    krb5_free_default_realm(context, realm);
  }
  krb5_free_context(context);
  return text;
}

// Java takes the prefix of a keytab or ticket cache in any case, libkrb5 only in upper case.
std::string with_known_prefix(std::string name) {
  constexpr std::string_view kFile = "FILE:";
  if (::strncasecmp(name.c_str(), kFile.data(), kFile.size()) == 0)
    name.replace(0, kFile.size(), kFile);
  return name;
}

std::string name_of(krb5_context context, krb5_const_principal principal) {
  char* name = nullptr;
  if (krb5_unparse_name(context, principal, &name) != 0) return {};
  std::string text = name;
  krb5_free_unparsed_name(context, name);
  return text;
}

krb5_error_code read_principals(krb5_context context, const std::string& keytab,
                                std::set<std::string>& principals) {
  krb5_keytab table = nullptr;
  krb5_error_code error = krb5_kt_resolve(context, keytab.c_str(), &table);
  if (error != 0) return error;
  krb5_kt_cursor cursor = nullptr;
  error = krb5_kt_start_seq_get(context, table, &cursor);
  if (error == 0) {
    for (krb5_keytab_entry entry{}; krb5_kt_next_entry(context, table, &entry, &cursor) == 0;) {
      principals.insert(name_of(context, entry.principal));
      krb5_free_keytab_entry_contents(context, &entry);
    }
    krb5_kt_end_seq_get(context, table, &cursor);
  }
  krb5_kt_close(context, table);
  return error;
}

// Empty if the keytab has a key of the principal.
std::string fault_of_keytab(krb5_context context, std::string principal,
                            const std::string& keytab) {
  std::set<std::string> principals;
  if (const krb5_error_code error = read_principals(context, keytab, principals); error != 0) {
    const char* const reason = krb5_get_error_message(context, error);
    std::string text = "cannot read the keytab " + keytab + ": " + reason;
    krb5_free_error_message(context, reason);
    return text;
  }
  if (krb5_principal parsed = nullptr; krb5_parse_name(context, principal.c_str(), &parsed) == 0) {
    principal = name_of(context, parsed);  // with the default realm
    krb5_free_principal(context, parsed);
  }
  if (principals.contains(principal)) return {};
  std::string others;
  for (const std::string& each : principals) others += (others.empty() ? "" : ", ") + each;
  return "the keytab " + keytab + " has no key of " + principal +
         (others.empty() ? ": it is empty" : ", only of " + others) +
         ". Correct principal or keyTab in the JAAS configuration";
}

// The library's own words name neither, and for an initiator they point to kinit.
Message explain_by_keytab(Message opened, const std::string& principal, const std::string& keytab) {
  if (static_cast<Outcome>(opened.code) == Outcome::kDone || keytab.empty()) return opened;
  std::string fault;
  if (krb5_context context = nullptr; krb5_init_context(&context) == 0) {
    fault = fault_of_keytab(context, principal, keytab);
    krb5_free_context(context);
  }
  opened.bytes =
      fault.empty() ? opened.bytes + " (" + principal + " with the keytab " + keytab + ")" : fault;
  return opened;
}

Message Credential::acquire(std::string principal, gss_cred_usage_t usage, Store store) {
  OM_uint32 minor = 0;
  gss_name_t name = GSS_C_NO_NAME;
  if (!principal.empty()) {
    // Not as a host's service: the library would ask name servers for the host.
    gss_buffer_desc text = buffer_of(principal);
    const OM_uint32 major =
        gss_import_name(&minor, &text, const_cast<gss_OID>(GSS_KRB5_NT_PRINCIPAL_NAME), &name);
    if (GSS_ERROR(major)) return failure(major, minor);
  }
  gss_OID_set_desc mechanisms{1, const_cast<gss_OID>(gss_mech_krb5)};
  const gss_key_value_set_desc elements{static_cast<OM_uint32>(store.size()), store.data()};
  const OM_uint32 major = gss_acquire_cred_from(&minor, name, GSS_C_INDEFINITE, &mechanisms, usage,
                                                &elements, &credential_, nullptr, nullptr);
  OM_uint32 ignored = 0;
  gss_release_name(&ignored, &name);
  return GSS_ERROR(major) ? failure(major, minor) : done(default_realm());
}

Message Credential::open_acceptor(std::string principal, const std::string& keytab) {
  // Without a replay cache, who has recorded a login could repeat it: few clients ask for mutual authentication.  Like
  // Java's it is in memory, where no disk holds up a login and none has to be writable.  If the system has no
  // such files, the library takes its default cache on the disk.
  const auto replays = os::create_memory_file("replays");
  const std::string cache = "file2:" + replays.value_or("");
  Store store;
  if (replays) store.push_back({"rcache", cache.c_str()});
  if (!keytab.empty()) store.push_back({"keytab", keytab.c_str()});
  return acquire(std::move(principal), GSS_C_ACCEPT, std::move(store));
}

Message Credential::set_target(std::string target) {
  OM_uint32 minor = 0;
  gss_buffer_desc text = buffer_of(target);
  const OM_uint32 major = gss_import_name(&minor, &text, GSS_C_NT_HOSTBASED_SERVICE, &target_);
  return GSS_ERROR(major) ? failure(major, minor) : done({});
}

Message Credential::open_initiator(std::string target, std::string principal,
                                   const std::string& keytab, const std::string& cache) {
  Message named = set_target(std::move(target));
  if (static_cast<Outcome>(named.code) != Outcome::kDone) return named;
  Store store;
  if (!keytab.empty()) {
    store.push_back({"client_keytab", keytab.c_str()});
    store.push_back({"ccache", "MEMORY:odradek"});
  } else if (!cache.empty()) {
    store.push_back({"ccache", cache.c_str()});
  }
  return acquire(std::move(principal), GSS_C_INITIATE, std::move(store));
}

Message Credential::step(gss_ctx_id_t& context, std::string token) {
  gss_buffer_desc input = buffer_of(token);
  gss_buffer_desc output{};
  OM_uint32 minor = 0;
  const OM_uint32 major =
      target_ == GSS_C_NO_NAME
          ? gss_accept_sec_context(&minor, &context, credential_, &input, GSS_C_NO_CHANNEL_BINDINGS,
                                   nullptr, nullptr, &output, nullptr, nullptr, nullptr)
          : gss_init_sec_context(&minor, credential_, &context, target_,
                                 const_cast<gss_OID>(gss_mech_krb5), GSS_C_INTEG_FLAG, 0,
                                 GSS_C_NO_CHANNEL_BINDINGS, &input, nullptr, &output, nullptr,
                                 nullptr);
  std::string next = take(output);
  if (GSS_ERROR(major)) return failure(major, minor);
  const auto outcome = major == GSS_S_CONTINUE_NEEDED ? Outcome::kContinues : Outcome::kDone;
  return {0, static_cast<uint32_t>(outcome), std::move(next)};
}

Message Credential::serve(Message request) {
  gss_ctx_id_t& context = contexts_.try_emplace(request.context, GSS_C_NO_CONTEXT).first->second;
  gss_buffer_desc input = buffer_of(request.bytes);
  gss_buffer_desc output{};
  OM_uint32 minor = 0;
  OM_uint32 major = GSS_S_NO_CONTEXT;
  switch (static_cast<Operation>(request.code)) {
    case Operation::kStep:
      return step(context, std::move(request.bytes));
    case Operation::kWrap:
      major = gss_wrap(&minor, context, 0, GSS_C_QOP_DEFAULT, &input, nullptr, &output);
      break;
    case Operation::kUnwrap:
      major = gss_unwrap(&minor, context, &input, &output, nullptr, nullptr);
      break;
    case Operation::kPeer: {
      gss_name_t peer = GSS_C_NO_NAME;
      major = gss_inquire_context(&minor, context, &peer, nullptr, nullptr, nullptr, nullptr,
                                  nullptr, nullptr);
      if (!GSS_ERROR(major)) major = gss_display_name(&minor, peer, &output, nullptr);
      OM_uint32 ignored = 0;
      gss_release_name(&ignored, &peer);
      break;
    }
    case Operation::kLifetime: {
      OM_uint32 seconds = 0;
      major = gss_context_time(&minor, context, &seconds);
      if (!GSS_ERROR(major)) return done(std::to_string(seconds));
      break;
    }
    case Operation::kExport:
      major = gss_export_cred(&minor, credential_, &output);
      break;
    case Operation::kImport:
      major = gss_import_cred(&minor, &input, &credential_);
      break;
    case Operation::kForget:
      break;
  }
  return GSS_ERROR(major) ? failure(major, minor) : done(take(output));
}

void Credential::forget(uint64_t context) {
  const auto found = contexts_.find(context);
  if (found == contexts_.end()) return;
  OM_uint32 ignored = 0;
  gss_delete_sec_context(&ignored, &found->second, GSS_C_NO_BUFFER);
  contexts_.erase(found);
}

int run(const std::vector<std::string>& arguments) {
  Credential credential;
  Message opened;
  if (arguments.size() == 3 && arguments[0] == "accept") {
    const std::string keytab = with_known_prefix(arguments[2]);
    opened =
        explain_by_keytab(credential.open_acceptor(arguments[1], keytab), arguments[1], keytab);
  } else if (arguments.size() == 5 && arguments[0] == "initiate") {
    const std::string keytab = with_known_prefix(arguments[3]);
    const std::string cache = with_known_prefix(arguments[4]);
    opened = explain_by_keytab(credential.open_initiator(arguments[1], arguments[2], keytab, cache),
                               arguments[2], keytab);
  } else if (arguments.size() == 2 && arguments[0] == "resume") {
    opened = credential.set_target(arguments[1]);
  } else {
    std::fputs("odradek starts this program itself, for SASL's mechanism GSSAPI\n", stderr);
    return 2;
  }
  if (!send_message(kSocket, opened)) return 1;
  for (Message request; receive_message(kSocket, request);) {
    const uint64_t context = request.context;
    if (static_cast<Operation>(request.code) == Operation::kForget) {
      credential.forget(context);
      continue;
    }
    Message response = credential.serve(std::move(request));
    response.context = context;
    if (!send_message(kSocket, response)) return 1;
  }
  return 0;
}

}  // namespace
}  // namespace kerberos

int main(int argc, char** argv) {
  return kerberos::run({argv + 1, argv + argc});
}
