#include "features/changes/detectors/messages.h"

#include <map>

namespace oklog::changes {
namespace {

std::string shape_without_values(std::string_view shape) {
  std::string text;
  for (auto at = shape.find('='); at != shape.npos; at = shape.find('=')) {
    text.append(shape.substr(0, at + 1)).append(variable_mark);
    shape.remove_prefix(at + 1);
    const std::size_t quote = shape.starts_with('"') ? shape.find('"', 1) : shape.npos;
    // A quoted error is the point of a message, whereas a quoted name is just a value.
    const std::string_view before = std::string_view(text).substr(0, text.rfind('='));
    const bool is_error = names_failure(before.substr(before.rfind(' ') + 1));
    if (quote != shape.npos && is_error) text.append(shape.substr(0, quote));
    shape.remove_prefix(
        std::min(shape.find_first_of(" \n", quote == shape.npos ? 0 : quote), shape.size()));
  }
  return text.append(shape);
}

// Merges the shapes into families where possible. REQUIRES: they all have the same level.
std::vector<pattern_lines> patterns_of_shapes(const service_counts& service,
                                              const std::vector<std::size_t>& shapes) {
  std::vector<std::string_view> texts;
  texts.reserve(shapes.size());
  for (const std::size_t i : shapes) texts.emplace_back(service.shapes[i].text);
  std::vector<pattern_lines> patterns;
  std::vector<bool> in_family(shapes.size());
  for (const merged_pattern& family : merge_shapes(texts)) {
    const pattern_interval_counts& one = service.shapes[shapes[family.members.front()]];
    pattern_lines all{{family.id, family.text, one.level, one.is_access, {}}, {}, {}};
    for (const std::size_t m : family.members) {
      all.lines.add(prefix_sums(service.shapes[shapes[m]].lines));
      all.members.push_back(shapes[m]);
      in_family[m] = true;
    }
    patterns.push_back(std::move(all));
  }
  for (std::size_t m = 0; m < shapes.size(); ++m) {
    if (!in_family[m]) patterns.push_back(lines_of_shape(service, shapes[m]));
  }
  return patterns;
}

}  // namespace

pattern_lines message_lines::together() const {
  pattern_lines all = patterns.front();
  for (std::size_t i = 1; i < std::min(patterns.size(), joined_patterns_max); ++i) {
    const pattern_lines& one = patterns[i];
    all.shape.text = text;
    all.lines.add(one.lines);
    all.members.insert(all.members.end(), one.members.begin(), one.members.end());
    all.further_ids += "," + format(one.shape.id);
  }
  return all;
}

pattern_lines lines_of_shape(const service_counts& service, std::size_t index) {
  const pattern_interval_counts& shape = service.shapes[index];
  return {
      {shape.id, shape.text, shape.level, shape.is_access, {}}, prefix_sums(shape.lines), {index}};
}

std::vector<message_lines> group_messages(const service_counts& service) {
  std::map<line_level, std::vector<std::size_t>> by_level;
  for (std::size_t i = 0; i < service.shapes.size(); ++i) {
    by_level[service.shapes[i].level].push_back(i);
  }
  std::vector<message_lines> messages;
  for (const auto& [level, shapes] : by_level) {
    std::map<std::string, message_lines> by_text;
    for (pattern_lines& pattern : patterns_of_shapes(service, shapes)) {
      message_lines& message = by_text[shape_without_values(pattern.shape.text)];
      message.lines.add(pattern.lines);
      message.patterns.push_back(std::move(pattern));
    }
    for (auto& [text, message] : by_text) {
      message.text = text;
      messages.push_back(std::move(message));
    }
  }
  return messages;
}

}  // namespace oklog::changes
