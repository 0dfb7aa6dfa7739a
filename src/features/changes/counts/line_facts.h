// The values and durations of a line that are worth comparing with those of other lines.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "oklog/query/fields.h"
#include "oklog/query/value_dictionary.h"

namespace oklog::changes {

// A duration has a unit; a bare one is a number under a name such as `latency`.
enum class fact_kind : std::uint8_t { value, label, duration, bare_duration };

constexpr bool is_duration(fact_kind kind) {
  return kind >= fact_kind::duration;
}

struct line_fact {
  fact_kind kind = fact_kind::value;
  std::string_view name;
  std::string_view value;
  float amount = 0;  // of a duration
};

// The -extract that defines a duration which is no field; empty for other names.
std::string_view extract_for(std::string_view name);
// The seconds of a bare duration's unit, if its name tells; otherwise 0.
double unit_of_name(std::string_view name);
std::vector<line_fact> facts_of_labels(const label_set* labels);

// For one thread at a time.
class fact_reader {
 public:
  // Without the labels. Valid until the next call.
  std::span<const line_fact> read(std::string_view text, const label_set* labels);
  // Whether that line has the method and status of an HTTP request.
  bool is_request() const { return has_method_ && has_status_; }

 private:
  enum class role : std::uint8_t { value, ignored, time, duration, method, status };
  static role role_of(std::string_view name);
  void add(const text_field& field);
  void add_unnamed_durations(std::string_view text);

  field_reader fields_;
  value_dictionary names_;
  std::vector<role> roles_;  // of each name
  std::vector<line_fact> facts_;
  bool has_method_ = false;
  bool has_status_ = false;
};

}  // namespace oklog::changes
