// Tools ask for all groups, configs or transactions of a broker in one request.  The handler makes such a response
// in steps: the first ones at once, which completes a usual request, and the others as background work.
//
// Other requests run between two steps, so a step keeps no pointer to a group, a partition or a log.
#pragma once

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "cluster/backlog.h"
#include "cmd/broker/api/services.h"
#include "wire/base/callback.h"
#include "wire/base/reply.h"

namespace api {

using Micros = cluster::Backlog::Micros;

// Estimates: of a lookup in the coordinators' database, and of a group's member with its assignment.
inline constexpr Micros kStoreLookupMicros = 10;
inline constexpr Micros kMemberMicros = 2;

// Returns an estimate of its time, or nothing if it was the last.
using DescriptionStep = wire::Callback<std::optional<Micros>()>;

// Drops the step, and with it the reply, if too many requests are waiting.
void describe_in_steps(const Services& services, DescriptionStep step);

// A step for each of `asked`: `describe(item, response)` adds to the response, and estimates its time.
template <typename Item, typename Response, typename Describe>
void describe_each(const Services& services, std::vector<Item> asked, wire::Reply<Response> reply,
                   Describe describe) {
  if (asked.empty()) return reply(Response());
  describe_in_steps(
      services,
      [asked = std::move(asked), reply = std::move(reply), describe = std::move(describe),
       response = Response(), next = size_t{0}]() mutable -> std::optional<Micros> {
        const Micros cost = describe(asked[next], response);
        if (++next < asked.size()) return cost;
        reply(std::move(response));
        return std::nullopt;
      });
}

}  // namespace api
