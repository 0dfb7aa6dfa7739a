// Implements `oklog tail` and `oklog logs`, which mimic tail, kubectl logs and journalctl.
#include <algorithm>

#include "cmd/oklog/query/habits.h"
#include "cmd/oklog/query/log_choice.h"
#include "cmd/oklog/query/query.h"
#include "cmd/oklog/verbs.h"
#include "oklog/base/text.h"
#include "oklog/env/real.h"
#include "oklog/input/journal_words.h"

namespace oklog::cmd {
namespace {

constexpr const char* tail_lines = "10";

// "tail -5" and "tail -n -5" are "tail -n 5", and "tail -5f" is "tail -n 5 -f".
std::vector<std::string> with_number(const std::vector<std::string>& args) {
  std::vector<std::string> out;
  for (const std::string& arg : args) {
    const std::string text = arg.starts_with('-') ? arg.substr(1) : "";
    const bool follows = text.ends_with('f') && all_digits(text.substr(0, text.size() - 1));
    if (all_digits(text) && !out.empty() && out.back() == "-n") {
      out.push_back(text);
    } else if (all_digits(text) || follows) {
      out.push_back("-n=" + text.substr(0, text.size() - (follows ? 1 : 0)));
      if (follows) out.emplace_back("-f");
    } else {
      out.push_back(arg);
    }
  }
  return out;
}

// These are the flags that request all lines in kubectl, docker, journalctl and tail.
constexpr std::pair<std::string_view, std::string_view> all_lines[] = {
    {"--tail", "-1"},  {"--tail", "all"}, {"--lines", "all"},
    {"--lines", "+1"}, {"-n", "all"},     {"-n", "+1"}};

// Removes a flag listed in `all_lines` from `args`. Returns true if one was found.
bool take_all_lines(std::vector<std::string>& args) {
  for (std::size_t i = 0; i < args.size(); ++i) {
    for (const auto& [name, value] : all_lines) {
      const bool apart = args[i] == name && i + 1 < args.size() && args[i + 1] == value;
      if (!apart && args[i] != std::string(name) + "=" + std::string(value)) continue;
      const auto at = args.begin() + static_cast<std::ptrdiff_t>(i);
      args.erase(at, at + (apart ? 2 : 1));
      return true;
    }
  }
  return false;
}

constexpr std::pair<const char*, const char*> familiar_flags[] = {
    {"F", "f"},        {"follow", "f"},
    {"lines", "n"},    {"tail", "n"},
    {"since", "from"}, {"since-time", "from"},
    {"until", "to"},   {"timestamps", "time"},
    {"t", "time"},     {"grep", "q"},
    {"g", "q"},        {"u", "topic"},
    {"S", "from"},     {"U", "to"}};

void add_flag_aliases(flags& f) {
  for (const auto& [theirs, ours] : familiar_flags) f.also(theirs, ours);
}

void declare(flags& f, log_choice& c) {
  f.add("container", c.containers, "show only lines from this container (repeatable)");
  f.add("namespace", c.namespaces, "show only lines from this Kubernetes namespace (repeatable)");
  f.add("selector", c.selectors,
        "show only lines with these labels, such as app=web,tier!=test (repeatable)");
  f.add("unit", c.units,
        "show only lines from this systemd unit and its log files, such as nginx or 'backup-*' "
        "(repeatable)");
  f.add("priority", c.priority,
        "show only lines of this severity or higher, such as err, warning or 4");
  f.add("dmesg", c.dmesg, "show only kernel messages");
}

// Returns true if the flag appears in `args` under this name, as opposed to one of its aliases.
bool is_spelled(const std::vector<std::string>& args, std::string_view name) {
  return std::any_of(args.begin(), std::ranges::find(args, "--"), [name](std::string_view arg) {
    return arg.starts_with('-') && trim_left(arg.substr(0, arg.find('=')), "-") == name;
  });
}

void hint_at_journal_grep(query_options& o) {
  const auto uses = [&o](const char* characters) {
    return std::ranges::any_of(o.pattern.patterns, [characters](const std::string& pattern) {
      return pattern.find_first_of(characters) != pattern.npos;
    });
  };
  if (!o.pattern.regex && uses("|*+?^$[(\\")) {
    (void)say("logs", "-g searches for literal text. For a regular expression, add -regex",
              exit_done);
    o.word_hinted = true;
  }
  // journalctl ignores case unless the pattern contains a capital letter.
  if (!o.pattern.ignore_case && uses("abcdefghijklmnopqrstuvwxyz") &&
      !uses("ABCDEFGHIJKLMNOPQRSTUVWXYZ")) {
    (void)say("logs", "-g is case-sensitive. To ignore case as journalctl does, add -i", exit_done);
  }
}

// Prints a hint for each flag that selects different lines than it does in kubectl or journalctl.
void hint_at_differences(const std::vector<std::string>& args, const log_choice& choice,
                         query_options& o) {
  if (is_spelled(args, "g") || is_spelled(args, "grep")) hint_at_journal_grep(o);
  if (is_spelled(args, "tail") && o.last.value_or(0) > 0 && !choice.selectors.empty()) {
    (void)say("logs",
              "--tail counts the lines of all selected pods together. To see the last lines of one "
              "pod, add -where pod=NAME",
              exit_done);
  }
  if (std::ranges::any_of(choice.units, [](const auto& u) { return u.ends_with(".slice"); })) {
    (void)say("logs",
              "--unit shows only systemd's messages about a slice. To see the lines of the units "
              "in the slice, repeat --unit for each unit, or use a pattern such as 'session-*'",
              exit_done);
  }
  const bool whole_day = o.to == "today" || o.to == "yesterday" ||
                         (o.to.size() == 10 && o.to[4] == '-' && o.to[7] == '-');
  if (whole_day && (is_spelled(args, "until") || is_spelled(args, "U"))) {
    (void)say("logs",
              "--until " + o.to + " includes that whole day. To stop at its start as journalctl " +
                  "does, use --until '" + o.to + " 00:00:00'",
              exit_done);
  }
}

}  // namespace

int run_tail(const std::vector<std::string>& args) {
  query_options o;
  o.file_alone = true;
  flags f("tail",
          "Shows the last 10 stored lines, or the last 10 that contain WORD. Add -f to follow new "
          "lines.",
          "[flags] [WORD] [FILE...]");
  add_flag_aliases(f);
  f.also("unit", "topic");
  std::vector<std::string> all = args;
  const bool every = take_all_lines(all);
  all = with_number(all);
  all.insert(all.begin(), {every ? "-from" : "-n", every ? since_ever : tail_lines});
  f.begin_with_presets(2);
  return run_search(f, o, all);
}

int run_logs(const std::vector<std::string>& typed) {
  query_options o;
  log_choice choice;
  bool this_boot = false;
  flags f("logs",
          "Shows the last hour's lines, or only those that contain WORD. It works like `oklog "
          "query`, but also accepts common flags of kubectl logs, stern and journalctl, such as "
          "--since and --tail.",
          "[flags] [WORD]");
  add_flag_aliases(f);
  f.also("prefix", "H");
  declare(f, choice);
  f.add("boot", this_boot, "show only journal entries from this machine's current boot");
  f.add("previous", o.previous,
        "show only the lines that Kubernetes containers wrote before their last restart within the "
        "time range. This cannot see Docker's restarts");
  f.add("pod-prefix", o.pod_prefix,
        "print the pod's container or the Docker container before each line. --prefix does the "
        "same on a terminal, but prints the host and source in a pipe");
  declare(f, o);
  std::vector<std::string> args = typed;
  const bool every = take_all_lines(args);
  if (auto code = translate_habits(f, args, o)) return *code;
  args = with_number(args);
  if (every) args.insert(args.begin(), {"-from", since_ever});
  f.begin_with_presets(every ? 2 : 0);
  if (auto code = f.parse(args)) return *code;
  hint_at_differences(args, choice, o);
  if (o.pod_prefix) o.pattern.names = true;
  if (this_boot) {
    env::real_world world(make_stderr_logger(log_level::warn), 1);
    choice.boot = input::id_of_this_boot(world.env().fs);
    if (choice.boot.empty()) return f.wrong("boot", "cannot read this machine's boot ID");
    if (!f.given("from")) o.from = since_ever;
  }
  auto conditions = choice.conditions(o.pattern.search);
  if (!conditions) return say("logs", conditions.error().what, exit_usage);
  o.pattern.where.insert(o.pattern.where.end(), conditions->begin(), conditions->end());
  const int code = run_parsed_search(f, o);
  if (code != exit_failed || choice.units.empty() || !choice.dmesg) return code;
  return say("logs",
             "a line must match both -k and --unit, but kernel messages have no unit. To see "
             "both, use -search, as in -search 'source=kernel OR unit=nginx.service'",
             code);
}

}  // namespace oklog::cmd
