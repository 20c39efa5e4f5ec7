#include "bench/load/keyed.h"

#include <algorithm>
#include <array>
#include <deque>
#include <random>
#include <string>
#include <vector>

#include "bench/load/clock.h"
#include "bench/load/connection.h"
#include "bench/load/keyed_requests.h"
#include "bench/load/poller.h"
#include "bench/load/process.h"
#include "bench/load/requests.h"
#include "bench/load/topic.h"
#include "wire/api/produce.h"
#include "wire/records/record_batch.h"

namespace load {

namespace {

constexpr int64_t kLingerNs = 5'000'000;    // linger.ms of both clients
constexpr size_t kRequestsInFlightMax = 5;  // on a connection of an idempotent producer
constexpr size_t kRequestBytesMax = 1 << 20;
constexpr int64_t kDrainPatienceNs = 60 * kNsPerSecond;

struct Batching {
  size_t batch_bytes;
  size_t buffered_records;
  size_t request_batches;
  // A partition sends no further batch while it has so many records in flight.
  size_t partition_records_in_flight;
};

// batch.size and queue.buffering.max.messages. Each partition lingers and is sent by itself.
constexpr Batching kLibrdkafkaBatching{1'000'000, 100'000, 1, 5};
// batch.size, and buffer.memory in records of 1 KB. When one batch is ready, the request takes a
// batch of each partition of that leader.
constexpr Batching kJavaBatching{16'384, 30'000, SIZE_MAX, SIZE_MAX};

class KeyedProducer {
 public:
  KeyedProducer(const Options& options, wire::ProducerId producer_id)
      : options_(options),
        batching_(options.client == Client::kJava ? kJavaBatching : kLibrdkafkaBatching),
        requests_(options, producer_id, batching_.batch_bytes),
        random_(static_cast<uint32_t>(producer_id) + 1) {}

  wire::Status connect(const std::vector<uint16_t>& leader_ports);
  wire::Result<KeyedRun> run();

 private:
  struct Partition {
    size_t leader = 0;
    std::deque<int64_t> due_ns;  // of the unacknowledged records; the first are in flight
    size_t in_flight = 0;
    std::deque<size_t> batches;  // the record counts of those in flight
    int32_t sequence = 0;
    wire::Offset next_offset = -1;

    size_t unsent() const { return due_ns.size() - in_flight; }
  };

  struct Leader {
    Connection connection{SIZE_MAX};
    std::deque<size_t> pending;  // the partitions with unsent records
    std::array<std::string, kRequestsInFlightMax> frames;
    size_t requests_sent = 0;
  };

  void append(size_t partition, int64_t due_ns);
  void append_random(int64_t due_ns) { append(random_() % partitions_.size(), due_ns); }
  bool queue_request(Leader& leader, int64_t now, int64_t& wake_ns);
  wire::Status acknowledge(std::string_view response, int64_t now);
  wire::Status send_and_receive(int64_t wake_ns);
  wire::Status produce_until(int64_t end_ns);
  wire::Status drain();

  const Options& options_;
  const Batching batching_;
  const KeyedRequests requests_;
  std::minstd_rand random_;
  Poller poller_;
  std::vector<Partition> partitions_;
  std::deque<Leader> leaders_;
  size_t buffered_ = 0;
  int64_t next_due_ns_ = 0;
  int64_t measured_from_ns_ = INT64_MAX;
  KeyedRun measured_;
};

wire::Status KeyedProducer::connect(const std::vector<uint16_t>& leader_ports) {
  std::vector<uint16_t> ports;
  for (const uint16_t port : leader_ports) {
    const auto leader =
        static_cast<size_t>(std::find(ports.begin(), ports.end(), port) - ports.begin());
    partitions_.emplace_back().leader = leader;
    if (leader < ports.size()) continue;
    ports.push_back(port);
    Options of_leader = options_;
    of_leader.port = port;
    Connection& connection = leaders_.emplace_back().connection;
    if (auto connected = connection.connect(of_leader); !connected.ok()) return connected;
    poller_.add(connection.fd(), leader);
  }
  return {};
}

void KeyedProducer::append(size_t partition, int64_t due_ns) {
  Partition& target = partitions_[partition];
  if (target.unsent() == 0) leaders_[target.leader].pending.push_back(partition);
  target.due_ns.push_back(due_ns);
  ++buffered_;
}

// Returns whether a batch was ready. Otherwise `wake_ns` is no later than the end of a linger.
bool KeyedProducer::queue_request(Leader& leader, int64_t now, int64_t& wake_ns) {
  auto& pending = leader.pending;
  const auto ready = std::find_if(pending.begin(), pending.end(), [&](size_t index) {
    const Partition& partition = partitions_[index];
    if (partition.in_flight >= batching_.partition_records_in_flight) return false;
    const int64_t ready_ns = partition.due_ns[partition.in_flight] + kLingerNs;
    if (ready_ns <= now || partition.unsent() >= requests_.batch_records_max()) return true;
    wake_ns = std::min(wake_ns, ready_ns);
    return false;
  });
  if (ready == pending.end()) return false;
  std::rotate(pending.begin(), ready, ready + 1);
  std::string& frame = leader.frames[leader.requests_sent++ % kRequestsInFlightMax];
  requests_.begin(frame);
  const size_t batches = std::min(pending.size(), batching_.request_batches);
  for (size_t i = 0; i < batches; ++i) {
    const size_t index = pending.front();
    Partition& partition = partitions_[index];
    const size_t records = std::min(partition.unsent(), requests_.batch_records_max());
    if (i > 0 && frame.size() + requests_.batch_bytes(records) > kRequestBytesMax) break;
    requests_.add_batch(frame, static_cast<int32_t>(index), partition.sequence, records);
    partition.sequence = wire::advance_sequence(partition.sequence, static_cast<int32_t>(records));
    partition.in_flight += records;
    partition.batches.push_back(records);
    pending.pop_front();
    if (partition.unsent() > 0) pending.push_back(index);
  }
  leader.connection.queue({&frame, 0, now});
  return true;
}

wire::Status KeyedProducer::acknowledge(std::string_view response, int64_t now) {
  auto produced = decoded<wire::ProduceResponse>(wire::Bytes::copy(response), kProduceVersion);
  if (!produced.ok()) return produced.error();
  ++measured_.requests;
  for (const auto& result : produced->responses.at(0).partition_responses) {
    const auto failure = [&result](wire::ErrorCode code, const char* what) {
      return wire::Error{code, "partition " + std::to_string(result.index) + what};
    };
    if (result.error_code != wire::ErrorCode::kNone)
      return failure(result.error_code, " refused a batch");
    Partition& partition = partitions_.at(static_cast<size_t>(result.index));
    const bool is_next = partition.next_offset < 0 || partition.next_offset == result.base_offset;
    if (partition.batches.empty() || !is_next)
      return failure(wire::ErrorCode::kInvalidRecord, " acknowledged an unexpected offset");
    const size_t records = partition.batches.front();
    partition.batches.pop_front();
    for (size_t i = 0; i < records; ++i) {
      const int64_t due_ns = partition.due_ns.front();
      if (options_.rate > 0 && due_ns >= measured_from_ns_) measured_.latency.record(now - due_ns);
      partition.due_ns.pop_front();
    }
    partition.next_offset = result.base_offset + static_cast<int64_t>(records);
    partition.in_flight -= records;
    buffered_ -= records;
    measured_.records += static_cast<int64_t>(records);
  }
  return {};
}

wire::Status KeyedProducer::send_and_receive(int64_t wake_ns) {
  for (Leader& leader : leaders_) {
    do {
      if (auto sent = leader.connection.send_some(); !sent.ok()) return sent;
    } while (leader.connection.in_flight() < kRequestsInFlightMax &&
             queue_request(leader, monotonic_ns(), wake_ns));
  }
  for (const epoll_event& event : poller_.wait(wake_ns - monotonic_ns())) {
    wire::Status failure;
    auto received = leaders_[event.data.u64].connection.receive_some(
        [&](const Sending&, std::string_view response, size_t) {
          if (failure.ok()) failure = acknowledge(response, monotonic_ns());
        });
    if (!failure.ok()) return failure;
    if (!received.ok()) return received;
  }
  return {};
}

wire::Status KeyedProducer::produce_until(int64_t end_ns) {
  for (int64_t now = monotonic_ns(); now < end_ns; now = monotonic_ns()) {
    int64_t wake_ns = end_ns;
    if (options_.rate > 0) {
      // A record that finds the buffer full keeps the time at which it was due.
      for (; next_due_ns_ <= now && buffered_ < batching_.buffered_records;
           next_due_ns_ += std::max<int64_t>(ns_of(1 / options_.rate), 1)) {
        if (next_due_ns_ >= measured_from_ns_) measured_.lateness.record(now - next_due_ns_);
        append_random(next_due_ns_);
      }
      if (next_due_ns_ > now) wake_ns = std::min(wake_ns, next_due_ns_);
    } else {
      while (buffered_ < batching_.buffered_records) append_random(now);
    }
    if (auto served = send_and_receive(wake_ns); !served.ok()) return served;
  }
  return {};
}

wire::Status KeyedProducer::drain() {
  const int64_t deadline = monotonic_ns() + kDrainPatienceNs;
  while (buffered_ > 0) {
    if (monotonic_ns() >= deadline)
      return wire::Error{wire::ErrorCode::kRequestTimedOut, "no acknowledgement in 60 s"};
    if (auto served = send_and_receive(deadline); !served.ok()) return served;
  }
  return {};
}

wire::Result<KeyedRun> KeyedProducer::run() {
  // The first batch of a partition opens files and waits for the followers to begin.
  for (size_t partition = 0; partition < partitions_.size(); ++partition) append(partition, 0);
  if (auto drained = drain(); !drained.ok()) return drained.error();
  next_due_ns_ = monotonic_ns();
  if (auto warmed = produce_until(next_due_ns_ + ns_of(options_.warm_up_seconds)); !warmed.ok())
    return warmed.error();

  measured_.records = measured_.requests = 0;
  const double broker_before = cpu_seconds_of(options_.broker_pids);
  const double client_before = own_cpu_seconds();
  const MachineTime machine_before = MachineTime::now();
  measured_from_ns_ = monotonic_ns();
  if (auto produced = produce_until(measured_from_ns_ + ns_of(options_.seconds)); !produced.ok())
    return produced.error();
  KeyedRun result = measured_;
  result.seconds = static_cast<double>(monotonic_ns() - measured_from_ns_) / kNsPerSecond;
  result.broker_cpu_seconds = cpu_seconds_of(options_.broker_pids) - broker_before;
  result.client_cpu_seconds = own_cpu_seconds() - client_before;
  result.machine_cpu_seconds = MachineTime::now().seconds_since(machine_before);

  // The records that are still unacknowledged may be the slowest.
  if (auto drained = drain(); !drained.ok()) return drained.error();
  result.records_in_all = measured_.records;
  result.latency = measured_.latency;
  return result;
}

}  // namespace

wire::Result<KeyedRun> run_keyed_producer(const Options& options) {
  const auto leader_ports = create_spread_topic(options);
  if (!leader_ports.ok()) return leader_ports.error();
  const auto producer_id = init_producer_id(options);
  if (!producer_id.ok()) return producer_id.error();
  KeyedProducer producer(options, *producer_id);
  if (auto connected = producer.connect(*leader_ports); !connected.ok()) return connected.error();
  return producer.run();
}

}  // namespace load
