#include "cmd/services/rest/consumers/record_page.h"

#include <utility>

#include <fmt/core.h>

#include "wire/base/base64.h"
#include "wire/json/jackson.h"

namespace rest {
namespace {

std::string quoted_base64(std::string_view bytes) {
  return '"' + wire::encode_base64(bytes) + '"';
}

Result<std::string> checked_json(std::string_view bytes) {
  auto json = wire::read_as_jackson(bytes);
  if (!json.ok()) return Problem{Code::kSerializerFailed, json.error().detail};
  return *std::move(json);
}

Result<std::string> checked_json(wire::Result<registry::Decoded> decoded, Format format) {
  if (decoded.ok() && format_of(decoded->type) == format) return std::move(decoded->json);
  if (decoded.ok())
    return Problem{Code::kSerializerFailed,
                   fmt::format("it is {}", name_of(format_of(decoded->type)))};
  const bool is_away = decoded.error().code == wire::ErrorCode::kNetworkException;
  return Problem{is_away ? Code::kRetriableKafkaError : Code::kSerializerFailed,
                 decoded.error().detail};
}

}  // namespace

registry::RecordDecoder make_decoder(registry::RegistryClient registry) {
  return registry::RecordDecoder(std::move(registry), &schema::Schema::decode_as_java);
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
  return checked_json(*std::move(decoded), format_);
}

Result<> RecordPage::write(const client::FetchedRecord& fetched) {
  const auto key = json_of(fetched, registry::Part::kKey);
  const auto value = json_of(fetched, registry::Part::kValue);
  if (!key || !value) {
    const Problem& problem = (key ? value : key).error();
    // The record may be good, so the response must not advise skipping it.
    if (problem.code == Code::kRetriableKafkaError)
      return Problem{problem.code, problem.message + ". Read again when the registry is back"};
    return Problem{
        Code::kSerializerFailed,
        fmt::format("the {} at offset {} of {} does not have the format {}: {}. POST a later "
                    "position, or read with the format binary",
                    key ? "value" : "key", fetched.record.offset, fetched.partition.to_string(),
                    name_of(format_), problem.message)};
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
