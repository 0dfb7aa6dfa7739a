#include "features/standing/alert_window.h"

#include <algorithm>

#include "oklog/base/invariant.h"

namespace oklog::standing {
namespace {

// Below this many IDs, thin() would not free enough memory to be worthwhile.
constexpr std::size_t few_ids = 32;

std::int64_t ms_of(const ulid& id) {
  return static_cast<std::int64_t>(id.ms());
}

ulid first_of_ms(std::int64_t ms) {
  return ulid::lowest(ms < 0 ? 0 : static_cast<std::uint64_t>(ms));
}

}  // namespace

bool alert_window::add(const ulid& id, const window_options& t, time_range_set* crowded) {
  const auto place = ids_.empty() || ids_.back() < id
                         ? ids_.end()
                         : std::lower_bound(ids_.begin(), ids_.end(), id);
  if (place != ids_.end() && *place == id) return false;
  const auto at = static_cast<std::size_t>(place - ids_.begin());
  ids_.insert(place, id);
  if (crowded != nullptr) {
    INVARIANT(t.decisive > 0, "a rule's threshold is at least one match");
    // Check each run of consecutive matches that has length `decisive` and includes the new match.
    const std::size_t more = t.decisive - 1;
    for (std::size_t i = at > more ? at - more : 0; i <= at && i + more < ids_.size(); ++i) {
      crowded->add({ms_of(ids_[i + more]), ms_of(ids_[i]) + t.over_ms});
    }
  }
  if (ids_.size() > 2 * thinned_ + few_ids) thin(t);
  return true;
}

void alert_window::find_sparse(std::int64_t from, std::int64_t to, const window_options& t,
                               time_range_set& sparse) const {
  // The count is too low from when match i leaves the window until match i + decisive enters it.
  const auto enough = static_cast<std::ptrdiff_t>(t.decisive);
  const auto count = static_cast<std::ptrdiff_t>(ids_.size());
  const auto first = std::lower_bound(ids_.begin(), ids_.end(), first_of_ms(from)) - ids_.begin();
  for (std::ptrdiff_t i = std::max<std::ptrdiff_t>(-1, first - enough); i < count; ++i) {
    const std::int64_t left = i < 0 ? from : ms_of(ids_[static_cast<std::size_t>(i)]) + t.over_ms;
    const std::ptrdiff_t next = i + enough;
    const std::int64_t filled = next < count ? ms_of(ids_[static_cast<std::size_t>(next)]) : to;
    sparse.add({std::max(from, left), std::min(to, filled)});
    if (next >= count) break;
  }
}

std::uint64_t alert_window::count(std::int64_t at, const window_options& t) const {
  const auto begin = std::lower_bound(ids_.begin(), ids_.end(), first_of_ms(at - t.over_ms + 1));
  const auto end = std::lower_bound(begin, ids_.end(), first_of_ms(at + 1));
  auto all = static_cast<std::uint64_t>(end - begin);
  for (const gap& g : gaps_) {
    const time_range_ms when{ms_of(g.first), ms_of(g.last) + 1};
    const std::int64_t inside =
        std::min(at + 1, when.end) - std::max(at - t.over_ms + 1, when.begin);
    if (inside <= 0) continue;
    const auto length = static_cast<double>(when.end - when.begin);
    all += static_cast<std::uint64_t>(static_cast<double>(g.left_out) *
                                      static_cast<double>(inside) / length);
  }
  return all;
}

bool alert_window::is_thinned_at(const ulid& id, const window_options& t) const {
  const auto at = std::ranges::lower_bound(gaps_, ms_of(id) / t.over_ms, {}, &gap::interval_number);
  return at != gaps_.end() && at->first <= id && id <= at->last;
}

void alert_window::forget_before(std::int64_t ms) {
  if (ids_.empty() || ms_of(ids_.front()) >= ms) return;
  ids_.erase(ids_.begin(), std::lower_bound(ids_.begin(), ids_.end(), first_of_ms(ms)));
  std::erase_if(gaps_, [ms](const gap& g) { return ms_of(g.last) < ms; });
  thinned_ = std::min(thinned_, ids_.size());
  if (ids_.capacity() > 4 * ids_.size() + few_ids) ids_.shrink_to_fit();
}

std::int64_t alert_window::newest() const {
  INVARIANT(!ids_.empty(), "only a window with matches has a newest match");
  return ms_of(ids_.back());
}

void alert_window::leave_out(std::int64_t interval_number, const ulid& first, const ulid& last,
                             std::size_t count) {
  const auto at =
      std::lower_bound(gaps_.begin(), gaps_.end(), interval_number,
                       [](const gap& g, std::int64_t s) { return g.interval_number < s; });
  if (at == gaps_.end() || at->interval_number != interval_number) {
    gaps_.insert(at, {interval_number, first, last, count});
    return;
  }
  at->first = std::min(at->first, first);
  at->last = std::max(at->last, last);
  at->left_out += count;
}

void alert_window::thin(const window_options& t) {
  const auto keep = static_cast<std::ptrdiff_t>(t.decisive);
  auto into = ids_.begin();
  for (auto begin = ids_.begin(); begin != ids_.end();) {
    const std::int64_t interval_number = ms_of(*begin) / t.over_ms;
    const auto end =
        std::lower_bound(begin, ids_.end(), first_of_ms((interval_number + 1) * t.over_ms));
    if (end - begin > 2 * keep) {
      leave_out(interval_number, *(begin + keep), *(end - keep - 1),
                static_cast<std::size_t>(end - begin - 2 * keep));
      into = std::move(begin, begin + keep, into);
      into = std::move(end - keep, end, into);
    } else {
      into = std::move(begin, end, into);
    }
    begin = end;
  }
  ids_.erase(into, ids_.end());
  INVARIANT(std::ranges::adjacent_find(ids_, std::greater_equal<>()) == ids_.end(),
            "K48: a window has each match once, in ascending order");
  thinned_ = ids_.size();
}

}  // namespace oklog::standing
