// What answering a query cost, and what the answer covers (rules K19, K20).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/base/time.h"
#include "oklog/query/coverage_gap.h"
#include "oklog/query/query_profile.h"
#include "oklog/query/source_coverage.h"

namespace oklog {

// Parts add up. Durations are summed over threads.
struct query_stats {
  std::uint64_t nodes_queried = 0;
  std::uint64_t segments_queried = 0;
  std::uint64_t max_data_set_bytes = 0;  // of text that the blocks in question hold
  std::uint64_t error_count = 0;
  std::uint64_t blocks = 0;                 // all that were considered, and of them:
  std::uint64_t blocks_skipped_time = 0;    // outside of from and to
  std::uint64_t blocks_skipped_topic = 0;   // of other topics
  std::uint64_t blocks_skipped_label = 0;   // of streams with other labels
  std::uint64_t blocks_skipped_filter = 0;  // cannot match, by their n-gram filters
  std::uint64_t blocks_counted = 0;         // counted from the index alone
  std::uint64_t blocks_read = 0;            // a block that is read twice counts twice
  std::uint64_t blocks_cached = 0;          // of these, decoded in memory already
  std::uint64_t bytes_read = 0;             // of blocks, from files
  std::uint64_t filter_bytes_read = 0;
  std::uint64_t bucket_requests = 0;
  std::uint64_t bucket_bytes = 0;     // that these have read
  std::uint64_t id_part_blocks = 0;   // fetched because filters know only whole ids
  std::uint64_t text_bytes = 0;       // decoded
  std::uint64_t records_matched = 0;  // given out or counted
  bool unlabelled = false;  // records were passed over, since nobody knows their labels (rule K28)
  duration plan_time{};     // choosing blocks, filters included
  duration read_time{};
  duration decode_time{};
  duration search_time{};
  duration merge_time{};  // ids, order, formatting
  query_profile profile = {};
  void add(const query_stats& other);
};

enum class coverage_state { full, degraded, partial };
std::string_view name(coverage_state s);

// On one node: partial where a segment could not be read or lies in quarantine with an unknown
// range. Of a cluster: node/coverage/verdict.h.
struct coverage {
  coverage_state state = coverage_state::full;
  coverage_gaps missing;                   // which source, why
  coverage_gaps given_up;                  // by hand or by a rule, and so not missed
  std::optional<wall_time> since;          // complete from here on: the retention floor
  std::optional<source_coverage> sources;  // none: nothing is claimed of those who write
  // Set if the range begins earlier, and the node has a bucket: older lines are read from there.
  std::optional<wall_time> on_disks_since;
  // Before this time a store has deleted lines early, to stay within its limit on size.
  std::optional<wall_time> size_floor;
  // Whether `since` is due to that limit, and not to the age of the lines.
  bool cut_by_size() const { return since && size_floor >= since; }
  // Returns the gaps of the kind `ingester_unreachable`, which a result of any state can have.
  coverage_gaps unreachable_ingesters() const;
  // Returns true if the result is partial or has such a gap (rule K19).
  bool may_lack_lines() const;
  // Says why lines before `since` are missing. REQUIRES: `since` is set.
  std::string since_sentence() const;
  // Of both together: the worse state, the later floor, the sources that claim less; no sentence
  // twice.
  void add(const coverage& other);
  // Notes one source that is missing for good: the state becomes partial.
  void add_missing(coverage_gap gap);
  void add_missing(gap_kind kind, std::string sentence);
  // Notes that records were passed over because nobody knows their labels (rule K28).
  void add_unlabelled();
  // Notes that added parts were asked for, and that this source is too old to give them (rule K32).
  void add_without_added_parts(const std::string& who);
};

// {"coverage":"partial","missing":[...],"since":"...", "records":..., ...}: one object, one line.
// Of very many sentences the first, and how many more there are.
std::string to_json(const coverage& c, const query_stats& s);
// The same for a trailer, with fewer sentences where need be: curl and Go's client break off an
// answer whose trailers are over 4 KiB.
inline constexpr std::size_t trailer_bytes_max = 3500;
std::string to_trailer(const coverage& c, const query_stats& s);

// The same read again, as another node has sent it. Numbers that are missing are 0, durations are
// whole microseconds. Error: corruption, where it is none, or over 1 MiB.
struct answer_summary {
  coverage covered;
  query_stats stats;
  // How many of these who answers has understood: an older node says nothing of them, and has left
  // them out (rule K32).
  std::uint64_t where = 0;       // conditions on labels and topics
  std::uint64_t conditions = 0;  // query::conditions()
  std::uint64_t extracts = 0;    // patterns that define fields
  std::uint64_t measured = 0;    // grouping::measured()
  // By which rules (fields.h) it has read lines, to choose or to count them; 0: it does not say.
  std::uint64_t field_rules = 0;
  // By the clock that dates its lines, unix; 0: it does not say.
  std::uint64_t now_ms = 0;
  // Of an ingester: it has pinned no record from before this time; 0: it does not say.
  std::uint64_t holds_from_ms = 0;
  // By which rules (shape.h) it has made the shapes that were asked about; 0: it has not.
  std::uint64_t shape_rules = 0;
  // By which rules (series_question.h) it has made the samples of a metric query; 0: it has not.
  std::uint64_t series_rules = 0;
  std::uint64_t search = 0;  // 1: it knows search= and i=fold
  std::uint64_t bare = 0;    // 1: it was asked for added parts, and gives them
  // Names the erased records that it knows in the range that was asked for (rule E5); empty: none.
  std::string erased = {};
  // The version of the label rules (label_rules.h) that the node applied, or 0 if it does not say.
  std::uint64_t label_rules = 0;
};
std::string to_json(const answer_summary& s);
result<answer_summary> parse_summary(std::string_view json);

}  // namespace oklog
