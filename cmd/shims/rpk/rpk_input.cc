#include "cmd/shims/rpk/rpk_input.h"

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <cstring>

#include <fmt/core.h>
#include <nlohmann/json.hpp>
#include <poll.h>
#include <unistd.h>

#include "cmd/cli/records/line_source.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/interrupt.h"
#include "cmd/platform/os/polling.h"
#include "wire/base/base64.h"
#include "wire/base/hex.h"
#include "wire/base/number.h"
#include "wire/json/json_text.h"

namespace cli::shims {
namespace {

constexpr size_t kInputPartBytes = size_t{64} << 10;

wire::Error cut_short() {
  return client::wrong("the input ends in the middle of a record");
}

wire::Result<std::string> from_hex(const std::string& text) {
  std::optional<std::string> bytes = wire::decode_hex(text);
  if (!bytes) return client::wrong("\"" + text + "\" is not hex");
  return *std::move(bytes);
}

wire::Result<std::string> from_base64(std::string text) {
  while (text.size() % 4 != 0) text += '=';
  std::optional<std::string> bytes = wire::decode_base64(text);
  if (!bytes) return client::wrong("\"" + text + "\" is not base64");
  return *std::move(bytes);
}

wire::Result<std::string> decoded(const std::string& coding, std::string text) {
  if (coding == "hex") return from_hex(text);
  if (coding == "base64") return from_base64(std::move(text));
  return text;
}

}  // namespace

// `sized`: the fields whose lengths came before.
wire::Result<RpkInput::Step> RpkInput::compile_field(const LayoutPart& part,
                                                     std::string_view sized) {
  Step step{.kind = Step::Kind::kNumber,
            .field = part.field,
            .text = "",
            .number = {},
            .coding = "",
            .of_header = {}};
  constexpr std::string_view kNumbers = "TKVHpoedxy";
  if (kNumbers.find(part.field) != std::string_view::npos) {
    step.size = wire::parse_number<decltype(step.size)>(part.text).value_or(0);
    if (step.size > 0) {
      step.kind = Step::Kind::kFixed;
      return step;
    }
    const auto number = parse_number_layout(part.text);
    if (!number.ok()) return number.error();
    step.number = *number;
    return step;
  }
  if (part.field == 'h') {
    if (sized.find('H') == std::string_view::npos) {
      return client::wrong("missing header count specification %H before header specification %h");
    }
    if (!part.braces) return client::wrong("%h takes how a header is written: %h{%K%k%V%v}");
    auto inner = compile(part.text);
    if (!inner.ok()) return inner.error();
    step.kind = Step::Kind::kHeaders;
    step.of_header = *std::move(inner);
    return step;
  }
  if (part.field != 't' && part.field != 'k' && part.field != 'v') {
    return client::wrong(fmt::format("unknown percent escape sequence %{}", part.field));
  }
  step.coding = part.text;
  const bool is_sized =
      sized.find(static_cast<char>(std::toupper(part.field))) != std::string_view::npos;
  step.kind = is_sized ? Step::Kind::kSized : Step::Kind::kDelimited;
  if (part.text.starts_with("re")) {
    return client::wrong(
        "%" + std::string(1, part.field) +
        "{re}: regular expressions are not part of this tool; use a delimiter or a size");
  }
  if (part.text == "json" && !is_sized) {
    step.kind = Step::Kind::kJson;
  } else if (!part.text.empty() && part.text != "hex" && part.text != "base64") {
    return client::wrong(fmt::format("unknown modifier of %{}{{{}}}", part.field, part.text));
  }
  return step;
}

wire::Result<std::vector<RpkInput::Step>> RpkInput::compile(std::string_view layout) {
  const auto parsed = parse_layout(layout);
  if (!parsed.ok()) return parsed.error();
  std::vector<Step> steps;
  std::string sized;
  bool reads = false;
  for (const LayoutPart& part : *parsed) {
    if (part.field == '\0') {
      // Text behind a field is what ends it.
      if (!steps.empty() && steps.back().kind == Step::Kind::kDelimited &&
          steps.back().text.empty()) {
        steps.back().text = part.text;
      } else {
        steps.push_back({.kind = Step::Kind::kText,
                         .text = part.text,
                         .number = {},
                         .coding = "",
                         .of_header = {}});
      }
      reads = true;
      continue;
    }
    auto step = compile_field(part, sized);
    if (!step.ok()) return step.error();
    reads = reads || step->kind != Step::Kind::kFixed;
    sized += part.field;
    steps.push_back(*std::move(step));
  }
  if (!reads) return client::wrong("the format reads nothing from the input");
  return steps;
}

wire::Result<RpkInput> RpkInput::create(std::string_view layout, int fd) {
  auto steps = compile(layout);
  if (!steps.ok()) return steps.error();
  RpkInput input;
  input.steps_ = *std::move(steps);
  input.fd_ = fd;
  return input;
}

bool RpkInput::has(size_t count) {
  while (buffer_.size() - at_ < count && !ended_) {
    pollfd waiting{.fd = fd_, .events = POLLIN, .revents = 0};
    if (before_waiting_ && os::poll_stream(waiting, 0) == 0) before_waiting_();
    if (!wait_for_input(fd_)) {
      ended_ = is_cut_ = true;
      break;
    }
    const size_t size = buffer_.size();
    buffer_.resize(size + kInputPartBytes);
    ssize_t read = 0;
    do {
      read = ::read(fd_, buffer_.data() + size, kInputPartBytes);
    } while (read < 0 && errno == EINTR);
    if (read < 0) read_error_ = errno;
    buffer_.resize(size + static_cast<size_t>(std::max<ssize_t>(read, 0)));
    ended_ = read <= 0;
  }
  return buffer_.size() - at_ >= count;
}

wire::Result<std::optional<RpkRecord>> RpkInput::next() {
  buffer_.erase(0, at_);
  at_ = 0;
  const bool has_record = has(1);
  RpkRecord record;
  const auto done = has_record ? read(steps_, record) : wire::Status();
  if (read_error_ != 0)
    return client::wrong(fmt::format("cannot read the input: {}", std::strerror(read_error_)));
  // The record that an interrupt has cut is not whole.
  if (!has_record || is_cut_) return std::optional<RpkRecord>();
  if (!done.ok()) return done.error();
  return std::optional<RpkRecord>(std::move(record));
}

wire::Status RpkInput::read(const std::vector<Step>& steps, RpkRecord& into) {
  Sizes sizes;
  for (const Step& step : steps) {
    if (auto done = read_step(step, sizes, into); !done.ok()) return done;
  }
  return {};
}

wire::Status RpkInput::read_step(const Step& step, Sizes& sizes, RpkRecord& into) {
  wire::Result<std::string> text = std::string();
  uint64_t number = step.size;
  switch (step.kind) {
    case Step::Kind::kText:
      text = read_sized(step.text.size());
      if (!text.ok()) return text.error();
      if (*text == step.text) return {};
      return client::wrong(
          fmt::format("exact text mismatch, read \"{}\" when expecting \"{}\"", *text, step.text));
    case Step::Kind::kHeaders:
      return read_headers(step, sizes.headers, into);
    case Step::Kind::kNumber: {
      const auto read = read_number(step.number);
      if (!read.ok()) return read.error();
      number = *read;
      break;
    }
    case Step::Kind::kFixed:
      break;
    case Step::Kind::kDelimited:
      text = read_delimited(step.text);
      break;
    case Step::Kind::kSized:
      text = read_sized(step.field == 't'   ? sizes.topic
                        : step.field == 'k' ? sizes.key
                                            : sizes.value);
      break;
    case Step::Kind::kJson:
      text = read_json();
      break;
  }
  if (text.ok()) text = decoded(step.coding, *std::move(text));
  if (!text.ok()) return text.error();
  switch (step.field) {
    case 'T':
      sizes.topic = number;
      break;
    case 'K':
      sizes.key = number;
      break;
    case 'V':
      sizes.value = number;
      break;
    case 'H':
      sizes.headers = number;
      break;
    case 'p':
      into.record.partition = static_cast<wire::PartitionIndex>(number);
      break;
    case 'd':
      into.record.timestamp = static_cast<wire::TimestampMs>(number);
      break;
    case 't':
      into.topic = *text;
      break;
    case 'k':
      into.record.key = *text;
      break;
    case 'v':
      into.record.value = *text;
      break;
    default:
      break;  // %o %e %x %y: the broker gives a record these
  }
  return {};
}

wire::Status RpkInput::read_headers(const Step& step, uint64_t count, RpkRecord& into) {
  for (uint64_t i = 0; i < count; ++i) {
    RpkRecord header;
    if (auto done = read(step.of_header, header); !done.ok()) return done;
    into.record.headers.emplace_back(header.record.key.value_or(""),
                                     header.record.value.value_or(""));
  }
  return {};
}

wire::Result<uint64_t> RpkInput::read_number(const NumberLayout& layout) {
  if (layout.kind == NumberLayout::Kind::kAscii || layout.kind == NumberLayout::Kind::kBool) {
    const bool is_flag = layout.kind == NumberLayout::Kind::kBool;
    std::string text;
    while (has(1) && (is_flag ? std::isalpha(static_cast<unsigned char>(buffer_[at_]))
                              : std::isdigit(static_cast<unsigned char>(buffer_[at_]))) != 0) {
      text += buffer_[at_++];
    }
    if (is_flag && (text == "true" || text == "false")) return uint64_t{text == "true"};
    const auto number = wire::leading_number<uint64_t>(text);
    if (is_flag || !number)
      return client::wrong("there is no number where one is expected: \"" + text + "\"");
    return *number;
  }
  const auto bytes = read_sized(layout.width);
  if (!bytes.ok()) return bytes.error();
  if (layout.kind == NumberLayout::Kind::kHex) {
    if (const auto number = wire::parse_number<uint64_t>(*bytes, 16)) return *number;
    return client::wrong("\"" + *bytes + "\" is not hex");
  }
  uint64_t number = 0;
  for (size_t i = 0; i < bytes->size(); ++i) {
    const size_t at = layout.kind == NumberLayout::Kind::kBig ? i : bytes->size() - 1 - i;
    number = number << 8 | static_cast<uint8_t>((*bytes)[at]);
  }
  return number;
}

wire::Result<std::string> RpkInput::read_delimited(const std::string& delimiter) {
  size_t searched = at_;
  for (;;) {
    const size_t end = delimiter.empty() ? std::string::npos : buffer_.find(delimiter, searched);
    if (end != std::string::npos) {
      std::string text = buffer_.substr(at_, end - at_);
      at_ = end + delimiter.size();
      return text;
    }
    if (buffer_.size() - at_ > kLineBytesMax)
      return client::wrong("no record may be as long as this one");
    searched = std::max(at_, buffer_.size() - std::min(buffer_.size(), delimiter.size()));
    if (has(buffer_.size() - at_ + 1)) continue;
    // The last line may lack its end.
    if (!delimiter.empty() && delimiter != "\n") return cut_short();
    std::string text = buffer_.substr(at_);
    at_ = buffer_.size();
    return text;
  }
}

wire::Result<std::string> RpkInput::read_sized(uint64_t size) {
  if (size > kLineBytesMax) return client::wrong(fmt::format("no record may have {} bytes", size));
  if (!has(size)) return cut_short();
  std::string text = buffer_.substr(at_, size);
  at_ += size;
  return text;
}

wire::Result<std::string> RpkInput::read_json() {
  std::string text;
  int depth = 0;
  bool in_string = false;
  while (has(1)) {
    const char c = buffer_[at_];
    const bool is_blank = std::isspace(static_cast<unsigned char>(c)) != 0;
    const bool begun = !text.empty();
    // A number or a word ends where anything else begins.
    const bool is_plain =
        std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '.' || c == '-' || c == '+';
    if (begun && depth == 0 && !in_string && !is_plain) break;
    ++at_;
    if (in_string || !is_blank) text += c;
    if (in_string && c == '\\' && has(1)) {
      text += buffer_[at_++];
    } else if (c == '"') {
      in_string = !in_string;
    } else if (!in_string && (c == '{' || c == '[')) {
      ++depth;
    } else if (!in_string && (c == '}' || c == ']')) {
      --depth;
    }
    const bool closed = c == '"' || c == '}' || c == ']';
    if (closed && depth == 0 && !in_string) break;
  }
  if (!wire::is_json(text)) return client::wrong("\"" + text + "\" is not JSON");
  return text;
}

}  // namespace cli::shims
