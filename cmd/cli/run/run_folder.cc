#include "cmd/cli/run/run_folder.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>

#include "cmd/broker/testing/intercept/findings/evidence.h"
#include "cmd/broker/testing/intercept/findings/evidence_log.h"
#include "cmd/broker/testing/intercept/report/report_journal.h"
#include "cmd/cli/broker/enclosing_run.h"
#include "cmd/cli/terminal/print.h"
#include "storage/fs/posix_file_system.h"

namespace cli {
namespace {

using api::report::kClientsEnding;
using api::report::kMissingEnding;
using api::report::kRequestsEnding;

wire::Error cannot_create_in(const std::string& parent, const std::string& why) {
  return {wire::ErrorCode::kKafkaStorageError,
          fmt::format("cannot create a directory in {}: {}. Set TMPDIR to a writable directory",
                      parent, why)};
}

}  // namespace

wire::Result<std::string> make_run_directory() {
  const char* const variable = std::getenv("TMPDIR");
  const std::string parent = variable != nullptr && *variable != '\0' ? variable : "/tmp";
  std::error_code error;
  // The path is absolute because the command may change its working directory.  mkdtemp() requires
  // the six X, and replaces them to make the name unique.
  std::string path =
      std::filesystem::absolute(parent, error) / fmt::format("{}XXXXXX", kRunDirectoryPrefix);
  if (error) return cannot_create_in(parent, error.message());
  if (::mkdtemp(path.data()) == nullptr) return cannot_create_in(parent, std::strerror(errno));
  return path;
}

void remove_run_directory(const std::string& path) {
  std::error_code error;
  std::filesystem::remove_all(path, error);
  if (error) print_error("odradek run: cannot remove {}: {}\n", path, error.message());
}

wire::Result<RunFolder> RunFolder::create(const std::string& run_directory, size_t number,
                                          Detail wanted) {
  std::string enclosing = find_enclosing_run();
  const bool wants_requests = wanted == Detail::kRequests || enclosing.ends_with(kRequestsEnding);
  std::string path = fmt::format("{}/{}{}", run_directory, number,
                                 wants_requests ? kRequestsEnding : kClientsEnding);
  if (::mkdir(path.c_str(), S_IRWXU) != 0)
    return cannot_create_in(run_directory, std::strerror(errno));
  os::Descriptor opened(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!opened.is_open()) return cannot_create_in(run_directory, std::strerror(errno));
  return RunFolder(std::move(path), std::move(enclosing), std::move(opened));
}

wire::Result<RunJournals> RunFolder::read() const {
  storage::PosixFileSystem files;
  const auto entries = files.list(path_);
  if (!entries.ok()) return entries.error();
  RunJournals journals;
  for (const storage::DirectoryEntry& entry : *entries) {
    const bool has_requests = entry.name.ends_with(kRequestsEnding);
    const bool is_mark = entry.name.ends_with(kMissingEnding);
    if (!has_requests && !is_mark && !entry.name.ends_with(kClientsEnding)) continue;
    const auto bytes = storage::read_file(files, storage::join_path(path_, entry.name));
    if (is_mark) {
      if (!bytes.ok() || !bytes->empty()) ++journals.missing;
      continue;
    }
    if (!bytes.ok()) return bytes.error();
    auto journal = api::report::parse_journal(bytes->view());
    if (!journal.ok())
      return wire::Error{journal.error().code, entry.name + ": " + journal.error().detail};
    // Only the run's own brokers have ids that tell them apart.
    journal->brokers.clear();
    if (has_requests) journals.with_all_requests.push_back(*journal);
    journals.all.push_back(*std::move(journal));
  }
  return journals;
}

api::report::Findings RunFolder::read_findings(size_t missing) const {
  storage::PosixFileSystem files;
  api::findings::Evidence evidence;
  evidence.add_files(files, path_, api::findings::kRunEvidenceEnding);
  if (missing > 0) evidence.add_missing_log("the clients of a broker are not known");
  return std::move(evidence).judge(api::findings::Evidence::Scope::kEndedBrokers);
}

wire::Status RunFolder::pass_on_to_enclosing_run() const {
  if (enclosing_.empty()) return {};
  const std::filesystem::path own = path_;
  const std::string prefix = fmt::format(
      "{}/{}-{}-", enclosing_, own.parent_path().filename().string(), own.stem().string());
  wire::Status copied = copy_journals(prefix);
  if (copied.ok()) return copied;
  const wire::Status marked = api::report::mark_journal_as_missing(prefix);
  return marked.ok() ? copied : marked;
}

wire::Status RunFolder::copy_journals(const std::string& prefix) const {
  storage::PosixFileSystem files;
  const auto entries = files.list(path_);
  if (!entries.ok()) return entries.error();
  for (const storage::DirectoryEntry& entry : *entries) {
    // The saved report of a broker is a journal of one line.
    const std::string copy = fmt::format("{}{}{}", prefix, entry.name,
                                         entry.name.ends_with(".json") ? kRequestsEnding : "");
    const auto bytes = storage::read_file(files, storage::join_path(path_, entry.name));
    if (!bytes.ok()) return bytes.error();
    if (auto file = storage::replace_file_unsynced(files, copy, *bytes); !file.ok())
      return file.error();
  }
  return {};
}

}  // namespace cli
