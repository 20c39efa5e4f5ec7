// Decodes keys and values for an export, with the notes by which an import gets the same bytes back.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "cmd/dataset/manifest.h"
#include "cmd/dataset/schema_ids.h"

namespace dataset {

struct RecordText {
  std::string json;  // compact
  SchemaNote note;
};

class RecordTexts {
 public:
  // REQUIRES: schemas outlives this.
  explicit RecordTexts(const Schemas& schemas) : schemas_(schemas) {}

  // REQUIRES: the schemas have `name` and its references.
  std::optional<RecordText> of(const wire::RecordView& record, Part part,
                               const SchemaVersion& name);

 private:
  // Null if its records stay bytes.
  const schema::Schema* find(const SchemaVersion& name);

  const Schemas& schemas_;
  std::map<SchemaVersion, schema::SchemaPtr> parsed_;
};

}  // namespace dataset
