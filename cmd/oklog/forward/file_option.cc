
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cmd/oklog/erase_secret.h"
#include "cmd/oklog/flag_places.h"
#include "cmd/oklog/forward/input_options.h"
#include "cmd/oklog/forward/kubernetes_flags.h"
#include "cmd/oklog/machine_zones.h"
#include "input/journal/journal_access.h"
#include "oklog/base/byte_count.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/input/config.h"
#include "oklog/input/etcd.h"
#include "oklog/input/file_pattern.h"
#include "oklog/input/first_date.h"
#include "oklog/input/journal.h"
#include "oklog/input/journal_lookup.h"
#include "oklog/input/topics.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {

// Handles `-config etcd://...`, where the agent's config is stored in etcd, and its password.
class etcd_config {
 public:
  void declare(flags& to);
  // `url` is the value of -config. Fails with `invalid` and a message for the user.
  result<std::unique_ptr<input::config_source>> open(env::environment env, const std::string& url,
                                                     const agent_place& place) const;

 private:
  std::string password_;
  std::string password_file_;
};

namespace {

// If the agent read its own output, it would loop forever.
const std::vector<std::string> own_output = {"/proc/self/fd/1", "/proc/self/fd/2"};

// These paths form one pattern, because a pattern that matches no file is reported as a problem,
// and no system has all of these files.
constexpr const char* system_files = "/var/log/{**/*.log,syslog,messages,secure,maillog,cron}";

// Logs a warning if this process cannot read the whole journal.
bool can_read_whole_journal(env::environment env) {
  std::string why = input::journal_trouble(env.fs, "");
  if (why.empty()) {
    const auto reader = input::make_journal_input(env, {input::journal_rule()});
    if (reader) return true;
    why = reader.error().what;
  }
  env.log.warn("cannot read the systemd journal, so only the files in /var/log will be read",
               {{"why", why}});
  return false;
}

// Makes the path absolute, because read positions are saved by absolute path.
std::string whole_path(const std::string& typed) {
  const std::filesystem::path path(typed);
  return (path.is_absolute() ? path : std::filesystem::current_path() / path)
      .lexically_normal()
      .string();
}

// Interprets a -file value as an existing file's name, a pattern, or comma-separated patterns.
std::vector<std::string> typed_patterns(env::filesystem& fs, const std::string& typed) {
  const std::string whole = whole_path(typed);
  if (fs.facts_of(whole)) return {whole};
  std::vector<std::string> list = input::patterns_in_list(typed);
  const std::vector<input::file_rule> rules = {{{whole}}};
  const bool is_one = list.empty() || input::patterns_without_files(fs, rules).empty();
  if (is_one) return {whole_path(input::with_home(typed))};
  for (std::string& one : list) one = whole_path(input::with_home(one));
  return list;
}

class file_option final : public input_option {
 public:
  void declare(flags& to) override {
    to.add("system", system_,
           "follow this machine's logs: the systemd journal and /var/log/**/*.log. Files that "
           "duplicate the journal, such as syslog, messages and auth.log, are read only if the "
           "journal is unreadable");
    to.add("file", paths_,
           "follow the files that match this pattern, such as '/var/log/**/*.log', across rotation "
           "and restarts (repeatable)");
    to.add("exclude", exclude_,
           "skip files whose name or full path matches this pattern (repeatable)");
    to.add(
        "start", start_,
        "where to begin reading files that already exist when the agent first starts: beginning, "
        "end, or auto (the beginning, unless the file has not changed for over a day)");
    to.add(
        "multiline", multiline_,
        "join multi-line messages: auto (stack traces and indented lines), dated (lines without "
        "a timestamp continue the previous one), none, or a regex that matches the first line of "
        "a message (default: auto for -system and for followed files in a known log format)");
    to.add("format", format_,
           "log format of the lines, such as postgresql, or none (default: recognised from the "
           "lines; see `oklog formats`)");
    to.add("formats", formats_file_,
           "YAML file with custom log formats, which is reloaded when it changes");
    to.add("new-defaults", new_defaults_,
           "join multi-line entries and name services after their programs, even if an earlier "
           "version began to read these logs. The agent remembers this choice");
    to.add("time", time_,
           "which timestamp each line gets: now (the time it is read), line (the timestamp in its "
           "text), or auto (the timestamp in its text if the line was written over a minute ago)");
    to.add("zone", zone_,
           "time zone for timestamps that have none, such as UTC, +02:00 or Europe/Berlin "
           "(default: detected from the file's new lines, or else this machine's zone)");
    to.add("limit", limit_,
           "read at most this many bytes per second from these files, such as 2MB");
    to.add("pod-labels", pod_labels_,
           "add these pod labels, such as app,team, to lines from Kubernetes containers; a "
           "workload label with the name of the pod's owner is added too");
    to.add("config", config_,
           "configuration file with flags and inputs, or a directory of such files. They are "
           "reloaded when they change, and the command line takes precedence. You can also give a "
           "LogAgent key in etcd, such as etcd://e1:2379/logagent/%s/collect_config");
    to.add("config.check", check_, "check -config and the flags, then exit");
    etcd_.declare(to);
    kubernetes_.declare(to);
  }

  bool wanted() const override { return wanted_by_name() || !config_.empty(); }
  bool wanted_by_name() const override {
    return system_ || !paths_.empty() || check_ || kubernetes_.given();
  }
  bool only_checks() const override { return check_; }

  bool may_give_label(std::string_view name) const override {
    if (system_ && make_journal_option()->may_give_label(name)) return true;
    if (!system_ && paths_.empty() && config_.empty())
      return name == "namespace" || name == source_label;
    input::file_rule rule;
    rule.pod_labels = pod_labels();
    // With -config, an input with this label may be added at any time.
    return !config_.empty() || input::may_have_label(rule, name);
  }

  result<inputs> make(env::environment env, agent_place& place) override {
    TRY(prepare_formats(env.fs, place));
    std::vector<input::file_rule> typed;
    if (system_ || !paths_.empty()) {
      if (system_ && can_read_whole_journal(env)) {
        place.system_journal = std::make_shared<input::system_journal>();
      }
      place.follows_typed_files = !paths_.empty();
      TRY_LET(typed, typed_rules(env.fs, place.system_journal));
      const result<> zone = check_zone(typed.front(), *place.zones);
      if (!zone) return invalid_flag("zone", zone.error().what);
    } else if (!zone_.empty()) {
      return invalid_flag(
          "zone",
          "-zone applies only to -file. For an input in -config, set its zone option instead");
    } else if (!pod_labels_.empty()) {
      return invalid_flag(
          "pod-labels",
          "-pod-labels applies only to -file. For an input in -config, set pod_labels instead");
    }
    std::vector<std::string> own = own_output;
    own.insert(own.end(), place.own.begin(), place.own.end());
    TRY_LET(inputs out, kubernetes_.make_events(env));
    TRY_LET(const std::shared_ptr<input::pod_table> pods, kubernetes_.make_pods(env));
    if (config_.empty() && check_) return fail(errc::invalid, "-config.check requires -config");
    if (config_.empty() && !place.by_fleet) {
      if (pods && pod_labels_.empty()) {
        return invalid_flag("kubernetes.node",
                            "-kubernetes.node has no effect without -pod-labels");
      }
      if (!typed.empty()) {
        out.push_back(
            std::make_unique<input::file_input>(env, std::move(typed), own, place.zones, pods));
      }
      return out;
    }
    input::agent_inputs_options options;
    if (input::is_etcd_url(config_)) {
      if (check_)
        return invalid_flag("config.check",
                            "-config.check can check only files, not a configuration in etcd");
      TRY_LET(options.source, etcd_.open(env, config_, place));
    } else if (!config_.empty()) {
      TRY_LET(options.config, input::load_config(env.fs, config_, place.variables));
      for (const input::file_rule& rule : options.config.files) {
        const auto gives = [&rule](std::string_view name) { return may_have_label(rule, name); };
        const auto at_value = [&](const char* key, const std::string& value, result<> checked) {
          if (checked) return checked;
          const std::string line = input::place_of_input_value(options.config, key, value);
          return result<>(with_context(config_ + line, checked.error()));
        };
        const std::string& topic = rule.topic;
        TRY(at_value("topic", topic, input::check_topic_labels(topic, place.labels, gives)));
        TRY(at_value("zone", rule.zone, check_zone(rule, *place.zones)));
        TRY(at_value("format", rule.format, check_format(rule.format, "format", place)));
      }
      options.source = input::make_config_file(env, config_);
    }
    options.typed = std::move(typed);
    options.own = std::move(own);
    options.zones = place.zones;
    if (!place.state.empty()) options.own.push_back(place.state);
    options.pods = pods;
    options.allowed = place.allowed;
    const std::size_t count = options.typed.size() + options.config.inputs();
    const std::vector<std::string> doubts = options.config.doubts;
    std::vector<input::file_rule> rules = options.typed;
    rules.insert(rules.end(), options.config.files.begin(), options.config.files.end());
    TRY_LET(auto all, input::make_agent_inputs(env, std::move(options)));
    place.inputs = all.get();
    if (check_) {
      for (const std::string& doubt : doubts) std::fprintf(stderr, "%s\n", excerpt(doubt).c_str());
      std::printf("%s is valid: %zu input%s\n", excerpt(config_).c_str(), count,
                  count == 1 ? "" : "s");
      for (const std::string& pattern : input::patterns_without_files(env.fs, rules)) {
        std::printf("no file matches %s yet\n", excerpt(pattern).c_str());
      }
    }
    out.push_back(std::move(all));
    return out;
  }

  result<> apply_once(const flags& from, env::environment env,
                      const std::vector<std::string>& files,
                      node::forward_config& config) override {
    if (from.typed("pod-labels")) {
      return invalid_flag("pod-labels", "-pod-labels applies only to -file");
    }
    TRY(apply_piped_format(from, env.fs, config));
    const auto time = input::parse_line_time(time_);
    if (!time) return at_flag("time", time.error());
    const std::uint64_t written = last_written(env.fs, files);
    const wall_time now = env.clock.now();
    const bool lay_there =
        written != 0 &&
        from_unix_ms(static_cast<std::int64_t>(written)) + std::chrono::minutes(1) < now;
    const bool by_line =
        from.typed("time") &&
        (*time == input::line_time::line || (*time == input::line_time::automatic && lay_there));
    if (!by_line) {
      if (!zone_.empty())
        return invalid_flag(
            "zone",
            "-zone applies only to timestamps in the text of lines. Add -time line to use them");
      if (!from.typed("time") && !files.empty() && ::isatty(STDERR_FILENO) == 1) {
        (void)say("forward",
                  "lines are timestamped with the current time. To use the timestamps in their "
                  "text, add -time line",
                  exit_done);
      }
      return {};
    }
    const auto zones = machine_zones(env);
    TRY_LET(const env::zone_ptr zone, zones->named(zone_.empty() ? "local" : zone_));
    config.dates = input::own_dates{zone, written};
    for (const std::string& file : files.empty() ? std::vector<std::string>{"-"} : files) {
      config.dates->slashes = input::date_order_in(env.fs, file == "-" ? "/dev/stdin" : file, zone);
      if (config.dates->slashes != date_text::order::unsaid) break;
    }
    return {};
  }

 private:
  // An agent in a fleet may receive the format later.
  static result<> check_format(const std::string& name, const char* key, const agent_place& place) {
    if (name.empty() || name == no_format || place.by_fleet) return {};
    const auto format = place.formats->known().require(name);
    if (format) return {};
    const std::string& reason = format.error().what;
    const std::string file = excerpt(name, 64) + ".yaml";
    return fail(errc::invalid, key + (": " + reason) + (reason.ends_with('?') ? "" : ".") +
                                   " Without -fleet, this command does not read the cluster's "
                                   "formats. To use one, run `oklog formats show " +
                                   excerpt(name, 64) + " > " + file + "` and add -formats " + file);
  }

  result<> prepare_formats(env::filesystem& fs, agent_place& place) const {
    if (!formats_file_.empty()) {
      const auto loaded = place.formats->load_file(fs, formats_file_);
      if (!loaded) return at_flag("formats", loaded.error());
    }
    if (new_defaults_) place.formats->request_new_defaults();
    place.format = format_;
    place.multiline = input::parse_multiline(multiline_);
    const result<> known = check_format(format_, "-format", place);
    return known ? known : invalid_flag("format", known.error().what);
  }

  result<> apply_piped_format(const flags& from, env::filesystem& fs,
                              node::forward_config& config) const {
    agent_place place;
    place.formats = config.formats;
    TRY(prepare_formats(fs, place));
    // OKLOG_MULTILINE is meant for this machine's agent, and has never joined piped lines.
    config.piped = input::piped_format{format_, from.typed("multiline") ? place.multiline : ""};
    input::file_rule rule{{"-"}};
    rule.multiline = config.piped->multiline;
    return input::check_rule(rule);
  }

  // Returns the latest modification time of the files in Unix milliseconds, or 0 if there are none.
  static std::uint64_t last_written(env::filesystem& fs, const std::vector<std::string>& files) {
    std::int64_t last = 0;
    for (const std::string& file : files) {
      if (const auto facts = fs.facts_of(file)) last = std::max(last, unix_ms(facts->modified));
    }
    return static_cast<std::uint64_t>(last);
  }

  // The time zone is checked here, not during parsing, because only some machines may have it.
  static result<> check_zone(const input::file_rule& rule, env::time_zones& zones) {
    if (rule.zone.empty()) return {};
    if (auto zone = zones.named(rule.zone); !zone) return with_context("zone", zone.error());
    return {};
  }

  std::vector<std::string> pod_labels() const {
    std::vector<std::string> names;
    for (const std::string& list : pod_labels_) {
      for (const std::string_view name : split(list, ',')) names.emplace_back(trim(name));
    }
    return names;
  }

  // -system has its own rule, so that -file can select files that -system excludes.
  result<std::vector<input::file_rule>> typed_rules(
      env::filesystem& fs, const std::shared_ptr<input::system_journal>& journal) const {
    std::vector<input::file_rule> rules;
    if (!paths_.empty()) {
      TRY_LET(rules.emplace_back(), typed_rule(fs, paths_));
    }
    if (system_) {
      TRY_LET(rules.emplace_back(), typed_rule(fs, {system_files}));
      rules.back().is_system = true;
      rules.back().journal = journal;
      if (journal) rules.back().exclude.emplace_back(input::copies_of_journal);
    }
    return rules;
  }

  result<input::file_rule> typed_rule(env::filesystem& fs,
                                      const std::vector<std::string>& paths) const {
    input::file_rule rule;
    for (const std::string& path : paths) {
      if (path.empty()) return invalid_flag("file", "-file: the pattern is empty");
      for (const std::string& one : typed_patterns(fs, path)) rule.paths.push_back(one);
    }
    rule.exclude = exclude_;
    rule.pod_labels = pod_labels();
    rule.multiline = input::parse_multiline(multiline_);
    rule.format = format_;
    auto start = input::parse_file_start(start_);
    if (!start) return at_flag("start", start.error());
    rule.start = *start;
    auto time = input::parse_line_time(time_);
    if (!time) return at_flag("time", time.error());
    rule.time = *time;
    rule.zone = zone_;
    if (!limit_.empty()) {
      auto limit = parse_bytes(limit_);
      if (!limit) return at_flag("limit", limit.error());
      rule.bytes_a_second = *limit;
    }
    if (auto checked = input::check_rule(rule); !checked) {
      const std::string& key = error_position_of(checked.error()).key;
      return invalid_flag(key == "pod_labels" ? "pod-labels" : key, checked.error().what);
    }
    return rule;
  }

  std::vector<std::string> paths_;
  std::vector<std::string> exclude_;
  std::vector<std::string> pod_labels_;
  std::string start_ = "auto";
  std::string multiline_;
  std::string format_;
  std::string formats_file_;
  std::string time_ = "auto";
  std::string zone_;
  std::string limit_;
  std::string config_;
  etcd_config etcd_;
  kubernetes_flags kubernetes_;
  bool system_ = false;
  bool check_ = false;
  bool new_defaults_ = false;
};

}  // namespace

std::unique_ptr<input_option> make_file_option() {
  return std::make_unique<file_option>();
}

void etcd_config::declare(flags& to) {
  to.add_secret("config.password", password_);
  to.add("config.password-file", password_file_,
         "file with the password for the user in -config etcd://user@... (default: the value of "
         "OKLOG_CONFIG_PASSWORD)");
}

result<std::unique_ptr<input::config_source>> etcd_config::open(env::environment env,
                                                                const std::string& url,
                                                                const agent_place& place) const {
  (void)erase_from_command_line(password_);
  // Anyone who can list processes could read a password on the command line.
  const bool has_password = url.find(':', url.find("://") + 1) < url.rfind('@');
  if (url.rfind('@') != url.npos && has_password && erase_from_command_line(url)) {
    env.log.warn(
        "other users could see the etcd password on the command line while oklog was starting. Put "
        "it in OKLOG_CONFIG_PASSWORD or in a file (-config.password-file) instead");
  }
  auto made = input::make_etcd_source(
      env, {url, password_, password_file_, place.id, place.state, place.ca});
  if (!made) return at_flag("config", made.error());
  return made;
}

}  // namespace oklog::cmd
