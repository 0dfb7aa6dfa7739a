#include "features/loki/logql/template/decimal.h"

#include <boost/multiprecision/cpp_int.hpp>
#include <cmath>

#include "features/loki/logql/syntax/quantities.h"
#include "oklog/base/text.h"

namespace oklog::logql::templates {
namespace {

namespace mp = boost::multiprecision;
using big_integer = mp::number<mp::cpp_int_backend<>, mp::et_off>;

constexpr int quotient_decimals = 16;
constexpr int decimal_places_max = 1000;
constexpr unsigned decimal_bits_max = 4096;

// units / 10^places
struct exact_decimal {
  big_integer units = 0;
  int places = 0;

  // REQUIRES: `more_places` is at least `places`.
  big_integer units_at(int more_places) const {
    return units * mp::pow(big_integer(10), static_cast<unsigned>(more_places - places));
  }
};

exact_decimal shortest_decimal(double x) {
  exact_decimal d;
  bool in_fraction = false;
  for (const char c : number_text(std::abs(x))) {
    d.places += in_fraction ? 1 : 0;
    if (is_digit(c)) d.units = d.units * 10 + (c - '0');
    in_fraction = in_fraction || c == '.';
  }
  if (x < 0) d.units = -d.units;
  return d;
}

exact_decimal combine_decimals(char op, const exact_decimal& a, const exact_decimal& b) {
  if (op == '*') return {a.units * b.units, a.places + b.places};
  const int places = std::max(a.places, b.places);
  if (op == '+') return {a.units_at(places) + b.units_at(places), places};
  if (op == '-') return {a.units_at(places) - b.units_at(places), places};
  const big_integer dividend = mp::abs(a.units_at(places + quotient_decimals));
  const big_integer divisor = mp::abs(b.units_at(places));
  const big_integer rounded = (2 * dividend + divisor) / (2 * divisor);
  return {rounded * (a.units.sign() * b.units.sign()), quotient_decimals};
}

}  // namespace

result<double> decimal_fold(char op, std::span<const double> operands) {
  if (!std::ranges::all_of(operands, [](double x) { return std::isfinite(x); })) {
    return fail(errc::invalid, "an operand is not a finite number");
  }
  exact_decimal total = shortest_decimal(operands.front());
  for (const double x : operands.subspan(1)) {
    if (op == '/' && x == 0) return fail(errc::invalid, "division by zero");
    total = combine_decimals(op, total, shortest_decimal(x));
    if (total.places > decimal_places_max || mp::msb(mp::abs(total.units) + 1) > decimal_bits_max) {
      return fail(errc::invalid, "the result has too many digits");
    }
  }
  const auto nearest = read_number(total.units.str() + "e-" + std::to_string(total.places));
  return nearest.value_or(total.units.sign() * HUGE_VAL);
}

}  // namespace oklog::logql::templates
