// The schema in the body of a request: parsed, in its canonical form, and compared with those of a subject.
#pragma once

#include <string>
#include <vector>

#include "cmd/registry/routes/call.h"

namespace registry {

// A record of _schemas must fit the default max.message.bytes.
inline constexpr size_t kSchemaRecordBytesMax = 1'000'000;

class Candidate {
 public:
  // An empty schema repeats the latest one.  REQUIRES: call outlives the result.
  static Outcome<Candidate> read(const Call& call, schema::Origin origin);

  const Content& content() const { return content_; }
  // The config in force for the subject.
  const schema::Json& config() const { return config_; }

  // A version of `subject` that stands for the same schema, or null.
  const Version* find_in(const Subject& subject, Deleted deleted) const;
  // Takes the metadata and the rules that it lacks from the latest version, and adds those of the config.
  void complete(int32_t version);

  // By the subject's level.  Empty if it is compatible.
  Outcome<std::vector<std::string>> problems_with_subject() const;
  Outcome<std::vector<std::string>> problems_with(const Version& version) const;

 private:
  explicit Candidate(const Call& call);

  bool is_another_form_of(const Version& version, const Subject& subject,
                          const std::string& resolved) const;

  const Call* call_;
  schema::Json config_;
  schema::Form form_ = schema::Form::kCanonical;
  Content content_;
  schema::SchemaPtr parsed_;
};

}  // namespace registry
