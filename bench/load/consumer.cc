#include "bench/load/consumer.h"

#include <string>
#include <vector>

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "bench/load/clock.h"
#include "bench/load/requests.h"
#include "bench/load/topic.h"
#include "wire/api/fetch.h"
#include "wire/api/list_offsets.h"
#include "wire/base/big_endian.h"
#include "wire/records/record_batch.h"

namespace load {

namespace {

class TopicConsumer {
 public:
  explicit TopicConsumer(const Options& options)
      : options_(options), positions_(static_cast<size_t>(options.partitions)) {}

  wire::Result<Measurement> run();

 private:
  template <typename Response>
  wire::Result<Response> call(const std::string& frame, int16_t version);
  wire::Result<std::vector<bool>> partitions_to_fetch();
  wire::Status fetch(const std::vector<bool>& is_wanted);

  const Options& options_;
  Connection connection_;
  std::vector<uint8_t> response_;
  std::vector<wire::Offset> positions_;
  size_t first_partition_ = 0;  // A response cannot hold all partitions, so they take turns.
  Measurement measured_;
};

// Unlike Dialogue, it copies a response only once. The records are valid until the next call.
template <typename Response>
wire::Result<Response> TopicConsumer::call(const std::string& frame, int16_t version) {
  const auto receive = [this](size_t at, size_t size) {
    if (response_.size() < at + size) response_.resize(at + size);
    return ::recv(connection_.fd(), &response_[at], size, MSG_WAITALL) ==
           static_cast<ssize_t>(size);
  };
  const wire::Error closed{wire::ErrorCode::kNetworkException, "the broker closed the connection"};
  const ssize_t sent = ::send(connection_.fd(), frame.data(), frame.size(), MSG_NOSIGNAL);
  if (sent != static_cast<ssize_t>(frame.size()) || !receive(0, sizeof(uint32_t))) return closed;
  const size_t size = wire::load_big_endian<uint32_t>(response_.data());
  if (!receive(sizeof(uint32_t), size)) return closed;
  return decoded<Response>(wire::Bytes::unowned({response_.data(), sizeof(uint32_t) + size}),
                           version);
}

wire::Result<std::vector<bool>> TopicConsumer::partitions_to_fetch() {
  std::vector<bool> is_wanted(positions_.size(), true);
  if (options_.lag_records == 0) return is_wanted;
  const auto ends = call<wire::ListOffsetsResponse>(
      list_offsets_frame(options_, 0, options_.partitions, /*timestamp=*/-1), kListOffsetsVersion);
  if (!ends.ok()) return ends.error();
  for (const auto& end : ends->topics.at(0).partitions) {
    if (end.error_code != wire::ErrorCode::kNone)
      return wire::Error{end.error_code, "no offsets of " + options_.topic};
    const auto index = static_cast<size_t>(end.partition_index);
    is_wanted.at(index) = end.offset - positions_.at(index) >= options_.lag_records;
  }
  return is_wanted;
}

wire::Status TopicConsumer::fetch(const std::vector<bool>& is_wanted) {
  wire::FetchRequest request;
  request.max_wait_ms = 500;
  request.min_bytes = 1;
  request.max_bytes = 50 << 20;
  auto& topic = request.topics.emplace_back();
  topic.topic = options_.topic;
  for (size_t i = 0; i < positions_.size(); ++i) {
    const size_t index = (first_partition_ + i) % positions_.size();
    if (!is_wanted[index]) continue;
    auto& partition = topic.partitions.emplace_back();
    partition.partition = static_cast<wire::PartitionIndex>(index);
    partition.fetch_offset = positions_[index];
    partition.partition_max_bytes = 1 << 20;
  }
  if (topic.partitions.empty()) {
    ::usleep(10'000);
    return {};
  }
  const auto response = call<wire::FetchResponse>(frame_of(request, kFetchVersion), kFetchVersion);
  if (!response.ok()) return response.error();
  if (response->error_code != wire::ErrorCode::kNone)
    return wire::Error{response->error_code, "a fetch was refused"};
  for (const auto& partition : response->responses.at(0).partitions) {
    if (partition.error_code != wire::ErrorCode::kNone)
      return wire::Error{partition.error_code, "a fetch was refused"};
    const auto index = static_cast<size_t>(partition.partition_index);
    wire::BatchIterator batches(partition.records.value_or(wire::Bytes()));
    while (batches.next()) {
      if (batches.batch().base_offset() != positions_.at(index))
        return wire::Error{wire::ErrorCode::kInvalidRecord, "a fetch brought an unexpected offset"};
      positions_[index] = batches.batch().next_offset();
      measured_.requests += batches.batch().record_count();
      measured_.bytes += static_cast<int64_t>(batches.batch().size_bytes());
      first_partition_ = index + 1;
    }
    if (!batches.status().ok()) return batches.status();
  }
  return {};
}

wire::Result<Measurement> TopicConsumer::run() {
  if (auto connected = connection_.connect(options_); !connected.ok()) return connected.error();
  ::fcntl(connection_.fd(), F_SETFL, 0);
  const int64_t began_ns = monotonic_ns();
  while (monotonic_ns() < began_ns + ns_of(options_.seconds)) {
    const auto is_wanted = partitions_to_fetch();
    if (!is_wanted.ok()) return is_wanted.error();
    if (auto fetched = fetch(*is_wanted); !fetched.ok()) return fetched.error();
  }
  measured_.seconds = static_cast<double>(monotonic_ns() - began_ns) / kNsPerSecond;
  return measured_;
}

}  // namespace

wire::Result<Measurement> run_consumer(const Options& options) {
  if (options.tls != nullptr)
    return wire::Error{wire::ErrorCode::kInvalidConfig, "consume does not take --tls-authority"};
  if (auto created = create_topic(options); !created.ok()) return created.error();
  return TopicConsumer(options).run();
}

}  // namespace load
