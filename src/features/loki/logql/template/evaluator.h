// Computes the values of a template's pipes, for one line. It holds the variables.
#pragma once

#include <span>
#include <vector>

#include "features/loki/logql/template/program.h"

namespace oklog::logql::templates {

class evaluator {
 public:
  evaluator(const program& p, const template_input& input, step_budget& budget);

  // What the dot is at the start. It has a value only if the template uses one.
  const value& labels() const { return labels_; }
  // Also sets the pipe's variables.
  result<value> evaluate(const pipe& p, const value& dot);
  result<> assign(std::size_t variable, const value& v);

 private:
  // What a command passes to its first operand.
  struct arguments {
    std::span<const operand> written = {};
    value* piped = nullptr;  // comes last, and may be moved from

    bool empty() const { return written.empty() && !piped; }
  };

  result<value> evaluate(const operand& o, const value& dot, arguments given);
  result<value> evaluate_head(const operand& o, const value& dot, arguments given);
  result<value> field_of(value receiver, const std::string& name, const value& dot,
                         arguments given);
  // `values` is empty, or has the receiver of a method.
  result<value> invoke(const function& f, const prepared_arguments& prepared,
                       std::vector<value> values, const value& dot, arguments given);
  result<> spend_on(const value& v);

  const template_input& input_;
  step_budget& budget_;
  value labels_;
  std::vector<value> variables_;  // from number 1 on
};

}  // namespace oklog::logql::templates
