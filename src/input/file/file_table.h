// Tracks the files that an agent follows, which of them have new text, and which to read next. This
// code does no I/O.
//
// An agent may follow 100,000 files of which only a few change. Most files are therefore asleep,
// which means that they are not checked until they change or their alarm is due.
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
#include "oklog/query/formats/log_format.h"

namespace oklog::input {

// How long the agent keeps looking for a missing file under other names.
inline constexpr duration search_time = std::chrono::minutes(10);

struct file_origin;

// Describes the NUL bytes at the end of a preallocated file (see file_zeros.h).
struct reserved_space {
  std::uint64_t begin = 0;
  boot_time polled{};
  // When all of the space was last searched for text, and the file's modification time then.
  boot_time searched{};
  wall_time searched_modified{};
};

// The size of a file at its last read, or later if it has had to wait (see file_holds.cc). This is
// separate from followed_file::bytes, which scans use to detect changes.
struct measured_size {
  std::uint64_t bytes = 0;  // The size of the text that the file's position refers to.
  wall_time modified{};
  std::uint64_t other_bytes = 0;  // The size of any text that has replaced that text.
  bool waited = false;            // True if the file has been measured since its last read.
};

struct followed_file {
  std::string id;  // The key of the saved state, of the form "file:...".
  state_ptr state;
  state_ptr under_way;  // The state after a read that is waiting for the sink. May be null.
  std::string path;     // The path that is shown to users.
  std::size_t rule = 0;
  std::size_t pattern = no_pattern;
  bool active = false;  // True if a rule matches the file.

  std::uint64_t bytes = 0;
  std::optional<reserved_space> reserved;  // Set if the last read reached such space.
  wall_time modified{};
  measured_size measured;
  boot_time grown{};     // When the file was last seen to change.
  boot_time found{};     // When the agent began to follow the file.
  boot_time filled{};    // Like `found`, but not before the file was first seen to have text.
  boot_time all_read{};  // When the file was last seen to have no unread text.
  // Lines before this offset keep the timestamps in their text.
  std::uint64_t bytes_when_found = 0;
  bool backlog = false;        // Backlog files are read after others, one at a time.
  bool news = false;           // True if the file may have new text.
  bool busy = false;           // True while the file is being read.
  bool told = false;           // True if the file has changed since that read began.
  bool anew = false;           // True if the file must be read again from its start.
  std::uint8_t tried = 0;      // Timeouts handled since the last change (see look_at()).
  std::uint64_t ended_at = 0;  // The file size at the last read that found no new line.
  bool passed_over = false;    // True if the file is skipped because it is not text.
  // True if the file was its log's newest when the agent stopped, and has not been read since.
  bool unwatched = false;
  bool never_opened = false;  // True if the file was new in this run and has not been read yet.
  bool hold_tried = false;    // True if `held` was attempted since the last read or scanned change.
  bool opened_early = false;  // True if `opened` was taken from `held`.
  bool displaced = false;     // True if a notification says that another file has taken its path.
  // The earliest time of a write that a notification has reported and no read has followed.
  std::optional<boot_time> written;
  bool told_gone = false;
  bool told_lost = false;          // True if the agent has stopped looking for the file.
  std::optional<boot_time> gone;   // When the file disappeared.
  bool looked_for = false;         // True if other names were checked since it disappeared.
  bool awaits_scan = false;        // True if a read has found that the file may have moved.
  std::optional<boot_time> other;  // When the content first differed from the saved hashes.
  std::shared_ptr<open_file> opened;
  // Keeps the file readable in case it is deleted before its next read (see file_holds.cc).
  std::shared_ptr<open_file> held;
  std::optional<file_opening> opening;  // Set only for a rotated file.
  bool lent = false;  // True while a read of the previous file may consume the start of this file.

  // All text written before `read_to` has been passed to the sink. The same will hold for `seen`
  // once the file has been read up to `seen_bytes`.
  boot_time read_to{};
  boot_time seen{};
  std::uint64_t seen_bytes = 0;

  // The following fields are managed by file_table.
  bool awake = false;
  bool all_read_asleep = false;
  boot_time alarm{};               // The file sleeps until this time.
  std::vector<std::string> names;  // The index keys: its paths, with and without rotation markers.
  bool names_doubtful = false;     // True if the name may only resemble a rotated name.
  std::size_t named = 0;           // A hash of the paths from which `names` was computed.
  std::pair<std::uint64_t, std::uint64_t> named_inode;

  // The sink's stream numbers, indexed by container stream. 0 if the stream is not open.
  std::array<std::uint64_t, 3> streams{};
  std::optional<std::string> columns;  // The CSV columns, or nullopt if not read yet.
  std::shared_ptr<file_origin> from;   // Null until the file is about to be read.
  // The log formats of the lines that are being sent, which may be null. The second is for a
  // container's stderr. The origin is refreshed when they change.
  by_stream<format_ptr> log_formats;

  file_old_lines old_lines;
  std::uint64_t lines_read = 0;
  std::uint64_t bytes_read = 0;
  std::uint64_t held_back = 0;
  bool waits_for_limit = false;
  std::string trouble;
  boot_time failed_at{};  // When a read last failed.
  unsigned failures = 0;  // The number of consecutive failures.

  const state_ptr& latest() const { return under_way ? under_way : state; }
  std::uint64_t text_bytes() const { return reserved ? std::min(bytes, reserved->begin) : bytes; }
  std::uint64_t left() const {
    return !state->complete && text_bytes() > state->offset ? text_bytes() - state->offset : 0;
  }
  // Returns the number of unread bytes to report. If the text was replaced, all of it counts as
  // unread. The result is then at least 1, because a copy of the old text may have unread lines.
  std::uint64_t behind() const {
    const bool has_copy = other || (gone && !looked_for);
    if (has_copy) return std::max<std::uint64_t>(bytes, 1);
    if (state->complete) return 0;
    const std::uint64_t unread = measured.bytes - std::min(measured.bytes, state->offset);
    return std::max(left(), unread + measured.other_bytes);
  }
  bool within_old_bytes() const { return state->offset < bytes_when_found; }
  bool in_backlog() const { return backlog && within_old_bytes(); }
  // Returns true if the file has been rotated, so that another file has its original name.
  bool rotated() const { return path != state->source; }
  bool from_container() const {
    return state->format >= file_format::docker ||
           (opening && opening->format >= file_format::docker);
  }
  void will_not_be_read(std::string why);
  void close() {
    opened.reset();
    held.reset();
  }
  // Resets `bytes` to the size of the original text, after different content was found in the file.
  void forget_other_text();
  // Adds the text that was written while the file waited to `bytes`. Call this when it is gone.
  void apply_measured_size(boot_time now);
  // Updates the size of the file and of its text after a successful read.
  void note_size(const file_reading& reading, boot_time now);
  // Returns true if the next read should search all of the reserved space for text.
  bool must_search_reserved(boot_time now) const;
  // Records that the file was read at `now`, when its size was `bytes`.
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
  void restore(std::string id, file_state state);
  // Call this once all files have been restored, with the saved state of the patterns.
  void mark_unwatched(const std::map<std::string, pattern_look>& looks);
  // Returns true if a file that is gone was in use while the agent was stopped or paused.
  // `read_to_ms` is `f.read_to` in Unix ms.
  bool may_have_grown_unseen(const followed_file& f, std::uint64_t read_to_ms) const;

  // Returns the live and rotated files of the log that `f` belongs to, oldest first. Files that
  // cannot contain part of the log are omitted. The result is valid until the table changes.
  const std::vector<followed_file*>& log_of(const followed_file& f) const;
  // Returns all files of the log, in no particular order.
  const file_set& all_of_log(const followed_file& f) const {
    return logs_.at(f.state->source).files;
  }
  // These return the log's previous file and its next unfinished file, or null if there is none.
  const followed_file* before(const followed_file& f) const;
  followed_file* behind(const followed_file& f);
  // Returns the IDs of the files in the backlog, oldest first.
  std::deque<std::string> backlog_by_age() const;

  std::vector<known_file> known(boot_time now) const;
  // Returns the known files that lie below a path in `scope`, or are the live or rotated files of
  // such a path. Also adds the paths of these files to `scope`.
  std::vector<known_file> known_in(file_scope& scope, boot_time now);
  // Returns the files outside `known` that the new files of a scan may have been moved or copied
  // from, by the path of the new file.
  std::multimap<std::string, const followed_file*> origins_outside(
      const std::vector<scanned_file>& found, const std::vector<known_file>& known) const;

  followed_file* find(std::string_view id);
  const followed_file* find(std::string_view id) const;
  std::map<std::string, followed_file, std::less<>>& all() { return files_; }
  const std::map<std::string, followed_file, std::less<>>& all() const { return files_; }

  // Call this after changing `f`, so that the file is checked again and any new text is read.
  void wake(followed_file& f);

  void wake_due(boot_time now);
  // Puts the file to sleep until `alarm` or a change. If `all_read` is true, the sleeping file
  // counts as read up to the time passed to set_all_read_to().
  void let_sleep(followed_file& f, boot_time alarm, bool all_read);
  void set_all_read_to(boot_time to) { all_read_to_ = to; }
  void forget(const std::string& id);

  const file_set& awake() const { return awake_; }
  const file_set& with_news() const { return news_; }      // These files can be read now.
  const file_set& in_backlog() const { return backlog_; }  // These files are read after the others.

  // Applies a scan's verdict on one file. `first` is true for the first scan.
  void take(const scanned_file& found, boot_time now, bool first);
  followed_file& add(std::string id, file_state state, const found_file& found, boot_time now);
  void missing(const std::string& id, boot_time now);

  bool is_there(const std::string& path) const { return ids_.contains(path); }
  followed_file* file_at(const std::string& path);
  // Returns the source of the log whose live file has this path, or null if there is no such log.
  const std::string* source_at(const std::string& path) const;
  // Records a change to this path. Returns false if a scan is needed to identify the file.
  bool changed(const std::string& path);
  void changed(followed_file& f);
  void all_changed();

  // Handles a file whose inode now holds different text. The old state is kept, because the old
  // text may reappear in another file. A live file must have been truncated, so it continues as a
  // new file. For any other file, a scan must classify the new text, because it may be a copy of
  // lines already read.
  void split(followed_file& f, const std::string& new_id, boot_time now);

 private:
  struct rotated_log {
    file_set files;
    mutable std::vector<followed_file*> in_order;  // Caches the sorted files. Empty if stale.
  };

  void reorder(followed_file& f);
  void place(followed_file& f, const found_file& found, boot_time now);
  void add_truncated(const followed_file& f, const std::string& new_id, boot_time now);
  void free_place(const followed_file& f);
  void index(followed_file& f);
  void remove_from_index(followed_file& f);
  void add_relatives(const std::string& path, file_set& to);
  bool add_named(const std::string& live, const std::string& path, file_set& to);
  void leave(const followed_file& f);

  std::map<std::string, followed_file, std::less<>> files_;
  std::map<std::string, std::string, std::less<>> ids_;  // The IDs of existing files, by path.
  std::map<std::string, file_set, std::less<>> sets_;    // Live and rotated files, by live name.
  std::map<std::pair<std::uint64_t, std::uint64_t>, file_set> inodes_;
  std::map<std::string, rotated_log, std::less<>> logs_;  // Keyed by file_state::source.
  file_set awake_;
  file_set news_;
  file_set backlog_;
  std::set<std::pair<boot_time, std::string>> alarms_;  // Alarm times and file IDs.
  boot_time all_read_to_{};
  std::uint64_t stopped_ms_ = 0;  // The previous run watched the files until at least this time.
};

}  // namespace oklog::input
