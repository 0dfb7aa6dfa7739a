// Logs which settings of a running node or agent would change on a restart. Changed inputs are
// applied by input::agent_inputs instead. Use this class only on the event loop's thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cmd/oklog/config_flags.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "server/config_state.h"

namespace oklog::cmd {

class config_watch {
 public:
  // Reads and checks all flags again, as at startup. If they are invalid, it calls say() and
  // returns an exit code. It runs on another thread, so it must not use shared objects.
  using reader = std::function<std::optional<int>(configured_words& to)>;

  // `f` and `running` are the settings in effect. `has_agent` is true if the process reads inputs.
  config_watch(env::environment env, const flags& f, configured_words running, bool has_agent,
               reader read);

  // Watches until `main` ends, and returns its exit code.
  env::awaitable<int> run_beside(env::awaitable<int> main);
  // Checks the config immediately, and logs the result even if it has not changed.
  void reload();

  const node::config_state& state() const { return state_; }
  // Returns a warning about settings that are not in effect, or an empty string.
  std::string agent_warning() const;

 private:
  struct file_read_once {
    std::string flag;
    std::string path;
    std::string text;
  };
  struct findings {
    std::string error;
    std::vector<std::string> changed;
    std::vector<std::string> doubts;
    std::vector<std::string> mistakes = {};
  };

  env::awaitable<void> watch();
  findings look(bool forced);
  findings compare() const;
  void report(const findings& found, bool forced);

  env::environment env_;
  configured_words running_;
  bool has_agent_;
  reader read_;
  std::vector<file_read_once> files_;
  std::optional<std::string> text_;  // The config had this text when `of_text_` was computed.
  findings of_text_;
  std::vector<std::string> logged_doubts_;
  node::config_state state_;
  env::event asked_;
  bool forced_ = false;
};

}  // namespace oklog::cmd
