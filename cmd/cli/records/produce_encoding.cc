#include "cmd/cli/records/produce_encoding.h"

#include <fmt/core.h>

#include "cmd/cli/schema_options.h"
#include "cmd/cli/terminal/warnings.h"

namespace cli {
namespace {

constexpr const char* kAdviceForPlainKeys = ". To write keys as they are, give --key-subject ''";

}  // namespace

wire::Result<ProduceEncoding> ProduceEncoding::create(const EncodingOptions& options,
                                                      const std::string& topic, bool may_have_keys,
                                                      const client::ClientProperties& properties) {
  using dataset::Part;
  ProduceEncoding encoding;
  if (!options.encodes_values() && !options.message.empty())
    return client::wrong("--message needs --encode or --value-subject");
  if (!options.uses_registry()) {
    if (options.registry.empty()) return encoding;
    return client::wrong("--schema-registry needs --encode, --key-subject or --value-subject");
  }
  const auto registry = connect_registry(options.registry, properties);
  if (!registry.ok()) return registry.error();
  if (options.encodes_values()) {
    auto found = registry::RecordEncoder::of_subject(
        *registry, options.value_subject.empty() ? topic + "-value" : options.value_subject,
        options.message);
    if (!found.ok()) return found.error();
    encoding.value_encoder_.emplace(Part::kValue, *std::move(found), warn_once);
  }
  const std::string key_subject = options.key_subject.value_or(may_have_keys ? topic + "-key" : "");
  if (key_subject.empty()) return encoding;
  auto found = registry::RecordEncoder::of_subject(*registry, key_subject, "");
  if (found.ok()) {
    encoding.key_encoder_.emplace(Part::kKey, *std::move(found), warn_once);
  } else if (options.key_subject) {
    return found.error();
  } else if (found.error().code != wire::ErrorCode::kResourceNotFound) {
    // A registry with access control also refuses a subject that does not exist.
    return wire::Error{found.error().code, fmt::format("the subject {}: {}{}", key_subject,
                                                       found.error().detail, kAdviceForPlainKeys)};
  }
  return encoding;
}

wire::Status ProduceEncoding::encode(client::OutgoingRecord& record,
                                     const dataset::RecordFile* file) {
  for (const dataset::Part part : dataset::kParts) {
    const bool is_key = part == dataset::Part::kKey;
    std::optional<dataset::PartEncoder>& encoder = is_key ? key_encoder_ : value_encoder_;
    if (!encoder || !dataset::PartEncoder::prepare(record, part, file)) continue;
    std::string& bytes = *(is_key ? record.key : record.value);
    auto encoded = memo_.encoded(bytes, [&] { return encoder->encode(bytes, file); });
    if (!encoded.ok()) {
      return client::wrong(fmt::format("the {}: {}{}", dataset::part_name(part),
                                       encoded.error().detail, is_key ? kAdviceForPlainKeys : ""));
    }
    bytes = *std::move(encoded);
  }
  return {};
}

}  // namespace cli
