#include "oklog/query/sort/sort_request.h"

#include "oklog/base/ascii.h"
#include "oklog/base/size_text.h"
#include "oklog/base/text.h"
#include "oklog/query/grouping.h"

namespace oklog {
namespace {

constexpr std::string_view natural_prefix = "natural(";

}  // namespace

sort_request sort_request::in_natural_order() const {
  return {std::string(natural_prefix) + field_name() + ")", ascending, limit};
}

bool sort_request::is_natural() const {
  return field.size() > natural_prefix.size() + 1 && field.starts_with(natural_prefix) &&
         field.ends_with(')');
}

std::string sort_request::field_name() const {
  if (!is_natural()) return field;
  return field.substr(natural_prefix.size(), field.size() - natural_prefix.size() - 1);
}

result<sort_request> sort_request::parse(std::string_view text, std::uint64_t limit) {
  text = trim(text);
  // A space is accepted too, as in SQL.
  const std::size_t separator = text.find_last_of(": ");
  const std::string direction =
      separator == text.npos ? "" : fold_ascii(text.substr(separator + 1));
  if (direction == "asc" || direction == "desc") text = trim(text.substr(0, separator));
  if (text.empty() || text.size() > group_name_bytes_max || text.find(',') != text.npos) {
    return fail(errc::invalid, "expected the name of one field, as in took or took:asc");
  }
  if (limit == 0 || limit > sorted_lines_max) {
    return fail(errc::invalid,
                "a sorted result can have from 1 to " + with_commas(sorted_lines_max) + " lines");
  }
  return sort_request{std::string(text), direction == "asc", limit};
}

}  // namespace oklog
