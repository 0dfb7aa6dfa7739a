// Implements `oklog patterns`, which groups similar lines to find rare, growing or new patterns.
#include "cmd/oklog/patterns/pattern_table.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/query/explain.h"
#include "cmd/oklog/query/file_set.h"
#include "cmd/oklog/query/found_nothing.h"
#include "cmd/oklog/query/query.h"
#include "cmd/oklog/query/request.h"
#include "cmd/oklog/typed_time.h"
#include "cmd/oklog/verbs.h"
#include "oklog/query/pattern_question.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t patterns_bytes_max = std::uint64_t{16} * 1024 * 1024;

struct patterns_options {
  std::string sort = "rare";
  std::string new_since;
  std::string output = "text";
  std::vector<std::string> words;
};

std::string patterns_url(const query_session& s, const patterns_options& o) {
  std::vector<http::parameter> p{{"to", s.options.to}, {"sort", o.sort}, {"summary", "1"}};
  if (o.new_since.empty()) {
    p.push_back({"from", s.options.from});
  } else {
    p.push_back({"new_since", typed_time(o.new_since, false, s.env.clock.now()).text});
  }
  s.options.pattern.append_to(p);
  if (s.options.first) p.push_back({"limit", std::to_string(*s.options.first)});
  p.push_back({"buckets", std::to_string(pattern_spans(s.options))});
  return s.base + "/store/patterns?" + http::format_query(p);
}

env::awaitable<int> ask_for_patterns(env::environment e, query_options asked, std::string base,
                                     patterns_options o) {
  query_session s(e, std::move(asked), std::move(base));
  const boot_time begun = e.clock.boot();
  http::client_request request;
  request.method = http::method::get;
  request.url = patterns_url(s, o);
  auto response = co_await ask(s, std::move(request));
  if (!response) co_return exit_error;
  const auto body = co_await response->read_all(patterns_bytes_max);
  if (!body)
    co_return say("patterns", "the response was interrupted: " + body.error().what, exit_error);
  const auto printed = print_patterns(s.options, *body, e.clock.now());
  if (const int* ended = std::get_if<int>(&printed)) co_return *ended;
  explain_result(s, *response, *body, e.clock.boot() - begun);
  const auto& counts = std::get<printed_counts>(printed);
  const int code = verdict(s, counts.covered, counts.found);
  if (code == exit_failed && o.new_since.empty()) co_await say_why_nothing("patterns", s);
  co_return code;
}

void declare_patterns(flags& f, query_options& asked, patterns_options& o) {
  declare_summary(f, asked, "start of the time range, such as 5m, 14:03 or yesterday");
  declare_files(f, asked);
  f.add(
      "new-since", o.new_since,
      "show only patterns that first appeared after this point. Give a time as for -from, or give "
      "a value of the version field or any NAME=VALUE to use the time of the first such line");
  f.add("sort", o.sort,
        "sort order: rare, frequent, growth (compares the second half of the time range with the "
        "first), or weight (severe patterns and those that clearly increased come first)");
  f.add("m", asked.first, "show up to N patterns (default 100)");
  f.add_formats(o.output,
                "output format: text, csv (includes an example line for each pattern) or json");
  f.add_positional(o.words);
}

std::optional<int> check_patterns(const flags& f, const query_options& asked,
                                  const patterns_options& o) {
  if (const auto order = parse_pattern_order(o.sort); !order) {
    return f.wrong("sort", order.error().what);
  }
  if (o.output != "text" && o.output != "csv" && o.output != "json") {
    return f.wrong("o", "must be text, csv or json");
  }
  if (asked.first == 0 || asked.first > patterns_shown_max) {
    return f.wrong("m", "must be from 1 to " + std::to_string(patterns_shown_max));
  }
  if (f.typed("new-since") && o.new_since.empty()) {
    return f.wrong("new-since", "requires a time or a version");
  }
  if (!o.new_since.empty() && f.typed("from")) {
    return f.wrong("new-since",
                   "cannot be combined with -from, because both set the start of the time range");
  }
  if (!o.new_since.empty() && !asked.files.empty())
    return f.wrong("new-since",
                   "works only when querying a node, so it cannot be combined with -files");
  return check(f, asked);
}

// Collects the extra file names that the shell produces when it expands `-files *.log`.
void take_further_files(const flags& f, std::vector<std::string>& words, query_options& asked) {
  if (!f.typed("files") || asked.reads_bucket()) return;
  const auto first = words.begin() + static_cast<std::ptrdiff_t>(f.words_before("files"));
  const auto end = std::find_if_not(first, words.end(), names_file);
  asked.more_files.assign(first, end);
  words.erase(first, end);
}

}  // namespace

int run_patterns(const std::vector<std::string>& args) {
  query_options asked;
  patterns_options o;
  flags f("patterns",
          "Groups similar lines into patterns, and shows the rarest first. To select the lines of "
          "one pattern, use -where _pattern=ID. To exclude patterns, use -where '_pattern!=ID,ID'. "
          "The exit code is 0 if patterns were found, 1 if none were, 2 on error, and 3 if the "
          "result is partial.",
          "[flags] [SEARCH]");
  declare_patterns(f, asked, o);
  if (auto code = f.parse(args)) return *code;
  take_further_files(f, o.words, asked);
  add_search_words(asked.pattern, o.words);
  split_patterns(asked.pattern);
  apply_search(asked.pattern);
  asked.from_given = f.given("from") && o.new_since.empty();
  if (auto code = check_patterns(f, asked, o)) return *code;
  asked.table.patterns = *parse_pattern_order(o.sort);
  asked.table.csv = o.output == "csv";
  if (o.output == "json") asked.pattern.output = o.output;
  if (!asked.files.empty()) return search_files(f, asked);
  return search_store(f, asked, [&o](env::environment e, query_options q, std::string base) {
    return ask_for_patterns(e, std::move(q), std::move(base), o);
  });
}

}  // namespace oklog::cmd
