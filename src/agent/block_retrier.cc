#include "agent/block_retrier.h"

namespace oklog::node {
namespace {

constexpr duration aside_each = std::chrono::hours(1);
constexpr duration look_for_doubts_each = std::chrono::seconds(5);
constexpr duration verdict_wait = std::chrono::minutes(1);
constexpr std::size_t refusals_max = 2;

}  // namespace

env::awaitable<void> block_retrier::run() {
  tried_again_ = parts_.env.clock.boot();
  while (true) {
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    const auto number = parts_.out.next_doubtful();
    if (number) {
      co_await ask_others(*number);
      continue;
    }
    if (parts_.env.clock.boot() - tried_again_ >= aside_each) {
      co_await try_set_aside_again();
      tried_again_ = parts_.env.clock.boot();
    }
    (void)co_await parts_.news.wait_for(look_for_doubts_each);
  }
}

env::awaitable<void> block_retrier::ask_others(std::uint64_t number) {
  std::vector<ingester_target> targets = targets_();
  parts_.env.random.shuffle(targets);
  bool not_now = false;
  for (const ingester_target& target : targets) {
    const verdict said = co_await ask(target, number, false);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) {
      parts_.out.unanswered(number);
      co_return;
    }
    if (said == verdict::taken) {
      parts_.out.acknowledged(number);
      parts_.sink.notify();
      parts_.news.notify();
      co_return;
    }
    not_now = not_now || said == verdict::not_now;
    if (parts_.out.refused_by(number).size() >= refusals_max) break;
  }
  const bool refused = parts_.out.refused_by(number).size() >= refusals_max;
  if (refused || !not_now) {
    co_await set_aside(number);
    co_return;
  }
  co_await parts_.env.loop.sleep(look_for_doubts_each);
  parts_.out.doubt(number);
}

env::awaitable<void> block_retrier::set_aside(std::uint64_t number) {
  const spooled_block* found = parts_.store.find(number);
  if (found == nullptr) co_return;
  const spooled_block block = *found;
  const auto write = [&] { return parts_.store.write_aside(block); };
  result<> written;
  if (parts_.store.on_disk()) written = co_await env::offload(parts_.env.loop, write);
  if (!written) {
    parts_.env.log.error("cannot set a refused block aside", {{"err", written.error().what}});
    co_await parts_.env.loop.sleep(look_for_doubts_each);
    parts_.out.doubt(number);
    co_return;
  }
  parts_.env.log.error("no ingester takes a block: it is set aside, and tried again each hour",
                       {{"lines", block.records}, {"block", number}});
  parts_.store.set_aside(number);
  parts_.out.settled(number);
  parts_.metrics.aside.add(1);
  parts_.sink.notify();
  parts_.news.notify();
}

env::awaitable<void> block_retrier::try_set_aside_again() {
  std::vector<std::uint64_t> aside;
  for (const auto& [number, b] : parts_.store.blocks()) {
    if (b.aside) aside.push_back(number);
  }
  for (const std::uint64_t number : aside) {
    for (const ingester_target& target : targets_()) {
      const verdict said = co_await ask(target, number, true);
      const auto stopped = co_await env::is_cancelled();
      if (stopped) co_return;
      if (said != verdict::taken) continue;
      parts_.out.acknowledged(number);
      parts_.metrics.aside.add(-1);
      break;
    }
  }
}

env::awaitable<block_retrier::verdict> block_retrier::ask(ingester_target target,
                                                          std::uint64_t number, bool anybody) {
  const auto link = co_await parts_.greeter.open(std::move(target));
  if (!link) co_return verdict::unknown;
  const ulid node = (*link)->talk.host()->node;
  const bool asked_already = !anybody && parts_.out.refused_by(number).contains(node);
  verdict said = verdict::unknown;
  if (!asked_already) said = co_await send(*link, number);
  (*link)->stream->close();
  if (said == verdict::refused && !anybody) (void)parts_.out.refused(number, node);
  co_return said;
}

env::awaitable<block_retrier::verdict> block_retrier::send(session_ptr link, std::uint64_t number) {
  const spooled_block* found = parts_.store.find(number);
  if (found == nullptr) co_return verdict::unknown;
  const spooled_block block = *found;
  const auto load = [&] { return parts_.store.load(block); };
  const auto data = co_await env::offload(parts_.env.loop, load);
  if (!data) co_return verdict::unknown;
  std::string out;
  write_block(out, link->talk, block, **data, true);
  const auto written = co_await link->stream->write(out);
  if (!written) co_return verdict::unknown;
  auto hearing = read_verdict(link.get());
  const auto said = co_await env::with_timeout(parts_.env.loop, verdict_wait,
                                               "waiting for an answer", std::move(hearing));
  if (!said) co_return verdict::unknown;
  co_return *said;
}

env::awaitable<result<block_retrier::verdict>> block_retrier::read_verdict(session_link* link) {
  std::string buffer(4096, '\0');
  while (true) {
    CO_TRY_LET(const auto reply, link->talk.next());
    if (!reply) {
      CO_TRY_LET(const std::size_t n,
                 co_await link->stream->read_some(buffer.data(), buffer.size()));
      if (n == 0) co_return fail(errc::closed, "it did not answer the block");
      link->talk.feed(std::string_view(buffer.data(), n));
      continue;
    }
    if (const auto* no = std::get_if<session::nak>(&*reply); no != nullptr) {
      const bool later = no->code == static_cast<unsigned>(session::reason::unavailable);
      const verdict said = later ? verdict::not_now : verdict::refused;
      co_return said;
    }
    if (std::holds_alternative<session::ack>(*reply)) co_return verdict::taken;
    const auto* end = std::get_if<session::refusal>(&*reply);
    if (end != nullptr && end->block != 0) co_return verdict::refused;
    if (end != nullptr) co_return fail(errc::unavailable, end->text);
  }
}

}  // namespace oklog::node
