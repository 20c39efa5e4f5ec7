#include "cmd/cli/terminal/standard_streams.h"

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdio>
#include <cstring>

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cmd/cli/terminal/interrupt.h"
#include "cmd/platform/os/polling.h"

namespace cli {
namespace {

constexpr int kStalledReaderMs = 1'000;

int output_errno = 0;  // of the first failure whose reason is known
bool is_output_a_log = false;
bool is_closed_pipe_accepted = false;

void note_output_error(int error) {
  if (output_errno == 0) output_errno = error;
}

// False if the program was interrupted, and the reader takes nothing.
bool wait_until_writable() {
  pollfd output{.fd = STDOUT_FILENO, .events = POLLOUT, .revents = 0};
  for (;;) {
    const bool was_interrupted = interrupt_signal() != 0;
    const int ready = os::poll_stream(output, kStalledReaderMs);
    if (ready > 0 || (ready < 0 && errno != EINTR)) return true;
    if (ready == 0 && was_interrupted) return false;
  }
}

// stdio remembers that a write failed, but not why.
void find_reason_of_failure() {
  if (output_errno != 0 || detect_closed_pipe()) return;
  if (::write(STDOUT_FILENO, "", 0) < 0) note_output_error(errno);
}

}  // namespace

void reserve_standard_streams() {
  // open() takes the lowest free number. The wrong direction makes each use fail with EBADF.
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(stream, F_GETFD) >= 0) continue;
    if (::open("/dev/null", stream == STDIN_FILENO ? O_WRONLY : O_RDONLY) < 0) return;
  }
}

void treat_output_as_log() {
  is_output_a_log = true;
}

void accept_closed_pipe() {
  is_closed_pipe_accepted = true;
}

size_t write_output(std::string_view bytes) {
  if (std::fflush(stdout) != 0) note_output_error(errno);
  size_t written = 0;
  while (written < bytes.size() && !has_output_failed()) {
    size_t size = bytes.size() - written;
    if (interrupt_signal() != 0) {
      if (!wait_until_writable()) {
        note_output_error(EINTR);
        break;
      }
      size = std::min<size_t>(size, PIPE_BUF);  // more could block
    }
    const ssize_t count = ::write(STDOUT_FILENO, bytes.data() + written, size);
    if (count >= 0) {
      written += static_cast<size_t>(count);
    } else if (errno == EAGAIN) {
      // The caller's pipe is non-blocking, as those of Node.js are.
      wait_until_writable();
    } else if (errno != EINTR) {
      note_output_error(errno);
    }
  }
  return written;
}

bool has_output_failed() {
  return output_errno != 0 || std::ferror(stdout) != 0;
}

bool detect_closed_pipe() {
  // Darwin reports nothing of a descriptor that is polled for no event.
  pollfd output{.fd = STDOUT_FILENO, .events = POLLOUT, .revents = 0};
  struct stat status {};
  if (::poll(&output, 1, 0) > 0 && (output.revents & (POLLERR | POLLHUP)) != 0 &&
      ::fstat(STDOUT_FILENO, &status) == 0 &&
      (S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode))) {
    note_output_error(EPIPE);
  }
  return output_errno == EPIPE;
}

int finish_output(int exit_code) {
  if (std::fflush(stdout) != 0) note_output_error(errno);
  // NFS reports a full disk when a descriptor is closed.
  if (const int copy = ::dup(STDOUT_FILENO); copy >= 0 && ::close(copy) != 0) {
    note_output_error(errno);
  }
  if (is_output_a_log || !has_output_failed()) return exit_code;
  find_reason_of_failure();
  if (output_errno == EPIPE) {
    return exit_code != 0 || is_closed_pipe_accepted ? exit_code : kSignalExitBase + SIGPIPE;
  }
  if (output_errno == EINTR) return exit_code != 0 ? exit_code : unfinished_exit_code();
  std::fprintf(stderr, "error: cannot write to standard output: %s\n",
               output_errno != 0 ? std::strerror(output_errno) : "a part of the output is lost");
  return exit_code != 0 ? exit_code : 1;
}

}  // namespace cli
