#include "input/amqp/amqp_input.h"

#include <algorithm>
#include <cstdlib>

#include "input/report_loss.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"

namespace oklog::input {
namespace {

// A message older than this keeps its sender's timestamp. Newer messages get the current time.
constexpr std::uint64_t late_ms = 60'000;
// After this long without a message, the saved ledger can be deleted.
constexpr duration quiet = std::chrono::seconds(1);
constexpr duration disk_pause = std::chrono::seconds(5);
constexpr duration room_check = std::chrono::milliseconds(250);
// The prefetch limit to use until the average message size is known.
constexpr std::uint16_t first_messages = 16;
// Warn after this many requeues, because by default a quorum queue drops a message at the 20th.
constexpr std::uint64_t requeue_warning_at = 10;

labels_ptr labels_of(const std::string& queue) {
  return std::make_shared<const label_set>(std::vector<label>{{std::string(source_label), queue}});
}

}  // namespace

amqp_input::amqp_input(env::environment env, std::string queue, std::string set_aside,
                       starter start, std::uint16_t prefetch)
    : env_(env),
      queue_(std::move(queue)),
      set_aside_(std::move(set_aside)),
      name_("amqp:" + queue_),
      stream_name_("amqp-stream:" + queue_),
      start_(std::move(start)),
      prefetch_(prefetch),
      taken_(env.loop) {
  status_.name = "queue " + queue_;
}

env::awaitable<result<>> amqp_input::run(sink& to) {
  if (const auto before = to.states().find(name_); before != to.states().end()) {
    ledger_ = amqp_ledger(before->second);
    noted_ = true;
  }
  std::optional<std::uint64_t> offset;
  if (const auto before = to.states().find(stream_name_); before != to.states().end()) {
    offset = parse_number<std::uint64_t>(before->second).value_or(0);
  }
  CO_TRY_LET(source_, start_(offset));
  allowed_ = 0;
  origin from;
  from.labels = labels_of(queue_);
  stream_ = to.open(from);
  env::task_group tasks(env_.loop);
  tasks.spawn(acknowledge_safe(to));
  tasks.spawn(limit_messages(to));
  result<> ended = co_await take_news(to);
  tasks.stop();
  co_await tasks.join();
  to.close(stream_);
  const auto stop = [this] { source_->stop(); };
  co_await env::offload(env_.loop, stop);
  source_.reset();
  if (!ended && ended.error().code != errc::cancelled) co_return ended.error();
  co_return result<>{};
}

env::awaitable<result<>> amqp_input::take_news(sink& to) {
  while (true) {
    std::vector<amqp_event> some = co_await source_->news();
    if (some.empty()) co_return result<>{};
    std::vector<amqp_event> messages;
    for (amqp_event& n : some) {
      if (n.is == amqp_event::kind::message) {
        messages.push_back(std::move(n));
        continue;
      }
      // Process a connection's messages before handling its failure.
      std::vector<amqp_event> before = std::exchange(messages, {});
      CO_TRY(co_await take_messages(to, std::move(before)));
      note(to, n);
    }
    CO_TRY(co_await take_messages(to, std::move(messages)));
  }
}

// Limits prefetching to the sink's free space. If a message stays unacknowledged for half an hour,
// the broker ends the connection, requeues the message and counts another delivery attempt.
env::awaitable<void> amqp_input::limit_messages(const sink& to) {
  while (true) {
    allowed_ = wanted_messages(to.room());
    source_->allow(allowed_);
    co_await env_.loop.sleep(room_check);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
}

std::uint16_t amqp_input::wanted_messages(std::uint64_t room) const {
  if (room == 0) return 0;
  if (status_.lines == 0) return std::min(prefetch_, first_messages);
  const std::uint64_t bytes_each = status_.bytes / status_.lines + 1;
  const std::uint64_t most = ledger_.open() + room / bytes_each;
  const auto wanted = static_cast<std::uint16_t>(std::clamp<std::uint64_t>(most, 1, prefetch_));
  const bool near = wanted > allowed_ / 2 && wanted / 2 < allowed_ && wanted != prefetch_;
  return near ? allowed_ : wanted;
}

void amqp_input::note_returns(const amqp_event& message) {
  if (message.returns < requeue_warning_at) return;
  if (const auto times = returns_.note(env_.clock.boot())) {
    env_.log.warn(
        "messages have been requeued many times; a quorum queue drops them at its delivery limit "
        "(20 by default) unless it has a dead-letter exchange",
        {{"queue", queue_}, {"x-delivery-count", message.returns}, {"messages", times}});
  }
}

void amqp_input::note(const sink& to, const amqp_event& news) {
  switch (news.is) {
    case amqp_event::kind::connected:
      ledger_.connected(env_.clock.boot());
      status_.error.clear();
      env_.log.info("reading from RabbitMQ", {{"queue", queue_}, {"broker", news.text}});
      break;
    case amqp_event::kind::settled:
      ledger_.settled(news.tag);
      break;
    case amqp_event::kind::waiting:
      status_.behind = news.tag.number;
      break;
    case amqp_event::kind::broken:
      ledger_.broken();
      // Log only when the error changes, not on every retry.
      if (status_.error != news.text) {
        env_.log.warn("cannot read from RabbitMQ; retrying",
                      {{"queue", queue_}, {"err", news.text}});
      }
      status_.error = news.text;
      break;
    case amqp_event::kind::deleted:
      status_.dropped += news.tag.number;
      report_loss(env_, to, "broker_deleted",
                  {.subject = status_.name,
                   .lines = news.tag.number,
                   .values = {{"reason", "RabbitMQ deleted the oldest part of the stream"}}});
      break;
    case amqp_event::kind::packed:
      report_loss(env_, to, "message_not_decompressed",
                  {.subject = status_.name, .lines = 1, .values = {{"reason", news.text}}});
      break;
    case amqp_event::kind::message:
      break;
  }
}

piece amqp_input::make_piece(const amqp_event& message) const {
  const auto now = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  piece p;
  p.text = message.text;
  if (message.ms + late_ms < now) p.ms = message.ms;
  return p;
}

env::awaitable<result<>> amqp_input::take_messages(sink& to, std::vector<amqp_event> messages) {
  std::vector<arrival> some;
  std::size_t bytes = 0;
  std::uint64_t duplicates = 0;
  for (amqp_event& m : messages) {
    note_returns(m);
    if (!m.again) ledger_.has_new();
    // A trailing line feed is not part of the record.
    if (m.text.ends_with('\n')) m.text.pop_back();
    const std::size_t size = m.text.size() + 1;
    if (!some.empty() && bytes + size > sink::add_bytes_max) {
      std::vector<arrival> full = std::exchange(some, {});
      CO_TRY(co_await add(to, std::move(full)));
      bytes = 0;
    }
    const bool known = m.again && ledger_.has(m.content, env_.clock.boot());
    if (known) {
      ++duplicates;
    } else {
      bytes += size;
    }
    some.push_back({std::move(m), known});
    if (known || some.back().message.text.size() <= message_bytes_max) continue;
    arrival large = std::move(some.back());
    some.pop_back();
    // Add the earlier messages first, because an acknowledgement covers all lower tags.
    if (!some.empty()) {
      std::vector<arrival> before = std::exchange(some, {});
      CO_TRY(co_await add(to, std::move(before)));
    }
    bytes = 0;
    CO_TRY(co_await refuse(to, std::move(large), "the message is larger than 16 MiB"));
  }
  if (duplicates > 0) report_loss(env_, to, "redelivery_skipped", {status_.name, duplicates});
  if (some.empty()) co_return result<>{};
  CO_TRY(co_await add(to, std::move(some)));
  co_return result<>{};
}

position amqp_input::position_of(const std::vector<arrival>& some,
                                 const std::vector<std::uint64_t>& contents) {
  const std::optional<std::uint64_t> offset = some.back().message.offset;
  if (offset) return {stream_name_, std::to_string(*offset + 1)};
  noted_ = true;
  return {name_, ledger_.state(contents)};
}

env::awaitable<result<>> amqp_input::add(sink& to, std::vector<arrival> some) {
  std::vector<piece> pieces;
  std::vector<std::uint64_t> contents;
  for (const arrival& a : some) {
    if (!a.known) pieces.push_back(make_piece(a.message));
    contents.push_back(a.message.content);
  }
  // Call add() once even if all messages are duplicates. They may still be in an earlier run's
  // blocks, and the new mark shows when those blocks have been delivered.
  if (!pieces.empty() || last_ == 0) {
    adding_ = true;
    position after = position_of(some, contents);
    const result<mark> in_sink = co_await to.add(stream_, pieces, std::move(after));
    adding_ = false;
    if (!in_sink && in_sink.error().code == errc::invalid) {
      std::string why = in_sink.error().what;
      CO_TRY(co_await add_each(to, std::move(some), std::move(why)));
      co_return result<>{};
    }
    if (!in_sink) co_return in_sink.error();
    last_ = *in_sink;
  }
  for (const arrival& a : some) {
    ledger_.took(a.message.tag, a.message.content, last_);
    if (a.known) continue;
    ++status_.lines;
    status_.bytes += a.message.text.size();
  }
  taken_.notify();
  co_return result<>{};
}

// Adds the messages one at a time, so that an invalid message does not block the others.
env::awaitable<result<>> amqp_input::add_each(sink& to, std::vector<arrival> some,
                                              std::string why) {
  if (some.size() == 1) {
    CO_TRY(co_await refuse(to, std::move(some.front()), std::move(why)));
    co_return result<>{};
  }
  for (arrival& a : some) {
    std::vector<arrival> one;
    one.push_back(std::move(a));
    CO_TRY(co_await add(to, std::move(one)));
  }
  co_return result<>{};
}

env::awaitable<result<>> amqp_input::refuse(sink& to, arrival one, std::string why) {
  const bool keep = !set_aside_.empty();
  why += keep ? ", so it is set aside in " + set_aside_ : ", so it was rejected";
  report_loss(env_, to, "message_skipped",
              {.subject = status_.name, .lines = 1, .values = {{"reason", why}}});
  ++status_.dropped;
  if (!keep) {
    source_->reject(one.message.tag);
    co_return result<>{};
  }
  // The name is based on the content, so a redelivered message is written to the same file.
  const std::string file = "message-" + std::to_string(one.message.content) + ".txt";
  while (true) {
    const auto write = [&]() -> result<> {
      TRY(env_.fs.make_dirs(set_aside_));
      return write_file(env_.fs, set_aside_, file, one.message.text);
    };
    const result<> written = co_await env::offload(env_.loop, write);
    if (written) break;
    status_.error = "cannot save an unstorable message to a local file: " + written.error().what;
    env_.log.error("cannot save an unstorable message to a local file; retrying",
                   {{"queue", queue_}, {"err", written.error().what}});
    co_await env_.loop.sleep(disk_pause);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the agent is stopping");
  }
  status_.error.clear();
  one.known = true;
  one.message.text.clear();
  std::vector<arrival> aside;
  aside.push_back(std::move(one));
  CO_TRY(co_await add(to, std::move(aside)));
  co_return result<>{};
}

env::awaitable<void> amqp_input::acknowledge_safe(sink& to) {
  while (true) {
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    const std::optional<mark> next = ledger_.waits_for();
    if (next) {
      const result<> safe = co_await to.until_safe(*next);
      if (!safe) co_return;
      const std::optional<amqp_tag> up_to = ledger_.acknowledge(to.safe());
      if (up_to) source_->acknowledge(*up_to);
    } else if (!noted_) {
      co_await taken_.wait();
    } else {
      const bool more = co_await taken_.wait_for(quiet);
      if (more || adding_ || !ledger_.empty(env_.clock.boot())) continue;
      to.forget(name_);
      noted_ = false;
    }
  }
}

}  // namespace oklog::input
