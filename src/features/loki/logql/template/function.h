// The functions and methods that templates can call.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "features/loki/logql/regex.h"
#include "features/loki/logql/template/line_template.h"
#include "features/loki/logql/template/value.h"

namespace oklog::logql::templates {

// Bounds the time that one line takes. See template_steps_max.
class step_budget {
 public:
  result<> spend(std::size_t steps);
  result<> spend_bytes(std::size_t bytes) { return spend(1 + bytes / 128); }

 private:
  std::size_t spent_ = 0;
};

// What the parser has made of a call's literal arguments, so that it is not done for each line.
// Errors are kept until the call is reached.
struct prepared_arguments {
  std::optional<result<regex_ptr>> regex;
  std::optional<result<zone_ptr>> zone;
};

// The arguments have the number and types that the function's parameters ask for.
struct call {
  std::span<const value> arguments;
  const prepared_arguments& prepared;
  const template_input& input;
  step_budget& budget;

  const std::string& text(std::size_t i) const { return std::get<std::string>(arguments[i]); }
  std::int64_t number(std::size_t i) const { return std::get<integer>(arguments[i]).n; }
  const moment& time(std::size_t i) const { return std::get<moment>(arguments[i]); }
};

struct function {
  std::string_view name;
  // A letter each: (a)ny, (s)tring, (r)egex, (z)one, (i)nt, (f)loat, (t)ime, (d)uration. A final
  // "*" lets the last one occur any number of times, or not at all. A method's receiver is first.
  std::string_view parameters;
  result<value> (*run)(const call&);
};

// Null if there is none.
const function* find_function(std::string_view name);
const function* find_method(const value& receiver, std::string_view name);

result<> check_argument_count(const function& f, std::size_t count);
// Checks the type of the argument at `position`. A literal number is converted if it can be.
result<> fit_argument(const function& f, std::size_t position, value& argument, bool literal);

// The tables, each in a file of its own.
std::span<const function> builtin_functions();
std::span<const function> string_functions();
std::span<const function> regex_functions();
std::span<const function> encoding_functions();
std::span<const function> math_functions();
std::span<const function> time_functions();
std::span<const function> time_methods();

}  // namespace oklog::logql::templates
