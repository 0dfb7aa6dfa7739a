// The files that an agent follows: what is known of each, which have new text, and which to read
// next. No I/O.
//
// Few of 100,000 files change. So most are asleep: they are not checked until they change or their
// alarm is due. The others are awake.
#pragma once

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "input/file/file_old_lines.h"
#include "input/file/file_reader.h"
#include "input/file/file_survey.h"
#include "oklog/base/time.h"

namespace oklog::input {

// How long a missing file is looked for under other names.
inline constexpr duration search_time = std::chrono::minutes(10);

struct file_origin;

struct followed_file {
  std::string id;  // "file:...": the key of its saved state
  state_ptr state;
  state_ptr under_way;  // what it will be, once there is room for what was read; may be null
  std::string path;     // as people know it
  std::size_t rule = 0;
  std::size_t pattern = no_pattern;
  bool active = false;  // a rule names it

  std::uint64_t bytes = 0;
  wall_time modified{};
  boot_time grown{};                   // when we last saw it change
  boot_time found{};                   // when we began to follow it
  boot_time all_read{};                // when we last saw that nothing was left
  std::uint64_t bytes_when_found = 0;  // this much is dated by its own lines
  bool backlog = false;                // read after the others, one such file at a time
  bool news = false;                   // may have new text
  bool busy = false;                   // being read
  bool told = false;                   // it has changed since that reading began
  bool anew = false;                   // when reading last failed
  std::uint8_t tried = 0;              // since it last changed: 1 as quiet, 2 as complete
  std::uint64_t ended_at = 0;          // the size at which no complete line was left
  bool passed_over = false;            // it holds no text
  bool told_gone = false;
  bool told_lost = false;          // it is not looked for any more
  std::optional<boot_time> gone;   // there is no such file any more
  bool looked_for = false;         // under other names, since it went missing
  std::optional<boot_time> other;  // since when its text differs from ours
  std::shared_ptr<open_file> opened;
  std::optional<file_opening> opening;  // of a rotated file
  bool lent = false;                    // a running read of the previous file may take its start

  // All that was written to it before `read_to` has been handed over; and all that was written
  // before `seen` once it is read up to `seen_bytes`.
  boot_time read_to{};
  boot_time seen{};
  std::uint64_t seen_bytes = 0;

  // Managed by file_table.
  bool awake = false;
  bool all_read_asleep = false;
  boot_time alarm{};               // asleep until then
  std::vector<std::string> names;  // index keys: the live names of its place and path
  bool names_doubtful = false;     // the place may not be a rotated name
  std::size_t named = 0;           // a hash of the place and path that `names` are for
  std::pair<std::uint64_t, std::uint64_t> named_inode;

  // By a container's stream; 0: not open.
  std::array<std::uint64_t, 3> streams{};
  std::optional<std::string> columns;  // of CSV; nothing: not read yet
  std::shared_ptr<file_origin> from;   // null until it is first to be read

  file_old_lines old_lines;
  std::uint64_t lines_read = 0;
  std::uint64_t bytes_read = 0;
  std::uint64_t held_back = 0;
  bool waits_for_limit = false;
  std::string trouble;
  boot_time failed_at{};  // to be read
  unsigned failures = 0;  // in a row

  const state_ptr& latest() const { return under_way ? under_way : state; }
  std::uint64_t left() const {
    return !state->complete && bytes > state->offset ? bytes - state->offset : 0;
  }
  // The backlog to show. If its text was replaced, all of the new text is unread. Even if that is
  // empty, a copy of the old text may have unread lines.
  std::uint64_t behind() const {
    const bool has_copy = other || (gone && !looked_for);
    return has_copy ? std::max<std::uint64_t>(bytes, 1) : left();
  }
  bool within_old_bytes() const { return state->offset < bytes_when_found; }
  bool in_backlog() const { return backlog && within_old_bytes(); }
  // Its live name belongs to another file by now.
  bool rotated() const { return path != state->source; }
  bool from_container() const {
    return state->format >= file_format::docker ||
           (opening && opening->format >= file_format::docker);
  }
  void will_not_be_read(std::string why);
  // `bytes` was the size of the text that took the place of ours.
  void forget_other_text();
  // It was read at `now`, when it held `bytes`.
  void note_reading(boot_time now);
};

struct by_id {
  using is_transparent = void;
  bool operator()(std::string_view a, const followed_file* b) const { return a < b->id; }
  bool operator()(const followed_file* a, std::string_view b) const { return a->id < b; }
  bool operator()(const followed_file* a, const followed_file* b) const { return a->id < b->id; }
};
using file_set = std::set<followed_file*, by_id>;

class file_table {
 public:
  // Restores a state saved by an earlier run.
  void restore(std::string id, file_state state);

  // A rotated log is one text in several files. These are the files of f's log, oldest first,
  // except those that cannot hold a part of it. Valid until the table changes.
  const std::vector<followed_file*>& log_of(const followed_file& f) const;
  // All of them, in no order.
  const file_set& all_of_log(const followed_file& f) const {
    return logs_.at(f.state->source).files;
  }
  // The neighbours in the log. Null if there is none.
  const followed_file* before(const followed_file& f) const;
  followed_file* behind(const followed_file& f);
  // The ids of the backlog, oldest first.
  std::deque<std::string> backlog_by_age() const;

  std::vector<known_file> known(boot_time now) const;
  // The files that may be related to the scope. Adds their paths to the scope.
  std::vector<known_file> known_in(file_scope& scope, boot_time now);
  // Those that have that inode, or had it.
  file_set with_inode(const env::file_facts& facts) const;

  followed_file* find(std::string_view id);
  const followed_file* find(std::string_view id) const;
  std::map<std::string, followed_file, std::less<>>& all() { return files_; }
  const std::map<std::string, followed_file, std::less<>>& all() const { return files_; }

  // Call this after changing a file: it is checked again, and read if it has new text.
  void wake(followed_file& f);

  // Those whose time has come.
  void wake_due(boot_time now);
  // Sleeps until `alarm` or a change. `all_read`: meanwhile it counts as read up to the time of
  // set_all_read_to().
  void let_sleep(followed_file& f, boot_time alarm, bool all_read);
  void set_all_read_to(boot_time to) { all_read_to_ = to; }
  void forget(const std::string& id);

  const file_set& awake() const { return awake_; }
  const file_set& with_news() const { return news_; }      // to be read now
  const file_set& in_backlog() const { return backlog_; }  // to be read after others

  // Applies a survey's verdict on one file. `first`: this is the first survey.
  void take(const surveyed& found, boot_time now, bool first);
  followed_file& add(std::string id, file_state state, const found_file& found, boot_time now);
  void missing(const std::string& id, boot_time now);

  bool is_there(const std::string& path) const { return ids_.contains(path); }
  // The file by that name has changed. False: it may be another one, so that a survey is due.
  bool changed(const std::string& path);
  void changed(followed_file& f);
  void all_changed();

  // The file's inode holds another text; the old one may turn up elsewhere. A live file was
  // truncated, and continues as a new file. Of any other, a survey must judge the new text: it may
  // be a copy of lines that were read.
  void split(followed_file& f, const std::string& new_id, boot_time now);

 private:
  struct rotated_log {
    file_set files;
    mutable std::vector<followed_file*> in_order;  // a cache; empty: not sorted yet
  };

  void reorder(followed_file& f);
  void place(followed_file& f, const found_file& found, boot_time now);
  void add_truncated(const followed_file& f, const std::string& new_id, boot_time now);
  void free_place(const followed_file& f);
  void index(followed_file& f);
  void remove_from_index(followed_file& f);
  void add_relatives(const std::string& path, file_set& to);
  void leave(const followed_file& f);

  std::map<std::string, followed_file, std::less<>> files_;
  std::map<std::string, std::string, std::less<>> ids_;  // by place, of those that are there
  std::map<std::string, file_set, std::less<>> sets_;    // by live name: with those rotated from it
  std::map<std::pair<std::uint64_t, std::uint64_t>, file_set> inodes_;
  std::map<std::string, rotated_log, std::less<>> logs_;  // by source
  file_set awake_;
  file_set news_;
  file_set backlog_;
  std::set<std::pair<boot_time, std::string>> alarms_;  // with ids
  boot_time all_read_to_{};
};

}  // namespace oklog::input
