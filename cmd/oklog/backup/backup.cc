// `oklog backup` copies the data of a running cluster into a directory.
#include <filesystem>

#include "cmd/oklog/backup/backup_report.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/verbs.h"
#include "oklog/base/shell_word.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

struct backup_options : backup::update_options {
  std::vector<std::string> directories;
  bool json = false;
  credentials who;
};

result<backup::backup_directory> open_private_backup(env::filesystem& fs, const std::string& name) {
  TRY(fs.make_dirs(name));
  TRY_LET(const std::string path, fs.real_path(name));
  TRY_LET(backup::backup_directory dir, backup::backup_directory::open(fs, path));
  std::error_code failure;
  std::filesystem::permissions(path, std::filesystem::perms::owner_all, failure);
  if (!failure) return dir;
  return fail(errc::io, "cannot make " + path + " private (" + failure.message() +
                            "). Choose a directory that you own");
}

env::awaitable<int> back_up_and_report(backup::backup_run& run, const backup_options& o,
                                       std::string arguments) {
  const result<> done = co_await backup::update_backup(run, o);
  end_progress();
  if (!done) {
    co_return say("backup", printable(with_advice_if_refused(done.error()).what), exit_error);
  }
  (void)write_out(o.json ? backup_report_json(run) : backup_report_text(run, arguments));
  if (run.dir.facts().is_whole()) co_return exit_done;
  if (run.report.missing.empty()) co_return say("backup", "the backup has gaps", exit_partial);
  co_return say("backup", "the backup is incomplete, because some data was unavailable",
                exit_partial);
}

}  // namespace

int run_backup(const std::vector<std::string>& args) {
  backup_options o;
  flags f(
      "backup",
      "Backs up a running node or cluster to a directory. The backup contains one replica of every "
      "line, plus erasures, cases, lists, configuration and the state of alerts and outputs. Later "
      "runs copy only the changes and remove erased lines. This command requires the admin "
      "permission. Exit codes: 0 complete, 2 error, 3 some data was unavailable or the backup has "
      "gaps.",
      "[flags] DIR");
  f.add("store", o.store, "address of any store node; all data is copied through this node");
  declare(f, o.who);
  f.own_variables();
  f.add("prune", o.prune,
        "delete lines from the backup once they have expired on the cluster's disks (skipped if "
        "some data is unavailable, unless the disk is full and all nodes can be listed)");
  f.add("accept-loss", o.accept_loss,
        "declare the lines in the backup's gaps as lost, so that runs, searches and restores stop "
        "exiting with code 3 because of them");
  f.add("quick", o.quick,
        "check only the sizes and indexes of the segments that are already in the backup");
  f.add_json(o.json);
  f.add_positional(o.directories);
  if (auto code = f.parse(args)) return *code;
  if (o.directories.size() != 1 || o.directories.front().empty()) {
    return say("backup", "expected one directory, as in `oklog backup /backup/oklog`", exit_usage);
  }
  const std::string& name = o.directories.front();
  if (name.contains("://")) {
    return say("backup", "expected a directory on this machine, but got a URL", exit_usage);
  }
  (void)env::raise_open_files();  // A partition may have hundreds of segments.
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), o.who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  const env::environment env = self.env();
  auto dir = open_private_backup(env.fs, name);
  if (!dir) return say("backup", printable(dir.error().what), exit_error);
  backup::backup_run run{env, std::move(*dir), {env, *base}, printed_backup_progress(env.clock)};
  const std::string store = f.typed("store") ? "-store " + shell_word(o.store) + " " : "";
  return world.run(back_up_and_report(run, o, store + shell_word(name)), end_by);
}

}  // namespace oklog::cmd
