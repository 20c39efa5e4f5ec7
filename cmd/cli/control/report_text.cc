#include "cmd/cli/control/report_text.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cmd/broker/testing/intercept/report/report_json.h"
#include "cmd/broker/testing/intercept/report/verdict.h"
#include "cmd/cli/terminal/output.h"
#include "wire/base/ci_commands.h"
#include "wire/base/text.h"
#include "wire/base/utf8.h"

namespace cli {
namespace {

// Of the clients with the same software and verdict, so many are listed one by one.
constexpr size_t kSimilarClientsShownMax = 15;

using ReportRows = std::vector<std::vector<std::string>>;

// The blocks that a report consists of.  Each ends with an empty line.
class ReportStyle {
 public:
  virtual ~ReportStyle() = default;
  virtual std::string heading(size_t level, const std::string& text) const = 0;
  // The first row is the header.
  virtual std::string table(const ReportRows& rows) const = 0;
  // Makes a client's text safe to use in any block.
  virtual std::string quote(std::string_view text) const = 0;
};

class TextReportStyle final : public ReportStyle {
 public:
  std::string heading(size_t level, const std::string& text) const override {
    return (level == 1 ? "== " : "-- ") + text + "\n\n";
  }

  std::string table(const ReportRows& rows) const override {
    Table aligned(rows.front());
    for (size_t i = 1; i < rows.size(); ++i) aligned.add(rows[i]);
    return aligned.text() + "\n";
  }

  std::string quote(std::string_view text) const override { return wire::escape_controls(text); }
};

class MarkdownReportStyle final : public ReportStyle {
 public:
  std::string heading(size_t level, const std::string& text) const override {
    return std::string(level + 1, '#') + " " + text + "\n\n";
  }

  std::string table(const ReportRows& rows) const override {
    const auto line = [](const auto& cells) { return "| " + wire::join(cells, " | ") + " |\n"; };
    std::string text =
        line(rows.front()) + line(std::vector<std::string>(rows.front().size(), "---"));
    for (size_t i = 1; i < rows.size(); ++i) text += line(rows[i]);
    return text + "\n";
  }

  // Only a code span also prevents automatic links and mentions.  A backtick or a bar would end it.
  std::string quote(std::string_view text) const override {
    std::string span = "`";
    for (const char c : wire::escape_controls(text)) {
      const bool is_markup = c == '`' || c == '|' || c == '<';
      span += is_markup ? fmt::format("\\u{:04x}", int{c}) : std::string(1, c);
    }
    return span + "`";
  }
};

struct ReportedClient {
  api::report::ClientKey key;
  api::report::Client counts;
  api::report::ClientVerdict judged;
};

// The worst verdict first.  Random ids that no pattern has caught end up in one entry.
std::vector<ReportedClient> clients_to_show(const api::report::Report& report) {
  std::map<std::pair<int, api::report::ClientKey>, std::vector<ReportedClient>> groups;
  for (const auto& [key, counts] : report.clients()) {
    const auto judged = judge_client(counts, report.release_of(key));
    const api::report::ClientKey without_id{key.software_name, key.software_version, "",
                                            key.other_release};
    groups[{-static_cast<int>(judged.verdict), without_id}].push_back({key, counts, judged});
  }
  std::vector<ReportedClient> shown;
  for (auto& [group, similar] : groups) {
    if (similar.size() > kSimilarClientsShownMax + 1) {
      std::stable_sort(similar.begin(), similar.end(), [](const auto& a, const auto& b) {
        return a.counts.request_count() > b.counts.request_count();
      });
      api::report::ClientKey key = similar.front().key;
      key.id_pattern =
          fmt::format("({} more, listed in JSON)", similar.size() - kSimilarClientsShownMax);
      api::report::Report rest;
      for (; similar.size() > kSimilarClientsShownMax; similar.pop_back())
        rest.merge(key, similar.back().counts);
      similar.push_back(
          {key, rest.client(key), judge_client(rest.client(key), report.release_of(key))});
    }
    shown.insert(shown.end(), similar.begin(), similar.end());
  }
  return shown;
}

class ReportRenderer {
 public:
  explicit ReportRenderer(const ReportStyle& style) : style_(style) {}

  std::string render(const api::report::Report& report) const {
    const api::report::ReportVerdict judged = judge_report(report);
    const std::vector<ReportedClient> clients = clients_to_show(report);
    std::string title = "Client report";
    if (report.release != nullptr) title += ", " + api::report::describe_emulation(report.release);
    std::string text = style_.heading(1, title) + judged.summary + "\n\n";
    text += overview(report, clients) + bullets(judged.notes) + findings(report);
    for (const ReportedClient& client : clients) {
      const bool has_software = !client.key.software_name.empty();
      std::string heading = name(client) + (has_software ? ", " + software(client) : "");
      if (client.key.other_release)
        heading += ", on brokers " + api::report::describe_emulation(*client.key.other_release);
      text += style_.heading(2, heading);
      text += reasons(client) + requests(client.counts) + errors(client.counts);
    }
    return text;
  }

 private:
  std::string overview(const api::report::Report& report,
                       const std::vector<ReportedClient>& clients) const {
    ReportRows rows{{"CLIENT", "SOFTWARE", "REQUESTS", "ERRORS", "KAFKA 4"}};
    const bool has_several_releases = std::ranges::any_of(
        clients, [](const ReportedClient& client) { return client.key.other_release.has_value(); });
    if (has_several_releases) rows.front().emplace_back("BROKERS");
    for (const ReportedClient& client : clients) {
      rows.push_back({name(client), software(client), std::to_string(client.counts.request_count()),
                      std::to_string(client.counts.error_count()),
                      std::string(verdict_name(client.judged.verdict))});
      if (has_several_releases)
        rows.back().push_back(api::report::describe_emulation(report.release_of(client.key)));
    }
    return table(rows);
  }

  std::string findings(const api::report::Report& report) const {
    if (!report.findings || report.findings->all.empty()) return "";
    const auto quote = [this](std::string_view name) { return style_.quote(name); };
    std::vector<std::string> lines;
    for (const api::report::Finding& finding : report.findings->all) {
      lines.push_back(fmt::format("{}: {} {}", finding.is_certain_loss ? "certain loss" : "hint",
                                  finding.description(quote), finding.remedy()));
    }
    return style_.heading(2, "Findings") + bullets(lines);
  }

  std::string reasons(const ReportedClient& client) const {
    std::vector<std::string> lines;
    for (const api::report::Reason& reason : client.judged.reasons)
      lines.push_back(fmt::format("{}: {}", verdict_name(reason.verdict), reason.text));
    if (client.counts.ids.all().size() == 1) return bullets(lines);
    lines.push_back("Client ids: " + ids(client.counts.ids));
    if (!client.counts.legacy_ids.all().empty())
      lines.push_back("Old versions came from: " + ids(client.counts.legacy_ids));
    return bullets(lines);
  }

  std::string requests(const api::report::Client& client) const {
    ReportRows rows{{"API", "VERSION", "REQUESTS"}};
    for (const auto& [kind, count] : client.requests) {
      rows.push_back({std::string(wire::api_name(kind.api)), fmt::format("v{}", kind.version),
                      std::to_string(count)});
    }
    return table(rows);
  }

  std::string errors(const api::report::Client& client) const {
    ReportRows rows{{"API", "COUNT", "ERROR"}};
    for (const auto& [kind, count] : client.errors) {
      rows.push_back({std::string(kind.api ? wire::api_name(*kind.api) : "-"),
                      std::to_string(count),
                      style_.quote(kind.name + (kind.detail.empty() ? "" : ": " + kind.detail))});
    }
    return table(rows);
  }

  std::string name(const ReportedClient& client) const {
    const auto& known = client.counts.ids.all();
    return id(known.size() == 1 ? *known.begin() : client.key.id_pattern);
  }

  std::string software(const ReportedClient& client) const {
    if (client.key.software_name.empty()) return "-";
    return style_.quote(client.key.software_name + " " + client.key.software_version);
  }

  std::string id(const std::string& text) const {
    return text.empty() ? "(no client id)" : style_.quote(text);
  }

  std::string ids(const api::report::IdSample& sample) const {
    std::string text;
    for (const std::string& each : sample.all()) text += (text.empty() ? "" : ", ") + id(each);
    return sample.all().size() < api::report::IdSample::kSizeMax ? text : text + ", ...";
  }

  std::string table(const ReportRows& rows) const {
    return rows.size() > 1 ? style_.table(rows) : "";
  }

  static std::string bullets(const std::vector<std::string>& lines) {
    return lines.empty() ? "" : "- " + wire::join(lines, "\n- ") + "\n\n";
  }

  const ReportStyle& style_;
};

std::string render_in_format(const api::report::Report& report, std::string_view format) {
  if (format == "json") return wire::escape_controls(report_json(report)) + "\n";
  if (format == "markdown") return ReportRenderer(MarkdownReportStyle()).render(report);
  return ReportRenderer(TextReportStyle()).render(report);
}

}  // namespace

std::string render_report(const api::report::Report& report, std::string_view format) {
  return wire::escape_ci_commands(render_in_format(report, format));
}

}  // namespace cli
