// Tracks the log format of one file, container stream or pipe while its lines are read (rule K56).
// This code does no I/O.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "oklog/input/input.h"
#include "oklog/query/formats/format_recognizer.h"

namespace oklog::input {

// A source's name can suggest a format that its lines never have, as with nginx's access log. The
// search then ends after this many bytes, unless the source is a syslog file.
inline constexpr std::uint64_t hinted_search_bytes_max = std::uint64_t{1024} * 1024;

// Describes how an input gets its formats. It is a copy, so other threads may use it.
struct format_setting {
  format_set known = {};
  std::uint64_t fingerprint = 1;  // See agent_formats::fingerprint().
  std::string choice = {};        // A format's name, "none", or empty to recognize the format.
  std::string hint = {};          // The file's path or the container's names.
};

// Returns the setting without a hint. An `oklog.format` label in `labels`, or among the agent's
// labels, takes precedence over `choice`.
format_setting make_format_setting(const sink& to, std::string_view choice,
                                   std::span<const label> labels);

// The part of a stream_format that is saved with a file's position.
struct saved_format {
  std::uint64_t name_hash = 0;  // 0 means that no format was recognized.
  // The fingerprint of the formats among which the search has ended, or 0 if it has not ended.
  std::uint64_t searched = 0;
  friend bool operator==(const saved_format&, const saved_format&) = default;
};

// A value that is cheap to copy, so a read can examine lines that it does not consume.
class stream_format {
 public:
  stream_format() = default;
  explicit stream_format(saved_format saved) : saved_(saved) {}

  // Call this before each read. If the custom formats have changed, a new search begins. A format
  // that was recognized earlier stays in effect, unless that search finds a custom format.
  void update(const format_setting& setting);
  // Continues the search, if there is one. If the stream gets its first format, returns the offset
  // of the line that identified it. Otherwise returns 0.
  std::size_t examine(std::string_view lines);

  // Returns null if the stream has no format, or if update() has not been called.
  const format_ptr& format() const { return format_; }
  // Returns the format that the stream would have after update().
  format_ptr format_under(const format_setting& setting) const;
  const saved_format& saved() const { return saved_; }

  friend bool operator==(const stream_format&, const stream_format&) = default;

 private:
  saved_format saved_;
  format_ptr format_;
  std::uint64_t fingerprint_ = 0;                    // The fingerprint that update() last saw.
  std::shared_ptr<const format_recognizer> search_;  // Null if no search is in progress.
  std::uint64_t bytes_left_ = 0;                     // The search may examine this much more.
};

// Returns "" for null.
inline std::string_view name_of(const format_ptr& format) {
  return format ? std::string_view(format->name()) : std::string_view();
}

}  // namespace oklog::input
