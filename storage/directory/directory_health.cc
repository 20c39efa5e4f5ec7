#include "storage/directory/directory_health.h"

#include <algorithm>

namespace storage {
namespace {

// After an overdue job has ended, the disk gets twice its time to end another one, but at most this.
constexpr wire::DurationMs kSlowMsMax = 10'000;
// In units of replica.lag.time.max.ms.
constexpr int kProbationLagsMax = 4;
constexpr int kRelapseLags = 20;

}  // namespace

DirectoryHealth::JobId DirectoryHealth::begin_job(wire::TimestampMs now_ms) {
  jobs_.emplace(next_job_, now_ms);
  return next_job_++;
}

void DirectoryHealth::end_job(JobId job, wire::TimestampMs now_ms) {
  const wire::TimestampMs began_ms = jobs_.extract(job).mapped();
  const wire::DurationMs duration_ms = now_ms - began_ms;
  if (duration_ms >= kOverdueMs)
    slow_until_ms_ = std::max(slow_until_ms_, now_ms + std::min(2 * duration_ms, kSlowMsMax));
  // A stall holds several jobs, and a probe may pass before the last of them ends. The time before
  // a release belongs to the probation that it has ended.
  const wire::TimestampMs counts_from_ms = std::max(began_ms, released_ms_.value_or(began_ms));
  if (now_ms - counts_from_ms >= lag_time_max_ms_) begin_probation(now_ms);
}

Health DirectoryHealth::at(wire::TimestampMs now_ms) const {
  if (now_ms < slow_until_ms_) return Health::kSlow;
  if (longest_wait_ms(now_ms) < kOverdueMs) return Health::kWorking;
  // One sync alone may be the fault of its file.
  const bool are_several =
      jobs_.size() > 1 && now_ms - std::next(jobs_.begin())->second >= kOverdueMs;
  return are_several ? Health::kHanging : Health::kSlow;
}

// A disk that stalls now and then passes one probe each time, so each relapse doubles the probation.
void DirectoryHealth::begin_probation(wire::TimestampMs now_ms) {
  quick_since_ms_.reset();
  if (is_on_probation_) return;
  is_on_probation_ = true;
  const bool is_relapse =
      released_ms_ && (now_ms - *released_ms_) / kRelapseLags < lag_time_max_ms_;
  probation_lags_ = is_relapse ? std::clamp(2 * probation_lags_, 1, kProbationLagsMax) : 0;
}

void DirectoryHealth::note_probe(wire::DurationMs duration_ms, wire::TimestampMs now_ms) {
  if (duration_ms > lag_time_max_ms_ / 2) return quick_since_ms_.reset();
  if (!quick_since_ms_) quick_since_ms_ = now_ms;
  if (now_ms - *quick_since_ms_ < probation_lags_ * lag_time_max_ms_) return;
  is_on_probation_ = false;
  released_ms_ = now_ms;
}

}  // namespace storage
