// The CPU-heavy part of writing one block: encoding it, and computing its digest, filter, summary
// and patterns. Tasks share no mutable state apart from the maker's encoders, so several can run at
// once (rule K61).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "oklog/segment/summaries.h"
#include "store/scan/kept_shapes.h"
#include "store/summary/level_formats.h"
#include "store/write/column_maker.h"

namespace oklog {

// Waking a helper costs more than processing a block with less text.
inline constexpr std::size_t shared_block_bytes_min = std::size_t{16} * 1024;

// Returns true if `next` must begin a new block. REQUIRES: `block` is not empty.
bool ends_before(const batch& block, const record_view& next, bool columnar);

// The indexes that a block had in its previous file. Whatever is missing is computed again.
struct block_indexes {
  block_filter filter;
  std::optional<block_summary> summary;
};

// A block with everything that the file's writer needs.
struct finished_block {
  encoded_block encoded;
  set_digest digest = {};
  block_filter filter = {};
  block_summary summary = {};
  std::vector<stream_share> shares = {};
  block_patterns patterns = {};
};

struct block_task {
  batch records;                      // They all have the same topic.
  std::optional<std::string> source;  // The key under which `column_maker` tracks earlier attempts.

  // These are set if the block is copied from another file.
  std::optional<encoded_block> copy;
  std::vector<columns::text_span> copied_ids;
  block_indexes indexes;

  std::optional<column_attempt> attempt;  // This is set if columns should be tried.
  bool is_long = false;                   // The records may be too many for one text block.
  bool packs_ids = false;
  bool needs_summary = false;
  bool needs_shares = false;
  bool needs_patterns = false;
  shortcut_set disabled;
  level_formats formats;  // The summary depends on them.

  std::vector<finished_block> blocks;
  result<> outcome;

  // Sets `blocks` and `outcome`. `maker` may be null unless there is an attempt.
  void run(column_maker* maker);

 private:
  result<> encode(column_maker* maker);
  result<> add_text(const batch& lines);
  result<> add(encoded_block block, const batch& lines, std::span<const columns::text_span> ids);
};

}  // namespace oklog
