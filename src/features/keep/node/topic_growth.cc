#include "features/keep/node/topic_growth.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>

#include "node/notices.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog::node {
namespace {

constexpr std::size_t growers_named_max = 3;        // The limit on topics, and on hosts per topic.
constexpr std::uint32_t growth_recent_hours = 2;    // The last hour may have just begun.
constexpr std::uint64_t growth_noticed_parts = 10;  // Growth below a tenth of the total is ignored.
constexpr std::uint32_t growth_host_hours = 24;

using bytes_by_hour = stream_costs::spans;

struct topic_growth {
  std::string topic;
  std::uint32_t since = 0;  // An index into the hourly axis.
  std::uint64_t bytes = 0;  // The bytes in excess of the topic's usual volume.
};

std::uint64_t bytes_since(const bytes_by_hour& hours, std::uint32_t since) {
  return std::accumulate(hours.lower_bound(since), hours.end(), std::uint64_t{0},
                         [](std::uint64_t sum, const auto& h) { return sum + h.second.bytes; });
}

// Returns the median size of the hours before `end`, including hours without lines.
std::uint64_t usual_bytes(const bytes_by_hour& hours, std::uint32_t end) {
  std::vector<std::uint64_t> sizes;
  for (auto at = hours.begin(); at != hours.lower_bound(end); ++at) {
    sizes.push_back(at->second.bytes);
  }
  const std::size_t empty = end - sizes.size();
  if (sizes.empty() || empty > (end - 1) / 2) return 0;
  std::ranges::sort(sizes);
  return sizes[(end - 1) / 2 - empty];
}

topic_growth growth_of(const std::string& topic, const bytes_by_hour& hours, std::uint32_t count) {
  const std::uint32_t recent = count - std::min(count, growth_recent_hours);
  const std::uint64_t usual = usual_bytes(hours, recent);
  topic_growth growth{topic};
  for (std::uint32_t hour = count; hour-- > 0;) {
    const auto at = hours.find(hour);
    if (at != hours.end() && at->second.bytes > 2 * usual) {
      growth.since = hour;
      growth.bytes += at->second.bytes - usual;
    } else if (growth.bytes > 0 || hour <= recent) {
      break;
    }
  }
  return growth;
}

// Returns text such as "web1 (80 %), web2 (15 %)". Only the topic's latest hours are examined,
// because reading a month of stream tables takes seconds and empties the index cache.
std::string busiest_hosts(const topic_stream_lookup& lookup, const topic_growth& of,
                          const bytes_by_hour& own) {
  const std::uint32_t end = own.rbegin()->first + 1;
  const std::uint32_t since = std::max(of.since, end - std::min(end, growth_host_hours));
  const stream_costs streams = lookup(of.topic, since);
  std::map<std::string, std::uint64_t> by_host;
  std::uint64_t all = 0;
  for (const auto& [stream, hours] : streams.all()) {
    const std::string* const host = stream.labels ? stream.labels->find("host") : nullptr;
    const std::uint64_t bytes = bytes_since(hours, since);
    by_host[host != nullptr ? excerpt(*host) : "unknown hosts"] += bytes;
    all += bytes;
  }
  std::vector<std::pair<std::string, std::uint64_t>> hosts(by_host.begin(), by_host.end());
  std::ranges::stable_sort(hosts, std::greater(), [](const auto& host) { return host.second; });
  hosts.resize(std::min(hosts.size(), growers_named_max));
  std::string text;
  for (const auto& [host, bytes] : hosts) {
    if (!text.empty() && bytes * growth_noticed_parts < hosts.front().second) break;
    if (!text.empty()) text += ", ";
    text += host;
    text += " (" + std::to_string(100 * bytes / std::max<std::uint64_t>(all, 1)) + " %)";
  }
  return text;
}

std::string start_of_hour(const histogram_axis& hours, std::uint32_t hour) {
  const std::uint64_t ms = hours.begin_ms + hour * hours.width_ms;
  return format_rfc3339(from_unix_ms(static_cast<std::int64_t>(ms)));
}

// Shows decimals for small sizes, because a disk or a size limit may be small.
std::string megabytes_text(std::uint64_t bytes) {
  const std::uint64_t kb = (bytes + 999) / 1000;
  if (kb >= 10'000) return std::to_string(kb / 1000);
  return std::to_string(kb / 1000) + "." +
         std::to_string(1000 + kb % 1000).substr(1, kb < 100 ? 3 : 1);
}

api::notice grown_notice(const topic_growth& growth, const bytes_by_hour& own,
                         const topic_stream_lookup& lookup, const histogram_axis& hours) {
  const std::string since = start_of_hour(hours, growth.since);
  return make_notice("topic_grew",
                     {{"topic", growth.topic},
                      {"mb", megabytes_text(growth.bytes)},
                      {"since", since},
                      {"hosts", busiest_hosts(lookup, growth, own)},
                      {"command", "oklog erase -topic " + growth.topic + " -from " + since}});
}

// Returns a notice with a command that erases the older half of the topic's time range.
api::notice largest_notice(const std::string& topic, const bytes_by_hour& own,
                           const topic_stream_lookup& lookup, const histogram_axis& hours) {
  const std::uint32_t middle = std::midpoint(own.begin()->first, own.rbegin()->first) + 1;
  return make_notice("topic_largest", {{"topic", topic},
                                       {"hosts", busiest_hosts(lookup, {topic}, own)},
                                       {"command", "oklog erase -topic " + topic + " -to " +
                                                       start_of_hour(hours, middle)}});
}

}  // namespace

std::vector<api::notice> growth_notices(const stream_costs& streams, const histogram_axis& hours,
                                        const topic_stream_lookup& lookup, double least_share,
                                        const topic_densities& densities) {
  const auto density_of = [&densities](const std::string& topic) {
    const auto found = densities.find(topic);
    return found == densities.end() ? 1.0 : found->second;
  };
  std::map<std::string, bytes_by_hour> topics;
  bytes_by_hour all;
  for (const auto& [stream, spans] : streams.all()) {
    if (stream.topic == audit_topic) continue;  // The audit topic cannot be erased.
    const double density = density_of(stream.topic);
    for (auto [hour, cost] : spans) {
      cost.bytes = static_cast<std::uint64_t>(std::ceil(static_cast<double>(cost.bytes) * density));
      topics[stream.topic][hour].add(cost);
      all[hour].add(cost);
    }
  }
  if (topics.empty()) return {};
  std::vector<topic_growth> grown;
  for (const auto& [topic, own] : topics) {
    topic_growth growth = growth_of(topic, own, hours.buckets);
    if (growth.bytes > 0 && growth.bytes * growth_noticed_parts >= bytes_since(all, growth.since)) {
      grown.push_back(std::move(growth));
    }
  }
  const auto makes_room = [&](std::uint64_t bytes) {
    return static_cast<double>(bytes) >= least_share * static_cast<double>(bytes_since(all, 0));
  };
  std::uint64_t erasable = 0;
  for (const topic_growth& g : grown) erasable += bytes_since(topics.at(g.topic), g.since);
  if (grown.empty() || !makes_room(erasable)) {
    const auto size_of = [](const auto& one) { return bytes_since(one.second, 0); };
    const auto largest = std::ranges::max_element(topics, {}, size_of);
    if (!makes_room(size_of(*largest))) return {};
    return {largest_notice(largest->first, largest->second, lookup, hours)};
  }
  std::ranges::stable_sort(grown, std::greater(), &topic_growth::bytes);
  grown.resize(std::min(grown.size(), growers_named_max));
  std::vector<api::notice> notices;
  for (const topic_growth& growth : grown) {
    if (growth.bytes * growth_noticed_parts < grown.front().bytes) break;
    topic_growth as_text = growth;
    as_text.bytes =
        static_cast<std::uint64_t>(static_cast<double>(growth.bytes) / density_of(growth.topic));
    notices.push_back(grown_notice(as_text, topics.at(growth.topic), lookup, hours));
  }
  return notices;
}

}  // namespace oklog::node
