// Prints Avro's types as Schema.toString() does.
#include <algorithm>
#include <array>
#include <set>

#include <fmt/core.h>

#include "absl/container/flat_hash_set.h"
#include "cmd/schema/avro/types.h"
#include "wire/base/text.h"

namespace schema::avro {
namespace {

constexpr std::array<std::string_view, 10> kOfTypes{
    "type", "name", "namespace", "doc", "fields", "symbols", "items", "values", "size", "aliases"};
constexpr std::array<std::string_view, 6> kOfFields{"name",    "type",  "doc",
                                                    "default", "order", "aliases"};

std::string seen_from(const Name& name, const std::string& space) {
  // A short name must not be taken for one of Avro's own.
  const auto is_reserved = [&name] {
    for (int kind = 0; kind <= static_cast<int>(Kind::kUnion); ++kind) {
      if (name.name == name_of(static_cast<Kind>(kind))) return true;
    }
    return false;
  };
  return name.space == space && !is_reserved() ? name.name : name.full();
}

class Printer {
 public:
  explicit Printer(Form form) : form_(form) {}

  Json print(const Node& node, const std::string& space, size_t depth) {
    const bool is_hidden = node.is_imported && form_ != Form::kResolved;
    if (node.is_named() && (!seen_.insert(node.name.full()).second || is_hidden)) {
      const bool is_shadowed =
          node.name.space.empty() && !space.empty() && seen_.contains(space + "." + node.name.name);
      return Json::string((is_shadowed ? "." : "") + seen_from(node.name, space));
    }
    // References that are put inside each other may be deeper than any of them.
    is_too_deep_ |= depth > kJsonDepthMax;
    if (is_too_deep_) return {};
    if (node.kind == Kind::kUnion) {
      Json branches = Json::array();
      for (const Node* branch : node.parts) branches.add(print(*branch, space, depth + 1));
      return branches;
    }
    Json json = Json::object();
    const Json& source = *node.source;
    json.add("type", source.is_object() ? source["type"] : source);
    if (node.is_named()) add_name(node, space, json);
    if (node.kind == Kind::kRecord) json.add("fields", print_fields(node, depth));
    if (node.kind == Kind::kEnum) json.add("symbols", source["symbols"]);
    if (node.kind == Kind::kEnum && source["default"].is_string())
      json.add("default", source["default"]);
    if (node.kind == Kind::kFixed) json.add("size", source["size"]);
    if (!node.parts.empty())
      json.add(node.kind == Kind::kMap ? "values" : "items",
               print(*node.parts.front(), space, depth + 1));
    add_attributes(source, json, [&node](const std::string& name) {
      return std::ranges::count(kOfTypes, name) > 0 ||
             (node.kind == Kind::kEnum && name == "default");
    });
    std::vector<std::string> aliases;
    for (const Name& alias : node.aliases) {
      const bool lacks_space = alias.space.empty() && !node.name.space.empty();
      aliases.push_back(lacks_space ? "." + alias.name : seen_from(alias, node.name.space));
    }
    add_aliases(std::move(aliases), json);
    return json.items().size() == 1 ? json["type"] : json;
  }

  bool is_too_deep() const { return is_too_deep_; }

 private:
  static void add_name(const Node& node, const std::string& space, Json& json) {
    json.add("name", Json::string(node.name.name));
    if (node.name.space != space) json.add("namespace", Json::string(node.name.space));
    if (const Json& doc = (*node.source)["doc"]; doc.is_string()) json.add("doc", doc);
  }

  Json print_fields(const Node& record, size_t depth) {
    Json fields = Json::array();
    for (const Field& field : record.fields) {
      const Json& source = *field.source;
      Json json = Json::object();
      json.add("name", source["name"]);
      json.add("type", print(*field.type, record.name.space, depth + 3));
      if (source["doc"].is_string()) json.add("doc", source["doc"]);
      if (const Json* const value = field.default_value()) json.add("default", *value);
      const std::string order = wire::to_lower(source["order"].text());
      if (!order.empty() && order != "ascending") json.add("order", Json::string(order));
      std::vector<std::string> aliases;
      for (const Json& alias : source["aliases"].items()) aliases.push_back(alias.text());
      add_aliases(std::move(aliases), json);
      add_attributes(source, json, [](const std::string& name) {
        return std::ranges::count(kOfFields, name) > 0;
      });
      fields.add(std::move(json));
    }
    return fields;
  }

  template <typename IsReserved>
  void add_attributes(const Json& source, Json& json, IsReserved is_reserved) const {
    std::vector<const Json*> others;
    for (const Json& member : source.items()) {
      if (!is_reserved(member.name())) others.push_back(&member);
    }
    if (form_ == Form::kNormalized) std::ranges::sort(others, {}, &Json::name);
    for (const Json* other : others) json.add(other->name(), *other);
  }

  void add_aliases(std::vector<std::string> aliases, Json& json) const {
    if (aliases.empty()) return;
    if (form_ == Form::kNormalized) std::ranges::sort(aliases);
    Json list = Json::array();
    std::set<std::string_view> seen;
    for (const std::string& alias : aliases) {
      if (seen.insert(alias).second) list.add(Json::string(alias));
    }
    json.add("aliases", std::move(list));
  }

  const Form form_;
  absl::flat_hash_set<std::string> seen_;  // full names
  bool is_too_deep_ = false;
};

}  // namespace

wire::Result<std::string> print(const Node& root, Form form) {
  Printer printer(form);
  const Json json = printer.print(root, "", 0);
  if (printer.is_too_deep()) {
    return invalid(
        fmt::format("with its references it is nested deeper than {} levels", kJsonDepthMax));
  }
  return json_text(json, {.numbers = JsonStyle::Numbers::kAsJavaDoubles});
}

}  // namespace schema::avro
