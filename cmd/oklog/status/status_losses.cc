#include "cmd/oklog/status/status_losses.h"

#include <algorithm>

#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "oklog/api/call.h"
#include "oklog/api/loss_notices.h"
#include "oklog/base/text.h"
#include "oklog/loss/kinds.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t loss_list_columns = 80;
constexpr duration dismissal_wait = std::chrono::seconds(30);
constexpr const char* lacks_loss_log = " runs an older version, which has no loss log";

std::string loss_field(const std::string& head, const std::string& text) {
  return text.empty() ? "" : wrapped(printable(text), head, loss_list_columns);
}

std::string affected_text(const loss::entry& e) {
  const std::string lines = loss::values_of(e)["lines"];
  // Every node may hold the same condition, which does not make it several events.
  if (e.times <= 1 || e.held) return e.lines > 0 ? lines : "";
  const std::string times = with_commas(e.times);
  if (e.lines > 0 && !e.uncounted) return lines + " in " + times + " events";
  const std::string amount = e.lines > 0 ? lines : "an unknown number of lines";
  const loss::kind* const k = loss::find_kind(e.code);
  if (k != nullptr && k->effect == loss::effect::rejected) {
    return amount + " in " + times + " rejected connections or requests";
  }
  // A stall is reported again whenever it is checked, so that number would mean nothing.
  if (k != nullptr && k->effect == loss::effect::stalled) return e.lines > 0 ? lines : "";
  return amount + " (this happened " + times + " times)";
}

std::string time_range_text(const loss::entry& e) {
  const std::string start = e.from == wall_time{} ? "up" : format_whole_seconds(e.from);
  return start + " to " + format_whole_seconds(e.to);
}

std::string loss_text(const loss::entry& e) {
  const std::string nodes = join_with(e.nodes, ", ");
  const std::string lasted = age_text(e.lasted / std::chrono::seconds(1));
  std::string state = e.ongoing ? "ongoing for " + lasted : "ended";
  // After a single event, it is not yet known whether more will follow.
  if (e.ongoing && !e.held && e.lasted < std::chrono::seconds(1)) state = "recent";
  // The entry of a lost node comes from a healthy one.
  const char* const nodes_head = e.code == "node_lines_lost" ? "  Reporter: " : "  Node:     ";
  const std::string id(loss::subject_id_of(e));
  return printable(e.code) + (e.problem ? " (PROBLEM, " : " (") + state + ")\n" +
         loss_field("  Time:     ", time_range_text(e)) +
         loss_field("  Affected: ", affected_text(e)) + loss_field("  Subject:  ", e.subject) +
         loss_field("  ID:       ", id == e.subject ? "" : id) +
         loss_field("  Topic:    ", e.topic) + loss_field("  Agent:    ", e.host) +
         loss_field(nodes_head, nodes) + loss_field("  Details:  ", loss::sentence_of(e)) +
         loss_field("  Remedy:   ", loss::remedy_of(e));
}

std::string damage_sentence(const loss::entry& e) {
  std::string owner;
  if (!e.host.empty()) {
    owner = " of the agent " + e.host;
  } else if (!e.nodes.empty()) {
    owner = " on " + join_with(e.nodes, ", ");
  }
  return "The loss log" + owner + " was damaged, so entries from before " +
         format_whole_seconds(e.last) + " may be missing";
}

// Each sentence in `missing` explains why the list may be incomplete.
int print_losses(const std::vector<loss::entry>& all, std::vector<std::string> missing,
                 bool as_json) {
  for (const loss::entry& e : all) {
    if (!loss::is_sign_of_damage(e)) continue;
    std::string sentence = damage_sentence(e);
    if (std::ranges::count(missing, sentence) == 0) missing.push_back(std::move(sentence));
  }
  ordered_json j{{"losses", ordered_json::array()}, {"missing", missing}};
  std::string out =
      all.empty() ? "No lost, skipped, rejected, altered or stalled lines are listed.\n" : "";
  for (const loss::entry& e : all) {
    j["losses"].push_back(api::loss_json(e));
    out.append(out.empty() ? "" : "\n").append(loss_text(e));
  }
  if (!missing.empty()) out += "\nThis list may be incomplete:\n";
  for (const std::string& sentence : missing) out += loss_field("! ", sentence);
  (void)write_out(as_json ? json_text(j, 2) + "\n" : out);
  return missing.empty() ? exit_done : exit_partial;
}

}  // namespace

int list_losses(const cluster_status& s, bool as_json) {
  const api::status_verdict v = verdict_from(s, statuses_of(s));
  std::vector<std::string> missing;
  for (std::size_t i = 0; i < v.nodes.size(); ++i) {
    const std::string node = "Node " + v.nodes[i].label;
    if (i >= s.answers.size()) {
      const std::string& condition = v.nodes[i].condition;
      if (condition.empty()) continue;
      const bool is_running = condition == "unreachable";
      missing.push_back(node + (is_running ? " is unreachable" : " is not running"));
    } else if (const member_answer& a = s.answers[i]; !a.said) {
      missing.push_back(std::string(node).append(" could not be queried: ").append(a.failure));
    } else if (!a.said->contains("losses")) {
      missing.push_back(node + lacks_loss_log);
    }
  }
  return print_losses(v.losses, missing, as_json);
}

int list_agent_losses(const ordered_json& status, bool as_json) {
  std::vector<std::string> missing;
  if (!status.contains("losses")) missing.push_back(std::string("The agent") + lacks_loss_log);
  return print_losses(api::read_status(status).losses, missing, as_json);
}

env::awaitable<int> dismiss_losses(env::environment env, std::string base, std::string kind,
                                   std::string subject, bool as_json) {
  const std::string url =
      base + "/-/losses/dismiss?" + http::format_query({{"kind", kind}, {"subject", subject}});
  const api::call_terms terms{.other_4xx = errc::invalid,
                              .unknown_route = errc::unavailable,
                              .feature = "-dismiss",
                              .unanswered = about_usual_node};
  const http::client client(env, api::peer_timeouts(dismissal_wait));
  const auto body = co_await api::call(client, api::post_request(url), terms);
  if (!body) {
    const bool refused = body.error().code == errc::invalid;
    co_return say("status", body.error().what, refused ? exit_failed : exit_error);
  }
  const json counts = parse_json(*body);
  std::string out;
  const auto add = [&](const char* key, std::string_view sentence) {
    const std::uint64_t n = count_in(counts, key);
    if (n > 0) out += fill_in(sentence, {{"n", with_commas(n)}});
  };
  add("dismissed", "Dismissed {n} {n|entry|entries}.\n");
  add("ongoing",
      "{n} {n|is|are} ongoing, and will return as {n|a note|notes} on the next event.\n");
  add("held", "{n} {n|entry stays|entries stay} listed until you fix the cause.\n");
  (void)write_out(as_json ? *body : out);
  co_return exit_done;
}

}  // namespace oklog::cmd
