// Requests that a client sends without waiting for the responses: each sees what those before it did.
// Over a whole broker that writes to a disk, since everything is answered at once in memory.
#include "cmd/broker/server/connections/request_order.h"

#include <filesystem>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/unit/cmd/broker/server/node/broker_thread.h"
#include "tests/unit/cmd/platform/os/loopback.h"
#include "tests/unit/cmd/temporary_folder.h"
#include "tests/unit/wire/records/test_batch.h"
#include "wire/api/create_topics.h"
#include "wire/api/delete_records.h"
#include "wire/api/fetch.h"
#include "wire/api/find_coordinator.h"
#include "wire/api/init_producer_id.h"
#include "wire/api/list_offsets.h"
#include "wire/api/metadata.h"
#include "wire/api/offset_commit.h"
#include "wire/api/offset_fetch.h"
#include "wire/api/produce.h"
#include "wire/frame.h"
#include "wire/records/record_batch_builder.h"

namespace server {
namespace {

using wire::ErrorCode;

constexpr int16_t kProduce = 0;
constexpr int16_t kFetch = 1;
constexpr int16_t kMetadata = 3;
constexpr int16_t kOffsetCommit = 8;

TEST(RequestOrder, OnlyWhatAppendsIsPipelinedAndOnlyBehindItsOwnKind) {
  RequestOrder order;
  EXPECT_TRUE(order.may_begin(kMetadata));
  order.begin(kProduce);
  EXPECT_TRUE(order.may_begin(kProduce));
  EXPECT_FALSE(order.may_begin(kMetadata));
  EXPECT_FALSE(order.may_begin(kOffsetCommit));
  EXPECT_FALSE(order.is_blocked());
  order.begin(kProduce);
  order.answered(false);
  EXPECT_FALSE(order.may_begin(kMetadata));
  order.answered(false);
  order.begin(kFetch);
  EXPECT_TRUE(order.is_blocked());
  EXPECT_FALSE(order.may_begin(kFetch));
  EXPECT_FALSE(order.may_begin(kProduce));
  order.answered(false);
  EXPECT_TRUE(order.may_begin(kProduce));
}

TEST(RequestOrder, AThrottledClientIsServedOneRequestAtATime) {
  RequestOrder order;
  order.begin(kProduce);
  order.answered(true);
  order.begin(kProduce);
  EXPECT_FALSE(order.may_begin(kProduce));
  order.answered(false);
  order.begin(kProduce);
  EXPECT_TRUE(order.may_begin(kProduce));
}

// Sends what it has gathered in one piece.
class Pipeline {
 public:
  explicit Pipeline(uint16_t port) : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
    EXPECT_TRUE(os::connect_to_loopback(socket_, port));
  }
  ~Pipeline() { ::close(socket_); }
  Pipeline(const Pipeline&) = delete;
  Pipeline& operator=(const Pipeline&) = delete;

  template <typename Request>
  void add(const Request& request, int16_t version) {
    wire::Writer writer =
        wire::begin_request_frame(Request::kApiKey, version, next_correlation_id_++, "pipeline");
    request.encode(writer, version);
    for (const wire::Bytes& chunk : wire::finish_frame(writer)) requests_ += chunk.view();
  }
  void send() {
    const std::string bytes = std::exchange(requests_, {});
    EXPECT_EQ(::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL),
              static_cast<ssize_t>(bytes.size()));
  }
  template <typename Response>
  Response receive(int16_t version) {
    wire::Reader prefix(wire::Bytes::adopt(read(4)));
    int32_t size = 0;
    prefix.read(size);
    wire::Reader reader(wire::Bytes::adopt(read(static_cast<size_t>(size))));
    wire::ResponseHeader header;
    EXPECT_TRUE(wire::read_response_header(reader, Response::kApiKey, version, header));
    EXPECT_EQ(header.correlation_id, next_received_++);
    Response response;
    response.decode(reader, version);
    EXPECT_TRUE(reader.ok());
    return response;
  }
  void expect_no_response() { ++next_received_; }
  template <typename Response, typename Request>
  Response call(const Request& request, int16_t version) {
    add(request, version);
    send();
    return receive<Response>(version);
  }

 private:
  std::string read(size_t size) {
    std::string bytes(size, '\0');
    EXPECT_EQ(::recv(socket_, bytes.data(), size, MSG_WAITALL), static_cast<ssize_t>(size));
    return bytes;
  }

  const int socket_;
  std::string requests_;
  int32_t next_correlation_id_ = 0;
  int32_t next_received_ = 0;
};

// By how many shards there are.
class PipelinedRequests : public testing::TestWithParam<const char*> {
 protected:
  void SetUp() override {
    broker_.emplace(cluster::config::Properties{{"log.dirs", folder_.path + "/logs"},
                                                {"odradek.state.dir", folder_.path + "/state"},
                                                {"odradek.durability", "fsync"},
                                                {"odradek.shards", GetParam()},
                                                {"auto.create.topics.enable", "false"},
                                                {"offsets.topic.num.partitions", "1"},
                                                {"transaction.state.log.num.partitions", "1"},
                                                {"transaction.state.log.replication.factor", "1"},
                                                {"transaction.state.log.min.isr", "1"}});
    ASSERT_EQ(broker_->failure(), "");
    client_.emplace(broker_->port());
    client_->call<wire::CreateTopicsResponse>(create_topic("tweets"), 5);
  }

  static wire::CreateTopicsRequest create_topic(const std::string& name) {
    wire::CreateTopicsRequest request;
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.num_partitions = 1;
    topic.replication_factor = 1;
    return request;
  }
  static wire::ProduceRequest produce(const wire::BatchOptions& options = {}, int16_t acks = -1) {
    auto request = wire::test_produce("tweets", wire::test_batch(1'700'000'000'000, options), acks);
    if (options.transactional) request.transactional_id = "writer";
    return request;
  }
  static wire::ListOffsetsRequest list_offsets(int64_t timestamp) {
    wire::ListOffsetsRequest request;
    request.replica_id = -1;
    request.topics.emplace_back().name = "tweets";
    request.topics.back().partitions.emplace_back().timestamp = timestamp;
    return request;
  }
  int64_t listed_offset() {
    return client_->receive<wire::ListOffsetsResponse>(4).topics.at(0).partitions.at(0).offset;
  }
  ErrorCode produced() {
    return client_->receive<wire::ProduceResponse>(9)
        .responses.at(0)
        .partition_responses.at(0)
        .error_code;
  }
  // Until the coordinator of this kind is there.
  void find_coordinator(int8_t type) {
    wire::FindCoordinatorRequest request;
    request.key = "writer";
    request.key_type = type;
    while (client_->call<wire::FindCoordinatorResponse>(request, 2).error_code != ErrorCode::kNone)
      ::usleep(1'000);
  }

  const TemporaryFolder folder_;
  std::optional<BrokerThread> broker_;
  std::optional<Pipeline> client_;
};

TEST_P(PipelinedRequests, AFetchedOffsetIsTheOneCommittedBefore) {
  find_coordinator(0);
  wire::OffsetCommitRequest commit;
  commit.group_id = "writer";
  commit.topics.emplace_back().name = "tweets";
  auto& partition = commit.topics.back().partitions.emplace_back();
  wire::OffsetFetchRequest fetch;
  fetch.group_id = "writer";
  fetch.topics->push_back({"tweets", {0}});
  while (client_->call<wire::OffsetCommitResponse>(commit, 7)
             .topics.at(0)
             .partitions.at(0)
             .error_code != ErrorCode::kNone) {
    ::usleep(1'000);  // it loads
  }
  for (int64_t offset = 1; offset <= 10; ++offset) {
    // The last of several counts.
    for (partition.committed_offset = 0; partition.committed_offset < offset;) {
      ++partition.committed_offset;
      client_->add(commit, 7);
    }
    client_->add(fetch, 5);
    client_->send();
    for (int64_t i = 0; i < offset; ++i) client_->receive<wire::OffsetCommitResponse>(7);
    const auto fetched = client_->receive<wire::OffsetFetchResponse>(5);
    EXPECT_EQ(fetched.topics.at(0).partitions.at(0).committed_offset, offset);
  }
}

TEST_P(PipelinedRequests, TheListedEndIsBehindWhatWasProducedBefore) {
  int64_t end = 0;
  for (const int16_t acks : {int16_t{-1}, int16_t{1}, int16_t{0}}) {
    for (int round = 0; round < 5; ++round) {
      for (int i = 0; i < 3; ++i) client_->add(produce({}, acks), 9);
      client_->add(list_offsets(-1), 4);
      client_->send();
      for (int i = 0; i < 3; ++i) {
        if (acks == 0) {
          client_->expect_no_response();
        } else {
          EXPECT_EQ(produced(), ErrorCode::kNone);
        }
      }
      end += 3;
      EXPECT_EQ(listed_offset(), end) << "acks=" << acks;
    }
  }
}

TEST_P(PipelinedRequests, TheListedStartIsWhereRecordsWereDeletedBefore) {
  client_->call<wire::ProduceResponse>(produce(), 9);
  wire::DeleteRecordsRequest request;
  request.topics.emplace_back().name = "tweets";
  request.topics.back().partitions.push_back({0, 1});
  request.timeout_ms = 10'000;
  client_->add(request, 1);
  client_->add(list_offsets(-2), 4);
  client_->send();
  client_->receive<wire::DeleteRecordsResponse>(1);
  EXPECT_EQ(listed_offset(), 1);
}

TEST_P(PipelinedRequests, ATopicIsThereForTheNextRequest) {
  for (const char* const name : {"first", "second", "third"}) {
    wire::MetadataRequest metadata;
    metadata.topics->emplace_back().name = name;
    client_->add(create_topic(name), 5);
    client_->add(metadata, 9);
    client_->send();
    client_->receive<wire::CreateTopicsResponse>(5);
    const auto answer = client_->receive<wire::MetadataResponse>(9);
    EXPECT_EQ(answer.topics.at(0).error_code, ErrorCode::kNone);
    EXPECT_EQ(answer.topics.at(0).partitions.size(), 1U);
  }
}

// Kafka would answer the fetch, without a record, before it reads the produce.
TEST_P(PipelinedRequests, AFetchDoesNotReturnWhatIsProducedBehindIt) {
  wire::FetchRequest fetch;
  fetch.max_wait_ms = 50;
  fetch.min_bytes = 1;
  auto& topic = fetch.topics.emplace_back();
  topic.topic = "tweets";
  topic.partitions.emplace_back().partition_max_bytes = 1 << 20;
  client_->add(fetch, 11);
  client_->add(produce(), 9);
  client_->add(fetch, 11);
  client_->send();
  const auto records = [&] {
    return client_->receive<wire::FetchResponse>(11)
        .responses.at(0)
        .partitions.at(0)
        .records.value_or(wire::Bytes())
        .size();
  };
  EXPECT_EQ(records(), 0U);
  EXPECT_EQ(produced(), ErrorCode::kNone);
  EXPECT_GT(records(), 0U);
}

TEST_P(PipelinedRequests, NoBatchOvertakesOneWhoseTransactionIsVerified) {
  find_coordinator(1);
  wire::InitProducerIdRequest init;
  init.transactional_id = "writer";
  init.transaction_timeout_ms = 60'000;
  auto producer = client_->call<wire::InitProducerIdResponse>(init, 4);
  while (producer.error_code != ErrorCode::kNone) {
    ::usleep(1'000);  // it loads
    producer = client_->call<wire::InitProducerIdResponse>(init, 4);
  }
  wire::BatchOptions options;
  options.producer_id = producer.producer_id;
  options.producer_epoch = producer.producer_epoch;
  options.transactional = true;
  for (options.base_sequence = 0; options.base_sequence < 10; ++options.base_sequence) {
    client_->add(produce(options), 12);
  }
  client_->send();
  for (int64_t offset = 0; offset < 10; ++offset) {
    const auto response = client_->receive<wire::ProduceResponse>(12);
    const auto& partition = response.responses.at(0).partition_responses.at(0);
    EXPECT_EQ(partition.error_code, ErrorCode::kNone);
    EXPECT_EQ(partition.base_offset, offset);
  }
}

// A large request behind one that waits: most of it is not read meanwhile, and nothing is lost.
TEST_P(PipelinedRequests, ALargeRequestWaitsForItsTurn) {
  wire::FetchRequest fetch;
  fetch.max_wait_ms = 50;
  fetch.min_bytes = 1;
  auto& topic = fetch.topics.emplace_back();
  topic.topic = "tweets";
  topic.partitions.emplace_back().partition_max_bytes = 1 << 20;
  wire::ProduceRequest large = produce();
  large.topic_data.at(0).partition_data.at(0).records =
      wire::test_batch(1'700'000'000'000, {}, std::string(900'000, 'x'));
  client_->add(fetch, 11);
  client_->add(large, 9);
  client_->add(list_offsets(-1), 4);
  client_->send();
  client_->receive<wire::FetchResponse>(11);
  EXPECT_EQ(produced(), ErrorCode::kNone);
  EXPECT_EQ(listed_offset(), 1);
}

INSTANTIATE_TEST_SUITE_P(Shards, PipelinedRequests, testing::Values("1", "2"),
                         [](const auto& test) { return std::string(test.param); });

}  // namespace
}  // namespace server
