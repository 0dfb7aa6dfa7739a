// Decides for each source (a topic or a service within it) whether to store its records as fields,
// as templates or as text, in that order of preference, and builds the columnar blocks. It
// remembers which encodings failed for each source, so that retrying them costs almost nothing. Its
// methods are blocking, and only one job may use it at a time. Only build() is thread-safe.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/time.h"
#include "oklog/columns/encoder.h"
#include "oklog/env/guarded.h"
#include "oklog/segment/block.h"
#include "oklog/segment/store_segment.h"
#include "store/write/column_rules.h"

namespace oklog {

struct column_counts {
  std::uint64_t raw_bytes = 0;   // The size of the text that was converted to columns.
  std::uint64_t mismatches = 0;  // Blocks that failed round-trip verification and stayed as text.
};

// Describes the recent attempts to use one encoding for one source.
struct encoding_history {
  bool columnar = false;           // True if the last block was accepted in this encoding.
  std::uint64_t skipped_left = 0;  // The number of bytes to skip before trying columns again.
  unsigned refusals = 0;           // The number of consecutive failed attempts.
  double accepted_share = 0;  // Columns below this fraction of the text size skip the comparison.
  unsigned uncompared = 0;    // The number of blocks since the last size comparison.

  void skip(std::size_t bytes) { skipped_left -= std::min<std::uint64_t>(skipped_left, bytes); }
};

struct source_history {
  encoding_history fields;
  encoding_history templates;
  bool had_fields = false;  // The result of finds_fields() when fields last were not in use.
};

// An attempt to build one block. It has a copy of its source's history, so that attempts can run
// concurrently. They then learn from each other a few blocks later.
struct column_attempt {
  source_history past;
  bool defers_templates = false;  // If true, free text stays text until a merge encodes it.
  column_counts counts = {};
  std::vector<columns::text_span> ids = {};  // The positions of the IDs in the block's text.
};

// Blocks with less text gain too little from columns. Compaction later merges them with others.
inline constexpr std::size_t columnar_bytes_min = std::size_t{32} * 1024;

class column_maker {
 public:
  explicit column_maker(std::uint64_t seed);
  ~column_maker();

  // Sets whether free text may be stored as templates and variables (-store.columns=all).
  void allow_templates(bool yes) { templates_ = yes; }
  bool allows_templates() const { return templates_; }
  // Names the partitions whose next file will soon be merged with other small files (rule L5).
  void expect_merges(std::set<partition> partitions) { merged_soon_ = std::move(partitions); }
  bool expects_merge(const partition& where) const { return merged_soon_.contains(where); }

  // Returns true if the source's next records should be collected for make().
  bool is_worth_trying(std::string_view source);
  // Returns true if a text block's records should be collected for make() instead of being copied.
  // Here and in make(), an empty `source` means the records' topic.
  bool wants(const batch& records, std::string_view source = {});
  // Returns nullopt if the records should remain text. REQUIRES: they all have the same topic.
  std::optional<encoded_block> make(const batch& records, std::string_view source = {});
  // Returns the positions of the IDs in the text of the most recently built block.
  const std::vector<columns::text_span>& ids() const { return ids_; }
  // These are the three steps of make(). Several threads may call build() at once.
  column_attempt begin_attempt(std::string_view source) { return {history_of(source)}; }
  std::optional<encoded_block> build(const batch& records, column_attempt& attempt);
  void end_attempt(std::string_view source, const column_attempt& attempt);
  // Records that `bytes` of the source's data were written as text.
  void note_text(std::string_view source, std::size_t bytes);
  // Guesses whether most records have fields, by sampling a few that contain no line feed.
  bool finds_fields(const batch& records);
  // Guesses whether one of the allowed encodings suits the records that contain no line feed.
  bool may_suit(const batch& records) { return templates_ || finds_fields(records); }

  column_counts take_counts();
  // Frees the encoders that have not been needed for a while. Call it regularly between jobs.
  void release_unused_encoders(boot_time now);

 private:
  class block_encoder;
  struct encoder_stack {
    std::vector<std::unique_ptr<block_encoder>> idle;
    std::size_t unused = 0;  // This many encoders at the bottom have been idle since `released_`.
  };

  source_history& history_of(std::string_view source);

  std::uint64_t seed_;
  column_rules rules_;
  env::guarded<encoder_stack> encoders_;
  boot_time released_;
  std::vector<columns::text_span> ids_;
  std::map<std::string, source_history, std::less<>> sources_;
  column_counts counts_;
  std::set<partition> merged_soon_;
  bool templates_ = false;
};

}  // namespace oklog
