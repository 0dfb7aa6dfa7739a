// The flags that choose lines, which are the same in all commands, and those that show them.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cmd/oklog/flags.h"
#include "cmd/oklog/list_flags.h"
#include "cmd/oklog/painter.h"
#include "oklog/http/client.h"
#include "oklog/http/url.h"
#include "oklog/query/extraction.h"
#include "oklog/query/matcher.h"
#include "oklog/query/query.h"
#include "oklog/query/warnings.h"
#include "oklog/query/where.h"

namespace oklog::cmd {

struct pattern_flags {
  std::vector<std::string> patterns;
  std::vector<std::string> also;     // -and
  std::vector<std::string> without;  // -not
  std::vector<std::string> topics;
  std::vector<std::string> where;
  std::vector<std::string> search;  // after apply_search(): what the others cannot say
  std::vector<std::string> extract;
  std::string format_name;  // -format
  list_flags list_file;
  std::string output = "text";
  std::string color = "auto";
  bool regex = false;
  bool ignore_case = false;
  bool fold_case = false;  // i=fold; set by apply_search()
  bool searched = false;   // -search was given
  bool invert = false;
  bool names = false;  // -H
  bool bare = false;
  bool disks_only = false;
  bool format_fields = false;  // If true, the node sends the fields that log formats provide.
  format_set known_formats;    // This includes the formats in the files of -formats.
  // Set for a table with -bare: the node fills these cells, since only it sees the whole text.
  std::string cells;
  std::shared_ptr<const entry_list> list;  // set by read_list()
  parameters before_search;                // set by apply_search()

  bool json() const { return output == "json"; }
  // Each line of an answer has its labels in front.
  bool shows_origins() const { return names && !json(); }
  match_options matching() const {
    return {regex, ignore_case || fold_case, invert, also, without, !ignore_case, list};
  }
  // The conditions with the search. Error: invalid.
  result<where_clause> conditions() const;
  // REQUIRES: the flags passed check().
  extraction extracted() const;
  // A name that only the node knows selects no format.
  format_choice formats() const;
  // For the URL.
  void append_to(std::vector<http::parameter>& p) const;
  // The same, with -search as it was typed.
  parameters as_typed() const;
  // Those that choose lines, with the entries of -list inline (query/lists/inline_list.h).
  parameters self_contained() const;
};

void declare(flags& f, pattern_flags& p);
// Only the flags that select lines, for commands that print none.
void declare_question(flags& f, pattern_flags& p);
// Those of them that were typed.
std::vector<std::string> typed_question_flags(const flags& f);
void declare_disks_only(flags& f, pattern_flags& p);
// Takes bare arguments as one -search.
void add_search_words(pattern_flags& p, const std::vector<std::string>& words);
// As for grep, each line of a pattern is a pattern of its own: no record holds a line feed.
void split_patterns(pattern_flags& p);
// Moves as much of -search as possible into the other flags, which nodes of all versions know.
// Call it when those are complete. A search that is not valid stays, for check() to refuse.
void apply_search(pattern_flags& p);
// Prints the query's warnings on stderr.
void say_warnings(const char* verb, const parameters& asked,
                  warning_level least = warning_level::probable);
// On error, prints it and returns the exit code. Also prints the query's warnings.
std::optional<int> check(const flags& f, const pattern_flags& p,
                         warning_level least = warning_level::probable);
// The same for an -extract whose fields are neither in a condition nor in `used`. Call check()
// first.
std::optional<int> check_extract(const flags& f, const pattern_flags& p,
                                 std::vector<std::string> used = {});
inline std::optional<int> read_list(const flags& f, pattern_flags& p, env::filesystem& fs) {
  return read_list(f, p.list_file, fs, p.list);
}

// An error message if the node is too old to know one of the flags, and so has answered a different
// question (rule K32). Otherwise empty.
std::string not_understood(const pattern_flags& p, const http::client_response& r);
std::string too_old_for(const std::string& flag);

// REQUIRES: the flags passed check().
painter make_painter(const pattern_flags& p);

// What people type for several words or a field, as in other search boxes, and our flags for it.

// For `ERROR AND timeout NOT retry`: `"ERROR" -and "timeout" -not "retry"`. Empty where no word
// between or before others is AND, OR or NOT.
std::string flags_for_operators(const std::vector<std::string>& words);

// Makes a line match if it has all the words, in any order.
void look_for_all(pattern_flags& p, const std::vector<std::string>& words);
// Explains that to a user who may have meant a phrase. `verb` is the command.
std::string about_all_words(const std::string& verb, const std::vector<std::string>& words);

}  // namespace oklog::cmd
