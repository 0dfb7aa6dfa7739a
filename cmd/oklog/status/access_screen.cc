
#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "cmd/oklog/human.h"
#include "cmd/oklog/status/status_screen.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t visitors_shown = 20;
constexpr std::size_t member_name_shown = 10;

struct visits {
  std::uint64_t times = 0;
  duration last = duration::max();  // The time since the most recent request.
};

struct access_facts {
  std::map<std::pair<std::string, std::string>, visits> by_open_line;  // Key: (client, action).
  std::set<std::string> without_proof;
  std::set<std::string> in_clear;
  std::map<std::string, std::uint64_t> held_back;  // Delayed bytes, by sender name.
};

void add_facts(const api::access_status& s, access_facts& to) {
  for (const api::access_visit& v : s.by_open_line) {
    visits& all = to.by_open_line[{printable(v.from), printable(v.does)}];
    all.times += v.times;
    all.last = std::min(all.last, v.ago);
  }
  for (const std::string& id : s.without_proof) {
    to.without_proof.insert(printable(id).substr(0, member_name_shown));
  }
  for (const api::access_visit& v : s.tokens_in_clear) {
    to.in_clear.insert(printable(v.name) + " from " + printable(v.from));
  }
  for (const api::held_sender& h : s.held_back) to.held_back[printable(h.name)] += h.bytes;
}

// Returns a table of the clients that have no token, with the most frequent first.
std::string visitors_table(const access_facts& f) {
  std::vector<std::pair<std::pair<std::string, std::string>, visits>> all(f.by_open_line.begin(),
                                                                          f.by_open_line.end());
  std::stable_sort(all.begin(), all.end(),
                   [](const auto& a, const auto& b) { return a.second.times > b.second.times; });
  std::vector<std::vector<std::string>> rows{
      {"CLIENT WITHOUT A TOKEN", "ACTION", "REQUESTS", "LAST SEEN"}};
  for (std::size_t i = 0; i < std::min(all.size(), visitors_shown); ++i) {
    const auto& [who, v] = all[i];
    rows.push_back({who.first, who.second, count_text(v.times),
                    age_text(v.last / std::chrono::seconds(1)) + " ago"});
  }
  std::string out = columns(rows);
  if (all.size() > visitors_shown) {
    out += "and " + std::to_string(all.size() - visitors_shown) + " more\n";
  }
  return out;
}

}  // namespace

std::string access_screen(const node_statuses& nodes) {
  access_facts f;
  for (const api::node_status& n : nodes) {
    if (n.access) add_facts(*n.access, f);
  }
  std::string out;
  if (!f.by_open_line.empty()) out += visitors_table(f);
  if (!f.without_proof.empty()) {
    out += "Nodes that cannot authenticate yet: " + join_with(f.without_proof, ", ") + "\n";
  }
  if (!f.in_clear.empty()) {
    out += "Tokens sent without encryption: " + join_with(f.in_clear, ", ") + "\n";
  }
  for (const auto& [name, bytes] : f.held_back) {
    out +=
        "Sender " + name + " exceeded its rate limit, which delayed " + bytes_text(bytes) + ".\n";
  }
  return out;
}

}  // namespace oklog::cmd
