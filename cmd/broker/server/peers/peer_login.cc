#include "cmd/broker/server/peers/peer_login.h"

#include <mutex>
#include <utility>

#include "cmd/platform/os/worker_thread.h"

namespace server {

// Outlives the PeerLogin while a step runs.
struct PeerLogin::Shared {
  std::mutex mutex;
  Shard* shard = nullptr;                        // null: the PeerLogin is gone; guarded by mutex
  Done done;                                     // used by the shard only
  std::unique_ptr<security::SaslClient> client;  // used by the steps only
};

PeerLogin::PeerLogin(Shard& shard) : shared_(std::make_shared<Shared>()) {
  shared_->shard = &shard;
}

PeerLogin::~PeerLogin() {
  const std::lock_guard lock(shared_->mutex);
  shared_->shard = nullptr;
  shared_->done = nullptr;
}

void PeerLogin::begin(security::ClientLoginPtr login, std::string host, Done done) {
  run(
      [login = std::move(login), host = std::move(host)](Shared& shared) -> Message {
        auto client = login->begin(host);
        if (!client.ok()) return client.error();
        shared.client = *std::move(client);
        return shared.client->first_message();
      },
      std::move(done));
}

void PeerLogin::respond(std::string challenge, Done done) {
  run([challenge =
           std::move(challenge)](Shared& shared) { return shared.client->respond(challenge); },
      std::move(done));
}

void PeerLogin::run(wire::Callback<Message(Shared&)> step, Done done) {
  shared_->done = std::move(done);
  const auto finish = [shared = shared_](Message message) {
    const std::lock_guard lock(shared->mutex);
    if (shared->shard == nullptr) return;
    shared->shard->post([shared, message = std::move(message)]() mutable {
      if (auto call = std::exchange(shared->done, nullptr)) call(std::move(message));
    });
  };
  const auto thread = os::start_worker_thread(
      "peer login", [finish, shared = shared_, step = std::move(step)]() mutable {
        Message message = std::exchange(step, nullptr)(*shared);
        finish(std::move(message));
      });
  if (!thread) return finish(thread.error());
  pthread_detach(*thread);
}

}  // namespace server
