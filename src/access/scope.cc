#include "oklog/access/scope.h"

namespace oklog::access {

std::string_view name(scope s) {
  switch (s) {
    case scope::open:
      return "open";
    case scope::watch:
      return "watch";
    case scope::read:
      return "read";
    case scope::write:
      return "write";
    case scope::internal:
      return "internal";
    case scope::admin:
      return "admin";
    case scope::save:
      return "save";
    case scope::alert:
      return "alert";
  }
  return "?";
}

std::string_view name(role r) {
  switch (r) {
    case role::watch:
      return "watch";
    case role::read:
      return "read";
    case role::write:
      return "write";
    case role::admin:
      return "admin";
    case role::node:
      return "node";
    case role::alert:
      return "alert";
  }
  return "?";
}

bool may(role r, scope s) {
  if (s == scope::open || r == role::admin) return true;
  switch (r) {
    case role::watch:
      return s == scope::watch;
    case role::read:
      return s == scope::watch || s == scope::read || s == scope::save;
    case role::alert:
      return s == scope::alert || may(role::read, s);
    case role::write:
      return s == scope::write;
    case role::node:
      return s != scope::admin && s != scope::alert;
    case role::admin:
      return true;
  }
  return false;
}

}  // namespace oklog::access
