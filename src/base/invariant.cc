#include "oklog/base/invariant.h"

#include <cstdlib>
#include <utility>

#include "oklog/base/assert.h"

namespace oklog {

constinit bool checks_enabled = false;

namespace {

constinit violation_handler current_violation_handler = nullptr;
constinit branch_mark* newest_branch_mark = nullptr;

// The name does not begin with OKLOG_, because the variable is not a setting, and because the older
// releases that some tests start would warn about it.
[[gnu::constructor]] void enable_checks_if_requested() {
  const char* const value = std::getenv("CHECK_OKLOG_INVARIANTS");
  if (value != nullptr && std::string_view(value) == "1") checks_enabled = true;
}

}  // namespace

void set_violation_handler(violation_handler handler) {
  current_violation_handler = handler;
}

void report_violation(const char* file, int line, const char* condition, const char* message) {
  if (current_violation_handler == nullptr) assert_failed(file, line, condition, message);
  const std::string_view path(file);
  current_violation_handler("broken invariant at " + std::string(path.substr(path.rfind('/') + 1)) +
                            ":" + std::to_string(line) + ": " + message);
}

branch_mark::branch_mark(const char* name) noexcept
    : name_(name), next_(std::exchange(newest_branch_mark, this)) {}

std::vector<branch_mark*> branch_mark::all() {
  std::vector<branch_mark*> marks;
  for (branch_mark* mark = newest_branch_mark; mark != nullptr; mark = mark->next_) {
    marks.push_back(mark);
  }
  return marks;
}

}  // namespace oklog
