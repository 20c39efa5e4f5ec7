// Two brokers that observe what a test tells them, and the findings that follow.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <gmock/gmock.h>

#include "cmd/broker/testing/intercept/findings/evidence.h"
#include "cmd/broker/testing/intercept/findings/evidence_log.h"

namespace api::findings {

class EvidenceTest : public testing::Test {
 protected:
  // Each observation takes `step_ms_`.
  void see(Event event) {
    now_ms_ += step_ms_;
    logs_.at(broker_).add({now_ms_, {.id = connection_}, client_id_, std::move(event)});
  }

  Produced batch(const std::vector<std::string>& values) const {
    Produced made{.partition = orders_,
                  .transaction = transaction_,
                  .created_ms = now_ms_ + step_ms_,
                  .end_offset = end_offset_,
                  .keeps_order = true};
    for (const std::string& value : values) made.records.push_back(fingerprint_of(key_, value));
    return made;
  }
  void write(Produced made) {
    made.base_offset = end_offset_;
    end_offset_ += std::ssize(made.records);
    see(std::move(made));
  }
  void write(const std::string& value) { write(batch({value})); }
  void write_unacknowledged(const std::vector<std::string>& values) {
    Produced made = batch(values);
    made.is_disconnected = true;
    write(std::move(made));
  }
  void refuse(Produced made, wire::ErrorCode error = wire::ErrorCode::kNotLeaderOrFollower) {
    made.error = error;
    see(std::move(made));
  }
  void go_on() {
    for (const char* value : {"x", "y", "z"}) write(value);
  }
  // Two keys take turns, and the second record is refused.
  void lose_one_of_repeating_keys() {
    for (int number = 0; number < 8; ++number) {
      key_ = number % 2 == 0 ? "anna" : "ben";
      const Produced made = batch({std::to_string(number)});
      number == 1 ? refuse(made) : write(made);
    }
  }
  void begin_transaction() { transaction_ = {{1, 1}, "pay", 7, 0}; }
  void commit_transaction() {
    see(TransactionEnded{.transaction = transaction_, .is_commit = true});
  }

  void start_group(wire::Offset position, wire::Offset start_offset = 0) {
    see(FoundNoCommit{orders_, "billing"});
    see(Listed{orders_, start_offset, end_offset_});
    see(Positioned{orders_, position});
  }
  void fetch(wire::Offset first, wire::Offset end) { see(Fetched{orders_, first, end, end - 1}); }
  Committed commit_of(wire::Offset offset) const {
    return {orders_, "billing", offset, transaction_, true, true};
  }
  void commit(wire::Offset offset) { see(commit_of(offset)); }
  // The group has fetched the three records of a new topic.
  void read_new_topic() {
    orders_.topic_id = {7, static_cast<uint64_t>(now_ms_)};
    end_offset_ = 0;
    go_on();
    start_group(0);
    fetch(0, 3);
  }

  report::Findings judge(Evidence::Scope scope = Evidence::Scope::kEndedBrokers) const {
    Evidence evidence = further_;
    for (const EvidenceLog& log : logs_) evidence.add_log(wire::Bytes::copy(log.bytes()));
    return std::move(evidence).judge(scope);
  }
  std::vector<std::string> found(Evidence::Scope scope = Evidence::Scope::kEndedBrokers) const {
    std::vector<std::string> lines;
    for (const report::Finding& finding : judge(scope).all)
      lines.push_back((finding.is_certain_loss ? "loss: " : "hint: ") + finding.text());
    return lines;
  }
  static auto is_hint(const std::string& text) {
    return testing::ElementsAre(
        testing::AllOf(testing::StartsWith("hint: "), testing::HasSubstr(text)));
  }

  std::array<EvidenceLog, 2> logs_ = {EvidenceLog(EvidenceLog::Memory::kCopy),
                                      EvidenceLog(EvidenceLog::Memory::kCopy)};
  Evidence further_;
  size_t broker_ = 0;
  int64_t connection_ = 1;
  std::string client_id_ = "shop";
  std::optional<std::string_view> key_;
  Partition orders_{{2, 2}, "orders", 0};
  Transaction transaction_;
  wire::Offset end_offset_ = 0;
  wire::TimestampMs now_ms_ = 1'000;
  wire::DurationMs step_ms_ = 2;
};

}  // namespace api::findings
