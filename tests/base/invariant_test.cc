#include "oklog/base/invariant.h"

#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <csignal>
#include <cstdio>
#include <cstdlib>

#include "oklog/base/assert.h"

using namespace oklog;

namespace {

// Restores the state in which every other test runs.
struct checks_restorer {
  ~checks_restorer() {
    checks_enabled = true;
    set_violation_handler(nullptr);
  }
};

branch_mark* find_branch_mark(std::string_view name) {
  const std::vector<branch_mark*> marks = branch_mark::all();
  const auto found = std::ranges::find(marks, name, &branch_mark::name);
  return found == marks.end() ? nullptr : *found;
}

void pass_test_marks(int number) {
  REACHED("test: any number");
  REACHED_IF(number == 7, "test: seven");
  if (number < 0) REACHED("test: a negative number");
}

}  // namespace

TEST_CASE("invariant: in a test program, a violation aborts and shows the seed note", "[base]") {
  int ends[2];
  REQUIRE(::pipe(ends) == 0);
  const pid_t child = ::fork();
  if (child == 0) {
    const rlimit no_core{0, 0};
    ::setrlimit(RLIMIT_CORE, &no_core);
    std::signal(SIGABRT, SIG_DFL);
    ::dup2(ends[1], STDERR_FILENO);
    set_assert_note("seed 42");
    INVARIANT(child != 0, "the test breaks this");
    std::_Exit(0);
  }
  ::close(ends[1]);
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  char output[1000] = {};
  CHECK(::read(ends[0], output, sizeof output - 1) > 0);
  ::close(ends[0]);
  CHECK((WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT));
  CHECK(std::string_view(output).ends_with("child != 0: the test breaks this seed 42\n"));
}

TEST_CASE("invariant: a handler receives violations, and the program continues", "[base]") {
  const checks_restorer restorer;
  static std::vector<std::string> violations;
  violations.clear();
  set_violation_handler([](const std::string& text) { violations.push_back(text); });
  INVARIANT(violations.empty(), "this holds");
  INVARIANT(!violations.empty(), "this does not hold");
  REQUIRE(violations.size() == 1);
  CHECK(violations[0].starts_with("broken invariant at invariant_test.cc:"));
  CHECK(violations[0].ends_with(": this does not hold"));
}

TEST_CASE("invariant: no condition is evaluated while the checks are disabled", "[base]") {
  const checks_restorer restorer;
  checks_enabled = false;
  int evaluations = 0;
  const auto evaluate = [&evaluations] { return ++evaluations < 0; };
  INVARIANT(evaluate(), "this would abort");
  REACHED_IF(evaluate(), "test: a disabled mark");
  REACHED("test: a disabled mark");
  CHECK(evaluations == 0);
  CHECK(find_branch_mark("test: a disabled mark")->take_count() == 0);
}

TEST_CASE("branch marks: all are known, and each counts how often it is reached", "[base]") {
  for (const int number : {1, 7, 9}) pass_test_marks(number);
  REQUIRE(find_branch_mark("test: a negative number") != nullptr);
  CHECK(find_branch_mark("test: a negative number")->take_count() == 0);
  CHECK(find_branch_mark("test: seven")->take_count() == 1);
  CHECK(find_branch_mark("test: any number")->take_count() == 3);
  CHECK(find_branch_mark("test: any number")->take_count() == 0);
}
