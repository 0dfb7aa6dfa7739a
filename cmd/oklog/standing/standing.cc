// `oklog output` manages outputs that the cluster runs itself, on whichever nodes are up.
#include <algorithm>
#include <variant>

#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/spelling.h"
#include "cmd/oklog/standing/rule_json.h"
#include "cmd/oklog/standing/standing_flags.h"
#include "cmd/oklog/typed_time.h"
#include "cmd/oklog/verbs.h"
#include "features/standing/node/outputs.h"
#include "features/standing/standing_api.h"
#include "features/standing/transfer_rule.h"
#include "oklog/api/document_api.h"
#include "oklog/api/saved_question.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"
#include "oklog/query/warnings.h"

namespace oklog::cmd {
namespace {

constexpr const char* standing_actions =
    "specify an action (add, list, show, pause, resume, remove or run), for example:\n"
    "oklog output add to-es -q ERROR es://search:9200/logs-%Y.%m.%d\n"
    "oklog output run -from 1d -to now file:recent.log";

struct standing_options {
  std::string store = "localhost:7650";
  credentials who;
  std::string from = "now";
  bool replace = false;
  bool json = false;
  standing_flags asked;
  std::vector<std::string> words;  // The subcommand, the name and the destination.
};

int say_standing(const std::string& why, int code) {
  return say("output", why, code);
}

int say_failed(const error& e) {
  if (e.code == errc::not_found) {
    return say_standing(
        "there is no managed output with that name. Run `oklog output list` to see them all",
        exit_failed);
  }
  const bool refused = e.code == errc::invalid || e.code == errc::conflict;
  return say_standing(with_advice_if_refused(e).what, refused ? exit_failed : exit_error);
}

std::string question_shown(const standing::transfer_rule& rule) {
  std::string question = rule.question;
  const std::string mark = api::with_label_rules("", current_label_rules);
  if (question.ends_with("&" + mark)) question.resize(question.size() - mark.size() - 1);
  if (!rule.list.empty())
    question += (question.empty() ? "list=" : "&list=") + rule.list.substr(0, 12);
  const auto decoded = percent_decode(question);
  if (question.empty()) return "everything";
  return printable(decoded ? *decoded : question);
}

// Nodes also report a lag of zero if an output is not reading lines, such as while it is paused.
std::string behind_text(const api::standing_status& s) {
  const auto whole = std::chrono::floor<std::chrono::seconds>(s.behind).count();
  if (whole >= 2) return age_text(whole) + " behind";
  return s.state == "running" ? "up to date" : "lag unknown";
}

env::awaitable<int> add_transfer(http::client by, std::string node, std::string name,
                                 standing::transfer_rule rule, list_ptr list, bool replace,
                                 bool as_json) {
  const result<> sent = co_await hand_over_list(by, node, list, api::list_use::alert);
  if (!sent) co_return say_standing(sent.error().what, exit_error);
  const document::title title{"transfer", name};
  document::version before;
  if (replace) {
    const auto is = co_await api::read_document(by, node, title);
    if (!is && is.error().code != errc::not_found) co_return say_failed(is.error());
    if (is) {
      before = is->is.at;
      // Keep the earlier start time, because a later one would skip lines that are still unsent.
      const auto old = standing::parse_transfer(is->is.text);
      if (old) rule.from = std::min(rule.from, old->from);
    }
  }
  const auto written = co_await write_rule(by, node, title, standing::to_json(rule), before);
  if (!written && written.error().code == errc::conflict && !replace) {
    co_return say_standing(
        "a managed output with that name already exists. Add -replace to change it", exit_failed);
  }
  if (!written) co_return say_failed(written.error());
  (void)write_out(as_json
                      ? rule_json(*written)
                      : name + " sends " + question_shown(rule) + " to " + output::shown(rule.to) +
                            ", starting from " + format_rfc3339(rule.from) +
                            ". Run `oklog output show " + name + "` to see its progress.\n");
  for (const query_warning& w : query_warnings(api::parameters_of_rule(written->is.text))) {
    if (w.code.starts_with("earlier_")) (void)say_standing("warning: " + w.text, exit_done);
  }
  const std::string warning = co_await warning_from_lines(by, node, rule.question, std::string());
  if (!warning.empty()) (void)say_standing(warning, exit_done);
  co_return exit_done;
}

std::string output_table(const std::vector<std::vector<std::string>>& rows) {
  return rule_table({"NAME", "STATE", "PROGRESS", "DESTINATION", "QUERY"}, rows);
}

env::awaitable<int> list_transfers(http::client by, std::string node, bool as_json) {
  const auto rules = co_await api::list_documents(by, node, "transfer");
  if (!rules) co_return say_failed(rules.error());
  if (rules->empty() && !as_json) {
    co_return say_standing(
        "there are no managed outputs yet. Run `oklog help output` to see how to add one",
        exit_failed);
  }
  const auto now = co_await api::ask_standing(by, node);
  std::vector<std::vector<std::string>> rows;
  for (const api::named_edition& d : *rules) {
    const auto rule = standing::parse_transfer(d.is.text);
    const api::standing_status* s = now ? status_in(*now, "transfer", d.name) : nullptr;
    rows.push_back({d.name, s == nullptr ? "unknown" : printable(s->state),
                    s == nullptr ? "" : behind_text(*s),
                    rule ? output::shown(rule->to) : printable(rule.error().what),
                    rule ? question_shown(*rule) : ""});
  }
  const std::string table = output_table(rows);
  (void)write_out(as_json ? rules_json(*rules, "transfer", now ? &*now : nullptr) : table);
  if (!now) {
    co_return say_standing("cannot get the status of the outputs: " + now.error().what,
                           exit_partial);
  }
  if (now->missing.empty()) co_return exit_done;
  co_return say_standing(listed("some nodes did not report their status", now->missing),
                         exit_partial);
}

std::string shown_transfer(const standing::transfer_rule& rule) {
  std::vector<std::vector<std::string>> rows{{"question", question_shown(rule)},
                                             {"from", format_rfc3339(rule.from)},
                                             {"to", output::shown(rule.to)}};
  for (const auto& [name, value] : rule.settings) {
    rows.push_back({"set", printable(name) + "=" + printable(value)});
  }
  return columns(rows);
}

std::string shown_status(const api::standing_status& s) {
  std::vector<std::vector<std::string>> rows{{"state", printable(s.state)}};
  if (!s.node.empty()) rows.push_back({"node", printable(s.node)});
  rows.push_back({"sent", std::to_string(s.given) +
                              " lines since the output started on this node, " +
                              count_text(static_cast<std::uint64_t>(s.given_a_second)) + "/s, " +
                              behind_text(s)});
  if (s.refused > 0) {
    rows.push_back({"refused", std::to_string(s.refused) + " lines, which were saved in " +
                                   printable(s.refused_in) + " on that node"});
  }
  if (!s.error.empty()) {
    const auto ago = std::chrono::floor<std::chrono::seconds>(s.error_ago.value_or(duration()));
    rows.push_back({"error", age_text(ago.count()) + " ago: " + printable(s.error)});
  }
  return columns(rows);
}

std::string shown_history(const std::vector<document::edition>& all) {
  std::vector<std::vector<std::string>> rows;
  for (const document::edition& e : all) {
    const auto rule = standing::parse_transfer(e.text);
    const std::string what = e.deleted ? "removed"
                             : !rule   ? printable(rule.error().what)
                             : rule->paused
                                 ? "paused"
                                 : question_shown(*rule) + " to " + output::shown(rule->to);
    const auto written = static_cast<std::int64_t>(e.written_ms);
    rows.push_back({"version " + std::to_string(e.at.number),
                    format_rfc3339(std::chrono::floor<std::chrono::seconds>(from_unix_ms(written))),
                    e.author.empty() ? "-" : printable(e.author), what});
  }
  return rule_table({"VERSION", "SAVED", "BY", "RULE"}, rows);
}

env::awaitable<int> show_transfer(http::client by, std::string node, std::string name,
                                  bool as_json) {
  const document::title title{"transfer", name};
  const auto is = co_await api::read_document(by, node, title);
  if (!is) co_return say_failed(is.error());
  const auto rule = standing::parse_transfer(is->is.text);
  if (!rule) co_return say_standing(rule.error().what, exit_error);
  std::string text = shown_transfer(*rule);
  const auto now = co_await api::ask_standing(by, node);
  const api::standing_status* s = now ? status_in(*now, "transfer", name) : nullptr;
  if (s != nullptr) text += shown_status(*s);
  const auto history = co_await api::read_history(by, node, title);
  if (history) text += "\n" + shown_history(*history);
  (void)write_out(as_json ? rule_json(*is, s, history ? &*history : nullptr) : text);
  if (now) co_return exit_done;
  co_return say_standing("cannot get the status of the output: " + now.error().what, exit_partial);
}

env::awaitable<int> pause_transfer(http::client by, std::string node, std::string name,
                                   bool paused) {
  const document::title title{"transfer", name};
  const auto is = co_await api::read_document(by, node, title);
  if (!is) co_return say_failed(is.error());
  auto rule = standing::parse_transfer(is->is.text);
  if (!rule) co_return say_standing(rule.error().what, exit_error);
  if (rule->paused == paused) co_return exit_done;
  rule->paused = paused;
  const auto written = co_await write_rule(by, node, title, standing::to_json(*rule), is->is.at);
  co_return written ? exit_done : say_failed(written.error());
}

env::awaitable<int> remove_transfer(http::client by, std::string node, std::string name) {
  const document::title title{"transfer", name};
  const auto is = co_await api::read_document(by, node, title);
  if (!is) co_return say_failed(is.error());
  const auto gone = co_await api::delete_document(by, node, title, is->is.at);
  co_return gone ? exit_done : say_failed(gone.error());
}

std::optional<int> check_actions(const standing_options& o) {
  std::vector<std::string> known{"add", "list", "show", "pause", "resume", "remove"};
  if (o.words.empty()) return say_standing(standing_actions, exit_usage);
  const std::string& what = o.words.front();
  if (std::ranges::count(known, what) == 0) {
    known.emplace_back("run");
    const std::vector<std::string> meant = names_misspelt(what, known);
    const std::string advice =
        meant.empty() ? standing_actions : "did you mean \"oklog output " + meant.front() + "\"?";
    return say_standing("unknown action \"" + excerpt(what) + "\"; " + advice, exit_usage);
  }
  if (what == "list" && o.words.size() == 1) return std::nullopt;
  const std::size_t wanted = what == "list" ? 1 : what == "add" ? 3 : 2;
  if (o.words.size() > wanted) {
    const char* const advice = what == "add" ? ". To search for text, use -search" : "";
    return say_standing("unexpected argument \"" + excerpt(o.words[wanted]) + "\"" + advice,
                        exit_usage);
  }
  if (o.words.size() < wanted) {
    return say_standing("usage: oklog output " + what + (what == "add" ? " NAME URL" : " NAME"),
                        exit_usage);
  }
  if (document::valid_name(o.words[1])) return std::nullopt;
  return say_standing("invalid name. Use up to 64 letters, digits, \"_\", \".\" and \"-\"",
                      exit_usage);
}

// Builds the rule from the flags. On error, prints a message and returns the exit code.
std::variant<standing::transfer_rule, int> transfer_of(const flags& f, standing_options& o,
                                                       env::environment env) {
  const wall_time now = env.clock.now();
  if (auto code = check(f, o.asked)) return *code;
  if (auto code = check_extract(f, o.asked.pattern)) return *code;
  standing::transfer_rule rule;
  query question = question_of(o.asked);
  question.without_audit = false;  // The node excludes the audit topic unless it is named.
  rule.question = api::format_saved_query(question);
  if (auto code = read_list(f, o.asked.pattern, env.fs)) return *code;
  if (o.asked.pattern.list) rule.list = o.asked.pattern.list->name();
  rule.settings = settings_of(o.asked);
  rule.to = o.words[2];
  const auto from = parse_from(typed_time(o.from, false, now).text, now);
  if (!from) return f.wrong("from", from.error().what);
  rule.from = from_unix_ms(static_cast<std::int64_t>(from->ms()));
  const auto output = node::check_output(rule.to, rule.settings);
  if (!output) return say_standing(output.error().what, exit_usage);
  return rule;
}

env::awaitable<int> act_on(http::client by, std::string node, std::string what, std::string name,
                           bool as_json) {
  if (what == "show") co_return co_await show_transfer(by, node, name, as_json);
  if (what == "remove") co_return co_await remove_transfer(by, node, name);
  co_return co_await pause_transfer(by, node, name, what == "pause");
}

}  // namespace

int run_standing(const std::vector<std::string>& args) {
  standing_options o;
  flags f("output",
          "Manages outputs that the cluster runs for you. A managed output delivers every matching "
          "line to another system at least once, even if nodes fail. To run an output in the "
          "foreground instead, see `oklog help output run`. Exit codes: 0 done, 1 refused, 2 "
          "error, 3 some nodes did not respond.",
          "add|list|show|pause|resume|remove|run [NAME] [URL] [flags]");
  f.add("store", o.store, "address of any node in the cluster");
  declare(f, o.who);
  f.add("from", o.from,
        "send lines starting from this time: now, 5m (ago), 14:03, yesterday, or an RFC 3339 "
        "timestamp");
  declare(f, o.asked);
  f.add("replace", o.replace, "replace the managed output with this name, if it exists");
  f.add_json(o.json);
  f.add_positional(o.words);
  if (auto code = f.parse(args)) return *code;
  if (auto code = check_actions(o)) return *code;
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  const std::string what = o.words.front();
  if (auto code = refuse_unless_adding(
          f, what, {"extract", "format", "list", "list-column", "list-exact"})) {
    return *code;
  }
  std::optional<standing::transfer_rule> rule;
  if (what == "add") {
    auto read = transfer_of(f, o, world.env());
    if (const int* code = std::get_if<int>(&read)) return *code;
    rule = std::move(std::get<standing::transfer_rule>(read));
  }
  command_caller self(world.env(), o.who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  const http::client by(self.env());
  auto work = rule ? add_transfer(by, *base, o.words[1], std::move(*rule), o.asked.pattern.list,
                                  o.replace, o.json)
              : what == "list" ? list_transfers(by, *base, o.json)
                               : act_on(by, *base, what, o.words[1], o.json);
  return world.run(std::move(work), [](int signal) { end_by(signal); });
}

}  // namespace oklog::cmd
