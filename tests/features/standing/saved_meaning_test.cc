// Tests which version of the label rules an alert or a managed output gets when it is saved.
#include "features/standing/saved_meaning.h"

#include <catch2/catch.hpp>
#include <string>

namespace oklog::standing {

TEST_CASE("K76: a new rule gets the current label rules only if it depends on them", "[standing]") {
  for (const std::string rule :
       {R"({"question":"where=service%3Dweb"})", R"({"question":"","by":"host,service"})",
        R"x({"question":"q=a","calc":"count(distinct service)"})x"}) {
    INFO(rule);
    const std::string saved = with_label_rules(rule, "", true);
    CHECK(has_current_label_rules(saved));
    CHECK(with_label_rules(saved, saved, true) == saved);
    // A configuration file has no version, and must not revert the rule to the first one.
    CHECK(with_label_rules(rule, saved, true) == saved);
    CHECK(with_label_rules(rule, "", false) == rule);
  }
  const std::string other = R"({"question":"where=%21service","by":"level"})";
  CHECK(with_label_rules(other, "", true) == other);
}

TEST_CASE("K76: an earlier rule keeps its meaning until its query or grouping changes",
          "[standing]") {
  const std::string before = R"({"question":"where=service%3Dweb&q=a","more_than":1})";
  for (const std::string same :
       {R"({"question":"where=service%3Dweb&q=a","more_than":1,"paused":true})",
        R"({"question":"q=a&where=service=web","more_than":5})"}) {
    CHECK(with_label_rules(same, before, true) == same);
  }
  for (const std::string changed : {R"({"question":"where=service%3Dapi&q=a"})",
                                    R"({"question":"where=service%3Dweb&q=a","by":"host"})"}) {
    CHECK(has_current_label_rules(with_label_rules(changed, before, true)));
  }
}

}  // namespace oklog::standing
