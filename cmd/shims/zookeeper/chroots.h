// The nodes that the stand-in for ZooKeeper has.  Each may be the chroot of a cluster, and then has a
// controller, as a container of the image in ZooKeeper's place is one (cmd/cli/container/zookeeper.h).
//
//   DIRECTORY/ID/node.properties   its path and data; of a cluster also the controller's port and configs
//   DIRECTORY/ID/metadata/         the controller's log directory; ID is the id of its cluster
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "cmd/shims/zookeeper/controller_process.h"
#include "cmd/shims/zookeeper/protocol.h"

namespace cli::shims::zookeeper {

// With ZooKeeper one of the brokers was the controller.  Whether it used this property in that role.
bool is_read_by_controller(std::string_view property);

class Chroots {
 public:
  struct Options {
    std::string directory;
    std::string host;                // where the controllers listen
    std::function<void()> in_child;  // see ControllerProcess::start()
  };

  explicit Chroots(Options options) : options_(std::move(options)) {}

  // Reads the directory, and starts the controllers: their brokers may be running.
  wire::Status load();
  // The verbs of protocol.h.
  wire::Result<Message> handle(const Message& request);
  // An error if a controller has failed.
  wire::Status check_controllers();

 private:
  struct Node {
    std::string id;
    Message stored;
    std::unique_ptr<ControllerProcess> controller = nullptr;
  };

  wire::Result<Node*> find_or_add(const std::string& path);
  wire::Status save(const Node& node) const;
  wire::Status start_controller(Node& node) const;
  wire::Result<Message> open(Node& node) const;
  wire::Result<Message> join(Node& node, const Message& request) const;
  wire::Result<Message> get(const std::string& path) const;
  wire::Result<Message> remove(const std::string& path, const Message& request);

  const Options options_;
  std::map<std::string, Node> nodes_;  // by path
};

}  // namespace cli::shims::zookeeper
