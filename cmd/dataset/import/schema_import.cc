#include "cmd/dataset/import/schema_import.h"

#include <algorithm>
#include <memory>
#include <span>

#include <fmt/core.h>

#include "cmd/registry/reading/record_codec.h"
#include "cmd/registry/state/imports.h"
#include "wire/base/big_endian.h"
#include "wire/base/log.h"
#include "wire/base/percent_encoding.h"

namespace dataset {
namespace {

using registry::Part;
using registry::RegistryClient;

// The 4 bytes of the id, or the 16 of the GUID (record_codec.h).  Empty if there are none.
std::span<char> schema_id_in(client::OutgoingRecord& record, Part part) {
  const char* const header_name = part == Part::kKey ? "__key_schema_id" : "__value_schema_id";
  std::optional<std::string>* const data = part == Part::kKey ? &record.key : &record.value;
  std::optional<std::string>* holder = data;
  for (auto& [name, value] : record.headers) {
    if (name == header_name) holder = value && !value->empty() ? &value : data;
  }
  if (!*holder) return {};
  std::string& bytes = **holder;
  const bool is_guid = holder != data && bytes.starts_with('\1');
  const size_t size = is_guid ? sizeof(registry::Fingerprint) : sizeof(int32_t);
  if (bytes.size() <= size || (!is_guid && bytes.front() != '\0')) return {};
  return std::span(bytes).subspan(1, size);
}

const std::optional<std::string>& schema_noted(const FileRecord& record, Part part) {
  return part == Part::kKey ? record.notes.key_schema : record.notes.value_schema;
}

bool is_absent(const wire::Result<schema::Json>& response) {
  return !response && response.error().code == wire::ErrorCode::kResourceNotFound;
}

wire::Status status_of_schema(const std::string& name, const wire::Result<schema::Json>& response) {
  if (response) return {};
  return wire::Error{
      wire::ErrorCode::kUnknownServerError,
      fmt::format("schema {}: {}", wire::log::printable(name), response.error().detail)};
}

// An empty level is that of the registry.
wire::Status set_compatibility(const RegistryClient& registry, const std::string& subject,
                               const std::string& level) {
  const std::string target = "/config/" + wire::percent_encoded(subject);
  if (level.empty()) return status_of_schema(subject, registry.call({"DELETE", target}));
  const std::string body = wire::JsonWriter().object().field("compatibility", level).take();
  return status_of_schema(subject, registry.call({"PUT", target, body}));
}

wire::Status delete_schema_version(const RegistryClient& registry, const SchemaVersion& name,
                                   const char* query) {
  const auto response =
      registry.call({"DELETE", fmt::format("{}/versions/{}{}", registry::subject_path(name.subject),
                                           name.version, query)});
  return is_absent(response) ? wire::Status() : status_of_schema(name.text(), response);
}

}  // namespace

SchemaImport::SchemaImport(Schemas schemas) : schemas_(std::move(schemas)) {
  for (const auto& [name, entry] : schemas_.versions) subject_of_[name.text()] = name.subject;
}

wire::Status SchemaImport::choose_for(FileRecord& record) {
  for (const Part part : {Part::kKey, Part::kValue}) {
    const auto& name = schema_noted(record, part);
    if (!name) continue;
    const auto subject = subject_of_.find(*name);
    if (subject == subject_of_.end())
      return schema::invalid("odradek.json has no schema " + wire::log::printable(*name));
    if (schema_id_in(record.record, part).empty()) {
      return schema::invalid(fmt::format(
          R"("{0}_schema" is for a {0} that has a schema's id. Remove it, or restore the {0})",
          part == Part::kKey ? "key" : "value"));
    }
    subjects_.insert(subject->second);
  }
  return {};
}

wire::Status SchemaImport::check_text(const SchemaVersion& name) const {
  const auto find = [this](const registry::Subject& subject,
                           int32_t version) -> registry::Outcome<registry::ContentPtr> {
    // check() has seen each reference.
    return std::make_shared<const registry::Content>(
        schemas_.versions.at({subject.text(), version}).content);
  };
  const SchemaEntry& entry = schemas_.versions.at(name);
  const auto parsed = registry::parse_content(
      entry.content, registry::Subject::parse(name.subject).context, schema::Origin::kStored, find);
  if (parsed) return {};
  return schema::invalid(fmt::format("schemas/{}: {}", entry.file, parsed.refusal().message));
}

wire::Status SchemaImport::check() {
  std::set<SchemaVersion> ordered;
  // A version follows its references, and the earlier versions of its subject.
  for (;;) {
    const size_t known = ordered.size() + subjects_.size();
    const SchemaVersion* blocked = nullptr;
    for (const auto& [name, entry] : schemas_.versions) {
      if (!subjects_.contains(name.subject) || ordered.contains(name) ||
          (blocked != nullptr && blocked->subject == name.subject))
        continue;
      for (const registry::Reference& reference : entry.content.references) {
        subjects_.insert(name.resolve(reference).subject);
        if (!ordered.contains(name.resolve(reference))) blocked = &name;
      }
      if (blocked == &name) continue;
      if (auto checked = check_text(name); !checked) return checked;
      ordered.insert(name);
      order_.push_back(name);
    }
    if (blocked == nullptr) return {};
    if (ordered.size() + subjects_.size() > known) continue;
    return schema::invalid(
        fmt::format("odradek.json: the references of the schema {} are missing, or form a circle",
                    wire::log::printable(blocked->text())));
  }
}

// The history of a subject may have come about under other levels than today's.  A subject that the
// registry has already keeps its rules.
wire::Status SchemaImport::suspend_compatibility(const RegistryClient& registry,
                                                 const std::string& subject) {
  const auto versions = registry.call({.target = registry::subject_path(subject) + "/versions"});
  if (!is_absent(versions)) return status_of_schema(subject, versions);
  const auto config = registry.call({.target = "/config/" + wire::percent_encoded(subject)});
  if (!is_absent(config)) return status_of_schema(subject, config);
  if (auto set = set_compatibility(registry, subject, "NONE"); !set) return set;
  final_levels_[subject] = schemas_.compatibility[subject];
  return {};
}

wire::Status SchemaImport::restore_compatibility(const RegistryClient& registry) {
  for (const auto& [subject, level] : final_levels_) {
    if (auto set = set_compatibility(registry, subject, level); !set) return set;
  }
  std::erase_if(final_levels_, [](const auto& entry) { return entry.second.empty(); });
  return {};
}

wire::Status SchemaImport::register_version(const RegistryClient& registry,
                                            const SchemaVersion& name) {
  const SchemaEntry& entry = schemas_.versions.at(name);
  registry::Content content = entry.content;
  for (registry::Reference& reference : content.references)
    reference.version = registered_.at(name.resolve(reference).text()).version;
  wire::JsonWriter json;
  content.write(json.object());
  const std::string path = registry::subject_path(name.subject);
  const RegistryClient::Request lookup{"POST", path + (entry.is_deleted ? "?deleted=true" : ""),
                                       json.take()};
  auto found = registry.call(lookup);
  const bool is_new = is_absent(found);
  if (is_new) found = registry.call({"POST", path + "/versions", lookup.body});
  // Older registries respond with the id alone.
  if (found && !(*found)["version"].is_number()) found = registry.call(lookup);
  if (found && (!(*found)["id"].integer() || !(*found)["version"].integer()))
    found = schema::invalid("the registry's response lacks the id or the version");
  if (!found) return status_of_schema(name.text(), found);
  registered_[name.text()] = {static_cast<int32_t>(*(*found)["id"].integer()),
                              static_cast<int32_t>(*(*found)["version"].integer()),
                              registry::parse_guid((*found)["guid"].text())};
  if (is_new) added_.push_back(name);
  return {};
}

wire::Status SchemaImport::write(const RegistryClient& registry) {
  std::map<std::string, int> counts;
  for (const SchemaVersion& name : order_) ++counts[name.subject];
  wire::Status status;
  for (const auto& [subject, count] : counts) {
    if (status && (count > 1 || schemas_.compatibility.contains(subject)))
      status = suspend_compatibility(registry, subject);
  }
  for (const SchemaVersion& name : order_) {
    if (status) status = register_version(registry, name);
  }
  if (status) status = restore_compatibility(registry);
  // A schema is deleted before those that it refers to.
  for (auto name = added_.rbegin(); status && name != added_.rend(); ++name) {
    if (!schemas_.versions.at(*name).is_deleted) continue;
    status =
        delete_schema_version(registry, {name->subject, registered_.at(name->text()).version}, "");
  }
  return status;
}

wire::Status SchemaImport::rewrite_ids(FileRecord& record) const {
  for (const Part part : {Part::kKey, Part::kValue}) {
    const auto& name = schema_noted(record, part);
    if (!name) continue;
    const auto found = registered_.find(*name);
    const std::span<char> id = schema_id_in(record.record, part);
    if (found == registered_.end() || id.empty())
      return schema::invalid("the file has changed during the import");
    if (id.size() == sizeof(int32_t)) {
      wire::store_big_endian(reinterpret_cast<uint8_t*>(id.data()), found->second.id);
    } else if (found->second.guid) {
      std::ranges::copy(*found->second.guid, reinterpret_cast<uint8_t*>(id.data()));
    } else {
      return schema::invalid("the record names its schema by a GUID, and this registry has none");
    }
  }
  return {};
}

wire::Status SchemaImport::undo(const RegistryClient& registry) {
  for (auto& [subject, level] : final_levels_) level.clear();
  wire::Status status = restore_compatibility(registry);
  for (; status && !added_.empty(); added_.pop_back()) {
    const SchemaVersion name{added_.back().subject, registered_.at(added_.back().text()).version};
    status = delete_schema_version(registry, name, "");
    if (status) status = delete_schema_version(registry, name, "?permanent=true");
  }
  return status;
}

}  // namespace dataset
