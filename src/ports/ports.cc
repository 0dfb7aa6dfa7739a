#include <memory>
#include <utility>

#include "oklog/base/text.h"
#include "oklog/env/secret_file.h"
#include "oklog/env/task_group.h"
#include "ports/fluent_connection.h"
#include "ports/port.h"
#include "ports/syslog_ports.h"

namespace oklog::node {

// Serves the Fluent Forward port, which is usually 24224.
class fluent_port final : public port {
 public:
  // `to` must outlive this object. REQUIRES: `options.fluent` is set.
  fluent_port(inlet& to, const ingest_options& options);

  result<> listen() override;
  void add_addresses(named_addresses& to) const override;
  env::awaitable<void> run() override;

 private:
  result<std::string> read_key() const;
  env::awaitable<void> serve(std::unique_ptr<env::stream> from,
                             std::unique_ptr<connection_slots::place> slot);

  const env::environment& env_;
  env::endpoint at_;
  std::string key_file_;
  fluent_port_state shared_;
  std::unique_ptr<env::listener> listener_;
};

std::vector<std::unique_ptr<port>> make_ports(inlet& to, tls_ports& tls,
                                              const ingest_options& options) {
  std::vector<std::unique_ptr<port>> all;
  for (const syslog_listen& at : options.syslog) {
    if (at.by == syslog_way::tcp || at.by == syslog_way::relp) {
      all.push_back(std::make_unique<syslog_stream_port>(to, tls, at));
    } else {
      all.push_back(std::make_unique<syslog_datagram_port>(to, at, options));
    }
  }
  if (options.fluent) all.push_back(std::make_unique<fluent_port>(to, options));
  return all;
}

namespace {

constexpr std::size_t fluent_clients_max = 2048;  // Docker connects once per container.
constexpr std::uint64_t key_file_bytes_max = 4096;
constexpr duration accept_again = std::chrono::milliseconds(100);

}  // namespace

fluent_port::fluent_port(inlet& to, const ingest_options& options)
    : env_(to.environment()), at_(*options.fluent), key_file_(options.fluent_key), shared_(to) {
  shared_.tls_alone = options.tls_alone;
}

result<std::string> fluent_port::read_key() const {
  if (key_file_.empty()) return std::string();
  TRY_LET(std::string key, env::read_secret_file(env_.fs, key_file_, key_file_bytes_max));
  key.resize(trim_right(key, "\r\n").size());
  if (key.empty()) return fail(errc::invalid, key_file_ + " is empty");
  return key;
}

result<> fluent_port::listen() {
  auto key = read_key();
  if (!key) return with_context("-ingest.fluent-key", key.error());
  shared_.key = std::move(*key);
  auto listening = env_.net.listen(at_);
  if (!listening) return with_context("-ingest.fluent " + format(at_), listening.error());
  listener_ = std::move(*listening);
  shared_.input = "fluent :" + std::to_string(listener_->local().port);
  shared_.to.book().note_open(shared_.input);
  shared_.to.book().name_port(listener_->local().port, shared_.input);
  shared_.places.emplace(env_, "port " + shared_.input, fluent_clients_max,
                         connection_slots::eviction::reset);
  shared_.to.watch(*shared_.places);
  return {};
}

void fluent_port::add_addresses(named_addresses& to) const {
  to.emplace_back("fluent", listener_->local());
}

env::awaitable<void> fluent_port::run() {
  env::task_group clients(env_.loop);
  while (true) {
    auto accepted = co_await listener_->accept();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) {
      if (accepted) (*accepted)->close(true);
      break;
    }
    if (!accepted) {
      env_.log.warn("cannot accept a connection", {{"err", accepted.error().what}});
      co_await env_.loop.sleep(accept_again);
    } else if (auto slot = shared_.places->admit(**accepted)) {
      clients.spawn(serve(std::move(*accepted), std::move(slot)));
    } else {
      shared_.to.book().note_refused(shared_.input, {(*accepted)->remote().ip},
                                     "too many clients are connected");
      (*accepted)->close(true);
    }
  }
  listener_->close();
  clients.stop();
  co_await clients.join();
}

env::awaitable<void> fluent_port::serve(std::unique_ptr<env::stream> from,
                                        std::unique_ptr<connection_slots::place> slot) {
  // Close with a reset, because a client would lose its next message after a graceful close.
  from->reset_unless_closed();
  const auto here = std::move(slot);
  fluent_connection client(shared_, *from);
  auto running = client.run();
  const bool in_order = co_await std::move(running);
  from->close(!in_order);
}

}  // namespace oklog::node
