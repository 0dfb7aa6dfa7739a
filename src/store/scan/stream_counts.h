// Counts the lines of a block where a question needs no more of them than their stream, their time
// and perhaps their level; its summary may say that they lack other fields. Labels are read once
// for each stream and span.
#pragma once

#include <cstdint>
#include <span>

#include "oklog/query/histogram.h"
#include "store/scan/scan_labels.h"
#include "store/scan/scan_run.h"

namespace oklog {

enum class count_needs : std::uint8_t { streams, levels, text };

class stream_counter {
 public:
  // All five outlive it. `choice` was made of `ids`.
  stream_counter(const block_ref& ref, const block_columns& ids, const block_choice& choice,
                 const where_clause& where, time_histogram& counts)
      : ref_(ref), ids_(ids), choice_(choice), where_(where), counts_(counts) {}

  count_needs needs();
  // Returns the number of matches. `levels` has one for each line, or is empty if none are needed.
  std::uint64_t count(const key_range& wanted_ids, std::span<const line_level> levels);

 private:
  count_needs needs_of(std::size_t run);
  count_needs needs_of(const field_name& name, const label_set* labels) const;
  std::uint64_t add(std::size_t run, std::uint32_t span, line_level level, std::uint64_t lines);

  const block_ref& ref_;
  const block_columns& ids_;
  const block_choice& choice_;
  const where_clause& where_;
  time_histogram& counts_;
};

}  // namespace oklog
