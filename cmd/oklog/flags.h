// The flags of one subcommand, in the manner of OK Log: "-from 5m", "-from=5m", "--from 5m" and
// "-ingest.fast=x" all work, "-q=" is empty, "-q -x" takes "-x"; behind "--" stand no flags.
// One-letter flags may stand together, and a number behind one that takes it, as in "-iC3": one
// dash and a flag's whole name is that flag, whatever its letters. An environment variable
// OKLOG_NAME (dots and dashes become "_") gives a value where the flag does not; OKLOG_COMMAND_NAME
// where the flag means another thing in another command. CLI11 does the work; this says how it
// looks.
#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/base/time.h"

namespace oklog::cmd {

inline constexpr int exit_done = 0;
inline constexpr int exit_failed = 1;
inline constexpr int exit_usage = 2;
inline constexpr int exit_error = 2;    // of query
inline constexpr int exit_partial = 3;  // of query

// "oklog <verb>: <why>" on stderr. Returns `code`.
int say(const char* verb, const std::string& why, int code);
// While this exists, say() prints nothing on the current thread, and keeps its last message here.
class captured_messages {
 public:
  captured_messages();
  ~captured_messages();
  captured_messages(const captured_messages&) = delete;
  captured_messages& operator=(const captured_messages&) = delete;
  const std::string& last() const { return last_; }

 private:
  mutable std::string last_;
};
// Returns true for the values that turn a switch on, such as "true" and "1".
bool is_switched_on(const std::string& value);
// For code that several commands share: the one whose flags were parsed last.
const char* running_verb();
// Ends the process by the signal that it was sent, so that a shell's loop around it ends, too.
[[noreturn]] void end_by(int signal);

inline constexpr const char* repeatable_preset = "...";

// A command, as its help, its man page, its completions and the reference show it.
struct command_facts {
  struct flag {
    std::string name;
    std::string preset;    // or repeatable_preset
    std::string help;      // one line, of any length
    std::string variable;  // of the environment; empty: none
    bool takes_value = true;
    std::vector<std::string> also = {};  // other spellings, with their dashes
  };
  std::string verb;
  std::string summary;
  std::string arguments;
  std::vector<flag> flags;           // by name
  std::vector<std::string> secrets;  // variables that have no flag
};
// Runs nothing of the command.
command_facts facts_of(int (*run)(const std::vector<std::string>& args));
// While facts_of() asks: nothing but flags is to be looked at.
bool only_described();
// Its environment variables, which are those of its flags.
std::vector<std::string> variables_of(int (*run)(const std::vector<std::string>& args));

class flags {
 public:
  // `arguments` is what usage shows behind the subcommand, such as "[flags] <ingester>...".
  flags(std::string verb, std::string summary, std::string arguments = "[flags]");

  void add(const std::string& name, std::string& value, const std::string& help);
  void add(const std::string& name, bool& value, const std::string& help);
  void add(const std::string& name, duration& value, const std::string& help);
  void add(const std::string& name, std::uint64_t& value, const std::string& help);
  // A number of bytes, also as "150KB" or "2GiB".
  void add_bytes(const std::string& name, std::uint64_t& value, const std::string& help);
  // Nothing where it is not given.
  void add(const std::string& name, std::optional<std::uint64_t>& value, const std::string& help);
  // Repeatable.
  void add(const std::string& name, std::vector<std::string>& values, const std::string& help);
  // Also with commas between them: an environment variable stands there once.
  void add_names(const std::string& name, std::vector<std::string>& values,
                 const std::string& help);
  // The same as one text, with commas between all that were given.
  void add_joined(const std::string& name, std::string& value, const std::string& help);
  // Every command that prints data calls one of these two, and so takes both -json and -o json.
  // For text or JSON. A command that already has another -o keeps it.
  void add_json(bool& value, const std::string& help = "print JSON");
  // For more formats than those. The command checks the value.
  void add_formats(std::string& value, const std::string& help);
  // Adds a switch whose value is needed before parse(), and therefore comes from peek().
  void add_early_switch(const std::string& name, const std::string& help);
  // Given by its environment variable alone: who types it is told why not.
  void add_secret(const std::string& name, std::string& value);
  // Takes the bare arguments, as they were typed.
  void add_positional(std::vector<std::string>& values);

  // Nothing where the flags are read; else the exit code, everything having been said.
  std::optional<int> parse(const std::vector<std::string>& args);
  // The first `count` arguments were not typed: later ones replace them without a warning.
  void begin_with_presets(std::size_t count) { presets_ = static_cast<std::uint32_t>(count); }
  // The variables of flags that are added from now on, but for secrets, have the command's name in
  // front: what is exported for another command must not reach this one.
  void own_variables() { own_variables_ = true; }
  // Those of them that were typed.
  std::vector<std::string> typed_with_own_variable() const;
  // Another tool's name for the flag `ours`, which is taken as if it were that.
  void also(const std::string& theirs, const std::string& ours) { also_.emplace(theirs, ours); }
  // The help, with all flags or only the common ones.
  std::string usage(bool all) const;
  // The index of the first argument that is neither a flag nor its value; args.size() if none is.
  std::size_t first_word(const std::vector<std::string>& args) const;
  // Returns the last value of each known flag in `args`, without validating anything.
  std::map<std::string, std::string> peek(const std::vector<std::string>& args) const;
  const std::string& verb() const { return verb_; }
  // Of the environment, by which the flag is given, too.
  std::string variable(std::string_view name) const;
  // Says what is wrong with the value of -name; returns exit_usage.
  int wrong(const std::string& name, const std::string& why) const;
  // Like wrong(), but names the line of this value if the -config file has a list of values.
  int wrong_value(const std::string& name, std::optional<std::string_view> value,
                  const std::string& reason) const;
  // Adds a line to every later error about a flag's value.
  void add_to_errors(const std::string& line) { error_notes_.append("\n").append(line); }
  bool is_repeatable(std::string_view name) const;
  // Whether there is a flag of that name.
  bool has(std::string_view name) const { return find(name) != nullptr; }
  // The flag of that name, also where each of its dots and dashes is a "_"; empty: there is none.
  std::string spelt(std::string_view name) const;
  // True where the flag or its environment variable was given.
  bool given(const std::string& name) const;
  // True where it was typed: what an environment holds for all commands may mean nothing to one.
  bool typed(const std::string& name) const;
  // Returns the flags that were typed, except for switches that stay off, as in -regex=false.
  std::vector<std::string> typed_names() const;
  // Returns the last value that was given. Returns nullopt if none was, or if a switch is off.
  std::optional<std::string> value(const std::string& name) const;
  // Returns all values of a repeatable flag, the last value of another, and none for a switch.
  std::vector<std::string> values(const std::string& name) const;
  const std::vector<std::string>& words() const { return words_; }
  // How many bare arguments stood in front of the flag, where it was first given.
  std::size_t words_before(const std::string& name) const;

 private:
  struct line {
    std::string name;
    std::string preset;
    std::string help;
    bool takes_value;
    bool number = false;
    bool respelt = false;  // -json or -o, read as the other one; it has no variable
  };
  // Of an argument "-iC3": its flags, each with its value; the last may still want one.
  using bundle = std::vector<std::pair<std::string, std::optional<std::string>>>;
  std::string variable_of(const std::string& name) const;
  void add_parsed(const std::string& name, const std::string& preset, const std::string& help,
                  std::function<result<>(const std::string&)> read, bool takes_value = true);
  void add_values(const std::string& name, const std::string& help,
                  std::function<void(const std::vector<std::string>&)> take);
  CLI::Option* declare(const std::string& name, const std::string& preset, const std::string& help,
                       CLI::Option* option, bool takes_value = true);
  command_facts describe() const;
  const line* find(std::string_view name) const;
  bool is_help(const std::string& arg) const;
  std::optional<bundle> read_argument(const std::string& arg) const;
  std::optional<bundle> read_letters(std::string_view letters) const;
  std::string hint(std::string_view name) const;
  void warn_of_repeat(const std::string& name) const;
  result<std::vector<std::string>> normalise(const std::vector<std::string>& args);

  CLI::App app_;
  std::string verb_;
  std::string summary_;
  std::string arguments_;
  std::string error_notes_;
  std::vector<line> lines_;
  std::map<std::string, std::string, std::less<>> also_;
  std::map<std::string, std::string*, std::less<>> secrets_;
  std::vector<std::string>* positional_ = nullptr;  // null: it takes none
  std::vector<std::string> words_;                  // for it
  bool help_wanted_ = false;
  bool own_variables_ = false;
  std::uint32_t presets_ = 0;
  std::set<std::string, std::less<>> with_own_variable_;
  std::map<std::string, std::size_t> words_before_;
};

}  // namespace oklog::cmd
