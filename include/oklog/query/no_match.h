// Explains why a query found nothing, and suggests a corrected query. The commands, the web UI and
// the MCP server all get their hints from here (docs/reference/protocol.md, /store/why). This code
// does no I/O, so the caller runs the probe queries:
//
//   while (const auto probe = inquiry.next()) inquiry.take(look_for(*probe));
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/query.h"

namespace oklog {

struct no_match_reason {
  std::string code;
  parameters values = {};
  std::string text = {};  // In English, and safe to print on a terminal.
};

// A node gives this reason if the query selects topics that the client may not read.
inline constexpr std::string_view forbidden_topics_code = "forbidden_topics";

struct no_match_answer {
  std::vector<no_match_reason> reasons;  // Empty if the query seems correct.
  std::string search = {};               // A suggested replacement for `search` and `where`.
  std::string changed = {};              // The terms that are new in this suggestion.
  bool has_words = false;                // If true, the suggestion also replaces `q` and `and`.
  bool matches = false;                  // If true, a line is known to match the suggestion.
  bool has_topics = false;               // If true, the suggestion also replaces `topic`.
  std::string from = {};                 // An earlier start with which the query has matches.
  bool none_older = false;               // If true, no older line matches either.

  std::string sentence() const;  // Returns all reasons as one text.
};
std::string to_json(const no_match_answer& answer);
// Parses the output of to_json(). Any other text gives a result without reasons.
no_match_answer read_no_match(std::string_view text);

// A request for some matches of a query (preferably the newest), or for all label names.
struct line_probe {
  parameters asked;
  std::size_t lines_max = 0;

  bool wants_label_names() const { return lines_max == 0; }
};
inline constexpr std::size_t line_probes_max = 24;                     // Per inquiry.
inline constexpr std::size_t probe_bytes_max = 1 << 20;                // Text bytes per probe.
inline constexpr duration probing_time_max = std::chrono::seconds(2);  // To start all probes.

struct probed_line {
  std::string topic;
  labels_ptr labels;
  std::string text;
  format_choice formats = {};  // The inquiry sets this to the formats of the query.
};

// The result of a probe. It is empty if the probe failed.
struct probe_result {
  std::vector<probed_line> lines;
  bool searched_all = false;             // If true, an empty `lines` proves that nothing matches.
  std::vector<std::string> label_names;  // Includes `topic`.
};

namespace no_match {
class examiner;
}

class no_match_inquiry {
 public:
  // `asked` holds the parameters of a query that found nothing, with `search` as the user typed it.
  // With quick=1, speculative corrections are tested only against lines that were already fetched.
  // With older=1, a longer time range is tried if no correction has matches.
  explicit no_match_inquiry(const parameters& asked, const format_set& formats = {});
  ~no_match_inquiry();

  // Returns the next probe, or nullopt once answer() is ready. This function parses lines, so a
  // node calls it on the thread pool.
  std::optional<line_probe> next();
  void take(probe_result found);
  const no_match_answer& answer() const { return answer_; }

 private:
  std::unique_ptr<no_match::examiner> examiner_;
  no_match_answer answer_;
};

}  // namespace oklog
