#include <algorithm>
#include <cstring>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "agent/agent.h"
#include "agent/forward.h"
#include "agent/loss_reporter.h"
#include "agent/plain_lines.h"
#include "node/access/tls_ports.h"
#include "node/cluster/addresses.h"
#include "oklog/api/admin_api.h"
#include "oklog/base/backoff.h"
#include "oklog/env/event.h"
#include "oklog/env/net.h"
#include "oklog/http/server.h"
#include "oklog/input/lines.h"

namespace oklog::node {

// A stream of which the first bytes were read already.
class prefixed_stream final : public env::stream {
 public:
  prefixed_stream(std::string first, std::unique_ptr<env::stream> rest)
      : first_(std::move(first)), rest_(std::move(rest)) {}

  env::awaitable<result<std::size_t>> read_some(char* out, std::size_t size) override {
    if (given_ < first_.size()) co_return give(out, size);
    co_return co_await rest_->read_some(out, size);
  }
  env::awaitable<result<>> wait_readable() override {
    if (given_ < first_.size()) co_return result<>{};
    co_return co_await rest_->wait_readable();
  }
  result<std::size_t> read_now(char* out, std::size_t size) override {
    return given_ < first_.size() ? give(out, size) : rest_->read_now(out, size);
  }
  result<std::size_t> write_now(std::string_view bytes) override { return rest_->write_now(bytes); }
  env::awaitable<result<>> write(std::string_view bytes) override { return rest_->write(bytes); }
  result<> shutdown_send() override { return rest_->shutdown_send(); }
  void close(bool abort) override { rest_->close(abort); }
  env::endpoint remote() const override { return rest_->remote(); }

 private:
  std::size_t give(char* out, std::size_t size) {
    const std::size_t n = std::min(size, first_.size() - given_);
    std::memcpy(out, first_.data() + given_, n);
    given_ += n;
    return n;
  }

  std::string first_;
  std::size_t given_ = 0;
  std::unique_ptr<env::stream> rest_;
};

namespace {

constexpr std::size_t first_bytes_max = 64 * 1024;
// While plain lines are sent: how often it is asked whether there are sessions by now.
constexpr backoff ask_for_sessions(std::chrono::seconds(5), std::chrono::minutes(1));
// One that never answered may have stood still. Or it is Go's, which takes each question for a
// line.
constexpr duration ask_who_was_silent[] = {std::chrono::seconds(10), std::chrono::minutes(1),
                                           std::chrono::minutes(10)};
// The longest time that a status request waits for the agent to start.
constexpr duration startup_wait = std::chrono::seconds(5);
constexpr const char* still_starting = "the agent is still opening its spool. Try again shortly";

}  // namespace

env::environment with_loss_log(const env::environment& env, forward_config& config) {
  if (!config.losses) config.losses = std::make_shared<agent_losses>(env);
  return config.losses->log.environment(env);
}

class forwarder::impl {
 public:
  impl(env::environment env, forward_config config, std::unique_ptr<env::stream> pipe,
       std::vector<std::unique_ptr<input::input>> inputs)
      : env_(with_loss_log(env, config)),
        config_(std::move(config)),
        pipe_(std::move(pipe)),
        inputs_(std::move(inputs)),
        metrics_(registry_),
        agent_(std::make_unique<agent>(env_, config_, metrics_)),
        tasks_(env.loop),
        reading_(env.loop),
        startup_ended_(env.loop) {}

  env::awaitable<int> run();
  void stop();
  void reload() { agent_->reload(); }
  std::string why_rejected() const { return agent_->why_rejected(); }

 private:
  env::awaitable<int> run_pipe();
  env::awaitable<int> run_plain_lines();
  env::awaitable<int> go_on_with_sessions();
  env::awaitable<void> look_for_sessions();
  bool spools_at_once() const;
  void add_pipe_input();
  env::awaitable<void> read_first();
  void take_first(std::string buffer, const result<std::size_t>& n);
  env::awaitable<result<>> serve_api();
  env::awaitable<result<>> say(std::string type, std::string text, http::responder* out);
  env::awaitable<result<>> send_status(http::responder* out);
  void announce_ready();

  env::environment env_;
  forward_config config_;
  std::unique_ptr<env::stream> pipe_;  // standard input
  std::vector<std::unique_ptr<input::input>> inputs_;
  metrics_registry& registry_ = config_.losses->registry;
  forward_metrics metrics_;
  http::server_metrics http_metrics_{registry_};
  http::server_limits limits_;
  http::router routes_;
  std::optional<tls_ports> ports_;  // where the API has a certificate
  std::unique_ptr<env::listener> api_;
  std::unique_ptr<http::server> server_;
  std::unique_ptr<agent> agent_;
  std::unique_ptr<plain_lines> plain_;
  env::task_group tasks_;
  env::task_group reading_;
  std::optional<result<std::string>> first_;  // of the pipe; empty: it has ended
  env::event startup_ended_;
  bool ready_ = false;
  boot_time ready_at_{};
  bool stopping_ = false;
};

env::awaitable<result<>> forwarder::impl::say(std::string type, std::string text,
                                              http::responder* out) {
  out->set("Content-Type", type);
  co_return co_await out->send(200, text);
}

// Until the agent has started, its status would show no inputs and no queued lines.
env::awaitable<result<>> forwarder::impl::send_status(http::responder* out) {
  if (!ready_) (void)co_await startup_ended_.wait_for(startup_wait);
  if (!ready_) co_return fail(errc::unavailable, still_starting);
  // The first scan for files may be slow, so the status does not wait for it indefinitely.
  while (!agent_->has_found_sources() && env_.clock.boot() - ready_at_ < startup_wait) {
    co_await env_.loop.sleep(std::chrono::milliseconds(10));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
  }
  co_return co_await say("application/json; charset=utf-8", agent_->status_json(), out);
}

void forwarder::impl::announce_ready() {
  ready_ = true;
  ready_at_ = env_.clock.boot();
  startup_ended_.notify();
  if (!api_) return;
  env_.log.info("ready", {{"addresses", format(named_addresses{{"api", api_->local()}})}});
}

env::awaitable<result<>> forwarder::impl::serve_api() {
  if (!config_.api) co_return result<>{};
  env::network* net = &env_.net;
  if (!config_.tls.cert.empty()) {
    net = &ports_.emplace(env_, config_.tls, registry_);
    CO_TRY(co_await ports_->files().open());
    tasks_.spawn(ports_->files().run());
  }
  auto listener = net->listen(*config_.api);
  if (!listener) co_return with_context("-api " + format(*config_.api), listener.error());
  api_ = std::move(*listener);
  api::add_health_routes(routes_, [this] { return std::string(ready_ ? "" : still_starting); });
  const auto metrics = [this](const http::request&, http::responder& out) {
    return say("text/plain; version=0.0.4; charset=utf-8",
               registry_.text() + agent_->source_metrics(), &out);
  };
  const auto status = [this](const http::request&, http::responder& out) {
    return send_status(&out);
  };
  routes_.add(http::route(http::method::get, "/metrics", http::scope::admin, metrics))
      .has_own_place = true;
  routes_.add(http::route(http::method::get, "/-/status", http::scope::read, status));
  server_ = std::make_unique<http::server>(env_, *api_, routes_, limits_, http_metrics_);
  tasks_.spawn(server_->run());
  named_addresses addresses;
  addresses.emplace_back("api", api_->local());
  co_return co_await write_addresses(env_, config_.addr_file, std::move(addresses));
}

// Where lines are not to wait, or are to be kept on disk, the spool takes them from the start, and
// where they have dates or are joined, which plain lines cannot carry. Else
// nobody is looked for before there is something to send: Go's ingesters take a greeting for a
// line.
bool forwarder::impl::spools_at_once() const {
  return !config_.spool.empty() || config_.dates ||
         (config_.piped && config_.piped->joins_lines()) || config_.on_full != full_policy::block;
}

env::awaitable<void> forwarder::impl::read_first() {
  std::string buffer(first_bytes_max, '\0');
  const auto n = co_await pipe_->read_some(buffer.data(), buffer.size());
  if (!n && n.error().code == errc::cancelled) co_return;
  take_first(std::move(buffer), n);
}

void forwarder::impl::take_first(std::string buffer, const result<std::size_t>& n) {
  buffer.resize(n ? *n : 0);
  first_ = std::move(buffer);
  if (!n && n.error().code != errc::busy) first_ = n.error();
}

void forwarder::impl::add_pipe_input() {
  auto lines = std::make_unique<input::line_input>(env_, std::move(pipe_), "", config_.dates);
  if (config_.csv) lines->set_csv(*config_.csv, !config_.fail_fast);
  if (config_.piped) lines->set_format(*config_.piped);
  inputs_.push_back(std::move(lines));
}

env::awaitable<int> forwarder::impl::run_pipe() {
  reading_.spawn(read_first());
  co_await reading_.join();
  if (!first_) {  // stopped before anything came: what lies in the pipe is still ours to deliver
    std::string buffer(first_bytes_max, '\0');
    const auto n = pipe_->read_now(buffer.data(), buffer.size());
    take_first(std::move(buffer), n);
  }
  if (!*first_) {
    env_.log.error("cannot read standard input to the end", {{"err", first_->error().what}});
    co_return 1;
  }
  // A spool may still hold lines of an earlier run.
  if ((*first_)->empty() && config_.spool.empty()) co_return 0;
  pipe_ = std::make_unique<prefixed_stream>(std::move(**first_), std::move(pipe_));
  if (!spools_at_once()) {
    const auto started = co_await agent_->start();
    if (!started) co_return 1;
    const agent::contact met = co_await agent_->wait_for_ingester();
    if (met == agent::contact::plain_lines_only) co_return co_await run_plain_lines();
    if (met == agent::contact::none) {
      env_.log.error("stopped before all lines were sent, because no ingester accepted them");
      co_return 1;
    }
  }
  add_pipe_input();
  co_return co_await agent_->run(std::move(inputs_));
}

env::awaitable<void> forwarder::impl::look_for_sessions() {
  backoff pauses = ask_for_sessions;
  std::size_t silences = 0;
  while (true) {
    duration next = pauses.next();
    if (!agent_->may_find_sessions()) {
      if (silences == std::size(ask_who_was_silent)) co_return;
      next = ask_who_was_silent[silences++];
    }
    co_await env_.loop.sleep(next);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    const bool found = co_await agent_->finds_sessions();
    if (found) {
      plain_->hand_back();
      co_return;
    }
  }
}

// A cluster was upgraded while plain lines were sent.
env::awaitable<int> forwarder::impl::go_on_with_sessions() {
  env_.log.info("switching to acknowledged sessions, because an ingester now supports them");
  pipe_ = std::make_unique<prefixed_stream>(plain_->unfinished(), plain_->take_input());
  plain_ = nullptr;
  agent_ = std::make_unique<agent>(env_, config_, metrics_);
  const auto started = co_await agent_->start();
  if (!started) co_return 1;
  if (stopping_) agent_->stop();
  add_pipe_input();
  co_return co_await agent_->run(std::move(inputs_));
}

env::awaitable<int> forwarder::impl::run_plain_lines() {
  co_await agent_->end();
  env_.log.warn(
      "no ingester supports acknowledged sessions, so lines are sent as plain text and are "
      "confirmed only when the connection closes");
  plain_lines::settings how{config_.targets, config_.prefix, config_.stay, config_.filter};
  plain_ = std::make_unique<plain_lines>(env_, std::move(how), std::move(pipe_), metrics_);
  if (stopping_) plain_->stop();
  env::task_group looking(env_.loop);
  looking.spawn(look_for_sessions());
  const int code = co_await plain_->run();
  looking.stop();
  co_await looking.join();
  if (!plain_->handed_back()) co_return code;
  const int rest = co_await go_on_with_sessions();
  co_return std::max(code, rest);
}

env::awaitable<int> forwarder::impl::run() {
  auto ready = co_await serve_api();
  const bool begins = !pipe_ || spools_at_once();
  if (ready && begins) ready = co_await agent_->start();
  if (ready) announce_ready();
  int code = 1;
  if (!ready) {
    env_.log.error("cannot start", {{"err", ready.error().what}});
  } else if (pipe_) {
    code = co_await run_pipe();
  } else {
    if (!config_.ends) agent_->tell_holdings();
    code = co_await agent_->run(std::move(inputs_));
  }
  co_await agent_->end();
  for (env::task_group* group : {&reading_, &tasks_}) {
    group->stop();
    co_await group->join();
  }
  co_return code;
}

void forwarder::impl::stop() {
  if (std::exchange(stopping_, true)) return;
  reading_.stop();
  if (plain_) plain_->stop();
  agent_->stop();
}

forwarder::forwarder(env::environment env, forward_config config,
                     std::unique_ptr<env::stream> input)
    : impl_(std::make_unique<impl>(env, std::move(config), std::move(input),
                                   std::vector<std::unique_ptr<input::input>>())) {}
forwarder::forwarder(env::environment env, forward_config config,
                     std::vector<std::unique_ptr<input::input>> inputs)
    : impl_(std::make_unique<impl>(env, std::move(config), nullptr, std::move(inputs))) {}
forwarder::~forwarder() = default;
env::awaitable<int> forwarder::run() {
  co_return co_await impl_->run();
}
void forwarder::stop() {
  impl_->stop();
}
std::string forwarder::why_rejected() const {
  return impl_->why_rejected();
}

void forwarder::reload() {
  impl_->reload();
}

}  // namespace oklog::node
