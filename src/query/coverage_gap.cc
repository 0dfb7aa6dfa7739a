#include "oklog/query/coverage_gap.h"

#include <algorithm>
#include <array>

#include "oklog/base/time.h"
#include "oklog/query/gap_json.h"
#include "oklog/query/older_sentences.h"
#include "oklog/query/terminal.h"

namespace oklog {
namespace {

constexpr auto gap_kind_names = std::to_array<std::string_view>(
    {"other", "node_down", "node_left", "node_replaced", "node_failed", "unknown_nodes",
     "unreadable", "clock_skew", "old_version", "unknown_labels", "erasure", "context_limit",
     "bucket_limit", "late_lines", "cut_off", "lost", "drop_rule", "ingester_unreachable"});
static_assert(gap_kind_names.size() ==
              static_cast<std::size_t>(gap_kind::ingester_unreachable) + 1);

ordered_json gap_details(const coverage_gap& gap, bool only_kind) {
  ordered_json j{{"kind", gap_kind_names[static_cast<std::size_t>(gap.kind)]}};
  if (only_kind) return j;
  if (!gap.node.empty()) j["node"] = gap.node;
  if (!gap.address.empty()) j["address"] = gap.address;
  if (!gap.role.empty()) j["role"] = gap.role;
  if (gap.from_ms > 0) j["from_ms"] = gap.from_ms;
  if (gap.to_ms > 0) j["to_ms"] = gap.to_ms;
  if (gap.down_since_ms > 0) j["down_since_ms"] = gap.down_since_ms;
  return j;
}

coverage_gap gap_with_details(std::string sentence, const json& details) {
  const auto number =
      std::ranges::find(gap_kind_names, text_in(details, "kind")) - gap_kind_names.begin();
  return {.kind = gap_kind_numbered(static_cast<std::uint64_t>(number)),
          .text = std::move(sentence),
          .from_ms = count_in(details, "from_ms"),
          .to_ms = count_in(details, "to_ms"),
          .node = text_in(details, "node"),
          .address = text_in(details, "address"),
          .role = text_in(details, "role"),
          .down_since_ms = count_in(details, "down_since_ms")};
}

}  // namespace

gap_kind gap_kind_numbered(std::uint64_t number) {
  return number < gap_kind_names.size() ? static_cast<gap_kind>(number) : gap_kind::other;
}

std::vector<std::string> gap_sentences(const coverage_gaps& gaps) {
  return {gaps.begin(), gaps.end()};
}

coverage_gaps gaps_of_kind(gap_kind kind, const std::vector<std::string>& sentences) {
  coverage_gaps gaps;
  gaps.reserve(sentences.size());
  for (const std::string& sentence : sentences) gaps.push_back({kind, sentence});
  return gaps;
}

std::string absence_text(const coverage_gap& gap) {
  if (gap.down_since_ms == 0) return "has not been seen for a day, or since this node started";
  return (gap.kind == gap_kind::node_left ? "left the cluster at " : "has been down since ") +
         gap_time_text(gap.down_since_ms);
}

// The time may come from another node, so it is limited to what `wall_time` can hold.
std::string gap_time_text(std::uint64_t ms) {
  constexpr std::uint64_t seconds_max = 9'000'000'000;
  return format_rfc3339(wall_time(std::chrono::seconds(std::min(ms / 1000, seconds_max))));
}

void write_gaps(ordered_json& to, const std::string& key, const coverage_gaps& gaps,
                bool only_kinds) {
  to[key] = ordered_json::array();
  for (const coverage_gap& gap : gaps) {
    to[key].push_back(printable(gap.text));  // File names may not be valid UTF-8.
    to[key + "_details"].push_back(gap_details(gap, only_kinds));
  }
}

bool read_gaps(const json& from, const std::string& key, coverage_gaps& to) {
  const json& sentences = member_in(from, key);
  const json& details = list_in(from, key + "_details");
  if (!sentences.is_array()) return false;
  const bool has_details = details.size() == sentences.size();
  for (std::size_t i = 0; i < sentences.size(); ++i) {
    if (!sentences[i].is_string()) return false;
    const auto& sentence = sentences[i].get_ref<const std::string&>();
    to.push_back(has_details ? gap_with_details(sentence, details[i]) : older_gap(sentence));
  }
  return true;
}

}  // namespace oklog
