#include "wire/json/jackson.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <span>

#include <fmt/core.h>

#include "absl/container/inlined_vector.h"
#include "absl/strings/numbers.h"
#include "wire/base/number.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"
#include "wire/json/json_scan.h"
#include "wire/json/tree/json.h"

namespace wire {
namespace {

// These are the defaults of Jackson's StreamReadConstraints.
constexpr size_t kJacksonDepthMax = 1'000;
constexpr size_t kJacksonDigitsMax = 1'000;

void append_unit_as_jackson(uint32_t unit, std::string& to) {
  constexpr std::string_view kEscaped = "\"\\\b\t\n\f\r";
  constexpr std::string_view kLetters = "\"\\btnfr";
  const size_t escape = unit < 0x80 ? kEscaped.find(static_cast<char>(unit)) : std::string::npos;
  if (escape != std::string::npos) {
    to += {'\\', kLetters[escape]};
  } else if (unit < ' ' || (unit >= 0xD800 && unit < 0xE000)) {
    to += fmt::format("\\u{:04X}", unit);
  } else {
    append_utf8(to, unit);
  }
}

template <typename Real>
std::string real_as_java(Real value) {
  const double size = std::abs(static_cast<double>(value));
  const bool has_exponent = size != 0 && (size < 1e-3 || size >= 1e7);
  const auto format = has_exponent ? std::chars_format::scientific : std::chars_format::fixed;
  std::array<char, 32> buffer{};
  const std::string_view text(buffer.data(),
                              std::to_chars(buffer.begin(), buffer.end(), value, format).ptr);
  std::string digits(text.substr(0, text.find('e')));
  if (digits.find('.') == std::string::npos) digits += ".0";
  if (!has_exponent) return digits;
  return fmt::format("{}E{}", digits, std::strtol(&text[text.find('e') + 1], nullptr, 10));
}

// Copies the text in long runs, and replaces the tokens that Jackson spells in another way.
class JacksonWriter {
 public:
  explicit JacksonWriter(std::string_view json)
      : json_(json), has_plain_strings_(json.find('\\') == std::string::npos && is_ascii(json)) {
    text_.reserve(json.size());
  }

  Result<std::string> write() {
    while (at_ < json_.size() && problem_ == nullptr) write_token();
    if (problem_ != nullptr) return Error{ErrorCode::kInvalidRequest, problem_};
    copy_run();
    return std::move(text_);
  }
  bool has_repeated_name() const { return has_repeated_name_; }

 private:
  // A string's place in the written text.
  struct Place {
    size_t begin = 0;
    size_t size = 0;
  };

  size_t written_size() const { return text_.size() + at_ - copied_; }
  void copy_run() {
    text_ += json_.substr(copied_, at_ - copied_);
    copied_ = at_;
  }
  // Leaves out so many bytes.  The caller may append others in their place.
  void drop(size_t size) {
    copy_run();
    copied_ = at_ += size;
  }

  void write_token() {
    const char first = json_[at_];
    if (first == '"') return write_string();
    if (first == '-' || (first >= '0' && first <= '9')) return write_number();
    if (is_json_blank(first)) return drop(1);
    ++at_;
    if (first == ':') {
      names_.push_back(last_string_);
    } else if (first == '{' || first == '[') {
      first_names_.push_back(names_.size());
      if (first_names_.size() > kJacksonDepthMax) problem_ = "it has more than 1,000 levels";
    } else if (first == '}' || first == ']') {
      close_level();
    }
  }

  void close_level() {
    const std::span<Place> own = std::span(names_).subspan(first_names_.back());
    if (own.size() > 1) {
      copy_run();
      has_repeated_name_ = has_repeated_name_ || has_equal_names(own);
    }
    names_.resize(first_names_.back());
    first_names_.pop_back();
  }

  bool has_equal_names(std::span<Place> names) const {
    constexpr size_t kComparedInPairsMax = 16;
    const auto text_of = [this](const Place& name) {
      return std::string_view(text_.data() + name.begin, name.size);
    };
    if (names.size() > kComparedInPairsMax) {
      std::ranges::sort(names, {}, text_of);
      return std::ranges::adjacent_find(names, {}, text_of) != names.end();
    }
    for (size_t at = 1; at < names.size(); ++at) {
      if (std::ranges::count(names.first(at), text_of(names[at]), text_of) > 0) return true;
    }
    return false;
  }

  void write_string() {
    const size_t begin = written_size();
    ++at_;
    if (has_plain_strings_) at_ = json_.find('"', at_);
    while (json_[at_] != '"') {
      constexpr uint8_t kLeadOfFourBytes = 0xF0;
      if (json_[at_] == '\\') {
        write_escape();
      } else if (static_cast<uint8_t>(json_[at_]) >= kLeadOfFourBytes) {
        const Utf8Character character = first_character(json_.substr(at_));
        drop(character.size);
        for (const uint32_t unit : surrogate_pair(character.code))
          append_unit_as_jackson(unit, text_);
      } else {
        ++at_;
      }
    }
    ++at_;
    last_string_ = {begin, written_size() - begin};
  }

  void write_escape() {
    constexpr size_t kDigits = 4;
    if (json_[at_ + 1] == 'u') {
      const auto unit = parse_number<uint32_t>(json_.substr(at_ + 2, kDigits), 16);
      drop(2 + kDigits);
      append_unit_as_jackson(unit.value_or(0), text_);
    } else if (json_[at_ + 1] == '/') {
      drop(1);
    } else {
      at_ += 2;
    }
  }

  void write_number() {
    size_t size = 0;
    size_t digits = 0;
    for (const char each : json_.substr(at_)) {
      const bool is_digit = each >= '0' && each <= '9';
      if (!is_digit && (each == ',' || each == '}' || each == ']' || is_json_blank(each))) break;
      ++size;
      digits += is_digit ? 1 : 0;
    }
    const std::string_view number = json_.substr(at_, size);
    if (digits > kJacksonDigitsMax) problem_ = "a number has more than 1,000 digits";
    if (number == "-0") return drop(1);
    if (digits + (number.front() == '-' ? 1 : 0) == size) return void(at_ += size);
    double value = 0;
    CHECK(absl::SimpleAtod({number.data(), number.size()}, &value));
    drop(size);
    if (std::isfinite(value)) return void(text_ += java_real(value));
    text_ += value > 0 ? R"("Infinity")" : R"("-Infinity")";
  }

  const std::string_view json_;
  const bool has_plain_strings_;
  size_t at_ = 0;
  size_t copied_ = 0;  // The input before this is in text_.
  std::string text_;
  Place last_string_;
  absl::InlinedVector<Place, 32> names_;        // of all open objects
  absl::InlinedVector<size_t, 8> first_names_;  // for each open level, an index into names_
  bool has_repeated_name_ = false;
  const char* problem_ = nullptr;
};

}  // namespace

Result<std::string> jackson_text(std::string_view json) {
  JacksonWriter writer(json);
  auto text = writer.write();
  if (!text || !writer.has_repeated_name()) return text;
  // This is rare, so it may cost a tree, which merges the members as Jackson does.
  const auto tree = Json::parse(*text);
  if (!tree) return tree.error();
  return JacksonWriter(json_text(*tree)).write();
}

Result<std::string> read_as_jackson(std::string_view bytes) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (bytes.starts_with(kByteOrderMark)) bytes.remove_prefix(kByteOrderMark.size());
  // Without the blank, a number at the end would count as incomplete.
  const std::string text = std::string(trim(bytes, " \t\r\n")) + ' ';
  const JsonScan scan = scan_json(text);
  const std::string_view json = std::string_view(text).substr(0, scan.size);
  const bool is_whole = scan.state == JsonScan::State::kComplete &&
                        (json.find_first_of("\"[{") == 0 || is_json_blank(text[scan.size]));
  if (is_whole && is_utf8(json)) return jackson_text(json);
  return Error{ErrorCode::kInvalidRequest, "it is no JSON"};
}

std::string java_real(double value) {
  return real_as_java(value);
}

std::string java_real(float value) {
  return real_as_java(value);
}

}  // namespace wire
