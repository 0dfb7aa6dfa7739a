// A compiled `label_matcher`. It is immutable and thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "features/loki/logql/regex.h"
#include "features/loki/logql/syntax/tree.h"
#include "oklog/base/result.h"

namespace oklog::logql {

class value_matcher {
 public:
  // These fail with errc::invalid if a regex does not compile.
  static result<value_matcher> make(const label_matcher& m);
  static result<std::vector<value_matcher>> make_all(const std::vector<label_matcher>& all);

  const std::string& name() const { return name_; }
  bool accepts(std::string_view value) const {
    return (regex_ ? regex_matches(value) : value == value_) != negated_;
  }
  // Tests a label that has two values. A negated matcher accepts it only if it accepts both.
  bool accepts_either(std::string_view one, std::string_view other) const {
    return negated_ ? accepts(one) && accepts(other) : accepts(one) || accepts(other);
  }
  // Returns the matcher as a query engine condition on a stream label.
  std::string as_condition() const;

 private:
  bool regex_matches(std::string_view value) const;

  std::string name_;
  std::string value_;
  regex_ptr regex_;  // Null if values are compared for equality.
  bool negated_ = false;
};

// Returns the selector plus a matcher for the tenants, if any (see pipeline_options::tenants).
std::vector<label_matcher> with_tenants(std::vector<label_matcher> selector,
                                        const std::vector<std::string>& tenants);

}  // namespace oklog::logql
