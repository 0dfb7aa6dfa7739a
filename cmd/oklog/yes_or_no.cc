#include "cmd/oklog/yes_or_no.h"

#include <unistd.h>

#include <cstdio>

#include "cmd/oklog/progress.h"

namespace oklog::cmd {
namespace {

bool answered_yes() {
  char answer[64];
  const ssize_t n = ::read(STDIN_FILENO, answer, sizeof answer);
  return n > 0 && (answer[0] == 'y' || answer[0] == 'Y');
}

}  // namespace

bool can_ask_person() {
  return ::isatty(STDIN_FILENO) == 1 && stderr_is_terminal();
}

env::awaitable<bool> person_agrees(env::scheduler& loop, std::string question) {
  std::fprintf(stderr, "%s [y/N] ", question.c_str());
  co_return co_await env::offload(loop, answered_yes);
}

}  // namespace oklog::cmd
