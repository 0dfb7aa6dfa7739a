#include "oklog/query/line_templates.h"

#include <bit>
#include <vector>

#include "oklog/base/hash.h"
#include "oklog/query/value_dictionary.h"
#include "query/fields/variable_guards.h"
#include "query/fields/variable_marks.h"

namespace oklog {

// Each step replaces the `group` of every line with a number from a finer partition.
struct line_templates::state {
  struct known_template {
    std::string_view marked;
    std::uint64_t hash = 0;
    std::uint32_t lines = 0;
    bool is_guarded = false;
    variable_guards guards = {};
  };

  std::vector<known_template> number_templates(std::string_view text);
  void split_by_guards(const std::vector<known_template>& templates);
  void drop_single_lines();

  variable_marker marker;
  std::vector<grouped_line> lines;
};

std::vector<line_templates::state::known_template> line_templates::state::number_templates(
    std::string_view text) {
  const std::string_view marked_text = marker.mark(text);
  std::vector<known_template> templates;
  std::vector<std::uint32_t> slots(std::bit_ceil(2 * lines.size()), grouped_line::no_group);
  for (grouped_line& line : lines) {
    const auto offset = static_cast<std::size_t>(line.text.data() - text.data());
    const std::string_view marked = marked_text.substr(offset, line.text.size());
    const std::uint64_t hash = xxh3_64(marked);
    for (std::size_t probe = hash;; ++probe) {
      std::uint32_t& slot = slots[probe & (slots.size() - 1)];
      if (slot == grouped_line::no_group) {
        slot = static_cast<std::uint32_t>(templates.size());
        templates.push_back({marked, hash});
      } else if (templates[slot].hash != hash || templates[slot].marked != marked) {
        continue;
      }
      line.group = slot;
      ++templates[slot].lines;
      break;
    }
  }
  return templates;
}

void line_templates::state::split_by_guards(const std::vector<known_template>& templates) {
  value_dictionary groups;
  std::string key;
  for (grouped_line& line : lines) {
    const std::uint32_t number = std::exchange(line.group, grouped_line::no_group);
    if (!templates[number].is_guarded) continue;
    key.assign(reinterpret_cast<const char*>(&number), sizeof(number));
    templates[number].guards.append_properties(line.text, key);
    line.group = groups.add(key);
  }
}

void line_templates::state::drop_single_lines() {
  std::vector<std::uint32_t> numbers(lines.size(), 0);  // At first, these count the lines.
  for (const grouped_line& line : lines) {
    if (line.group != grouped_line::no_group) ++numbers[line.group];
  }
  std::uint32_t next = 0;
  for (std::uint32_t& number : numbers) number = number > 1 ? next++ : grouped_line::no_group;
  for (grouped_line& line : lines) {
    if (line.group != grouped_line::no_group) line.group = numbers[line.group];
  }
}

line_templates::line_templates() : state_(std::make_unique<state>()) {}
line_templates::~line_templates() = default;

std::span<const grouped_line> line_templates::list(const batch& records) {
  state_->lines.clear();
  records.for_each([this](const record_view& r) { state_->lines.push_back({r.text}); });
  return state_->lines;
}

std::span<const grouped_line> line_templates::group(const batch& records) {
  // Finding the guards costs about as much as parsing a line.
  constexpr std::uint32_t template_lines_min = 3;
  state& s = *state_;
  list(records);
  std::vector<state::known_template> templates = s.number_templates(records.text());
  for (state::known_template& one : templates) {
    one.is_guarded = one.lines >= template_lines_min && one.guards.plan(one.marked);
  }
  s.split_by_guards(templates);
  s.drop_single_lines();
  return s.lines;
}

}  // namespace oklog
