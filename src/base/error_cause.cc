#include "oklog/base/error_cause.h"

#include <memory>
#include <utility>

#include "oklog/base/query_problem.h"

namespace oklog {
namespace {

// Copies of an error share its cause, so this function replaces the cause with a modified copy.
error_cause& editable_cause(error& e) {
  auto copy = e.cause ? std::make_shared<error_cause>(*e.cause) : std::make_shared<error_cause>();
  e.cause = copy;
  return *copy;
}

error with_key_prefix(std::string_view prefix, std::string key, error e) {
  error_position position{.key = std::move(key), .reason = e.what};
  editable_cause(e).position = std::move(position);
  return with_context(prefix, std::move(e));
}

}  // namespace

error with_cause(error e, error_cause cause) {
  error_cause& own = editable_cause(e);
  own.code = std::move(cause.code);
  own.values = std::move(cause.values);
  own.is_remote = cause.is_remote;
  return e;
}

std::string cause_value(const error& e, std::string_view code, std::string_view name) {
  if (!has_cause(e, code)) return "";
  const auto at = e.cause->values.find(name);
  return at == e.cause->values.end() ? "" : at->second;
}

error with_system_error(error e, int number) {
  editable_cause(e).system_error = number;
  return e;
}

error at_line(int line, error e) {
  error_position& position = editable_cause(e).position;
  position.line = line;
  position.line_text = e.what;
  if (position.reason.empty()) position.reason = e.what;
  return with_context("line " + std::to_string(line), std::move(e));
}

error at_key(std::string key, error e) {
  const std::string prefix = key;
  return with_key_prefix(prefix, std::move(key), std::move(e));
}

error at_parameter(std::string name, error e) {
  const std::string prefix = "parsing '" + name + "'";
  return with_key_prefix(prefix, std::move(name), std::move(e));
}

error blame_key(std::string key, error e) {
  if (error_position_of(e).key.empty()) editable_cause(e).position.key = std::move(key);
  return e;
}

error with_hint(error e, std::string_view hint) {
  e.what += hint;
  if (e.cause == nullptr) return e;
  error_position& position = editable_cause(e).position;
  if (!position.reason.empty()) position.reason += hint;
  if (position.line != 0) position.line_text += hint;
  return e;
}

const error_position& error_position_of(const error& e) {
  static const error_position unknown;
  return e.cause == nullptr ? unknown : e.cause->position;
}

const std::string& message_without_line(const error& e) {
  return error_position_of(e).line == 0 ? e.what : error_position_of(e).line_text;
}

const std::string& message_without_key(const error& e) {
  return error_position_of(e).reason.empty() ? e.what : error_position_of(e).reason;
}

error with_position_in_values(error e) {
  if (e.code != errc::invalid || error_position_of(e).key.empty()) return e;
  error_cause& cause = editable_cause(e);
  if (cause.code.empty() || cause.code == invalid_query_cause) cause.code = causes::invalid_value;
  cause.values["key"] = cause.position.key;
  cause.values["reason"] = cause.position.reason;
  return e;
}

error with_position_from_values(error e) {
  if (e.cause == nullptr || !e.cause->values.contains("key")) return e;
  error_cause& cause = editable_cause(e);
  cause.position = {.key = cause.values["key"], .reason = cause.values["reason"]};
  return e;
}

}  // namespace oklog
