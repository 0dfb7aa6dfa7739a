// Matches counted over time: spans of equal width, per topic, and by the values of fields where
// that is asked. A plain count has one span. With a calculation, numbers take the place of the
// counts by value; for patterns, a table of shapes does; for a metric query, a table of series.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/ulid.h"
#include "oklog/query/coverage.h"
#include "oklog/query/grouping.h"
#include "oklog/record/record.h"

namespace oklog {

class bytes_reader;
class calc_table;
class calculation;
class series_counts;
class table_memory;
class series_question;
class shape_table;
class sightings;
class tally;

inline constexpr std::uint32_t histogram_buckets_max = 10'000;
// Memory: beyond so many counts, further topics are counted together.
inline constexpr std::size_t histogram_counts_max = 1 << 20;
inline constexpr std::string_view other_topics = "";  // no topic has this name

// [begin_ms, begin_ms + buckets * width_ms) is the time that is asked about. What clocks that are
// ahead have stamped later counts in its last span.
struct histogram_axis {
  std::uint64_t begin_ms = 0;
  std::uint64_t width_ms = ulid::ms_max + 1;
  std::uint32_t buckets = 1;

  // The narrowest whole width at which `buckets` spans cover both times; `from` alone where `to` is
  // before it.
  static histogram_axis over(const ulid& from, const ulid& to, std::uint32_t buckets);
  // Spans of that width which begin at whole multiples of it, by clocks that are `zone` seconds
  // ahead of UTC. Error: invalid, where more than histogram_buckets_max are needed.
  static result<histogram_axis> every(std::uint64_t width_ms, std::int64_t zone, const ulid& from,
                                      const ulid& to);
  // REQUIRES: no time before its beginning.
  std::uint32_t bucket_of(std::uint64_t ms) const {
    const std::uint64_t at = (ms - begin_ms) / width_ms;
    return at < buckets ? static_cast<std::uint32_t>(at) : buckets - 1;
  }
};

// What is found out about matches beside their number. Immutable and thread-safe.
struct count_question {
  std::shared_ptr<const grouping> fields = {};   // null: none is read
  std::shared_ptr<const calculation> calc = {};  // null: lines are counted by value
  // In place of both: lines become samples of series, whose tables are charged to `memory`.
  std::shared_ptr<const series_question> series = {};
  std::shared_ptr<table_memory> memory = {};  // null: only the limits of one table hold

  // `by` may be empty, and `calc` is as calculation.h has it. Error: invalid.
  static result<count_question> make(const std::vector<std::string>& by,
                                     const extraction& extracted,
                                     std::optional<std::string_view> calc = std::nullopt);
};

class time_histogram {
 public:
  time_histogram(histogram_axis axis = {}, count_question asked = {});
  ~time_histogram();
  time_histogram(time_histogram&&) noexcept;
  time_histogram& operator=(time_histogram&&) noexcept;
  // Another one of the same question that has counted nothing yet.
  time_histogram fresh() const { return {axis_, asked_}; }

  const histogram_axis& axis() const { return axis_; }
  const count_question& question() const { return asked_; }
  const std::shared_ptr<const grouping>& fields() const { return asked_.fields; }
  bool by_fields() const { return asked_.fields != nullptr; }
  // Then each record has to be counted by itself, with its labels and its text.
  bool reads_lines() const { return by_fields() || asked_.series != nullptr; }

  // So many at once. Their fields, where those are read, have to be added separately.
  void add(std::string_view topic, std::uint32_t bucket, std::uint64_t matches);
  void add(const record_view& r);
  // REQUIRES: the same question.
  void add(const time_histogram& other);
  void add(time_histogram&& other);
  // All that it has counted, for a node that asks the same question (docs/protocol.md, "Sums").
  std::string pack() const;
  // Adds what another one has packed. Error: corruption; then nothing was added.
  result<> add_packed(std::string_view bytes);

  // What stands for a text until equal records are merged, and such a record. REQUIRES:
  // reads_lines().
  std::string_view stand_in(const record_view& r);
  void add_stand_in(const record_view& r);

  // The next three require by_fields().
  // Whether topic and labels decide the fields of all lines of a stream; add_stream() adds those.
  bool decided(const record_origin& origin) { return reader_->read_stream(origin).has_value(); }
  void add_stream(const record_origin& origin, std::uint32_t bucket, std::uint64_t lines);
  // Adds the fields of lines that are alike, encoded as by grouping::append().
  void add_groups(std::string_view groups, std::uint32_t bucket, std::uint64_t lines);

  std::uint64_t total() const { return total_; }
  const std::map<std::string, std::vector<std::uint64_t>, std::less<>>& by_topic() const {
    return topics_;
  }
  // Null unless lines are counted by value.
  const tally* by() const { return by_.get(); }
  tally* by() { return by_.get(); }
  // Null without a calculation.
  const calc_table* calc() const { return calc_.get(); }
  calc_table* calc() { return calc_.get(); }
  // Null unless lines are counted by their shapes.
  const shape_table* shapes() const { return shapes_.get(); }
  shape_table* shapes() { return shapes_.get(); }
  // Null unless lines are counted by the entries of a list.
  const sightings* listed() const { return listed_.get(); }
  // Null unless lines become samples of series.
  const series_counts* series() const { return series_.get(); }
  series_counts* series() { return series_.get(); }
  // The level that a stream's labels give all its lines, if they do. REQUIRES: shapes().
  std::optional<line_level> level_of_stream(const record_origin& origin) {
    return reader_->level_of_stream(origin);
  }
  // The calculation, the series or the sightings have passed their limits, so the remaining lines
  // need not be read.
  bool full() const;
  // The memory of by(), calc(), shapes(), listed() or series(), roughly.
  std::size_t bytes() const;

 private:
  bool unpack(bytes_reader& in);
  void count(std::string_view topic, std::uint32_t bucket, std::uint64_t matches);

  histogram_axis axis_;
  count_question asked_;
  std::map<std::string, std::vector<std::uint64_t>, std::less<>> topics_;
  std::uint64_t total_ = 0;
  std::unique_ptr<group_reader> reader_;
  std::vector<std::vector<std::string_view>> found_;  // of the line that is added
  std::unique_ptr<tally> by_;
  std::unique_ptr<calc_table> calc_;
  std::unique_ptr<shape_table> shapes_;
  std::unique_ptr<series_counts> series_;
  std::unique_ptr<sightings> listed_;
};

// One object, one line: {"from":..., "width_ms":..., "total":..., "counts":[...],
// "topics":{"web":[...], ...}, "answer":{...}}; counted by a field, "by":{"name":"level",
// "values":{"info":[...], ...}, "none":[...], ...}, the `values_max` most frequent first. `done`:
// whether this is the last of several such objects.
std::string to_json(const time_histogram& h, const coverage& c, const query_stats& s,
                    std::size_t values_max = 10, std::optional<bool> done = std::nullopt);
inline constexpr std::size_t values_shown_usually = 20;
// {"name":"status", "values":[{"value":"502", "lines":N}, ...], "none":N, "others":N, "exact":true,
// "total":N, "coverage":{...}}. REQUIRES: by().
std::string values_json(const time_histogram& h, const coverage& c, const query_stats& s,
                        std::size_t values_max, std::optional<bool> done = std::nullopt);

}  // namespace oklog
