#include "features/drop/rule_notes.h"

#include <algorithm>

#include "oklog/base/shell_word.h"
#include "oklog/erasure/erasure_question.h"
#include "oklog/query/lists/inline_list.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog::drop {
namespace {

// Further rules are listed by name only, because HTTP trailers and MCP responses have size limits.
constexpr std::size_t described_periods_max = 3;
constexpr std::size_t note_part_bytes_max = 160;

std::string period_sentence(const std::string& name, const period& p, const terms& shown) {
  const auto time = [](std::uint64_t ms) { return format_ulid_time(ulid::lowest(ms)); };
  const std::string when = p.to_ms == open_end
                               ? " has been dropping lines since " + time(p.from_ms)
                               : " dropped lines from " + time(p.from_ms) + " to " + time(p.to_ms);
  return "the drop rule " + name + when + ": " + excerpt(flags_of(shown), note_part_bytes_max);
}

void add_rule_name(std::vector<std::string>& sentences, const std::string& name) {
  if (sentences.empty() || sentences.back().size() > note_part_bytes_max) {
    sentences.push_back("the drop rules that apply include " + name);
  } else {
    sentences.back().append(", ").append(name);
  }
}

// Returns true if a search or a condition might mention a topic.
bool may_name_topics(const std::string& text) {
  return text.contains("topic");
}

terms without_entries(terms what) {
  for (std::string& one : what.more) {
    if (one.starts_with("list=")) one = "list=" + shown_list_parameter(one);
  }
  return what;
}

}  // namespace

std::string exact_rate_text(std::uint64_t bytes) {
  if (bytes % million == 0) return std::to_string(bytes / million) + "MB/s";
  return bytes % 1000 == 0 ? std::to_string(bytes / 1000) + "KB/s" : std::to_string(bytes) + "B/s";
}

std::string flags_of(const terms& what) {
  std::string text;
  for (const std::string& topic : what.topics) text += (text.empty() ? " -topic " : ",") + topic;
  if (!what.search.empty()) text += " -search " + shell_word(what.search);
  if (!what.more.empty()) text += " " + question_flags(further_parameters(what));
  if (what.keep_ppm > 0) text += " -keep " + keep_text(what.keep_ppm);
  if (!what.by.empty()) text += " -by " + shell_word(what.by);
  if (what.above > 0) text += " -above " + exact_rate_text(what.above);
  return text.empty() ? "every line" : text.substr(1);
}

std::optional<terms> shown_to(const query& q, terms what) {
  std::vector<std::string> common = what.topics.empty() ? q.topics : what.topics;
  if (common.empty()) return without_entries(std::move(what));
  std::erase(common, nobodys_topic);
  std::erase_if(common, [&](const std::string& t) { return !what.covers(t) || !q.wants_topic(t); });
  if (may_name_topics(what.search) || std::ranges::any_of(what.more, may_name_topics)) {
    const auto own = unbound_query_of(what);
    std::erase_if(common, [&](const std::string& t) { return own && !own->wants_topic(t); });
    if (q.without_totals) {
      what.search = "...";
      what.more.clear();
    }
  }
  if (common.empty()) return std::nullopt;
  if (q.without_totals) what.topics = std::move(common);
  return without_entries(std::move(what));
}

coverage_gaps notes_for(const query& q, const rules& all) {
  coverage_gaps notes;
  std::vector<std::string> names;
  for (const auto& [name, one] : all) {
    bool undescribed = false;
    for (const period& p : one.bearing_on(q)) {
      const std::optional<terms> shown = shown_to(q, p.what);
      if (!shown) continue;
      if (notes.size() == described_periods_max || std::ranges::count(one.traces, p) > 0) {
        undescribed = true;
      } else {
        notes.push_back({gap_kind::drop_rule, period_sentence(name, p, *shown), p.from_ms,
                         p.to_ms == open_end ? 0 : p.to_ms});
      }
    }
    if (undescribed) add_rule_name(names, name);
  }
  for (std::string& list : names) notes.push_back({gap_kind::drop_rule, std::move(list)});
  return notes;
}

}  // namespace oklog::drop
