#include "cluster/security/first_users.h"

#include <map>
#include <optional>
#include <string>
#include <utility>

#include <fmt/core.h>

#include "cluster/config/config_text.h"
#include "cluster/security/scram.h"
#include "wire/base/base64.h"
#include "wire/base/number.h"
#include "wire/base/text.h"

namespace cluster::security {
namespace {

using config::invalid_config;
using Fields = std::map<std::string, std::string, std::less<>>;

constexpr size_t kSaltBytes = 32;

// Where a field ends: at a comma that is not in quotes.  Apache's parser ends it there, too, and then refuses the rest.
size_t field_end(std::string_view text) {
  const size_t comma = std::min(text.find(','), text.size());
  const size_t quote = text.find("=\"");
  if (quote == std::string_view::npos || quote > comma) return comma;
  const size_t closing = text.find("\",", quote + 2);
  return closing == std::string_view::npos ? (text.ends_with('"') ? text.size() : comma)
                                           : closing + 1;
}

// name=anna,password="secret"
wire::Result<Fields> parse_fields(std::string_view text) {
  Fields fields;
  while (!text.empty()) {
    const size_t end = field_end(text);
    const std::string_view field = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    const size_t equals = field.find('=');
    if (equals == std::string_view::npos)
      return invalid_config("a SCRAM credential has a part without an equals sign");
    std::string_view value = field.substr(equals + 1);
    if (value.size() >= 2 && value.starts_with('"') && value.ends_with('"'))
      value = value.substr(1, value.size() - 2);
    fields[std::string(field.substr(0, equals))] = value;
  }
  return fields;
}

std::optional<std::string> take(Fields& fields, std::string_view name) {
  const auto found = fields.find(name);
  if (found == fields.end()) return std::nullopt;
  std::string value = std::move(found->second);
  fields.erase(found);
  return value;
}

std::string random_salt(wire::Random& random) {
  std::string salt;
  while (salt.size() < kSaltBytes) salt += static_cast<char>(random.next());
  return salt;
}

wire::Result<int32_t> read_iterations(Fields& fields, ScramMechanism mechanism) {
  const auto text = take(fields, "iterations");
  if (!text) return kScramIterationsMin;
  const auto number = wire::parse_number<int32_t>(*text);
  if (!number) return invalid_config(fmt::format("Failed to parse iterations count: {}", *text));
  const int32_t count = *number;
  if (count < kScramIterationsMin || count > kScramIterationsMax) {
    return invalid_config(
        fmt::format("The 'iterations' value must be {} {} for add-scram using {}",
                    count < kScramIterationsMin ? ">=" : "<=",
                    count < kScramIterationsMin ? kScramIterationsMin : kScramIterationsMax,
                    scram_name(mechanism)));
  }
  return count;
}

}  // namespace

wire::Result<metadata::MetadataRecord> parse_first_user(std::string_view text,
                                                        wire::Random& random) {
  const size_t equals = text.find('=');
  const auto mechanism = scram_by_name(text.substr(0, equals));
  if (equals == std::string_view::npos || !mechanism) {
    return invalid_config(
        "a SCRAM credential begins with SCRAM-SHA-256= or SCRAM-SHA-512=, as in "
        "SCRAM-SHA-256=[name=anna,password=secret]");
  }
  std::string_view inside = text.substr(equals + 1);
  if (!inside.starts_with('['))
    return invalid_config("Expected configuration string to start with [");
  if (!inside.ends_with(']')) return invalid_config("Expected configuration string to end with ]");
  inside = inside.substr(1, inside.size() - 2);

  auto fields = parse_fields(inside);
  if (!fields.ok()) return fields.error();
  const auto name = take(*fields, "name");
  if (!name) return invalid_config("You must supply 'name' to add-scram");
  const auto salt_text = take(*fields, "salt");
  const auto iterations = read_iterations(*fields, *mechanism);
  if (!iterations.ok()) return iterations.error();
  const auto password = take(*fields, "password");
  const auto salted_text = take(*fields, "saltedpassword");
  if (!password && !salted_text)
    return invalid_config("You must supply one of 'password' or 'saltedpassword' to add-scram");
  if (!password && !salt_text)
    return invalid_config("You must supply 'salt' with 'saltedpassword' to add-scram");
  if (!fields->empty()) {
    return invalid_config(fmt::format("Unknown SCRAM configurations: {}", fields->begin()->first));
  }
  const auto salt = salt_text ? wire::decode_base64(*salt_text) : random_salt(random);
  if (!salt) return invalid_config("Failed to decode given salt: it is not base64");
  const auto salted = password ? scram_salted_password(*mechanism, *password, *salt, *iterations)
                               : wire::decode_base64(*salted_text);
  if (!salted) return invalid_config("Failed to decode given saltedPassword: it is not base64");
  return credential_record(*name, *mechanism,
                           scram_credential(*mechanism, *salt, *salted, *iterations));
}

wire::Result<std::vector<metadata::MetadataRecord>> parse_first_users(std::string_view text,
                                                                      wire::Random& random) {
  std::vector<metadata::MetadataRecord> users;
  for (std::string_view line : wire::split_words(text, "\n")) {
    line = wire::trim(line, " \r");
    if (line.empty()) continue;
    auto user = parse_first_user(line, random);
    if (!user.ok()) return user.error();
    users.push_back(*std::move(user));
  }
  return users;
}

}  // namespace cluster::security
