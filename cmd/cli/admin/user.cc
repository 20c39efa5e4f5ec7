// `odradek user`: who may log in by SCRAM.
#include <cstdio>
#include <optional>
#include <string>

#include <CLI/CLI.hpp>
#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cmd/cli/commands.h"
#include "cmd/cli/terminal/output.h"
#include "cmd/cli/terminal/password.h"
#include "cmd/cli/terminal/print.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/cli/value_rules.h"
#include "cmd/cli/verbs.h"
#include "cmd/client/admin/scram.h"
#include "cmd/client/errors.h"
#include "cmd/client/properties.h"

namespace cli {
namespace {

using UserJson = nlohmann::ordered_json;

struct UserOptions {
  Surface surface;
  std::string name;
  std::optional<std::string> password;
  std::string password_file;
  std::string mechanism;
  int32_t iterations = client::kScramIterationsMin;
};

int list_users(client::Client& client, const UserOptions& options) {
  const auto users = describe_credentials(client, {});
  if (!users.ok()) return fail(users.error());
  Table table({"USER", "MECHANISM", "ITERATIONS"});
  UserJson document = UserJson::array();
  for (const client::ScramUser& user : *users) {
    for (const client::ScramCredential& credential : user.credentials) {
      const std::string mechanism(client::scram_name(credential.mechanism));
      table.add({user.name, mechanism, std::to_string(credential.iterations)});
      document.push_back(
          {{"user", user.name}, {"mechanism", mechanism}, {"iterations", credential.iterations}});
    }
  }
  if (options.surface.json()) {
    print_json(document);
  } else {
    table.print();
  }
  return kDone;
}

// Clusters of before Kafka 2.7 have users in ZooKeeper.
wire::Status require_scram(client::Client& client) {
  if (client.any().serves(wire::ApiKey::kAlterUserScramCredentials)) return {};
  return wire::Error{wire::ErrorCode::kUnsupportedVersion,
                     client.any().peer() + " cannot change users over Kafka's protocol"};
}

wire::Result<std::string> new_password(const UserOptions& options) {
  if (options.password) return *options.password;
  if (!options.password_file.empty()) return read_password_file(options.password_file);
  if (can_ask_for_password()) return ask_for_new_password(options.name);
  return client::wrong(
      "--password-file or --password is required, because there is no terminal to ask. "
      "--password-file - reads standard input");
}

int create_user(client::Client& client, const UserOptions& options) {
  if (auto served = require_scram(client); !served.ok()) return fail(served.error());
  const auto password = new_password(options);
  if (!password.ok()) return fail(password.error());
  const auto present = mechanisms_of(client, options.name);
  if (!present.ok()) return fail(present.error());
  const bool is_named = !options.mechanism.empty();
  const client::ScramMechanism mechanism =
      is_named ? *client::scram_by_name(options.mechanism) : client::ScramMechanism::kSha256;
  const auto altered =
      change_password(client, {options.name, mechanism, options.iterations, *password},
                      is_named ? std::vector<client::ScramMechanism>() : *present);
  if (!altered.ok()) return fail(altered.error());
  print_output("user {}: {}\n", options.name, client::scram_name(mechanism));
  for (const client::ScramMechanism other : *present) {
    if (other == mechanism) continue;
    if (is_named) {
      warn_once(fmt::format("user {} keeps its password for {}; without --mechanism, both change",
                            options.name, client::scram_name(other)));
    } else {
      print_output("user {}: {}\n", options.name, client::scram_name(other));
    }
  }
  return kDone;
}

int delete_user(client::Client& client, const UserOptions& options) {
  if (auto served = require_scram(client); !served.ok()) return fail(served.error());
  const auto present = mechanisms_of(client, options.name);
  if (!present.ok()) return fail(present.error());
  if (present->empty()) {
    return fail(wire::Error{wire::ErrorCode::kResourceNotFound,
                            "there is no user \"" + options.name + "\""});
  }
  const auto altered = delete_credentials(client, options.name, *present);
  if (!altered.ok()) return fail(altered.error());
  print_output("user {} deleted\n", options.name);
  return kDone;
}

}  // namespace

void add_user(CLI::App& app, int& exit_code) {
  auto* user = app.add_subcommand("user", "Users who log in by SCRAM");
  user->require_subcommand(1);
  user->footer(R"(
They count at listeners with SASL whose sasl.enabled.mechanisms have SCRAM-SHA-256 or SCRAM-SHA-512.

Examples:
  odradek user list -b kafka:9092
  odradek user create anna --password-file anna.txt
)");
  Verbs<UserOptions> verbs(*user, exit_code);
  UserOptions& options = verbs.options();
  verbs.add("list", "List users", "  odradek user list -o json\n", list_users);
  auto* creating = verbs.add("create", "Create a user, or change its password",
                             "  odradek user create anna --password-file anna.txt\n"
                             "  odradek user create anna --password secret\n",
                             create_user);
  creating->add_option("name", options.name, "User")->required();
  auto* password = creating->add_option("--password", options.password,
                                        "Password; other users see it in the list of processes");
  creating
      ->add_option("--password-file", options.password_file,
                   "File with the password, or - for standard input (default: ask on the terminal)")
      ->excludes(password);
  creating
      ->add_option("--mechanism", options.mechanism,
                   "Only this one (default: SCRAM-SHA-256, and SCRAM-SHA-512 if the user has it)")
      ->check(one_of({"SCRAM-SHA-256", "SCRAM-SHA-512"}));
  creating->add_option("--iterations", options.iterations, "How often it is salted")
      ->check(number_from(client::kScramIterationsMin, 16384))
      ->capture_default_str();
  auto* deleting =
      verbs.add("delete", "Delete a user", "  odradek user delete anna\n", delete_user);
  deleting->add_option("name", options.name, "User")->required();
}

}  // namespace cli
