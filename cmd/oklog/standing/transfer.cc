// `oklog output run` sends all lines that match a query to another system, in the foreground.

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/standing/standing_flags.h"
#include "cmd/oklog/typed_time.h"
#include "cmd/oklog/verbs.h"
#include "features/standing/node/transfer.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/hash.h"
#include "oklog/base/result.h"
#include "oklog/base/text.h"
#include "oklog/document/document.h"
#include "oklog/env/container.h"
#include "oklog/env/fs.h"
#include "oklog/env/real.h"
#include "oklog/env/task_group.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr const char* no_state = "none";
constexpr const char* begin_name = "BEGIN";  // This file holds the start time in Unix milliseconds.
// Progress without this file was saved under the first version of the label rules (rule K76).
constexpr const char* label_rules_name = "LABEL_RULES";
// With -to, the user is waiting, so the command fails once the node has been down for this long.
constexpr duration node_patience = std::chrono::minutes(1);

struct transfer_options {
  std::string store = "localhost:7650";
  credentials who;
  std::string from = "1h";
  std::string to;
  std::string name;
  std::string state;
  bool again = false;
  standing_flags asked;
  std::vector<std::string> words;
};

// Returns the default directory for saving progress, or "" if there is no home directory.
// The directory has the command's older name, so that progress is shared with older versions.
std::string usual_transfer_state() {
  const auto directory = [](const char* variable) {
    const char* value = std::getenv(variable);
    return std::string(value == nullptr ? "" : value);
  };
  const std::string state = directory("XDG_STATE_HOME");
  if (!state.empty()) return state + "/oklog/transfer";
  const std::string home = directory("HOME");
  return home.empty() ? "" : home + "/.local/state/oklog/transfer";
}

// Saves and returns the earliest start time of any run of this output. Otherwise a relative time
// such as "an hour ago" would advance with each restart and leave a gap.
result<std::uint64_t> settle_begin(env::filesystem& fs, const std::string& directory,
                                   std::uint64_t from_ms) {
  // Older versions wrote only the number, and ignore the hash that follows it.
  const auto checked = [](std::uint64_t ms) {
    return std::to_string(ms) + " " + to_hex(xxh3_128(std::to_string(ms))) + "\n";
  };
  const std::string path = directory + "/" + begin_name;
  const auto noted = env::read_file(fs, path, 64);
  if (noted) {
    std::string_view text = *noted;
    const auto before = take_number<std::uint64_t>(text);
    if (!before || (text != "\n" && *noted != checked(*before))) {
      return fail(errc::corruption, path +
                                        " is damaged. Delete it, and run this command again with "
                                        "-from set to the time at which the output first began");
    }
    if (*before <= from_ms && text != "\n") return *before;
    from_ms = std::min(from_ms, *before);
  } else if (noted.error().code != errc::not_found) {
    return noted.error();
  }
  TRY(fs.make_dirs(directory));
  TRY(env::write_file(fs, directory, begin_name, checked(from_ms)));
  return from_ms;
}

// The state directory also holds the only copy of rejected lines, and may hold the user's files.
bool is_progress_file(std::string_view name) {
  constexpr std::string_view journal = "notes.";
  if (name.ends_with(".tmp")) name.remove_suffix(4);
  return name == begin_name || name == label_rules_name ||
         (name.starts_with(journal) && parse_number<std::uint64_t>(name.substr(journal.size())));
}

// Deletes the saved progress. Fails with errc::busy if the output is running.
result<> forget_transfer(env::filesystem& fs, const std::string& directory) {
  const auto there = fs.list(directory);
  if (!there && there.error().code == errc::not_found) return {};
  if (!there) return there.error();
  TRY_LET(const auto held, fs.lock(directory + "/LOCK"));
  for (const env::dir_entry& e : *there) {
    if (e.kind == env::file_kind::regular && is_progress_file(e.name)) {
      TRY(fs.remove(directory + "/" + e.name));
    }
  }
  return fs.sync_dir(directory);
}

// Returns true if an earlier release saved the progress. Otherwise, it marks the directory.
result<bool> settle_label_rules(env::filesystem& fs, const std::string& directory) {
  TRY(fs.make_dirs(directory));
  TRY_LET(const auto files, fs.list(directory));
  if (std::ranges::count(files, label_rules_name, &env::dir_entry::name) > 0) return false;
  const auto is_progress = [](const env::dir_entry& e) {
    return is_progress_file(e.name) && !e.name.ends_with(".tmp");
  };
  if (std::ranges::any_of(files, is_progress)) return true;
  TRY(env::write_file(fs, directory, label_rules_name, std::to_string(current_label_rules) + "\n"));
  return false;
}

int complain_of_transfer(const std::string& why, int code = exit_error) {
  return say("output run", why, code);
}

std::string progress_of(const node::transfer_state& s, double megabytes_a_second) {
  std::string text = count_text(s.given) + " lines";
  if (s.live) {
    text += ", " + count_text(static_cast<std::uint64_t>(s.given_a_second)) + "/s, ";
    const auto behind = std::chrono::floor<std::chrono::seconds>(s.behind).count();
    text += behind < 2 ? "up to date" : age_text(behind) + " behind";
  } else {
    char speed[32];
    std::snprintf(speed, sizeof speed, ", %.0f MB/s, at ", megabytes_a_second);
    text += speed + format_local(s.reached_ms);
  }
  if (s.refused > 0) text += ", " + count_text(s.refused) + " refused";
  if (s.output_trouble) text += "; waiting: " + printable(s.output_trouble->what);
  if (s.node_trouble) text += "; waiting: " + printable(s.node_trouble->what);
  return text;
}

// Reports when a running output starts to lack lines, and when it no longer does.
void say_gaps(const node::transfer_state& s, bool& has_gaps) {
  if (has_gaps == !s.missing.empty()) return;
  has_gaps = !has_gaps;
  (void)complain_of_transfer(
      has_gaps
          ? listed("some lines may be missing, and will be sent when they can be read", s.missing)
          : "all lines can be read again");
}

// Shows the output's progress, and stops the output if it is stuck.
env::awaitable<void> watch(env::environment e, node::transfer& t, bool ends, std::string& failure) {
  std::optional<boot_time> away_since;
  std::uint64_t bytes_before = 0;
  bool has_gaps = false;
  while (true) {
    co_await e.loop.sleep(std::chrono::milliseconds(500));
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
    const node::transfer_state s = t.state();
    const auto more =
        static_cast<double>(s.given_bytes - std::exchange(bytes_before, s.given_bytes));
    if (!ends || s.live) say_gaps(s, has_gaps);
    show_progress(progress_of(s, more / 0.5e6));
    const bool wrong = s.output_trouble && s.output_trouble->code == errc::invalid;
    if (wrong && s.given == 0) {
      failure = "stopped retrying because the destination has not accepted any lines: " +
                s.output_trouble->what;
    }
    if (!s.node_trouble) away_since.reset();
    if (s.node_trouble && !away_since) {
      away_since = e.clock.boot();
      if (system_error_of(*s.node_trouble) == ECONNREFUSED) {
        (void)complain_of_transfer(with_advice_if_refused(*s.node_trouble).what, exit_done);
      }
    }
    const bool away = away_since && e.clock.boot() - *away_since >= node_patience;
    if (ends && away) failure = with_advice_if_refused(*s.node_trouble).what;
    if (failure.empty()) continue;
    t.stop();
    co_return;
  }
}

void say_summary(const node::transfer_state& s, duration took) {
  const double seconds = std::max(0.001, in_seconds(took));
  const auto speed = static_cast<std::uint64_t>(static_cast<double>(s.given_bytes) / seconds);
  std::string text = "transferred " + std::to_string(s.given - s.refused) + " lines, " +
                     bytes_text(s.given_bytes) + ", in " +
                     format_duration(std::chrono::round<std::chrono::milliseconds>(took)) + " (" +
                     bytes_text(speed) + "/s)";
  if (s.refused > 0) {
    text += "; the destination rejected " + std::to_string(s.refused);
    if (!s.refused_path.empty()) text += ", which were saved in " + printable(s.refused_path);
  }
  (void)complain_of_transfer(text, exit_done);
}

env::awaitable<int> transfer_all(env::environment e, node::transfer& t, bool ends,
                                 const bool& interrupted) {
  const boot_time begun = e.clock.boot();
  std::string failure;
  env::task_group beside(e.loop);
  beside.spawn(watch(e, t, ends, failure));
  const auto done = co_await t.run();
  beside.stop();
  co_await beside.join();
  end_progress();
  const node::transfer_state s = t.state();
  if (!done && failure.empty()) failure = done.error().what;
  if (!failure.empty()) co_return complain_of_transfer(failure);
  say_summary(s, e.clock.boot() - begun);
  const bool rejected = s.refused > 0;
  const int without_rejections = s.expired ? exit_partial : exit_done;
  if (!s.missing.empty()) {
    (void)complain_of_transfer(
        listed("the result is partial, so lines may be missing. The next run will query them again",
               s.missing));
  }
  if (rejected) co_return exit_failed;
  co_return interrupted || s.missing.empty() ? without_rejections : exit_partial;
}

// Returns the state directory, which is named after -name or else the query and the destination.
result<std::string> directory_of(const transfer_options& o, const node::transfer_config& c) {
  if (o.state == no_state) return std::string();
  std::string root = o.state.empty() ? usual_transfer_state() : o.state;
  if (root.empty()) {
    return fail(errc::invalid,
                "cannot save progress because there is no home directory. Choose a directory with "
                "-state DIR, or use `-state none`");
  }
  if (!o.name.empty()) return root + "/" + o.name;
  TRY_LET(const std::string question, name_of_question(o.asked));
  const hash128 h = xxh3_128(question + "\n" + c.to);
  return root + "/" + to_hex(h).substr(0, 16);
}

std::optional<int> read_range(const flags& f, const transfer_options& o, wall_time now,
                              node::transfer_config& c) {
  const read_time from = typed_time(o.from, false, now);
  const auto begin = parse_from(from.text, now);
  if (!begin) return f.wrong("from", begin.error().what);
  c.from_ms = begin->ms();
  if (o.to.empty()) return std::nullopt;
  const auto end = parse_to(typed_end(o.to, from.text, now).text, now);
  if (!end) return f.wrong("to", end.error().what);
  c.to_ms = end->ms();
  if (*c.to_ms < c.from_ms) return f.wrong("to", "must not be earlier than -from");
  return std::nullopt;
}

// "[WORD] URL".
std::optional<int> read_words(const flags& f, transfer_options& o, node::transfer_config& c) {
  const bool pattern = o.words.size() == 2 && !f.typed("q");
  if (o.words.empty() || (o.words.size() > 1 && !pattern)) {
    return complain_of_transfer(
        "specify one destination, such as es://search:9200/logs-%Y.%m.%d, kafka://broker/topic, "
        "https://hook or file:/backup/%Y-%m-%d.log.zst",
        exit_usage);
  }
  if (pattern) o.asked.pattern.patterns = {o.words.front()};
  c.to = o.words.back();
  return std::nullopt;
}

int run_in_foreground(const flags& f, transfer_options& o, node::transfer_config c) {
  env::share_one_heap();
  env::real_world world(make_stderr_logger(log_level::warn), 2);
  env::respond_to_health_checks(world.env());
  if (auto code = read_range(f, o, world.env().clock.now(), c)) return *code;
  if (auto code = read_list(f, o.asked.pattern, world.env().fs)) return *code;
  c.question = question_of(o.asked);
  command_caller self(world.env(), o.who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  c.node = *base;
  auto directory = directory_of(o, c);
  if (!directory) return f.wrong("state", directory.error().what);
  c.directory = std::move(*directory);
  if (!c.directory.empty()) {
    const auto forgotten = o.again ? forget_transfer(world.env().fs, c.directory) : result<>{};
    if (!forgotten) return complain_of_transfer(forgotten.error().what);
    const auto is_earlier = settle_label_rules(world.env().fs, c.directory);
    if (!is_earlier) return complain_of_transfer(is_earlier.error().what);
    if (*is_earlier && should_save_label_rules(c.question)) {
      parameters asked = to_parameters(c.question);
      asked.push_back(label_rules_mark(first_label_rules));
      auto earlier = parse_query_like(c.question, asked, c.question.list);
      if (!earlier) return complain_of_transfer(earlier.error().what);
      c.question = std::move(*earlier);
    }
    if (*is_earlier && depends_on_label_rules(c.question)) {
      (void)complain_of_transfer(
          "warning: \"service\" means only a field or label with that name, because this output "
          "was started with oklog 0.7.0 or earlier. To include the services that oklog derives, "
          "use service_name instead");
    }
  }
  const bool ends = c.to_ms.has_value();
  if (!c.directory.empty() && !ends) {
    const auto begin = settle_begin(world.env().fs, c.directory, c.from_ms);
    if (!begin) return complain_of_transfer(begin.error().what);
    c.from_ms = *begin;
  }
  node::transfer t(self.env(), std::move(c));
  const auto open = t.open();
  if (!open) return complain_of_transfer(open.error().what, exit_usage);
  bool interrupted = false;
  return world.run(transfer_all(self.env(), t, ends, interrupted), [&](int) {
    if (std::exchange(interrupted, true)) std::_Exit(exit_failed);
    t.stop();
  });
}

void declare_transfer(flags& f, transfer_options& o) {
  f.add("store", o.store, "address of the node to query");
  declare(f, o.who);
  f.add("from", o.from,
        "send lines starting from this time: 5m (ago), 14:03, yesterday, \"2026-12-19 14:03\", an "
        "RFC 3339 timestamp, or now");
  f.add("to", o.to, "stop at this time, in the same formats as -from (default: keep running)");
  declare(f, o.asked);
  f.add("name", o.name,
        "name under which progress is saved; a run with the same name resumes where the last one "
        "stopped, even if the query has changed");
  f.add("state", o.state,
        "directory in which to save progress, or `none` to save nothing\n"
        "(default: oklog/transfer in $XDG_STATE_HOME or ~/.local/state)");
  f.add("again", o.again, "ignore saved progress and start over");
  f.add_positional(o.words);
}

}  // namespace

std::size_t first_word_of_transfer(const std::vector<std::string>& args) {
  transfer_options o;
  flags f("output run", "");
  declare_transfer(f, o);
  return f.first_word(args);
}

int run_transfer(const std::vector<std::string>& args) {
  transfer_options o;
  flags f("output run",
          "Runs an output in the foreground. It delivers every matching line to another system at "
          "least once, starting with stored lines and then following new ones. After a restart, it "
          "resumes where it stopped. With -to, it exits when it reaches that time. Exit codes: 0 "
          "all lines were accepted, 1 the destination rejected a line, 2 error, 3 the result is "
          "partial.",
          "[flags] [WORD] URL");
  declare_transfer(f, o);
  if (auto code = f.parse(args)) return *code;
  node::transfer_config c;
  if (auto code = read_words(f, o, c)) return *code;
  if (auto code = check(f, o.asked)) return *code;
  if (auto code = check_extract(f, o.asked.pattern)) return *code;
  if (!o.name.empty() && !document::valid_name(o.name)) {
    return f.wrong("name", "use up to 64 letters, digits, \"_\", \".\" and \"-\"");
  }
  c.settings = settings_of(o.asked);
  return run_in_foreground(f, o, std::move(c));
}

}  // namespace oklog::cmd
