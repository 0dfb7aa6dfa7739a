#include "features/backup/gaps.h"

#include <algorithm>
#include <map>
#include <set>

namespace oklog::backup {
namespace {

constexpr std::size_t gaps_described_max = 10;

const char* reason_for_gap(const std::string& cause) {
  if (cause == gap_cause::lost_file) return ", because a data file was damaged or missing";
  if (cause == gap_cause::not_copied) return ", because they could not be copied from the cluster";
  if (cause == gap_cause::expired) return ", because they expired before a backup run copied them";
  if (cause == gap_cause::lost_manifest) return ", because the backup's list of files was lost";
  if (cause == gap_cause::lost_node) return ", because a node was declared lost";
  if (cause == gap_cause::restored) return ", because the cluster was restored without them";
  return "";
}

std::uint64_t cutoff_for_gap(const gap& g, const topic_floors& cutoffs) {
  // These gaps were derived from the shared cutoff.
  if (g.cause == gap_cause::expired || g.cause == gap_cause::lost_manifest) return cutoffs.others();
  if (g.topics.empty()) return cutoffs.lowest();
  std::uint64_t lowest = cutoffs.highest();
  for (const std::string& topic : g.topics) lowest = std::min(lowest, cutoffs.of(topic));
  return lowest;
}

std::vector<std::string> topics_of_both(const gap& a, const gap& b) {
  std::set<std::string> both(a.topics.begin(), a.topics.end());
  both.insert(b.topics.begin(), b.topics.end());
  if (a.topics.empty() || b.topics.empty() || both.size() > gap_topics_max) return {};
  return {both.begin(), both.end()};
}

}  // namespace

bool gap::overlaps(std::uint64_t from_ms, std::uint64_t to_ms) const {
  return std::cmp_less(from_ms, unix_ms(to)) && std::cmp_less_equal(unix_ms(from), to_ms);
}

gap gap_of_partition(const partition& where, const char* cause) {
  return {start_of_hour(where.window), start_of_hour(where.window + 1), cause, format(where)};
}

void add_gap(gap_list& all, gap next) {
  const auto same = [&next](const gap& g) {
    return !g.source.empty() && g.source == next.source && g.cause == next.cause;
  };
  if (next.from < next.to && std::ranges::none_of(all, same)) all.push_back(std::move(next));
}

bool has_unaccepted(const gap_list& all) {
  return !std::ranges::all_of(all, &gap::accepted);
}

gap_list overlapping(gap_list all, std::uint64_t from_ms, std::uint64_t to_ms) {
  std::erase_if(all, [&](const gap& g) { return !g.overlaps(from_ms, to_ms); });
  return all;
}

gap_list unexpired(gap_list all, const topic_floors& cutoffs) {
  for (gap& g : all) g.from = std::max(g.from, start_of_hour(cutoff_for_gap(g, cutoffs)));
  std::erase_if(all, [](const gap& g) { return g.to <= g.from; });
  return all;
}

gap_list joined(gap_list all, duration slack) {
  std::ranges::stable_sort(all, {}, &gap::from);
  gap_list out;
  std::map<std::pair<std::string, bool>, std::size_t> latest;  // Indexes into `out`.
  for (const gap& g : all) {
    const auto [at, is_first] = latest.try_emplace({g.cause, g.accepted}, 0);
    if (is_first || g.from - out[at->second].to > slack) {
      at->second = out.size();
      out.push_back({g.from, g.to, g.cause, "", "", g.topics, false, g.accepted});
      continue;
    }
    gap& earlier = out[at->second];
    earlier.to = std::max(earlier.to, g.to);
    earlier.topics = topics_of_both(earlier, g);
  }
  return out;
}

ordered_json gaps_as_json(const gap_list& all) {
  ordered_json list = ordered_json::array();
  for (const gap& g : joined(all)) {
    list.push_back({{"from", format_rfc3339(g.from)},
                    {"to", format_rfc3339(g.to)},
                    {"cause", g.cause},
                    {"accepted", g.accepted}});
  }
  return list;
}

std::string range_text(const gap& g) {
  const std::string end = format_whole_seconds(std::chrono::ceil<std::chrono::seconds>(g.to));
  if (g.from == wall_time{}) return "before " + end;
  return "between " + format_whole_seconds(g.from) + " and " + end;
}

std::vector<std::string> describe_gaps(gap_list all, bool accepted) {
  std::erase_if(all, [accepted](const gap& g) { return g.accepted != accepted; });
  all = joined(std::move(all));
  std::vector<std::string> sentences;
  for (std::size_t i = 0; i < std::min(all.size(), gaps_described_max); ++i) {
    sentences.push_back("the backup may lack lines " + range_text(all[i]) +
                        reason_for_gap(all[i].cause) +
                        (accepted ? " (an admin has accepted this loss)" : ""));
  }
  if (all.size() <= gaps_described_max) return sentences;
  gap rest = all[gaps_described_max];
  for (const gap& g : all) rest.to = std::max(rest.to, g.to);
  sentences.push_back("the backup has further gaps " + range_text(rest));
  return sentences;
}

}  // namespace oklog::backup
