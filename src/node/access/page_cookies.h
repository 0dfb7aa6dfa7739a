// Reads and writes the cookie of a web UI session that began with a token. Browsers send a host's
// cookies to all its ports and paths, so the cookie's name identifies the cluster, except while
// some nodes are too old to recognize that name. Use only on the event loop thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/access/cluster_keys.h"
#include "node/access/sign_out_service.h"
#include "node/cluster/membership.h"
#include "oklog/access/page_session.h"
#include "oklog/env/env.h"
#include "oklog/http/message.h"
#include "oklog/node/config.h"

namespace oklog::node {

class page_cookies {
 public:
  // All arguments must outlive this object.
  page_cookies(env::environment env, const config& c, const cluster_keys& keys,
               const membership& members)
      : env_(env), config_(c), keys_(keys), members_(members) {}
  void use_sign_outs(const sign_out_service& sign_outs) { sign_outs_ = &sign_outs; }

  // Returns the request's session, unless it has expired or was ended.
  std::optional<access::page_session> session_in(const http::request& r) const;

  // These return the values of Set-Cookie headers. They never delete another cluster's cookie.
  std::vector<std::string> begin(const http::request& r, const access::principal& who,
                                 bool by_tls) const;
  std::vector<std::string> remove(const http::request& r, bool by_tls) const;
  // Deletes the request's cookies other than the one that begin() would overwrite.
  std::vector<std::string> remove_others(const http::request& r, bool by_tls) const;

 private:
  std::vector<std::string> names() const;
  std::string current_name(bool by_tls) const;
  bool has_older_nodes() const;
  std::optional<access::page_session> read(std::string_view value) const;
  bool has_ended(const access::page_session& session) const;

  env::environment env_;
  const config& config_;
  const cluster_keys& keys_;
  const membership& members_;
  const sign_out_service* sign_outs_ = nullptr;
};

}  // namespace oklog::node
