// Formats the response of /store/patterns as a single line of JSON (docs/reference/protocol.md,
// "Patterns").
#include <algorithm>
#include <numeric>
#include <span>
#include <tuple>

#include "oklog/base/json.h"
#include "oklog/query/histogram.h"
#include "oklog/query/new_patterns.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/shape_table.h"
#include "query/patterns/pattern_scales.h"

namespace oklog {
namespace {

// Added to both halves when ranking by growth, so that a few lines do not count as a trend.
constexpr std::uint64_t growth_damping_lines = 10;

// Returns the ratio of the later half of the time range to the earlier half. Both halves get
// `added` extra lines, so that a rise from 0 to 500 counts for more than a rise from 0 to 1.
double growth_of(const pattern_count_row& row, std::uint64_t added = 1) {
  const auto lines_in = [added](std::span<const std::uint64_t> spans) {
    return static_cast<double>(std::accumulate(spans.begin(), spans.end(), added));
  };
  const std::span<const std::uint64_t> all = row.counts;
  return lines_in(all.last(all.size() / 2)) / lines_in(all.first(all.size() / 2));
}

struct ranked_pattern {
  double rank;  // The lowest rank comes first.
  const pattern_count_row* row;
};

// Ties go to the more severe pattern, then to the rarer one, and then to the more recent one.
std::vector<ranked_pattern> ranked_patterns(const std::vector<pattern_count_row>& rows,
                                            const count_report& report) {
  const pattern_scales scales(rows, report.only_new != nullptr);
  const auto rank_of = [&](const pattern_count_row& row) {
    if (report.order == pattern_order::weight) return -scales.weight_of(row);
    if (report.order == pattern_order::growth) return -growth_of(row, growth_damping_lines);
    const auto lines = static_cast<double>(row.lines);
    return report.order == pattern_order::rare ? lines : -lines;
  };
  std::vector<ranked_pattern> ranked;
  ranked.reserve(rows.size());
  for (const pattern_count_row& row : rows) ranked.push_back({rank_of(row), &row});
  std::ranges::sort(ranked, [](const ranked_pattern& a, const ranked_pattern& b) {
    return std::tie(a.rank, b.row->level, a.row->lines, b.row->last, a.row->id) <
           std::tie(b.rank, a.row->level, b.row->lines, a.row->last, b.row->id);
  });
  return ranked;
}

ordered_json busiest_services_json(std::vector<service_lines> services) {
  constexpr std::size_t shown_max = 3;
  std::ranges::sort(services, [](const service_lines& a, const service_lines& b) {
    return std::tie(b.lines, a.name) < std::tie(a.lines, b.name);
  });
  services.resize(std::min(services.size(), shown_max));
  ordered_json all = ordered_json::array();
  for (const service_lines& one : services)
    all.push_back({{"name", one.name}, {"lines", one.lines}});
  return all;
}

ordered_json pattern_json(const pattern_count_row& row) {
  const bool has_level = row.level != line_level::none;
  return {{"id", format(row.id)},
          {"pattern", shown_shape(row.text)},
          {"lines", row.lines},
          {"counts", row.counts},
          {"level", has_level ? ordered_json(name(row.level)) : ordered_json()},
          {"first", format_ulid_time(row.first)},
          {"last", format_ulid_time(row.last)},
          {"first_id", format(row.first)},
          {"last_id", format(row.last)},
          {"growth", growth_of(row)},
          {"shapes", row.shapes},
          {"services", busiest_services_json(row.services)},
          {"example", row.example}};
}

ordered_json novelty_json(const new_patterns& found) {
  using doubt = new_patterns::doubt;
  const doubt why = found.doubted();
  ordered_json j{{"since", format_ulid_time(found.since())},
                 {"since_ms", found.since().ms()},
                 {"certain", why == doubt::none}};
  if (why == doubt::none) return j;
  j["checked_from"] = format_ulid_time(found.checked_from());
  j["checked_from_ms"] = found.checked_from().ms();
  j["reason"] = why == doubt::time_limit   ? "time_limit"
                : why == doubt::disks_only ? "disks_only"
                : why == doubt::partial    ? "partial"
                                           : "too_many_shapes";
  return j;
}

std::vector<pattern_count_row> patterns_in(shape_table shapes) {
  shapes.merge_families();
  return shapes.rows();
}

}  // namespace

result<pattern_order> parse_pattern_order(std::string_view text) {
  if (text == "rare") return pattern_order::rare;
  if (text == "frequent") return pattern_order::frequent;
  if (text == "growth") return pattern_order::growth;
  if (text == "weight") return pattern_order::weight;
  return fail(errc::invalid, "must be rare, frequent, growth or weight");
}

std::string shape_table::to_json(const time_histogram& h, const coverage& c, const query_stats& s,
                                 const count_report& report) const {
  const new_patterns* const found = report.only_new;
  const std::vector<pattern_count_row> rows =
      found != nullptr ? found->patterns() : patterns_in(*this);
  ordered_json j;
  if (report.done) j["done"] = *report.done;
  j["rules"] = shape_rules;
  j["from"] = format_ulid_time(ulid::lowest(h.axis().begin_ms));
  j["from_ms"] = h.axis().begin_ms;
  j["width_ms"] = h.axis().width_ms;
  j["total"] = h.total();
  j["distinct"] = rows.size();
  j["ungrouped"] = ungrouped_;
  ordered_json shown = ordered_json::array();
  for (const ranked_pattern& ranked : ranked_patterns(rows, report)) {
    if (shown.size() == report.shown_max) break;
    shown.push_back(pattern_json(*ranked.row));
    if (found == nullptr) continue;
    shown.back()["new"] = found->doubted() == new_patterns::doubt::none ? "certain" : "probable";
  }
  j["patterns"] = std::move(shown);
  if (found != nullptr) j["new"] = novelty_json(*found);
  j["answer"] = parse_ordered_json(oklog::to_json(c, s));
  return json_text(j);
}

}  // namespace oklog
