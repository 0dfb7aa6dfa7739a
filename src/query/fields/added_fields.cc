#include "oklog/query/added_fields.h"

#include <algorithm>

namespace oklog {
namespace {

// The position of the quote that closes a string; the text's size if there is none.
std::size_t end_of_added_string(std::string_view text) {
  std::size_t at = 1;
  while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2 : 1;
  return std::min(at, text.size());
}

}  // namespace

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

// The reverse of intake::append_field(). A text filter may have left words that are no fields.
void added_fields::read_written(std::string_view text) {
  while (!text.empty()) {
    const std::size_t name_end = text.find_first_of("= ");
    if (name_end == text.npos) return;
    const std::string_view name = text.substr(0, name_end);
    const bool has_value = text[name_end] == '=';
    text.remove_prefix(name_end + 1);
    if (!has_value) continue;
    const bool quoted = text.starts_with('"');
    const std::size_t end = quoted ? end_of_added_string(text) : text.find(' ');
    const std::string_view value =
        quoted ? texts_.decoded(text.substr(1, end - 1)) : text.substr(0, end);
    if (!name.empty()) fields_.push_back({name, value});
    text.remove_prefix(end < text.size() ? end + 1 : text.size());
  }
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
