// Fetch of bytes that are in no memory: the shard does not wait for the disk.  And of those that are
// in the page cache: they are sent from their file.
#include <optional>

#include <gtest/gtest.h>

#include "cluster/replica/fetch/fetch_session.h"
#include "cluster/replica/partition.h"
#include "cmd/broker/api/records/fetch_conversion.h"
#include "cmd/broker/api/records/handlers.h"
#include "cmd/broker/api/response_memory_limit.h"
#include "tests/unit/cmd/broker/api/replicas_in_memory.h"
#include "tests/unit/wire/records/test_batch.h"
#include "wire/api/fetch.h"
#include "wire/records/record_batch_builder.h"

namespace api {
namespace {

using wire::ErrorCode;

class ColdFetch : public ReplicasInMemory {
 protected:
  static constexpr wire::Uuid kTweets{1, 1};

  ColdFetch() {
    services_.clock = &clock_;
    services_.timers = &timers_;
    services_.disk = &disk_;
    services_.records.fetch_sessions = &sessions_;
    publish({{"tweets", kTweets}});
    timers_.advance(0);
    first_batch_size_ = append();
    files_.evict_all();
  }
  // A fetch that still waits and its partition hold each other.
  ~ColdFetch() override { replicas_->shut_down(); }

  // Returns the batch's size.
  int64_t append(std::string_view value = "value", const wire::BatchOptions& options = {}) {
    const wire::Bytes batch = wire::test_batch(clock_.wall_ms(), options, value);
    cluster::replica::AppendRequest request;
    request.produce_version = 9;
    request.required_acks = 1;
    const auto partition = replicas_->find(kTweets, 0);
    if (options.transactional) {
      request.guard = *partition->log()->begin_verification(options.producer_id,
                                                            {.epoch = 0, .first_sequence = 0});
    }
    bool done = false;
    partition->append(batch, request, [&](const cluster::replica::AppendOutcome& outcome) {
      EXPECT_EQ(outcome.error, ErrorCode::kNone);
      done = true;
    });
    EXPECT_TRUE(done);
    return static_cast<int64_t>(batch.size());
  }

  void fetch(wire::DurationMs max_wait_ms = 500, int32_t min_bytes = 1) {
    fetch_from(0, 1 << 20, 13, max_wait_ms, min_bytes);
  }
  void fetch_from(wire::Offset offset, int32_t max_bytes = 1 << 20, int16_t version = 13,
                  wire::DurationMs max_wait_ms = 500, int32_t min_bytes = 1) {
    wire::FetchRequest request;
    request.max_wait_ms = static_cast<int32_t>(max_wait_ms);
    request.min_bytes = min_bytes;
    request.max_bytes = 1 << 20;
    request.session_epoch = -1;
    request.isolation_level = isolation_;
    auto& topic = request.topics.emplace_back();
    topic.topic = "tweets";
    topic.topic_id = kTweets;
    auto& partition = topic.partitions.emplace_back();
    partition.fetch_offset = offset;
    partition.partition_max_bytes = max_bytes;
    RequestContext of_request = context(wire::FetchRequest::kApiKey, version);
    answer_.reset();
    handle_fetch(of_request, std::move(request),
                 wire::Reply<wire::FetchResponse>([this](std::optional<wire::FetchResponse> given) {
                   answer_ = std::move(given);
                 }));
  }
  bool has_records() const {
    if (!answer_) return false;
    const auto& data = answer_->responses.at(0).partitions.at(0);
    return data.error_code == ErrorCode::kNone && data.records && !data.records->empty();
  }

  const wire::Bytes& records() const { return *answer_->responses.at(0).partitions.at(0).records; }

  int64_t first_batch_size_ = 0;
  int8_t isolation_ = 0;
  cluster::replica::FetchSessionCache sessions_{10, clock_, random_};
  std::optional<wire::FetchResponse> answer_;
};

TEST_F(ColdFetch, IsAnsweredWhenTheDiskHasBroughtTheRecords) {
  fetch();
  EXPECT_FALSE(answer_);
  disk_.run_all();
  EXPECT_TRUE(has_records());
}

TEST_F(ColdFetch, WithoutPatienceWaitsForTheDiskAllTheSame) {
  fetch(0);
  EXPECT_FALSE(answer_);
  disk_.run_all();
  EXPECT_TRUE(has_records());
}

TEST_F(ColdFetch, ThatWantsMoreBytesGoesOnWaitingForThem) {
  fetch(500, 1'000'000);
  disk_.run_all();
  EXPECT_FALSE(answer_);
  files_.evict_all();
  timers_.advance(500);  // its time is up: what is there is read again
  EXPECT_FALSE(answer_);
  disk_.run_all();
  EXPECT_TRUE(has_records());
}

TEST_F(ColdFetch, IsAnsweredEvenIfMemoryKeepsNothing) {
  fetch();
  for (int reads = 0; reads < 20 && !answer_; ++reads) {
    files_.evict_all();
    disk_.run_one();
    files_.evict_all();
  }
  EXPECT_TRUE(has_records());
}

TEST_F(ColdFetch, WhatIsInMemoryNeedsNoDisk) {
  fetch();
  disk_.run_all();
  fetch();
  EXPECT_TRUE(has_records());
  EXPECT_TRUE(disk_.idle());
}

// Kafka's DelayedFetch: a fetch from an older segment than the one where the reader would stop.
class FetchFromAnOldSegment : public ColdFetch {
 protected:
  FetchFromAnOldSegment() {
    disk_.run_all();
    EXPECT_TRUE(log().roll().ok());
  }
  storage::Log& log() { return *replicas_->find(kTweets, 0)->log(); }
  void fetch_much(wire::Offset offset, int8_t isolation = 0) {
    isolation_ = isolation;
    fetch_from(offset, 1 << 20, 13, 500, 1'000'000);
    disk_.run_all();
  }
};

TEST_F(FetchFromAnOldSegment, DoesNotWaitForMoreBytes) {
  append();
  fetch_much(0);
  EXPECT_TRUE(has_records());
  // What the active segment has may still grow.
  fetch_much(1);
  EXPECT_FALSE(answer_);
}

TEST_F(FetchFromAnOldSegment, WaitsWhereAReadCommittedReaderStopsInIt) {
  wire::BatchOptions options;
  options.producer_id = 7;
  options.producer_epoch = 0;
  options.base_sequence = 0;
  options.transactional = true;
  append("open", options);
  ASSERT_TRUE(log().roll().ok());
  append();
  fetch_much(1, 1);  // at the last stable offset
  EXPECT_FALSE(answer_);
  fetch_much(1, 0);
  EXPECT_TRUE(has_records());
  fetch_much(0, 1);
  EXPECT_TRUE(has_records());
}

// One small batch at the start of the log, then two large ones, in the page cache.
class FetchFromTheFile : public ColdFetch {
 protected:
  FetchFromTheFile() {
    files_.lend_descriptors();
    connection_.sends_files = true;
    services_.records.conversion_memory = &conversion_memory_;
    for (int64_t& size : large_) size = append(std::string(60'000, 'x'));
    fetch_from(1, 1);
    disk_.run_all();
  }

  ConversionMemory conversion_memory_{1 << 20};
  std::array<int64_t, 2> large_{};
};

TEST_F(FetchFromTheFile, NamesThePlaceOfWholeBatches) {
  fetch_from(1);
  const auto* place = records().file_place();
  ASSERT_NE(place, nullptr);
  EXPECT_EQ(place->descriptor, storage::FaultyFileSystem::kLentDescriptor);
  EXPECT_EQ(place->position, first_batch_size_);
  EXPECT_EQ(static_cast<int64_t>(records().size()), large_[0] + large_[1]);
  fetch_from(1, static_cast<int32_t>(large_[0] + large_[1] - 1));
  ASSERT_NE(records().file_place(), nullptr);
  EXPECT_EQ(static_cast<int64_t>(records().size()), large_[0]);
}

TEST_F(FetchFromTheFile, GoesOnWhereTheLastOneEnded) {
  fetch_from(1, static_cast<int32_t>(large_[0]));
  fetch_from(2);
  ASSERT_NE(records().file_place(), nullptr);
  EXPECT_EQ(records().file_place()->position, first_batch_size_ + large_[0]);
  EXPECT_EQ(static_cast<int64_t>(records().size()), large_[1]);
}

TEST_F(FetchFromTheFile, ReadsWhatIsLittle) {
  fetch_from(0, static_cast<int32_t>(first_batch_size_) + 100);
  EXPECT_EQ(records().file_place(), nullptr);
  EXPECT_EQ(static_cast<int64_t>(records().size()), first_batch_size_);
}

// However slowly it is read then, it holds no memory.
TEST_F(FetchFromTheFile, NamesThePlaceOfABatchThatIsLargerThanTheLimit) {
  fetch_from(1, 1000);
  ASSERT_NE(records().file_place(), nullptr);
  EXPECT_EQ(records().file_place()->position, first_batch_size_);
  EXPECT_EQ(static_cast<int64_t>(records().size()), large_[0]);
}

TEST_F(FetchFromTheFile, ReadsForConsumersWhoseRecordsAreConverted) {
  fetch_from(1, 1 << 20, 3);
  EXPECT_EQ(records().file_place(), nullptr);
  EXPECT_GT(records().size(), 120'000U);
}

TEST_F(FetchFromTheFile, ReadsForWhoCannotSendIt) {
  connection_.sends_files = false;
  fetch_from(1);
  EXPECT_EQ(records().file_place(), nullptr);
}

TEST_F(FetchFromTheFile, WaitsForTheDiskFirst) {
  files_.evict_all();
  fetch_from(1);
  EXPECT_FALSE(answer_);
  disk_.run_all();
  ASSERT_TRUE(has_records());
  EXPECT_NE(records().file_place(), nullptr);
}

// After the first batch, ten of 100 KB.  The slot holds the reservation of the last response.
class FetchMemory : public ColdFetch {
 protected:
  static constexpr int64_t kLimit = 1'000'000;

  FetchMemory() {
    for (int i = 0; i < 10; ++i) batch_size_ = append(std::string(100'000, 'x'));
    fetch();
    disk_.run_all();
    connection_.client_memory = &memory_;
  }
  ~FetchMemory() override { slot_.set_reservation({}); }

  int64_t batches() const { return static_cast<int64_t>(records().size()) / batch_size_; }

  ResponseMemoryLimit memory_{kLimit};
  int64_t batch_size_ = 0;
};

TEST_F(FetchMemory, AResponseReservesItsBufferAndLeavesRoomForTheNext) {
  fetch_from(1, 1 << 20, 13, 500, /*min_bytes=*/900'000);
  ASSERT_TRUE(has_records());
  EXPECT_EQ(batches(), 4);
  EXPECT_EQ(memory_.used(), kLimit / 2);
  fetch_from(1);
  EXPECT_EQ(batches(), 2);
}

TEST_F(FetchMemory, AFetchWaitsUntilItsFirstBatchFits) {
  memory_.hold(kLimit - 90'000);
  fetch_from(1);
  append();
  timers_.advance(100);
  EXPECT_FALSE(answer_);
  memory_.hold(kLimit - 110'000);
  EXPECT_LT(memory_.room().first_batch_bytes, batch_size_);  // a later fetch does not overtake it
  timers_.advance(10);
  ASSERT_TRUE(has_records());
  EXPECT_EQ(batches(), 1);
  EXPECT_LE(memory_.used(), kLimit);
}

TEST_F(FetchMemory, TheWaitEndsWithoutAnError) {
  memory_.hold(kLimit);
  fetch_from(1);
  timers_.advance(510);
  ASSERT_TRUE(answer_);
  EXPECT_EQ(answer_->responses.at(0).partitions.at(0).error_code, ErrorCode::kNone);
  memory_.hold(0);
  EXPECT_FALSE(memory_.is_exhausted());
}

TEST_F(FetchMemory, AFetchWithoutPatienceIsNeverEmptyForWantOfMemory) {
  memory_.hold(kLimit);
  fetch_from(1, 1 << 20, 13, /*max_wait_ms=*/0, /*min_bytes=*/0);
  EXPECT_FALSE(answer_);
  timers_.advance(510);
  ASSERT_TRUE(answer_);
  EXPECT_EQ(answer_->responses.at(0).partitions.at(0).error_code, ErrorCode::kOffsetNotAvailable);
}

TEST_F(FetchMemory, SmallBatchesPassAtTheLimit) {
  memory_.hold(kLimit);
  fetch_from(0);
  ASSERT_TRUE(has_records());
  EXPECT_LE(memory_.used(), kLimit + kLimit / 8);
}

TEST_F(FetchMemory, ABatchThatIsLargerThanTheLimitPassesAlone) {
  const int64_t size = append(std::string(kLimit + 1, 'x'));
  fetch_from(11);
  ASSERT_TRUE(has_records());
  EXPECT_EQ(memory_.used(), size);
  EXPECT_EQ(memory_.room().first_batch_bytes, ResponseMemoryLimit::kSmallReadBytes);
}

TEST_F(FetchMemory, WithoutMemoryEvenSmallBatchesComeFromTheirFile) {
  files_.lend_descriptors();
  connection_.sends_files = true;
  for (int i = 0; i < 1'000; ++i) append();
  memory_.hold(2 * kLimit);
  fetch_from(11);
  ASSERT_TRUE(has_records());
  EXPECT_NE(records().file_place(), nullptr);
  EXPECT_GT(static_cast<int64_t>(records().size()), 900 * first_batch_size_);
  EXPECT_EQ(memory_.used(), 2 * kLimit);
}

}  // namespace
}  // namespace api
