// `oklog formats` lists, shows, adds, removes and tests log formats.
#include <algorithm>

#include "cmd/oklog/ask_cluster.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/formats/format_trial.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/verbs.h"
#include "features/formats/format_document.h"
#include "oklog/api/document_api.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/text.h"
#include "oklog/env/real.h"
#include "oklog/query/calculation.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

struct formats_options {
  std::string store = "localhost:7650";
  bool has_store = false;  // True if the user has named a node.
  std::string format;
  std::string formats;
  bool anyway = false;
  bool json = false;
  std::vector<std::string> words;  // The subcommand and its argument.
};

using stored_formats = std::vector<api::named_edition>;

int say_formats_error(const error& e) {
  const bool refused =
      e.code == errc::invalid || e.code == errc::conflict || e.code == errc::no_space;
  return say("formats", e.what, refused ? exit_failed : exit_error);
}

result<format_set> read_formats_file(env::environment env, const std::string& path) {
  TRY_LET(std::string text,
          read_decoded_file(env, path, custom_formats_max * format_bytes_max + 1));
  auto parsed = parse_formats(std::move(text));
  auto all = parsed ? format_set::make(std::move(*parsed)) : result<format_set>(parsed.error());
  return all ? all : with_context(path == "-" ? "standard input" : path, all.error());
}

ordered_json log_format_json(const log_format& one) {
  const auto names = one.field_names();
  return {{"name", one.name()},
          {"builtin", is_builtin_format(one.name())},
          {"description", one.description()},
          {"service", one.service()},
          {"fields", std::vector<std::string>(names.begin(), names.end())}};
}

int print_log_format(const log_format& one, bool as_json) {
  ordered_json all = log_format_json(one);
  all["text"] = one.text();
  (void)write_out(as_json ? json_text(all) + "\n" : one.text());
  return exit_done;
}

void print_log_formats(const format_set& known, bool as_json) {
  ordered_json list = ordered_json::array();
  std::vector<std::vector<std::string>> rows{{"NAME", "KIND", "DESCRIPTION"}};
  for (const format_ptr& one : known.all()) {
    list.push_back(log_format_json(*one));
    rows.push_back({one->name(), is_builtin_format(one->name()) ? "built-in" : "custom",
                    excerpt(one->description())});
    const std::string fields = "Fields: " + printable(join_with(one->field_names(), ", "));
    if (rows.back().back().empty()) {
      rows.back().back() = fields;
    } else {
      rows.push_back({"", "", fields});
    }
  }
  (void)write_out(as_json ? json_text(ordered_json{{"formats", list}}) + "\n" : columns(rows));
}

format_set readable_formats(const stored_formats& stored, bool warns = true) {
  std::vector<format_ptr> custom;
  for (const api::named_edition& one : stored) {
    if (result<format_ptr> parsed = formats::parse_format_document(one.is.text)) {
      custom.push_back(std::move(*parsed));
    } else if (warns) {
      (void)say("formats", "cannot read the format " + one.name + ": " + parsed.error().what,
                exit_done);
    }
  }
  const result<format_set> all = format_set::make(std::move(custom));
  return all ? *all : format_set();
}

// Such a label comes from a shipper, from an agent's local formats, or from a removed format.
env::awaitable<void> warn_of_unknown_formats(env::environment env, std::string store,
                                             std::string label_name, format_set known) {
  const std::string url = store + "/store/labels?from=24h&bucket=no&label=" + label_name;
  const auto labels = co_await get_search_json(env, url);
  if (!labels) co_return;
  for (const ordered_json& one : list_in(labels->json, "values")) {
    const std::string value = text_in(one, "value");
    if (value.empty() || value == no_format || known.find(value)) continue;
    (void)say("formats",
              "warning: " + with_commas(count_in(one, "lines")) +
                  " lines from the last day have the label " + label_name + "=" + excerpt(value) +
                  ", but the cluster has no such format. To give them their fields, add it with "
                  "`oklog formats add`",
              exit_done);
  }
}

env::awaitable<int> list_log_formats(env::environment env, const formats_options& o,
                                     const result<stored_formats>& stored) {
  const format_set known = stored ? readable_formats(*stored) : format_set();
  print_log_formats(known, o.json);
  if (!stored) {
    co_return say("formats",
                  "only the built-in formats are listed, because the cluster's formats cannot be "
                  "read: " +
                      (o.has_store ? with_advice_if_refused(stored.error()) : stored.error()).what,
                  o.has_store ? exit_partial : exit_done);
  }
  for (const std::string_view label_name : format_labels) {
    co_await warn_of_unknown_formats(env, o.store, std::string(label_name), known);
  }
  co_return exit_done;
}

void print_format_change(const formats_options& o, const std::string& name, const char* action,
                         const std::string& sentence) {
  const ordered_json change{{"name", name}, {"action", action}};
  (void)write_out((o.json ? json_text(change) : "The format " + name + sentence) + "\n");
}

env::awaitable<result<>> add_log_format(http::client client, const formats_options& o,
                                        const stored_formats& stored, format_ptr added) {
  const document::title title{std::string(formats::format_kind), added->name()};
  const auto old = std::ranges::find(stored, title.name, &api::named_edition::name);
  const document::version before = old != stored.end() ? old->is.at : document::version();
  if (old != stored.end() && text_in(parse_json(old->is.text), "text") == added->text()) {
    print_format_change(o, title.name, "unchanged", " is unchanged.");
    co_return result<>{};
  }
  const std::string text = formats::format_document(added->text());
  const auto written = co_await api::write_document(client, o.store, title, text, before);
  if (!written) co_return with_context("cannot save the format " + title.name, written.error());
  if (old == stored.end()) {
    print_format_change(
        o, title.name, "added",
        " was added. To apply it to older lines, query with -format " + title.name + ".");
  } else {
    print_format_change(o, title.name, "replaced",
                        " was replaced. Drop rules and erasures keep the version that they saved, "
                        "but they may stop matching a stream that the new version does not "
                        "recognize.");
  }
  co_return result<>{};
}

// Returns how a change of formats breaks an alert or a managed output, or "" if it does not.
std::string broken_format_use(const json& job, const format_set& before, const format_set& after) {
  result<query> q = api::parse_saved_query(text_in(job, "question"));
  if (!q || !bind_formats(*q, before)) return "";
  const std::string& named = q->format_name;
  if (before.find(named) && !after.find(named)) {
    return "has -format " + named + ", so it fails until you change it or add the format again";
  }
  std::vector<field_name> fields;
  for (const field_name* const name : q->where.fields()) fields.push_back(*name);
  std::vector<std::string> others;
  if (const auto calc = calculation::parse(text_in(job, "calc"))) others = calc->field_names();
  if (const std::string by = text_in(job, "by"); !by.empty()) others.push_back(by);
  for (const std::string& name : others) fields.emplace_back(name, q->extracted);
  const format_choice remaining =
      named.empty() ? format_choice(after) : format_choice::forced(after.find(named));
  for (const field_name& field : fields) {
    if (!field.may_have_format() || remaining.may_have_field(field.name())) continue;
    return "uses the field " + printable(field.name()) + ", which " +
           (named.empty() ? "no format has any more" : "the format " + named + " no longer has");
  }
  // Even if another format has a field with the same name, this format's lines no longer have it.
  for (const format_ptr& old : before.custom()) {
    const format_ptr& current = after.find(old->name());
    for (const field_name& field : fields) {
      const bool is_kept = current && current->has_field(field.name());
      if (!named.empty() || !field.may_have_format() || !old->has_field(field.name()) || is_kept)
        continue;
      return "uses the field " + printable(field.name()) + ", which lines in the format " +
             old->name() + " no longer have";
    }
  }
  return "";
}

// Compares the cluster's current formats with `previous`.
env::awaitable<result<>> warn_of_broken_jobs(http::client client, std::string store,
                                             const stored_formats& previous) {
  if (previous.empty()) co_return result<>{};
  const std::string format_kind(formats::format_kind);
  CO_TRY_LET(const stored_formats current,
             co_await api::list_documents(client, store, format_kind));
  const format_set before = readable_formats(previous, false);
  const format_set after = readable_formats(current, false);
  const std::vector<std::string> kinds{"alert", "transfer"};
  for (const std::string& kind : kinds) {
    CO_TRY_LET(const auto jobs, co_await api::list_documents(client, store, kind));
    for (const api::named_edition& job : jobs) {
      const std::string problem = broken_format_use(parse_json(job.is.text), before, after);
      if (problem.empty()) continue;
      std::string warning =
          kind == "alert" ? "warning: the alert " : "warning: the managed output ";
      warning.append(printable(job.name)).append(" ").append(problem);
      (void)say("formats", warning, exit_done);
    }
  }
  co_return result<>{};
}

// Returns the names of the stored formats that `added` would make read lines differently.
std::vector<std::string> redefined_formats(const stored_formats& stored, const format_set& added) {
  std::vector<std::string> names;
  for (const api::named_edition& one : stored) {
    const format_ptr& after = added.find(one.name);
    if (!after) continue;
    const result<format_ptr> before = formats::parse_format_document(one.is.text);
    if (!before || (*before)->definition() != after->definition()) names.push_back(one.name);
  }
  return names;
}

// Agents label lines with the current formats, and drop rules rely on those labels. Fails if a rule
// has saved one of the formats that are about to change, or only warns if -anyway is set.
env::awaitable<result<>> check_drop_rules(env::environment env, const formats_options& o,
                                          std::vector<std::string> changing) {
  if (changing.empty()) co_return result<>{};
  const std::string url = o.store + "/-/drop";
  const auto answer = co_await get_search_json(env, url);
  if (!answer && o.anyway) co_return result<>{};
  if (!answer) {
    co_return with_context("nothing was changed, because the drop rules cannot be checked",
                           answer.error());
  }
  std::vector<std::string> uses;
  for (const ordered_json& rule : list_in(answer->json, "rules")) {
    for (const std::string& name : texts_in(rule, "formats")) {
      if (std::ranges::count(changing, name) == 0) continue;
      uses.push_back(text_in(rule, "name") + " (uses the format " + name + ")");
    }
  }
  if (uses.empty()) co_return result<>{};
  const std::string effect = "these drop rules may drop more or fewer lines afterwards: " +
                             printable(join_with(uses, ", "));
  if (!o.anyway) {
    co_return fail(errc::invalid, "nothing was changed, because " + effect +
                                      ". Remove the rules first, or add -anyway");
  }
  (void)say("formats", "warning: " + effect, exit_done);
  co_return result<>{};
}

env::awaitable<result<int>> do_formats_action(env::environment env, const formats_options& o,
                                              const format_set& added) {
  const http::client client(env);
  const document::title title{std::string(formats::format_kind), o.words.back()};
  const result<stored_formats> stored = co_await api::list_documents(client, o.store, title.kind);
  const std::string& action = o.words.front();
  if (action == "list") {
    const int code = co_await list_log_formats(env, o, stored);
    co_return code;
  }
  if (!stored) co_return about_usual_node(stored.error(), o.store);
  const auto old = std::ranges::find(*stored, title.name, &api::named_edition::name);
  result<> outcome;
  if (action == "add") {
    CO_TRY(co_await check_drop_rules(env, o, redefined_formats(*stored, added)));
    for (const format_ptr& one : added.custom()) {
      if (outcome) outcome = co_await add_log_format(client, o, *stored, one);
    }
  } else if (action == "show" || old == stored->end()) {
    CO_TRY_LET(const format_ptr shown, readable_formats(*stored).require(title.name));
    co_return print_log_format(*shown, o.json);
  } else {
    const std::vector<std::string> removed{title.name};
    CO_TRY(co_await check_drop_rules(env, o, removed));
    CO_TRY(co_await api::delete_document(client, o.store, title, old->is.at));
    print_format_change(o, title.name, "removed",
                        " was removed. Agents with -fleet no longer label new lines with it.");
  }
  // Even if `add` has failed, it may have replaced the file's earlier formats.
  const result<> checked = co_await warn_of_broken_jobs(client, o.store, *stored);
  if (!outcome) co_return outcome.error();
  if (checked) co_return exit_done;
  co_return say("formats",
                "warning: cannot check the alerts and managed outputs: " + checked.error().what,
                exit_done);
}

env::awaitable<int> formats_exit_code(env::environment env, formats_options o, format_set added) {
  const result<int> code = co_await do_formats_action(env, o, added);
  co_return code ? *code : say_formats_error(code.error());
}

std::optional<int> check_formats_usage(const flags& f, const formats_options& o) {
  const std::string& action = o.words.front();
  const bool has_argument = std::ranges::count(split("show add remove test", ' '), action) > 0;
  if (o.words.size() != (has_argument ? 2U : 1U) || (!has_argument && action != "list")) {
    return say("formats", "expected `list`, `show NAME`, `add FILE`, `remove NAME` or `test FILE`",
               exit_usage);
  }
  if (f.typed("anyway") && action != "add" && action != "remove") {
    return f.wrong("anyway", "applies only to `oklog formats add` and `oklog formats remove`");
  }
  for (const char* name : {"format", "formats"}) {
    if (!f.typed(name)) continue;
    if (action != "test") return f.wrong(name, "applies only to `oklog formats test`");
    if (f.value(name).value_or("").empty()) return f.wrong(name, "must not be empty");
  }
  for (const std::string& name : f.typed_names()) {
    if (action != "test" || std::ranges::count(split("format formats json o", ' '), name) > 0)
      continue;
    return f.wrong(name,
                   "has no effect on `oklog formats test`. To test a format of the cluster, save "
                   "it with `oklog formats show NAME > FILE` and add -formats FILE");
  }
  if (action == "remove" && is_builtin_format(o.words.back())) {
    return say("formats",
               "a built-in format cannot be removed. To turn formats off for an input or a query, "
               "add -format none",
               exit_failed);
  }
  return std::nullopt;
}

}  // namespace

int run_formats(const std::vector<std::string>& args) {
  formats_options o;
  credentials who;
  flags f("formats",
          "Lists, shows, adds or removes log formats, which describe where a program's entries "
          "begin and which fields they have. `add` and `remove` change the whole cluster, and "
          "require the admin permission. `test` shows how a log would be read, without a node. "
          "Exit codes: 0 done, 1 refused or no line fits a format, 2 error, 3 the list is missing "
          "the cluster's formats.",
          "[flags] [list | show NAME | add FILE | remove NAME | test FILE]");
  f.add("store", o.store, "address of any node");
  declare(f, who);
  f.own_variables();
  f.add("anyway", o.anyway, "replace or remove a format even if a drop rule uses it");
  f.add("format", o.format, "read the log with this format instead of recognizing one");
  f.add("formats", o.formats, "YAML file with formats to test in addition to the built-in ones");
  f.add_json(o.json);
  f.add_positional(o.words);
  if (auto code = f.parse(args)) return *code;
  if (o.words.empty()) o.words.emplace_back("list");
  if (auto code = check_formats_usage(f, o)) return *code;
  const std::string action = o.words.front();
  if (action == "show" && is_builtin_format(o.words.back())) {
    return print_log_format(*format_set().find(o.words.back()), o.json);
  }
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  result<format_set> local = format_set();
  if (action == "add") local = read_formats_file(world.env(), o.words.back());
  if (action == "test" && !o.formats.empty()) local = read_formats_file(world.env(), o.formats);
  if (!local) return say_formats_error(local.error());
  if (action == "test") {
    const auto code = run_format_trial(world.env(), {o.words.back(), *local, o.format, o.json});
    return code ? *code : say_formats_error(code.error());
  }
  command_caller self(world.env(), who);
  o.has_store = f.given("store");
  const auto base =
      choose_store(f, self, o.store, action == "list" ? if_no_store::use_first : if_no_store::fail);
  if (!base) return exit_error;
  o.store = *base;
  return world.run(formats_exit_code(self.env(), std::move(o), *local),
                   [](int) { std::_Exit(exit_error); });
}

}  // namespace oklog::cmd
