// Parses one syslog message: RFC 5424, RFC 3164, and the variants that programs and network devices
// send.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "oklog/base/date_text.h"

namespace oklog::intake {

struct syslog_date {
  date_text written;
  bool clock_is_set = true;  // Cisco flags an unset clock, as in "*Mar  1 00:00:07".
};

// Returns Unix seconds as if the zone were UTC, or nullopt if the date does not exist. A date
// without a year gets the year that puts it closest to `near`.
std::optional<std::int64_t> seconds_of(const date_text& date, std::int64_t near);

// The parts of a message, as views into its text. Missing parts are empty.
struct syslog_message {
  std::optional<unsigned> severity;  // 0 is the most severe, and 7 is debug.
  unsigned facility = 0;
  std::optional<syslog_date> date;
  std::string_view host;
  std::string_view app;
  std::string_view pid;
  std::string_view id;        // The MSGID of RFC 5424.
  std::string_view data;      // The structured data, including its brackets.
  std::string_view sequence;  // A network device's message counter.
  std::string_view text;      // The remaining text, which is the message itself.
};

// If `logplex` is true, the text directly follows the MSGID.
syslog_message read_syslog_message(std::string_view line, bool logplex = false);

// Iterates over structured data: [ID NAME="VALUE" ...][...].
class syslog_params {
 public:
  explicit syslog_params(std::string_view data) : rest_(data) {}
  struct param {
    std::string_view id;
    std::string_view name;
    std::string_view value;  // Still contains the escapes \", \\ and \].
  };
  std::optional<param> next();

 private:
  std::string_view rest_;
  std::string_view id_;
};

}  // namespace oklog::intake
