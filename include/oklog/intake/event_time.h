// Finds a log line's timestamp, either at the start of the line or in one of its first JSON or
// logfmt fields. This code does no I/O, so the caller supplies the file's modification time.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "oklog/base/date_text.h"
#include "oklog/base/time_zone.h"

namespace oklog {
class log_format;
}

namespace oklog::intake {

// Assigns timestamps to the lines of one file, in order. It tries the previous line's timestamp
// format first, because nearly every line uses the same format.
class event_time {
 public:
  // `written` is the file's modification time in Unix ms, or now for a live source. No line gets a
  // later timestamp, and a date without a year means the latest such day up to that time.
  // `zone` applies to timestamps without a time zone. Null means UTC.
  // `before` is the value of last() from the previous read of this file, or 0.
  explicit event_time(std::uint64_t written, std::shared_ptr<const time_zone> zone = nullptr,
                      std::uint64_t before = 0)
      : written_(written), zone_(std::move(zone)), last_(before) {}

  // Sets the order of day and month in dates such as 03/04/2026, as inferred from other lines.
  void set_slashes(date_text::order order) { slashes_ = order; }
  date_text::order slashes() const { return slashes_; }
  // Returns true if a date was ignored because the order of day and month is not known yet.
  bool unclear() const { return unclear_; }
  void reset_unclear() { unclear_ = false; }

  // Also accepts a time of day without a date at the start of a line. If `previous` is set, it is
  // the local time of the preceding line (see time_of_day.h), and the lines continue from there.
  // Otherwise, each line is assumed to be from the 24 hours before `written`.
  void accept_times_of_day(std::optional<std::int64_t> previous = std::nullopt) {
    accepts_times_of_day_ = true;
    previous_time_of_day_ = previous;
  }
  std::optional<std::int64_t> previous_time_of_day() const { return previous_time_of_day_; }

  // Makes entries get the timestamp that their log format identifies, if they have one. `format`
  // may be null, and must otherwise stay valid while lines are read.
  void set_format(const log_format* format) { format_ = format; }
  // After many lines without a timestamp, looks for one inside only every 64th line. Pushes need
  // this, because a push that is retried during an upgrade must get the same record IDs.
  void limit_search() { limits_search_ = true; }

  // Updates the modification time after the file has grown.
  void set_written(std::uint64_t ms) {
    written_ = ms;
    second_.reset();
  }

  // Returns the timestamp of a line or multi-line record in Unix ms. A line without a timestamp
  // gets the previous timestamp, or else the result of look_ahead(), or else `written`.
  std::uint64_t date(std::string_view line);
  // Finds the first timestamp in `lines`, to use for earlier lines that have none, like a banner.
  void look_ahead(std::string_view lines);

  // Works like date(), but returns nullopt for a line that has no timestamp of its own.
  std::optional<std::uint64_t> own_date(std::string_view line);
  // Returns the timestamp that the last call to own_date() lowered or ignored because it is later
  // than `written`. Returns 0 if the line had no such timestamp.
  std::uint64_t future_date() const { return future_; }

  // Returns the last timestamp that was read, or 0 if there is none yet.
  std::uint64_t last() const { return last_; }
  // If the last timestamp had no time zone, returns its local time in ms, interpreted as UTC.
  std::optional<std::int64_t> shown() const { return shown_; }

 private:
  // The format of a timestamp and its position in the line.
  struct place {
    std::uint8_t format = 0;
    // True for a bare number or a date after other words, which may be part of the message.
    bool weak = false;
    bool bracketed = false;  // It follows a "[" whose position varies, as in access logs.
    std::size_t at = 0;
  };

  // Caches a prefix such as "2026-12-21 06:45:07" and its value. Most lines are from the same
  // second as the previous line, so only their fraction needs to be parsed.
  struct named_second {
    std::array<char, 19> text{};
    bool utc = false;  // True if followed by "Z".
    std::uint64_t ms = 0;
  };

  bool read(std::string_view entry);
  bool read_by_format(std::string_view line);
  bool read_any(std::string_view line);
  bool read_again(std::string_view line);
  bool read_fields(std::string_view line);
  bool read_time_of_day(std::string_view line);
  bool read_at(std::string_view line, std::size_t at, bool weak, bool bracketed = false);
  bool read_behind_words(std::string_view line, std::size_t from);
  bool read_bracketed(std::string_view line);
  bool take(date_text date);
  bool put_in_order(date_text& date);
  std::int64_t utc_of(const date_text& date, std::int64_t shown) const;
  bool is_of_same_second(std::string_view date);
  void note_second(std::string_view date);

  std::uint64_t written_;
  std::shared_ptr<const time_zone> zone_;
  std::uint64_t last_;
  std::uint64_t first_ahead_ = 0;
  std::optional<std::int64_t> shown_;
  date_text::order slashes_ = date_text::order::unsaid;
  std::uint64_t future_ = 0;
  bool unclear_ = false;
  bool accepts_times_of_day_ = false;
  std::optional<std::int64_t> previous_time_of_day_;
  std::optional<place> known_;
  const log_format* format_ = nullptr;
  std::optional<place> known_in_format_;  // Like `known_`, for the timestamps of `format_`.
  bool format_time_leads_ = false;        // True if the last such timestamp began its line.
  bool limits_search_ = false;
  std::optional<named_second> second_;
  unsigned undated_ = 0;  // The number of lines since the last timestamp.
};

}  // namespace oklog::intake
