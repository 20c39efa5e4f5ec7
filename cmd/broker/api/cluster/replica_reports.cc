#include "cmd/broker/api/cluster/replica_reports.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "cluster/replica/repair/replica_report.h"
#include "cluster/replica/replica_set.h"
#include "cmd/broker/api/cluster/log_dir_paths.h"
#include "storage/log/gap_search.h"
#include "storage/log/kept_segments.h"
#include "storage/log/suspect_mark.h"
#include "storage/manager/log_directories.h"

namespace api {
namespace {

using WireReport = wire::DescribeLogDirsResponse::ReplicaReport;

// The last ones of a log.  They tell where two replicas have diverged.
constexpr ptrdiff_t kReportedEpochsMax = 32;

void report_log(const storage::Log& log, WireReport& report) {
  report.topic = log.name().topic;
  report.partition_index = log.name().partition;
  report.folder = described_path(log.path());
  report.start_offset = log.log_start_offset();
  report.end_offset = log.log_end_offset();
  for (const auto& range : log.missing_offsets())
    report.missing.push_back({range.first, range.end});
  const auto& epochs = log.leader_epochs().entries();
  for (auto entry = epochs.end() - std::min(std::ssize(epochs), kReportedEpochsMax);
       entry != epochs.end(); ++entry) {
    if (entry->start_offset < report.end_offset)
      report.epochs.push_back({entry->epoch, entry->start_offset});
  }
  const auto& mark = log.suspect_mark();
  if (!mark) return;
  using Cause = storage::SuspectMark::Cause;
  report.suspect_cause = storage::describe(mark->cause);
  report.is_copying = mark->is_copying;
  report.bytes_to_copy = log.bytes_to_copy();
  if (mark->is_copying) return;
  // The first finding may be a lost segment, or be deleted since.
  const auto is_marked = [&mark](const auto& lost) {
    return lost.first_offset == mark->first_offset;
  };
  if (mark->cause == Cause::kDamagedBatch && mark->first_offset >= report.start_offset &&
      std::ranges::none_of(report.missing, is_marked))
    report.damaged_offset = mark->first_offset;
  if (mark->cause == Cause::kLateStart && mark->first_offset < report.start_offset)
    report.missing.insert(report.missing.begin(), {mark->first_offset, report.start_offset});
}

WireReport to_wire_report(const cluster::replica::ReplicaReport& replica) {
  WireReport report;
  report_log(*replica.partition->log(), report);
  report.is_leading = replica.partition->is_leader();
  report.damaged_offset = replica.damaged_batch.value_or(report.damaged_offset);
  report.awaited_brokers = replica.awaited;
  report.lacking_bytes = replica.lacking_bytes;
  report.refuses_truncation = replica.refuses_truncation;
  return report;
}

// Blocks.  After an error the count stays unknown.
void count_kept_files(storage::FileSystem& files, WireReport& report) {
  const auto entries = files.list(report.folder);
  if (!entries.ok()) return;
  int32_t count = 0;
  int64_t bytes = 0;
  for (const storage::DirectoryEntry& entry : *entries) {
    if (!entry.name.ends_with(storage::kKeptSuffix) &&
        !entry.name.ends_with(storage::kDamagedSuffix))
      continue;
    const auto info = files.info(storage::join_path(report.folder, entry.name));
    if (!info.ok()) return;
    ++count;
    bytes += info->size;
  }
  report.kept_files = count;
  report.kept_bytes = bytes;
}

// Blocks.
void add_gaps(storage::FileSystem& files, const storage::GapSearch& search, WireReport& report) {
  for (const storage::OffsetRange& gap : search.run(files)) {
    const auto is_within = [&gap](const auto& lost) {
      return lost.first_offset <= gap.first && gap.end <= lost.end_offset;
    };
    if (std::ranges::none_of(report.missing, is_within))
      report.missing.push_back({gap.first, gap.end});
  }
  std::ranges::sort(report.missing, {}, [](const auto& lost) { return lost.first_offset; });
}

// A report that a job completes from the replica's files.
struct NamedReport {
  WireReport report;
  storage::GapSearch gaps;
};

struct PendingReports {
  wire::DescribeLogDirsResponse response;
  wire::Reply<wire::DescribeLogDirsResponse> reply;
  size_t jobs = 0;
};

void complete_on_disk(storage::LogDirectory& directory, std::vector<NamedReport> of_directory,
                      const std::shared_ptr<PendingReports>& pending) {
  const auto reports = std::make_shared<std::vector<NamedReport>>(std::move(of_directory));
  auto complete = [&files = directory.services().files, reports] {
    for (auto& [report, gaps] : *reports) {
      count_kept_files(files, report);
      add_gaps(files, gaps, report);
    }
  };
  directory.jobs(storage::LogDirectory::Job::kRead).run(std::move(complete), [pending, reports] {
    for (NamedReport& named : *reports)
      pending->response.odradek_reports->push_back(std::move(named.report));
    if (--pending->jobs == 0) pending->reply(std::move(pending->response));
  });
}

}  // namespace

ReplicaReports::ReplicaReports(const Services& services) : services_(services) {
  for (const auto& replica : services.records.replicas->reports())
    entries_[replica.partition->name()].report = to_wire_report(replica);
}

void ReplicaReports::add(const storage::TopicPartition& name) {
  const auto partition = services_.records.replicas->find(name.topic, name.partition);
  if (partition == nullptr || partition->log() == nullptr) return;
  entries_[name] = {.report = to_wire_report(services_.records.replicas->report_of(partition)),
                    .is_named = true};
}

void ReplicaReports::respond(wire::DescribeLogDirsResponse response,
                             wire::Reply<wire::DescribeLogDirsResponse> reply) && {
  auto& finished = response.odradek_reports.emplace();
  storage::LogDirectories& directories = *services_.records.log_directories;
  std::map<std::string, std::vector<NamedReport>> incomplete;  // by log directory
  for (auto& [name, entry] : entries_) {
    const storage::Log* const log = directories.find(name);
    // A disk that hangs must not hold up the reports.
    if (entry.is_named && log != nullptr &&
        log->directory().health() == storage::Health::kWorking) {
      incomplete[log->directory().path()].push_back(
          {std::move(entry.report), storage::GapSearch(*log)});
    } else {
      finished.push_back(std::move(entry.report));
    }
  }
  if (incomplete.empty()) return reply(std::move(response));
  const auto pending = std::make_shared<PendingReports>(
      PendingReports{std::move(response), std::move(reply), incomplete.size()});
  for (auto& [path, reports] : incomplete)
    complete_on_disk(*directories.find_path(path), std::move(reports), pending);
}

}  // namespace api
