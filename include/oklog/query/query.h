// A query: what a person asked, checked. One value for the CLI, HTTP and the scan.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "oklog/base/time.h"
#include "oklog/query/coverage.h"
#include "oklog/query/histogram.h"
#include "oklog/query/matcher.h"
#include "oklog/query/where.h"

namespace oklog {

class erased_records;
class id_set;
class sought_shapes;

enum class output_format { text, json, raw, csv };
enum class output_order { ascending, descending };  // by ULID

// Records around each match that are shown with it.
struct context_lines {
  std::uint32_t before = 0;
  std::uint32_t after = 0;
  bool all_streams = false;  // neighbours in the order of all records, not of the match's stream
  // If true, streams with equal labels are one source. The node that runs the query clears this
  // while the cluster has older nodes, which cannot look up such sources.
  bool by_labels = true;
  bool wanted() const { return before > 0 || after > 0; }
};
inline constexpr std::uint32_t context_lines_max = 1000;

inline constexpr std::uint64_t no_limit = ~0ULL;

inline constexpr duration stream_window_default = std::chrono::seconds(3);
inline constexpr duration stream_window_min = std::chrono::milliseconds(100);

// How far the clocks of two members may be apart.
inline constexpr std::uint64_t clock_skew_max_ms = 5 * 60'000;
// A question that ends now goes on for so long: what an ingester whose clock was ahead has taken is
// no less there.
inline constexpr std::uint64_t dated_ahead_max_ms = 24 * 60 * 60'000;

struct query {
  ulid from = ulid_min;               // inclusive
  ulid to = ulid_max;                 // inclusive
  std::uint64_t ahead_ms = 0;         // of `to`: what lies in the future, where it ends now
  bool from_given = false;            // not the default
  std::vector<std::string> patterns;  // any of them; none: everything
  bool regex = false;
  bool ignore_case = false;
  bool fold_case = false;            // i=fold: any case for the patterns, but for nothing else
  bool has_search = false;           // search= was given; it is now in the patterns and in `where`
  bool invert = false;               // the records that no pattern matches
  std::vector<std::string> also;     // and each of these does
  std::vector<std::string> without;  // and none of these
  std::shared_ptr<const entry_list> list;  // and an entry of this occurs; usually null
  std::vector<std::string> topics;         // sorted, each once; empty: all
  where_clause where;                      // and of these labels and topics
  extraction extracted;                    // fields that the question defines
  // The value of `log_format`, which is the name of a format or `no_format`. If it is empty, the
  // label of each stream decides. The resulting choice is `extracted.formats()`.
  std::string format_name;
  // A hint: lines that tell nothing about these shapes may be left out. Usually null.
  std::shared_ptr<const sought_shapes> sought;
  // If set, only records with these IDs match. Such a query must list its matches, not count them.
  std::shared_ptr<const id_set> only_ids;
  // Records that no answer may have (rule E5). It is no parameter: each node sets its own list
  // before it reads. Null: none.
  std::shared_ptr<const erased_records> erased;
  bool labels = false;  // labels=1: in text, too
  // bare=1: lines are shown without their added parts, but searched as they are. Whoever reads
  // record_view::added sets it, too: the answer then says if a node is too old to give them.
  bool bare = false;
  output_format format = output_format::text;
  std::vector<std::string> fields;  // the columns of csv (record_cells.h)
  bool format_fields = false;       // format_fields=1: JSON has the fields of a line's log format
  bool internal_labels = false;     // internal=1: a list of fields includes the labels `oklog.*`
  bool for_spreadsheet = false;     // summary=false with csv: begins with a byte order mark
  output_order order = output_order::ascending;
  std::uint64_t limit = no_limit;  // at most so many matches, the first in order
  context_lines context;
  std::uint32_t buckets = 60;               // of a histogram
  bool count_only = false;                  // count=1: the number alone
  bool summary_line = false;                // summary=1: the coverage once more, behind the records
  bool mark_continuations = false;          // continuation=mark: '+' instead of SP behind the ULID
  duration window = stream_window_default;  // of a stream: how long it looks for duplicates
  bool without_audit = false;               // audit=no: nothing of audit_topic
  bool disks_only = false;                  // bucket=no
  bool without_totals = false;  // what it has cost is not said: that would tell of other topics
  std::shared_ptr<const matcher> match;  // of all patterns; never null in a parsed query

  // How many conditions there are that an older node does not know, and leaves out.
  std::size_t conditions() const {
    return also.size() + without.size() + where.asking_text() + (list ? 1 : 0);
  }
  // Returns true if `format_name` is not a built-in format, and bind_formats() has not found it.
  // Such a query can be validated, saved and sent to a node, but it must not be run.
  bool lacks_format() const;
  bool wants_topic(std::string_view topic) const;
  bool asks_topics() const { return !topics.empty() || where.asks_topics(); }
  // Whether each record comes with its labels.
  bool shows_labels() const {
    if (context.wanted() && !context.all_streams) return true;  // they name a match's process
    return labels || format == output_format::json || format == output_format::csv;
  }
  // Whether who puts answers together has to know them.
  bool needs_labels() const { return shows_labels() || where.asks_labels(); }
  // The end as it was asked for. Before `from` where that is a record of a clock that is ahead.
  ulid asked_to() const { return ahead_ms == 0 ? to : ulid::highest(to.ms() - ahead_ms); }
};

// Decoded URL parameters, in order. Of one that is given twice the first counts, except `topic`,
// `where`, `extract`, `search`, `q`, `and` and `not`, of which all do.
using parameters = std::vector<std::pair<std::string, std::string>>;

// from, to: ULID (compared whole), RFC 3339, duration ago ("5m", "-5m"), or "now". A missing `from`
// is an hour ago, a missing `to` is now. Times are whole milliseconds, both ends inclusive; with
// `to` at now come those, too, that were stamped by clocks which were up to dated_ahead_max_ms
// ahead.
// search: search.h; case: any, exact. i=fold: query::fold_case.
// where: where.h. extract: extraction.h. regex, i, invert, count, summary, labels, bare: yes where
// present, unless false, 0 or no. order: asc, desc. limit: from 1. before, after: 0 to
// context_lines_max; context: stream, all. fields: names with commas between them. audit=no leaves
// out audit_topic, bucket=no the bucket. buckets: 1 to histogram_buckets_max. Other parameters are
// ignored. `window` that cannot be read is its default, as in Go. Errors: invalid, with the
// parameter's name, its value (escaped and cut), and what was expected.
// list: the name of `list`, which the caller has looked up. Without that it is an error.
result<query> parse_query(const parameters& params, wall_time now,
                          std::shared_ptr<const entry_list> list = nullptr);
// A parsed query knows only the built-in log formats. This function adds the custom ones, and looks
// up `format_name`. Call it before making groupings or field names from `q.extracted`. It may be
// called again with other formats. If the name is unknown, it fails with `invalid` and a
// suggestion, and leaves the query unchanged.
result<> bind_formats(query& q, const format_set& formats);
// Parses a variation of `original`, such as its edited to_parameters(), with the same formats.
result<query> parse_query_like(const query& original, const parameters& params,
                               std::shared_ptr<const entry_list> list = nullptr);
// Like parse_query(), but all texts of a search become patterns, even those that JSON may escape.
// It is not for searching: saved progress is named after this form, which must never change.
result<query> parse_query_for_name(const parameters& params);
// What another node must be told to find the same records: all but how they are shown, counted and
// surrounded. parse_query() of it asks the same, whenever. But with conditions that an older node
// does not know it names no limit: that one would count lines that are not wanted (K32).
parameters to_parameters(const query& q);
// The same for a node whose answer is checked with understands(). Conditions that an older node
// would get wrong are hidden from it.
parameters to_peer_parameters(const query& q);
// An older node takes i=fold for i=1, which also applies to conditions. Whether it might then leave
// out records that meet this one.
bool hidden_from_older_nodes(const query& q, const field_condition& condition);
result<ulid> parse_from(std::string_view text, wall_time now);
result<ulid> parse_to(std::string_view text, wall_time now);

// What an older node would have overlooked in the question, for the head of an answer (rule K32):
// X-Oklog-Where, X-Oklog-Conditions and X-Oklog-Extract, how many were given, X-Oklog-Labels,
// X-Oklog-Search, X-Oklog-List and X-Oklog-Bare.
// The parameter for query::format_name, and its echo, which is `*` if the name is empty. A node
// that does not send the header knows no formats. The parameter `format` selects the output.
inline constexpr std::string_view format_parameter = "log_format";
inline constexpr std::string_view format_header = "X-Oklog-Log-Format";
inline constexpr std::string_view bare_header = "X-Oklog-Bare";
inline constexpr std::string_view list_header = "X-Oklog-List";
inline constexpr std::string_view search_header = "X-Oklog-Search";
std::vector<std::pair<std::string, std::string>> echo_headers(const query& q);
// What whoever asks may know of what it has cost.
query_stats shown_stats(const query& q, const query_stats& all);
// Go OK Log's headers, which its client needs, and ours: X-Oklog-Coverage and the echo. No user
// text as it came: X-Oklog-Q is percent-encoded, and left out where it is longer than 1 KiB.
std::vector<std::pair<std::string, std::string>> response_headers(const query& q,
                                                                  const query_stats& stats,
                                                                  const coverage& covered,
                                                                  duration elapsed);

// The same between nodes: what who answers says first, and whether it has understood all of `q`.
answer_summary first_word(const query& q, coverage covered);
bool understands(const answer_summary& said, const query& q);

}  // namespace oklog
