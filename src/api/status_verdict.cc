#include "oklog/api/status_verdict.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "oklog/api/loss_notices.h"
#include "oklog/api/notice_table.h"
#include "oklog/base/fill_in.h"
#include "oklog/base/text.h"
#include "oklog/loss/kinds.h"
#include "oklog/query/terminal.h"

namespace oklog::api {
namespace {

using node_reports = std::vector<node_report>;

constexpr std::size_t id_characters_shown = 10;
constexpr std::size_t names_in_summary_max = 5;
constexpr std::size_t names_in_list_max = 10;
constexpr std::size_t reasons_in_summary_max = 2;

struct summary_reason {
  std::string_view code_parts;  // It applies to a code that contains one of these words.
  std::string_view text;
};

// The first row that matches a warning's code says why the cluster needs attention.
constexpr auto summary_reasons = std::to_array<summary_reason>({
    {"address_unreachable", "a node advertises an address that others cannot reach"},
    {"peer_unreachable", "a node cannot reach another node"},
    {"bucket", "there is a problem with the bucket"},
    {"keep_", "there is a problem with retention"},
    {"case_", "a case is missing replicas"},
    {"repairing replicated _copies", "some data is under-replicated"},
    {"verifying_replicas", "replicas are being verified"},
    {"disk_unresponsive", "a disk is not responding"},
    {"disk trash buffer_time topic_grew topic_largest _room", "disk space is running out"},
    {"size_", "the size limit is deleting lines early"},
    {"write_failing", "a disk cannot be written to"},
    {"erasure", "an erasure has a problem"},
    {"damaged segments_ quarantined files_unreadable only_copy queue_changed",
     "stored data is damaged or missing"},
    {"too_few_stores stores_not_accepting stores_needed queue_stalled merge_stalled",
     "new lines are not reaching the stores"},
    {"drain", "a store has been set to drain"},
    {"member_duplicated", "two nodes have the same ID"},
    {"member_directory_changed", "a node has returned with another data directory"},
    {"member", "a node is missing"},
    {"clock", "a clock is wrong"},
    {"upgrade old_node labels_waiting rule_unreadable", "an upgrade is incomplete"},
    {"topic", "lines for some topics are rejected"},
    {"open_line", "access still depends on the 'open' line"},
    {"tokens_unencrypted", "tokens are being sent unencrypted"},
    {"access identities issuer", "there is a problem with access control"},
    {"tls_ certificate", "there is a problem with a TLS certificate"},
    {"restart_needed", "changed settings require a restart"},
    {"config factor", "there is a problem with the configuration"},
    {"port_crowded", "too many senders are connected"},
    {"standing_query", "an alert or managed output is failing"},
    {"fleet local_input", "there is a problem with an agent or its inputs"},
    {"foreign_node", "a node was not allowed to join"},
    {"on_hold", "it is on hold after a restore"},
    {"drop_", "a drop rule has reached its rate limit"},
    {"site", "a site failure cannot be tolerated"},
});

bool is_running(const node_report& r) {
  return r.state == "alive" || r.state == "suspect";
}

std::string value_in(const notice& n, std::string_view name) {
  const auto at = n.values.find(name);
  return at == n.values.end() ? "" : at->second;
}

// Returns the least complete query coverage that any node reports, or nullopt if none reports any.
std::optional<coverage> worst_coverage(const node_reports& all) {
  std::optional<coverage> worst;
  for (const node_report& r : all) {
    if (!r.status || !r.status->answers) continue;
    if (!worst || r.status->answers->state > worst->state) worst = r.status->answers;
  }
  return worst;
}

status_verdict::node describe_node(const node_report& r, const node_reports& all,
                                   const coverage_gaps& missing) {
  std::string label = printable(r.id).substr(0, id_characters_shown);
  if (!r.name.empty()) {
    const bool unique = std::ranges::count(all, r.name, &node_report::name) == 1;
    label = unique ? printable(r.name) : label + " (" + printable(r.name) + ")";
  }
  if (is_running(r)) return {label, r.status ? "up" : "unreachable"};
  if (r.state != "left") return {label, "down"};
  // After a clean shutdown, a node is listed as "stopped" until its data is available elsewhere.
  const bool is_missed = std::ranges::count(missing, r.id, &coverage_gap::node) > 0;
  return {label, r.kept_records || is_missed ? "stopped" : ""};
}

// Returns true if replicas are placed by site, and at most one site has stores that are down.
bool is_within_one_site(const node_reports& all) {
  bool by_site = false;
  for (const node_report& r : all) {
    if (!r.status) continue;
    // Until gossip notices that a site is down, a node may report this warning instead of a note.
    by_site |= std::ranges::count(r.status->attention, "sites_unproved", &notice::code) > 0;
    for (const notice& n : r.status->notes) {
      if (n.code == "site_away" && value_in(n, "sites").find(',') != std::string::npos)
        return false;
      by_site |= n.code == "site_away" || n.code == "site_may_fail" || n.code == "site_needed";
    }
  }
  return by_site;
}

void count_replicas(const node_reports& all, const coverage_gaps& missing, status_verdict& v) {
  std::set<std::string> absent;
  std::uint64_t unverified = 0;
  for (const coverage_gap& gap : missing) {
    if (gap.role == "store") absent.insert(gap.node);
  }
  for (const node_report& r : all) {
    if (r.status) absent.erase(r.id);
    if (!r.status && is_running(r) && r.has_store) absent.insert(r.id);
    if (!r.status || !r.status->store) continue;
    const store_status& s = *r.status->store;
    v.partitions = std::max({v.partitions, s.known_partitions, s.partitions});
    v.replicas = std::max<std::uint64_t>(v.replicas, s.lone ? 1 : s.factor_in_force);
    // Older versions count all partitions of a single store as under-replicated.
    if (s.lone) continue;
    std::uint64_t& most = s.verifying ? unverified : v.under_replicated;
    most = std::max(most, s.under_replicated);
  }
  // One store's report of missing replicas takes precedence over the others' verification.
  v.verifying = v.under_replicated == 0 && unverified > 0;
  if (v.verifying) v.under_replicated = unverified;
  v.missing_stores = absent.size();
  v.may_lack_all_replicas = v.coverage == "partial" && !absent.empty() &&
                            absent.size() >= v.replicas && !is_within_one_site(all);
}

bool is_about_replica_count(const notice& n) {
  return n.code == "repairing" || n.code == "under_replicated" || n.code == "verifying_replicas";
}

bool is_about_full_disk(const notice& n) {
  return n.code == "disk_full" || n.code == "disk_full_unsaved";
}

bool is_about_wrong_address(const notice& n) {
  return n.code == "address_unreachable";
}

bool is_about_broken_link(const notice& n) {
  return n.code == "peer_unreachable" || is_about_wrong_address(n);
}

// Such a node expects complete results, because it has all its data, but it cannot read that data.
bool has_failing_reads(const node_report& r) {
  const auto is_about_reads = [](const notice& n) {
    return n.code == "disk_unresponsive" || n.code == "bucket_reads_failing";
  };
  return r.status && std::ranges::any_of(r.status->attention, is_about_reads);
}

// Returns the name of the value in which each node lists only what it has seen itself, or "".
std::string_view partial_list_of(const notice& n) {
  if (n.code == "open_line_clients" || n.code == "tokens_unencrypted") return "clients";
  if (is_about_broken_link(n)) return "nodes";
  return n.code == "open_line_nodes" || is_about_full_disk(n) ? "nodes" : "";
}

// Returns a key that is equal for notices about the same fact, even if their wording differs.
std::string fact_of(const notice& n) {
  const std::string id = value_in(n, "id");
  if (n.code.starts_with("member_") && !id.empty()) return "member " + id;
  if (is_about_broken_link(n)) return "link to " + id;
  if (is_about_full_disk(n)) {
    // An erasure applies to all nodes, so one is enough, whichever topic each of them suggests.
    const std::string remedy = value_in(n, "remedy_code");
    return "disk_full " + (remedy.starts_with("topic_") ? "topic" : remedy);
  }
  const bool of_cluster = n.code == "too_few_stores" || n.code.starts_with("stores_") ||
                          n.code == "members_suspect" || n.code == "factors_differ";
  return of_cluster || !value_in(n, partial_list_of(n)).empty() ? n.code : n.text;
}

// Joins two lists such as "a, b and 7 more". The numbers cannot be added, because they may overlap.
std::string joined_lists(std::string_view first, std::string_view second) {
  std::set<std::string_view> names;
  bool more = false;
  for (std::string_view list : {first, second}) {
    const std::size_t rest = list.find(" and ");
    more |= rest != list.npos;
    for (const std::string_view name : split(list.substr(0, rest), ',')) names.insert(trim(name));
  }
  std::string out;
  std::size_t shown = 0;
  for (const std::string_view name : names) {
    if (++shown > names_in_list_max) break;
    out.append(out.empty() ? "" : ", ").append(name);
  }
  return more || names.size() > names_in_list_max ? out + " and others" : out;
}

// REQUIRES: the code is in the table.
const notice_template& template_of(const notice& n) {
  return *std::ranges::find(notice_templates, n.code, &notice_template::code);
}

// Adds the names that another node lists in its notice about the same fact.
void add_listed_names(const notice& from, notice& to) {
  const std::string key(partial_list_of(to));
  const std::string before = printable(value_in(to, key));
  const std::string added = printable(value_in(from, key));
  if (key.empty() || before.empty() || before == added) return;
  to.values[key] = joined_lists(before, added);
  to.text = printable(fill_in(template_of(to).full_text(), to.values));
}

bool is_covered(const notice& n) {
  return n.values.contains(covered_by_key);
}

// Removes the nodes' covered notices, and keeps one warning for each code and node in the verdict.
void set_covered_notices_aside(node_reports& all, status_verdict& v) {
  std::set<std::pair<std::string, std::string>> known;
  for (node_report& r : all) {
    if (!r.status) continue;
    for (const notice& n : r.status->attention) {
      if (!is_covered(n) || !known.emplace(n.code, value_in(n, "id")).second) continue;
      v.covered_warnings.push_back(n);
    }
    std::erase_if(r.status->attention, is_covered);
    std::erase_if(r.status->notes, is_covered);
  }
}

// Marks the warnings that only repeat a `disk_full` warning or describe its consequences.
void mark_full_disk_symptoms(node_reports& all, const status_verdict& v) {
  bool any_full = false;
  std::string shortage_cause;
  for (node_report& r : all) {
    if (!r.status) continue;
    std::vector<notice>& warnings = r.status->attention;
    for (const notice& n : warnings) {
      if (n.code.starts_with("stores_")) shortage_cause = n.code;
    }
    const auto full = std::ranges::find_if(warnings, is_about_full_disk);
    if (full == warnings.end()) continue;
    any_full = true;
    std::set<std::string> covered{"trash_uses_space", "disk_used_by_others", "topic_grew",
                                  "topic_largest", value_in(*full, "explains")};
    if (full->code == "disk_full_unsaved") covered.insert("write_failing");
    for (notice& n : warnings) {
      if (covered.contains(n.code)) n.values.emplace(covered_by_key, full->code);
    }
  }
  const bool shortage_explained = !shortage_cause.empty();
  const bool is_only_cause = any_full && v.missing_stores == 0;
  const auto is_symptom = [&](const notice& n) {
    // Older nodes and nodes without a store cannot tell whether any store is missing.
    if (n.code == "too_few_stores") return shortage_explained && v.missing_stores == 0;
    // Under-replication is a separate problem unless a full store is rejecting new replicas.
    if (is_about_replica_count(n)) return is_only_cause && shortage_explained;
    return is_only_cause && (n.code == "stores_not_accepting" || n.code == "queue_stalled" ||
                             n.code == "buffer_time_left");
  };
  for (node_report& r : all) {
    if (!r.status) continue;
    for (notice& n : r.status->attention) {
      if (!is_symptom(n)) continue;
      n.values.emplace(covered_by_key, any_full ? "disk_full" : shortage_cause);
    }
  }
}

// Deduplicates the nodes' notices. If only one of several nodes reports a notice, it is named.
std::vector<notice> merged_notices(const node_reports& all, const status_verdict& v,
                                   std::vector<notice> node_status::*list) {
  std::vector<notice> merged;
  std::vector<std::vector<std::string>> reporters;  // One entry for each of `merged`.
  std::map<std::string, std::size_t> positions;
  bool counted = false;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (!all[i].status) continue;
    for (notice n : (*all[i].status).*list) {
      // During repair, stores count under-replicated partitions differently, so show the maximum.
      if (is_about_replica_count(n)) {
        if ((n.code == "verifying_replicas") != v.verifying) continue;
        if (counted || std::to_string(v.under_replicated) != value_in(n, "n")) continue;
        counted = true;
      }
      n.text = printable(n.text);
      const auto [known, is_new] = positions.emplace(fact_of(n), merged.size());
      if (is_new) {
        merged.push_back(std::move(n));
        reporters.emplace_back();
      } else {
        notice& first = merged[known->second];
        // The warning against a restart must not be lost if only a later node has it.
        if (n.code == "disk_full_unsaved" && first.code != n.code) std::swap(n, first);
        add_listed_names(n, first);
      }
      reporters[known->second].push_back(v.nodes[i].label);
    }
  }
  for (std::size_t i = 0; i < merged.size(); ++i) {
    notice& n = merged[i];
    const std::vector<std::string>& who = reporters[i];
    if (who.size() > 1 || is_about_replica_count(n) || is_about_full_disk(n)) continue;
    if (is_about_broken_link(n) || std::ranges::count_if(all, is_running) < 2) continue;
    n.text.insert(0, who.front() + ": ");
    n.values["reporter"] = who.front();
  }
  return merged;
}

// Each node sees only its own share of a sender's requests. This returns true if another node has
// accepted lines from a rejected sender since its last rejection, or within the last minute.
bool delivers_elsewhere(const loss::entry& e, const node_report& reporter,
                        const node_reports& all) {
  if (e.code != "sender_rejected") return false;
  const duration recent =
      std::max<duration>(reporter.status->now - e.last, std::chrono::minutes(1));
  const bool is_by_address = e.values.contains("address");
  const auto has_delivered = [&](const input_peer& p) {
    return (is_by_address ? p.address : p.from) == e.subject && p.last && *p.last < recent;
  };
  return std::ranges::any_of(all, [&](const node_report& r) {
    return &r != &reporter && r.status && std::ranges::any_of(r.status->inputs, [&](auto& input) {
      return std::ranges::any_of(input.peers, has_delivered);
    });
  });
}

// Merges the nodes' loss logs into the verdict, and returns the warnings for them. These replace
// the nodes' own notices, each of which counts only one node's share of a loss.
std::vector<notice> merge_losses(node_reports& all, status_verdict& v) {
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (!all[i].status) continue;
    remove_loss_notices(*all[i].status);
    for (const loss::entry& e : all[i].status->losses) {
      loss::entry& added = v.losses.emplace_back(e);
      added.nodes = {v.nodes[i].label};
      added.problem = e.problem && !delivers_elsewhere(e, all[i], all);
    }
  }
  v.losses = loss::merged(std::move(v.losses));
  for (loss::entry& e : v.losses) std::ranges::sort(e.nodes);
  std::vector<notice> warnings;
  add_loss_notices(v.losses, warnings, v.loss_notes, std::ranges::count_if(all, is_running) > 1);
  for (auto* notices : {&warnings, &v.loss_notes}) {
    for (notice& n : *notices) n.text = printable(n.text);
  }
  return warnings;
}

bool is_absence(const coverage_gap& gap) {
  return gap.kind == gap_kind::node_down || gap.kind == gap_kind::node_left ||
         gap.kind == gap_kind::ingester_unreachable;
}

// The range of an absent ingester's lines ends in the future, to allow for clock skew. That end
// matters to a query, but here it would only confuse, so this function omits it.
std::string effect_of_absence(const coverage_gap& gap) {
  if (gap.kind == gap_kind::ingester_unreachable) return ", but may still be receiving lines";
  if (gap.to_ms == 0) return "";
  const std::string after = gap.from_ms == 0 ? "" : " after " + gap_time_text(gap.from_ms);
  return ", so lines that it received" + after + " may be missing";
}

// Returns the name of the gap's node, or its ID if it has no name.
std::string node_label(const coverage_gap& gap, const node_reports& all, const status_verdict& v) {
  const auto known = std::ranges::find(all, gap.node, &node_report::id);
  const bool has_name = known != all.end() && !known->name.empty();
  if (has_name) return v.nodes[static_cast<std::size_t>(known - all.begin())].label;
  // If only the roster knows the node, a notice about it has the name.
  for (const notice& n : v.problems) {
    std::string name = value_in(n, "node_name");
    if (name.empty() || value_in(n, "id") != gap.node) continue;
    if (std::ranges::count(all, name, &node_report::name) == 0) return name;
  }
  return gap.node;
}

// Returns the gap's sentence, with the node's name in place of its ID.
std::string describe_gap(const coverage_gap& gap, const node_reports& all,
                         const status_verdict& v) {
  const std::string name = node_label(gap, all, v);
  if (is_absence(gap)) {
    const std::string place = gap.address.empty() ? " " : " at " + gap.address + " ";
    return printable(gap.role + " " + name + place + absence_text(gap) + effect_of_absence(gap));
  }
  std::string text = printable(gap.text);
  if (!name.empty() && text.starts_with("its ")) return printable("node " + name + ": ") + text;
  const std::string full = gap.node + " (" + name + ")";
  if (const auto at = text.find(full); at != text.npos) text.replace(at, full.size(), name);
  return text;
}

// If the notice's first sentence already states that the node is absent, this function rebuilds the
// notice with the gap's time and effect in that sentence, and returns true.
bool merge_absence(const coverage_gap& gap, const std::string& node_name, notice& n) {
  const bool restates =
      n.code == "member_dead" || n.code == "member_stopped" || n.code == "member_needed";
  if (!restates && n.code != "member_kept_lines" && n.code != "member_not_seen") return false;
  notice::value_map values = n.values;
  values["id"] = node_name;
  const notice_template& known = template_of(n);
  std::string state = fill_in(known.text, values);
  if (restates && gap.down_since_ms != 0) {
    const bool stopped = n.code == "member_stopped";
    state = fill_in("node {id} at {api} ", values) +
            (stopped ? "was stopped at " + gap_time_text(gap.down_since_ms) : absence_text(gap));
  }
  const std::string reporter = value_in(n, "reporter");
  n.text = (reporter.empty() ? "" : reporter + ": ") +
           printable(state + effect_of_absence(gap) + ". " + fill_in(known.remedy, values));
  return true;
}

// Returns true if the notice only counts nodes that are already listed as not responding.
bool repeats_unreachable_nodes(const notice& n, const node_reports& all) {
  const auto is_listed = [](const node_report& r) { return r.state == "suspect" && !r.status; };
  return n.code == "members_suspect" &&
         value_in(n, "n") == std::to_string(std::ranges::count_if(all, is_listed));
}

bool is_about_absent_node(const notice& n) {
  return n.code.starts_with("member_") || n.code.ends_with("_copies") ||
         n.code == "only_copy_missing";
}

// Returns the IDs of the nodes that the notices of one kind are about.
std::set<std::string> subjects_of(const std::vector<notice>& notices,
                                  bool (*is_of_kind)(const notice&)) {
  std::set<std::string> ids;
  for (const notice& n : notices) {
    if (is_of_kind(n)) ids.insert(value_in(n, "id"));
  }
  return ids;
}

// A node that advertises the wrong address seems to be down, but advice to restart or forget it
// would not help. This marks that advice as covered.
void mark_wrong_address_symptoms(node_reports& all) {
  std::set<std::string> ids;
  for (const node_report& r : all) {
    if (r.status) ids.merge(subjects_of(r.status->attention, is_about_wrong_address));
  }
  for (node_report& r : all) {
    if (!r.status || ids.empty()) continue;
    for (notice& n : r.status->attention) {
      const bool is_symptom = is_about_absent_node(n) || n.code == "peer_unreachable";
      const bool is_general = n.code == "too_few_stores" || n.code == "members_suspect";
      if (is_general || (is_symptom && ids.contains(value_in(n, "id")))) {
        n.values.emplace(covered_by_key, "address_unreachable");
      }
    }
  }
  // The notice proves that the node is running, whatever gossip has concluded.
  for (node_report& r : all) {
    if (ids.contains(r.id) && r.state != "left") r.state = "alive";
  }
}

// A broken link needs no problem of its own if the node appears to be down altogether.
void remove_links_to_absent_nodes(const node_reports& all, std::vector<notice>& notices) {
  std::set<std::string> absent = subjects_of(notices, is_about_absent_node);
  for (const node_report& r : all) {
    if (r.state == "suspect" && !r.status) absent.insert(r.id);
  }
  std::erase_if(notices, [&absent](const notice& n) {
    return is_about_broken_link(n) && absent.contains(value_in(n, "id"));
  });
}

void list_problems(const node_reports& all, std::vector<notice> notices, const coverage& worst,
                   status_verdict& v) {
  std::erase_if(notices, [&all](const notice& n) { return repeats_unreachable_nodes(n, all); });
  const std::set<std::string> failing = subjects_of(notices, is_about_broken_link);
  remove_links_to_absent_nodes(all, notices);
  const std::set<std::string> blocked = subjects_of(notices, is_about_broken_link);
  std::stable_partition(notices.begin(), notices.end(), is_about_broken_link);
  std::stable_partition(notices.begin(), notices.end(), is_about_absent_node);
  std::stable_partition(notices.begin(), notices.end(), is_about_wrong_address);
  const std::set<std::string> misplaced = subjects_of(notices, is_about_wrong_address);
  for (const notice& n : notices) v.problems.push_back({n});
  const std::string effect = worst.may_lack_lines() ? "query results may be incomplete: "
                                                    : "query results are complete without ";
  std::set<std::string> absent;
  for (coverage_gap gap : worst.missing) {
    if (gap.kind == gap_kind::node_failed && failing.contains(gap.node)) continue;
    if (is_absence(gap) && misplaced.contains(gap.node)) continue;
    const auto at = std::ranges::find_if(notices, [&](const notice& n) {
      return is_about_absent_node(n) && !gap.node.empty() && value_in(n, "id") == gap.node;
    });
    if (is_absence(gap)) {
      // A node is absent as an ingester, which also has a time range, and then again as a store.
      if (!absent.insert(gap.node).second) continue;
      const auto of_node = std::ranges::count(worst.missing, gap.node, &coverage_gap::node);
      if (of_node > 1) gap.role = "node";
    }
    if (at == notices.end()) {
      v.problems.push_back({{effect + describe_gap(gap, all, v)}});
      continue;
    }
    status_problem& p = v.problems[static_cast<std::size_t>(at - notices.begin())];
    if (is_absence(gap) && merge_absence(gap, node_label(gap, all, v), p)) continue;
    p.details.push_back(describe_gap(gap, all, v));
  }
  for (std::size_t i = all.size(); i-- > 0;) {
    if (v.nodes[i].condition != "unreachable" || blocked.contains(all[i].id)) continue;
    const std::string text = "node " + v.nodes[i].label + " did not respond: " + all[i].failure;
    v.problems.insert(v.problems.begin(), status_problem{{printable(text)}});
  }
}

// Returns the labels of all nodes that have one of these conditions.
std::vector<std::string> nodes_that_are(const status_verdict& v,
                                        const std::set<std::string>& conditions) {
  std::vector<std::string> labels;
  for (const status_verdict::node& n : v.nodes) {
    if (conditions.contains(n.condition)) labels.push_back(n.label);
  }
  std::ranges::sort(labels);
  return labels;
}

std::vector<std::string> nodes_not_up(const status_verdict& v) {
  return nodes_that_are(v, {"unreachable", "down", "stopped"});
}

// Returns a sentence such as "1 of 3 nodes is down (n3). "
std::string some_nodes_are(const std::vector<std::string>& names, std::size_t of,
                           const std::string& what) {
  if (of == 1) return "The node is " + what + ". ";
  std::string list;
  for (std::size_t i = 0; i < std::min(names.size(), names_in_summary_max); ++i) {
    list += (i == 0 ? "" : ", ") + names[i];
  }
  if (names.size() > names_in_summary_max) list += " and others";
  return std::to_string(names.size()) + " of " + std::to_string(of) +
         (names.size() == 1 ? " nodes is " : " nodes are ") + what + " (" + list + "). ";
}

std::string_view reason_for(const notice& n) {
  const loss::kind* const kind = loss::find_kind(n.code);
  if (kind != nullptr && !kind->summary.empty()) return kind->summary;
  for (const summary_reason& reason : summary_reasons) {
    for (const std::string_view part : split(reason.code_parts, ' ')) {
      if (n.code.find(part) != n.code.npos) return reason.text;
    }
  }
  return "";
}

// Returns a clause such as "disk space is running out and a clock is wrong".
std::string why_attention_is_needed(const std::vector<notice>& notices) {
  std::vector<std::string_view> reasons;
  for (const notice& n : notices) {
    const std::string_view reason = reason_for(n);
    if (!reason.empty() && std::ranges::count(reasons, reason) == 0) reasons.push_back(reason);
  }
  // Older nodes send no codes, and newer nodes may send unknown ones.
  if (reasons.empty()) return notices.empty() ? "some data is unavailable" : "it reports a warning";
  std::string out(reasons.front());
  if (reasons.size() > 1) out.append(" and ").append(reasons[1]);
  return reasons.size() > reasons_in_summary_max ? out + ", among other problems" : out;
}

std::string summary_of(const node_reports& all, const std::vector<notice>& warnings,
                       const coverage& worst, const status_verdict& v) {
  const std::vector<std::string> down = nodes_not_up(v);
  const std::size_t up = nodes_that_are(v, {"up"}).size();
  const std::size_t total = up + down.size();
  const bool complete =
      (v.coverage == "full" || v.coverage == "degraded") && !worst.may_lack_lines();
  const bool has_gaps = std::ranges::count(v.notes, "restored_with_gaps", &notice::code) > 0 ||
                        std::ranges::count(v.losses, "restored_with_gaps", &loss::entry::code) > 0;
  const std::string are_complete =
      has_gaps ? "are complete except for known gaps." : "are complete.";
  std::string results = "Query results " + (complete ? are_complete : "may be incomplete.");
  if (v.coverage == "unknown") results = "It is not known whether query results are complete.";
  if (v.state != "problem") {
    std::string out = total == 1 ? "The node is up" : "All " + std::to_string(up) + " nodes are up";
    if (total == 2) out = "Both nodes are up";
    if (!down.empty()) out = some_nodes_are(down, total, "down but no longer needed") + results;
    if (down.empty()) out += complete ? " and query results " + are_complete : ". " + results;
    return v.state == "ok" ? out : "Your token cannot see warnings. " + out;
  }
  // A node that has returned with another data directory is listed twice, but is not down.
  const auto returned = std::ranges::count(warnings, "member_directory_changed", &notice::code);
  if (std::ssize(down) > returned) {
    const bool confirmed = !nodes_that_are(v, {"down", "stopped"}).empty();
    return some_nodes_are(down, total, confirmed ? "down" : "not responding") + results;
  }
  std::vector<std::string> not_ready;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].status && !all[i].status->not_ready.empty()) not_ready.push_back(v.nodes[i].label);
  }
  if (!not_ready.empty()) return some_nodes_are(not_ready, total, "not ready") + results;
  return std::string(total == 1 ? "The node" : "The cluster") + " needs attention because " +
         why_attention_is_needed(warnings) + ". " + results;
}

}  // namespace

status_verdict verdict_of(node_reports reports) {
  status_verdict v;
  mark_wrong_address_symptoms(reports);
  const std::optional<coverage> reported = worst_coverage(reports);
  const coverage worst = reported.value_or(coverage());
  for (const node_report& r : reports) v.nodes.push_back(describe_node(r, reports, worst.missing));
  v.coverage = reported ? name(worst.state) : "unknown";
  if (!nodes_that_are(v, {"unreachable"}).empty()) v.coverage = "partial";
  if (std::ranges::any_of(reports, has_failing_reads)) v.coverage = "partial";
  count_replicas(reports, worst.missing, v);
  mark_full_disk_symptoms(reports, v);
  set_covered_notices_aside(reports, v);
  const std::vector<notice> of_losses = merge_losses(reports, v);
  std::vector<notice> warnings = merged_notices(reports, v, &node_status::attention);
  warnings.insert(warnings.end(), of_losses.begin(), of_losses.end());
  list_problems(reports, warnings, worst, v);
  v.notes = merged_notices(reports, v, &node_status::notes);
  // A node omits both its store and its ingester from the status only for a topic-restricted token.
  const auto is_withheld = [](const node_report& r) {
    return r.status && !r.status->store && !r.status->ingest;
  };
  v.state = std::ranges::any_of(reports, is_withheld) ? "unknown" : "ok";
  if (!v.problems.empty()) v.state = "problem";
  v.summary = summary_of(reports, warnings, worst, v);
  return v;
}

std::vector<std::string> sentences_of(const status_verdict& v) {
  std::vector<std::string> all;
  for (const status_problem& p : v.problems) {
    all.push_back(p.text);
    all.insert(all.end(), p.details.begin(), p.details.end());
  }
  return all;
}

ordered_json verdict_json(const status_verdict& v) {
  ordered_json j;
  j["state"] = v.state;
  j["summary"] = v.summary;
  j["coverage"] = v.coverage;
  j["up"] = nodes_that_are(v, {"up"}).size();
  j["down"] = nodes_not_up(v);
  j["replicas"] = v.replicas > 0 ? ordered_json(v.replicas) : ordered_json();
  // Report no count if the running stores have no partitions, because missing stores may have some.
  const bool counted = v.replicas > 0 && (v.partitions > 0 || v.missing_stores == 0);
  j["under_replicated"] = counted ? ordered_json(v.under_replicated) : ordered_json();
  if (v.verifying) j["verifying"] = true;
  j["problems"] = sentences_of(v);
  for (const char* key : {"problem_codes", "notes", "note_codes", "losses"}) {
    j[key] = ordered_json::array();
  }
  const auto add_code = [&j](const char* key, const notice& n) {
    j[key].push_back({{"code", n.code}, {"values", n.values}});
  };
  for (const status_problem& p : v.problems) {
    add_code("problem_codes", p);
    for (std::size_t i = 0; i < p.details.size(); ++i) add_code("problem_codes", {});
  }
  // The two lists must stay parallel, so each further code gets a sentence that repeats no fact.
  for (const notice& n : v.covered_warnings) {
    const auto is_same = [&n](const notice& p) {
      return p.code == n.code && value_in(p, "id") == value_in(n, "id");
    };
    if (std::ranges::any_of(v.problems, is_same)) continue;
    j["problems"].push_back("a problem above also has the code " + printable(n.code));
    add_code("problem_codes", n);
  }
  for (const notice& n : v.notes) {
    j["notes"].push_back(n.text);
    add_code("note_codes", n);
  }
  for (const loss::entry& e : v.losses) j["losses"].push_back(loss_json(e));
  return j;
}

}  // namespace oklog::api
