#include "cmd/oklog/standing/standing_flags.h"

#include "features/standing/alert_controls.h"
#include "features/standing/transfer_rule.h"
#include "oklog/api/call.h"
#include "oklog/api/saved_question.h"
#include "oklog/api/search_api.h"
#include "oklog/api/why_api.h"
#include "oklog/base/json.h"
#include "oklog/base/shell_word.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/query/calculation.h"
#include "oklog/query/no_match.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

result<query> read_question_of(const standing_flags& s) {
  parameters all{{"from", "1970-01-01T00:00:00Z"}};
  std::vector<http::parameter> named;
  s.pattern.append_to(named);
  for (http::parameter& p : named) {
    if (p.name != "continuation") all.emplace_back(std::move(p.name), std::move(p.value));
  }
  return parse_query(all, wall_time{}, s.pattern.list);
}

// `subject` names the part of the rule that the warning is about.
env::awaitable<std::string> warning_if_unmatched(http::client by, std::string node,
                                                 std::string question, std::string subject) {
  // Most alerts wait for rare lines, so a missing field or value alone is not evidence of a
  // mistake.
  constexpr std::string_view conclusive =
      "near elsewhere hidden durations numbers label_value as_text any_case keeps_case escaped "
      "contains similar user_unit unit_name topic_name";
  const auto asked = api::read_question(question);
  if (!asked || !query_warnings(*asked).empty()) co_return "";
  const auto get = [&](const std::string& target) {
    auto asking = api::call(by, api::get_request(node + target + "&bucket=no&" + question));
    return env::with_timeout(by.environment().loop, api::why_patience, "a hint", std::move(asking));
  };
  const std::string first_line = "/store/query?limit=1";
  const std::string explanation = "/store/why?quick=1";
  const auto found = co_await get(first_line);
  if (!found || !found->empty()) co_return "";
  const auto body = co_await get(explanation);
  const no_match_answer why = body ? read_no_match(*body) : no_match_answer();
  if (!why.matches || why.reasons.empty() ||
      std::ranges::count(split(conclusive, ' '), why.reasons.back().code) == 0) {
    co_return "";
  }
  std::string text = "warning: " + subject + " matches no line of the last hour; " + why.sentence();
  if (why.reasons.back().code == "any_case") co_return text + ". Add -i, or `i: true` in YAML";
  co_return text + ". There are matches for -search " + shell_word(printable(why.search));
}

// `subject` is the flag and value that require the `fields`.
env::awaitable<std::string> warning_if_fields_missing(http::client client, std::string node,
                                                      std::string question, std::string fields,
                                                      std::string subject) {
  const std::string url =
      node + "/store/why?older=1&by=" + http::percent_encode(fields) + "&" + question;
  auto asking = api::call(client, api::get_request(url));
  const auto body = co_await env::with_timeout(client.environment().loop, api::why_patience,
                                               "a hint", std::move(asking));
  const no_match_answer hint = body ? read_no_match(*body) : no_match_answer();
  // An older node ignores `by`, and may report a mistake in the query instead.
  if (hint.reasons.empty() || !hint.search.empty()) co_return "";
  if (const std::string& code = hint.reasons[0].code; code != "no_group" && code != "no_field_seen")
    co_return "";
  co_return "warning: the alert may not work with " + subject + ": " + hint.sentence();
}

}  // namespace

void declare(flags& f, standing_flags& s) {
  declare_question(f, s.pattern);
  declare_settings(f, s.set);
}

void declare_settings(flags& f, std::vector<std::string>& set) {
  f.add("set", set,
        "destination setting as NAME=VALUE (repeatable): user, password.file, token.file,\n"
        "ca.file, proxy, 'header=Name: value', and others that depend on the type of destination");
}

std::optional<int> check(const flags& f, standing_flags& s) {
  split_patterns(s.pattern);
  apply_search(s.pattern);
  if (auto code = check(f, s.pattern)) return code;
  if (const auto code = check_settings(f, s.set)) return code;
  if (const auto q = read_question_of(s); !q) return f.wrong("q", q.error().what);
  return std::nullopt;
}

std::optional<int> refuse_unless_adding(const flags& f, const std::string& action,
                                        const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    if (action != "add" && f.typed(name))
      return f.wrong(name, "applies only to `oklog " + f.verb() + " add`");
  }
  return std::nullopt;
}

std::optional<int> check_settings(const flags& f, const std::vector<std::string>& set) {
  for (const std::string& one : set) {
    const std::size_t equals = one.find('=');
    if (equals == one.npos || equals == 0) {
      return f.wrong_value(
          "set", one,
          excerpt(one) + " is not in the form NAME=VALUE, such as token.file=/etc/token");
    }
  }
  return std::nullopt;
}

query question_of(const standing_flags& s) {
  return standing::without_own_audit(read_question_of(s).value());
}

result<std::string> name_of_question(const standing_flags& s) {
  parameters typed = s.pattern.as_typed();
  typed.emplace_back("from", format(ulid_min));
  std::erase_if(typed, [](const auto& p) { return p.first == "list"; });
  TRY_LET(query q, parse_query_for_name(typed));
  q.list = s.pattern.list;
  return api::format_saved_query(standing::without_own_audit(std::move(q)));
}

env::awaitable<std::string> warning_from_lines(http::client by, std::string node,
                                               std::string question, std::string calc_text) {
  std::string subject = "this query";
  std::string warning = co_await warning_if_unmatched(by, node, question, subject);
  if (!warning.empty() || calc_text.empty()) co_return warning;
  const auto calc = calculation::parse(calc_text);
  if (!calc || calc->fields().empty()) co_return "";
  const calc_field& field = calc->fields().front();
  if (!field.condition.empty()) {
    const std::string narrowed = question + "&where=" + http::percent_encode(field.condition);
    subject = "the condition " + shell_word(excerpt(field.condition));
    warning = co_await warning_if_unmatched(by, node, narrowed, subject);
    if (!warning.empty()) co_return warning;
  }
  subject = "-calc " + shell_word(excerpt(calc_text));
  co_return co_await warning_if_fields_missing(by, node, question, field.name, subject);
}

env::awaitable<std::string> warning_about_grouping(http::client client, std::string node,
                                                   std::string question, std::string fields) {
  if (fields.empty()) co_return "";
  const std::string subject = "-by " + shell_word(printable(fields));
  co_return co_await warning_if_fields_missing(client, node, question, fields, subject);
}

env::awaitable<result<>> require_log_formats(http::client by, std::string node) {
  // A team may not list the formats, so any other error is left to the request that follows.
  const std::string kind = "format";
  const auto listed = co_await api::list_documents(by, node, kind);
  if (listed || listed.error().code != errc::not_found) co_return result<>{};
  co_return fail(errc::invalid,
                 "the node runs an older version, which does not support log formats. Upgrade all "
                 "nodes first");
}

env::awaitable<result<api::named_edition>> write_rule(http::client by, std::string node,
                                                      document::title of, std::string text,
                                                      document::version before) {
  const auto q = api::parse_saved_query(text_in(parse_json(text), "question"));
  if (q && (q->has_search || !q->extracted.patterns().empty()) && !document::is_paused(text)) {
    CO_TRY_LET(const bool known, co_await api::knows_search(by, node));
    if (!known) {
      co_return fail(errc::invalid,
                     "the node runs an older version, which would ignore this search and match "
                     "every line. Upgrade all nodes first");
    }
  }
  if (q && !q->format_name.empty() && !document::is_paused(text)) {
    CO_TRY(co_await require_log_formats(by, node));
  }
  if (of.kind == "alert") {
    CO_TRY(co_await require_shares_and_hours(by, node, text));
  }
  if (of.kind == "alert" && standing::needs_controls(text)) {
    CO_TRY_LET(const api::standing_report node_has, co_await api::ask_standing(by, node));
    if (!node_has.controls) {
      co_return fail(errc::invalid,
                     "the node runs an older version, which would ignore mutes, repeated "
                     "notifications and the end time of a pause. Upgrade all nodes first");
    }
  }
  if (of.kind == "alert" && before.number > 0 && !parse_json(text).contains("repeat")) {
    CO_TRY_LET(const api::named_edition old, co_await api::read_document(by, node, of));
    ordered_json rule = parse_ordered_json(text);
    if (rule.is_object() && parse_json(old.is.text).contains("repeat")) {
      rule["repeat"] = nullptr;
      text = json_text(rule);
    }
  }
  co_return co_await api::write_document(by, node, of, text, before);
}

output::settings settings_of(const standing_flags& s) {
  return read_settings(s.set);
}

output::settings read_settings(const std::vector<std::string>& set) {
  output::settings all;
  for (const std::string& one : set) {
    const std::size_t equals = one.find('=');
    std::string& value = all[one.substr(0, equals)];
    if (!value.empty()) value += '\n';  // Repeated settings, such as headers, are joined.
    value += one.substr(equals + 1);
  }
  return all;
}

env::awaitable<result<>> require_shares_and_hours(http::client client, std::string node,
                                                  std::string text) {
  if (!standing::needs_shares_or_hours(text)) co_return result<>{};
  CO_TRY_LET(const api::standing_report report, co_await api::ask_standing(client, node));
  if (report.shares_and_hours) co_return result<>{};
  co_return fail(errc::invalid,
                 "the node runs an older version that does not support shares, -min-lines or "
                 "working hours in alerts. Upgrade all nodes first");
}

}  // namespace oklog::cmd
