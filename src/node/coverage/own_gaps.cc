#include "node/coverage/own_gaps.h"

#include <algorithm>
#include <string>

#include "node/coverage/prediction.h"
#include "node/ingest/ingester.h"
#include "node/store/storer.h"
#include "oklog/cluster/node_name.h"

namespace oklog::node {
namespace {

constexpr std::size_t named_max = 10;  // segments, in one answer

void add_missing_segments(const store_log& log, std::uint64_t from_ms, std::uint64_t to_ms,
                          coverage& covered) {
  std::size_t met = 0;
  for (const listed_segment& s : log.missing()) {
    if (s.max.ms() < from_ms || to_ms < s.min.ms()) continue;
    if (++met <= named_max) {
      covered.add_missing({gap_kind::unreadable, "the file is missing for segment " + in_words(s),
                           s.min.ms(), s.max.ms()});
    }
  }
  if (met > named_max) {
    covered.add_missing(gap_kind::unreadable,
                        std::to_string(met - named_max) + " more segment files are missing");
  }
}

}  // namespace

void add_gaps(storer& st, coverage& covered) {
  add_gaps(st, 0, ulid::ms_max, covered);
}

void add_gaps(storer& st, std::uint64_t from_ms, std::uint64_t to_ms, coverage& covered) {
  add_missing_segments(st.log(), from_ms, to_ms, covered);
  const std::size_t unreadable = st.log().unreadable();
  if (unreadable > 0) {
    covered.add_missing(
        gap_kind::unreadable,
        std::to_string(unreadable) + " of the store's files could not be read at startup");
  }
  const std::size_t quarantined = st.log().quarantined() - unreadable;
  if (quarantined > 0) {
    covered.add_missing(gap_kind::unreadable,
                        std::to_string(quarantined) +
                            (quarantined == 1 ? " damaged file is" : " damaged files are") +
                            " in the store's quarantine");
  }
  if (!st.roster().damaged_file().empty()) {
    covered.add_missing(gap_kind::unknown_nodes,
                        "its roster.json was damaged, so it may not know of all stores");
  }
  const std::string doubt = st.roster().doubt();
  if (!doubt.empty()) covered.add_missing(gap_kind::unknown_nodes, doubt);
}

void add_gaps(ingester& in, storer* st, std::uint64_t from_ms, std::uint64_t to_ms,
              coverage& covered) {
  const std::string lost = in.log().lost().sentence();
  if (!lost.empty()) covered.add_missing(gap_kind::unreadable, lost);
  // Others know of it by this store's roster, which its disk may have refused.
  const std::string gone = st != nullptr ? st->roster().lost_queue(from_ms, to_ms) : "";
  if (!gone.empty()) covered.add_missing(gap_kind::unreadable, gone);
}

std::vector<std::string> own_damage(storer& st) {
  st.log().look_at_doubts();
  std::vector<std::string> sentences;
  const std::vector<segment_ptr> damaged = st.log().damaged();
  for (std::size_t i = 0; i < std::min(damaged.size(), named_max); ++i) {
    sentences.push_back("part of segment " + in_words(listed(*damaged[i])) +
                        " cannot be read because it is damaged (" +
                        st.log().why_damaged(damaged[i]) + ")");
  }
  if (damaged.size() > named_max) {
    sentences.push_back("parts of " + std::to_string(damaged.size() - named_max) +
                        " more segments cannot be read because they are damaged");
  }
  return sentences;
}

void add_twin(const membership& members, boot_time now, coverage& covered) {
  if (!members.shares_id(now)) return;
  covered.add_missing(
      gap_kind::unknown_nodes,
      "two nodes have the same ID because a data directory was copied, so only one of them is "
      "queried");
}

coverage_gap missing_formats_gap(const cluster::member& self) {
  return {.kind = gap_kind::unknown_nodes,
          .text = "node " + describe_member(self) +
                  " has not received the cluster's custom log formats yet, so it may miss their "
                  "fields. If this lasts, check the node's log",
          .node = format(self.id)};
}

coverage expected_coverage(const accounting& who, const membership& members, storer& st,
                           ingester* in, const std::map<ulid, std::string>& unreachable) {
  coverage c = predict_coverage(who, own_damage(st), unreachable);
  const std::size_t predicted = c.missing.size();
  if (!members.doubt().empty()) c.add_missing(gap_kind::unknown_nodes, members.doubt());
  add_twin(members, who.boot, c);
  add_gaps(st, c);
  if (in != nullptr) add_gaps(*in, &st, who.from_ms, who.to_ms, c);
  for (std::size_t i = predicted; i < c.missing.size(); ++i) {
    c.missing[i].node = format(who.members.front().id);
  }
  return c;
}

}  // namespace oklog::node
