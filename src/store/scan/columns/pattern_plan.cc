#include "store/scan/columns/pattern_plan.h"

#include <algorithm>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/query/level_members.h"

namespace oklog {
namespace {

using shape_demand = shaping_value::demand;

// A dot in the name may also be part of a key, as in `error.type`.
bool may_lie_in_failure(std::string_view column) {
  while (!column.empty()) {
    if (names_failure(trim_right(take_until(column, '.'), "[]_"))) return true;
  }
  return false;
}

class pattern_planner {
 public:
  pattern_planner(std::span<const columns::form_fragment> form,
                  std::span<const columns::column_info> all, std::vector<shaping_value>& values)
      : form_(form), all_(all), values_(values) {}

  // Returns false if any of the values could affect the pattern.
  bool plan() {
    for (std::size_t i = 0; i < values_.size(); ++i) {
      if (is_member(i)) return plan_json();
    }
    const auto has_brace = [](const columns::form_fragment& p) {
      return p.literal.find('{') != p.literal.npos;
    };
    if (values_.empty() || std::ranges::any_of(form_, has_brace)) return false;
    for (std::size_t i = 0; i < values_.size(); ++i) {
      if (is_pair(i) && (info(i).name == "msg" || info(i).name == "message")) return plan_logfmt(i);
    }
    return plan_prose() || plan_request();
  }

 private:
  const columns::column_info& info(std::size_t i) const { return all_[values_[i].column]; }
  bool is_quoted(std::size_t i) const { return info(i).kind == columns::value_kind::quoted; }
  bool is_pair(std::size_t i) const {
    const std::string_view literal = form_[i].literal;
    return info(i).kind == columns::value_kind::word ||
           (is_quoted(i) && literal.substr(0, literal.size() - 1).ends_with('='));
  }
  bool is_member(std::size_t i) const {
    return info(i).kind == columns::value_kind::bare || (is_quoted(i) && !is_pair(i));
  }

  // Text outside the JSON object matters only if the object has no message.
  bool plan_json() {
    bool object_decides =
        form_.front().literal.starts_with("{\"") && is_member(0) && is_member(values_.size() - 1);
    for (std::size_t i = 0; i < values_.size(); ++i) {
      if (!is_member(i)) continue;
      shaping_value& value = values_[i];
      const std::string_view name = info(i).name;
      const std::string_view key = name.substr(name.rfind('.') + 1);
      value.decides = may_lie_in_failure(name);
      if (value.decides || !names_message(key)) continue;
      value.decides = true;
      if (is_quoted(i)) value.part = shaped_part::member;
      if (object_decides || !is_quoted(i) || key != name) continue;
      value.must_be = shape_demand::not_empty;
      object_decides = true;
    }
    return object_decides;
  }

  bool plan_logfmt(std::size_t message) {
    if (!is_pair(0) || form_.front().literal.find(' ') != std::string_view::npos) return false;
    for (std::size_t i = 0; i < values_.size(); ++i) {
      if (info(i).kind == columns::value_kind::head) return false;
      if (!is_pair(i) || !names_failure(info(i).name)) continue;
      // The shaper may miss a key that follows any separator other than a space.
      const std::string_view literal = form_[i].literal;
      if (!literal.substr(0, literal.rfind(info(i).name)).ends_with(' ')) return false;
      values_[i].decides = true;
    }
    shaping_value& value = values_[message];
    value.decides = true;
    value.must_be = is_quoted(message) ? shape_demand::not_empty : shape_demand::letters;
    if (is_quoted(message)) value.part = shaped_part::pair;
    return true;
  }

  // Numbers can matter in requests, priorities and escapes, and in the names of exceptions.
  bool plan_prose() {
    if (form_.front().literal.starts_with('<')) return false;
    for (const columns::form_fragment& piece : form_) {
      for (const std::string_view mark :
           {"\"", "\\", "\x1b", "Error", ".error", "xception", "msg=", "message="}) {
        if (piece.literal.find(mark) != piece.literal.npos) return false;
      }
    }
    for (std::size_t i = 0; i < values_.size(); ++i) {
      if (info(i).kind == columns::value_kind::line) return false;
    }
    for (std::size_t i = 0; i < values_.size(); ++i) {
      values_[i].decides = true;
      values_[i].in_prose = !is_pair(i) || !names_failure(info(i).name);
    }
    return true;
  }

  bool plan_request() {
    if (info(0).name != "client" || !form_.front().literal.empty()) return false;
    // Web frameworks' request lines have no bracketed timestamp here, and count as plain text.
    const auto opens_time = [](const columns::form_fragment& p) {
      return p.literal.find(" [") != p.literal.npos;
    };
    if (std::ranges::none_of(form_, opens_time)) return false;
    bool has_path = false;
    for (std::size_t i = 0; i < values_.size(); ++i) {
      if (info(i).kind != columns::value_kind::head) continue;
      const std::string_view name = info(i).name;
      if (name == "host" || name == "app" || name == "pid") return false;
      values_[i].decides = name == "method" || name == "status";
      if (name != "path") continue;
      values_[i] = {values_[i].column, true, shaped_part::path, shape_demand::path};
      has_path = true;
    }
    return has_path;
  }

  std::span<const columns::form_fragment> form_;
  std::span<const columns::column_info> all_;
  std::vector<shaping_value>& values_;
};

}  // namespace

bool shaping_value::allows(std::string_view value) const {
  if (value.empty()) return must_be == demand::nothing;
  if (must_be == demand::letters) return std::ranges::all_of(value, is_letter);
  return must_be != demand::path || value.front() == '/';
}

bool is_masked_word(std::string_view value) {
  if (value.empty() || !is_alphanumeric(value.back())) return false;
  const bool is_number = is_digit(value.front());
  bool has_digit = false;
  bool fits = true;
  for (const char c : value) {
    has_digit |= is_digit(c);
    fits &= is_digit(c) || (c >= 'a' && c <= 'z') || c == '-' || c == '.' || c == '_' ||
            (is_number && c == ':');
  }
  return has_digit && fits;
}

pattern_plan plan_shapes(std::span<const columns::form_fragment> form,
                         std::span<const columns::column_info> all) {
  pattern_plan plan;
  plan.values.reserve(form.size());
  for (const columns::form_fragment& piece : form) {
    if (piece.column != columns::form_fragment::no_column) plan.values.push_back({piece.column});
  }
  plan.needs_text = !pattern_planner(form, all, plan.values).plan();
  for (shaping_value& value : plan.values) {
    // A pattern contains the level under the earlier rules, which the block does not store.
    const bool may_be_level = level_use_of(all[value.column].name, '.') == level_use::key;
    value.decides = (value.decides || may_be_level) && !plan.needs_text;
  }
  return plan;
}

}  // namespace oklog
