#include "oklog/api/loss_notices.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <tuple>

#include "oklog/loss/kinds.h"

namespace oklog::api {
namespace {

constexpr std::size_t subjects_per_kind_max = 3;

// A short stall is normal, for example while a node restarts.
bool is_worth_a_notice(const loss::entry& e) {
  const loss::kind* const k = loss::find_kind(e.code);
  return k != nullptr && (e.problem || k->effect != loss::effect::stalled || !k->problem_after);
}

// Sums up the entries of each host and subject, and all overflow entries of each kind. The result
// has every host's first subject before any host's second, and otherwise keeps the order.
std::vector<loss::entry> totals_by_subject(const std::vector<loss::entry>& entries) {
  std::multimap<std::size_t, loss::entry> by_turn;
  std::map<std::tuple<std::string, std::string, std::string, bool>, loss::entry*> known;
  std::map<std::pair<std::string, std::string>, std::size_t> turns;
  for (const loss::entry& e : entries) {
    if (!is_worth_a_notice(e)) continue;
    loss::entry*& total = known[{e.code, e.overflow ? "" : e.host, e.subject, e.overflow}];
    if (total != nullptr) {
      total->add(e);
    } else {
      const std::size_t turn = e.overflow ? SIZE_MAX : turns[{e.code, e.host}]++;
      total = &by_turn.emplace(turn, e)->second;
    }
  }
  std::vector<loss::entry> totals;
  for (auto& [turn, total] : by_turn) totals.push_back(std::move(total));
  return totals;
}

bool is_from_entry(const notice& n, const node_status& s) {
  return std::ranges::count(s.losses, n.code, &loss::entry::code) > 0;
}

notice notice_of(const loss::entry& e, bool names_nodes) {
  notice n{loss::sentence_of(e), e.code, loss::values_of(e)};
  if (!e.host.empty()) n.values["agent"] = e.host;
  if (e.overflow) n.values["overflow"] = "1";
  // The reporter's name could be mistaken for that of the lost node.
  if (names_nodes && e.code != "node_lines_lost" && e.nodes.size() == 1 && e.agent.empty() &&
      e.host.empty()) {
    n.values["reporter"] = e.nodes[0];
    n.text.insert(0, e.nodes[0] + ": ");
  }
  if (!e.held)
    n.text += (e.times > 1 ? " (most recently at " : " (at ") + format_whole_seconds(e.last) + ")";
  if (const std::string remedy = loss::remedy_of(e); !remedy.empty()) n.text += ". " + remedy;
  return n;
}

}  // namespace

void add_loss_notices(const std::vector<loss::entry>& entries, std::vector<notice>& attention,
                      std::vector<notice>& notes, bool names_nodes) {
  const std::vector<loss::entry> totals = totals_by_subject(entries);
  std::map<std::pair<std::string, bool>, std::size_t> subjects;
  for (const loss::entry& e : totals) subjects[{e.code, e.problem}] += e.overflow ? 0 : 1;
  std::map<std::pair<std::string, bool>, std::size_t> shown;
  for (const loss::entry& e : totals) {
    if (e.overflow) {
      (e.problem ? attention : notes).push_back(notice_of(e, names_nodes));
      continue;
    }
    const std::size_t place = ++shown[{e.code, e.problem}];
    if (place > subjects_per_kind_max) continue;
    notice& n = (e.problem ? attention : notes).emplace_back(notice_of(e, names_nodes));
    const std::size_t more = subjects[{e.code, e.problem}] - place;
    if (place < subjects_per_kind_max || more == 0) continue;
    n.values["more"] = std::to_string(more);
    n.text += fill_in(". `oklog status -losses` lists {more} more of this kind", n.values);
  }
}

void remove_loss_notices(node_status& s) {
  const auto is_rebuilt = [&s](const notice& n) {
    return loss::find_kind(n.code) != nullptr && is_from_entry(n, s);
  };
  std::erase_if(s.attention, is_rebuilt);
  std::erase_if(s.notes, is_rebuilt);
}

void remove_losses(node_status& s) {
  std::erase_if(s.attention, [&s](const notice& n) {
    const bool is_older =
        n.code == "topic_forbidden" || n.code == "too_many_topics" || n.code == "port_crowded";
    return !is_older && is_from_entry(n, s);
  });
  std::erase_if(s.notes, [&s](const notice& n) { return is_from_entry(n, s); });
  s.losses.clear();
}

ordered_json loss_json(const loss::entry& e) {
  ordered_json j = loss::to_json(e);
  if (const loss::kind* const k = loss::find_kind(e.code)) j["effect"] = name(k->effect);
  j["text"] = loss::sentence_of(e);
  j["remedy"] = loss::remedy_of(e);
  return j;
}

}  // namespace oklog::api
