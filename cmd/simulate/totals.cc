#include "cmd/simulate/totals.h"

#include <algorithm>
#include <cinttypes>
#include <cstdio>
#include <iomanip>
#include <sstream>

namespace oklog::simulate {
namespace {

using history::outcome;

constexpr std::uint64_t outcome::*counters[] = {&outcome::hash,
                                                &outcome::events,
                                                &outcome::lines_sent,
                                                &outcome::lines_kept,
                                                &outcome::lines_released,
                                                &outcome::records_found,
                                                &outcome::commits,
                                                &outcome::pieces_repaired,
                                                &outcome::full,
                                                &outcome::degraded,
                                                &outcome::partial,
                                                &outcome::none,
                                                &outcome::streams,
                                                &outcome::refusals,
                                                &outcome::given,
                                                &outcome::given_again,
                                                &outcome::given_elsewhere,
                                                &outcome::claims,
                                                &outcome::orders_written,
                                                &outcome::orders_followed,
                                                &outcome::column_histories,
                                                &outcome::columnar_blocks,
                                                &outcome::drop_histories,
                                                &outcome::lines_dropped,
                                                &outcome::lines_reported_lost,
                                                &outcome::service_histories,
                                                &outcome::service_files,
                                                &outcome::overlapping_files};

using history::keeping_figures;

constexpr std::pair<const char*, std::uint64_t keeping_figures::*> keeping_counters[] = {
    {"histories with rules or a bucket", &keeping_figures::histories},
    {"rules saved", &keeping_figures::rules},
    {"files of topics with a rule", &keeping_figures::class_files},
    {"files deleted for their age", &keeping_figures::aged},
    {"files that left for the bucket", &keeping_figures::moved},
    {"requests to the bucket", &keeping_figures::requests},
    {"objects uploaded", &keeping_figures::uploaded},
    {"objects listed", &keeping_figures::listed},
    {"objects replaced", &keeping_figures::replaced},
    {"objects expired", &keeping_figures::expired},
    {"objects lost", &keeping_figures::lost},
    {"weeks built", &keeping_figures::weeks},
    {"results with lines from the bucket", &keeping_figures::searched},
    {"clusters adopted", &keeping_figures::adoptions}};

using history::erasing_figures;

constexpr std::pair<const char*, std::uint64_t erasing_figures::*> erasing_counters[] = {
    {"histories with erasures", &erasing_figures::histories},
    {"erasures confirmed", &erasing_figures::confirmed},
    {"erasures whose command failed", &erasing_figures::failed},
    {"erasures whose query has exclusions", &erasing_figures::excluding},
    {"erasures that could not search everything", &erasing_figures::partial},
    {"records erased", &erasing_figures::listed},
    {"records erased that came late", &erasing_figures::late},
    {"records erased that were sent again", &erasing_figures::repeated},
    {"records erased that a backup brought back", &erasing_figures::restored},
    {"records erased that the bucket had", &erasing_figures::in_bucket},
    {"disks that a receipt reported as erased", &erasing_figures::said_gone},
    {"disks that a receipt reported as not yet erased", &erasing_figures::said_left}};

using history::template_figures;

constexpr std::pair<const char*, std::uint64_t template_figures::*> template_counters[] = {
    {"histories with templates", &template_figures::histories},
    {"template blocks on the disks", &template_figures::blocks},
    {"merges of files with template blocks", &template_figures::merged},
    {"records erased from template blocks", &template_figures::erased},
    {"template blocks in the bucket", &template_figures::uploaded}};

using history::demanding_figures;

constexpr std::pair<const char*, std::uint64_t demanding_figures::*> demanding_counters[] = {
    {"histories with demanding clients", &demanding_figures::histories},
    {"checked complete results with many matches and context", &demanding_figures::context_results},
    {"checked results whose reader paused", &demanding_figures::paused_results},
    {"checked complete lists of labels", &demanding_figures::label_lists},
    {"checked periods in which a stream was complete", &demanding_figures::stream_checks},
    {"checked splits that healed after a node was down", &demanding_figures::brief_splits},
    {"checked lone nodes that grew with an archive", &demanding_figures::grown_nodes},
    {"checked erasures that were not confirmed", &demanding_figures::unconfirmed_erasures}};

using history::alerting_figures;

constexpr std::pair<const char*, std::uint64_t alerting_figures::*> alerting_counters[] = {
    {"histories with alert rules", &alerting_figures::histories},
    {"checked firing notifications", &alerting_figures::firing},
    {"checked resolutions", &alerting_figures::resolved},
    {"notifications that were marked as partial", &alerting_figures::partial},
    {"periods that rules reported as late or missed", &alerting_figures::reports}};

using history::output_figures;

constexpr std::pair<const char*, std::uint64_t output_figures::*> output_counters[] = {
    {"histories with an oracle for outputs", &output_figures::histories},
    {"episodes with lines from before a cutoff", &output_figures::raised_cutoffs},
    {"episodes with a slow destination", &output_figures::slow_backlogs},
    {"episodes with a store that lacked a position", &output_figures::missing_positions},
    {"episodes in which its wait expired", &output_figures::expired_waits},
    {"episodes in which all nodes were replaced", &output_figures::replaced_clusters}};

// `expected`: the tests fail if one of them is zero.
template <class Counters, class Figures>
void print_figures(const Counters& all, const Figures& figures, bool expected) {
  if (figures.histories == 0) return;
  for (const auto& [what, counter] : all) {
    const std::uint64_t times = figures.*counter;
    const char* const never = times == 0 && expected ? " (never happened)" : "";
    std::printf("  %s: %" PRIu64 "%s\n", what, times, never);
  }
}

void write_counts(std::ostream& out, const std::map<std::string, std::uint64_t>& counts) {
  out << ' ' << counts.size();
  for (const auto& [label, count] : counts) out << ' ' << std::quoted(label) << ' ' << count;
}

void read_counts(std::istream& in, std::map<std::string, std::uint64_t>& counts) {
  std::size_t labels = 0;
  in >> labels;
  for (std::string label; labels > 0 && in >> std::quoted(label); --labels) in >> counts[label];
}

}  // namespace

void totals::add(const outcome& o) {
  totals one;
  one.histories = 1;
  one.failed = o.failure.empty() ? 0 : 1;
  one.sum = o;
  one.slowest_quiet = o.until_quiet;
  one.branches = take_branch_counts();
  add(one);
}

// In any order the same: the hashes are added, too.
void totals::add(const totals& other) {
  histories += other.histories;
  failed += other.failed;
  slowest_quiet = std::max(slowest_quiet, other.slowest_quiet);
  left = std::min(left, other.left);
  sum.simulated += other.sum.simulated;
  sum.until_quiet += other.sum.until_quiet;
  for (const auto counter : counters) sum.*counter += other.sum.*counter;
  for (const auto& [what, counter] : keeping_counters)
    sum.keeping.*counter += other.sum.keeping.*counter;
  for (const auto& [what, counter] : erasing_counters)
    sum.erasing.*counter += other.sum.erasing.*counter;
  for (const auto& [what, counter] : template_counters)
    sum.templates.*counter += other.sum.templates.*counter;
  for (const auto& [label, counter] : demanding_counters)
    sum.demanding.*counter += other.sum.demanding.*counter;
  for (const auto& [label, counter] : alerting_counters)
    sum.alerting.*counter += other.sum.alerting.*counter;
  for (const auto& [label, counter] : output_counters)
    sum.outputs.*counter += other.sum.outputs.*counter;
  for (const auto& [what, times] : other.sum.faults) sum.faults[what] += times;
  for (const auto& [label, count] : other.sum.tallies) sum.tallies[label] += count;
  for (const auto& [label, count] : other.branches) branches[label] += count;
}

std::string totals::line() const {
  std::ostringstream out;
  out << histories << ' ' << failed << ' ' << left << ' ' << slowest_quiet.count() << ' '
      << sum.simulated.count() << ' ' << sum.until_quiet.count();
  for (const auto counter : counters) out << ' ' << sum.*counter;
  for (const auto& [what, counter] : keeping_counters) out << ' ' << sum.keeping.*counter;
  for (const auto& [what, counter] : erasing_counters) out << ' ' << sum.erasing.*counter;
  for (const auto& [what, counter] : template_counters) out << ' ' << sum.templates.*counter;
  for (const auto& [label, counter] : demanding_counters) out << ' ' << sum.demanding.*counter;
  for (const auto& [label, counter] : alerting_counters) out << ' ' << sum.alerting.*counter;
  for (const auto& [label, counter] : output_counters) out << ' ' << sum.outputs.*counter;
  for (const history::fault f : history::all_faults) {
    const auto at = sum.faults.find(f);
    out << ' ' << (at == sum.faults.end() ? 0 : at->second);
  }
  write_counts(out, sum.tallies);
  write_counts(out, branches);
  return out.str();
}

bool totals::read(const std::string& line) {
  std::istringstream in(line);
  std::int64_t slowest = 0;
  std::int64_t simulated = 0;
  std::int64_t quiet = 0;
  in >> histories >> failed >> left >> slowest >> simulated >> quiet;
  slowest_quiet = duration(slowest);
  sum.simulated = duration(simulated);
  sum.until_quiet = duration(quiet);
  for (const auto counter : counters) in >> sum.*counter;
  for (const auto& [what, counter] : keeping_counters) in >> sum.keeping.*counter;
  for (const auto& [what, counter] : erasing_counters) in >> sum.erasing.*counter;
  for (const auto& [what, counter] : template_counters) in >> sum.templates.*counter;
  for (const auto& [label, counter] : demanding_counters) in >> sum.demanding.*counter;
  for (const auto& [label, counter] : alerting_counters) in >> sum.alerting.*counter;
  for (const auto& [label, counter] : output_counters) in >> sum.outputs.*counter;
  for (const history::fault f : history::all_faults) {
    std::uint64_t times = 0;
    in >> times;
    if (times > 0) sum.faults[f] = times;
  }
  read_counts(in, sum.tallies);
  read_counts(in, branches);
  return !in.fail();
}

void totals::print(double real) const {
  const outcome& s = sum;
  std::printf("%" PRIu64 " histories, %" PRIu64 " failed; hash of all %016" PRIx64 "\n", histories,
              failed, s.hash);
  std::printf("  simulated %.0f s in %.1f s: %.0f times as fast; %.0f events/s\n",
              in_seconds(s.simulated), real, in_seconds(s.simulated) / real,
              double(s.events) / real);
  std::printf("  lines sent %" PRIu64 ", acknowledged %" PRIu64 ", lost with a disk %" PRIu64
              ", found %" PRIu64 "\n",
              s.lines_sent, s.lines_kept, s.lines_released, s.records_found);
  std::printf("  commits %" PRIu64 ", segments repaired %" PRIu64
              "; settled after %.1f s on average, at most %.1f s\n",
              s.commits, s.pieces_repaired,
              in_seconds(s.until_quiet) / double(std::max<std::uint64_t>(histories, 1)),
              in_seconds(slowest_quiet));
  if (s.given > 0) {
    std::printf("  lines sent by managed outputs: %" PRIu64 ", of which duplicates: %" PRIu64
                "; another node took over an output %" PRIu64 " times\n",
                s.given, s.given_again, s.given_elsewhere);
  }
  if (s.claims > 0) {
    std::printf("  results that claimed to have all of an agent's lines up to some time: %" PRIu64
                "\n",
                s.claims);
  }
  if (s.orders_written > 0) {
    std::printf("  documents about agents: %" PRIu64 " versions, of which agents followed %" PRIu64
                "\n",
                s.orders_written, s.orders_followed);
  }
  if (s.column_histories > 0) {
    std::printf("  columnar blocks on the disks: %" PRIu64 "\n", s.columnar_blocks);
  }
  if (s.drop_histories > 0) std::printf("  lines dropped by rules: %" PRIu64 "\n", s.lines_dropped);
  if (s.lines_reported_lost > 0) {
    std::printf("  lines that agents reported as lost: %" PRIu64 "\n", s.lines_reported_lost);
  }
  if (s.service_histories > 0) {
    std::printf("  files by service: %" PRIu64 "; with overlapping blocks: %" PRIu64 "\n",
                s.service_files, s.overlapping_files);
  }
  print_figures(keeping_counters, s.keeping, s.erasing.histories == 0);
  print_figures(erasing_counters, s.erasing, true);
  print_figures(template_counters, s.templates, true);
  print_figures(demanding_counters, s.demanding, false);
  print_figures(alerting_counters, s.alerting, false);
  print_figures(output_counters, s.outputs, false);
  for (const auto& [label, count] : s.tallies) {
    std::printf("  %s: %" PRIu64 "\n", label.c_str(), count);
  }
  std::printf("  answers: %" PRIu64 " full, %" PRIu64 " degraded, %" PRIu64 " partial, %" PRIu64
              " none; streams %" PRIu64 "\n  disk errors that were reported: %" PRIu64
              "\n  faults:",
              s.full, s.degraded, s.partial, s.none, s.streams, s.refusals);
  for (const auto& [what, times] : s.faults) {
    std::printf(" %s %" PRIu64, std::string(name(what)).c_str(), times);
  }
  std::printf("\n");
  print_reached_share(branches);
}

}  // namespace oklog::simulate
