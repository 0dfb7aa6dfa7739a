#include "store/scan/columns/template_shapes.h"

#include <algorithm>
#include <vector>

#include "oklog/base/text.h"
#include "store/scan/block_pattern_counts.h"
#include "store/scan/columns/template_groups.h"

namespace oklog {
namespace {

struct shaped_group {
  std::uint32_t lines = 0;
  std::uint32_t kind = 0;  // The kind of the last line.
  std::string_view last_line;
  bool may_differ = false;
  std::vector<std::uint32_t> copied_bytes;

  bool needs_text() const { return may_differ || !copied_bytes.empty(); }
};

class template_shaper {
 public:
  template_shaper(columns::reader& block, std::span<const std::uint32_t> lines,
                  const template_groups& groups)
      : block_(block), lines_(lines), groups_(groups), shaped_(groups.last_lines.size()) {}

  result<> shape_last_lines();
  result<std::string> shape_other_lines();

 private:
  std::uint32_t kind_in_group(std::uint32_t number, std::string_view line);

  columns::reader& block_;
  std::span<const std::uint32_t> lines_;
  const template_groups& groups_;
  std::vector<shaped_group> shaped_;
  block_pattern_counts::encoder encoder_;
  std::string last_text_;
  value_dictionary variants_;  // A key is a group's number and the copied bytes of a line.
  std::vector<std::uint32_t> variant_kinds_;
  std::string key_;
};

result<> template_shaper::shape_last_lines() {
  for (const std::uint32_t group : groups_.of_line) ++shaped_[group].lines;
  std::vector<std::uint32_t> last_lines;
  std::vector<shaped_group*> in_order;
  for (std::size_t i = 0; i < lines_.size(); ++i) {
    if (groups_.last_lines[groups_.of_line[i]] != lines_[i]) continue;
    last_lines.push_back(lines_[i]);
    in_order.push_back(&shaped_[groups_.of_line[i]]);
  }
  TRY(block_.some_lines(last_lines, last_text_));
  std::string_view rest = last_text_;
  for (shaped_group* const group : in_order) {
    const std::string_view line = group->last_line = take_until(rest, '\n');
    group->kind = encoder_.kind_of(line, false);
    if (group->lines == 1) continue;
    const masked_line shape = encoder_.shape_of(group->kind);
    group->may_differ = may_differ_in_group(line, shape);
    if (!group->may_differ) group->copied_bytes = find_copied_bytes(line, shape.text);
  }
  return {};
}

result<std::string> template_shaper::shape_other_lines() {
  std::vector<std::uint32_t> needed;
  for (std::size_t i = 0; i < lines_.size(); ++i) {
    if (shaped_[groups_.of_line[i]].needs_text()) needed.push_back(lines_[i]);
  }
  std::string text;
  TRY(block_.some_lines(needed, text));
  std::string_view rest = text;
  std::vector<std::uint32_t> kinds(block_.lines());
  for (std::size_t i = 0; i < lines_.size(); ++i) {
    const std::uint32_t number = groups_.of_line[i];
    const shaped_group& group = shaped_[number];
    const std::string_view line = group.needs_text() ? take_until(rest, '\n') : group.last_line;
    const std::uint32_t kind = group.needs_text() ? kind_in_group(number, line) : group.kind;
    kinds[lines_[i]] = kind;
    // The last call for a kind is for its last line, which is also the last line of its group.
    encoder_.set_example(kind, line);
  }
  return encoder_.finish(kinds);
}

std::uint32_t template_shaper::kind_in_group(std::uint32_t number, std::string_view line) {
  const shaped_group& group = shaped_[number];
  if (group.may_differ || line.size() != group.last_line.size())
    return encoder_.kind_of(line, false);
  key_.clear();
  put_int(key_, number);
  for (const std::uint32_t at : group.copied_bytes) key_ += line[at];
  const std::uint32_t variant = variants_.add(key_);
  if (variant == variant_kinds_.size()) {
    const auto is_same = [&](std::uint32_t at) { return line[at] == group.last_line[at]; };
    variant_kinds_.push_back(std::ranges::all_of(group.copied_bytes, is_same)
                                 ? group.kind
                                 : encoder_.kind_of(line, false));
  }
  return variant_kinds_[variant];
}

}  // namespace

result<std::optional<std::string>> encode_template_shapes(columns::reader& block,
                                                          std::span<const std::uint32_t> lines) {
  TRY_LET(const std::optional<template_groups> groups, group_by_template(block, lines));
  if (!groups) return std::optional<std::string>();
  template_shaper shaper(block, lines, *groups);
  TRY(shaper.shape_last_lines());
  TRY_LET(std::string encoded, shaper.shape_other_lines());
  return std::optional(std::move(encoded));
}

}  // namespace oklog
