#include "oklog/api/loss_notices.h"

#include <algorithm>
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

// Sums up the entries of each subject, and keeps their order.
std::vector<loss::entry> totals_by_subject(const std::vector<loss::entry>& entries) {
  std::vector<loss::entry> totals;
  std::map<std::tuple<std::string, std::string, std::string, bool>, std::size_t> positions;
  for (const loss::entry& e : entries) {
    if (!is_worth_a_notice(e)) continue;
    const auto [at, is_new] =
        positions.emplace(std::tuple(e.code, e.agent, e.subject, e.overflow), totals.size());
    if (is_new) {
      totals.push_back(e);
    } else {
      totals[at->second].add(e);
    }
  }
  return totals;
}

bool is_from_entry(const notice& n, const node_status& s) {
  return std::ranges::count(s.losses, n.code, &loss::entry::code) > 0;
}

notice notice_of(const loss::entry& e, bool names_nodes) {
  notice n{loss::sentence_of(e), e.code, loss::values_of(e)};
  if (!e.agent.empty()) n.values["agent"] = e.host;
  if (e.overflow) n.values["overflow"] = "1";
  if (names_nodes && e.nodes.size() == 1 && e.agent.empty()) {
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
  for (const loss::entry& e : totals) ++subjects[{e.code, e.problem}];
  std::map<std::pair<std::string, bool>, std::size_t> shown;
  for (const loss::entry& e : totals) {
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
