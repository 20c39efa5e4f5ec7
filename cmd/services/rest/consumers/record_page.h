// The records of one response to a read, as JSON in the format of the consumer instance.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "cmd/client/records/reader.h"
#include "cmd/services/registry/reading/record_codec.h"
#include "cmd/services/rest/media_types.h"
#include "cmd/services/rest/problem.h"
#include "cmd/services/rest/read_memory.h"
#include "wire/json/json_writer.h"

namespace rest {

// Gives records the JSON that Confluent's proxy gives them.
registry::RecordDecoder make_decoder(registry::RegistryClient registry);

class RecordPage {
 public:
  // `bytes_max` counts keys and values.  `decoder` is for a format with a schema, and outlives this.
  RecordPage(Format format, registry::RecordDecoder* decoder, size_t bytes_max,
             const ReadMemory& memory);

  // False if the record is not taken: the page is full, or the record does not have the format.
  // The first record is taken whatever its size, or the consumer could never pass it.
  bool add(const client::FetchedRecord& fetched);

  size_t count() const { return count_; }
  size_t bytes() const { return bytes_; }
  // The record that was not taken; empty if there is none.
  const client::Positions& left_out() const { return left_out_; }
  // The first record of each partition.
  const client::Positions& starts() const { return starts_; }

  // The problem of a record is reported when it is the first of a page.
  Result<Body> take();

 private:
  Result<std::string> json_of(const client::FetchedRecord& fetched, registry::Part part) const;
  Result<> write(const client::FetchedRecord& fetched);

  const Format format_;
  registry::RecordDecoder* const decoder_;
  const size_t bytes_max_;
  const size_t json_bytes_max_;
  wire::JsonWriter json_;
  size_t count_ = 0;
  size_t bytes_ = 0;
  client::Positions starts_;
  client::Positions left_out_;
  std::optional<Problem> problem_;
};

}  // namespace rest
