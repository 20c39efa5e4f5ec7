#include "cmd/dataset/export/schema_export.h"

#include <utility>

#include <fmt/core.h>

#include "cmd/dataset/encoding/stored_part.h"
#include "wire/base/log.h"
#include "wire/base/percent_encoding.h"

namespace dataset {
namespace {

wire::Error export_error_of_registry(const wire::Error& error) {
  return {wire::ErrorCode::kUnknownServerError,
          fmt::format("the schemas cannot be read: {}. Name the registry with --schema-registry, "
                      "or give --no-schemas",
                      error.detail)};
}

// Null if the registry has no such thing.
wire::Result<wire::Json> get_if_present(const registry::RegistryClient& registry,
                                        const std::string& target) {
  auto json = registry.call({.target = target});
  if (json) return json;
  if (json.error().code == wire::ErrorCode::kResourceNotFound) return wire::Json();
  return export_error_of_registry(json.error());
}

bool is_forbidden(const wire::Result<wire::Json>& response) {
  return !response && response.error().code == wire::ErrorCode::kPolicyViolation;
}

int32_t number_in(const wire::Json& number) {
  return static_cast<int32_t>(number.integer().value_or(0));
}

const char* subject_suffix(Part part) {
  return part == Part::kKey ? "-key" : "-value";
}

// The id that the bytes begin with, or 0.  A header takes precedence (record_codec.h).
int32_t leading_schema_id(const wire::RecordView& record, Part part) {
  if (!schema_header(record, part).empty()) return 0;
  return leading_id((part == Part::kKey ? record.key : record.value).value_or(""));
}

std::optional<wire::Result<registry::Decoded>> decode_windowed_key(registry::RecordDecoder& decoder,
                                                                   const std::string& topic,
                                                                   wire::RecordView record) {
  const std::string_view key = *record.key;
  for (const size_t suffix : kWindowSizes) {
    if (key.size() <= kIdPrefixBytes + suffix) break;
    record.key = key.substr(0, key.size() - suffix);
    if (auto decoded = decoder.decode(topic, record, Part::kKey); decoded && decoded->ok())
      return decoded;
  }
  return std::nullopt;
}

}  // namespace

wire::Status SchemaExport::add_all_subjects() {
  const auto subjects = registry_.call({.target = "/subjects"});
  if (!subjects) return export_error_of_registry(subjects.error());
  for (const wire::Json& subject : subjects->items()) {
    if (auto added = add_subject(subject.text()); !added) return added;
    if (!forbidden_subjects_.contains(subject.text())) continue;
    return wire::Error{
        wire::ErrorCode::kUnknownServerError,
        fmt::format(
            "the registry lists the subject {}, but denies access to it. Choose topics with "
            "--topic, or give --no-schemas",
            wire::log::printable(subject.text()))};
  }
  return {};
}

wire::Status SchemaExport::add_subject(const std::string& subject) {
  if (!subjects_.insert(subject).second) return {};
  const auto versions = registry_.call({.target = registry::subject_path(subject) + "/versions"});
  // A registry with access control also refuses a subject that does not exist.
  if (is_forbidden(versions)) forbidden_subjects_.insert(subject);
  if (!versions && versions.error().code == wire::ErrorCode::kNetworkException)
    return export_error_of_registry(versions.error());
  if (!versions || versions->items().empty()) return {};
  for (const wire::Json& version : versions->items()) {
    pending_.push_back({subject, number_in(version)});
    live_.insert(pending_.back());
  }
  return add_level(subject, "");
}

// `subject` may be a context, or empty for the default one.
wire::Status SchemaExport::add_level(const std::string& subject, const char* query) {
  const std::string path =
      subject.empty() ? "/config" : "/config/" + wire::percent_encoded(subject);
  const auto config = registry_.call({.target = path + query});
  if (is_forbidden(config)) {
    warn_(fmt::format("the compatibility level of {} is left out: {}",
                      subject.empty() ? "the registry" : wire::log::printable(subject),
                      config.error().detail));
  } else if (!config && config.error().code != wire::ErrorCode::kResourceNotFound) {
    return export_error_of_registry(config.error());
  }
  if (config && (*config)["compatibilityLevel"].is_string())
    schemas_.compatibility[subject] = (*config)["compatibilityLevel"].text();
  return {};
}

wire::Result<std::optional<SchemaVersion>> SchemaExport::add_schema_of(
    const std::string& topic, const wire::RecordView& record, Part part) {
  was_denied_ = false;
  // Clients read data that our decoder refuses, such as NaN in JSON or an encrypted payload.
  const int32_t leading = leading_schema_id(record, part);
  if (leading > 0) {
    if (auto fetched = fetch_pending(); !fetched) return fetched.error();
    const auto own = names_by_id_.find({topic + subject_suffix(part), leading});
    if (own != names_by_id_.end()) return std::optional(own->second);
  }
  auto decoded = decoder_.decode(topic, record, part);
  if (decoded && !decoded->ok()) {
    const wire::ErrorCode code = decoded->error().code;
    if (code == wire::ErrorCode::kNetworkException)
      return export_error_of_registry(decoded->error());
    was_denied_ = code == wire::ErrorCode::kPolicyViolation;
    if (part == Part::kKey && leading > 0 && code == wire::ErrorCode::kInvalidRequest)
      decoded = decode_windowed_key(decoder_, topic, record);
  }
  if (!decoded || !decoded->ok()) return std::optional<SchemaVersion>();
  const std::string& id = decoded->value().schema;
  const std::string use = id + " " + topic + subject_suffix(part);
  if (const auto known = names_.find(use); known != names_.end()) return known->second;
  auto name = add_id(id, topic, part);
  if (!name) return name;
  if (auto fetched = fetch_pending(); !fetched) return fetched.error();
  return names_[use] = *name;
}

wire::Result<std::optional<SchemaVersion>> SchemaExport::add_id(std::string id,
                                                                const std::string& topic,
                                                                Part part) {
  registry::Subject own{.name = topic + subject_suffix(part)};
  if (registry::parse_guid(id)) {
    const auto ids = get_if_present(registry_, "/schemas/guids/" + id + "/ids");
    if (!ids) return ids.error();
    if (ids->items().empty()) return std::optional<SchemaVersion>();
    id = ids->items().front()["id"].text();
    own.context = ids->items().front()["context"].text();
  }
  const std::string target = "/schemas/ids/" + id + "/versions?deleted=true";
  auto uses = get_if_present(registry_, target + "&subject=" + wire::percent_encoded(own.text()));
  if (uses && uses->items().empty()) uses = get_if_present(registry_, target);
  if (!uses) return uses.error();
  std::optional<SchemaVersion> best;
  for (const wire::Json& use : uses->items()) {
    const std::string& subject = use["subject"].text();
    // A key of 8 bytes, such as the number 16777216, begins like the id 1.
    if (part == Part::kKey && subject.ends_with("-value")) continue;
    if (!best || registry::Subject::parse(subject).name == own.name)
      best = {subject, number_in(use["version"])};
  }
  if (best) pending_.push_back(*best);
  return best;
}

wire::Status SchemaExport::fetch(const SchemaVersion& name) {
  if (auto added = add_subject(name.subject); !added) return added;
  // The right to read a schema covers the versions that it imports, but not their subjects.
  if (forbidden_subjects_.contains(name.subject)) live_.insert(name);
  const auto json =
      registry_.call({.target = fmt::format("{}/versions/{}?deleted=true",
                                            registry::subject_path(name.subject), name.version)});
  if (!json) return export_error_of_registry(json.error());
  auto content = registry::Content::read(*json);
  if (!content) {
    return export_error_of_registry(
        schema::invalid(wire::log::printable(name.text()) + ": " + content.error().message));
  }
  if (!content->text.ends_with('\n')) content->text += '\n';
  for (const registry::Reference& reference : content->references)
    pending_.push_back(name.resolve(reference));
  const int32_t id = number_in((*json)["id"]);
  names_by_id_.try_emplace({name.subject, id}, name);
  schemas_.versions[name] = {"", std::move(*content), !live_.contains(name),
                             id > 0 ? std::optional(id) : std::nullopt};
  return {};
}

wire::Status SchemaExport::fetch_pending() {
  while (!pending_.empty()) {
    const SchemaVersion name = std::move(pending_.back());
    pending_.pop_back();
    if (schemas_.versions.contains(name)) continue;
    if (auto fetched = fetch(name); !fetched) return fetched;
  }
  return {};
}

wire::Result<Schemas> SchemaExport::finish() {
  if (auto fetched = fetch_pending(); !fetched) return fetched.error();
  std::set<std::string> contexts;
  for (const auto& [name, entry] : schemas_.versions)
    contexts.insert(registry::Subject{registry::Subject::parse(name.subject).context}.text());
  for (const std::string& context : contexts) {
    if (auto added = add_level(context, "?defaultToGlobal=true"); !added) return added.error();
  }
  return std::move(schemas_);
}

bool seems_to_have_schema(const wire::RecordView& record, Part part) {
  constexpr int32_t kLikelyIdMax = 0xFFFFFF;
  const int32_t id = leading_schema_id(record, part);
  return (id > 0 && id <= kLikelyIdMax) || !schema_header(record, part).empty();
}

}  // namespace dataset
