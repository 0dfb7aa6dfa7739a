// Formats the result of a calculation for /store/calc (docs/reference/protocol.md).
#include <cmath>

#include "oklog/base/json.h"
#include "oklog/query/calc_table.h"
#include "oklog/query/histogram.h"
#include "oklog/query/record_writer.h"
#include "query/counts/calc_rows.h"

namespace oklog {
namespace {

// Whole numbers are written without ".0".
ordered_json result_json(const calc_value& value) {
  if (!value.number) return nullptr;
  const double number = *value.number;
  if (number != std::trunc(number) || (value.rounded && std::abs(number) >= 0x1p53)) return number;
  const __int128 whole = static_cast<__int128>(number) + value.rest;
  if (whole < 0) return static_cast<std::int64_t>(whole);
  return static_cast<std::uint64_t>(whole);
}

ordered_json combined_json(std::string_view name, std::string_view value) {
  ordered_json all = ordered_json::array();
  for (const combined_part& part : split_combined(name, value)) {
    all.push_back(part.value ? ordered_json(*part.value) : ordered_json());
  }
  return all;
}

ordered_json functions_json(const calc_table& table, bool exact) {
  ordered_json all = ordered_json::array();
  for (const calc_function& f : table.calc()->functions()) {
    ordered_json one{{"name", f.text}};
    const calc_unit unit = f.kind >= calc_kind::sum ? table.field(f.field).unit() : calc_unit::none;
    if (unit != calc_unit::none) one["unit"] = unit == calc_unit::bytes ? "bytes" : "seconds";
    if (f.kind == calc_kind::percent) one["unit"] = "percent";
    one["exact"] = exact;
    all.push_back(std::move(one));
  }
  return all;
}

ordered_json measured_fields_json(const calc_table& table) {
  ordered_json all = ordered_json::array();
  for (std::size_t i = 0; i < table.calc()->fields().size(); ++i) {
    const field_measure& field = table.field(i);
    all.push_back({{"name", table.calc()->fields()[i].name},
                   {"values", field.values()},
                   {"not_numbers", field.not_numbers()},
                   {"other_units", field.other_units()}});
    const std::string& condition = table.calc()->fields()[i].condition;
    if (!condition.empty()) all.back()["condition"] = condition;
    if (field.any_cut()) all.back()["cut"] = true;
  }
  return all;
}

// Also marks the entries of `functions` whose results are estimates.
ordered_json calc_row_json(const time_histogram& h, const calc_row& row, bool over_time,
                           ordered_json& functions) {
  const calc_table& table = *h.table_as<calc_table>();
  ordered_json j;
  if (over_time) j["from_ms"] = h.axis().begin_of(row.span);
  if (row.is == calc_row::kind::value) {
    j["value"] = row.value;
    if (h.fields()->combines()) j["values"] = combined_json(h.fields()->names().front(), row.value);
  }
  if (row.is == calc_row::kind::others) j["others"] = true;
  if (row.is == calc_row::kind::none) j["none"] = true;
  j["lines"] = table.lines_in(row.cells);
  ordered_json& results = j["results"];
  const double seconds = static_cast<double>(h.axis().width_of(row.span)) / 1000;
  for (const calc_function& f : table.calc()->functions()) {
    const calc_value value = table.result_of(f, row.cells, seconds);
    if (!value.exact) functions[results.size()]["exact"] = false;
    if (value.rounded) functions[results.size()]["rounded"] = true;
    results.push_back(result_json(value));
  }
  return j;
}

}  // namespace

std::string calc_table::to_json(const time_histogram& h, const coverage& c, const query_stats& s,
                                const count_report& report) const {
  ordered_json j;
  if (report.done) j["done"] = *report.done;
  if (full_) {
    j["error"] =
        "the calculation is too large: the number of groups multiplied by the number of time "
        "intervals must not exceed " +
        std::to_string(calc_cells_max) + ", and the result must fit in " +
        std::to_string(calc_bytes_max >> 20) +
        " MiB. Group by a field with fewer values, use longer intervals, or narrow the query";
    return json_text(j);
  }
  const bool grouped = h.by_fields() && !h.fields()->names().empty();
  ordered_json functions = functions_json(*this, lines_in_part_ == 0);
  ordered_json rows = ordered_json::array();
  for (const calc_row& row :
       grouped ? rows_of_groups(*this, report) : rows_of_spans(*this, spans_)) {
    rows.push_back(calc_row_json(h, row, report.over_time, functions));
  }
  j["functions"] = std::move(functions);
  if (grouped) j["by"] = h.fields()->names().front();
  if (grouped && h.fields()->combines()) j["combined"] = true;
  if (lines_in_part_ > 0) j["lines_in_part"] = lines_in_part_;
  if (report.over_time) {
    j["from"] = format_ulid_time(ulid::lowest(h.axis().begin_ms));
    j["from_ms"] = h.axis().begin_ms;
    j["width_ms"] = h.axis().width_ms;
    if (h.axis().edges_ms) j["edges_ms"] = *h.axis().edges_ms;
  }
  j["rows"] = std::move(rows);
  j["fields"] = measured_fields_json(*this);
  j["total"] = h.total();
  j["coverage"] = parse_ordered_json(oklog::to_json(c, s));
  return json_text(j);
}

}  // namespace oklog
