// The interface for aggregations. A `time_histogram` holds one next to its count of matches.
//
// Each scan and each node fills its own table, and the tables can be merged in any order. Only one
// thread at a time may change a table.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/coverage.h"
#include "oklog/query/pattern_question.h"
#include "oklog/query/scan_batch.h"

namespace oklog {

class bytes_reader;
class group_reader;
class new_patterns;
class time_histogram;

struct counted_line {
  const record_view& record;
  std::uint32_t span;    // The index of the histogram's time bucket.
  group_reader* fields;  // Null if the query uses no fields.
};

// Options for formatting a result. Each kind of aggregation reads only the options it needs.
struct count_report {
  std::size_t shown_max = 10;               // The most values, groups or patterns to show.
  bool over_time = true;                    // If false, the whole range has one total.
  std::optional<bool> done = std::nullopt;  // True if no further update follows.
  pattern_order order = pattern_order::rare;
  const new_patterns* only_new = nullptr;  // If null, all patterns are shown.
  std::uint64_t min_lines = 0;             // A calculation ranks smaller groups last.
};

// Adds column batches to a table. It caches what it has learned about each value's number, so all
// of its batches must come from the same access path.
class column_sink {
 public:
  virtual ~column_sink() = default;
  // These enclose the add() calls for one block. end_block() fails if `ids.read` has failed.
  virtual void begin_block(const block_ids& /*ids*/) {}
  virtual result<> end_block() { return {}; }
  // REQUIRES: `lines` is not empty.
  virtual void add(std::span<const coded_field> fields, std::span<const std::uint32_t> lines,
                   std::uint32_t span) = 0;
  // Adds the counts that are still buffered to the table.
  virtual void flush() {}
  virtual std::size_t bytes() const { return 0; }
};

// The time range of a block in milliseconds, and the end of the part that a query reads.
struct block_times {
  std::uint64_t first_ms;
  std::uint64_t last_ms;
  std::uint64_t read_until_ms;
};

class aggregate {
 public:
  virtual ~aggregate() = default;

  virtual void add_line(const counted_line& line) = 0;
  // Returns a stand-in, which replaces a line's text until duplicates from replicas are removed.
  // Different texts need different stand-ins. The default is the text itself. The result is valid
  // until the next call. For a query with fields, `group_reader` makes the stand-ins instead.
  virtual std::string_view stand_in(const record_view& r) { return r.text; }
  virtual void add_stand_in(const counted_line& line) { add_line(line); }

  // A table overrides one of the next five functions for each kind of batch that it accepts.
  virtual bool accepts(batch_kind /*kind*/) const { return false; }
  // Adds several lines that have the same values in all of the query's fields.
  virtual void add_alike(std::span<const std::vector<std::string_view>> /*found*/,
                         std::uint32_t /*span*/, std::uint64_t /*lines*/) {}
  virtual std::unique_ptr<column_sink> open_columns(group_reader& /*reader*/) { return nullptr; }
  virtual void add_patterns(const pattern_batch& /*batch*/) {}
  virtual void add_samples(const sample_batch& /*batch*/) {}
  // If `block.read` fails, returns its error and adds nothing. REQUIRES: the block has lines.
  virtual result<> add_block(const shaped_lines& /*block*/) { return {}; }

  // A scan can cache the result of each block. Tables with equal keys get the same result from the
  // same lines. The default of nullopt means that results are not worth caching.
  virtual std::optional<std::string> cache_key(const block_times& /*times*/) const { return {}; }
  // Serializes a table with one time bucket, which add_cached() can add to any bucket of another.
  virtual void pack_for_cache(std::string& out) const { pack(out); }
  virtual bool add_cached(bytes_reader& in, std::uint32_t /*span*/) { return unpack(in); }

  // REQUIRES: `table` has the same query and time axis, and therefore the same class.
  virtual void merge(const aggregate& table) = 0;
  // Serializes the table for another node (docs/dev/node-protocol.md, "Sums").
  virtual void pack(std::string& out) const = 0;
  // Deserializes the table, and returns false if the bytes are invalid. REQUIRES: it is empty.
  virtual bool unpack(bytes_reader& in) = 0;

  // Returns true if the query is certain to fail, so the remaining lines need not be read.
  virtual bool full() const { return false; }
  // Returns the table's approximate memory use.
  virtual std::size_t bytes() const = 0;
  // Returns true if the table itself, not its owner, reserves memory in `count_question::memory`.
  virtual bool charges_itself() const { return false; }

  // Formats `h`, which owns this table, as one line of JSON. The default formats a plain count.
  virtual std::string to_json(const time_histogram& h, const coverage& c, const query_stats& s,
                              const count_report& report) const;

 protected:
  aggregate() = default;
  aggregate(const aggregate&) = default;
  aggregate(aggregate&&) = default;
  aggregate& operator=(const aggregate&) = default;
  aggregate& operator=(aggregate&&) = default;
};

}  // namespace oklog
