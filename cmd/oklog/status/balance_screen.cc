#include <algorithm>
#include <cmath>

#include "cmd/oklog/human.h"
#include "cmd/oklog/members/member_name.h"
#include "cmd/oklog/status/status_screen.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t share_bar_width = 10;

struct filled_store {
  const seen_member* member;
  std::uint64_t bytes;
  std::optional<store_share> share;
};

struct store_balance {
  std::vector<filled_store> stores;  // The stores that responded and are not draining.
  std::uint64_t least = 0;
  std::uint64_t most = 0;
  std::uint64_t average = 0;
  long percent_above_average = 0;  // How far the fullest store exceeds the average.
};

store_balance balance_of(const cluster_status& s, const node_statuses& nodes) {
  store_balance b;
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const auto& store = nodes[i].store;
    if (!store || store->draining) continue;
    b.least = b.stores.empty() ? store->bytes : std::min(b.least, store->bytes);
    b.most = std::max(b.most, store->bytes);
    sum += store->bytes;
    b.stores.push_back({&s.answers[i].member, store->bytes, nodes[i].share});
  }
  if (!b.stores.empty()) b.average = sum / b.stores.size();
  if (b.average == 0) return b;
  b.percent_above_average =
      std::lround(100 * static_cast<double>(b.most - b.average) / static_cast<double>(b.average));
  return b;
}

int percent_of_share(const store_share& share) {
  if (share.missing_bytes == 0) return 100;
  const auto held = static_cast<double>(share.held_bytes);
  return static_cast<int>(100 * held / (held + static_cast<double>(share.missing_bytes)));
}

// Describes a store's rebalancing progress, or returns "" if the store has no data to move.
std::string share_remark(const std::optional<store_share>& share) {
  if (!share) return "has just started or runs an older version, so its share is unknown";
  if (share->missing_bytes > 0) {
    const int percent = percent_of_share(*share);
    return "holds " + std::to_string(percent) + "% of its share of the data " +
           bar(percent / 100.0, share_bar_width) + " " + bytes_text(share->held_bytes) + " of " +
           bytes_text(share->held_bytes + share->missing_bytes);
  }
  if (share->surplus_bytes == 0) return "";
  return "is moving " + bytes_text(share->surplus_bytes) + " to other stores";
}

}  // namespace

std::string balance_screen(const cluster_status& s, const node_statuses& nodes,
                           bool stores_missing) {
  const store_balance b = balance_of(s, nodes);
  if (b.stores.size() < 2 || b.most == 0) return "";
  const auto has_share = [](const filled_store& f) {
    return f.share && f.share->missing_bytes == 0 && f.share->surplus_bytes == 0;
  };
  const bool settled = std::ranges::all_of(b.stores, has_share);
  if (settled && stores_missing) return "";  // Data will move when a store returns or is replaced.
  std::string out = "Data is spread evenly across the stores.";
  if (b.percent_above_average > 0) {
    out = "The stores hold between " + bytes_text(b.least) + " and " + bytes_text(b.most) + " each";
    out += settled ? ", because partitions are assigned to stores whole."
                   : ". The fullest is " + std::to_string(b.percent_above_average) +
                         "% above the average.";
  }
  out += settled ? " No rebalancing is needed.\n" : "\n";
  if (std::ranges::none_of(b.stores, [](const auto& f) { return f.share.has_value(); })) return out;
  for (const filled_store& store : b.stores) {
    const std::string remark = share_remark(store.share);
    if (!remark.empty()) out += "Store " + shown_name(*store.member) + " " + remark + ".\n";
  }
  return out;
}

ordered_json balance_json(const cluster_status& s, const node_statuses& nodes) {
  const store_balance b = balance_of(s, nodes);
  ordered_json j;
  if (b.stores.empty()) return j;
  j["least_bytes"] = b.least;
  j["most_bytes"] = b.most;
  j["average_bytes"] = b.average;
  j["percent_above_average"] = b.percent_above_average;
  for (const filled_store& store : b.stores) {
    ordered_json percent;
    if (store.share) percent = percent_of_share(*store.share);
    j["stores"].push_back({{"name", store.member->name},
                           {"node_name", store.member->node_name},
                           {"bytes", store.bytes},
                           {"percent_of_share", percent}});
  }
  return j;
}

}  // namespace oklog::cmd
