#include "cmd/oklog/forward/input_options.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "cmd/oklog/erase_secret.h"
#include "cmd/oklog/flag_places.h"
#include "oklog/base/error_cause.h"
#include "oklog/input/amqp.h"
#include "oklog/input/config.h"
#include "oklog/input/journal.h"
#include "oklog/input/journal_lookup.h"

namespace oklog::cmd {

namespace {

using make_option = std::unique_ptr<input_option> (*)();

// There is one entry for each kind of input. The functions are declared in input_options.h.
constexpr std::initializer_list<make_option> kinds_of_input = {
    make_file_option, make_journal_option, make_mq_option, make_kafka_option, make_machine_option,
};

}  // namespace

input_options make_input_options() {
  input_options all;
  for (const make_option make : kinds_of_input) all.push_back(make());
  return all;
}

result<inputs> make_inputs(const input_options& options, env::environment env, agent_place& place) {
  inputs all;
  for (const auto& option : options) {
    TRY_LET(inputs some, option->make(env, place));
    for (auto& one : some) all.push_back(std::move(one));
  }
  // Two sources with the same name would overwrite each other's position in the spool.
  std::set<std::string> sources;
  for (const auto& one : all) {
    for (const auto& source : one->status()) {
      if (sources.insert(source.name).second) continue;
      return fail(errc::invalid, source.name +
                                     " would be read twice. Specify it only once, either with a "
                                     "flag or in the configuration file");
    }
  }
  return all;
}

bool only_check(const input_options& options) {
  return std::any_of(options.begin(), options.end(),
                     [](const auto& option) { return option->only_checks(); });
}

namespace {

constexpr std::string_view usual_start = "auto";

class journal_option final : public input_option {
 public:
  void declare(flags& to) override {
    to.add("journal", places_,
           "read the systemd journal; give \"this\" for this machine's journal, or the path of a "
           "journal\n"
           "directory or file (repeatable)");
    to.add("journal.unit", units_,
           "read only these units, such as nginx or 'backup-*', like journalctl -u (repeatable)");
    to.add("journal.priority", priority_,
           "read only entries of this priority or higher, such as warning, like journalctl -p");
    to.add("journal.match", matches_,
           "read only entries that match FIELD=value (repeatable); an entry must match one value "
           "of every field that you give");
    to.add("journal.boot", this_boot_, "read only entries from the current boot");
    to.add("journal.start", start_,
           "where to begin reading when the agent first starts: beginning, end, or auto (one day "
           "ago)");
    to.add_names(
        "journal.fields", fields_,
        "journal fields to append to each message in addition to its pid and level, such as _UID;\n"
        "use * for all fields that the program sent, or none for only the message");
  }

  bool wanted() const override {
    return !places_.empty() || !units_.empty() || !priority_.empty() || !matches_.empty() ||
           this_boot_ || !fields_.empty() || start_ != usual_start;
  }

  bool may_give_label(std::string_view name) const override {
    const std::set<std::string_view> names{source_label, "app",    "unit", "boot",
                                           "container",  "stream", "level"};
    return names.contains(name);
  }

  result<inputs> make(env::environment env, agent_place& agent) override {
    inputs out;
    if (!wanted() && !agent.system_journal) return out;
    TRY_LET(const input::journal_rule like, typed_rule(agent));
    if (agent.system_journal && units_.empty() && priority_.empty() && matches_.empty() &&
        !this_boot_) {
      *agent.system_journal = {input::make_journal_lookup(env.fs), like.start};
    }
    std::vector<input::journal_rule> rules;
    for (const std::string& place : places_) {
      auto named = input::parse_journal_place(place);
      if (!named) return at_flag("journal", named.error(), place);
      rules.push_back(like);
      rules.back().place = std::move(*named);
    }
    const bool adds_this = agent.system_journal && std::ranges::count(rules, like) == 0;
    if (rules.empty() || adds_this) rules.push_back(like);
    if (agent.inputs != nullptr) {  // The config's inputs may refer to the same journal.
      const auto added = agent.inputs->add_typed(std::move(rules));
      if (!added) return at_flag("journal", added.error());
      return out;
    }
    for (std::vector<input::journal_rule>& of_one : input::by_place(std::move(rules))) {
      auto made = input::make_journal_input(env, std::move(of_one));
      if (!made) return at_flag("journal", made.error());
      out.push_back(std::move(*made));
    }
    return out;
  }

 private:
  result<input::journal_rule> typed_rule(const agent_place& agent) const {
    input::journal_rule rule;
    rule.format = agent.format;
    // A pattern that was written for the lines of -file would not suit the output of all services.
    const bool is_general = agent.multiline == "auto" || agent.multiline == input::no_multiline;
    if (is_general || !agent.follows_typed_files) rule.multiline = agent.multiline;
    if (rule.multiline.empty() && agent.system_journal) rule.multiline = "auto";
    rule.multiline_is_flag = true;
    rule.units = units_;
    rule.matches = matches_;
    rule.fields = fields_;
    rule.this_boot = this_boot_;
    if (!priority_.empty()) {
      const auto priority = input::parse_journal_priority(priority_);
      if (!priority) return at_flag("journal.priority", priority.error());
      rule.priority = *priority;
    }
    const auto start = input::parse_file_start(start_);
    if (!start) return at_flag("journal.start", start.error());
    rule.start = *start;
    if (auto checked = input::check_rule(rule); !checked) {
      const std::string& key = error_position_of(checked.error()).key;
      const std::string flag = key == "multiline" || key == "format" ? key : "journal." + key;
      return invalid_flag(flag, "-journal: " + checked.error().what);
    }
    return rule;
  }

  std::vector<std::string> places_;
  std::vector<std::string> units_;
  std::string priority_;
  std::vector<std::string> matches_;
  std::vector<std::string> fields_;
  std::string start_{usual_start};
  bool this_boot_ = false;
};

}  // namespace

std::unique_ptr<input_option> make_journal_option() {
  return std::make_unique<journal_option>();
}

namespace {

constexpr std::uint64_t url_bytes_max = std::uint64_t{16} * 1024;
constexpr std::uint64_t prefetch_max = 65'535;  // This limit comes from the AMQP protocol.

class mq_option final : public input_option {
 public:
  void declare(flags& to) override {
    to.add(
        "mq", url_,
        "read messages from RabbitMQ at this URL, such as\n"
        "amqp://user:password@host:5672/vhost?heartbeat=15 (use amqps:// for TLS). Each message\n"
        "becomes one line, and is acknowledged once an ingester has received it");
    to.add(
        "mq.url-file", url_file_,
        "file with the RabbitMQ URL, which is reread before each connection. This is safer than\n"
        "-mq, because other users can briefly see the command line");
    to.add_names("mq.queue", queues_, "RabbitMQ queue to read (repeatable; default: \"oklog\")");
    to.add("mq.declare", declare_, "create a durable queue if the queue does not exist");
    to.add("mq.exchange", exchange_, "bind the queue to this exchange, which must already exist");
    to.add("mq.routing-key", routing_key_, "routing key for the binding to -mq.exchange");
    to.add("mq.prefetch", prefetch_, "maximum number of unacknowledged messages");
    to.add("mq.set-aside", set_aside_,
           "save messages that no ingester can accept in this directory. By default they are\n"
           "rejected, which sends them to the queue's dead-letter exchange if it has one");
  }

  bool wanted() const override { return !url_.empty() || !url_file_.empty() || !queues_.empty(); }

  bool may_give_label(std::string_view name) const override { return name == source_label; }

  result<inputs> make(env::environment env, agent_place& /*place*/) override {
    if (!wanted()) return inputs();
    if (url_.empty() && url_file_.empty()) {
      return invalid_flag("mq.queue",
                          "-mq.queue requires a broker. Specify one with -mq or -mq.url-file");
    }
    if (prefetch_ == 0 || prefetch_ > prefetch_max) {
      return invalid_flag("mq.prefetch", "-mq.prefetch must be from 1 to 65535");
    }
    if (!declare_ && !exchange_.empty()) {
      return invalid_flag("mq.exchange",
                          "-mq.exchange cannot be used with -mq.declare=false, because it has to "
                          "create a binding for the queue");
    }
    // Anyone who can list processes could read a password on the command line.
    const bool typed = erase_from_command_line(url_);
    if (typed && url_.contains('@')) {
      env.log.warn(
          "other users could see the RabbitMQ password on the command line while oklog was "
          "starting. Put the URL in OKLOG_MQ or in a file (-mq.url-file) instead");
    }
    const auto url = [env, typed = url_, file = url_file_]() -> result<std::string> {
      if (file.empty()) return typed;
      return env::read_given_file(env.fs, file, url_bytes_max);
    };
    const auto readable = env.fs.readable_by_others(url_file_);
    if (!url_file_.empty() && readable && *readable) {
      env.log.warn(
          "every user of this machine can read the file with the RabbitMQ password. Restrict it "
          "with chmod 600",
          {{"file", url_file_}});
    }
    inputs out;
    const std::vector<std::string> usual{"oklog"};
    for (const std::string& queue : queues_.empty() ? usual : queues_) {
      if (queue.empty()) return invalid_flag("mq.queue", "-mq.queue: the name is empty");
      auto made = input::make_amqp_input(
          env, {url, queue, exchange_, routing_key_, static_cast<std::uint16_t>(prefetch_),
                declare_, set_aside_});
      if (!made) return at_flag(url_file_.empty() ? "mq" : "mq.url-file", made.error());
      out.push_back(std::move(*made));
    }
    return out;
  }

 private:
  std::string url_;
  std::string url_file_;
  std::vector<std::string> queues_;
  std::string exchange_;
  std::string routing_key_ = "#";
  std::string set_aside_;
  std::uint64_t prefetch_ = 1000;
  bool declare_ = true;
};

}  // namespace

std::unique_ptr<input_option> make_mq_option() {
  return std::make_unique<mq_option>();
}

}  // namespace oklog::cmd
