#include "oklog/sender/session_link.h"

#include "oklog/env/caller.h"
#include "oklog/env/connect.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

// This is long enough for a busy ingester, but does not delay a sender for long if the other end is
// the original Go version, which never replies.
constexpr duration welcome_wait = std::chrono::seconds(3);
constexpr duration open_wait = std::chrono::seconds(5);
constexpr std::size_t answer_bytes = std::size_t{16} * 1024;

bool is_about_access(const session::refusal& no) {
  return no.code == static_cast<unsigned>(session::reason::unauthorized) ||
         no.code == static_cast<unsigned>(session::reason::forbidden);
}

}  // namespace

std::uint64_t write_block(std::string& out, session::client& talk, const spooled_block& block,
                          std::string_view bytes, bool again) {
  for (const sent_stream_ptr& s : block.streams) {
    session::origin from;
    from.topic = s->topic;
    from.labels = s->labels;
    talk.announce(out, s->id, from);
  }
  const std::uint64_t n = talk.begin_block(out, block.bytes, again);
  out += bytes;
  return n;
}

env::awaitable<result<session::welcome>> session_greeter::read_welcome(session_link* link) {
  std::string buffer(answer_bytes, '\0');
  std::string first;
  while (true) {
    CO_TRY_LET(const std::size_t n, co_await link->stream->read_some(buffer.data(), buffer.size()));
    if (n == 0)
      co_return fail(errc::closed, "the ingester closed the connection without responding");
    const std::string_view said(buffer.data(), n);
    if (first.size() < 5) first.append(said.substr(0, 5));
    if (first.starts_with("HTTP/")) {
      env_.log.error(
          "this is an HTTP port, which does not accept lines from `oklog forward`. Send them to "
          "port 7651 or 7652",
          {{"address", format(link->place)}});
      link->foreign = true;
      co_return fail(errc::invalid, "this is an HTTP port");
    }
    link->talk.feed(said);
    CO_TRY_LET(const auto reply, link->talk.next());
    if (!reply) continue;
    met_new_one_ = true;
    denied_.erase(link->place);
    if (const auto* welcome = std::get_if<session::welcome>(&*reply)) co_return *welcome;
    if (const auto* no = std::get_if<session::refusal>(&*reply)) {
      if (no->code == static_cast<unsigned>(session::reason::not_supported)) {
        met_old_one_ = true;
        may_be_upgraded_ = true;
        co_return fail(errc::conflict, "the ingester is too old for acknowledged sessions");
      }
      if (is_about_access(*no)) denied_.insert(link->place);
      std::string why = co_await why_refused(*no);
      co_return fail(errc::unavailable, std::move(why));
    }
  }
}

env::awaitable<std::string> session_greeter::why_refused(session::refusal no) {
  std::string why;
  if (is_about_access(no) && env_.self != nullptr) why = co_await env_.self->refused(no.code);
  co_return why.empty() ? "the ingester refused the session: " + no.text
                        : why + " (response from the ingester: " + no.text + ")";
}

env::awaitable<result<session_ptr>> session_greeter::greet_once(std::unique_ptr<env::stream> stream,
                                                                env::address at,
                                                                env::endpoint place) {
  session::greeting how;
  how.ack = ack_;
  how.enc = session::encoding::blocks;
  how.wants_updates = true;
  how.has_labels = has_labels_;
  const bool may_be_old = !stream->secure();  // Every version with TLS has sessions.
  if (env_.self != nullptr) how.token = env_.self->token(at, *stream);
  auto link = std::make_shared<session_link>(how);
  link->place = std::move(place);
  link->at = std::move(at);
  link->hear_update = hear_update_;
  link->stream = std::move(stream);
  std::string greeting;
  link->talk.greet(greeting);
  const auto written = co_await link->stream->write(greeting);
  if (!written) co_return written.error();
  auto hearing = read_welcome(link.get());
  const auto said = co_await env::with_timeout(env_.loop, welcome_wait,
                                               "waiting for a response from " + format(link->place),
                                               std::move(hearing));
  if (said) co_return link;
  link->stream->close(true);
  // Once any ingester has understood a greeting, a timeout means that an ingester is busy, not old.
  // Falling back to plain lines would lose them if the cluster requires a token.
  const bool silent = said.error().code == errc::timeout;
  if (silent && may_be_old && !met_new_one_) met_old_one_ = true;
  co_return said.error();
}

bool session_greeter::has_token_for(const env::address& at, const env::stream& over) const {
  return env_.self != nullptr && !env_.self->token(at, over).empty();
}

// Sends an invalid greeting. The ingester refuses it before authenticating the sender, so the
// status does not list this agent as a sender without a token.
env::awaitable<result<>> session_greeter::probe(std::unique_ptr<env::stream> stream,
                                                env::endpoint place) {
  session_link link{session::greeting()};
  link.place = std::move(place);
  link.stream = std::move(stream);
  const auto written = co_await link.stream->write(session::probe_greeting);
  if (!written) co_return written.error();
  auto hearing = read_welcome(&link);
  const auto said = co_await env::with_timeout(env_.loop, welcome_wait,
                                               "waiting for a response from " + format(link.place),
                                               std::move(hearing));
  link.stream->close(true);
  if (met_new_one_ || said) co_return result<>{};
  if (said.error().code == errc::timeout) met_old_one_ = true;
  co_return said.error();
}

env::awaitable<result<link_ptr>> session_greeter::greet(std::unique_ptr<env::stream> stream,
                                                        ingester_target target, env::endpoint place,
                                                        bool has_choice) {
  if (!met_new_one_ && !stream->secure() && has_token_for(target.at, *stream)) {
    CO_TRY(co_await probe(std::move(stream), place));
    CO_TRY_LET(stream, co_await env::open_connection(env_, target.at, place, open_wait));
  }
  auto link = co_await greet_once(std::move(stream), target.at, place);
  if (!link) co_return link.error();
  const session::welcome& said = *(*link)->talk.host();
  if (target.id && *target.id != said.node) {
    (*link)->stream->close();
    co_return fail(errc::unavailable, "a different node now uses this address");
  }
  const auto admitted = admit_(said, target);
  if (!admitted) {
    (*link)->stream->close();
    co_return admitted.error();
  }
  if (before_use_) co_await before_use_();
  (*link)->has_choice = has_choice;
  (*link)->heard = env_.clock.boot();
  co_return link_ptr(std::move(*link));
}

env::awaitable<result<session_ptr>> session_greeter::open(ingester_target target) {
  CO_TRY_LET(auto stream, co_await env::open_connection(env_, target.at, open_wait));
  const env::endpoint place = stream->remote();
  CO_TRY_LET(link_ptr link, co_await greet(std::move(stream), std::move(target), place, true));
  co_return std::static_pointer_cast<session_link>(link);
}

env::awaitable<result<session_ptr>> session_greeter::open_beside(const session_link& link) {
  ingester_target same{link.at, link.talk.host()->node};
  const env::endpoint place = link.place;
  CO_TRY_LET(auto stream, co_await env::open_connection(env_, same.at, place, open_wait));
  CO_TRY_LET(link_ptr other, co_await greet(std::move(stream), std::move(same), place, true));
  co_return std::static_pointer_cast<session_link>(other);
}

}  // namespace oklog::node
