// Whether a cluster is healthy, for `odradek cluster health`, `rpk cluster health` and the console.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cmd/client/admin/survey.h"

namespace client {

struct Health {
  wire::NodeId controller = wire::kNoNode;  // kNoNode: there is none, or ACLs hide it
  std::vector<wire::NodeId> brokers;
  std::vector<wire::NodeId> down;  // brokers and controllers
  std::vector<TopicPartition> leaderless;
  std::vector<TopicPartition> under_replicated;
  std::vector<std::string> problems;  // a sentence each, the worst first; none: it is healthy
  std::vector<std::string> notes;     // what is no problem, or could not be checked

  // These two are what check_health() has seen.  The quorum may be lost, or hidden by ACLs.
  Survey survey;
  std::optional<Quorum> quorum;

  // The first problem, and how many follow.  REQUIRES: there is one.
  std::string summary() const;
};

// Who asks.  A broker may advertise an address that only its clients reach, such as a published port.
enum class Viewpoint : uint8_t {
  kClient,     // each broker must respond at its advertised address
  kAdmin,      // as rpk, which needs no such address: it is no problem if none of them is reached
  kContainer,  // the same beside a broker, where loopback addresses do not lead to other containers
};

// Of the brokers and partitions, without the quorum.
Health health_of(const Survey& survey, Viewpoint viewpoint = Viewpoint::kClient);

// `probe` is from connect_probe().  Fails if no broker responds.
wire::Result<Health> check_health(Client& probe, Viewpoint viewpoint = Viewpoint::kClient);

}  // namespace client
