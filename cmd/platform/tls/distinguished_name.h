// The name in a certificate, as Java's X500Principal writes it (RFC 2253): "CN=client,OU=ops,O=org,C=DE".
#pragma once

#include <string>

#include <openssl/x509.h>

namespace tls {

std::string distinguished_name(const X509_NAME& name);

}  // namespace tls
