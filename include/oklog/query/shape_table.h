// Counts lines by pattern and time bucket, using bounded memory.
//
// When the table is full, it merges its large families to free up rows. If that is not enough,
// lines with further patterns are only counted as ungrouped.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "oklog/base/bytes.h"
#include "oklog/base/ulid.h"
#include "oklog/query/aggregate.h"
#include "oklog/query/fields.h"
#include "oklog/query/shape.h"

namespace oklog {

inline constexpr std::size_t shapes_counted_max = 20'000;
inline constexpr std::size_t example_bytes_max = 512;

inline constexpr std::size_t shape_services_max = 32;  // Further services are not counted.

struct service_lines {
  std::string name;
  std::uint64_t lines = 0;
};

// The counts for one unmerged pattern or one merged family.
struct pattern_count_row {
  pattern_id id;
  std::string text;
  std::uint64_t shapes = 1;  // Patterns in the row. A lower bound if merged early.
  std::uint64_t lines = 0;
  std::vector<std::uint64_t> counts = {};  // One count for each time bucket.
  line_level level = line_level::none;     // The most severe level seen.
  ulid first = ulid_max;
  ulid last = ulid_min;
  std::string example = {};                  // The beginning of the last line.
  std::vector<service_lines> services = {};  // By `service_name`. May not cover all lines.

  void count_service(std::string_view service, std::uint64_t more);
  // Updates the row's first and last IDs, level and example. The caller must update the counts.
  void note(const ulid& first_id, const ulid& last_id, line_level of, std::string_view last_line);
  void count(std::uint32_t span, std::uint64_t more) {
    counts[span] += more;
    lines += more;
  }
};

class shape_table final : public aggregate {
 public:
  explicit shape_table(std::uint32_t spans, std::size_t rows_max = shapes_counted_max);

  void add_line(const counted_line& line) override;
  void add_stand_in(const counted_line& line) override;
  void add(const masked_line& shape, const ulid& id, std::uint32_t span, std::string_view line,
           std::string_view service = {});
  bool accepts(batch_kind kind) const override { return kind == batch_kind::patterns; }
  void add_patterns(const pattern_batch& batch) override;
  std::optional<std::string> cache_key(const block_times&) const override { return "patterns"; }
  void pack_for_cache(std::string& out) const override;
  bool add_cached(bytes_reader& in, std::uint32_t span) override;
  // Returns the pattern's row, which is valid until the next call. If the table is full, this
  // returns null and the caller should use add_ungrouped().
  pattern_count_row* row_for(std::string_view shape);
  void add_ungrouped(std::uint64_t lines) { ungrouped_ += lines; }
  // The row's first count is added to the time bucket `first_span`.
  void add_row(const pattern_count_row& row, std::uint32_t first_span = 0);
  // Merges similar rows into families, which gives the patterns that users see.
  void merge_families(family_kinds kinds = family_kinds::all);

  void merge(const aggregate& table) override;
  // Segment footers also store this encoding. unpack() can also add to a non-empty table.
  void pack(std::string& out) const override;
  // Call this after pack() if the receiver has requested the counts for each service.
  void pack_services(std::string& out) const;
  bool unpack(bytes_reader& in) override;
  // Formats the response of /store/patterns (docs/reference/protocol.md, "Patterns").
  std::string to_json(const time_histogram& h, const coverage& c, const query_stats& s,
                      const count_report& report) const override;

  const std::vector<pattern_count_row>& rows() const { return rows_; }
  std::uint64_t ungrouped() const { return ungrouped_; }
  std::size_t bytes() const override;

 private:
  bool add_packed(bytes_reader& in, std::uint32_t first_span, std::uint32_t spans);
  pattern_count_row* find_or_add(const pattern_id& id, std::string_view text);
  std::optional<std::size_t> find(const pattern_id& id, std::string_view text) const;
  std::optional<std::size_t> find_family(std::string_view shape) const;
  pattern_count_row& append(const pattern_id& id, std::string_view text);
  void reindex();

  std::uint32_t spans_;
  std::size_t rows_max_;
  std::vector<pattern_count_row> rows_;
  std::unordered_map<pattern_id, std::size_t, pattern_id_hash> index_;
  family_set families_;
  bool crowded_ = false;  // True if merging freed too few rows to be worth repeating.
  std::uint64_t ungrouped_ = 0;
};

}  // namespace oklog
