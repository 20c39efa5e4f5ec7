#include "cmd/broker/console/own_names.h"

#include <algorithm>
#include <cctype>

#include <fmt/core.h>

#include "wire/base/text.h"

namespace console {
namespace {

// Of special use (RFC 6761, RFC 6762, RFC 8375), or never given to anybody.
constexpr std::string_view kPrivateEnds[] = {".local", ".localhost", ".internal", ".home.arpa",
                                             ".test",  ".lan",       ".svc"};

// localhost:9644, [::1]:9644
std::string_view without_port(std::string_view host) {
  if (host.starts_with('[')) return host.substr(0, std::min(host.find(']') + 1, host.size()));
  return host.substr(0, host.find(':'));
}

// Of an address, or of one word: no public name is.
bool is_address_or_word(std::string_view host) {
  if (host.starts_with('[') || host.find('.') == std::string_view::npos) return true;
  return std::all_of(host.begin(), host.end(), [](char c) {
    return c == '.' || std::isdigit(static_cast<unsigned char>(c)) != 0;
  });
}

}  // namespace

bool OwnNames::has(std::string_view host) const {
  return is_address_or_word(host) || names_.contains(host) || names_.contains("*") ||
         std::any_of(std::begin(kPrivateEnds), std::end(kPrivateEnds),
                     [&](std::string_view end) { return host.ends_with(end); });
}

std::string OwnNames::refusal(const http::ServerRequest& request) const {
  const std::string host = wire::to_lower(request.host);
  const std::string_view name = without_port(host);
  if (!has(name)) {
    return fmt::format(
        "{} is none of this broker's names; if it is one, add it to odradek.http.hosts", name);
  }
  // No page can set Sec-Fetch-Site.  Unlike Host, a proxy passes it on as it is.
  if (request.origin.empty() || request.fetch_site == "same-origin") return {};
  const std::string origin = wire::to_lower(request.origin);
  const size_t scheme_end = origin.find("://");
  const bool is_own =
      scheme_end != std::string::npos && std::string_view(origin).substr(scheme_end + 3) == host;
  return is_own ? std::string()
                : "web pages of other sites may not read this. A proxy must pass Host on with its "
                  "port";
}

}  // namespace console
