// The Kafka consumer of one instance: it reads the partitions that its group gives it, or those that
// were assigned.
//
// It keeps no records between two reads, so its positions are those behind the last records that
// it has handed out.  Not thread-safe; it blocks.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cmd/client/records/group_reader.h"
#include "cmd/services/rest/problem.h"

namespace rest {

struct ConsumerOptions {
  std::string group;
  // auto.offset.reset; nothing: none.
  std::optional<client::StartPosition> reset = client::StartPosition();
  bool commits_automatically = true;
  client::Isolation isolation = client::Isolation::kReadUncommitted;
  int32_t fetch_bytes = 4 << 20;
};

class Consumer {
 public:
  Consumer(client::Client& client, ConsumerOptions options);

  client::Client& client() const { return client_; }
  const std::string& group() const { return options_.group; }
  client::Isolation isolation() const { return options_.isolation; }
  bool is_subscribed() const { return member_ != nullptr; }

  // Each replaces the subscription.  Without a pattern, no topics end it.
  Result<> subscribe(const std::vector<std::string>& topics);
  Result<> subscribe_matching(const std::string& pattern);
  std::vector<std::string> topics() const;
  Result<> assign(const std::set<client::TopicPartition>& partitions);
  client::Positions positions() const;
  // Ends the subscription or the assignment, after the automatic commit.
  void unsubscribe();

  // Before a read.  It joins the group, which may take a minute, and commits if that is due.
  Result<> prepare();
  // The same between requests, once it has been prepared.  Problems wait for the next request.
  void keep_alive();
  // Fetches once.  REQUIRES: prepare() has succeeded.
  wire::Status poll(wire::DurationMs wait_ms,
                    absl::FunctionRef<bool(const client::FetchedRecord&)> visit);
  Result<> seek(const client::Positions& positions);

  wire::Status commit(const client::CommittedOffsets& offsets);
  wire::Status commit_positions();
  // It commits nothing from now on, and leaves its group.
  void abandon();

 private:
  client::ReaderOptions reader_options() const;
  Result<> begin_subscription(const std::vector<std::string>& topics);
  Result<> prepare_assignment();

  client::Client& client_;
  const ConsumerOptions options_;
  bool is_prepared_ = false;
  // At most one of the two is there.
  std::unique_ptr<client::GroupReader> member_;
  std::unique_ptr<client::RecordReader> assigned_;
  // Of an assignment.  They begin at the committed offset, which prepare() fetches.
  std::set<client::TopicPartition> unplaced_;
  client::Positions committed_;
  wire::DurationMs commit_at_ms_ = 0;  // by Caller::awake_ms()
};

}  // namespace rest
