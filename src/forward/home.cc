#include "oklog/forward/home.h"

#include <algorithm>
#include <utility>

#include "oklog/base/text.h"

namespace oklog {

home_cluster::home_cluster(std::string_view noted, std::vector<std::string> addresses)
    : addresses_(std::move(addresses)) {
  std::sort(addresses_.begin(), addresses_.end());
  std::vector<std::string> then;
  while (!noted.empty()) {
    const std::string_view line = take_until(noted, '\n');
    const std::size_t space = line.find(' ');
    if (space == line.npos) continue;
    std::string_view value = line.substr(space + 1);
    if (line.starts_with("address ")) then.emplace_back(value);
    if (line.starts_with("former ")) clusters_.emplace_back();
    known_cluster& last = clusters_.back();
    if (line.starts_with("cluster ") || line.starts_with("former ")) last.id = value;
    if (line.starts_with("earlier-id ")) last.earlier_ids.emplace(value);
    if (line.starts_with("member ")) {
      if (const auto id = parse_ulid(value)) last.members.insert(*id);
    }
    if (line.starts_with("moved ") && clusters_.size() > 1) {
      if (const auto ms = parse_number<std::int64_t>(value)) moved_ = from_unix_ms(*ms);
    }
    if (line.starts_with("ingester ")) {
      const auto id = parse_ulid(take_until(value, ' '));
      const std::string address(take_until(value, ' '));
      if (id) ingesters_[*id] = {address, value == "tls"};
    }
  }
  if (then != addresses_) forget();
}

bool home_cluster::is_intact(std::string_view noted) {
  const auto is_control = [](unsigned char c) { return c < ' ' && c != '\n'; };
  return noted.starts_with("cluster ") && noted.ends_with('\n') &&
         std::ranges::none_of(noted, is_control);
}

std::string home_cluster::adoption_advice(const std::string& spool) {
  if (spool.empty()) return "To move the agent to that cluster, restart the agent";
  return "To move the agent and its queued lines to that cluster, run `oklog agents adopt -spool " +
         spool + "` on the agent's machine or in its container" +
         (spool.starts_with('/') ? "" : ", from its working directory");
}

bool home_cluster::known_cluster::matches(std::string_view cluster, const ulid& node,
                                          const std::vector<ulid>& others) const {
  const auto is_member = [this](const ulid& one) { return members.contains(one); };
  return (!cluster.empty() && cluster == id) || earlier_ids.contains(cluster) || is_member(node) ||
         std::ranges::any_of(others, is_member);
}

void home_cluster::known_cluster::set_id(std::string_view cluster) {
  if (cluster.empty() || cluster == id) return;
  if (!id.empty() && earlier_ids.size() < ids_max) earlier_ids.insert(id);
  id = cluster;
  earlier_ids.erase(id);
}

void home_cluster::known_cluster::add(const ulid& node) {
  if (members.size() < members_max) members.insert(node);
}

bool home_cluster::recognizes(std::string_view cluster, const ulid& node,
                              const std::vector<ulid>& others) const {
  const auto matches = [&](const known_cluster& c) { return c.matches(cluster, node, others); };
  return std::ranges::any_of(clusters_, matches) ||
         std::ranges::all_of(clusters_, &std::string::empty, &known_cluster::id);
}

bool home_cluster::admits(std::string_view cluster, const ulid& node,
                          const std::vector<ulid>& others) const {
  if (cluster.empty() || recognizes(cluster, node, others)) return true;
  // While the agent was not connected, its new node may have founded a cluster and then gone down.
  // A cluster ID begins with its time of creation, which rules out clusters that already existed.
  if (!id().empty()) return false;
  const auto founded = parse_ulid(cluster);
  return !moved_ || (founded && static_cast<std::int64_t>(founded->ms()) >= unix_ms(*moved_));
}

bool home_cluster::learn(std::string_view cluster, const ulid& node,
                         const std::vector<ulid>& others, wall_time now) {
  // If the node matches several known clusters, they have turned out to be the same one.
  std::vector<known_cluster> next(1);
  bool stays = clusters_.front().members.empty();
  for (std::size_t i = 0; i < clusters_.size(); ++i) {
    const known_cluster& c = clusters_[i];
    if (!c.matches(cluster, node, others)) {
      if (!c.members.empty() && next.size() < clusters_max) next.push_back(c);
      continue;
    }
    stays = stays || i == 0;
    if (i == 1) moved_.reset();
    for (const std::string& id : c.earlier_ids) next.front().set_id(id);
    next.front().set_id(c.id);
    for (const ulid& id : c.members) next.front().add(id);
  }
  next.front().set_id(cluster);
  next.front().add(node);
  for (const ulid& id : others) next.front().add(id);
  if (!stays) moved_ = now;
  if (next.size() == 1) moved_.reset();
  return std::exchange(clusters_, next) != next;
}

bool home_cluster::set_ingesters(std::map<ulid, ingester> all) {
  if (id().empty() || all.empty() || all == ingesters_) return false;
  ingesters_ = std::move(all);
  return true;
}

void home_cluster::forget() {
  ingesters_.clear();
  clusters_.assign(1, {});
  moved_.reset();
}

std::string home_cluster::text() const {
  std::string out = "cluster " + id() + "\n";
  for (const std::string& a : addresses_) out += "address " + a + "\n";
  for (const known_cluster& c : clusters_) {
    if (&c != &clusters_.front()) out += "former " + c.id + "\n";
    for (const std::string& id : c.earlier_ids) out += "earlier-id " + id + "\n";
    for (const ulid& id : c.members) out += "member " + format(id) + "\n";
  }
  if (moved_) out += "moved " + std::to_string(unix_ms(*moved_)) + "\n";
  for (const auto& [id, at] : ingesters_)
    out += "ingester " + format(id) + " " + at.address + (at.tls ? " tls\n" : "\n");
  return out;
}

}  // namespace oklog
