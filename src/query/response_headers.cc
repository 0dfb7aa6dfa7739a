#include "oklog/base/percent.h"
#include "oklog/query/entry_list.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/other_reading.h"
#include "oklog/query/query.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/shape.h"

namespace oklog {
namespace {

constexpr std::size_t q_header_bytes_max = 1024;

// Go's client reads RFC 3339 or a ULID; a year of five digits is not the first.
std::string time_or_ulid(const ulid& id) {
  constexpr std::uint64_t year_10000_ms = 253'402'300'800'000;
  return id.ms() < year_10000_ms ? format_ulid_time(id) : format(id);
}

// An older node ignores search=, and applies i=fold to conditions and extracted fields, too.
bool needs_search_support(const query& q) {
  const bool cased = !q.where.empty() || !q.extracted.patterns().empty();
  return q.where.search() != nullptr || (q.fold_case && cased);
}

}  // namespace

std::vector<std::pair<std::string, std::string>> echo_headers(const query& q) {
  std::vector<std::pair<std::string, std::string>> headers;
  const auto add = [&headers](const char* name, std::size_t count) {
    if (count > 0) headers.emplace_back(name, std::to_string(count));
  };
  add("X-Oklog-Where", q.where.size());
  add("X-Oklog-Conditions", q.conditions());
  add("X-Oklog-Extract", q.extracted.patterns().size());
  add("X-Oklog-Shapes", q.where.asks_patterns() ? shape_rules : 0);
  if (q.labels) headers.emplace_back("X-Oklog-Labels", "true");
  if (q.has_search) headers.emplace_back(search_header, "1");
  if (q.list) headers.emplace_back(list_header, q.list->name());
  headers.emplace_back(format_header, q.format_name.empty() ? "*" : percent_encode(q.format_name));
  if (q.bare) headers.emplace_back(bare_header, "1");
  if (needs_label_rules(q))
    headers.emplace_back(label_rules_header, std::to_string(current_label_rules));
  return headers;
}

answer_summary first_word(const query& q, coverage covered) {
  answer_summary said{
      std::move(covered), {}, q.where.size(), q.conditions(), q.extracted.patterns().size()};
  said.search = needs_search_support(q) ? 1 : 0;
  said.field_rules = depends_on_reading(q) ? field_rules : 0;
  said.label_rules = needs_label_rules(q) ? current_label_rules : 0;
  said.bare = q.bare ? 1 : 0;
  return said;
}

bool understands(const answer_summary& said, const query& q) {
  return said.where >= q.where.size() && said.conditions >= q.conditions() &&
         said.extracts >= q.extracted.patterns().size() &&
         (said.search > 0 || !needs_search_support(q));
}

query_stats shown_stats(const query& q, const query_stats& all) {
  if (!q.without_totals) return all;
  query_stats few;
  few.nodes_queried = all.nodes_queried;
  few.error_count = all.error_count;
  few.records_matched = all.records_matched;
  few.unlabelled = all.unlabelled;
  few.profile.planned = all.profile.planned;
  return few;
}

std::vector<std::pair<std::string, std::string>> response_headers(const query& q,
                                                                  const query_stats& all,
                                                                  const coverage& covered,
                                                                  duration elapsed) {
  const query_stats stats = shown_stats(q, all);
  std::vector<std::pair<std::string, std::string>> headers{
      {"X-Oklog-From", time_or_ulid(q.from)},
      {"X-Oklog-To", time_or_ulid(q.asked_to())},
      {"X-Oklog-Regex", q.regex ? "true" : "false"},
      {"X-Oklog-Nodes-Queried", std::to_string(stats.nodes_queried)},
      {"X-Oklog-Segments-Queried", std::to_string(stats.segments_queried)},
      {"X-Oklog-Max-Data-Set-Size", std::to_string(stats.max_data_set_bytes)},
      {"X-Oklog-Error-Count", std::to_string(stats.error_count)},
      {"X-Oklog-Duration", format_duration(elapsed)},
      {"X-Oklog-Coverage", std::string(name(covered.state))},
  };
  if (covered.on_disks_since) {
    headers.emplace_back("X-Oklog-On-Disks-Since", format_rfc3339(*covered.on_disks_since));
  }
  for (auto& header : echo_headers(q)) headers.push_back(std::move(header));
  const std::string first = q.patterns.empty() ? std::string() : q.patterns.front();
  if (first.size() <= q_header_bytes_max) {
    std::string encoded = percent_encode(first);
    if (encoded.size() <= q_header_bytes_max) headers.emplace_back("X-Oklog-Q", std::move(encoded));
  }
  return headers;
}

}  // namespace oklog
