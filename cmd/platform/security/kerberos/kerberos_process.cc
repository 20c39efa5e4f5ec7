#include "cmd/platform/security/kerberos/kerberos_process.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <utility>

#include <fmt/core.h>
#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cluster/config/config_text.h"
#include "cmd/platform/os/child_process.h"
#include "cmd/platform/os/process_environment.h"
#include "cmd/platform/os/program.h"
#include "cmd/platform/os/socket_io.h"
#include "cmd/platform/os/spawning.h"
#include "cmd/platform/security/broker_jaas.h"

namespace security {
namespace {

using cluster::config::invalid_config;
using kerberos::Message;
using kerberos::Operation;
using kerberos::Outcome;

constexpr int kNoLibrary = 127;  // the exit code of the dynamic linker

// Beside this program, as every package has it.
std::string path_of_program() {
  const auto found = os::program_path();
  const std::filesystem::path self = found.ok() ? *found : "";
  return (self.parent_path() / "odradek-kerberos").string();
}

// With `socket` as its standard input.  Returns the system's error.
int spawn(const std::string& path, const std::vector<std::string>& arguments, int socket,
          pid_t& pid) {
  std::vector<char*> pointers = {const_cast<char*>(path.c_str())};
  for (const std::string& argument : arguments)
    pointers.push_back(const_cast<char*>(argument.c_str()));
  pointers.push_back(nullptr);
  // Kafka is told its krb5.conf as an option of the JVM, and ignores KRB5_CONFIG.
  const std::string java_config = os::process_system_properties()["java.security.krb5.conf"];
  std::string config = "KRB5_CONFIG=" + java_config;
  std::vector<char*> environment;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    if (java_config.empty() || !std::string_view(*entry).starts_with("KRB5_CONFIG="))
      environment.push_back(*entry);
  }
  if (!java_config.empty()) environment.push_back(config.data());
  environment.push_back(nullptr);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, socket, STDIN_FILENO);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  // A group of its own: Ctrl-C in the terminal is for odradek, which may still need it.
  constexpr int kFlags = POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF;
  posix_spawnattr_setflags(&attributes,
                           static_cast<short>(kFlags | os::isolate_descriptors(files)));
  sigset_t signals;
  sigemptyset(&signals);
  posix_spawnattr_setsigmask(&attributes, &signals);
  sigfillset(&signals);
  posix_spawnattr_setsigdefault(&attributes, &signals);
  const int error =
      ::posix_spawn(&pid, path.c_str(), &files, &attributes, pointers.data(), environment.data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  return error;
}

}  // namespace

wire::Result<std::unique_ptr<KerberosProcess>> KerberosProcess::start(
    std::vector<std::string> arguments, wire::DurationMs timeout_ms, int cancelled) {
  std::unique_ptr<KerberosProcess> process(
      new KerberosProcess(std::move(arguments), timeout_ms, cancelled));
  auto realm = process->run();
  if (!realm.ok()) return realm.error();
  process->default_realm_ = *std::move(realm);
  return process;
}

bool KerberosProcess::await_response() const {
  std::array<pollfd, 2> waited{{{socket_, POLLIN, 0}, {cancelled_, POLLIN, 0}}};
  while (::poll(waited.data(), waited.size(), static_cast<int>(timeout_ms_)) < 0 &&
         errno == EINTR) {
  }
  return waited[0].revents != 0;
}

wire::Result<std::string> KerberosProcess::run() {
  std::array<int, 2> sockets{};
  if (!os::open_socket_pair(sockets))
    return invalid_config(fmt::format("no socket for Kerberos: {}", std::strerror(errno)));
  const std::string path = path_of_program();
  const int error = spawn(path, arguments_, sockets[1], pid_);
  ::close(sockets[1]);
  socket_ = sockets[0];
  if (error != 0) {
    pid_ = 0;
    stop();
    return invalid_config(
        fmt::format("GSSAPI needs the program {}, which the packages and images of odradek have, "
                    "and glibc: {}",
                    path, std::strerror(error)));
  }
  os::limit_blocking(socket_, timeout_ms_);
  if (!await_response()) {
    stop();
    return invalid_config(fmt::format(
        "Kerberos: no credential within {} ms: check the keytab and the KDCs of krb5.conf",
        timeout_ms_));
  }
  Message opened;
  if (!kerberos::receive_message(socket_, opened)) return failure_to_start();
  if (static_cast<Outcome>(opened.code) != Outcome::kDone) {
    stop();
    return invalid_config("Kerberos: " + opened.bytes);
  }
  return std::move(opened.bytes);
}

wire::Error KerberosProcess::failure_to_start() {
  const int status = stop();
  if (WIFEXITED(status) && WEXITSTATUS(status) == kNoLibrary) {
    return invalid_config(
        "GSSAPI needs MIT Kerberos, libgssapi_krb5.so.2: install the package libgssapi-krb5-2 "
        "(krb5-libs on Red Hat's systems)");
  }
  return invalid_config("odradek-kerberos does not start: call it by hand to see why");
}

int KerberosProcess::stop() {
  if (socket_ >= 0) ::close(std::exchange(socket_, -1));
  if (pid_ <= 0) return 0;
  ::kill(pid_, SIGKILL);  // it has nothing to finish, and may wait for a KDC
  int status = 0;
  while (::waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
  }
  pid_ = 0;
  return status;
}

KerberosProcess::Response KerberosProcess::call(uint64_t context, Operation operation,
                                                std::string_view bytes) {
  const std::lock_guard lock(mutex_);
  std::vector<uint64_t> forgotten;
  {
    const std::lock_guard forgotten_lock(forgotten_mutex_);
    forgotten.swap(forgotten_);
  }
  if (socket_ < 0) {
    if (auto running = run(); !running.ok()) return {Outcome::kFailed, running.error().detail};
  }
  const bool has_forgotten = std::all_of(forgotten.begin(), forgotten.end(), [&](uint64_t each) {
    return kerberos::send_message(socket_, {each, static_cast<uint32_t>(Operation::kForget), {}});
  });
  Message message{context, static_cast<uint32_t>(operation), std::string(bytes)};
  if (!has_forgotten || !kerberos::send_message(socket_, message) || !await_response() ||
      !kerberos::receive_message(socket_, message)) {
    stop();
    return {
        Outcome::kFailedForNow,
        fmt::format("odradek-kerberos has ended, or has not responded within {} ms", timeout_ms_)};
  }
  return {static_cast<Outcome>(message.code), std::move(message.bytes)};
}

void KerberosProcess::forget(uint64_t context) {
  const std::lock_guard lock(forgotten_mutex_);
  forgotten_.push_back(context);
}

}  // namespace security
