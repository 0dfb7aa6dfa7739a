// Combines the inputs from an agent's flags, config and fleet into one reconfigurable input.

#include <algorithm>
#include <optional>
#include <set>

#include "input/config_entry.h"
#include "input/config_values.h"
#include "input/configured_set.h"
#include "oklog/base/error_cause.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/input/config.h"
#include "oklog/input/file_overlaps.h"

namespace oklog::input {

result<agent_config> read_given(const given_input& given);
// Restricts an input to the allowed paths. Fails with `conflict` if the input is not allowed.
result<> limit_to(const allowance& allowed, agent_config& of_one);
// Removes the inputs that only the machine's owner may enable (commands and externally reachable
// ports) from a remote config. Returns descriptions of the removed inputs.
std::vector<std::string> drop_forbidden(const allowance& allowed, agent_config& from);

namespace {

struct given_part {
  given_input is;
  agent_config read;
};

// Returns `first`, the configured inputs that the fleet does not override, and the fleet's inputs.
template <class T>
std::vector<T> unite(std::vector<T> first, const std::vector<T>& configured,
                     std::vector<T> agent_config::*member, const std::vector<given_part>& given) {
  std::set<std::string> taken;
  for (const given_part& g : given) taken.insert(g.is.name);
  for (const T& one : configured) {
    if (!taken.contains(one.name)) first.push_back(one);
  }
  for (const given_part& g : given) {
    const std::vector<T>& some = g.read.*member;
    first.insert(first.end(), some.begin(), some.end());
  }
  return first;
}

class combined_inputs final : public agent_inputs {
 public:
  combined_inputs(env::environment env, agent_inputs_options options)
      : env_(env),
        typed_(std::move(options.typed)),
        config_(std::move(options.config)),
        source_(std::move(options.source)),
        allowed_(std::move(options.allowed)),
        rules_(wanted_files()),
        files_(env, rules_, std::move(options.own), std::move(options.zones),
               std::move(options.pods)),
        others_(env),
        turn_over_(env.loop) {}

  result<> make_others() {
    auto made = others_.make(wanted_others());
    if (!made && source_) return with_context(source_->name(), made.error());
    return made;
  }

  result<> add_typed(std::vector<journal_rule> rules) override {
    typed_journals_.insert(typed_journals_.end(), rules.begin(), rules.end());
    return others_.make(wanted_others());
  }

  env::awaitable<result<>> run(sink& to) override {
    env::task_group tasks(env_.loop);
    tasks_ = &tasks;
    others_.begin(to);
    log_doubts();
    if (source_) tasks.spawn(follow_config());
    auto ended = co_await files_.run(to);
    tasks.stop();
    co_await tasks.join();
    tasks_ = nullptr;
    turn_over_.notify();
    co_await others_.end();
    co_return ended;
  }

  std::vector<source_status> status() const override {
    std::vector<source_status> all = files_.status();
    overlaps_.add_notes(rules_, all);
    others_.add_status(all);
    return all;
  }

  std::vector<source_status> busy_status() const override {
    std::vector<source_status> all = files_.busy_status();
    others_.add_status(all);
    return all;
  }

  bool has_found_sources() const override { return files_.has_found_sources(); }

  std::uint64_t read_until_ms() const override {
    const std::uint64_t files = files_.read_until_ms();
    return std::min(files, others_.read_until_ms().value_or(files));
  }

  void reload() override {
    others_.reload();
    if (source_) source_->reload();
  }

  env::awaitable<result<>> give(std::vector<given_input> all) override {
    std::vector<given_part> given;
    for (given_input& g : all) {
      auto read = read_new(g);
      if (!read) co_return error_of_input(g.name, read.error());
      given.push_back({std::move(g), std::move(*read)});
    }
    if (tasks_ == nullptr) {  // Before run() starts, apply the change directly.
      given_ = std::move(given);
      (void)co_await apply();
      co_return result<>();
    }
    auto wanted = std::make_shared<change>();
    wanted->given = std::move(given);
    co_return co_await made(std::move(wanted));
  }

  env::awaitable<result<>> reset(std::string name) override {
    if (tasks_ == nullptr) co_return fail(errc::busy, "the agent has not started reading yet");
    auto wanted = std::make_shared<change>();
    wanted->reset = std::move(name);
    co_return co_await made(std::move(wanted));
  }

 private:
  struct change {
    std::vector<given_part> given;
    std::string reset;  // The input to reset. If empty, the change installs the inputs in `given`.
    std::optional<result<>> outcome;
  };

  std::vector<file_rule> wanted_files() const {
    return unite(typed_, config_.files, &agent_config::files, given_);
  }
  // Rules from flags, the config and the fleet share one input if they name the same journal.
  std::vector<configured_input> wanted_others() const {
    return unite(configured_journals(wanted_journals()), config_.others, &agent_config::others,
                 given_);
  }
  std::vector<journal_rule> wanted_journals() const {
    return unite(typed_journals_, config_.journals, &agent_config::journals, given_);
  }

  static error error_of_input(const std::string& name, const error& why) {
    return with_cause(with_context(name, why), {causes::invalid_input, {{"name", name}}});
  }

  // Parses and validates a fleet input, reusing the earlier result if the input is unchanged.
  result<agent_config> read_new(const given_input& g) {
    const auto known = std::find_if(given_.begin(), given_.end(),
                                    [&g](const given_part& part) { return part.is == g; });
    if (known != given_.end()) return known->read;
    TRY_LET(agent_config read, read_given(g));
    TRY(limit_to(allowed_, read));
    // The inputs are created only to validate them. Creating an input opens nothing.
    std::vector<configured_input> others = configured_journals(read.journals);
    others.insert(others.end(), read.others.begin(), read.others.end());
    for (const configured_input& c : others) {
      TRY(c.make(env_));
    }
    return read;
  }

  // Applies the change in one of run()'s tasks, so that run() waits for it before returning.
  env::awaitable<result<>> made(std::shared_ptr<change> wanted) {
    tasks_->spawn(make_change(wanted));
    while (!wanted->outcome) {
      co_await turn_over_.wait();
      const bool stopped = co_await env::is_cancelled();
      if (stopped || tasks_ == nullptr) co_return fail(errc::cancelled, "the inputs have stopped");
    }
    co_return *wanted->outcome;
  }

  env::awaitable<void> make_change(std::shared_ptr<change> wanted) {
    const auto turn = co_await take_turn();
    if (!turn) co_return;
    result<> outcome;
    if (wanted->reset.empty()) {
      given_ = std::move(wanted->given);
      (void)co_await apply();
    } else {
      outcome = co_await begin_anew(wanted->reset);
    }
    wanted->outcome = std::move(outcome);
    end_turn();
  }

  env::awaitable<result<>> begin_anew(std::string name) {
    const auto named = std::find_if(given_.begin(), given_.end(), [&name](const given_part& part) {
      return part.is.name == name;
    });
    if (named == given_.end()) co_return fail(errc::not_found, name + ": there is no such input");
    const agent_config read = named->read;
    if (!read.others.empty()) {
      const bool kafka = read.others.front().needs == configured_input::need::kafka;
      co_return fail(errc::invalid, name + " cannot be read again because " +
                                        (kafka ? "Kafka keeps one offset for the whole consumer "
                                                 "group. Configure a different group instead"
                                               : "its past output is not saved"));
    }
    const std::vector<std::vector<journal_rule>> journals = by_place(wanted_journals());
    for (const std::vector<journal_rule>& of_one : journals) {
      const bool concerned = std::any_of(of_one.begin(), of_one.end(),
                                         [&name](const journal_rule& r) { return r.name == name; });
      if (!concerned) continue;
      std::string key = configured_journals(of_one).front().key;
      CO_TRY(co_await others_.begin_anew(std::move(key)));
    }
    if (read.files.empty()) co_return result<>();
    co_return co_await files_.reset(std::move(name));
  }

  env::awaitable<void> follow_config() {
    for (;;) {
      std::string known = config_.text;
      const result<std::string> text = co_await source_->next(std::move(known));
      if (!text) co_return;
      const auto turn = co_await take_turn();
      if (!turn) co_return;
      co_await take_config(*text);
      end_turn();
    }
  }

  env::awaitable<void> take_config(const std::string& text) {
    auto read = read_config(text, config_.variables);
    // Other sources reject mistakes themselves, except in the config that the agent starts with.
    if (read && !read->mistakes.empty() && source_->is_local()) {
      read = fail(errc::invalid, read->mistakes.front());
    }
    if (!read) {
      if (!source_->has_flags()) {
        env_.log.error("the config is invalid; keeping the previous config",
                       {{"why", with_context(source_->name(), read.error()).what}});
      }
      config_.text = text;
      co_return;
    }
    for (const std::string& what : refused_of(*read)) {
      env_.log.error(
          "skipping an input in the config because it is not allowed on this machine; allow it "
          "with -fleet.allow",
          {{"input", what}, {"config", source_->name()}, {"flag", "-fleet.allow"}});
    }
    if (!source_->has_flags() && !read->flags.empty()) {
      read->doubts.emplace_back(
          "only inputs are read from etcd, so the other settings are ignored");
    }
    read->doubts.insert(read->doubts.end(), read->mistakes.begin(), read->mistakes.end());
    config_ = std::move(*read);
    log_doubts();
    const bool changed = co_await apply();
    if (!changed) co_return;
    const std::size_t inputs = config_.inputs() + typed_.size();
    env_.log.info("reloaded the config", {{"file", source_->name()}, {"inputs", inputs}});
  }

  void log_doubts() const {
    if (!source_) return;
    for (const std::string& doubt : config_.doubts) {
      env_.log.warn("the config may not do what you expect",
                    {{"file", source_->name()}, {"why", doubt}});
    }
  }

  std::vector<std::string> refused_of(agent_config& read) const {
    if (source_->is_local()) return {};
    return drop_forbidden(allowed_, read);
  }

  // Applies the current configuration. Returns false if nothing changed.
  env::awaitable<bool> apply() {
    std::vector<configured_input> others = wanted_others();
    const bool others_changed = co_await others_.change(std::move(others));
    std::vector<file_rule> rules = wanted_files();
    if (rules == rules_) co_return others_changed;
    rules_ = rules;
    files_.configure(std::move(rules));
    co_return true;
  }

  // Waits until no other change is in progress. Can fail with `cancelled`.
  env::awaitable<result<>> take_turn() {
    while (changing_) {
      co_await turn_over_.wait();
      const bool stopped = co_await env::is_cancelled();
      if (stopped) co_return fail(errc::cancelled, "the inputs have stopped");
    }
    changing_ = true;
    co_return result<>();
  }
  void end_turn() {
    changing_ = false;
    turn_over_.notify();
  }

  env::environment env_;
  std::vector<file_rule> typed_;
  std::vector<journal_rule> typed_journals_;
  agent_config config_;
  std::unique_ptr<config_source> source_;
  allowance allowed_;
  std::vector<given_part> given_;
  std::vector<file_rule> rules_;
  file_input files_;
  mutable file_overlaps overlaps_;
  configured_set others_;
  env::task_group* tasks_ = nullptr;  // Null unless run() is in progress.
  env::event turn_over_;
  bool changing_ = false;
};

}  // namespace

result<std::unique_ptr<agent_inputs>> make_agent_inputs(env::environment env,
                                                        agent_inputs_options options) {
  auto made = std::make_unique<combined_inputs>(env, std::move(options));
  TRY(made->make_others());
  return std::unique_ptr<agent_inputs>(std::move(made));
}

result<agent_config> read_given(const given_input& given) {
  if (given.text.empty()) return agent_config();
  // The text is generated JSON that the cluster has accepted, so it is not checked for mistakes.
  TRY_LET(yaml_file file, load_yaml(given.text));
  file.documents.resize(1);
  yaml_node& node = file.documents.front();
  if (!node.is_map()) {
    return wrong(node, given.name, "expected an input, such as {\"path\": \"/var/log/*.log\"}");
  }
  if (node["name"] && node["name"].text != given.name) {
    return wrong(node["name"], part_of(given.name, "name"),
                 "this name differs from the name that the input already has");
  }
  if (!node["name"]) {
    yaml_entry& name = node.entries.emplace_back();
    name.key.text = "name";
    name.value.type = yaml_node::kind::scalar;
    name.value.text = given.name;
  }
  agent_config out;
  TRY(read_entry(node, given.name, out));
  return out;
}

namespace {

using need = configured_input::need;

bool is_allowed(const allowance& allowed, const configured_input& c) {
  switch (c.needs) {
    case need::kafka:
      return allowed.kafka;
    case need::host:
      return allowed.host;
    case need::socket:
      return allowed.socket;
    case need::open_socket:
      return allowed.open_socket;
    case need::exec:
      return allowed.exec;
  }
  return false;
}

std::string name_of(need what) {
  switch (what) {
    case need::kafka:
      return "Kafka";
    case need::host:
      return "host";
    case need::socket:
      return "socket";
    case need::open_socket:
      return "a socket that other machines can connect to";
    case need::exec:
      return "exec";
  }
  return "that";
}

}  // namespace

std::vector<std::string> drop_forbidden(const allowance& allowed, agent_config& from) {
  std::vector<std::string> refused;
  std::erase_if(from.others, [&](const configured_input& c) {
    const bool for_owner = c.needs == need::exec || c.needs == need::open_socket;
    if (!for_owner || is_allowed(allowed, c)) return false;
    refused.push_back((c.name.empty() ? "" : c.name + ": ") + name_of(c.needs));
    return true;
  });
  return refused;
}

result<> limit_to(const allowance& allowed, agent_config& of_one) {
  const auto refuse = [&allowed](const std::string& what) {
    return fail(errc::conflict, "-fleet.allow on this machine does not allow " + what +
                                    ". It allows: " + to_text(allowed));
  };
  for (file_rule& r : of_one.files) {
    r.within = allowed.files;
    if (!allowed.files) continue;
    for (const std::string& path : r.paths) {
      if (!lies_within(*allowed.files, path)) return refuse(path);
    }
  }
  for (const journal_rule& r : of_one.journals) {
    if (!allowed.journal) return refuse("the journal");
    const bool elsewhere = !r.place.empty() && allowed.files;
    if (elsewhere && !lies_within(*allowed.files, r.place)) return refuse(r.place);
  }
  for (const configured_input& c : of_one.others) {
    if (!is_allowed(allowed, c)) return refuse(name_of(c.needs));
  }
  return {};
}

result<> check_allowed(const given_input& given, const allowance& allowed) {
  TRY_LET(agent_config read, read_given(given));
  return limit_to(allowed, read);
}

}  // namespace oklog::input
