#include "cluster/groups/consumer/regex_scan.h"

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

std::unique_ptr<re2::RE2> compile_regex(const std::string& pattern) {
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(kRegexMemoryMax);
  return std::make_unique<re2::RE2>(pattern, options);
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
