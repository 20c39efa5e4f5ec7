// The part of Import that chooses the subjects that encode a topic's file.
#include <fmt/core.h>

#include "cmd/client/dataset/import/import.h"
#include "cmd/client/dataset/topic_configs.h"
#include "wire/base/log.h"

namespace dataset {
namespace {

constexpr std::string_view kLacksSchemaId =
    "with --no-schemas, its schema needs an \"id\" in odradek.json";

std::string not_encoded(Part part, const TopicFile& file, const std::string& subject,
                        std::string_view why) {
  return fmt::format("the {}s of {} cannot be encoded by the subject {}: {}", part_name(part),
                     file.path(), wire::log::printable(subject), why);
}

std::string advice_for_no_subject(Part part) {
  return fmt::format(
      R"(To load {0}s without a schema, give the topic "{0}_subject": "" in odradek.json)",
      part_name(part));
}

}  // namespace

wire::Status Import::find_subjects(const std::string& name, Topic& topic) {
  const TopicEntry& entry = topic.entry;
  for (const Part part : kParts) {
    const auto& named = part == Part::kKey ? entry.key_subject : entry.value_subject;
    // In records/, each record says whether it has a schema.
    if (named
            ? named->empty()
            : topic.file->is_in_records_folder() || (part == Part::kKey && !topic.file->has_keys()))
      continue;
    const wire::Status used =
        named ? use_named_subject(*named, topic, part) : use_own_subject(name, topic, part);
    if (!used) return topic_error(name, used.error());
  }
  if (entry.message.empty() || topic.encoder.uses_subject(Part::kValue)) return {};
  return topic_error(name,
                     client::wrong("it has a \"message\", but no subject encodes its values"));
}

wire::Result<bool> Import::use_subject(const std::string& subject, Topic& topic, Part part,
                                       bool asks_registry) {
  if (asks_registry) {
    if (auto connected = connect_registry(); !connected) return connected.error();
  }
  return topic.encoder.use_subject(part, subject, part == Part::kKey ? "" : topic.entry.message,
                                   asks_registry ? &*registry_ : nullptr);
}

wire::Status Import::use_named_subject(const std::string& subject, Topic& topic, Part part) {
  const bool is_in_folder = folder_schemas_->latest(subject).has_value();
  const auto used = use_subject(subject, topic, part, !is_in_folder && options_.has_schemas);
  if (!used)
    return wire::Error{used.error().code,
                       not_encoded(part, *topic.file, subject, used.error().detail)};
  if (*used) return {};
  return client::wrong(not_encoded(part, *topic.file, subject,
                                   is_in_folder ? kLacksSchemaId : "there is no such subject"));
}

wire::Status Import::use_own_subject(const std::string& name, Topic& topic, Part part) {
  const std::string suffix = fmt::format("-{}", part_name(part));
  const bool is_in_folder = folder_schemas_->latest(name + suffix).has_value();
  const bool asks_registry =
      !is_in_folder && options_.has_schemas && options_.names_registry && !is_registry_away_;
  const std::string subject = (asks_registry ? topic.target.name() : name) + suffix;
  const auto warn_of = [&](std::string_view why) {
    warn_(not_encoded(part, *topic.file, subject, why));
    return wire::Status();
  };
  const auto used = use_subject(subject, topic, part, asks_registry);
  if (!used) {
    const wire::Error& error = used.error();
    if (asks_registry && (!registry_ || error.code == wire::ErrorCode::kNetworkException)) {
      is_registry_away_ = true;
      warn_(
          fmt::format("no subject of the registry encodes {} and the files after it, because the "
                      "registry cannot be asked: {}. --no-schemas leaves the registry out",
                      topic.file->path(), error.detail));
      return {};
    }
    // A registry with access control also refuses a subject that does not exist.
    const bool is_denied = asks_registry && error.code == wire::ErrorCode::kPolicyViolation;
    if (!is_denied && !loads_misfits()) return error;
    return warn_of(
        fmt::format("{}. They are loaded as they are. {}{}", error.detail,
                    is_denied ? "To encode them, use a login that may read the subject. " : "",
                    advice_for_no_subject(part)));
  }
  if (!*used) return is_in_folder ? warn_of(kLacksSchemaId) : wire::Status();
  if (loads_misfits()) {
    const auto misfit = find_misfit(topic);
    if (!misfit) return misfit.error();
    if (!misfit->empty()) {
      topic.encoder.drop_subject(part);
      return warn_of(
          *misfit +
          R"(. They are all loaded as they are; "format": 2 in odradek.json makes this an error)");
    }
  }
  if (stated_format_ < 2) {
    warn_(fmt::format(
        R"(the {}s of {} are encoded by the subject {}; "format": 2 in odradek.json confirms that. {})",
        part_name(part), topic.file->path(), wire::log::printable(subject),
        advice_for_no_subject(part)));
  }
  return {};
}

// Release 0.3.0 has loaded files as they are, whether or not they fit the schema, and a broker
// must still start with its seeds.  An import cannot be undone, so it needs the stated format.
bool Import::loads_misfits() const {
  return stated_format_ == 1 || (stated_format_ == 0 && options_.purpose == Purpose::kSeed);
}

wire::Result<std::string> Import::find_misfit(Topic& topic) {
  progress_.begin("checking " + topic.target.name());
  std::string misfit;
  const wire::Status read =
      topic.file->for_each([&](FileRecord& next, const RecordFile& file) -> wire::Status {
        wire::Status encoded = topic.encoder.encode(next, file);
        if (encoded) return progress_.count_record();
        misfit = fmt::format("line {}: {}", file.line(), encoded.error().detail);
        return encoded;
      });
  if (!read && misfit.empty()) return read.error();
  return misfit;
}

}  // namespace dataset
