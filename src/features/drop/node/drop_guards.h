// Finds the objections to a rule: it could take everything, or lines that an alert or a transfer
// needs. Pure.
#pragma once

#include <string>
#include <vector>

#include "features/drop/drop_api.h"
#include "oklog/document/document.h"

namespace oklog::node {

class drop_guards {
 public:
  // `selects`: the question of the terms.
  drop_guards(drop::terms what, query selects, const document::shelf& all);

  // Takes a stored line that the rule selects.
  void see(const record_view& r);
  std::vector<api::notice> objections(const drop::plan& measured) const;

 private:
  struct job {
    std::string name;
    bool is_alert = false;
    std::optional<query> reads;  // unset: this version cannot tell
    bool matched = false;
  };

  bool takes_everything(const drop::plan& measured) const;

  drop::terms what_;
  query selects_;
  std::vector<job> jobs_;  // those that read its topics
};

}  // namespace oklog::node
