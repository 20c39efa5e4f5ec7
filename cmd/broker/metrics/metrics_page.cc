#include "cmd/broker/metrics/metrics_page.h"

#include <algorithm>
#include <utility>

#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/image.h"
#include "cluster/replica/replica_set.h"
#include "cluster/timers.h"
#include "cmd/broker/api/request_metrics.h"
#include "cmd/broker/api/share/group_handlers.h"
#include "cmd/broker/metrics/client_metrics.h"
#include "cmd/broker/metrics/group_metrics.h"
#include "cmd/broker/metrics/high_watermarks.h"
#include "cmd/broker/metrics/memory_metrics.h"
#include "cmd/broker/metrics/metric_sections.h"
#include "cmd/broker/metrics/partition_metrics.h"
#include "cmd/broker/metrics/repair_metrics.h"
#include "cmd/platform/os/process_facts.h"
#include "storage/disk_executor.h"

namespace metrics {
namespace {

// A turn of the loop is to stay well below a millisecond.
constexpr size_t kPartitionsPerTurn = 128;
constexpr size_t kGroupsPerTurn = 512;
constexpr size_t kLagsPerTurn = 512;
// The offsets of share groups come from other brokers.  The page goes without those that are late.
constexpr wire::DurationMs kShareOffsetsWaitMs = 1'000;

}  // namespace

// One page, from the first question to the answer of all who asked.
class MetricsPage::Scrape : public std::enable_shared_from_this<Scrape> {
 public:
  Scrape(api::Services& services, const MetricsOptions& options, HighWatermarks& high_watermarks)
      : services_(services),
        options_(options),
        high_watermarks_(high_watermarks),
        budget_(options.series_max),
        partitions_(services.node_id, budget_),
        groups_(budget_, high_watermarks) {}

  void wait(wire::Callback<void(std::vector<std::string>)> done) {
    waiting_.push_back(std::move(done));
  }
  bool is_done() const { return done_; }

  void start() {
    const auto facts = std::make_shared<std::optional<os::ProcessFacts>>();
    services_.disk->run([facts] { *facts = os::read_process_facts(); },
                        [weak = weak_from_this(), facts] {
                          if (const auto self = weak.lock()) self->begin(*facts);
                        });
  }

 private:
  void begin(const std::optional<os::ProcessFacts>& facts) {
    if (facts) write_process(*facts, page_);
    if (services_.clients.request_metrics != nullptr)
      write_requests(*services_.clients.request_metrics, page_);
    if (const auto network = options_.network()) {
      write_network(*network, page_);
      write_memory(services_, *network, page_);
    }
    write_node(services_, page_);
    write_storage(services_, page_);
    write_replication(options_.replication(), page_);
    if (services_.records.replicas != nullptr) write_repairs(*services_.records.replicas, page_);
    if (services_.quorum.controller != nullptr)
      write_controller_events(services_.quorum.controller->counts(), page_);
    if (services_.image == nullptr) return finish();
    image_ = services_.image;
    replicas_ = services_.records.replicas;
    for (const auto& [name, id] : image_->topics().by_name()) topics_.push_back(id);
    next_turn(&Scrape::add_clients);
  }

  void add_clients() {
    const bool has_more = services_.clients.telemetry_series != nullptr &&
                          write_client_metrics(services_.clients, last_client_series_, page_);
    next_turn(has_more ? &Scrape::add_clients : &Scrape::add_partitions);
  }

  void next_turn(void (Scrape::*step)()) {
    timer_.defer(*services_.timers, "writing /metrics", [this, step] { (this->*step)(); });
  }

  // From where the last turn stopped.
  void add_partitions() {
    for (size_t added = 0; topic_ < topics_.size(); ++topic_, partition_ = 0) {
      const auto topic = image_->topic(topics_[topic_]);
      for (; partition_ < topic->partitions.size(); ++partition_) {
        if (added++ == kPartitionsPerTurn) return next_turn(&Scrape::add_partitions);
        const auto index = static_cast<wire::PartitionIndex>(partition_);
        partitions_.add(*topic, index,
                        replicas_ == nullptr ? nullptr : replicas_->find(topic->id, index).get());
      }
      partitions_.end_topic(*topic, replicas_ == nullptr ? cluster::replica::Traffic()
                                                         : replicas_->traffic_of(topic->id));
    }
    partitions_.write_cluster_counts(page_);
    if (replicas_ == nullptr) return finish();
    partitions_.finish(replicas_->traffic(), page_);
    if (services_.coordinators.groups == nullptr) return finish();
    list_groups();
  }

  void list_groups() {
    services_.coordinators.groups->list_groups(
        {}, {},
        wire::Reply<wire::ListGroupsResponse>(
            [weak = weak_from_this()](std::optional<wire::ListGroupsResponse> response) {
              const auto self = weak.lock();
              if (!self) return;
              if (response) self->listed_ = *std::move(response);
              self->next_turn(&Scrape::add_listed);
            }));
  }

  void add_listed() {
    const size_t end = std::min(next_listed_ + kGroupsPerTurn, listed_.groups.size());
    for (; next_listed_ < end; ++next_listed_) {
      auto& group = listed_.groups[next_listed_];
      groups_.add(group);
      (group.group_type == "share" ? share_group_ids_ : group_ids_)
          .push_back(std::move(group.group_id));
    }
    if (end < listed_.groups.size()) return next_turn(&Scrape::add_listed);
    if (!services_.coordinators.may_be_replaced()) return next_turn(&Scrape::add_next_group);
    // Another broker may coordinate these groups by now, and report their newer offsets.
    groups_.skip_offsets();
    finish_groups();
  }

  void add_lags() {
    if (groups_.add_lags(kLagsPerTurn)) return next_turn(&Scrape::add_lags);
    high_watermarks_.clear();
    next_turn(&Scrape::ask_next_share_group);
  }

  void ask_next_share_group() {
    if (share_group_ids_.empty()) {
      is_waiting_ = true;
      if (pending_ == 0) return finish_groups();
      timer_.set(*services_.timers, kShareOffsetsWaitMs, [this] { finish_groups(); });
      return;
    }
    using Described = wire::DescribeShareGroupOffsetsResponse;
    wire::DescribeShareGroupOffsetsRequest request;
    request.groups.push_back({std::move(share_group_ids_.back()), std::nullopt});
    share_group_ids_.pop_back();
    ++pending_;
    api::describe_share_group_offsets(
        services_, std::move(request),
        wire::Reply<Described>([weak = weak_from_this()](std::optional<Described> response) {
          const auto self = weak.lock();
          if (!self || self->done_) return;
          if (response) self->groups_.add_offsets(*response);
          if (--self->pending_ > 0 || !self->is_waiting_) return;
          self->next_turn(&Scrape::finish_groups);
        }));
    next_turn(&Scrape::ask_next_share_group);
  }

  void finish_groups() {
    groups_.finish(page_);
    finish();
  }

  // A group's offsets are one answer, as they are to its members.
  void add_next_group() {
    if (group_ids_.empty()) return high_watermarks_.fetch([this] { next_turn(&Scrape::add_lags); });
    using Fetched = wire::OffsetFetchResponse::OffsetFetchResponseGroup;
    wire::OffsetFetchRequest::OffsetFetchRequestGroup asked;
    asked.group_id = std::move(group_ids_.back());
    asked.topics.reset();
    group_ids_.pop_back();
    services_.coordinators.groups->fetch_offsets(
        std::move(asked), false, {},
        wire::Reply<Fetched>([weak = weak_from_this()](std::optional<Fetched> group) {
          const auto self = weak.lock();
          if (!self) return;
          if (group) self->groups_.add_offsets(*group, *self->services_.image);
          self->next_turn(&Scrape::add_next_group);
        }));
  }

  void finish() {
    done_ = true;
    listed_ = {};
    write_metric("odradek_metrics_omitted_series", MetricType::kGauge,
                 "Series that are left out because of odradek.http.metrics.max.series.",
                 uint64_t{budget_.omitted()}, page_);
    const auto self = shared_from_this();  // who is answered may ask again, for the next page
    auto page = std::exchange(page_, {});
    auto waiting = std::exchange(waiting_, {});
    auto last = std::move(waiting.back());
    waiting.pop_back();
    for (auto& done : waiting) done(page);
    last(std::move(page));
  }

  api::Services& services_;
  const MetricsOptions& options_;
  HighWatermarks& high_watermarks_;
  std::vector<wire::Callback<void(std::vector<std::string>)>> waiting_;
  cluster::Timer timer_;
  bool done_ = false;

  std::vector<std::string> page_;
  SeriesBudget budget_;
  std::string last_client_series_;
  cluster::metadata::ImagePtr image_;
  const cluster::replica::ReplicaSet* replicas_ = nullptr;  // null on a controller, and at a start
  std::vector<wire::Uuid> topics_;
  size_t topic_ = 0;      // of topics_
  size_t partition_ = 0;  // of that topic
  PartitionMetrics partitions_;
  wire::ListGroupsResponse listed_;
  size_t next_listed_ = 0;
  std::vector<std::string> group_ids_;  // not yet asked for
  std::vector<std::string> share_group_ids_;
  size_t pending_ = 0;       // share groups that were asked for
  bool is_waiting_ = false;  // for nothing but those
  GroupMetrics groups_;
};

MetricsPage::MetricsPage(api::Services& services, MetricsOptions options)
    : services_(services),
      options_(std::move(options)),
      high_watermarks_(std::make_unique<HighWatermarks>(services)) {}

MetricsPage::~MetricsPage() = default;

void MetricsPage::write(wire::Callback<void(std::vector<std::string>)> done) {
  if (scrape_ != nullptr && !scrape_->is_done()) return scrape_->wait(std::move(done));
  scrape_ = std::make_shared<Scrape>(services_, options_, *high_watermarks_);
  scrape_->wait(std::move(done));
  scrape_->start();
}

}  // namespace metrics
