// Schedules an agent's scans of the disk. No I/O.
//
// Paths with a change notification are scanned at once. Directories without notifications
// ("silent") are polled, and everything is scanned now and then to be safe. The more files there
// are, the rarer both become, so that they cost a small, constant share of a processor.
#pragma once

#include <map>
#include <set>
#include <string>

#include "input/file/file_scope.h"
#include "oklog/base/time.h"

namespace oklog::input {

class file_agenda {
 public:
  void add(std::string path) { now_.add(std::move(path)); }
  void add(const file_scope& some) { now_.add(some); }
  void add_everything() { now_.add_everything(); }
  // The rules have changed: scan everything next.
  void begin_anew() { begun_ = false; }
  // Schedules a path. Until it is scanned, clear() is false.
  void add_later(std::string path, boot_time when);
  // A notification, perhaps for a busy file that no rule wants; those are rate-limited.
  void add_told(std::string path, boot_time now);
  void note_useless(std::string path, boot_time now);

  // Directories without change notifications.
  const std::set<std::string>& silent() const { return silent_; }
  void set_silent(std::set<std::string> directories) { silent_ = std::move(directories); }

  // No notified or scheduled path is waiting.
  bool clear() const { return begun_ && now_.empty() && later_.empty(); }
  // Takes what is due. If that is empty, ask again soon.
  file_scope take_due(boot_time now);
  // Records a finished scan that found `files` files.
  void note_look(const file_scope& at, boot_time begun, boot_time ended, std::size_t files);
  // When the silent directories were last looked at.
  boot_time silent_seen() const { return silent_seen_; }

 private:
  void take_relatives(file_scope& due);
  bool covers_silent(const file_scope& scope) const;

  file_scope now_;
  std::map<std::string, boot_time> later_;
  std::map<std::string, boot_time> useless_;  // by when they were looked at
  std::map<std::string, boot_time> useless_later_;
  std::set<std::string> silent_;
  boot_time ended_{};
  boot_time all_seen_{};
  boot_time silent_seen_{};
  std::size_t all_files_ = 0;
  std::size_t silent_files_ = 0;
  bool begun_ = false;
};

}  // namespace oklog::input
