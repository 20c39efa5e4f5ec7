#include "cmd/services/rest/consumers/record_page.h"

#include <utility>

#include <fmt/core.h>

#include "cmd/schema/avro/avro.h"
#include "wire/base/base64.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"
#include "wire/json/json_scan.h"

namespace rest {
namespace {

std::string quoted_base64(std::string_view bytes) {
  return '"' + wire::encode_base64(bytes) + '"';
}

Result<std::string> checked_json(std::string_view bytes) {
  // Without the blank, a number at the end would count as incomplete.
  std::string json = std::string(wire::trim(bytes, " \t\r\n")) + ' ';
  const wire::JsonScan scan = wire::scan_json(json);
  json.pop_back();
  if (scan.state == wire::JsonScan::State::kComplete && scan.size == json.size() &&
      wire::is_utf8(json))
    return json;
  return Problem{Code::kSerializerFailed, "it is no JSON"};
}

}  // namespace

registry::RecordDecoder make_decoder(registry::RegistryClient registry) {
  return registry::RecordDecoder(
      std::move(registry), [](const schema::Schema& schema, std::string_view data) {
        return schema.type() == schema::Type::kAvro ? schema::avro::decode_as_standard(schema, data)
                                                    : schema.decode(data);
      });
}

RecordPage::RecordPage(Format format, registry::RecordDecoder* decoder, size_t bytes_max,
                       const ReadMemory& memory)
    : format_(format),
      decoder_(decoder),
      bytes_max_(bytes_max),
      json_bytes_max_(static_cast<size_t>(memory.page_bytes())) {
  json_.array();
}

Result<std::string> RecordPage::json_of(const client::FetchedRecord& fetched,
                                        registry::Part part) const {
  const auto& bytes = part == registry::Part::kKey ? fetched.record.key : fetched.record.value;
  if (!bytes) return std::string("null");
  if (format_ == Format::kBinary) return quoted_base64(*bytes);
  if (format_ == Format::kJson) return checked_json(*bytes);
  auto decoded = decoder_->decode(fetched.partition.topic, fetched.record, part);
  // Many topics have a schema for their values alone.
  if (!decoded && part == registry::Part::kKey) return quoted_base64(*bytes);
  if (!decoded) return Problem{Code::kSerializerFailed, "it names no schema"};
  if (!decoded->ok()) return Problem{Code::kSerializerFailed, decoded->error().detail};
  return std::move((*decoded)->json);
}

Result<> RecordPage::write(const client::FetchedRecord& fetched) {
  const auto key = json_of(fetched, registry::Part::kKey);
  const auto value = json_of(fetched, registry::Part::kValue);
  if (!key || !value) {
    return Problem{
        Code::kSerializerFailed,
        fmt::format("the {} at offset {} of {} does not have the format {}: {}. POST a later "
                    "position, or read with the format binary",
                    key ? "value" : "key", fetched.record.offset, fetched.partition.to_string(),
                    name_of(format_), (key ? value : key).error().message)};
  }
  json_.object().field("topic", fetched.partition.topic);
  json_.key("key").raw(*key).key("value").raw(*value);
  json_.field("partition", fetched.partition.partition).field("offset", fetched.record.offset);
  json_.field("timestamp", fetched.record.timestamp).end();
  return {};
}

bool RecordPage::add(const client::FetchedRecord& fetched) {
  const wire::RecordView& record = fetched.record;
  const size_t bytes = record.key.value_or("").size() + record.value.value_or("").size();
  const bool fits = count_ == 0 || (bytes_ + bytes <= bytes_max_ && json_.size() < json_bytes_max_);
  if (fits) {
    const Result<> written = write(fetched);
    if (written) {
      ++count_;
      bytes_ += bytes;
      starts_.try_emplace(fetched.partition, record.offset);
      return true;
    }
    problem_ = written.error();
  }
  left_out_[fetched.partition] = record.offset;
  return false;
}

Result<Body> RecordPage::take() {
  if (count_ == 0 && problem_) return *problem_;
  return Body{json_.take()};
}

}  // namespace rest
