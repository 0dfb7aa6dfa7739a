#include "testing/history/disk_judge.h"

#include <algorithm>

#include "oklog/api/roster_api.h"
#include "oklog/base/hash.h"
#include "oklog/base/json.h"
#include "oklog/segment/directory.h"
#include "oklog/segment/names.h"
#include "testing/history/segment_files.h"

namespace oklog::history {

namespace {

// A merge of a process that is paused, on a slow disk.
constexpr duration longest_job = std::chrono::seconds(25);

wall_time end_of(std::uint64_t window) {
  return from_unix_ms(static_cast<std::int64_t>((window + 1) * window_ms));
}

}  // namespace

// {"format": 1, "kind": "store", "store_id": "<ULID>"}
std::string id_of(sim::disk& d, const std::string& dir) {
  const std::string json = d.contents(dir + "/oklog.json").value_or("");
  const std::string key = "\"store_id\"";
  const std::size_t at = json.find('"', json.find(':', json.find(key)));
  if (json.find(key) == json.npos || at == json.npos) return "";
  return json.substr(at + 1, ulid::text_size);
}

disk_judge::disk_judge(sim::world& world, fleet& nodes, const plan& p, ledger& book,
                       keep_times& times, bucket_judge& objects, erasure_judge& erasures,
                       keeping_figures& figures, std::function<void(std::string)> wrong)
    : world_(world),
      nodes_(nodes),
      plan_(p),
      book_(book),
      times_(times),
      objects_(objects),
      erasures_(erasures),
      figures_(figures),
      wrong_(std::move(wrong)) {
  objects.on_first_write = [this](std::size_t i) { check_all_are_able(i, "writes to the bucket"); };
  erasures.on_first = [this](std::size_t i) { check_all_are_able(i, "erases"); };
  erasures.on_write = [this](std::size_t i, const std::string& name) {
    check_directory_uses(i, name, "erasure");
  };
}

void disk_judge::watch(std::size_t i) {
  if (nodes_.older(i) && nodes_.starts(i) == 1) {
    const cluster::roster* const known = roster_of(i);
    const auto id = parse_ulid(id_of(nodes_.host(i).stored(), store_dir));
    const auto* const own = known != nullptr && id ? known->store(*id) : nullptr;
    if (own == nullptr || !own->admitted) upgraded_unadmitted_.insert(i);
  }
  nodes_.host(i).disk().watch_names(
      [this, i](const std::string& from, const std::string& to) { on_name(i, from, to); });
}

void disk_judge::drop_file(holdings& h, const std::string& name) {
  const auto at = h.files.find(name);
  if (at == h.files.end()) return;
  for (const ulid& id : at->second.records) {
    if (--h.copies[id] == 0) h.copies.erase(id);
  }
  h.files.erase(at);
}

// A store that has lost its disk and reaches nobody may take itself for a new cluster.
bool disk_judge::may_be_new_cluster() const {
  return upgraded_unadmitted_ == plan_.older || plan_.keeps || plan_.has(fault::wipe);
}

void disk_judge::note_columns(std::size_t i, const std::string& name, std::size_t blocks) {
  columnar_blocks_ += blocks;
  if (!may_be_new_cluster() && !nodes_.columns_asked_for()) {
    wrong_("K33: " + name + " of " + text_of(i) + " has columns that nobody asked for");
  }
  check_directory_uses(i, name, "columns");
}

void disk_judge::note_templates(std::size_t i, const std::string& name,
                                const file_content& content) {
  if (!may_be_new_cluster() && !nodes_.templates_asked_for()) {
    wrong_("K33: " + name + " of " + text_of(i) + " has templates that nobody asked for");
  }
  templates_.blocks += content.template_blocks;
  ++template_files_;
  std::set<std::uint64_t> inputs;
  for (const ulid& id : content.in_templates) {
    const std::uint64_t before = std::exchange(template_file_of_[{i, id}], template_files_);
    if (before != 0) inputs.insert(before);
  }
  templates_.merged += inputs.size() > 1 ? 1 : 0;
}

template_figures disk_judge::templates() const {
  template_figures all = templates_;
  all.histories = plan_.templates ? 1 : 0;
  all.uploaded = objects_.template_blocks();
  std::set<ulid> erased;
  for (const auto& [where, file] : template_file_of_) {
    if (book_.is_erased(where.second)) erased.insert(where.second);
  }
  all.erased = erased.size();
  return all;
}

void disk_judge::note_services(std::size_t i, const std::string& name,
                               const file_content& content) {
  ++service_files_;
  overlapping_files_ += content.overlapping ? 1 : 0;
  check_directory_uses(i, name, "services");
  std::set<ulid> ids;
  for (const file_record& r : content.records) {
    if (ids.insert(r.id).second) continue;
    wrong_("L1: " + name + " of " + text_of(i) + " has " + format(r.id) + " twice");
    return;
  }
}

// Format 3 stands for columns; later ones list what they use.
void disk_judge::check_directory_uses(std::size_t i, const std::string& name,
                                      const std::string& what) {
  const auto text = nodes_.host(i).stored().synced_contents(store_dir + "/oklog.json");
  if (!text || copied_files_.contains({i, name})) return;
  const json manifest = parse_json(*text);
  if (!manifest.is_object()) return;  // No version opens a directory if this file is damaged.
  std::vector<std::string> uses = texts_in(manifest, "uses");
  if (count_in(manifest, "format") == directory_format_columns) uses.emplace_back("columns");
  if (std::ranges::find(uses, what) != uses.end()) return;
  wrong_("K30: " + name + " of " + text_of(i) + " has " + what +
         ", and older versions may open it");
}

// Rule E6. Work that began before the store knew the erasure may end a little later.
void disk_judge::check_new_file(std::size_t i, const std::string& name) {
  const holdings& h = holdings_[i];
  const auto published = h.published.find(name);
  if (!plan_.erases || published == h.published.end()) return;
  const duration begun = published->second - longest_job;
  const std::set<ulid> knew = erasures_.known_to(i, begun);
  for (const ulid& id : h.files.at(name).records) {
    if (!erasures_.first_listed_by(id, knew)) continue;
    wrong_("E6: " + text_of(i) + " writes " + name + " with the erased " + format(id));
    return;
  }
}

std::map<std::string, std::string> disk_judge::sound_files(std::size_t i) {
  std::map<std::string, std::string> files;
  for (const auto& [name, file] : refresh(i).files) {
    if (flipped_.contains({i, name})) continue;
    files[name] = *nodes_.host(i).stored().synced_contents(store_dir + "/" + name);
  }
  return files;
}

disk_judge::holdings& disk_judge::refresh(std::size_t i) {
  holdings& h = holdings_[i];
  sim::disk& d = nodes_.host(i).stored();
  if (h.id.empty()) h.id = id_of(d, store_dir);
  const std::vector<std::string> now = d.synced_names(store_dir);
  std::vector<std::string> past;
  for (const auto& [name, records] : h.files) {
    if (!std::binary_search(now.begin(), now.end(), name)) past.push_back(name);
  }
  for (const std::string& name : past) drop_file(h, name);
  for (const std::string& name : now) {
    if (h.files.contains(name)) continue;
    const auto parsed = parse_store_name(name);
    if (!parsed || parsed->state != segment_state::flushed) continue;
    const auto content = read_store_file(name, *d.synced_contents(store_dir + "/" + name));
    if (!content) continue;
    if (content->columnar_blocks > 0) note_columns(i, name, content->columnar_blocks);
    if (content->template_blocks > 0) note_templates(i, name, *content);
    if (content->by_service) note_services(i, name, *content);
    stored_file& file = h.files[name];
    file.where = content->where;
    file.topics = content->topics;
    if (class_of(file.where) != 0) note_class(i, name);
    for (const file_record& r : content->records) {
      file.records.push_back(r.id);
      ++h.copies[r.id];
      const auto line = book_.identify(r.text);
      const auto known = line ? book_.seen(*line, r.id) : result<>(line.error());
      if (!known) wrong_("on the disk of " + text_of(i) + ": " + known.error().what);
    }
    check_new_file(i, name);
  }
  return h;
}

void disk_judge::on_name(std::size_t i, const std::string& from, const std::string& to) {
  note_clocks();
  erasures_.on_rename(i, from, to);
  const std::string name = base_name(from);
  if (is_in(from, ingest_dir)) {
    const auto parsed = parse_ingest_name(name);
    const bool leaves = to.empty() || !is_in(to, ingest_dir);
    // An active one goes only where nothing of it was ever synced; one of two names of a file,
    // which a crash may leave, goes at the next start.
    const bool handed_over =
        parsed && parsed->state != segment_state::active && parsed->state != segment_state::packing;
    if (handed_over && leaves && !has_another_name(i, *parsed)) {
      on_ingest_commit(i, name, to.empty());
    }
  } else if (is_in(from, store_dir)) {
    const auto parsed = parse_store_name(name);
    if (parsed && parsed->state == segment_state::flushed) on_store_removal(i, name, to);
    if (parsed && parsed->state == segment_state::active) ++files_written_;
    if (!to.empty()) holdings_[i].published[base_name(to)] = world_.elapsed();
  }
}

bool disk_judge::has_another_name(std::size_t i, ingest_name n) {
  const segment_state was = n.state;
  for (const segment_state s : {segment_state::flushed, segment_state::pending}) {
    n.state = s;
    const std::string path = ingest_dir + "/" + format(n);
    if (s != was && nodes_.host(i).stored().contents(path)) return true;
  }
  return false;
}

// Looks at all disks once for as many records as there are to be asked about.
std::vector<const disk_judge::holdings*> disk_judge::refresh_all() {
  std::vector<const holdings*> all;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (cluster::has_store(nodes_.role(i)) && !nodes_.gone(i)) all.push_back(&refresh(i));
  }
  return all;
}

std::size_t disk_judge::stores_that_had(const ulid& id, const std::vector<const holdings*>& now,
                                        std::string_view but) const {
  std::set<std::string_view> ids;
  for (const holdings* h : now) {
    if (h->copies.contains(id)) ids.insert(h->id);
  }
  for (const auto& [store, records] : had_) {
    if (records.contains(id)) ids.insert(store);
  }
  ids.erase(but);
  return ids.size();
}

// By the clock of whichever store may have held it, also one that was wrong and is right again:
// what went by it does not come back.
bool disk_judge::expired_somewhere(const ulid& id) {
  return plan_.keeps ? past_time(id) : window_expired(window_of(id));
}

bool disk_judge::window_expired(std::uint64_t window) {
  note_clocks();
  return newest_clock_ - end_of(window) > plan_.settings.st.log.retention.retain;
}

void disk_judge::note_clocks() {
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    newest_clock_ = std::max(newest_clock_, nodes_.host(i).env().clock.now());
  }
}

// The largest number that a node is set to holds until the others have retired it (K15); the first
// one's is the largest.
unsigned disk_judge::copies_wanted() {
  unsigned least = plan_.factor;
  if (!plan_.factors_differ) return least;
  const auto first = parse_ulid(refresh(0).id);
  bool retired = false;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const auto known = roster_of(i);
    retired = retired || (known && first && known->store(*first) && !known->counts(*first));
    least = std::min(least, nodes_.factor(i));
  }
  return retired ? least : plan_.factor;
}

bool disk_judge::expired(std::size_t i, const ulid& id) {
  if (plan_.keeps) return past_time(id);
  return nodes_.host(i).env().clock.now() - end_of(window_of(id)) >
         plan_.settings.st.log.retention.retain;
}

// What is in another file of the queue, too: where small blocks were packed; and after a failed
// sync, when what was not synced goes to a new file, and the disk may have kept it in the old one
// all the same.
std::set<ulid> disk_judge::queued_beside(std::size_t i, const std::string& name) {
  std::set<ulid> ids;
  const sim::disk& d = nodes_.host(i).disk();
  const auto gone = parse_ingest_name(name);
  for (const std::string& path : d.files()) {
    const auto parsed = parse_ingest_name(base_name(path));
    const bool waits = parsed && parsed->state != segment_state::packing;
    if (!is_in(path, ingest_dir) || !waits || parsed->id == gone->id) continue;
    const auto content = read_ingest_file(base_name(path), d.contents(path).value_or(""));
    if (!content) continue;
    for (const file_record& r : content->records) ids.insert(r.id);
  }
  return ids;
}

// An ingester lets go of a segment: only what as many stores as wanted have on disk (rules R2,
// R3).
void disk_judge::on_ingest_commit(std::size_t i, const std::string& name, bool removed) {
  // After a failed sync the rest of the file is in another one.
  const auto bytes = nodes_.host(i).disk().synced_bytes(ingest_dir + "/" + name);
  if (!bytes) return;
  const auto content = read_ingest_file(name, *bytes);
  if (!content) return;
  // After a failed sync the page cache may show the whole of what the disk has lost: who was
  // started anew since then cannot know.
  const auto shown = nodes_.host(i).disk().contents(ingest_dir + "/" + name);
  const auto seen = shown ? read_ingest_file(name, *shown) : std::nullopt;
  const bool damaged = content->damaged && (!seen || seen->damaged);
  if (removed && damaged && !read_before_flip(i, name)) {
    wrong_(text_of(i) + " removes " + name +
           ", which is damaged, instead of keeping it for people");
  }
  const auto now = refresh_all();
  // One that has never known another store makes the one copy that it can (K8).
  const cluster::roster* const own = roster_of(i);
  const bool lone = own != nullptr && own->stores().size() <= 1;
  const unsigned wanted = lone ? 1 : copies_wanted();
  std::optional<std::set<ulid>> still_here;
  for (const file_record& r : content->records) {
    if (plan_.keeps && times_.past_time(r.topic, r.id.ms())) {
      // Stores acknowledge such lines, and drop them.
      const auto line = book_.identify(r.text);
      if (line && book_.seen(*line, r.id)) book_.drop(r.id);
      continue;
    }
    if (expired_somewhere(r.id) || erasures_.note_consumed(r)) continue;
    // A store that was quick may have deleted its copy already.
    const std::size_t had = left_for_bucket_.contains(r.id) ? wanted : stores_that_had(r.id, now);
    if (had < wanted && !still_here) still_here = queued_beside(i, name);
    if (had < wanted && still_here->contains(r.id)) continue;
    if (had < wanted) {
      wrong_("R2: " + text_of(i) + " lets go of " + name + ", of which " + format(r.id) + " (" +
             r.text.substr(0, 20) + ") is on the disks of " + std::to_string(had) + " of " +
             std::to_string(plan_.factor) + " stores");
      return;
    }
    if (plan_.sites > 0 && wanted > 1) check_sites(i, name, r.id);
    const auto line = book_.identify(r.text);
    const auto known =
        line ? book_.committed(*line, r.id, world_.elapsed()) : result<>(line.error());
    if (!known) wrong_("in the queue of " + text_of(i) + ": " + known.error().what);
    if (line && lone && !heard(i)) book_.kept_by_stranger(*line);
  }
  if (!still_here) ++commits_;
}

// Node `i` lets go of that record. REQUIRES: all holdings are fresh.
void disk_judge::check_sites(std::size_t i, const std::string& name, const ulid& id) {
  std::set<std::string> sites;
  std::vector<ulid> missing;
  for (const auto& [k, h] : holdings_) {
    if (!h.copies.contains(id)) continue;
    sites.insert(nodes_.site(k));
    missing.push_back(parse_ulid(h.id).value());
  }
  const auto had_it = [&id](const auto& store) { return store.second.contains(id); };
  if (sites.size() != 1 || std::ranges::any_of(had_, had_it)) return;
  cluster::roster believed;
  for (std::size_t k = 0; k < nodes_.size(); ++k) {
    const cluster::roster* const known = roster_of(k);
    if (known == nullptr) continue;
    if (!sites.contains(nodes_.site(k))) believed.merge(*known, {});
    // Its ingester is missed in place of the stores.
    const auto* const own = k == i ? known->store(parse_ulid(holdings_[i].id).value()) : nullptr;
    const bool keeps_it = own != nullptr && holdings_[i].copies.contains(id);
    if (keeps_it && own->spread == cluster::site_proof::withdrawn) return;
  }
  // What a lost disk was told is gone, but its store is missed.
  for (const auto& [store, records] : had_) {
    const auto lost = parse_ulid(store);
    if (lost && believed.counts(*lost)) missing.push_back(*lost);
  }
  const auto counts = [&believed](const ulid& store) { return believed.counts(store); };
  if (!std::ranges::all_of(missing, counts) || !other_sites_hold_all(believed, missing)) return;
  if (parse_ingest_name(name) && queued_beside(i, name).contains(id)) return;
  wrong_("R2: " + text_of(i) + " lets go of " + name + ", of which " + format(id) + " is only in " +
         *sites.begin() + ", and the other sites believe that they have it");
}

std::string disk_judge::only_in_site(const std::string& site) {
  refresh_all();
  std::vector<const holdings*> inside;
  std::vector<const holdings*> outside;
  for (const auto& [i, h] : holdings_) (nodes_.site(i) == site ? inside : outside).push_back(&h);
  for (const holdings* h : inside) {
    for (const auto& record : h->copies) {
      const auto has = [&record](const holdings* o) { return o->copies.contains(record.first); };
      if (std::ranges::any_of(outside, has) || expired_somewhere(record.first)) continue;
      // A store whose retention is paused keeps lines that the others have left to the bucket.
      const bool has_left =
          left_for_bucket_.contains(record.first) || may_leave_for_bucket(record.first);
      if (has_left && objects_.has_listed(record.first)) continue;
      return "only " + site + " has " + format(record.first);
    }
  }
  return "";
}

std::string disk_judge::unspread_left() {
  std::set<std::string> sites;
  for (std::size_t i = 0; i < nodes_.size() && plan_.sites > 0 && plan_.factor > 1; ++i) {
    const cluster::roster* const known = roster_of(i);
    if (known == nullptr || nodes_.gone(i)) continue;
    const auto* const own = known->store(parse_ulid(refresh(i).id).value());
    if (own != nullptr && !own->draining) sites.insert(nodes_.site(i));
  }
  std::string left;
  for (const std::string& site : sites) {
    if (left.empty() && sites.size() > 1) left = only_in_site(site);
  }
  return left;
}

// A store gives up a file (rules R7, R9).
void disk_judge::on_store_removal(std::size_t i, const std::string& name, const std::string& to) {
  holdings& h = refresh(i);
  const auto at = h.files.find(name);
  const auto was = flipped_.find({i, name});
  // Never on disk, or nothing in it could be read.
  if (at == h.files.end() && was == flipped_.end()) return;
  // Taken back in the moment in which it was written, before anybody was told.
  const auto published = h.published.find(name);
  if (published != h.published.end() && published->second == world_.elapsed()) return;
  const bool to_quarantine = to.find("/quarantine/") != to.npos;
  if (to_quarantine) {
    if (was == flipped_.end()) {
      wrong_(text_of(i) + " puts a sound file into quarantine: " + name);
    } else if (nodes_.serves(i)) {
      ++replaced_[{i, nodes_.starts(i)}];
    }
    return;
  }
  // Also of those that nobody could read in it any more.
  const std::vector<ulid> records =
      was == flipped_.end() ? at->second.records : was->second.records;
  drop_file(h, name);
  std::vector<const holdings*> now;
  unsigned wanted = 0;
  bool moved = false;
  objects_.refresh();
  const auto is_erased = [this](const ulid& id) { return book_.may_be_erased(id); };
  const bool rewritten = to.empty() && std::ranges::any_of(records, is_erased);
  for (const ulid& id : records) {
    if (plan_.erases && !to.empty() && expired_somewhere(id)) h.expired.insert(id);
    if (h.copies.contains(id) || book_.may_be_erased(id)) continue;
    if (now.empty()) {
      now = refresh_all();
      wanted = copies_wanted();
      drop_file(h, name);  // it still has its name, and was read again
    }
    // Of what it lets go of, others may have thrown away theirs.
    const bool old = to.ends_with(".released") ? expired_somewhere(id) : expired(i, id);
    const bool enough = stores_that_had(id, now, h.id) >= wanted && record_elsewhere(id, i);
    // A merged or rewritten file may be deleted when its successor is already in the trash.
    if (to.empty() && h.expired.contains(id)) continue;
    // Or a bit of the successor has flipped in that moment.
    const auto later_file_had_it = [&](const auto& f) {
      return f.first.first == i && f.first.second > name &&
             std::ranges::count(f.second.records, id) > 0;
    };
    if (rewritten && std::ranges::any_of(flipped_, later_file_had_it)) continue;
    const bool needs_two_sites = plan_.sites > 0 && wanted > 1 && !old;
    if (needs_two_sites && !may_leave_for_bucket(id)) check_sites(i, name, id);
    if (!to.empty() && (old || enough)) continue;
    if (!to.empty() && may_leave_for_bucket(id)) {
      left_for_bucket_.insert(id);
      moved = true;
      continue;
    }
    std::string why = ", which is not too old";
    if (to.empty()) why = ", which none of its other files has";
    if (!to.empty() && plan_.bucket) why += ", or not yet safe in the bucket (B3)";
    wrong_("R7: " + text_of(i) + " removes " + name + ", and with it " + format(id) + why);
    return;
  }
  if (moved) ++figures_.moved;
  if (plan_.keeps && to.ends_with(".trashed")) ++figures_.aged;
}

bool disk_judge::record_elsewhere(const ulid& id, std::size_t but) {
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (i == but || nodes_.gone(i) || !cluster::has_store(nodes_.role(i))) continue;
    if (refresh(i).copies.contains(id)) return true;
  }
  return false;
}

// To look at a disk may show more records of the line.
bool disk_judge::elsewhere(std::uint64_t line, std::size_t but) {
  for (std::size_t k = 0; k < book_[line].records.size(); ++k) {
    const ulid id = book_[line].records[k].id;
    if (record_elsewhere(id, but) || left_for_bucket_.contains(id)) return true;
  }
  return false;
}

// By its records where they are known: one that was sent before the hour ended may be of the next.
bool disk_judge::too_old(const sent_line& l) {
  if (l.records.empty()) {
    const auto ms = static_cast<std::uint64_t>(l.not_before_ms);
    return plan_.keeps ? times_.past_time(l.topic, ms) : expired_somewhere(ulid::lowest(ms));
  }
  return std::all_of(l.records.begin(), l.records.end(),
                     [&](const auto& r) { return expired_somewhere(r.id); });
}

void disk_judge::note_moved_aside(std::size_t i) {
  if (!cluster::has_store(nodes_.role(i))) return;
  for (const auto& [id, copies] : refresh(i).copies) moved_aside_[i].insert(id);
}

// What lies on the disk now is all that there will be.
void disk_judge::check_after_death(std::size_t i, bool power_lost) {
  if (!cluster::has_ingest(nodes_.role(i))) return;
  const auto queued = lines_in_queue(i);
  for (std::uint64_t n = 0; n < book_.size(); ++n) {
    const sent_line& l = book_[n];
    // A line that seems erased now is owed again if its id turns out to lie after the erasure.
    const bool may_vanish = power_lost && l.kept == promise::in_page_cache;
    const bool matters = may_vanish || book_.owed(n, world_.elapsed());
    if (l.ingester != i || l.lost || !matters || queued.contains(n)) continue;
    if (elsewhere(n, nodes_.size())) continue;
    const auto has_line = [&l](const auto& moved) {
      return std::ranges::any_of(l.records,
                                 [&](const auto& r) { return moved.second.contains(r.id); });
    };
    if (std::ranges::any_of(moved_aside_, has_line)) continue;
    if (may_vanish) {
      book_.release(n);
    } else if (!too_old(l)) {
      const std::string where = l.kept == promise::on_disk ? "on the disk" : "with the kernel";
      wrong_("R1: \"" + l.text.substr(0, 30) + "\" was said to be " + where + " of " + text_of(i) +
             ", and is nowhere after its death");
      return;
    }
  }
}

std::set<std::string> disk_judge::case_files(std::size_t i) {
  std::set<std::string> files;
  for (const std::string& name : nodes_.host(i).stored().synced_names(store_dir + "/cases")) {
    if (name.ends_with(".flushed")) files.insert(name);
  }
  return files;
}

bool disk_judge::has_last_case_file(const std::function<bool(std::size_t)>& is_selected) {
  std::set<std::string> inside;
  std::set<std::string> outside;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    (is_selected(i) ? inside : outside).merge(case_files(i));
  }
  return !std::ranges::includes(outside, inside);
}

// Without a roster that lists a lost store, no node could know that its lines are missing.
bool disk_judge::has_last_roster(std::size_t i) {
  const cluster::roster* const own = roster_of(i);
  if (own == nullptr) return false;
  for (std::size_t k = 0; k < nodes_.size(); ++k) {
    const cluster::roster* const other = k == i ? nullptr : roster_of(k);
    const auto is_listed = [other](const cluster::store_entry* store) {
      return other->store(store->id) != nullptr;
    };
    if (other != nullptr && std::ranges::all_of(own->counted(), is_listed)) return false;
  }
  return true;
}

bool disk_judge::may_lose(std::size_t i) {
  if (plan_.has(fault::state_file) && has_last_roster(i)) return false;
  if (erasures_.knows_alone(i)) return false;
  if (has_last_case_file([i](std::size_t k) { return k == i; })) return false;
  if (!cluster::has_store(nodes_.role(i))) return true;
  const holdings& h = refresh(i);
  // What others have in their queues is not lost, but it is simpler to wait until it is handed
  // over.
  objects_.refresh();
  for (const auto& [id, copies] : h.copies) {
    if (left_for_bucket_.contains(id) && objects_.has_listed(id)) continue;
    if (!record_elsewhere(id, i) && !book_.is_erased(id)) return false;
  }
  return true;
}

std::set<std::uint64_t> disk_judge::note_loss(std::size_t i) {
  if (cluster::has_store(nodes_.role(i))) {
    const holdings& h = refresh(i);
    auto& had = had_[h.id];
    for (const auto& [id, copies] : h.copies) {
      had.insert(id);
      // A site may be wiped while it has the last replicas of expired lines (see only_in_site()).
      const bool may_be_last = plan_.sites > 0 && book_.line_of(id) && expired_somewhere(id);
      if (may_be_last && !record_elsewhere(id, i) && !objects_.has_listed(id)) book_.give_up(id);
    }
  }
  holdings_.erase(i);
  if (!cluster::has_ingest(nodes_.role(i))) return {};
  return lose_lines(i, i);
}

const cluster::roster* disk_judge::roster_of(std::size_t i) {
  std::string text = nodes_.host(i).stored().contents(store_dir + "/roster.json").value_or("");
  auto known = rosters_.find(i);
  if (known == rosters_.end() || known->second.text != text) {
    auto parsed = api::parse_roster(text);
    known = rosters_.insert_or_assign(i, read_roster{std::move(text), std::move(parsed)}).first;
  }
  return known->second.parsed ? &*known->second.parsed : nullptr;
}

// A store that has never proved that others hold what it does cannot know, after a restart, that
// what it finds damaged then was not the only copy: it rightly says so until a person looks.
bool disk_judge::proved(std::size_t i) {
  const auto known = roster_of(i);
  const auto own = parse_ulid(refresh(i).id);
  const auto* e = known && own ? known->store(*own) : nullptr;
  return e != nullptr && e->proved > 1;
}

bool disk_judge::heard(std::size_t i) {
  sim::disk& d = nodes_.host(i).disk();
  const std::string dir = cluster::has_store(nodes_.role(i)) ? store_dir : ingest_dir;
  const auto id = parse_ulid(id_of(d, dir));
  const auto starts = std::strtoull(d.contents(dir + "/starts").value_or("").c_str(), nullptr, 10);
  for (std::size_t k = 0; id && k < nodes_.size(); ++k) {
    if (k == i || nodes_.gone(k) || !cluster::has_store(nodes_.role(k))) continue;
    const auto known = roster_of(k);
    if (!known) return false;
    const auto e = known->ingesters().find(*id);
    // Who is known to have left owes nothing; a start may not have been counted.
    const bool here = e != known->ingesters().end() && !e->second.handed_over &&
                      (e->second.starts >= starts || !nodes_.has_left(i));
    if (!here) return false;
  }
  return id.has_value();
}

// Unlike lines_in_queue(), this does not add the records to the ledger, as they may not be synced.
std::set<std::uint64_t> disk_judge::unheard_lines() {
  const auto is_replicated = [](const sent_line::record& r) { return r.committed.has_value(); };
  std::set<std::uint64_t> lines;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (!cluster::has_ingest(nodes_.role(i)) || heard(i)) continue;
    const sim::disk& disk = nodes_.host(i).stored();
    for (const std::string& path : queue(i)) {
      const auto content = read_ingest_file(base_name(path), *disk.contents(path));
      if (!content) continue;
      for (const file_record& r : content->records) {
        const auto line = book_.identify(r.text);
        if (line && std::ranges::none_of(book_[*line].records, is_replicated)) lines.insert(*line);
      }
    }
  }
  return lines;
}

std::optional<disk_judge::flip_place> disk_judge::may_flip(std::size_t i, std::uint64_t which,
                                                           std::uint64_t amount) {
  if (nodes_.gone(i) || !cluster::has_store(nodes_.role(i))) return std::nullopt;
  const holdings& h = refresh(i);
  if (h.files.empty() || !proved(i)) return std::nullopt;
  const auto covered = [&](const std::vector<ulid>& records) {
    return std::all_of(records.begin(), records.end(), [&](const ulid& id) {
      return record_elsewhere(id, i) || book_.is_erased(id);
    });
  };
  auto file = std::next(h.files.begin(), static_cast<long>(which % h.files.size()));
  for (std::size_t tries = 0; tries < h.files.size() && !covered(file->second.records); ++tries) {
    if (++file == h.files.end()) file = h.files.begin();
  }
  if (!covered(file->second.records)) return std::nullopt;
  return place_in(i, file->first, amount);
}

std::optional<disk_judge::flip_place> disk_judge::place_in(std::size_t i, const std::string& name,
                                                           std::uint64_t amount) {
  flip_place place{store_dir + "/" + name, 0};
  const auto bytes = nodes_.host(i).stored().contents(place.path);
  if (!bytes || bytes->empty()) return std::nullopt;
  place.offset = amount % bytes->size();
  return place;
}

// Before it happens.
void disk_judge::note_flip(std::size_t i, const std::string& path) {
  const std::string name = base_name(path);
  holdings& h = refresh(i);
  flip f{xxh3_128(nodes_.host(i).stored().contents(path).value_or("")), {}};
  if (const auto file = h.files.find(name); file != h.files.end()) f.records = file->second.records;
  // What was handed over to this store before counts as had, as where its disk is lost.
  had_[h.id].insert(f.records.begin(), f.records.end());
  flipped_.emplace(std::make_pair(i, name), std::move(f));
  drop_file(h, name);  // read again, as it is then
}

std::vector<std::string> disk_judge::member_ids(std::size_t i) {
  std::vector<std::string> ids = queue_ids(i);
  const std::string id = id_of(nodes_.host(i).stored(), store_dir);
  if (!id.empty()) ids.push_back(id);
  return ids;
}

std::size_t disk_judge::unconsumed(std::size_t i) {
  return queue(i).size();
}

std::string disk_judge::oldest_waiting(std::size_t i) {
  std::set<std::string> ids;
  for (const std::string& path : queue(i)) {
    const auto name = parse_ingest_name(base_name(path));
    if (name->state != segment_state::active) ids.insert(name->id);
  }
  return ids.empty() ? "" : *ids.begin();
}

std::string disk_judge::lost_line() {
  std::set<std::uint64_t> queued;
  bool queues_read = false;
  for (std::uint64_t n = 0; n < book_.size(); ++n) {
    const sent_line& l = book_[n];
    if (!l.lost || !book_.answers_owe(n, world_.elapsed())) continue;
    if (too_old(l) || book_.may_be_erased(l) || elsewhere(n, nodes_.size())) continue;
    for (std::size_t i = 0; i < nodes_.size() && !queues_read; ++i) {
      if (!nodes_.gone(i)) queued.merge(lines_in_queue(i));
    }
    queues_read = true;
    if (!queued.contains(n)) return l.text.substr(0, 30);
  }
  return "";
}

// disk_judge: what waits on an ingester's disk, and how it is lost there.

std::vector<std::string> disk_judge::queue(std::size_t i) {
  std::vector<std::string> paths = nodes_.host(i).stored().files();
  std::erase_if(paths, [](const std::string& path) {
    const auto name = parse_ingest_name(base_name(path));
    return !is_in(path, ingest_dir) || !name || name->state == segment_state::packing;
  });
  return paths;
}

std::set<std::uint64_t> disk_judge::lines_in(const std::string& name, const std::string& bytes) {
  std::set<std::uint64_t> lines;
  const auto content = read_ingest_file(name, bytes);
  if (!content) return lines;
  for (const file_record& r : content->records) {
    const auto line = book_.identify(r.text);
    const auto known = line ? book_.seen(*line, r.id) : result<>(line.error());
    if (known) {
      lines.insert(*line);
    } else {
      wrong_("in an ingester's queue: " + known.error().what);
    }
  }
  return lines;
}

std::set<std::uint64_t> disk_judge::lines_in_queue(std::size_t i) {
  std::set<std::uint64_t> lines;
  for (const std::string& path : queue(i)) {
    lines.merge(lines_in(base_name(path), *nodes_.host(i).stored().contents(path)));
  }
  return lines;
}

// Those that it has acknowledged and that no store but `but` has.
std::set<std::uint64_t> disk_judge::lose_lines(std::size_t ingester, std::size_t but) {
  std::set<std::uint64_t> lost;
  // Those were not on this disk: to give up the loss of that one is enough.
  std::set<std::uint64_t>& before = lost_with_[ingester];
  std::set<std::uint64_t> queued = lines_in_queue(ingester);
  // The lines of a damaged file are unreadable, but accepting the loss of its disk covers them too.
  for (const std::string& path : nodes_.host(ingester).stored().files()) {
    if (!path.starts_with(ingest_dir + "/")) continue;
    for (const auto& [segment, lines] : rotten_) {
      if (base_name(path).starts_with(segment)) queued.insert(lines.begin(), lines.end());
    }
  }
  for (std::uint64_t n = 0; n < book_.size(); ++n) {
    const sent_line& l = book_[n];
    const bool told = l.ingester == ingester && l.kept != promise::none;
    const bool here = told || (l.ingester == by_agent && queued.contains(n));
    if (!here || before.contains(n) || elsewhere(n, but)) continue;
    book_.lose(n);
    lost.insert(n);
  }
  before.insert(lost.begin(), lost.end());
  return lost;
}

std::vector<std::string> disk_judge::queue_ids(std::size_t i) {
  const std::string id = id_of(nodes_.host(i).stored(), ingest_dir);
  return id.empty() ? std::vector<std::string>() : std::vector<std::string>{id};
}

std::set<std::uint64_t> disk_judge::lose_queue(std::size_t i) {
  sim::disk& d = nodes_.host(i).stored();
  std::set<std::uint64_t> lost = lose_lines(i, nodes_.size());
  std::set<std::string> dirs;
  for (const std::string& path : d.files()) {
    if (!path.starts_with(ingest_dir + "/")) continue;
    (void)d.remove(path);
    dirs.insert(path.substr(0, path.rfind('/')));
  }
  for (const std::string& dir : dirs) (void)d.sync_dir(dir);
  return lost;
}

bool disk_judge::flip_queue(std::size_t i, std::uint64_t which, std::uint64_t amount) {
  if (nodes_.gone(i) || !cluster::has_ingest(nodes_.role(i))) return false;
  sim::disk& d = nodes_.host(i).stored();
  std::vector<std::string> waiting = queue(i);
  std::erase_if(waiting, [&d](const std::string& path) {
    const auto name = parse_ingest_name(base_name(path));
    return name->state == segment_state::active || d.synced_contents(path) != d.contents(path);
  });
  if (waiting.empty()) return false;
  const std::string& path = waiting[which % waiting.size()];
  const std::string before = *d.contents(path);
  d.bit_flip(path, (amount >> 8) % before.size(), amount % 8);
  auto& rotten = rotten_[parse_ingest_name(base_name(path))->id];
  const auto left = lines_in_queue(i);  // maybe in another file, too
  for (const std::uint64_t n : lines_in(base_name(path), before)) {
    if (left.contains(n) || elsewhere(n, nodes_.size())) continue;
    book_.lose(n);
    rotten.insert(n);
  }
  return true;
}

bool disk_judge::read_before_flip(std::size_t i, const std::string& name) {
  const std::set<std::uint64_t> waiting = lines_in_queue(i);
  const auto flipped = rotten_.find(parse_ingest_name(name)->id);
  const auto dropped_for_age = [this](const sent_line& l) {
    const auto is_old = [&](const auto& r) { return times_.past_time(l.topic, r.id.ms()); };
    return plan_.keeps && (too_old(l) || std::ranges::any_of(l.records, is_old));
  };
  return flipped != rotten_.end() && std::ranges::all_of(flipped->second, [&](std::uint64_t n) {
           return waiting.contains(n) || elsewhere(n, nodes_.size()) ||
                  book_.may_be_erased(book_[n]) || dropped_for_age(book_[n]);
         });
}

void disk_judge::take_damaged_away() {
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_.gone(i) || !cluster::has_ingest(nodes_.role(i))) continue;
    sim::disk& d = nodes_.host(i).stored();
    for (const std::string& path : d.files()) {
      if (is_in(path, ingest_dir + "/quarantine")) (void)d.remove(path);
    }
  }
  for (const auto& [segment, lines] : rotten_) {
    for (const std::uint64_t n : lines) book_.release(n);
  }
}

// disk_judge: what must not be left on the disks of a cluster at rest.

std::string disk_judge::damage_left() {
  for (const auto& [file, was] : flipped_) {
    const auto& [i, name] = file;
    // What others have thrown away for its age cannot be made good any more.
    if (nodes_.gone(i) || unwatched(parse_store_name(name)->partition)) continue;
    const auto bytes = nodes_.host(i).stored().contents(store_dir + "/" + name);
    if (bytes && xxh3_128(*bytes) != was.sound)
      return text_of(i) + " still has the damaged " + name;
  }
  return "";
}

std::string disk_judge::surplus_left() {
  std::map<partition, std::map<std::size_t, std::string>> holders;  // and one file of each
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_.gone(i) || !cluster::has_store(nodes_.role(i))) continue;
    for (const auto& [name, file] : refresh(i).files) holders[file.where][i] = name;
  }
  for (const auto& [where, stores] : holders) {
    if (stores.size() <= plan_.factor || unwatched(where)) continue;
    std::string who;
    for (const auto& [i, name] : stores) who += " " + text_of(i) + " (" + name + ")";
    return std::to_string(stores.size()) + " stores hold " + format(where) + " instead of " +
           std::to_string(plan_.factor) + ":" + who;
  }
  return "";
}

std::string disk_judge::deficit_left() {
  objects_.refresh();
  const std::vector<const holdings*> all = refresh_all();
  const std::size_t wanted = std::min<std::size_t>(plan_.factor, all.size());
  for (const holdings* h : all) {
    for (const auto& [name, file] : h->files) {
      if (!plan_.keeps && window_expired(file.where.window)) continue;
      for (const ulid& id : file.records) {
        // Rule B4: all else is repaired, however old it is.
        if (plan_.keeps && (past_time(id) || may_leave_for_bucket(id))) continue;
        const auto has = [&id](const holdings* other) { return other->copies.contains(id); };
        const auto copies = static_cast<std::size_t>(std::count_if(all.begin(), all.end(), has));
        if (copies >= wanted) continue;
        return std::to_string(copies) + " stores have " + format(id) + " of " + name + " on disk";
      }
    }
  }
  return unspread_left();
}

}  // namespace oklog::history
