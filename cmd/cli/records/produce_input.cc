#include "cmd/cli/records/produce_input.h"

#include <cerrno>
#include <cstring>
#include <utility>

#include <fmt/core.h>
#include <poll.h>
#include <unistd.h>

#include "cmd/cli/records/line_source.h"
#include "cmd/cli/terminal/interrupt.h"
#include "cmd/platform/os/polling.h"
#include "wire/base/text.h"

namespace cli {
namespace {

class InputOfLines final : public ProduceInput {
 public:
  explicit InputOfLines(Options options)
      : options_(std::move(options)), lines_(options_.fd, options_.delimiter) {}

  wire::Result<client::OutgoingRecord*> next() override {
    if (!next_line_ && lines_.would_wait()) {
      if (auto going = options_.before_waiting(); !going) return going.error();
    }
    record_ = {};
    std::string& line = record_.value.emplace();
    if (next_line_) {
      line = *std::exchange(next_line_, std::nullopt);
    } else if (!lines_.next(line)) {
      if (auto ended = lines_.end(); !ended) return ended.error();
      return nullptr;
    }
    ++number_;
    if (!options_.delimiter.empty()) return &record_;
    if (number_ == 1 && line.starts_with(wire::kUtf8Mark)) line.erase(0, wire::kUtf8Mark.size());
    if (options_.doubts_lines) {
      if (const std::string doubt = doubt_about(line); !doubt.empty())
        return client::wrong(place() + ": " + doubt);
    }
    return &record_;
  }
  std::string place() const override { return dataset::place_in_file(options_.path, number_); }
  bool is_cut() const override { return lines_.is_cut(); }

 private:
  // Looks at the first line.  As long as the lines are JSON, it also looks at those that end as the
  // start of an indented value does.
  std::string doubt_about(const std::string& line) {
    const std::string_view text = wire::trim(line);
    if (text.empty()) return {};
    options_.doubts_lines = text.starts_with('{') || text.starts_with('[');
    if (!std::exchange(has_text_, true)) {
      std::string doubt = doubt_about_first_line(options_.path, line, options_.keys);
      if (!doubt.empty()) return doubt;
    } else if (!text.ends_with('{') && !text.ends_with('[') && !text.ends_with(',')) {
      return {};
    }
    if (!opens_json(line)) return {};
    if (lines_.next(next_line_.emplace())) return doubt_about_open_json(line, *next_line_);
    next_line_.reset();
    return {};
  }

  Options options_;
  LineSource lines_;
  std::optional<std::string> next_line_;  // if it is read already
  bool has_text_ = false;
  client::OutgoingRecord record_;
  int64_t number_ = 0;
};

class InputOfFormat final : public ProduceInput {
 public:
  explicit InputOfFormat(const Options& options)
      : options_(options),
        pieces_(options),
        file_(
            options.path,
            [this](std::span<char> into) {
              return options_.delimiter.empty() ? read_bytes(into) : read_pieces(into);
            },
            *options.format) {}

  wire::Result<client::OutgoingRecord*> next() override {
    const auto read = file_.next();
    if (read && *read != nullptr && !std::exchange(has_value_, true) && options_.doubts_values &&
        !dataset::is_table(options_.format->format)) {
      if (const std::string doubt = doubt_about_first_value(file_.text()); !doubt.empty())
        return client::wrong(place() + ": " + doubt);
    }
    if (read) return *read == nullptr ? nullptr : &(*read)->record;
    if (is_cut()) return nullptr;
    return read.error();
  }
  std::string place() const override { return dataset::place_in_file(options_.path, file_.line()); }
  const dataset::RecordFile* file() const override { return &file_; }
  bool is_cut() const override { return is_cut_ || pieces_.is_cut(); }

 private:
  wire::Result<size_t> read_bytes(std::span<char> into) {
    pollfd waiting{.fd = options_.fd, .events = POLLIN, .revents = 0};
    if (os::poll_stream(waiting, 0) <= 0) {
      if (auto going = options_.before_waiting(); !going) return going.error();
    }
    while (wait_for_input(options_.fd)) {
      const ssize_t count = ::read(options_.fd, into.data(), into.size());
      if (count >= 0) return static_cast<size_t>(count);
      if (errno != EINTR)
        return client::wrong(fmt::format("cannot read the input: {}", std::strerror(errno)));
    }
    // Not the end of the input, at which half of a line would be a record.
    is_cut_ = true;
    return client::wrong("interrupted");
  }

  // With a line end in place of each delimiter.
  wire::Result<size_t> read_pieces(std::span<char> into) {
    if (rest_.empty()) {
      const auto piece = pieces_.next();
      if (!piece) return piece.error();
      if (*piece != nullptr) rest_ = (*piece)->value->append("\n");
    }
    const size_t size = rest_.copy(into.data(), into.size());
    rest_.remove_prefix(size);
    return size;
  }

  const Options options_;
  InputOfLines pieces_;
  std::string_view rest_;  // of the last piece
  dataset::RecordFile file_;
  bool has_value_ = false;
  bool is_cut_ = false;
};

}  // namespace

std::unique_ptr<ProduceInput> ProduceInput::open(Options options) {
  if (options.format) return std::make_unique<InputOfFormat>(options);
  return std::make_unique<InputOfLines>(std::move(options));
}

}  // namespace cli
