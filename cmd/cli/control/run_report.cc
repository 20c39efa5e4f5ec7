#include "cmd/cli/control/run_report.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include <CLI/CLI.hpp>

#include "cmd/broker/testing/intercept/findings/evidence.h"
#include "cmd/broker/testing/intercept/findings/evidence_log.h"
#include "cmd/broker/testing/intercept/report/report_file.h"
#include "cmd/broker/testing/intercept/report/verdict.h"
#include "cmd/cli/control/report_text.h"
#include "cmd/cli/terminal/print.h"
#include "cmd/cli/value_rules.h"
#include "storage/fs/posix_file_system.h"
#include "wire/base/text.h"

namespace cli {
namespace {

// It has no ending, and earlier commands of the step may have written to it.
bool is_github_summary(const std::string& file) {
  const char* const summary = std::getenv("GITHUB_STEP_SUMMARY");
  return summary != nullptr && !file.empty() && file == summary;
}

std::string report_format_of(const ReportOptions& options) {
  if (!options.format.empty() && options.format != "auto") return options.format;
  const std::string file = wire::to_lower(options.file);
  if (file.ends_with(".json") || file.ends_with(".jsonl")) return "json";
  return file.ends_with(".md") || is_github_summary(options.file) ? "markdown" : "text";
}

wire::Status write_report_file(const std::string& path, const char* mode, std::string_view text) {
  if (std::FILE* const file = std::fopen(path.c_str(), mode)) {
    const bool is_written = std::fwrite(text.data(), 1, text.size(), file) == text.size();
    if (std::fclose(file) == 0 && is_written) return {};
  }
  return wire::Error{wire::ErrorCode::kKafkaStorageError,
                     fmt::format("cannot write --report-file {}: {}", path, std::strerror(errno))};
}

}  // namespace

void add_report_options(CLI::App& command, ReportOptions& options) {
  command
      .add_flag("--report{auto}", options.format,
                "At the end, print the APIs, errors and bugs of each client, and whether Kafka 4 "
                "serves it. --report=json and --report=markdown choose another format than text")
      ->check(one_of({"auto", "text", "json", "markdown"}));
  command
      .add_option("--report-file", options.file,
                  "Write that report to this file; the endings .json and .md choose the format")
      ->check(
          [](const std::string& path) { return std::string(path.empty() ? "it is empty" : ""); });
}

wire::Status clear_report_file(const ReportOptions& options) {
  if (options.file.empty()) return {};
  return write_report_file(options.file, is_github_summary(options.file) ? "a" : "w", "");
}

wire::Result<api::report::Report> read_saved_report(const std::string& directory) {
  storage::PosixFileSystem files;
  auto report = api::report::read_reports(files, directory);
  if (!report.ok())
    return wire::Error{report.error().code, "cannot make the report: " + report.error().detail};
  if (report->brokers.empty())
    return wire::Error{wire::ErrorCode::kBrokerNotAvailable,
                       "there is no report, because no broker has saved one"};
  return report;
}

wire::Status write_report(const ReportOptions& options, const api::report::Report& report) {
  const std::string text = render_report(report, report_format_of(options));
  if (!options.file.empty()) return write_report_file(options.file, "a", text);
  print_output("{}", text);
  std::fflush(stdout);
  return {};
}

wire::Result<std::unique_ptr<RunReport>> RunReport::begin(const ReportOptions& options) {
  const char* const variable = std::getenv("TMPDIR");
  const std::string parent = variable != nullptr && *variable != '\0' ? variable : "/tmp";
  std::string directory = storage::join_path(parent, "odradek-report-XXXXXX");
  if (::mkdtemp(directory.data()) == nullptr) {
    return wire::Error{wire::ErrorCode::kKafkaStorageError,
                       fmt::format("--report cannot create a directory in {} ($TMPDIR): {}", parent,
                                   std::strerror(errno))};
  }
  return std::make_unique<RunReport>(options, std::move(directory));
}

RunReport::~RunReport() {
  storage::PosixFileSystem files;
  if (const auto removed = storage::remove_tree(files, directory_); !removed.ok())
    print_error("WARN the directory of --report is not removed: {}\n", removed.error().detail);
}

std::string RunReport::setting() const {
  return fmt::format("{}={}", api::report::kDirectoryConfig, directory_);
}

wire::Status RunReport::print() const {
  auto report = read_saved_report(directory_);
  if (!report.ok()) return report.error();
  storage::PosixFileSystem files;
  api::findings::Evidence evidence;
  evidence.add_files(files, directory_, api::findings::kReportEvidenceEnding);
  if (lacks_broker(*report)) evidence.add_missing_log("a broker did not record");
  report->findings = std::move(evidence).judge(api::findings::Evidence::Scope::kEndedBrokers);
  return write_report(options_, *report);
}

}  // namespace cli
