// The verbs of `odradek cluster` that change where partitions are: elect, move, drain.
#pragma once

namespace CLI {
class App;
}

namespace cli {

void add_cluster_changes(CLI::App& cluster, int& exit_code);

}  // namespace cli
