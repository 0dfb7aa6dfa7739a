#include "cmd/oklog/query/seen_records.h"

#include <algorithm>

#include "cmd/oklog/printer.h"

namespace oklog::cmd {
namespace {

ulid overlap_before(std::uint64_t ms) {
  constexpr auto overlap = static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(follow_overlap).count());
  return ulid::lowest(ms > overlap ? ms - overlap : 0);
}

std::uint64_t ms_of(wall_time t) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(t), 0)) & ulid::ms_max;
}

}  // namespace

bool seen_records::is_new(std::string_view line, wall_time now) {
  const std::string_view text = ulid_text_of(line);
  const auto id = parse_ulid(text);
  if (!id) return true;
  const auto behind = static_cast<std::size_t>(text.data() + text.size() - line.data());
  begin_ = std::max(begin_, overlap_before(std::min(id->ms(), ms_of(now))));
  return given_.add(*id, line.substr(behind));
}

void seen_records::caught_up(wall_time now) {
  begin_ = std::max(begin_, overlap_before(ms_of(now)));
}

void seen_records::begin_at(const ulid& begin) {
  first_wanted_ = std::max(first_wanted_, begin);
  begin_ = std::max(begin_, begin);
}

void seen_records::go_back(const ulid& from) {
  begin_ = std::max(first_wanted_, std::min(begin_, from));
}

}  // namespace oklog::cmd
