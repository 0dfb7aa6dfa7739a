// Keeps files open while their lines wait, for example because the spool is full, so that they can
// still be read after they are deleted. A held descriptor is used only once its file is gone.

#include <algorithm>

#include "input/file/file_containers.h"
#include "input/file/file_input_impl.h"
#include "oklog/env/task_group.h"

namespace oklog::input {
namespace {

constexpr duration deleted_checked_every = std::chrono::seconds(1);
// A deleted file occupies disk space while it is held, so such files may exceed this total size for
// only a short time.
constexpr std::uint64_t deleted_bytes_max = std::uint64_t{256} << 20;
constexpr duration deleted_excess_time = std::chrono::minutes(1);

struct file_hold {
  std::string id;
  state_ptr state;
  std::optional<allowed_paths> within;
  bool needs_head = false;
  std::shared_ptr<env::file> file = {};
  text_hash head = {};

  void open(env::filesystem& fs) {
    auto opened = open_place(fs, within, state->place);
    if (!opened) return;
    const auto facts = (*opened)->facts();
    if (!facts || facts->inode != state->inode) return;
    file = std::move(*opened);
    if (!needs_head) return;
    if (const auto text = open_text(file)) head = opening_of(**text, facts->modified).head;
  }
};

}  // namespace

// Returns true if the file is held even while it is idle. A container's log is often deleted just
// after its last line was written. Half of the descriptors are left for files that have new text.
bool file_input::impl::stays_open(const followed_file& f) const {
  if (!f.active || f.gone || f.passed_over || f.state->complete || f.rotated()) return false;
  const std::string& source = f.state->source;
  return open_files_ < open_files_max / 2 &&
         (has_container_names(source) || !container_labels(source).empty());
}

// Runs between scans, because it may change a file's state.
env::awaitable<void> file_input::impl::hold_files() {
  std::vector<file_hold> all;
  for (followed_file* f : table_.awake()) {
    if (open_files_ >= open_files_max) break;
    if (f->hold_tried || f->opened || f->gone || !f->active) continue;
    const bool waits = f->news && !f->in_backlog();
    if (!waits && !stays_open(*f)) continue;
    f->hold_tried = true;
    if (!f->held) ++open_files_;
    const bool needs_head = waits && f->bytes > 0 && !f->state->has_text();
    all.push_back({f->id, f->state, rules_[f->rule].is.within, needs_head});
    // Look up the container's name now, because it is deleted together with the log.
    if (!f->from) (void)origins_.refresh(*f, rules_[f->rule].is, *sink_);
  }
  if (all.empty()) co_return;
  const auto open = [&] {
    for (file_hold& one : all) one.open(env_.fs);
  };
  co_await env::offload(env_.loop, open);
  for (file_hold& one : all) {
    followed_file* f = table_.find(one.id);
    if (f == nullptr || !one.file || f->gone || f->state->inode != one.state->inode) continue;
    f->held = std::make_shared<open_file>(open_file{std::move(one.file), nullptr});
    // With this hash, a compressed copy of the file is recognised and not read as well.
    if (one.head.bytes > 0 && !f->busy && f->state == one.state) {
      file_state known = *f->state;
      known.head = one.head;
      f->state = std::make_shared<const file_state>(std::move(known));
    }
    table_.wake(*f);
  }
}

// Measures the deleted files that are open and waiting to be read.
env::awaitable<void> file_input::impl::check_deleted_files() {
  if (env_.clock.boot() - deleted_checked_ < deleted_checked_every) co_return;
  deleted_checked_ = env_.clock.boot();
  struct measured_file {
    std::string id;
    std::shared_ptr<env::file> file;
    std::optional<env::file_facts> facts = {};
  };
  const auto waits = [](const followed_file* f) {
    return f != nullptr && f->gone && f->opened && f->news && !f->busy;
  };
  std::vector<measured_file> all;
  for (const followed_file* f : table_.awake()) {
    if (waits(f)) all.push_back({f->id, f->opened->file});
  }
  if (all.empty()) co_return;
  const auto measure = [&all] {
    for (measured_file& one : all) {
      if (const auto facts = one.file->facts()) one.facts = *facts;
    }
  };
  co_await env::offload(env_.loop, measure);
  for (const measured_file& one : all) {
    followed_file* f = table_.find(one.id);
    if (!waits(f) || !one.facts) continue;
    if (one.facts->bytes > f->bytes) {
      f->bytes = one.facts->bytes;
      f->modified = one.facts->modified;
      f->grown = env_.clock.boot();
      f->tried = 0;
    }
    co_await save_unread_size(one.id);
  }
  release_large_files();
}

// Closes the largest held files that are deleted. report_gone() then reports their unread bytes.
void file_input::impl::release_large_files() {
  files deleted;
  for (followed_file* f : table_.awake()) {
    if (f->gone && f->held && !f->busy) deleted.push_back(f);
  }
  std::ranges::stable_sort(deleted, {}, &followed_file::bytes);
  std::uint64_t bytes = 0;
  for (followed_file* f : deleted) {
    bytes += f->bytes;
    if (bytes <= deleted_bytes_max || env_.clock.boot() - *f->gone < deleted_excess_time) continue;
    f->close();
    f->news = false;
    table_.wake(*f);
  }
}

// A deleted file's unread lines are lost if the agent stops, so this lets the next run report them.
env::awaitable<void> file_input::impl::save_unread_size(std::string id) {
  const followed_file* f = table_.find(id);
  if (f == nullptr) co_return;
  const std::uint64_t bytes = std::max(f->text_bytes(), f->latest()->offset);
  if (bytes <= f->state->offset) co_return;
  position size{std::string(unread_prefix) + id, std::to_string(bytes)};
  const auto saved = sink_->states().find(size.source);
  if (saved != sink_->states().end() && saved->second == size.state) co_return;
  if (!sink_->states().contains(id)) {
    position unread{id, to_text(*f->state)};
    co_await note(std::move(unread));
  }
  co_await note(std::move(size));
}

}  // namespace oklog::input
