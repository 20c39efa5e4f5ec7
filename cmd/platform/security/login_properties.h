// Typed access to the properties of a client's login.
//
// Keeps the first bad value, so that a caller reads all its properties and checks status() once.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "cmd/platform/security/jaas.h"
#include "cmd/platform/tls/tls_settings.h"
#include "wire/base/result.h"

namespace security {

class LoginProperties {
 public:
  explicit LoginProperties(tls::FindProperty find) : find_(std::move(find)) {}

  // Trimmed.  A blank value counts as not set.
  std::optional<std::string> text(const std::string& name) const;
  int64_t integer(const std::string& name, int64_t otherwise, int64_t min, int64_t max);
  double fraction(const std::string& name, double otherwise, double min, double max);
  bool flag(const std::string& name);
  // One of `known`, or empty if the property is not set.  Any other class is an error, because the login would
  // silently differ from the configured one.
  std::string_view java_class(const std::string& name, std::span<const std::string_view> known);

  // INVALID_CONFIG names the first property with a bad value.
  const wire::Status& status() const { return status_; }

 private:
  void refuse(const std::string& name, std::string_view value, std::string_view rule);

  const tls::FindProperty find_;
  wire::Status status_;
};

std::string_view trim_blanks(std::string_view text);
// Trimmed.  A blank value counts as not set.
std::optional<std::string> option_text(const LoginModule& module, std::string_view name);
bool is_option_true(const LoginModule& module, std::string_view name);

// Reads a token, an assertion or its key.  Such files are replaced while the process runs, so any thread may call this.
// INVALID_CONFIG names the property, the path and the system's reason.
wire::Result<std::string> read_credential_file(std::string_view property, const std::string& path);

}  // namespace security
