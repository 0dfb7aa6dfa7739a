#include "cmd/oklog/pattern_flags.h"

#include <unistd.h>

#include <algorithm>
#include <array>

#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/erasure/erasure_question.h"
#include "oklog/query/entry_list.h"
#include "oklog/query/pattern_list.h"
#include "oklog/query/query.h"
#include "oklog/query/search_filter.h"
#include "oklog/query/terminal.h"
#include "oklog/query/where.h"
#include "oklog/record/topic.h"

namespace oklog::cmd {
namespace {

// Whether a node that only knows labels would give a different answer. Host and source do not
// count, since nearly every stream has them as labels.
bool asks_fields(const std::vector<std::string>& conditions) {
  const auto where = where_clause::make(conditions, false);
  for (std::size_t i = 0; where && i < where->size(); ++i) {
    const field_name& name = (*where)[i].name();
    const bool origin = name.name() == host_label || name.name() == source_label;
    if (name.asks_text() && !origin) return true;
  }
  return false;
}

using word_list = std::vector<std::string>;

constexpr std::array<std::pair<std::string_view, std::string_view>, 5> operator_flags{
    {{"and", "-and"}, {"&&", "-and"}, {"or", "-q"}, {"||", "-q"}, {"not", "-not"}}};

std::string_view operator_flag(const std::string& word) {
  const std::string folded = fold_ascii(word);
  for (const auto& [name, flag] : operator_flags) {
    if (folded == name) return flag;
  }
  return {};
}

std::string joined(const word_list& words, const char* between) {
  std::string all;
  for (const std::string& word : words) all += (all.empty() ? "" : between) + word;
  return all;
}

std::string as_typed(const std::string& text) {
  return "\"" + excerpt(text) + "\"";
}

search_setting setting_of_flags(const pattern_flags& p) {
  const bool patterns = p.invert || !p.patterns.empty() || !p.also.empty() || !p.without.empty();
  return {false, p.ignore_case, patterns, p.where.size()};
}

bool has_stray_regex_flag(const pattern_flags& p) {
  return p.regex && !p.search.empty() && !setting_of_flags(p).has_patterns;
}

// What -search has left over is colored like patterns.
result<match_marker> marker_of_flags(const pattern_flags& p) {
  TRY_LET(const search_term search, parse_searches(p.search));
  return match_marker::make(p.patterns, p.matching(), marks_of(search).texts);
}

bool asks_patterns(const pattern_flags& p) {
  const auto where = where_clause::make(p.where, false, p.extracted());
  return where && where->asks_patterns();
}

}  // namespace

result<where_clause> pattern_flags::conditions() const {
  TRY_LET(where_clause all, where_clause::make(where, ignore_case, extracted()));
  TRY_LET(const search_term rest, parse_searches(search));
  if (rest.children.empty()) return all;
  TRY_LET(auto filter, search_filter::make(rest, setting_of_flags(*this), extracted()));
  TRY(all.set_search(std::move(filter)));
  return all;
}

extraction pattern_flags::extracted() const {
  auto made = extraction::make(extract, ignore_case);
  return (made ? std::move(*made) : extraction()).with_formats(formats());
}

format_choice pattern_flags::formats() const {
  if (format_name.empty()) return format_choice(known_formats);
  return format_choice::forced(known_formats.find(format_name));
}

void pattern_flags::append_to(std::vector<http::parameter>& p) const {
  for (const std::string& q : patterns) p.push_back({"q", q});
  for (const std::string& word : also) p.push_back({"and", word});
  for (const std::string& word : without) p.push_back({"not", word});
  if (list) p.push_back({"list", list->name()});
  if (regex) p.push_back({"regex", "true"});
  if (ignore_case) p.push_back({"i", "true"});
  if (fold_case && !ignore_case) p.push_back({"i", "fold"});
  for (const std::string& text : search) p.push_back({"search", text});
  if (invert) p.push_back({"invert", "true"});
  for (const std::string& t : topics) p.push_back({"topic", t});
  for (const std::string& condition : where) p.push_back({"where", condition});
  for (const std::string& pattern : extract) p.push_back({"extract", pattern});
  if (!format_name.empty()) p.push_back({std::string(format_parameter), format_name});
  if (format_fields) p.push_back({"format_fields", "1"});
  if (shows_origins()) p.push_back({"labels", "1"});
  if (bare) p.push_back({"bare", "1"});
  if (disks_only) p.push_back({"bucket", "no"});
  if (!cells.empty()) p.push_back({"fields", cells});
  if (json()) p.push_back({"format", "json"});
  p.push_back({"continuation", "mark"});
}

parameters pattern_flags::as_typed() const {
  if (searched) return before_search;
  std::vector<http::parameter> all;
  append_to(all);
  parameters typed;
  for (const http::parameter& p : all) typed.emplace_back(p.name, p.value);
  return typed;
}

parameters pattern_flags::self_contained() const {
  std::vector<http::parameter> all;
  append_to(all);
  parameters question;
  for (const http::parameter& p : all) {
    if (chooses_lines(p.name))
      question.emplace_back(p.name, p.name == "list" ? list->text() : p.value);
  }
  return question;
}

void declare_question(flags& f, pattern_flags& p) {
  f.add("search", p.search,
        "search with the same syntax as the web UI. Words match in any order and ignore case. You "
        "can also use \"a phrase\", -excluded, a OR b, (parentheses), host=web1, level:error, "
        "status>=500, /regex/ and wild*cards");
  f.add("q", p.patterns, "text to search for; repeat the flag to match any of several patterns");
  f.add("and", p.also, "require lines to match this pattern as well (repeatable)");
  f.add("not", p.without, "exclude lines that match this pattern (repeatable)");
  f.add("regex", p.regex, "treat patterns as regular expressions (RE2) instead of literal text");
  f.add("i", p.ignore_case, "ignore case");
  f.add("invert", p.invert, "select lines that do not match, like grep -v");
  f.add("topic", p.topics, "select lines in this topic (repeatable)");
  f.add("where", p.where,
        "select lines by a field or label, such as status=502, 'status>=500', 'took>250ms', "
        "'level>=warn', host!=web1, 'path~^/api/' (regular expression), 'client<<10.0.0.0/8' "
        "(network), user (field exists) or '!user' (field is missing). If you repeat the flag, "
        "lines must meet every condition");
  f.add("extract", p.extract,
        "create a field from each named group in this regular expression, such as 'took "
        "(?P<ms>\\d+)ms', for use in -where and other flags (repeatable)");
  f.add("format", p.format_name,
        "read the fields and levels of all lines in this log format, such as postgresql, instead "
        "of each stream's own format. Use none to turn formats off. `oklog formats` lists the "
        "names");
  declare(f, p.list_file);
}

std::vector<std::string> typed_question_flags(const flags& f) {
  const command_facts all = facts_of([](const std::vector<std::string>& none) {
    pattern_flags unused;
    flags question("query", "");
    declare_question(question, unused);
    return question.parse(none).value_or(exit_done);
  });
  std::vector<std::string> names;
  for (const command_facts::flag& one : all.flags) {
    if (f.typed(one.name)) names.push_back(one.name);
  }
  return names;
}

void declare_disks_only(flags& f, pattern_flags& p) {
  f.add("disks-only", p.disks_only, "search only the nodes' disks, and skip the bucket");
}

void declare(flags& f, pattern_flags& p) {
  declare_question(f, p);
  f.add("H", p.names,
        "prefix each line with its host and source, or with its file name. On a terminal, a Docker "
        "container's name replaces the source");
  f.add("bare", p.bare,
        "hide the metadata that Loki and OpenTelemetry clients attach to lines (the metadata is "
        "still searched)");
  f.add_formats(
      p.output,
      "output format: text (with control characters escaped on a terminal), raw (the exact bytes), "
      "json (with ulid, time, topic and labels) or csv (not available in oklog stream)");
  f.add("color", p.color, "when to highlight matches: auto (on a terminal), always or never");
}

void add_search_words(pattern_flags& p, const std::vector<std::string>& words) {
  std::string search;
  for (const std::string& word : words) search.append(search.empty() ? "" : " ").append(word);
  if (!search.empty()) p.search.push_back(search);
}

void split_patterns(pattern_flags& p) {
  for (std::vector<std::string>* const all : {&p.patterns, &p.also, &p.without}) {
    std::vector<std::string> single;
    for (const std::string& list : *all) {
      for (std::string& pattern : split_pattern_list(list)) single.push_back(std::move(pattern));
    }
    *all = std::move(single);
  }
}

void apply_search(pattern_flags& p) {
  const auto search = parse_searches(p.search);
  if (!search || p.search.empty() || has_stray_regex_flag(p)) return;
  lowered_search lowered = lower_search(*search, setting_of_flags(p));
  p.before_search = p.as_typed();
  p.searched = true;
  if (lowered.has_patterns()) {
    p.patterns = std::move(lowered.patterns);
    p.also = std::move(lowered.also);
    p.without = std::move(lowered.without);
    p.regex = lowered.regex;
    p.fold_case = lowered.fold_case;
  }
  p.where.insert(p.where.end(), lowered.where.begin(), lowered.where.end());
  p.search.clear();
  if (!lowered.rest.children.empty()) p.search = {search_text(lowered.rest)};
}

void say_warnings(const char* verb, const parameters& asked, warning_level least) {
  for (const query_warning& w : query_warnings(asked, least)) {
    (void)say(verb, "warning: " + w.text, exit_done);
  }
}

std::optional<int> check(const flags& f, const pattern_flags& p, warning_level least) {
  if (p.output != "text" && p.output != "json" && p.output != "raw") {
    return f.wrong("o",
                   f.has("top") ? "must be text, json, csv or raw" : "must be text, json or raw");
  }
  for (const std::string output : {"text", "json", "csv", "raw"}) {
    if (p.format_name != output || !f.has("o")) continue;
    return f.wrong("format",
                   "names a log format, such as postgresql. To choose the output format, "
                   "use -o " +
                       output);
  }
  if (!parse_color(p.color)) return f.wrong("color", "must be auto, always or never");
  for (const std::string& t : p.topics) {
    if (!valid_topic(t)) return f.wrong("topic", "invalid topic name \"" + t + "\"");
  }
  if (const auto m = matcher::make(p.patterns, p.matching()); !m) {
    return f.wrong(p.searched && !f.typed("q") ? "search" : "q", m.error().what);
  }
  if (const auto e = extraction::make(p.extract, p.ignore_case); !e) {
    return f.wrong("extract", e.error().what);
  }
  if (const auto w = where_clause::make(p.where, p.ignore_case, p.extracted()); !w) {
    const auto joins_conditions = [](const std::string& text) {
      const std::string lower = fold_ascii(text);
      return lower.find(" and ") != lower.npos || lower.find(" or ") != lower.npos;
    };
    const char* const advice = std::ranges::any_of(p.where, joins_conditions)
                                   ? ". To combine conditions, use -search instead of -where"
                                   : "";
    return f.wrong("where", message_without_key(w.error()) + advice);
  }
  if (const auto all = p.conditions(); !all) return f.wrong("search", all.error().what);
  if (has_stray_regex_flag(p)) {
    return f.wrong("regex",
                   "does not apply to -search. To use a regular expression in -search, put it "
                   "between slashes, as in /time.?out/");
  }
  if (auto code = check(f, p.list_file)) return code;
  if (p.invert && p.list_file.given()) {
    return f.wrong("invert", "cannot be combined with -list. To exclude a word, use -not WORD");
  }
  say_warnings(f.verb().c_str(), p.as_typed(), least);
  return std::nullopt;
}

std::optional<int> check_extract(const flags& f, const pattern_flags& p,
                                 std::vector<std::string> used) {
  const auto where = p.conditions();
  const auto use_condition = [&](const field_condition* c) {
    if (c != nullptr && c->name().extracted() != nullptr) used.push_back(c->name().name());
  };
  for (std::size_t i = 0; where && i < where->size(); ++i) use_condition(&(*where)[i]);
  const search_filter* const search = where ? where->search() : nullptr;
  for (std::size_t i = 0; search != nullptr && i < search->size(); ++i) {
    use_condition(search->condition(i));
  }
  for (const std::string& pattern : p.extract) {
    const auto one = extraction::make({pattern}, p.ignore_case);
    const auto defines = [&](const std::string& name) { return one->find(name) != nullptr; };
    if (!one || std::any_of(used.begin(), used.end(), defines)) continue;
    return f.wrong("extract",
                   "nothing uses the field " + one->fields().front()->name() +
                       ". Remove -extract, or use the field in " +
                       (f.has("top") ? "-calc, -by, -top, -where or -fields" : "-where"));
  }
  return std::nullopt;
}

std::string not_understood(const pattern_flags& p, const http::client_response& r) {
  const bool words = !p.also.empty() || !p.without.empty();
  const char* unknown = nullptr;
  if (p.shows_origins() && !r.header("X-Oklog-Labels")) unknown = "-H";
  if (words && !r.header("X-Oklog-Conditions")) unknown = p.also.empty() ? "-not" : "-and";
  if (asks_fields(p.where) && !r.header("X-Oklog-Conditions"))
    unknown = "-where conditions on fields";
  if (!p.where.empty() && !r.header("X-Oklog-Where")) unknown = "-where";
  if (!p.extract.empty() && !r.header("X-Oklog-Extract")) unknown = "-extract";
  if (!p.format_name.empty() && p.format_name != no_format && !r.header(format_header))
    unknown = "-format";
  if (!p.search.empty() && !r.header(search_header))
    unknown = "-search with brackets, colons or OR, or with characters that JSON escapes";
  if (p.bare && !r.header(bare_header)) unknown = "-bare";
  if (asks_patterns(p) && !r.header("X-Oklog-Shapes")) unknown = "_pattern";
  if (p.list && !r.header(list_header)) unknown = "-list";
  return unknown == nullptr ? "" : too_old_for(unknown);
}

std::string too_old_for(const std::string& flag) {
  return "the node runs an older version that does not support " + flag +
         ". Upgrade the node, or use -store to query another one";
}

painter make_painter(const pattern_flags& p) {
  const bool terminal = ::isatty(STDOUT_FILENO) == 1;
  painter::options look;
  look.safe = terminal && p.output != "raw";
  look.color = wants_color(*parse_color(p.color), terminal);
  look.mark_context = p.invert;
  if (look.color) {
    // If the marker cannot be built, matches are not colored.
    if (auto marker = marker_of_flags(p)) {
      look.marker = std::make_shared<const match_marker>(std::move(*marker));
    }
  }
  return painter(std::move(look));
}

std::string flags_for_operators(const word_list& words) {
  std::vector<std::pair<std::string_view, word_list>> terms(1);
  bool any = false;
  bool either = false;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string_view flag = i + 1 < words.size() ? operator_flag(words[i]) : "";
    if (flag.empty()) {
      terms.back().second.push_back(words[i]);
      continue;
    }
    any = true;
    either = either || flag == "-q";
    if (!terms.back().second.empty()) terms.emplace_back();
    terms.back().first = flag;  // for AND NOT, the second counts
  }
  if (!any) return "";
  if (either && terms.front().first.empty()) terms.front().first = "-q";
  std::string all;
  for (const auto& [flag, term] : terms) {
    if (!all.empty()) all += ' ';
    if (!flag.empty()) all += std::string(flag) + " ";
    all += as_typed(joined(term, " "));
  }
  return all;
}

void look_for_all(pattern_flags& p, const word_list& words) {
  if (words.empty()) return;
  p.patterns = {words.front()};
  p.also.insert(p.also.end(), words.begin() + 1, words.end());
}

std::string about_all_words(const std::string& verb, const word_list& words) {
  word_list quoted;
  for (const std::string& word : words) quoted.push_back(as_typed(word));
  return "looking for lines with " + joined(quoted, " and ") +
         ", in any order. To search for the exact phrase, run: oklog " + verb + " " +
         as_typed(joined(words, " "));
}

}  // namespace oklog::cmd
