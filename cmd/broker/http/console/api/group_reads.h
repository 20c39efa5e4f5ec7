// Where the consumers of a group have begun to read, by the marks of cmd/client/admin/read_marks.h.
//
// A fetch names no group.  It counts for a group if a client with the same id has looked up that group's
// offset before.  Clients may share an id, so a conclusion must hold for all fetches that count.
#pragma once

#include <string_view>

#include "cmd/client/admin/read_marks.h"

namespace console {

struct GroupReads {
  // What the group has fetched of a partition in which it had no committed offset.
  struct Start {
    wire::Offset lowest = wire::kNoOffset;   // nothing below it was fetched
    wire::Offset highest = wire::kNoOffset;  // the group began at this offset, or below it
  };

  // Nothing if the group had an offset, or if its first fetch is not known.
  std::optional<Start> start_in(const client::TopicPartition& partition) const;
  // Whether the consumer has chosen where it begins, so that it gets a record that is written now.
  bool has_position(const client::TopicPartition& partition, std::string_view client_id,
                    wire::TimestampMs now_ms) const;

  client::ReadMarks lookups;
  client::ReadMarks fetches;
};

}  // namespace console
