#include "oklog/query/added_fields.h"

#include "oklog/record/added_pairs.h"

namespace oklog {

std::string_view bare_line(const record_view& r, std::string& room) {
  if (r.added.size == 0 && r.added.line_end == 0) return r.text;
  const std::string_view before = r.text.substr(0, r.added.begin);
  const std::string_view after = r.text.substr(r.added.begin + r.added.size);
  if (r.added.line_end == 0 && after.empty()) return before;
  if (r.added.line_end == 0 && before.empty()) return after;
  room.assign(before).append(after);
  r.added.append_line_end(room);
  return room;
}

const std::vector<added_field>& added_fields::of(const record_view& r) {
  fields_.clear();
  texts_.clear();
  if (r.added.cut == 0) read_written(r.text.substr(r.added.begin, r.added.size));
  if (r.added.repeated != 0) read_repeated(r);
  return fields_;
}

void added_fields::read_written(std::string_view text) {
  for_each_added_pair(text, [this](std::string_view name, std::string_view value, bool quoted) {
    fields_.push_back({name, quoted ? texts_.decoded(value) : value});
  });
}

void added_fields::read_repeated(const record_view& r) {
  const std::size_t at = r.added.size > 0 ? r.added.begin + r.added.size : find_object(r.text);
  if (r.continuation || at == r.text.npos || !json_.read(r.text.substr(at))) return;
  const auto plain = [this](std::string_view written) {
    return json_.any_escape() ? texts_.decoded(written) : written;
  };
  std::uint64_t members = r.added.repeated;
  for (std::size_t n = 0; n < json_.end() && members != 0; n = json_[n].next, members >>= 1) {
    const json_node& member = json_[n];
    if ((members & 1) == 0 || member.holds_others()) continue;
    fields_.push_back({plain(json_.name(member)), plain(json_.value(member))});
  }
}

}  // namespace oklog
