// Counts lines by the values of a field over time, or by those of two fields together.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/bytes.h"
#include "oklog/query/aggregate.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/value_counts.h"

namespace oklog {

class tally final : public aggregate {
 public:
  tally(std::shared_ptr<const grouping> by, std::uint32_t spans)
      : values_(spans), pairs_(1), none_(spans), groups_(std::move(by)) {}

  void add_line(const counted_line& line) override;
  void add_stand_in(const counted_line& line) override;
  void add_alike(std::span<const std::vector<std::string_view>> found, std::uint32_t span,
                 std::uint64_t lines) override;
  bool accepts(batch_kind kind) const override {
    return kind == batch_kind::groups || kind == batch_kind::columns;
  }
  std::unique_ptr<column_sink> open_columns(group_reader& reader) override;
  std::optional<std::string> cache_key(const block_times& times) const override;
  bool add_cached(bytes_reader& in, std::uint32_t span) override;
  // Adds lines whose values the caller has already counted. REQUIRES: the grouping has one name,
  // and no label determines its value for these lines.
  void add_known(std::string_view value, std::uint32_t span, std::uint64_t lines) {
    values_.add(value, span, lines);
  }
  void prefetch(std::string_view value) const { values_.prefetch(value); }
  void merge(const aggregate& table) override;
  void pack(std::string& out) const override;
  bool unpack(bytes_reader& in) override;
  // With time buckets, adds "by":{"name":"level","values":{"info":[...], ...},"none":[...], ...} to
  // a plain count. Otherwise returns {"name":"status","values":[{"value":"502","lines":N}, ...],
  // "none":N,"others":N,"exact":true,"total":N,"coverage":{...}}. Frequent values come first.
  std::string to_json(const time_histogram& h, const coverage& c, const query_stats& s,
                      const count_report& report) const override;

  std::size_t bytes() const override { return values_.bytes() + pairs_.bytes(); }
  // The counts for the first name.
  const value_counts& values() const { return values_; }
  const std::vector<std::uint64_t>& none() const { return none_; }  // Lines without the field.
  std::uint64_t lines_in_part() const { return lines_in_part_; }    // See line_groups::read().
  // The counts for pairs of values, in a single time bucket. Use split_pair() to split the keys.
  const value_counts& pairs() const { return pairs_; }
  struct pair {
    std::string_view first;
    std::string_view second;
    bool has_second;
  };
  static pair split_pair(std::string_view key);

 private:
  void add_table(const tally& other, std::uint32_t first_span);
  void count_pairs(std::string_view first, const line_groups::group& in, std::uint64_t lines);

  value_counts values_;
  value_counts pairs_;
  std::vector<std::uint64_t> none_;
  std::string key_;
  line_groups groups_;
  std::uint64_t lines_in_part_ = 0;
};

}  // namespace oklog
