#include "node/store/holders.h"

#include <algorithm>

#include "oklog/base/invariant.h"

namespace oklog::node {

holders::holders(env::environment env, const membership& members, const roster_keeper& roster,
                 std::function<bool()> no_room, metrics_registry& registry)
    : env_(env),
      members_(members),
      roster_(roster),
      no_room_(std::move(no_room)),
      since_(env.clock.boot()),
      wanted_(
          registry.make_gauge("oklog_store_replication_factor",
                              "Number of replicas made of each line that is moved to the stores.")),
      short_(registry.make_gauge("oklog_store_short_of_stores",
                                 "1 while fewer stores are up than the replication factor "
                                 "requires, so that lines stay queued on the ingesters.")) {}

bool holders::lone() const {
  const bool met = members_.doubt().empty() && members_.unmet_peers().empty();
  const bool waits = !met && env_.clock.boot() - since_ < newcomer_patience;
  if (roster_.roster().stores().size() > 1 || waits) return false;
  return count_stores(members_.all()) < 2 && !others_remembered(members_.all());
}

bool holders::may_hold(const ulid& id) const {
  const cluster::roster& r = roster_.roster();
  const cluster::store_entry* e = r.store(id);
  return e != nullptr && e->admitted && !e->draining && !r.retired(e->life()) &&
         cluster::keeps_up(e->reads, members_.in_force()) &&
         !roster_.self().holds_for_gone(e->life());
}

std::optional<store_placement> holders::placement() {
  const boot_time now = env_.clock.boot();
  std::erase_if(passed_over_, [now](const auto& p) { return p.second <= now; });
  store_placement p;
  p.factor = factor();
  // Who has no room says so when it is offered a piece: what a member tells of its disk is coarse.
  const std::string own = format(roster_.self().id);
  for (const cluster::member& m : members_.all()) {
    const bool takes = in_service(m) && has_store(m.data.role) && may_hold(m.id);
    std::string id = format(m.id);
    if (!takes || passed_over_.contains(id)) continue;
    p.accepting.push_back(std::move(id));
  }
  const bool alone = lone();
  const bool full = no_room_() && !alone;
  const bool enough_without = p.accepting.size() > p.factor;
  leaves_it_to_others_ = full && enough_without;
  own_queue_alone_ = full && !enough_without;
  if (leaves_it_to_others_) std::erase(p.accepting, own);
  if (alone) p.accepting.assign(1, own);
  if (alone && !was_lone_ && p.factor > 1) {
    env_.log.info(
        "this is the only known store, so lines will have one replica until another store joins",
        {{"wanted", p.factor}});
  }
  was_lone_ = alone;
  const bool few = p.accepting.size() < p.factor && !alone;
  accepting_ = static_cast<unsigned>(p.accepting.size());
  wanted_.set(p.factor);
  short_.set(few ? 1 : 0);
  short_of_stores_ = few;
  // Each start begins with nobody, and a new cluster waits for its peers.
  const duration waits = roster_.roster().introduced() ? duration{} : newcomer_patience;
  const bool starting = now - since_ < start_patience + waits;
  if (few && !said_short_ && !starting) {
    said_short_ = true;
    env_.log.error("too few stores are up, so ingesters will queue the lines that they receive",
                   {{"alive", p.accepting.size()}, {"wanted", p.factor}});
  } else if (!few && said_short_) {
    said_short_ = false;
    env_.log.info("enough stores are up again", {{"alive", p.accepting.size()}});
  }
  if (few) return std::nullopt;
  p.sites = sites();
  const auto beside_first = [&p](const std::string& id) {
    return p.sites[id] == p.sites[p.accepting.front()];
  };
  p.one_site = !p.sites.empty() && p.factor > 1 && std::ranges::all_of(p.accepting, beside_first) &&
               other_sites_count(roster_.roster(), roster_.store());
  if (p.one_site && !keep_own_copy(p)) return std::nullopt;
  INVARIANT(alone || p.accepting.size() >= p.factor, "K8: lines are moved only to N stores");
  INVARIANT(alone || std::ranges::all_of(p.accepting,
                                         [this](const std::string& id) {
                                           return may_hold(parse_ulid(id).value());
                                         }),
            "K14: only admitted stores receive new replicas");
  INVARIANT(!p.one_site || names(p.accepting, own),
            "K38: a store that writes within one site keeps a replica itself");
  REACHED_IF(p.one_site, "K38: a store placed all replicas in one site");
  return p;
}

// Rule K38: what stays in one site is held by the store that has withdrawn its proof for it. False
// if this store takes no copies.
bool holders::keep_own_copy(store_placement& p) {
  const std::string own = format(roster_.store());
  p.sites = {{own, own}};  // as a site of its own, it is in every write set
  own_queue_alone_ |= members_.stores_unannounced();
  return names(p.accepting, own);
}

site_map holders::sites() const {
  site_map all;
  if (!cluster::keeps_up(members_.in_force(), cluster::sites_format)) return all;
  for (const auto& [id, site] : members_.sites()) all[format(id)] = site;
  return all;
}

bool holders::homes_in_other_site() const {
  const auto is_one = [this](const cluster::store_entry* e) {
    return e->site != roster_.self().site && may_hold(e->id) && !e->full;
  };
  return !sites().empty() && factor() > 1 &&
         std::ranges::any_of(roster_.roster().counted(), is_one);
}

std::vector<std::string> holders::homes() const {
  std::vector<std::string> homes;
  for (const cluster::store_entry* e : roster_.roster().counted()) {
    if (may_hold(e->id)) homes.push_back(format(e->id));
  }
  return homes;
}

std::set<std::string> holders::full() const {
  std::set<std::string> full;
  for (const cluster::store_entry* e : roster_.roster().counted()) {
    if (e->full) full.insert(format(e->id));
  }
  return full;
}

void holders::refused(const std::string& store) {
  passed_over_[store] = env_.clock.boot() + refusal_pause;
}

}  // namespace oklog::node
