// sasl.kerberos.principal.to.local.rules: which user a Kerberos principal is.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/platform/security/principals/java_text.h"
#include "cmd/platform/security/principals/name_pattern.h"
#include "wire/base/result.h"

namespace security {

class KerberosRules {
 public:
  // Each is DEFAULT, or RULE:[components:format](pattern)s/from/to/g with /L or /U behind it for lower or upper
  // case; all behind the brackets may be left out.
  static wire::Result<KerberosRules> parse(const std::vector<std::string>& rules,
                                           std::string default_realm);

  // The user of "name@REALM" or "name/host@REALM": that of the first rule that fits.  Nothing if none does, or if that
  // makes no plain name.
  std::optional<std::string> apply(std::string_view principal) const;

 private:
  struct Rule {
    bool is_default = false;
    size_t components = 0;             // without the realm
    std::string format;                // $0 is the realm, $1 the name, $2 the host
    std::optional<NamePattern> match;  // of what the format gives
    std::optional<NamePattern> from;
    std::string to;
    NamePattern::Count count = NamePattern::Count::kFirst;
    LetterCase letters = LetterCase::kUnchanged;
  };
  static wire::Result<Rule> parse_rule(std::string_view text);

  std::vector<Rule> rules_;
  std::string default_realm_;
};

}  // namespace security
