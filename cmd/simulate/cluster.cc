#include "cmd/simulate/cluster.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cinttypes>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <string>
#include <vector>

#include "cmd/simulate/rare_branches.h"
#include "cmd/simulate/totals.h"
#include "testing/history/history.h"
#include "testing/history/reduction.h"

namespace oklog::simulate {

// Several processes that share a piece of work: a simulated world is one thread, and the machine
// has more.
struct worker_report {
  bool ended = false;  // in order; else it crashed
  std::string text;
};

// Runs `work(0)` to `work(count - 1)`, each in a process of its own; what each returns, in this
// order. With one worker it runs here.
std::vector<worker_report> run_workers(unsigned count,
                                       const std::function<std::string(unsigned)>& work);

namespace {

using history::outcome;
using real_clock = std::chrono::steady_clock;

double passed(real_clock::time_point since) {
  return std::chrono::duration<double>(real_clock::now() - since).count();
}

std::string command(const cluster_options& o, const history::plan_options& of) {
  std::string c = "simulate cluster --seed " + std::to_string(of.seed);
  if (of.seed >= history::first_combined_seed) {
    c += " --features " + history::feature_names(chosen_features(of));
  }
  std::string left_out;
  for (const history::fault f : history::all_faults) {
    if (of.faults.contains(f)) continue;
    left_out += (left_out.empty() ? "" : ",") + std::string(name(f));
  }
  if (!left_out.empty()) c += " --without " + left_out;
  std::string events;
  for (const std::size_t n : of.without) {
    events += (events.empty() ? "" : ",") + std::to_string(n);
  }
  if (!events.empty()) c += " --without-events " + events;
  if (o.of.nodes != 0) c += " --nodes " + std::to_string(o.of.nodes);
  if (o.of.factor != 0) c += " --factor " + std::to_string(o.of.factor);
  if (o.of.trouble.count() != 0)
    c += " --seconds " + std::to_string(o.of.trouble / std::chrono::seconds(1));
  return c;
}

void print_failure(const cluster_options& o, const history::plan_options& of, const outcome& out) {
  std::printf("FAILED seed %" PRIu64 " after %.3f s: %s\n  again: %s\n", of.seed,
              in_seconds(out.failed_at), out.failure.c_str(), command(o, of).c_str());
  std::fflush(stdout);
}


outcome run_one(const cluster_options& o, const history::plan_options& of) {
  const history::plan p = draw_plan(of);
  if (o.trace) std::fputs(describe(p).c_str(), stderr);
  outcome out = run_history(p, o.trace);
  if (o.twice && out.failure.empty() && run_history(p).hash != out.hash) {
    out.failure = "two runs with the same seed were not identical";
  }
  if (!out.failure.empty()) print_failure(o, of, out);
  return out;
}

std::uint64_t wanted(const cluster_options& o) {
  return o.seeds.empty() ? o.count : o.seeds.size();
}

// Every jobs-th history; the first worker tells how far it is.
totals run_share(const cluster_options& o, unsigned worker) {
  const auto begun = real_clock::now();
  auto told = begun;
  totals share;
  const std::uint64_t count = wanted(o);
  for (std::uint64_t n = worker; n < count; n += o.jobs) {
    if (o.minutes > 0 && passed(begun) >= 60.0 * o.minutes) {
      share.left = n;
      break;
    }
    history::plan_options of = o.of;
    of.seed = o.seeds.empty() ? of.seed + n : o.seeds[n];
    const outcome out = run_one(o, of);
    share.add(out);
    if (!out.failure.empty() && o.reduce) {
      const auto fails_alike = [&out](const history::plan& p) {
        return history::is_same_failure(run_history(p).failure, out.failure);
      };
      const history::plan_options less = history::reduce(of, fails_alike);
      std::printf("  reduced: %s\n", command(o, less).c_str());
    }
    if (o.quiet || worker != 0 || passed(told) < 5) continue;
    told = real_clock::now();
    std::printf("... %" PRIu64 " of %" PRIu64 " histories, %.0f s\n", n + 1, count, passed(begun));
    std::fflush(stdout);
  }
  return share;
}

}  // namespace

int run_cluster(const cluster_options& o) {
  const auto begun = real_clock::now();
  const auto work = [&](unsigned worker) { return run_share(o, worker).line(); };
  bool well = true;
  totals all;
  for (const worker_report& r : run_workers(o.jobs, work)) {
    totals share;
    if (r.ended && share.read(r.text)) {
      all.add(share);
    } else {
      std::printf("a worker process crashed; see stderr for the seed that it was running\n");
      well = false;
    }
  }
  all.print(passed(begun));
  if (all.left < wanted(o)) {
    std::printf("  time was up: the first %" PRIu64 " of %" PRIu64 " were all run\n", all.left,
                wanted(o));
  }
  if (o.branches_percent_min) well &= report_branches(all.branches, *o.branches_percent_min);
  return well && all.failed == 0 ? 0 : 1;
}

namespace {

struct worker {
  pid_t process = -1;
  int reads = -1;
};

void write_all(int to, const std::string& text) {
  for (std::size_t at = 0; at < text.size();) {
    const ssize_t n = ::write(to, text.data() + at, text.size() - at);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return;
    at += static_cast<std::size_t>(n);
  }
}

std::string read_all(int from) {
  std::string text;
  char piece[4096];
  while (true) {
    const ssize_t n = ::read(from, piece, sizeof piece);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return text;
    text.append(piece, static_cast<std::size_t>(n));
  }
}

worker start(unsigned number, const std::function<std::string(unsigned)>& work) {
  worker w;
  int ends[2];
  if (::pipe(ends) != 0) return w;
  w.process = ::fork();
  if (w.process == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // nobody would read what it finds
    ::close(ends[0]);
    write_all(ends[1], work(number));
    std::fflush(stdout);
    std::_Exit(0);
  }
  ::close(ends[1]);
  w.reads = ends[0];
  return w;
}

worker_report finish(const worker& w) {
  worker_report r;
  if (w.process < 0) return r;
  r.text = read_all(w.reads);
  ::close(w.reads);
  int status = 0;
  while (::waitpid(w.process, &status, 0) < 0 && errno == EINTR) {
  }
  r.ended = WIFEXITED(status) && WEXITSTATUS(status) == 0;
  return r;
}

}  // namespace

std::vector<worker_report> run_workers(unsigned count,
                                       const std::function<std::string(unsigned)>& work) {
  if (count <= 1) return {{true, work(0)}};
  std::fflush(stdout);
  std::vector<worker> all;
  for (unsigned i = 0; i < count; ++i) all.push_back(start(i, work));
  std::vector<worker_report> reports;
  for (const worker& w : all) reports.push_back(finish(w));
  return reports;
}

}  // namespace oklog::simulate
