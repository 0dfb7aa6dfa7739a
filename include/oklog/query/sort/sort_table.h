// Finds the lines that have the highest or lowest values of a field. The table holds only values
// and IDs, so its size does not depend on the length of the lines. sorted_lines.h fetches the text.
//
// Each kind of value has its own ranking, because the kind that the result uses is known only when
// all tables have been merged.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/json.h"
#include "oklog/query/aggregate.h"
#include "oklog/query/field_measure.h"
#include "oklog/query/sort/sort_request.h"

namespace oklog {

// A value is either a number (see field_measure::parsed) or a text.
struct sort_value {
  double amount = 0;
  std::int32_t rest = 0;
  std::string text = {};
  friend auto operator<=>(const sort_value&, const sort_value&) = default;
};

struct sort_key {
  sort_value value;
  ulid id;
};

// Compares keys by their position in the result. Among equal values, the older line comes first.
struct sort_order {
  bool ascending = false;
  bool precedes(const sort_value& a, const sort_value& b) const {
    return ascending ? a < b : b < a;
  }
  bool operator()(const sort_key& a, const sort_key& b) const {
    return precedes(a.value, b.value) || (a.id < b.id && a.value == b.value);
  }
};

class sort_table final : public aggregate {
 public:
  explicit sort_table(sort_request request);

  // Adds a line whose field has these values. Returns false if it cannot be in the result.
  bool add_values(std::span<const std::string_view> values, const ulid& id);
  void add_line(const counted_line& line) override;
  void add_stand_in(const counted_line& line) override;
  // Groups have no IDs, so a scan uses them only for lines that lack the field.
  bool accepts(batch_kind kind) const override {
    return kind == batch_kind::groups || kind == batch_kind::columns;
  }
  std::unique_ptr<column_sink> open_columns(group_reader& reader) override;
  std::optional<std::string> cache_key(const block_times& times) const override;
  void merge(const aggregate& table) override;
  void pack(std::string& out) const override;
  bool unpack(bytes_reader& in) override;  // This can also add to a table that is not empty.
  std::size_t bytes() const override;

  sort_order order() const { return order_; }
  // Returns true if so many values are version numbers, such as 2.14.0, that the lines should be
  // ranked again in natural order. The result is meaningless if a node up to 0.7.0 contributed.
  bool needs_natural_order() const;
  // Returns the keys of the result, in order.
  std::vector<sort_key> sorted_keys() const;
  // Returns the IDs of all lines that may still be in the result when more lines have been added.
  std::vector<ulid> candidate_ids() const;
  // Returns the value that a line is sorted by, or nullopt if it has none of the result's kind.
  std::optional<sort_value> value_in(std::span<const std::string_view> values);
  // Returns the member "sorted" of the query's summary (docs/reference/protocol.md).
  json report(std::uint64_t matches) const;

 private:
  class column_sorter;
  enum value_kind : std::uint8_t { amounts, durations, texts, kinds };

  // Summarizes the values of one kind in one line. A list is sorted by its most extreme item.
  struct line_value {
    value_kind kind = texts;
    bool has_size = false;
    std::uint32_t items = 1;
    sort_value value = {};
  };
  struct ranking {
    std::uint64_t lines = 0;
    std::uint64_t items = 0;     // Among texts, only version numbers are counted.
    std::vector<sort_key> heap;  // The key that comes last in the result is at the front.
  };

  // Appends at most one entry for each kind.
  void read_values(std::span<const std::string_view> values, std::vector<line_value>& to);
  void count(const line_value& found);
  bool admits(value_kind kind, const sort_value& value, const ulid& id) const;
  bool offer(value_kind kind, const sort_value& value, const ulid& id);
  value_kind result_kind() const;

  sort_request request_;
  sort_order order_;
  std::array<ranking, kinds> rankings_;
  std::uint64_t lines_with_field_ = 0;
  bool has_size_ = false;
  std::size_t text_bytes_ = 0;
  field_measure parser_;
  std::vector<field_measure::parsed> parsed_;
  std::vector<line_value> line_values_;
};

// Returns a sentence for each reason why a report() has left lines out or may have misplaced them.
std::vector<std::string> sort_notes(const json& report);

}  // namespace oklog
