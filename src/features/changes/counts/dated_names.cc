#include "features/changes/counts/dated_names.h"

#include <algorithm>
#include <vector>

#include "oklog/base/text.h"
#include "oklog/query/pattern_list.h"

namespace oklog::changes {
namespace {

constexpr std::string_view date_separators = "-_./:T";

// In the layout, '9' stands for any digit and '-' for any separator.
bool begins_with_layout(std::string_view text, std::string_view layout) {
  return std::ranges::equal(text.substr(0, layout.size()), layout, [](char c, char wanted) {
    if (wanted == '-') return date_separators.contains(c);
    return wanted == '9' ? is_digit(c) : c == wanted;
  });
}

// Returns the length of the date at the start of the text, including any time or sequence number
// that follows it, or 0 if there is no date.
std::size_t leading_date_size(std::string_view text) {
  if (!begins_with_layout(text, "2099-99") && !begins_with_layout(text, "20999999") &&
      !begins_with_layout(text, "99-99-2099")) {
    return 0;
  }
  std::size_t size = 0;
  while (begins_with_layout(text.substr(size), "9") || begins_with_layout(text.substr(size), "-9"))
    ++size;
  return size;
}

// Returns the parts of a file's name before, between and after its dates.
std::vector<std::string_view> parts_around_dates(std::string_view name) {
  if (!name.contains('/') && !name.contains(".log"))
    return {name};
  std::vector<std::string_view> parts;
  std::size_t begin = 0;
  for (std::size_t at = 0; at < name.size(); ++at) {
    const bool begins_number = at == 0 || !is_digit(name[at - 1]);
    const std::size_t size = begins_number ? leading_date_size(name.substr(at)) : 0;
    if (size == 0) continue;
    parts.push_back(name.substr(begin, at - begin));
    at += size;
    begin = at;
  }
  parts.push_back(name.substr(begin));
  return parts;
}

}  // namespace

std::string without_dates(std::string_view service) {
  std::string name;
  for (const std::string_view part : parts_around_dates(service)) name.append(part).append("*");
  name.pop_back();
  return name;
}

std::string regex_for_any_date(std::string_view service) {
  std::string regex;
  for (const std::string_view part : parts_around_dates(service))
    regex.append(regex.empty() ? "^" : "[0-9][-_./:T0-9]{6,}").append(escape_regex(part));
  return regex + "$";
}

}  // namespace oklog::changes
