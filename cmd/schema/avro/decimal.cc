#include "cmd/schema/avro/decimal.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/numbers.h"

namespace schema::avro {
namespace {

constexpr size_t kDecimalBytesMax = 64;
constexpr int64_t kDecimalDigitsMax = 150;  // which these bytes can hold

bool has_sign(std::string_view bytes) {
  return static_cast<uint8_t>(bytes.front()) >= 0x80;
}

void multiply_and_add(std::string& bytes, unsigned factor, unsigned carry) {
  for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte) {
    carry += static_cast<uint8_t>(*byte) * factor;
    *byte = static_cast<char>(carry);
    carry >>= 8;
  }
}

void negate(std::string& bytes) {
  for (char& byte : bytes) byte = static_cast<char>(~byte);
  multiply_and_add(bytes, 1, 1);
}

bool has_precision_for(const Node& type, std::string_view unscaled) {
  const int64_t digits = std::ssize(unscaled) - (unscaled.starts_with('-') ? 1 : 0);
  return digits <= (*type.source)["precision"].integer().value_or(kDecimalDigitsMax);
}

}  // namespace

std::optional<size_t> scale_of(const Node& type) {
  const Json& source = *type.source;
  const int64_t scale = source["scale"].integer().value_or(0);
  if (source["logicalType"].text() != "decimal" || scale < 0 || scale > kDecimalDigitsMax)
    return std::nullopt;
  return static_cast<size_t>(scale);
}

std::optional<std::string> decimal_text(std::string_view bytes, size_t scale) {
  if (bytes.empty() || bytes.size() > kDecimalBytesMax) return std::nullopt;
  std::string rest(bytes);
  if (has_sign(bytes)) negate(rest);
  std::string text;
  while (text.size() <= scale || rest.find_first_not_of('\0') != std::string::npos) {
    unsigned remainder = 0;
    for (char& byte : rest) {
      remainder = remainder << 8 | static_cast<uint8_t>(byte);
      byte = static_cast<char>(remainder / 10);
      remainder %= 10;
    }
    text += static_cast<char>('0' + remainder);
  }
  if (scale > 0) text.insert(scale, ".");
  if (has_sign(bytes)) text += '-';
  std::ranges::reverse(text);
  return text;
}

std::optional<std::string> unscaled_text(std::string_view number, size_t scale) {
  const bool is_negative = number.starts_with('-');
  number.remove_prefix(is_negative ? 1 : 0);
  int32_t exponent = 0;
  if (const size_t mark = number.find_first_of("eE"); mark != std::string_view::npos) {
    if (!absl::SimpleAtoi(std::string(number.substr(mark + 1)), &exponent)) return std::nullopt;
    number = number.substr(0, mark);
  }
  const size_t point = std::min(number.find('.'), number.size());
  std::string digits(number);
  digits.erase(point, 1);
  if (point == 0 || digits.find_first_not_of("0123456789") != std::string::npos)
    return std::nullopt;
  digits.erase(digits.find_last_not_of('0') + 1);
  if (digits.empty()) return "0";
  const int64_t zeros = static_cast<int64_t>(point + scale) + exponent - std::ssize(digits);
  if (zeros < 0 || zeros > kDecimalDigitsMax) return std::nullopt;
  digits.replace(0, digits.find_first_not_of('0'), is_negative ? "-" : "");
  return digits.append(static_cast<size_t>(zeros), '0');
}

std::optional<std::string> unscaled_bytes(std::string_view unscaled) {
  const bool is_negative = unscaled.starts_with('-');
  const std::string_view digits = unscaled.substr(is_negative ? 1 : 0);
  if (std::ssize(digits) > kDecimalDigitsMax) return std::nullopt;
  // A byte holds more than two digits, and the sign may need another.
  std::string bytes(digits.size() / 2 + 1, '\0');
  for (const char digit : digits) multiply_and_add(bytes, 10, static_cast<unsigned>(digit - '0'));
  if (is_negative) negate(bytes);
  const char filler = has_sign(bytes) ? '\xFF' : '\0';
  while (bytes.size() > 1 && bytes.front() == filler &&
         has_sign(std::string_view(bytes).substr(1)) == has_sign(bytes)) {
    bytes.erase(0, 1);
  }
  return bytes;
}

std::optional<std::string> decimal_bytes(std::string_view number, const Node& type) {
  const auto unscaled = unscaled_text(number, *scale_of(type));
  auto bytes =
      unscaled && has_precision_for(type, *unscaled) ? unscaled_bytes(*unscaled) : std::nullopt;
  if (!bytes || type.kind != Kind::kFixed) return bytes;
  if (bytes->size() > type.size || type.size > kDecimalBytesMax) return std::nullopt;
  return bytes->insert(0, type.size - bytes->size(), has_sign(*bytes) ? '\xFF' : '\0');
}

}  // namespace schema::avro
