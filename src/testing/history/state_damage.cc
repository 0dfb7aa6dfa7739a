#include "testing/history/state_damage.h"

#include <algorithm>

#include "oklog/env/state_file.h"
#include "testing/history/disk_judge.h"
#include "testing/history/trouble.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration damage_check_interval = 1s;
constexpr duration new_id_patience = 20s;
constexpr duration replacement_patience = 1min;

// Half of the events choose one of these files, which have checksums.
const std::vector<std::string> vital_state_files{"documents.json", "roster.json", "keep.json",
                                                 "cluster.json"};
const std::vector<std::string> other_state_files{
    "oklog.json",     "starts",        "segments",       "losses.json",
    "columns.json",   "compared.json", "releasing.json", "size-trash",
    "erasure-checks", "clock-jumped",  "met-stores",     "dropped.json",
    "senders.json",   "arrivals",      "origins-since",  "agents.txt"};

// Flips a bit, shortens the contents or removes them. Returns nullopt to delete the file.
std::optional<std::string> damaged_contents(std::string bytes, std::uint64_t choice,
                                            bool may_flip) {
  const std::uint64_t position = choice >> 8;
  if (bytes.size() < 2 || choice % 5 == 0) return std::nullopt;
  if (choice % 5 == 1) return "";
  if (choice % 5 == 2 || !may_flip) return bytes.substr(0, position % (bytes.size() - 1));
  char& byte = bytes[position % bytes.size()];
  byte = static_cast<char>(byte ^ (1 << (choice >> 4) % 8));
  return bytes;
}

void delete_durably(sim::disk& disk, const std::string& path) {
  (void)disk.remove(path);
  (void)disk.sync_dir(path.substr(0, path.rfind('/')));
}

bool has_status_code(const json& status, const char* list, std::string_view code) {
  const auto matches = [code](const json& entry) { return text_in(entry, "code") == code; };
  return std::ranges::any_of(list_in(status, list), matches);
}

}  // namespace

// As with lines, the simulation never destroys the last replica of a rule or of the roster.
bool state_damage::has_another_replica(std::size_t node, const std::string& name) {
  if (name == "documents.json" || name == "oklog.json") {
    if (replicas_.durable_elsewhere(node).merge(replicas_.durable(node))) return false;
  }
  if (name == "oklog.json") {
    // The node gets a new ID, which the other checks treat like the loss of its disk.
    return parts_.disks.may_lose(node) && !(node == 0 && parts_.settings.factors_differ);
  }
  if (name != "roster.json") return true;
  for (std::size_t i = 0; i < parts_.nodes.size(); ++i) {
    if (i == node || busy_nodes_.contains(i)) continue;
    const cluster::roster* const known = parts_.disks.roster_of(i);
    if (known != nullptr && known->counted().size() > 1) return true;
  }
  return false;
}

std::string state_damage::choose_file(std::size_t node, std::uint64_t choice) {
  const std::vector<std::string>& names = choice % 2 == 0 ? vital_state_files : other_state_files;
  std::vector<std::string> paths;
  for (std::string& path : parts_.nodes.host(node).stored().files()) {
    const std::string name = base_name(path);
    const bool is_listed =
        (is_in(path, store_dir) || is_in(path, ingest_dir)) && std::ranges::count(names, name) > 0;
    if (is_listed && has_another_replica(node, name)) paths.push_back(std::move(path));
  }
  return paths.empty() ? "" : paths[choice / 2 % paths.size()];
}

env::awaitable<void> state_damage::inflict(fault_event event) {
  co_await parts_.world.loop().sleep(event.at);
  const bool cancelled = co_await env::is_cancelled();
  fleet& nodes = parts_.nodes;
  const std::size_t node = event.where % nodes.size();
  if (cancelled || healed_at_ || !nodes.serves(node) || busy_nodes_.contains(node)) co_return;
  nodes.crash(node);
  parts_.disks.check_after_death(node, true);
  damaged_file file;
  file.node = node;
  file.path = choose_file(node, event.other);
  const std::string name = base_name(file.path);
  if (!file.path.empty()) {
    sim::disk& disk = nodes.host(node).stored();
    file.earlier_documents = replicas_.durable(node);
    file.earlier_ids = parts_.disks.member_ids(node);
    if (name == "oklog.json") parts_.faults.note_loss(node);
    if (name == "documents.json") replicas_.note_damage(node);
    file.generation = replicas_.generation(node);
    // A flip in oklog.json may look like a deliberate edit, because that file has no checksum.
    file.bytes = damaged_contents(*disk.contents(file.path), event.amount, name != "oklog.json");
    file.bytes ? disk.plant_file(file.path, *file.bytes) : delete_durably(disk, file.path);
    ++parts_.tallies["damaged state files"];
    machine_.log().info("damaged a state file",
                        {{"node", text_of(node)},
                         {"path", file.path},
                         {"contents", file.bytes.value_or("(deleted)").substr(0, 200)}});
  }
  busy_nodes_.insert(node);
  co_await parts_.world.loop().sleep(event.lasts);
  const bool has_ended = co_await env::is_cancelled();
  if (has_ended) co_return;
  nodes.start(node);
  if (name == "documents.json") co_await watch_documents(file);
  if (name == "roster.json") co_await watch_roster(file);
  if (name == "losses.json") co_await watch_loss_log(file);
  if (name == "oklog.json") {
    co_await replace_directories(file);
    parts_.disks.note_copied_back(node);
  }
  busy_nodes_.erase(node);
  if (name == "starts") co_await forget_earlier_ids(file);
}

bool state_damage::is_superseded(const damaged_file& file) {
  return replicas_.generation(file.node) != file.generation;
}

env::awaitable<std::optional<json>> state_damage::next_status(const damaged_file& file) {
  while (true) {
    co_await parts_.world.loop().sleep(damage_check_interval);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled || is_superseded(file)) co_return std::nullopt;
    if (!parts_.nodes.serves(file.node)) continue;
    const reply response = co_await machine_.get(parts_.nodes.url(file.node, "/-/status"));
    if (response.status == 200 && !is_superseded(file)) co_return parse_json(response.body);
  }
}

bool state_damage::is_overdue() const {
  return healed_at_ && parts_.world.elapsed() > *healed_at_ + replacement_patience;
}

void state_damage::check_set_aside(const damaged_file& file) {
  const sim::disk& disk = parts_.nodes.host(file.node).stored();
  if (!file.bytes || disk.contents(file.path + env::damaged_state_suffix) == file.bytes) return;
  parts_.fail("K81: " + text_of(file.node) + " runs, but has not set aside the damaged " +
              file.path);
}

void state_damage::accept_loss(const damaged_file& file) {
  machine_.log().info("deleted a damaged file",
                      {{"node", text_of(file.node)}, {"path", file.path}});
  delete_durably(parts_.nodes.host(file.node).stored(), file.path + env::damaged_state_suffix);
}

env::awaitable<void> state_damage::watch_documents(damaged_file file) {
  while (true) {
    const std::optional<json> status = co_await next_status(file);
    if (!status) co_return;
    check_set_aside(file);
    if (!has_status_code(*status, "attention_codes", "documents_damaged")) {
      // The manual does not promise that a node notices every missing file.
      const sim::disk& disk = parts_.nodes.host(file.node).stored();
      if (!file.bytes || !replicas_.durable(file.node).empty()) co_return;
      if (disk.contents(file.path) != disk.synced_contents(file.path)) continue;
      parts_.fail("K81: " + text_of(file.node) + " has lost its rules, and its status hides that");
      co_return;
    }
    ++parts_.tallies["statuses that reported a damaged state file"];
    if (!is_overdue()) continue;
    if (file.earlier_documents.empty() ||
        replicas_.durable_elsewhere(file.node).merge(file.earlier_documents)) {
      co_return accept_loss(file);  // Later faults have destroyed the other replicas.
    }
    parts_.fail("K81: " + text_of(file.node) + " still reports damaged documents, although " +
                "the other nodes have all of them");
    co_return;
  }
}

env::awaitable<void> state_damage::watch_roster(damaged_file file) {
  const std::string marker = file.path + env::damaged_state_suffix;
  while (true) {
    const std::optional<json> status = co_await next_status(file);
    if (!status) co_return;
    const sim::disk& disk = parts_.nodes.host(file.node).stored();
    if (file.bytes && disk.contents(file.path) == file.bytes) check_set_aside(file);
    if (!disk.contents(marker)) co_return;
    if (!has_status_code(*status, "attention_codes", "roster_damaged")) {
      // The node may be about to delete the marker.
      const cluster::roster* const known = parts_.disks.roster_of(file.node);
      if (known != nullptr && known->counted().size() > 1) co_return;
      parts_.fail("K81: " + text_of(file.node) + " has lost its roster, and its status hides that");
      co_return;
    }
    ++parts_.tallies["statuses that reported a damaged state file"];
    if (!healed_at_) continue;
    bool has_other_store = false;
    for (std::size_t i = 0; i < parts_.nodes.size(); ++i) {
      has_other_store |= i != file.node && parts_.disks.roster_of(i) != nullptr;
    }
    if (!has_other_store) co_return accept_loss(file);
    if (!is_overdue()) continue;
    parts_.fail("K81: no store has replaced the damaged roster of " + text_of(file.node));
    co_return;
  }
}

env::awaitable<void> state_damage::watch_loss_log(damaged_file file) {
  const bool is_detectable = file.bytes && parse_json(*file.bytes).is_discarded();
  bool was_reported = false;
  while (true) {
    const std::optional<json> status = co_await next_status(file);
    if (!status) co_return;
    if (!has_status_code(*status, "losses", "loss_log_damaged")) {
      if (was_reported || !is_detectable) co_return;
      check_set_aside(file);
      co_return;
    }
    was_reported = true;
    ++parts_.tallies["statuses that reported a damaged state file"];
    const std::string target = "/-/losses/dismiss?kind=loss_log_damaged";
    (void)co_await machine_.post(parts_.nodes.url(file.node, target));
    if (!is_overdue()) continue;
    parts_.fail("K81: the damaged loss log of " + text_of(file.node) + " cannot be dismissed");
    co_return;
  }
}

// A directory whose count of starts is too low looks like an old copy, so it gets a new ID.
env::awaitable<void> state_damage::forget_earlier_ids(damaged_file file) {
  prng random(parts_.settings.seed ^ file.node);
  while (!file.earlier_ids.empty()) {
    co_await parts_.world.loop().sleep(damage_check_interval);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
    if (!healed_at_ || parts_.world.elapsed() < *healed_at_ + new_id_patience) continue;
    const std::string id = file.earlier_ids.back();
    // If the disk has been lost since, the history removes its IDs at a later point.
    bool is_done = std::ranges::count(parts_.disks.member_ids(file.node), id) > 0 ||
                   std::ranges::count(parts_.faults.lost_members(), id) > 0;
    const std::optional<std::size_t> store = parts_.nodes.some_store(random);
    if (!is_done && store) {
      const reply response =
          co_await machine_.post(parts_.nodes.url(*store, "/-/forget?accept-loss&name=" + id));
      is_done = response.status == 200 || response.status == 404;
    }
    if (is_done) file.earlier_ids.pop_back();
  }
}

env::awaitable<bool> state_damage::stop_node(std::size_t node) {
  while (true) {
    parts_.nodes.stop(node);
    if (!parts_.nodes.stopping(node)) co_return true;
    co_await parts_.world.loop().sleep(damage_check_interval);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return false;
  }
}

// Follows the manual's steps for a damaged oklog.json. The history removes the old IDs later.
env::awaitable<void> state_damage::replace_directories(damaged_file file) {
  fleet& nodes = parts_.nodes;
  const std::size_t node = file.node;
  co_await parts_.world.loop().sleep(3s);
  if (is_superseded(file)) co_return;
  if (nodes.serves(node)) {
    co_return parts_.fail("K81: " + text_of(node) + " runs despite its damaged " + file.path);
  }
  nodes.kill(node);
  std::map<std::string, std::string> old_files;
  for (const std::string& path : nodes.host(node).stored().files()) {
    const std::string name = base_name(path);
    const bool is_excluded = name == "oklog.json" || name == "roster.json" || name == "starts" ||
                             name == "segments" || path.find("/segments/") != std::string::npos;
    if (is_excluded || !path.starts_with("/data/")) continue;
    old_files[path] = *nodes.host(node).stored().contents(path);
  }
  parts_.disks.note_moved_aside(node);
  nodes.host(node).lose_disk();
  file.generation = replicas_.generation(node);
  nodes.start(node);
  const std::optional<json> status = co_await next_status(file);
  if (!status) co_return;
  const bool has_stopped = co_await stop_node(node);
  if (!has_stopped) co_return;
  if (!is_superseded(file)) {
    sim::disk& disk = nodes.host(node).stored();
    delete_durably(disk, store_dir + "/roster.json");
    for (auto& [path, bytes] : old_files) {
      parts_.disks.note_copied_file(node, base_name(path));
      disk.plant_file(path, std::move(bytes));
    }
    replicas_.note_damage(node);  // The old file has overwritten any newer documents.
    ++parts_.tallies["nodes that were moved to new directories"];
  }
  nodes.start(node);
}

env::awaitable<std::string> state_damage::find_remains(std::size_t node) {
  for (const std::string& name : vital_state_files) {
    const std::string path = replicas_.home(node) + "/" + name;
    const auto bytes = parts_.nodes.host(node).stored().contents(path);
    if (bytes && !verify_checksum(*bytes)) co_return text_of(node) + " has not repaired " + path;
  }
  const reply response = co_await machine_.get(parts_.nodes.url(node, "/-/status"));
  if (response.status != 200) co_return text_of(node) + " does not return its status";
  const json status = parse_json(response.body);
  for (const char* code : {"documents_damaged", "roster_damaged"}) {
    if (has_status_code(status, "attention_codes", code))
      co_return text_of(node) + " reports " + code;
  }
  co_return "";
}

}  // namespace oklog::history
