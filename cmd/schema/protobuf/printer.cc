// Prints a .proto file anew: without comments, and with its parts in a fixed order.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/core.h>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "cmd/schema/protobuf/files.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"

namespace schema::protobuf {
namespace {

// Each ends with a line feed.
using Lines = std::vector<std::string>;
using Fields = std::vector<const FieldProto*>;
using Range = std::pair<int64_t, int64_t>;  // both ends belong to it

constexpr int64_t kFieldNumberMax = pb::FieldDescriptor::kMaxNumber;

std::string literal(const std::string& text) {
  const bool is_utf8 = wire::utf8_prefix(text) == text.size();
  return "\"" + (is_utf8 ? absl::Utf8SafeCEscape(text) : absl::CEscape(text)) + "\"";
}

std::string indented(std::string_view text) {
  std::string result;
  for (size_t begin = 0, end = 0; begin < text.size(); begin = end) {
    end = std::min(text.find('\n', begin), text.size() - 1) + 1;
    (result += end - begin > 1 ? "  " : "") += text.substr(begin, end - begin);
  }
  return result;
}

// An empty line stands between the sections.
std::string block(const std::string& head, const std::vector<Lines>& sections) {
  std::string text = head + " {";
  for (const Lines& section : sections) {
    if (!section.empty()) text += '\n';
    for (const std::string& part : section) text += indented(part);
  }
  return text + "}\n";
}

std::string bracketed(const std::vector<std::string>& options) {
  if (options.size() <= 1) return options.empty() ? "" : " [" + options.front() + "]";
  return " [\n  " + wire::join(options, ",\n  ") + "\n]";
}

std::string option_text(const pb::UninterpretedOption& option) {
  std::vector<std::string> name;
  for (const auto& part : option.name())
    name.push_back(part.is_extension() ? "(" + part.name_part() + ")" : part.name_part());
  std::string value = option.identifier_value();
  if (option.has_positive_int_value()) value = std::to_string(option.positive_int_value());
  if (option.has_negative_int_value()) value = std::to_string(option.negative_int_value());
  if (option.has_double_value()) value = fmt::format("{}", option.double_value());
  if (option.has_string_value()) value = literal(option.string_value());
  if (option.has_aggregate_value()) value = "{ " + option.aggregate_value() + " }";
  return wire::join(name, ".") + " = " + value;
}

std::string default_json_name(std::string_view field) {
  std::string name;
  bool follows_underscore = false;
  for (const char c : field) {
    if (c != '_') name += follows_underscore ? absl::ascii_toupper(static_cast<uint8_t>(c)) : c;
    follows_underscore = c == '_';
  }
  return name;
}

std::string range_text(Range range, int64_t max) {
  if (range.first == range.second) return std::to_string(range.first);
  return fmt::format("{} to {}", range.first,
                     range.second >= max ? "max" : std::to_string(range.second));
}

// A range or a name of "reserved" or "extensions".
struct Listed {
  Range range;
  std::string text;
  bool follows_comma = false;
};

// The path of a location in the text is pairs of a field's number and an index.  Null if it is no such element.
const void* listed_at(const FileProto& file, const std::vector<int>& path) {
  const pb::Message* part = &file;
  for (size_t at = 0; at + 1 < path.size(); at += 2) {
    const pb::FieldDescriptor* const field = part->GetDescriptor()->FindFieldByNumber(path[at]);
    const pb::Reflection& reflection = *part->GetReflection();
    if (field == nullptr || !field->is_repeated() ||
        path[at + 1] >= reflection.FieldSize(*part, field))
      return nullptr;
    if (std::string unused; field->name() == "reserved_name")
      return &reflection.GetRepeatedStringReference(*part, field, path[at + 1], &unused);
    if (field->message_type() == nullptr) return nullptr;
    part = &reflection.GetRepeatedMessage(*part, field, path[at + 1]);
  }
  return part;
}

// The elements that share their statement with the one before.  Only the locations tell that.
std::set<const void*> behind_commas(const FileProto& file) {
  std::set<const void*> found;
  std::map<std::vector<int>, bool> has_element;  // the last statement with this path
  for (const auto& location : file.source_code_info().location()) {
    const std::vector<int> path(location.path().begin(), location.path().end());
    if (path.empty()) continue;
    if (path.size() % 2 == 1) {
      has_element[path] = false;
    } else if (const auto statement = has_element.find({path.begin(), path.end() - 1});
               statement != has_element.end() && std::exchange(statement->second, true)) {
      found.insert(listed_at(file, path));
    }
  }
  return found;
}

class Printer {
 public:
  Printer(const FileProto& file, const Files& files, Form form)
      : file_(file),
        files_(files),
        normalizes_(form == Form::kNormalized),
        qualifies_(form != Form::kCanonical),
        behind_commas_(normalizes_ ? std::set<const void*>() : behind_commas(file)) {}

  std::string print() const {
    std::string text;
    if (normalizes_ ? file_.syntax() == "proto3" : file_.has_syntax())
      text += fmt::format("syntax = \"{}\";\n", file_.syntax());
    if (file_.has_package()) text += fmt::format("package {};\n", file_.package());
    const std::string& scope = file_.package();
    Lines services;
    for (const auto& each : file_.service()) services.push_back(service(each));
    for (const Lines& section :
         {imports(), option_lines(file_.options()),
          types(file_.message_type(), file_.enum_type(), groups_of(file_.extension()), scope),
          extensions(file_.extension(), scope), services}) {
      if (!section.empty()) text += '\n';
      for (const std::string& part : section) text += part;
    }
    return text;
  }

 private:
  template <typename Options>
  std::vector<std::string> options_of(const Options& options) const {
    std::vector<std::string> texts;
    for (const auto& option : options.uninterpreted_option()) texts.push_back(option_text(option));
    // The values of a repeated option keep their order.
    if (normalizes_)
      std::ranges::stable_sort(texts, {}, [](const auto& t) { return t.substr(0, t.find(' ')); });
    return texts;
  }

  template <typename Options>
  Lines option_lines(const Options& options) const {
    Lines lines = options_of(options);
    for (std::string& line : lines) line = "option " + line + ";\n";
    return lines;
  }

  Lines imports() const {
    const std::set<int> is_public(file_.public_dependency().begin(),
                                  file_.public_dependency().end());
    Lines plain;
    Lines reexported;
    for (int at = 0; at < file_.dependency_size(); ++at) {
      const std::string path = literal(file_.dependency(at));
      is_public.contains(at) ? reexported.push_back("import public " + path + ";\n")
                             : plain.push_back("import " + path + ";\n");
    }
    plain.insert(plain.end(), reexported.begin(), reexported.end());
    if (!normalizes_) return plain;
    const std::set<std::string> sorted(plain.begin(), plain.end());  // " is before p
    return {sorted.begin(), sorted.end()};
  }

  std::string type_name(const std::string& name, const std::string& scope) const {
    const NamedType* const type = qualifies_ ? files_.find(name, scope) : nullptr;
    return type == nullptr ? name : "." + type->name;
  }

  std::string type_of(const FieldProto& field, const std::string& scope) const {
    if (field.has_type_name()) return type_name(field.type_name(), scope);
    return std::string(
        pb::FieldDescriptor::TypeName(static_cast<pb::FieldDescriptor::Type>(field.type())));
  }

  std::string field_options(const FieldProto& field) const {
    std::vector<std::string> options = options_of(field.options());
    if (field.has_default_value()) {
      const std::string& value = field.default_value();
      const bool is_scalar = !field.has_type_name();
      // The parser keeps bytes escaped.
      options.push_back("default = " +
                        (is_scalar && field.type() == FieldProto::TYPE_STRING  ? literal(value)
                         : is_scalar && field.type() == FieldProto::TYPE_BYTES ? "\"" + value + "\""
                                                                               : value));
    }
    if (field.has_json_name() && field.json_name() != default_json_name(field.name()))
      options.push_back("json_name = " + literal(field.json_name()));
    return bracketed(options);
  }

  std::string field_text(const FieldProto& field, const std::string& scope) const {
    const NamedType* const type =
        field.has_type_name() ? files_.find(field.type_name(), scope) : nullptr;
    const std::string number = fmt::format(" = {}{}", field.number(), field_options(field));
    if (type != nullptr && type->is_map_entry() && type->message->field_size() == 2) {
      return fmt::format("map<{}, {}> {}{};\n", type_of(type->message->field(0), scope),
                         type_of(type->message->field(1), scope), field.name(), number);
    }
    std::string label(label_of(field, file_));
    if (!label.empty()) label += ' ';
    if (field.type() == FieldProto::TYPE_GROUP && type != nullptr && type->message != nullptr)
      return message(label + "group " + field.type_name() + number, *type->message, type->name);
    return fmt::format("{}{} {}{};\n", label, type_of(field, scope), field.name(), number);
  }

  Lines field_lines(Fields fields, const std::string& scope) const {
    if (normalizes_) std::ranges::stable_sort(fields, {}, &FieldProto::number);
    Lines lines;
    for (const FieldProto* field : fields) lines.push_back(field_text(*field, scope));
    return lines;
  }

  // The messages of groups are printed with their fields.
  static std::set<std::string> groups_of(const pb::RepeatedPtrField<FieldProto>& fields) {
    std::set<std::string> names;
    for (const FieldProto& field : fields) {
      if (field.type() == FieldProto::TYPE_GROUP) names.insert(field.type_name());
    }
    return names;
  }

  Lines types(const pb::RepeatedPtrField<MessageProto>& messages,
              const pb::RepeatedPtrField<pb::EnumDescriptorProto>& enums,
              const std::set<std::string>& groups, const std::string& scope) const {
    Lines lines;
    for (const MessageProto& each : messages) {
      if (!each.options().map_entry() && !groups.contains(each.name()))
        lines.push_back(message("message " + each.name(), each, in_scope(scope, each.name())));
    }
    for (const auto& each : enums) lines.push_back(enumeration(each));
    return lines;
  }

  Lines statements(std::string_view keyword, std::vector<Listed> all) const {
    if (normalizes_)
      std::ranges::sort(all, {},
                        [](const Listed& each) { return std::tie(each.range, each.text); });
    Lines lines;
    for (const Listed& each : all) {
      if (each.follows_comma && !lines.empty()) {
        lines.back().insert(lines.back().size() - 2, ", " + each.text);
      } else {
        lines.push_back(fmt::format("{} {};\n", keyword, each.text));
      }
    }
    return lines;
  }

  // The end of a range belongs to it in an enum, but not in a message.
  template <typename Ranges>
  Lines ranges(std::string_view keyword, const Ranges& all, int64_t beyond_end, int64_t max) const {
    std::vector<Listed> listed;
    for (const auto& each : all) {
      const Range range(each.start(), each.end() - beyond_end);
      listed.push_back({range, range_text(range, max), behind_commas_.contains(&each)});
    }
    return statements(keyword, std::move(listed));
  }

  template <typename Type>
  Lines reserved(const Type& type, int64_t beyond_end, int64_t max) const {
    std::vector<Listed> names;
    for (const std::string& name : type.reserved_name())
      names.push_back({{}, literal(name), behind_commas_.contains(&name)});
    Lines lines = ranges("reserved", type.reserved_range(), beyond_end, max);
    for (std::string& line : statements("reserved", std::move(names)))
      lines.push_back(std::move(line));
    return lines;
  }

  Lines oneofs(const MessageProto& type, const std::string& name) const {
    std::map<int32_t, Fields> members;
    for (const FieldProto& field : type.field()) {
      if (is_in_oneof(field)) members[field.oneof_index()].push_back(&field);
    }
    std::multimap<int32_t, std::string> ordered;
    for (const auto& [index, fields] : members) {
      const auto& oneof = type.oneof_decl(index);
      ordered.emplace(
          normalizes_ ? std::ranges::min(fields, {}, &FieldProto::number)->number() : index,
          block("oneof " + oneof.name(),
                {option_lines(oneof.options()), field_lines(fields, name)}));
    }
    Lines lines;
    for (auto& [order, text] : ordered) lines.push_back(std::move(text));
    return lines;
  }

  std::string message(const std::string& head, const MessageProto& type,
                      const std::string& name) const {
    Fields plain;
    Fields groups;
    for (const FieldProto& field : type.field()) {
      if (!is_in_oneof(field))
        (field.type() == FieldProto::TYPE_GROUP ? groups : plain).push_back(&field);
    }
    std::set<std::string> group_names = groups_of(type.field());
    group_names.merge(groups_of(type.extension()));
    return block(head, {reserved(type, 1, kFieldNumberMax), option_lines(type.options()),
                        field_lines(plain, name), oneofs(type, name), field_lines(groups, name),
                        ranges("extensions", type.extension_range(), 1, kFieldNumberMax),
                        extensions(type.extension(), name),
                        types(type.nested_type(), type.enum_type(), group_names, name)});
  }

  std::string enumeration(const pb::EnumDescriptorProto& type) const {
    std::vector<const pb::EnumValueDescriptorProto*> values;
    for (const auto& value : type.value()) values.push_back(&value);
    if (normalizes_) std::ranges::stable_sort(values, {}, &pb::EnumValueDescriptorProto::number);
    Lines lines;
    for (const auto* value : values) {
      lines.push_back(fmt::format("{} = {}{};\n", value->name(), value->number(),
                                  bracketed(options_of(value->options()))));
    }
    return block("enum " + type.name(),
                 {reserved(type, 0, INT32_MAX), option_lines(type.options()), lines});
  }

  Lines extensions(const pb::RepeatedPtrField<FieldProto>& all, const std::string& scope) const {
    Lines lines;
    for (int at = 0; at < all.size();) {
      const std::string& extended = all[at].extendee();
      Fields fields;
      for (; at < all.size() && all[at].extendee() == extended; ++at) fields.push_back(&all[at]);
      lines.push_back(block("extend " + type_name(extended, scope), {field_lines(fields, scope)}));
    }
    return lines;
  }

  std::string service(const pb::ServiceDescriptorProto& service) const {
    Lines methods;
    for (const auto& method : service.method()) {
      const std::string head = fmt::format("rpc {} ({}{}) returns ({}{})", method.name(),
                                           method.client_streaming() ? "stream " : "",
                                           type_name(method.input_type(), file_.package()),
                                           method.server_streaming() ? "stream " : "",
                                           type_name(method.output_type(), file_.package()));
      const Lines options = option_lines(method.options());
      methods.push_back(options.empty() ? head + ";\n" : block(head, {options}));
    }
    return block("service " + service.name(), {option_lines(service.options()), methods});
  }

  const FileProto& file_;
  const Files& files_;
  const bool normalizes_;
  const bool qualifies_;
  const std::set<const void*> behind_commas_;
};

}  // namespace

std::string print(const FileProto& file, const Files& files, Form form) {
  return Printer(file, files, form).print();
}

}  // namespace schema::protobuf
