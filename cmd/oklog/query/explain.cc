// docs/reference/shortcuts.md shows an example of the report and explains its rows.
#include "cmd/oklog/query/explain.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <map>

#include "cmd/oklog/human.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/query/id_hint.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

std::string header_of(const http::client_response& r, const char* name) {
  return std::string(r.header(name).value_or("?"));
}

// As Go's client shows a bound: "{ULID time}", whichever of them the header has.
std::string bound_of(const http::client_response& r, const char* name) {
  const std::string text = header_of(r, name);
  const auto id = parse_from(text, wall_time{});
  return id ? "{" + format(*id) + " " + format_ulid_time(*id) + "}" : text;
}

std::string all_patterns(const pattern_flags& p) {
  std::string all;
  for (const std::string& q : p.patterns) all += (all.empty() ? "\"" : "\" or \"") + q;
  all = (all.empty() ? "\"" : all) + "\"";
  for (const std::string& word : p.also) all += " and \"" + word + "\"";
  for (const std::string& word : p.without) all += " not \"" + word + "\"";
  for (const std::string& rest : p.search) all += " and " + rest;
  return all;
}

std::string short_bytes(double n) {
  constexpr const char* units[] = {"B", "KiB", "MiB", "GiB", "TiB"};
  std::size_t unit = 0;
  while (n >= 1024 && unit + 1 < std::size(units)) {
    n /= 1024;
    ++unit;
  }
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), unit == 0 ? "%.0f %s" : "%.1f %s", n, units[unit]);
  return text.data();
}

std::string ms_text(double seconds) {
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%.1f", seconds * 1000);
  return text.data();
}

// A share of 40 columns.
std::string part_bar(std::uint64_t part, std::uint64_t whole) {
  if (part == 0 || whole == 0) return {};
  const double columns = 40.0 * static_cast<double>(part) / static_cast<double>(whole);
  const auto full = static_cast<std::size_t>(std::lround(columns));
  std::string out = "  ";
  for (std::size_t i = 0; i < full; ++i) out += "█";
  return full > 0 ? out : out + "▏";
}

// Numbers of a summary that somebody sent us: what is missing or no number is 0.
class numbers {
 public:
  explicit numbers(const json& of) : of_(of) {}
  double real(const char* part, const char* name) const {
    const json& n = member_in(part != nullptr ? member_in(of_, part) : of_, name);
    const double value = n.is_number() ? n.get<double>() : 0;
    return value >= 0 && value < 1e18 ? value : 0;
  }
  std::uint64_t whole(const char* part, const char* name) const {
    return static_cast<std::uint64_t>(real(part, name));
  }

 private:
  const json& of_;
};

std::string row(std::string label, const std::string& value, const std::string& rest) {
  const auto wide = static_cast<std::size_t>(
      std::count_if(label.begin(), label.end(), [](char c) { return (c & 0xc0) != 0x80; }));
  label.append(14 - std::min<std::size_t>(14, wide), ' ');
  const std::string padded = std::string(11 - std::min<std::size_t>(11, value.size()), ' ') + value;
  return std::string(trim_right(label + padded + "  " + rest, " ")) + "\n";
}

std::string blocks_part(const numbers& n) {
  struct kind {
    const char* label;
    const char* name;
    const char* fate;
    bool only_if_any = false;
  };
  constexpr kind kinds[] = {{" ├ by time", "skipped_by_time", "skipped"},
                            {" ├ by topic", "skipped_by_topic", "skipped"},
                            {" ├ by label", "skipped_by_label", "skipped", true},
                            {" ├ by filter", "skipped_by_filter", "skipped"},
                            {" ├ counted", "counted_from_index", "by index"},
                            {" └ read", "read", "       "},
                            {"    cached", "cached", "of these", true}};
  const std::uint64_t all = n.whole("blocks", "considered");
  std::string out =
      row("blocks", with_commas(all),
          "considered, in " + with_commas(n.whole(nullptr, "segments")) + " segment(s) on " +
              with_commas(n.whole(nullptr, "nodes")) + " node(s)");
  for (const kind& k : kinds) {
    const std::uint64_t part = n.whole("blocks", k.name);
    if (part == 0 && k.only_if_any) continue;
    out += row(k.label, with_commas(part), k.fate + part_bar(std::min(part, all), all));
  }
  return out;
}

std::string ms_text(duration d) {
  return ms_text(std::chrono::duration<double>(d).count());
}

std::string plan_row(std::string label, const std::string& text) {
  label.resize(14, ' ');
  return text.empty() ? "" : wrapped(text, label);
}

void add_listed(std::string& list, std::string_view item) {
  list.append(list.empty() ? "" : ", ").append(item);
}

std::string shortcut_list(shortcut_set set) {
  std::string list;
  for (const shortcut s : set.list()) add_listed(list, name(s));
  return list;
}

std::string computed_result(const query_options& o) {
  const table_flags& t = o.table;
  if (t.changes) return "compare the lines with a baseline";
  if (t.patterns) return "group the lines by pattern";
  if (t.sightings) return "count the lines of each list entry";
  if (!t.sort.empty()) return "sort the lines by " + excerpt(t.sort);
  if (!t.counts() && !o.count) {
    const std::optional<std::uint64_t> limit = o.last ? o.last : o.first;
    const std::string which = o.last || o.descending() ? "the last " : "the first ";
    return "return " + (limit ? which + with_commas(*limit) : "all") + " matching line(s)" +
           (o.context_wanted().wanted() ? " with context" : "");
  }
  std::string text = t.calc.empty() ? "count the lines" : "compute " + t.functions();
  if (!t.top.empty()) text += " by " + t.top;
  if (!t.by.empty()) text += (t.top.empty() ? " by " : " and ") + t.by;
  if (!t.every.empty()) text += " every " + t.every;
  return excerpt(text);
}

// Returns one row for each shortcut that has handled or declined blocks.
std::string shortcut_rows(const query_profile& p) {
  struct totals {
    std::uint64_t declined = 0;
    double seconds = 0;
    std::string reasons;
  };
  std::map<shortcut, totals> all;
  for (const shortcut_use& use : p.uses) {
    if (!handles_blocks(use.what)) continue;
    totals& t = all[use.what];
    t.seconds += std::chrono::duration<double>(use.time).count();
    if (!use.declined) continue;
    t.declined += use.count;
    add_listed(t.reasons, std::string(name(*use.declined)) + " (" + with_commas(use.count) + ")");
  }
  const auto line = [](std::string_view label, const std::string& handled,
                       const std::string& declined, const std::string& ms, const std::string& why) {
    std::array<char, 160> cells{};
    std::snprintf(cells.data(), cells.size(), "%-20s %9s %9s %9s", std::string(label).c_str(),
                  handled.c_str(), declined.c_str(), ms.c_str());
    return cells.data() + (why.empty() ? "" : "  " + why) + "\n";
  };
  std::string out = all.empty() ? "" : line("shortcut", "blocks", "declined", "ms", "reasons");
  for (const auto& [what, t] : all) {
    out += line(" " + std::string(name(what)), with_commas(p.count_of(what)),
                with_commas(t.declined), ms_text(t.seconds), t.reasons);
  }
  return out;
}

}  // namespace

void explain_head(const query_session& s, const http::client_request& asked,
                  const http::client_response& r, duration took) {
  end_progress();
  const query_options& o = s.options;
  const std::uint64_t bytes =
      parse_number<std::uint64_t>(header_of(r, "X-Oklog-Max-Data-Set-Size")).value_or(0);
  std::fprintf(stderr, "%s %s\nResponse in %s\n",
               asked.method == http::method::head ? "HEAD" : "GET", asked.url.c_str(),
               format_duration(took).c_str());
  std::fprintf(stderr, "Queried from %s\nQueried to %s\n", bound_of(r, "X-Oklog-From").c_str(),
               bound_of(r, "X-Oklog-To").c_str());
  std::fprintf(stderr, "Queried %s %s\n", o.pattern.regex ? "regular expression" : "normal string",
               all_patterns(o.pattern).c_str());
  std::fprintf(stderr, "%s node(s) queried\n%s segment(s) queried\n",
               header_of(r, "X-Oklog-Nodes-Queried").c_str(),
               header_of(r, "X-Oklog-Segments-Queried").c_str());
  std::fprintf(stderr, "%lluB (%lluMiB) maximum data set size\n%s error(s)\n",
               static_cast<unsigned long long>(bytes), static_cast<unsigned long long>(bytes >> 20),
               header_of(r, "X-Oklog-Error-Count").c_str());
  std::fprintf(stderr, "%s server-reported duration\n%s coverage\n",
               header_of(r, "X-Oklog-Duration").c_str(), header_of(r, "X-Oklog-Coverage").c_str());
}

std::string_view summary_of(const http::client_response& r) {
  return http::find(r.trailers(), "X-Oklog-Summary").value_or("");
}

bool figures_withheld(const http::client_response& r) {
  return r.header("X-Oklog-Statistics") == "withheld";
}

void explain_end(const query_session& s, const http::client_response& r, duration took,
                 std::string_view first_records) {
  explain_summary(s.options, summary_of(r), took, figures_withheld(r), first_records);
}

void explain_result(const query_session& s, const http::client_response& r, std::string_view body,
                    duration took) {
  if (!s.options.explains()) return;
  const json all = parse_json(body);
  const json* summary = &all;  // The result of `oklog changes` extends the summary itself.
  for (const char* key : {"answer", "coverage"}) {
    if (member_in(all, key).is_object()) summary = &member_in(all, key);
  }
  explain_summary(s.options, json_text(*summary), took, figures_withheld(r));
}

void explain_first_pass(const query_options& o, std::string_view summary, duration took,
                        bool withheld) {
  if (!o.explains()) return;
  explain_summary(o, summary, took, withheld);
  std::fputs("That query located the matches. A second query now reads the lines to print.\n",
             stderr);
}

void explain_texts(const query_options& o, std::size_t files, std::uint64_t bytes,
                   std::uint64_t matches, duration took) {
  if (!o.explains()) return;
  std::fprintf(stderr, "%zu file(s), %llu bytes of text, %llu match(es) in %s\n%s", files,
               static_cast<unsigned long long>(bytes), static_cast<unsigned long long>(matches),
               format_duration(took).c_str(),
               plan_row("plan", "read every line, because text files have no indexes").c_str());
}

void explain_summary(const query_options& o, std::string_view summary, duration took, bool withheld,
                     std::string_view first_records) {
  const auto said = parse_summary(summary);
  if (o.explains()) {
    end_progress();
    std::string table = explain_table(summary, took);
    // If the figures are withheld, all rows but the last would show zeros that are not true.
    if (withheld) table.erase(0, table.rfind('\n', table.size() - 2) + 1);
    std::fputs(table.c_str(), stderr);
    if (said) std::fputs(explain_plan(o, said->stats, withheld).c_str(), stderr);
  }
  const std::string hint = said ? id_hint(o, said->stats, first_records) : "";
  if (!hint.empty()) (void)complain(hint);
}

std::string explain_plan(const query_options& o, const query_stats& stats, bool withheld) {
  const query_profile& p = stats.profile;
  if (p.planned.empty()) return plan_row("plan", "unknown, because the node runs an older version");
  shortcut_set steps;
  for (const shortcut s : p.planned.list()) {
    if (handles_blocks(s)) steps.add(s);
  }
  std::string out = plan_row("plan", computed_result(o)) + plan_row("", shortcut_list(steps));
  if (withheld) {
    return out + plan_row("figures", "withheld, because your access is limited to some topics");
  }
  if (p.label_sets > 0) {
    out += plan_row("label sets", with_commas(p.label_sets) + " evaluated, " +
                                      with_commas(p.label_sets_matched) + " matched");
  }
  std::string others;
  for (const shortcut_use& use : p.uses) {
    if (handles_blocks(use.what) || use.declined || use.count == 0) continue;
    add_listed(others, std::string(name(use.what)) + " (" + with_commas(use.count) + ")");
  }
  out += shortcut_rows(p) + plan_row("also used", others) +
         plan_row("switched off", shortcut_list(p.disabled));
  if (p.slowest_node.empty() && p.snapshot_time == duration() && p.failovers == 0) return out;
  std::string nodes = "snapshots " + ms_text(p.snapshot_time) + " ms; ";
  if (!p.slowest_node.empty())
    nodes += "slowest " + excerpt(p.slowest_node) + " (" + ms_text(p.slowest_time) + " ms); ";
  return out + plan_row("nodes", nodes + with_commas(p.failovers) + " failover(s)");
}

std::string explain_table(std::string_view summary, duration took) {
  const json stats = parse_json(summary);
  if (!stats.is_object()) return "the store sent no statistics for this query\n";
  const numbers n(stats);
  std::string out = blocks_part(n);
  out += row("bytes", short_bytes(n.real("bytes", "blocks_read")),
             "of blocks and " + short_bytes(n.real("bytes", "filters_read")) + " of filters; " +
                 short_bytes(n.real("bytes", "text")) + " of text searched, out of " +
                 short_bytes(n.real(nullptr, "data_set_bytes")));
  if (const std::uint64_t requests = n.whole("bucket", "requests"); requests > 0) {
    out += row("bucket", with_commas(requests),
               "request(s), which read " + short_bytes(n.real("bucket", "bytes")));
  }
  std::string stages;
  for (const char* stage : {"plan", "read", "decode", "search", "merge"}) {
    stages +=
        (stages.empty() ? "" : ", ") + std::string(stage) + " " + ms_text(n.real("seconds", stage));
  }
  const double seconds = std::chrono::duration<double>(took).count();
  out +=
      row("time", ms_text(seconds) + " ms", "elapsed; summed over all threads: " + stages + " ms");
  const std::string state =
      member_in(stats, "coverage").is_string() ? text_in(stats, "coverage") : "?";
  return out + row("records", with_commas(n.whole(nullptr, "records")),
                   "coverage " + excerpt(state) + ", " + with_commas(n.whole(nullptr, "errors")) +
                       " error(s)");
}

}  // namespace oklog::cmd
