#include "testing/history/erasure_judge.h"

#include <algorithm>

#include "testing/history/disk_judge.h"

namespace oklog::history {
namespace {

// An erasure file takes effect shortly after it is written, or up to 2 s later on a slow disk.
constexpr unsigned looks_until_known = 4;

bool asks_for(const erasure& e, const question& wish) {
  const std::string& word = wish.host.empty() ? wish.needle : wish.host;
  if (word.empty())
    return e.closed_topics() == std::vector{wish.topic} && e.facts.from == wish.from;
  return std::ranges::any_of(e.question,
                             [&word](const auto& p) { return p.second.ends_with(word); });
}

bool has_key(const sent_line& line, const record_key& key) {
  return key_of(record_view{key.id, line.topic, line.text}) == key;
}

}  // namespace

bool seen_erasure::takes(const sent_line& line, const ulid& id) const {
  return list.contains(id) ||
         (!wish.excludes() && id >= wish.from && id <= wish.to && wish.wants(line));
}

erasure_judge::erasure_judge(sim::world& world, fleet& nodes, const plan& p, ledger& book,
                             bucket_judge& objects, keep_times& times, erasing_figures& figures,
                             std::function<void(std::string)> wrong)
    : world_(world),
      nodes_(nodes),
      plan_(p),
      book_(book),
      objects_(objects),
      times_(times),
      figures_(figures),
      wrong_(std::move(wrong)) {}

// Lists

void erasure_judge::on_rename(std::size_t node, const std::string& from, const std::string& to) {
  // An erasure file whose first sync failed never took effect, so it may be renamed.
  if (from.ends_with(".erasure") && nodes_.host(node).stored().synced_contents(from)) {
    wrong_("E12: " + text_of(node) + " gives up " + from);
  }
  if (!to.ends_with(".erasure")) return;
  const auto e = decode_erasure(nodes_.host(node).stored().contents(from).value_or(""));
  if (!e) return wrong_(text_of(node) + " writes " + to + ": " + e.error().what);
  if (all_.empty()) on_first(node);
  on_write(node, base_name(to));
  check_grows(node, to, *e);
  const bool late = all_.contains(e->facts.id);
  seen_erasure* const seen = late ? &all_.at(e->facts.id) : enter(node, *e);
  if (seen == nullptr) return;
  seen->disks.insert(node);
  seen->stores.insert(id_of(nodes_.host(node).stored(), store_dir));
  objects_.refresh();
  for (const record_key& key : e->list->keys()) add_record(e->facts.id, *seen, key, late);
  if (!late) add_closed_records(*seen, true);
}

// For an erasure of a topic's whole time range, adds every known record in that range to its list.
void erasure_judge::add_closed_records(seen_erasure& to, bool first) {
  for (std::uint64_t n = 0; to.closed && n < book_.size(); ++n) {
    for (const sent_line::record& r : book_[n].records) {
      if (!to.takes(book_[n], r.id)) continue;
      if (first) to.first_list.insert(r.id);
      if (!to.list.insert(r.id).second) continue;
      book_.list(r.id);
      ++(first ? figures_.listed : figures_.late);
    }
  }
}

seen_erasure* erasure_judge::enter(std::size_t node, const erasure& e) {
  const auto is_it = [&e](const question& wish) { return asks_for(e, wish); };
  const auto wish = std::ranges::find_if(wishes_, is_it);
  if (wish == wishes_.end() || e.facts.from < wish->from) {
    wrong_("R9: nobody asked for the erasure " + format(e.facts.id) + " of " + text_of(node));
    return nullptr;
  }
  seen_erasure& seen = all_[e.facts.id];
  seen.wish = *wish;
  seen.wish.to = e.facts.to;
  seen.closed = e.closes_topics();
  seen.searched_everything = e.facts.found.searched_everything;
  const auto wants = [q = *wish](const sent_line& line) { return q.wants(line); };
  if (!wish->excludes()) book_.ask({wants, wish->from, e.facts.to});
  return &seen;
}

// Checks that the erasure's list never shrinks (rule E3). The check is skipped if writes may fail,
// because a list from a failed write never took effect.
void erasure_judge::check_grows(std::size_t node, const std::string& path, const erasure& e) {
  if (plan_.has(fault::io_errors) || plan_.has(fault::full_disk)) return;
  const auto before = decode_erasure(nodes_.host(node).stored().synced_contents(path).value_or(""));
  if (!before || e.list->includes(*before->list)) return;
  wrong_("E3: " + text_of(node) + " drops records from " + path);
}

std::optional<std::uint64_t> erasure_judge::line_with(const record_key& key) const {
  if (const sent_line* known = book_.line_of(key.id)) {
    if (!has_key(*known, key)) return std::nullopt;
    return *book_.identify(known->text);
  }
  for (std::uint64_t n = book_.size(); n-- > 0;) {
    if (book_[n].records.size() < book_[n].times_sent && has_key(book_[n], key)) return n;
  }
  return std::nullopt;
}

void erasure_judge::add_record(const ulid& name, seen_erasure& to, const record_key& key,
                               bool late) {
  if (to.list.contains(key.id)) return;
  const std::string what = format(name) + " lists " + format(key.id);
  const auto line = line_with(key);
  if (!line || !book_.seen(*line, key.id)) return wrong_("E1: " + what + ", which nobody sent");
  if (!to.wish.wants(book_[*line]) || key.id < to.wish.from) {
    return wrong_("E1: " + what + ", which it does not ask for: " + book_[*line].text);
  }
  if (late && !to.takes(book_[*line], key.id)) {
    return wrong_("E2: " + what + ", a late line that it must not take");
  }
  book_.list(key.id);
  to.list.insert(key.id);
  if (!late) to.first_list.insert(key.id);
  ++(late ? figures_.late : figures_.listed);
  figures_.in_bucket += objects_.has(key.id) ? 1 : 0;
}

bool erasure_judge::confirm(const ulid& erasure, duration begun) {
  const auto at = all_.find(erasure);
  if (at == all_.end()) {
    wrong_("E4: " + format(erasure) + " is confirmed, and on no disk");
    return false;
  }
  seen_erasure& e = at->second;
  e.confirmed = true;
  add_closed_records(e, true);
  ++figures_.confirmed;
  figures_.excluding += e.wish.excludes() ? 1 : 0;
  figures_.partial += e.searched_everything ? 0 : 1;
  for (const ulid& id : e.first_list) book_.erase(id, erasure, world_.elapsed());
  if (e.searched_everything) check_found_all(erasure, begun);
  return true;
}

void erasure_judge::note_unconfirmed(const ulid& erasure, std::size_t node) {
  const auto at = all_.find(erasure);
  if (at == all_.end() || !at->second.disks.contains(node)) {
    return wrong_("E20: " + text_of(node) + " reports that " + format(erasure) +
                  " is in effect, but has not saved it");
  }
  ++unconfirmed_;
  for (const ulid& id : at->second.first_list) {
    book_.erase_unconfirmed(id, erasure, world_.elapsed());
  }
}

void erasure_judge::note_confirmed_receipt(const ulid& erasure) {
  for (const ulid& id : all_.at(erasure).first_list) book_.erase(id, erasure, world_.elapsed());
}

void erasure_judge::check_found_all(const ulid& name, duration begun) {
  const seen_erasure& e = all_.at(name);
  for (std::uint64_t n = 0; n < book_.size(); ++n) {
    const sent_line& line = book_[n];
    const bool owed = line.kept != promise::none && line.times_sent == 1 && !line.released &&
                      !line.lost && std::max(line.kept_since, line.heard_since) < begun &&
                      !book_.may_be_dropped(n);
    for (const sent_line::record& r : line.records) {
      if (!owed && !(r.committed && *r.committed < begun)) continue;
      if (!e.wish.wants(line) || r.id < e.wish.from || r.id > e.wish.to) continue;
      if (plan_.keeps && times_.past_time(line.topic, r.id.ms())) continue;
      const auto by_another = [&](const auto& other) {
        return other.first != name && other.second.takes(line, r.id);
      };
      if (e.first_list.contains(r.id) || std::ranges::any_of(all_, by_another)) continue;
      return wrong_("E1: " + format(name) + " says that it searched everything, and lacks " +
                    format(r.id));
    }
  }
}

bool erasure_judge::first_listed_by(const ulid& record, const std::set<ulid>& erasures) const {
  return std::ranges::any_of(
      erasures, [&](const ulid& name) { return all_.at(name).first_list.contains(record); });
}

// Tracking which nodes have each erasure

std::set<ulid> erasure_judge::on_disk(std::size_t node) const {
  std::set<ulid> found;
  if (all_.empty() || nodes_.gone(node)) return found;
  const std::string& home = cluster::has_store(nodes_.role(node)) ? store_dir : ingest_dir;
  for (const std::string& name : nodes_.host(node).stored().synced_names(home + "/erasures")) {
    const auto id = parse_ulid(name.substr(0, ulid::text_size));
    if (id && name.ends_with(".erasure")) found.insert(*id);
  }
  return found;
}

void erasure_judge::note_start(std::size_t node) {
  const std::set<ulid> left = on_disk(node);
  std::erase_if(known_[node], [&left](const auto& k) { return !left.contains(k.first); });
}

void erasure_judge::look() {
  in_force_.clear();
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const bool runs = nodes_.serves(i) && !nodes_.host(i).paused();
    for (const ulid& name : on_disk(i)) {
      in_force_.insert(name);
      knowledge& k = known_[i][name];
      if (!runs || ++k.looks != looks_until_known) continue;
      k.since = world_.elapsed();
      k.lines = book_.size();
    }
  }
}

std::set<ulid> erasure_judge::known_to(std::size_t node, duration when) const {
  std::set<ulid> names;
  const auto at = known_.find(node);
  if (at == known_.end()) return names;
  for (const auto& [name, k] : at->second) {
    if (k.since && *k.since <= when) names.insert(name);
  }
  return names;
}

bool erasure_judge::knows_alone(std::size_t node) const {
  std::set<ulid> alone = on_disk(node);
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (i == node) continue;
    for (const ulid& name : on_disk(i)) alone.erase(name);
  }
  return !alone.empty();
}

// Returns true if every store had the erasure before the line was written.
bool erasure_judge::all_stores_knew(const ulid& erasure, std::uint64_t line) const {
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (!cluster::has_store(nodes_.role(i))) continue;
    if (!known_to(i, world_.elapsed()).contains(erasure)) return false;
    if (known_.at(i).at(erasure).lines > line) return false;
  }
  return true;
}

// Lines that were sent twice need not be erased yet, because a duplicate may be in another queue.
bool erasure_judge::note_consumed(const file_record& r) {
  if (all_.empty()) return false;
  const auto n = book_.identify(r.text);
  if (!n || !book_.seen(*n, r.id)) return false;
  const sent_line& line = book_[*n];
  const bool sent_once = line.repeats == 0 && line.ingester != by_agent;
  for (const auto& [name, e] : all_) {
    if (e.confirmed && sent_once && e.takes(line, r.id) && all_stores_knew(name, *n)) {
      book_.erase(r.id, name, world_.elapsed());
    }
  }
  return book_.may_be_erased(line, r.id);
}

// Checks for an idle cluster

std::string erasure_judge::ignorant_node() const {
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_.gone(i)) continue;
    const std::set<ulid> has = on_disk(i);
    for (const auto& [name, e] : all_) {
      if (has.contains(name) || !(e.confirmed || in_force_.contains(name))) continue;
      return "E12: " + text_of(i) + " does not have the erasure " + format(name);
    }
  }
  return "";
}

bool erasure_judge::must_go(const ulid& record) const {
  const sent_line& line = *book_.line_of(record);
  return std::ranges::any_of(in_force_,
                             [&](const ulid& name) { return all_.at(name).takes(line, record); });
}

void erasure_judge::note_fire() {
  for (auto& [name, e] : all_) e.confirmed = !e.list.empty() && in_force_.contains(name);
}

void erasure_judge::settle() {
  for (const ulid& name : in_force_) {
    add_closed_records(all_.at(name), false);
    for (const ulid& id : all_.at(name).list) book_.erase(id, name, world_.elapsed());
  }
}

}  // namespace oklog::history
