// Addresses of clients as Java writes them.
//
// A connection knows its peer as the system writes it ("::1"), with IPv4-mapped addresses as IPv4 and
// without a zone.  Java writes all eight groups of an IPv6 address ("0:0:0:0:0:0:0:1").
#pragma once

#include <string>

namespace cluster::security {

// As InetAddress.getHostAddress().  What is no IPv6 address stays.
std::string java_host_address(const std::string& address);

// The host of an ACL in the form that connections have.  An ACL that allows must be in Java's form or in
// the system's: other spellings have no effect in Apache Kafka, and get none here.  One that denies holds
// in any spelling.
std::string host_of_acl(const std::string& host, bool denies);

}  // namespace cluster::security
