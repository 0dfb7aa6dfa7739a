#include "cmd/oklog/status/status_screen.h"

#include <algorithm>
#include <set>

#include "cmd/oklog/human.h"
#include "cmd/oklog/status/disk_usage.h"
#include "oklog/api/loss_notices.h"
#include "oklog/loss/kinds.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

struct totals {
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
  std::uint64_t stores = 0;
  bool has_surplus = false;        // Some store has replicas that it is moving to other stores.
  std::uint64_t later_factor = 1;  // A single store uses this factor once others have joined.
  std::uint64_t waiting_bytes = 0;
  std::uint64_t waiting_segments = 0;
  std::optional<wall_time> oldest;
  std::optional<wall_time> oldest_waiting;
};

void take_older(std::optional<wall_time>& oldest, const std::optional<wall_time>& time) {
  if (time && (!oldest || *time < *oldest)) oldest = time;
}

totals totals_of(const node_statuses& nodes) {
  totals t;
  for (const api::node_status& n : nodes) {
    if (const auto& st = n.store) {
      ++t.stores;
      t.records += st->records;
      t.bytes += st->bytes;
      t.has_surplus |= st->draining || (n.share && n.share->surplus_bytes > 0);
      if (st->lone) t.later_factor = st->factor_in_force;
      take_older(t.oldest, st->oldest);
    }
    if (const auto& in = n.ingest) {
      t.waiting_bytes += in->bytes;
      t.waiting_segments += in->segments;
      take_older(t.oldest_waiting, in->oldest);
    }
  }
  return t;
}

// Returns the running members in the order of `s.answers`, followed by all others.
std::vector<seen_member> listed_members(const cluster_status& s) {
  std::vector<seen_member> all;
  for (const member_answer& a : s.answers) all.push_back(a.member);
  for (const seen_member& m : s.members) {
    if (!m.in_service()) all.push_back(m);
  }
  return all;
}

std::string with_noun(std::uint64_t n, const std::string& noun) {
  return with_commas(n) + " " + noun + (n == 1 ? "" : "s");
}

// The fullest disk of a node.
std::string disk_of(const api::node_status& n) {
  const api::disk_status* const fullest = fullest_disk_of(n);
  if (fullest == nullptr) return "-";
  const std::string share = std::to_string(percent_used(*fullest));
  const std::string when =
      fullest->full_in ? ", full in " + age_text(*fullest->full_in / std::chrono::seconds(1)) : "";
  return share + "% of " + bytes_text(fullest->total) + when;
}

// The role and the replication factor are shown only if they differ from the usual setup.
std::string node_table(const cluster_status& s, const node_statuses& nodes,
                       const api::status_verdict& v) {
  const std::vector<seen_member> all = listed_members(s);
  bool with_roles = false;
  std::set<std::uint64_t> factors;
  for (const member_answer& a : s.answers) {
    with_roles |= a.member.role != "ingeststore";
    if (a.member.has_store()) factors.insert(a.member.factor);
  }
  std::vector<std::vector<std::string>> rows{
      {"NODE", "STATE", "ROLE", "ADDRESS", "REPLICAS", "QUEUED", "STORED", "DISK USED"}};
  const api::node_status none;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (v.nodes[i].condition.empty()) continue;
    const api::node_status& n = i < nodes.size() ? nodes[i] : none;
    rows.push_back({v.nodes[i].label, v.nodes[i].condition, printable(all[i].role),
                    printable(all[i].api), all[i].has_store() ? std::to_string(all[i].factor) : "-",
                    n.ingest ? bytes_text(n.ingest->bytes) : "-",
                    n.store ? bytes_text(n.store->bytes) : "-", disk_of(n)});
  }
  std::sort(rows.begin() + 1, rows.end());
  for (std::vector<std::string>& row : rows) {
    if (factors.size() < 2) row.erase(row.begin() + 4);
    if (!with_roles) row.erase(row.begin() + 2);
  }
  return columns(rows);
}

// The stores count replicas, so the number of lines is known only if each line has all of them.
std::string replicated_amount(const totals& t, const api::status_verdict& v) {
  std::string size = bytes_text(t.bytes) + " including replicas";
  const std::uint64_t replicas = std::min(v.replicas, t.stores);
  if (v.under_replicated > 0 || v.missing_stores > 0 || t.has_surplus) return size;
  const std::string lines = with_noun((t.records + replicas - 1) / replicas, "line");
  return (t.records % replicas == 0 ? "" : "about ") + lines + " (" + size + ")";
}

std::string stored_text(const totals& t, const api::status_verdict& v) {
  std::string out = with_noun(t.records, "line") + " (" + bytes_text(t.bytes) + ")";
  if (t.stores > 1 && v.replicas > 1) out = replicated_amount(t, v);
  if (t.records == 0) out = v.missing_stores > 0 || t.oldest ? bytes_text(t.bytes) : "nothing yet";
  if (t.records == 0 && t.waiting_segments > 0 && v.missing_stores == 0) {
    out = "new lines are still in the queue";
  }
  if (t.oldest) out += " since " + hour_text(t.oldest);
  if (v.missing_stores > 0) out += ", not counting " + with_noun(v.missing_stores, "missing store");
  return out;
}

std::string replication_text(const totals& t, const api::status_verdict& v) {
  const std::string out = with_noun(v.replicas, "replica");
  const std::string later = std::to_string(t.later_factor);
  if (t.later_factor == 2) return out + " (2 after you add a second node)";
  if (t.later_factor > 2) return out + " (" + later + " once there are " + later + " stores)";
  if (v.under_replicated == 0) return out;
  const std::string share = with_commas(v.under_replicated) + " of " +
                            with_noun(std::max(v.partitions, v.under_replicated), "partition");
  if (v.verifying) return out + " (verifying " + share + ")";
  return out + " (" + share + (v.under_replicated == 1 ? " has fewer)" : " have fewer)");
}

std::string totals_text(const node_statuses& nodes, const api::status_verdict& v) {
  const auto is_withheld = [](const api::node_status& n) { return !n.store && !n.ingest; };
  if (std::ranges::all_of(nodes, is_withheld)) {
    const bool any_up =
        std::ranges::count(v.nodes, "up", &api::status_verdict::node::condition) > 0;
    return any_up ? "To see warnings and totals, use a token that can read all topics.\n" : "";
  }
  const totals t = totals_of(nodes);
  std::string out;
  if (t.stores > 0) out += "Stored:       " + stored_text(t, v) + "\n";
  if (t.waiting_segments > 0) {
    out += "Queued:       " + bytes_text(t.waiting_bytes) + " received since " +
           hour_text(t.oldest_waiting) + " (searchable, but not yet moved to a store)\n";
  }
  out += bucket_screen(nodes);
  if (t.stores > 0) out += "Replication:  " + replication_text(t, v) + "\n";
  return out;
}

std::string problems_text(const api::status_verdict& v, bool wrap) {
  // A node's name is never capitalized.
  const auto shown = [&](const std::string& head, const std::string& text) {
    const auto is_first = [&text](const auto& n) { return text.starts_with(n.label + " "); };
    return status_sentence(head, text, wrap, !std::ranges::any_of(v.nodes, is_first));
  };
  std::string out;
  for (const api::status_problem& p : v.problems) {
    out += shown("! ", p.text);
    for (const std::string& detail : p.details) out += shown("  ", detail);
  }
  if (v.may_lack_all_replicas) {
    out +=
        shown("! ", "lines that are only on the missing stores cannot be read until they return");
  }
  return out;
}

// The notes about losses come before the tables, because the verdict may be OK despite them.
std::string loss_notes_text(const api::status_verdict& v, bool wrap) {
  std::set<loss::effect> effects;
  for (const loss::entry& e : v.losses) {
    if (const loss::kind* const k = loss::find_kind(e.code)) effects.insert(k->effect);
  }
  effects.erase(loss::effect::stalled);
  effects.erase(loss::effect::unknown);
  std::string out;
  for (const loss::effect effect : effects) {
    out += out.empty() ? "Some lines were " : effect == *effects.rbegin() ? " or " : ", ";
    out += name(effect);
  }
  if (!out.empty()) out += ". For details, run `oklog status -losses`.\n";
  for (const api::notice& note : v.loss_notes) out += status_sentence("Note: ", note.text, wrap);
  return out;
}

}  // namespace

node_statuses statuses_of(const cluster_status& s) {
  node_statuses nodes;
  for (const member_answer& a : s.answers) {
    nodes.push_back(a.said ? api::read_status(*a.said) : api::node_status());
  }
  return nodes;
}

api::status_verdict verdict_from(const cluster_status& s, const node_statuses& nodes) {
  std::vector<api::node_report> reports;
  for (const seen_member& m : listed_members(s)) {
    reports.push_back({m.name, m.node_name, m.state, m.has_store(), m.kept_records});
  }
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const member_answer& a = s.answers[i];
    // A node that merely asked for the token is up, although its status is unknown.
    const bool wants_token = a.denied && s.asked_without_token.contains(a.member.name);
    if (a.said || wants_token || a.out_of_reach) reports[i].status = nodes[i];
    if (a.said && s.ignores_losses) api::remove_losses(*reports[i].status);
    // Suggest a restart here, because the other nodes take several seconds to report a failed node.
    const bool is_running = a.denied || a.is_other_node;
    reports[i].failure = is_running ? a.failure : a.failure + ". If it is down, restart it";
  }
  return api::verdict_of(std::move(reports));
}

std::vector<std::string> attention_of(const cluster_status& s) {
  return api::sentences_of(verdict_from(s, statuses_of(s)));
}

ordered_json status_json(const cluster_status& s) {
  ordered_json j;
  ordered_json nodes = ordered_json::array();
  ordered_json silent = ordered_json::array();
  for (const member_answer& a : s.answers) {
    if (a.said) {
      nodes.push_back(*a.said);
    } else {
      silent.push_back({{"name", a.member.name},
                        {"node_name", a.member.node_name},
                        {"api", a.member.api},
                        {"error", a.failure}});
    }
  }
  for (const seen_member& m : s.members) {
    if (m.in_service() || (m.state == "left" && !m.kept_records)) continue;
    silent.push_back({{"name", m.name},
                      {"node_name", m.node_name},
                      {"api", m.api},
                      {"error", "it is " + m.state}});
  }
  j["nodes"] = std::move(nodes);
  j["silent"] = std::move(silent);
  const node_statuses statuses = statuses_of(s);
  j["balance"] = balance_json(s, statuses);
  const api::status_verdict v = verdict_from(s, statuses);
  ordered_json verdict = api::verdict_json(v);
  j["attention"] = verdict["problems"];
  j["notes"] = ordered_json::array();
  for (const api::notice& note : v.notes) j["notes"].push_back(note.text);
  for (const api::notice& note : v.loss_notes) j["notes"].push_back(note.text);
  j["verdict"] = std::move(verdict);
  return j;
}

std::string status_sentence(const std::string& head, std::string text, bool wrap, bool capitalize) {
  // Only an ordinary word is capitalized, because paths, flags and names are case-sensitive.
  const std::size_t end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz");
  if (capitalize && end > 0 && end != text.npos && text[end] == ' ' && !text.starts_with("oklog")) {
    text[0] = static_cast<char>(text[0] - 'a' + 'A');
  }
  if (!text.ends_with('.')) text += '.';
  return wrap ? wrapped(text, head) : head + text + "\n";
}

std::string status_screen(const cluster_status& s, bool wrap) {
  const node_statuses nodes = statuses_of(s);
  const api::status_verdict v = verdict_from(s, nodes);
  std::string notes;
  for (const api::notice& note : v.notes) {
    // The row "Replication" already explains a single store.
    if (note.code != "single_store") notes += status_sentence("Note: ", note.text, wrap);
  }
  std::string out = v.state == "ok" ? "OK: " : v.state == "problem" ? "PROBLEM: " : "UNKNOWN: ";
  out += v.summary + "\n";
  const std::string balance = balance_screen(s, nodes, v.missing_stores > 0);
  for (const std::string& part :
       {problems_text(v, wrap), loss_notes_text(v, wrap), totals_text(nodes, v),
        node_table(s, nodes, v), balance, input_screen(nodes), access_screen(nodes), notes}) {
    if (!part.empty()) out += "\n" + part;
  }
  return out;
}

}  // namespace oklog::cmd
