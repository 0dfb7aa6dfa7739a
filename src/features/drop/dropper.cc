#include "features/drop/dropper.h"

#include <algorithm>

#include "oklog/base/size_text.h"
#include "oklog/query/other_reading.h"
#include "oklog/query/terminal.h"

namespace oklog::drop {
namespace {

// Beyond this many values of `by`, a rule writes one shared gap marker per topic.
constexpr std::size_t marked_values_max = 100;
constexpr std::size_t marked_value_bytes_max = 100;

std::string marker_date(std::uint64_t ms) {
  return format_rfc3339(from_unix_ms(static_cast<std::int64_t>(ms)));
}

}  // namespace

bool sample_keeps(std::uint32_t keep_ppm, std::string_view value) {
  return xxh3_64(value) % million < keep_ppm;
}

void dropper::follow(const rules& all) {
  std::map<std::pair<std::string, std::uint64_t>, std::shared_ptr<taker>> before;
  for (const auto& t : std::exchange(takers_, {})) before[{t->name, t->when.from_ms}] = t;
  end_ms_ = 0;
  for (const auto& [name, r] : all) {
    for (const period& p : r.periods) {
      std::shared_ptr<taker> t = std::move(before[{name, p.from_ms}]);
      if (!t || t->when.what != p.what) t = std::make_shared<taker>();
      if (t->serial == 0) t->serial = ++serials_;
      t->name = name;
      t->when = p;
      if (!p.what.by.empty()) t->by.emplace(grouping_field_of(p.what));
      takers_.push_back(std::move(t));
      end_ms_ = std::max(end_ms_, p.to_ms);
    }
  }
  // Apply rate limits last, so that lines dropped by other rules do not count towards a rate.
  std::stable_partition(takers_.begin(), takers_.end(),
                        [](const auto& t) { return t->when.what.above == 0; });
}

bool dropper::concerns(const ulid& id) const {
  return id.ms() < end_ms_ || next_parts_.has({id.stream(), id.seq()});
}

std::optional<batch> dropper::apply(const batch& records, bool again) {
  std::vector<taker*> active;
  std::vector<selector*> selectors;
  for (const auto& t : takers_) {
    if (records.max().ms() < t->when.from_ms || records.min().ms() >= t->when.to_ms) continue;
    if (!t->lines) t->lines.emplace(t->when.what);
    active.push_back(t.get());
    selectors.push_back(&*t->lines);
  }
  if (active.empty() && records.continuations().empty()) return std::nullopt;
  const batch_rows in(records);
  selector::look(selectors, in);
  fates of(in.rows.size());
  for (taker* const t : active) judge(*t, in, again, of);
  const auto earlier = join_parts(in, of);
  if (std::ranges::count(of, nullptr) == std::ssize(of)) return std::nullopt;
  batch rest;
  for (std::size_t row = 0; row < of.size(); ++row) {
    if (of[row] == nullptr) {
      rest.add(in.rows[row]);
    } else {
      count(*of[row], in.rows[row]);
    }
  }
  return rest;
}

// Decides which rows to drop. A resent line (`again`) may already be stored, so it is dropped only
// if every ingester would have dropped it the first time, which is never certain for a rate limit.
void dropper::judge(taker& t, const batch_rows& in, bool again, fates& of) {
  const std::uint64_t above = t.when.what.above;
  if (above > 0 && (again || !capping_)) return;
  std::vector<std::optional<rate_meter::source>> sources(above > 0 ? in.last_row.size() : 0);
  for (const text_hit& hit : t.lines->candidates()) {
    const record_view& r = in.rows[hit.record];
    if (of[hit.record] != nullptr || !t.when.has(r.id.ms())) continue;
    if (again && r.id.ms() < book_.agreed_ms) continue;
    const auto drops = [&] { return t.lines->selects(in, hit.record) && !is_sampled(t, r); };
    if (!holds_as_previewed(t.when.what.reading, drops)) continue;
    if (above > 0) {
      std::optional<rate_meter::source>& from = sources[in.source_of[hit.record]];
      if (!from) from.emplace(t.serial, r, in.records.max().ms());
      if (rates_.admits(t.when, *from, value_of(t, r), r)) continue;
    }
    of[hit.record] = &t;
  }
}

std::string_view dropper::value_of(const taker& t, const record_view& r) {
  if (!t.by) return {};
  const auto find = [&] { return fields_.find(*t.by, origin_of(r), r.text); };
  const field_values found = may_be_inferred_service(*t.by)
                                 ? added_formats::without(find, t.when.what.service_rules())
                                 : find();
  return found.values.empty() ? std::string_view() : found.values.front();
}

// The sampling decision must be the same across all nodes, rules and versions.
bool dropper::is_sampled(const taker& t, const record_view& r) {
  if (t.when.what.keep_ppm == 0) return false;
  const std::string_view value = value_of(t, r);
  if (!value.empty()) return sample_keeps(t.when.what.keep_ppm, value);
  return xxh3_64(r.text, xxh3_64(format(r.id))) % million < t.when.what.keep_ppm;
}

// Keeps or drops the later parts of a long line along with its first part, and keeps them if that
// part is unknown. The returned pointers keep alive the `taker` objects from earlier batches.
std::vector<std::shared_ptr<dropper::taker>> dropper::join_parts(const batch_rows& in, fates& of) {
  std::vector<std::shared_ptr<taker>> earlier;
  std::vector<std::optional<std::size_t>> previous(in.last_row.size());
  for (std::size_t row = 0; row < of.size() && !in.records.continuations().empty(); ++row) {
    const auto before = std::exchange(previous[in.source_of[row]], row);
    if (!in.rows[row].continuation) continue;
    const std::pair part(in.rows[row].id.stream(), in.rows[row].id.seq());
    if (before && in.rows[*before].id.seq() + 1 == part.second) {
      of[row] = of[*before];
    } else {
      of[row] = next_parts_.has(part) ? earlier.emplace_back(next_parts_[part]).get() : nullptr;
    }
  }
  for (const std::uint32_t row : in.last_row) {
    const std::pair next(in.rows[row].id.stream(), in.rows[row].id.seq() + 1);
    if (of[row] != nullptr) {
      next_parts_[next] = of[row]->shared_from_this();
    } else if (next_parts_.has(next)) {
      next_parts_[next] = nullptr;
    }
  }
  return earlier;
}

void dropper::count(const taker& t, const record_view& r) {
  book_.add(t.name, t.when, r);
  if (t.when.what.above == 0) return;
  auto& gaps = gaps_[t.name];
  std::pair<std::string, std::string> key(r.topic, "");
  if (const std::string_view value = value_of(t, r); !value.empty()) {
    key.second = " for " + t.when.what.by + " " + excerpt(value, marked_value_bytes_max);
  }
  if (gaps.size() >= marked_values_max && !gaps.contains(key)) key.second.clear();
  gap& g = gaps[key];
  add_to(g.size, r);
  g.above = t.when.what.above;
  g.last_ms = std::max(g.last_ms, r.id.ms());
  if (g.first < r.id) return;
  g.first = r.id;
  g.labels = r.labels != nullptr ? *r.labels : nullptr;
}

std::map<std::string, std::vector<batch>> dropper::take_markers() {
  std::map<std::string, std::vector<batch>> all;
  for (const auto& [name, topics] : std::exchange(gaps_, {})) {
    for (const auto& [key, g] : topics) {
      const auto& [topic, for_value] = key;
      if (g.size.lines == 0) continue;
      std::string text = "oklog: " + std::to_string(g.size.lines) +
                         (g.size.lines == 1 ? " line is" : " lines are") +
                         " missing from here to " + marker_date(g.last_ms) + ": the rule " + name +
                         " dropped " + bytes_text(g.size.bytes) + " above " + bytes_text(g.above) +
                         "/s";
      text += for_value;
      const std::uint64_t stream = xxh3_64(topic, salt_ ^ g.first.stream()) & ulid::stream_max;
      const ulid id = ulid::make(g.first.ms(), stream, ++markers_);
      all[name].emplace_back().add({id, topic, text, false, g.labels ? &g.labels : nullptr});
    }
  }
  return all;
}

}  // namespace oklog::drop
