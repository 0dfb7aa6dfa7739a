// `oklog restore` fills a data directory from a backup, and later resumes the restored cluster.
#include <array>

#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/restore/resume.h"
#include "cmd/oklog/verbs.h"
#include "features/backup/node/fill_directory.h"
#include "oklog/base/json.h"
#include "oklog/cluster/abilities.h"
#include "oklog/query/terminal.h"
#include "oklog/store/store_log.h"

namespace oklog::cmd {
namespace {

constexpr duration restore_progress_every = std::chrono::milliseconds(200);
constexpr std::array restoring_flags{"store.path", "erasures", "allow-partial"};
constexpr std::array resuming_flags{
    "store", "token.file", "token.plain",      "tls.ca",
    "yes",   "dry-run",    "old-cluster-gone", "allow-erased-lines"};

std::string restored_json(const backup::restore_options& o, const backup::restore_outcome& done) {
  const backup::manifest& contents = done.contents;
  ordered_json out{{"path", o.target},
                   {"cluster", format(done.cluster)},
                   {"files", contents.files.size()},
                   {"bytes", done.bytes},
                   {"complete", contents.is_whole() && done.damaged.empty()},
                   {"complete_to", nullptr},
                   {"newer_erasures", done.newer_erasures},
                   {"damaged", done.damaged},
                   {"gaps", gaps_as_json(done.gaps)}};
  if (contents.complete_to != wall_time()) {
    out["complete_to"] = format_rfc3339(contents.complete_to);
  }
  return json_text(out) + "\n";
}

std::string restored_text(const backup::restore_options& o, const backup::restore_outcome& done) {
  const std::size_t files = done.contents.files.size();
  std::string text = "Restored " + with_commas(files) + (files == 1 ? " file (" : " files (") +
                     bytes_text(done.bytes) + ") into " + o.target + " as the new cluster " +
                     format(done.cluster) + ".\n";
  if (done.contents.complete_to != wall_time()) {
    text += "The backup is complete up to " + hour_text(done.contents.complete_to) +
            (done.gaps.empty() ? ".\n" : ", except for its gaps.\n");
  }
  if (!o.erasures.empty()) {
    text += "Erasures added or updated from " + o.erasures + ": " +
            with_commas(done.newer_erasures) + "\n";
  }
  return text + "\nStart a node with `oklog ingeststore -store.path " + o.target + "`.\n" +
         wrapped(
             "The cluster will start on hold, which means that it will not expire lines, send "
             "notifications, or write to outputs or the bucket. To end the hold, run `oklog "
             "restore resume`.");
}

int restore_backup(backup::restore_options o, bool as_json) {
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  boot_time next_progress{};
  o.on_progress = [&world, &next_progress](std::uint64_t copied, std::uint64_t total) {
    const boot_time now = world.env().clock.boot();
    if (now < next_progress) return;
    next_progress = now + restore_progress_every;
    show_progress("Restoring " + progress_bar(copied, total) + " of " + bytes_text(total));
  };
  const result<backup::restore_outcome> done = backup::fill_directory(world.env(), o);
  if (!done) return say("restore", done.error().what, exit_failed);
  (void)write_out(as_json ? restored_json(o, *done) : restored_text(o, *done));
  int code = exit_done;
  for (const std::string& path : done->damaged) {
    code = say("restore",
               "warning: " + printable(path) + " is damaged or missing in the backup, so " +
                   backup::loss_of_file(path),
               exit_partial);
  }
  if (done->rebuilt) {
    code = say("restore",
               "warning: " + done->manifest_damage + ", and missing files cannot be detected",
               exit_partial);
  } else if (!done->manifest_damage.empty()) {
    code = say("restore", "warning: " + done->manifest_damage, code);
  }
  if (!done->contents.complete && !done->rebuilt) {
    code = say("restore",
               "warning: some data was unavailable during the last backup, so lines may be missing",
               exit_partial);
  }
  for (const bool accepted : {false, true}) {
    for (const std::string& why : describe_gaps(done->gaps, accepted)) {
      code = say("restore", "warning: " + why, accepted ? code : exit_partial);
    }
  }
  if (!o.erasures.empty()) return code;
  const char* const advice =
      cluster::keeps_up(done->contents.in_use, cluster::bucket_format)
          ? ". Start the node with the old cluster's -bucket flags, so that it reads those "
            "erasures from the bucket."
          : ", so any lines that were erased since then are visible again. To apply those "
            "erasures, restore again and point -erasures at the `erasures` directory of an old "
            "node.";
  return say("restore",
             "warning: the backup does not include erasures made after " +
                 (done->rebuilt ? "its last run" : hour_text(done->contents.taken)) + advice,
             code);
}

}  // namespace

int run_restore(const std::vector<std::string>& args) {
  backup::restore_options restoring;
  restoring.target = store_config().path;
  resume_options resuming;
  credentials who;
  std::vector<std::string> words;
  flags f("restore",
          "Restores a backup into an empty data directory. A node that starts from this directory "
          "forms a new cluster, which is put on hold so that it can run safely alongside the old "
          "one. `resume` shows the effects of ending the hold and asks for confirmation. Exit "
          "codes: 0 done, 1 failed or refused, 2 usage or connection error, 3 the backup or the "
          "preview is incomplete.",
          "[flags] DIR | resume");
  f.add("store.path", restoring.target, "empty data directory to restore into");
  f.add("store", resuming.store, "address of any store node in the restored cluster");
  declare(f, who);
  f.own_variables();
  f.add("erasures", restoring.erasures, "directory with erasures that were made after the backup");
  f.add("allow-partial", restoring.allow_partial,
        "continue if files in the backup are damaged or missing");
  f.add("old-cluster-gone", resuming.old_cluster_gone,
        "confirm that the old cluster will not return, and accept its agents");
  f.add("allow-erased-lines", resuming.allow_erased_lines,
        "resume even if the old cluster's erasures cannot be read from the bucket, so that lines "
        "that were erased after the backup may reappear and be sent to outputs");
  f.add("dry-run", resuming.dry_run, "only show what resuming would do");
  f.add("yes", resuming.yes, "resume without asking for confirmation");
  f.add_json(resuming.json);
  f.add_positional(words);
  if (auto code = f.parse(args)) return *code;
  if (words.size() != 1 || words.front().empty()) {
    return say("restore", "expected the directory of a backup, or `resume`", exit_usage);
  }
  if (words.front() != "resume") {
    for (const char* name : resuming_flags) {
      if (f.typed(name)) return f.wrong(name, "applies only to `oklog restore resume`");
    }
    if (restoring.target.empty()) return f.wrong("store.path", "must not be empty");
    if (f.typed("erasures") && restoring.erasures.empty())
      return f.wrong("erasures", "must not be empty");
    restoring.backup = words.front();
    return restore_backup(restoring, resuming.json);
  }
  for (const char* name : restoring_flags) {
    if (f.typed(name)) return f.wrong(name, "applies only to `oklog restore DIR`");
  }
  if (resuming.yes && resuming.dry_run) return f.wrong("yes", "has no effect with -dry-run");
  if (resuming.json && !resuming.yes && !resuming.dry_run) {
    return f.wrong("json", "requires -yes or -dry-run");
  }
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), who);
  const auto base = choose_store(f, self, resuming.store);
  if (!base) return exit_error;
  resuming.store = *base;
  return world.run(resume_cluster(self.env(), std::move(resuming)),
                   [](int) { std::_Exit(exit_error); });
}

}  // namespace oklog::cmd
