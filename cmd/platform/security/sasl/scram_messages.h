// The messages of SCRAM (RFC 5802) as Apache Kafka reads and writes them: without channel binding.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace security {

// n,a=AUTHZID,n=USER,r=NONCE,tokenauth=true
struct ScramClientFirst {
  std::string bare;  // without its first two parts, for the signatures
  std::string as_whom;
  std::string user;
  std::string nonce;
  bool is_token = false;  // user and password are those of a delegation token
};
std::optional<ScramClientFirst> parse_scram_client_first(std::string_view message);

// r=NONCE,s=SALT,i=ITERATIONS
struct ScramServerFirst {
  std::string nonce;
  std::string salt;
  int32_t iterations = 0;
};
std::string to_text(const ScramServerFirst& message);
std::optional<ScramServerFirst> parse_scram_server_first(std::string_view message);

// c=BINDING,r=NONCE,p=PROOF
struct ScramClientFinal {
  std::string without_proof;
  std::string nonce;
  std::string proof;
};
std::optional<ScramClientFinal> parse_scram_client_final(std::string_view message);

// A user's name as it stands in a message.
std::string escape_scram_name(std::string_view name);
std::optional<std::string> unescape_scram_name(std::string_view name);

std::string new_scram_nonce();
// What both sides sign.
std::string scram_auth_message(std::string_view client_first_bare, std::string_view server_first,
                               std::string_view client_final_without_proof);

}  // namespace security
