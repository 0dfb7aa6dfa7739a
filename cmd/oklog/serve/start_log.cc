#include "cmd/oklog/serve/start_log.h"

#include <algorithm>
#include <utility>

namespace oklog::cmd {
namespace {

constexpr std::size_t start_warnings_max = 1000;  // Further warnings are logged as usual.

}  // namespace

start_log::~start_log() {
  release_held();
}

start_log& start_log::wrap(std::unique_ptr<logger>& log, bool quiet) {
  log = std::make_unique<start_log>(std::move(log), quiet);
  return static_cast<start_log&>(*log);
}

void start_log::release_held() {
  if (!quiet_) return;
  for (const auto& [level, line] : std::exchange(held_, {})) pass_on(*inner_, level, line);
}

void start_log::write(log_level level, std::string_view line) {
  const log_entry entry(line);
  // The file input logs these files itself, and a terminal should show them only once.
  const bool repeats =
      entry.field("kind") == "file_too_old" || entry.field("kind") == "file_skipped";
  if (repeats && quiet_) return;
  const bool notable = (level >= log_level::warn && !repeats) || reports_skipped_files(entry);
  const std::lock_guard lock(mutex_);
  if (entry.is_connect_success()) {
    std::erase_if(held_, [](const auto& h) { return log_entry(h.second).is_connect_failure(); });
  } else if (level == log_level::error) {
    release_held();  // The earlier warnings may explain the error.
  } else if (starting_ && held_.size() < start_warnings_max) {
    if (notable) held_.emplace_back(level, line);
    if (quiet_) return;
  }
  if (level >= log_level::warn) hides_info_ = false;  // Show a later recovery message.
  if (notable || !hides_info_) pass_on(*inner_, level, line);
}

std::vector<start_log::note> start_log::take_notes() {
  const std::lock_guard lock(mutex_);
  std::vector<note> notes;
  for (auto& held : std::exchange(held_, {})) {
    log_entry entry(held.second);
    const auto same = std::ranges::find_if(
        notes, [&entry](const note& n) { return n.first.message == entry.message; });
    if (entry.is_connect_failure()) {
      held_.push_back(std::move(held));
    } else if (same != notes.end()) {
      ++same->more;
    } else {
      notes.push_back({std::move(entry), 0});
    }
  }
  return notes;
}

void start_log::end_start() {
  const std::lock_guard lock(mutex_);
  starting_ = false;
  release_held();
}

void start_log::hide_info(bool hide) {
  const std::lock_guard lock(mutex_);
  hides_info_ = hide && quiet_;
}

}  // namespace oklog::cmd
