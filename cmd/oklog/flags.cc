#include "cmd/oklog/flags.h"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>

#include "cmd/oklog/flag_places.h"
#include "cmd/oklog/manual/help.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/spelling.h"
#include "cmd/oklog/unused_flags.h"
#include "oklog/base/byte_count.h"
#include "oklog/base/text.h"

namespace oklog::cmd {

namespace {

// Flags that mean another thing in another command. What is exported for a node must not reach the
// forwarder or the query beside it, so their variables have the command's name in front.
constexpr std::pair<std::string_view, std::string_view> ambiguous[] = {
    {"ingest", "config"},    {"store", "config"},      {"ingeststore", "config"},
    {"forward", "api"},      {"forward", "addr.file"}, {"forward", "time"},
    {"forward", "tls.cert"}, {"forward", "tls.key"},   {"query", "topic"},
    {"stream", "topic"},     {"grep", "topic"},        {"tail", "topic"},
    {"logs", "topic"},       {"patterns", "files"},    {"forward", "format"},
    {"query", "sort"},       {"fields", "topic"},      {"fields", "files"}};

// OKLOG_LIST and OKLOG_EXTRACT reach only the commands that had these flags first. An agent's
// OKLOG_FORMAT and OKLOG_FORMATS must not affect the searches that run in the same environment.
bool gained_flag_later(const std::string& verb, const std::string& flag) {
  if (flag == "format" || flag == "formats") return verb != "forward" && verb != "ingeststore";
  if (verb == "query" || verb == "tail" || verb == "logs") return false;
  return flag == "extract" || ((flag == "list" || flag.starts_with("list-")) && verb != "alert");
}

std::string parsed_verb = "query";

// OKLOG_JSON has always reached these. Whoever exports it expects text from all other commands.
constexpr std::string_view share_json_variable[] = {"agents", "bucket", "members", "status",
                                                    "verify"};

std::string env_name(const std::string& verb, const std::string& flag, bool own) {
  const bool twice =
      own || gained_flag_later(verb, flag) || (flag == "config.expand-env" && verb != "forward") ||
      std::find(std::begin(ambiguous), std::end(ambiguous),
                std::pair<std::string_view, std::string_view>(verb, flag)) != std::end(ambiguous);
  std::string s = "OKLOG_";
  for (const char c : twice ? verb + "." + flag : flag) {
    const bool letter = c >= 'a' && c <= 'z';
    s += letter ? static_cast<char>(c - 'a' + 'A') : (c == '.' || c == '-' || c == ' ') ? '_' : c;
  }
  return s;
}

result<std::uint64_t> parse_count(const std::string& text) {
  if (const auto value = parse_number<std::uint64_t>(text)) return *value;
  return fail(errc::invalid, "\"" + text + "\" is not a whole number");
}

// The words of Go's flag package.
result<bool> parse_switch(const std::string& text) {
  for (const char* word : {"true", "True", "TRUE", "t", "T", "1"}) {
    if (text == word) return true;
  }
  for (const char* word : {"false", "False", "FALSE", "f", "F", "0"}) {
    if (text == word) return false;
  }
  return fail(errc::invalid, "\"" + text + "\" is neither true nor false");
}

// Exact, so that the flag reads it back: "16MiB", "10GB".
std::string bytes_preset(std::uint64_t bytes) {
  constexpr std::pair<std::uint64_t, const char*> units[] = {
      {1U << 30, "GiB"}, {1'000'000'000, "GB"}, {1U << 20, "MiB"}, {1'000'000, "MB"}};
  for (const auto& [size, name] : units) {
    if (bytes > 0 && bytes % size == 0) return std::to_string(bytes / size) + name;
  }
  return std::to_string(bytes);
}

// Turns -json into -o json, and the other way round.
result<> respell_output(std::string& name, std::string& value) {
  if (name == "json") {
    const result<bool> wanted = parse_switch(value);
    if (!wanted) return with_context("-json", wanted.error());
    name = "o";
    value = *wanted ? "json" : "text";
    return {};
  }
  if (value != "text" && value != "json") return fail(errc::invalid, "-o: must be text or json");
  name = "json";
  value = value == "json" ? "true" : "false";
  return {};
}

// -C would share the variable of -c; and grep's letters mean other things than those of query.
bool has_variable(const std::string& verb, const std::string& flag) {
  return flag.size() > 1 || (flag[0] > 'Z' && verb != "grep");
}

// "-name", "--name", "-name=value" without its dashes; nothing where it is no flag.
std::optional<std::string_view> flag_text(const std::string& arg) {
  if (arg.size() < 2 || arg[0] != '-') return std::nullopt;
  return std::string_view(arg).substr(arg[1] == '-' ? 2 : 1);
}

// A flag that oklog accepts although it has no flag of that name, such as -since.
struct guessed_flag {
  std::string name;  // This is empty if the guess has no effect.
  result<std::string> value;
  bool takes_next = false;  // True if the next argument is its value.
};

std::optional<accepted_flag> accept_in(const flags& f, std::string_view typed,
                                       std::string_view next) {
  return accept_flag(f.verb(), typed, next, [&f](std::string_view name) { return f.has(name); });
}

// REQUIRES: args[at] begins with a dash.
std::optional<guessed_flag> read_guess(const flags& f, const std::vector<std::string>& args,
                                       std::size_t at) {
  std::string_view value = *flag_text(args[at]);
  const bool joined = value.find('=') != value.npos;
  const std::string typed(take_until(value, '='));
  const bool has_next = !joined && at + 1 < args.size();
  if (has_next) value = args[at + 1];
  const std::optional<accepted_flag> meant = accept_in(f, typed, value);
  if (!meant) return std::nullopt;
  const std::string name(meant->name);
  std::string text(meant->value);
  if (meant->takes_value()) {
    if (!joined && !has_next) {
      return guessed_flag{name, fail(errc::invalid, "flag needs an argument: -" + typed)};
    }
    return guessed_flag{name, text.replace(text.find("{}"), 2, value), has_next};
  }
  const bool is_switch = text.empty() && !name.empty();
  if (is_switch) return guessed_flag{name, std::string(joined ? value : "true")};
  if (joined) return guessed_flag{name, fail(errc::invalid, "-" + typed + " accepts no value")};
  return guessed_flag{name, text};
}

// Remembers how a flag was last typed.
struct flag_use {
  std::string spelling;
  std::string value;
  bool guessed = false;
};

// While facts_of() asks, flags are not read but described here.
command_facts* described = nullptr;

thread_local std::string* captured_message = nullptr;

}  // namespace

command_facts facts_of(int (*run)(const std::vector<std::string>& args)) {
  command_facts facts;
  described = &facts;
  (void)run({});
  described = nullptr;
  return facts;
}

bool only_described() {
  return described != nullptr;
}

std::vector<std::string> variables_of(int (*run)(const std::vector<std::string>& args)) {
  const command_facts facts = facts_of(run);
  std::vector<std::string> all = facts.secrets;
  for (const command_facts::flag& f : facts.flags) {
    if (!f.variable.empty()) all.push_back(f.variable);
  }
  return all;
}

captured_messages::captured_messages() {
  captured_message = &last_;
}

captured_messages::~captured_messages() {
  captured_message = nullptr;
}

bool is_switched_on(const std::string& value) {
  const result<bool> on = parse_switch(value);
  return on && *on;
}

int say(const char* verb, const std::string& why, int code) {
  if (captured_message != nullptr) {
    *captured_message = why;
    return code;
  }
  end_progress();
  std::fprintf(stderr, "oklog %s: %s\n", verb, why.c_str());
  return code;
}

const char* running_verb() {
  return parsed_verb.c_str();
}

void end_by(int signal) {
  end_progress();
  std::signal(signal, SIG_DFL);
  std::raise(signal);
  std::_Exit(exit_error);
}

flags::flags(std::string verb, std::string summary, std::string arguments)
    : verb_(std::move(verb)), summary_(std::move(summary)), arguments_(std::move(arguments)) {
  app_.set_help_flag();
}

std::string flags::variable_of(const std::string& name) const {
  return env_name(verb_, name, with_own_variable_.contains(name));
}

std::vector<std::string> flags::typed_with_own_variable() const {
  std::vector<std::string> out;
  for (const std::string& name : with_own_variable_) {
    if (find(name) != nullptr && typed(name)) out.push_back(name);
  }
  return out;
}

CLI::Option* flags::declare(const std::string& name, const std::string& preset,
                            const std::string& help, CLI::Option* option, bool takes_value) {
  if (own_variables_) with_own_variable_.insert(name);
  if (has_variable(verb_, name)) option->envname(variable_of(name));
  lines_.push_back({name, preset, help, takes_value, false});
  std::replace(lines_.back().help.begin(), lines_.back().help.end(), '\n', ' ');
  return option;
}

void flags::add(const std::string& name, std::string& value, const std::string& help) {
  declare(name, value, help, app_.add_option("--" + name, value, help))
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
}

void flags::add_parsed(const std::string& name, const std::string& preset, const std::string& help,
                       std::function<result<>(const std::string&)> read, bool takes_value) {
  auto checked = [name, read](const std::string& text) {
    if (auto r = read(text); !r) throw CLI::ValidationError(at_flag(name, r.error()).what);
  };
  declare(name, preset, help, app_.add_option_function<std::string>("--" + name, checked, help),
          takes_value)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
}

void flags::add(const std::string& name, bool& value, const std::string& help) {
  const auto read = [&value](const std::string& text) -> result<> {
    TRY_LET(value, parse_switch(text));
    return {};
  };
  add_parsed(name, value ? "true" : "false", help, read, false);
}

void flags::add_early_switch(const std::string& name, const std::string& help) {
  const auto check = [](const std::string& text) -> result<> {
    TRY(parse_switch(text));
    return {};
  };
  add_parsed(name, "false", help, check, false);
}

void flags::add(const std::string& name, duration& value, const std::string& help) {
  add_parsed(name, format_long_duration(value), help,
             [&value](const std::string& text) -> result<> {
               TRY_LET(value, parse_long_duration(text));
               if (value >= duration::zero()) return {};
               return fail(errc::invalid, "\"" + text + "\" is negative");
             });
}

void flags::add(const std::string& name, std::uint64_t& value, const std::string& help) {
  add_parsed(name, std::to_string(value), help, [&value](const std::string& text) -> result<> {
    TRY_LET(value, parse_count(text));
    return {};
  });
}

void flags::add_bytes(const std::string& name, std::uint64_t& value, const std::string& help) {
  add_parsed(name, bytes_preset(value), help, [&value](const std::string& text) -> result<> {
    TRY_LET(value, parse_bytes(text));
    return {};
  });
}

void flags::add(const std::string& name, std::optional<std::uint64_t>& value,
                const std::string& help) {
  const bool resembles_grep = name == "n" && verb_ == "query";
  add_parsed(name, "", help, [&value, resembles_grep](const std::string& text) -> result<> {
    const result<std::uint64_t> count = parse_count(text);
    if (!count && resembles_grep) {
      return fail(errc::invalid, count.error().what + ". This flag shows the last N lines. For " +
                                     "line numbers in files, use `oklog grep -n`");
    }
    TRY_LET(value, count);
    return {};
  });
  lines_.back().number = true;
}

void flags::add(const std::string& name, std::vector<std::string>& values,
                const std::string& help) {
  add_values(name, help, [&values](const std::vector<std::string>& all) { values = all; });
}

void flags::add_names(const std::string& name, std::vector<std::string>& values,
                      const std::string& help) {
  add_values(name, help, [&values](const std::vector<std::string>& all) {
    values.clear();
    for (const std::string& one : all) {
      // An empty value is kept, so that the caller reports it.
      if (one.find_first_not_of(',') == one.npos) values.push_back("");
      for (const std::string_view part : split(one, ',')) {
        if (!part.empty()) values.emplace_back(part);
      }
    }
  });
}

void flags::add_joined(const std::string& name, std::string& value, const std::string& help) {
  add_values(name, help, [&value](const std::vector<std::string>& all) {
    value.clear();
    for (const std::string& one : all) {
      if (!one.empty()) value.append(value.empty() ? "" : ",").append(one);
    }
  });
}

// As they were written: CLI11's own vectors take "{}" for an empty one.
void flags::add_values(const std::string& name, const std::string& help,
                       std::function<void(const std::vector<std::string>&)> take) {
  CLI::Option* option = app_.add_option(
      "--" + name,
      [take, name, this](const CLI::results_t&) {
        take(app_.get_option("--" + name)->results());
        return true;
      },
      help);
  declare(name, repeatable_preset, help, option)
      ->expected(1)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)
      ->allow_extra_args(false);
}

void flags::add_json(bool& value, const std::string& help) {
  if (std::ranges::count(share_json_variable, verb_) == 0) with_own_variable_.insert("json");
  add("json", value, help);
  if (has("o")) return;
  lines_.push_back({.name = "o",
                    .preset = "text",
                    .help = "output format: text or json (-o json is the same as -json)",
                    .takes_value = true,
                    .respelt = true});
}

void flags::add_formats(std::string& value, const std::string& help) {
  add("o", value, help);
  lines_.push_back({.name = "json",
                    .preset = "false",
                    .help = "print JSON (same as -o json)",
                    .takes_value = false,
                    .respelt = true});
}

void flags::add_secret(const std::string& name, std::string& value) {
  secrets_.emplace(name, &value);
}

void flags::add_positional(std::vector<std::string>& values) {
  positional_ = &values;
}

const flags::line* flags::find(std::string_view name) const {
  if (const auto other = also_.find(name); other != also_.end()) name = other->second;
  const auto at =
      std::find_if(lines_.begin(), lines_.end(), [name](const line& l) { return l.name == name; });
  return at == lines_.end() ? nullptr : &*at;
}

// What follows the name of an unknown flag in the error.
std::string flags::hint(std::string_view name) const {
  if (secrets_.contains(name)) {
    const std::string file = std::string(name) + ".file";
    return "; other users of this machine can see command lines, so put the secret in the "
           "environment variable " +
           variable_of(std::string(name)) + (find(file) ? " or in a file (-" + file + ")" : "");
  }
  const auto exists = [this](std::string_view flag) { return has(flag); };
  if (std::string known = hint_for_flag(verb_, name, exists); !known.empty()) return known;
  if (all_digits(name) && find("C") && find("n")) {
    const std::string number(name);
    return "; did you mean -n " + number + " (the last lines) or -C " + number +
           " (lines around each match)?";
  }
  if (find("from") && !name.empty() && name[0] <= '9' && parse_duration(std::string(name))) {
    return "; did you mean -from " + std::string(name) + "?";
  }
  std::vector<std::string> names;
  names.reserve(lines_.size());
  for (const line& l : lines_) names.push_back(l.name);
  std::string meant;
  for (const std::string& one : names_meant(name, names)) {
    meant += (meant.empty() ? "-" : " or -") + one;
  }
  return meant.empty() ? "" : "; did you mean " + meant + "?";
}

// "-iC3" is -i -C 3. Only digits may follow a letter as its value, so that a misspelt name gets a
// suggestion instead of being read as letters.
std::optional<flags::bundle> flags::read_letters(std::string_view letters) const {
  bundle out;
  for (std::size_t i = 0; i < letters.size(); ++i) {
    const line* known = find(letters.substr(i, 1));
    // grep's -E is often combined with other letters, as in -iE.
    if (!known && letters.size() > 1 && letters[i] == 'E' && accept_in(*this, "E", "")) {
      known = find("regex");
    }
    if (!known) return std::nullopt;
    if (!known->takes_value) {
      out.emplace_back(known->name, "true");
      continue;
    }
    const std::string_view rest = letters.substr(i + 1);
    if (rest.empty()) {
      out.emplace_back(known->name, std::nullopt);
    } else if (known->number && all_digits(rest)) {
      out.emplace_back(known->name, std::string(rest));
    } else {
      return std::nullopt;
    }
    break;
  }
  return out;
}

// grep has an -h of its own.
bool flags::is_help(const std::string& arg) const {
  return (arg == "-h" && !find("h")) || arg == "-help" || arg == "--help";
}

// Nothing where its name is unknown.
std::optional<flags::bundle> flags::read_argument(const std::string& arg) const {
  const std::string_view text = *flag_text(arg);
  const std::size_t eq = text.find('=');
  const line* known = find(text.substr(0, eq));
  if (!known) return arg[1] == '-' ? std::nullopt : read_letters(text);
  bundle one(1, {known->name, std::nullopt});
  if (eq != text.npos) {
    one[0].second = text.substr(eq + 1);
  } else if (!known->takes_value) {
    one[0].second = "true";
  }
  return one;
}

// The values are not printed, since an address may contain a password. with_config() has a warning
// of its own.
void flags::warn_of_repeat(const std::string& name) const {
  const line* const known = find(name);
  if (!known->takes_value || known->preset == repeatable_preset || name == "config") return;
  say(verb_.c_str(),
      "-" + name + " is given more than once but accepts only one value, so the last one is used",
      exit_done);
}

// Everything becomes "--name value", which CLI11 reads without guessing. Bare words are kept from
// it: it would take "[a,b]" for a list.
result<std::vector<std::string>> flags::normalise(const std::vector<std::string>& args) {
  std::vector<std::string> out;
  bool ended = false;  // by "--"
  std::map<std::string, std::size_t> times_typed;
  std::map<std::string, flag_use> last_use;
  for (std::size_t i = 0; i < args.size(); ++i) {
    if (!ended && args[i] == "--") {
      ended = true;
      continue;
    }
    const auto text = ended ? std::nullopt : flag_text(args[i]);
    if (!text) {
      if (!positional_) return fail(errc::invalid, "unexpected argument \"" + args[i] + "\"");
      words_.push_back(args[i]);
      continue;
    }
    if (is_help(args[i])) {
      help_wanted_ = true;
      return out;
    }
    const std::string spelling(text->substr(0, text->find('=')));
    auto read = read_argument(args[i]);
    const bool guessed = !read;
    if (guessed) {
      auto guess = read_guess(*this, args, i);
      if (!guess) {
        return fail(errc::invalid, "flag provided but not defined: -" + spelling + hint(spelling));
      }
      TRY_LET(std::string value, std::move(guess->value));
      if (guess->takes_next) ++i;
      if (guess->name.empty()) continue;
      read = bundle(1, {guess->name, std::move(value)});
    }
    for (auto [name, value] : *read) {
      const bool preset = i < presets_;
      if (!value && i + 1 < args.size()) value = args[++i];
      if (!value) return fail(errc::invalid, "flag needs an argument: -" + name);
      if (find(name)->respelt) {
        TRY(respell_output(name, *value));
      }
      const auto earlier = last_use.find(name);
      const bool repeats_guess = earlier != last_use.end() && (guessed || earlier->second.guessed);
      if (repeats_guess && earlier->second.value != *value && !is_repeatable(name)) {
        return fail(errc::invalid, "-" + earlier->second.spelling + " and -" + spelling +
                                       " give different values to -" + name +
                                       ". Remove one of them");
      }
      if (!preset) last_use[name] = {spelling, *value, guessed};
      if (!preset && !repeats_guess && ++times_typed[name] == 2) {
        if (name == "formats" && !is_repeatable(name)) {
          return fail(errc::invalid,
                      "-formats can be given only once. One file can hold several formats, "
                      "separated by lines with ---");
        }
        warn_of_repeat(name);
      }
      words_before_.emplace(name, words_.size());
      out.insert(out.end(), {"--" + name, *value});
    }
  }
  if (last_use.contains("v") && last_use["q"].guessed) {
    say(verb_.c_str(),
        "-v prints details of the request. To exclude lines, use -not instead of -" +
            last_use["q"].spelling,
        exit_done);
  }
  return out;
}

std::size_t flags::first_word(const std::vector<std::string>& args) const {
  for (std::size_t i = 0; i < args.size(); ++i) {
    if (!flag_text(args[i])) return i;
    const auto read = read_argument(args[i]);
    const auto guess = read ? std::nullopt : read_guess(*this, args, i);
    if ((read && !read->back().second) || (guess && guess->takes_next)) ++i;
  }
  return args.size();
}

std::map<std::string, std::string> flags::peek(const std::vector<std::string>& args) const {
  std::map<std::string, std::string> found;
  for (std::size_t i = 0; i < args.size() && args[i] != "--"; ++i) {
    const auto read = flag_text(args[i]) ? read_argument(args[i]) : std::nullopt;
    for (auto [name, given] : read.value_or(bundle())) {
      if (!given && i + 1 < args.size()) given = args[++i];
      found[name] = given.value_or("");
    }
  }
  return found;
}

command_facts flags::describe() const {
  command_facts to{verb_, summary_, arguments_, {}, {}};
  for (const line& l : lines_) {
    if (also_.contains(l.name)) continue;  // here that name means another flag
    std::string variable = has_variable(verb_, l.name) && !l.respelt ? variable_of(l.name) : "";
    to.flags.push_back({l.name, l.preset, l.help, std::move(variable), l.takes_value});
    for (const auto& [theirs, ours] : also_) {
      if (ours == l.name) to.flags.back().also.push_back((theirs.size() > 1 ? "--" : "-") + theirs);
    }
  }
  std::sort(to.flags.begin(), to.flags.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  for (const auto& [name, value] : secrets_) to.secrets.push_back(variable_of(name));
  return to;
}

std::optional<int> flags::parse(const std::vector<std::string>& args) {
  if (described != nullptr) {
    *described = describe();
    return exit_done;
  }
  if (captured_message == nullptr) parsed_verb = verb_;
  auto plain = normalise(args);
  // -h counts even after a wrong flag.
  const auto asks_help = [this](const std::string& arg) { return is_help(arg); };
  if (help_wanted_ || (!plain && std::any_of(args.begin(), args.end(), asks_help))) {
    std::fputs(usage(std::ranges::any_of(args, asks_for_all)).c_str(), stdout);
    return exit_done;
  }
  if (!plain) {
    std::fprintf(stderr, "oklog %s: %s\nRun 'oklog help %s -all' to list its flags.\n",
                 verb_.c_str(), plain.error().what.c_str(), verb_.c_str());
    return exit_usage;
  }
  std::reverse(plain->begin(), plain->end());  // CLI11 takes them from the back
  try {
    app_.parse(*plain);
  } catch (const CLI::ParseError& e) {
    return say(verb_.c_str(), e.what() + error_notes_, exit_usage);
  }
  for (const auto& [name, value] : secrets_) {
    if (const char* given = std::getenv(variable_of(name).c_str())) *value = given;
  }
  if (positional_) *positional_ = words_;
  warn_of_unused_flags(*this);
  return std::nullopt;
}

std::string flags::variable(std::string_view name) const {
  return variable_of(std::string(name));
}

int flags::wrong(const std::string& name, const std::string& why) const {
  return wrong_value(name, std::nullopt, why);
}

int flags::wrong_value(const std::string& name, std::optional<std::string_view> value,
                       const std::string& reason) const {
  const std::string message = place_of_flag(name, value) + "-" + name + ": " + reason;
  return say(verb_.c_str(), message + error_notes_, exit_usage);
}

bool flags::is_repeatable(std::string_view name) const {
  const line* const known = find(name);
  return known != nullptr && known->preset == repeatable_preset;
}

std::string flags::spelt(std::string_view name) const {
  if (const line* known = find(name)) return known->name;
  const auto is_it = [name](const line& l) {
    const auto same = [](char a, char b) { return a == b || (a == '_' && (b == '.' || b == '-')); };
    return std::equal(name.begin(), name.end(), l.name.begin(), l.name.end(), same);
  };
  const auto at = std::find_if(lines_.begin(), lines_.end(), is_it);
  return at == lines_.end() ? "" : at->name;
}

bool flags::given(const std::string& name) const {
  return app_.count("--" + name) > 0;
}

bool flags::typed(const std::string& name) const {
  return words_before_.contains(name);
}

std::vector<std::string> flags::typed_names() const {
  std::vector<std::string> names;
  names.reserve(words_before_.size());
  for (const auto& [name, words] : words_before_) {
    if (value(name) || find(name)->preset != "false") names.push_back(name);
  }
  return names;
}

std::optional<std::string> flags::value(const std::string& name) const {
  const line* const known = find(name);
  if (known == nullptr || known->respelt || !given(known->name)) return std::nullopt;
  const std::string& last = app_.get_option("--" + known->name)->results().back();
  if (!known->takes_value && !is_switched_on(last)) return std::nullopt;
  return last;
}

std::vector<std::string> flags::values(const std::string& name) const {
  const std::optional<std::string> last = value(name);
  if (!last || !find(name)->takes_value) return {};
  return is_repeatable(name) ? app_.get_option("--" + name)->results() : std::vector{*last};
}

std::size_t flags::words_before(const std::string& name) const {
  const auto at = words_before_.find(name);
  return at == words_before_.end() ? 0 : at->second;
}

std::string flags::usage(bool all) const {
  return help_of(describe(), all);
}

}  // namespace oklog::cmd
