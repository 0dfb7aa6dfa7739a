// Explains why a sign-in or a renewal failed, and what to do about it.
#pragma once

#include <string>
#include <string_view>

#include "features/signon/provider.h"

namespace oklog::signon {

enum class failure_kind {
  refused,    // The failure concerns only this user or attempt, and it ends a session.
  temporary,  // It is not known to affect other users, and a session can be renewed later.
  outage,     // It affects all users. The status reports it, and a session can be renewed later.
};

struct sign_in_failure {
  failure_kind kind = failure_kind::refused;
  std::string cause;   // A clause in lower case. It never contains a token, a code or the secret.
  std::string remedy;  // One or more complete sentences.

  unsigned status() const { return kind == failure_kind::refused ? 403 : 503; }
  std::string text() const { return cause + ". " + remedy; }
};

template <class T>
using sign_in_result = boost::system::result<T, sign_in_failure>;

sign_in_failure explain(const oauth_error& error, const std::string& redirect_uri);

// Returns an HTML page that shows the failure, with links to `retry_url` and to the web UI.
std::string failure_page(const sign_in_failure& failure, std::string_view retry_url,
                         std::string_view ui_url);

}  // namespace oklog::signon
