// The interface for aggregations that process all matches of a block at once. They receive each
// line's pattern and read the text of only a few lines. Scans cache the result for each block.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "oklog/query/fields.h"
#include "oklog/query/histogram.h"
#include "oklog/query/tables/table_question.h"

namespace oklog {

struct shaped_lines {
  struct source {
    record_origin origin;
    std::string_view service;
    std::optional<line_level> level;  // Set if labels, CSV columns or a format determine it.
  };
  struct line {
    ulid id;
    std::uint32_t source = 0;
    std::uint32_t shape = 0;
  };
  using texts = std::vector<std::string_view>;

  std::uint64_t last_ms = 0;  // The end of the queried part of the block.
  bool skimmed = false;       // If true, only levels are known, and `read` is unavailable.
  std::vector<source> sources;
  std::vector<masked_line> shapes;
  std::vector<line> lines;  // Sorted by time.
  // Reads the text of one or more lines, given strictly ascending indexes into `lines`. Call it
  // only once. Fails with `io` or `corruption`.
  std::function<result<texts>(std::span<const std::uint32_t>)> read;

  line_level level_of(const line& l) const {
    return sources[l.source].level.value_or(shapes[l.shape].level);
  }
};

// Returns the source of a line, which is valid until the reader's next call. If `text` is empty,
// returns the default source, which applies to the stream's lines that have no service field.
shaped_lines::source source_of(const record_origin& origin, std::string_view text,
                               field_reader& reader, const format_choice& formats = {});

class block_table;

class block_question : public table_question, public std::enable_shared_from_this<block_question> {
 public:
  virtual std::unique_ptr<block_table> make_table() const = 0;
  // Queries with equal keys produce the same packed table for a block that ends at `last_ms`.
  virtual std::string cache_key(std::uint64_t last_ms) const = 0;
  // If this returns false, the table may receive approximate IDs that are accurate to the second.
  virtual bool needs_ids() const = 0;
  // Returns true if a block in this range needs only its lines' levels. REQUIRES: !needs_ids().
  virtual bool may_skim(std::uint64_t /*first_ms*/, std::uint64_t /*last_ms*/) const {
    return false;
  }

  count_question as_count() const;
  // Returns the log formats of the query that this table belongs to.
  const format_choice& formats() const { return formats_; }

 protected:
  explicit block_question(format_choice formats = {}) : formats_(std::move(formats)) {}

 private:
  format_choice formats_;
};

// The histogram of a block table has one time bucket. unpack() can also add to a non-empty table.
class block_table : public aggregate {
 public:
  virtual const block_question& question() const = 0;
  bool accepts(batch_kind kind) const final { return kind == batch_kind::shaped_lines; }
  result<> add_block(const shaped_lines& block) override = 0;
  std::optional<std::string> cache_key(const block_times& times) const final;

  // The default implementation packs the other table and unpacks it into this one.
  void merge(const aggregate& table) override;
};

}  // namespace oklog
