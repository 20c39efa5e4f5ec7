#include "cmd/dataset/import/topic_encoder.h"

#include <fmt/core.h>

#include "cmd/dataset/encoding/stored_part.h"
#include "wire/base/big_endian.h"
#include "wire/base/log.h"

namespace dataset {
namespace {

constexpr size_t kKeptSchemasMax = 256;

// Moves the schema's id, and the indexes of a Protobuf message, out of the bytes if a header has them.
wire::Result<std::string> without_what_the_header_has(std::string bytes, FileRecord& record,
                                                      Part part) {
  const std::span<char> header = schema_header(record.record, part);
  if (header.empty()) return bytes;
  const std::string_view indexes = indexes_in_header({header.data(), header.size()});
  if (std::string_view(bytes).substr(kIdPrefixBytes).starts_with(indexes))
    return bytes.substr(kIdPrefixBytes + indexes.size());
  return schema::invalid(
      fmt::format("its header names another message than \"{}_message\"", part_name(part)));
}

}  // namespace

wire::Result<schema::SchemaPtr> TopicEncoder::parsed(const SchemaVersion& name) {
  if (const auto known = parsed_.find(name); known != parsed_.end()) return known->second;
  auto result = schemas_.all().parse(name);
  if (parsed_.size() == kKeptSchemasMax) parsed_.clear();
  if (result) parsed_.emplace(name, *result);
  return result;
}

wire::Result<PartEncoder> TopicEncoder::encoder_of(const SchemaVersion& name, Part part,
                                                   const std::string& message) {
  const SchemaEntry& entry = schemas_.all().versions.at(name);
  const std::string shown = wire::log::printable(name.text());
  // A field that they would encrypt must not be written in the clear.
  if (const auto rules = wire::Json::parse(entry.content.contract.rule_set());
      rules && registry::has_data_rules(*rules)) {
    return schema::invalid(
        fmt::format("the schema {} has rules, which only Confluent's serializers run", shown));
  }
  if (ids_ == Ids::kOfFolder && !entry.id) {
    return schema::invalid(
        fmt::format("with --no-schemas, the schema {} needs an \"id\" in odradek.json", shown));
  }
  auto found = parsed(name);
  if (!found) return found.error();
  auto encoder =
      registry::RecordEncoder::of_schema(shown, entry.id.value_or(0), *std::move(found), message);
  if (!encoder) return encoder.error();
  return PartEncoder(part, *std::move(encoder), warn_);
}

wire::Result<bool> TopicEncoder::use_subject(Part part, const std::string& subject,
                                             const std::string& message,
                                             const registry::RegistryClient* registry) {
  if (const auto own = schemas_.latest(subject)) {
    if (ids_ == Ids::kOfFolder && !schemas_.all().versions.at(*own).id) return false;
    auto encoder = encoder_of(*own, part, message);
    if (!encoder) return encoder.error();
    subjects_.emplace(part, Subject{*std::move(encoder), own->text()});
    return true;
  }
  if (registry == nullptr) return false;
  auto encoder = registry::RecordEncoder::of_subject(*registry, subject, message);
  if (!encoder && encoder.error().code == wire::ErrorCode::kResourceNotFound) return false;
  if (!encoder) return encoder.error();
  subjects_.emplace(part, Subject{{part, *std::move(encoder), warn_}, std::nullopt});
  return true;
}

wire::Status TopicEncoder::encode(FileRecord& record, const RecordFile& file) {
  const RecordNotes& notes = record.notes;
  if (subjects_.empty() && !notes.key_schema.is_decoded && !notes.value_schema.is_decoded)
    return {};
  for (const Part part : kParts) {
    SchemaNote& note = note_of(record.notes, part);
    std::optional<std::string>& bytes = bytes_of(record, part);
    if (note.is_decoded) {
      auto encoded = memo_.encoded(file.text(), [&] { return encode_noted(record, part); });
      if (!encoded)
        return schema::invalid(fmt::format("the {}: {}", part_name(part), encoded.error().detail));
      bytes = *std::move(encoded);
    }
    const auto subject = subjects_.find(part);
    if (subject == subjects_.end() || note.name ||
        !PartEncoder::prepare(record.record, part, &file))
      continue;
    auto encoded =
        memo_.encoded(*bytes, [&] { return subject->second.encoder.encode(*bytes, &file); });
    if (!encoded) {
      return schema::invalid(fmt::format(
          R"(the {0}: {1}. To load {0}s without a schema, give the topic "{0}_subject": "" in odradek.json)",
          part_name(part), encoded.error().detail));
    }
    bytes = *std::move(encoded);
    note.name = subject->second.version;
  }
  return {};
}

wire::Result<std::string> TopicEncoder::encode_noted(FileRecord& record, Part part) {
  const SchemaNote& note = note_of(record.notes, part);
  auto known = noted_.find({*note.name, note.message});
  if (known == noted_.end()) {
    const auto name = schemas_.find(*note.name);
    auto encoder = name ? encoder_of(*name, part, note.message) : name.error();
    if (!encoder) return encoder.error();
    if (noted_.size() == kKeptSchemasMax) noted_.clear();
    known = noted_.emplace(std::pair(*note.name, note.message), *std::move(encoder)).first;
  }
  const std::string& json = *bytes_of(record, part);
  auto bytes = known->second.encode_json(json);
  if (!note.style.empty() || note.is_misfit)
    bytes = in_style(note, part, json, std::move(bytes), known->second);
  if (!bytes) return bytes;
  *bytes += note.suffix;
  return without_what_the_header_has(*std::move(bytes), record, part);
}

wire::Result<std::string> TopicEncoder::in_style(const SchemaNote& note, Part part,
                                                 std::string_view json,
                                                 wire::Result<std::string> plain,
                                                 PartEncoder& encoder) {
  const SchemaVersion name = *schemas_.find(*note.name);
  const auto found = parsed(name);
  if (!found) return found.error();
  const schema::Schema& schema = **found;
  const bool is_json = schema.type() == schema::Type::kJson;
  if (!plain && !(is_json && note.is_misfit)) return plain;
  const auto data =
      schema.restyle(is_json ? json : std::string_view(*plain).substr(kIdPrefixBytes), note.style);
  if (!data) return data.error();
  // The value or the schema may be edited, so binary data counts only if it reads as this value.
  const auto has_this_value = [&] {
    const auto readable = read_stored_part(schema, *data, part);
    if (!readable || readable->window_size > 0 || schema.message_of(*data) != note.message)
      return false;
    if (readable->json == json) return true;
    const auto again = encoder.encode_json(readable->json);
    return again && *again == *plain;
  };
  if (!is_json && !has_this_value()) return plain;
  std::string bytes(kIdPrefixBytes, '\0');
  wire::store_big_endian(reinterpret_cast<uint8_t*>(bytes.data()) + 1,
                         schemas_.all().versions.at(name).id.value_or(0));
  return bytes + *data;
}

void TopicEncoder::check_stored_bytes(FileRecord& record, const RecordFile& file) {
  for (const Part part : kParts) {
    const SchemaNote& note = note_of(record.notes, part);
    const std::optional<std::string>& bytes = bytes_of(record, part);
    if (has_warned_of_bytes_ || !note.name || note.is_decoded || !bytes) continue;
    const auto name = schemas_.find(*note.name);
    // Only Avro's bytes lose their meaning when the schema changes.
    if (!name || schemas_.all().versions.at(*name).content.type != schema::Type::kAvro) continue;
    const size_t id_size = schema_header(record.record, part).empty() ? kIdPrefixBytes : 0;
    const auto found = parsed(*name);
    if (!found || bytes->size() < id_size ||
        read_stored_part(**found, std::string_view(*bytes).substr(id_size), part))
      continue;
    has_warned_of_bytes_ = true;
    warn_(file.error(fmt::format("the {} is in base64, and schemas/{} does not decode it. If you "
                                 "have edited that file, restore it and add a new version",
                                 part_name(part), schemas_.all().versions.at(*name).file))
              .detail);
  }
}

}  // namespace dataset
