// Reads the rules from the documents. Loop thread only.
#pragma once

#include "features/drop/drop_rule.h"
#include "node/documents/document_keeper.h"
#include "node/feature.h"

namespace oklog::node {

class rule_follower {
 public:
  explicit rule_follower(const node_core& core) : core_(core) {
    core.documents.add_private_kind(std::string(drop::drop_kind));
  }

  const drop::rules& rules() {
    if (std::exchange(version_, core_.documents.version()) == core_.documents.version()) {
      return rules_;
    }
    rules_.clear();
    for (const auto& [name, is] : core_.documents.shelf().all(drop::drop_kind)) {
      if (auto read = drop::parse_rule(is->text)) rules_[name] = std::move(*read);
    }
    return rules_;
  }
  std::map<std::string, drop::taken> counts() const { return {}; }

  env::awaitable<result<>> open() { co_return result<>{}; }
  void start(env::task_group& /*tasks*/) {}
  void add_status(api::node_status& /*s*/) {}

 private:
  const node_core& core_;
  std::optional<std::uint64_t> version_;
  drop::rules rules_;
};

}  // namespace oklog::node
