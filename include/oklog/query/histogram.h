// Matches counted over time: in spans, per topic. A plain count has one span. Whatever
// else is asked about the matches is kept in one table (aggregate.h).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "oklog/base/ulid.h"
#include "oklog/query/aggregate.h"
#include "oklog/query/coverage.h"
#include "oklog/query/grouping.h"
#include "oklog/record/record.h"

namespace oklog {

class block_question;
class calculation;
class table_memory;
class series_question;
class time_zone;

inline constexpr std::uint32_t histogram_buckets_max = 10'000;
// Memory: beyond so many counts, further topics are counted together.
inline constexpr std::size_t histogram_counts_max = 1 << 20;
inline constexpr std::string_view other_topics = "";  // no topic has this name

// The length of a span, as `every` gives it.
struct count_step {
  std::uint64_t width_ms = 0;
  bool in_days = false;  // written as 1d or 2w; then whole weeks begin on Mondays

  // Nothing unless it is from a millisecond to 366 days.
  static std::optional<count_step> parse(std::string_view text);
};

// [begin_ms, begin_of(buckets)) is the time that is asked about. What clocks that are
// ahead have stamped later counts in its last span.
struct histogram_axis {
  std::uint64_t begin_ms = 0;
  std::uint64_t width_ms = ulid::ms_max + 1;
  std::uint32_t buckets = 1;
  // Where each span begins, and the last one ends. Null if all are width_ms long.
  std::shared_ptr<const std::vector<std::uint64_t>> edges_ms = {};

  // The narrowest whole width at which `buckets` spans cover both times; `from` alone where `to` is
  // before it.
  static histogram_axis over(const ulid& from, const ulid& to, std::uint32_t buckets);
  // Spans of that width which begin at whole multiples of it, by clocks that are `zone` seconds
  // ahead of UTC. Error: invalid, where more than histogram_buckets_max are needed.
  static result<histogram_axis> every(std::uint64_t width_ms, std::int64_t zone, const ulid& from,
                                      const ulid& to);
  // The same by a zone's rules: spans of over an hour follow its clocks, so a day may have 25
  // hours.
  static result<histogram_axis> by_calendar(count_step step, const time_zone& zone,
                                            const ulid& from, const ulid& to);

  // For another node: BEGIN_MS,WIDTH_MS,SPANS, then SPAN:WIDTH_MS for each of another width.
  std::string text() const;
  static std::optional<histogram_axis> parse(std::string_view text, std::uint32_t spans_max);

  std::uint64_t begin_of(std::uint32_t bucket) const {
    return edges_ms ? (*edges_ms)[bucket] : begin_ms + bucket * width_ms;
  }
  std::uint64_t width_of(std::uint32_t bucket) const {
    return begin_of(bucket + 1) - begin_of(bucket);
  }
  // REQUIRES: no time before its beginning.
  std::uint32_t bucket_of(std::uint64_t ms) const {
    if (edges_ms) return bucket_by_edges(ms);
    const std::uint64_t at = (ms - begin_ms) / width_ms;
    return at < buckets ? static_cast<std::uint32_t>(at) : buckets - 1;
  }

 private:
  std::uint32_t bucket_by_edges(std::uint64_t ms) const;
};

// What is found out about matches beside their number. Immutable and thread-safe.
struct count_question {
  std::shared_ptr<const grouping> fields = {};   // null: none is read
  std::shared_ptr<const calculation> calc = {};  // null: lines are counted by value
  // In place of both: lines become samples of series, whose tables are charged to `memory`.
  std::shared_ptr<const series_question> series = {};
  std::shared_ptr<table_memory> memory = {};  // null: only the limits of one table hold
  // In place of fields, calc and series: this makes an empty table of a kind that is defined
  // elsewhere. That table is given every match, with its text.
  std::function<std::unique_ptr<aggregate>(const histogram_axis&)> make_table = {};
  std::shared_ptr<const block_question> of_blocks = {};  // Set if that table is a block_table.

  // `by` may be empty, and `calc` is as calculation.h has it. `ignore_case` applies to its
  // conditions. Error: invalid.
  static result<count_question> make(const std::vector<std::string>& by,
                                     const extraction& extracted,
                                     std::optional<std::string_view> calc = std::nullopt,
                                     bool ignore_case = false);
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
  // The table reads lines in its own way, so neither their number nor their fields can replace
  // them.
  bool reads_whole_lines() const { return asked_.series || asked_.make_table; }
  // Then each record has to be counted by itself, with its labels and its text.
  bool reads_lines() const { return by_fields() || reads_whole_lines(); }

  // So many at once. Their fields, where those are read, have to be added separately.
  void add(std::string_view topic, std::uint32_t bucket, std::uint64_t matches);
  void add(const record_view& r);
  // A plain count accepts the batches that give it the number of matches most cheaply.
  bool accepts(batch_kind kind) const;
  // Fails like aggregate::add_block(). REQUIRES: accepts() the kind of the batch's details.
  result<> add(const scan_batch& matches);
  // Call this after the last column batch, before the histogram is read or added to another.
  void flush_columns();
  // REQUIRES: the same question.
  void add(const time_histogram& other);
  void add(time_histogram&& other);
  // All that it has counted, for a node that asks the same question (docs/dev/node-protocol.md,
  // "Sums").
  std::string pack() const;
  // Adds what another one has packed. Error: corruption; then nothing was added.
  result<> add_packed(std::string_view bytes);

  // What stands for a text until equal records are merged, and such a record. REQUIRES:
  // reads_lines().
  std::string_view stand_in(const record_view& r);
  void add_stand_in(const record_view& r);

  std::uint64_t total() const { return total_; }
  const std::map<std::string, std::vector<std::uint64_t>, std::less<>>& by_topic() const {
    return topics_;
  }
  // A plain count has no table.
  const aggregate* table() const { return table_.get(); }
  aggregate* table() { return table_.get(); }
  // For the code that created the question and reads its result. Returns null for other tables.
  template <class Table>
  const Table* table_as() const {
    return dynamic_cast<const Table*>(table_.get());
  }
  template <class Table>
  Table* table_as() {
    return dynamic_cast<Table*>(table_.get());
  }
  // These ask the table, if there is one.
  bool full() const { return table_ && table_->full(); }
  std::size_t bytes() const;
  bool charges_itself() const { return table_ && table_->charges_itself(); }

 private:
  std::unique_ptr<aggregate> choose_table() const;
  result<> add_columns(std::span<const match_total> totals, const column_batch& columns);
  bool unpack(bytes_reader& in);
  void count(std::string_view topic, std::uint32_t bucket, std::uint64_t matches);

  histogram_axis axis_;
  count_question asked_;
  std::map<std::string, std::vector<std::uint64_t>, std::less<>> topics_;
  std::uint64_t total_ = 0;
  std::unique_ptr<group_reader> reader_;
  std::unique_ptr<aggregate> table_;
  std::unique_ptr<column_sink> columns_;
};

// The answer, as one object on one line. The table decides its form; a plain count gives
// {"from":..., "width_ms":..., "total":..., "counts":[...], "topics":{"web":[...], ...},
// "answer":{...}}.
std::string to_json(const time_histogram& h, const coverage& c, const query_stats& s,
                    const count_report& report = {});
inline constexpr std::size_t values_shown_usually = 20;

}  // namespace oklog
