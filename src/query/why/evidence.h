// The probes of one inquiry, and what they found. A probe that has not been made yet finds nothing
// and becomes wanted(): the inquiry is then repeated with its result.
#pragma once

#include <map>

#include "query/why/repair.h"

namespace oklog::no_match {

class evidence {
 public:
  // `scope`: what all probes share, such as the time range.
  explicit evidence(parameters scope) : scope_(std::move(scope)) {}

  const std::optional<line_probe>& wanted() const { return wanted_; }
  void take(probe_result found);

  const probe_result& probe(parameters asked, std::size_t lines_max);
  some_lines any_lines();
  const probe_result& lines_with(const std::string& field);
  const std::vector<std::string>& label_names() { return probe({}, 0).label_names; }

  // Whether a line of an earlier probe matches the search, and the parameters `beside` it.
  bool has_seen(const std::string& search, parameters beside = {});
  // The same, or else a new probe finds one.
  bool finds(const std::string& search, parameters beside = {});

 private:
  struct verdict {
    std::size_t probes = 0;  // whose lines were checked
    bool seen = false;
  };

  const parameters scope_;
  const probe_result nothing_{};
  std::vector<std::pair<line_probe, probe_result>> made_;
  std::map<parameters, verdict> verdicts_;
  std::optional<line_probe> wanted_;
};

// Empty if it is not understood.
std::string canonical_search(const std::string& search);

}  // namespace oklog::no_match
