#include "cmd/oklog/query/sort.h"

#include <utility>

#include "cmd/oklog/query/request.h"
#include "oklog/base/ascii.h"
#include "oklog/base/shell_word.h"
#include "oklog/query/sort/sort_table.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

std::string advice_for_missing_field(const std::string& field) {
  const std::string name = fold_ascii(field);
  if (name == "time" || name == "timestamp" || name == "asc" || name == "desc") {
    return "to sort by time, use -order asc or -order desc instead of -sort";
  }
  if (name.starts_with('-') || name.find_first_of(": ") != std::string::npos) {
    return "use -sort FIELD for the highest values, or -sort FIELD:asc for the lowest";
  }
  return "to list the available fields, run `oklog fields`";
}

}  // namespace

result<sort_request> sort_request_in(const query_options& o) {
  return sort_request::parse(o.table.sort, o.first.value_or(sorted_lines_default));
}

void complete_sort(const flags& f, query_options& o) {
  if (o.table.sort.empty()) return;
  if (!o.first) o.first = std::exchange(o.last, std::nullopt);
  if (!f.typed("order")) o.order = "asc";
  const auto request = sort_request_in(o);
  if (f.typed("order") && request && request->field == o.table.sort) o.table.sort += ":" + o.order;
}

std::optional<int> check_sort(const flags& f, const query_options& o) {
  if (o.order != "asc" && o.order != "desc") {
    return f.wrong("order", "must be asc or desc. To sort by a field, use " +
                                std::string(f.has("sort") ? "" : "oklog query ") + "-sort " +
                                shell_word(excerpt(o.order)));
  }
  if (o.table.sort.empty() && (f.verb() != "query" || !f.typed("sort"))) return std::nullopt;
  if (o.table.counts()) {
    return f.wrong("sort",
                   "sorts lines, so it cannot be combined with -top, -every or -calc. Groups are "
                   "already sorted by their count, or by the first function of -calc");
  }
  if (!o.table.by.empty()) {
    return f.wrong("sort",
                   "cannot be combined with -by. For the highest value in each group, use -calc "
                   "'max(FIELD)' with -by");
  }
  const auto request = sort_request_in(o);
  if (!request) return f.wrong("sort", request.error().what);
  if (o.count || o.follow || o.stats || o.context_wanted().wanted()) {
    return f.wrong("sort", "cannot be combined with -c, -f, -A, -B, -C or -stats");
  }
  if (f.typed("order") && request->ascending == o.descending()) {
    return f.wrong("order", "contradicts the direction of -sort");
  }
  return std::nullopt;
}

void print_sort_notes(const json& report) {
  for (const std::string& note : sort_notes(report)) (void)complain(note);
  if (count_in(report, "matches") > 0 && count_in(report, "lines") == 0) {
    (void)complain(advice_for_missing_field(text_in(report, "field")));
  }
}

}  // namespace oklog::cmd
