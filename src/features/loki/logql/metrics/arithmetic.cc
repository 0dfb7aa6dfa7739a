#include "features/loki/logql/metrics/arithmetic.h"

#include <cmath>

namespace oklog::logql {

bool is_set_operator(binary_op op) {
  return op == binary_op::set_or || op == binary_op::set_and || op == binary_op::set_unless;
}

bool is_comparison(binary_op op) {
  using enum binary_op;
  return op == equal || op == not_equal || op == greater || op == at_least || op == less ||
         op == at_most;
}

double apply_operator(binary_op op, double left, double right) {
  using enum binary_op;
  switch (op) {
    case equal:
      return left == right ? 1 : 0;
    case not_equal:
      return left != right ? 1 : 0;
    case greater:
      return left > right ? 1 : 0;
    case at_least:
      return left >= right ? 1 : 0;
    case less:
      return left < right ? 1 : 0;
    case at_most:
      return left <= right ? 1 : 0;
    case add:
      return left + right;
    case subtract:
      return left - right;
    case multiply:
      return left * right;
    case divide:
      return right == 0 ? NAN : left / right;
    case modulo:
      return std::fmod(left, right);
    case power:
      return std::pow(left, right);
    case set_or:
    case set_and:
    case set_unless:
      break;
  }
  return NAN;
}

std::optional<double> constant_of(const metric& m) {
  if (const auto* number = std::get_if<number_literal>(&m.is)) return number->value;
  const auto* operation = std::get_if<binary_operation>(&m.is);
  if (operation == nullptr || is_set_operator(operation->op)) return std::nullopt;
  const std::optional<double> right = constant_of(*operation->right);
  const std::optional<double> left = right ? constant_of(*operation->left) : std::nullopt;
  if (!left || !right) return std::nullopt;
  return apply_operator(operation->op, *left, *right);
}

}  // namespace oklog::logql
