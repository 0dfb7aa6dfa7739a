// Determines how each value in a line form (see columns/line_forms.h) affects a metric query.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "oklog/columns/column.h"
#include "oklog/columns/line_forms.h"
#include "oklog/query/json_object.h"
#include "oklog/record/added_part.h"
#include "store/scan/series/value_classifier.h"

namespace oklog {

struct form_plan {
  struct place {
    value_rule rule;
    std::array<char, 2> digits = {};  // Placeholders for the value. A passed value uses both.
  };
  std::vector<place> places;  // There is one for each piece that has a value.
  // The only place that may supply line_reading::passed, if it supplies no other label. Its values
  // are kept unless they are numbers, but `passed_rule` determines which ones could be replaced.
  std::optional<std::size_t> passed = {};
  value_rule passed_rule = {};
};

// This class is not thread-safe.
class form_planner {
 public:
  // Both arguments must outlive this object.
  form_planner(const line_reading& reading, value_classifier& judge)
      : reading_(reading), judge_(judge) {}

  // Returns nullopt if lines of this form have no outline. For `added`, see added_forms.h.
  std::optional<form_plan> plan(std::span<const columns::form_fragment> pieces,
                                std::span<const columns::column_info> columns,
                                const added_part& added);

 private:
  enum class side : std::uint8_t { bare_line, metadata };

  void turn_to(side wanted);
  // These index only the places of the current side, which has one more literal than places.
  value_rule& rule_at(std::size_t i) { return plan_.places[places_[i]].rule; }
  std::string_view literal_before(std::size_t i) const;

  bool add_bare_line();
  bool add_metadata();
  bool add_words();
  bool add_json();
  bool add_logfmt();
  bool add_pairs();
  bool add_pair(std::size_t& at);
  void add_named(std::size_t i, std::string_view key, bool whole_value);
  void choose_passed();
  bool choose_digits();
  // Returns the range of places whose offsets in the outline are in [begin, end).
  std::pair<std::size_t, std::size_t> places_between(std::size_t begin, std::size_t end) const;

  const line_reading& reading_;
  value_classifier& judge_;
  json_object json_;
  // These members describe the current form.
  std::span<const columns::form_fragment> pieces_;
  std::span<const columns::column_info> columns_;
  added_part added_;
  std::vector<std::size_t> passed_;  // The places that may supply line_reading::passed.
  form_plan plan_;
  // These members describe the current side of the form.
  std::string outline_;               // The text, with a digit in place of each value.
  std::vector<std::size_t> offsets_;  // The offsets of those digits.
  std::vector<std::size_t> places_;   // The index of each of those values in the form.
  bool gives_metadata_ = false;
};

}  // namespace oklog
