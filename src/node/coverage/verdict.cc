#include "node/coverage/verdict.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "node/cluster/membership.h"
#include "node/coverage/declared_losses.h"
#include "node/coverage/query_floors.h"
#include "oklog/base/invariant.h"
#include "oklog/cluster/node_name.h"
#include "oklog/query/query.h"
#include "oklog/segment/store_segment.h"

namespace oklog::node {
namespace {

// Identifies the store or ingester that a gap is about.
struct gap_source {
  std::string role;
  std::string id;
  std::string address;
  std::string who;  // The subject of the gap's sentence. It is empty for this node.
};

bool ingester_answered(const response_tally& called, const ulid& id) {
  const auto at = called.ingesters().find(format(id));
  return at != called.ingesters().end() && at->second.fully();
}

class judge {
 public:
  judge(const response_tally& called, const accounting& who) : called_(called), who_(who) {}

  coverage run() {
    for (const auto& [sentence, kind] : called_.doubts()) covered_.add_missing(kind, sentence);
    covered_.add(who_.of_bucket);
    look_at_own_store();
    for (const response_tally::entries* half : {&called_.ingesters(), &called_.stores()}) {
      for (const auto& [id, e] : *half) {
        if (e.since && (!covered_.since || *covered_.since < *e.since)) covered_.since = e.since;
      }
    }
    look_at_floors();
    if (!who_.stores_alone) look_at_ingesters();
    look_at_stores();
    look_at_losses();
    // A node with two halves may lack the same twice.
    std::set<std::string> said;
    std::erase_if(covered_.missing, [&said](const auto& s) { return !said.insert(s.text).second; });
    INVARIANT(covered_.state == coverage_state::full || !covered_.missing.empty(),
              "K19: a result that is not full gives a reason");
    INVARIANT(covered_.state != coverage_state::full ||
                  covered_.unreachable_ingesters().size() == covered_.missing.size(),
              "K19: the only gaps of a full result are unreachable ingesters");
    INVARIANT(covered_.state == coverage_state::partial || called_.doubts().empty(),
              "K19: a result that is in doubt is partial");
    INVARIANT(covered_.state >= who_.of_bucket.state, "B8: a gap in the bucket affects the result");
    return std::move(covered_);
  }

 private:
  const cluster::member* member(const ulid& id) const {
    const auto is = [&id](const cluster::member& m) { return m.id == id; };
    const auto at = std::find_if(who_.members.begin(), who_.members.end(), is);
    return at == who_.members.end() ? nullptr : &*at;
  }

  // What one store has let go of for its age, or for want of room, others may never have had, or
  // count as proved (rule K12): also where that store says nothing now.
  void look_at_floors() {
    covered_.size_floor = size_floor_of(who_.roster, who_.asked);
    const auto floor_of = who_.bucket_answered ? discarded_below : off_disk_below;
    const std::uint64_t floor_ms = floor_of(who_.roster, who_.asked) * window_ms;
    if (who_.from_ms >= floor_ms) return;
    const wall_time since = from_unix_ms(static_cast<std::int64_t>(floor_ms));
    covered_.since = std::max(covered_.since.value_or(since), since);
  }

  // A store that others do not know of yet may itself not know of others (rule K14).
  void look_at_own_store() {
    const cluster::member& self = who_.members.front();
    const cluster::store_entry* own = who_.roster.store(self.id);
    const bool others =
        who_.members.size() > 1 || who_.roster.stores().size() > 1 || !who_.unmet_peers.empty();
    if (others && !who_.roster.introduced()) {
      look_at_unknown_members();
    } else if (has_store(self.data.role) && others && (own == nullptr || !own->admitted)) {
      covered_.add_missing(
          gap_kind::unknown_nodes,
          "this node's store has not been admitted to the cluster yet, so it may not know about "
          "all other stores");
    }
  }

  // Who may hold what nobody here knows of.
  void look_at_unknown_members() {
    const std::size_t before = covered_.missing.size();
    std::string peers;
    for (const std::string& p : who_.unmet_peers) peers += (peers.empty() ? "" : ", ") + p;
    if (!peers.empty()) {
      covered_.add_missing(
          gap_kind::unknown_nodes,
          "-peer " + peers +
              " has never been reached, and may hold lines that no other node knows "
              "about. Start it, check its keyring and clock, or remove it from -peer");
    }
    for (const cluster::member& m : who_.members) {
      const bool known =
          who_.roster.store(m.id) != nullptr || who_.roster.retirements().contains(m.id);
      if (known || in_service(m) || !has_store(m.data.role)) continue;
      coverage_gap gap = why_away(m.id);
      gap.kind = gap_kind::unknown_nodes;
      gap.text +=
          ", and may hold lines that no other node knows about. Start it, or if it is "
          "permanently lost, run `oklog forget -accept-loss " +
          format(m.id) + "`";
      miss_absent(name_of("store", m.id, format(m.data.api())), gap);
    }
    if (covered_.missing.size() == before) {
      covered_.add_missing(
          gap_kind::unknown_nodes,
          "this node has not discovered all other nodes yet, which takes half a minute in a new "
          "cluster");
    }
  }

  // When it was last there, as far as this node can tell; nothing where it is.
  std::optional<std::uint64_t> away_since(const ulid& id) const {
    const cluster::member* m = member(id);
    if (m == nullptr) return now_ms();
    if (in_service(*m)) return std::nullopt;
    return static_cast<std::uint64_t>(unix_ms(who_.now - (who_.boot - m->since)));
  }
  std::uint64_t now_ms() const { return static_cast<std::uint64_t>(unix_ms(who_.now)); }

  static coverage_gap absence(gap_kind kind, std::uint64_t since_ms) {
    coverage_gap gap{.kind = kind, .text = "", .down_since_ms = since_ms};
    gap.text = absence_text(gap);
    return gap;
  }

  // The text has no subject, because about_absent() puts the node's name in front of it.
  coverage_gap why_away(const ulid& id) const {
    const cluster::member* m = member(id);
    if (m == nullptr) return absence(gap_kind::node_down, 0);
    if (in_service(*m)) return {gap_kind::node_failed, "was not queried"};
    const bool dead = m->state == cluster::state::dead;
    return absence(dead ? gap_kind::node_down : gap_kind::node_left, *away_since(id));
  }

  std::string id_and_name(const ulid& id) const {
    const std::string name = who_.roster.node_name(id);
    return name.empty() ? format(id) : format(id) + " (" + name + ")";
  }

  gap_source name_of(const std::string& role, const ulid& id, const std::string& api) const {
    const cluster::member* const m = member(id);
    if (m == nullptr || api.empty()) {
      const std::string place = api.empty() ? "" : " at " + api;
      return {role, format(id), api, role + " " + id_and_name(id) + place};
    }
    return {role, format(id), format(m->data.api()), role + " " + describe_member(*m)};
  }

  // Identifies a store or ingester that was queried.
  gap_source name_of(const std::string& role, const response_tally::entries::value_type& e) const {
    const auto id = parse_ulid(e.first);
    const cluster::member* const m = id ? member(*id) : nullptr;
    return {role, e.first, m == nullptr ? "" : format(m->data.api()), e.second.who};
  }

  // What is older is too old for some store, and not promised. Where topics have rules, `since` is
  // that of the one kept shortest: lines of the others are still missed before it.
  std::uint64_t covers_from_ms() const {
    if (!covered_.since) return who_.from_ms;
    auto since_ms = static_cast<std::uint64_t>(unix_ms(*covered_.since));
    const removal_floors all = who_.roster.floors();
    const topic_floors& floors = who_.bucket_answered ? all.discarded : all.off_disk;
    if (!floors.named().empty()) {
      const std::uint64_t lowest =
          who_.asked != nullptr ? lowest_floor(floors, *who_.asked) : floors.lowest();
      since_ms = std::min(since_ms, lowest * window_ms);
    }
    return std::max(who_.from_ms, since_ms);
  }

  // --- ingesters

  void look_at_ingesters() {
    for (const auto& e : called_.ingesters()) {
      const auto parsed = parse_ulid(e.first);
      const bool known = parsed && who_.roster.ingesters().contains(*parsed);
      if (!known) miss(name_of("ingester", e), e.second.why);
    }
    for (const auto& [id, e] : who_.roster.ingesters()) look_at_ingester(e);
    for (const cluster::member& m : who_.members) {
      const bool unknown = !who_.roster.ingesters().contains(m.id);
      if (!unknown || !has_ingest(m.data.role) || !took_records(m)) continue;
      miss_absent(name_of("ingester", m.id, format(m.data.api())), why_away(m.id));
    }
  }

  // The same of its ingester: a node may be a store alone by now.
  std::optional<std::uint64_t> ingester_away_since(const ulid& id) const {
    const cluster::member* m = member(id);
    const bool gone = m != nullptr && in_service(*m) && !has_ingest(m->data.role);
    return gone ? std::optional(now_ms()) : away_since(id);
  }

  // It may be back with another directory, and so as another ingester.
  coverage_gap why_forgotten(const cluster::ingester_entry& e) const {
    coverage_gap away = absence(gap_kind::node_down, e.away_ms);
    const auto there = [&e](const cluster::member& m) {
      return in_service(m) && has_ingest(m.data.role) && format(m.data.api()) == e.api;
    };
    if (std::none_of(who_.members.begin(), who_.members.end(), there)) return away;
    away.kind = gap_kind::node_replaced;
    away.text +=
        ", and another directory is in its place (mount the original -ingest.path, or run "
        "`oklog forget -accept-loss " +
        format(e.id) + "`)";
    return away;
  }

  // Gossip is faster than rosters: who has just said so on leaving may not be in one yet. One that
  // was away before it left was given up by an operator, and had no chance to hand over.
  bool handed_over(const cluster::ingester_entry& e) const {
    const cluster::member* m = member(e.id);
    const bool in_order = m != nullptr && m->state == cluster::state::left &&
                          !m->data.kept_records && m->data.starts >= e.starts && e.away_ms == 0;
    return e.handed_over || in_order;
  }

  // Another store's roster may have a mark from after the snapshots, when the queue was shorter.
  std::uint64_t oldest_queued_ms(const cluster::ingester_entry& e) const {
    const auto mark = who_.marks.find(e.id);
    if (mark == who_.marks.end()) return oldest_of(e);
    return std::min(oldest_of(e), mark->second.ms - std::min(mark->second.ms, clock_skew_max_ms));
  }

  void look_at_ingester(const cluster::ingester_entry& e) {
    const auto called = called_.ingesters().find(format(e.id));
    const bool asked = called != called_.ingesters().end();
    if (asked && called->second.fully()) return;
    const bool forgotten = member(e.id) == nullptr && e.away_ms > 0;
    const auto since = forgotten ? std::optional(e.away_ms) : ingester_away_since(e.id);
    const bool there = !since;
    // One that was asked and left while it answered had not handed over yet what it still owed.
    if (!there && !asked && handed_over(e)) return;
    // What it may hold unconsumed: from its last word on, to when it was last there.
    const std::uint64_t oldest = oldest_queued_ms(e);
    // Its own clock may be further ahead of ours than clocks should be: its last word shows that.
    const std::uint64_t newest =
        std::max({there ? now_ms() : *since, e.low_water.ms, e.away_ms}) + clock_skew_max_ms;
    if (who_.to_ms < oldest || newest < covers_from_ms()) return note_if_unreachable(e);
    const std::string begin = oldest == 0 ? "up to " : "between " + gap_time_text(oldest) + " and ";
    coverage_gaps why = asked ? called->second.why : coverage_gaps();
    const bool is_absent = why.empty();
    const char* const lines = is_absent ? ", so lines" : ". Lines";
    if (is_absent) why.push_back(forgotten ? why_forgotten(e) : why_away(e.id));
    why.back().text +=
        lines + (" that it received " + begin) + gap_time_text(newest) + " may be missing";
    why.back().from_ms = oldest;
    why.back().to_ms = newest;
    const bool named = asked && !called->second.who.empty();
    const gap_source source =
        named ? name_of("ingester", *called) : name_of("ingester", e.id, e.api);
    is_absent ? miss_absent(source, why.back()) : miss(source, why);
  }

  // A node that is cut off looks like one that has crashed, but it keeps accepting lines with any
  // timestamp. That can last for days, so the gap leaves the result's state as it is (rule K19).
  void note_if_unreachable(const cluster::ingester_entry& e) {
    const cluster::member* const m = member(e.id);
    const bool is_running = m != nullptr && in_service(*m);
    const bool has_stopped = m != nullptr ? m->state == cluster::state::left : e.stopped;
    // A running ingester whose mark is still trusted has not acknowledged any older line (K27).
    const bool is_accounted_for = is_running && who_.marks.contains(e.id);
    const bool is_ingester = e.queue_starts == 0 && (m == nullptr || has_ingest(m->data.role));
    if (has_stopped || is_accounted_for || !is_ingester || who_.to_ms < covers_from_ms()) return;
    coverage_gap gap{.kind = gap_kind::ingester_unreachable,
                     .text = "is unreachable",
                     .down_since_ms = m != nullptr ? away_since(e.id).value_or(0) : e.away_ms};
    if (gap.down_since_ms != 0) {
      gap.text = "has been unreachable since " + gap_time_text(gap.down_since_ms);
    }
    gap.text += ". If it is still running, it may be receiving lines that this result lacks";
    covered_.missing.push_back(about_absent(name_of("ingester", e.id, e.api), std::move(gap)));
  }

  // Adds the node to a gap, and puts its name in front of the reason.
  static coverage_gap about(const gap_source& of, coverage_gap gap, const char* separator = ": ") {
    gap.node = of.id;
    gap.address = of.address;
    gap.role = of.role;
    if (of.who.empty()) return gap;
    gap.text = of.who + separator + gap.text;
    return gap;
  }
  static coverage_gap about_absent(const gap_source& source, coverage_gap gap) {
    return about(source, std::move(gap), " ");
  }

  void miss_absent(const gap_source& source, coverage_gap gap) {
    covered_.add_missing(about_absent(source, std::move(gap)));
  }

  void miss(const gap_source& of, const coverage_gaps& why) {
    for (const coverage_gap& gap : why) covered_.add_missing(about(of, gap));
  }

  // --- stores

  void look_at_stores() {
    coverage_gaps gaps;
    std::vector<ulid> missing;
    for (const cluster::store_entry* e : who_.roster.counted()) {
      const auto called = called_.stores().find(format(e->id));
      if (called == called_.stores().end()) {
        missing.push_back(e->id);
        gaps.push_back(about_absent(name_of("store", e->id, e->api), why_away(e->id)));
      } else if (!called->second.fully()) {
        missing.push_back(e->id);
        const gap_source source = name_of("store", *called);
        for (const coverage_gap& gap : called->second.why) gaps.push_back(about(source, gap));
      }
    }
    // Those that are not in the roster can be counted neither upon nor off.
    for (const auto& e : called_.stores()) {
      if (!counted(e.first)) miss(name_of("store", e), e.second.why);
    }
    for (const cluster::member& m : who_.members) {
      const bool unknown = who_.roster.store(m.id) == nullptr;
      if (!unknown || !has_store(m.data.role) || !took_records(m)) continue;
      miss_absent(name_of("store", m.id, format(m.data.api())), why_away(m.id));
    }
    // One that was retired with its site may have stored its own queue since (rule K38).
    for (const auto& [id, e] : who_.roster.stores()) {
      if (e.site.empty() || who_.roster.counts(id) || called_.stores().contains(format(id)))
        continue;
      if (ingester_answered(called_, id)) miss_absent(name_of("store", id, e.api), why_away(id));
    }
    if (missing.empty()) return;
    const bool others_have_it = complete_without(missing, called_, who_.roster);
    const coverage_state state =
        others_have_it ? coverage_state::degraded : coverage_state::partial;
    REACHED_IF(others_have_it && missing.size() >= who_.roster.proved_copies(),
               "K38: a result was complete without a whole site");
    covered_.state = std::max(covered_.state, state);
    for (coverage_gap& gap : gaps) covered_.missing.push_back(std::move(gap));
  }

  bool counted(const std::string& id) const {
    const auto parsed = parse_ulid(id);
    return parsed && who_.roster.counts(*parsed);
  }

  // --- what was given up by hand: said where it may have been the only copy of what is asked for

  struct span {
    std::uint64_t from_ms = ulid::ms_max;
    std::uint64_t to_ms = 0;
  };

  void look_at_losses() {
    std::map<ulid, span> lost;
    for (const declared_loss& loss : declared_losses(who_.roster)) {
      if (who_.to_ms < loss.from_ms || loss.to_ms < covers_from_ms()) continue;
      span& s = lost[loss.id];
      s = {std::min(s.from_ms, loss.from_ms), std::max(s.to_ms, loss.shown_to_ms())};
    }
    if (!lost.empty()) covered_.given_up.push_back(gap_of(lost));
  }

  coverage_gap gap_of(const std::map<ulid, span>& lost) const {
    span all;
    std::string names;
    for (const auto& [id, s] : lost) {
      const std::string name = who_.roster.node_name(id);
      names += (names.empty() ? "" : ", ") + (name.empty() ? format(id) : name);
      all = {std::min(all.from_ms, s.from_ms), std::max(all.to_ms, s.to_ms)};
    }
    const bool is_one = lost.size() == 1;
    std::string text =
        (is_one ? "node " + names + " was" : "nodes " + names + " were") +
        " declared lost by an operator, so lines that no other node held may be missing" +
        (all.from_ms == 0 ? " up to " : " between " + gap_time_text(all.from_ms) + " and ") +
        gap_time_text(all.to_ms);
    return {gap_kind::lost, std::move(text), all.from_ms, all.to_ms,
            is_one ? format(lost.begin()->first) : ""};
  }

  const response_tally& called_;
  const accounting& who_;
  coverage covered_;
};

}  // namespace

// A node that was cut off may have moved its queue to stores of its site, and only its store says
// so.
bool complete_without(const std::vector<ulid>& stores, const response_tally& called,
                      const cluster::roster& known) {
  const auto half_answered = [&called](const ulid& id) { return ingester_answered(called, id); };
  if (std::ranges::any_of(stores, half_answered)) return stores.size() < known.proved_copies();
  return others_hold_all(known, stores);
}

coverage verdict(const response_tally& called, const accounting& who) {
  return judge(called, who).run();
}

}  // namespace oklog::node
