// The commands of `odradek`.  Each has a file in the folder of its purpose; cmd/cli/program/cli.cc lists them.
#pragma once

#include "cmd/cli/surface.h"
#include "cmd/cli/tools.h"

namespace CLI {
class App;
}

namespace cli {

// Each adds a command whose callback sets `exit_code`.
void add_serve(CLI::App& app, int& exit_code);
void add_dev(CLI::App& app, int& exit_code);
void add_up(CLI::App& app, int& exit_code);
void add_run(CLI::App& app, int& exit_code);
void add_topic(CLI::App& app, int& exit_code);
void add_produce(CLI::App& app, int& exit_code);
void add_consume(CLI::App& app, int& exit_code);
void add_export(CLI::App& app, int& exit_code);
void add_import(CLI::App& app, int& exit_code);
void add_group(CLI::App& app, int& exit_code);
void add_config(CLI::App& app, int& exit_code);
void add_cluster(CLI::App& app, int& exit_code);
void add_txn(CLI::App& app, int& exit_code);
void add_fault(CLI::App& app, int& exit_code);
void add_tap(CLI::App& app, int& exit_code);
void add_report(CLI::App& app, int& exit_code);
void add_clock(CLI::App& app, int& exit_code);
void add_reset(CLI::App& app, int& exit_code);
void add_doctor(CLI::App& app, int& exit_code);
void add_perf(CLI::App& app, int& exit_code);
void add_compose(CLI::App& app, int& exit_code);
void add_container(CLI::App& app, int& exit_code);
void add_schema(CLI::App& app, int& exit_code);
void add_quota(CLI::App& app, int& exit_code);
void add_user(CLI::App& app, int& exit_code);
void add_acl(CLI::App& app, int& exit_code);
void add_log(CLI::App& app, int& exit_code);
void add_completion(CLI::App& app, int& exit_code, Tools tools);
void add_storage(CLI::App& app, int& exit_code);
void add_version(CLI::App& app, int& exit_code);

}  // namespace cli
