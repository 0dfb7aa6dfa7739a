#include "oklog/query/field_sample.h"

#include <algorithm>

#include "oklog/base/json.h"
#include "oklog/query/grouping.h"
#include "oklog/query/line_costs.h"
#include "oklog/query/record_cells.h"
#include "oklog/record/pushed_labels.h"
#include "query/fields/quantity.h"

namespace oklog {
namespace {

// A line with many fields, such as a settings dump, can add names only up to `sampled_names_max`.
// As many slots again are reserved for names from ordinary lines.
constexpr std::size_t usual_line_fields_max = 200;
constexpr std::size_t tracked_names_max = 2 * sampled_names_max;

const char* type_text(field_type type) {
  switch (type) {
    case field_type::text:
      return "text";
    case field_type::number:
      return "number";
    case field_type::boolean:
      return "boolean";
  }
  return "text";
}

std::string_view unit_of_value(std::string_view value) {
  const std::optional<quantity> q = quantity_of(value);
  if (q && q->kind == quantity_kind::duration) return "seconds";
  return q && q->kind == quantity_kind::size ? "bytes" : "";
}

}  // namespace

// A line with an array counts once for the array's name, and once for each distinct element.
void field_sample::add(std::string_view name, std::string_view value, field_type type) {
  // The string "502" can be compared as a number, just like 502.
  if (type == field_type::text && is_plain_number(value)) type = field_type::number;
  auto at = names_.find(name);
  if (at == names_.end()) {
    if (names_.size() >= tracked_names_max || name.size() > group_name_bytes_max) {
      omitted_ = true;
      return;
    }
    at = names_.emplace(name, type).first;
    at->second.unit = unit_of_value(value);
  }
  seen& s = at->second;
  if (s.type != type) s.type = field_type::text;
  if (!s.unit.empty() && s.unit != unit_of_value(value)) s.unit = {};
  if (s.last_line != lines_) {
    s.last_line = lines_;
    s.of_line.clear();
    ++s.lines;
  }
  const std::string text(cut_value(value));
  if (std::find(s.of_line.begin(), s.of_line.end(), text) != s.of_line.end()) return;
  if (s.of_line.size() == group_values_max) return;
  s.values.add(text, 0, 1);
  s.of_line.push_back(text);
}

// Labels and the topic take precedence over fields in the text, as they do in queries.
void field_sample::add(const record_view& r) {
  ++lines_;
  if (names_.size() >= tracked_names_max) {
    omitted_ = true;
    std::erase_if(names_, [](const auto& name) { return name.second.lines == 1; });
  }
  const label_set* const labels = r.labels != nullptr ? r.labels->get() : nullptr;
  const record_origin origin{r.topic, labels};
  const bool is_stored = !r.topic.empty();  // The labels of a text file only describe its layout.
  if (is_stored) add(topic_label, r.topic, field_type::text);
  for (const std::string_view level : reader_.find(level_, origin, r.text).values) {
    add(level_.name(), level, field_type::text);
  }
  const std::span<const text_field> fields = reader_.all(r.text, labels, formats_);
  if (labels != nullptr && is_stored) {
    for (const label& l : labels->all()) {
      if (l.name == level_.name()) continue;
      if (is_internal_label(l.name) && !lists_internal_labels_) continue;
      const bool yields = is_yielding_label(*labels, l.name) &&
                          std::ranges::count(fields, l.name, &text_field::name) > 0;
      if (!yields) add(l.name, l.value, field_type::text);
    }
  }
  const bool wide = fields.size() > usual_line_fields_max;
  for (const text_field& f : fields) {
    if (wide && names_.size() >= sampled_names_max && !names_.contains(f.name)) {
      omitted_ = true;
      continue;
    }
    const bool of_stream = f.name == topic_label || f.name == level_.name() ||
                           (labels != nullptr && labels->find(f.name) != nullptr &&
                            !is_yielding_label(*labels, f.name));
    if (!of_stream) add(f.name, f.value, f.type);
  }
  const auto own = names_.find(service_field);
  if (own != names_.end() && own->second.last_line == lines_) {
    has_own_service_ = true;
    return;
  }
  for (const std::string_view service : reader_.find(service_, origin, r.text).values) {
    add(service_field, service, field_type::text);
  }
}

std::string field_sample::to_json(const coverage& c, std::uint64_t of,
                                  std::size_t values_max) const {
  std::vector<const std::pair<const std::string, seen>*> order;
  for (const auto& name : names_) order.push_back(&name);
  std::stable_sort(order.begin(), order.end(),
                   [](const auto* a, const auto* b) { return a->second.lines > b->second.lines; });
  order.resize(std::min(order.size(), sampled_names_max));
  ordered_json fields = ordered_json::array();
  for (const auto* name : order) {
    ordered_json values = ordered_json::array();
    for (const value_counts::entry& e : name->second.values.top(values_max)) {
      values.push_back({{"value", e.value}, {"lines", e.total}});
    }
    fields.push_back({{"name", name->first},
                      {"type", type_text(name->second.type)},
                      {"lines", name->second.lines},
                      {"values", std::move(values)}});
    if (!name->second.unit.empty()) fields.back()["unit"] = name->second.unit;
    if (name->first == service_field && !has_own_service_) fields.back()["derived"] = true;
  }
  ordered_json j;
  j["fields"] = std::move(fields);
  if (omitted_ || names_.size() > order.size()) j["more_fields"] = true;
  j["sample"] = {{"lines", lines_}, {"of", of}};
  j["coverage"] = parse_ordered_json(oklog::to_json(c, query_stats()));
  return json_text(j) + "\n";
}

}  // namespace oklog
