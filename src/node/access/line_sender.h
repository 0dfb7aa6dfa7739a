// Applies the topic restrictions, `sender` label and rate limit of an authenticated client that
// sends lines. Use only on the event loop thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "node/access/authorizer.h"
#include "oklog/record/labels.h"

namespace oklog::node {

class line_sender {
 public:
  // `env` and `auth` must outlive this object. If `auth` is null, everything is allowed.
  line_sender(const env::environment& env, authorizer* auth, access::principal_ptr who);

  const access::principal& client() const { return *who_; }
  bool may_write(std::string_view topic) const;
  // Returns true if there is any topic that the sender may not write to.
  bool limited_topics() const { return guarded(); }
  // Sets the `sender` label, replacing any value that the client supplied.
  labels_ptr sign(const labels_ptr& labels) const;
  // Returns the `sender` label's value, "" for no label, or nullopt if there is no access file.
  std::optional<std::string> signature() const;

  void note(std::uint64_t bytes);  // Counts received bytes against the rate limit.
  // Returns true if until_allowed() would wait or fail.
  bool held_back();
  // Waits for the rate limit. Fails with `cancelled`, or with `conflict` if access was revoked.
  env::awaitable<result<>> until_allowed();

 private:
  bool guarded() const { return auth_ != nullptr && auth_->guards(); }

  const env::environment& env_;
  authorizer* auth_;
  access::principal_ptr who_;
  sender_pace* pace_ = nullptr;  // Null if there is no rate limit.
  boot_time looked_at_{};        // When `may_stay_` was last updated.
  bool may_stay_ = true;
};

}  // namespace oklog::node
