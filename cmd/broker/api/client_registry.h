// Who is connected to this broker, and which missing topics clients have asked for: what the console
// shows and no request of Kafka tells.
//
// Exists only with odradek.http.console.  Lives on shard 0.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "wire/base/types.h"

namespace api {

class ReadWatch;
struct ConnectionInfo;
struct RequestContext;

// Of the console's own connections.
inline constexpr std::string_view kConsoleClientId = "odradek-console";
inline constexpr std::string_view kRestProxyClientId = "odradek-rest-proxy";

class ClientRegistry {
 public:
  static constexpr size_t kMissingTopicsMax = 100;  // beyond that the oldest is forgotten
  static constexpr size_t kClientIdBytesMax = 256;

  struct Connection {
    std::shared_ptr<const ConnectionInfo> info;
    wire::TimestampMs since_ms = 0;
  };
  struct MissingTopic {
    std::string topic;
    std::string client_id;
    std::string host;
    int64_t count = 0;
    wire::TimestampMs last_ms = 0;
    bool may_be_created = false;  // by the request
  };

  void opened(std::shared_ptr<const ConnectionInfo> info, wire::TimestampMs now_ms);
  void closed(uint64_t connection_id);
  // For the first requests of a connection.
  static void note_client_id(const RequestContext& context);
  // A Metadata request has named these topics, which do not exist.
  void note_missing(const RequestContext& context, const std::vector<std::string>& topics,
                    bool may_be_created);
  void forget_missing() { missing_.clear(); }

  const std::map<uint64_t, Connection>& connections() const { return connections_; }
  // The newest last.
  const std::vector<MissingTopic>& missing() const { return missing_; }

  // Where consumers have begun to read. Only hints/read_watch.cc knows the type.
  std::shared_ptr<ReadWatch> read_watch;

 private:
  std::map<uint64_t, Connection> connections_;
  std::vector<MissingTopic> missing_;
};

}  // namespace api
