// A request to Loki's read API: the parameters of its form body and URL, and the headers that
// matter. Errors are invalid, with a message for the client.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "features/loki/routes/loki_question.h"
#include "oklog/http/message.h"

namespace oklog::api::loki {

class request {
 public:
  // `r` outlives the result.
  static result<request> read(const http::request& r, wall_time now);

  const http::request& raw() const { return *raw_; }
  const asker& by() const { return by_; }

  // The first value of that name. Empty if it is missing.
  std::string_view text(std::string_view name) const;
  std::vector<std::string_view> texts(std::string_view name) const;

  // These give `fallback` if the parameter is missing or empty.
  result<std::int64_t> integer(std::string_view name, std::int64_t fallback) const;
  result<wall_time> time(std::string_view name, wall_time fallback) const;
  // A number of seconds, or a duration with units.
  result<duration> length(std::string_view name, duration fallback) const;

  // `start`, or else `since` (an hour) before `end` or now, whichever is earlier.
  result<wall_time> start(wall_time end) const;
  // From that to `end`, which is now by default.
  result<time_range> range() const;
  // `step`, which is positive and divides the range into at most logql::points_max parts.
  result<duration> step(const time_range& over) const;

 private:
  explicit request(const http::request& r) : raw_(&r) {}

  const http::request* raw_;
  std::vector<http::parameter> form_;
  asker by_;
};

// The refusal of a limit above lines_max.
error too_many_lines(std::size_t limit);

}  // namespace oklog::api::loki
