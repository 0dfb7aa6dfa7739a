#include "cmd/oklog/query/counts.h"

#include <algorithm>
#include <map>

#include "cmd/oklog/machine_zones.h"
#include "cmd/oklog/patterns/pattern_table.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/query/calc.h"
#include "cmd/oklog/query/explain.h"
#include "cmd/oklog/query/found_nothing.h"
#include "cmd/oklog/query/list_report.h"
#include "cmd/oklog/query/table.h"
#include "oklog/base/json.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t counts_bytes_max = std::uint64_t{64} * 1024 * 1024;
constexpr std::size_t columns_shown = 8;  // The default, which -m overrides.
constexpr const char* none = "(none)";
constexpr const char* others = "(others)";

// Sends the local time zone as a list of UTC offsets, because the node may not know its name. The
// offsets cover the query's range and the time buckets at both ends.
void append_zone(const query_session& s, count_step step, std::vector<http::parameter>& to) {
  const wall_time now = s.env.clock.now();
  const auto seconds = [now](const result<ulid>& bound) {
    return (bound ? static_cast<std::int64_t>(bound->ms()) : unix_ms(now)) / 1000;
  };
  const auto margin = static_cast<std::int64_t>(step.width_ms / 1000) + 7200;
  const std::int64_t first = seconds(parse_from(s.options.from, now)) - margin;
  const env::zone_ptr zone = machine_zones(s.env)->local();
  to.push_back({"zone", std::to_string(zone->offset_at(first))});
  const std::string changes =
      zone->changes_within(first, seconds(parse_to(s.options.to, now)) + margin);
  if (!changes.empty()) to.push_back({"zone_changes", changes});
}

// Warns if an older node counted weeks from 1970, or used a single UTC offset for all days.
void warn_of_shifted_spans(const query_session& s, const std::string& body) {
  const auto step = count_step::parse(s.options.table.every);
  if (!step || !step->in_days) return;
  const ordered_json said = parse_ordered_json(body);
  const auto from = parse_from(s.options.from, s.env.clock.now());
  const auto to = parse_to(s.options.to, s.env.clock.now());
  if (!from || !to || said.contains("edges_ms")) return;
  const auto axis = histogram_axis::by_calendar(*step, *machine_zones(s.env)->local(), *from, *to);
  if (!axis) return;
  const bool aligned =
      axis->begin_ms % step->width_ms == count_in(said, "from_ms") % step->width_ms;
  if (aligned && !axis->edges_ms) return;
  (void)complain(
      "the node runs an older version that does not align days and weeks with the calendar. "
      "Upgrade it, or query another node with -store");
}

std::string url_of(const query_session& s) {
  const table_flags& t = s.options.table;
  std::vector<http::parameter> p{{"from", s.options.from}, {"to", s.options.to}};
  s.options.pattern.append_to(p);
  if (!t.by.empty()) p.push_back({"by", t.by});
  if (s.options.first) p.push_back({"limit", std::to_string(*s.options.first)});
  p.push_back({"summary", "1"});
  if (const auto step = count_step::parse(t.every)) {
    p.push_back({"every", t.every});
    append_zone(s, *step, p);
  }
  if (!t.top.empty()) p.push_back({"name", t.top});
  if (!t.calc.empty()) p.push_back({"calc", t.functions()});
  const char* const route = !t.calc.empty() ? "calc" : t.top.empty() ? "histogram" : "fields";
  return s.base + "/store/" + route + "?" + http::format_query(p);
}

std::string count_at(const ordered_json& spans, std::size_t i) {
  const bool there = spans.is_array() && i < spans.size() && spans[i].is_number_unsigned();
  return std::to_string(there ? spans[i].get<std::uint64_t>() : 0);
}

// Returns a table with one row for each time bucket and one column for each value.
std::vector<cell_row> rows_over_time(const ordered_json& said) {
  const ordered_json& by = member_in(said, "by");
  const ordered_json& counts = member_in(said, "counts");
  std::vector<std::pair<std::string, const ordered_json*>> columns{{"lines", &counts}};
  for (const auto& [value, spans] : member_in(by, "values").items())
    columns.emplace_back(value, &spans);
  if (by.contains("others")) columns.emplace_back(others, &by["others"]);
  if (by.is_object()) columns.emplace_back(none, &member_in(by, "none"));
  std::vector<cell_row> rows(1, {"time"});
  for (const auto& column : columns) rows.front().push_back(column.first);
  const std::uint64_t begin = count_in(said, "from_ms");
  const std::uint64_t width = count_in(said, "width_ms");
  const ordered_json& edges = list_in(said, "edges_ms");
  for (std::size_t i = 0; i < counts.size(); ++i) {
    const bool listed = i < edges.size() && edges[i].is_number_unsigned();
    rows.push_back({format_local(listed ? edges[i].get<std::uint64_t>() : begin + i * width)});
    for (const auto& column : columns) rows.back().push_back(count_at(*column.second, i));
  }
  return rows;
}

// Returns the most frequent values of the -by field, which become the columns.
std::vector<std::string> second_names(const ordered_json& values, std::size_t most) {
  std::map<std::string, std::uint64_t> lines;
  for (const ordered_json& v : values) {
    for (const ordered_json& under : member_in(v, "by"))
      lines[text_in(under, "value")] += count_in(under, "lines");
  }
  std::vector<std::pair<std::uint64_t, std::string>> order;
  order.reserve(lines.size());
  for (const auto& [name, count] : lines) order.emplace_back(~count, name);
  std::sort(order.begin(), order.end());
  std::vector<std::string> names;
  for (const auto& [count, name] : order) {
    if (names.size() < most) names.push_back(name);
  }
  return names;
}

std::vector<cell_row> rows_in_all(const ordered_json& said, std::size_t most) {
  const ordered_json& values = member_in(said, "values");
  const bool two = said.contains("by");
  const std::vector<std::string> seconds =
      two ? second_names(values, most) : std::vector<std::string>();
  std::vector<cell_row> rows(1, {text_in(said, "name"), "lines"});
  rows.front().insert(rows.front().end(), seconds.begin(), seconds.end());
  if (two) rows.front().insert(rows.front().end(), {others, none});
  for (const ordered_json& v : values) {
    rows.push_back({text_in(v, "value"), std::to_string(count_in(v, "lines"))});
    if (!two) continue;
    std::map<std::string, std::uint64_t> under;
    std::uint64_t rest = count_in(v, "others");
    for (const ordered_json& u : member_in(v, "by")) {
      under[text_in(u, "value")] = count_in(u, "lines");
      rest += count_in(u, "lines");
    }
    for (const std::string& name : seconds) {
      rows.back().push_back(std::to_string(under[name]));
      rest -= under[name];
    }
    rows.back().push_back(std::to_string(rest));
    rows.back().push_back(std::to_string(count_in(v, "none")));
  }
  for (const auto& [key, shown] : {std::pair("others", others), std::pair("none", none)}) {
    const std::uint64_t lines = count_in(said, key);
    if (lines == 0) continue;
    rows.push_back({shown, std::to_string(lines)});
    rows.back().resize(rows.front().size());
  }
  return rows;
}

// Drops the "(others)" and "(none)" columns if all their counts are zero.
void drop_empty_columns(std::vector<cell_row>& rows) {
  for (std::size_t i = rows.front().size(); i-- > 0;) {
    if (rows.front()[i] != others && rows.front()[i] != none) continue;
    const bool empty = std::all_of(rows.begin() + 1, rows.end(), [i](const cell_row& row) {
      return row[i].empty() || row[i] == "0";
    });
    if (!empty) continue;
    for (cell_row& row : rows) row.erase(row.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

// In a pipe, a table of just two columns has no header.
std::string table_of(std::vector<cell_row> rows, const query_options& o) {
  const table_look look = look_of(o.table.csv);
  drop_empty_columns(rows);
  if (o.table.by.empty() && look == table_look::tabs) rows.erase(rows.begin());
  return format_table(rows, look);
}

// Warns if there were too many values to count exactly.
void say_estimate(const ordered_json& counted) {
  const std::uint64_t short_by = count_in(counted, "short_by");
  if (short_by == 0) return;
  (void)complain("there are too many values to count each one exactly, so a count may be up to " +
                 std::to_string(short_by) + " too low");
}

}  // namespace

result<time_histogram> histogram_of(const query_options& o, const ulid& from, const ulid& to,
                                    env::environment e) {
  const table_flags& t = o.table;
  histogram_axis axis = histogram_axis::over(from, to, 1);
  if (t.sightings) {
    return time_histogram(axis,
                          {std::make_shared<const grouping>(grouping::by_list(o.pattern.list))});
  }
  if (t.patterns) {
    grouping by = grouping::by_shapes(o.pattern.formats());
    return time_histogram(histogram_axis::over(from, to, pattern_spans(o)),
                          {std::make_shared<const grouping>(std::move(by))});
  }
  if (const auto step = count_step::parse(t.every)) {
    TRY_LET(axis, histogram_axis::by_calendar(*step, *machine_zones(e)->local(), from, to));
  }
  std::vector<std::string> names;
  if (!t.top.empty()) names.push_back(t.top);
  if (!t.by.empty()) names.push_back(t.by);
  const std::optional<std::string> calc =
      t.calc.empty() ? std::nullopt : std::optional(t.functions());
  TRY_LET(count_question asked,
          count_question::make(names, o.pattern.extracted(), calc, o.pattern.ignore_case));
  return time_histogram(axis, std::move(asked));
}

std::string answer_of(const query_options& o, const time_histogram& counts, const coverage& c) {
  if (o.table.patterns) {
    const count_report report{.shown_max = o.first.value_or(patterns_shown_usually),
                              .order = *o.table.patterns};
    return to_json(counts, c, {}, report) + "\n";
  }
  const bool over_time = !o.table.every.empty();
  const bool in_columns = over_time && o.table.calc.empty();
  const std::uint64_t most = o.first.value_or(in_columns ? columns_shown : values_shown_usually);
  return to_json(counts, c, {}, {most, over_time}) + "\n";
}

std::variant<printed_counts, int> print_counted(const query_options& o, const std::string& body,
                                                wall_time now) {
  if (o.table.patterns) return print_patterns(o, body, now);
  if (o.table.sightings) return print_sightings(o, body, "hosts");
  if (!o.table.calc.empty()) return print_calculated(o, body);
  const bool over_time = o.table.top.empty();
  const ordered_json said = parse_ordered_json(body);
  const ordered_json& counted = over_time ? member_in(said, "by") : said;
  const bool by_field = !over_time || !o.table.by.empty();
  if (!said.is_object() || (by_field && !counted.contains("values"))) {
    return complain(
        "the node runs an older version that cannot count by field. Upgrade it, or query another "
        "node with -store");
  }
  const std::size_t most = o.first ? static_cast<std::size_t>(*o.first) : columns_shown;
  const std::string text =
      o.pattern.json() ? body
                       : table_of(over_time ? rows_over_time(said) : rows_in_all(said, most), o);
  const std::uint64_t total = count_in(said, "total");
  const bool has_values = total > 0 && (over_time || !member_in(said, "values").empty());
  if ((has_values || o.pattern.json()) && !write_out(text)) return exit_done;
  if (!has_values && total > 0) {
    (void)complain("none of the " + std::to_string(total) + " matches has a field \"" +
                   excerpt(o.table.top) + "\". To list the available fields, run `oklog fields`");
  }
  say_estimate(counted);
  explain_groups(o, counted);
  const ordered_json& end = member_in(said, over_time ? "answer" : "coverage");
  auto summary = parse_summary(end.is_object() ? end.dump() : "");
  if (!summary) return complain("the response does not indicate whether the result is complete");
  return printed_counts{std::move(summary->covered), total, has_values};
}

env::awaitable<int> print_counts(query_session& s) {
  const boot_time begun = s.env.clock.boot();
  http::client_request request;
  request.method = http::method::get;
  request.url = url_of(s);
  auto answer = co_await ask(s, std::move(request));
  if (!answer) co_return exit_error;
  const auto body = co_await answer->read_all(counts_bytes_max);
  if (!body) co_return complain("the response was interrupted: " + body.error().what);
  const auto printed = print_counted(s.options, *body, s.env.clock.now());
  if (const int* code = std::get_if<int>(&printed)) co_return *code;
  explain_result(s, *answer, *body, s.env.clock.boot() - begun);
  warn_of_shifted_spans(s, *body);
  const auto& counts = std::get<printed_counts>(printed);
  const int code = verdict(s, counts.covered, counts.found);
  if (code == exit_failed && counts.matches == 0) co_await say_why_nothing(running_verb(), s);
  co_return code;
}

}  // namespace oklog::cmd
