// Defines an erasure and its file format (docs/dev/format.md). Usable from any thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/query.h"
#include "oklog/record/erased_records.h"

namespace oklog {

// Every node keeps all erasure lists in memory, at 64 bytes per record. The first two constants
// limit the records of one erasure and of all erasures. An erasure that exceeds them is refused,
// unless it covers whole topics. At the `with_late` limits, erasures stop matching late lines.
inline constexpr std::size_t erasure_records_max = 1'000'000;
inline constexpr std::size_t erased_records_max = 5'000'000;
inline constexpr std::size_t erasure_records_with_late_max = 2'000'000;
inline constexpr std::size_t erased_records_with_late_max = 6'000'000;
inline constexpr std::size_t erasures_max = 10'000;
// This is large enough to merge two lists that each exceeded the record limit in a network split.
inline constexpr std::uint64_t erasure_file_bytes_max = std::uint64_t{256} << 20;

struct lines_of_day {
  std::string topic;
  std::string day;  // A UTC date, such as "2026-12-22".
  std::uint64_t lines = 0;
  friend bool operator==(const lines_of_day&, const lines_of_day&) = default;
};

// Summarizes the search results that the admin saw before confirming the erasure.
struct erasure_findings {
  std::uint64_t lines = 0;
  std::vector<lines_of_day> days;    // Sorted by topic, then by day.
  std::uint64_t more_days = 0;       // The number of entries that did not fit in `days`.
  std::uint64_t audit_lines = 0;     // Matches in the audit topic, which are not erased.
  std::vector<std::string> hosts;    // The sending hosts. Deleted along with the query (rule E13).
  std::uint64_t more_hosts = 0;      // The number of hosts that did not fit in `hosts`.
  std::vector<std::string> outputs;  // Matching outputs and alerts ("transfer NAME", "alert NAME").
  std::vector<std::string> cases;    // One sentence for each case that contains matching lines.
  std::vector<std::string> missing;  // Describes the data that the search could not reach.
  bool searched_everything = true;
  bool takes_late_lines = true;  // False with -once or if the query has a negation (rule E2).
  friend bool operator==(const erasure_findings&, const erasure_findings&) = default;
};
void forget_hosts(erasure_findings& found);

// These facts are fixed once the erasure is confirmed, except that the host names are deleted with
// the query, and an admin may shorten a whole-topic erasure that ends in the future (rule E18).
struct erasure_facts {
  ulid id;
  std::string who;
  wall_time confirmed;  // When the admin confirmed the preview. See erasure::confirmed_at().
  ulid from;  // The query's range is [from, to].
  ulid to;
  erasure_findings found;
  friend bool operator==(const erasure_facts&, const erasure_facts&) = default;
};

// Records that a store has verified that none of the lines remain on any disk or in the bucket.
struct erasure_end {
  std::uint64_t records = 0;  // The number of erased records at the time of the check.
  wall_time at;
  std::uint64_t disks = 0;
  friend bool operator==(const erasure_end&, const erasure_end&) = default;
};

struct erasure {
  erasure_facts facts;
  // The query without its time range, possibly with a parser version mark (erasure_reading.h).
  // Empty if the query was deleted, or if this erasure was loaded from a bucket.
  parameters question;
  bool question_deleted = false;                         // See rule E13.
  erased_ptr list = std::make_shared<erased_records>();  // Never null.
  std::optional<erasure_end> end;
  // If set, an admin has stopped the erasure, so lines that arrive after this time are kept. This
  // time and the query are deleted once all earlier lines have been searched (rule E13).
  std::optional<wall_time> stopped;
  // For a whole-topic erasure, the number of late lines that each node has discarded, keyed by node
  // ID. Each node increments only its own count. See also add_confirmation().
  std::map<std::string, std::uint64_t> discarded;

  // Returns true if the erasure covers whole topics for a time range ("closed ranges", rule E18).
  // It then has no query, and lists individually only the stored lines with later timestamps.
  bool closes_topics() const { return !list->closed().empty(); }
  std::vector<std::string> closed_topics() const;
  // Returns the number of erased lines, including lines that arrived late.
  std::uint64_t lines() const;
  // A finished erasure becomes unfinished again when late lines are added to its list.
  bool finished() const { return end && end->records >= list->size(); }
  // Returns when a node first found that enough stores had saved the erasure (rule E20).
  std::optional<wall_time> confirmed_at() const;
  // Records that time as a key of `discarded` with a count of zero. Older versions keep, merge and
  // hash those keys, whereas they would drop a new field and then fetch the erasure endlessly.
  void add_confirmation(wall_time time);
  // Hashes all mutable state. Two copies with the same hash do not need to be merged.
  hash128 state() const;
};
using erasure_ptr = std::shared_ptr<const erasure>;

// Returns a copy of `list` that erases each of `topics` entirely for the time range in `facts`. Any
// earlier whole-topic ranges in `list` are replaced.
erased_ptr with_closed_ranges(const erased_records& list, const std::vector<std::string>& topics,
                              const erasure_facts& facts);

// Merges two copies of one erasure (rule E3). A deleted query stays deleted, and a shortened range
// stays shortened. If `b` adds no records, the result shares the list of `a`.
erasure united(const erasure& a, const erasure& b);

// If `with_question` is false, the query and the names of the sending hosts are omitted.
std::string encode_erasure(const erasure& e, bool with_question = true);
// Fails with `corruption`, or with `invalid` if the format is too new. Errors never quote the file.
result<erasure> decode_erasure(std::string_view bytes);

}  // namespace oklog
