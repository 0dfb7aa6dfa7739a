#include "features/standing/alert_state.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "oklog/base/hash.h"
#include "oklog/base/json_fields.h"

namespace oklog::standing {
namespace {

constexpr std::size_t listed_matches_max = 32;

// Encodes a time range as [begin, end], and a set of ranges as a list of such pairs.
struct time_range_codec {
  static ordered_json write(const time_range_ms& span) { return {span.begin, span.end}; }
  static bool read(const json& from, time_range_ms& to) {
    return from.is_array() && from.size() >= 2 && plain_value::read(from[0], to.begin) &&
           plain_value::read(from[1], to.end);
  }
  static ordered_json write(const time_range_set& set) {
    ordered_json list = ordered_json::array();
    for (const time_range_ms& span : set.all()) list.push_back(write(span));
    return list;
  }
  static bool read(const json& from, time_range_set& to) {
    for (const json& one : from) {
      time_range_ms span;
      if (!read(one, span)) return false;
      to.add(span);
    }
    return true;
  }
};

// The keys are in alphabetical order, to match the output of released versions.
constexpr json_struct alert_record_json([](auto& f, auto& r) {
  f.optional("amount", r.amount);
  f("count", r.count);
  f.optional("fields", r.fields);
  f("fired", r.fired);
  f.optional("held", r.held, time_range_codec());
  f.optional("line_ids", r.line_ids);
  f.optional("lines", r.lines);
  f.optional("missing", r.missing);
  f.optional("notified", r.notified);
  f.optional("muted", r.ended_muted);
  f.optional("judged_to", r.judged_to);
  f.optional("quotes", r.quotes);
  f.optional("reason", r.reason);
  f("resolved", r.resolved);
  f("since", r.since);
  f.optional("told", r.told);
  f("turn", r.turn);
});
constexpr json_struct seen_shape_json([](auto& f, auto& s) {
  f.optional("text", s.text);
  f.optional("line", s.line);
  f("last", s.last);
  f.optional("new_at", s.new_at);
  f.optional("found", s.found);
});
constexpr json_struct shape_memory_json([](auto& f, auto& m) {
  f("learns_to", m.learns_to);
  f("first_line", m.first_line);
  f("read_to", m.read_to);
  f("reported", m.reported);
  f.optional("seen", m.seen, seen_shape_json);
});
constexpr json_struct late_total_json([](auto& f, auto& t) {
  f("arrived", t.arrived_ms);
  f("lines", t.lines);
  f("age", t.age_ms);
  f("from", t.oldest_ms);
  f("to", t.newest_ms);
});
constexpr json_struct announcement_json([](auto& f, auto& a) {
  f("about", a.about);
  f("since", a.since);
  f("target", a.target);
  f.optional("stage", a.stage);
});
constexpr json_struct saved_progress_json([](auto& f, auto& p) {
  f("started", p.started_ms);
  f("complete", p.complete_ms);
  f.optional("listed_after", p.listed_after_ms);
  f.optional("matches", p.matches);
});
constexpr json_struct missed_period_json([](auto& f, auto& m) {
  f("found", m.found_ms);
  f("from", m.from_ms);
  f("to", m.to_ms);
});
constexpr json_struct alert_state_json([](auto& f, auto& s) {
  f.optional("alerts", s.alerts, alert_record_json);
  f.optional("announced", s.announced, announcement_json);
  f.optional("late", s.late, late_total_json);
  f.optional("missed", s.missed, missed_period_json);
  f.optional("progress", s.progress, saved_progress_json);
  f.optional("recent", s.recent);
  f.optional("seen", s.seen, time_range_codec());
  f.optional("shape_messages", s.shape_messages, alert_record_json);
  f.optional("shapes", s.shapes, shape_memory_json);
});

}  // namespace

std::size_t alert_samples::drop_erased(const erased_records& list) {
  std::vector<ulid>& ids = line_ids;
  const std::size_t before = lines.size();
  if (list.empty()) return 0;
  if (ids.size() != lines.size()) {
    lines.clear();
    ids.clear();
    fields.clear();
  }
  for (std::size_t i = ids.size(); i-- > 0;) {
    if (ids[i] != ulid() && !list.meets(ids[i], ids[i])) continue;
    if (i + 1 == ids.size()) fields.clear();
    lines.erase(lines.begin() + static_cast<std::ptrdiff_t>(i));
    ids.erase(ids.begin() + static_cast<std::ptrdiff_t>(i));
  }
  std::erase_if(quotes, [&ids](const auto& quote) {
    return std::ranges::none_of(ids, [&](const ulid& id) { return format(id) == quote.first; });
  });
  return before - lines.size();
}

void alert_record::merge(const alert_record& other) {
  const auto details = [](auto& r) {
    return std::tie(r.count, r.lines, r.missing, r.line_ids, r.amount, r.fields, r.reason,
                    r.quotes);
  };
  if (turn == other.turn) {
    // Both nodes have the same value of `turn`. The earlier start time wins, and for the other
    // fields any deterministic choice is acceptable.
    since = std::min(since, other.since);
    fired = std::max(fired, other.fired);
    resolved = std::max(resolved, other.resolved);
    ended_muted = ended_muted || other.ended_muted;
    if (details(*this) < details(other)) details(*this) = details(other);
    for (const auto& [target, at] : other.notified) {
      notified[target] = std::max(notified[target], at);
    }
  } else if (turn < other.turn) {
    std::tie(turn, fired, since, resolved, notified) =
        std::tie(other.turn, other.fired, other.since, other.resolved, other.notified);
    details(*this) = details(other);
    ended_muted = other.ended_muted;
  }
  for (const auto& [target, last] : other.told) {
    std::uint64_t& known = told[target];
    known = std::max(known, last);
  }
  held.add(other.held);
  judged_to = std::max(judged_to, other.judged_to);
  if (judged_to > 0) held.forget_before(judged_to);
}

std::string target_key(const std::string& address) {
  return std::to_string(xxh3_64(address));
}

void saved_progress::add_match(const ulid& id) {
  const auto at = std::ranges::lower_bound(matches, id);
  if (std::cmp_less_equal(id.ms(), listed_after_ms) || (at != matches.end() && *at == id)) return;
  matches.insert(at, id);
  if (matches.size() <= listed_matches_max) return;
  forget_matches_to(static_cast<std::int64_t>(matches.front().ms()));
}

void saved_progress::forget_matches_to(std::int64_t ms) {
  listed_after_ms = std::max(listed_after_ms, ms);
  std::erase_if(matches,
                [this](const ulid& id) { return std::cmp_less_equal(id.ms(), listed_after_ms); });
}

void saved_progress::merge(const saved_progress& other) {
  if (other.started_ms == 0) return;
  // A job that started without the saved state has not read the lines from before its start.
  const std::int64_t first_end = std::min(complete_ms, other.complete_ms);
  const bool has_gap = started_ms != 0 && first_end < std::max(started_ms, other.started_ms);
  started_ms = started_ms == 0 ? other.started_ms : std::min(started_ms, other.started_ms);
  complete_ms = has_gap ? first_end : std::max(complete_ms, other.complete_ms);
  forget_matches_to(other.listed_after_ms);
  for (const ulid& id : other.matches) add_match(id);
}

void alert_state::merge(const alert_state& other) {
  for (const auto& [about, record] : other.alerts) {
    const auto [at, fresh] = alerts.emplace(about, record);
    if (!fresh) at->second.merge(record);
  }
  for (const auto& [value, when] : other.seen) {
    const auto [at, fresh] = seen.emplace(value, when);
    if (fresh) continue;
    at->second.begin = std::min(at->second.begin, when.begin);
    at->second.end = std::max(at->second.end, when.end);
  }
  for (const auto& [about, message] : other.shape_messages) shape_messages[about].merge(message);
  for (const auto& [basis, memory] : other.shapes) {
    shapes[basis].merge(memory);
    shapes[basis].trim();
  }
  for (const auto& [value, ids] : other.recent) {
    std::vector<ulid> both;
    std::ranges::set_union(recent[value], ids, std::back_inserter(both));
    recent[value] = std::move(both);
  }
  late.merge(other.late);
  for (const auto& [key, one] : other.announced) {
    std::uint64_t& stage = announced.emplace(key, one).first->second.stage;
    stage = std::max(stage, one.stage);
  }
  progress.merge(other.progress);
  missed.merge(other.missed);
}

bool alert_state::drop_erased(const erased_records& list) {
  std::size_t dropped = 0;
  for (auto* records : {&alerts, &shape_messages}) {
    for (auto& [about, r] : *records) dropped += r.drop_erased(list);
  }
  for (auto& [basis, memory] : shapes) dropped += memory.drop_erased(list) ? 1 : 0;
  return dropped > 0;
}

std::string alert_state::encode() const {
  return json_text(alert_state_json.write(*this));
}

result<alert_state> alert_state::decode(std::string_view piece) {
  alert_state state;
  if (alert_state_json.read(parse_json(piece), state)) return state;
  return fail(errc::corruption, "the saved state of an alert cannot be read");
}

}  // namespace oklog::standing
