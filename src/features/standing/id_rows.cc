#include "features/standing/id_rows.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "oklog/base/invariant.h"

namespace oklog::standing {
namespace {

constexpr std::uint32_t row_records_max = std::numeric_limits<std::uint32_t>::max();
constexpr std::size_t late_rows_min = 64;

// Returns the first row that starts after `id`.
template <class Rows>
auto row_behind(Rows& rows, const ulid& id) {
  return std::upper_bound(rows.begin(), rows.end(), id,
                          [](const ulid& wanted, const id_row& r) { return wanted < r.first; });
}

bool holds(const std::vector<id_row>& rows, const ulid& id) {
  const auto behind = row_behind(rows, id);
  return behind != rows.begin() && std::prev(behind)->reaches(id);
}

// REQUIRES: `next` does not begin before the last row in `to`.
void join_row(std::vector<id_row>& to, const id_row& next) {
  if (!to.empty() && to.back().first.hi == next.first.hi) {
    id_row& last = to.back();
    const std::uint64_t offset = next.first.lo - last.first.lo;
    const bool same_stream = last.first.stream() == next.first.stream();
    const std::uint64_t count = std::max<std::uint64_t>(last.count, offset + next.count);
    if (same_stream && offset <= last.count && count <= row_records_max) {
      last.count = static_cast<std::uint32_t>(count);
      return;
    }
  }
  to.push_back(next);
}

std::vector<id_row> unite(const std::vector<id_row>& a, const std::vector<id_row>& b) {
  std::vector<id_row> out;
  out.reserve(a.size() + b.size());
  auto x = a.begin();
  auto y = b.begin();
  while (x != a.end() || y != b.end()) {
    const bool from_a = y == b.end() || (x != a.end() && x->first <= y->first);
    join_row(out, from_a ? *x++ : *y++);
  }
  return out;
}

}  // namespace

bool id_rows::add(const ulid& id) {
  if (rows_.empty() || rows_.back().first < id) {
    if (!rows_.empty() && rows_.back().reaches(id)) return false;
    join_row(rows_, {id, 1});
    INVARIANT(has(id), "A5: an output remembers a line that it has accepted");
    return true;
  }
  if (has(id)) return false;
  const auto behind = row_behind(late_, id);
  if (behind != late_.begin() && std::prev(behind)->ends_before(id) &&
      std::prev(behind)->count < row_records_max) {
    ++std::prev(behind)->count;
    return true;
  }
  late_.insert(behind, {id, 1});
  // Merge `late_` into `rows_` once it is large enough to make insertions slow.
  const auto root = static_cast<std::size_t>(std::sqrt(static_cast<double>(rows_.size())));
  if (late_.size() > late_rows_min + 8 * root) {
    rows_ = unite(rows_, late_);
    late_.clear();
  }
  INVARIANT(has(id), "A5: an output remembers a late line that it has accepted");
  return true;
}

bool id_rows::has(const ulid& id) const {
  return holds(rows_, id) || holds(late_, id);
}

bool id_rows::meets(const ulid& first, std::uint32_t count) const {
  if (empty() || (late_.empty() && rows_.back().first < first && !rows_.back().reaches(first)))
    return false;
  const ulid last{first.hi, first.lo + count - 1};
  const auto within = [&](const std::vector<id_row>& rows) {
    const auto behind = row_behind(rows, last);
    if (behind == rows.begin()) return false;
    const id_row& r = *std::prev(behind);
    return r.first >= first || r.reaches(first);
  };
  return within(rows_) || within(late_);
}

bool id_rows::extend(const ulid& first, std::uint32_t count) {
  if (rows_.empty() || !rows_.back().ends_before(first)) return false;
  if (rows_.back().count > row_records_max - count) return false;
  rows_.back().count += count;
  return true;
}

void id_rows::merge(const std::vector<id_row>& others) {
  if (others.empty()) return;
  rows_ = unite(all(), others);
  late_.clear();
}

std::uint64_t id_rows::size() const {
  std::uint64_t ids = 0;
  for (const id_row& r : rows_) ids += r.count;
  for (const id_row& r : late_) ids += r.count;
  return ids;
}

std::vector<id_row> id_rows::all() const {
  return late_.empty() ? rows_ : unite(rows_, late_);
}

}  // namespace oklog::standing
