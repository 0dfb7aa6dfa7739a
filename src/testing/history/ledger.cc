#include "testing/history/ledger.h"

#include <algorithm>
#include <cstdio>

#include "oklog/base/text.h"

namespace oklog::history {
namespace {

std::string shown(std::string_view text) {
  return "\"" + std::string(text.substr(0, 60)) + "\"";
}

// Returns true if a line that was stored weeks in the future has been given an earlier timestamp.
// An agent must do this if the block was never acknowledged and the ingester's clock has since been
// corrected, because every ingester then refuses the original (rule K5).
bool corrects_future_timestamp(const ulid& stored, const ulid& replacement) {
  constexpr std::uint64_t three_weeks_ms = 21ULL * 24 * 3'600'000;
  return stored.ms() > replacement.ms() + three_weeks_ms;
}

}  // namespace

std::uint64_t ledger::add(std::uint64_t batch, const std::string& topic, std::string_view words) {
  return add(batch, topic, "", " " + std::string(words));
}

std::uint64_t ledger::add(std::uint64_t batch, const std::string& topic, std::string_view before,
                          std::string_view after) {
  char number[line_digits + 1];
  std::snprintf(number, sizeof number, "%07zu", lines_.size() % 10'000'000);
  sent_line line;
  line.text = std::string(before) + number + std::string(after);
  line.topic = topic;
  line.batch = batch;
  lines_.push_back(std::move(line));
  return lines_.size() - 1;
}

void ledger::sent(std::uint64_t number, std::size_t ingester, std::int64_t not_before_ms) {
  sent_line& l = lines_[number];
  l.not_before_ms = l.times_sent == 0 ? not_before_ms : std::min(l.not_before_ms, not_before_ms);
  l.ingester = ingester;
  ++l.times_sent;
  ++times_sent_;
}

void ledger::kept(std::uint64_t number, promise how, duration now, bool heard) {
  sent_line& l = lines_[number];
  if (l.kept == promise::none) ++kept_lines_;
  l.kept = how;
  l.kept_since = now;
  l.heard_since = heard ? now : duration::max();
  if (!heard) unheard_.insert(l.ingester);
}

void ledger::kept_by_stranger(std::uint64_t number) {
  sent_line& l = lines_[number];
  l.with_stranger = true;
  l.heard_since = duration::max();
  unheard_.insert(l.ingester);
}

// Of what is lost with its disk nobody hears any more.
void ledger::heard(std::size_t ingester, duration now) {
  for (sent_line& l : lines_) {
    const bool news = l.ingester == ingester && !l.lost && l.heard_since == duration::max();
    if (news) l.heard_since = now;
  }
  unheard_.erase(ingester);
}

result<> ledger::seen(std::uint64_t number, const ulid& id) {
  sent_line& l = lines_[number];
  for (sent_line::record& r : l.records) {
    if (r.id != id) continue;
    r.is_only_announced = false;
    return {};
  }
  const auto has_ended = [&](const auto& r) {
    return has_expired(l, std::min(r.id, id)) || corrects_future_timestamp(r.id, id);
  };
  if (l.ingester == by_agent && has_expired && l.records.size() == l.times_sent &&
      std::ranges::all_of(l.records, has_ended)) {
    ++l.times_sent;
  }
  if (l.records.size() == l.times_sent) {
    return fail(errc::corruption, shown(l.text) + " was sent " + std::to_string(l.times_sent) +
                                      " times and has one record more: " + format(id));
  }
  l.records.push_back({id, std::nullopt});
  numbers_[id] = number;
  return {};
}

result<> ledger::announced(std::uint64_t number, const ulid& id) {
  TRY(seen(number, id));
  record_of(id).is_only_announced = true;
  return {};
}

result<> ledger::committed(std::uint64_t number, const ulid& id, duration now) {
  TRY(seen(number, id));
  for (sent_line::record& r : lines_[number].records) {
    if (r.id == id && !r.committed) r.committed = now;
  }
  return {};
}

void ledger::release(std::uint64_t number) {
  if (!lines_[number].released) ++released_;
  lines_[number].released = true;
}

void ledger::release_lost(const std::set<std::uint64_t>& lines) {
  for (const std::uint64_t n : lines) {
    if (lines_[n].released) continue;
    lines_[n].given_up = true;
    release(n);
  }
}

void ledger::release_lost() {
  std::set<std::uint64_t> lost;
  for (std::uint64_t n = 0; n < lines_.size(); ++n) {
    if (lines_[n].lost) lost.insert(n);
  }
  release_lost(lost);
}

void ledger::give_up(const ulid& id) {
  const std::uint64_t number = numbers_.at(id);
  const bool was_owed = !lines_[number].released || lines_[number].given_up;
  drop(id);
  lines_[number].given_up = was_owed;
}

void ledger::drop(const ulid& id) {
  const std::uint64_t number = numbers_.at(id);
  drop_unseen(number);
  for (sent_line::record& r : lines_[number].records) {
    if (r.id == id) r.committed.reset();
  }
}

void ledger::drop_unseen(std::uint64_t number) {
  lines_[number].released = true;
  lines_[number].given_up = false;
}

sent_line::record& ledger::record_of(const ulid& id) {
  return *std::ranges::find(lines_[numbers_.at(id)].records, id, &sent_line::record::id);
}

void ledger::erase(const ulid& id, const ulid& erasure, duration now) {
  sent_line::record& r = record_of(id);
  r.listed = true;
  r.erased.try_emplace(erasure, now);
}

bool ledger::may_be_erased(const sent_line& line, const ulid& id) const {
  const auto listed = [&id](const sent_line::record& r) { return r.id == id && r.listed; };
  const auto takes = [&](const open_question& q) { return q.takes(line, id); };
  return std::ranges::any_of(line.records, listed) || std::ranges::any_of(questions_, takes);
}

bool ledger::may_be_erased(const sent_line& line) const {
  const auto known = [&](const sent_line::record& r) { return may_be_erased(line, r.id); };
  const auto unseen = [&line](const open_question& q) {
    return line.not_before_ms <= static_cast<std::int64_t>(q.to.ms()) && q.wants(line);
  };
  return std::ranges::any_of(line.records, known) ||
         (line.records.size() < line.times_sent && std::ranges::any_of(questions_, unseen));
}

bool ledger::may_be_erased(const ulid& id) const {
  const sent_line* line = line_of(id);
  return line != nullptr && may_be_erased(*line, id);
}

bool ledger::is_erased(const ulid& id) const {
  const sent_line* line = line_of(id);
  const auto erased = [&id](const sent_line::record& r) { return r.id == id && !r.erased.empty(); };
  return line != nullptr && std::ranges::any_of(line->records, erased);
}

void ledger::allow_drops(std::function<bool(const sent_line&)> selects, duration now) {
  drop_rules_.emplace_back(std::move(selects), now);
}

bool ledger::may_be_dropped(std::uint64_t number) const {
  const sent_line& l = lines_[number];
  const bool has_arrived = l.records.size() == l.times_sent && l.repeats == 0 &&
                           std::ranges::none_of(l.records, &sent_line::record::is_only_announced);
  if (number >= droppable_ || has_arrived) return false;
  return std::ranges::any_of(drop_rules_, [&l](const auto& rule) {
    return (l.kept == promise::none || l.kept_since >= rule.second) && rule.first(l);
  });
}

std::uint64_t ledger::dropped_lines() const {
  std::uint64_t count = 0;
  for (std::uint64_t n = 0; n < lines_.size(); ++n) {
    const sent_line& l = lines_[n];
    if (l.kept == promise::on_disk && !l.lost && l.records.empty() && may_be_dropped(n)) ++count;
  }
  return count;
}

const sent_line* ledger::line_of(const ulid& id) const {
  const auto at = numbers_.find(id);
  return at == numbers_.end() ? nullptr : &lines_[at->second];
}

std::vector<ulid> ledger::records_between(const ulid& low, const ulid& high) const {
  std::vector<ulid> ids;
  for (auto at = numbers_.upper_bound(low); at != numbers_.end() && at->first < high; ++at) {
    ids.push_back(at->first);
  }
  return ids;
}

result<std::uint64_t> ledger::identify(std::string_view text) const {
  // Lines in a log format begin with a timestamp, so their number follows a marker.
  const std::size_t marker = text.find("line=n");
  const std::size_t start = marker == text.npos ? 0 : marker;
  const std::size_t digits = std::min(text.find_first_of("0123456789", start), text.size());
  const auto number = parse_number<std::uint64_t>(text.substr(digits, line_digits)).value_or(0);
  if (number >= lines_.size() || lines_[number].text != text || lines_[number].times_sent == 0) {
    return fail(errc::corruption, shown(text) + " is a record, and was never sent");
  }
  return number;
}

bool ledger::owed(std::uint64_t number, duration when) const {
  const sent_line& l = lines_[number];
  return l.kept != promise::none && l.kept_since <= when && !l.released && !may_be_erased(l) &&
         !may_be_dropped(number);
}

}  // namespace oklog::history
