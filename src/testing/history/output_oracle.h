// Checks the lines that a destination receives against rule A5. Every acknowledged line must
// arrive, and a line may be repeated only if it was recent when a fault began. This code does no
// I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/base/time.h"
#include "oklog/base/ulid.h"

namespace oklog::history {

class output_oracle {
 public:
  // Returns a new line that begins with this timestamp and contains `word`.
  std::string new_line(wall_time time, std::string_view word);
  void note_acknowledged(const std::string& line) { acknowledged_.insert(line); }
  // Stops expecting the lines before `time`, because their retention period has been shortened.
  void note_expired(wall_time time);
  // The output selects all lines that contain `word`.
  void add_output(const std::string& name, std::string word);

  void begin_fault(wall_time now) { fault_ = {now, wall_time::max()}; }
  void end_fault(wall_time now);
  // `confirmed` is false if the output may not have received the response. Fails with `corruption`
  // if the delivery breaks the rule.
  result<> note_delivery(const std::string& name, const ulid& id, const std::string& line,
                         bool confirmed, wall_time now);

  bool has_received(const std::string& name, const std::string& line) const;
  // Describes an acknowledged line that an output has yet to send, or returns an empty string.
  std::string missing() const;
  std::uint64_t lines() const { return lines_.size(); }
  std::uint64_t deliveries() const { return deliveries_; }
  std::uint64_t repeats() const { return repeats_; }

 private:
  struct delivery {
    std::optional<wall_time> confirmed;  // When the line was first sent and confirmed.
    unsigned times = 0;
  };
  struct output {
    std::string word;
    std::map<ulid, delivery> records;
    std::set<std::string> lines;
  };
  struct period {
    wall_time from;
    wall_time to;
  };

  bool may_repeat(const ulid& id, wall_time confirmed, wall_time now) const;

  std::map<std::string, wall_time> lines_;
  std::set<std::string> acknowledged_;
  std::set<std::string> expired_;
  std::map<std::string, output> outputs_;
  std::optional<period> fault_;  // The most recent fault.
  std::uint64_t deliveries_ = 0;
  std::uint64_t repeats_ = 0;
};

}  // namespace oklog::history
