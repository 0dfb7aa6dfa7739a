// oklog forward: standard input, or files, to one or more ingesters.

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "agent/forward.h"
#include "cmd/oklog/command_caller.h"
#include "cmd/oklog/config_flags.h"
#include "cmd/oklog/config_watch.h"
#include "cmd/oklog/flag_places.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/forward/agent_flags.h"
#include "cmd/oklog/forward/file_lines.h"
#include "cmd/oklog/forward/fleet_flags.h"
#include "cmd/oklog/forward/input_options.h"
#include "cmd/oklog/ignored_config.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/log_flags.h"
#include "cmd/oklog/machine_zones.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/query/file_grep.h"
#include "cmd/oklog/query/file_set.h"
#include "cmd/oklog/serve/welcome.h"
#include "cmd/oklog/standing/standing_flags.h"
#include "cmd/oklog/store_url.h"
#include "cmd/oklog/unused_flags.h"
#include "cmd/oklog/verbs.h"
#include "oklog/base/size_text.h"
#include "oklog/env/container.h"
#include "oklog/env/env.h"
#include "oklog/env/real.h"
#include "oklog/input/topics.h"
#include "oklog/output/output.h"
#include "oklog/query/csv_columns.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {

namespace {

constexpr const char* default_ingester = "localhost:7651";
constexpr std::uint16_t lines_port = 7651;

struct forward_words {
  std::vector<std::string> files;
  std::vector<env::address> ingesters;
  std::string output;  // in place of them
};

// Others' systems that may get lines without a cluster between.
bool is_output(const std::string& word) {
  static constexpr std::string_view schemes[] = {"kafka",      "es",     "es+https",  "loki",
                                                 "loki+https", "syslog", "syslog+tls"};
  const std::size_t end = word.find("://");
  return end != word.npos && std::find(std::begin(schemes), std::end(schemes),
                                       std::string_view(word).substr(0, end)) != std::end(schemes);
}

bool is_directory(const std::string& word) {
  std::error_code none;
  return std::filesystem::is_directory(word, none);
}

// "logs/app" and "app.log" are no hosts, whether or not they exist.
bool must_be_file(const std::string& word) {
  static constexpr std::string_view endings[] = {".log", ".txt", ".json", ".gz",
                                                 ".zst", ".out", ".err",  ".csv"};
  if (word.find("://") != word.npos) return false;
  return word.find('/') != word.npos ||
         std::any_of(std::begin(endings), std::end(endings),
                     [&word](std::string_view ending) { return word.ends_with(ending); });
}

// With lines coming in through a pipe, "node1" is where they go, even if a file has that name.
bool lines_are_piped() {
  struct stat in {};
  return ::fstat(STDIN_FILENO, &in) == 0 && S_ISFIFO(in.st_mode);
}

// A terminal and /dev/null do not count, so that a bare `oklog forward` still explains its usage.
bool stdin_is_redirected() {
  struct stat in {};
  return ::fstat(STDIN_FILENO, &in) == 0 && !S_ISCHR(in.st_mode);
}

// Named files are checked by open_words().
bool reads_regular_files(const std::vector<std::string>& files) {
  if (!files.empty() && files.front() != "-") return true;
  struct stat in {};
  return ::fstat(STDIN_FILENO, &in) == 0 && S_ISREG(in.st_mode);
}

result<forward_words> sort_words(const std::vector<std::string>& words) {
  forward_words out;
  for (const std::string& word : words) {
    if (is_output(word)) {
      if (!out.output.empty()) return fail(errc::invalid, "lines can go to only one output");
      out.output = word;
      continue;
    }
    if (must_be_file(word) && is_directory(word)) {
      return fail(errc::invalid,
                  excerpt(word) + " is a directory. Specify the files in it instead");
    }
    const bool is_host =
        is_directory(word) || (word != "-" && !must_be_file(word) && lines_are_piped());
    if (names_file(word) && !is_host) {
      out.files.push_back(word);
    } else if (must_be_file(word)) {
      return fail(errc::invalid, excerpt(word) + ": there is no such file");
    } else {
      if (names_file(word)) {
        (void)say("forward",
                  "treating " + excerpt(word) + " as a host name, although it is also a " +
                      (is_directory(word) ? "directory" : "file"),
                  exit_done);
      }
      TRY_LET(env::address ingester, env::parse_address(word, lines_port));
      out.ingesters.push_back(std::move(ingester));
    }
  }
  if (!out.output.empty() && !out.ingesters.empty()) {
    return fail(errc::invalid,
                "cannot send lines both to " + output::shown(out.output) +
                    " and to ingesters. Run two agents instead, each with its own -spool");
  }
  return out;
}

// What a shell makes of -file *.log without quotes: the first name follows the flag, the others are
// words. Returns the pattern as it may have been; empty: nothing of that kind.
std::string expanded_pattern(const std::vector<std::string>& args,
                             const std::vector<std::string>& words) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i + 1 < args.size(); ++i) {
    if (args[i] == "-file" || args[i] == "--file") names.push_back(args[i + 1]);
  }
  if (names.empty()) return "";
  names.erase(names.begin(), names.end() - 1);
  std::error_code none;
  std::copy_if(words.begin(), words.end(), std::back_inserter(names), [&](const std::string& w) {
    return must_be_file(w) && std::filesystem::exists(w, none);
  });
  if (names.size() < 2 || !std::filesystem::exists(names.front(), none)) return "";
  const std::filesystem::path first(names.front());
  const bool alike = std::all_of(names.begin(), names.end(), [&first](const std::string& n) {
    return std::filesystem::path(n).extension() == first.extension();
  });
  const std::string name = alike ? "*" + first.extension().string() : "*";
  return (first.parent_path() / name).string();
}

result<forward_words> read_forward_words(const std::vector<std::string>& args,
                                         const std::vector<std::string>& words, bool runs_on) {
  if (words.empty() && !runs_on && !stdin_is_redirected()) {
    return fail(errc::invalid,
                "there is nothing to send. Pipe lines into this command, send a file with `oklog "
                "forward FILE`, or follow one with -file FILE (see `oklog help forward`)");
  }
  if (const std::string pattern = expanded_pattern(args, words); !pattern.empty()) {
    return fail(errc::invalid,
                "the shell expanded the -file pattern into several files. Put the pattern in "
                "quotes: -file '" +
                    printable(pattern) + "'");
  }
  TRY_LET(forward_words sorted, sort_words(words));
  if (!runs_on || sorted.files.empty()) return sorted;
  return fail(errc::invalid, excerpt(sorted.files.front()) +
                                 ": cannot send a file once while following other inputs. Follow "
                                 "it with -file, or send it with a separate command");
}

error at_invalid_ingester(const std::vector<std::string>& words, error e) {
  const auto invalid = std::ranges::find_if(words, [](const auto& w) { return !sort_words({w}); });
  const std::string& word = invalid == words.end() ? words.back() : *invalid;
  return with_context(place_of_flag("ingesters", word) + "ingesters", std::move(e));
}

// Files one after the other, or a single pipe.
result<std::unique_ptr<env::stream>> open_words(env::real_world& world,
                                                const std::vector<std::string>& words,
                                                files_progress& progress) {
  if (words.empty() || (words.size() == 1 && words.front() == "-")) {
    return world.open_input(STDIN_FILENO);
  }
  TRY_LET(auto files, find_files(words));
  for (const named_file& f : files) {
    if (f.is != named_file::kind::plain) {
      return fail(errc::invalid, excerpt(f.name) + " is not a regular log file. To send it, run " +
                                     "\"cat " + excerpt(f.name) + " | oklog forward HOST\"");
    }
  }
  return make_file_lines(world.env(), std::move(files), progress);
}

constexpr const char* prefix_alone = "%s";

// With its space; empty without prefixes.
result<std::string> make_prefix(const std::vector<std::string>& prefixes, std::string format) {
  const std::size_t at = format.find(prefix_alone);
  if (at == format.npos) {
    return fail(errc::invalid, "must contain %s, which stands for the prefix, as in '[%s ]'");
  }
  if (prefixes.empty() && format != prefix_alone) {
    return fail(errc::invalid, "requires -prefix");
  }
  std::string all;
  for (const std::string& p : prefixes) all += (all.empty() ? "" : " ") + p;
  format.replace(at, std::strlen(prefix_alone), all);
  return prefixes.empty() ? "" : format + " ";
}

void settle_ingesters(std::vector<env::address>& ingesters, bool named) {
  if (!named) ingesters.push_back(*env::parse_address(default_ingester, lines_port));
  const std::string warning = about_other_store(std::getenv("OKLOG_STORE"), ingesters, named);
  if (!warning.empty()) say("forward", warning, exit_done);
}

env::awaitable<int> send_with_progress(env::environment e, node::forwarder& forwarder,
                                       const files_progress& files) {
  if (files.total == 0 || !stderr_is_terminal()) co_return co_await forwarder.run();
  const auto progress = [&files] {
    const std::uint64_t read = files.read;
    if (read >= files.total) return bytes_text(read) + " read, waiting for acknowledgement";
    return progress_bar(read, files.total) + ", " + bytes_text(read) + " of " +
           bytes_text(files.total);
  };
  auto sending = with_progress(e.loop, forwarder.run(), progress);
  const int code = co_await std::move(sending);
  if (code == exit_done) say("forward", "done: " + bytes_text(files.read), exit_done);
  co_return code;
}

// An ingester that somebody has named may come later. Where nobody has, there may be none at all.
env::awaitable<int> forward_all(env::environment e, node::forwarder& forwarder,
                                const files_progress& files, bool named) {
  if (!named) {
    const auto there = co_await reach_localhost(e, lines_port);
    if (!there) {
      co_return say("forward",
                    std::string("no ingester is running at ") + default_ingester + " (" +
                        there.error().what +
                        "). Start a node with `oklog ingeststore`, or add the address of one, as "
                        "in `oklog forward FILE HOST:7651`",
                    exit_failed);
    }
  }
  const int code = co_await send_with_progress(e, forwarder, files);
  const std::string why = forwarder.why_rejected();
  if (code == exit_done || why.empty()) co_return code;
  co_return say("forward", "no ingester accepted the lines: " + why, exit_failed);
}

// If `only_read` is not null, this only checks the flags, and stores the contents of -config there.
int forward_command(const std::vector<std::string>& args, configured_words* only_read);

// What runs until it is stopped: files, queues.
int run_agent(node::forward_config config, const input_options& options, const flags& f,
              const credentials& who, std::unique_ptr<logger> log, const log_flags& logging,
              const std::vector<std::string>& args, const configured_words& given) {
  env::share_one_heap();
  start_log* const start =
      stderr_is_terminal() ? &start_log::wrap(log, logging.may_be_brief()) : nullptr;
  env::real_world world(std::move(log), 2);
  warn_of_ignored_config(world.env(), f, given);
  env::respond_to_health_checks(world.env());
  command_caller self(world.env(), who);
  if (const auto code = self.begin(f, config.targets)) return *code;
  for (const env::address& node : config.fleet.nodes) self.expect(node);
  agent_place place;
  place.id = config.fleet.id;
  place.state = config.spool;
  place.ca = who.ca;
  place.by_fleet = !config.fleet.nodes.empty();
  place.allowed = config.fleet.allow;
  place.zones = machine_zones(world.env());
  place.labels = config.labels;
  place.variables = given.variables;
  place.formats = config.formats;
  auto all = make_inputs(options, node::with_loss_log(world.env(), config), place);
  if (!all) return say(f.verb().c_str(), all.error().what, exit_usage);
  const auto may_give = [&](std::string_view name) {
    return place.by_fleet || std::ranges::any_of(options, [name](const auto& option) {
             return option->wanted() && option->may_give_label(name);
           });
  };
  const auto usable = input::check_topic_labels(config.topic, config.labels, may_give);
  if (!usable) return f.wrong("topic", usable.error().what);
  if (only_check(options)) return exit_done;
  config.fleet.inputs = place.inputs;
  config_watch watch(world.env(), f, given, true, [&args](configured_words& to) {
    const int code = forward_command(args, &to);
    return code == exit_done ? std::nullopt : std::optional(code);
  });
  config.config_warning = [&watch] { return watch.agent_warning(); };
  std::vector<const input::input*> reading;
  for (const auto& in : *all) reading.push_back(in.get());
  node::forwarder forwarder(self.env(), config, std::move(*all));
  auto running =
      start == nullptr
          ? forwarder.run()
          : run_with_welcome(world.env().loop,
                             starting_agent{forwarder, config, reading, *start, logging.file.path});
  int signals = 0;
  return world.run(
      watch.run_beside(std::move(running)),
      [&forwarder, &signals](int) {
        if (signals++ > 0) std::_Exit(exit_failed);
        forwarder.stop();
      },
      [&forwarder, &watch] {
        forwarder.reload();
        watch.reload();
      });
}

// Files that are sent once are one stream, so they need the same header.
void add_columns_label(env::filesystem& fs, std::vector<std::string> files,
                       std::vector<label>& labels) {
  if (std::ranges::count(labels, columns_label, &label::name) > 0) return;
  if (files.empty()) files.emplace_back("-");
  std::set<std::string> headers;
  for (const std::string& file : files) {
    const std::string path = file == "-" ? "/dev/stdin" : file;
    std::error_code none;
    headers.insert(std::filesystem::is_regular_file(path, none) ? columns_of_file(fs, path) : "");
  }
  if (headers.size() > 1) {
    (void)say("forward",
              "the files have different headers, so their columns will not be available as fields. "
              "To avoid this, send the files one at a time",
              exit_done);
  } else if (!headers.begin()->empty()) {
    labels.push_back({std::string(columns_label), *headers.begin()});
  }
}

// Returns nullopt unless the lines have a `columns` label or all files are named like CSV files.
std::optional<csv_layout> find_sent_layout(const std::vector<std::string>& files,
                                           const std::vector<label>& labels) {
  const auto header = std::ranges::find(labels, columns_label, &label::name);
  if (header != labels.end()) return csv_layout_of("", header->value);
  const auto is_csv = [](const std::string& file) { return csv_layout_of(file, "").has_value(); };
  if (files.empty() || !std::ranges::all_of(files, is_csv)) return std::nullopt;
  return csv_layout();
}

// Standard input, or files that are sent once.
int run_pipe(node::forward_config config, const std::vector<std::string>& files,
             const std::vector<std::unique_ptr<input_option>>& options, bool named, const flags& f,
             const credentials& who, std::unique_ptr<logger> log) {
  env::real_world world(std::move(log), 1);
  env::respond_to_health_checks(world.env());
  for (const auto& option : options) {
    const auto applied = option->apply_once(f, world.env(), files, config);
    if (!applied) return say("forward", applied.error().what, exit_usage);
  }
  command_caller self(world.env(), who);
  if (const auto code = self.begin(f, config.targets)) return *code;
  files_progress progress;
  auto input = open_words(world, files, progress);
  if (!input) return say("forward", input.error().what, exit_usage);
  if (config.piped) config.piped->current_file = [&progress] { return progress.current_file; };
  config.fail_fast = reads_regular_files(files);
  std::error_code unknown;
  const auto path = std::filesystem::absolute(files.empty() ? "" : files.front(), unknown);
  // If there are several files, the input sets each one's source.
  if (files.size() == 1 && files.front() != "-" && std::filesystem::exists(path, unknown)) {
    if (std::ranges::count(config.labels, source_label, &label::name) > 0) {
      (void)say("forward",
                "warning: -label source= has no effect, because the source label is the file's "
                "path. Use another label name, or send the file on standard input",
                exit_done);
    }
    config.labels.push_back({std::string(source_label), path.lexically_normal().string()});
  }
  add_columns_label(world.env().fs, files, config.labels);
  config.csv = find_sent_layout(files, config.labels);
  const auto is_from_file = [&progress](std::string_view name) {
    return name == source_label && progress.total > 0;
  };
  const auto usable = oklog::input::check_topic_labels(config.topic, config.labels, is_from_file);
  if (!usable) return f.wrong("topic", usable.error().what);
  node::forwarder forwarder(self.env(), std::move(config), std::move(*input));
  int signals = 0;
  auto sending = forward_all(world.env(), forwarder, progress, named);
  return world.run(std::move(sending), [&forwarder, &signals](int) {
    if (signals++ > 0) std::_Exit(exit_failed);
    forwarder.stop();
  });
}

// An exit code where the output or what was said of it is wrong, everything having been said.
std::optional<int> apply_output(const flags& f, const std::string& output,
                                const std::vector<std::string>& set, node::forward_config& config) {
  if (const auto code = check_settings(f, set)) return code;
  if (output.empty() && !set.empty()) {
    return f.wrong("set", "has no effect without an output address, such as kafka://BROKER/TOPIC");
  }
  if (output.empty()) return std::nullopt;
  if (f.typed("ack")) {
    return f.wrong("ack", "applies only to ingesters, because " + output::shown(output) +
                              " uses its own acknowledgements");
  }
  warn_of_unused_flags(f, "output");
  config.output = output;
  config.output_settings = read_settings(set);
  const auto good = output::check(output, config.output_settings);
  if (!good) return say("forward", good.error().what, exit_usage);
  return std::nullopt;
}

std::optional<int> apply_api(const flags& f, const std::string& api, node::forward_config& config) {
  if (api.empty()) return std::nullopt;
  auto at = env::parse_listen_address(api, 7650);
  if (!at) return f.wrong("api", at.error().what);
  config.api = *at;
  return std::nullopt;
}

int forward_command(const std::vector<std::string>& args, configured_words* only_read) {
  std::string api;
  std::vector<std::string> prefixes;
  std::string prefix_format{prefix_alone};
  std::vector<std::string> words;
  log_flags logging;
  node::forward_config config;
  agent_flags how;
  fleet_flags fleet;
  flags f("forward",
          "Sends log lines to a node. By default it reads standard input, or sends each FILE once, "
          "and\n"
          "exits when all lines have been acknowledged. With -file, -journal or another input, it "
          "runs\n"
          "as an agent and follows those logs until you stop it. Lines go to localhost:7651 unless "
          "you\n"
          "name an ingester. If one ingester fails, lines are sent to another.",
          "[flags] [FILE...] [INGESTER...|kafka://BROKER/TOPIC]");
  f.add("api", api, "listen address for health checks, metrics and status");
  f.add("addr.file", config.addr_file, "write the API's address to this file once it is listening");
  logging.declare(f);
  f.add("prefix", prefixes, "add this text and a space to the start of each line (repeatable)");
  f.add("prefix-format", prefix_format,
        "format of the prefix, in which %s stands for the -prefix text: '[%s ]' gives \"[APP ] "
        "text\"");
  how.declare(f);
  std::vector<std::string> set;
  declare_settings(f, set);
  fleet.declare(f);
  auto options = make_input_options();
  for (const auto& option : options) option->declare(f);
  f.add_positional(words);
  auto given = with_config(args, f, true);
  if (!given) return say("forward", given.error().what, exit_usage);
  if (auto code = f.parse(given->args)) return *code;
  if (!words.empty()) given->overridden.insert("ingesters");
  const bool words_from_config = words.empty() && !given->ingesters.empty();
  if (words_from_config) words = given->ingesters;
  const auto wants_input = [](const auto& option) { return option->wanted(); };
  const bool runs_on = fleet.wanted() || std::any_of(options.begin(), options.end(), wants_input);
  warn_of_unused_flags(f, runs_on ? "agent" : "once");
  auto sorted = read_forward_words(given->args, words, runs_on);
  if (!sorted && words_from_config) sorted = at_invalid_ingester(words, sorted.error());
  if (!sorted) return say("forward", sorted.error().what, exit_usage);
  if (const auto code = apply_output(f, sorted->output, set, config)) return *code;
  const bool named = !sorted->ingesters.empty() || !config.output.empty();
  config.targets = std::move(sorted->ingesters);
  settle_ingesters(config.targets, named || fleet.wanted());  // a fleet knows its ingesters
  const auto prefix = make_prefix(prefixes, prefix_format);
  if (!prefix) return f.wrong("prefix-format", prefix.error().what);
  config.prefix = *prefix;
  if (const auto code = apply_api(f, api, config)) return *code;
  if (const auto code = how.apply(f, runs_on, config)) return *code;
  if (const auto code = fleet.apply(f, config)) return *code;
  // OKLOG_LOG_FILE is meant for the node or the agent of this machine.
  if (!runs_on && !f.typed("log.file")) logging.file.path.clear();
  if (only_read != nullptr) {
    *only_read = *given;
    return logging.check(f).value_or(exit_done);
  }
  logging.only_checks = only_check(options);
  std::unique_ptr<logger> log;
  if (const auto code = logging.open(f, log)) return *code;
  if (stderr_is_terminal() && logging.may_be_brief()) log = make_sentence_logger();
  if (runs_on) {
    return run_agent(std::move(config), options, f, how.who(), std::move(log), logging, args,
                     *given);
  }
  return run_pipe(std::move(config), sorted->files, options, named, f, how.who(), std::move(log));
}

}  // namespace

int run_forward(const std::vector<std::string>& args) {
  return forward_command(args, nullptr);
}

}  // namespace oklog::cmd
