// Finds the logs of -system that only repeat the journal, as Debian's haproxy.log does (rule K57).
// Such a log is still followed, and all of its new text is looked up in the journal. If any line is
// missing there, the log is read again from that text on, so a wrong guess loses nothing.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "input/file/file_table.h"
#include "oklog/input/journal_lookup.h"
#include "oklog/loss/report.h"

namespace oklog::input {

// Returns true if the journal has the lines that precede offset `end`, as far as they are recent.
// The journal input stores no entries before `since_ms`. May block.
bool ends_like_journal(env::file& file, std::uint64_t end, const system_journal& journal,
                       std::uint64_t since_ms);

class journal_copies {
 public:
  enum class decision { send, skip, read_later };

  explicit journal_copies(const env::environment& env);

  // Must be called when the inputs start, before the other functions.
  void begin(const sink& to);
  // Returns the time from which the journal input has stored or will store all entries, in Unix ms.
  std::uint64_t journal_since_ms(const system_journal& journal) const;

  // Returns true if the file should not be read yet.
  bool is_paused(const followed_file& f) const;
  // Decides about the text of a read. For `skip`, it also removes the copied text from `reading`.
  env::awaitable<decision> examine(const followed_file& f, std::shared_ptr<system_journal> journal,
                                   std::string topic, file_reading& reading);
  // Forgets the logs that have had no new text for a day.
  void forget_idle_logs();
  void add_status(std::vector<source_status>& all) const;

 private:
  struct known_log {
    bool is_copy = false;
    boot_time last_read{};
    boot_time paused_until{};
    boot_time next_comparison{};  // When a log that is not a copy is compared again.
    std::string compared_file;    // The ID of the file that was compared, or that waits for it.
    std::uint64_t compared_bytes = 0;
    journal_window window;
  };

  env::awaitable<void> compare(const followed_file& f, const system_journal& journal,
                               const file_reading& reading, known_log& log);
  env::awaitable<decision> verify(const followed_file& f, const system_journal& journal,
                                  file_reading& reading, known_log& log);

  env::environment env_;
  bool only_reports_ = false;  // True if the agent keeps the defaults of an earlier version.
  std::uint64_t started_ms_ = 0;
  std::uint64_t resumed_ms_ = 0;  // The time of the journal's saved position, or 0 if it has none.
  std::map<std::string, std::shared_ptr<known_log>> logs_;  // The keys are the files' sources.
  loss::stall skipped_;
};

}  // namespace oklog::input
