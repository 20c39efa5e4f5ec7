#include "cmd/cli/records/json_records.h"

#include <algorithm>
#include <cstdio>
#include <map>
#include <utility>
#include <vector>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cmd/cli/records/line_source.h"
#include "cmd/cli/surface.h"
#include "wire/base/base64.h"
#include "wire/base/text.h"
#include "wire/json/json_text.h"
#include "wire/text_encoding.h"

namespace cli {
namespace {

using NullableBytes = std::optional<std::string>;
// The JSON text of each member, by its name.
using JsonMembers = std::map<std::string, std::string>;

constexpr std::string_view kKnownMembers[] = {
    "key", "key_encoding", "value", "value_encoding", "payload", "headers",
    // Where and when a record was read. Its copy gets its own.
    "topic", "partition", "offset", "timestamp", "ts", "tstype", "broker"};
constexpr size_t kReportedMembersMax = 20;

// The elements of an array, or the names and values of an object in turn, without blanks between
// their tokens. A parsed document would round long numbers. REQUIRES: valid JSON that begins with [ or {.
std::vector<std::string> split_json(std::string_view text) {
  std::vector<std::string> parts(1);
  int depth = 0;
  for (size_t at = 1; at + 1 < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') {
      const size_t begin = at++;
      while (text[at] != '"') at += text[at] == '\\' ? size_t{2} : size_t{1};
      parts.back() += text.substr(begin, at + 1 - begin);
    } else if (depth == 0 && (c == ',' || c == ':')) {
      parts.emplace_back();
    } else if (c != ' ' && c != '\t' && c != '\n' && c != '\r') {
      if (c == '[' || c == '{') ++depth;
      if (c == ']' || c == '}') --depth;
      parts.back() += c;
    }
  }
  if (parts.back().empty()) parts.pop_back();
  return parts;
}

// A string is its text, and anything else but null is its JSON.
NullableBytes bytes_of_json(const std::string& json) {
  if (json == "null") return std::nullopt;
  if (!json.starts_with('"')) return json;
  if (json.find('\\') == std::string::npos) return json.substr(1, json.size() - 2);
  return wire::parse_json(json).get<std::string>();
}

JsonMembers members_of(std::string_view object) {
  std::vector<std::string> parts = split_json(object);
  JsonMembers members;
  for (size_t at = 0; at + 1 < parts.size(); at += 2) {
    members[*bytes_of_json(parts[at])] = std::move(parts[at + 1]);
  }
  return members;
}

// Null if the member is absent.
wire::Status read_member(const JsonMembers& members, const std::string& name, NullableBytes& into) {
  const auto found = members.find(name);
  if (found != members.end()) into = bytes_of_json(found->second);
  const auto encoding = members.find(name + "_encoding");
  if (!into || encoding == members.end() || encoding->second == "null") return {};
  if (encoding->second != "\"base64\"") {
    return client::wrong(
        fmt::format("\"{}_encoding\" is {}; it takes \"base64\"", name, encoding->second));
  }
  into = wire::decode_base64(*into);
  if (!into)
    return client::wrong(fmt::format("\"{0}\" is not base64, as \"{0}_encoding\" says", name));
  return {};
}

// A header without a "value" is null, unless another member may have been meant as its value.
wire::Status check_header_members(const JsonMembers& members, std::vector<std::string>& unknown) {
  for (const auto& [name, json] : members) {
    if (name == "key" || name == "value" || name == "key_encoding" || name == "value_encoding")
      continue;
    if (!members.contains("value"))
      return client::wrong(fmt::format("a header has \"key\" and \"value\", not \"{}\"", name));
    unknown.push_back(name);
  }
  return {};
}

// [{"key": ..., "value": ...}], {"name": "value"}, or kcat's ["name", "value"].
wire::Status read_json_headers(const std::string& json, client::OutgoingRecord& into,
                               std::vector<std::string>& unknown) {
  const wire::Error malformed =
      client::wrong(R"("headers" takes [{"key": "name", "value": "text"}] or {"name": "text"})");
  if (json == "null") return {};
  if (!json.starts_with('[') && !json.starts_with('{')) return malformed;
  const std::vector<std::string> parts = split_json(json);
  for (size_t at = 0; at < parts.size(); ++at) {
    NullableBytes key;
    NullableBytes value;
    if (parts[at].starts_with('{')) {
      const JsonMembers members = members_of(parts[at]);
      if (auto checked = check_header_members(members, unknown); !checked.ok()) return checked;
      if (auto read = read_member(members, "key", key); !read.ok()) return read;
      if (auto read = read_member(members, "value", value); !read.ok()) return read;
    } else if (parts[at].starts_with('"') && at + 1 < parts.size()) {
      key = bytes_of_json(parts[at]);
      value = bytes_of_json(parts[++at]);
    }
    if (!key) return malformed;
    into.headers.emplace_back(*std::move(key), std::move(value));
  }
  return {};
}

}  // namespace

wire::Result<client::OutgoingRecord> JsonRecords::parse(std::string_view text) {
  // The library takes a zero byte for the end of the text.
  if (!text.starts_with('{') || text.find('\0') != std::string_view::npos || !wire::is_json(text)) {
    constexpr size_t kShownBytes = 200;
    return client::wrong(
        fmt::format("this line is no JSON object{}: {}",
                    text.starts_with('[') ? " (`jq -c '.[]'` makes lines of an array)" : "",
                    text.substr(0, kShownBytes)));
  }
  const JsonMembers members = members_of(text);
  const std::string value_name = members.contains("value") ? "value" : "payload";
  if (!members.contains(value_name)) {
    return client::wrong(
        "the object has no \"value\": leave out --json to write each line as a value, or give "
        "\"value\": null for a tombstone");
  }
  client::OutgoingRecord record;
  if (auto read = read_member(members, "key", record.key); !read.ok()) return read.error();
  if (auto read = read_member(members, value_name, record.value); !read.ok()) return read.error();
  std::vector<std::string> unknown;
  if (const auto headers = members.find("headers"); headers != members.end()) {
    if (auto read = read_json_headers(headers->second, record, unknown); !read.ok())
      return read.error();
  }
  for (const auto& [name, json] : members) {
    const bool is_known = std::find(std::begin(kKnownMembers), std::end(kKnownMembers), name) !=
                              std::end(kKnownMembers) &&
                          (name != "payload" || name == value_name);
    if (!is_known) unknown.push_back(name);
  }
  for (const std::string& name : unknown) {
    if (reported_members_.size() >= kReportedMembersMax || !reported_members_.insert(name).second)
      continue;
    std::fprintf(stderr,
                 "WARN \"%s\" is not written: a record has \"key\", \"value\" and \"headers\", a "
                 "header \"key\" and \"value\"\n",
                 name.c_str());
  }
  return record;
}

wire::Result<std::optional<client::OutgoingRecord>> JsonRecords::add_line(std::string_view line) {
  // Each of several concatenated files may begin with one.
  if (line.starts_with(wire::kUtf8Mark)) line.remove_prefix(wire::kUtf8Mark.size());
  std::string_view text = wire::trim(line);
  std::string whole;
  if (!open_object_.empty() || text == "{") {
    open_object_ += text;
    if (open_object_.size() > kLineBytesMax) return finish().error();
    if (!line.starts_with('}')) {
      open_object_ += ' ';
      return std::optional<client::OutgoingRecord>();
    }
    text = whole = std::exchange(open_object_, {});
  }
  if (text.empty()) return std::optional<client::OutgoingRecord>();
  auto record = parse(text);
  if (!record.ok()) return record.error();
  return std::optional<client::OutgoingRecord>(*std::move(record));
}

wire::Status JsonRecords::finish() const {
  if (open_object_.empty()) return {};
  return client::wrong("a JSON object over several lines lacks its last line, which begins with }");
}

}  // namespace cli
