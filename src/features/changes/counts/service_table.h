// Holds pass 1's data for one service: exact counts by pattern and label, and a sample of lines.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "features/changes/counts/interval_grid.h"
#include "features/changes/counts/line_facts.h"

namespace oklog::changes {

// The size limits for one service's table. Each step of `coarseness` halves them.
struct service_limits {
  explicit service_limits(unsigned coarseness);
  std::size_t shapes;  // The maximum number of patterns for each level below `error`.
  std::size_t error_shapes;
  std::size_t fields;
  std::size_t values;  // Values per field.
  std::size_t samples;
};

struct line_series {
  interval_series lines;
  interval_series errors;
  void add(const line_series& other) {
    lines.add(other.lines);
    errors.add(other.errors);
  }
};

class service_table {
 public:
  static constexpr std::uint32_t absent = ~0U;

  // One field of a sampled line. `value` is an index, or the bits of a duration's float.
  struct item {
    std::uint32_t field = 0;
    std::uint32_t value = 0;
  };
  struct sample {
    std::uint32_t shape = 0;
    std::uint32_t weight = 1;
    std::uint16_t span = 0;
    std::uint8_t rank = 0;   // The lowest ranks are dropped first when the sample shrinks.
    std::uint8_t items = 0;  // The number of this sample's entries in `items_`.
  };

  // `grid` and `limits` must outlive this object. The limits may shrink during its lifetime.
  service_table(const interval_grid& grid, const service_limits& limits)
      : grid_(&grid), limits_(&limits) {}

  // Returns the pattern's row number. Row numbers stay valid until trim() is called.
  std::uint32_t shape_number(std::string_view text, line_level level);
  // Converts the facts to items and appends them, skipping any that exceed the table's limits.
  void number_facts(std::span<const line_fact> facts, std::vector<item>& items);

  void count_shape(std::uint32_t shape, std::uint32_t span, std::uint64_t lines);
  void count_labels(std::span<const item> labels, std::uint32_t span, std::uint64_t lines,
                    std::uint64_t errors);
  // Counts the line if it is one of systemd's messages about a failed unit.
  void count_unit_event(std::string_view text, std::uint32_t span);
  // Returns a sample entry for the line, or nullopt if its rank is too low for the current sample.
  std::optional<sample> admit(const ulid& id, std::uint32_t shape, std::uint32_t weight) const;
  void add_sample(sample line, std::span<const item> items, bool is_request);

  bool is_crowded() const;
  // Drops the rarest patterns and shrinks the sample until the table fits within its limits.
  void trim();
  std::size_t bytes() const;

  void merge(const service_table& other);
  void pack(std::string& out) const;
  // Merges a packed table into this one. Returns false if the bytes are invalid.
  bool unpack(bytes_reader& in);

 private:
  friend class service_overview;

  struct pattern_count_row {
    line_level level = line_level::none;
    bool is_access = false;
    bool dropped = false;  // Used only during trim().
    interval_series lines = {};
  };
  struct field_row {
    fact_kind kind = fact_kind::value;
    bool dropped = false;
    value_dictionary values = {};
    std::vector<line_series> of_label = {};  // One series for each label value.
  };
  using unit_row = std::array<interval_series, unit_event_kinds>;
  // Maps another table's row numbers to this table's row numbers.
  struct numbering {
    std::vector<std::uint32_t> shapes;
    std::vector<std::uint32_t> fields;
    std::vector<std::uint32_t> values;            // The values of all fields, concatenated.
    std::vector<std::size_t> first_values = {0};  // Each field's offset in `values`, plus the end.
  };

  std::string_view shape_text(std::uint32_t shape) const { return shape_keys_[shape].substr(1); }
  std::string_view field_text(std::uint32_t field) const { return field_keys_[field].substr(1); }
  std::uint32_t field_number(fact_kind kind, std::string_view name);
  std::uint32_t value_number(std::uint32_t field, std::string_view value);
  void drop_field(std::uint32_t field);
  void add_unit(std::string_view name, const unit_row& events);
  unsigned favour_of(std::uint32_t shape) const;
  std::uint64_t weight_of(const sample& line) const;
  void drop_rare_shapes(line_level level, std::size_t most);
  void merge_shape_rows(const service_table& other, numbering& ours);
  void merge_field(const field_row& theirs, std::string_view name, numbering& ours);
  // Returns false if the sample's items refer to rows that are not in `ours`.
  bool merge_sample(sample line, std::span<const item> items, const numbering& ours);
  void pack_samples(std::string& out) const;
  bool unpack_shapes(bytes_reader& in, numbering& ours);
  bool unpack_field(bytes_reader& in, numbering& ours);
  bool unpack_units(bytes_reader& in);
  bool unpack_sample(bytes_reader& in, const numbering& ours, std::uint64_t& span);

  // Calls fn(sample, items) for each sampled line that was not dropped when the sample shrank.
  template <class Fn>
  void for_samples(const Fn& fn) const {
    const item* items = items_.data();
    for (const sample& line : samples_) {
      if (line.rank >= thinning_ && !shapes_[line.shape].dropped)
        fn(line, std::span(items, line.items));
      items += line.items;
    }
  }

  const interval_grid* grid_;
  const service_limits* limits_;
  line_series all_;
  value_dictionary shape_keys_;  // Each key is the level followed by the pattern's text.
  std::vector<pattern_count_row> shapes_;
  value_dictionary field_keys_;  // Each key is the kind followed by the field's name.
  std::vector<field_row> fields_;
  std::map<std::string, unit_row, std::less<>> units_;
  std::vector<sample> samples_;
  std::vector<item> items_;
  std::uint8_t thinning_ = 0;        // The lowest rank that is kept.
  std::uint8_t lacking_levels_ = 0;  // One bit for each level whose rare patterns were dropped.
  bool lacks_values_ = false;
  std::size_t trimmed_shapes_ = 0;  // The number of patterns left by the last trim().
  std::string key_;
};

}  // namespace oklog::changes
