// The handlers of the console's routes, which console_api.cc lists.  They run on worker threads.
#pragma once

#include "cmd/broker/http/console/api/history.h"
#include "cmd/broker/http/console/json.h"
#include "cmd/broker/http/console/route.h"

namespace console {

using Handler = http::ServerResponse(Call& call, History& history);

Handler get_session, get_connect, get_clients;            // clients.cc
Handler get_topics, get_topic, post_topic, remove_topic;  // topics.cc
Handler change_topic_config;                              // topics.cc
Handler get_records, get_record, remove_records;          // records.cc
Handler post_record;                                      // produce.cc
Handler get_groups, get_group, post_reset, remove_group;  // groups.cc
Handler remove_group_member;                              // groups.cc
Handler get_group_wait;                                   // group_wait.cc
Handler get_summary;                                      // summary.cc
Handler get_transactions, post_abort;                     // transactions.cc
Handler get_subjects, get_subject;                        // schemas.cc
Handler get_cluster;                                      // cluster.cc

}  // namespace console
