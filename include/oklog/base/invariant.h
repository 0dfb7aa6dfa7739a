// Checks and branch marks that are active only in the simulator and in tests. A released node
// evaluates none of their conditions, so these may be expensive, but must not have side effects.
// Include this header only from .cc files.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace oklog {

// The simulator and the unit test programs set this before they start any thread. In other
// programs, it is true only if the environment has CHECK_OKLOG_INVARIANTS=1.
extern bool checks_enabled;

// Receives the description of a violation. If it returns, the program continues.
using violation_handler = void (*)(const std::string& description);
// Without a handler, a violation aborts the process as ASSERT does.
void set_violation_handler(violation_handler handler);
[[gnu::cold]] void report_violation(const char* file, int line, const char* condition,
                                    const char* message);

// Counts how often a branch is taken. Every mark registers itself before main() begins.
class branch_mark {
 public:
  explicit branch_mark(const char* name) noexcept;

  // Returns every mark in the program, including those that were never reached.
  static std::vector<branch_mark*> all();

  std::string_view name() const { return name_; }
  void add() { count_.fetch_add(1, std::memory_order_relaxed); }
  // Returns the count and resets it to zero.
  std::uint64_t take_count() { return count_.exchange(0, std::memory_order_relaxed); }

 private:
  const char* const name_;
  branch_mark* const next_;
  std::atomic<std::uint64_t> count_ = 0;
};

// Allows a string literal to be a template argument.
template <std::size_t Size>
struct mark_name {
  constexpr mark_name(const char (&literal)[Size]) { std::copy_n(literal, Size, text); }
  char text[Size] = {};
};

// Unlike a static local variable, this is constructed even if the branch is never taken.
template <mark_name Name>
inline branch_mark named_mark(Name.text);

}  // namespace oklog

// States something that is true unless oklog has a bug. Never use it to validate bytes from a disk,
// the network or a user. If a design rule is at stake, the message begins with the rule's ID.
#define INVARIANT(condition, message)                                     \
  do {                                                                    \
    if (::oklog::checks_enabled && !(condition)) [[unlikely]]             \
      ::oklog::report_violation(__FILE__, __LINE__, #condition, message); \
  } while (false)

// Marks a rare situation that the simulation should produce. Marks with the same name count as one.
#define REACHED_IF(condition, name)                          \
  do {                                                       \
    if (::oklog::checks_enabled && (condition)) [[unlikely]] \
      ::oklog::named_mark<name>.add();                       \
  } while (false)

#define REACHED(name)                         \
  do {                                        \
    if (::oklog::checks_enabled) [[unlikely]] \
      ::oklog::named_mark<name>.add();        \
  } while (false)
