// Checks, without I/O, whether a rule could drop every line, or lines an alert or output needs.
#pragma once

#include <string>
#include <vector>

#include "features/drop/drop_api.h"
#include "oklog/document/document.h"

namespace oklog::node {

class drop_guards {
 public:
  // `selects` is the query for the lines that the rule matches.
  drop_guards(drop::terms what, query selects, const document::document_set& all,
              const format_set& formats);

  // Checks whether any alert or output needs this stored line, which the rule matches.
  void see(const record_view& r);
  std::vector<api::notice> objections(const drop::plan& measured) const;

 private:
  struct job {
    std::string name;
    bool is_alert = false;
    std::optional<query> reads;  // Unset if this version cannot parse the job's query.
    bool matched = false;
  };

  bool takes_everything(const drop::plan& measured) const;

  drop::terms what_;
  query selects_;
  std::vector<job> jobs_;  // The alerts and outputs that read the rule's topics.
};

}  // namespace oklog::node
