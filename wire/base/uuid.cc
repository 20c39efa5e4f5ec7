#include "wire/base/uuid.h"

#include <array>

#include "wire/base/base64.h"
#include "wire/base/big_endian.h"

namespace wire {

namespace {

constexpr size_t kUuidBytes = 16;
constexpr size_t kTextSize = 22;

}  // namespace

Uuid Uuid::random(Random& random) {
  for (;;) {
    Uuid id{random.next(), random.next()};
    id.most_significant = (id.most_significant & ~uint64_t{0xF000}) | 0x4000;  // version 4
    id.least_significant =
        (id.least_significant & ~(uint64_t{3} << 62)) | uint64_t{2} << 62;  // IETF variant
    if (!id.is_reserved() && id.to_string().front() != '-') return id;
  }
}

std::optional<Uuid> Uuid::parse(std::string_view text) {
  // As Kafka's Uuid.fromString, which takes padding and ignores the four bits behind the 128th.
  // Bitnami's chart relies on that: its ids are 22 random letters and digits.
  if (text.ends_with("==")) text.remove_suffix(2);
  if (text.size() != kTextSize || text.find_first_of("+/") != std::string_view::npos)
    return std::nullopt;
  const std::optional<std::string> decoded = decode_base64(text, Base64::kUrl);
  if (!decoded || decoded->size() != kUuidBytes) return std::nullopt;
  const auto* const bytes = reinterpret_cast<const uint8_t*>(decoded->data());
  return Uuid{load_big_endian<uint64_t>(bytes), load_big_endian<uint64_t>(bytes + 8)};
}

std::string Uuid::to_string() const {
  std::array<uint8_t, kUuidBytes> bytes{};
  store_big_endian(bytes.data(), most_significant);
  store_big_endian(bytes.data() + 8, least_significant);
  return encode_base64({reinterpret_cast<const char*>(bytes.data()), bytes.size()}, Base64::kUrl);
}

}  // namespace wire
