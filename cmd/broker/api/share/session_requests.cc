#include "cmd/broker/api/share/session_requests.h"

#include <memory>
#include <utility>

namespace api::share_session {

using wire::ErrorCode;

namespace {

constexpr size_t kMemberIdMax = 36;

struct PendingAcknowledgements {
  Acknowledgements results;
  wire::Callback<void(Acknowledgements)> done;
  size_t unfinished = 1;  // the writes, and the call that starts them

  void finish_one() {
    if (--unfinished == 0) done(std::move(results));
  }
};

void set_error(PartitionAcknowledgement& result, const wire::Error& error) {
  result.error = error.code;
  result.message = error.detail.empty() ? wire::error_message(error.code) : error.detail;
}

}  // namespace

ErrorCode check_member(const Access& access, const std::optional<std::string>& group_id,
                       const std::optional<std::string>& member_id) {
  if (!access.services().records.share_sessions->admits()) return ErrorCode::kUnsupportedVersion;
  if (!group_id || group_id->size() > cluster::share_state::kGroupIdBytesMax)
    return ErrorCode::kInvalidRequest;
  if (!access.may(Operation::kRead, ResourceType::kGroup, *group_id))
    return ErrorCode::kGroupAuthorizationFailed;
  const bool is_valid = member_id && !member_id->empty() && member_id->size() <= kMemberIdMax;
  return is_valid ? ErrorCode::kNone : ErrorCode::kInvalidRequest;
}

ErrorCode PartitionCheck::operator()(const TopicIdPartition& id) {
  if (topic_ == nullptr || topic_->id != id.topic_id) {
    topic_ = access_.services().image->topic(id.topic_id);
    if (topic_ == nullptr) return ErrorCode::kUnknownTopicId;
    may_read_ = access_.may(Operation::kRead, ResourceType::kTopic, topic_->name);
  }
  if (!may_read_) return ErrorCode::kTopicAuthorizationFailed;
  return topic_->partition(id.partition) != nullptr ? ErrorCode::kNone
                                                    : ErrorCode::kUnknownTopicOrPartition;
}

void acknowledge(const Access& access, cluster::share::ShareSession& session,
                 Acknowledgements acknowledgements, AcknowledgeOptions options,
                 wire::Callback<void(Acknowledgements)> done) {
  const auto pending = std::make_shared<PendingAcknowledgements>(
      PendingAcknowledgements{std::move(acknowledgements), std::move(done)});
  PartitionCheck check(access);
  bool has_any = false;
  for (auto& [id, each] : pending->results) {
    each.error = check(id);
    if (each.error != ErrorCode::kUnknownTopicId &&
        !cluster::share::are_valid(each.batches, options.may_have_renewals)) {
      each.error = ErrorCode::kInvalidRequest;
    }
    if (each.error != ErrorCode::kNone || each.batches.empty()) continue;
    has_any = true;
    const auto partition = cluster::share::ShareSessions::find(*session.group, id);
    if (partition == nullptr) {
      // Apache Kafka's error, also where another broker leads.
      set_error(each, {ErrorCode::kUnknownTopicOrPartition, {}});
      continue;
    }
    ++pending->unfinished;
    partition->acknowledge(session.owner, each.batches,
                           [pending, result = &each](const wire::Status& status) {
                             if (!status) set_error(*result, status.error());
                             pending->finish_one();
                           });
  }
  // Apache Kafka names partitions without batches only beside one that has some.
  if (!has_any) {
    std::erase_if(pending->results,
                  [](const auto& each) { return each.second.error == ErrorCode::kNone; });
  }
  if (options.closes_session) access.services().records.share_sessions->close(session);
  pending->finish_one();
}

}  // namespace api::share_session
