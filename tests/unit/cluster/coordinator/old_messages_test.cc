#include "cluster/coordinator/old_messages.h"

#include "gtest/gtest.h"
#include "wire/records/message_set_builder.h"
#include "wire/records/record.h"
#include "wire/records/record_batch_builder.h"

namespace cluster::coordinator {
namespace {

TEST(OldMessages, BecomeBatchesAtTheirOffsets) {
  wire::MessageSetBuilder plain({.magic = 0, .log_append_time = {}});
  plain.append(3, -1, "a", "1");
  wire::MessageSetBuilder wrapper({.codec = wire::CompressionType::kGzip, .log_append_time = {}});
  wrapper.append(5, 1, "a", std::nullopt);
  wrapper.append(6, 1, "b", "2");
  wire::BatchOptions options;
  options.base_offset = 4;
  wire::RecordBatchBuilder batch(options);
  batch.append(1, "c", "3");
  std::string run(plain.build().view());
  run += batch.build().view();
  run += wrapper.build().view();

  std::string seen;
  wire::BatchIterator batches(*to_record_batches(wire::Bytes::copy(run)));
  while (batches.next()) {
    const auto records = wire::read_records(batches.batch());
    for (const wire::Record& record : *records) {
      seen += std::to_string(record.offset) + ":" + std::string(record.key->view()) + "=" +
              std::string(record.value ? record.value->view() : "null") + " ";
    }
  }
  EXPECT_EQ(seen, "3:a=1 4:c=3 5:a=null 6:b=2 ");
  run.back() = static_cast<char>(run.back() ^ 1);
  EXPECT_FALSE(to_record_batches(wire::Bytes::copy(run)).ok());
}

}  // namespace
}  // namespace cluster::coordinator
