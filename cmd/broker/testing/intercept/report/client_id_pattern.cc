#include "cmd/broker/testing/intercept/report/client_id_pattern.h"

#include <algorithm>
#include <cstddef>

#include "wire/base/text.h"

namespace api::report {
namespace {

constexpr std::string_view kAlphanumerics =
    "0123456789abcdefABCDEFghijklmnopqrstuvwxyzGHIJKLMNOPQRSTUVWXYZ";
constexpr std::string_view kDigits = kAlphanumerics.substr(0, 10);
constexpr std::string_view kHexDigits = kAlphanumerics.substr(0, 22);
constexpr std::string_view kUuidShape = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
// Shorter words with a digit inside are names, such as "k8s" or "s3sink".
constexpr size_t kRandomWordMin = 8;

std::string_view leading(std::string_view text, std::string_view characters) {
  return text.substr(0, text.find_first_not_of(characters));
}

bool starts_with_uuid(std::string_view text) {
  return text.size() >= kUuidShape.size() &&
         std::equal(kUuidShape.begin(), kUuidShape.end(), text.begin(), [](char shape, char c) {
           return shape == '-' ? c == '-' : kHexDigits.find(c) != std::string_view::npos;
         });
}

// "2.0.2", but neither an IP address nor a timestamp.
bool is_version_number(std::string_view number) {
  const auto parts = wire::split_words(number, ".");
  return (parts.size() == 2 || parts.size() == 3) &&
         std::all_of(parts.begin(), parts.end(), [](auto part) { return part.size() <= 2; });
}

std::string word_pattern(std::string_view word) {
  const std::string_view stem = word.substr(0, word.find_last_not_of(kDigits) + 1);
  const bool looks_random =
      leading(word, kHexDigits) == word || stem.find_first_of(kDigits) != std::string_view::npos;
  if (word.size() >= kRandomWordMin && looks_random) return "*";
  return stem == word ? std::string(word) : std::string(stem) + "*";
}

// Takes the first part off `rest`, and returns its pattern.  REQUIRES: `rest` is not empty.
std::string take_part(std::string_view& rest) {
  const auto take = [&rest](size_t size) {
    std::string part(rest.substr(0, size));
    rest.remove_prefix(size);
    return part;
  };
  const auto hide = [&rest](size_t size) {
    rest.remove_prefix(size);
    return std::string("*");
  };
  if (starts_with_uuid(rest)) return hide(kUuidShape.size());
  const std::string_view word = leading(rest, kAlphanumerics);
  if (word.empty()) return take(1);
  const bool has_v = word.size() > 1 && word.front() == 'v';
  std::string_view number = leading(rest.substr(has_v ? 1 : 0), "0123456789.");
  number = number.substr(0, number.find_last_not_of('.') + 1);
  const size_t size = number.size() + (has_v ? 1 : 0);
  if (size < word.size()) return word_pattern(take(word.size()));
  return has_v || is_version_number(number) ? take(size) : hide(size);
}

}  // namespace

std::string client_id_pattern(std::string_view client_id) {
  std::string pattern;
  while (!client_id.empty()) pattern += take_part(client_id);
  return pattern;
}

}  // namespace api::report
