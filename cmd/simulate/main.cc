// simulate: whole clusters on virtual time, replayed from a seed. A tool for those who work on
// oklog; it is not installed.
//
//   simulate gossip --nodes 100 --seed 7 --scenario crash
//   simulate cluster --seed 1 --count 100
#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <functional>
#include <string>

#include "cmd/simulate/check.h"
#include "cmd/simulate/cluster.h"
#include "cmd/simulate/rare_branches.h"
#include "cmd/simulate/scenario.h"

namespace {

using namespace oklog;

struct gossip_flags {
  simulate::scenario_options options;
  std::uint64_t seeds = 1;
  bool json = false;
  bool timing = false;
};

void add_flags(CLI::App& app, gossip_flags& f) {
  app.add_option("--nodes", f.options.nodes, "Number of nodes")->check(CLI::Range(1, 60'000));
  app.add_option("--seed", f.options.seed,
                 "Random seed; the same seed always produces the same run");
  app.add_option("--seeds", f.seeds,
                 "Number of simulations to run, with consecutive seeds starting at --seed");
  app.add_option("--scenario", f.options.scenario, simulate::scenario_names());
  app.add_option("--seconds", f.options.seconds,
                 "Simulated duration in seconds; 0 uses the scenario's default");
  app.add_option("--loss", f.options.loss, "Percentage of packets to drop")
      ->check(CLI::Range(0, 100));
  app.add_option("--victims", f.options.victims,
                 "Number of nodes that crash or are starved of CPU");
  app.add_flag("--json", f.json, "Print one line of JSON for each simulation");
  app.add_flag("--timing", f.timing, "Print the elapsed real time to stderr");
}

void add_feature_flag(CLI::App& app, const std::string& flag, const std::string& help,
                      const std::function<void(history::feature_set)>& take) {
  const auto read = [flag, take](const std::string& names) {
    const auto features = history::parse_features(names);
    const std::string known = history::feature_names(history::every_feature());
    if (!features) throw CLI::ValidationError(flag, "expected none, or some of " + known);
    take(*features);
  };
  app.add_option_function<std::string>(flag, read, help);
}

void add_flags(CLI::App& app, simulate::cluster_options& o, std::vector<std::string>& without,
               std::uint64_t& seconds) {
  app.add_option("--seed", o.of.seed, "Random seed; the same seed always produces the same run");
  app.add_option("--count", o.count,
                 "Number of simulations to run, with consecutive seeds starting at --seed");
  app.add_option("--without", without,
                 "Fault types to disable, separated by commas: " + history::fault_names())
      ->delimiter(',');
  add_feature_flag(app, "--features",
                   "Use exactly these features and shrunk limits, separated by commas: " +
                       history::feature_names(history::every_feature()),
                   [&o](history::feature_set chosen) { o.of.features = std::move(chosen); });
  add_feature_flag(app, "--without-features", "Features and shrunk limits to disable",
                   [&o](history::feature_set named) { o.of.without_features = std::move(named); });
  app.add_option("--seeds", o.seeds, "Run exactly these seeds instead of using --seed and --count")
      ->delimiter(',');
  app.add_option("--branches", o.branches_percent_min,
                 "List the rare branches, and fail if fewer than this percentage were reached")
      ->check(CLI::Range(0, 100));
  app.add_option("--jobs", o.jobs, "Number of worker processes")->check(CLI::Range(1, 64));
  app.add_option("--minutes", o.minutes,
                 "Stop starting new simulations after this many minutes; 0 means no limit");
  app.add_option("--without-events", o.of.without,
                 "Numbers of individual fault events to skip, separated by commas")
      ->delimiter(',');
  app.add_option("--nodes", o.of.nodes, "Number of nodes; 0 chooses at random")
      ->check(CLI::Range(0, 12));
  app.add_option("--factor", o.of.factor, "Replication factor; 0 chooses at random")
      ->check(CLI::Range(0, 5));
  app.add_option("--seconds", seconds,
                 "Inject faults for this many simulated seconds; 0 chooses at random");
  app.add_flag("--trace", o.trace, "Print the fault plan and the logs of all nodes to stderr");
  app.add_flag("--twice", o.twice,
               "Run each simulation twice and check that both runs are identical");
  app.add_flag("--reduce", o.reduce,
               "Minimize a failing simulation by removing unneeded features and faults");
  app.add_flag("--no-progress", o.quiet, "Print only the summary");
}

bool read_faults(const char* flag, const std::vector<std::string>& names,
                 const std::function<void(history::fault)>& take) {
  for (const std::string& what : names) {
    const auto f = history::parse_fault(what);
    if (!f) {
      std::fprintf(stderr, "simulate: invalid %s value %s: expected one of %s\n", flag,
                   what.c_str(), history::fault_names().c_str());
      return false;
    }
    take(*f);
  }
  return true;
}

int run_histories(simulate::cluster_options& o, const std::vector<std::string>& without,
                  std::uint64_t seconds) {
  history::fault_set& faults = o.of.faults;
  const auto leave_out = [&faults](history::fault f) { faults.erase(f); };
  if (!read_faults("--without", without, leave_out)) return 2;
  const std::uint64_t lowest_seed = o.seeds.empty() ? o.of.seed : std::ranges::min(o.seeds);
  const bool selects_features = o.of.features || !o.of.without_features.empty();
  if (selects_features && lowest_seed < history::first_combined_seed) {
    std::fprintf(stderr, "simulate: features can be selected only for seeds from %s on\n",
                 std::to_string(history::first_combined_seed).c_str());
    return 2;
  }
  o.of.trouble = std::chrono::seconds(seconds);
  return simulate::run_cluster(o);
}

int run_gossip(const gossip_flags& f) {
  const auto begun = std::chrono::steady_clock::now();
  for (std::uint64_t s = 0; s < f.seeds; ++s) {
    simulate::scenario_options o = f.options;
    o.seed += s;
    const auto out = simulate::run_scenario(o);
    if (!out) {
      std::fprintf(stderr, "simulate: %s\n", out.error().what.c_str());
      return 2;
    }
    std::fputs((f.json ? as_json(*out) + "\n" : as_text(*out)).c_str(), stdout);
    std::fflush(stdout);
  }
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begun;
  if (f.timing) std::fprintf(stderr, "took %.2f s\n", took.count());
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app("Simulates oklog clusters in virtual time. Every run can be replayed from its seed.",
               "simulate");
  app.require_subcommand(1);
  gossip_flags flags;
  auto* gossip = app.add_subcommand(
      "gossip", "Simulate the gossip protocol, which nodes use to detect failures");
  add_flags(*gossip, flags);
  auto* check = app.add_subcommand(
      "gossip-check", "Check that the gossip protocol meets its targets (used by the tests)");
  simulate::cluster_options histories;
  std::vector<std::string> without;
  std::uint64_t seconds = 0;
  auto* whole =
      app.add_subcommand("cluster", "Inject faults into simulated clusters and check the results");
  add_flags(*whole, histories, without, seconds);
  bool mix = false;
  whole
      ->add_flag("--mix", mix,
                 "Take --count seeds from all ranges, beginning --seed seeds into each range")
      ->excludes("--seeds");
  CLI11_PARSE(app, argc, argv);
  if (mix) histories.seeds = simulate::mixed_seeds(histories.of.seed, histories.count);
  if (whole->parsed()) return run_histories(histories, without, seconds);
  if (check->parsed()) return simulate::check_gossip();
  return run_gossip(flags);
}
