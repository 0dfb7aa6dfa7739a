#include "agent/session_lane.h"

#include <algorithm>

#include "oklog/base/invariant.h"
#include "oklog/forward/restamp.h"
#include "oklog/forward/split_block.h"

namespace oklog::node {
namespace {

constexpr duration look_each = std::chrono::milliseconds(500);
constexpr duration ask_each = std::chrono::seconds(5);
// How long to wait for outstanding acknowledgements when either side ends a session.
constexpr duration graceful_close_wait = std::chrono::seconds(30);
constexpr duration disk_wait = std::chrono::seconds(1);

// Returns true if an ingester's clock is far ahead of this machine's clock. Either clock may be
// wrong, so a line that has expired by the ingester's clock may still be stored elsewhere (K5).
bool is_far_ahead(std::uint64_t ingester_ms, const env::clock& own) {
  constexpr std::int64_t tolerance_ms = std::int64_t{5} * 60'000;
  return static_cast<std::int64_t>(ingester_ms) > unix_ms(own.now()) + tolerance_ms;
}

}  // namespace

session_lane::session_lane(agent_parts& parts, settings how,
                           const std::vector<env::address>& targets,
                           std::function<std::vector<ingester_target>()> others)
    : parts_(parts),
      how_(how),
      others_(std::move(others)),
      finder_(parts.env, targets, parts.greeter, parts.metrics.disconnects) {
  finder_.set_source(others_);
}

env::awaitable<bool> session_lane::run() {
  while (true) {
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return true;
    if (current_) {
      co_await tend();
      continue;
    }
    const bool needed =
        how_.idle_max == duration{} || parts_.out.has_next(how_.old, parts_.sink.now_ms());
    if (!needed) {
      (void)co_await parts_.news.wait_for(look_each);
      continue;
    }
    finder_.set_learned(others_());
    link_ptr found = co_await finder_.find(parting_);
    if (!found) co_return false;
    if (current_) {  // The lane has moved to another session in the meantime.
      found->stream->close();
    } else {
      take(std::static_pointer_cast<session_link>(found));
    }
  }
}

void session_lane::take(session_ptr link) {
  current_ = std::move(link);
  busy_at_ = parts_.env.clock.boot();
  error_.clear();
  parts_.metrics.sessions.add(1);
  parts_.tasks.spawn(hear(current_));
  parts_.tasks.spawn(give(current_));
}

void session_lane::move_to(session_ptr to) {
  const session_ptr from = current_;
  take(std::move(to));
  if (from) leave(from);
}

// Returns true if the ingester has not acknowledged its blocks for too long.
bool session_lane::is_stalled(const session_link& link) const {
  if (link.unanswered.empty()) return false;
  const boot_time since = std::max(link.heard, link.unanswered.front().at);
  return parts_.env.clock.boot() - since >= how_.patience;
}

bool session_lane::wants_another(const session_link& link) const {
  const boot_time now = parts_.env.clock.boot();
  return now >= ask_again_ && (now < link.busy_until || is_stalled(link));
}

// Waits briefly, then checks whether the current session must be replaced.
env::awaitable<void> session_lane::tend() {
  const session_ptr link = current_;
  (void)co_await parts_.news.wait_for(look_each);
  const auto stopped = co_await env::is_cancelled();
  if (stopped || current_ != link) co_return;
  const boot_time now = parts_.env.clock.boot();
  if (link->stream->deserted()) {
    parts_.env.log.warn("the ingester's machine has stopped responding",
                        {{"address", format(link->place)}});
    link->stream->close(true);
    link->ended = true;
  }
  if (!link->unanswered.empty()) busy_at_ = now;
  const bool idle = how_.idle_max != duration{} && now - busy_at_ >= how_.idle_max;
  if (link->ended || link->leaving || idle) {
    current_ = nullptr;
    leave(link);
  } else if (wants_another(*link)) {
    co_await look_elsewhere(link);
  }
}

// The current session is kept unless another ingester accepts a new session.
env::awaitable<void> session_lane::look_elsewhere(session_ptr link) {
  const bool still = is_stalled(*link);
  link->being_replaced = true;
  finder_.set_learned(others_());
  const link_ptr found = co_await finder_.find_another(parting_, *link);
  const bool recovered = !std::exchange(link->being_replaced, false);
  ask_again_ = parts_.env.clock.boot() + ask_each;
  if (!found) co_return;
  if (recovered || current_ != link) {
    found->stream->close();
    co_return;
  }
  if (still) {
    REACHED("an agent left a silent ingester and sent its blocks again");
    error_ = "the ingester at " + format(link->place) + " is not responding";
    parts_.env.log.warn(
        "the ingester is not responding. Switching to another ingester and resending "
        "unacknowledged lines",
        {{"address", format(link->place)}});
    parts_.metrics.disconnects.add();
  }
  take(std::static_pointer_cast<session_link>(found));
  if (still) {
    give_up(*link);
  }
  leave(link);
}

void session_lane::leave(const session_ptr& link) {
  link->aside = true;
  parts_.metrics.sessions.add(-1);
  parting_.push_back(link);
  parts_.tasks.spawn(close_gracefully(link));
  parts_.news.notify();
}

// Closes the session. Its unacknowledged blocks will be sent again.
void session_lane::give_up(session_link& link) {
  link.stream->close(!link.unanswered.empty());
  link.ended = true;
  for (const session_link::sent_block& b : link.unanswered) parts_.out.unanswered(b.block);
  link.unanswered.clear();
  parts_.news.notify();
  parts_.sink.notify();  // Some blocks may have been acknowledged just before the end.
}

env::awaitable<void> session_lane::close_gracefully(session_ptr link) {
  const boot_time until = parts_.env.clock.boot() + graceful_close_wait;
  bool said = false;
  while (!link->ended && parts_.env.clock.boot() < until && !is_stalled(*link)) {
    const bool answered = link->writers_done && link->unanswered.empty();
    if (answered && !std::exchange(said, true)) (void)link->stream->shutdown_send();
    (void)co_await parts_.news.wait_for(look_each);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) break;
  }
  give_up(*link);
  std::erase(parting_, link_ptr(link));
}

// Writes the lane's blocks to the session, as far as its flow control window allows.
env::awaitable<void> session_lane::give(session_ptr link) {
  while (!link->ended && !link->leaving && !link->aside) {
    const auto stopped = co_await env::is_cancelled();
    if (stopped) break;
    const bool has_report = !how_.old && link->told < parts_.held.number;
    std::optional<std::uint64_t> number;
    if (!has_report && link->talk.has_room()) {
      number = parts_.out.next(how_.old, parts_.sink.now_ms());
    }
    if (!has_report && !number) {
      co_await parts_.news.wait();
      continue;
    }
    auto giving = has_report ? send_holdings(link) : send_block(link, *number);
    const auto given = co_await std::move(giving);
    if (given) continue;
    link->broken = true;
    link->stream->close(true);
    break;
  }
  link->writers_done = true;
  // A block may have been read from disk while the session ended.
  if (link->ended) give_up(*link);
  parts_.news.notify();
}

env::awaitable<result<>> session_lane::send_holdings(session_ptr link) {
  const std::uint64_t number = parts_.held.number;
  const bool has_losses = std::exchange(link->told, number) < parts_.held.losses_number;
  std::string out;
  if (has_losses) link->talk.tell(out, parts_.held.losses());
  if (parts_.held.said.at_ms != 0) link->talk.tell(out, parts_.held.said);
  if (!out.empty()) {
    CO_TRY(co_await link->stream->write(out));
  }
  parts_.held.told = number;
  co_return result<>{};
}

env::awaitable<result<>> session_lane::send_block(session_ptr link, std::uint64_t number) {
  const spooled_block* found = parts_.store.find(number);
  if (found == nullptr) {
    parts_.out.settled(number);
    co_return result<>{};
  }
  const spooled_block block = *found;
  for (const sent_stream_ptr& s : block.streams) parts_.held.said.add_topic(s->topic);
  const auto load = [&] { return parts_.store.load(block); };
  result<std::shared_ptr<const std::string>> data = block.data;
  if (!block.data) data = co_await env::offload(parts_.env.loop, load);
  if (!data && data.error().code == errc::corruption) {
    parts_.sink.discard_damaged(block, "a block is damaged (" + data.error().what + ")");
    co_return result<>{};
  }
  if (!data) {
    parts_.env.log.error("cannot read the spool", {{"err", data.error().what}});
    co_await parts_.env.loop.sleep(disk_wait);
    parts_.out.unanswered(number);
    co_return result<>{};
  }
  const bool withheld = co_await redate_old_lines(block, **data);
  if (withheld) co_return result<>{};
  std::string out;
  const std::uint64_t n = write_block(out, link->talk, block, **data, block.again);
  link->unanswered.push_back({n, number, parts_.env.clock.boot()});
  if (link->talk.worn()) link->leaving = true;
  parts_.metrics.bytes.add(block.text_bytes);
  parts_.metrics.records.add(block.records);
  if (block.again) parts_.metrics.again.add();
  co_return co_await link->stream->write(out);
}

// Gives new timestamps to lines that are too old to be stored in their topic. They either
// expired in the spool or were read before the agent knew the retention period. An ingester would
// accept such lines if any topic is kept that long, but the stores would drop them. Returns true if
// the block must not be sent now, because it is being replaced or has been postponed.
env::awaitable<bool> session_lane::redate_old_lines(const spooled_block& block,
                                                    const std::string& data) {
  const old_datings old = parts_.sink.old_dates_in(block);
  if (old.empty()) co_return false;
  const auto count = [&] { return count_too_old(data, old); };
  const auto lines = co_await env::offload(parts_.env.loop, count);
  if (!lines || *lines == 0) co_return false;  // If the block is damaged, the ingester reports it.
  if (block.again && is_far_ahead(parts_.sink.now_ms(), parts_.env.clock)) {
    // Treat this as a refusal, and look for an ingester whose clock does not expire the lines.
    const boot_time now = parts_.env.clock.boot();
    const duration refused_for = parts_.out.refused_for(block.number, now);
    if (!may_restamp(block, 0, refused_for)) {
      if (current_) current_->busy_until = now + ask_each;
      parts_.tasks.spawn(offer_later(block.number, std::max(refused_for, ask_each)));
      co_return true;
    }
  }
  co_await parts_.sink.redate_block(block.number, parts_.sink.now_ms(), 0);
  co_return true;
}

env::awaitable<void> session_lane::hear(session_ptr link) {
  std::string buffer(std::size_t{16} * 1024, '\0');
  const bool in_order = read_replies(*link);  // Replies may have arrived with the welcome.
  while (in_order && !link->ended) {
    const auto n = co_await link->stream->read_some(buffer.data(), buffer.size());
    if (!n && n.error().code != errc::cancelled) error_ = n.error().what;
    if (!n || *n == 0) break;
    link->talk.feed(std::string_view(buffer.data(), *n));
    if (!read_replies(*link)) break;
    parts_.news.notify();
    parts_.sink.notify();
  }
  const bool lost = !link->ended && !link->unanswered.empty();
  if (lost) parts_.metrics.disconnects.add();
  give_up(*link);
}

// Returns false if the session must end.
bool session_lane::read_replies(session_link& link) {
  while (true) {
    const auto reply = link.talk.next();
    if (!reply) {
      error_ = reply.error().what;
      parts_.env.log.warn("an ingester violated the protocol",
                          {{"address", format(link.place)}, {"err", error_}});
      return false;
    }
    if (!*reply) return true;
    if (const auto* update = std::get_if<session::welcome>(&**reply)) {
      if (!link.leaving && !link.aside) link.hear_update(*update);
      continue;  // An updated welcome does not count as progress on the blocks.
    }
    const boot_time now = parts_.env.clock.boot();
    const auto* busy = std::get_if<session::busy>(&**reply);
    if (busy != nullptr) {
      link.busy_until = now + busy->pause;
    } else {
      link.heard = now;
    }
    if (const auto* a = std::get_if<session::ack>(&**reply)) answered(link, *a);
    if (const auto* no = std::get_if<session::nak>(&**reply)) refused(link, *no);
    if (std::holds_alternative<session::bye>(**reply)) link.leaving = true;
    if (const auto* end = std::get_if<session::refusal>(&**reply)) {
      end_of(link, *end);
      return false;
    }
  }
}

void session_lane::answered(session_link& link, const session::ack& a) {
  if (link.heard >= link.busy_until) link.being_replaced = false;
  finder_.lines_taken();
  while (!link.unanswered.empty() && link.unanswered.front().n <= a.n) {
    const std::uint64_t number = link.unanswered.front().block;
    link.unanswered.pop_front();
    if (const auto* b = parts_.store.find(number)) parts_.metrics.acknowledged.add(b->records);
    parts_.out.acknowledged(number);
  }
}

void session_lane::refused(session_link& link, const session::nak& no) {
  const auto is_it = [&](const session_link::sent_block& b) { return b.n == no.n; };
  const auto found = std::find_if(link.unanswered.begin(), link.unanswered.end(), is_it);
  if (found == link.unanswered.end()) return;
  const std::uint64_t number = found->block;
  link.unanswered.erase(found);
  parts_.metrics.refused.add();
  if (no.code == static_cast<unsigned>(session::reason::dates)) {
    const spooled_block* block = parts_.store.find(number);
    if (block != nullptr) refused_for_dates(link, *block, no);
    return;
  }
  if (no.code == static_cast<unsigned>(session::reason::unavailable)) {  // Retry later.
    parts_.out.unanswered(number);
    parts_.news.notify();
    return;
  }
  REACHED("an ingester refused a block of an agent");
  const bool forbidden = no.code == static_cast<unsigned>(session::reason::forbidden);
  if (!forbidden || note_forbidden(number)) {
    parts_.env.log.warn("an ingester refused a block of lines. Trying another ingester",
                        {{"address", format(link.place)}, {"err", no.text}});
  }
  (void)parts_.out.refused(number, link.talk.host()->node);
  parts_.out.doubt(number);
}

// Marks the block's topic as forbidden. Returns true if it was not already marked.
bool session_lane::note_forbidden(std::uint64_t number) {
  const spooled_block* const block = parts_.store.find(number);
  const std::string* const topic = block != nullptr ? only_topic_of(*block) : nullptr;
  return topic != nullptr && parts_.sink.topics().forbidden.try_emplace(*topic).second;
}

void session_lane::refused_for_dates(session_link& link, const spooled_block& block,
                                     const session::nak& no) {
  const boot_time now = parts_.env.clock.boot();
  const duration refused_for = parts_.out.refused_for(block.number, now);
  const std::uint64_t now_ms = no.time_ms != 0 ? no.time_ms : parts_.sink.now_ms();
  // The cutoff can still be far ahead just after the ingester's clock has been corrected.
  const bool is_suspect = is_far_ahead(std::max(now_ms, no.since_ms), parts_.env.clock);
  const bool may_have_new_ones = may_restamp(block, is_suspect ? 0 : no.since_ms, refused_for);
  // Try another node if the block may already be stored elsewhere. Also do so if this node refuses
  // timestamps that were already corrected to match its clock, because that clock may be wrong.
  if (!may_have_new_ones || block.redated > 0) link.busy_until = now + ask_each;
  if (!may_have_new_ones) {
    parts_.tasks.spawn(offer_later(block.number, std::max(refused_for, ask_each)));
    return;
  }
  // Do not update the clock for a resent block, because the time in its refusal may be outdated.
  if (no.time_ms != 0 && !block.again) parts_.sink.set_clock(no.time_ms, no.since_ms);
  parts_.tasks.spawn(parts_.sink.redate_block(block.number, now_ms, no.since_ms));
}

env::awaitable<void> session_lane::offer_later(std::uint64_t number, duration pause) {
  co_await parts_.env.loop.sleep(pause);
  const auto stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  parts_.out.unanswered(number);
  parts_.news.notify();
}

void session_lane::end_of(session_link& link, const session::refusal& why) {
  error_ = why.text;
  parts_.env.log.warn("an ingester ended the session",
                      {{"address", format(link.place)}, {"err", why.text}});
  if (why.block == 0) return;
  session::nak no;
  no.n = why.block;
  no.code = why.code;
  no.text = why.text;
  refused(link, no);
}

}  // namespace oklog::node
