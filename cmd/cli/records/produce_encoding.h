// The schemas by which `odradek produce` encodes keys and values.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "cmd/client/properties.h"
#include "cmd/dataset/encoding/encoding_memo.h"
#include "cmd/dataset/encoding/part_encoder.h"

namespace cli {

struct EncodingOptions {
  bool encode = false;
  std::optional<std::string> key_subject;  // empty: keys stay plain
  std::string value_subject;
  std::string message;
  std::string registry;

  bool encodes_values() const { return encode || !value_subject.empty(); }
  bool uses_registry() const { return encodes_values() || !key_subject.value_or("").empty(); }
};

class ProduceEncoding {
 public:
  // Fetches the schemas.  That of the keys is needed only if the input `may_have_keys`.
  static wire::Result<ProduceEncoding> create(const EncodingOptions& options,
                                              const std::string& topic, bool may_have_keys,
                                              const client::ClientProperties& properties);

  bool encodes(dataset::Part part) const {
    return (part == dataset::Part::kKey ? key_encoder_ : value_encoder_).has_value();
  }
  // REQUIRES: it encodes values.
  bool takes_arrays() const { return value_encoder_->takes_arrays(); }
  dataset::EncodingMemo& memo() { return memo_; }

  // `file` is that of ProduceInput.  An error begins with "the key" or "the value".
  wire::Status encode(client::OutgoingRecord& record, const dataset::RecordFile* file);

 private:
  ProduceEncoding() = default;

  std::optional<dataset::PartEncoder> key_encoder_;
  std::optional<dataset::PartEncoder> value_encoder_;
  dataset::EncodingMemo memo_;
};

}  // namespace cli
