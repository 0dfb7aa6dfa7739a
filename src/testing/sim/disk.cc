#include "testing/sim/disk.h"

#include <algorithm>

#include "oklog/base/assert.h"
#include "testing/sim/disk_state.h"

namespace oklog::sim {

using op_type = unsynced_op::type;

disk::disk() : state_(std::make_shared<disk_state>()) {}
disk::disk(std::shared_ptr<disk_state> state) : state_(std::move(state)) {}
disk::~disk() = default;

result<std::unique_ptr<env::file>> disk::open_read(const std::string& path) {
  // What the kernel says of the machine lies on no disk that could fail.
  if (!path.starts_with("/proc/") && !path.starts_with("/sys/")) {
    TRY(state_->begin_read("open " + path));
  }
  TRY_LET(node_ptr f, state_->find_file(path));
  return make_file(state_, std::move(f), false, path);
}

result<env::file_facts> disk::facts_of(const std::string& path) {
  TRY(state_->begin_read("stat " + path));
  TRY_LET(const auto found, state_->find(path));
  return state_->facts(found);
}

result<std::unique_ptr<env::file>> disk::create(const std::string& path) {
  TRY(state_->begin_change("create " + path));
  TRY_LET(auto at, state_->find_parent(path));
  if (at.dir->entries.contains(at.name)) return fail(errc::conflict, path + ": exists");
  if (state_->out_of_files) return fail(errc::no_space, "create " + path + ": no inode is left");
  if (auto room = state_->reserve(1); !room) {
    return with_context("create " + path, std::move(room).error());
  }
  auto f = state_->make_node(env::file_kind::regular);
  at.dir->entries[at.name] = f;
  unsynced_op op{.what = op_type::link, .target = f};
  op.dir = at.dir;
  op.name = at.name;
  state_->journal.push_back(std::move(op));
  return make_file(state_, std::move(f), true, path);
}

result<std::unique_ptr<env::file>> disk::open_append(const std::string& path) {
  TRY(state_->begin_read("open " + path));
  TRY_LET(node_ptr f, state_->find_file(path));
  if (state_->read_only) return fail(errc::io, "open " + path + ": read-only file system");
  return make_file(state_, std::move(f), true, path);
}

result<> disk::rename(const std::string& from, const std::string& to) {
  TRY(state_->begin_change("rename " + from));
  TRY_LET(auto a, state_->find_parent(from));
  TRY_LET(auto b, state_->find_parent(to));
  const auto it = a.dir->entries.find(a.name);
  if (it == a.dir->entries.end()) return fail(errc::not_found, from + ": not found");
  const node_ptr moved = it->second;
  const auto old = b.dir->entries.find(b.name);
  if (old != b.dir->entries.end()) {
    if (old->second == moved) return {};
    const bool dir = moved->kind == env::file_kind::directory;
    const bool old_dir = old->second->kind == env::file_kind::directory;
    if (dir != old_dir || (old_dir && !old->second->entries.empty())) {
      return fail(errc::invalid, "rename " + from + " to " + to + ": the new name is in use");
    }
  }
  if (state_->name_watcher) state_->name_watcher(from, to);
  a.dir->entries.erase(it);
  b.dir->entries[b.name] = moved;
  unsynced_op op{.what = op_type::move, .target = moved};
  op.dir = a.dir;
  op.name = a.name;
  op.to_dir = b.dir;
  op.to_name = b.name;
  state_->journal.push_back(std::move(op));
  return {};
}

result<> disk::remove(const std::string& path) {
  TRY(state_->begin_change("remove " + path));
  TRY_LET(auto at, state_->find_parent(path));
  const auto it = at.dir->entries.find(at.name);
  if (it == at.dir->entries.end()) return fail(errc::not_found, path + ": not found");
  if (it->second->kind == env::file_kind::directory) {
    return fail(errc::invalid, "remove " + path + ": is a directory");
  }
  if (state_->name_watcher) state_->name_watcher(path, "");
  unsynced_op op{.what = op_type::unlink, .target = it->second};
  op.dir = at.dir;
  op.name = at.name;
  at.dir->entries.erase(it);
  state_->journal.push_back(std::move(op));
  return {};
}

result<> disk::sync_dir(const std::string& path) {
  auto begun = state_->begin_change("sync_dir " + path);
  TRY_LET(const node_ptr dir, state_->find(path));
  if (dir->kind != env::file_kind::directory) {
    return fail(errc::invalid, path + ": not a directory");
  }
  if (!begun) {
    for (auto& op : state_->journal) {
      if (op.dir == dir || op.to_dir == dir) op.never_syncs = true;
    }
    return begun;
  }
  state_->sync_entries(dir);
  return {};
}

result<> disk::make_dirs(const std::string& path) {
  node_ptr at = state_->root;
  for (const auto& part : split_path(path)) {
    if (at->kind != env::file_kind::directory) return fail(errc::invalid, path + ": in use");
    if (const auto it = at->entries.find(part); it != at->entries.end()) {
      at = it->second;
      continue;
    }
    TRY(state_->begin_change("mkdir " + path));
    TRY(state_->reserve(1));
    auto child = state_->make_node(env::file_kind::directory);
    at->entries[part] = child;
    unsynced_op op{.what = op_type::link, .target = child};
    op.dir = at;
    op.name = part;
    state_->journal.push_back(std::move(op));
    TRY(state_->begin_change("sync_dir " + path));
    state_->sync_entries(at);
    at = std::move(child);
  }
  if (at->kind != env::file_kind::directory) return fail(errc::invalid, path + ": in use");
  if (state_->gone) return fail(errc::io, path + ": the machine is gone");
  return {};
}

result<std::vector<env::dir_entry>> disk::list(const std::string& path) {
  TRY(state_->begin_read("list " + path));
  TRY_LET(const node_ptr dir, state_->find(path));
  if (dir->kind != env::file_kind::directory) {
    return fail(errc::invalid, path + ": not a directory");
  }
  if (dir->unreadable) return fail(errc::io, path + ": permission denied");
  std::vector<env::dir_entry> out;
  for (const auto& [name, child] : dir->entries) {
    env::dir_entry entry{name, child->kind, child->live.size()};
    out.push_back(std::move(entry));
  }
  return out;
}

result<bool> disk::readable_by_others(const std::string& path) {
  TRY(state_->begin_read("stat " + path));
  TRY_LET(const auto found, state_->find(path));
  return found->open_to_others;
}

result<env::disk_space> disk::space(const std::string& path) {
  TRY(state_->begin_read("space " + path));
  TRY(state_->find(path));
  const std::uint64_t used = state_->used();
  const std::uint64_t free = state_->capacity > used ? state_->capacity - used : 0;
  env::disk_space s{free, state_->capacity};
  s.used_bytes = used;
  s.free_files = state_->out_of_files ? 0 : 1'000'000;
  s.read_only = state_->read_only;
  return s;
}

namespace {

class sim_lock final : public env::file_lock {
 public:
  explicit sim_lock(node_ptr held) : held_(std::move(held)) {}
  ~sim_lock() override { held_->locked = false; }

 private:
  node_ptr held_;
};

}  // namespace

result<std::unique_ptr<env::file_lock>> disk::lock(const std::string& path) {
  if (auto found = state_->find(path); !found) {
    if (found.error().code != errc::not_found) return std::move(found).error();
    TRY(create(path));
  } else {
    TRY(state_->begin_read("lock " + path));
  }
  TRY_LET(node_ptr f, state_->find(path));
  if (f->kind != env::file_kind::directory) {
    TRY_LET(f, state_->find_file(path));
  }
  if (f->locked) return fail(errc::busy, path + ": locked by somebody else");
  f->locked = true;
  std::unique_ptr<env::file_lock> out = std::make_unique<sim_lock>(std::move(f));
  return out;
}

// The side of the disk that tests see: faults and things planted on it.

void disk::on_operation(std::function<void()> hook) {
  state_->hook = std::move(hook);
}
void disk::watch_names(name_watcher watcher) {
  state_->name_watcher = std::move(watcher);
}
void disk::watch_failures(failure_watcher watcher) {
  state_->failure_watcher = std::move(watcher);
}
std::uint64_t disk::operations() const {
  return state_->operations;
}
std::size_t disk::unsynced() const {
  return state_->journal.size();
}
void disk::fail_operation(std::uint64_t n, errc code) {
  state_->failing[n] = code;
}
void disk::spoil_operation(std::uint64_t n, spoiled_read how) {
  state_->spoiled[n] = how;
}
std::uint64_t disk::last_spoiled() const {
  return state_->spoiled.empty() ? 0 : state_->spoiled.rbegin()->first;
}
void disk::fail_syncs(bool on) {
  state_->syncs_fail = on;
}
std::uint64_t disk::syncs_after_failure() const {
  return state_->syncs_after_failure;
}
void disk::set_read_only(bool on) {
  state_->read_only = on;
}
void disk::set_out_of_files(bool on) {
  state_->out_of_files = on;
}
void disk::cut_off() {
  state_->gone = true;
}

void disk::set_clock(std::function<wall_time()> clock) {
  state_->clock = std::move(clock);
}

void disk::set_capacity(std::uint64_t bytes) {
  state_->capacity = bytes;
  state_->limited = true;
}

void disk::plant_file(const std::string& path, std::string bytes) {
  const node_ptr f = state_->plant(path, env::file_kind::regular);
  f->live = content(std::move(bytes));
  f->synced = f->live;
  f->modified = state_->now();
}

void disk::plant_directory(const std::string& path) {
  state_->plant(path, env::file_kind::directory);
}

void disk::plant_other(const std::string& path) {
  state_->plant(path, env::file_kind::other);
}

void disk::set_open(const std::string& path, bool on) {
  const auto found = state_->find(path);
  ASSERT(found.has_value(), "nothing to open to others");
  (*found)->open_to_others = on;
}

void disk::set_unreadable(const std::string& path, bool on) {
  const auto found = state_->find(path);
  ASSERT(found.has_value(), "nothing to make unreadable");
  (*found)->unreadable = on;
}

void disk::bit_flip(const std::string& path, std::uint64_t offset, unsigned bit) {
  const auto found = state_->find(path);
  ASSERT(found.has_value() && offset < (*found)->live.size(), "no such byte");
  node& f = **found;
  const auto at = static_cast<std::size_t>(offset);
  f.live.flip(at, bit);
  if (at < f.synced.size()) f.synced.flip(at, bit);
  for (auto& op : state_->journal) {
    const bool holds = op.what == unsynced_op::type::append && op.target.get() == &f;
    if (holds && at < op.data.size()) op.data.flip(at, bit);
  }
}

std::optional<std::string> disk::synced_contents(const std::string& path) const {
  const node_ptr found = state_->find_synced(path);
  if (!found || found->kind != env::file_kind::regular) return std::nullopt;
  return std::string(found->synced.view());
}

std::optional<std::string> disk::synced_bytes(const std::string& path) const {
  const auto found = state_->find(path);
  if (!found || (*found)->kind != env::file_kind::regular) return std::nullopt;
  return std::string((*found)->synced.view());
}

std::vector<std::string> disk::synced_names(const std::string& directory) const {
  std::vector<std::string> names;
  const node_ptr found = state_->find_synced(directory);
  if (!found) return names;
  for (const auto& [name, child] : found->synced_entries) {
    const auto now = found->entries.find(name);
    const bool stays = now != found->entries.end() && now->second == child;
    if (stays && child->kind == env::file_kind::regular) names.push_back(name);
  }
  return names;
}

std::uint64_t disk::used() const {
  return state_->used();
}

std::optional<std::string> disk::contents(const std::string& path) const {
  const auto found = state_->find(path);
  if (!found || (*found)->kind != env::file_kind::regular) return std::nullopt;
  return std::string((*found)->live.view());
}

static void add_files(const node& dir, const std::string& prefix, std::vector<std::string>& out) {
  for (const auto& [name, child] : dir.entries) {
    if (child->kind == env::file_kind::regular) out.push_back(prefix + name);
    add_files(*child, prefix + name + "/", out);
  }
}

std::vector<std::string> disk::files() const {
  std::vector<std::string> out;
  add_files(*state_->root, "/", out);
  return out;
}

}  // namespace oklog::sim
