// Gives the access paths the parts of one block. Each part is loaded when it is first needed and
// does not change afterwards, so a path reuses whatever earlier paths have loaded.
//
// The functions fail with `io`, `corruption` (also if the block does not match its index entry),
// `invalid` (a newer format) or `cancelled`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "oklog/segment/block_reader.h"
#include "store/scan/columns/column_search.h"
#include "store/scan/scan_labels.h"
#include "store/scan/scan_task.h"

namespace oklog {

// A block's runs of IDs, and which of them the query selects by topic and labels.
struct chosen_runs {
  block_columns ids;
  block_choice choice;

  // Returns the conditions that depend on the text, or nullopt if they differ between runs or if
  // any run is excluded or has CSV columns.
  std::optional<where_clause::condition_bits> open_for_all() const;
};

error search_stopped();

class block_view {
 public:
  // Each view belongs to one task, which searches the keys in `range`.
  block_view(const scan_task& of, const key_range& range, stream_chooser& chooser, query_stats& to)
      : task(of), plan(*of.plan), q(of.q), wanted(range), stats(to), chooser_(chooser) {}

  const scan_task& task;
  const scan_plan& plan;
  const query& q;
  const key_range wanted;
  query_stats& stats;

  // Every call of open() is followed by one of close(), even if it fails.
  result<> open(const scan_block& block, const erased_ptr& erased);
  void close();

  const scan_block& block() const { return *block_; }
  const block_ref& ref() const { return block_->ref; }
  // The runs and the selection exclude these lines. A path that uses neither must skip them itself.
  const erased_lines& erased() const { return parts_.erased; }
  // The time buckets that batches refer to. use_one_bucket() lasts until the next block.
  const histogram_axis& axis() const { return parts_.one_bucket ? one_bucket_ : plan.empty.axis(); }
  void use_one_bucket() { parts_.one_bucket = true; }
  bool is_wanted_whole() const { return wanted.holds(block_->first) && wanted.holds(block_->last); }
  // Returns true if the block is in a store's file, has one topic, and has no duplicates anywhere.
  bool is_unique() const { return block_->alone_in_topic && ref().sorted && !ref().topic.empty(); }
  // Returns true if the block's columns are likely to be cheaper than its text.
  bool prefers_columns() const;
  // Returns true if runs() has IDs that are only as precise as a count needs (coarse_runs.h).
  bool has_coarse_runs() const;
  // Makes runs() return exact IDs until the next block. This invalidates its earlier result.
  void use_exact_ids();

  result<std::string_view> header();  // REQUIRES: the block is in a file.
  // Returns one run for each stream, and ignores erasures. REQUIRES: the block is in a file.
  result<const chosen_runs*> streams();
  std::vector<std::uint32_t> find_alike_streams();  // REQUIRES: streams() has succeeded.
  result<const chosen_runs*> runs();
  result<block_choice> choose(const block_columns& ids) { return chooser_.choose(ref(), ids); }
  // Returns true if no record occurs twice, either in this block or in another one.
  result<bool> can_count_in_place();

  // Returns false for text and template blocks, in which only parsing the text finds the fields.
  result<bool> has_field_columns();
  // The next four functions require a columnar block. The first one returns null if the block's
  // patterns cannot be computed from its columns.
  result<columns::reader*> open_for_patterns();
  column_search& columns();
  result<const line_selection*> selection();
  // Makes the same selection without decoding IDs. REQUIRES: the whole block is wanted, and the
  // query treats all of its streams alike.
  result<const line_selection*> select_without_ids();
  // Returns null if no path has asked for the selection.
  const line_selection* known_selection() const {
    return parts_.selection ? &*parts_.selection : nullptr;
  }

  result<std::string_view> text();
  // The next three functions require that text() has succeeded.
  bool records_are_lines() const;
  result<batch> records() const { return ref().memory ? *ref().memory : reader_.records(); }
  std::string take_text() { return reader_.take_text(); }  // The block must be in a file.
  // Sets `out` to the level of each line of a text or template block. Returns false if a line
  // without a level may still have a field of that name.
  result<bool> read_levels(std::vector<line_level>& out);

  record_packer& packer();
  scan_timer time(duration query_stats::*stage) const { return {plan.clock, stats.*stage}; }
  // Fails unless the IDs lie in the range that the index gives for the block.
  result<> check_ids(const ulid& min, const ulid& max) const;

 private:
  struct parts {
    erased_lines erased;
    bool one_bucket = false;
    bool exact_ids = false;
    std::string_view header;
    std::optional<chosen_runs> streams;
    std::optional<chosen_runs> runs;
    column_search* columns = nullptr;
    std::optional<line_selection> selection;
    bool has_text = false;
  };

  result<block_columns> read_ids();
  result<const line_selection*> select(const block_columns& ids, const block_choice& choice);

  stream_chooser& chooser_;
  const histogram_axis one_bucket_;
  const scan_block* block_ = nullptr;
  parts parts_;
  std::string buffer_;
  block_reader reader_;
  std::unique_ptr<record_packer> packer_;
};

}  // namespace oklog
