// What the verbs have in common: where the cluster is, how an answer is printed, how long to wait.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cmd/client/client.h"
#include "cmd/client/errors.h"
#include "cmd/client/properties.h"
#include "wire/base/result.h"

namespace CLI {
class App;
}

namespace cli {

// What the program ends with, so that a script need not read what it printed.
enum ExitCode : int {
  kDone = 0,
  kFailed = 1,      // the cluster refused, or something else went wrong
  kWrongUsage = 2,  // the command line makes no sense
  kNoBroker = 3,    // no broker answers, or the connection was lost
  kNotThere = 4,    // there is no such topic, partition, group or transactional id
};
ExitCode exit_code_of(wire::ErrorCode code);

// Prints `error: <text>` and returns kFailed.
int fail(const std::string& text);
// The same with the exit code that belongs to the error.
int fail(const wire::Error& error);

// The check of an option that takes 0 or more, or -1 for its default.  Returns what is wrong, or an empty text.
std::string check_not_negative(const std::string& text);

// The heading of the options that most commands share.
inline constexpr const char* kConnectionGroup = "Connection";

struct Surface {
  std::string bootstrap;  // -b; empty if it was not given
  std::string wait = "0s";
  std::string output = "table";
  std::string command_config;        // --command-config
  std::vector<std::string> configs;  // -X

  bool json() const { return output == "json"; }
};

// -b / --bootstrap-server, --wait, and the properties of the client: --command-config and -X.
void add_connection(CLI::App& command, Surface& surface);
// Only --command-config and -X.
void add_properties(CLI::App& command, Surface& surface);
// add_connection() and -o / --output.
void add_surface(CLI::App& command, Surface& surface);

// Those of -X over those of the file.
wire::Result<client::ClientProperties> properties_of_surface(const Surface& surface);
// What all of that comes to.  The address is the first of: -b, bootstrap.servers of -X, of the file, $ODRADEK_BOOTSTRAP,
// localhost:9092.  Warns of properties that are not the connection's.  INVALID_REQUEST says which property is wrong.
wire::Result<client::ConnectOptions> connect_options(const Surface& surface);

// Connects as it was told and lets `action` work, whose exit code is returned.
int with_client(const Surface& surface, const std::function<int(client::Client&)>& action);
// The same for a command that itself reads the properties `read`.
int with_client(const Surface& surface, client::PropertyNames read,
                const std::function<int(client::Client&, const client::ClientProperties&)>& action);
// with_client(), unless an argument of the parsed command is empty.
int run_verb(const CLI::App& command, const Surface& surface,
             const std::function<int(client::Client&)>& action);

}  // namespace cli
