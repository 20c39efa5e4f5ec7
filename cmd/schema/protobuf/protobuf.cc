#include "cmd/schema/protobuf/protobuf.h"

#include <memory>
#include <mutex>

#include "cmd/schema/protobuf/files.h"
#include "wire/base/base64.h"

namespace schema::protobuf {
namespace {

class ProtobufSchema final : public Schema {
 public:
  Type type() const override { return Type::kProtobuf; }

  wire::Result<std::string> text(Form form) const override {
    if (form == Form::kCanonical || form == Form::kNormalized)
      return print(files_.main(), files_, form);
    if (!linked()) return linked().error();
    if (form == Form::kSerialized) {
      FileProto file;
      linked()->main->CopyTo(&file);
      return wire::encode_base64(file.SerializeAsString());
    }
    const auto file = parse_text(linked()->main->DebugString());
    if (!file) return file.error();
    return print(*file, files_, Form::kResolved);
  }

  std::vector<std::string> problems_reading(const Schema& writer, Policy) const override {
    return compare(files_, static_cast<const ProtobufSchema&>(writer).files_);
  }
  wire::Result<std::string> decode(std::string_view data) const override {
    if (auto usable = check_usable(); !usable) return usable.error();
    return protobuf::decode(*linked(), data);
  }
  wire::Result<std::string> encode(std::string_view json, std::string_view message) const override {
    if (auto usable = check_usable(); !usable) return usable.error();
    return protobuf::encode(*linked(), json, message);
  }

  Files& files() { return files_; }

 private:
  wire::Status check_usable() const {
    // The library recurses from each message to those of its fields.
    constexpr size_t kTypesMax = 4'000;
    if (files_.type_count() > kTypesMax)
      return invalid("the schema has more than " + std::to_string(kTypesMax) + " types");
    if (files_.has_imitation())
      return invalid("the schema has types of its own in google.protobuf");
    if (files_.has_weak_field()) return invalid("the schema has a field with [weak = true]");
    return linked() ? wire::Status() : linked().error();
  }

  const wire::Result<Files::Linked>& linked() const {
    std::call_once(is_linked_, [this] { linked_.emplace(files_.link()); });
    return *linked_;
  }

  Files files_;
  mutable std::once_flag is_linked_;
  mutable std::optional<wire::Result<Files::Linked>> linked_;
};

}  // namespace

wire::Result<SchemaPtr> parse(std::string_view text, const std::vector<Import>& imports,
                              Origin origin) {
  auto parsed = std::make_shared<ProtobufSchema>();
  if (auto read = parsed->files().read(text, imports, origin); !read) return read.error();
  return SchemaPtr(std::move(parsed));
}

}  // namespace schema::protobuf
