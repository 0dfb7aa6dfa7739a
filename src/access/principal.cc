#include "oklog/access/principal.h"

#include <algorithm>
#include <iterator>

namespace oklog::access {

std::string_view name(auth_method k) {
  switch (k) {
    case auth_method::none:
      return "none";
    case auth_method::token:
      return "token";
    case auth_method::certificate:
      return "certificate";
    case auth_method::address:
      return "address";
    case auth_method::open_line:
      return "open line";
    case auth_method::node:
      return "node";
    case auth_method::page:
      return "page";
    case auth_method::sign_on:
      return "sign-on";
  }
  return "?";
}

bool principal::may(scope s) const {
  // An IP address is not enough to authorize internal routes, because a malicious web page could
  // make a browser at that address send requests.
  if (s == scope::internal && by == auth_method::address) return false;
  if (read_only && !access::may(access::role::read, s)) return false;
  return access::may(role, s);
}

topic_limit principal::topics_for(scope s) const {
  if (!may(s)) return {};
  if (grants.empty()) return topics;
  topic_limit all;
  for (const principal_ptr& grant : grants) all.add(grant->topics_for(s));
  return all;
}

const principal_ptr& anybody() {
  static const principal_ptr one = std::make_shared<const principal>();
  return one;
}

topic_limit::topic_limit(std::vector<std::string> some) : names_(std::move(some)) {
  std::sort(names_.begin(), names_.end());
  names_.erase(std::unique(names_.begin(), names_.end()), names_.end());
}

topic_limit topic_limit::all() {
  topic_limit every;
  every.every_ = true;
  return every;
}

void topic_limit::add(const topic_limit& more) {
  std::vector<std::string> both;
  every_ = every_ || more.every_;
  if (!every_) std::ranges::set_union(names_, more.names_, std::back_inserter(both));
  names_ = std::move(both);
}

bool topic_limit::allows(std::string_view topic) const {
  return every_ || std::binary_search(names_.begin(), names_.end(), topic);
}

}  // namespace oklog::access
