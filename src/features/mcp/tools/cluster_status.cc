// Implements the cluster_status tool on top of /-/status.
#include <algorithm>
#include <cmath>
#include <set>

#include "features/mcp/tools/responses.h"
#include "features/mcp/tools/tool.h"
#include "features/mcp/tools/untrusted_text.h"
#include "oklog/api/status_api.h"

namespace oklog::mcp {
namespace {

constexpr std::size_t warning_bytes_max = 2000;  // This leaves room for the whole remedy.

result<http::target> ask_for_status(const tool_call&) {
  return http::target{"/-/status", {{"nodes", "1"}}};
}

void append_number(std::string& row, std::string_view label, const json& of, const char* name) {
  if (!member_in(of, name).is_number()) return;
  row.append(" ").append(label).append("=");
  row.append(std::to_string(std::llround(number_in(of, name))));
}

std::string member_row(const json& member) {
  const json& status = member_in(member, "status");
  const json& store = member_in(status, "store");
  const json& ingest = member_in(status, "ingest");
  std::string row = "node " + text_in(member, "name");
  for (const char* name : {"state", "role", "api", "version"}) {
    row.append(" ").append(name).append("=").append(text_in(member, name));
  }
  append_number(row, "received_lines_per_s", ingest, "lines_a_second");
  append_number(row, "queued_bytes", ingest, "bytes");
  append_number(row, "stored_lines", store, "records");
  append_number(row, "stored_bytes", store, "bytes");
  if (const std::string oldest = text_in(store, "oldest"); !oldest.empty()) {
    row += " oldest=" + oldest;
  }
  const auto& disks = list_in(status, "disks");
  const auto is_fuller = [](const json& a, const json& b) {
    return number_in(a, "free") < number_in(b, "free");
  };
  const auto fullest = std::min_element(disks.begin(), disks.end(), is_fuller);
  if (fullest != disks.end()) append_number(row, "free_bytes", *fullest, "free");
  if (const std::string failure = text_in(member, "error"); !failure.empty()) {
    row += " error=" + quoted_value(failure);
  }
  return row;
}

// Adds each warning only once, because nodes often report the same problem. Returns their number.
std::size_t add_warning_rows(const json& status, tool_response& out) {
  if (const json& verdict = member_in(status, "verdict"); verdict.is_object()) {
    std::vector<std::string> all = texts_in(verdict, "problems");
    // The last entries may only give further codes for the problems before them.
    for (const json& code : list_in(verdict, "problem_codes")) {
      if (member_in(code, "values").contains(api::covered_by_key) && !all.empty()) all.pop_back();
    }
    for (const auto& text : all) out.add_row("warning: " + shortened(text, warning_bytes_max).text);
    return all.size();
  }
  // An older node sends no verdict.
  std::set<std::string> seen;
  const auto add_those_of = [&](const json& node) {
    for (const std::string& sentence : texts_in(node, "attention")) {
      if (!seen.insert(sentence).second) continue;
      out.add_row("warning from " + text_in(node, "node") + ": " +
                  shortened(sentence, warning_bytes_max).text);
    }
  };
  add_those_of(status);
  for (const json& member : list_in(status, "nodes")) add_those_of(member_in(member, "status"));
  return seen.size();
}

std::string loss_row(const json& entry) {
  std::string row = "loss kind=" + text_in(entry, "code");
  row += flag_in(entry, "problem") ? " problem" : flag_in(entry, "ongoing") ? " ongoing" : " ended";
  for (const char* name : {"effect", "topic", "from", "to"}) {
    if (entry.contains(name)) row.append(" ").append(name).append("=").append(text_in(entry, name));
  }
  if (count_in(entry, "lines") > 0) {
    append_number(row, flag_in(entry, "uncounted") ? "at_least_lines" : "lines", entry, "lines");
  }
  for (const std::string& node : texts_in(entry, "nodes")) row += " node=" + quoted_value(node);
  const std::string text = text_in(entry, "text") + ". " + text_in(entry, "remedy");
  return row + ": " + shortened(text, warning_bytes_max).text;
}

std::string members_summary(const json& members) {
  std::string text = "Nodes: " + std::to_string(count_in(members, "alive")) + " alive";
  for (const char* state : {"suspect", "dead", "missing"}) {
    text.append(", ").append(std::to_string(count_in(members, state))).append(" ").append(state);
  }
  return text + ".";
}

result<> tell_status(const tool_call& call, const http::held_response& response,
                     tool_response& out) {
  TRY_LET(const found_object found, read_object(response, ""));
  const json& status = found.object;
  if (const json& answers = member_in(status, "answers"); answers.is_object()) {
    TRY_LET(const coverage covered, read_coverage(answers));
    out.set_coverage(covered);
  } else {
    out.note("The node that you are connected to has no store, so the other tools do not work.");
  }
  std::string summary = "The time is " + time_text(static_cast<std::uint64_t>(unix_ms(call.now))) +
                        ". " + members_summary(member_in(status, "members"));
  if (member_in(status, "store").is_null() && member_in(status, "ingest").is_null()) {
    out.note(
        "Your access is limited to certain topics, so nodes, disks and warnings are not shown.");
  } else {
    summary += " Warnings: " + std::to_string(add_warning_rows(status, out)) + ".";
    for (const json& member : list_in(status, "nodes")) out.add_row(member_row(member));
  }
  const json& losses = list_in(member_in(status, "verdict"), "losses");
  if (!losses.empty()) summary += " Loss log entries: " + std::to_string(losses.size()) + ".";
  for (const json& entry : losses) out.add_row(loss_row(entry));
  out.set_summary(std::move(summary));
  out.suggest("List the hosts that have sent lines recently", "count_lines",
              {{"from", "15m"}, {"by", "host"}});
  return {};
}

}  // namespace

tool cluster_status_tool() {
  return {"cluster_status",
          "Show the state of the log cluster",
          "Shows the health of oklog itself (not of the systems that send logs): its nodes, disks "
          "and warnings, recently lost or rejected lines, and whether results are complete. Use it "
          "if a result is incomplete or lines seem to be missing.",
          {},
          ask_for_status,
          tell_status};
}

}  // namespace oklog::mcp
