// Chooses the log format of each journal entry, and the rule by which it is joined with the next
// entries. This code does no I/O.
//
// An entry gets a format only if its own line identifies one, so that the result hardly depends on
// where reading began. The format's label is part of the record's ID, which must be the same when
// the entry is read again (rule K57).
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "input/file/file_records.h"
#include "input/journal/journal_entry.h"
#include "oklog/input/journal.h"
#include "oklog/query/formats/format_recognizer.h"

namespace oklog::input {

// The settings of the whole agent that affect how entries are stored.
struct journal_settings {
  format_set formats = {};
  bool keeps_old_defaults = false;  // See agent_formats.
  labels_ptr labels = {};           // The values of -label. May be null.
  // oklog 0.7.0 stored the entries up to this time, in Unix microseconds. If they are read again,
  // they are joined as in that version, so that nodes recognize them as duplicates.
  std::uint64_t earlier_rule_until = 0;
};

struct journal_format {
  std::string_view label;     // The format's name, or "" if the entry gets no label for it.
  format_ptr splitting = {};  // The format that decides where this record ends.
  const record_starts* starts = nullptr;  // If null, the entry is not joined with others.
};

class journal_formats {
 public:
  explicit journal_formats(const std::vector<journal_rule>& rules);

  const journal_settings& settings() const { return settings_; }
  void configure(journal_settings settings);

  // `rule` has the index `number`, and `source` is the result of source_of(). The label is valid
  // until the next call, and `starts` for as long as this object exists.
  journal_format choose(const journal_rule& rule, std::size_t number, const journal_entry& entry,
                        std::string_view source, std::string_view message);

 private:
  struct known_program {
    format_recognizer unused_recognizer;
    std::string names;  // The hint for the recognizer.
    // The formats that the names suggest, and those that earlier lines had.
    std::vector<format_ptr> likely_formats = {};
    std::size_t searches = 0;  // The number of lines that were compared with all formats.
    bool has_format = false;   // True once any of the program's lines had a format.
  };

  std::string_view given_format(const journal_rule& rule) const;
  known_program& program_of(const journal_entry& entry, std::string_view source);
  static format_ptr recognize(known_program& program, std::string_view line);

  journal_settings settings_;
  std::vector<record_starts> starts_;  // Has one element for each rule.
  std::vector<record_starts> earlier_starts_;
  std::map<std::string, known_program, std::less<>> programs_;
};

}  // namespace oklog::input
