// Reads any bytes as the plan of a run with chaos, and as the events of one of its brokers.  A plan that
// parses is written and read back unchanged.
#include <cstddef>
#include <cstdint>

#include "cmd/broker/testing/chaos/run_files.h"
#include "storage/fs/memory_file_system.h"
#include "wire/base/check.h"
#include "wire/base/clock.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const wire::ManualClock clock;
  storage::MemoryFileSystem files(clock);
  CHECK(files.make_directory("/run").ok());
  for (const char* path : {"/run/chaos.plan", "/run/1.struck"})
    CHECK(
        storage::replace_file_unsynced(files, path, wire::Bytes::copy(std::span(data, size))).ok());

  if (const auto events = api::chaos::read_events(files, "/run"); events.ok())
    CHECK(events->size() <= size);
  const auto plan = api::chaos::read_plan(files, "/run");
  if (!plan.ok() || !plan->has_value()) return 0;
  CHECK(api::chaos::write_plan(files, "/run", **plan).ok());
  CHECK(*api::chaos::read_plan(files, "/run") == *plan);
  return 0;
}
