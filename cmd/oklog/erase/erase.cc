// `oklog erase` removes lines from all query results and disks, and shows erasure receipts.
#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>

#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/erase/erase_screen.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/query/query.h"
#include "cmd/oklog/verbs.h"
#include "cmd/oklog/yes_or_no.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/shell_word.h"
#include "oklog/base/size_text.h"
#include "oklog/base/text.h"
#include "oklog/env/real.h"
#include "oklog/query/lists/inline_list.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::array newer_erase_flags{"once", "list"};
constexpr std::array selecting_erase_flags{"q",     "and",         "not",     "search",
                                           "where", "topic",       "extract", "format",
                                           "list",  "list-column", "from",    "to"};

struct erase_options {
  query_options search;  // The node address, time range and line filters.
  bool yes = false;
  bool dry_run = false;
  bool once = false;
  bool json = false;
  std::vector<std::string> words;
  parameters question;  // This field and the next two are set after parsing.
  bool excludes = false;
  std::optional<ulid> erasure;  // The ID in `list ID` or `end ID`.

  bool lists() const { return !words.empty() && words.front() == "list"; }
  bool ends() const { return !words.empty() && words.front() == "end"; }
};

void declare_erase(flags& f, erase_options& o) {
  query_options& s = o.search;
  s.from.clear();
  f.add("store", s.store, "address of any store node");
  declare(f, s.who);
  f.own_variables();  // Environment variables meant for queries must not affect erasing.
  f.add("from", s.from,
        "start of the time range, as for `oklog query` (default: all stored lines)");
  f.add("to", s.to, "end of the time range");
  declare_question(f, s.pattern);
  f.add("once", o.once,
        "erase only lines that are already stored, and delete the query once all disks have been "
        "processed; use this to erase a password or another secret");
  f.add("yes", o.yes, "do not ask for confirmation");
  f.add("dry-run", o.dry_run, "only show what would be erased");
  f.add("allow-partial", s.allow_partial,
        "continue even if some lines could not be searched; this is noted in the receipt");
  f.add_json(o.json);
  f.add_positional(o.words);
}

int say_erase_failure(const error& why, const std::string& base) {
  const bool refused =
      why.code == errc::invalid || why.code == errc::conflict || why.code == errc::not_found;
  if (refused) return say("erase", why.what, exit_failed);
  return say("erase", about_usual_node(why, base + "/").what, exit_error);
}

int say_unconfirmed(const error& failure, const ulid& id) {
  say("erase", failure.what, exit_error);
  return say("erase", "to see when it is confirmed, run: oklog erase list " + format(id),
             exit_error);
}

env::awaitable<int> list_erasures(env::environment env, std::string base, erase_options o) {
  api::erase_client client(env, base);
  const auto all = co_await client.receipts(o.erasure);
  if (!all) co_return say_erase_failure(all.error(), base);
  if (o.json) {
    (void)write_out(to_json(*all));
  } else {
    const bool one = o.erasure && all->size() == 1;
    (void)write_out(one ? erase_receipt_screen(all->front()) : erase_list_screen(*all));
  }
  co_return exit_done;
}

env::awaitable<int> end_erasure(env::environment env, std::string base, erase_options o) {
  api::erase_client client(env, base);
  const auto done = co_await client.end(*o.erasure);
  if (!done && has_cause(done.error(), api::erasure_unconfirmed_cause)) {
    co_return say_unconfirmed(done.error(), *o.erasure);
  }
  if (!done) co_return say_erase_failure(done.error(), base);
  (void)write_out(o.json ? to_json(*done) : erase_ended_screen(*done));
  co_return exit_done;
}

void show_erase_progress(const api::erase_progress& now) {
  std::string text = "searching: " + erased_lines_text(now.lines) + " so far";
  if (now.text_bytes > 0) text += ", in " + bytes_text(now.text_bytes);
  show_progress(text);
}

// Returns nullopt if the erasure should proceed, and otherwise the exit code.
env::awaitable<std::optional<int>> review_erasure(env::scheduler& loop, const erase_options& o,
                                                  const api::erase_preview& preview) {
  const erasure_findings& found = preview.found;
  const bool refused = !found.searched_everything && !o.search.allow_partial;
  const bool pointless = found.lines == 0 && o.excludes;
  end_progress();
  if (!o.json) {
    (void)write_out(erase_preview_screen(preview, o.dry_run));
  } else if (o.dry_run || refused || pointless) {
    (void)write_out(to_json(preview));
  } else if (!o.yes) {
    std::fputs(erase_preview_screen(preview, o.dry_run).c_str(), stderr);
  }
  if (refused) {
    co_return say("erase",
                  std::string("nothing was erased, because some lines could not be searched. Try "
                              "again when `oklog status` reports no problems") +
                      (o.once ? "" : ", or add -allow-partial"),
                  exit_partial);
  }
  if (o.dry_run) {
    if (!o.json) (void)write_out("\nNothing was erased, because this was a dry run.\n");
    co_return exit_done;
  }
  if (pointless) co_return say("erase", "there is nothing to erase", exit_failed);
  if (o.yes) co_return std::nullopt;
  std::string question = "\nErase matching lines that arrive late?";
  if (o.once) question = "\nErase matching lines from the trash and other unused files?";
  if (found.lines > 0) question = "\nErase " + erased_lines_text(found.lines) + "?";
  question += " This cannot be undone.";
  const bool agreed = co_await person_agrees(loop, std::move(question));
  if (agreed) co_return std::nullopt;
  co_return say("erase", "nothing was erased", exit_failed);
}

// Inserts the -list file name, which only the client has, into the command suggested by the node.
void name_list_file(const pattern_flags& p, std::optional<api::other_lines>& others) {
  if (!p.list || !others) return;
  const std::string shown = " -list " + shell_word(shown_list_parameter(p.list->text()));
  const std::size_t at = others->question.find(shown);
  if (at != std::string::npos)
    others->question.replace(at, shown.size(), pasted_flags(p.list_file));
}

env::awaitable<int> erase_lines(env::environment env, std::string base, erase_options o) {
  api::erase_client client(env, base);
  api::erase_client::progress_fn progress = show_erase_progress;
  auto preview = co_await client.find(o.question, o.dry_run, std::move(progress));
  for (const char* flag : newer_erase_flags) {
    if (preview || cause_value(preview.error(), causes::unknown_parameter, "name") != flag)
      continue;
    co_return say("erase",
                  std::string("the node runs an older version that does not support -") + flag,
                  exit_failed);
  }
  if (!preview) co_return say_erase_failure(preview.error(), base);
  name_list_file(o.search.pattern, preview->others);
  name_list_file(o.search.pattern, preview->spelled);
  name_list_file(o.search.pattern, preview->with_value);
  const std::optional<int> code = co_await review_erasure(env.loop, o, *preview);
  if (code) co_return *code;
  const auto done = co_await client.confirm(preview->id, o.search.allow_partial);
  if (!done && has_cause(done.error(), api::erasure_unconfirmed_cause)) {
    co_return say_unconfirmed(done.error(), preview->id);
  }
  if (!done) {
    const int failed = say_erase_failure(done.error(), base);
    if (failed != exit_error) co_return failed;
    co_return say(
        "erase",
        "to check whether the erasure is in effect, run: oklog erase list " + format(preview->id),
        failed);
  }
  (void)write_out(o.json ? to_json(*done) : erase_done_screen(*done));
  co_return exit_done;
}

// `list` and `end`.
std::optional<int> check_erase_verb(const flags& f, erase_options& o) {
  const std::string& verb = o.words.front();
  std::vector<std::string> unused = typed_question_flags(f);
  unused.insert(unused.end(), {"from", "to", "once", "yes", "dry-run", "allow-partial"});
  for (const std::string& flag : unused) {
    if (f.typed(flag)) return f.wrong(flag, "has no effect on `oklog erase " + verb + "`");
  }
  if (o.lists() && o.words.size() == 1) return std::nullopt;
  const auto id = parse_ulid(o.words.back());
  if (!id || o.words.size() != 2) {
    return say("erase",
               verb + " expects the ID of one erasure. Run `oklog erase list` to see the IDs",
               exit_usage);
  }
  o.erasure = *id;
  return std::nullopt;
}

// Returns NAME for -NAME, --NAME and -NAME=VALUE, and "" for other arguments.
std::string flag_name_in(const std::string& argument) {
  if (!argument.starts_with('-')) return "";
  return std::string(trim_left(std::string_view(argument).substr(0, argument.find('=')), "-"));
}

std::string about_flag_as_value(const std::string& name, const std::string& value) {
  return "its value, " + value +
         ", looks like the next flag. Check whether a shell variable is unset. If you mean this "
         "text, write -" +
         name + "=" + value + ".";
}

// Detects arguments that come from unset shell variables. A quoted variable leaves an empty value.
// An unquoted variable turns the next flag into a value, so `-not $UNSET -dry-run` would really
// erase.
std::optional<int> check_unset_variables(const flags& f, const std::vector<std::string>& args) {
  const std::string empty = " is empty. Check whether a shell variable is unset.";
  for (const std::string name : selecting_erase_flags) {
    const char* const exported = std::getenv(f.variable(name).c_str());
    if (exported != nullptr && trim(exported).empty() && !f.typed(name)) {
      return f.wrong(name, f.variable(name) + empty);
    }
  }
  for (std::size_t i = 0; i < args.size() && args[i] != "--"; ++i) {
    const std::string name = flag_name_in(args[i]);
    if (std::ranges::count(selecting_erase_flags, name) == 0) continue;
    const std::size_t equals = args[i].find('=');
    const bool separate = equals == std::string::npos;
    if (separate && i + 1 == args.size()) break;  // This argument was another flag's value.
    const std::string value = separate ? args[++i] : args[i].substr(equals + 1);
    if (trim(value).empty()) return f.wrong(name, "the value" + empty);
    if (separate && f.has(flag_name_in(value))) {
      return f.wrong(name, about_flag_as_value(name, value));
    }
  }
  return std::nullopt;
}

// Builds the erasure's query. -search is sent as typed, so that the receipt shows it unchanged.
std::optional<int> make_erase_question(const flags& f, erase_options& o, env::environment env) {
  const wall_time now = env.clock.now();
  if (!o.words.empty()) return say("erase", about_words_to_erase(o.words, o.dry_run), exit_usage);
  query_options& s = o.search;
  split_patterns(s.pattern);
  if (auto code = check(f, s.pattern)) return code;
  s.from_given = f.given("from");
  if (!s.from_given) s.from = since_ever;
  if (auto code = read_range(f, s, now)) return code;
  if (auto code = read_list(f, s.pattern, env.fs)) return code;
  o.question = s.pattern.self_contained();
  o.question.insert(o.question.begin(), {{"from", s.from}, {"to", s.to}});
  if (o.once) o.question.emplace_back("once", "1");
  const auto request = parse_erasure_request(o.question, now);
  if (!request) return say("erase", request.error().what, exit_usage);
  o.excludes = excludes(request->asked);
  if (o.once && s.allow_partial) {
    return f.wrong("allow-partial",
                   "cannot be used with -once, because -once deletes the query that is needed to "
                   "search the remaining lines later");
  }
  if (o.yes && o.dry_run) return f.wrong("yes", "has no effect with -dry-run");
  if (o.yes || o.dry_run || can_ask_person()) return std::nullopt;
  return say("erase",
             "nothing was erased, because there is no terminal to ask for confirmation. Preview "
             "the erasure with -dry-run, then add -yes",
             exit_failed);
}

}  // namespace

int run_erase(const std::vector<std::string>& args) {
  erase_options o;
  flags f("erase",
          "Permanently erases matching lines. They disappear from query results immediately and "
          "are then removed from all disks and the bucket. The command first shows how many lines "
          "match and asks for confirmation, because erasing cannot be undone. `oklog erase list` "
          "shows a receipt for each erasure. `oklog erase end` stops an erasure from matching new "
          "lines and deletes its query once all disks have been searched. All of these require the "
          "admin permission. Exit codes: 0 done, 1 refused, 2 error or too few stores have saved "
          "the erasure, 3 the search was partial.",
          "[flags] | list [ID] | end ID");
  declare_erase(f, o);
  if (auto code = f.parse(args)) return *code;
  const bool has_verb = o.lists() || o.ends();
  if (!has_verb) {
    if (auto code = check_unset_variables(f, args)) return *code;
  }
  if (!o.words.empty() && o.words.front() == "remove") {
    return say("erase",
               "an erasure cannot be removed or undone. To stop it from erasing lines that arrive "
               "late, run `oklog erase end ID`",
               exit_usage);
  }
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  if (auto code = has_verb ? check_erase_verb(f, o) : make_erase_question(f, o, world.env())) {
    return *code;
  }
  command_caller self(world.env(), o.search.who);
  const auto base = choose_store(f, self, o.search.store);
  if (!base) return exit_error;
  auto* work = erase_lines;
  if (has_verb) work = o.lists() ? list_erasures : end_erasure;
  return world.run(work(self.env(), *base, o), [](int signal) { end_by(signal); });
}

}  // namespace oklog::cmd
