// Implements `oklog agents`, which shows and changes the agents' inputs through any node.
#include <unistd.h>

#include <algorithm>
#include <variant>

#include "cmd/oklog/agents/command.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/forward/adopt.h"
#include "cmd/oklog/spelling.h"
#include "cmd/oklog/verbs.h"
#include "oklog/base/ascii.h"
#include "oklog/document/document.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t inputs_file_max = std::uint64_t{4} * 1024 * 1024;

struct agents_word {
  std::string_view name;
  std::string_view usage;  // The arguments, as shown in usage messages.
  std::size_t least;       // The minimum number of arguments.
  std::size_t most;
};
constexpr std::size_t any_number = 1000;
constexpr agents_word agents_words[] = {
    {"list", "", 0, 0},
    {"inputs", "", 0, 0},
    {"show", " HOST|INPUT", 1, 1},
    {"apply", " FILE", 1, 1},
    {"stop", " INPUT", 1, 1},
    {"start", " INPUT", 1, 1},
    {"reset", " INPUT", 1, 1},
    {"delete", " INPUT", 1, 1},
    {"remove", " HOST|INPUT", 1, 1},
    {"undo", " INPUT", 1, 1},
    {"history", " INPUT", 1, 1},
    {"tag", " HOST... -add TAG -remove TAG", 0, any_number},
    {"forget", " HOST...", 0, any_number},
    {"adopt", " [-spool DIR]", 0, 0},  // This subcommand has its own flags.
};

// Maps other tools' subcommands to ours, for "did you mean" suggestions.
constexpr std::pair<std::string_view, std::string_view> their_words[] = {
    {"ls", "list"},       {"ps", "list"},        {"status", "list"},  {"get", "show"},
    {"describe", "show"}, {"add", "apply"},      {"create", "apply"}, {"set", "apply"},
    {"update", "apply"},  {"pause", "stop"},     {"resume", "start"}, {"rm", "remove"},
    {"rollback", "undo"}, {"revert", "undo"},    {"log", "history"},  {"label", "tag"},
    {"tags", "tag"},      {"configs", "inputs"}, {"input", "inputs"}};

int say_unknown(const std::string& typed) {
  std::vector<std::string> names;
  std::string all;
  for (const agents_word& w : agents_words) {
    names.emplace_back(w.name);
    all += (all.empty() ? "" : ", ") + std::string(w.name);
  }
  const auto* other = std::find_if(std::begin(their_words), std::end(their_words),
                                   [&typed](const auto& w) { return w.first == typed; });
  const auto meant = names_misspelt(typed, names);
  std::string why = "unknown subcommand \"" + excerpt(typed) + "\": ";
  if (other != std::end(their_words)) {
    why += "did you mean \"oklog agents " + std::string(other->second) + "\"?";
  } else if (!meant.empty()) {
    why += "did you mean \"oklog agents " + meant.front() + "\"?";
  } else {
    why += "use one of " + all + ". To see one agent, run `oklog agents show HOST`";
  }
  return say_agents(why, exit_usage);
}

std::optional<int> check_agents_words(const flags& f, agents_options& o) {
  if (o.words.empty()) o.words.emplace_back("list");
  const auto* word = std::find_if(std::begin(agents_words), std::end(agents_words),
                                  [&o](const agents_word& w) { return w.name == o.words[0]; });
  if (word == std::end(agents_words)) return say_unknown(o.words[0]);
  const std::size_t given = o.words.size() - 1;
  const std::string usage = "oklog agents " + o.words[0] + std::string(word->usage);
  if (given > word->most) {
    return say_agents(
        "unexpected argument \"" + excerpt(o.words[word->most + 1]) + "\"; usage: " + usage,
        exit_usage);
  }
  if (given < word->least) return say_agents("usage: " + usage, exit_usage);
  if (word->most == any_number) {
    o.on.hosts.insert(o.on.hosts.end(), o.words.begin() + 1, o.words.end());
    if (o.on.empty()) return say_agents("usage: " + usage, exit_usage);
    const bool changes = !o.add.empty() || !o.remove.empty();
    if (o.words[0] == "tag" && !changes) return say_agents("usage: " + usage, exit_usage);
  }
  for (std::vector<std::string>* tags : {&o.on.tags, &o.add, &o.remove}) {
    for (std::string& tag : *tags) tag = fold_ascii(tag);
  }
  for (const auto& [name, tags] : {std::pair("add", &o.add), std::pair("remove", &o.remove)}) {
    for (const std::string& tag : *tags) {
      if (!fleet::valid_tag(tag))
        return f.wrong(name, excerpt(tag) + " is not a valid tag, such as web");
    }
  }
  if (const auto on = fleet::check_selection(o.on); !on) return f.wrong("tag", on.error().what);
  if (o.percent && *o.percent > 100) return f.wrong("percent", "must be from 0 to 100");
  const bool named = word->usage == " INPUT";
  if (!named || document::valid_name(o.words[1])) return std::nullopt;
  return say_agents("invalid name: use at most 64 letters, digits, \"_\", \".\" and \"-\"",
                    exit_usage);
}

// For compatibility, OKLOG_JSON affects only `list` and `inputs`. Other subcommands need -json.
void settle_agents_json(const flags& f, agents_options& o) {
  const std::string& what = o.words[0];
  if (what == "list" || what == "inputs") return;
  o.json = o.json && f.typed("json");
  if (!o.json || what == "show" || what == "history") return;
  (void)say_agents("-json has no effect on `oklog agents " + what + "`", exit_done);
}

// Reads standard input if `path` is "-".
result<std::string> read_inputs_file(env::filesystem& fs, const std::string& path) {
  if (path != "-") return env::read_given_file(fs, path, inputs_file_max);
  std::string text;
  char piece[65536];
  for (;;) {
    const ssize_t n = ::read(STDIN_FILENO, piece, sizeof piece);
    if (n == 0) return text;
    if (n < 0) return fail(errc::io, "the file cannot be read");
    text.append(piece, static_cast<std::size_t>(n));
    if (text.size() > inputs_file_max)
      return fail(errc::invalid, "the file is larger than the limit of 4 MiB");
  }
}

std::variant<std::vector<typed_input>, int> inputs_in(const std::string& path,
                                                      env::filesystem& fs) {
  const std::string shown = path == "-" ? "standard input" : excerpt(path);
  const auto text = read_inputs_file(fs, path);
  if (!text) return say_agents(shown + ": " + text.error().what, exit_usage);
  auto all = read_typed_inputs(*text);
  if (!all) return say_agents(shown + ": " + all.error().what, exit_usage);
  return std::move(*all);
}

void declare(flags& f, agents_options& o) {
  f.add("store", o.store, "address of any node of the cluster");
  declare(f, o.who);
  f.add_names("tag", o.on.tags,
              "select only agents with this tag (repeatable); web+eu requires both tags");
  f.add_names("host", o.on.hosts, "select only these hosts, such as 'web*' (repeatable)");
  f.add("percent", o.percent,
        "roll the change out to this percentage of agents; run again with a higher value to "
        "continue");
  f.add("yes", o.yes, "do not ask for confirmation (for apply and reset)");
  f.add("wait", o.wait, "how long to wait for agents to apply the change");
  f.add_names("add", o.add, "tag to add (for `oklog agents tag`)");
  f.add_names("remove", o.remove, "tag to remove (for `oklog agents tag`)");
  f.add("to", o.to, "version number to revert to (for `oklog agents undo`)");
  f.add_json(o.json, "print JSON (for list, inputs, show and history)");
  f.add_positional(o.words);
}

env::awaitable<int> do_agents(const agents_call& c, std::vector<typed_input> typed) {
  const std::string& what = c.o.words[0];
  if (what == "list") return list_agents(c);
  if (what == "inputs") return list_inputs(c);
  if (what == "tag") return tag_agents(c);
  if (what == "forget") return forget_agents(c);
  if (what == "apply") return apply_inputs(c, std::move(typed));
  const std::string& name = c.o.words[1];
  if (what == "show") return show_agents(c, name);
  if (what == "remove") return remove_input_or_agent(c, name);
  if (what == "undo") return undo_input(c, name);
  if (what == "history") return show_input_history(c, name);
  return act_on_input(c, what, name);
}

}  // namespace

int run_agents(const std::vector<std::string>& args) {
  if (!args.empty() && args.front() == "adopt") {
    return run_agents_adopt({args.begin() + 1, args.end()});
  }
  agents_options o;
  flags f(
      "agents",
      "Lists the agents that were started with `oklog forward -fleet NODE`, and changes the "
      "inputs\n"
      "that they read. One change can apply to every machine with a given tag. The exit code is 0\n"
      "on success, 1 if the request was refused, 2 on error, and 3 if some agents did not apply\n"
      "the change or some nodes did not respond.",
      "[list|inputs|show|apply|stop|start|reset|delete|remove|undo|history|tag|forget|adopt] "
      "[NAME] "
      "[flags]");
  declare(f, o);
  if (auto code = f.parse(args)) return *code;
  if (auto code = check_agents_words(f, o)) return *code;
  settle_agents_json(f, o);
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  std::vector<typed_input> typed;
  if (o.words[0] == "apply") {
    auto read = inputs_in(o.words[1], world.env().fs);
    if (const int* code = std::get_if<int>(&read)) return *code;
    typed = std::move(std::get<std::vector<typed_input>>(read));
  }
  command_caller self(world.env(), o.who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  const agents_call c{http::client(self.env()), *base, std::move(o)};
  return world.run(do_agents(c, std::move(typed)), [](int signal) { end_by(signal); });
}

}  // namespace oklog::cmd
