// The rules that make findings of observations.  Each is a pure function.
//
// REQUIRES of all: the observations are in the order of their times.
#pragma once

#include <span>
#include <vector>

#include "cmd/broker/testing/intercept/findings/finding.h"
#include "cmd/broker/testing/intercept/findings/observation.h"

namespace api::findings {

using Observations = std::span<const Observation>;
using FindingList = std::vector<report::Finding>;

// Only this rule finds certain losses.
FindingList find_unsent_records(Observations observations);
FindingList find_duplicates(Observations observations);
// Records that a group has skipped, and commits that are one too low.
FindingList find_wrong_offsets(Observations observations);
// While its brokers run, a transaction counts only if its producer has disconnected.
FindingList find_open_transactions(Observations observations, bool have_brokers_ended);
FindingList find_members_that_did_not_leave(Observations observations);

// For the rules.  A finding about one offset, until the rule sets the last.
report::Finding finding_at(report::Finding::Kind kind, const Observation& observation,
                           const Partition& partition, wire::Offset offset);
// REQUIRES: it is of a batch.
const Produced& batch_of(const Observation& observation);
// What the client has got in place of an acknowledgement.
std::string error_of(const Produced& batch);
// Whether the coordinator has ended the batch's transaction.
bool is_fenced(const Produced& batch);

}  // namespace api::findings
