// What one ingester remembers about dropping, across restarts. Pure.
#pragma once

#include "features/drop/drop_rule.h"

namespace oklog::drop {

void add_to(taken& sum, const record_view& r);

struct takings {
  // The topics and dates of the lines that one period has taken.
  struct span {
    std::uint64_t period_ms = 0;  // its beginning
    period lines;
  };
  struct of_rule {
    taken sum;
    std::vector<span> spans;  // of the last few periods
  };

  std::map<std::string, of_rule> by_rule;
  std::string versions;                // of the rules that the next two are about
  std::vector<ulid> informed;          // other ingesters that have them
  std::uint64_t agreed_ms = open_end;  // since when all do

  void add(const std::string& name, const period& by, const record_view& r);
  // What this node has taken, and no period or trace of the rule tells of.
  std::vector<period> untold(const std::string& name, const rule& known) const;

  std::string text() const;
  static result<takings> parse(std::string_view text);  // error: corruption
};

}  // namespace oklog::drop
