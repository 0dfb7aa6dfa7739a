#include "features/erase/node/erasure_receipts.h"

#include <algorithm>

#include "features/erase/node/erasure_confirmer.h"
#include "node/cluster/ask_members.h"
#include "node/cluster/roster_keeper.h"
#include "node/lists/list_shelf.h"
#include "oklog/cluster/node_name.h"
#include "oklog/erasure/erasure_reading.h"

namespace oklog::node {
namespace {

constexpr duration receipt_wait = std::chrono::seconds(8);
constexpr std::size_t receipt_obstacles_max = 20;  // Per disk or bucket.
constexpr std::size_t receipt_names_max = 10;      // The most names listed in one message.
constexpr std::string_view bucket_place = "bucket";
constexpr std::string_view queue_place = "queue";

std::string list_digest(const erased_records& list) {
  return to_hex(list.digest().sum);
}

void add_obstacle(api::location_receipt& to, const std::string& sentence) {
  const bool known = std::ranges::find(to.obstacles, sentence) != to.obstacles.end();
  if (!known && to.obstacles.size() < receipt_obstacles_max) to.obstacles.push_back(sentence);
}

std::string state_by_files(const api::location_receipt& p) {
  const bool gone = p.unchecked == 0 && p.holding == 0 && p.obstacles.empty();
  return std::string(gone ? api::erase_gone : api::erase_working);
}

// All stores share the bucket, so the receipt uses the report that shows the least progress.
void add_view_of_bucket(std::optional<api::location_receipt>& bucket,
                        const api::location_receipt& view) {
  if (!bucket) bucket.emplace();
  bucket->name = bucket_place;
  bucket->unchecked = std::max(bucket->unchecked, view.unchecked);
  bucket->holding = std::max(bucket->holding, view.holding);
  for (const std::string& sentence : view.obstacles) add_obstacle(*bucket, sentence);
  bucket->state = state_by_files(*bucket);
}

api::erasure_on_node remains_in(const std::vector<const erasure_location*>& places,
                                const erasure_in_force& e) {
  api::erasure_on_node here;
  here.id = e.id;
  here.list = list_digest(*e.list);
  here.settled = true;
  for (const erasure_location* place : places) {
    const erasure_remains left = place->remains_of(e);
    const bool is_bucket = place->name() == bucket_place;
    if (!is_bucket && place->name() != queue_place && !left.gone()) here.settled = false;
    api::location_receipt& sum = is_bucket ? here.bucket.emplace() : here.disk;
    sum.unchecked += left.unchecked;
    sum.holding += left.holding;
    for (const std::string& sentence : left.obstacles) add_obstacle(sum, sentence);
  }
  return here;
}

}  // namespace

std::string first_names(const std::vector<std::string>& names, std::uint64_t more) {
  const std::size_t shown = std::min(names.size(), receipt_names_max);
  std::string text;
  for (std::size_t i = 0; i < shown; ++i) text.append(i == 0 ? "" : ", ").append(names[i]);
  more += names.size() - shown;
  return more == 0 ? text : text + " and " + std::to_string(more) + " more";
}

api::node_remains remains_here(const erasure_keeper& keeper, const list_shelf* lists,
                               const std::vector<ulid>& ids) {
  const std::set<ulid> wanted(ids.begin(), ids.end());
  const erasures_ptr all = keeper.in_force();
  api::node_remains remains;
  for (const erasure_in_force& e : all->each) {
    if (!ids.empty() && !wanted.contains(e.id)) continue;
    remains.push_back(remains_in(keeper.places(), e));
    remains.back().has_question = !keeper.all().at(e.id)->question.empty();
    remains.back().has_lists = lists != nullptr && lists->has_files();
  }
  return remains;
}

std::string erasure_receipts::name_of(const ulid& node) const {
  std::string api;
  if (const cluster::member* m = members_.find(node)) {
    std::string name = cluster::node_name_of(m->data);
    const auto has_it = [&name](const auto& o) { return cluster::node_name_of(o.data) == name; };
    if (!name.empty() && std::ranges::count_if(members_.all(), has_it) == 1) return name;
    api = format(m->data.api());
    if (!name.empty()) return name + " (" + api + ")";
  } else if (const cluster::store_entry* store = roster_.roster().store(node)) {
    api = store->api;
  } else if (roster_.roster().ingesters().contains(node)) {
    api = roster_.roster().ingesters().at(node).api;
  }
  if (api.empty()) return format(node);
  const std::string name = roster_.roster().node_name(node);
  return name.empty() ? api : name + " (" + api + ")";
}

std::vector<std::string> erasure_receipts::names_of(const std::vector<ulid>& nodes) const {
  std::vector<std::string> names;
  names.reserve(nodes.size());
  for (const ulid& node : nodes) names.push_back(name_of(node));
  std::ranges::sort(names);
  return names;
}

std::optional<wall_time> erasure_receipts::away_since(const ulid& node) const {
  const auto& ingesters = roster_.roster().ingesters();
  if (const auto at = ingesters.find(node); at != ingesters.end() && at->second.away_ms > 0) {
    return from_unix_ms(static_cast<std::int64_t>(at->second.away_ms));
  }
  const cluster::member* const m = members_.find(node);
  if (m == nullptr) return std::nullopt;
  return from_unix_ms(unix_ms(env_.clock.now() - (env_.clock.boot() - m->since)));
}

void erasure_receipts::add_absent(std::vector<node_report>& nodes) const {
  std::set<ulid> absent;
  for (const cluster::store_entry* store : roster_.roster().counted()) absent.insert(store->id);
  for (const auto& [id, ingester] : roster_.roster().ingesters()) {
    if (!ingester.handed_over) absent.insert(id);
  }
  for (const node_report& n : nodes) absent.erase(n.place.node);
  for (const ulid& id : absent) {
    api::location_receipt& place = nodes.emplace_back().place;
    place.node = id;
    place.name = name_of(id);
    place.state = api::erase_away;
    place.away_since = away_since(id);
  }
}

env::awaitable<std::vector<erasure_receipts::node_report>> erasure_receipts::ask_nodes(
    const std::vector<ulid>& ids) const {
  const member_question<api::node_remains> ask = [&](const cluster::member& m) {
    return api::ask_remains(env_, format(m.data.api()), m.id, ids);
  };
  std::vector<cluster::member> others = members_.others(in_service);
  auto answers = co_await ask_members(env_.loop, std::move(others), receipt_wait, ask);
  answers.push_back({members_.self(), remains_here(keeper_, lists_, ids)});
  const bool any_closed = !keeper_.in_force()->listed->closed().empty();
  const cluster::formats needed =
      cluster::erasure_format | (any_closed ? cluster::closed_ranges_format : 0);
  std::vector<node_report> nodes;
  for (member_answer<api::node_remains>& one : answers) {
    node_report& n = nodes.emplace_back();
    n.place.node = one.member.id;
    n.place.name = name_of(one.member.id);
    if (!keeps_up(one.member, needed)) {
      n.place.state = api::erase_older;
    } else if (!one.answer) {
      n.place.state = api::erase_silent;
      n.place.obstacles.push_back(one.answer.error().what);
    } else {
      for (api::erasure_on_node& e : *one.answer) n.said[e.id] = std::move(e);
    }
  }
  add_absent(nodes);
  std::ranges::sort(nodes, {}, [](const node_report& n) { return n.place.name; });
  co_return nodes;
}

// Describes where the erasure's query is still stored, or returns "" if it is gone everywhere.
std::string erasure_receipts::about_question(const erasure& e, bool once,
                                             const std::vector<node_report>& nodes) {
  if (once || e.stopped)
    return "the query of this erasure, which every node keeps until all disks have been searched";
  if (!e.question.empty()) {
    return "the query of this erasure, which every node keeps until lines in its time range are "
           "too old to be stored. Run `oklog erase end " +
           format(e.facts.id) + "` to delete the query sooner";
  }
  std::vector<std::string> names;
  for (const node_report& n : nodes) {
    const auto said = n.said.find(e.facts.id);
    const bool unheard = n.place.state == api::erase_away || n.place.state == api::erase_silent;
    if (unheard || (said != n.said.end() && said->second.has_question == true)) {
      names.push_back(n.place.name);
    }
  }
  if (names.empty() || !e.question_deleted) return {};
  return "the query of this erasure, on nodes that may not have received its deletion yet: " +
         first_names(names);
}

// Warns that -list files may hold an erased value, which cannot be checked without the query.
std::string erasure_receipts::about_lists(const ulid& id, const std::vector<node_report>& nodes) {
  std::vector<std::string> names;
  for (const node_report& n : nodes) {
    const auto said = n.said.find(id);
    if (said != n.said.end() && said->second.has_lists) names.push_back(n.place.name);
  }
  if (names.empty()) return {};
  return "the -list files of queries, alerts and outputs in lists/ on " + first_names(names) +
         ", which may contain erased values. A list is deleted 30 minutes after its last use, "
         "unless an alert or an output needs it";
}

std::set<ulid> erasure_receipts::nodes_with(const ulid& id, const std::vector<node_report>& nodes) {
  std::set<ulid> saved;
  for (const node_report& n : nodes) {
    if (n.said.contains(id)) saved.insert(n.place.node);
  }
  return saved;
}

void erasure_receipts::add_confirmation(const erasure& e, const std::vector<node_report>& nodes,
                                        api::erase_receipt& receipt) const {
  const erasure_quorum quorum = confirmer_.quorum_of(nodes_with(e.facts.id, nodes));
  if (erasure_confirmer::is_confirmed(e) || quorum.reached()) {
    receipt.confirmed_at = e.confirmed_at().value_or(e.facts.confirmed);
  } else {
    receipt.unconfirmed = api::erase_shortfall{quorum.shortfall, names_of(quorum.lacking)};
  }
}

api::erase_receipt erasure_receipts::receipt_of(const erasure& e,
                                                const std::vector<node_report>& nodes) const {
  api::erase_receipt r;
  r.facts = e.facts;
  add_confirmation(e, nodes, r);
  if (e.question.empty()) forget_hosts(r.facts.found);  // Old nodes may still send hosts.
  r.closed = e.closed_topics();
  parameters question = e.question;
  for (const std::string& topic : r.closed) question.emplace_back("topic", topic);
  r.question = question_flags(question);
  r.once = once_question(e) != nullptr;
  r.stopped = e.stopped.has_value();
  r.question_deleted = e.question_deleted;
  r.lines = e.lines();
  r.late_lines = r.lines - std::min(r.lines, e.facts.found.lines);
  r.takes_late_lines =
      e.closes_topics() || find_erasure(*keeper_.in_force(), e.facts.id)->question != nullptr;
  r.full = e.facts.found.takes_late_lines && !e.question.empty() && keeper_.written()->is_full(e);
  r.other_reading = is_stopped_by_reading(e);
  if (e.finished()) r.end = e.end;
  const std::string list = list_digest(*e.list);
  r.settled = roster_.roster().introduced();
  for (const node_report& n : nodes) {
    api::location_receipt& p = r.nodes.emplace_back(n.place);
    const auto said = n.said.find(e.facts.id);
    const cluster::member* const m = members_.find(p.node);
    if (p.state.empty() && m != nullptr && has_reading_mark(e.question) &&
        !keeps_up(*m, cluster::reading_format)) {
      p.state = api::erase_older;  // The node applies the list, but cannot run the query.
    } else if ((r.once || r.stopped) && said != n.said.end() && said->second.has_question != true) {
      // Without the query, the node cannot have searched its trash.
      p.state = said->second.has_question.has_value() ? api::erase_behind : api::erase_older;
    } else if (said != n.said.end() && said->second.list == list) {
      p.unchecked = said->second.disk.unchecked;
      p.holding = said->second.disk.holding;
      p.obstacles = said->second.disk.obstacles;
      p.state = state_by_files(p);
      if (said->second.bucket) add_view_of_bucket(r.bucket, *said->second.bucket);
    } else if (p.state.empty()) {
      p.state = api::erase_behind;
    } else if (e.finished() && !r.once && p.state != api::erase_older) {
      p.state = api::erase_gone;  // The node reported this before it went down.
      p.obstacles.clear();
    }
    r.gone_from += p.gone() ? 1 : 0;
    r.settled = r.settled && (p.gone() || (p.state == api::erase_working && said->second.settled));
  }
  r.disks = r.nodes.size();
  r.gone =
      r.gone_from == r.disks && (!r.bucket || r.bucket->gone()) && roster_.roster().introduced();
  r.other_clusters = other_clusters();
  r.beyond_reach = beyond_reach(r.facts.found);
  for (const std::string& kept :
       {about_lists(e.facts.id, nodes), about_question(e, r.once, nodes)}) {
    if (!kept.empty()) r.beyond_reach.insert(r.beyond_reach.begin(), kept);
  }
  return r;
}

env::awaitable<std::vector<api::erase_receipt>> erasure_receipts::gather(
    std::vector<ulid> ids) const {
  std::vector<api::erase_receipt> receipts;
  if (ids.empty()) co_return receipts;
  const std::vector<node_report> nodes = co_await ask_nodes(ids);
  std::vector<ulid> confirmed;
  for (const ulid& id : ids) {
    const erasure_ptr e = keeper_.written()->find(id);
    if (!e || erasure_confirmer::is_confirmed(*e)) continue;
    if (confirmer_.quorum_of(nodes_with(id, nodes)).reached()) confirmed.push_back(id);
  }
  co_await confirmer_.record(std::move(confirmed));
  for (const ulid& id : ids) {
    const erasure_ptr e = keeper_.written()->find(id);
    if (e) receipts.push_back(receipt_of(*e, nodes));
  }
  co_return receipts;
}

env::awaitable<std::vector<std::string>> erasure_receipts::cases_with(erased_ptr list) const {
  if (!find_cases_ || list->empty()) co_return std::vector<std::string>();
  co_return co_await find_cases_(std::move(list));
}

// Returns the nodes that were removed after their data was replicated or declared lost.
std::vector<std::string> erasure_receipts::former_nodes() const {
  std::set<ulid> former;
  for (const auto& [id, retired] : roster_.roster().retirements()) former.insert(id);
  for (const auto& [id, ingester] : roster_.roster().ingesters()) {
    if (ingester.given_up_ms > 0) former.insert(id);
  }
  std::vector<std::string> names;
  for (const ulid& id : former) {
    const cluster::member* const m = members_.find(id);
    const bool present = m != nullptr && in_service(*m);
    if (!present && !roster_.roster().counts(id)) names.push_back(name_of(id));
  }
  return names;
}

std::vector<ulid> erasure_receipts::other_clusters() const {
  return find_clusters_ ? find_clusters_() : std::vector<ulid>();
}

std::vector<std::string> erasure_receipts::beyond_reach(const erasure_findings& found) const {
  std::vector<std::string> all;
  all.push_back(found.hosts.empty() ? "the log files and spools on the machines that sent the lines"
                                    : "the log files and agent spools on " +
                                          first_names(found.hosts, found.more_hosts));
  if (!found.outputs.empty()) {
    all.push_back("lines that were sent to other systems by " + first_names(found.outputs));
  }
  const auto is_alert = [](const std::string& name) { return name.starts_with("alert "); };
  if (std::ranges::any_of(found.outputs, is_alert)) {
    all.emplace_back("the field values that an alert with -by stores until the alert is removed");
  }
  if (found.audit_lines > 0) {
    all.push_back("the topic oklog-audit, which is never erased (matching lines: " +
                  std::to_string(found.audit_lines) + ")");
  }
  std::vector<std::string> clusters;
  for (const ulid& id : other_clusters()) clusters.push_back(format(id));
  if (!clusters.empty()) {
    all.push_back("the objects of other clusters in the same bucket, which were not searched: " +
                  first_names(clusters) +
                  ". Run the erasure on those clusters too. If one of them is lost, run `oklog "
                  "bucket adopt ID` and erase again");
  }
  if (const std::vector<std::string> former = former_nodes(); !former.empty()) {
    all.push_back("the disks of nodes that have left the cluster, unless they return: " +
                  first_names(former));
  }
  if (has_bucket_) {
    all.emplace_back(
        "replicas of the bucket, old versions of the objects for other partitions, and deleted "
        "objects that the provider retains (soft delete)");
  }
  all.emplace_back(
      "backups, until `oklog backup` updates them (add -prune to remove expired lines too)");
  all.emplace_back("snapshots, and any data that users have exported");
  return all;
}

env::awaitable<result<std::vector<api::erase_receipt>>> erasure_receipts::receipts(
    std::optional<ulid> id) {
  std::vector<ulid> ids;
  for (const auto& [known, e] : keeper_.all()) {
    if (!id || known == *id) ids.push_back(known);
  }
  if (id && ids.empty()) co_return fail(errc::not_found, "this node has no erasure with that ID");
  std::vector<api::erase_receipt> all = co_await gather(std::move(ids));
  if (id) {
    // Look up the cases again, because some may have been closed or added since the erasure.
    erased_ptr list = keeper_.all().at(*id)->list;
    all.front().facts.found.cases = co_await cases_with(std::move(list));
    co_return all;
  }
  for (api::erase_receipt& r : all) {
    r.facts.found.more_days += std::exchange(r.facts.found.days, {}).size();
    std::erase_if(r.nodes, [](const api::location_receipt& p) { return p.gone(); });
  }
  co_return all;
}

}  // namespace oklog::node
