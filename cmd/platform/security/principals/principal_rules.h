// ssl.principal.mapping.rules: which user the name in a certificate stands for.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/platform/security/principals/java_text.h"
#include "wire/base/result.h"

namespace security {

class NamePattern;

class PrincipalRules {
 public:
  // DEFAULT alone: the name itself.
  PrincipalRules();
  // RULE:pattern/replacement/L, RULE:pattern/replacement/, DEFAULT: the first that fits counts.
  static wire::Result<PrincipalRules> parse(std::string_view text);

  // Nothing if no rule fits, or if the first that does has a wrong replacement.
  std::optional<std::string> apply(const std::string& name) const;

 private:
  struct Rule {
    std::shared_ptr<const NamePattern> pattern;  // null: DEFAULT
    std::string replacement;
    LetterCase letters = LetterCase::kUnchanged;
  };

  std::vector<Rule> rules_;
};

}  // namespace security
