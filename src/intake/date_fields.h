// Parses timestamps in the fields of a JSON or logfmt line, or in a shipper's metadata.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "oklog/base/date_text.h"
#include "oklog/intake/delivery.h"

namespace oklog::intake {

// Iterates over JSON fields, and stops at the first malformed field. Names and values have no
// quotes but are not unescaped. The value of an object or array is its full text.
class json_field_scanner {
 public:
  explicit json_field_scanner(std::string_view line);  // REQUIRES: `line` begins with "{".
  bool next();
  std::string_view name() const { return name_; }
  std::string_view value() const { return value_; }

 private:
  bool take_string(std::string_view& text);
  bool take_nested(std::string_view& text);

  std::string_view rest_;
  std::string_view name_;
  std::string_view value_;
};

class logfmt_field_scanner {
 public:
  explicit logfmt_field_scanner(std::string_view line);
  bool next();
  std::string_view name() const { return name_; }
  std::string_view value() const { return value_; }

 private:
  std::string_view rest_;
  std::string_view name_;
  std::string_view value_;
};

// Returns true for field names such as "time", "ts" and "@timestamp", ignoring case.
bool names_a_date(std::string_view field);

// Returns the value of the timestamp field in a JSON line from a logger that nests this field, as
// loguru and tslog do. Returns an empty string for other lines. REQUIRES: `line` begins with "{".
std::string_view nested_date_in(std::string_view line);

// Combines the values of timestamp fields, because the date and time may be in separate fields.
class stated_date {
 public:
  // Returns true once date() is complete.
  bool add(std::string_view value);
  const date_text& date() const { return date_; }
  // Returns true if a field holds an ambiguous date without a time, such as 03/04/2026.
  bool has_ambiguous_day() const { return day_ && day_->slashes == date_text::order::unclear; }

 private:
  bool add_parts(std::string_view object);

  date_text date_;
  std::optional<date_text> day_;
  std::optional<date_text> clock_;
  int levels_ = 0;  // The current depth of nested objects.
};

// Parses a Unix time or any format in oklog/base/date_text.h into Unix nanoseconds. The default
// zone is UTC. Returns nullopt if the text is not a date, has no year, or is ambiguous.
std::optional<std::uint64_t> parse_stated_time(std::string_view text);
// Returns true for a date such as 03/04/2026, in which either number may be the month.
bool is_ambiguous_date(std::string_view text);
// Works like parse_stated_time(), but returns 0 on failure and counts that failure in `to`.
std::uint64_t entry_time(std::string_view text, delivery& to);

}  // namespace oklog::intake
