// Java's system properties (-Dname=value), which operators pass to Kafka in environment variables.
#pragma once

#include <array>
#include <string>

#include "cluster/config/sources/environment.h"
#include "cluster/config/sources/properties.h"

namespace cluster::config {

struct JavaOptionsVariable {
  const char* name;
  // The JVM reads its own variables and honours quotes.  Kafka's scripts only split at white space.
  bool has_quotes;
};

// In the order in which the JVM sees them: a later one wins.
inline constexpr std::array kJavaOptionsVariables = {
    JavaOptionsVariable{"JAVA_TOOL_OPTIONS", true},
    JavaOptionsVariable{"JDK_JAVA_OPTIONS", true},
    JavaOptionsVariable{"KAFKA_HEAP_OPTS", false},
    JavaOptionsVariable{"KAFKA_JVM_PERFORMANCE_OPTS", false},
    JavaOptionsVariable{"KAFKA_GC_LOG_OPTS", false},
    JavaOptionsVariable{"KAFKA_JMX_OPTS", false},
    JavaOptionsVariable{"KAFKA_LOG4J_OPTS", false},
    JavaOptionsVariable{"KAFKA_OPTS", false},
    JavaOptionsVariable{"EXTRA_ARGS", false},
    JavaOptionsVariable{"_JAVA_OPTIONS", true},
};

// Each -Dname=value of those variables; -Dname alone has an empty value.
Properties java_system_properties(const Environment& environment);

// The path that java.security.auth.login.config names; empty if it is not set.
std::string jaas_file_path(const Properties& system_properties);

}  // namespace cluster::config
