#include <algorithm>
#include <utility>

#include "ports/proxy_protocol.h"
#include "ports/syslog_ports.h"

namespace oklog::node {
namespace {

constexpr std::size_t syslog_senders_max = 4096;  // Connections per port.
constexpr duration accept_syslog_again = std::chrono::milliseconds(100);
constexpr duration drain_poll_every = std::chrono::milliseconds(10);

}  // namespace

std::string flag_of(const syslog_listen& at) {
  return (at.gelf ? "-ingest.gelf " : "-ingest.syslog ") + format(at);
}

std::string name_of(const syslog_listen& at) {
  if (at.by == syslog_way::relp) return "relp";
  return std::string(at.gelf ? "gelf" : "syslog") + (at.by == syslog_way::tcp ? " tcp" : " udp");
}

syslog_stream_port::syslog_stream_port(inlet& to, tls_ports& tls, const syslog_listen& at)
    : env_(to.environment()), tls_(tls), at_(at), shared_(to, at) {}

result<> syslog_stream_port::listen() {
  auto listening = tls_.listen_plain(at_.at);
  if (!listening) return with_context(flag_of(at_), listening.error());
  const auto refused = [this](const std::string& peer, std::string_view why) {
    shared_.to.book().note_refused(shared_.input, {peer}, why);
  };
  listener_ = tls_.add_tls(proxy_protocol_listener(std::move(*listening), shared_.to, refused));
  const std::string port = std::to_string(listener_->local().port);
  shared_.input = name_of(at_) + " :" + port;
  shared_.to.book().note_open(shared_.input);
  shared_.to.book().name_port(listener_->local().port, shared_.input);
  shared_.places.emplace(env_, "port " + shared_.input, syslog_senders_max,
                         connection_slots::eviction::reset);
  shared_.to.watch(*shared_.places);
  return {};
}

void syslog_stream_port::add_addresses(named_addresses& to) const {
  std::string name = name_of(at_);
  std::replace(name.begin(), name.end(), ' ', '-');
  to.emplace_back(std::move(name), listener_->local());
}

env::awaitable<void> syslog_stream_port::run() {
  env::task_group clients(env_.loop);
  bool stopped = false;
  while (!shared_.leaving) {
    auto accepted = co_await listener_->accept();
    stopped = co_await env::is_cancelled();
    if (stopped) {
      if (accepted) (*accepted)->close(true);
      break;
    }
    if (!accepted && shared_.leaving) break;
    if (!accepted) {
      env_.log.warn("cannot accept a connection", {{"err", accepted.error().what}});
      co_await env_.loop.sleep(accept_syslog_again);
    } else if (auto slot = shared_.places->admit(**accepted)) {
      clients.spawn(serve(std::move(*accepted), std::move(slot)));
    } else {
      shared_.to.book().note_refused(shared_.input, {(*accepted)->remote().ip},
                                     "too many senders are connected");
      (*accepted)->close(true);
    }
  }
  listener_->close();
  if (stopped) clients.stop();
  co_await clients.join();
}

env::awaitable<void> syslog_stream_port::serve(std::unique_ptr<env::stream> from,
                                               std::unique_ptr<connection_slots::place> slot) {
  // Close with a reset, so that the sender notices immediately if this process dies.
  from->reset_unless_closed();
  const auto here = std::move(slot);
  syslog_connection client(shared_, *from);
  const auto place = connected_.insert(connected_.end(), &client);
  if (shared_.leaving) client.begin_graceful_close();
  auto running = client.run();
  const bool in_order = co_await std::move(running);
  connected_.erase(place);
  from->close(!in_order);
}

env::awaitable<void> syslog_stream_port::drain(duration longest) {
  shared_.leaving = true;
  listener_->close();
  for (syslog_connection* c : connected_) c->begin_graceful_close();
  const boot_time until = env_.clock.boot() + longest;
  while (!connected_.empty() && env_.clock.boot() < until) {
    co_await env_.loop.sleep(drain_poll_every);
  }
}

}  // namespace oklog::node
