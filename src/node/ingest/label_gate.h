// Holds senders back while a new cluster cannot keep their labels yet. Labels are a format that the
// oldest version cannot read, so they begin only once every -peer has been met (rule K30). During
// an upgrade from that version nobody is held back, and `oklog status` says that labels are not
// kept. Loop thread only.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "node/cluster/membership.h"
#include "oklog/base/seldom.h"
#include "oklog/env/env.h"

namespace oklog::node {

class label_gate {
 public:
  // `members` outlives it.
  label_gate(env::environment env, const membership& members) : env_(env), members_(members) {}

  // `why`: new_formats::not_yet(). Without it the gate is always open.
  void follow(std::function<std::string()> why) { why_ = std::move(why); }
  // What labels are waiting for; empty if the gate is open.
  std::string why() const { return why_ ? why_() : ""; }
  // Whether only a store is missing: this ingester knows none, and waits for no -peer.
  bool lacks_only_store() const;

  // For senders that bring labels, and can wait or try again. Errors: cancelled; unavailable, with
  // a sentence for the sender, once `patience` is over.
  env::awaitable<result<>> until_open(std::optional<duration> patience = std::nullopt);
  // For plain lines, which bring no labels, and for datagrams, which cannot be sent again. It waits
  // only during the first few seconds in which labels seem about to begin.
  env::awaitable<void> wait_briefly();

  // For `oklog status`; empty if the gate is open.
  std::string report() const;
  // Whether a sender was refused, has waited long, or has had its lines stored without labels.
  bool has_affected_senders() const { return affected_; }

 private:
  bool knows_store() const;
  bool may_open_soon() const;
  void note_affected();

  env::environment env_;
  const membership& members_;
  std::function<std::string()> why_;
  std::optional<boot_time> brief_wait_ends_;
  bool affected_ = false;
  seldom warnings_{std::chrono::minutes(10)};
};

}  // namespace oklog::node
