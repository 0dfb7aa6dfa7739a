#include "oklog/query/sort/sorted_lines.h"

#include <algorithm>
#include <utility>

#include "oklog/base/size_text.h"
#include "oklog/query/sort/id_set.h"

namespace oklog {

query ranking_query(query q) {
  q.labels = true;  // The field may be a label.
  q.limit = no_limit;
  q.order = output_order::ascending;
  return q;
}

time_histogram make_ranking(const sort_request& request, const extraction& extracted) {
  return {{}, {std::make_shared<const grouping>(grouping::for_sorting(request, extracted))}};
}

sorted_lines::sorted_lines(const query& q, time_histogram& ranking, std::size_t bytes_max)
    : q_(ranking_query(q)),
      table_(*ranking.table_as<sort_table>()),
      matches_(ranking.total()),
      bytes_max_(bytes_max),
      keys_(table_.sorted_keys()),
      reader_(*ranking.fields()),
      writer_(q),
      lines_(keys_.size()) {}

std::optional<query> sorted_lines::next_round() {
  if (end_ == keys_.size()) return std::nullopt;
  // The next lines probably have a similar length, so many more than last time would not fit.
  const std::size_t count = end_ == 0 ? keys_.size() : (end_ - begin_) * 5 / 4 + 1;
  begin_ = end_;
  end_ = std::min(keys_.size(), begin_ + count);
  bytes_ = 0;
  arrivals_.assign(keys_.size(), 0);
  std::vector<ulid> ids;
  for (std::size_t i = begin_; i < end_; ++i) ids.push_back(keys_[i].id);
  query round = q_;
  round.from = *std::min_element(ids.begin(), ids.end());
  round.to = *std::max_element(ids.begin(), ids.end());
  round.ahead_ms = 0;
  round.only_ids = std::make_shared<const id_set>(std::move(ids));
  return round;
}

void sorted_lines::add(const record_view& r) {
  std::optional<sort_value> value = table_.value_in(reader_.values_of(r).front());
  if (!value) return;
  const sort_key key{std::move(*value), r.id};
  const auto [lower, upper] = std::equal_range(keys_.begin(), keys_.end(), key, table_.order());
  const auto first = static_cast<std::size_t>(lower - keys_.begin());
  if (lower == upper || arrivals_[first] == upper - lower) return;
  const std::size_t position = first + arrivals_[first]++;
  if (position < begin_ || position >= end_) return;
  // In sorted order, a part of a long line does not continue the line above it.
  record_view shown = r;
  shown.continuation = r.continuation && q_.format == output_format::json;
  writer_.append(lines_[position], shown);
  lines_[position].shrink_to_fit();
  bytes_ += lines_[position].size();
  while (bytes_ > bytes_max_ && end_ > begin_ + 1) {
    bytes_ -= std::exchange(lines_[--end_], {}).size();
  }
}

std::string sorted_lines::take_output() {
  constexpr std::size_t chunk_bytes = std::size_t{256} * 1024;
  std::string out;
  for (; next_ < end_ && out.size() < chunk_bytes; ++next_) {
    if (lines_[next_].empty()) ++missing_;
    out += std::exchange(lines_[next_], {});
  }
  return out;
}

void sorted_lines::report_missing(const coverage& fetched, coverage& covered) const {
  if (missing_ == 0) return;
  covered.add(fetched);
  covered.add_missing(gap_kind::unreadable,
                      "the result lacks " + with_commas(missing_) +
                          " of the sorted lines, because data was deleted or became unavailable "
                          "during the query. Run the query again");
}

}  // namespace oklog
