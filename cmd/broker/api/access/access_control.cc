#include "cmd/broker/api/access/access_control.h"

#include "wire/base/log.h"

namespace api {

using cluster::security::name_of;

bool AccessControl::allows(const Question& question, Audit audit) {
  const bool allowed =
      authorizer_.allows(question.subject, question.operation, question.type, question.name);
  if (!allowed && audit == Audit::kLogged) log_denial(question);
  return allowed;
}

void AccessControl::log_denial(const Question& question) {
  constexpr int kLinesPerSecond = 20;
  const wire::DurationMs now_ms = clock_.monotonic_ms();
  // An operator's log is an audit trail.  A developer needs each denial once.
  if (wire::log::wants_hints()) {
    const std::string subject = fmt::format(
        "{} {} {} {}", wire::log::printable(question.subject.principal),
        name_of(question.operation), name_of(question.type), wire::log::printable(question.name));
    if (!hint_limit_.admits(subject, now_ms)) return;
  }
  if (now_ms - second_ms_ >= 1'000) {
    if (unsaid_ > 0) wire::log::warn("{} more requests were denied", std::exchange(unsaid_, 0));
    second_ms_ = now_ms;
    lines_ = 0;
  }
  if (++lines_ > kLinesPerSecond) {
    ++unsaid_;
    return;
  }
  wire::log::warn("denied: {} from {} has no {} on {} {} ({})",
                  wire::log::printable(question.subject.principal), question.subject.host,
                  name_of(question.operation), name_of(question.type),
                  wire::log::printable(question.name), wire::api_name(question.api));
}

}  // namespace api
