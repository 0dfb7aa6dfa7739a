// Lets tests of inputs fill the spool.
#pragma once

#include "input/memory_sink.h"
#include "oklog/env/task_group.h"

namespace oklog::input {

// A sink that can be temporarily full, like a spool during an outage.
class full_sink final : public sink {
 public:
  explicit full_sink(env::scheduler& loop) : loop_(loop) {}
  const std::map<std::string, std::string, std::less<>>& states() const override {
    return kept_.states();
  }
  void forget(std::string_view source) override { kept_.forget(source); }
  stream_number open(const origin& of) override { return kept_.open(of); }
  void close(stream_number stream) override { kept_.close(stream); }
  env::awaitable<result<mark>> add(stream_number to, std::span<const piece> pieces,
                                   position after) override {
    while (full && !pieces.empty()) {
      co_await loop_.sleep(std::chrono::milliseconds(100));
      const bool stopped = co_await env::is_cancelled();
      if (stopped) co_return fail(errc::cancelled, "stopped");
    }
    co_return co_await kept_.add(to, pieces, std::move(after));
  }
  mark safe() const override { return kept_.safe(); }
  env::awaitable<result<>> until_safe(mark wanted) override { return kept_.until_safe(wanted); }

  memory_sink& kept() { return kept_; }
  bool full = false;

 private:
  env::scheduler& loop_;
  memory_sink kept_;
};

}  // namespace oklog::input
