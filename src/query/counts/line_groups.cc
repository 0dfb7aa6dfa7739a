#include "oklog/query/line_groups.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "query/counts/array_positions.h"

namespace oklog {
namespace {

// The maximum number of value pairs that each step tries for one line.
constexpr std::size_t value_pairs_max = std::size_t{1} << 20;

// Appends the cell followed by a comma.
void append_combined_cell(std::string& to, std::optional<std::string_view> value) {
  const auto special = [](char c) { return c == ',' || c == '"'; };
  if (value && (value->empty() || std::ranges::any_of(*value, special))) {
    to += '"';
    for (const char c : *value) to.append(c == '"' ? 2 : 1, c);
    to += '"';
  } else if (value) {
    to += *value;
  }
  to += ',';
}

std::vector<std::optional<std::string>> combined_cells(std::string_view text) {
  std::vector<std::optional<std::string>> cells(1);
  bool quoted = false;
  for (const char c : text) {
    std::optional<std::string>& cell = cells.back();
    if (c == ',' && !quoted) {
      cells.emplace_back();
      continue;
    }
    const bool literal = c != '"' || (cell && !quoted);  // A doubled quote gives one quote.
    if (c == '"') quoted = !quoted;
    if (!cell) cell.emplace();
    if (literal) cell->push_back(c);
  }
  return cells;
}

bool group_is_at(const line_groups::group& g, std::string_view path) {
  const auto agrees = [path](std::string_view own) { return paths_agree(own, path); };
  return g.paths.empty() || std::ranges::any_of(g.paths, agrees);
}

}  // namespace

std::vector<std::string> combined_fields(std::string_view name) {
  std::vector<std::string> fields;
  for (const std::string_view part : split(name, ',')) {
    if (!trim(part).empty()) fields.emplace_back(trim(part));
  }
  if (fields.empty() || name.find(',') == name.npos) fields.assign(1, std::string(name));
  return fields;
}

std::vector<combined_part> split_combined(std::string_view name, std::string_view value) {
  std::vector<std::string> fields = combined_fields(name);
  std::vector<std::optional<std::string>> cells = combined_cells(value);
  if (fields.front() == name || cells.size() != fields.size()) {
    return {{std::string(name), std::string(value)}};
  }
  std::vector<combined_part> parts(fields.size());
  for (std::size_t i = 0; i < parts.size(); ++i)
    parts[i] = {std::move(fields[i]), std::move(cells[i])};
  return parts;
}

bool line_groups::read(std::span<const std::vector<std::string_view>> found) {
  if (!by_) return true;
  found_ = found;
  std::uint32_t arrays = 0;
  for (std::size_t i = 0; i < by_->asked().size(); ++i) {
    if (found[i].size() > 1) arrays |= 1U << i;
  }
  plain_ = arrays == 0;
  if (plain_) {
    read_plain();
    return true;
  }
  whole_ = true;
  fields_.resize(by_->asked().size());
  const bool needs_places = by_->needs_places(arrays);
  for (std::size_t field = 0; field < fields_.size(); ++field) place(field, needs_places);
  for (std::size_t name = 0; name < by_->names().size(); ++name) combine(name);
  return whole_;
}

// Handles the common case of one group for each name, without allocating memory.
void line_groups::read_plain() {
  const auto value_of = [this](std::size_t field) {
    return found_[field].empty() ? std::nullopt : std::optional(found_[field].front());
  };
  for (std::size_t name = 0; name < by_->names().size(); ++name) {
    name_groups& to = names_[name];
    const std::size_t first = by_->first_field(name);
    const std::size_t whole_name = by_->first_field(name + 1) - 1;
    to.groups.resize(1);
    to.groups[0] = {value_of(whole_name)};
    if (to.groups[0].value || first == whole_name) continue;
    to.combinations.resize(1);
    std::string& text = to.combinations[0].text;
    text.clear();
    for (std::size_t field = first; field < whole_name; ++field)
      append_combined_cell(text, value_of(field));
    text.pop_back();
    if (text.find_first_not_of(',') != text.npos) to.groups[0].value = text;
  }
}

void line_groups::place(std::size_t field, bool needs_places) {
  std::span<const std::string_view> values = found_[field];
  std::span<const std::string_view> places;
  if (needs_places && found_.size() > fields_.size()) places = found_[fields_.size() + field];
  bool cut = false;
  for (auto* some : {&values, &places}) {
    if (some->size() < 2 || some->back() != more_values) continue;
    *some = some->first(some->size() - 1);
    cut = true;
  }
  const auto has_value = [](std::string_view at) { return at.starts_with('\1'); };
  const bool known = !places.empty() && !values.empty() &&
                     (cut || std::ranges::count_if(places, has_value) == std::ssize(values));
  if (cut || (needs_places && !known && values.size() > 1)) whole_ = false;
  std::vector<placed_value>& to = fields_[field];
  to.clear();
  if (known) {
    auto next = values.begin();
    for (const std::string_view at : places) {
      if (at.empty() || (has_value(at) && next == values.end())) break;
      to.push_back({has_value(at) ? std::optional(*next++) : std::nullopt, at.substr(1)});
    }
  } else {
    for (const std::string_view value : values) to.push_back({value, {}});
  }
  if (to.empty()) to.emplace_back();
}

void line_groups::combine(std::size_t name) {
  const std::size_t first = by_->first_field(name);
  const std::size_t whole_name = by_->first_field(name + 1) - 1;
  auto& [groups, all, paths] = names_[name];
  all.assign(1, {});
  if (first == whole_name || !found_[whole_name].empty()) {
    extend(all, whole_name, false);
  } else {
    for (std::size_t field = first; field < whole_name; ++field) extend(all, field, true);
    for (combination& c : all) c.text.pop_back();
  }
  if (name > 0) limit(all, names_[0].paths.size());
  for (const auto& values : std::span(fields_).last(by_->measured().size()))
    limit(all, values.size());
  if (all.empty()) all.emplace_back();
  std::sort(all.begin(), all.end());
  paths.clear();
  for (const combination& c : all) paths.emplace_back(c.path);
  groups.clear();
  for (std::size_t begin = 0, end = 0; begin < all.size(); begin = end) {
    const combination& c = all[begin];
    while (end < all.size() && all[end].any == c.any && all[end].text == c.text) ++end;
    groups.push_back({std::nullopt, std::span(paths).subspan(begin, end - begin)});
    if (c.any) groups.back().value = c.text;
  }
}

// Extends each combination with every value of the field that has a compatible array position.
void line_groups::extend(std::vector<combination>& all, std::size_t field, bool as_cell) {
  limit(all, fields_[field].size());
  std::vector<combination> longer;
  longer.reserve(fields_[field].size());
  for (const combination& before : all) {
    if (longer.size() >= group_values_max) {
      whole_ = false;
      break;
    }
    for (const auto& [value, path] : fields_[field]) {
      if (!paths_agree(before.path, path)) continue;
      combination& next = longer.emplace_back(before);
      next.any = next.any || value;
      if (!next.path.ends_with(path)) next.path += path;
      if (as_cell) {
        append_combined_cell(next.text, value);
      } else {
        next.text = value.value_or("");
      }
    }
  }
  all = std::move(longer);
}

void line_groups::limit(std::vector<combination>& all, std::size_t partners) {
  if (all.size() * partners <= value_pairs_max) return;
  all.resize(value_pairs_max / partners);
  whole_ = false;
}

bool line_groups::meet(const group& a, const group& b) {
  return b.paths.empty() ||
         std::ranges::any_of(b.paths, [&a](std::string_view path) { return group_is_at(a, path); });
}

std::span<const std::string_view> line_groups::measured(std::size_t field, const group& in) {
  field += by_->first_field(by_->names().size());
  if (plain_) return found_[field];
  measured_.clear();
  for (const auto& [value, path] : fields_[field]) {
    if (value && group_is_at(in, path)) measured_.push_back(*value);
  }
  return measured_;
}

}  // namespace oklog
