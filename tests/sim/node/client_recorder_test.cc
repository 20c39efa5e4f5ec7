// The recorder of `odradek report` in front of the handlers of a whole node.
#include "cmd/broker/testing/intercept/report/client_recorder.h"

#include <gmock/gmock.h>

#include "cmd/broker/testing/intercept/faults.h"
#include "cmd/broker/testing/intercept/report/verdict.h"
#include "storage/fs/memory_file_system.h"
#include "tests/sim/node/single_node.h"
#include "wire/api/api_versions.h"
#include "wire/api/produce.h"
#include "wire/records/record_batch_builder.h"

namespace server {
namespace {

class ClientRecorderTest : public testing::Test {
 protected:
  ClientRecorderTest() {
    node_.start();
    node_.create("tweets", 1);
    restart_recorder();
  }

  void restart_recorder() { recorder_.emplace(node_.services()).start(); }

  template <typename Request>
  void send(const std::string& client_id, const Request& request, int16_t version) {
    wire::Writer frame = wire::begin_request_frame(Request::kApiKey, version, 1, client_id);
    request.encode(frame, std::min(version, Request::kMaxVersion));
    node_.network().dispatch({}, frame.take_contiguous().slice(4), [](const auto&) {});
    node_.settle();
  }

  // Only partition 0 exists.
  wire::ProduceRequest produce(int32_t partitions = 1, int16_t acks = 1) {
    wire::ProduceRequest request;
    request.acks = acks;
    auto& topic = request.topic_data.emplace_back();
    topic.name = "tweets";
    for (int32_t index = 0; index < partitions; ++index) {
      wire::RecordBatchBuilder batch;
      batch.append(clock_.wall_ms(), "key", "value");
      topic.partition_data.push_back({index, batch.build()});
    }
    return request;
  }

  const api::report::Client& client(const std::string& pattern) {
    return recorder_->report().clients().at({.id_pattern = pattern});
  }
  void keep_only_a_journal() {
    ASSERT_TRUE(files_->make_directory("/run").ok());
    recorder_->stop();
    recorder_->keep_journal(*api::report::ReportJournal::create(files_, "/run/a.clients", nullptr));
  }
  api::report::Client in_journal(const std::string& pattern) {
    return api::report::parse_journal(storage::read_file(*files_, "/run/a.clients")->view())
        ->clients()
        .at({.id_pattern = pattern});
  }
  api::report::Report saved() { return *api::report::read_reports(*files_, "/saved"); }

  wire::ManualClock clock_;
  std::shared_ptr<storage::FileSystem> files_ = std::make_shared<storage::MemoryFileSystem>(clock_);
  SingleNode node_{*files_, clock_, 1};
  std::optional<api::ClientRecorder> recorder_;
};

TEST_F(ClientRecorderTest, CountsRequestsAndNestedErrorsWhileItIsOn) {
  send("app-1", produce(3), 9);
  send("app-2", produce(), 2);
  send("odradek-cli", produce(), 9);
  recorder_->stop();
  EXPECT_EQ(node_.services().clients.hook, nullptr);
  send("app-3", produce(), 9);
  EXPECT_EQ(recorder_->report().clients().size(), 1U);
  EXPECT_EQ(client("app-*").request_count(), 2);
  EXPECT_EQ(client("app-*").errors.at({wire::ApiKey::kProduce, "UNKNOWN_TOPIC_OR_PARTITION"}), 2);
  EXPECT_THAT(client("app-*").legacy_ids.all(), testing::ElementsAre("app-2"));
}

TEST_F(ClientRecorderTest, LearnsTheSoftwareFromARefusedProbe) {
  wire::ApiVersionsRequest probe;
  probe.client_software_name = "future";
  probe.client_software_version = "9.0";
  send("app", probe, 99);
  send("app", probe, 0);
  recorder_->on_connection_closed({});
  send("app", probe, 0);
  const auto& counts = recorder_->report().clients().at({"future", "9.0", "app"});
  EXPECT_EQ(counts.request_count(), 3);
  ASSERT_EQ(counts.error_count(), 1);
  EXPECT_EQ(counts.errors.begin()->first.name, "UNSUPPORTED_VERSION");
}

TEST_F(ClientRecorderTest, CountsAClosedConnectionOnce) {
  send("app", produce(2, 0), 9);
  send("app", produce(2, 0), 9);
  api::ConnectionInfo connection;
  connection.close_reason = "a produce with acks=0 failed";
  recorder_->on_connection_closed(connection);
  ASSERT_EQ(client("app").error_count(), 1);
  EXPECT_EQ(client("app").errors.begin()->first.name, "CONNECTION_CLOSED");
}

TEST_F(ClientRecorderTest, FindsWhatNoVersionNumberShows) {
  wire::ProduceRequest request = produce();
  request.topic_data[0].partition_data[0].records = wire::Bytes::adopt(std::string(40, '\1'));
  send("format", request, 3);
  recorder_->on_token_without_handshake({});
  send("kerberos", produce(), 3);
  for (const char* id : {"format", "kerberos"})
    EXPECT_EQ(judge_client(client(id), nullptr).verdict, api::report::Verdict::kRefused) << id;
}

TEST_F(ClientRecorderTest, APendingRequestOutlivesAClearAndTheRecorder) {
  ASSERT_TRUE(node_.services().clients.faults->add({.delay_ms = 100}).ok());
  send("app", produce(2), 9);
  recorder_->clear();
  send("app", produce(3), 9);
  node_.advance(100);
  EXPECT_EQ(client("app").error_count(), 2);
  send("app", produce(2), 9);
  recorder_.reset();
  node_.advance(100);
}

TEST_F(ClientRecorderTest, AJournalOfClientsTakesAConnectionUntilItIsServed) {
  keep_only_a_journal();
  send("app", wire::ApiVersionsRequest(), 0);
  for (int i = 0; i < 3; ++i) send("app", produce(2), 9);
  EXPECT_FALSE(in_journal("app").was_served);
  for (int i = 0; i < 3; ++i) send("app", produce(), 9);
  EXPECT_TRUE(in_journal("app").was_served);
  EXPECT_EQ(in_journal("app").request_count(), 2);
  EXPECT_TRUE(recorder_->report().clients().empty());
}

TEST_F(ClientRecorderTest, AJournalHasOdradeksOwnCommands) {
  keep_only_a_journal();
  send("odradek-cli", produce(1, 0), 9);
  EXPECT_TRUE(in_journal("odradek-cli").was_served);
}

TEST_F(ClientRecorderTest, AJournalOfRequestsOutlastsAStopAndAClear) {
  ASSERT_TRUE(files_->make_directory("/run").ok());
  recorder_->keep_journal(*api::report::ReportJournal::create(files_, "/run/a.requests", nullptr));
  send("app", produce(2), 9);
  recorder_->clear();
  recorder_->stop();
  send("app", produce(2), 2);
  const auto journal =
      api::report::parse_journal(storage::read_file(*files_, "/run/a.requests")->view());
  const api::report::Client& counts = journal->clients().at({.id_pattern = "app"});
  EXPECT_EQ(counts.request_count(), 2);
  EXPECT_EQ(counts.error_count(), 2);
  EXPECT_THAT(counts.legacy_ids.all(), testing::ElementsAre("app"));
}

TEST_F(ClientRecorderTest, ObservesWhatAFailedProduceHasWritten) {
  api::Faults& faults = *node_.services().clients.faults;
  ASSERT_TRUE(faults.add({.error = wire::ErrorCode::kNotLeaderOrFollower}).ok());
  send("app", produce(), 9);
  faults.clear();
  send("app", produce(1, 0), 9);
  ASSERT_TRUE(faults.add({.is_after_append = true}).ok());
  send("app", produce(), 9);
  const auto log =
      api::findings::decode_observations(wire::Bytes::copy(recorder_->evidence().bytes()));
  std::vector<std::tuple<wire::Offset, bool, bool>> batches;
  for (const auto& observation : log->observations) {
    if (const auto* const batch = std::get_if<api::findings::Produced>(&observation.event))
      batches.emplace_back(batch->base_offset, batch->is_acknowledged(), batch->is_provoked);
  }
  EXPECT_THAT(batches, testing::ElementsAre(std::tuple(-1, false, true), std::tuple(0, true, false),
                                            std::tuple(1, false, true)));
}

TEST_F(ClientRecorderTest, TheEvidenceOfARunOutlastsAStopAndAClear) {
  keep_only_a_journal();
  const std::string of_report = recorder_->evidence().bytes();
  ASSERT_TRUE(recorder_->keep_evidence(files_, "/run/a.evidence").ok());
  for (int i = 0; i < 2; ++i) send("app", produce(), 9);
  EXPECT_EQ(recorder_->evidence().bytes(), of_report);
  recorder_->clear();
  const auto log =
      api::findings::decode_observations(*storage::read_file(*files_, "/run/a.evidence"));
  EXPECT_EQ(log->observations.size(), 3U);
}

TEST_F(ClientRecorderTest, SavesTheReportAndContinuesIt) {
  EXPECT_FALSE(recorder_->save_in(files_, "/saved").ok());
  ASSERT_TRUE(files_->make_directory("/saved").ok());
  ASSERT_TRUE(recorder_->save_in(files_, "/saved").ok());
  send("app", produce(), 9);
  node_.advance(10);
  node_.settle();
  // This is what a kill leaves.
  EXPECT_EQ(saved().clients().size(), 1U);
  EXPECT_EQ(saved().brokers.at(1).unclean_stops, 1);
  send("app", produce(), 9);
  restart_recorder();
  EXPECT_EQ(saved().brokers.at(1).unclean_stops, 0);
  ASSERT_TRUE(recorder_->save_in(files_, "/saved").ok());
  EXPECT_EQ(client("app").request_count(), 2);
}

}  // namespace
}  // namespace server
