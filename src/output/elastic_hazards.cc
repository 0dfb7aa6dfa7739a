#include "output/elastic_hazards.h"

#include <algorithm>

#include "oklog/base/hash.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"

namespace oklog::output {
namespace {

// Each dot in a name adds a level. The servers' default limit is 20, but OpenSearch builds the
// whole mapping before it checks that limit, which takes minutes for a few thousand levels.
constexpr std::size_t field_depth_max = 50;
// A string counts twice towards the limit of 1,000, because it also gets a keyword field.
constexpr std::size_t line_fields_max = 300;

bool has_control(std::string_view text) {
  return std::ranges::any_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x20; });
}

bool has_only_json_escapes(std::string_view text) {
  constexpr std::string_view letters = "\"\\/bfnrtu";
  for (std::size_t at = text.find('\\'); at != std::string_view::npos;
       at = text.find('\\', at + 2)) {
    if (at + 1 == text.size() || letters.find(text[at + 1]) == std::string_view::npos) return false;
    if (text[at + 1] == 'u' && !parse_number<unsigned>(text.substr(at + 2, 4), 16)) return false;
  }
  return true;
}

}  // namespace

// The default formats include 2026-12, 2026/12/01 10:00:00 and 2026-12-01T10:00:00.5+01:00.
bool resembles_date(std::string_view text) {
  constexpr std::size_t year_digits = 4;
  text = trim_left(text, "+-");
  const std::string_view rest = trim_left(text, "0123456789");
  if (text.size() - rest.size() < year_digits || rest.empty()) return false;
  if (rest.front() != '-' && rest.front() != '/' && rest.front() != 'T') return false;
  if (rest.find_first_not_of("0123456789-/:.,+TZ ") == std::string_view::npos) return true;
  // An ISO timestamp can also end with the name of a time zone.
  return rest.contains('T') && !rest.contains(' ');
}

bool elastic_hazards::readable(const json_object& json, std::string_view text) {
  text_ = text;
  texts_.clear();
  members_.clear();
  paths_.clear();
  if (!valid_utf8(text) || (has_control(text) && !json::accept(text))) return false;
  if (json.any_escape() && !has_only_json_escapes(text)) return false;
  if (!visit(json, 0, json.end(), true, 0, 0)) return false;
  std::ranges::sort(members_);
  return std::ranges::adjacent_find(members_) == members_.end();
}

bool elastic_hazards::too_wide() {
  if (paths_.size() <= line_fields_max) return false;
  std::ranges::sort(paths_);
  paths_.erase(std::unique(paths_.begin(), paths_.end()), paths_.end());
  return paths_.size() > line_fields_max;
}

// Visits the members of an object or, if `named` is false, the elements of an array. The recursion
// is limited by the depth that `json_object` accepts.
// NOLINTNEXTLINE(misc-no-recursion)
bool elastic_hazards::visit(const json_object& json, std::size_t first, std::size_t end, bool named,
                            std::uint64_t path, std::size_t depth) {
  for (std::size_t n = first; n < end; n = json[n].next) {
    const json_node& node = json[n];
    // NaN and Infinity are parsed as strings without quotes.
    if (node.kind == json_kind::text && text_[node.begin - 1] != '"') return false;
    std::uint64_t own_path = path;
    std::size_t own_depth = depth;
    if (named) {
      std::string_view name = texts_.decoded(json.name(node));
      // With `first` as the seed, short names in different objects could have the same hash.
      members_.push_back(xxh3_64(name) + first);
      do {
        if (++own_depth > field_depth_max) return false;
        own_path = xxh3_64(take_until(name, '.'), own_path);
        paths_.push_back(own_path);
      } while (!name.empty());
    }
    const bool object = node.kind == json_kind::object;
    if (node.holds_others() && !visit(json, n + 1, node.next, object, own_path, own_depth)) {
      return false;
    }
  }
  return true;
}

}  // namespace oklog::output
