#include "cmd/oklog/status/agent_screen.h"

#include <set>

#include "cmd/oklog/human.h"
#include "cmd/oklog/status/status_screen.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

std::string agent_text(const ordered_json& j, const char* key) {
  return printable(text_in(j, key));
}

// The backlog is in bytes for an input named by a path, and in messages for a queue or journal.
std::string behind_text(const ordered_json& source) {
  const std::uint64_t n = count_in(source, "behind");
  return agent_text(source, "name").starts_with('/') ? bytes_text(n) : count_text(n);
}

std::string rate_text(const ordered_json& source) {
  const double rate = number_in(source, "bytes_a_second");
  return bytes_text(rate > 0 ? static_cast<std::uint64_t>(rate) : 0) + "/s";
}

std::string sessions_text(const ordered_json& status) {
  std::string out;
  const std::string output = agent_text(member_in(status, "output"), "address");
  if (!output.empty()) out = "Output:       " + output + "\n";
  for (const ordered_json& s : list_in(status, "sessions")) {
    const std::string address = agent_text(s, "address");
    const std::string error = agent_text(s, "error");
    out += out.empty() ? "Ingester:     " : "              ";
    out += address.empty() ? "not connected" : address;
    if (!address.empty()) {
      out += ", " + count_text(count_in(s, "unanswered")) + " blocks not yet acknowledged";
    }
    if (address.empty() && !error.empty()) out += ": " + error;
    out += "\n";
  }
  return out;
}

std::string spool_text(const ordered_json& s) {
  const std::string directory = agent_text(s, "directory");
  const std::uint64_t lines = count_in(s, "lines");
  std::string out = "Queued:       " + count_text(lines) + (lines == 1 ? " line, " : " lines, ") +
                    bytes_text(count_in(s, "bytes")) + " of " +
                    bytes_text(count_in(s, "bytes_max")) +
                    (directory.empty() ? " in memory" : " in " + directory);
  const std::uint64_t age = count_in(s, "oldest_seconds");
  if (age > 0) out += ", the oldest from " + age_text(static_cast<std::int64_t>(age)) + " ago";
  if (const std::uint64_t refused = count_in(s, "refused_bytes"); refused > 0) {
    out += "\nRejected:     " + bytes_text(refused) + " of " +
           bytes_text(count_in(s, "refused_bytes_max")) +
           (directory.empty() ? " in memory" : " in " + directory + "/refused");
  }
  out += "\nAcknowledged: " + count_text(count_in(s, "acknowledged")) +
         " lines since the agent started\n";
  return out;
}

std::string fleet_text(const ordered_json& fleet) {
  if (!fleet.is_object()) return "";
  std::string tags;
  for (const ordered_json& tag : list_in(fleet, "tags")) {
    if (tag.is_string()) tags += (tags.empty() ? "" : ", ") + printable(tag.get<std::string>());
  }
  const bool answers = flag_in(fleet, "answers");
  std::string out = "Fleet:        " + agent_text(fleet, "id");
  if (!tags.empty()) out += " (" + tags + ")";
  out += answers ? ", managed by " + agent_text(fleet, "node")
                 : ", using the last configuration that it received";
  for (const ordered_json& i : list_in(fleet, "inputs")) {
    const std::string version = agent_text(i, "version");
    out += "\n              " + agent_text(i, "name") + ": " + agent_text(i, "state");
    if (!version.empty()) out += ", version " + version.substr(0, version.find('.'));
  }
  return out + "\n";
}

// Returns an empty string unless the agent has recently refused an ingester of another cluster.
std::string refusal_text(const ordered_json& status) {
  const ordered_json& refused = member_in(status, "refused_cluster");
  if (!refused.is_object()) return "";
  return agent_text(refused, "text") + ", so the agent sends no lines to it. " +
         agent_text(refused, "remedy");
}

bool is_disconnected(const ordered_json& status) {
  return std::ranges::any_of(list_in(status, "sessions"), [](const ordered_json& session) {
    return agent_text(session, "address").empty();
  });
}

void add_fleet_attention(const ordered_json& fleet, std::vector<std::string>& all) {
  if (!fleet.is_object()) return;
  if (const std::string why = agent_text(fleet, "error"); !why.empty()) {
    all.push_back("the agent cannot get its configuration from any -fleet node: " + why);
  }
  for (const ordered_json& i : list_in(fleet, "inputs")) {
    const std::string refused = agent_text(i, "refused_version");
    if (refused.empty()) continue;
    all.push_back(agent_text(i, "name") + ": version " + refused.substr(0, refused.find('.')) +
                  " could not be applied on this machine: " + agent_text(i, "error"));
  }
}

}  // namespace

std::vector<std::string> agent_attention(const ordered_json& status) {
  std::vector<std::string> all;
  const ordered_json& s = member_in(status, "spool");
  if (is_disconnected(status)) {
    const std::string refusal = refusal_text(status);
    all.push_back(!refusal.empty()
                      ? refusal
                      : "no ingester is accepting lines, so the agent is queuing them. Check that "
                        "a node is running and that this machine can reach it");
  }
  const ordered_json& output = member_in(status, "output");
  if (const std::string error = agent_text(output, "error"); !error.empty()) {
    all.push_back(agent_text(output, "address") +
                  " is not accepting lines, so the agent is queuing them: " + error);
  }
  if (const auto n = count_in(output, "refused"); n > 0) {
    all.push_back(count_text(n) + " lines were permanently rejected by " +
                  agent_text(output, "address"));
  }
  if (const std::string error = agent_text(s, "error"); !error.empty()) {
    all.push_back("the agent has stopped reading because it cannot write to its spool: " + error);
  }
  if (std::string wait = agent_text(s, "warning"); !wait.empty()) all.push_back(std::move(wait));
  if (const auto n = count_in(s, "blocks_set_aside"); n > 0) {
    all.push_back(count_text(n) + (n == 1 ? " block was" : " blocks were") +
                  " rejected by the ingesters and will be retried");
  }
  if (const auto n = count_in(s, "dropped"); n > 0) {
    all.push_back(count_text(n) + " lines were dropped because the spool was full");
  }
  if (std::string why = agent_text(status, "config_warning"); !why.empty()) all.push_back(why);
  add_fleet_attention(member_in(status, "fleet"), all);
  for (const ordered_json& source : list_in(status, "inputs")) {
    const std::string error = agent_text(source, "error");
    if (!error.empty()) all.push_back(agent_text(source, "name") + ": " + error);
  }
  return all;
}

namespace {

// Returns the agent's losses and its inputs' notes, except for facts that are listed as problems.
std::vector<std::string> agent_notes(const ordered_json& status) {
  std::vector<std::string> all;
  const std::string paused = agent_text(member_in(status, "spool"), "note");
  if (!paused.empty()) all.push_back(paused);
  std::set<std::string> problems{"input_failing", "spool_unwritable", "lines_set_aside"};
  if (count_in(member_in(status, "spool"), "dropped") > 0) problems.insert("spool_full");
  if (count_in(member_in(status, "output"), "refused") > 0)
    problems.insert("agent_output_rejected");
  for (const ordered_json& e : list_in(status, "losses")) {
    if (problems.contains(text_in(e, "code"))) continue;
    constexpr std::size_t up_to_seconds = std::string_view("2006-01-02T15:04:05").size();
    all.push_back(agent_text(e, "text") + " (most recently at " +
                  agent_text(e, "last").substr(0, up_to_seconds) + "Z). " +
                  agent_text(e, "remedy"));
  }
  const std::string change = agent_text(member_in(status, "cluster_change"), "text");
  if (!change.empty()) all.push_back(change);
  const std::string refusal = refusal_text(status);
  if (!refusal.empty() && !is_disconnected(status)) all.push_back(refusal);
  for (const ordered_json& source : list_in(status, "inputs")) {
    const std::string note = agent_text(source, "note");
    if (!note.empty()) all.push_back(agent_text(source, "name") + ": " + note);
  }
  if (std::string note = agent_text(status, "old_defaults"); !note.empty()) all.push_back(note);
  return all;
}

}  // namespace

std::string agent_screen(const ordered_json& status, bool wrap) {
  const std::vector<std::string> problems = agent_attention(status);
  std::string out = problems.empty() ? "OK: The agent is running and reports no problems.\n"
                                     : "PROBLEM: The agent needs attention.\n\n";
  for (const std::string& problem : problems) out += status_sentence("! ", problem, wrap);
  out += "\n" + sessions_text(status) + spool_text(member_in(status, "spool")) +
         fleet_text(member_in(status, "fleet"));
  std::vector<std::vector<std::string>> rows{
      {"INPUT", "LINES", "READ", "RATE", "BEHIND", "HELD BACK", "DROPPED"}};
  const bool has_formats = std::ranges::any_of(
      list_in(status, "inputs"), [](const ordered_json& s) { return s.contains("format"); });
  if (has_formats) rows.back().emplace_back("FORMAT");
  for (const ordered_json& s : list_in(status, "inputs")) {
    if (!agent_text(s, "note").empty()) continue;
    rows.push_back({agent_text(s, "name"), count_text(count_in(s, "lines")),
                    bytes_text(count_in(s, "bytes")), rate_text(s), behind_text(s),
                    bytes_text(count_in(s, "held_back")), count_text(count_in(s, "dropped"))});
    const std::string format = agent_text(s, "format");
    if (has_formats) rows.back().push_back(format.empty() ? "-" : format);
  }
  if (rows.size() > 1) out += "\n" + columns(rows);
  const std::vector<std::string> notes = agent_notes(status);
  if (!notes.empty()) out += "\n";
  for (const std::string& note : notes) out += status_sentence("Note: ", note, wrap);
  return out;
}

}  // namespace oklog::cmd
