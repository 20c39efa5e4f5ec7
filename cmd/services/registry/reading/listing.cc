#include "cmd/services/registry/reading/listing.h"

#include <map>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "wire/base/percent_encoding.h"

namespace registry {
namespace {

// The versions of a list, of which some are still to be fetched.
class Listing {
 public:
  explicit Listing(const RegistryClient& registry) : registry_(registry) {}

  void add(const wire::Json& object) { rows_.push_back(object); }
  // `version` is a number, or "latest".
  void add(const std::string& subject, const std::string& version) {
    lacking_[{subject, version}] = rows_.size();
    rows_.emplace_back();
  }

  // `query` makes GET /schemas list the same versions in the same order, and perhaps others behind them.
  wire::Result<wire::Json> complete(const std::string& query) {
    size_t offset = rows_.size() - lacking_.size();
    while (!lacking_.empty() && read_page(query, offset)) continue;
    // Not every registry has that route, and it does not follow an alias.
    for (const auto& [name, row] : lacking_) {
      auto object =
          registry_.call({.target = subject_path(name.first) + "/versions/" + name.second});
      if (object) {
        rows_[row] = *std::move(object);
      } else if (object.error().code != wire::ErrorCode::kResourceNotFound) {
        return object.error();
      }
    }
    wire::Json list = wire::Json::array();
    for (wire::Json& row : rows_) {
      // A null row was deleted meanwhile.
      if (!row.is_null()) list.add(std::move(row));
    }
    return list;
  }

 private:
  // Returns whether the page had a version that was lacking.
  bool read_page(const std::string& query, size_t& offset) {
    const auto page =
        registry_.call({.target = fmt::format("/schemas?{}&offset={}", query, offset)});
    if (!page) return false;
    const size_t lacking = lacking_.size();
    for (const wire::Json& object : page->items()) {
      auto found = lacking_.find({object["subject"].text(), object["version"].text()});
      if (found == lacking_.end()) found = lacking_.find({object["subject"].text(), "latest"});
      if (found == lacking_.end()) continue;
      rows_[found->second] = object;
      lacking_.erase(found);
    }
    offset += page->items().size();
    return lacking_.size() < lacking;
  }

  const RegistryClient& registry_;
  std::vector<wire::Json> rows_;
  std::map<std::pair<std::string, std::string>, size_t> lacking_;  // the row by subject and version
};

}  // namespace

wire::Result<wire::Json> latest_versions(const RegistryClient& registry, Detail detail) {
  // Other registries ignore the parameter, and return only names.
  const auto subjects = registry.call(
      {.target = detail == Detail::kSummary ? "/subjects?withLatest=true" : "/subjects"});
  if (!subjects) return subjects.error();
  Listing listing(registry);
  for (const wire::Json& subject : subjects->items())
    subject.is_object() ? listing.add(subject) : listing.add(subject.text(), "latest");
  return listing.complete("latestOnly=true&subjectPrefix=" + wire::percent_encoded(":*:"));
}

wire::Result<wire::Json> versions_of(const RegistryClient& registry, const std::string& subject) {
  const auto numbers = registry.call({.target = subject_path(subject) + "/versions"});
  if (!numbers) return numbers.error();
  Listing listing(registry);
  for (const wire::Json& number : numbers->items()) listing.add(subject, number.text());
  return listing.complete("subjectPrefix=" + wire::percent_encoded(subject));
}

}  // namespace registry
