#include "cluster/security/subnet.h"

#include <algorithm>
#include <string>

#include <arpa/inet.h>
#include <fmt/core.h>

#include "cluster/quota/quota_address.h"
#include "wire/base/number.h"

namespace cluster::security {
namespace {

wire::Error no_subnet(std::string_view text, std::string_view why = {}) {
  return {wire::ErrorCode::kInvalidRequest, fmt::format("Could not parse [{}]{}", text, why)};
}

template <typename Number>
bool read_decimal(std::string_view digits, Number& value) {
  const auto number = wire::parse_number<Number>(digits);
  if (number) value = *number;
  return number.has_value();
}

}  // namespace

wire::Result<Subnet> Subnet::parse(std::string_view text) {
  Subnet subnet;
  const bool is_v6 = text.find(':') != std::string_view::npos;
  if (auto read = is_v6 ? subnet.read_v6(text) : subnet.read_v4(text); !read.ok())
    return read.error();
  return subnet;
}

// Not inet_pton(): Apache Kafka allows leading zeros, and reads them as decimal.
wire::Status Subnet::read_v4(std::string_view text) {
  constexpr size_t kPrefix = 4;  // behind the bytes
  std::array<uint32_t, kPrefix + 1> values = {};
  std::string_view rest = text;
  for (size_t i = 0; i <= kPrefix; ++i) {
    const size_t size = i == kPrefix ? rest.size() : rest.find(i + 1 == kPrefix ? '/' : '.');
    if (size > (i == kPrefix ? 2 : 3) || !read_decimal(rest.substr(0, size), values[i]))
      return no_subnet(text);
    if (i < kPrefix) rest.remove_prefix(size + 1);
  }
  for (size_t i = 0; i <= kPrefix; ++i) {
    const uint32_t limit = i == kPrefix ? 32 : 255;
    if (values[i] > limit) {
      return wire::Error{wire::ErrorCode::kInvalidRequest,
                         fmt::format("Value [{}] not in range [0,{}]", values[i], limit)};
    }
    if (i < kPrefix) address_[i] = static_cast<uint8_t>(values[i]);
  }
  family_ = AF_INET;
  prefix_bits_ = values[kPrefix];
  return {};
}

wire::Status Subnet::read_v6(std::string_view text) {
  const size_t slash = text.find('/');
  if (slash == std::string_view::npos) return no_subnet(text);
  std::string_view digits = text.substr(slash + 1);
  if (digits.starts_with('+') && !digits.starts_with("+-")) digits.remove_prefix(1);
  int32_t bits = 0;
  if (!read_decimal(digits, bits)) return no_subnet(text, " - invalid prefix length");
  if (bits < 0 || bits > 128) return no_subnet(text, " - prefix length must be between 0 and 128");
  const std::string_view written = text.substr(0, slash);
  const auto address = quota::quota_address(written);
  if (!address) return no_subnet(written);
  if (inet_pton(AF_INET6, address->c_str(), address_.data()) != 1)
    return no_subnet(written, " - not an IPv6 address");
  family_ = AF_INET6;
  prefix_bits_ = static_cast<uint32_t>(bits);
  return {};
}

bool Subnet::contains(std::string_view host) const {
  std::array<char, INET6_ADDRSTRLEN> text = {};
  host.substr(0, host.find('%')).copy(text.data(), text.size() - 1);
  Address address = {};
  if (inet_pton(family_, text.data(), address.data()) != 1) return false;
  const size_t whole = prefix_bits_ / 8;
  const uint32_t rest = prefix_bits_ % 8;
  return std::equal(address.data(), address.data() + whole, address_.data()) &&
         (rest == 0 || (address[whole] ^ address_[whole]) >> (8 - rest) == 0);
}

}  // namespace cluster::security
