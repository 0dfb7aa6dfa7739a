// Joins the consecutive journal entries of one process or container that form one message, such as
// a stack trace, although other entries lie between them (rule K57). This code does no I/O.
//
// Records leave in the order of their first entries, so the saved cursor never passes an entry that
// is still waiting. The later entries of a record may then lie after that cursor, so the position
// also lists up to which entry their writer's output has been stored.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "input/file/entry_starts.h"
#include "input/journal/journal_source.h"

namespace oklog::input {

// Handles the entries of one machine.
class journal_joiner {
 public:
  // These two limits apply to the entries' timestamps, so that reading them again later gives the
  // same records. Lines are not joined across a longer pause, or for longer than `span_max_ms`.
  static constexpr std::uint64_t pause_max_ms = 1000;
  static constexpr std::uint64_t span_max_ms = 5000;
  static constexpr std::size_t record_bytes_max = sink::add_bytes_max;
  static constexpr std::size_t queued_bytes_max = std::size_t{8} << 20;

  // `position` is the saved value of journal_event::cursor, and may be empty.
  explicit journal_joiner(std::string_view position = {});
  // Returns the journal's own cursor within such a position.
  static std::string cursor_in(std::string_view position);

  // Queues a `record` or `passed` event. All entries written before `read_until` were added before.
  void add(journal_event event, boot_time now, boot_time read_until);
  // Finishes the records that the entries so far show to be complete. Call it after each batch.
  void settle();
  // Finishes the records of idle writers. All entries written before `at` must have been added.
  void finish_idle(boot_time at);
  void finish_all();
  // Removes the next event, unless its record may still continue.
  std::optional<journal_event> take();

  bool empty() const { return queue_.empty(); }
  // Returns a time such that no entry written before it is still queued.
  boot_time read_until() const { return empty() ? boot_time::max() : queue_.front().read_until; }

 private:
  struct queued_event {
    enum class stage : std::uint8_t { waiting, finished, absorbed };
    journal_event event;
    stage state = stage::finished;
    std::size_t bytes = 0;
    boot_time arrived{};
    boot_time read_until{};
    std::uint64_t joined_until_ms =
        0;  // The timestamp of the last entry, if the record has several.
  };
  struct open_writer {
    entry_joiner joiner;
    format_ptr format;
    std::deque<queued_event*> lines = {};  // Never empty between calls.
    bool has_new_lines = false;
  };
  // The last entry of a writer's last joined record.
  struct stored_entry {
    std::uint64_t number = 0;
    std::uint64_t ms = 0;
  };

  void add_line(queued_event& line);
  static bool may_continue(open_writer& writer, const journal_record& next);
  static void finish_records(open_writer& writer, bool is_final);
  void finish_writer(std::uint64_t id);
  std::string position_after(std::string cursor);

  std::deque<queued_event> queue_;
  std::size_t queued_bytes_ = 0;
  std::uint64_t latest_ms_ = 0;  // The timestamp of the last record that was added.
  std::map<std::uint64_t, open_writer> writers_;
  std::map<std::uint64_t, stored_entry> stored_;  // Has only entries that lie after the cursor.
};

}  // namespace oklog::input
