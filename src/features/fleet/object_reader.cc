#include "features/fleet/object_reader.h"

#include <algorithm>
#include <cmath>

#include "oklog/base/error_cause.h"
#include "oklog/base/utf8.h"
#include "oklog/query/terminal.h"

namespace oklog::fleet {

std::string shortened(std::string text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return text;
  text.resize(bytes_max);
  text.resize(std::min(text.size(), find_invalid(text)));
  return text;
}

object_reader::object_reader(const ordered_json& object, const std::string& where)
    : object_(object), where_(where.empty() ? "" : where + ".") {
  if (object.is_object()) return;
  refuse("", where.empty() ? "expected a JSON object" : "expected an object");
}

void object_reader::refuse(std::string_view name, const std::string& why) {
  if (failure_) return;
  std::string key = where_ + std::string(name);
  if (name.empty() && !where_.empty()) key.pop_back();
  failure_ = key.empty() ? fail(errc::invalid, why) : invalid_key(std::move(key), why);
}

void object_reader::take(const result<>& checked) {
  if (checked || failure_) return;
  failure_ = fail(errc::invalid, where_ + checked.error().what);
  if (checked.error().cause == nullptr) return;
  error_cause cause = *checked.error().cause;
  if (!cause.code.empty()) cause.values["member"].insert(0, where_);
  cause.position.key.insert(0, where_);
  failure_->cause = std::make_shared<const error_cause>(std::move(cause));
}

void object_reader::take_error_of(const object_reader& inner) {
  if (!failure_) failure_ = inner.failure_;
}

const ordered_json* object_reader::find(const char* name) const {
  if (failure_) return nullptr;
  const auto at = object_.find(name);
  return at == object_.end() || at->is_null() ? nullptr : &*at;
}

result<> object_reader::done() const {
  if (!failure_) return {};
  return *failure_;
}

std::string object_reader::text(const char* name, std::size_t bytes_max) {
  const ordered_json* const value = find(name);
  if (value == nullptr) return "";
  if (value->is_string()) return shortened(value->get<std::string>(), bytes_max);
  refuse(name, "expected a string");
  return "";
}

std::uint64_t object_reader::number(const char* name, std::uint64_t most, std::uint64_t without) {
  const ordered_json* const value = find(name);
  if (value == nullptr) return without;
  if (value->is_number_unsigned() && value->get<std::uint64_t>() <= most) {
    return value->get<std::uint64_t>();
  }
  refuse(name, most == ~0ULL ? "expected a whole number"
                             : "expected a whole number from 0 to " + std::to_string(most));
  return without;
}

double object_reader::rate(const char* name) {
  const ordered_json* const value = find(name);
  if (value == nullptr) return 0;
  const double n = value->is_number() ? value->get<double>() : -1;
  if (std::isfinite(n) && n >= 0) return n;
  refuse(name, "expected a number that is not negative");
  return 0;
}

bool object_reader::flag(const char* name, bool without) {
  const ordered_json* const value = find(name);
  if (value == nullptr) return without;
  if (value->is_boolean()) return value->get<bool>();
  refuse(name, "expected true or false");
  return without;
}

std::vector<std::string> object_reader::words(const char* name) {
  const ordered_json* const value = find(name);
  if (value == nullptr) return {};
  if (value->is_string()) return {value->get<std::string>()};
  const auto is_text = [](const ordered_json& one) { return one.is_string(); };
  if (value->is_array() && std::all_of(value->begin(), value->end(), is_text)) {
    return value->get<std::vector<std::string>>();
  }
  refuse(name, "expected a list of strings, such as [\"web\"]");
  return {};
}

void object_reader::only(std::initializer_list<std::string_view> names) {
  if (failure_) return;
  std::string all;
  for (const std::string_view one : names) all += (all.empty() ? "" : ", ") + std::string(one);
  for (const auto& [name, value] : object_.items()) {
    if (std::find(names.begin(), names.end(), name) != names.end()) continue;
    return refuse(excerpt(name, 64), "unknown key. The valid keys are: " + all);
  }
}

bool object_reader::is_list(const char* name, const ordered_json& value, std::size_t most) {
  if (!value.is_array()) {
    refuse(name, "expected a list");
  } else if (value.size() > most) {
    refuse(name, "at most " + std::to_string(most) + " are allowed");
  }
  return !failure_;
}

}  // namespace oklog::fleet
