// `oklog config` exports a cluster's rules as YAML files and applies such files.
#include "cmd/oklog/config/config.h"

#include <cstdio>

#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/verbs.h"
#include "oklog/env/real.h"

namespace oklog::cmd {
namespace {

std::optional<int> check_config_usage(const flags& f, const std::string& action,
                                      const config_options& o) {
  const bool applies = action == "apply";
  if (applies ? o.paths.empty() : (action != "export" || o.paths.size() > 1)) {
    return say("config", "expected `export`, `export FILE|DIR` or `apply FILE|DIR`.", exit_usage);
  }
  for (const char* name : {"dry-run", "yes", "prune", "anyway", "set"}) {
    if (!applies && f.typed(name)) return f.wrong(name, "applies only to `oklog config apply`");
  }
  if (!applies) {
    if (!o.json || o.paths.empty()) return std::nullopt;
    return f.wrong("json", "prints to standard output, so it cannot be combined with a path");
  }
  if (f.typed("secrets")) return f.wrong("secrets", "applies only to `oklog config export`");
  if (f.given("set") && !document::valid_name(o.set)) {
    return f.wrong("set", "expected a name of up to 64 letters, digits, _, . and -");
  }
  if (o.prune && o.set.empty()) {
    return f.wrong("prune",
                   "requires -set NAME, because it removes only objects that were applied earlier "
                   "with the same -set");
  }
  if (o.yes && o.dry_run) return f.wrong("yes", "has no effect with -dry-run");
  if (o.json && !o.yes && !o.dry_run) return f.wrong("json", "requires -yes or -dry-run");
  return std::nullopt;
}

// Runs the subcommand and returns its exit code. `files` is null when exporting.
env::awaitable<int> config_exit_code(config_cluster& cluster, const config_options& o,
                                     const config_files* files) {
  const result<> known = co_await cluster.identify();
  if (!known) co_return say("config", known.error().what, exit_error);
  auto work = files != nullptr ? apply_config(cluster, o, *files) : export_config(cluster, o);
  const result<int> code = co_await std::move(work);
  if (code) co_return *code;
  const error why = code.error();
  const bool refused = why.code == errc::invalid || why.code == errc::conflict;
  co_return say("config", why.what, refused ? exit_failed : exit_error);
}

}  // namespace

int say_config_mistakes(const std::vector<std::string>& mistakes) {
  for (const std::string& one : mistakes) std::fprintf(stderr, "%s\n", one.c_str());
  return say("config", "nothing was changed.", exit_failed);
}

int run_config(const std::vector<std::string>& args) {
  config_options o;
  std::string store = "localhost:7650";
  credentials who;
  flags f("config",
          "Exports the cluster's configuration as YAML, or applies YAML files to the cluster. This "
          "covers alerts, receivers, managed outputs, retention rules, drop rules, fleet inputs, "
          "log formats, saved searches and dashboards. Exit codes: 0 done, 1 refused, 2 error, 3 "
          "only some "
          "changes were applied, 4 -dry-run found differences.",
          "export [FILE|DIR] | apply FILE|DIR... [flags]");
  f.add("store", store, "address of any store node");
  declare(f, who);
  f.own_variables();
  f.add("secrets", o.secrets,
        "include secrets such as webhook paths (requires the admin permission)");
  f.add("dry-run", o.dry_run, "only show the differences, and exit with 4 if there are any");
  f.add("yes", o.yes, "apply the changes without asking for confirmation");
  f.add("set", o.set,
        "assign the objects in the files to this named set, so that -prune can remove them later");
  f.add("prune", o.prune, "remove objects that belong to -set but are no longer in the files");
  f.add("anyway", o.anyway,
        "allow changes that shorten retention, add risky drop rules, or take over objects from "
        "another set");
  f.add_json(o.json);
  f.add_positional(o.paths);
  if (auto code = f.parse(args)) return *code;
  const std::string action = o.paths.empty() ? "" : o.paths.front();
  if (!o.paths.empty()) o.paths.erase(o.paths.begin());
  if (auto code = check_config_usage(f, action, o)) return *code;
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  config_files files;
  if (action == "apply") files = read_config_files(world.env().fs, o.paths);
  if (!files.mistakes.empty()) return say_config_mistakes(files.mistakes);
  if (o.prune && files.objects.empty()) {
    return say(
        "config",
        "the files define no objects, so -prune would remove the whole set. Nothing was changed.",
        exit_failed);
  }
  command_caller self(world.env(), who);
  const auto base = choose_store(f, self, store);
  if (!base) return exit_error;
  config_cluster cluster{http::client(self.env()), *base};
  return world.run(config_exit_code(cluster, o, action == "apply" ? &files : nullptr),
                   [](int signal) { end_by(signal); });
}

}  // namespace oklog::cmd
