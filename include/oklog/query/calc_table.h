// Holds the state of a calculation, with one cell for each time bucket and group. Tables for the
// same query can be merged in any order and give the same result.
//
// A table that exceeds its limits becomes full(), discards its data and has no result. Whether a
// table becomes full does not depend on the order of the lines either.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/bytes.h"
#include "oklog/query/aggregate.h"
#include "oklog/query/calculation.h"
#include "oklog/query/field_measure.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/value_dictionary.h"

namespace oklog {

inline constexpr std::size_t calc_cells_max = 250'000;
inline constexpr std::size_t calc_bytes_max = std::size_t{64} * 1024 * 1024;

class calc_table final : public aggregate {
 public:
  // The group is nullopt for lines without the field, and for all lines if there is no grouping.
  using group = std::optional<std::string_view>;

  calc_table(std::shared_ptr<const calculation> calc, std::shared_ptr<const grouping> by,
             std::uint32_t spans);
  const std::shared_ptr<const calculation>& calc() const { return calc_; }

  void add_line(const counted_line& line) override;
  void add_stand_in(const counted_line& line) override;
  // Counts the lines in the cell of every group that they belong to (line_groups.h).
  void add_alike(std::span<const std::vector<std::string_view>> found, std::uint32_t span,
                 std::uint64_t lines) override;
  bool accepts(batch_kind kind) const override {
    if (groups_.by() && groups_.by()->conditions_need_lines()) return false;
    return kind == batch_kind::groups || kind == batch_kind::columns;
  }
  std::unique_ptr<column_sink> open_columns(group_reader& reader) override;
  std::optional<std::string> cache_key(const block_times& times) const override;
  bool add_cached(bytes_reader& in, std::uint32_t span) override;
  void merge(const aggregate& table) override;
  void pack(std::string& out) const override;
  bool unpack(bytes_reader& in) override;
  // Formats the /store/calc response: {"functions":[{"name":"p95(took)","unit":"seconds",
  // "exact":true}],"by":"path","rows":[{"value":"/tea","lines":N,"results":[0.25]}, ...],
  // "fields":[...],"total":N,"coverage":{...}}. With time buckets, each row also has "from_ms". A
  // full table produces {"error":"..."}.
  std::string to_json(const time_histogram& h, const coverage& c, const query_stats& s,
                      const count_report& report) const override;

  // These low-level functions let a caller add many lines at once. The caller must call
  // check_limits() every few thousand lines. REQUIRES: not full().
  std::uint32_t cell_of(group value, std::uint32_t span);
  void add_lines(std::uint32_t cell, std::uint64_t lines) { lines_[cell] += lines; }
  field_measure& field(std::size_t number) { return fields_[number]; }
  void check_limits();

  bool full() const override { return full_; }
  std::size_t bytes() const override;

  std::uint32_t cells() const { return keys_.size(); }
  group group_of(std::uint32_t cell) const;
  std::uint32_t span_of(std::uint32_t cell) const;
  std::uint64_t lines_in(std::span<const std::uint32_t> cells) const;
  const field_measure& field(std::size_t number) const { return fields_[number]; }
  // Computes `f` over the given cells together. `seconds` is the length of time that they cover.
  calc_value result_of(const calc_function& f, std::span<const std::uint32_t> cells,
                       double seconds) const;

 private:
  void add_table(const calc_table& other, std::uint32_t first_span);
  std::uint32_t cell_with_key(std::string_view key);
  std::size_t limited_bytes() const;
  void give_up();

  std::shared_ptr<const calculation> calc_;
  std::uint32_t spans_;
  value_dictionary keys_;  // Each key has a cell's time bucket, a has-value flag and the value.
  std::vector<std::uint64_t> lines_;
  std::vector<field_measure> fields_;
  std::string key_;
  bool full_ = false;
  line_groups groups_;
  std::vector<field_measure::parsed> parsed_;
  std::uint64_t lines_in_part_ = 0;
};

}  // namespace oklog
