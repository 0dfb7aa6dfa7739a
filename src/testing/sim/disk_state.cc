#include "testing/sim/disk_state.h"

#include <algorithm>
#include <set>
#include <unordered_map>

#include "oklog/base/assert.h"

namespace oklog::sim {

std::vector<std::string> split_path(std::string_view path) {
  std::vector<std::string> parts;
  while (!path.empty()) {
    const std::size_t end = std::min(path.find('/'), path.size());
    const std::string_view part = path.substr(0, end);
    if (!part.empty() && part != ".") parts.emplace_back(part);
    path.remove_prefix(std::min(end + 1, path.size()));
  }
  return parts;
}

std::shared_ptr<const std::uint64_t> inode_numbers::take() {
  std::uint64_t number = next_;
  if (free_.empty()) {
    ++next_;
  } else {
    number = free_.extract(free_.begin()).value();
  }
  return {new std::uint64_t(number), [all = shared_from_this()](const std::uint64_t* n) {
            all->free_.insert(*n);
            delete n;
          }};
}

disk_state::disk_state() : inodes(std::make_shared<inode_numbers>()) {
  root = make_node(env::file_kind::directory);
}

node_ptr disk_state::make_node(env::file_kind kind) const {
  auto n = std::make_shared<node>();
  n->kind = kind;
  n->inode = inodes->take();
  n->modified = now();
  return n;
}

static bool has_name(const node& dir, const node_ptr& n) {
  return std::any_of(dir.entries.begin(), dir.entries.end(), [&](const auto& entry) {
    return entry.second == n || has_name(*entry.second, n);
  });
}

env::file_facts disk_state::facts(const node_ptr& n) const {
  env::file_facts f;
  f.device = 1;
  f.inode = *n->inode;
  f.bytes = n->live.size();
  f.modified = n->modified;
  f.kind = n->kind;
  f.linked = n == root || has_name(*root, n);
  return f;
}

result<> disk_state::begin_read(std::string_view what) {
  ++operations;
  if (gone) return fail(errc::io, std::string(what) + ": the machine is gone");
  const auto it = failing.find(operations);
  if (it == failing.end()) return {};
  return injected(it->second, what);
}

error disk_state::injected(errc code, std::string_view what) {
  const std::string says = "injected failure " + std::to_string(operations);
  if (failure_watcher) failure_watcher(std::string(what), says);
  return fail(code, std::string(what) + ": " + says);
}

void disk_state::call_hook() {
  if (!hook || in_hook || gone) return;
  in_hook = true;
  hook();
  in_hook = false;
}

result<> disk_state::begin_change(std::string_view what) {
  call_hook();
  TRY(begin_read(what));
  if (read_only) return fail(errc::io, std::string(what) + ": read-only file system");
  return {};
}

result<disk_state::place> disk_state::find_parent(std::string_view path) const {
  const auto parts = split_path(path);
  if (parts.empty()) return fail(errc::invalid, std::string(path) + ": has no name");
  node_ptr at = root;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (parts[i] == "..") return fail(errc::invalid, std::string(path) + ": has a ..");
    if (at->kind != env::file_kind::directory) {
      return fail(errc::invalid, std::string(path) + ": not a directory on the way");
    }
    if (i + 1 == parts.size()) break;
    const auto it = at->entries.find(parts[i]);
    if (it == at->entries.end()) return fail(errc::not_found, std::string(path) + ": not found");
    at = it->second;
  }
  return place{at, parts.back()};
}

result<node_ptr> disk_state::find(std::string_view path) const {
  if (split_path(path).empty()) return root;
  TRY_LET(const place p, find_parent(path));
  const auto it = p.dir->entries.find(p.name);
  if (it == p.dir->entries.end()) {
    return fail(errc::not_found, std::string(path) + ": not found");
  }
  return it->second;
}

node_ptr disk_state::find_synced(std::string_view path) const {
  node_ptr at = root;
  for (const std::string& part : split_path(path)) {
    const auto it = at->synced_entries.find(part);
    if (it == at->synced_entries.end()) return nullptr;
    at = it->second;
  }
  return at;
}

result<node_ptr> disk_state::find_file(std::string_view path) const {
  TRY_LET(node_ptr f, find(path));
  if (f->kind != env::file_kind::regular) {
    return fail(errc::invalid, std::string(path) + ": not a plain file");
  }
  if (f->unreadable) return fail(errc::io, std::string(path) + ": permission denied");
  return f;
}

node_ptr disk_state::plant(std::string_view path, env::file_kind kind) {
  node_ptr at = root;
  const auto parts = split_path(path);
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const bool last = i + 1 == parts.size();
    node_ptr& child = at->entries[parts[i]];
    const bool keep = child && child->kind == env::file_kind::directory &&
                      (!last || kind == env::file_kind::directory);
    if (!keep) {
      child = make_node(last ? kind : env::file_kind::directory);
    }
    at->synced_entries[parts[i]] = child;
    at = child;
  }
  return at;
}

static std::uint64_t bytes_under(const node& n) {
  std::uint64_t sum = n.bytes();
  for (const auto& [name, child] : n.entries) sum += bytes_under(*child);
  return sum;
}

std::uint64_t disk_state::used() const {
  return bytes_under(*root);
}

result<> disk_state::reserve(std::uint64_t more) const {
  if (!limited || more == 0 || used() + more <= capacity) return {};
  return fail(errc::no_space, "no space left on device");
}

void disk_state::sync_file(node& f) {
  prng unused(0);
  fate kept;
  kept.what = fate::type::kept;
  if (f.lost_writes) {
    for (const auto& op : journal) {
      if (op.is_data() && op.target.get() == &f) replay_data(op, kept, f.synced, unused);
    }
  } else {
    f.synced = f.live;
  }
  std::erase_if(journal, [&](const auto& op) { return op.is_data() && op.target.get() == &f; });
}

void disk_state::drop_dirty(node& f) {
  f.lost_writes = true;
  std::erase_if(journal, [&](const auto& op) { return op.is_data() && op.target.get() == &f; });
}

namespace {

// A later change of the same name is on disk: of what was before and never will be nothing comes
// back.
void supersede(std::vector<unsynced_op>& before, const node_ptr& dir, const std::string& name) {
  for (auto& op : before) {
    if (!op.never_syncs || op.to_dir != dir || op.to_name != name) continue;
    op.what = unsynced_op::type::unlink;  // of the name that it had
    op.to_dir = nullptr;
  }
  std::erase_if(before, [&](const auto& op) {
    const bool moves_on = op.what == unsynced_op::type::move;
    return op.never_syncs && !moves_on && op.dir == dir && op.name == name;
  });
}

}  // namespace

void disk_state::sync_entries(const node_ptr& dir) {
  std::vector<unsynced_op> rest;
  for (auto& op : journal) {
    const bool from_here = op.dir == dir;
    const bool to_here = op.to_dir == dir;
    if (op.never_syncs || (!from_here && !to_here)) {
      rest.push_back(std::move(op));
      continue;
    }
    // In this order: a name that was left and is taken again stays.
    if (from_here) supersede(rest, dir, op.name);
    if (to_here) supersede(rest, dir, op.to_name);
    if (op.what == unsynced_op::type::move) op.to_dir->synced_entries[op.to_name] = op.target;
    if (op.what == unsynced_op::type::link) dir->synced_entries[op.name] = op.target;
    if (op.what == unsynced_op::type::link) continue;
    if (from_here) {
      const auto old = dir->synced_entries.find(op.name);
      if (old != dir->synced_entries.end() && old->second == op.target) {
        dir->synced_entries.erase(old);
      }
      continue;
    }
    // The new name is safe; the old one, in another directory, may still come back.
    op.what = unsynced_op::type::unlink;
    op.to_dir = nullptr;
    rest.push_back(std::move(op));
  }
  journal = std::move(rest);
}

std::unique_ptr<disk> disk_state::as_disk(std::shared_ptr<disk_state> state) const {
  return std::unique_ptr<disk>(new disk(std::move(state)));
}

content::content(std::string bytes)
    : bytes_(std::make_shared<std::string>(std::move(bytes))), size_(bytes_->size()) {}

std::string& content::own() {
  if (bytes_.use_count() > 1) {
    bytes_ = std::make_shared<std::string>(view());
  } else {
    bytes_->resize(size_);
  }
  return *bytes_;
}

void content::append(std::string_view bytes) {
  if (bytes.empty()) return;
  std::string& buffer = size_ == bytes_->size() ? *bytes_ : own();
  buffer.append(bytes);
  size_ = buffer.size();
}

void content::write_at(std::size_t offset, std::string_view bytes) {
  if (offset == size_) return append(bytes);
  std::string& buffer = own();
  buffer.resize(std::max(size_, offset + bytes.size()), '\0');
  bytes.copy(buffer.data() + offset, bytes.size());
  size_ = buffer.size();
}

void content::take_from(const content& from, std::size_t offset, std::size_t size) {
  if (bytes_ == from.bytes_ && size_ == offset) {
    size_ += size;
  } else {
    write_at(offset, from.view().substr(offset, size));
  }
}

void content::resize(std::size_t size) {
  if (size > size_) append(std::string(size - size_, '\0'));
  size_ = size;
}

void content::flip(std::size_t offset, unsigned bit) {
  std::string& buffer = own();
  buffer[offset] = static_cast<char>(buffer[offset] ^ (1u << (bit % 8)));
}

// The images that a crash may leave.

using op_type = unsynced_op::type;
using fates = std::vector<fate>;

void replay_data(const unsynced_op& op, const fate& how, content& on, prng& random) {
  if (how.what == fate::type::lost) return;
  if (op.what == op_type::truncate) return on.resize(static_cast<std::size_t>(op.size));
  const auto offset = static_cast<std::size_t>(op.offset);
  auto size = static_cast<std::size_t>(op.size);
  if (how.what == fate::type::torn) {
    size = std::min(size, static_cast<std::size_t>(how.keep));
  }
  if (how.what == fate::type::zeroed) return on.write_at(offset, std::string(size, '\0'));
  if (how.what != fate::type::garbage) return on.take_from(op.data, offset, size);
  std::string noise(size, '\0');
  for (char& c : noise) c = static_cast<char>(random.below(256));
  on.write_at(offset, noise);
}

namespace {

// Copies of nodes in their synced state, made when first asked for.
class copier {
 public:
  node_ptr copy(const node_ptr& n) {
    if (const auto it = made_.find(n.get()); it != made_.end()) return it->second;
    auto out = std::make_shared<node>();
    made_[n.get()] = out;
    out->kind = n->kind;
    out->inode = n->inode;
    out->modified = n->modified;
    out->unreadable = n->unreadable;
    out->live = n->synced;
    for (const auto& [name, child] : n->synced_entries) out->entries[name] = copy(child);
    return out;
  }

 private:
  std::unordered_map<const node*, node_ptr> made_;
};

void replay_entry(const unsynced_op& op, const fate& how, copier& images) {
  if (how.what == fate::type::lost) return;
  const node_ptr target = images.copy(op.target);
  const node_ptr dir = images.copy(op.dir);
  if (op.what == op_type::link) dir->entries[op.name] = target;
  if (op.what == op_type::move) images.copy(op.to_dir)->entries[op.to_name] = target;
  if (op.what == op_type::link || how.what == fate::type::both_names) return;
  const auto old = dir->entries.find(op.name);
  if (old != dir->entries.end() && old->second == target) dir->entries.erase(old);
}

void settle(node& n, std::set<const node*>& seen) {
  if (!seen.insert(&n).second) return;
  n.synced = n.live;
  n.synced_entries = n.entries;
  for (auto& [name, child] : n.entries) settle(*child, seen);
}

}  // namespace

std::shared_ptr<disk_state> disk_state::image(const fates& how, prng& random) const {
  copier images;
  auto out = std::make_shared<disk_state>();
  out->capacity = capacity;
  out->limited = limited;
  out->inodes = inodes;
  out->clock = clock;
  out->root = images.copy(root);
  for (std::size_t i = 0; i < journal.size(); ++i) {
    const auto& op = journal[i];
    if (op.is_data()) {
      replay_data(op, how[i], images.copy(op.target)->live, random);
    } else {
      replay_entry(op, how[i], images);
    }
  }
  std::set<const node*> seen;
  settle(*out->root, seen);
  return out;
}

namespace {

constexpr std::size_t long_journal = 48;  // from here on prefixes and omissions are sampled
constexpr std::size_t subsets_up_to = 6;

// Shows each distinct combination of fates once.
class enumeration {
 public:
  enumeration(const disk_state& disk, const disk::crash_visitor& see)
      : disk_(disk), see_(see), random_(disk.operations), size_(disk.journal.size()) {}

  void run() {
    show("nothing unsynced was kept", all(fate::type::lost));
    show("everything was kept", all(fate::type::kept));
    prefixes_and_omissions();
    kinds_apart();
    single_writes();
    torn_writes();
    subsets();
  }

 private:
  fates all(fate::type what) const {
    fate each;
    each.what = what;
    return fates(size_, each);
  }

  void show(const std::string& what, const fates& how) {
    if (!seen_.insert(how).second) return;
    const auto image = disk_.as_disk(disk_.image(how, random_));
    see_(*image, what);
  }

  bool skip() { return size_ > long_journal && !random_.chance(long_journal, size_); }

  void prefixes_and_omissions() {
    for (std::size_t i = 0; i < size_; ++i) {
      if (skip()) continue;
      auto prefix = all(fate::type::lost);
      for (std::size_t j = 0; j < i; ++j) prefix[j].what = fate::type::kept;
      show("the first " + std::to_string(i) + " operations were kept", prefix);
      auto omission = all(fate::type::kept);
      omission[i].what = fate::type::lost;
      show("operation " + std::to_string(i) + " was lost", omission);
    }
  }

  // Entries with the data in another state, and the reverse.
  void kinds_apart() {
    const auto split = [&](fate::type entries, fate::type data) {
      auto how = all(fate::type::kept);
      for (std::size_t i = 0; i < size_; ++i) {
        const auto& op = disk_.journal[i];
        if (!op.is_data()) how[i].what = entries;
        if (op.what == op_type::append) how[i].what = data;
      }
      return how;
    };
    show("entries without data", split(fate::type::kept, fate::type::lost));
    show("data without entries", split(fate::type::lost, fate::type::kept));
    show("entries and sizes, data zero", split(fate::type::kept, fate::type::zeroed));
    show("entries and sizes, data garbage", split(fate::type::kept, fate::type::garbage));
  }

  void single_writes() {
    for (std::size_t i = 0; i < size_; ++i) {
      if (skip()) continue;
      auto how = all(fate::type::kept);
      const auto with = [&](const char* what, fate::type type) {
        how[i].what = type;
        show("operation " + std::to_string(i) + what, how);
      };
      if (disk_.journal[i].what == op_type::append) {
        with(": its size without its data", fate::type::zeroed);
        with(": garbage for its data", fate::type::garbage);
      } else if (disk_.journal[i].what == op_type::move) {
        with(": both names are there", fate::type::both_names);
      }
    }
  }

  void torn_writes() {
    std::set<const node*> done;
    for (std::size_t i = size_; i-- > 0;) {
      const auto& op = disk_.journal[i];
      if (op.what != op_type::append || !done.insert(op.target.get()).second) continue;
      for (const std::uint64_t keep : cuts(op)) {
        auto how = all(fate::type::kept);
        how[i].what = fate::type::torn;
        how[i].keep = keep;
        show("operation " + std::to_string(i) + " torn at " + std::to_string(keep), how);
      }
    }
  }

  std::set<std::uint64_t> cuts(const unsynced_op& op) {
    constexpr std::uint64_t page = 4096;
    const std::uint64_t first_page = page - op.offset % page;
    std::set<std::uint64_t> out{1, 512, first_page, op.size - 1};
    if (op.size > first_page) {
      const std::uint64_t pages = (op.size - first_page - 1) / page;
      out.insert(first_page + pages * page);
      if (pages > 1) out.insert(first_page + random_.below(pages) * page);
    }
    for (int i = 0; i < 2; ++i) out.insert(random_.below(op.size));
    std::erase_if(out, [&](std::uint64_t keep) { return keep == 0 || keep >= op.size; });
    return out;
  }

  void subsets() {
    if (size_ > subsets_up_to) return;
    for (std::size_t mask = 0; mask < (std::size_t{1} << size_); ++mask) {
      auto how = all(fate::type::lost);
      for (std::size_t i = 0; i < size_; ++i) {
        if ((mask >> i & 1) != 0) how[i].what = fate::type::kept;
      }
      show("subset " + std::to_string(mask), how);
    }
  }

  const disk_state& disk_;
  const disk::crash_visitor& see_;
  prng random_;
  std::size_t size_;
  std::set<fates> seen_;
};

}  // namespace

void disk::for_each_crash_state(const crash_visitor& see) const {
  enumeration(*state_, see).run();
}

std::unique_ptr<disk> disk::crash(prng& random) const {
  fates how(state_->journal.size());
  const std::uint64_t kept_of_four = random.below(5);
  for (std::size_t i = 0; i < how.size(); ++i) {
    const auto& op = state_->journal[i];
    if (!random.chance(kept_of_four, 4)) continue;
    how[i].what = fate::type::kept;
    if (op.what == op_type::move && random.chance(1, 8)) how[i].what = fate::type::both_names;
    if (op.what != op_type::append || !random.chance(1, 4)) continue;
    constexpr fate::type damage[] = {fate::type::torn, fate::type::zeroed, fate::type::garbage};
    how[i].what = damage[random.below(3)];
    how[i].keep = how[i].what == fate::type::torn ? random.below(op.size) : 0;
  }
  return state_->as_disk(state_->image(how, random));
}

namespace {

// Copies of nodes as they are, with what they share.
class cloner {
 public:
  node_ptr clone(const node_ptr& n) {
    if (!n) return nullptr;
    if (const auto it = made_.find(n.get()); it != made_.end()) return it->second;
    auto out = std::make_shared<node>(*n);
    made_[n.get()] = out;
    out->locked = false;
    for (auto& [name, child] : out->entries) child = clone(child);
    for (auto& [name, child] : out->synced_entries) child = clone(child);
    return out;
  }

 private:
  std::unordered_map<const node*, node_ptr> made_;
};

}  // namespace

std::unique_ptr<disk> disk::kill_process() const {
  cloner copies;
  auto out = std::make_shared<disk_state>();
  out->capacity = state_->capacity;
  out->limited = state_->limited;
  out->inodes = state_->inodes;
  out->clock = state_->clock;
  out->root = copies.clone(state_->root);
  out->journal = state_->journal;
  for (auto& op : out->journal) {
    op.target = copies.clone(op.target);
    op.dir = copies.clone(op.dir);
    op.to_dir = copies.clone(op.to_dir);
  }
  return state_->as_disk(std::move(out));
}

}  // namespace oklog::sim
