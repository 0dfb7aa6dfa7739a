#include "oklog/query/query.h"

#include <algorithm>
#include <array>
#include <optional>

#include "oklog/base/error_cause.h"
#include "oklog/base/query_problem.h"
#include "oklog/base/text.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/lists/inline_list.h"
#include "oklog/query/record_cells.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/search_filter.h"
#include "oklog/query/shape.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog {
namespace {

std::optional<std::string_view> first_of(const parameters& params, std::string_view name) {
  for (const auto& [key, value] : params) {
    if (key == name) return value;
  }
  return std::nullopt;
}

bool is_no(std::string_view value) {
  std::string lower(value);
  for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return lower == "false" || lower == "0" || lower == "no";
}

bool flag(const parameters& params, std::string_view name) {
  const auto value = first_of(params, name);
  return value && !is_no(*value);
}

error bad_value(std::string_view name, std::string_view value, std::string_view expected) {
  return at_parameter(std::string(name),
                      fail(errc::invalid, excerpt(value) + ": " + std::string(expected)));
}

result<std::vector<std::string>> parse_topics(const parameters& params) {
  std::vector<std::string> topics;
  for (const auto& [key, value] : params) {
    if (key != "topic") continue;
    if (!valid_topic(value)) {
      return bad_value(
          "topic", value,
          "must begin with a letter or digit and contain only letters, digits, _ and -");
    }
    topics.push_back(value);
  }
  std::sort(topics.begin(), topics.end());
  topics.erase(std::unique(topics.begin(), topics.end()), topics.end());
  return topics;
}

result<output_format> parse_format(const parameters& params) {
  const std::string_view value = first_of(params, "format").value_or("text");
  if (value == "text") return output_format::text;
  if (value == "json") return output_format::json;
  if (value == "raw") return output_format::raw;
  if (value == "csv") return output_format::csv;
  return bad_value("format", value, "must be text, json, csv or raw");
}

result<output_order> parse_order(const parameters& params) {
  const std::string_view value = first_of(params, "order").value_or("asc");
  if (value == "asc") return output_order::ascending;
  if (value == "desc") return output_order::descending;
  return bad_value("order", value, "must be asc or desc");
}

// A whole number of [min, max]; `preset` where it is not given.
result<std::uint64_t> number_parameter(const parameters& params, std::string_view name,
                                       std::uint64_t preset, std::uint64_t min, std::uint64_t max) {
  const auto value = first_of(params, name);
  if (!value) return preset;
  const auto number = parse_number<std::uint64_t>(*value);
  if (number && *number >= min && *number <= max) return *number;
  return bad_value(
      name, *value,
      "must be a whole number " +
          (max == no_limit ? "of at least " + std::to_string(min)
                           : "from " + std::to_string(min) + " to " + std::to_string(max)));
}

result<context_lines> parse_context(const parameters& params) {
  context_lines c;
  TRY_LET(const std::uint64_t before, number_parameter(params, "before", 0, 0, context_lines_max));
  TRY_LET(const std::uint64_t after, number_parameter(params, "after", 0, 0, context_lines_max));
  c.before = static_cast<std::uint32_t>(before);
  c.after = static_cast<std::uint32_t>(after);
  const std::string_view of = first_of(params, "context").value_or("stream");
  if (of != "stream" && of != "all") return bad_value("context", of, "must be stream or all");
  c.all_streams = of == "all";
  return c;
}

std::vector<std::string> all_of(const parameters& params, std::string_view name) {
  std::vector<std::string> values;
  for (const auto& [key, value] : params) {
    if (key == name) values.push_back(value);
  }
  return values;
}

// Between nodes a condition that the text may decide is a `field`: older ones take `where` for
// labels alone, and would find nothing; this they leave out, and so does the echo (rule K32). For
// the same reason a condition on an extracted field is `extracted`, and one on patterns has a
// name that only nodes with the same rules of shapes know.
static_assert(shape_rules == 2, "rename the parameter");
constexpr const char* pattern_parameter = "pattern2";
// In requests and saved questions nobody makes up for an ignored condition. Under this name a node
// with rules 1 takes the ids that it knows, and refuses the others.
constexpr const char* old_pattern_parameter = "pattern1";
// The same for derived labels, which an older node would take for fields that no line has.
constexpr const char* derived_parameter = "derived";
constexpr const char* derived_search_parameter = "derived_search";
const char* parameter_for(const field_name& name, bool for_peer) {
  if (name.is_derived()) return derived_parameter;
  if (name.is_pattern()) return for_peer ? pattern_parameter : old_pattern_parameter;
  if (name.extracted() != nullptr) return "extracted";
  return name.asks_text() ? "field" : "where";
}

std::vector<std::string> conditions_of(const parameters& params) {
  std::vector<std::string> all;
  for (const auto& [key, value] : params) {
    if (key == "where" || key == "field" || key == "extracted" || key == "cased" ||
        key == pattern_parameter || key == old_pattern_parameter || key == derived_parameter)
      all.push_back(value);
  }
  return all;
}

// What would have no meaning together.
result<> check_together(const query& q) {
  if (!q.context.wanted()) return {};
  if (q.order == output_order::descending) {
    return fail(errc::invalid, "'before' and 'after' work only with order=asc");
  }
  return {};
}

result<bool> parse_continuation(const parameters& params) {
  const auto value = first_of(params, "continuation");
  if (!value) return false;
  if (*value == "mark") return true;
  return bad_value("continuation", *value, "must be mark");
}

duration parse_window(const parameters& params) {
  const auto value = first_of(params, "window");
  if (!value) return stream_window_default;
  const auto window = parse_duration(*value);
  return window ? std::max(*window, stream_window_min) : stream_window_default;
}

result<> parse_range(const parameters& params, wall_time now, query& q) {
  q.from_given = first_of(params, "from").has_value();
  TRY_LET(q.from, parse_from(first_of(params, "from").value_or("1h"), now));
  const std::string_view to = first_of(params, "to").value_or("now");
  TRY_LET(q.to, parse_to(to, now));
  if (to == "now") {
    q.ahead_ms = std::min(dated_ahead_max_ms, ulid::ms_max - q.to.ms());
    q.to = ulid::highest(q.to.ms() + q.ahead_ms);
  }
  if (q.from <= q.to) return {};
  const std::string first = format_ulid_time(q.from);
  const std::string last = format_ulid_time(q.to);
  return with_query_problem(
      fail(errc::invalid, "'from' (" + first + ") is later than 'to' (" + last + ")"), "range",
      {{"from", first}, {"to", last}});
}

bool any_filled(const std::vector<std::string>& patterns) {
  return std::ranges::any_of(patterns, [](const std::string& p) { return !p.empty(); });
}

result<search_setting> setting_of_search(const parameters& params, const query& q) {
  TRY_LET(const bool exact, parse_exact_case(first_of(params, "case").value_or("any")));
  const bool patterns =
      q.invert || any_filled(q.patterns) || any_filled(q.also) || any_filled(q.without);
  return search_setting{exact, q.ignore_case, patterns, conditions_of(params).size()};
}

// Moves as much of the search as possible into patterns and conditions: they are the fastest, and
// all nodes know them. REQUIRES: the patterns and `extracted` are set.
result<> parse_conditions(const parameters& params, bool ignore_escapes, query& q) {
  std::vector<std::string> conditions = conditions_of(params);
  std::vector<std::string> searches = all_of(params, "search");
  if (const auto text = first_of(params, derived_search_parameter)) searches.emplace_back(*text);
  q.has_search = !searches.empty();
  if (!q.has_search) {
    TRY_LET(q.where, where_clause::make(conditions, q.ignore_case, q.extracted));
    return {};
  }
  const auto search = parse_searches(searches);
  if (!search) return at_parameter("search", with_query_problem(search.error(), "size"));
  TRY_LET(search_setting setting, setting_of_search(params, q));
  setting.ignore_escapes = ignore_escapes;
  lowered_search lowered = lower_search(*search, setting);
  if (lowered.has_patterns()) {
    q.patterns = std::move(lowered.patterns);
    q.also = std::move(lowered.also);
    q.without = std::move(lowered.without);
    q.regex = lowered.regex;
    q.fold_case = lowered.fold_case;
  }
  conditions.insert(conditions.end(), lowered.where.begin(), lowered.where.end());
  TRY_LET(q.where, where_clause::make(conditions, q.ignore_case, q.extracted));
  if (lowered.rest.children.empty()) return {};
  TRY_LET(auto filter, search_filter::make(lowered.rest, setting, q.extracted));
  return q.where.set_search(std::move(filter));
}

// Ignoring a list would find every line.
result<> check_list_parameter(const parameters& params, const entry_list* list) {
  const std::vector<std::string> names = all_of(params, "list");
  if (names.size() > 1) return fail(errc::invalid, "'list' may be given only once");
  if (names.empty() || (list != nullptr && list_parameter(*list) == names.front())) return {};
  return fail(errc::invalid, "'list' cannot be used here, or not in this form");
}

parameters parameters_for(const query& q, bool hide) {
  parameters params{{"from", format(q.from)}, {"to", format(q.to)}};
  for (const std::string& topic : q.topics) params.emplace_back("topic", topic);
  if (q.without_audit) params.emplace_back("audit", "no");
  if (q.disks_only) params.emplace_back("bucket", "no");
  const std::vector<std::string> conditions = q.where.texts();
  for (std::size_t i = 0; i < conditions.size(); ++i) {
    const bool hidden = hide && hidden_from_older_nodes(q, q.where[i]);
    const field_name& name = q.where[i].name();
    const bool cased = hidden && !name.is_pattern() && !name.is_derived();
    params.emplace_back(cased ? "cased" : parameter_for(name, hide), conditions[i]);
  }
  for (const std::string& pattern : q.extracted.patterns()) params.emplace_back("extract", pattern);
  if (!q.format_name.empty()) params.emplace_back(format_parameter, q.format_name);
  if (q.extracted.label_rules() != current_label_rules)
    params.push_back(label_rules_mark(q.extracted.label_rules()));
  if (q.needs_labels()) params.emplace_back("labels", "1");
  if (q.bare) params.emplace_back("bare", "1");
  for (const std::string& pattern : q.patterns) params.emplace_back("q", pattern);
  for (const std::string& pattern : q.also) params.emplace_back("and", pattern);
  for (const std::string& pattern : q.without) params.emplace_back("not", pattern);
  if (q.list) params.emplace_back("list", list_parameter(*q.list));
  if (q.regex) params.emplace_back("regex", "1");
  if (q.ignore_case) params.emplace_back("i", "1");
  if (q.fold_case) params.emplace_back("i", "fold");
  if (const search_filter* const search = q.where.search()) {
    const bool hidden = hide && q.where.asks_derived();
    params.emplace_back(hidden ? derived_search_parameter : "search", search->text());
    if (search->exact_case()) params.emplace_back("case", "exact");
  }
  if (q.invert) params.emplace_back("invert", "1");
  if (q.order == output_order::descending) params.emplace_back("order", "desc");
  const bool known = q.where.empty() && q.conditions() == 0;  // to any node
  if (q.limit != no_limit && known) params.emplace_back("limit", std::to_string(q.limit));
  return params;
}

// An unknown name selects no format.
format_choice choice_for(std::string_view name, const format_set& formats) {
  return name.empty() ? format_choice(formats) : format_choice::forced(formats.find(name));
}

result<query> read_query(const parameters& params, wall_time now, list_ptr list,
                         bool ignore_escapes) {
  query q;
  TRY(check_list_parameter(params, list.get()));
  q.list = std::move(list);
  TRY(parse_range(params, now, q));
  TRY_LET(q.topics, parse_topics(params));
  TRY_LET(q.format, parse_format(params));
  TRY_LET(q.mark_continuations, parse_continuation(params));
  TRY_LET(q.order, parse_order(params));
  TRY_LET(q.limit, number_parameter(params, "limit", no_limit, 1, no_limit));
  TRY_LET(q.context, parse_context(params));
  TRY_LET(const std::uint64_t buckets,
          number_parameter(params, "buckets", q.buckets, 1, histogram_buckets_max));
  q.buckets = static_cast<std::uint32_t>(buckets);
  TRY(check_together(q));
  q.patterns = all_of(params, "q");
  q.regex = flag(params, "regex");
  q.also = all_of(params, "and");
  q.without = all_of(params, "not");
  q.fold_case = first_of(params, "i") == "fold";
  q.ignore_case = flag(params, "i") && !q.fold_case;
  q.invert = flag(params, "invert");
  q.count_only = flag(params, "count");
  q.labels = flag(params, "labels");
  q.format_fields = flag(params, "format_fields");
  q.internal_labels = flag(params, "internal");
  q.bare = flag(params, "bare");
  q.without_audit = first_of(params, "audit") == "no";
  q.disks_only = first_of(params, "bucket") && !flag(params, "bucket");
  auto extracted = extraction::make(all_of(params, "extract"), q.ignore_case);
  if (!extracted) return at_parameter("extract", extracted.error());
  q.format_name = first_of(params, format_parameter).value_or("");
  TRY_LET(const std::uint64_t rules,
          number_parameter(params, label_rules_parameter, current_label_rules, first_label_rules,
                           current_label_rules));
  q.extracted = extracted->with_formats(choice_for(q.format_name, {}))
                    .with_label_rules(static_cast<std::uint32_t>(rules));
  TRY(parse_conditions(params, ignore_escapes, q));
  if (const auto names = first_of(params, "fields")) {
    auto fields = parse_cell_names(*names);
    if (!fields) return at_parameter("fields", fields.error());
    q.fields = std::move(*fields);
  }
  const bool lines = q.format == output_format::text || q.format == output_format::json;
  q.summary_line = flag(params, "summary") && lines;
  const bool alone = first_of(params, "summary") && !flag(params, "summary");
  q.for_spreadsheet = alone && q.format == output_format::csv;
  q.window = parse_window(params);
  const bool any_case = q.ignore_case || q.fold_case;
  TRY_LET(matcher m, matcher::make(q.patterns, {q.regex, any_case, q.invert, q.also, q.without,
                                                q.fold_case, q.list}));
  q.match = std::make_shared<const matcher>(std::move(m));
  return q;
}

}  // namespace

bool query::wants_topic(std::string_view topic) const {
  const bool named = topics.empty() || std::binary_search(topics.begin(), topics.end(), topic);
  return named && !(without_audit && topic == audit_topic) && where.wants_topic(topic);
}

bool query::lacks_format() const {
  return !format_name.empty() && format_name != no_format && !extracted.formats().forced_format();
}

result<> bind_formats(query& q, const format_set& formats) {
  const format_choice& before = q.extracted.formats();
  if (q.format_name.empty()) {
    const bool is_same = before.known().has_builtin() == formats.has_builtin() &&
                         std::ranges::equal(before.known().custom(), formats.custom());
    if (is_same) return {};
  } else {
    if (q.format_name == no_format) return {};
    TRY_LET(const format_ptr named, formats.require(q.format_name));
    if (named == before.forced_format()) return {};
  }
  extraction extracted = q.extracted.with_formats(choice_for(q.format_name, formats));
  TRY_LET(where_clause where, where_clause::make(q.where.texts(), q.ignore_case, extracted));
  if (const search_filter* const search = q.where.search()) {
    TRY_LET(auto filter, search->with_fields(extracted));
    TRY(where.set_search(std::move(filter)));
  }
  q.extracted = std::move(extracted);
  q.where = std::move(where);
  return {};
}

result<query> parse_query_like(const query& original, const parameters& params, list_ptr list) {
  TRY_LET(query q, parse_query(params, wall_time(), std::move(list)));
  const format_choice& choice = original.extracted.formats();
  const format_ptr& forced = choice.forced_format();
  TRY(bind_formats(q, forced ? format_set::only({forced}) : choice.known()));
  return q;
}

result<query> parse_query(const parameters& params, wall_time now, list_ptr list) {
  return read_query(params, now, std::move(list), false);
}

result<query> parse_query_for_name(const parameters& params) {
  return read_query(params, wall_time(), nullptr, true);
}

parameters to_parameters(const query& q) {
  return parameters_for(q, false);
}

parameters to_peer_parameters(const query& q) {
  return parameters_for(q, true);
}

bool hidden_from_older_nodes(const query& q, const field_condition& condition) {
  if (condition.name().is_pattern() || condition.name().is_derived()) return true;
  return q.fold_case && (condition.negated() || condition.name().extracted() != nullptr);
}

}  // namespace oklog
