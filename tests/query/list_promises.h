// What holds for every list, whatever its file and the lines: for a property test and a fuzz
// target.
#pragma once

#include <string>
#include <vector>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/query/list_file.h"
#include "oklog/query/terminal.h"
#include "query/lists/word_edges.h"

namespace oklog::test {

// Whether an escape for something else than a letter or digit ends `before`.
inline bool ends_in_escape(std::string_view before) {
  const auto coded = [before](std::string_view head, std::size_t digits) {
    if (before.size() < head.size() + digits) return false;
    const std::string_view escape = before.substr(before.size() - head.size() - digits);
    const auto code = parse_number<std::uint16_t>(escape.substr(head.size()), 16);
    return escape.starts_with(head) && code &&
           (*code >= 0x80 || !is_alphanumeric(static_cast<char>(*code)));
  };
  if (coded("%", 2) || coded("\\x", 2) || coded("\\u", 4)) return true;
  if (before.ends_with("\\n") || before.ends_with("\\r") || before.ends_with("\\t")) return true;
  if (!before.ends_with('m') && !before.ends_with('K')) return false;
  const std::string_view open = trim_right(before.substr(0, before.size() - 1), "0123456789;");
  if (!open.ends_with('[') || before.size() - open.size() >= 40) return false;
  const std::string_view head = open.substr(0, open.size() - 1);
  for (const char* escape : {"\x1b", "%1b", "%1B", "\\x1b", "\\x1B", "\\u001b", "\\u001B"}) {
    if (head.ends_with(escape)) return true;
  }
  return false;
}

// One entry at a time, one position at a time.
inline std::vector<std::uint32_t> entries_found_slowly(const entry_list& list,
                                                       std::string_view line) {
  const bool exact = list.mode() == list_mode::exact;
  const std::string text = exact ? std::string(line) : fold_ascii(line);
  std::vector<std::uint32_t> found;
  for (std::uint32_t i = 0; i < list.size(); ++i) {
    for (std::size_t at = text.find(list[i]); at != text.npos; at = text.find(list[i], at + 1)) {
      const bool begins = at == 0 || !is_alphanumeric(line[at]) || !is_alphanumeric(line[at - 1]) ||
                          ends_in_escape(line.substr(0, at));
      if (!exact && !(begins && stands_by_itself(line, at, list[i]))) continue;
      found.push_back(i);
      break;
    }
  }
  return found;
}

// Empty if all is well.
inline std::string broken_list_promise(const std::string& file, const list_format& format,
                                       std::string_view lines) {
  const auto read = read_list_file(file, format);
  if (!read) return read.error().what == printable(read.error().what) ? "" : "errors are printable";
  for (const std::string& note : read->notes) {
    if (note != printable(note)) return "notes are printable";
  }
  const auto list = entry_list::parse(read->text, "name");
  if (!list) return "what was read is canonical: " + list.error().what;
  if ((*list)->size() != read->entries) return "the entries are counted";
  std::vector<std::uint32_t> found;
  std::size_t first = lines.npos;  // the first line with an entry
  for (const std::string_view line : split(lines, '\n')) {
    (*list)->find_all(line, found);
    if (found != entries_found_slowly(**list, line)) return "all entries in " + excerpt(line);
    if ((*list)->occurs_in(line) == found.empty()) return "any entry in " + excerpt(line);
    if (!found.empty() && first == lines.npos) {
      first = static_cast<std::size_t>(line.data() - lines.data());
    }
  }
  const std::size_t at = (*list)->find(lines, 0);
  const bool in_first =
      at == lines.npos ? first == at : at >= first && at < lines.find('\n', first);
  return in_first ? "" : "a text is searched like its lines";
}

}  // namespace oklog::test
