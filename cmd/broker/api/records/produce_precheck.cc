#include "cmd/broker/api/records/produce_precheck.h"

#include "cmd/broker/api/records/produce_rules.h"
#include "wire/api/produce.h"
#include "wire/base/big_endian.h"
#include "wire/control/request_header.h"
#include "wire/frame.h"
#include "wire/reader.h"
#include "wire/records/batch_validation.h"

namespace api {

bool precheck_produce(const wire::Bytes& frame) {
  // To decode a smaller request twice would cost more than its check.
  constexpr size_t kFrameSizeMin = 2048;
  constexpr int kInflationsMax = 1024;
  constexpr wire::ApiKey kKey = wire::ApiKey::kProduce;
  if (frame.size() < kFrameSizeMin) return false;
  if (wire::load_big_endian<int16_t>(frame.data()) != static_cast<int16_t>(kKey)) return false;
  const auto version = wire::load_big_endian<int16_t>(frame.data() + sizeof(int16_t));
  if (version < kFirstProduceVersionOfBatches || version > wire::ProduceRequest::kMaxVersion)
    return false;

  wire::Reader reader(frame);
  wire::RequestHeader header;
  header.decode(reader, wire::request_header_version(kKey, version));
  wire::ProduceRequest request;
  request.decode(reader, version);
  if (!reader.ok()) return false;
  int inflations_left = kInflationsMax;
  for (const auto& topic : request.topic_data) {
    for (const auto& partition : topic.partition_data) {
      if (!partition.records || !wire::precheck_batch(*partition.records, inflations_left))
        return false;
    }
  }
  return true;
}

}  // namespace api
