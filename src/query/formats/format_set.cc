#include "oklog/query/formats/format_set.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "oklog/base/ascii.h"
#include "oklog/base/assert.h"
#include "oklog/base/edit_distance.h"
#include "oklog/base/text.h"
#include "oklog/query/formats/builtin_texts.h"
#include "oklog/query/terminal.h"

namespace oklog {
namespace {

const format_ptr& format_named(std::span<const format_ptr> sorted, std::string_view name) {
  static const format_ptr missing;
  const auto found = std::ranges::lower_bound(sorted, name, std::less<>(), &log_format::name);
  return found != sorted.end() && (*found)->name() == name ? *found : missing;
}

}  // namespace

std::span<const format_ptr> builtin_formats() {
  static const std::vector<format_ptr> formats = [] {
    std::vector<format_ptr> all;
    for (const std::string_view text : builtin_format_texts) {
      result<format_ptr> format = parse_format_definition(std::string(text));
      ASSERT(format.has_value(), "a built-in log format is invalid");
      all.push_back(std::move(*format));
    }
    std::ranges::sort(all, {}, &log_format::name);
    return all;
  }();
  return formats;
}

bool is_builtin_format(std::string_view name) {
  return format_named(builtin_formats(), name) != nullptr;
}

result<format_set> format_set::make(std::vector<format_ptr> custom) {
  if (custom.size() > custom_formats_max) {
    return fail(errc::invalid,
                "there can be at most " + std::to_string(custom_formats_max) + " custom formats");
  }
  std::ranges::sort(custom, {}, &log_format::name);
  const auto repeated = std::ranges::adjacent_find(custom, {}, &log_format::name);
  if (repeated != custom.end()) {
    return fail(errc::invalid, "the format " + (*repeated)->name() + " is defined twice");
  }
  for (const format_ptr& format : custom) {
    if (!is_builtin_format(format->name())) continue;
    return fail(errc::invalid, format->name() + " is a built-in format. Choose another name");
  }
  format_set set;
  set.custom_ = std::make_shared<const std::vector<format_ptr>>(std::move(custom));
  return set;
}

format_set format_set::only(std::vector<format_ptr> formats) {
  std::ranges::sort(formats, {}, &log_format::name);
  format_set set;
  set.custom_ = std::make_shared<const std::vector<format_ptr>>(std::move(formats));
  set.has_builtin_ = false;
  return set;
}

std::span<const format_ptr> format_set::custom() const {
  return custom_ ? *custom_ : std::span<const format_ptr>();
}

std::vector<format_ptr> format_set::all() const {
  std::vector<format_ptr> formats(custom().begin(), custom().end());
  if (has_builtin_) std::ranges::copy(builtin_formats(), std::back_inserter(formats));
  return formats;
}

const format_ptr& format_set::find(std::string_view name) const {
  const format_ptr& own = format_named(custom(), name);
  return own || !has_builtin_ ? own : format_named(builtin_formats(), name);
}

result<format_ptr> format_set::require(std::string_view name) const {
  if (const format_ptr& format = find(name)) return format;
  const std::string typed = fold_ascii(name.substr(0, 64));
  std::vector<std::string> names;
  std::vector<std::string> similar;
  for (const format_ptr& format : all()) {
    names.push_back(format->name());
    if (edit_distance(format->name(), typed) <= 2 || format->is_hinted_by(typed)) {
      similar.push_back(format->name());
    }
  }
  return fail(errc::invalid,
              "there is no log format named \"" + excerpt(name, 64) + "\". " +
                  (similar.empty() ? "The formats are " + join_with(names, ", ")
                                   : "Did you mean " + join_with(similar, " or ") + "?"));
}

format_choice format_choice::forced(format_ptr format) {
  format_choice choice;
  choice.forced_ = std::move(format);
  choice.is_forced_ = true;
  return choice;
}

const std::string* format_label_of(const label_set* labels) {
  for (const std::string_view label_name : format_labels) {
    const std::string* const name = labels != nullptr ? labels->find(label_name) : nullptr;
    if (name != nullptr) return name;
  }
  return nullptr;
}

const log_format* format_choice::format_of(const label_set* labels) const {
  if (is_forced_) return forced_.get();
  const std::string* const name = format_label_of(labels);
  return name != nullptr ? known_.find(*name).get() : nullptr;
}

bool format_choice::has_field(const label_set* labels, std::string_view name) const {
  const log_format* const format = format_of(labels);
  return format != nullptr && format->has_field(name);
}

std::vector<const log_format*> format_choice::with_field(std::string_view name) const {
  std::vector<const log_format*> found;
  const auto add = [&](std::span<const format_ptr> formats) {
    for (const format_ptr& format : formats) {
      if (format && format->has_field(name)) found.push_back(format.get());
    }
  };
  add(is_forced_ ? std::span(&forced_, 1) : known_.custom());
  if (!is_forced_ && known_.has_builtin()) add(builtin_formats());
  return found;
}

}  // namespace oklog
