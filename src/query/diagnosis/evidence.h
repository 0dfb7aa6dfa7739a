// Holds the probe queries of one inquiry and their results. A probe that has not run yet returns no
// lines and is reported by wanted(). The inquiry is then repeated with that probe's result.
#pragma once

#include <map>

#include "query/diagnosis/repair.h"

namespace oklog::no_match {

class evidence {
 public:
  // `scope` holds the parameters that all probes share, such as the time range.
  evidence(parameters scope, format_set formats);

  const std::optional<line_probe>& wanted() const { return wanted_; }
  void take(probe_result found);

  // Makes all later probes search every topic that the client may read.
  void include_all_topics();

  // A parameter in `asked` replaces the shared parameter of that name.
  const probe_result& probe(parameters asked, std::size_t lines_max);
  some_lines any_lines();
  const probe_result& lines_with(const std::string& field);
  // Returns the newest lines that match the search, or none if it cannot be parsed.
  some_lines sample(const std::string& search, parameters beside = {});
  const std::vector<std::string>& label_names() { return probe({}, 0).label_names; }

  // Returns true if a line from an earlier probe matches both the search and `beside`.
  bool has_seen(const std::string& search, parameters beside = {});
  // Like has_seen(), but runs a new probe if no known line matches.
  bool finds(const std::string& search, parameters beside = {});

 private:
  struct verdict {
    std::size_t probes = 0;  // The number of probe results that have been checked.
    bool seen = false;
  };

  parameters scope_;
  format_set formats_;
  format_choice choice_;
  const probe_result nothing_{};
  std::vector<std::pair<line_probe, probe_result>> made_;
  std::map<parameters, verdict> verdicts_;
  std::optional<line_probe> wanted_;
};

// Returns the field as the query that found these lines reads it.
field_name field_in(some_lines lines, const std::string& name);

// Returns "" if the search cannot be parsed.
std::string canonical_search(const std::string& search);

// Looks for a value that is escaped, similar or longer, and for a unit that the condition may mean.
std::optional<repair> repair_by_values(const search_term& condition, evidence& known);

}  // namespace oklog::no_match
