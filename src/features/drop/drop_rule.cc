#include "features/drop/drop_rule.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "oklog/base/byte_count.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json_fields.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/document/document.h"
#include "oklog/erasure/erasure_question.h"
#include "oklog/query/formats/definitions.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/lists/inline_list.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog::drop {
namespace {

constexpr std::size_t periods_max = 100;
constexpr std::uint32_t ppm_per_percent = million / 100;

constexpr json_struct stored_period_json([](auto& f, auto& p) {
  f("from_ms", p.from_ms);
  f("to_ms", p.to_ms);
  f.optional("author", p.author);
  f.optional("topics", p.what.topics);
  f.optional("search", p.what.search);
  f.optional("keep_ppm", p.what.keep_ppm);
  f.optional("by", p.what.by);
  f.optional("above", p.what.above);
  f.optional("more", p.what.more);
  f.optional("reading", p.what.reading);
  f.optional("formats", p.what.formats);
  f.optional("label_rules", p.what.label_rules);
});
constexpr json_struct stored_rule_json([](auto& f, auto& r) {
  f("periods", r.periods, stored_period_json);
  f.optional("traces", r.traces, stored_period_json);
});

void sort_topics(std::vector<std::string>& topics) {
  std::sort(topics.begin(), topics.end());
  topics.erase(std::unique(topics.begin(), topics.end()), topics.end());
}

result<std::uint32_t> read_kept_share(std::string_view text) {
  if (text.empty()) return 0U;
  double percent = 0;
  const char* const end = std::from_chars(text.data(), text.data() + text.size(), percent).ptr;
  const double ppm = std::round(percent * ppm_per_percent);
  if (end == &text.back() && *end == '%' && ppm >= 1 && ppm < million) {
    return static_cast<std::uint32_t>(ppm);
  }
  return invalid_key("keep",
                     "expected a percentage of at least 0.0001% and less than 100%, such as 1%");
}

result<std::uint64_t> read_kept_rate(std::string_view text) {
  if (text.empty()) return std::uint64_t{0};
  if (text.ends_with("/s")) {
    const auto bytes = parse_bytes(text.substr(0, text.size() - 2));
    if (bytes && *bytes > 0) return *bytes;
  }
  return invalid_key("above", "expected a rate such as 5MB/s");
}

// Rejects mistyped or empty parameters, because ignoring them would make the rule drop more lines.
result<> check_further_parameters(const parameters& all) {
  for (const auto& [name, value] : all) {
    if (!chooses_lines(name) || name == "topic") {
      return invalid_key(excerpt(name), "unknown or duplicate parameter");
    }
    if (value.empty() || !valid_utf8(value))
      return invalid_key(name, "the value is empty or is not valid UTF-8");
  }
  if (inline_list_bytes(all) <= rule_list_bytes_max) return {};
  return invalid_key("list", "the list is larger than 16 KiB. Split it across several rules");
}

result<> check_drop_terms(const terms& what) {
  if (what.topics.size() > rule_topics_max) {
    return invalid_key(
        "topic", "too many topics. The maximum for one rule is " + std::to_string(rule_topics_max));
  }
  for (const std::string& topic : what.topics) {
    if (!valid_topic(topic)) return invalid_key("topic", "invalid name " + excerpt(topic));
    if (topic == audit_topic)
      return invalid_key("topic", "lines in the audit topic cannot be dropped");
  }
  if (!what.by.empty() && what.keep_ppm == 0 && what.above == 0) {
    return invalid_key(
        "by", "requires keep or above, because it groups lines for sampling or rate limiting");
  }
  if (what.above > 0 && combined_fields(what.by).size() > 1) {
    return invalid_key("by", "a rate limit can be grouped by only one field");
  }
  if (what.by.size() > field_name_bytes_max) return invalid_key("by", "the field name is too long");
  if (what.keep_ppm > 0 && what.above > 0) {
    return fail(errc::invalid, "keep and above cannot be combined. Add a separate rule for each");
  }
  TRY(check_further_parameters(further_parameters(what)));
  TRY_LET(const query q, unbound_query_of(what));
  if (q.extracted.find(what.by) != nullptr)
    return invalid_key("by", "extracted fields are not supported");
  return {};
}

// Merges the oldest periods into a summary (a trace) until the rule fits into a document.
void fit_into_document(rule& r) {
  while (r.periods.size() > periods_max ||
         (r.periods.size() > 1 && rule_text(r).size() > document::text_bytes_max)) {
    const period& oldest = r.periods.front();
    if (r.traces.empty()) r.traces.push_back({{oldest.what.topics}, oldest.from_ms, oldest.to_ms});
    widen(r.traces.front(), oldest);
    r.periods.erase(r.periods.begin());
  }
}

}  // namespace

bool terms::covers(std::string_view topic) const {
  if (topics.empty()) return topic != audit_topic;
  return std::binary_search(topics.begin(), topics.end(), topic);
}

const period* rule::current() const {
  return !periods.empty() && periods.back().to_ms == open_end ? &periods.back() : nullptr;
}

std::vector<period> rule::bearing_on(const query& q) const {
  const auto bears = [&q](const period& p) {
    if (std::max(p.from_ms, q.from.ms()) >= std::min(p.to_ms, q.to.ms() + 1)) return false;
    const std::vector<std::string>& named = p.what.topics.empty() ? q.topics : p.what.topics;
    return named.empty() || std::ranges::any_of(named, [&](const std::string& topic) {
             return p.what.covers(topic) && q.wants_topic(topic);
           });
  };
  std::vector<period> found;
  std::ranges::copy_if(traces, std::back_inserter(found), bears);
  std::ranges::copy_if(periods, std::back_inserter(found), bears);
  return found;
}

result<terms> read_terms(std::vector<std::string> topics, std::string search, std::string_view keep,
                         std::string by, std::string_view above, std::vector<std::string> more) {
  sort_topics(topics);
  terms what{std::move(topics), std::move(search), 0, std::move(by)};
  what.more = std::move(more);
  TRY_LET(what.keep_ppm, read_kept_share(keep));
  TRY_LET(what.above, read_kept_rate(above));
  TRY(check_drop_terms(what));
  return what;
}

std::string keep_text(std::uint32_t keep_ppm) {
  std::string part = std::to_string(ppm_per_percent + keep_ppm % ppm_per_percent).substr(1);
  part.erase(part.find_last_not_of('0') + 1);
  return std::to_string(keep_ppm / ppm_per_percent) + (part.empty() ? "" : ".") + part + "%";
}

parameters further_parameters(const terms& what) {
  parameters params;
  for (std::string_view value : what.more) {
    const std::string_view name = take_until(value, '=');
    params.emplace_back(name, value);
  }
  return params;
}

result<query> unbound_query_of(const terms& what, wall_time now) {
  parameters params = further_parameters(what);
  params.emplace_back("audit", "no");
  for (const std::string& topic : what.topics) params.emplace_back("topic", topic);
  if (!what.search.empty()) params.emplace_back("search", what.search);
  params.push_back(label_rules_mark(std::max(what.label_rules, first_label_rules)));
  return parse_with_inline_list(params, now);
}

result<query> query_of(const terms& what, wall_time now) {
  TRY_LET(query q, unbound_query_of(what, now));
  TRY(bind_definitions(q, what.formats));
  return q;
}

field_name grouping_field_of(const terms& what) {
  return field_name(what.by, query_of(what)->extracted);
}

rule with_terms(rule before, terms what, std::string author, std::uint64_t now_ms) {
  const period* const current = before.current();
  if (current != nullptr && current->what == what && !current->is_dated_ahead(now_ms))
    return before;
  rule r = removed(std::move(before), now_ms);
  const std::uint64_t free_ms = r.periods.empty() ? 0 : r.periods.back().to_ms;
  r.periods.push_back(
      {std::move(what), std::max(now_ms + lead_ms, free_ms), open_end, std::move(author)});
  fit_into_document(r);
  return r;
}

rule removed(rule before, std::uint64_t now_ms) {
  if (!before.periods.empty() && before.periods.back().is_dated_ahead(now_ms)) {
    for (period& p : before.periods) {
      p.from_ms = std::min(p.from_ms, now_ms + lead_ms);
      p.to_ms = std::min(p.to_ms, now_ms + lead_ms);
    }
  } else if (before.current() != nullptr) {
    period& last = before.periods.back();
    last.to_ms = std::max(last.from_ms, now_ms + lead_ms);
  }
  return before;
}

void widen(period& trace, const period& more) {
  trace.from_ms = std::min(trace.from_ms, more.from_ms);
  trace.to_ms = std::max(trace.to_ms, more.to_ms);
  std::vector<std::string>& topics = trace.what.topics;
  const bool all = topics.empty() || more.what.topics.empty();
  topics.insert(topics.end(), more.what.topics.begin(), more.what.topics.end());
  sort_topics(topics);
  if (all || topics.size() > rule_topics_max) topics.clear();
}

std::string rule_text(const rule& r) {
  return json_text(stored_rule_json.write(r));
}

result<rule> parse_rule(std::string_view text) {
  rule r;
  const json written = parse_json(text);
  // Reject a rule with unknown keys, because ignoring one could drop lines that should be kept.
  if (!stored_rule_json.read(written, r) || parse_json(rule_text(r)) != written) {
    return fail(errc::invalid, "the rule has settings that this version does not support");
  }
  for (const period& p : r.periods) {
    TRY(check_drop_terms(p.what));
    TRY(query_of(p.what));
  }
  return r;
}

}  // namespace oklog::drop
