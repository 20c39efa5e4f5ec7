#include "cluster/groups/consumer/regex_scan.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include <re2/re2.h>

namespace cluster::groups::consumer {
namespace {

// Enough for the longest string of the protocol, unless it has nested repetitions.
constexpr int64_t kRegexMemoryMax = 1 << 20;
// A match takes at most one step for each instruction and character.
constexpr size_t kSliceStepsMax = 2'000'000;
// Each costs the shard a look at the ACLs.
constexpr size_t kSliceMatchesMax = 500;

// RE2 before 2023 knows a named group only as (?P<name>...), and Java writes (?<name>...).
std::string with_old_group_names(std::string_view pattern) {
  std::string old;
  size_t class_begin = std::string_view::npos;  // of the members of the class that is open
  for (size_t at = 0, size = 1; at < pattern.size(); at += size) {
    const std::string_view rest = pattern.substr(at);
    const bool is_in_class = class_begin != std::string_view::npos;
    size = 1;
    if (rest.starts_with("\\Q")) {
      size = std::min(rest.find("\\E"), rest.size());
    } else if (rest.starts_with('\\')) {
      size = 2;
    } else if (is_in_class && rest.starts_with("[:") && rest.find(":]") != std::string_view::npos) {
      size = rest.find(":]") + 2;
    } else if (is_in_class) {
      if (rest.starts_with(']') && at > class_begin) class_begin = std::string_view::npos;
    } else if (rest.starts_with('[')) {
      class_begin = at + (rest.starts_with("[^") ? 2 : 1);
    } else if (rest.starts_with("(?<") && !rest.starts_with("(?<=") && !rest.starts_with("(?<!")) {
      old += "(?P";
      size = 2;
      continue;
    }
    old += rest.substr(0, size);
  }
  return old;
}

std::unique_ptr<re2::RE2> compile_regex(const std::string& pattern) {
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(kRegexMemoryMax);
  return std::make_unique<re2::RE2>(with_old_group_names(pattern), options);
}

}  // namespace

std::string regex_problem(const std::string& pattern) {
  const auto compiled = compile_regex(pattern);
  switch (compiled->error_code()) {
    case re2::RE2::NoError:
      return "";
    case re2::RE2::ErrorBadEscape:
      return "invalid escape sequence";
    case re2::RE2::ErrorBadCharRange:
      return "invalid character class range";
    case re2::RE2::ErrorMissingBracket:
      return "missing closing ]";
    case re2::RE2::ErrorMissingParen:
      return "missing closing )";
    case re2::RE2::ErrorTrailingBackslash:
      return "trailing backslash at end of expression";
    case re2::RE2::ErrorRepeatArgument:
      return "missing argument to repetition operator";
    case re2::RE2::ErrorRepeatSize:
      return "invalid repeat count";
    case re2::RE2::ErrorRepeatOp:
      return "invalid nested repetition operator";
    case re2::RE2::ErrorBadPerlOp:
      return "invalid or unsupported Perl syntax";
    case re2::RE2::ErrorBadNamedCapture:
      return "invalid named capture";
    default:
      // RE2 puts the faulty part behind a colon.
      return compiled->error().substr(0, compiled->error().find(':'));
  }
}

RegexScan::RegexScan(const std::vector<std::string>& patterns, metadata::TopicsImage topics,
                     MayDescribe may_describe)
    : topics_(std::move(topics)), may_describe_(std::move(may_describe)), next_topic_(nullptr) {
  for (const std::string& pattern : patterns) results_.push_back({pattern, {}});
}

RegexScan::~RegexScan() = default;

void RegexScan::match_slice() {
  if (compiled_ == nullptr) {
    compiled_ = compile_regex(results_[current_].pattern);
    next_topic_ = topics_.by_name().begin();
  }
  // An expression that only Apache Kafka's coordinator could compile matches nothing.
  const auto instructions = static_cast<size_t>(compiled_->ok() ? compiled_->ProgramSize() : 0);
  for (size_t steps = 0; instructions > 0 && next_topic_ != nullptr; ++next_topic_) {
    if (steps >= kSliceStepsMax || matched_.size() == kSliceMatchesMax) return;
    const std::string& name = (*next_topic_).first;
    if (re2::RE2::FullMatch(name, *compiled_)) matched_.emplace_back(name);
    steps += instructions * name.size();
  }
  compiled_.reset();
}

void RegexScan::authorize_slice() {
  for (const std::string_view name : matched_) {
    if (may_describe_(name)) results_[current_].topics.emplace_back(name);
  }
  matched_.clear();
  if (compiled_ == nullptr) ++current_;
}

}  // namespace cluster::groups::consumer
