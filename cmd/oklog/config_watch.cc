#include "cmd/oklog/config_watch.h"

#include <algorithm>
#include <set>
#include <utility>

#include "oklog/env/task_group.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr duration config_look_every = std::chrono::seconds(2);
constexpr std::uint64_t watched_file_bytes_max = std::uint64_t{4} << 20;
constexpr std::size_t config_error_bytes_max = 400;

// The files that these flags name are read only at startup, unlike the access file.
constexpr const char* flags_of_files_read_once[] = {"ingest.fluent-key", "kafka.settings"};

// Returns nullopt for a pipe, which must not be read again, and for a file that cannot be read.
std::optional<std::string> text_of_regular_file(env::filesystem& fs, const std::string& path) {
  const auto facts = fs.facts_of(path);
  if (!facts || facts->kind != env::file_kind::regular) return std::nullopt;
  auto text = env::read_given_file(fs, path, watched_file_bytes_max);
  if (!text) return std::nullopt;
  return std::move(*text);
}

// Values are left out, because they may be secrets.
std::vector<std::string> changed_settings(const configured_words& from,
                                          const configured_words& to) {
  std::set<std::string> names;
  for (const auto* one : {&from, &to}) {
    const auto& other = one == &from ? to.settings : from.settings;
    for (const auto& [name, values] : one->settings) {
      const auto same = other.find(name);
      if (same == other.end() || same->second != values) names.insert(name);
    }
  }
  std::vector<std::string> out;
  out.reserve(names.size());
  for (const std::string& name : names) {
    const bool overridden = from.overridden.contains(name);
    out.push_back(overridden ? name + " (only if you also remove that flag from the command line)"
                             : name);
  }
  return out;
}

}  // namespace

config_watch::config_watch(env::environment env, const flags& f, configured_words running,
                           bool has_agent, reader read)
    : env_(env),
      running_(std::move(running)),
      has_agent_(has_agent),
      read_(std::move(read)),
      asked_(env.loop) {
  of_text_.doubts = running_.doubts;
  of_text_.mistakes = running_.mistakes;
  for (const char* flag : flags_of_files_read_once) {
    const std::string path = f.value(flag).value_or("");
    if (path.empty()) continue;
    if (auto text = text_of_regular_file(env_.fs, path)) {
      files_.push_back({flag, path, std::move(*text)});
    }
  }
}

env::awaitable<int> config_watch::run_beside(env::awaitable<int> main) {
  report(of_text_, false);
  env::task_group watching(env_.loop);
  if (!running_.path.empty() || !files_.empty()) watching.spawn(watch());
  const int code = co_await std::move(main);
  watching.stop();
  co_await watching.join();
  co_return code;
}

void config_watch::reload() {
  forced_ = true;
  asked_.notify();
}

std::string config_watch::agent_warning() const {
  if (!state_.error.empty()) {
    return "the configuration is invalid, so this agent would fail to restart: " + state_.error;
  }
  if (!state_.mistake.empty()) {
    return "the configuration has a mistake, so it may be misread and is not reloaded: " +
           state_.mistake;
  }
  if (state_.needs_restart.empty()) return "";
  return "restart this agent to apply these changed settings: " + state_.needs_restart;
}

env::awaitable<void> config_watch::watch() {
  for (;;) {
    if (!forced_) (void)co_await asked_.wait_for(config_look_every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    const bool forced = std::exchange(forced_, false);
    findings found;
    const auto work = [&] { found = look(forced); };
    co_await env::offload(env_.loop, work);
    report(found, forced);
  }
}

// Blocks.
config_watch::findings config_watch::look(bool forced) {
  if (!running_.path.empty()) {
    const auto text = input::read_config_text(env_.fs, running_.path);
    if (!text) return {text.error().what, {}, {}};
    if (forced || text_ != *text) of_text_ = compare();
    text_ = *text;
  }
  findings found = of_text_;
  for (const file_read_once& file : files_) {
    if (text_of_regular_file(env_.fs, file.path) != file.text) {
      found.changed.push_back("the file named by " + file.flag);
    }
  }
  return found;
}

// Blocks.
config_watch::findings config_watch::compare() const {
  const captured_messages messages;
  configured_words now;
  if (read_(now)) return {messages.last(), {}, {}};
  findings found{"", changed_settings(running_, now), std::move(now.doubts),
                 std::move(now.mistakes)};
  if (now.has_inputs && !has_agent_) found.changed.emplace_back("inputs");
  return found;
}

void config_watch::report(const findings& found, bool forced) {
  // An agent already logs the warnings for the config that defines its inputs.
  const bool logged_by_agent = has_agent_ && !running_.settings.contains("config");
  for (const std::string& doubt : found.doubts) {
    if (logged_by_agent || std::ranges::count(logged_doubts_, doubt) > 0) continue;
    env_.log.warn("the config may not do what you expect",
                  {{"file", running_.path}, {"why", doubt}});
  }
  logged_doubts_ = found.doubts;
  node::config_state now{excerpt(found.error, config_error_bytes_max), ""};
  for (const std::string& name : found.changed) {
    now.needs_restart.append(now.needs_restart.empty() ? "" : ", ").append(name);
  }
  if (!found.mistakes.empty()) now.mistake = excerpt(found.mistakes[0], config_error_bytes_max);
  if (now == state_ && !forced) return;
  state_ = now;
  if (!now.error.empty()) {
    env_.log.error(
        "the configuration is invalid, so the previous settings remain in effect. Fix it before "
        "restarting, or the restart will fail",
        {{"why", now.error}});
  } else if (!now.mistake.empty()) {
    for (const std::string& one : found.mistakes) {
      env_.log.warn("the configuration has a mistake, so it may be misread and is not reloaded",
                    {{"why", one}});
    }
  } else if (!now.needs_restart.empty()) {
    env_.log.warn("changed settings take effect only after a restart",
                  {{"settings", now.needs_restart}});
  } else {
    env_.log.info("all configured settings are in effect");
  }
}

}  // namespace oklog::cmd
