// Lets the file input of -system find out whether lines are also in this machine's journal.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "oklog/env/fs.h"
#include "oklog/input/files.h"

namespace oklog::input {

// Syslog daemons write copies of the journal's entries to these files.
inline constexpr std::string_view copies_of_journal =
    "/var/log/{syslog,messages,secure,maillog,cron,{auth,cron,daemon,kern,lpr,mail,ufw,user}.log}";

struct journal_message {
  std::string text;
  std::string host = {};  // If empty, the entry may come from any host.
  friend auto operator<=>(const journal_message&, const journal_message&) = default;
};
using journal_message_counts = std::map<journal_message, std::size_t>;

// Limits the entries that may match, so that no entry accounts for two lines.
struct journal_window {
  std::uint64_t since_usec = 0;
  std::map<std::string, std::uint64_t> used = {};  // Maps the matched cursors to their times.
};

// Returns true if the window has each message as often as it is counted, and then advances the
// window past those entries. Returns false after any error. May block, and is thread-safe.
using journal_lookup = std::function<bool(const journal_message_counts&, journal_window&)>;

// Returns an empty function if the journal cannot be read. `fs` must outlive the result.
journal_lookup make_journal_lookup(env::filesystem& fs);

// Describes the journal input that belongs to -system. It is constant once the inputs run.
struct system_journal {
  journal_lookup contains = {};  // Empty if the input reads only some of the entries.
  file_start start = file_start::automatic;
};

}  // namespace oklog::input
