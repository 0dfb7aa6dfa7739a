// oklog query: greps what a store has, or files, and says by its exit code what came of it.
#include "cmd/oklog/query/query.h"

#include <cstdlib>

#include "cmd/oklog/case/search.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/pattern_flags.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/query/counts.h"
#include "cmd/oklog/query/files.h"
#include "cmd/oklog/query/follow.h"
#include "cmd/oklog/query/found_nothing.h"
#include "cmd/oklog/query/habits.h"
#include "cmd/oklog/query/last.h"
#include "cmd/oklog/query/list_report.h"
#include "cmd/oklog/query/previous.h"
#include "cmd/oklog/query/query_formats.h"
#include "cmd/oklog/typed_time.h"
#include "cmd/oklog/unused_flags.h"
#include "cmd/oklog/verbs.h"
#include "oklog/env/real.h"
#include "oklog/env/task_group.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

env::awaitable<int> answer(env::environment e, query_options o, std::string base) {
  query_session session(e, std::move(o), std::move(base));
  int code = exit_error;
  if (!session.options.in_case.empty()) {
    const bool entered = co_await enter_case(session);
    if (!entered) co_return code;
  }
  if (!session.options.possible_pod.empty()) co_await hint_at_pod(session);
  if (session.options.previous) {
    const auto narrowed = co_await ask_previous(session);
    if (!narrowed) {
      const bool none = narrowed.error().code == errc::not_found;
      co_return say("logs", narrowed.error().what, none ? exit_failed : exit_error);
    }
  }
  if (session.options.follow) {
    code = co_await follow(session);
    co_return code;
  }
  if (session.options.table.sightings) co_return co_await ask_for_sightings(session);
  if (session.options.table.counts()) {
    code = co_await print_counts(session);
    co_return code;
  }
  answer_printer to(session.options);
  const bool shown = !session.options.stats && !session.options.nocopy;
  env::task_group beside(e.loop);
  if (stderr_is_terminal()) beside.spawn(show_search_time(e, [&to] { return to.begun(); }));
  if (shown && asks_twice(session.options)) {
    code = co_await print_last(session, to);
  } else {
    code = co_await print_all(session, to);
  }
  beside.stop();
  co_await beside.join();
  end_progress();
  if (session.of_go) co_return code;
  if (code == exit_failed && shown && !session.has_matches) {
    co_await say_why_nothing(running_verb(), session);
  } else if (code == exit_error && stderr_is_terminal() && session.options.store == default_store) {
    const auto there = co_await reach_localhost(e, 7650);
    if (!there) {
      (void)complain(no_node_here);
    }
  }
  co_return code;
}

env::awaitable<int> send_list_and_ask(env::environment e, query_options o, std::string base,
                                      const store_question& ask_store) {
  const http::client client(e);
  const result<> sent =
      co_await hand_over_list(client, base, o.pattern.list, api::list_use::search);
  if (!sent) co_return complain("-store " + o.store + ": " + sent.error().what);
  co_return co_await ask_store(e, std::move(o), std::move(base));
}

// Where "14:00" may have meant another day's, or an hour is there twice, a person is told.
void read_times(const char* verb, query_options& o, wall_time now) {
  const read_time from = typed_time(o.from, false, now);
  const read_time to = o.from_given ? typed_end(o.to, from.text, now) : typed_time(o.to, true, now);
  // It is a month in Grafana and Elasticsearch, but released versions read a minute.
  if (o.from.ends_with('M') && from.text.ends_with('m')) {
    say(verb, "-from " + o.from + " is interpreted as minutes. For one month, write 30d",
        exit_done);
  }
  o.from = from.text;
  o.to = to.text;
  if ((!from.guessed && !to.guessed) || !stderr_is_terminal()) return;
  const auto begin = parse_from(o.from, now);
  const auto end = parse_to(o.to, now);
  if (begin && end) {
    say(verb, "searching from " + format_local(begin->ms()) + " to " + format_local(end->ms()),
        exit_done);
  }
}

// This is only a hint, because the store's clock determines whether the range is rejected.
void hint_at_default_start(const flags& f, const query_options& o, wall_time now) {
  if (o.from_given || f.given("from") || !o.in_case.empty()) return;
  const auto begin = parse_from(o.from, now);
  const auto end = parse_to(o.to, now);
  if (!begin || !end || *begin <= *end) return;
  (void)say(f.verb().c_str(),
            "the time range starts " + o.from +
                " ago by default, which is later than its end. Add an earlier start with -from",
            exit_done);
}

}  // namespace

env::awaitable<void> show_search_time(env::environment e, std::function<bool()> answered) {
  const boot_time begun = e.clock.boot();
  while (!answered()) {
    co_await e.loop.sleep(std::chrono::seconds(1));
    const bool ended = co_await env::is_cancelled();
    if (ended || answered()) co_return;
    const auto took = std::chrono::round<std::chrono::seconds>(e.clock.boot() - begun);
    show_progress("searching, " + format_duration(took) + " (press Ctrl-C to stop)");
  }
}

std::optional<int> read_range(const flags& f, query_options& o, wall_time now) {
  read_times(f.verb().c_str(), o, now);
  for (const auto& [flag, text] : {std::pair("from", &o.from), std::pair("to", &o.to)}) {
    const std::string two = two_days(*text);
    if (!two.empty())
      return f.wrong(
          flag, "\"" + *text +
                    "\" is ambiguous because the day and month could be swapped. Write " + two);
    if (!parse_from(*text, now)) {
      return f.wrong(flag, "cannot parse \"" + *text +
                               "\" as a duration or a time. Use a form such as 5m, 7d, " +
                               "14:03, yesterday, \"2026-12-19 10:00\" or 2026-12-19T09:00:05Z");
    }
  }
  return std::nullopt;
}

int search_store(const flags& f, query_options o) {
  return search_store(f, std::move(o), answer);
}

int search_store(const flags& f, query_options o, const store_question& ask_store) {
  o.typed = &f;
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  if (auto code = read_list(f, o.pattern, world.env().fs)) return *code;
  if (auto code = check_formats_for_node(f, o)) return *code;
  if (auto code = read_range(f, o, world.env().clock.now())) return *code;
  hint_at_default_start(f, o, world.env().clock.now());
  command_caller self(world.env(), o.who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  // To end what goes on for ever is no failure.
  const bool follow = o.follow;
  return run_while_read(world, send_list_and_ask(self.env(), std::move(o), *base, ask_store),
                        [follow](int signal) { follow ? std::_Exit(exit_done) : end_by(signal); });
}

int run_search(flags& f, query_options& o, const std::vector<std::string>& args) {
  declare(f, o);
  if (auto code = f.parse(args)) return *code;
  return run_parsed_search(f, o);
}

int run_parsed_search(const flags& f, query_options& o) {
  complete(f, o);
  hint_at_other_meanings(f, o);
  // Less certain warnings wait for an empty result, which never comes with -f.
  const auto least = o.follow && o.words.empty() ? warning_level::probable : warning_level::certain;
  if (auto code = check(f, o, least)) return *code;
  // Beside files one of them may be a file that is missing.
  if (o.words.size() > 1 && (stderr_is_terminal() || !o.files.empty())) {
    (void)say(f.verb().c_str(), about_all_words(f.verb(), o.words), exit_done);
  }
  if (!o.word_hinted && !o.pattern.regex) o.word_hinted = hint_at_where(f.verb(), o.words);
  return o.files.empty() ? search_store(f, o) : search_files(f, o);
}

int search_files(const flags& f, query_options o) {
  o.typed = &f;
  warn_of_unused_flags(f, "files");
  env::real_world world(make_stderr_logger(log_level::warn), file_threads);
  if (auto code = read_list(f, o.pattern, world.env().fs)) return *code;
  if (auto code = read_formats_for_files(f, o, world.env().fs)) return *code;
  read_times(running_verb(), o, world.env().clock.now());
  const int code = run_query_files(world, f, o);
  const bool is_explained = o.table.sightings || o.table.lists_fields || !o.table.sort.empty();
  if (code == exit_failed && !is_explained) {
    return world.run(say_why_files_have_nothing(world.env(), o), end_by);
  }
  return code;
}

int run_query(const std::vector<std::string>& args) {
  query_options o;
  flags f("query",
          "Searches stored lines or local files. The exit code is 0 if lines match, 1 if none do, "
          "2 on error, and 3 if the result is partial.",
          "[flags] [WORD] [FILE...]");
  f.add("sort", o.table.sort,
        "print the lines with the highest values of this field, such as took, or the lowest with "
        "took:asc. It prints 20 lines, or up to 10000 with -m");
  return run_search(f, o, args);
}

}  // namespace oklog::cmd
