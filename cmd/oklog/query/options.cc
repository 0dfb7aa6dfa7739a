#include "cmd/oklog/query/options.h"

#include <algorithm>
#include <filesystem>
#include <utility>
#include <vector>

#include "cmd/oklog/pattern_flags.h"
#include "cmd/oklog/query/file_set.h"
#include "cmd/oklog/query/list_report.h"
#include "cmd/oklog/query/sort.h"
#include "cmd/oklog/spelling.h"
#include "features/backup/manifest.h"
#include "features/cases/case_api.h"
#include "oklog/base/shell_word.h"
#include "oklog/query/calculation.h"
#include "oklog/query/histogram.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/record_cells.h"
#include "oklog/query/terminal.h"
#include "oklog/segment/names.h"

namespace oklog::cmd {
namespace {

constexpr const char* about_explain =
    "report on stderr how the query was executed, how much data it read and how long that took";

void declare_table(flags& f, table_flags& t) {
  f.add("top", t.top,
        "count matching lines for each value of this field, such as status, level or host. Add -m "
        "N to show the N most frequent values");
  f.add("calc", t.calc,
        "compute statistics from fields, such as 'p95(duration_ms)' or 'avg(bytes), count'. The "
        "functions are count, rate, count(distinct NAME), count(CONDITION), percent(CONDITION), "
        "sum, avg, min, max, and p50 to p99.9");
  f.add_joined("by", t.by,
               "group the results of -top, -every or -calc by these fields, such as host or "
               "status,path (repeatable)");
  f.add("every", t.every,
        "count matching lines per interval of this length, such as 1m, 1h, 1d or 1w");
  f.add_joined("fields", t.fields,
               "print these fields as columns, such as time,host,status,path. You can also name "
               "topic, ulid and line (repeatable)");
}

// -top and -every count lines anyway, and `-c -by host` can only mean `-top host`.
void complete_counts(query_options& o) {
  table_flags& t = o.table;
  if (const std::string interval = interval_meant(t.every); !interval.empty()) t.every = interval;
  if (!o.count || !t.calc.empty()) return;
  if (!t.counts()) t.top.swap(t.by);
  o.count = !t.counts();
}

// Rows are made from records in JSON, so the node is asked for that.
void settle_table(query_options& o) {
  std::string& output = o.pattern.output;
  o.table.csv = output == "csv";
  const bool has_cells = (output == "text" || output == "json") && !o.table.fields.empty();
  o.table.rows = !o.table.counts() && (o.table.csv || has_cells);
  if (o.table.rows) output = "json";
  o.pattern.format_fields = output == "json" && (o.table.rows || !o.pattern.format_name.empty());
  if (o.table.csv && o.table.counts()) output = "text";
  if (!o.table.rows || !o.pattern.bare) return;
  o.pattern.cells = o.table.fields;
  if (!o.table.fields.empty()) return;
  const record_cells usual({});
  for (const std::string& name : usual.names()) {
    o.pattern.cells.append(o.pattern.cells.empty() ? "" : ",").append(name);
  }
}

std::optional<int> check_table(const flags& f, const query_options& o) {
  const table_flags& t = o.table;
  const auto wrong = [&f](const char* flag, const char* why) { return f.wrong(flag, why); };
  if (f.typed("top") && t.top.empty())
    return wrong("top", "requires a field name, such as -top status");
  if (!t.by.empty() && !t.counts()) {
    if (const std::string interval = interval_meant(t.by); !interval.empty()) {
      return f.wrong("by",
                     "groups lines by a field. To count them over time, use -every " + interval);
    }
    return f.wrong("by",
                   "requires -top, -every or -calc. To count lines by this field, replace "
                   "-by with -top " +
                       shell_word(excerpt(t.by)));
  }
  if (!t.top.empty() && !t.every.empty()) {
    return wrong("top",
                 "cannot be combined with -every. To count a field's values over time, use -every "
                 "with -by FIELD");
  }
  if (!t.fields.empty()) {
    if (const auto names = parse_cell_names(t.fields); !names) {
      return f.wrong("fields", names.error().what);
    }
  }
  if (t.rows && o.context_wanted().wanted()) {
    return wrong(t.fields.empty() ? "o" : "fields", "cannot be combined with -A, -B or -C");
  }
  if (t.rows && o.count)
    return wrong("c", "cannot be combined with -fields or -o csv, because it prints only a number");
  if (!t.fields.empty() && !t.rows && !t.counts()) {
    return wrong("fields", "works only with -o text, -o csv or -o json");
  }
  if (!t.counts()) return std::nullopt;
  const char* const flag = !t.calc.empty() ? "calc" : t.top.empty() ? "every" : "top";
  if (!t.every.empty() && !count_step::parse(t.every)) {
    return wrong("every", "must be a duration of at most 366d, such as 1m or 1h");
  }
  if (o.last)
    return wrong("n",
                 "cannot be combined with -top, -every or -calc. To show the N most frequent "
                 "values, use -m N");
  if (!t.fields.empty())
    return wrong(flag,
                 "cannot be combined with -fields, because it prints totals instead of lines");
  if (o.count || o.follow || o.stats || o.nocopy || o.context_wanted().wanted()) {
    return wrong(flag, "cannot be combined with -c, -f, -A, -B, -C, -stats or -nocopy");
  }
  if (o.pattern.output == "raw")
    return wrong("o", "must be text, json or csv when you use -top, -every or -calc");
  return std::nullopt;
}

std::optional<int> check_calc(const flags& f, const query_options& o) {
  const table_flags& t = o.table;
  // In other tools `stats` computes numbers. Here the word would be searched for.
  for (const std::string& word : o.words) {
    if (!o.stats || word.find('(') == word.npos || !calculation::parse(word)) continue;
    return f.wrong("stats",
                   "this flag prints statistics about the search itself. To compute statistics "
                   "from fields, use -calc '" +
                       excerpt(word) + "'");
  }
  if (t.calc.empty()) return std::nullopt;
  const auto calc = calculation::parse(t.functions());
  if (!calc) return f.wrong("calc", calc.error().what);
  for (const std::string& condition : calc->conditions()) {
    if (!condition.empty()) say_warnings(f.verb().c_str(), {{"where", condition}});
  }
  if (!t.top.empty())
    return f.wrong("top",
                   "cannot be combined with -calc. To group the results by a field, use -by FIELD");
  if (o.first && t.by.empty())
    return f.wrong("m",
                   "requires -by when used with -calc, because it limits the number of groups");
  return std::nullopt;
}

// REQUIRES: all other checks have passed.
std::optional<int> check_extract_in_table(const flags& f, const query_options& o) {
  return check_extract(f, o.pattern, o.table.field_names());
}

// Two flags of which only one may be given, or a flag with a value that the other excludes.
struct exclusion {
  bool both;
  const char* flag;
  const char* sentence;
};

std::optional<int> first_wrong(const flags& f, const std::vector<exclusion>& rules) {
  for (const exclusion& e : rules) {
    if (e.both) return f.wrong(e.flag, e.sentence);
  }
  return std::nullopt;
}

std::optional<int> check_numbers(const flags& f, const query_options& o) {
  for (const auto& [name, value] :
       {std::pair("A", o.after), std::pair("B", o.before), std::pair("C", o.around)}) {
    if (value.value_or(0) > context_lines_max) {
      return f.wrong(name, "must be at most " + std::to_string(context_lines_max) + " lines");
    }
  }
  return std::nullopt;
}

std::optional<int> check_together(const flags& f, const query_options& o) {
  const bool context = o.context_wanted().wanted();
  return first_wrong(
      f,
      {{o.context != "stream" && o.context != "all", "context",
        "must be stream or all. To show N lines around each match, use -C N"},
       {o.first == 0, "m", "must be at least 1"},
       {o.last == 0 && !o.follow, "n", "must be at least 1, unless you also use -f"},
       {o.first && o.last && !o.follow, "n", "cannot be combined with -m"},
       {o.pattern.bare && (o.count || o.table.counts() || o.stats), "bare",
        "cannot be combined with -c, -top, -every, -calc or -stats, because they print no lines"},
       {o.last && o.count, "c", "cannot be combined with -n, because -c counts all matching lines"},
       {context && o.count, "c",
        "cannot be combined with -A, -B or -C, because -c prints only a number"},
       {context && o.descending(), "order", "desc cannot be combined with -A, -B or -C"},
       {f.typed("context") && !context, "context", "requires -A, -B or -C"},
       {o.follow && o.count, "f",
        "cannot be combined with -c, because -f keeps running and the count would never be final"},
       {o.follow && o.descending(), "f", "cannot be combined with -order desc"},
       {o.follow && context, "f", "cannot be combined with -A, -B or -C"},
       {o.follow && o.previous, "previous",
        "cannot be combined with -f, because a container that has stopped writes no new lines"},
       {o.follow && f.typed("to"), "f",
        "cannot be combined with -to, because -f follows new lines without an end time"},
       {o.follow && (o.stats || o.nocopy), "f", "cannot be combined with -stats or -nocopy"}});
}

std::string in_quotes(const std::string& word) {
  return "\"" + excerpt(word) + "\"";
}

// "app.log" and "logs/app" are meant to be files, "refused" is not.
bool looks_like_path(const std::string& word) {
  return word.find('/') != word.npos || word.find('.') != word.npos;
}

// Whether the bare words are files, if no search word is needed: one that exists, or several that
// exist and of which the first looks like a path.
bool are_files(const std::vector<std::string>& words) {
  if (words.empty() || !std::all_of(words.begin(), words.end(), names_file)) return false;
  return words.size() == 1 || looks_like_path(words.front());
}

// Removes the search words from the first `most` bare words: the first, and those after it up to
// one that is or looks like a file. Only the first if one of them is AND, OR or NOT.
std::vector<std::string> take_words(std::vector<std::string>& bare, std::size_t most) {
  const auto begin = bare.begin();
  const auto is_other = [](const std::string& w) { return names_file(w) || looks_like_path(w); };
  if (names_file(*begin)) most = 1;  // more words mean that the file came too early
  auto end = std::find_if(begin + 1, begin + static_cast<std::ptrdiff_t>(most), is_other);
  if (!flags_for_operators({begin, end}).empty()) end = begin + 1;
  std::vector<std::string> words(std::make_move_iterator(begin), std::make_move_iterator(end));
  bare.erase(begin, end);
  return words;
}

std::optional<int> check_bucket(const flags& f, const query_options& o) {
  if (!o.reads_bucket()) {
    if (const auto url = std::ranges::find_if(o.more_files, bucket::is_bucket_url);
        url != o.more_files.end() && !names_file(*url)) {
      return say(f.verb().c_str(),
                 "to search a bucket, pass its address with -files " + excerpt(*url), exit_usage);
    }
    if (f.typed("bucket.query-max")) {
      return f.wrong("bucket.query-max",
                     "has no effect without -files s3://..., because a node applies its own limit");
    }
    return bucket_flags::refuse_unused(f, "-files s3://...");
  }
  return first_wrong(f, {{o.files.size() + o.more_files.size() > 1, "files",
                          "accepts only one bucket, which cannot be combined with other files"},
                         {o.bucket_query_max == 0, "bucket.query-max", "must be greater than 0"}});
}

std::optional<int> check_case(const flags& f, const query_options& o) {
  if (o.in_case.empty() && !f.typed("case")) return std::nullopt;
  if (const auto named = api::check_case_name(o.in_case); !named) {
    return f.wrong("case", named.error().what);
  }
  return first_wrong(
      f, {{o.follow, "f",
           "cannot be combined with -case, because a case cannot be followed for new lines"},
          {!o.files.empty(), "case", "cannot be combined with files"},
          {o.pattern.disks_only, "disks-only", "has no effect with -case"}});
}

std::optional<int> check_files(const flags& f, const query_options& o) {
  if (auto code = check_bucket(f, o)) return code;
  if (const std::string stray = about_stray_words(f, o); !stray.empty()) {
    return say(f.verb().c_str(), stray, exit_usage);
  }
  if (o.files.empty()) return std::nullopt;
  if (const std::string directory = foreign_directory(o); !directory.empty()) {
    return f.wrong("files", excerpt(directory) +
                                " is a directory, but not a node's data directory. To search " +
                                "the files in it, run: oklog grep -r WORD " + excerpt(directory));
  }
  return first_wrong(
      f, {{o.follow, "f",
           "cannot follow files. To follow a file, run `tail -F FILE | oklog query WORD -`"},
          {o.pattern.disks_only, "disks-only",
           "works only when querying a node, so it cannot be combined with -files"},
          {o.stats || o.nocopy, "files", "cannot be combined with -stats or -nocopy"}});
}

}  // namespace

std::string table_flags::functions() const {
  std::string all;
  for (const std::string& some : calc) all.append(all.empty() ? "" : ",").append(some);
  return all;
}

std::vector<std::string> table_flags::field_names() const {
  std::vector<std::string> used = combined_fields(top + "," + by);
  const auto use = [&](const auto& names) { used.insert(used.end(), names.begin(), names.end()); };
  if (const auto parsed = calculation::parse(functions())) use(parsed->field_names());
  if (const auto names = parse_cell_names(fields)) use(*names);
  if (const auto sorting = sort_request::parse(sort, 1)) used.push_back(sorting->field);
  return used;
}

bool query_options::reads_bucket() const {
  return std::ranges::any_of(files, bucket::is_bucket_url);
}

context_lines query_options::context_wanted() const {
  context_lines c;
  c.before = static_cast<std::uint32_t>(before.value_or(around.value_or(0)));
  c.after = static_cast<std::uint32_t>(after.value_or(around.value_or(0)));
  c.all_streams = context == "all";
  return c;
}

void declare_summary(flags& f, query_options& o, const char* about_from) {
  f.add("store", o.store, "address of the node to query");
  declare(f, o.who);
  f.add("from", o.from, about_from);
  f.add("to", o.to, "end of the time range");
  declare_question(f, o.pattern);
  declare_disks_only(f, o.pattern);
  f.add("allow-partial", o.allow_partial, "exit with 0 or 1 instead of 3 if the result is partial");
  if (!o.table.lists_fields) f.add("explain", o.explain, about_explain);
}

void declare_files(flags& f, query_options& o) {
  f.add(
      "files", o.files,
      "search these files instead of a node: text, .gz or .zst files, - for standard input, a "
      "backup, a stopped node's data directory, or s3://BUCKET/PREFIX (repeatable, accepts globs)");
  f.add("formats", o.format_files,
        "when searching files, also use the custom log formats in this YAML file (repeatable)");
  o.bucket_access.declare(f);
  f.add_bytes("bucket.query-max", o.bucket_query_max,
              "stop after reading this many bytes from the bucket given by -files s3://...");
}

void declare(flags& f, query_options& o) {
  f.add("store", o.store, "address of the node to query");
  declare(f, o.who);
  f.add("from", o.from,
        "start of the time range: 5m (ago), 14:03, yesterday, \"2026-12-19 14:03\", an RFC 3339 "
        "time or a ULID");
  f.add("to", o.to, "end of the time range, in the same formats as -from");
  declare(f, o.pattern);
  declare_disks_only(f, o.pattern);
  f.add("case", o.in_case,
        "search the lines preserved in this case (see `oklog case`). Without -from, the whole case "
        "is searched");
  f.add("lines", o.list_lines,
        "with -list, print the matching lines instead of a summary for each entry");
  declare_table(f, o.table);
  f.add("A", o.after, "show N lines after each match");
  f.add("B", o.before, "show N lines before each match");
  f.add("C", o.around, "show N lines before and after each match, up to 5 minutes away from it");
  f.add("context", o.context,
        "where -A, -B and -C get context lines from: stream (the same stream as the match) or all");
  f.add("m", o.first, "stop after N matches");
  f.add("n", o.last, "show only the last N matches. Without -from, all stored lines are searched");
  f.add("order", o.order, "sort order: asc (oldest first) or desc (newest first)");
  f.add("c", o.count, "print only the number of matching lines");
  f.add("f", o.follow, "keep printing new lines as they arrive, until you press Ctrl-C");
  declare_files(f, o);
  f.add_positional(o.more_files);
  f.add("allow-partial", o.allow_partial, "exit with 0 or 1 instead of 3 if the result is partial");
  f.add("stats", o.stats, "print statistics instead of lines (implies -v)");
  f.add("nocopy", o.nocopy, "discard the results, which is useful for timing a query");
  f.add("ulid", o.ulid, "print each line's ID (a ULID) before the line");
  f.add("time", o.time, "print each line's timestamp before the line");
  f.add("v", o.verbose, "print details of the request to stderr (implies -explain)");
  f.add("explain", o.explain, about_explain);
}

void complete(const flags& f, query_options& o) {
  complete_counts(o);
  complete_sort(f, o);
  std::vector<std::string>& bare = o.more_files;
  const std::size_t before_files = o.files.empty() ? bare.size() : f.words_before("files");
  // With these flags a search word is optional.
  const bool asks = f.typed("and") || f.typed("not") || f.typed("where") || f.typed("search") ||
                    o.table.counts() || !o.table.sort.empty() || o.pattern.list_file.given();
  const bool files = (asks || o.file_alone) && are_files(bare);
  if (o.reads_bucket() && !f.typed("q") && !bare.empty()) {
    o.words = std::exchange(bare, {});
    look_for_all(o.pattern, o.words);
  } else if (!f.typed("q") && before_files > 0 && !files) {
    o.words = take_words(bare, before_files);
    look_for_all(o.pattern, o.words);
  }
  if (o.files.empty() && std::any_of(bare.begin(), bare.end(), names_file)) o.files.swap(bare);
  split_patterns(o.pattern);
  apply_search(o.pattern);
  o.table.sightings = asks_sightings(o);
  settle_table(o);
  if (o.follow && !f.typed("to")) o.to = "now";
  if (o.follow && !f.typed("order")) o.order = "asc";
  o.from_given = f.given("from");
  const bool all_stored = o.last || (o.pattern.list_file.given() && o.table.every.empty());
  if (all_stored && !o.follow && !o.from_given) o.from = since_ever;
}

std::optional<int> check(const flags& f, const query_options& o, warning_level least) {
  if (auto code = check(f, o.pattern, least)) return code;
  if (auto code = check_list_search(f, o)) return code;
  if (auto code = check_numbers(f, o)) return code;
  if (auto code = check_sort(f, o)) return code;
  if (auto code = check_together(f, o)) return code;
  if (auto code = check_calc(f, o)) return code;
  if (auto code = check_table(f, o)) return code;
  if (auto code = check_extract_in_table(f, o)) return code;
  if (auto code = check_case(f, o)) return code;
  return check_files(f, o);
}

std::string foreign_directory(const query_options& o) {
  namespace fs = std::filesystem;
  constexpr const char* ours = "oklog.json";
  std::string foreign;
  for (const std::string& file : o.files) {
    std::error_code none;
    if (!fs::is_directory(file, none)) return "";
    bool holds_data = fs::exists(fs::path(file) / ours, none) ||
                      fs::exists(fs::path(file) / backup::manifest_name, none) ||
                      fs::exists(fs::path(file) / backup::mirror_name, none);
    for (fs::directory_iterator at(file, none), end; !none && at != end; at.increment(none)) {
      std::error_code unseen;
      // A backup that has lost its manifest is recognized by its segments.
      holds_data = holds_data || fs::exists(at->path() / ours, unseen) ||
                   parse_store_name(at->path().filename().string());
    }
    if (!holds_data && foreign.empty()) foreign = file;
  }
  return foreign;
}

std::string about_stray_words(const flags& f, const query_options& o) {
  const auto& bare = o.more_files;
  const auto stray = std::find_if_not(bare.begin(), bare.end(), names_file);
  if (stray == bare.end()) return "";
  const std::string verb = "oklog " + f.verb();
  if (!o.files.empty()) {
    // Among files one may be missing: the others are searched.
    if (!o.pattern.patterns.empty() || looks_like_path(*stray)) return "";
    return in_quotes(*stray) + " is not a file. Put the search word before the files: " + verb +
           " " + shell_word(excerpt(*stray)) + " " + shell_word(excerpt(o.files.front()));
  }
  const std::string begin = "unexpected argument " + in_quotes(*stray) + ": ";
  if (f.typed("q"))
    return begin + "there is no such file, and it cannot be a search word because you used -q";
  const std::string& word = o.pattern.patterns.front();
  if (names_file(word)) {
    return begin + "it is not a file, but " + in_quotes(word) +
           " is. Put the search word before the files: " + verb + " " +
           shell_word(excerpt(*stray)) + " " + shell_word(excerpt(word));
  }
  std::vector<std::string> all = o.words;
  all.insert(all.end(), bare.begin(), bare.end());
  const std::string by_flags = flags_for_operators(all);
  if (!by_flags.empty())
    return begin + "AND, OR and NOT must be written as flags: " + verb + " " + by_flags;
  return begin + "there is no such file. To search for it as an additional word, run: " + verb +
         " " + in_quotes(word) + " -and " + in_quotes(*stray);
}

}  // namespace oklog::cmd
