#include "testing/history/output_oracle.h"

#include <utility>

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration recent_lines = 6min;
constexpr duration unsaved_progress = 3s;
// A store's position may be this much out of date, but it is used only after `position_wait`.
constexpr duration unshared_progress = 70s;
constexpr duration position_wait = 10min;
constexpr duration recovery = 1min;
constexpr unsigned deliveries_max = 6;

}  // namespace

std::string output_oracle::new_line(wall_time time, std::string_view word) {
  std::string line =
      format_rfc3339(time) + " " + std::string(word) + " " + std::to_string(lines_.size());
  lines_.emplace(line, time);
  return line;
}

void output_oracle::note_expired(wall_time time) {
  for (const auto& [line, timestamp] : lines_) {
    if (timestamp < time) expired_.insert(line);
  }
  std::erase_if(acknowledged_, [&](const std::string& line) { return lines_.at(line) < time; });
}

void output_oracle::add_output(const std::string& name, std::string word) {
  outputs_[name].word = std::move(word);
}

void output_oracle::end_fault(wall_time now) {
  if (fault_) fault_->to = now + recovery;
}

bool output_oracle::may_repeat(const ulid& id, wall_time confirmed, wall_time now) const {
  if (!fault_ || now > fault_->to) return false;
  const duration forgotten =
      now - fault_->from > position_wait ? unshared_progress : unsaved_progress;
  return from_unix_ms(static_cast<std::int64_t>(id.ms())) >= fault_->from - recent_lines ||
         confirmed >= fault_->from - forgotten;
}

result<> output_oracle::note_delivery(const std::string& name, const ulid& id,
                                      const std::string& line, bool confirmed, wall_time now) {
  output& out = outputs_.at(name);
  const auto broken = [&](const std::string& reason) {
    return fail(errc::corruption, "A5: the output " + name + " sent \"" + line + "\"" + reason);
  };
  if (!lines_.contains(line) || line.find(out.word) == line.npos)
    return broken(", which it does not select");
  ++deliveries_;
  delivery& record = out.records[id];
  if (record.times > 0) ++repeats_;
  if (++record.times > deliveries_max) return broken(" " + std::to_string(record.times) + " times");
  // After a power failure, an ingester may replay its queue and store expired lines a second time.
  const bool may_be_stored_again = expired_.contains(line) && fault_ && now <= fault_->to;
  if (record.confirmed && !may_be_stored_again && !may_repeat(id, *record.confirmed, now))
    return broken(" again, although it had sent that line at " + format_rfc3339(*record.confirmed));
  if (!confirmed) return {};
  if (!record.confirmed) record.confirmed = now;
  out.lines.insert(line);
  return {};
}

bool output_oracle::has_received(const std::string& name, const std::string& line) const {
  return outputs_.at(name).lines.contains(line);
}

std::string output_oracle::missing() const {
  for (const auto& [name, out] : outputs_) {
    for (const std::string& line : acknowledged_) {
      if (line.find(out.word) == line.npos || out.lines.contains(line)) continue;
      return std::string("the output ").append(name).append(" has not sent \"").append(line) + "\"";
    }
  }
  return "";
}

}  // namespace oklog::history
