#include "cmd/oklog/config/plan.h"

#include <algorithm>

#include "cmd/oklog/agents/reach.h"
#include "cmd/oklog/drop/drop_screen.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/keep/keep_screen.h"
#include "cmd/oklog/standing/standing_flags.h"
#include "features/formats/format_document.h"
#include "features/standing/calc_limit.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/percent.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

using config_action = config_change::action;

// Returns true if the drop rule reads fields, which a log format could define.
bool may_use_formats(const config_change& change) {
  const auto q = api::parse_saved_query(text_in(change.after.document, "question"));
  return !q || q->where.asks_text() || q->lacks_format() || change.after.document.contains("by");
}

bool removes_or_redefines_format(const config_change& change) {
  if (change.after.kind->document != formats::format_kind) return false;
  if (change.what != config_action::change) return change.what == config_action::remove;
  const auto before = formats::parse_format_document(json_text(change.before.document));
  const auto after = formats::parse_format_document(json_text(change.after.document));
  return !before || !after || (*before)->definition() != (*after)->definition();
}

void warn_of_calc_condition(const config_change& change, const std::string& condition) {
  for (const query_warning& w : query_warnings({{"where", condition}})) {
    (void)say("config", "warning: " + change.typed->mistake(invalid_key("calc", w.text)),
              exit_done);
  }
}

class config_planner {
 public:
  config_planner(const config_cluster& cluster, const config_options& o, const config_files& files)
      : cluster_(cluster), o_(o), files_(files) {}

  env::awaitable<result<config_plan>> run() {
    CO_TRY_LET(const std::string body, co_await cluster_.ask(http::method::get, "/-/config/sets"));
    sets_ = member_in(parse_json(body), "sets");
    for (const config_kind& kind : config_kinds) {
      CO_TRY(co_await plan_kind(kind));
    }
    CO_TRY(co_await preview_inputs());
    CO_TRY(co_await preview_changed_formats());
    co_return std::move(plan_);
  }

 private:
  std::string set_of(const config_object& object) const {
    const document::title title = config_title(*object.kind, object.name);
    return text_in(sets_, title.kind + "/" + title.name);
  }

  env::awaitable<result<>> plan_kind(const config_kind& kind) {
    const auto is_of_kind = [&kind](const typed_object& one) { return one.kind == &kind; };
    // Always load receivers and alerts, because alerts refer to receivers and hold copies of them.
    const bool needed = o_.prune || kind.document == "receiver" || kind.document == "alert" ||
                        std::ranges::any_of(files_.objects, is_of_kind);
    if (!needed) co_return result<>{};
    CO_TRY_LET(std::vector<config_object> unlisted, co_await cluster_.read(kind));
    for (const typed_object& typed : files_.objects) {
      if (!is_of_kind(typed)) continue;
      config_change change;
      change.typed = &typed;
      change.before.kind = &kind;
      change.before.name = typed.name;
      if (const auto stored = std::ranges::find(unlisted, typed.name, &config_object::name);
          stored != unlisted.end()) {
        change.before = std::move(*stored);
        unlisted.erase(stored);
      }
      CO_TRY(co_await add(std::move(change)));
    }
    for (const config_object& stored : unlisted) {
      if (!o_.prune || set_of(stored) != o_.set) {
        add_if_receiver(receivers_, stored);
        note_copies_of_receivers(stored);
        continue;
      }
      config_change change;
      change.before = stored;
      CO_TRY(co_await add(std::move(change)));
    }
    co_return result<>{};
  }

  // Adds the change to the plan, or records an error if the change is rejected.
  env::awaitable<result<>> add(config_change change) {
    const result<bool> needed = co_await examine(change);
    if (needed && change.typed != nullptr) co_await check_queries(change);
    if (needed && !*needed) ++plan_.unchanged;
    if (needed && *needed) plan_.changes.push_back(change);
    if (needed) co_return result<>{};
    if (needed.error().code != errc::invalid) co_return needed.error();
    const error failure = without_secrets(needed.error(), change);
    plan_.mistakes.push_back(change.typed == nullptr
                                 ? "-prune cannot remove " + change.title() + ": " + failure.what
                                 : change.typed->mistake(failure));
    co_return result<>{};
  }

  // Hides the secrets of the stored object and of the one in the file.
  error without_secrets(const error& failure, const config_change& change) const {
    const ordered_json stored = form_of(*change.after.kind, change.after.document);
    const auto hide = [&](const std::string& message) {
      std::string text = without_form_secrets(message, stored, files_.secrets);
      if (change.typed == nullptr) return text;
      return without_form_secrets(text, change.typed->form, files_.secrets);
    };
    const error_position& position = error_position_of(failure);
    if (position.key.empty() || position.reason.empty()) {
      return blame_key(position.key, fail(failure.code, hide(failure.what)));
    }
    error hidden = invalid_key(position.key, hide(position.reason));
    hidden.what = hide(failure.what);
    return hidden;
  }

  // Fills in the details of the change, and returns false if there is nothing to do.
  env::awaitable<result<bool>> examine(config_change& change) {
    const config_kind& kind = *change.before.kind;
    change.after = change.before;
    if (change.typed == nullptr) {
      change.what = config_action::remove;
      change.after.document = nullptr;
    } else {
      ordered_json form = change.typed->form;
      CO_TRY(restore_form_secrets(form, form_of(kind, change.before.document)));
      CO_TRY(compare(change, form));
      add_if_receiver(receivers_, change.after);
      const std::string owner = set_of(change.before);
      change.joins_set = !o_.set.empty() && owner != o_.set;
      if (change.joins_set && !owner.empty()) {
        change.objections.push_back("it belongs to the set " + printable(owner));
      }
    }
    if (change.what == config_action::take_over && !change.joins_set) co_return false;
    if (change.typed != nullptr &&
        (kind.document == "format" ||
         (!kind.query.empty() && change.typed->form.contains("format")))) {
      CO_TRY(co_await require_log_formats(cluster_.by, cluster_.node));
    }
    if (kind.document == "alert" && change.typed != nullptr) {
      const std::string text = json_text(change.after.document);
      CO_TRY(co_await require_shares_and_hours(cluster_.by, cluster_.node, text));
    }
    CO_TRY(co_await check_at_node(change));
    if (change.what == config_action::take_over) co_return change.joins_set;
    if (kind.document == "keep") {
      CO_TRY(co_await preview_retention(change));
    } else if (kind.document == "drop" && change.typed != nullptr) {
      CO_TRY(co_await preview_drop_rule(change));
    }
    if (kind.document == "alert" && change.after.document.contains("during") &&
        !change.after.document.contains("zone")) {
      change.preview += "This alert's hours are in UTC, because it has no `zone` key.\n";
    }
    if (kind.document == "alert" && change.typed != nullptr &&
        list_in(change.after.document, "notify").empty()) {
      change.preview += "This alert will not notify anyone, because it has no `notify` key.\n";
    }
    co_return true;
  }

  // Unchanged objects are checked too, so that a rule that was saved earlier also gets its
  // warnings.
  env::awaitable<void> check_queries(config_change& change) const {
    const ordered_json& document = change.after.document;
    const std::string question = text_in(document, "question");
    std::vector<std::string> queries{question, text_in(document, "query")};
    for (const auto& panel : list_in(document, "panels"))
      queries.push_back(text_in(panel, "query"));
    const bool changes = change.what != config_action::take_over;
    for (const std::string& text : queries) {
      const auto asked = api::read_question(trim_left(text, "?"));
      for (const query_warning& w : query_warnings(asked ? *asked : parameters())) {
        // These two warnings are part of the preview on stdout, which scripts may read.
        if (changes && text == question &&
            (w.code == "where_syntax" || w.code == "network_as_text")) {
          change.preview += wrapped(w.text, "warning: ");
        } else {
          (void)say("config", "warning: " + change.typed->mistake(invalid_key(w.parameter, w.text)),
                    exit_done);
        }
      }
    }
    standing::calc_limit calc;
    calc.function = text_in(document, "calc");
    const std::string counted = calc.condition();
    if (!counted.empty()) warn_of_calc_condition(change, counted);
    const bool in_time = cluster_.by.environment().clock.boot() < probing_end_;
    if (!changes || !in_time) co_return;
    const std::string fields =
        change.before.kind->document == "alert" ? text_in(document, "by") : "";
    const std::string grouping =
        co_await warning_about_grouping(cluster_.by, cluster_.node, question, fields);
    if (!grouping.empty()) (void)say("config", change.title() + ": " + grouping, exit_done);
    if (question.empty() && calc.function.empty()) co_return;
    const std::string warning =
        co_await warning_from_lines(cluster_.by, cluster_.node, question, calc.function);
    if (!warning.empty()) (void)say("config", change.title() + ": " + warning, exit_done);
  }

  // Computes the new document, the differences and the action that `form` requires.
  result<> compare(config_change& change, const ordered_json& form) const {
    const config_kind& kind = *change.before.kind;
    const std::string list = change.typed->list ? change.typed->list->text() : "";
    change.after = change.before;
    TRY(apply_form(change.after, form, list, receivers_, cluster_.by.environment().clock.now()));
    change.differences = form_difference(form_of(kind, change.before.document),
                                         form_of(kind, change.after.document), files_.secrets);
    change.what = change.differences.empty() ? config_action::take_over : config_action::change;
    if (!change.before.document.is_null()) return {};
    change.what = config_action::create;
    if (kind.document == "transfer") {
      change.preview = "This output will send lines from " +
                       text_in(change.after.document, "from") + " onward.\n";
    }
    return {};
  }

  // Checks the token's permission and asks the node to validate the document.
  env::awaitable<result<>> check_at_node(config_change& change) const {
    const document::title title = config_title(*change.after.kind, change.after.name);
    ordered_json asked = ordered_json::object();
    asked["kind"] = title.kind;
    asked["name"] = title.name;
    const bool writes = change.typed != nullptr && change.what != config_action::take_over;
    if (writes) asked["document"] = change.after.document;
    if (writes && change.typed->list) asked["list_follows"] = true;
    const std::string text = json_text(asked);
    CO_TRY_LET(const std::string body,
               co_await cluster_.ask(http::method::post, "/-/config/check", text));
    if (!writes || title.kind != "alert") co_return result<>{};
    // Compare again, because adding the team's topics may make the alert equal the stored one.
    co_return compare(change,
                      form_of(*change.after.kind, member_in(parse_ordered_json(body), "document")));
  }

  env::awaitable<result<>> preview_retention(config_change& change) const {
    CO_TRY_LET(http::client_request what, rule_request(cluster_.node, change.after, true, false));
    CO_TRY_LET(const std::string body, co_await cluster_.ask(std::move(what)));
    CO_TRY_LET(const api::keep_plan plan, api::parse_keep_plan(body));
    if (plan.refusal) co_return fail(errc::invalid, printable(plan.refusal->text));
    change.preview = keep_plan_screen(plan);
    if (plan.after.disk < plan.before.disk || plan.after.bucket < plan.before.bucket) {
      change.objections.emplace_back("it shortens retention, so lines are deleted earlier");
    }
    for (const api::notice& one : plan.objections) change.objections.push_back(printable(one.text));
    co_return result<>{};
  }

  env::awaitable<result<>> preview_drop_rule(config_change& change) const {
    const auto changes_format = [&change](const config_change& one) {
      const std::string named = text_in(change.typed->form, "format");
      return one.after.kind->document == "format" && one.what != config_action::take_over &&
             (named.empty() || named == one.after.name);
    };
    const auto changed = std::ranges::find_if(plan_.changes, changes_format);
    if (changed != plan_.changes.end() && may_use_formats(change)) {
      change.objections.push_back("it cannot be previewed until " + changed->title() +
                                  " has been applied. Apply the formats first to see its effect");
      co_return result<>{};
    }
    CO_TRY_LET(http::client_request what, rule_request(cluster_.node, change.after, true, false));
    CO_TRY_LET(const std::string body, co_await cluster_.ask(std::move(what)));
    CO_TRY_LET(const drop::plan plan, drop::parse_plan(body));
    change.preview = drop_plan_screen(plan);
    for (const api::notice& one : plan.objections) change.objections.push_back(printable(one.text));
    co_return result<>{};
  }

  // Agents label lines with the current formats, and drop rules rely on those labels.
  env::awaitable<result<>> preview_changed_formats() {
    if (std::ranges::none_of(plan_.changes, removes_or_redefines_format)) co_return result<>{};
    CO_TRY_LET(const std::string body, co_await cluster_.ask(http::method::get, "/-/drop"));
    const json listed_rules = parse_json(body);
    for (const json& rule : list_in(listed_rules, "rules")) {
      const std::string name = text_in(rule, "name");
      const auto changes_rule = [&name](const config_change& one) {
        return one.after.kind->document == "drop" && one.after.name == name &&
               one.what != config_action::take_over;
      };
      if (std::ranges::any_of(plan_.changes, changes_rule)) continue;
      const std::vector<std::string> saved = texts_in(rule, "formats");
      for (config_change& change : plan_.changes) {
        const bool is_used = std::ranges::count(saved, change.after.name) > 0;
        if (!is_used || !removes_or_redefines_format(change)) continue;
        change.objections.push_back("the drop rule " + printable(name) +
                                    " uses it, and may drop more or fewer lines afterwards");
      }
    }
    co_return result<>{};
  }

  // Inputs are previewed together, because they may compete for the same files.
  env::awaitable<result<>> preview_inputs() {
    fleet::proposal proposed;
    for (const config_change& change : plan_.changes) {
      if (change.after.kind->document != "input" || change.what == config_action::take_over)
        continue;
      std::optional<fleet::input_document>& next = proposed.inputs[change.after.name];
      if (change.typed == nullptr) continue;
      CO_TRY_LET(next, fleet::parse_input_document(json_text(change.after.document)));
    }
    if (proposed.inputs.empty()) co_return result<>{};
    CO_TRY_LET(const auto agents, co_await api::ask_fleet(cluster_.by, cluster_.node));
    CO_TRY_LET(const auto all, co_await api::ask_reach(cluster_.by, cluster_.node, proposed));
    for (config_change& change : plan_.changes) {
      const auto reach = std::ranges::find(all, change.after.name, &fleet::input_preview::name);
      if (change.after.kind->document != "input" || change.differences.empty() ||
          reach == all.end())
        continue;
      change.preview = "It " + reach_text(*reach, agents) + ".\n" + overlaps_text(*reach);
      if (change.after.document.contains("percent")) {
        change.preview +=
            "Its rollout stays at " + json_text(change.after.document["percent"]) + "%.\n";
      }
    }
    co_return result<>{};
  }

  // An alert stores a copy of its receivers, which is updated only if the alert is in the files.
  void note_copies_of_receivers(const config_object& unlisted) {
    if (unlisted.kind->document != "alert") return;
    const std::vector<std::string> addresses = texts_in(unlisted.document, "notify");
    for (config_change& change : plan_.changes) {
      const std::vector<std::string> old = texts_in(change.before.document, "notify");
      if (change.after.kind->document != "receiver" || change.what == config_action::take_over ||
          std::ranges::find_first_of(addresses, old) == addresses.end()) {
        continue;
      }
      change.preview +=
          "Alert " + unlisted.name +
          " is not in the files, so it will keep using the receiver's old address and settings.\n";
    }
  }

  const config_cluster& cluster_;
  const config_options& o_;
  const config_files& files_;
  // After this time, no more rules are compared with the stored lines.
  const boot_time probing_end_ = cluster_.by.environment().clock.boot() + std::chrono::seconds(10);
  json sets_;                      // Maps "KIND/NAME" to the set that owns the object.
  standing::receivers receivers_;  // The receivers that will exist once the plan is applied.
  config_plan plan_;
};

}  // namespace

env::awaitable<result<config_plan>> plan_config(const config_cluster& cluster,
                                                const config_options& o,
                                                const config_files& files) {
  config_planner planner(cluster, o, files);
  co_return co_await planner.run();
}

result<http::client_request> rule_request(const std::string& node, const config_object& after,
                                          bool dry_run, bool anyway) {
  const ordered_json& rule = after.document;
  if (after.kind->document == "keep") {
    TRY_LET(api::keep_change change,
            api::read_keep_change(after.name, text_in(rule, "disk"), text_in(rule, "bucket")));
    change.anyway = anyway;
    return api::keep_request(node, change, dry_run);
  }
  http::client_request what;
  if (!dry_run) what.method = rule.is_null() ? http::method::del : http::method::put;
  what.url = node + (dry_run ? "/-/drop/plan?name=" : "/-/drop?name=") + after.name;
  if (const std::string question = text_in(rule, "question"); !question.empty()) {
    what.url += "&" + question;
  }
  for (const std::string_view key : {"entries", "keep", "by", "above"}) {
    const std::string value = percent_encode(text_in(rule, key));
    if (!value.empty()) what.url.append("&").append(key == "entries" ? "list" : key) += "=" + value;
  }
  if (anyway) what.url += "&anyway=1";
  return what;
}

}  // namespace oklog::cmd
