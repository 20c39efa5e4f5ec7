// Producer ids for idempotent and transactional producers: handed out from blocks that the
// controller gives this broker.
//
// When a block is used up it requests the next one; calls of next() wait for it meanwhile.  Owned
// by shard 0.
//
// It also leaves a block that the other brokers have passed by far.  A partition could not tell those ids
// from the ones that it has forgotten (storage/producer/forgotten_producers.h).
#pragma once

#include <cstdint>
#include <vector>

#include "cluster/transactions/producer_id_source.h"
#include "cluster/transport.h"
#include "wire/base/callback.h"
#include "wire/base/result.h"
#include "wire/base/types.h"

namespace api {

class ProducerIds final : public cluster::transactions::ProducerIdSource {
 public:
  // `broker_epoch` is asked anew for each block: it changes with each registration.
  // `next_block` returns the first id that no broker has got, as far as this one knows.
  ProducerIds(cluster::Transport& transport, wire::NodeId node_id,
              wire::Callback<wire::NodeId()> controller, wire::Callback<int64_t()> broker_epoch,
              wire::Callback<wire::ProducerId()> next_block);

  // Calls `done` with an id that nobody has, or why there is none now (retriable).
  void next(wire::Callback<void(wire::Result<wire::ProducerId>)> done) override;

 private:
  void ask_for_block();
  void receive(wire::Result<cluster::PeerResponse> response);

  cluster::Transport& transport_;
  const wire::NodeId node_id_;
  wire::Callback<wire::NodeId()> controller_;
  wire::Callback<int64_t()> broker_epoch_;
  wire::Callback<wire::ProducerId()> next_block_;

  wire::ProducerId next_ = 0;
  wire::ProducerId block_end_ = 0;  // exclusive
  bool asking_ = false;
  std::vector<wire::Callback<void(wire::Result<wire::ProducerId>)>> waiting_;
};

}  // namespace api
