#include "cmd/oklog/query/calc.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/table.h"
#include "oklog/base/json.h"
#include "oklog/base/shell_word.h"
#include "oklog/query/calculation.h"
#include "oklog/query/grouping.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// On a terminal, prints the unit and at least four significant digits, keeping all whole digits.
// Otherwise, prints 15 digits of a computed number, or every digit of a value taken from a line.
std::string result_cell(const ordered_json& result, const ordered_json& function, table_look look) {
  if (!result.is_number()) return "";
  const bool for_people = look == table_look::columns;
  std::string text = result.dump();
  const std::string name = text_in(function, "name");
  const std::string unit = text_in(function, "unit");
  const bool of_a_line =
      flag_in(function, "exact") && unit != "percent" &&
      (name.starts_with("min") || name.starts_with("max") || name.starts_with('p'));
  if (result.is_number_float() && (for_people || !of_a_line)) {
    const auto number = result.get<double>();
    const int whole_digits = static_cast<int>(std::log10(std::max(std::abs(number), 1.0))) + 1;
    const int digits = for_people ? std::clamp(whole_digits + 1, 4, 15) : 15;
    std::array<char, 32> buffer{};
    const auto printed =
        std::to_chars(buffer.begin(), buffer.end(), number, std::chars_format::general, digits);
    text.assign(buffer.begin(), printed.ptr);
  }
  if (!for_people || unit.empty()) return text;
  if (unit == "percent") return text + "%";
  return text + (unit == "seconds" ? "s" : "B");
}

std::string group_cell(const ordered_json& row) {
  if (flag_in(row, "others")) return "(others)";
  return flag_in(row, "none") ? "(none)" : text_in(row, "value");
}

// Returns a column for each field in `-by a,b`, or one column if a field is itself named "a,b".
std::vector<std::string> group_columns(const ordered_json& said) {
  if (!said.contains("by")) return {};
  const auto is_split = [](const ordered_json& row) { return list_in(row, "values").size() > 1; };
  const ordered_json& rows = list_in(said, "rows");
  if (std::none_of(rows.begin(), rows.end(), is_split)) return {text_in(said, "by")};
  return combined_fields(text_in(said, "by"));
}

void append_group_cells(const ordered_json& row, std::size_t columns, cell_row& to) {
  const ordered_json& values = list_in(row, "values");
  for (std::size_t i = 0; i < columns; ++i) {
    if (values.size() != columns) {
      to.push_back(group_cell(row));
    } else {
      to.push_back(values[i].is_string() ? values[i].get<std::string>() : "(none)");
    }
  }
}

// In a pipe, the header is omitted if the table has at most two columns.
std::string calc_table_text(const ordered_json& said, table_look look) {
  const bool over_time = said.contains("width_ms");
  const std::vector<std::string> groups = group_columns(said);
  const ordered_json& functions = list_in(said, "functions");
  std::vector<cell_row> rows(1);
  if (over_time) rows.front().emplace_back("time");
  rows.front().insert(rows.front().end(), groups.begin(), groups.end());
  for (const ordered_json& f : functions) rows.front().push_back(text_in(f, "name"));
  for (const ordered_json& row : list_in(said, "rows")) {
    cell_row& cells = rows.emplace_back();
    if (over_time) cells.push_back(format_local(count_in(row, "from_ms")));
    append_group_cells(row, groups.size(), cells);
    const ordered_json& results = list_in(row, "results");
    for (std::size_t i = 0; i < std::min(results.size(), functions.size()); ++i) {
      cells.push_back(result_cell(results[i], functions[i], look));
    }
  }
  if (look == table_look::tabs && rows.front().size() <= 2) rows.erase(rows.begin());
  return format_table(rows, look);
}

// Warns about values that were ignored. Returns true if at least one value was used.
bool explain_field(const ordered_json& field, std::uint64_t matches) {
  const std::string name = "\"" + excerpt(text_in(field, "name")) + "\"";
  const std::uint64_t values = count_in(field, "values");
  if (values == 0) {
    (void)complain("none of the " + std::to_string(matches) + " matches has a field " + name +
                   ". To list the available fields, run `oklog fields`");
  }
  const auto left_out = [&](const char* key, const char* why) {
    const std::uint64_t count = count_in(field, key);
    if (count == 0) return;
    (void)complain("ignored " + std::to_string(count) + " of " + std::to_string(values) +
                   " values of " + name + " because " + why);
  };
  if (flag_in(field, "cut")) {
    (void)complain("the distinct count of " + name + " may be too low, because only the first " +
                   std::to_string(group_value_bytes_max) + " bytes of each value are compared");
  }
  left_out("not_numbers", "they are not numbers, sizes or durations");
  left_out("other_units", "durations cannot be mixed with plain numbers or sizes");
  return values > count_in(field, "not_numbers");
}

// An older node reads count(status=500) as the number of values of a field with that name.
bool has_ignored_conditions(const query_options& o, const ordered_json& fields) {
  const auto calc = calculation::parse(o.table.functions());
  const auto has_condition = [](const ordered_json& field) { return field.contains("condition"); };
  return calc && calc->has_conditions() &&
         std::none_of(fields.begin(), fields.end(), has_condition);
}

// Lines without the field lower a share, which is easy to overlook.
void explain_shares(const query_options& o, const ordered_json& fields, std::uint64_t matches) {
  const auto calc = calculation::parse(o.table.functions());
  if (!calc || fields.size() != calc->fields().size()) return;
  for (const calc_function& f : calc->functions()) {
    if (f.kind != calc_kind::percent) continue;
    const std::uint64_t lines = count_in(fields[f.field], "values");
    if (lines == 0 || lines >= matches) continue;
    const std::string name = excerpt(calc->fields()[f.field].name);
    (void)complain("the share includes " + std::to_string(matches - lines) + " of " +
                   std::to_string(matches) + " lines that have no field \"" + name +
                   "\". To leave them out, add -where " + shell_word(name));
    return;
  }
}

// Warns about inexact results, except percentiles, whose 1% error bound is documented.
void explain_estimates(const ordered_json& said) {
  for (const ordered_json& f : list_in(said, "functions")) {
    const std::string name = text_in(f, "name");
    if (flag_in(f, "rounded")) {
      (void)complain(excerpt(name) + " is rounded, so only its first 15 digits are exact");
    }
    if (flag_in(f, "exact") || !name.starts_with("count") || said.contains("lines_in_part"))
      continue;
    (void)complain(excerpt(name) +
                   " is an estimate, usually within 2%, because there are too many " +
                   "different values to count them exactly");
  }
}

// Looks for truncated values in both JSON keys and strings, because a group's value can be either.
bool has_cut_value(const ordered_json& part) {
  if (part.is_string()) return may_be_cut(part.get_ref<const std::string&>());
  if (!part.is_structured()) return false;
  for (auto at = part.begin(); at != part.end(); ++at) {
    if ((part.is_object() && may_be_cut(at.key())) || has_cut_value(*at)) return true;
  }
  return false;
}

}  // namespace

void explain_groups(const query_options& o, const ordered_json& counted) {
  if (has_cut_value(member_in(counted, "values")) || has_cut_value(member_in(counted, "rows"))) {
    (void)complain("values are truncated to " + std::to_string(group_value_bytes_max) +
                   " bytes, so long values with the same beginning are counted together");
  }
  if (const std::uint64_t lines = count_in(counted, "lines_in_part"); lines > 0) {
    (void)complain("the numbers are approximate because " + std::to_string(lines) +
                   " of the lines contain an array that is too long or whose elements cannot be "
                   "distinguished");
  }
  const bool several =
      combined_fields(o.table.by).size() > 1 || combined_fields(o.table.top).size() > 1;
  if (several && !flag_in(counted, "combined")) {
    (void)complain(
        "the node runs an older version that treats a list of fields as a single field name. "
        "Upgrade it, or query another node with -store");
  }
}

std::variant<printed_counts, int> print_calculated(const query_options& o,
                                                   const std::string& body) {
  const ordered_json said = parse_ordered_json(body);
  if (said.contains("error")) return complain("-calc: " + printable(text_in(said, "error")));
  const ordered_json& end = member_in(said, "coverage");
  auto summary = parse_summary(end.is_object() ? end.dump() : "");
  if (!summary) return complain("the response does not indicate whether the result is complete");
  const ordered_json& fields = list_in(said, "fields");
  if (has_ignored_conditions(o, fields)) return complain(too_old_for("conditions in -calc"));
  const std::uint64_t total = count_in(said, "total");
  if (total > 0 || o.pattern.json()) {
    if (!write_out(o.pattern.json() ? body : calc_table_text(said, look_of(o.table.csv)))) {
      return exit_done;
    }
  }
  bool found = total > 0 && fields.empty();
  for (const ordered_json& field : fields) {
    if (total > 0 && explain_field(field, total)) found = true;
  }
  explain_shares(o, fields, total);
  explain_estimates(said);
  explain_groups(o, said);
  return printed_counts{std::move(summary->covered), total, found};
}

}  // namespace oklog::cmd
