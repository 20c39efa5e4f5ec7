// `odradek cluster damage`: shows the replicas of stopped and damaged partitions, and accepts one.
#pragma once

namespace CLI {
class App;
}

namespace cli {

void add_cluster_damage(CLI::App& cluster, int& exit_code);

}  // namespace cli
