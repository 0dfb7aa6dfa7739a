// Implements `oklog labels`, which lists labels and the log volume for each of their values.
#include <unistd.h>

#include <algorithm>

#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/labels/costs.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/typed_time.h"
#include "cmd/oklog/verbs.h"
#include "oklog/base/json.h"
#include "oklog/base/window.h"
#include "oklog/env/real.h"
#include "oklog/query/query.h"
#include "oklog/query/search.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

struct labels_options {
  std::string store = "localhost:7650";
  std::string from = "1970-01-01T00:00:00Z";
  std::string to = "now";
  std::vector<std::string> topics;
  std::vector<std::string> where;
  std::vector<std::string> search;
  std::vector<std::string> names;
  credentials who;
  bool json = false;
  bool disks_only = false;  // True if no time range was given.

  std::string name() const { return names.empty() ? "" : names.front(); }
};

std::string text_of(const cost_table& table, bool of_one) {
  std::vector<std::vector<std::string>> rows;
  if (!table.rows.empty() && ::isatty(STDOUT_FILENO) == 1) {
    rows.push_back({of_one ? "VALUE" : "LABEL", "LINES", "SIZE"});
    if (!of_one) rows.back().insert(rows.back().begin() + 1, "VALUES");
  }
  for (const cost_row& r : table.rows) {
    rows.push_back({r.name.empty() ? "(others)" : printable(r.name)});
    if (!of_one) rows.back().push_back(std::to_string(r.values));
    rows.back().push_back(std::to_string(r.cost.lines));
    rows.back().push_back(bytes_text(r.cost.bytes));
  }
  return columns(rows);
}

std::string costs_json(const cost_table& table, bool of_one) {
  ordered_json all = ordered_json::array();
  for (const cost_row& r : table.rows) {
    all.push_back(
        {{of_one ? "value" : "name", r.name}, {"lines", r.cost.lines}, {"bytes", r.cost.bytes}});
    if (!of_one) all.back()["values"] = r.values;
    if (!r.exact) all.back()["exact"] = false;
  }
  return json_text(all) + "\n";
}

void warn_of_uncounted_values(const cost_table& table) {
  std::string cut;
  for (const cost_row& r : table.rows) {
    if (!r.exact) cut.append(cut.empty() ? "" : ", ").append(printable(r.name));
  }
  if (cut.empty() && std::ranges::count(table.rows, other_values, &cost_row::name) == 0) return;
  (void)say("labels",
            "only " + with_commas(cost_values_max) + " label values can be counted at once, so " +
                (cut.empty() ? "the rest are combined as (others), and the figures for the listed "
                               "values are lower bounds"
                             : "the number of values is a lower bound for " + cut) +
                ". To count fewer values, use -from, -topic or -where",
            exit_done);
}

env::awaitable<int> list_labels(env::environment env, labels_options o, std::string base,
                                std::vector<http::parameter> asked) {
  const bool of_one = !o.names.empty();
  const auto said = co_await ask_costs(env, base, o.name(), std::move(asked));
  if (!said) co_return say("labels", said.error().what, exit_error);
  if (!write_out(o.json ? costs_json(*said, of_one) : text_of(*said, of_one))) co_return exit_done;
  warn_of_uncounted_values(*said);
  if (said->unknown.lines > 0) {
    (void)say("labels",
              count_text(said->unknown.lines) + " more lines (" + bytes_text(said->unknown.bytes) +
                  ") have unknown labels, either because they were stored before oklog supported "
                  "labels or because they have pod_labels=unknown",
              exit_done);
  }
  coverage covered = said->covered;
  if (o.disks_only) say_bucket_left_out("labels", covered, "use -from to include them");
  say_given_up("labels", covered);
  if (covered.may_lack_lines()) say_coverage(covered);
  if (covered.state == coverage_state::partial) co_return exit_partial;
  if (!said->rows.empty()) co_return exit_done;
  if (of_one) {
    const std::string why = co_await about_unknown_label(env, base, o.names);
    if (!why.empty()) (void)say("labels", why, exit_failed);
  }
  co_return exit_failed;
}

// Warns if the requested time range had to be extended, because label counts cover whole hours.
void say_hours(const std::string& from, const std::string& to, wall_time now) {
  const auto begin = parse_from(from, now);
  const auto end = parse_to(to, now);
  if (!begin || !end) return;
  const std::uint64_t first = begin->ms() / window_ms * window_ms;
  const std::uint64_t last = (end->ms() / window_ms + 1) * window_ms;
  if (first == begin->ms() && last == end->ms() + 1) return;
  (void)say("labels",
            "labels are counted by whole hours, so the time range was extended to run from " +
                format_local(first) + " to " + format_local(last),
            exit_done);
}

bool searches_for_words(const search_term& term) {
  if (term.is_group()) return std::ranges::any_of(term.children, searches_for_words);
  return term.conditions.empty();
}

result<> add_label_search(const labels_options& o, std::vector<http::parameter>& asked) {
  TRY_LET(const search_term search, parse_searches(o.search));
  if (searches_for_words(search)) {
    return fail(
        errc::invalid,
        "this command supports only conditions on labels, because it does not read the text of "
        "lines. To count lines that contain words, run `oklog query -search ... -top NAME`");
  }
  const lowered_search lowered = lower_search(search, {.conditions = o.where.size()});
  for (const std::string& condition : lowered.where) asked.push_back({"where", condition});
  if (!lowered.rest.children.empty()) asked.push_back({"search", search_text(lowered.rest)});
  return {};
}

}  // namespace

int run_labels(const std::vector<std::string>& args) {
  labels_options o;
  flags f("labels",
          "Lists each label with its number of values, number of lines and size. With NAME, lists "
          "the values of that label, largest first. The exit code is 0 if labels were found, 1 if "
          "none were, 2 on error, and 3 if the result is partial.",
          "[flags] [NAME]");
  f.add("store", o.store, "address of the node to query");
  declare(f, o.who);
  f.add("from", o.from,
        "start of the time range, such as 7d or yesterday, rounded down to a whole hour");
  f.add("to", o.to, "end of the time range");
  f.add("topic", o.topics, "count only lines in this topic (repeatable)");
  f.add("where", o.where,
        "count only lines whose labels meet this condition, such as host=web1 (repeatable)");
  f.add("search", o.search,
        "count only lines whose labels match this search, such as 'host=web* OR env=test'");
  f.add_json(o.json);
  f.add_positional(o.names);
  if (auto code = f.parse(args)) return *code;
  if (o.names.size() > 1) {
    return say("labels", "unexpected argument \"" + excerpt(o.names[1]) + "\"", exit_usage);
  }
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), o.who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  const wall_time now = world.env().clock.now();
  const std::string begin = typed_time(o.from, false, now).text;
  const std::string end = typed_end(o.to, begin, now).text;
  std::vector<http::parameter> asked{{"from", begin}, {"to", end}};
  for (const std::string& topic : o.topics) asked.push_back({"topic", topic});
  for (const std::string& condition : o.where) asked.push_back({"where", condition});
  if (const auto added = add_label_search(o, asked); !added) {
    return f.wrong("search", added.error().what);
  }
  parameters params;
  for (const http::parameter& p : asked) params.emplace_back(p.name, p.value);
  if (const auto q = parse_query(params, now); !q) {
    return say("labels", q.error().what, exit_usage);
  }
  o.disks_only = !f.given("from") && !f.given("to");
  if (o.disks_only) {
    asked.push_back({"bucket", "no"});
  } else {
    say_hours(begin, end, now);
  }
  return run_while_read(world, list_labels(self.env(), o, *base, std::move(asked)), end_by);
}

}  // namespace oklog::cmd
