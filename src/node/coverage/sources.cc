#include "node/coverage/sources.h"

#include <algorithm>
#include <ranges>
#include <string_view>
#include <unordered_map>

#include "oklog/query/terminal.h"

namespace oklog::node {
namespace {

constexpr std::uint64_t lag_ms = 10'000;
constexpr std::size_t host_bytes_max = 100;  // Longer names are truncated for display.

bool wants_host(const query& q, const std::string& host) {
  if (!q.where.asks_labels() || host.empty()) return true;
  const label_set labels({{std::string(host_label), host}});
  field_reader reader;
  for (std::size_t i = 0; i < q.where.size(); ++i) {
    const field_condition& one = q.where[i];
    const bool of_host = one.name().asks_labels() && one.name().name() == host_label;
    if (of_host && one.holds(reader, {{}, &labels}) == truth::no) return false;
  }
  return true;
}

// A client with restricted topics sees only the agents that report one of those topics.
bool wants_topics(const query& q, const session::holdings& h) {
  if (!q.asks_topics()) return true;
  if (h.any_topic && !q.without_totals) return true;
  return std::any_of(h.topics.begin(), h.topics.end(),
                     [&q](const std::string& topic) { return q.wants_topic(topic); });
}

// Returns the median of the times up to which the hosts' lines have arrived, or 0 if none is known.
std::uint64_t usual_until(const std::vector<host_backlog>& hosts, std::uint64_t end_ms) {
  std::vector<std::uint64_t> known;
  known.reserve(hosts.size());
  for (const host_backlog& h : hosts) {
    if (h.until_ms != 0) known.push_back(std::min(h.until_ms, end_ms));
  }
  if (known.empty()) return 0;
  const auto middle = known.begin() + static_cast<std::ptrdiff_t>(known.size() / 2);
  std::nth_element(known.begin(), middle, known.end());
  return *middle;
}

wall_time time_of(std::uint64_t ms) {
  return from_unix_ms(static_cast<std::int64_t>(ms));
}

}  // namespace

source_coverage::holder holder_of(const host_backlog& h) {
  source_coverage::holder one{excerpt(h.name, host_bytes_max), h.lines, std::nullopt, h.silent};
  if (h.until_ms != 0) one.until = time_of(h.until_ms);
  return one;
}

bool asks_all_hosts(const query& q) {
  return !q.asks_topics() && !q.where.asks_labels();
}

std::vector<host_backlog> hosts_of(const query& q, const holdings_table& known, boot_time now) {
  std::vector<host_backlog> all;
  std::unordered_map<std::string_view, std::size_t> places;
  for (const auto& [id, heard] : known.all()) {
    const session::holdings& h = heard.said;
    if (h.leaving || !wants_topics(q, h) || !wants_host(q, h.host)) continue;
    const std::string& name = h.host.empty() ? h.agent : h.host;
    const auto [at, fresh] = places.try_emplace(name, all.size());
    if (fresh) all.push_back({name, h.until_ms});
    host_backlog& host = all[at->second];
    host.until_ms = std::min(host.until_ms, h.until_ms);
    host.lines += h.lines;
    host.silent = host.silent || now - heard.heard >= agent_silent_after;
  }
  return all;
}

source_coverage sources_of(const query& q, const std::vector<host_backlog>& hosts, wall_time now) {
  const auto now_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(now), 0));
  const std::uint64_t end_ms = std::min(q.asked_to().ms(), now_ms);
  source_coverage all;
  all.hosts = hosts.size();
  const std::uint64_t usual = usual_until(hosts, end_ms);
  std::uint64_t until_ms = end_ms;
  std::vector<const host_backlog*> behind;
  std::vector<const host_backlog*> late;
  for (const host_backlog& h : hosts) {
    if (h.until_ms == 0 || std::min(h.until_ms, end_ms) + lag_ms < usual) {
      behind.push_back(&h);
    } else {
      ++all.complete;
      until_ms = std::min(until_ms, h.until_ms);
      if (h.until_ms + lag_ms < end_ms) late.push_back(&h);
    }
  }
  if (all.complete > 0) {
    all.until = time_of(until_ms);
    all.to_the_end = until_ms >= q.asked_to().ms();
    all.late = until_ms + lag_ms < end_ms;
  }
  std::stable_sort(behind.begin(), behind.end(),
                   [](const auto* a, const auto* b) { return a->until_ms < b->until_ms; });
  std::ranges::stable_sort(late, {}, &host_backlog::until_ms);
  for (const host_backlog* h : late | std::views::take(source_coverage::late_hosts_max))
    all.late_hosts.push_back(holder_of(*h).host);
  const std::size_t named = std::min(behind.size(), source_coverage::named_max);
  for (std::size_t i = 0; i < named; ++i) all.holding.push_back(holder_of(*behind[i]));
  all.more = behind.size() - named;
  return all;
}

}  // namespace oklog::node
