// Parses lines with earlier versions of `field_rules`. This keeps three things unchanged after an
// upgrade: pattern IDs, the text that inputs store, and the lines that an existing drop rule
// removes.
//
// oklog 0.4.0 used version 3. Version 4 (oklog 0.5.0) only adds formats, and version 5 corrects the
// fields `level` and `client`. Version 6 adds `url_path`, and reads the later lines of an entry for
// its level and pattern. Version 7 corrects unusual access logs, and changes how log formats match.
// Their parsers check a function such as corrected() first, and call note_match() if an earlier
// version may give another result. The version is thread-local, because conditions and searches use
// field readers to which their callers cannot pass an option.
#pragma once

#include <cstdint>
#include <utility>

#include "oklog/query/fields.h"

namespace oklog {

class added_formats {
 public:
  static bool enabled() { return version_ >= 4; }
  static bool corrected() { return version_ >= 5; }
  static bool infers_services() { return version_ >= inferred_service_rules; }
  static bool reads_entries() { return version_ >= 6; }
  static void note_match() { matched_ = true; }
  // Call this on finding text that version 7 reads differently. Returns true, and notes the match,
  // unless an earlier version applies.
  static bool uses_version_7() {
    matched_ = matched_ || version_ >= 7;
    return version_ >= 7;
  }

  // Returns the result of read() under an earlier version. `read` must not suspend or throw.
  template <class Read>
  static auto without(const Read& read, std::uint32_t version = 3) {
    const std::uint32_t before = std::exchange(version_, version);
    auto found = read();
    version_ = before;
    return found;
  }

  // Returns the results of read() under the current rules and under an earlier version. It calls
  // read() a second time only if the results may differ.
  template <class Read>
  static auto with_and_without(const Read& read, std::uint32_t version = 3) {
    const bool before = std::exchange(matched_, false);
    const auto current = read();
    const bool differs = matched_;
    matched_ = before || differs;
    return std::pair(current, differs ? without(read, version) : current);
  }

 private:
  static inline thread_local std::uint32_t version_ = field_rules;
  static inline thread_local bool matched_ = false;
};

static_assert(field_rules == 7, "decide how rules that were previewed with version 7 read lines");

// Evaluates a condition that deletes lines. If the user previewed its effect under an older version
// of `field_rules`, a line must match under both the current rules and that version.
template <class Condition>
bool holds_as_previewed(std::uint32_t previewed_rules, const Condition& holds) {
  if (previewed_rules == field_rules) return holds();
  const auto [current, earlier] = added_formats::with_and_without(holds, previewed_rules);
  return current && earlier;
}

}  // namespace oklog
