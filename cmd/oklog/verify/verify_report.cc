#include "cmd/oklog/verify/verify_report.h"

#include <algorithm>
#include <map>
#include <set>

#include "cmd/oklog/flags.h"

namespace oklog::cmd {
namespace {

struct holder {
  const verified_store* store;
  const catalogue_partition* held;
};

class comparison {
 public:
  explicit comparison(const verify_input& in) : in_(in) {}

  verify_report run() {
    std::map<partition, std::vector<holder>> all;
    for (const verified_store& s : in_.stores) {
      if (!s.failure.empty()) report_.everybody = false;
      report_.damaged += s.said.damaged.size();
      report_.quarantined += s.said.begun.quarantined;
      if (s.said.end) report_.unread += s.said.end->unread;
      if (!s.held) continue;
      floors_.raise(s.held->floors());
      for (const catalogue_partition& p : s.held->partitions) all[p.where].push_back({&s, &p});
    }
    if (in_.bucket) {
      if (!in_.bucket->failure.empty()) report_.everybody = false;
      report_.damaged += in_.bucket->said.damaged.size();
    }
    if (!in_.away.empty()) report_.everybody = false;
    for (const auto& [where, holders] : all) {
      if (std::ranges::any_of(holders, [this](const holder& h) { return is_kept(*h.held); })) {
        look_at(where, holders);
      }
    }
    return std::move(report_);
  }

 private:
  // What one store's retention has taken is nobody's loss (rule K12), unless the bucket lacks it.
  bool is_kept(const catalogue_partition& p) const {
    return p.awaits_bucket || !floors_.passed(p.where.window, p.topics);
  }

  // While an erasure spreads, one store may have left out what another still counts (rule E7).
  bool comparable(const std::vector<holder>& holders) const {
    return std::ranges::all_of(in_.stores, [&](const verified_store& s) {
      const auto with = [&s](const holder& h) { return s.held->comparable_with(*h.held); };
      return !s.held || std::ranges::all_of(holders, with);
    });
  }

  bool may_report(const partition& where) const {
    return !in_.suspects || in_.suspects->contains(where);
  }

  void look_at(const partition& where, const std::vector<holder>& holders) {
    ++report_.partitions;
    if (!comparable(holders)) {
      ++report_.changing;
      return;
    }
    const bool at_rest = std::all_of(holders.begin(), holders.end(), [](const holder& h) {
      return h.held->settled || h.held->damaged;
    });
    if (!at_rest) {
      ++report_.changing;
      if (holders.size() < in_.factor && may_report(where)) {
        report_.under_replicated.push_back(describe(where, holders));
      }
      return;
    }
    const set_digest* best = nullptr;
    for (const holder& h : holders) {
      if (best == nullptr || h.held->digest.count > best->count) best = &h.held->digest;
    }
    std::size_t whole = 0;
    for (const holder& h : holders) whole += !h.held->damaged && h.held->digest == *best ? 1 : 0;
    const bool same = std::all_of(holders.begin(), holders.end(),
                                  [&](const holder& h) { return h.held->digest == *best; });
    if (whole < in_.factor && !may_report(where)) {
      ++report_.changing;
      return;
    }
    if (holders.size() > 1) ++report_.compared;
    if (whole >= in_.factor) {
      report_.surplus += same ? 0 : holders.size() - whole;
    } else if (same) {
      report_.under_replicated.push_back(describe(where, holders));
    } else {
      report_.differing.push_back(describe(where, holders));
    }
  }

  static copy_difference describe(const partition& where, const std::vector<holder>& holders) {
    copy_difference d{where, {}};
    for (const holder& h : holders) {
      d.copies.push_back({h.store->name, h.held->digest, h.held->damaged});
    }
    return d;
  }

  const verify_input& in_;
  verify_report report_;
  topic_floors floors_;
};

constexpr std::size_t shown_max = 20;  // partitions of one kind; all stand in the JSON

std::string number(std::uint64_t n, const char* one, const char* many) {
  return std::to_string(n) + " " + (n == 1 ? one : many);
}

void list(std::string& out, const char* what, const std::vector<copy_difference>& all) {
  for (std::size_t i = 0; i < std::min(all.size(), shown_max); ++i) {
    out += std::string(what) + "  " + format(all[i].where) + "\n";
    for (const copy_difference::copy& c : all[i].copies) {
      out += "    " + c.store + "  " + number(c.digest.count, "record", "records") + "  " +
             to_hex(c.digest.sum) + (c.damaged ? "  damaged" : "") + "\n";
    }
  }
  if (all.size() > shown_max) {
    out += std::string(what) + "  and " + std::to_string(all.size() - shown_max) + " more\n";
  }
}

ordered_json list_json(const std::vector<copy_difference>& all) {
  ordered_json out = ordered_json::array();
  for (const copy_difference& d : all) {
    ordered_json copies = ordered_json::array();
    for (const copy_difference::copy& c : d.copies) {
      copies.push_back({{"store", c.store},
                        {"count", c.digest.count},
                        {"sum", to_hex(c.digest.sum)},
                        {"damaged", c.damaged}});
    }
    out.push_back({{"partition", format(d.where)}, {"copies", std::move(copies)}});
  }
  return out;
}

std::string bucket_text(const verified_store& s, bool read) {
  std::string out = "the bucket  ";
  if (s.said.begun.store.empty()) return out + "could not be checked: " + s.failure + "\n";
  out += number(s.said.begun.segments, "object", "objects") +
         " compared with the daily object lists; ";
  out +=
      read ? number(s.said.done.bytes, "byte", "bytes") + " read" : "add -bucket to read them too";
  out += (s.failure.empty() ? "" : ": " + s.failure) + "\n";
  for (const api::verify_damage& d : s.said.damaged) {
    out += "  DAMAGED  " + d.segment + "\n";
    for (const std::string& what : d.what) out += "    " + what + "\n";
  }
  return out;
}

ordered_json bucket_json(const verified_store& s, bool read) {
  ordered_json damaged = ordered_json::array();
  for (const api::verify_damage& d : s.said.damaged) {
    damaged.push_back({{"object", d.segment}, {"partition", d.partition}, {"damage", d.what}});
  }
  return {{"store", s.name},
          {"error", s.failure},
          {"objects", s.said.begun.segments},
          {"bytes", s.said.begun.bytes},
          {"read", read},
          {"bytes_read", s.said.done.bytes},
          {"damaged", std::move(damaged)}};
}

std::string reason_for_no_comparison(const verify_input& in, const verify_report& r) {
  if (r.partitions == 0) return "the stores hold no partitions";
  if (in.factor == 1) return "the replication factor is 1";
  return "all partitions are still being written or merged. Run this command again later";
}

std::string verdict(const verify_input& in, const verify_report& r) {
  switch (exit_code(r)) {
    case exit_done:
      if (r.compared == 0) {
        return "no damage was found, but no replicas were compared, because " +
               reason_for_no_comparison(in, r) + "\n";
      }
      return "sound: all replicas were read, and all those that could be compared are identical\n";
    case exit_partial:
      if (!r.under_replicated.empty()) {
        return number(r.under_replicated.size(), "partition is", "partitions are") +
               " under-replicated, and some stores did not respond\n";
      }
      if (in.bucket && !in.bucket->failure.empty()) {
        return "no problems were found in the data that was read, but the bucket could not be "
               "fully checked\n";
      }
      return "no problems were found in the data that was read, but some stores did not respond\n";
    default:
      return "NOT SOUND\n";
  }
}

}  // namespace

verify_report compare(const verify_input& in) {
  return comparison(in).run();
}

std::set<partition> failed_partitions(const verify_report& r) {
  std::set<partition> failed;
  for (const copy_difference& d : r.differing) failed.insert(d.where);
  for (const copy_difference& d : r.under_replicated) failed.insert(d.where);
  return failed;
}

int exit_code(const verify_report& r) {
  const bool damage = r.damaged + r.unread + r.quarantined > 0 || !r.differing.empty();
  if (damage) return exit_failed;
  if (!r.everybody) return exit_partial;
  return r.under_replicated.empty() ? exit_done : exit_failed;
}

std::string report_text(const verify_input& in, const verify_report& r) {
  const auto named = [&in](const std::string& id) {
    const auto name = in.node_names.find(id);
    return name == in.node_names.end() ? id : id + " (" + name->second + ")";
  };
  std::string out;
  for (const verified_store& s : in.stores) {
    out += named(s.name) + "  " + s.api + "  " +
           number(s.said.done.segments, "segment", "segments") + ", " +
           number(s.said.done.bytes, "byte", "bytes") + " read" +
           (s.failure.empty() ? "" : ": " + s.failure) + "\n";
    for (const api::verify_damage& d : s.said.damaged) {
      out += "  DAMAGED  " + d.segment + "  of " + d.partition + "\n";
      for (const std::string& what : d.what) out += "    " + what + "\n";
    }
    if (s.said.begun.quarantined > 0) {
      out += "  QUARANTINE  " + number(s.said.begun.quarantined, "file", "files") +
             ", whose contents are not yet known\n";
    }
    if (s.said.end && s.said.end->unread > 0) {
      out += "  UNREAD  " + number(s.said.end->unread, "segment", "segments") +
             " could not be read. See that node's log for details\n";
    }
  }
  for (const std::string& id : in.away) out += named(id) + "  is not running\n";
  if (in.bucket) out += bucket_text(*in.bucket, in.bucket_read);
  list(out, "DIFFERS", r.differing);
  list(out, "TOO FEW COPIES", r.under_replicated);
  out += number(r.partitions, "partition", "partitions") + " (" + std::to_string(r.changing) +
         " still being written or merged); " +
         number(r.surplus, "surplus replica", "surplus replicas") + "\n";
  out += "compared the replicas of " + std::to_string(r.compared) + " of " +
         number(r.partitions, "partition", "partitions") + "\n";
  return out + verdict(in, r);
}

ordered_json report_json(const verify_input& in, const verify_report& r) {
  ordered_json stores = ordered_json::array();
  for (const verified_store& s : in.stores) {
    ordered_json damaged = ordered_json::array();
    for (const api::verify_damage& d : s.said.damaged) {
      damaged.push_back({{"segment", d.segment}, {"partition", d.partition}, {"damage", d.what}});
    }
    stores.push_back({{"store", s.name},
                      {"api", s.api},
                      {"error", s.failure},
                      {"segments", s.said.done.segments},
                      {"bytes", s.said.done.bytes},
                      {"quarantined", s.said.begun.quarantined},
                      {"unread", s.said.end ? s.said.end->unread : 0},
                      {"damaged", std::move(damaged)}});
  }
  ordered_json j;
  j["sound"] = exit_code(r) == exit_done;
  j["everybody_answered"] = r.everybody;
  j["factor"] = in.factor;
  j["partitions"] = r.partitions;
  j["compared"] = r.compared;
  j["changing"] = r.changing;
  j["surplus_copies"] = r.surplus;
  j["differing"] = list_json(r.differing);
  j["under_replicated"] = list_json(r.under_replicated);
  j["away"] = in.away;
  j["stores"] = std::move(stores);
  if (in.bucket) j["bucket"] = bucket_json(*in.bucket, in.bucket_read);
  return j;
}

}  // namespace oklog::cmd
