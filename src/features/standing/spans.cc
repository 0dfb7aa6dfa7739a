#include "features/standing/spans.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "oklog/base/invariant.h"
#include "oklog/base/ulid.h"

namespace oklog::standing {
namespace {

// Timestamps parsed from lines may go backwards by this much within a stream. A larger jump while
// the sequence numbers increase may mean that a topic was recreated in a queue such as Kafka.
constexpr std::uint32_t disorder_ms = 10'000;

template <class Spans>
auto span_behind(Spans& all, std::uint64_t sequence) {
  return std::upper_bound(all.begin(), all.end(), sequence,
                          [](std::uint64_t wanted, const span& s) { return wanted < s.first; });
}

bool in_order(const span& before, const span& behind) {
  return before.highest <= behind.lowest + disorder_ms;
}

void widen(span& s, const span& by) {
  s = {std::min(s.first, by.first), std::max(s.end, by.end), std::min(s.lowest, by.lowest),
       std::max(s.highest, by.highest)};
}

}  // namespace

spans::answer spans::add(std::uint64_t sequence, std::uint32_t ms) {
  const span next{sequence, sequence + 1, ms, ms};
  const auto behind =
      !all_.empty() && sequence >= all_.back().end ? all_.end() : span_behind(all_, sequence);
  const bool has_behind = behind != all_.end();
  const bool has_before = behind != all_.begin();
  if (has_before) {
    const span& before = *std::prev(behind);
    if (sequence < before.end)
      return ms >= before.lowest && ms <= before.highest ? answer::known : answer::repeats;
    if (!in_order(before, next)) return answer::apart;
  }
  if (has_behind && !in_order(next, *behind)) return answer::apart;
  const bool joins_before = has_before && std::prev(behind)->end == sequence;
  const bool joins_behind = has_behind && behind->first == next.end;
  if (joins_before) {
    widen(*std::prev(behind), next);
    if (joins_behind) {
      widen(*std::prev(behind), *behind);
      all_.erase(behind);
    }
  } else if (joins_behind) {
    widen(*behind, next);
  } else {
    all_.insert(behind, next);
  }
  INVARIANT(has(sequence, ms), "A5: an output remembers a line that it has accepted");
  return answer::added;
}

bool spans::extend(std::uint64_t first, std::uint64_t count, std::uint32_t ms) {
  const span next{first, first + count, ms, ms};
  if (all_.empty() || all_.back().end != first || !in_order(all_.back(), next)) return false;
  widen(all_.back(), next);
  return true;
}

bool spans::has(std::uint64_t sequence, std::uint32_t ms) const {
  const auto behind = span_behind(all_, sequence);
  if (behind == all_.begin()) return false;
  const span& s = *std::prev(behind);
  return sequence < s.end && ms >= s.lowest && ms <= s.highest;
}

spans::share spans::share_of(std::uint64_t first, std::uint64_t count, std::uint32_t ms) const {
  const std::uint64_t end = first + count;
  const auto behind = span_behind(all_, end - 1);  // The first range that starts after the run.
  if (behind == all_.begin() || std::prev(behind)->end <= first) return share::none;
  const span& s = *std::prev(behind);
  const bool all = s.first <= first && end <= s.end && ms >= s.lowest && ms <= s.highest;
  return all ? share::all : share::some;
}

std::uint64_t spans::size() const {
  std::uint64_t records = 0;
  for (const span& s : all_) records += s.end - s.first;
  return records;
}

bool spans::merge(const std::vector<span>& others) {
  std::vector<span> both;
  both.reserve(all_.size() + others.size());
  std::merge(all_.begin(), all_.end(), others.begin(), others.end(), std::back_inserter(both),
             [](const span& a, const span& b) { return a.first < b.first; });
  std::vector<span> united;
  united.reserve(both.size());
  for (const span& next : both) {
    const bool apart = united.empty() || next.first > united.back().end ||
                       (next.first == united.back().end && !in_order(united.back(), next));
    if (apart) {
      united.push_back(next);
      continue;
    }
    span& last = united.back();
    const bool same_time = next.lowest <= last.highest && last.lowest <= next.highest;
    if (next.first < last.end && !same_time) return false;
    widen(last, next);
  }
  all_ = std::move(united);
  return true;
}

std::vector<span> spans::take_near(std::vector<span>& from) const {
  std::sort(from.begin(), from.end(),
            [](const span& a, const span& b) { return a.first < b.first; });
  std::vector<bool> near(from.size());
  std::uint64_t reach = 0;
  auto below = all_.begin();
  for (std::size_t i = 0; i < from.size(); ++i) {
    for (; below != all_.end() && below->first <= from[i].first; ++below) reach = below->end;
    near[i] = reach != 0 && from[i].first != 0 && from[i].first < reach + near_max;
    if (near[i]) reach = std::max(reach, from[i].end);
  }
  std::uint64_t floor = ulid::seq_max + near_max + 1;
  auto above = all_.rbegin();
  for (std::size_t i = from.size(); i-- > 0;) {
    for (; above != all_.rend() && above->end >= from[i].end; ++above) floor = above->first;
    near[i] = near[i] || (from[i].first != 0 && from[i].end + near_max > floor);
    if (near[i]) floor = std::min(floor, from[i].first);
  }
  std::vector<span> taken;
  std::vector<span> left;
  for (std::size_t i = 0; i < from.size(); ++i) (near[i] ? taken : left).push_back(from[i]);
  from = std::move(left);
  return taken;
}

}  // namespace oklog::standing
