// `oklog drop` manages rules that discard incoming lines before they are stored.
#include <algorithm>
#include <array>

#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/drop/drop_screen.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/pattern_flags.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/verbs.h"
#include "cmd/oklog/yes_or_no.h"
#include "features/drop/drop_api.h"
#include "features/drop/rule_notes.h"
#include "oklog/api/call.h"
#include "oklog/base/text.h"
#include "oklog/env/real.h"
#include "oklog/http/url.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t drop_answer_bytes_max = std::uint64_t{16} << 20;
constexpr duration drop_answer_wait = std::chrono::seconds(60);
constexpr std::array<api::refusal_rule, 2> drop_refusals{
    {{400, errc::invalid}, {404, errc::invalid}}};

struct drop_options {
  std::string store = "localhost:7650";
  pattern_flags pattern;
  std::string keep;
  std::string by;
  std::string above;
  bool dry_run = false;
  bool yes = false;
  bool anyway = false;
  bool json = false;
  std::vector<std::string> words;  // The subcommand and the rule's name.
};

// Fails with errc::invalid if the node rejects the request.
env::awaitable<result<std::string>> ask_about_drops(env::environment env, http::method how,
                                                    std::string url) {
  http::client_request what = api::get_request(std::move(url));
  what.method = how;
  const api::call_terms terms{.bytes_max = drop_answer_bytes_max,
                              .also = 409,
                              .rules = drop_refusals,
                              .unknown_route = errc::unavailable,
                              .feature = "drop rules",
                              .unanswered = about_usual_node};
  return api::call(http::client(env, api::peer_timeouts(drop_answer_wait)), std::move(what), terms);
}

std::string drop_parameters(const drop_options& o) {
  std::vector<http::parameter> all{{"name", o.words.back()},
                                   {"keep", o.keep},
                                   {"by", o.by},
                                   {"above", o.above},
                                   {"anyway", o.anyway ? "1" : ""}};
  std::erase_if(all, [](const http::parameter& p) { return p.value.empty(); });
  for (const auto& [name, value] : o.pattern.self_contained()) all.push_back({name, value});
  return http::format_query(all);
}

std::string drop_list_screen(const drop::rule_list& list) {
  if (list.rules.empty()) return "There are no drop rules.\n";
  std::vector<std::vector<std::string>> rows{{"NAME", "DROPPED", "SIZE", "SINCE", "RULE"}};
  for (const drop::listed_rule& r : list.rules) {
    rows.push_back({printable(r.name), r.took ? with_commas(r.took->lines) : "-",
                    r.took ? bytes_text(r.took->bytes) : "-", hour_text(r.since),
                    printable(drop::flags_of(r.what))});
  }
  std::string out = columns(rows);
  for (const std::string& why : list.missing)
    out += wrapped(printable(why), "! The counts are incomplete: ");
  return out;
}

std::string drop_add_screen(const drop::plan& plan, const drop_options& o) {
  std::string out = drop_plan_screen(plan);
  for (const api::notice& objection : plan.objections) {
    if (o.anyway) out += wrapped(printable(objection.text), "! ");
  }
  return out;
}

// Previews or saves the rule. Fails with errc::invalid if there are warnings and -anyway is unset.
env::awaitable<result<>> send_drop_rule(env::environment env, const drop_options& o, bool saves) {
  const std::string url = o.store + (saves ? "/-/drop?" : "/-/drop/plan?") + drop_parameters(o);
  const http::method how = saves ? http::method::put : http::method::get;
  CO_TRY_LET(const std::string body, co_await ask_about_drops(env, how, url));
  CO_TRY_LET(const drop::plan plan, drop::parse_plan(body));
  if (o.json) (void)write_out(drop::to_json(plan));  // The warnings were printed on stderr.
  if (!o.json && (o.yes || !saves)) (void)write_out(drop_add_screen(plan, o));
  if (o.anyway || plan.objections.empty()) co_return result<>{};
  std::vector<std::string> why(plan.objections.size());
  std::ranges::transform(plan.objections, why.begin(), &api::notice::text);
  std::string refusal = "nothing was changed, because this rule requires -anyway";
  if (!o.yes && !o.dry_run && !can_ask_person()) refusal += " (and -yes, as there is no terminal)";
  co_return fail(errc::invalid, listed(std::move(refusal), why));
}

env::awaitable<result<>> add_drop_rule(env::environment env, const drop_options& o) {
  if (!o.yes) {
    CO_TRY(co_await send_drop_rule(env, o, false));
    if (o.dry_run) co_return result<>{};
    if (!can_ask_person()) {
      co_return fail(errc::invalid,
                     "nothing was changed, because there is no terminal to ask for confirmation. "
                     "Add -yes to save the rule");
    }
    const bool agreed = co_await person_agrees(
        env.loop, "Drop matching lines from now on? Dropped lines cannot be recovered.");
    if (!agreed) co_return fail(errc::invalid, "nothing was changed");
  }
  co_return co_await send_drop_rule(env, o, true);
}

env::awaitable<result<int>> do_drop_action(env::environment env, const drop_options& o) {
  const std::string url = o.store + "/-/drop";
  if (o.words.front() == "list") {
    CO_TRY_LET(const std::string body, co_await ask_about_drops(env, http::method::get, url));
    CO_TRY_LET(const drop::rule_list list, drop::parse_rule_list(body));
    (void)write_out(o.json ? body : drop_list_screen(list));
    co_return list.missing.empty() ? exit_done : exit_partial;
  }
  const std::string rule = "The rule " + printable(o.words.back());
  if (o.words.front() == "remove") {
    const std::string named = url + "?" + drop_parameters(o);
    CO_TRY_LET(const std::string body, co_await ask_about_drops(env, http::method::del, named));
    (void)write_out(
        o.json
            ? body
            : rule + " was removed. It no longer drops lines that are timestamped from now on.\n");
    co_return exit_done;
  }
  CO_TRY(co_await add_drop_rule(env, o));
  if (o.json) co_return exit_done;
  (void)write_out(
      o.dry_run
          ? "Nothing was changed, because this was a dry run.\n"
          : rule +
                " drops matching lines timestamped from now on. Stored lines are not affected.\n");
  co_return exit_done;
}

env::awaitable<int> drop_exit_code(env::environment env, drop_options o) {
  const result<int> code = co_await do_drop_action(env, o);
  if (code) co_return *code;
  const error why = code.error();
  co_return say("drop", why.what, why.code == errc::invalid ? exit_failed : exit_error);
}

std::optional<int> check_drop_usage(const flags& f, const drop_options& o) {
  const std::string& action = o.words.front();
  const bool changes = action == "add" || action == "remove";
  if (o.words.size() != (changes ? 2U : 1U) || (!changes && action != "list")) {
    return say("drop", "expected `add NAME`, `remove NAME` or `list`", exit_usage);
  }
  std::vector<std::string> of_add = typed_question_flags(f);
  of_add.insert(of_add.end(), {"keep", "by", "above", "dry-run", "yes", "anyway"});
  for (const std::string& name : of_add) {
    if (action == "add" || !f.typed(name)) continue;
    return f.wrong(name,
                   "applies only to `oklog drop add`. Give the new rule a name, as in "
                   "`oklog drop add NAME -search level=debug`");
  }
  // Reject empty values, so that an unset shell variable cannot broaden the rule.
  for (const auto& [name, value] : {std::pair{"keep", o.keep}, {"above", o.above}}) {
    if (f.typed(name) && value.empty()) return f.wrong(name, "must not be empty");
  }
  if (f.typed("by") && o.by.empty() && !o.above.empty()) return f.wrong("by", "must not be empty");
  if (o.yes && o.dry_run) return f.wrong("yes", "has no effect with -dry-run");
  if (action == "add" && o.json && !o.yes && !o.dry_run) {
    return f.wrong("json", "requires -yes or -dry-run");
  }
  return std::nullopt;
}

std::optional<int> read_drop_question(const flags& f, pattern_flags& p, env::filesystem& fs) {
  // Accept comma-separated topics, because the list of rules prints them that way.
  for (const std::string& some : std::exchange(p.topics, {})) {
    if (some.empty()) return f.wrong("topic", "must not be empty");
    for (const std::string_view topic : split(some, ',')) p.topics.emplace_back(trim(topic));
  }
  split_patterns(p);
  if (auto code = check(f, p)) return code;
  if (auto code = check_extract(f, p)) return code;
  if (auto code = read_list(f, p, fs)) return code;
  if (!p.list || p.list->text().size() <= drop::rule_list_bytes_max) return std::nullopt;
  return f.wrong("list", "the list is larger than 16 KiB. Split it across several rules");
}

}  // namespace

int run_drop(const std::vector<std::string>& args) {
  drop_options o;
  credentials who;
  flags f(
      "drop",
      "Lists, adds or removes rules that drop lines before they are stored. `add` shows how many "
      "lines the rule would have dropped in the last hour, then asks for confirmation. Exit codes: "
      "0 done, 1 refused, 2 error, 3 the list is missing the counts of an ingester.",
      "[flags] [list | add NAME | remove NAME]");
  f.add("store", o.store, "address of any store node");
  declare(f, who);
  f.own_variables();
  declare_question(f, o.pattern);
  f.add("keep", o.keep, "keep this percentage of the matching lines as a sample, such as 1%");
  f.add("by", o.by,
        "field or label to group lines by, such as pod. With -above, each value has its own rate "
        "limit. With -keep, lines with the same value are kept or dropped together");
  f.add("above", o.above,
        "drop only the matching lines that exceed this rate on each ingester, such as 5MB/s");
  f.add("dry-run", o.dry_run, "show what the rule would have dropped, without saving it");
  f.add("yes", o.yes, "do not ask for confirmation");
  f.add("anyway", o.anyway,
        "add the rule even if it could drop every line, or lines that an alert or managed output "
        "needs");
  f.add_json(o.json);
  f.add_positional(o.words);
  if (auto code = f.parse(args)) return *code;
  if (o.words.empty()) o.words.emplace_back("list");
  if (auto code = check_drop_usage(f, o)) return *code;
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  if (auto code = read_drop_question(f, o.pattern, world.env().fs)) return *code;
  command_caller self(world.env(), who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  o.store = *base;
  return world.run(drop_exit_code(self.env(), std::move(o)), [](int) { std::_Exit(exit_error); });
}

}  // namespace oklog::cmd
