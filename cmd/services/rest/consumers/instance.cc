#include "cmd/services/rest/consumers/instance.h"

#include <algorithm>
#include <utility>

#include "cmd/platform/os/worker_thread.h"
#include "wire/base/log.h"

namespace rest {
namespace {

using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;

constexpr milliseconds kKeepAliveInterval{250};
constexpr wire::DurationMs kFetchWaitMs = 250;
// While a page has records there is no heartbeat, because a rebalance would commit them.
constexpr milliseconds kGatheringMax{3'000};

void respond(Instance::Task& task, Result<Body> result) {
  if (task.reply) (*task.reply)(response_of(std::move(result), task.content_type));
  task.reply.reset();
}

void respond_if_overdue(Instance::Task& task) {
  if (task.kind == Instance::Task::Kind::kRead && Steady::now() >= task.deadline)
    respond(task, Body{"[]"});
}

}  // namespace

Problem no_instance() {
  return {Code::kNoSuchConsumer,
          "Consumer instance not found. An instance lives in one broker, and ends with it, with a "
          "reset, or after odradek.rest.proxy.consumer.timeout.ms without a request"};
}

Instance::Instance(InstanceOptions options, Surroundings surroundings)
    : options_(std::move(options)),
      around_(std::move(surroundings)),
      caller_({.cancellation = [this] { return while_waiting(); },
               .warn =
                   [this](const std::string& text) {
                     wire::log::info("REST proxy, consumer {} of group {}: {}",
                                     wire::log::printable(options_.name),
                                     wire::log::printable(options_.consumer.group),
                                     wire::log::printable(text));
                   }}),
      expires_at_(Steady::now() + around_.idle_limit) {}

wire::Result<std::unique_ptr<Instance>> Instance::start(InstanceOptions options,
                                                        Surroundings surroundings) {
  std::unique_ptr<Instance> self(new Instance(std::move(options), std::move(surroundings)));
  auto client = client::Client::connect(self->around_.connect, self->caller_);
  if (!client.ok()) return client.error();
  self->client_ = *std::move(client);
  self->consumer_.emplace(*self->client_, self->options_.consumer);
  if (schema_type_of(self->options_.format)) self->decoder_ = make_decoder(*self->around_.registry);
  const auto thread =
      os::start_worker_thread("rest-consumer", [instance = self.get()] { instance->run(); });
  if (!thread.ok()) return thread.error();
  self->thread_ = *thread;
  return self;
}

Instance::~Instance() {
  has_task_.notify_all();
  if (thread_) pthread_join(*thread_, nullptr);
}

void Instance::post(Task task) {
  std::unique_lock lock(mutex_);
  if (is_closed_) {
    lock.unlock();
    return respond(task, no_instance());
  }
  if (task.kind == Task::Kind::kClose) has_closing_task_ = true;
  tasks_.push_back(std::move(task));
  has_task_.notify_one();
}

void Instance::abandon() {
  const std::lock_guard lock(mutex_);
  is_abandoned_ = is_closed_ = true;
  has_task_.notify_one();
}

// A join takes as long as the slowest member of the group.  Reads keep their timeouts meanwhile.
client::Cancellation Instance::while_waiting() {
  if (around_.is_stopping) return client::Cancellation::kImmediate;
  if (joining_read_ != nullptr) respond_if_overdue(*joining_read_);
  const std::lock_guard lock(mutex_);
  std::ranges::for_each(tasks_, respond_if_overdue);
  if (std::erase_if(tasks_, [](const Task& task) { return !task.reply; }) > 0)
    expires_at_ = Steady::now() + around_.idle_limit;
  return has_closing_task_ || is_abandoned_ ? client::Cancellation::kGraceful
                                            : client::Cancellation::kNone;
}

std::optional<Instance::Task> Instance::next_task() {
  std::unique_lock lock(mutex_);
  if (tasks_.empty()) has_task_.wait_for(lock, kKeepAliveInterval);
  if (tasks_.empty() && Steady::now() >= expires_at_) is_closed_ = true;
  if (tasks_.empty() || is_closed_) return std::nullopt;
  std::optional<Task> task = std::move(tasks_.front());
  tasks_.pop_front();
  return task;
}

void Instance::run() {
  while (!is_closed_ && !around_.is_stopping) {
    if (auto task = next_task()) {
      serve(*task);
      expires_at_ = Steady::now() + around_.idle_limit;
    }
    if (!is_closed_) consumer_->keep_alive();
  }
  std::unique_lock lock(mutex_);
  is_closed_ = true;
  std::deque<Task> unserved = std::exchange(tasks_, {});
  lock.unlock();
  for (Task& task : unserved) respond(task, no_instance());
  // A stopping broker has closed its listeners.
  if (!around_.is_stopping) is_abandoned_ ? consumer_->abandon() : consumer_->unsubscribe();
  consumer_.reset();
  decoder_.reset();
  client_.reset();
  has_ended_ = true;
}

void Instance::serve(Task& task) {
  if (task.kind == Task::Kind::kRead) return read(task);
  if (task.kind == Task::Kind::kHandler) return respond(task, task.handler(*consumer_, task.body));
  has_closing_task_ = false;
  consumer_->unsubscribe();
  is_closed_ = true;
  respond(task, Body());
}

void Instance::read(Task& task) {
  ReadClaim claim(around_.memory, caller_);
  RecordPage page(options_.format, decoder_ ? &*decoder_ : nullptr, task.bytes_max, around_.memory);
  const Result<> filled = fill(page, task, claim);
  if (page.count() > 0) return deliver(page, task, claim);
  respond(task, filled ? page.take() : filled.error());
}

Result<> Instance::fill(RecordPage& page, Task& task, ReadClaim& claim) {
  Time deadline = task.deadline;
  for (;;) {
    if (page.count() == 0) {
      claim.release();
      joining_read_ = &task;
      Result<> prepared = consumer_->prepare();
      joining_read_ = nullptr;
      if (!prepared || !task.reply) return prepared;
    }
    const size_t count = page.count();
    const bool has_enough = count > 0 && page.bytes() >= options_.min_bytes;
    const wire::DurationMs left_ms = (deadline - Steady::now()) / milliseconds(1) + 1;
    const wire::Status polled =
        consumer_->poll(has_enough ? 0 : std::clamp<wire::DurationMs>(left_ms, 0, kFetchWaitMs),
                        [&page](const client::FetchedRecord& record) { return page.add(record); });
    if (!page.left_out().empty()) return consumer_->seek(page.left_out());
    if (!polled.ok()) return claim.problem_of(polled.error());
    if (count == 0 && page.count() > 0)
      deadline = std::min(deadline, Steady::now() + kGatheringMax);
    if ((has_enough && page.count() == count) || Steady::now() >= deadline ||
        while_waiting() != client::Cancellation::kNone)
      return {};
  }
}

void Instance::deliver(RecordPage& page, Task& task, ReadClaim& claim) {
  const auto delivery = std::make_shared<Delivery>();
  Body body = *page.take();
  body.receipt = claim.receipt_for(body, [delivery](bool is_written) {
    const std::lock_guard lock(delivery->mutex);
    delivery->is_written = is_written;
    delivery->ended.notify_one();
  });
  (*task.reply)(response_of(std::move(body), task.content_type));
  // The server closes a connection that makes no progress.
  std::unique_lock lock(delivery->mutex);
  while (!delivery->is_written && !around_.is_stopping)
    delivery->ended.wait_for(lock, kKeepAliveInterval);
  if (delivery->is_written == true) return;
  // A topic that was deleted meanwhile has no position any more.
  client::Positions starts = page.starts();
  const client::Positions own = consumer_->positions();
  std::erase_if(starts, [&own](const auto& start) { return !own.contains(start.first); });
  CHECK(static_cast<bool>(consumer_->seek(starts)));
}

}  // namespace rest
