// Turns a journal entry into a record by choosing its rule, labels and text. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "input/journal/journal_entry.h"
#include "input/journal/journal_formats.h"
#include "input/own_log.h"
#include "oklog/input/input.h"
#include "oklog/input/journal.h"
#include "oklog/input/journal_words.h"
#include "oklog/loss/kind_table.h"
#include "oklog/query/fields.h"
#include "oklog/query/reading/earlier_rules.h"

namespace oklog::input {

// The systemd units that an entry belongs to.
struct journal_units {
  // The unit that the entry is about. As in `journalctl -u`, systemd's messages about a service
  // belong to that service.
  std::string_view system;
  std::string_view user;     // The unit in a user's own systemd instance.
  std::string_view process;  // The unit in which the logging process ran.
  std::string_view slice;
};
journal_units units_of(const journal_entry& entry);

// `unit` is a full unit name or a pattern.
bool is_of_unit(const journal_units& units, const std::string& unit);

// Returns the name of the entry's service, or else of its program. Login sessions and container
// scopes are never used, because their names change every time.
std::string_view source_of(const journal_entry& entry, const journal_units& units);

// An entry's position, parsed from a cursor of the form "s=SERIES;i=NUMBER;b=...". journald numbers
// its entries consecutively across files and restarts.
struct journal_number {
  std::string_view series;
  std::uint64_t number = 0;  // 0 if the cursor's format is unknown.
};
journal_number number_of(std::string_view cursor);
// Returns one part of a cursor, such as the boot ID for "b=".
std::string_view cursor_part(std::string_view cursor, std::string_view prefix);
// Returns the timestamp of a cursor's entry in Unix microseconds.
std::optional<std::uint64_t> cursor_usec(std::string_view cursor);

using origin_ptr = std::shared_ptr<const origin>;

// A loss or an alteration that an entry shows.
struct journal_loss {
  std::optional<loss::kind_code> code;  // Empty if there is none.
  std::string subject = {};
  std::uint64_t lines = 0;
};

struct journal_record {
  origin_ptr from;  // Null if no rule matches the entry.
  std::string text;
  std::uint64_t ms = 0;
  std::uint64_t number = 0;
  std::size_t rule = 0;  // The index of the rule that matched.
  journal_loss loss = {};

  // The following fields are for journal_joiner. `writer` identifies the output stream of a process
  // or a container, and is 0 for other entries. The rest are set only if the entry may be joined.
  std::uint64_t writer = 0;
  const record_starts* starts = nullptr;  // Valid for as long as the recorder exists.
  format_ptr format = {};
  std::string message = {};
  std::uint8_t priority = 0;
};

class journal_recorder {
 public:
  // `boot` is the current boot ID in the journal's format. Entries from the process `own` are
  // skipped. Every rule must pass check_rule().
  journal_recorder(std::vector<journal_rule> rules, std::string boot, own_process own = {});

  void configure(journal_settings settings) { formats_.configure(std::move(settings)); }
  journal_record record(const journal_entry& entry);

 private:
  static constexpr std::size_t origins_max = 1000;

  const journal_rule* rule_for(const journal_entry& entry, const journal_units& units) const;
  bool holds(const journal_rule& rule, const journal_entry& entry,
             const journal_units& units) const;
  line_level level_to_add(const journal_entry& entry, std::string_view message);
  origin_ptr make_origin(const journal_rule& rule, const journal_entry& entry,
                         const journal_units& units, line_level level, std::string_view format);
  bool is_named_by_user(const journal_rule& rule) const;

  std::vector<journal_rule> rules_;  // The unit names in these rules are fully expanded.
  journal_formats formats_;
  std::string boot_;
  own_process own_;
  field_reader fields_;
  std::map<std::string, origin_ptr, std::less<>> origins_;  // Caches origins by their contents.
};

}  // namespace oklog::input
