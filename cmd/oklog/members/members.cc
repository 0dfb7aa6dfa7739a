// oklog members: who is in the cluster, as one node sees it. Exit codes: 0 all alive; 1 some member
// is suspect or dead, or has left records behind; 2 error.
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <map>

#include "cmd/oklog/ask_cluster.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/painter.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/status/disk_usage.h"
#include "cmd/oklog/verbs.h"
#include "oklog/api/call.h"
#include "oklog/base/json.h"
#include "oklog/env/real.h"
#include "oklog/env/task_group.h"
#include "oklog/http/client.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t members_bytes_max = 64 * 1024 * 1024;

struct members_options {
  std::string store = "localhost:7650";
  std::string color = "auto";
  bool json = false;
  bool all = false;
  credentials who;
};

constexpr std::uint64_t shown_after_leaving_s = 600;

// A node waits four seconds for the status of another node that does not respond.
constexpr duration disk_usage_wait = std::chrono::seconds(5);

using disk_usage_by_id = std::map<std::string, int>;  // The values are percentages.
using member_row = std::vector<std::string>;

// Cells show "-" for what the node does not say.
std::string text_cell(const json& j, const char* key) {
  return member_in(j, key).is_string() ? printable(text_in(j, key)) : "-";
}

std::string number_cell(const json& j, const char* key) {
  return member_in(j, key).is_number_unsigned() ? std::to_string(count_in(j, key)) : "-";
}

std::string age_of(const json& j) {
  const json& age = member_in(j, "age_s");
  return age.is_number_integer() ? age_text(age.get<std::int64_t>()) : "-";
}

std::string round_trip_of(const json& j) {
  const json& ms = member_in(j, "round_trip_ms");
  if (!ms.is_number()) return "-";
  char text[32];
  std::snprintf(text, sizeof text, "%.1fms", ms.get<double>());
  return text;
}

// Gossip carries only a rough figure, which is used for nodes whose status is unavailable.
std::string free_of(const json& j, const disk_usage_by_id& usage) {
  const auto used = usage.find(text_in(j, "name"));
  if (used != usage.end()) return std::to_string(100 - used->second) + "%";
  if (!member_in(j, "free").is_number_unsigned()) return "-";
  return std::to_string(count_in(j, "free") * 100 / 16) + "%";  // from sixteenths
}

member_row row_of(const json& m, const disk_usage_by_id& usage) {
  const bool self = flag_in(m, "self");
  return {text_cell(m, "name") + (self ? " *" : ""),
          text_cell(m, "state"),
          text_cell(m, "role"),
          text_cell(m, "api"),
          text_cell(m, "address"),
          self ? "-" : round_trip_of(m),
          number_cell(m, "health_score"),
          age_of(m),
          free_of(m, usage),
          number_cell(m, "incarnation"),
          text_cell(m, "version"),
          text_cell(m, "node_name")};
}

const char* color_of(const std::string& state) {
  if (state == "alive" || state == "up") return "\x1b[32m";
  if (state == "suspect") return "\x1b[33m";
  return state == "dead" || state == "down" ? "\x1b[31m" : "\x1b[2m";
}

std::string table_of(const std::vector<member_row>& rows, bool color) {
  std::vector<std::size_t> widths(rows.front().size());
  for (const member_row& r : rows) {
    for (std::size_t i = 0; i < r.size(); ++i) widths[i] = std::max(widths[i], r[i].size());
  }
  std::string out;
  for (const member_row& r : rows) {
    for (std::size_t i = 0; i < r.size(); ++i) {
      std::string cell = r[i];
      if (i + 1 < r.size()) cell.resize(widths[i] + 2, ' ');
      const bool colored = color && i == 1 && &r != &rows.front();
      out += colored ? color_of(r[i]) + cell + "\x1b[0m" : cell;
    }
    out += '\n';
  }
  return out;
}

// Puts the name first, drops the incarnation, and uses the same states as `oklog status`. Output to
// a pipe keeps the original columns, because scripts may depend on them.
void arrange_for_terminal(member_row& row) {
  constexpr std::ptrdiff_t incarnation = 9;
  constexpr std::ptrdiff_t name = 11;
  std::swap(row[0], row[name]);
  std::swap(row[incarnation], row[name]);
  row.erase(row.begin() + name);
  if (row[incarnation].ends_with(" *")) {
    row[incarnation].resize(row[incarnation].size() - 2);
    row[0] += " *";
  }
  if (row[1] == "alive") row[1] = "up";
  if (row[1] == "dead") row[1] = "down";
}

std::string cluster_of(const json& j) {
  const auto at = j.find("cluster");
  if (at == j.end() || !at->is_object()) return "-";
  const std::string name = text_cell(*at, "name");
  return text_cell(*at, "id") + (name == "-" ? "" : " (" + name + ")");
}

// Nodes of other clusters, which older versions take for members.
void print_refused(const json& state) {
  for (const json& r : list_in(state, "refused")) {
    if (!r.is_object()) continue;
    std::fprintf(stderr,
                 "oklog members: node %s at %s was refused %s ago because it belongs to cluster "
                 "%s, while this node belongs to %s. Correct the -peer name or address that "
                 "connects them\n",
                 text_cell(r, "name").c_str(), text_cell(r, "address").c_str(), age_of(r).c_str(),
                 cluster_of(r).c_str(), cluster_of(state).c_str());
  }
}

int print_members(const members_options& o, const std::string& body,
                  const disk_usage_by_id& usage) {
  const auto state = parse_json(body);
  const json& members = member_in(state, "members");
  if (!members.is_array()) {
    return say("members", "the response is not a list of nodes. Check the -store address",
               exit_error);
  }
  bool all_well = true;
  std::vector<member_row> rows{{"ID", "STATE", "ROLE", "API", "GOSSIP", "RTT", "SCORE", "SINCE",
                                "FREE", "INCARNATION", "VERSION", "NAME"}};
  const auto has_site = [](const json& m) { return m.contains("site"); };
  const bool sites = std::any_of(members.begin(), members.end(), has_site);
  if (sites) rows.front().emplace_back("SITE");
  for (const json& m : members) {
    if (!m.is_object()) continue;
    const bool in_order = text_cell(m, "state") == "left" && !flag_in(m, "kept_records");
    if (!o.all && in_order && count_in(m, "age_s") > shown_after_leaving_s) continue;
    rows.push_back(row_of(m, usage));
    if (sites) rows.back().push_back(text_cell(m, "site"));
    all_well = all_well && (rows.back()[1] == "alive" || in_order);
  }
  if (o.json) {
    (void)write_out(body);
  } else {
    const auto choice = parse_color(o.color).value_or(color_choice::automatic);
    const bool terminal = isatty(STDOUT_FILENO) == 1;
    if (terminal) std::ranges::for_each(rows, arrange_for_terminal);
    (void)write_out(table_of(rows, wants_color(choice, terminal)));
    print_refused(state);
  }
  return all_well ? exit_done : exit_failed;
}

env::awaitable<disk_usage_by_id> ask_disk_usage(env::environment env, std::string url) {
  auto request = get_json(env, url + "/-/status?nodes=1");
  const auto response =
      co_await env::with_timeout(env.loop, disk_usage_wait, "the status", std::move(request));
  disk_usage_by_id usage;
  if (!response) co_return usage;
  const auto add = [&usage](const ordered_json& body) {
    const api::node_status status = api::read_status(json(body));
    if (const auto* disk = fullest_disk_of(status)) usage[status.node] = percent_used(*disk);
  };
  for (const ordered_json& node : list_in(response->json, "nodes")) add(member_in(node, "status"));
  add(response->json);
  co_return usage;
}

env::awaitable<int> ask(env::environment env, const members_options& o, std::string url) {
  http::client_options limits;
  limits.body_gap = std::chrono::seconds(10);
  http::client client(env, limits);
  const std::string target = url + "/-/cluster";
  const api::call_terms terms{.bytes_max = members_bytes_max, .unanswered = about_usual_node};
  const auto body = co_await api::call(client, api::get_request(target), terms);
  if (!body) co_return say("members", body.error().what, exit_error);
  disk_usage_by_id usage;
  if (!o.json) usage = co_await ask_disk_usage(env, url);
  co_return print_members(o, *body, usage);
}

}  // namespace

int run_members(const std::vector<std::string>& args) {
  members_options o;
  flags f(
      "members",
      "Lists the nodes of the cluster, as seen by the node that is marked with '*'. RTT is the\n"
      "round-trip time to a node. SCORE is the node's estimate of its own health, where 0 is\n"
      "healthy. SINCE shows how long the node has been in its current state. You can pass a\n"
      "node's NAME, its ID or the start of its ID to `oklog drain` and `oklog forget`.\n"
      "The exit code is 1 if a node is missing.",
      "[flags] [remove NAME]");
  f.add("store", o.store, "address of the node to query");
  declare(f, o.who);
  f.add_json(o.json, "print the JSON of /-/cluster unchanged");
  f.add("all", o.all, "include nodes that left normally more than 10 minutes ago");
  f.add("color", o.color, "auto, always, never");
  if (const std::size_t at = f.first_word(args); at < args.size() && args[at] == "remove") {
    std::vector<std::string> rest = args;
    rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(at));
    return run_forget(rest);
  }
  if (auto code = f.parse(args)) return *code;
  if (!parse_color(o.color)) return f.wrong("color", "use auto, always or never");
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), o.who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  return world.run(ask(self.env(), o, *base), [](int) { std::_Exit(exit_failed); });
}

}  // namespace oklog::cmd
