#include "testing/history/bucket_judge.h"

#include <algorithm>

#include "oklog/base/json.h"
#include "testing/history/disk_judge.h"

namespace oklog::history {
namespace {

const std::string key_prefix = std::string(bucket_prefix) + "/";
const std::string neighbour_prefix = key_prefix + "01KDVDNA00STAG1NG000000000/";

// Returns the key as the cluster sees it, without the configured prefix.
std::string_view without_prefix(std::string_view key) {
  return key.substr(std::min(key_prefix.size(), key.size()));
}

bool is_below(const std::string& key, const std::string& cluster) {
  return !cluster.empty() && key.starts_with(key_prefix + cluster + "/");
}

bool has_reported_damage(const sim::host& machine, const std::string& path) {
  return std::ranges::any_of(machine.log(), [name = base_name(path)](const auto& line) {
    return line.text.find("a segment is damaged") != std::string::npos &&
           line.text.find(name) != std::string::npos;
  });
}

// Returns true if some store has a file with these bytes and has detected that it is damaged.
bool is_known_damaged_file(fleet& nodes, const std::string& bytes) {
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (nodes.gone(i)) continue;
    sim::disk& d = nodes.host(i).stored();
    const auto is_it = [&](const std::string& path) {
      return d.contents(path) == bytes && has_reported_damage(nodes.host(i), path);
    };
    if (std::ranges::any_of(d.files(), is_it)) return true;
  }
  return false;
}

}  // namespace

bucket_judge::bucket_judge(sim::world& world, fleet& nodes, const plan& p, ledger& book,
                           keep_times& times, keeping_figures& figures,
                           std::function<void(std::string)> wrong)
    : world_(world),
      nodes_(nodes),
      plan_(p),
      book_(book),
      times_(times),
      figures_(figures),
      wrong_(std::move(wrong)) {
  if (p.bucket) nodes.bucket().on_request([this](const sim::s3_request& r) { on_request(r); });
}

bucket_judge::~bucket_judge() {
  if (plan_.bucket) nodes_.bucket().on_request(nullptr);
}

// Reading

void bucket_judge::refresh() {
  if (!plan_.bucket) return;
  const auto& now = nodes_.bucket().objects();
  std::vector<std::string> deleted;
  for (const auto& [key, was] : seen_) {
    if (!now.contains(key)) deleted.push_back(key);
  }
  for (const std::string& key : deleted) forget(key);
  std::vector<std::string> new_manifests;
  for (const auto& [key, stored] : now) {
    const version is{stored.bytes.size(), stored.modified};
    if (key.starts_with(neighbour_prefix) || std::exchange(seen_[key], is) == is) continue;
    damaged_.erase(key);
    if (bucket::parse_object_key(without_prefix(key))) read_object(key, stored.bytes);
    if (bucket::parse_manifest_key(without_prefix(key))) new_manifests.push_back(key);
    if (key.ends_with("/head")) ++figures_.weeks;
  }
  for (const std::string& key : new_manifests) read_manifest(key, now.at(key).bytes);
}

void bucket_judge::read_object(const std::string& key, const std::string& bytes) {
  std::string name = base_name(key);
  name.replace(name.rfind('.'), name.npos, ".flushed");
  auto content = read_store_file(name, bytes);
  if (!content || content->damaged) {
    // If a store cannot read any part of a partition, it uploads the damaged file unchanged.
    const bool nothing_readable = !content || content->records.empty();
    const bool as_it_is = nothing_readable && is_known_damaged_file(nodes_, bytes);
    if (!plan_.has(fault::bucket_halves) && !as_it_is) {
      wrong_("B1: the new object " + key + " is unreadable");
    }
    if (as_it_is) damaged_.insert(key);
    // Count this as a loss, because no upload replaces the object if the partition changes or
    // expires.
    has_lost_ = true;
    return note_lost(key);
  }
  const auto [at, is_new] = objects_.try_emplace(key);
  object& o = at->second;
  o.lost = false;
  if (!is_new) {
    const auto ids = [](const file_content& c) {
      std::set<ulid> all;
      for (const file_record& r : c.records) all.insert(r.id);
      return all;
    };
    if (ids(o.content) != ids(*content)) wrong_("B1: " + key + " is replaced by other records");
    return;
  }
  ++figures_.uploaded;
  template_blocks_ += content->template_blocks;
  o.content = std::move(*content);
  o.first_sent = first_sent_[key];
  for (const file_record& r : o.content.records) {
    by_record_[r.id].push_back(&o);
    const auto line = book_.identify(r.text);
    const auto known = line ? book_.seen(*line, r.id) : result<>(line.error());
    if (!known) wrong_("in " + key + ": " + known.error().what);
  }
}

void bucket_judge::read_manifest(const std::string& key, const std::string& bytes) {
  const std::string_view own_key = without_prefix(key);
  auto list = bucket::unpack_manifest(*bucket::cluster_of(own_key),
                                      *bucket::parse_manifest_key(own_key), bytes);
  if (!list) {
    if (!plan_.has(fault::bucket_halves)) wrong_("the new list " + key + " is unreadable");
    has_lost_ |= manifests_.erase(key) > 0;
    return;
  }
  for (const bucket::manifest_entry& e : list->entries) {
    const auto named = objects_.find(key_prefix + e.object.key());
    if (named != objects_.end() && e.state == bucket::object_state::live) {
      figures_.listed += std::exchange(named->second.listed, true) ? 0 : 1;
    }
  }
  // If the bucket stored only half of the day's first manifest, its contents cannot be recovered.
  const auto is_unreadable = [&](const std::string& k) {
    return k != key && !manifests_.contains(k);
  };
  has_lost_ |= list->gap == bucket::manifest_gap::open &&
               std::ranges::any_of(keys_with(key.substr(0, key.rfind('-'))), is_unreadable);
  manifests_[key] = std::move(*list);
}

// Stops tracking an object that a node has deleted.
void bucket_judge::forget(const std::string& key) {
  seen_.erase(key);
  manifests_.erase(key);
  damaged_.erase(key);
  const auto at = objects_.find(key);
  if (at == objects_.end()) return;
  const std::vector<file_record>& records = at->second.content.records;
  for (const file_record& r : records) std::erase(by_record_[r.id], &at->second);
  if (!records.empty()) ++(has(records[0].id) ? figures_.replaced : figures_.expired);
  objects_.erase(at);
}

const std::vector<bucket_judge::object*>& bucket_judge::objects_with(const ulid& record) const {
  static const std::vector<object*> none;
  const auto at = by_record_.find(record);
  return at == by_record_.end() ? none : at->second;
}

bool bucket_judge::has_elsewhere(const ulid& record, const object* but) const {
  return std::ranges::any_of(objects_with(record),
                             [but](const object* o) { return o != but && !o->lost; });
}

bool bucket_judge::has(const ulid& record) const {
  return has_elsewhere(record, nullptr);
}

bool bucket_judge::has_listed(const ulid& record) const {
  return std::ranges::any_of(objects_with(record),
                             [](const object* o) { return o->listed && !o->lost; });
}

bool bucket_judge::vouches_for(const ulid& record) const {
  return std::ranges::any_of(objects_with(record), [this](const object* o) {
    const bool held = nodes_.now() - o->first_sent >= plan_.settings.st.bucket.timing.hold;
    return o->listed && (o->lost ? o->was_held : held);
  });
}

// If the bucket's clock was ahead at an upload, the object is kept until that later time (rule
// B10).
bool bucket_judge::is_dated_ahead(const std::string& key, std::uint64_t window) const {
  const std::string manifests = "/days/" + bucket::format_day(bucket::day_of(window));
  return std::ranges::any_of(seen_, [&](const auto& one) {
    const bool concerns_it = one.first == key || one.first.find(manifests) != std::string::npos;
    return concerns_it && one.second.modified > nodes_.now();
  });
}

std::string bucket_judge::overdue() const {
  std::string cluster;
  for (std::size_t i = 0; i < nodes_.size() && cluster.empty(); ++i) cluster = cluster_of(i);
  for (const auto& [key, o] : objects_) {
    const bool own = is_below(key, cluster);
    if (o.lost || (!own && !is_below(key, adopted_))) continue;
    const std::uint64_t window = o.content.where.window;
    if (is_dated_ahead(key, window)) continue;
    if (nodes_.overdue(window, times_.last_of(o.content.topics).longest())) {
      return key + " is past its time, and still in the bucket";
    }
    const bool expires = std::ranges::all_of(o.content.records, [&](const file_record& r) {
      return times_.past_time(r.topic, r.id.ms());
    });
    const auto in_a_manifest = [this](const file_record& r) { return has_listed(r.id); };
    if (own && !expires && nodes_.list_overdue(window) &&
        !std::ranges::all_of(o.content.records, in_a_manifest)) {
      return "no day list names " + key;
    }
  }
  return "";
}

// Requests

std::string bucket_judge::cluster_of(std::size_t node) const {
  const auto file = nodes_.host(node).stored().contents(store_dir + "/cluster.json");
  return text_in(parse_json(file.value_or("")), "id");
}

wall_time bucket_judge::birth() const {
  std::uint64_t ms = 0;
  for (std::size_t node = 0; node < nodes_.size(); ++node) {
    if (const auto id = parse_ulid(cluster_of(node))) ms = std::max(ms, id->ms());
  }
  return from_unix_ms(static_cast<std::int64_t>(ms));
}

void bucket_judge::on_request(const sim::s3_request& request) {
  std::size_t node = 0;
  while (node < nodes_.size() && nodes_.host(node).ip() != request.from &&
         nodes_.host(node).ip6() != request.from) {
    ++node;
  }
  nodes_.bucket().requests().clear();
  ++figures_.requests;
  if (request.method != "PUT" && request.method != "DELETE") return;
  if (node == nodes_.size()) {
    return wrong_("K42: a restored node sends " + request.method + " " + request.key);
  }
  world_.trace(request.method + " " + request.key);
  nodes_.bucket().host().env().log.info(request.method,
                                        {{"key", request.key}, {"by", text_of(node)}});
  check_owner(node, request);
  if (request.key.find("/probes/") != request.key.npos) return;
  if (request.key.find("/weeks/") == request.key.npos) refresh();
  if (request.method == "PUT") {
    if (first_sent_.empty()) on_first_write(node);
    first_sent_.try_emplace(request.key, nodes_.now());
    return;
  }
  check_object_deletion(node, request.key);
  check_manifest_deletion(node, request.key);
}

// Checks rule B11. The sender may have no cluster ID if it lost its disk after sending the request.
void bucket_judge::check_owner(std::size_t node, const sim::s3_request& request) {
  const std::string& key = request.key;
  const std::string own = cluster_of(node);
  const bool unknown = own.empty() && key.starts_with(key_prefix);
  // Nodes that generated separate cluster IDs before they met agree on one ID, but they still
  // maintain the objects that they wrote under the other IDs.
  if (!own.empty()) ids_in_use_.insert(own);
  const auto is_its = [&key](const std::string& id) { return is_below(key, id); };
  for (const std::string& id : ids_in_use_) {
    if (request.method == "PUT" && key.ends_with("/lives/" + id)) former_ids_.insert(id);
  }
  // Adopting a cluster includes the objects that it had adopted.
  const bool is_adopted =
      is_its(adopted_) || (!adopted_.empty() && std::ranges::any_of(former_ids_, is_its));
  const bool allowed = unknown || std::ranges::any_of(ids_in_use_, is_its) || is_adopted;
  if (allowed && !key.starts_with(neighbour_prefix)) return;
  wrong_("B11: " + text_of(node) + " of cluster " + own + " sends " + request.method + " " + key);
}

bool bucket_judge::may_expire(const file_record& r) {
  return static_cast<std::int64_t>(r.id.ms()) < times_.of(r.topic).off_bucket;
}

void bucket_judge::check_object_deletion(std::size_t node, const std::string& key) {
  const auto at = objects_.find(key);
  if (at == objects_.end() || at->second.lost) return;
  const std::vector<file_record>& records = at->second.content.records;
  // After an erasure, the replacement object need not be in a manifest yet (rule E15).
  const auto erased = [this](const file_record& r) { return book_.may_be_erased(r.id); };
  const bool needs_list = at->second.listed || std::ranges::none_of(records, erased);
  for (const file_record& r : records) {
    // An object that replaced this one is accepted even if the bucket has since lost it.
    const auto replaces = [&](const object* o) {
      return o != &at->second && (o->listed || !needs_list);
    };
    if (may_expire(r) || erased(r)) continue;
    if (std::ranges::any_of(objects_with(r.id), replaces)) continue;
    wrong_("B9, B10: " + text_of(node) + " deletes " + key + ", and with it " + format(r.id) +
           " of " + r.topic + ", which is not past its time and in no other object");
    return;
  }
}

void bucket_judge::check_manifest_deletion(std::size_t node, const std::string& key) {
  const auto at = manifests_.find(key);
  if (at == manifests_.end() || days_with_loss_.contains(at->second.day)) return;
  for (const bucket::manifest_entry& e : at->second.entries) {
    const auto named = objects_.find(key_prefix + e.object.key());
    if (named == objects_.end() || e.state != bucket::object_state::live) continue;
    const auto names_it = [&](const auto& other) {
      return other.first != key && other.second.find(e.object.name) != nullptr;
    };
    const auto may_go = [&](const file_record& r) {
      return may_expire(r) || book_.may_be_erased(r.id) || has_elsewhere(r.id, &named->second);
    };
    if (std::ranges::any_of(manifests_, names_it)) continue;
    if (std::ranges::all_of(named->second.content.records, may_go)) continue;
    wrong_("B5: " + text_of(node) + " deletes " + key + ", the last list of " + named->first);
    return;
  }
}

// Losses

void bucket_judge::note_lost(const std::string& key) {
  const auto at = objects_.find(key);
  if (at == objects_.end() || at->second.lost) return;
  object& o = at->second;
  o.lost = true;
  o.was_held = nodes_.now() - o.first_sent >= plan_.settings.st.bucket.timing.hold;
  has_lost_ = true;
  ++figures_.lost;
}

std::vector<std::string> bucket_judge::keys_with(std::string_view part) const {
  std::vector<std::string> keys;
  for (const auto& [key, was] : seen_) {
    if (key.find(part) != key.npos) keys.push_back(key);
  }
  return keys;
}

void bucket_judge::lose(std::uint64_t how, std::uint64_t which) {
  refresh();
  constexpr std::string_view kinds[] = {"/hours/", "/hours/", "/hours/", "/days/", "/weeks/"};
  const std::vector<std::string> keys = keys_with(kinds[how % std::size(kinds)]);
  if (keys.empty()) return;
  const std::string& key = keys[which % keys.size()];
  const auto hour = bucket::parse_object_key(without_prefix(key));
  const auto list = bucket::parse_manifest_key(without_prefix(key));
  if (hour || list) {
    const std::uint64_t day = hour ? bucket::day_of(hour->where.window) : list->day;
    if (!days_with_loss_.insert(day).second) return;
  }
  std::string& bytes = nodes_.bucket().objects().at(key).bytes;
  const bool flips = how / std::size(kinds) % 3 == 0 && !bytes.empty();
  nodes_.bucket().host().env().log.info(flips ? "a bit flips" : "lost", {{"key", key}});
  note_lost(key);
  has_lost_ |= manifests_.erase(key) > 0;
  if (flips) {
    bytes[(which >> 16) % bytes.size()] ^= 1;
    if (hour) damaged_.insert(key);
    // Stores verify only the footer (rule B3), so they are allowed to rely on this object.
    if (const auto at = objects_.find(key); at != objects_.end()) at->second.was_held = true;
    return;
  }
  nodes_.bucket().objects().erase(key);
  seen_.erase(key);
}

void bucket_judge::lose_last_copy(const std::function<bool(const ulid&)>& on_no_disk) {
  refresh();
  const auto is_last = [&](const file_record& r) { return !may_expire(r) && on_no_disk(r.id); };
  const std::vector<std::string> keys = keys_with("/hours/");
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const auto at = objects_.find(keys[i]);
    if (at == objects_.end() || !at->second.listed || at->second.lost) continue;
    constexpr std::uint64_t whole_hour = 5;  // Makes lose() delete a whole partition object.
    if (std::ranges::any_of(at->second.content.records, is_last)) return lose(whole_hour, i);
  }
}

std::string bucket_judge::vanished_object(const std::function<bool(const ulid&)>& on_no_disk) {
  refresh();
  const auto is_missed = [&](const file_record& r) {
    return !has(r.id) && !may_expire(r) && !book_.may_be_erased(r.id) && on_no_disk(r.id);
  };
  for (const auto& [key, o] : objects_) {
    const bool vanished = o.lost && o.listed && !seen_.contains(key);
    if (vanished && std::ranges::any_of(o.content.records, is_missed)) return key;
  }
  return "";
}

bool bucket_judge::has_damage() const {
  return !damaged_.empty();
}

bool bucket_judge::is_damaged(const std::string& key) const {
  return damaged_.contains(key_prefix + key);
}

bool bucket_judge::has_damaged_copy(const ulid& record) const {
  return std::ranges::any_of(damaged_, [&](const std::string& key) {
    const auto at = objects_.find(key);
    return at != objects_.end() && std::ranges::count(objects_with(record), &at->second) > 0;
  });
}

void bucket_judge::delete_damaged(const std::string& named_in) {
  refresh();
  for (const std::string& key : keys_with("/hours/")) {
    const auto at = objects_.find(key);
    const bool sound = at != objects_.end() && !at->second.lost;
    if (sound || named_in.find(without_prefix(key)) == std::string::npos) continue;
    nodes_.bucket().objects().erase(key);
    seen_.erase(key);
    damaged_.erase(key);
  }
}

void bucket_judge::accept_losses() {
  refresh();
  for (const auto& [key, o] : objects_) {
    if (!o.lost) continue;
    for (const file_record& r : o.content.records) {
      if (!has(r.id)) book_.give_up(r.id);
    }
  }
}

bool bucket_judge::is_neighbours(const std::string& key) {
  return key.starts_with(neighbour_prefix);
}

void bucket_judge::add_neighbour() {
  if (!plan_.bucket || has_neighbour_) return;
  refresh();
  auto& all = nodes_.bucket().objects();
  has_neighbour_ = !manifests_.empty();
  if (!has_neighbour_) return;
  for (const auto& [key, was] : seen_) {
    all[neighbour_prefix + key.substr(neighbour_prefix.size())] = all.at(key);
  }
}

}  // namespace oklog::history
