#include <algorithm>
#include <utility>

#include "oklog/intake/wrong_port.h"
#include "oklog/loss/report.h"
#include "ports/proxy_protocol.h"
#include "ports/syslog_ports.h"

namespace oklog::node {
namespace {

constexpr std::size_t room_wanted = std::size_t{8} * 1024 * 1024;
constexpr std::size_t datagrams_a_turn = 2048;
constexpr std::size_t datagram_turn_bytes_max = std::size_t{1024} * 1024;
constexpr std::size_t known_senders_max = 10'000;
// If at least this many datagrams were waiting, pause briefly to collect a larger, cheaper batch.
constexpr std::size_t many = 8;
constexpr duration gather = std::chrono::milliseconds(2);
constexpr duration receive_again = std::chrono::milliseconds(100);
constexpr duration ask_again = std::chrono::seconds(1);
// This is longer than the time for which the GELF reader waits for missing chunks.
constexpr duration chunks_expire_after = std::chrono::seconds(6);
constexpr std::string_view loopback = "127.0.0.1";

}  // namespace

syslog_datagram_port::syslog_datagram_port(inlet& to, const syslog_listen& at,
                                           const ingest_options& options)
    : to_(to),
      env_(to.environment()),
      at_(at),
      machine_(options.machine),
      host_name_(options.host_name),
      reader_(make_message_reader(at)) {}

result<> syslog_datagram_port::listen() {
  auto bound = env_.net.bind_datagram(at_.at);
  if (!bound) return with_context(flag_of(at_), bound.error());
  socket_ = std::move(*bound);
  const bool local = at_.by == syslog_way::local;
  input_ =
      local ? "syslog " + at_.at.ip : name_of(at_) + " :" + std::to_string(socket_->local().port);
  to_.book().note_open(input_);
  const std::size_t room = socket_->reserve(room_wanted);
  if (!local && room < room_wanted) {
    env_.log.warn("the kernel's receive buffer is small, so datagrams may be dropped during bursts",
                  {{"port", input_},
                   {"bytes", room},
                   {"advice", "sysctl -w net.core.rmem_max=" + std::to_string(room_wanted)}});
  }
  return {};
}

void syslog_datagram_port::add_addresses(named_addresses& to) const {
  if (at_.by == syslog_way::local) return;
  to.emplace_back(at_.gelf ? "gelf-udp" : "syslog-udp", socket_->local());
}

env::awaitable<void> syslog_datagram_port::run() {
  bool may_hold_chunks = false;
  while (true) {
    auto receiving = may_hold_chunks
                         ? env::with_timeout(env_.loop, chunks_expire_after, "", socket_->receive())
                         : socket_->receive();
    auto first = co_await std::move(receiving);
    may_hold_chunks = at_.gelf && first;
    const bool stopped = co_await env::is_cancelled();
    std::size_t came = first ? 1 : 0;
    if (first) collect(std::move(*first));
    if (stopped) break;
    if (!first && first.error().code == errc::timeout) {
      expire_chunks();
      continue;
    }
    if (!first) {
      env_.log.warn("cannot receive datagrams", {{"err", first.error().what}});
      co_await env_.loop.sleep(receive_again);
      continue;
    }
    auto room = to_.until_may_receive();
    const auto ready = co_await std::move(room);
    if (!ready) break;
    came += collect_all();
    keep_collected();
    count_lost();
    if (came >= many) co_await env_.loop.sleep(gather);
  }
  // Store the datagrams that remain in the kernel's buffer.
  while (collect_all() > 0) keep_collected();
  keep_collected();
  count_lost();
  socket_->close();
}

std::size_t syslog_datagram_port::collect_all() {
  std::size_t came = 0;
  while (came < datagrams_a_turn && collected_bytes_ < datagram_turn_bytes_max) {
    auto next = socket_->receive_now();
    if (!next) break;
    collect(std::move(*next));
    ++came;
  }
  return came;
}

result<std::string> syslog_datagram_port::unwrap(env::packet& p) const {
  TRY_LET(const auto found, find_proxied_client(to_, p.from.ip, p.bytes, true));
  const proxied_client client = found.value_or(proxied_client());
  p.bytes.erase(0, client.header_bytes);
  const std::string_view wrong = at_.gelf ? "" : intake::wrong_syslog_datagram(p.bytes);
  if (!wrong.empty()) return fail(errc::invalid, std::string(wrong));
  return client.address ? client.address->ip : std::string();
}

void syslog_datagram_port::collect(env::packet p) {
  if (p.from.ip == "::1") p.from.ip = loopback;  // Use one name for both loopback addresses.
  const auto client = unwrap(p);
  if (!client) return to_.book().note_refused(input_, {p.from.ip}, client.error().what);
  if (p.bytes.empty()) return;
  const std::string name = client->empty() ? p.from.ip : *client + " via " + p.from.ip;
  auto found = senders_.find(name);
  if (found == senders_.end()) {
    if (senders_.size() >= known_senders_max) {
      keep_collected();
      senders_.clear();
    }
    found = senders_.try_emplace(name).first;
    found->second.peer = p.from.ip;
    found->second.client = *client;
  }
  collected_bytes_ += p.bytes.size();
  found->second.bytes += p.bytes.size();
  found->second.messages.push_back(std::move(p.bytes));
}

void syslog_datagram_port::keep_collected() {
  if (at_.by == syslog_way::local && host_name_ && host_name_() != machine_) {
    machine_ = host_name_();
    // Authorize senders again under the new name.
    for (auto& known : senders_) known.second.who.reset();
  }
  if (collected_bytes_ == 0) return;
  for (auto& [name, from] : senders_) {
    if (!from.messages.empty()) keep(from);
    from.messages.clear();
    from.bytes = 0;
  }
  collected_bytes_ = 0;
}

// Periodically rechecks a rejected sender, because the access file may have changed.
void syslog_datagram_port::ask_for(sender& from) {
  const boot_time now = env_.clock.boot();
  if (from.who || (!from.refusal.empty() && now - from.asked < ask_again)) return;
  from.asked = now;
  const bool local = from.peer.empty();
  const authorizer::sender who{local ? std::string(loopback) : from.peer, {}, false, {}};
  std::string client = local && !machine_.empty() ? machine_ : who.ip;
  if (!from.client.empty()) client = from.client;
  auto found = to_.admit(who, input_, std::move(client));
  from.refusal = found ? std::string() : found.error().what;
  if (found) from.who.emplace(std::move(*found));
}

void syslog_datagram_port::keep(sender& from) {
  ask_for(from);
  if (!from.who) {
    const std::string& ip = from.client.empty() ? from.peer : from.client;
    to_.book().note_refused(input_, {ip.empty() ? machine_ : ip}, from.refusal, rejection::whole,
                            from.messages.size());
    return;
  }
  admitted_sender& a = *from.who;
  if (a.who.held_back()) {  // Datagrams have no backpressure, so they must be dropped.
    to_.book().note_refused(input_, a.by.id(), "this sender is over its rate limit",
                            rejection::partial, from.messages.size());
    from.who.reset();
    return;
  }
  a.who.note(from.bytes);
  intake::delivery all(to_.terms_of(a.by, a.who));
  reader_->begin(all, a.by.ip, env_.clock.now());
  for (const std::string& m : from.messages) reader_->read(m);
  to_.put(std::move(all), a.by, session::promise::fast);
}

// The reader rejects a sender's expired messages when it begins to read from that sender.
void syslog_datagram_port::expire_chunks() {
  for (auto& [name, from] : senders_) {
    if (from.who && !from.who->who.held_back()) keep(from);
  }
}

void syslog_datagram_port::count_lost() {
  const std::uint32_t lost = socket_->lost();
  const std::uint32_t more = lost - lost_;
  lost_ = lost;
  if (more == 0) return;
  constexpr std::string_view why =
      "datagrams arrived faster than they were read, and the kernel dropped some";
  to_.book().note_refused(input_, {"kernel"}, why, rejection::unreported, more);
  loss::report(env_, "datagrams_dropped", {.subject = input_, .lines = more});
}

}  // namespace oklog::node
