#include "cmd/platform/security/jaas.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "wire/base/text.h"

namespace security {
namespace {

using cluster::config::invalid_config;
using cluster::config::Properties;

struct JaasToken {
  enum class Kind { kWord, kText, kSign, kEnd, kUnclosed };
  Kind kind = Kind::kEnd;
  std::string text;

  bool is(char sign) const { return kind == Kind::kSign && text.front() == sign; }
};

bool is_word(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || (c & 0x80) != 0 ||
         std::string_view("._-$*@:+").find(c) != std::string_view::npos;
}

class Tokens {
 public:
  explicit Tokens(std::string_view text) : text_(text) {}

  JaasToken next() {
    skip_space();
    if (at_ == text_.size()) return {};
    const char first = text_[at_];
    if (first == '"' || first == '\'') return quoted(first);
    if (!is_word(first)) return {JaasToken::Kind::kSign, std::string(1, text_[at_++])};
    const size_t begin = at_;
    while (at_ < text_.size() && is_word(text_[at_])) ++at_;
    return {JaasToken::Kind::kWord, std::string(text_.substr(begin, at_ - begin))};
  }

 private:
  void skip_space() {
    while (at_ < text_.size()) {
      if (std::isspace(static_cast<unsigned char>(text_[at_])) != 0) {
        ++at_;
      } else if (text_.substr(at_).starts_with("//")) {
        at_ = std::min(text_.find('\n', at_), text_.size());
      } else if (text_.substr(at_).starts_with("/*")) {
        const size_t end = text_.find("*/", at_ + 2);
        at_ = end == std::string_view::npos ? text_.size() : end + 2;
      } else {
        return;
      }
    }
  }

  // With the escapes of Java's StreamTokenizer.
  JaasToken quoted(char quote) {
    JaasToken token{JaasToken::Kind::kText, {}};
    for (++at_; at_ < text_.size() && text_[at_] != '\n'; ++at_) {
      const char c = text_[at_];
      if (c == quote) {
        ++at_;
        return token;
      }
      if (c == '\\' && at_ + 1 < text_.size()) {
        token.text += escaped();
      } else {
        token.text += c;
      }
    }
    return {JaasToken::Kind::kUnclosed, {}};
  }

  char escaped() {
    const char c = text_[++at_];
    constexpr std::string_view kLetters = "abfnrtv";
    constexpr std::string_view kMeanings = "\a\b\f\n\r\t\v";
    if (const size_t found = kLetters.find(c); found != std::string_view::npos)
      return kMeanings[found];
    if (c < '0' || c > '7') return c;
    const size_t digits_max = c <= '3' ? 3 : 2;
    int value = c - '0';
    for (size_t digits = 1; digits < digits_max && at_ + 1 < text_.size() &&
                            text_[at_ + 1] >= '0' && text_[at_ + 1] <= '7';
         ++digits) {
      value = value * 8 + (text_[++at_] - '0');
    }
    return static_cast<char>(value);
  }

  const std::string_view text_;
  size_t at_ = 0;
};

bool is_control_flag(const std::string& text) {
  const std::string flag = wire::to_lower(text);
  return flag == "required" || flag == "requisite" || flag == "sufficient" || flag == "optional";
}

// A class, and not a password that was written in its place.
std::string shown(const std::string& module) {
  return module.ends_with("LoginModule") ? module : "a login module";
}

// From behind the module's name to its semicolon.  Words of a value without quotes look like options: errors
// repeat none.
wire::Result<LoginModule> read_module(std::string name, Tokens& tokens) {
  LoginModule module;
  module.name = std::move(name);
  const JaasToken flag = tokens.next();
  if (flag.kind == JaasToken::Kind::kEnd) {
    return invalid_config(
        fmt::format("JAAS: \"required\" is missing behind {}", shown(module.name)));
  }
  if (!is_control_flag(flag.text)) {
    return invalid_config(fmt::format(
        "JAAS: behind {} comes required, requisite, sufficient or optional", shown(module.name)));
  }
  for (int number = 1;; ++number) {
    const JaasToken key = tokens.next();
    if (key.is(';')) return module;
    if (key.kind == JaasToken::Kind::kEnd || key.is('}')) {
      return invalid_config(
          fmt::format("JAAS: {} does not end with a semicolon", shown(module.name)));
    }
    if (key.kind == JaasToken::Kind::kUnclosed)
      return invalid_config(fmt::format("JAAS: a quote of {} is not closed", shown(module.name)));
    const bool is_assigned = key.kind != JaasToken::Kind::kSign && tokens.next().is('=');
    const JaasToken value = is_assigned ? tokens.next() : JaasToken();
    if (value.kind != JaasToken::Kind::kWord && value.kind != JaasToken::Kind::kText) {
      return invalid_config(
          fmt::format("JAAS: option {} of {} is not of the form name=\"value\": put values in "
                      "quotes, and end the module with a semicolon",
                      number, shown(module.name)));
    }
    module.options[key.text] = value.text;
  }
}

// As Java's PropertyExpander: ${{...}} and an unclosed ${ stay, and replacements are not expanded again.
wire::Result<std::string> expand(std::string_view value, const Properties& system_properties) {
  std::string expanded;
  for (size_t begin = value.find("${"); begin != std::string_view::npos; begin = value.find("${")) {
    const bool is_literal = value.substr(begin).starts_with("${{");
    const size_t end = value.find(is_literal ? "}}" : "}", begin);
    if (end == std::string_view::npos) break;
    if (is_literal) {
      expanded += value.substr(0, end + 2);
      value.remove_prefix(end + 2);
      continue;
    }
    const std::string_view name = value.substr(begin + 2, end - begin - 2);
    const auto found = system_properties.find(name);
    if (name != "/" && found == system_properties.end()) {
      return invalid_config(fmt::format(
          "the system property of ${{{0}}} is not set: add -D{0}=VALUE to KAFKA_OPTS", name));
    }
    expanded += value.substr(0, begin);
    expanded += name == "/" ? name : std::string_view(found->second);
    value.remove_prefix(end + 1);
  }
  expanded += value;
  return expanded;
}

wire::Status expand_options(LoginModule& module, const Properties& system_properties) {
  for (auto& [key, value] : module.options) {
    auto expanded = expand(value, system_properties);
    if (!expanded.ok()) {
      return invalid_config(
          fmt::format("JAAS: {} of {}: {}", key, shown(module.name), expanded.error().detail));
    }
    // An unset shell variable in -Dname=$VARIABLE must not become an empty password.
    if (expanded->empty() && !value.empty()) {
      return invalid_config(fmt::format(
          "JAAS: {} of {} is empty after {} is replaced: give the system property a value", key,
          shown(module.name), value));
    }
    value = *std::move(expanded);
  }
  return {};
}

constexpr std::string_view kPlain = "org.apache.kafka.common.security.plain.PlainLoginModule";
constexpr std::string_view kScram = "org.apache.kafka.common.security.scram.ScramLoginModule";
constexpr std::string_view kOAuth =
    "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule";
constexpr std::string_view kKerberos = "com.sun.security.auth.module.Krb5LoginModule";
// It has no part in Kafka's mechanisms.
constexpr std::string_view kZooKeeper = "org.apache.zookeeper.server.auth.DigestLoginModule";

// A name without a package stands for the known class.
bool is_class(const LoginModule& module, std::string_view name) {
  return module.name == name || module.name == name.substr(name.rfind('.') + 1);
}

std::string_view class_of(std::string_view mechanism) {
  if (mechanism == "PLAIN") return kPlain;
  if (mechanism == "GSSAPI") return kKerberos;
  return mechanism == "OAUTHBEARER" ? kOAuth : kScram;
}

wire::Status check_classes(std::string_view mechanism, const std::vector<LoginModule>& modules) {
  constexpr std::array kKnown = {kPlain, kScram, kOAuth, kKerberos, kZooKeeper};
  for (const LoginModule& module : modules) {
    const auto is_it = [&](std::string_view name) { return is_class(module, name); };
    if (std::any_of(kKnown.begin(), kKnown.end(), is_it)) continue;
    return invalid_config(
        fmt::format("JAAS: the login module {} is a Java class, which Odradek cannot run: remove "
                    "it, and use {} for {}",
                    module.name, class_of(mechanism), mechanism));
  }
  return {};
}

// The first module of one of two classes that has a username; null if there is none.
const LoginModule* find_username(const std::vector<LoginModule>& modules, std::string_view one,
                                 std::string_view other) {
  const auto found = std::find_if(modules.begin(), modules.end(), [&](const LoginModule& module) {
    return (is_class(module, one) || is_class(module, other)) &&
           module.option("username") != nullptr;
  });
  return found == modules.end() ? nullptr : &*found;
}

bool has_user(const LoginModule& users, const LoginModule& client) {
  const std::string* const expected = users.option("user_" + *client.option("username"));
  const std::string* const password = client.option("password");
  return expected != nullptr && password != nullptr && *expected == *password;
}

std::optional<LoginModule> select_password_login(std::string_view wanted,
                                                 const std::vector<LoginModule>& modules) {
  LoginModule login{std::string(wanted), {}};
  bool has_module = false;
  for (const LoginModule& module : modules) {
    if (!is_class(module, wanted)) continue;
    has_module = true;
    login.options.insert(module.options.begin(), module.options.end());
  }
  const LoginModule* const first = find_username(modules, kPlain, kScram);
  if (first == nullptr) return has_module ? std::optional(login) : std::nullopt;
  // Java always takes the first.  That of the mechanism's own module is what the operator meant, unless
  // only the first can log in.
  const LoginModule* client = find_username(modules, wanted, wanted);
  if (client == nullptr || (has_user(login, *first) && !has_user(login, *client))) client = first;
  for (const char* const key : {"username", "password"}) {
    if (const std::string* const value = client->option(key)) login.options[key] = *value;
  }
  return login;
}

}  // namespace

const std::string* LoginModule::option(std::string_view key) const {
  const auto found = options.find(key);
  return found == options.end() ? nullptr : &found->second;
}

std::string_view LoginModule::short_name() const {
  return std::string_view(name).substr(name.rfind('.') + 1);
}

wire::Result<LoginModule> parse_jaas_config(std::string_view text) {
  Tokens tokens(text);
  JaasToken name = tokens.next();
  if (name.kind != JaasToken::Kind::kWord)
    return invalid_config("JAAS: it begins with the class of a login module");
  auto module = read_module(std::move(name.text), tokens);
  if (module.ok() && tokens.next().kind != JaasToken::Kind::kEnd) {
    return invalid_config(
        "JAAS: sasl.jaas.config has one login module, and this has something behind it");
  }
  return module;
}

wire::Result<JaasFile> parse_jaas_file(std::string_view text, const Properties& system_properties) {
  Tokens tokens(text);
  JaasFile file;
  for (JaasToken name = tokens.next(); name.kind != JaasToken::Kind::kEnd; name = tokens.next()) {
    const bool is_name = name.kind == JaasToken::Kind::kWord || name.kind == JaasToken::Kind::kText;
    if (!is_name || !tokens.next().is('{'))
      return invalid_config("JAAS: a file has contexts like KafkaServer { ... };");
    std::vector<LoginModule>& modules = file[name.text];
    for (JaasToken module = tokens.next(); !module.is('}'); module = tokens.next()) {
      if (module.kind != JaasToken::Kind::kWord) {
        return invalid_config(
            fmt::format("JAAS: the context {} has login modules and ends with }};", name.text));
      }
      auto read = read_module(std::move(module.text), tokens);
      if (!read.ok()) return read.error();
      if (auto expanded = expand_options(*read, system_properties); !expanded.ok())
        return expanded.error();
      modules.push_back(*std::move(read));
    }
    if (!tokens.next().is(';'))
      return invalid_config(fmt::format("JAAS: the context {} ends with }};", name.text));
  }
  return file;
}

wire::Result<std::optional<LoginModule>> select_login(std::string_view mechanism,
                                                      const std::vector<LoginModule>& modules) {
  if (auto checked = check_classes(mechanism, modules); !checked.ok()) return checked.error();
  const std::string_view wanted = class_of(mechanism);
  if (wanted == kPlain || wanted == kScram) return select_password_login(wanted, modules);
  std::optional<LoginModule> login;
  for (const LoginModule& module : modules) {
    if (!is_class(module, wanted)) continue;
    if (!login) {
      login = module;
    } else if (wanted == kOAuth) {
      // The second one's rules for tokens would be dropped.
      return invalid_config(
          "JAAS: a context has more than one OAuthBearerLoginModule: put all options into one");
    }
  }
  if (login && wanted == kKerberos) {
    for (const LoginModule& module : modules) {
      if (const std::string* const name = module.option("serviceName"))
        login->options.emplace("serviceName", *name);
    }
  }
  return login;
}

}  // namespace security
