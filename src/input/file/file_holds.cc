// Keeps files open while their lines wait, for example because the spool is full, so that they can
// still be read after they are deleted. A held descriptor is used only once its file is gone.
// Waiting files are also measured, so that the status and loss reports include their growth.

#include <algorithm>

#include "input/file/file_containers.h"
#include "input/file/file_input_impl.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"

namespace oklog::input {
namespace {

constexpr duration measured_every = std::chrono::seconds(1);
// A growing file's size is saved again when its unread part has grown by one part in this many, so
// that a long outage adds little to a spool that is already full.
constexpr std::uint64_t saved_growth_parts = 16;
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

struct file_measurement {
  std::string id;
  state_ptr state;
  std::optional<allowed_paths> within;
  std::shared_ptr<env::file> file;            // If null, state->place is opened.
  std::optional<env::file_facts> facts = {};  // Stays empty if the file is compressed.
  bool same_text = false;

  void measure(env::filesystem& fs) {
    std::shared_ptr<env::file> from = file;
    if (!from) {
      auto opened = open_place(fs, within, state->place);
      if (!opened) return;
      from = std::move(*opened);
    }
    const auto found = from->facts();
    if (!found || (!file && found->inode != state->inode)) return;
    const auto text = open_text(from);
    if (!text || (*text)->packed()) return;
    facts = *found;
    same_text =
        !state->has_text() || compare_text(**text, *state).is == text_likeness::degree::whole;
  }
};

bool waits_to_be_read(const followed_file& f) {
  return f.active && (f.busy || f.news) && (!f.gone || f.opened);
}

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

// Returns the waiting files that are open, and a limited number of others that were written to.
// Only scans measure the rest.
file_input::impl::files file_input::impl::files_to_measure() const {
  files out;
  std::size_t closed = 0;
  const auto add = [&](followed_file* f) {
    if (!waits_to_be_read(*f)) return;
    const bool is_open = f->busy || f->opened || f->held;
    if (is_open || (f->written && closed++ < open_files_max)) out.push_back(f);
  };
  for (followed_file* f : table_.awake()) add(f);
  for (followed_file* f : table_.in_backlog()) {
    if (!f->awake) add(f);
  }
  return out;
}

env::awaitable<void> file_input::impl::measure_waiting_files(bool stopping) {
  if (!stopping && env_.clock.boot() - measured_at_ < measured_every) co_return;
  measured_at_ = env_.clock.boot();
  std::vector<file_measurement> all;
  for (const followed_file* f : files_to_measure()) {
    const std::shared_ptr<open_file>& open = f->opened ? f->opened : f->held;
    all.push_back({f->id, f->latest(), rules_[f->rule].is.within, open ? open->file : nullptr});
  }
  if (all.empty()) co_return;
  const auto measure = [&] {
    for (file_measurement& one : all) one.measure(env_.fs);
  };
  co_await env::offload(env_.loop, measure);
  for (const file_measurement& one : all) {
    followed_file* f = table_.find(one.id);
    if (f == nullptr || !waits_to_be_read(*f) || f->latest() != one.state) continue;
    // The size of a file with reserved space does not show how much text it has.
    if (one.facts && !f->reserved) {
      f->measured.other_bytes = one.same_text ? 0 : one.facts->bytes;
      if (one.same_text) {
        f->measured.bytes = one.facts->bytes;
        f->measured.modified = one.facts->modified;
      }
    }
    if (f->gone && !f->busy) f->apply_measured_size(env_.clock.boot());
    const bool deleted = f->gone || (one.facts && !one.facts->linked);
    const bool waited = std::exchange(f->measured.waited, true);
    // Without a hash of its text, the next run would report a file as lost even if it read a copy.
    const bool is_known = one.same_text && one.state->has_text();
    const bool exact = deleted || stopping;
    const bool saves = deleted || (is_known && (waited || stopping));
    if (saves) co_await save_unread_size(one.id, exact);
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

// Lets the next run report the unread lines of a file that is deleted by then.
env::awaitable<void> file_input::impl::save_unread_size(std::string id, bool exact) {
  const followed_file* f = table_.find(id);
  if (f == nullptr) co_return;
  const std::uint64_t offset = f->state->offset;
  const std::uint64_t bytes = std::max({f->text_bytes(), f->measured.bytes, f->latest()->offset});
  if (bytes <= offset) co_return;
  position size{std::string(unread_prefix) + id, std::to_string(bytes)};
  if (const auto saved = sink_->states().find(size.source); saved != sink_->states().end()) {
    const std::uint64_t before = parse_number<std::uint64_t>(saved->second).value_or(0);
    const std::uint64_t tolerance = exact ? 0 : (bytes - offset) / saved_growth_parts;
    if (bytes >= before && bytes - before <= tolerance) co_return;
  }
  if (!sink_->states().contains(id)) {
    file_state first = *f->state;
    if (!first.has_text()) first.head = f->latest()->head;
    position unread{id, to_text(first)};
    co_await note(std::move(unread));
  }
  co_await note(std::move(size));
}

void file_input::impl::forget_unread_size(const followed_file& f) {
  const std::string name = std::string(unread_prefix) + f.id;
  if (sink_->states().contains(name)) sink_->forget(name);
}

}  // namespace oklog::input
