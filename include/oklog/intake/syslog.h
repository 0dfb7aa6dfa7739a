// Turns syslog messages into records.
//
// The message becomes the line's text, and the host and program become labels. The PID, structured
// data and level are appended as key=value, except that no level is added if the text names one.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "oklog/base/time_zone.h"
#include "oklog/intake/message_reader.h"

namespace oklog::intake {

enum class syslog_dates : std::uint8_t {
  refined,     // Messages within the same second are ordered by their arrival time.
  as_written,  // A message that is sent again gets the same timestamp.
  ignored,
};

struct syslog_parse_options {
  bool logplex = false;  // Heroku's HTTPS drains omit the field for structured data.
  syslog_dates dates = syslog_dates::refined;
  std::vector<label> labels;  // These override the labels from a message.
  time_zone node_zone = {};   // A sender whose zone cannot be inferred may be in this zone.
};

// Reads the messages of all senders of one port, and remembers their time zones.
class syslog_reader final : public message_reader {
 public:
  explicit syslog_reader(syslog_parse_options terms = {});
  ~syslog_reader() override;

  void begin(delivery& to, std::string_view peer, wall_time now) override;
  // Accepts any input. Text that is not syslog is stored as a plain line.
  void read(std::string_view message) override;

 private:
  struct memory;
  std::unique_ptr<memory> m_;
};

}  // namespace oklog::intake
