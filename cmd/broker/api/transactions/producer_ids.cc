#include "cmd/broker/api/transactions/producer_ids.h"

#include <utility>

#include "cluster/metadata/producer_ids.h"
#include "storage/producer/forgotten_producers.h"

namespace api {
namespace {

using storage::ForgottenIds;
using wire::ErrorCode;

static_assert(ForgottenIds::kBlockSize == cluster::metadata::kProducerIdBlockSize);
// The other half is the time that a new producer has for its first batch.
constexpr wire::ProducerId kIdsBehindMax = ForgottenIds::kBlocksMax / 2 * ForgottenIds::kBlockSize;

}  // namespace

ProducerIds::ProducerIds(cluster::Transport& transport, wire::NodeId node_id,
                         wire::Callback<wire::NodeId()> controller,
                         wire::Callback<int64_t()> broker_epoch,
                         wire::Callback<wire::ProducerId()> next_block)
    : transport_(transport),
      node_id_(node_id),
      controller_(std::move(controller)),
      broker_epoch_(std::move(broker_epoch)),
      next_block_(std::move(next_block)) {}

void ProducerIds::next(wire::Callback<void(wire::Result<wire::ProducerId>)> done) {
  if (next_ < block_end_ && next_block_() - next_ <= kIdsBehindMax) return done(next_++);
  waiting_.push_back(std::move(done));
  if (!asking_) ask_for_block();
}

void ProducerIds::ask_for_block() {
  asking_ = true;
  wire::AllocateProducerIdsRequest request;
  request.broker_id = node_id_;
  request.broker_epoch = broker_epoch_();
  transport_.send(
      cluster::controller_peer(controller_()), std::move(request),
      [this](wire::Result<cluster::PeerResponse> response) { receive(std::move(response)); });
}

void ProducerIds::receive(wire::Result<cluster::PeerResponse> response) {
  asking_ = false;
  wire::Error error{ErrorCode::kCoordinatorLoadInProgress,
                    "no block of producer ids could be had from the controller"};
  bool has_block = false;
  if (response.ok()) {
    const auto& block = std::get<wire::AllocateProducerIdsResponse>(*response);
    has_block = block.error_code == ErrorCode::kNone;
    if (has_block) {
      next_ = block.producer_id_start;
      block_end_ = block.producer_id_start + block.producer_id_len;
    }
  }
  for (auto& done : std::exchange(waiting_, {})) {
    if (next_ < block_end_) {
      done(next_++);
    } else if (has_block) {
      waiting_.push_back(std::move(done));  // more came than the block had
    } else {
      // Every client retries on COORDINATOR_LOAD_IN_PROGRESS, which is Apache's error, too.
      done(error);
    }
  }
  if (!waiting_.empty() && !asking_) ask_for_block();
}

}  // namespace api
