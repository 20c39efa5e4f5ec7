#include "cmd/broker/testing/intercept/findings/fingerprint.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>

#include "absl/strings/ascii.h"
#include "wire/base/crc32c.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"
#include "wire/records/message_set.h"
#include "wire/records/record.h"

namespace api::findings {
namespace {

constexpr size_t kInflatedBytesMax = size_t{16} << 20;
// Records that differ only further on are similar.
constexpr size_t kSimilarBytesMax = 1'024;
// A word with so many digits may be a time or a random id.
constexpr ptrdiff_t kVolatileDigitsMin = 6;

uint32_t checksum(std::string_view text, uint32_t previous = 0) {
  return wire::crc32c({reinterpret_cast<const uint8_t*>(text.data()), text.size()}, previous);
}

bool is_text(std::string_view bytes) {
  return wire::is_utf8(bytes) && std::ranges::none_of(bytes, [](unsigned char c) {
           return absl::ascii_iscntrl(c) && !absl::ascii_isspace(c);
         });
}

bool is_part_of_word(unsigned char c) {
  return absl::ascii_isalnum(c) || c == '-' || c == ':' || c == '.';
}

bool is_separator(unsigned char c) {
  return absl::ascii_ispunct(c) || absl::ascii_isspace(c);
}

bool names_attempts(std::string_view word) {
  const std::string lower = wire::to_lower(word);
  const auto is_named = [&lower](const char* name) { return lower.contains(name); };
  return std::ranges::none_of(word, absl::ascii_isdigit) &&
         std::ranges::any_of(std::array{"attempt", "retry", "retries", "retried"}, is_named);
}

bool is_count_or_flag(std::string_view word) {
  word = wire::trim(word, ":");
  return std::ranges::all_of(word, absl::ascii_isdigit) || word == "true" || word == "false";
}

// A retry by hand may add or raise a count of its attempts.  Such a field brings its own punctuation.
uint32_t checksum_without_volatile_words(std::string_view text, uint32_t sum = 0) {
  bool follows_attempts = false;
  // An id of another length must not move the end of the part that counts.
  for (size_t counted = 0; !text.empty() && counted < kSimilarBytesMax;) {
    const auto word_size = std::ranges::find_if_not(text, is_part_of_word) - text.begin();
    const std::string_view part =
        text.substr(0, std::max<size_t>(1, static_cast<size_t>(word_size)));
    text.remove_prefix(part.size());
    if (std::ranges::all_of(part, is_separator)) continue;
    const bool is_attempt_count = follows_attempts && is_count_or_flag(part);
    // An underscore ends a word, as in retry_count.
    follows_attempts = names_attempts(part) || (follows_attempts && part == "count");
    if (follows_attempts || is_attempt_count ||
        std::ranges::count_if(part, absl::ascii_isdigit) >= kVolatileDigitsMin)
      continue;
    sum = checksum(" ", checksum(part, sum));
    counted += part.size();
  }
  return sum;
}

uint32_t key_checksum(std::string_view key) {
  if (key.empty()) return 0;
  return std::max(1U, is_text(key) ? checksum_without_volatile_words(key) : checksum(key));
}

}  // namespace

Fingerprint fingerprint_of(std::optional<std::string_view> key,
                           std::optional<std::string_view> value) {
  const std::string_view key_bytes = key.value_or("");
  const std::string_view value_bytes = value.value_or("");
  const uint32_t of_key = key_checksum(key_bytes);
  // The size of the key is the seed, so that it matters where the key ends.
  return {checksum(value_bytes, checksum(key_bytes, static_cast<uint32_t>(key_bytes.size()))),
          is_text(value_bytes) ? checksum_without_volatile_words(value_bytes, of_key) : of_key,
          of_key};
}

std::vector<Fingerprint> fingerprints_of(const wire::Bytes& records) {
  std::vector<Fingerprint> fingerprints;
  const auto add = [&fingerprints](const auto& record) {
    fingerprints.push_back(fingerprint_of(record.key, record.value));
    return true;
  };
  if (const auto batch = wire::RecordBatchView::parse(records); batch.ok()) {
    if (!batch->has_known_codec() ||
        !wire::for_each_record_view(*batch, kInflatedBytesMax, add).ok())
      return {};
    return fingerprints;
  }
  wire::MessageSetIterator entries(records);
  while (entries.next()) {
    if (!wire::for_each_message(entries.entry(), kInflatedBytesMax, add).ok() ||
        fingerprints.size() * sizeof(Fingerprint) > kInflatedBytesMax)
      return {};
  }
  return fingerprints;
}

}  // namespace api::findings
