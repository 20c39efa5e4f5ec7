// Whether two Avro types are the same, as Schema.equals() of Avro's library for Java decides it.
#include <algorithm>
#include <set>
#include <utility>

#include "cmd/schema/avro/types.h"
#include "cmd/schema/outline.h"
#include "wire/base/hash_map.h"

namespace schema::avro {
namespace {

std::string compared_text(const Json& value) {
  return json_text(value,
                   {.sorts_members = true, .numbers = wire::JsonStyle::Numbers::kAsJavaDoubles});
}

bool is_same_value(const Json* first, const Json* second) {
  if (first == nullptr || second == nullptr) return first == second;
  return compared_text(*first) == compared_text(*second);
}

// For an attribute that counts only as a string.
bool has_same_string(const Json& first, const Json& second, std::string_view name) {
  return (!first[name].is_string() && !second[name].is_string()) ||
         is_same_value(&first[name], &second[name]);
}

template <typename NodeOrField>
bool has_same_attributes(const NodeOrField& first, const NodeOrField& second) {
  const std::vector<const Json*> attributes = other_attributes(first);
  return attributes.size() == other_attributes(second).size() &&
         std::ranges::all_of(attributes, [&second](const Json* attribute) {
           return is_same_value(attribute, second.source->find(attribute->name()));
         });
}

std::set<Name> alias_set(const Node& type) {
  return {type.aliases.begin(), type.aliases.end()};
}

std::set<std::string_view> alias_set(const Field& field) {
  std::set<std::string_view> aliases;
  for (const Json& alias : (*field.source)["aliases"].items()) aliases.insert(alias.text());
  return aliases;
}

template <typename NodeOrField>
bool has_same_notes(const NodeOrField& first, const NodeOrField& second, Notes notes) {
  return notes == Notes::kIgnore || (has_same_string(*first.source, *second.source, "doc") &&
                                     alias_set(first) == alias_set(second));
}

// Without the types inside.
bool is_same_node(const Node& first, const Node& second, Notes notes) {
  if (first.kind != second.kind || first.name != second.name || first.size != second.size ||
      first.parts.size() != second.parts.size() || !has_same_attributes(first, second))
    return false;
  if (!first.is_named()) return true;
  if (!has_same_notes(first, second, notes)) return false;
  if (first.kind == Kind::kEnum) {
    return std::ranges::equal(first.symbols(), second.symbols(), {}, &Json::text, &Json::text) &&
           has_same_string(*first.source, *second.source, "default");
  }
  return std::ranges::equal(first.fields, second.fields, [notes](const Field& a, const Field& b) {
    return a.name == b.name && is_same_value(a.default_value, b.default_value) &&
           order_of(a) == order_of(b) && has_same_attributes(a, b) && has_same_notes(a, b, notes);
  });
}

template <typename NodeOrField>
void add_attributes(const NodeOrField& part, Outline& outline) {
  for (const Json* const attribute : other_attributes(part))
    outline.add(attribute->name(), compared_text(*attribute));
}

void add_doc(const Json& source, Outline& outline) {
  if (source["doc"].is_string()) outline.add("doc", source["doc"].text());
}

}  // namespace

size_t outline_of(const Node& root) {
  Outline outline;
  std::vector<const Node*> pending{&root};
  wire::HashSet<const Node*> seen;
  while (!pending.empty()) {
    const Node& type = *pending.back();
    pending.pop_back();
    if (type.is_named() && !seen.insert(&type).second) continue;
    outline.add(name_of(type.kind), type.name.name);
    add_attributes(type, outline);
    if (type.is_named()) add_doc(*type.source, outline);
    if (type.kind == Kind::kEnum) {
      for (const Json& symbol : type.symbols()) outline.add(type.name.name, symbol.text());
    }
    pending.insert(pending.end(), type.parts.begin(), type.parts.end());
    for (const Field& field : type.fields) {
      outline.add(field.name,
                  field.default_value != nullptr ? compared_text(*field.default_value) : "");
      add_attributes(field, outline);
      add_doc(*field.source, outline);
      pending.push_back(field.type);
    }
  }
  return outline.hash();
}

// Not by recursion: named types may form a chain of any length.
bool are_equal(const Node& first, const Node& second, Notes notes) {
  using Pair = std::pair<const Node*, const Node*>;
  std::vector<Pair> pending{{&first, &second}};
  wire::HashSet<Pair> seen;
  while (!pending.empty()) {
    const auto [a, b] = pending.back();
    pending.pop_back();
    if (a == b || (a->is_named() && !seen.emplace(a, b).second)) continue;
    if (!is_same_node(*a, *b, notes)) return false;
    for (size_t at = 0; at < a->parts.size(); ++at)
      pending.emplace_back(a->parts[at], b->parts[at]);
    for (size_t at = 0; at < a->fields.size(); ++at)
      pending.emplace_back(a->fields[at].type, b->fields[at].type);
  }
  return true;
}

}  // namespace schema::avro
