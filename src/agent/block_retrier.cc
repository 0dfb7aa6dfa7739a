#include "agent/block_retrier.h"
#include "oklog/env/repeat.h"
#include "oklog/forward/split_block.h"

namespace oklog::node {
namespace {

constexpr duration aside_each = std::chrono::hours(1);
constexpr duration look_for_doubts_each = std::chrono::seconds(5);
constexpr duration forbidden_each = std::chrono::seconds(5);
constexpr duration verdict_wait = std::chrono::minutes(1);
constexpr std::size_t refusals_max = 2;

}  // namespace

env::awaitable<void> block_retrier::run() {
  // Retry all blocks that were set aside, because the token may have changed with the restart.
  for (const auto& [number, b] : parts_.store.blocks()) {
    if (b.aside) due_.insert(number);
  }
  parts_.metrics.aside.set(static_cast<double>(due_.size()));
  all_due_at_ = parts_.env.clock.boot() + aside_each;
  parts_.tasks.spawn(
      env::every(parts_.env.loop, forbidden_each, [this] { return try_set_aside_again(); }));
  while (true) {
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    const auto number = parts_.out.next_doubtful();
    if (number) {
      co_await settle(*number);
      continue;
    }
    (void)co_await parts_.news.wait_for(look_for_doubts_each);
  }
}

// Returns the block's topic, or an empty string unless it has exactly one.
std::string block_retrier::topic_of(std::uint64_t number) const {
  const spooled_block* const block = parts_.store.find(number);
  const std::string* const topic = block != nullptr ? only_topic_of(*block) : nullptr;
  return topic != nullptr ? *topic : std::string();
}

env::awaitable<void> block_retrier::settle(std::uint64_t number) {
  const spooled_block* const block = parts_.store.find(number);
  const std::string topic = topic_of(number);
  if (block != nullptr && block->streams.size() > 1 && topic.empty()) {
    const auto split = co_await parts_.sink.split_block(*block);
    if (split) co_return;
  }
  const auto& forbidden = parts_.sink.topics().forbidden;
  const auto known = forbidden.find(topic);
  if (known != forbidden.end() && known->second != 0) {
    co_await set_aside(number);
  } else {
    co_await ask_others(number);
  }
}

void block_retrier::allow(const std::string& topic) {
  if (parts_.sink.topics().forbidden.erase(topic) == 0) return;
  parts_.env.log.info("lines for a previously refused topic are being accepted again",
                      {{"topic", topic}});
  for (const auto& [number, b] : parts_.store.blocks()) {
    if (b.aside && topic_of(number) == topic) due_.insert(number);
  }
  parts_.sink.report_refused_drops();
  parts_.sink.notify();
  renew_();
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
      allow(topic_of(number));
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
  const std::string topic = topic_of(number);
  auto& forbidden = parts_.sink.topics().forbidden;
  const bool for_topic = forbidden.contains(topic);
  if (!parts_.sink.make_room_aside(block)) {
    parts_.sink.notify();
    parts_.news.notify();
    co_return;
  }
  const auto write = [&] { return parts_.store.write_aside(block); };
  result<> written;
  if (parts_.store.on_disk()) written = co_await env::offload(parts_.env.loop, write);
  if (!written) {
    parts_.env.log.error("cannot set aside a block of refused lines",
                         {{"err", written.error().what}});
    co_await parts_.env.loop.sleep(look_for_doubts_each);
    parts_.out.doubt(number);
    co_return;
  }
  if (!for_topic) {
    parts_.env.log.error(
        "every ingester that was tried refused a block of lines. The block has been set aside and "
        "will be retried every hour",
        {{"lines", block.records}, {"block", number}});
  } else if (std::exchange(forbidden[topic], number) == 0) {
    parts_.env.log.error(
        "this agent's token has no permission to write to a topic. Its lines are set aside until "
        "the permission is granted",
        {{"topic", topic}});
  }
  parts_.store.set_aside(number);
  parts_.out.settled(number);
  parts_.metrics.aside.add(1);
  parts_.sink.notify();
  parts_.news.notify();
}

env::awaitable<void> block_retrier::try_set_aside_again() {
  auto& forbidden = parts_.sink.topics().forbidden;
  if (parts_.env.clock.boot() >= all_due_at_) {
    all_due_at_ = parts_.env.clock.boot() + aside_each;
    for (const auto& [number, b] : parts_.store.blocks()) {
      if (b.aside) due_.insert(number);
    }
  }
  for (const auto& [topic, number] : forbidden) {
    if (number != 0) due_.insert(number);
  }
  while (!due_.empty()) {
    const std::uint64_t number = *due_.rbegin();
    due_.erase(number);
    const std::string topic = topic_of(number);
    const auto known = forbidden.find(topic);
    if (known != forbidden.end() && known->second != number) continue;
    const verdict said = co_await offer_set_aside(number);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (said == verdict::forbidden && !topic.empty()) forbidden.try_emplace(topic, number);
    // If the block is refused for another reason, such as its age, unblock the topic so that newer
    // lines can show whether it is accepted.
    if (said == verdict::taken || said == verdict::refused) allow(topic);
    if (said == verdict::unknown || said == verdict::not_now) {
      due_.insert(number);
      co_return;
    }
  }
}

env::awaitable<block_retrier::verdict> block_retrier::offer_set_aside(std::uint64_t number) {
  std::vector<ingester_target> targets = targets_();
  parts_.env.random.shuffle(targets);
  verdict best = verdict::unknown;
  for (const ingester_target& target : targets) {
    const verdict said = co_await ask(target, number, true);
    best = std::min(best, said);
    const auto stopped = co_await env::is_cancelled();
    if (stopped || said == verdict::taken || said == verdict::forbidden) break;
  }
  if (best == verdict::taken && parts_.store.find(number) != nullptr) {
    parts_.out.acknowledged(number);
    parts_.metrics.aside.add(-1);
    parts_.sink.notify();
  }
  co_return best;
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
  const bool refused = said == verdict::refused || said == verdict::forbidden;
  if (refused && !anybody) (void)parts_.out.refused(number, node);
  co_return said;
}

env::awaitable<block_retrier::verdict> block_retrier::send(session_ptr link, std::uint64_t number) {
  const spooled_block* found = parts_.store.find(number);
  if (found == nullptr) co_return verdict::refused;
  const spooled_block block = *found;
  const auto load = [&] { return parts_.store.load(block); };
  const auto data = co_await env::offload(parts_.env.loop, load);
  if (!data) {
    forget_unreadable(block, data.error());
    co_return verdict::refused;
  }
  std::string out;
  write_block(out, link->talk, block, **data, true);
  const auto written = co_await link->stream->write(out);
  if (!written) co_return verdict::unknown;
  auto hearing = read_verdict(link.get());
  const auto said = co_await env::with_timeout(parts_.env.loop, verdict_wait,
                                               "waiting for a response", std::move(hearing));
  if (!said) co_return verdict::unknown;
  co_return *said;
}

// Keeps the block if the error may be temporary.
void block_retrier::forget_unreadable(const spooled_block& block, const error& why) {
  if (why.code == errc::cancelled || parts_.store.find(block.number) == nullptr) return;
  if (why.code != errc::corruption && !(block.aside && why.code == errc::not_found)) {
    parts_.env.log.error("cannot read previously refused lines. The agent will retry later",
                         {{"err", why.what}});
    return;
  }
  if (block.aside) parts_.metrics.aside.add(-1);
  parts_.sink.discard_damaged(
      block, "a block of refused lines is damaged or was deleted (" + why.what + ")");
  // This block may have been the probe that tests whether its topic is accepted again.
  if (const std::string* const topic = only_topic_of(block)) allow(*topic);
}

env::awaitable<result<block_retrier::verdict>> block_retrier::read_verdict(session_link* link) {
  std::string buffer(4096, '\0');
  while (true) {
    CO_TRY_LET(const auto reply, link->talk.next());
    if (!reply) {
      CO_TRY_LET(const std::size_t n,
                 co_await link->stream->read_some(buffer.data(), buffer.size()));
      if (n == 0)
        co_return fail(errc::closed,
                       "the ingester closed the connection without acknowledging the block");
      link->talk.feed(std::string_view(buffer.data(), n));
      continue;
    }
    if (const auto* no = std::get_if<session::nak>(&*reply); no != nullptr) {
      if (no->code == static_cast<unsigned>(session::reason::forbidden)) {
        co_return verdict::forbidden;
      }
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
