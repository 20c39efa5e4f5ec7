#include "cmd/broker/server/connections/file_reload.h"

#include <vector>

#include <gtest/gtest.h>

namespace server {
namespace {

class FileReloadTest : public testing::Test {
 protected:
  struct Place final : wire::Bytes::FilePlace {
    Place() : FilePlace(nullptr, -1, 1'000) {}
    bool is_ready(int64_t, int64_t) const override { return is_cached; }
    std::string reload(int64_t from, int64_t size) const override {
      reloaded = {from, size};
      return failure;
    }

    bool is_cached = false;
    std::string failure;
    mutable std::pair<int64_t, int64_t> reloaded;
  };

  bool prepare() {
    const wire::Bytes part = wire::Bytes::of_file(place_, 5 << 20);
    Outgoing outgoing(/*sent=*/500);
    outgoing.add(part);
    return reload_.prepare(outgoing, threads_,
                           [this](const std::string& failure) { results_.push_back(failure); });
  }

  const std::shared_ptr<Place> place_ = std::make_shared<Place>();
  storage::ManualDiskExecutor threads_;
  FileReload reload_;
  std::vector<std::string> results_;
};

TEST_F(FileReloadTest, ACachedPieceNeedsNoThread) {
  place_->is_cached = true;
  EXPECT_TRUE(prepare());
  EXPECT_TRUE(threads_.idle());
}

TEST_F(FileReloadTest, AnEvictedPieceIsSentOnceAfterEachRead) {
  EXPECT_FALSE(prepare());
  EXPECT_FALSE(prepare());
  threads_.run_all();
  EXPECT_EQ(results_, std::vector<std::string>{""});
  EXPECT_EQ(place_->reloaded, (std::pair<int64_t, int64_t>(1'500, (1 << 20) - 1'500)));
  EXPECT_TRUE(prepare());
  EXPECT_FALSE(prepare());
}

TEST_F(FileReloadTest, AFailureReachesTheConnectionUnlessItHasClosed) {
  place_->failure = "damaged";
  EXPECT_FALSE(prepare());
  reload_.cancel();
  EXPECT_FALSE(prepare());
  threads_.run_all();
  EXPECT_EQ(results_, std::vector<std::string>{"damaged"});
}

}  // namespace
}  // namespace server
