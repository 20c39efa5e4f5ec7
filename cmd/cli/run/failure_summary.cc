#include "cmd/cli/run/failure_summary.h"

#include <chrono>
#include <string_view>
#include <utility>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cmd/client/errors.h"
#include "cmd/platform/http/client.h"
#include "cmd/platform/os/text_file.h"
#include "wire/base/base64.h"
#include "wire/base/text.h"
#include "wire/json/json_text.h"

namespace cli {
namespace {

// The broker gives up after 2 s, and responds with what it has.
constexpr std::chrono::milliseconds kSummaryWait = std::chrono::seconds(3);

wire::Result<std::string> fetch_summary(std::string_view port, const RunFacts& brokers,
                                        std::chrono::milliseconds limit) {
  const auto url = http::parse_url(fmt::format("{}/api/v1/summary", port));
  if (!url) return client::wrong("it is no URL");
  http::Request request{.url = *url};
  if (!brokers.user.empty()) {
    request.headers.emplace_back(
        "Authorization", "Basic " + wire::encode_base64(brokers.user + ":" + brokers.password));
  }
  http::ClientOptions options{.timeout_ms = limit.count()};
  if (url->has_tls) {
    tls::TlsSettings settings;
    if (!brokers.ca.empty()) {
      settings.trust_store.type = "PEM";
      settings.trust_store.location = brokers.ca;
    }
    auto context = tls::TlsContext::for_client(settings, os::read_bytes);
    if (!context.ok()) return context.error();
    options.tls = *std::move(context);
  }
  const auto response = http::send(request, options);
  if (!response.ok()) return response.error();
  const auto body = wire::parse_json(response->body);
  const char* const member = response->status == 200 ? "text" : "message";
  if (!body.contains(member) || !body[member].is_string())
    return client::wrong(fmt::format("it responds with status {}", response->status));
  if (response->status != 200) return client::wrong(body[member].get<std::string>());
  return body.contains("empty") && body["empty"] == true ? "" : body[member].get<std::string>();
}

}  // namespace

std::string failure_summary(const RunFacts& brokers) {
  using Clock = std::chrono::steady_clock;
  const auto deadline = Clock::now() + kSummaryWait;
  std::string why_not;
  // Any broker tells of the whole cluster, and the command may have killed some.
  for (const std::string_view port : wire::split_words(brokers.http_urls, ",")) {
    const auto left = std::chrono::floor<std::chrono::milliseconds>(deadline - Clock::now());
    if (left.count() <= 0) break;
    const auto text = fetch_summary(port, brokers, left);
    if (text.ok())
      return text->empty() ? "" : "odradek run: topics, groups and transactions:\n" + *text;
    why_not = fmt::format("odradek run: no summary of topics and groups from {}: {}\n", port,
                          text.error().detail);
  }
  return why_not;
}

}  // namespace cli
