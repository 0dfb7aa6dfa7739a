#include "node/coverage/prediction.h"

#include <algorithm>
#include <map>

#include "node/cluster/membership.h"
#include "node/notices.h"
#include "oklog/cluster/node_name.h"

namespace oklog::node {

coverage predict_coverage(const accounting& who, const std::vector<std::string>& own_damage,
                          const std::map<ulid, std::string>& unreachable) {
  response_tally all;
  for (const cluster::member& m : who.members) {
    if (!in_service(m)) continue;
    const std::string id = format(m.id);
    const auto failure = unreachable.find(m.id);
    const bool fails = failure != unreachable.end();
    if (has_ingest(m.data.role)) {
      all.expect_ingester(id, fails ? "ingester " + describe_member(m) : "");
      if (fails) all.ingester_failed(id, failure->second);
    }
    if (has_store(m.data.role)) {
      all.expect_store(id, fails ? "store " + describe_member(m) : "");
      if (fails) all.store_failed(id, failure->second);
    }
  }
  for (const std::string& why : own_damage) {
    all.store_failed(format(who.members.front().id), why, gap_kind::unreadable);
  }
  return verdict(all, who);
}

namespace {

// Returns true if queries still need this node, for replicas not yet replaced or for queued lines.
bool missed(const cluster::roster& r, const ulid& id) {
  const auto in = r.ingesters().find(id);
  return r.counts(id) || (in != r.ingesters().end() && !in->second.handed_over);
}

// Returns the "host:port" of each missing node that only the roster still lists, keyed by ID. The
// gossip layer drops a node after it has been down for a day.
std::map<ulid, std::string> forgotten(const accounting& who) {
  std::map<ulid, std::string> all;
  for (const cluster::store_entry* e : who.roster.counted()) all[e->id] = e->api;
  for (const auto& [id, e] : who.roster.ingesters()) {
    const bool directory = e.queue_starts > 0;  // The entry is a node's former ingest directory.
    if (!e.handed_over && !directory) all[id] = e.api;
  }
  for (const cluster::member& m : who.members) all.erase(m.id);
  return all;
}

// Returns true if any store has declared the node lost, so that its replicas are being replaced.
// Stores that joined later learn this only from the other stores.
bool held_for_gone(const accounting& who, const ulid& id) {
  return who.roster.counts(id) && who.roster.given_up(who.roster.store(id)->life());
}

std::vector<ulid> down_stores(const accounting& who) {
  std::vector<ulid> down;
  for (const cluster::store_entry* e : who.roster.counted()) {
    const auto is = [e](const cluster::member& m) { return m.id == e->id && in_service(m); };
    if (std::ranges::none_of(who.members, is)) down.push_back(e->id);
  }
  return down;
}

// Returns true if the running stores are not known to hold all the lines of this store.
bool may_hold_only_replica(const accounting& who, const ulid& id) {
  return who.roster.counts(id) && !others_hold_all(who.roster, down_stores(who));
}

std::string forget_command(const ulid& id) {
  return "`oklog forget " + format(id) + "`";
}
std::string accept_loss_command(const ulid& id) {
  return "`oklog forget -accept-loss " + format(id) + "`";
}

const cluster::member* running_at(const accounting& who, const std::string& address) {
  for (const cluster::member& m : who.members) {
    if (in_service(m) && format(m.data.api()) == address) return &m;
  }
  return nullptr;
}

// Returns the roster without the running stores that may still be waiting for their first clean
// pass. Such a store lowers the verified replica count, but its arrival puts no lines at risk. A
// store in a later epoch is kept, because it may have lost lines that it shared with a down store.
cluster::roster without_new_stores(const accounting& who, const std::vector<ulid>& down) {
  cluster::roster established = who.roster;
  for (const cluster::store_entry* e : who.roster.counted()) {
    const bool is_new = e->epoch == 1 && e->proved == 1 && e->clean_knew.empty();
    if (is_new && std::ranges::count(down, e->id) == 0) (void)established.retire(e->id, {1, 0});
  }
  return established;
}

// Returns advice about a store whose replicas are being replaced. Waiting is usually enough.
std::vector<api::notice> advice_on_gone(const accounting& who, const ulid& gone) {
  const std::vector<ulid> down = down_stores(who);
  const std::size_t running = who.roster.counted().size() - down.size();
  const unsigned wanted = who.roster.factor();
  api::notice progress = make_notice("replacing_copies", {{"id", format(gone)}});
  if (running < wanted) {
    progress = make_notice("cannot_replace_copies", {{"id", format(gone)},
                                                     {"running", std::to_string(running)},
                                                     {"wanted", std::to_string(wanted)},
                                                     {"command", accept_loss_command(gone)}});
  }
  // A replacement that has just joined is no reason to suggest a second command (rule K52).
  const cluster::roster established = without_new_stores(who, down);
  if (others_hold_all(who.roster, down) || others_hold_all(established, down)) return {progress};
  const api::notice risk =
      make_notice("only_copy_missing", {{"id", format(gone)},
                                        {"n", std::to_string(down.size())},
                                        {"command", accept_loss_command(gone)}});
  std::vector<ulid> lost = down;
  std::erase_if(lost, [&who](const ulid& id) { return !held_for_gone(who, id); });
  if (running >= wanted && !others_hold_all(who.roster, lost)) return {risk};
  return {risk, alias_of(risk, progress)};
}

// `why_absent` is the notice code to use if no more specific advice applies.
std::vector<api::notice> advice(const accounting& who, const ulid& gone, const std::string& address,
                                notice_code why_absent) {
  const bool store_waits = who.roster.counts(gone) && !held_for_gone(who, gone);
  const auto owes = who.roster.ingesters().find(gone);
  const bool lines_wait = owes != who.roster.ingesters().end() && !owes->second.handed_over;
  if (who.roster.counts(gone) && !store_waits && !lines_wait) return advice_on_gone(who, gone);
  // The advice names the one command that removes the node completely (rule K52).
  const bool needed = may_hold_only_replica(who, gone);
  const bool nothing_lost = store_waits && !lines_wait && !needed;
  api::notice::value_map values{
      {"id", format(gone)},
      {"api", address},
      {"command", nothing_lost ? forget_command(gone) : accept_loss_command(gone)}};
  if (const cluster::member* const successor = running_at(who, address)) {
    values.emplace("other", format(successor->id));
    return {make_notice("member_replaced", std::move(values))};
  }
  const api::notice absence = make_notice(why_absent, values);
  if (!needed) return {absence};
  const api::notice risk = make_notice("member_needed", std::move(values));
  return {risk, alias_of(risk, absence)};
}

// Returns advice about a node that stopped cleanly. Its records are safe but under-replicated.
std::vector<api::notice> advice_on_stopped(const accounting& who, const cluster::member& m) {
  if (held_for_gone(who, m.id)) return advice_on_gone(who, m.id);
  if (may_hold_only_replica(who, m.id)) {
    return advice(who, m.id, format(m.data.api()), "member_stopped");
  }
  api::notice stopped = make_notice(
      "member_stopped",
      {{"id", format(m.id)}, {"api", format(m.data.api())}, {"command", forget_command(m.id)}});
  const cluster::member* const successor = running_at(who, format(m.data.api()));
  if (successor == nullptr) return {stopped};
  stopped.values.emplace("other", format(successor->id));
  const api::notice replaced = make_notice("member_replaced", stopped.values);
  return {replaced, alias_of(replaced, stopped)};
}

// Returns the running node that seems to be the absent one with another data directory, or null.
// Equal names are not enough, because nodes on one machine have the same name by default.
const cluster::member* namesake_of(const accounting& who, const ulid& gone,
                                   const std::string& address) {
  const auto old = std::ranges::find(who.members, gone, &cluster::member::id);
  const bool is_listed = old != who.members.end();
  const std::string name = is_listed ? node_name_of(old->data) : who.roster.node_name(gone);
  const auto has_name = [&name](const cluster::member& m) {
    return !name.empty() && in_service(m) && node_name_of(m.data) == name;
  };
  const cluster::member* const in_place = running_at(who, address);
  if (in_place != nullptr && has_name(*in_place)) return in_place;
  if (std::ranges::count_if(who.members, has_name) != 1) return nullptr;
  const cluster::member& found = *std::ranges::find_if(who.members, has_name);
  const std::string api = format(found.data.api());
  const bool same_ip = address.starts_with(api.substr(0, api.rfind(':') + 1));
  if (same_ip && found.data.starts > 1) return nullptr;
  if (!is_listed) return &found;
  // An incarnation begins with the time at which the process started. A replacement may start
  // before the cluster has noticed a crash.
  const wall_time started = from_unix_ms(static_cast<std::int64_t>(found.incarnation >> 16));
  const duration margin = same_ip ? duration::zero() : std::chrono::minutes(1);
  return started + margin >= who.now - (who.boot - old->since) ? &found : nullptr;
}

// Replaces the advice to restart a node that is already running with another data directory.
std::vector<api::notice> with_changed_directory(const accounting& who, const ulid& gone,
                                                const std::string& address,
                                                std::vector<api::notice> notices) {
  const cluster::member* const namesake = namesake_of(who, gone, address);
  const bool needs_no_restart = notices.front().code.ends_with("_copies");
  if (namesake == nullptr || needs_no_restart) return notices;
  const api::notice cause =
      make_notice("member_directory_changed", {{"id", format(gone)},
                                               {"name", node_name_of(namesake->data)},
                                               {"starts", std::to_string(namesake->data.starts)},
                                               {"command", notices.front().values.at("command")}});
  for (api::notice& n : notices) n = alias_of(cause, n);
  notices.insert(notices.begin(), cause);
  return notices;
}

// Returns advice about the old queue of a node that restarted with a different ingest directory.
api::notice advice_on_queue(const accounting& who, const cluster::ingester_entry& queue) {
  api::notice::value_map values{{"api", queue.api}, {"command", accept_loss_command(queue.id)}};
  const cluster::member* const owner = running_at(who, queue.api);
  if (owner == nullptr) return make_notice("queue_changed_node_down", std::move(values));
  values.emplace("id", format(owner->id));
  return make_notice("queue_changed", std::move(values));
}

}  // namespace

// Skips down nodes whose data has expired, which predict_coverage() does not report as missing.
std::vector<api::notice> missing_member_notices(const accounting& who) {
  const coverage expected = predict_coverage(who);
  const auto named = [&expected](const ulid& id) {
    return std::ranges::count(expected.missing, format(id), &coverage_gap::node) > 0;
  };
  std::vector<api::notice> notices;
  for (const cluster::member& m : who.members) {
    if (in_service(m) || !missed(who.roster, m.id) || !named(m.id)) continue;
    const std::string address = format(m.data.api());
    const bool dead = m.state == cluster::state::dead;
    const notice_code why = dead ? notice_code("member_dead") : notice_code("member_kept_lines");
    auto usual = took_records(m) ? advice(who, m.id, address, why) : advice_on_stopped(who, m);
    add_notices(notices, with_changed_directory(who, m.id, address, std::move(usual)));
  }
  for (const auto& [id, address] : forgotten(who)) {
    if (!named(id)) continue;
    auto usual = advice(who, id, address, "member_not_seen");
    add_notices(notices, with_changed_directory(who, id, address, std::move(usual)));
  }
  for (const auto& [id, e] : who.roster.ingesters()) {
    const bool directory = e.queue_starts > 0 && !e.handed_over;
    if (directory && named(id)) notices.push_back(advice_on_queue(who, e));
  }
  return notices;
}

std::vector<api::notice> absent_factor_notices(const accounting& who) {
  std::vector<const cluster::store_entry*> absent;
  unsigned wanted = 0;
  for (const cluster::store_entry* e : who.roster.counted()) {
    const auto is = [e](const cluster::member& m) { return m.id == e->id && in_service(m); };
    if (std::any_of(who.members.begin(), who.members.end(), is)) {
      wanted = std::max<unsigned>(wanted, e->factor);
    } else {
      absent.push_back(e);
    }
  }
  std::vector<api::notice> notices;
  for (const cluster::store_entry* e : absent) {
    if (e->factor <= wanted || wanted == 0) continue;
    notices.push_back(
        make_notice("absent_store_factor", {{"n", std::to_string(e->factor)},
                                            {"id", format(e->id)},
                                            {"command", accept_loss_command(e->id)}}));
  }
  return notices;
}

void explain_store_shortage(const accounting& who, std::vector<api::notice>& warnings) {
  const auto shortage = std::ranges::find(warnings, "too_few_stores", &api::notice::code);
  // A node without a store has no roster, so it cannot tell whether a store is missing.
  if (shortage == warnings.end() || who.roster.counted().empty()) return;
  if (!down_stores(who).empty() || !who.roster.introduced()) return;
  // The roster no longer counts a missing store once it holds no replicas.
  const auto is_missing_store = [&who](const cluster::member& m) {
    return has_store(m.data.role) && !in_service(m) && missed(who.roster, m.id);
  };
  if (std::ranges::any_of(who.members, is_missing_store)) return;
  api::notice::value_map values = shortage->values;
  const std::size_t stores = who.roster.counted().size();
  const bool has_enough = stores >= who.roster.factor();
  values["n"] = std::to_string(stores);
  const api::notice cause = make_notice(
      has_enough ? notice_code("stores_not_accepting") : notice_code("stores_needed"), values);
  *shortage = alias_of(cause, *shortage);
  warnings.insert(shortage, cause);
}

}  // namespace oklog::node
