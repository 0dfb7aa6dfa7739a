#include "features/standing/node/window_counts.h"

#include <algorithm>
#include <array>

#include "oklog/api/call.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/json_fields.h"
#include "oklog/base/percent.h"
#include "oklog/record/topic.h"

namespace oklog::node {
namespace {

constexpr std::uint64_t counts_answer_max = std::uint64_t{16} << 20;
constexpr std::size_t values_listed = 1000;
constexpr std::size_t asked_one_by_one = 20;

std::string url_of_count(const std::string& node, const standing::alert_rule& rule, bool by_field,
                         std::int64_t from, std::int64_t to) {
  const auto ms = [](std::int64_t t) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, t));
  };
  std::string url = node + (by_field ? "/store/fields?limit=" + std::to_string(values_listed) +
                                           "&name=" + percent_encode(rule.by)
                                     : "/store/histogram?buckets=1");
  url += "&from=" + format(ulid::lowest(ms(from))) + "&to=" + format(ulid::highest(ms(to)));
  if (!rule.list.empty()) url += "&list=" + rule.list;
  // A rule's stream leaves out the audit topic, unless the rule names it.
  const auto asked = api::parse_saved_query(rule.question);
  if (asked && !std::ranges::binary_search(asked->topics, audit_topic)) url += "&audit=no";
  return url + "&" + api::with_label_rules(rule.question);
}

result<window_counts> read_counts(const std::string& body, bool by_field) {
  const error unreadable = fail(errc::corruption, "the node returned an invalid line count");
  const json answer = parse_json(body);
  const json& end = member_in(answer, by_field ? "coverage" : "answer");
  if (end.is_null()) return unreadable;
  TRY_LET(const answer_summary summary, parse_summary(json_text(end)));
  window_counts counts;
  counts.covered = summary.covered;
  if (!by_field) {
    if (!plain_value::read(member_in(answer, "total"), counts.lines[""])) return unreadable;
    return counts;
  }
  if (!answer.contains("values")) return unreadable;
  for (const json& one : member_in(answer, "values")) {
    std::string value;
    const bool valid = plain_value::read(member_in(one, "value"), value) &&
                       plain_value::read(member_in(one, "lines"), counts.lines[value]);
    if (!valid) return unreadable;
  }
  counts.all_values = count_in(answer, "others") == 0;
  return counts;
}

constexpr std::array<api::refusal_rule, 4> count_refusals{
    {{429, errc::busy}, {500, errc::busy}, {503, errc::busy}, {504, errc::busy}}};

env::awaitable<result<window_counts>> ask_count(const feed_setup& with, std::string url,
                                                bool by_field, std::int64_t span_ms) {
  const auto body = co_await ask_in_turn(with, std::move(url), std::chrono::milliseconds(span_ms));
  if (!body) co_return with_context("counting the lines", body.error());
  co_return read_counts(*body, by_field);
}

}  // namespace

env::awaitable<result<std::string>> ask_in_turn(const feed_setup& with, std::string url,
                                                duration span) {
  turn mine(with.lines.turns_for(span));
  CO_TRY(co_await mine.wait());
  const api::call_terms terms{.bytes_max = counts_answer_max,
                              .rules = count_refusals,
                              .other_4xx = errc::invalid,
                              .unknown_route = errc::invalid};
  co_return co_await api::call(with.client, api::get_request(std::move(url)), terms);
}

env::awaitable<result<window_counts>> count_total(const feed_setup& with,
                                                  const standing::alert_rule& rule,
                                                  std::int64_t from, std::int64_t to) {
  std::string url = url_of_count(with.node, with.ignored.excluded_from(rule), false, from, to);
  co_return co_await ask_count(with, std::move(url), false, to - from);
}

env::awaitable<result<window_counts>> count_window(const feed_setup& with,
                                                   const standing::alert_rule& rule,
                                                   std::int64_t from, std::int64_t to) {
  const bool by_field = !rule.by.empty();
  std::string url = url_of_count(with.node, with.ignored.excluded_from(rule), by_field, from, to);
  co_return co_await ask_count(with, std::move(url), by_field, to - from);
}

env::awaitable<result<window_counts>> count_values(const feed_setup& with,
                                                   const standing::alert_rule& rule,
                                                   std::set<std::string> values, std::int64_t from,
                                                   std::int64_t to) {
  auto all = co_await count_window(with, rule, from, to);
  if (!all) co_return all.error();
  window_counts wanted;
  wanted.covered = all->covered;
  std::size_t asked = 0;
  for (const std::string& value : values) {
    const auto at = all->lines.find(value);
    if (at != all->lines.end() || all->all_values) {
      wanted.lines[value] = at == all->lines.end() ? 0 : at->second;
      continue;
    }
    if (++asked > asked_one_by_one) break;
    std::string url = url_of_count(with.node, with.ignored.excluded_from(rule), false, from, to);
    for (const std::string& condition : standing::value_conditions(rule.by, value)) {
      url += "&where=" + percent_encode(condition);
    }
    auto one = co_await ask_count(with, url, false, to - from);
    if (!one) co_return one.error();
    wanted.lines[value] = one->lines[""];
    wanted.covered.add(one->covered);
  }
  co_return wanted;
}

}  // namespace oklog::node
