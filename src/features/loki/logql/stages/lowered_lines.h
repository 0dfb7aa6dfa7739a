// The patterns that the engine searches for on behalf of line filters.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "features/loki/logql/syntax/tree.h"
#include "oklog/query/query.h"

namespace oklog::logql {

class lowered_lines {
 public:
  // REQUIRES: the filter sees the line as it was stored.
  void add(const line_filter& filter);
  // Appends `q`, `and` and `regex`. Returns whether they decide exactly like all the filters, for
  // records without an added part.
  bool append_to(parameters& out) const;

 private:
  struct pattern {
    std::string text;
    bool regex = false;
  };
  using choices = std::vector<pattern>;  // a line needs one of them

  bool add_choice(line_filter::kind kind, const line_filter::choice& choice, choices& to);
  static bool append_first(std::span<const choices> needs, parameters& out);

  std::vector<choices> needs_;
  bool exact_ = true;
};

}  // namespace oklog::logql
