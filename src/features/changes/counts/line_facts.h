// Extracts a line's "facts", the field values and durations that `oklog changes` compares.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "oklog/query/fields.h"
#include "oklog/query/value_dictionary.h"

namespace oklog::changes {

// A `duration` has a unit. A `bare_duration` is a plain number in a field such as `latency`.
enum class fact_kind : std::uint8_t { value, label, duration, bare_duration };

constexpr bool is_duration(fact_kind kind) {
  return kind >= fact_kind::duration;
}

struct line_fact {
  fact_kind kind = fact_kind::value;
  std::string_view name;
  std::string_view value;
  float amount = 0;  // The numeric value of a duration.
};

// Returns the -extract expression for a duration found in free text, or "" for any other name.
std::string_view extract_for(std::string_view name);
// Returns the unit, in seconds, that a bare duration's field name implies, or 0 if it is unknown.
double unit_of_name(std::string_view name);
std::vector<line_fact> facts_of_labels(const label_set* labels);

// This class is not thread-safe.
class fact_reader {
 public:
  // Returns the line's facts, excluding labels. The result is valid until the next call.
  std::span<const line_fact> read(std::string_view text, const label_set* labels,
                                  const format_choice& formats = {});
  // Returns true if the line that was last read has the method and status of an HTTP request.
  bool is_request() const { return has_method_ && has_status_; }

 private:
  enum class role : std::uint8_t { value, ignored, time, duration, method, status };
  static role role_of(std::string_view name);
  void add(const text_field& field);
  void add_unnamed_durations(std::string_view text);

  field_reader fields_;
  value_dictionary names_;
  std::vector<role> roles_;  // One for each entry in `names_`.
  std::vector<line_fact> facts_;
  bool has_method_ = false;
  bool has_status_ = false;
};

}  // namespace oklog::changes
