#include "oklog/store/context.h"

#include <algorithm>
#include <map>

#include "store/scan/neighbours.h"
#include "store/scan/printed_matches.h"

namespace oklog {
namespace {

constexpr std::size_t steps_max = 512;  // of one advance(): a few milliseconds
constexpr std::size_t waiting_bytes_max = 1024 * 1024;
constexpr std::size_t asks_max = 200;         // of one round
constexpr std::size_t group_ask_max = 2048;   // records behind a group's last
constexpr std::size_t streams_kept = 65'536;  // whose last shown record is remembered
// At most this many matches are written before the search has returned them, which needs 12 MiB.
// One group may use only a fraction of the free entries, so that later groups have some too.
constexpr std::size_t printed_early_max = std::size_t{512} * 1024;
constexpr std::size_t group_share_divisor = 16;

}  // namespace

struct context_writer::state {
  query q;
  std::unique_ptr<neighbour_finder> own;  // where it is not somebody else's
  neighbour_finder& near;
  record_writer writer;
  std::function<void(const record_view&)> tap;                  // usually null
  std::map<std::pair<std::string, std::uint64_t>, ulid> shown;  // the last of each neighbourhood
  std::uint64_t matches = 0;
  printed_matches printed_early;

  // The group that is being written.
  neighbourhood where;
  bool open = false;
  std::size_t group_matches = 0;  // of it, so far
  std::size_t group_matches_max = 0;
  // If the group was interrupted because it had too many matches, this is the ID of its next match.
  std::optional<ulid> resume_at;
  std::uint32_t after_left = 0;
  ulid last;
  std::vector<record_place> ahead;  // behind `last`, not shown yet

  bool any = false;  // something was written

  state(query query_, std::vector<block_ref> blocks, std::size_t blocks_max)
      : q(std::move(query_)),
        own(std::make_unique<neighbours>(q, std::move(blocks), 1, blocks_max)),
        near(*own),
        writer(q) {}
  state(query query_, neighbour_finder& finder) : q(std::move(query_)), near(finder), writer(q) {}

  neighbourhood home_of(const record_view& r) const {
    if (q.context.all_streams) return {};
    return {std::string(r.topic),
            context_source(r.id.stream(), origin_of(r).labels, q.context.by_labels)};
  }
  const ulid* last_shown(const neighbourhood& n) const {
    const auto at = shown.find({n.topic, n.stream});
    return at == shown.end() ? nullptr : &at->second;
  }
  bool is_behind_output(const record_view& r) const {
    const ulid* const seen = last_shown(home_of(r));
    return seen != nullptr && r.id <= *seen;
  }
  // Returns the record on that side of `id`, for the request that begins at `origin`. Blocks
  // outside of the context's range were not searched, so the neighbours of such records are
  // unknown.
  std::optional<record_place> neighbour(const ulid& id, context_side side, const ulid& origin) {
    const auto place =
        side == context_side::after ? near.next(where, id) : near.previous(where, id);
    if (near.waits()) near.give_up_if_stopped(where, origin, side);
    const auto [least, most] = context_range(q);
    return place && least <= place->id && place->id <= most ? place : std::nullopt;
  }
  void note_shown(const ulid& id) {
    last = id;
    shown[{where.topic, where.stream}] = id;
  }
  void write_match(std::string& out, const record_view& r) {
    writer.append(out, r);
    if (tap) tap(r);
  }
  // The finder may have a record since before it was erased, or from a node that did not know.
  bool is_erased(const record_view& r) const { return q.erased && q.erased->has(r); }
  void write_context(std::string& out, const record_view& r) {
    if (is_erased(r)) return;
    writer.append_context(out, r);
    if (tap) tap(r);
  }
  void show_ahead(std::string& out) {
    for (const record_place& place : ahead) {
      if (const auto r = near.view(where, place)) write_context(out, *r);
    }
    ahead.clear();
  }
  // Streams that ended long ago are forgotten.
  void forget(const ulid& now) {
    if (shown.size() <= streams_kept) return;
    const auto reach = static_cast<std::uint64_t>(context_reach.count());
    std::erase_if(shown, [&](const auto& s) { return s.second.ms() + 2 * reach < now.ms(); });
  }
  bool is_match(const record_view& r) const {
    return matches < q.limit && q.from <= r.id && r.id <= q.to && q.wants_topic(r.topic) &&
           q.match->matches(r.text) && (q.where.empty() || q.where.decide(r) == wanted::yes) &&
           !is_erased(r);
  }
};

std::pair<ulid, ulid> context_range(const query& q) {
  if (!q.context.wanted()) return {q.from, q.to};
  const auto reach = static_cast<std::uint64_t>(context_reach.count());
  const std::uint64_t from = q.from.ms();
  return {ulid::lowest(from > reach ? from - reach : 0),
          ulid::highest(std::min(q.to.ms() + reach, ulid::ms_max))};
}

context_writer::context_writer(query q, std::vector<block_ref> blocks, std::size_t blocks_max)
    : state_(std::make_unique<state>(std::move(q), std::move(blocks), blocks_max)) {}
context_writer::context_writer(query q, neighbour_finder& near)
    : state_(std::make_unique<state>(std::move(q), near)) {}
context_writer::~context_writer() = default;

void context_writer::set_tap(std::function<void(const record_view&)> tap) {
  state_->tap = std::move(tap);
}

void context_writer::add(const record_view& m) {
  waiting_.emplace_back(m);
  waiting_bytes_ += sizeof(match) + m.text.size();
}

void context_writer::hide(erased_ptr list) {
  state_->q.erased = std::move(list);
}

// Where as many waited as may, there are more to be taken, also where nothing was written: all of
// them may have been shown already, as neighbours.
template <class Matches>
bool context_writer::take_more(Matches& matches, std::string& out) {
  if (waiting_bytes_ < waiting_bytes_max) {
    matches.take_records([&](const record_view& r) {
      add(r);
      return waiting_bytes_ < waiting_bytes_max;
    });
  }
  const bool full = waiting_bytes_ >= waiting_bytes_max;
  const bool more = advance(out);
  return more || (full && !waits());
}

bool context_writer::take_from(scan& matches, std::string& out) {
  return take_more(matches, out);
}

bool context_writer::take_from(answer_merge& matches, std::string& out) {
  return take_more(matches, out);
}

bool context_writer::waits() const {
  return state_->near.waits();
}

std::size_t context_writer::least_records() const {
  return state_->q.context.before * 2 + state_->q.context.after + 1;
}

std::vector<neighbour_ask> context_writer::asks(std::size_t records) const {
  const state& s = *state_;
  std::vector<neighbour_ask> asks;
  const std::uint32_t behind = s.q.context.after + s.q.context.before + 1;
  std::size_t left = records;
  if (s.open) {
    // What is ahead is asked for again, since the finder forgets. Matches that stand close together
    // go on doing so: the longer the group, the more is asked for at once.
    const auto ahead = static_cast<std::uint32_t>(s.ahead.size());
    const std::size_t more =
        records <= least_records() ? 0 : std::min({behind * s.group_matches, left, group_ask_max});
    asks.push_back(
        {s.where, s.last, 0, ahead + std::max(behind, static_cast<std::uint32_t>(more))});
    left -= std::min<std::size_t>(left, asks.back().after);
  }
  for (const match& m : waiting_) {
    if (s.is_behind_output(m.view())) continue;
    const std::size_t wanted = s.q.context.before + behind;
    if (!asks.empty() && (wanted > left || asks.size() >= asks_max)) break;
    asks.push_back({s.home_of(m.view()), m.id, s.q.context.before, behind});
    left -= std::min(left, wanted);
  }
  return asks;
}

std::vector<std::string> context_writer::take_failures() {
  return state_->near.take_failures();
}

bool context_writer::advance(std::string& out) {
  state& s = *state_;
  for (std::size_t steps = 0; steps < steps_max && out.size() < scan_output_bytes_target; ++steps) {
    if (s.open) {
      if (!go_on(out)) return false;
      continue;
    }
    if (waiting_.empty()) return false;
    const match& m = waiting_.front();
    const bool wanted =
        !s.printed_early.contains(m.view()) && s.matches < s.q.limit && !s.is_erased(m.view());
    if (wanted && s.is_behind_output(m.view())) {
      write_alone(m, out);
    } else if (wanted && !begin_group(m, out)) {
      return false;
    }
    waiting_bytes_ -= sizeof(match) + m.text.size();
    waiting_.pop_front();
  }
  return true;
}

// The lines around this match have been written without it. It has the same ID as one of them, or
// the finder did not have it.
void context_writer::write_alone(const match& m, std::string& out) {
  state& s = *state_;
  s.writer.append_gap(out);
  s.write_match(out, m.view());
  ++s.matches;
  s.resume_at.reset();
}

bool context_writer::begin_group(const match& m, std::string& out) {
  state& s = *state_;
  s.forget(m.id);
  const neighbourhood home = s.home_of(m.view());
  const bool resumes = s.resume_at == m.id && s.where == home;
  if (!resumes) s.resume_at.reset();
  s.where = home;
  const ulid* const seen = s.last_shown(s.where);
  std::vector<record_place> before;
  ulid from = m.id;
  while (!resumes && before.size() < s.q.context.before) {
    const auto place = s.neighbour(from, context_side::before, m.id);
    if (!place && s.near.waits()) return false;
    if (!place || (seen != nullptr && place->id <= *seen)) break;
    before.push_back(*place);
    from = place->id;
  }
  if (s.any && !resumes) s.writer.append_gap(out);
  for (auto place = before.rbegin(); place != before.rend(); ++place) {
    if (const auto r = s.near.view(s.where, *place)) s.write_context(out, *r);
  }
  s.write_match(out, m.view());
  ++s.matches;
  s.any = true;
  s.note_shown(m.id);
  s.after_left = s.q.context.after;
  s.group_matches = 1;
  s.group_matches_max = 1 + (printed_early_max - s.printed_early.size()) / group_share_divisor;
  s.resume_at.reset();
  s.open = true;
  return true;
}

// Looks at one more record behind the group's last. Those that are not shown yet may still come
// before a match: then it belongs to the group.
bool context_writer::go_on(std::string& out) {
  state& s = *state_;
  if (s.after_left == 0 && s.matches >= s.q.limit) {
    s.open = false;
    return true;
  }
  const auto place =
      s.neighbour(s.ahead.empty() ? s.last : s.ahead.back().id, context_side::after, s.last);
  if (!place && s.near.waits()) return false;
  s.open = false;
  const auto r = place ? s.near.view(s.where, *place) : std::nullopt;
  if (r && s.is_match(*r)) {
    const match m(*r);
    if (!s.ahead.empty()) s.note_shown(s.ahead.back().id);
    s.show_ahead(out);
    if (s.group_matches == s.group_matches_max) {
      s.resume_at = m.id;
      return true;
    }
    s.write_match(out, m.view());
    s.printed_early.add(m.view());
    ++s.matches;
    ++s.group_matches;
    s.after_left = s.q.context.after;
  } else if (r && s.after_left > 0) {
    --s.after_left;
    s.write_context(out, *r);
  } else if (r && s.ahead.size() < s.q.context.before) {
    s.ahead.push_back(*place);
    s.open = true;
    return true;
  } else {
    s.ahead.clear();
    return true;
  }
  s.note_shown(place->id);
  s.open = true;
  return true;
}

}  // namespace oklog
