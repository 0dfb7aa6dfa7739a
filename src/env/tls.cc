#include "oklog/env/tls.h"

#include <algorithm>

#include "env/tls_connection.h"

namespace oklog::env {
namespace {

using tls_connection_ptr = std::shared_ptr<tls_connection>;

awaitable<result<std::size_t>> read_from_tls(tls_connection_ptr c, char* out, std::size_t size) {
  while (true) {
    auto readable = tls_connection::until_readable(c);
    CO_TRY(co_await std::move(readable));
    const auto got = c->read_now(out, size);
    if (got || got.error().code != errc::busy) co_return got;
  }
}

class tls_stream final : public stream {
 public:
  explicit tls_stream(tls_connection_ptr c) : c_(std::move(c)) {}
  ~tls_stream() override { c_->close(false); }

  awaitable<result<std::size_t>> read_some(char* out, std::size_t size) override {
    return c_->is_plain() ? c_->below().read_some(out, size) : read_from_tls(c_, out, size);
  }
  awaitable<result<>> wait_readable() override {
    return c_->is_plain() ? c_->below().wait_readable() : tls_connection::until_readable(c_);
  }
  result<std::size_t> read_now(char* out, std::size_t size) override {
    return c_->read_now(out, size);
  }
  result<std::size_t> write_now(std::string_view bytes) override { return c_->write_now(bytes); }
  awaitable<result<>> write(std::string_view bytes) override {
    return c_->is_plain() ? c_->below().write(bytes) : tls_connection::write(c_, bytes);
  }
  result<> shutdown_send() override { return c_->shutdown_send(); }
  void reset_unless_closed() override { c_->below().reset_unless_closed(); }
  bool deserted() const override { return c_->below().deserted(); }
  result<bool> delivered() const override { return c_->delivered(); }
  void close(bool abort) override { c_->close(abort); }
  endpoint remote() const override { return c_->below().remote(); }
  bool secure() const override { return c_->is_secure(); }
  std::string certified_name() const override { return c_->peer(); }
  bool peer_is_root() override { return c_->below().peer_is_root(); }

 private:
  tls_connection_ptr c_;
};

class tls_or_plain_listener final : public listener {
 public:
  tls_or_plain_listener(std::unique_ptr<listener> plain, std::shared_ptr<tls_acceptor> acceptor)
      : plain_(std::move(plain)), acceptor_(std::move(acceptor)) {}

  awaitable<result<std::unique_ptr<stream>>> accept() override {
    auto got = co_await plain_->accept();
    if (!got) co_return got.error();
    auto c = std::make_shared<tls_connection>(acceptor_->env, std::move(*got), acceptor_);
    std::unique_ptr<stream> out = std::make_unique<tls_stream>(std::move(c));
    co_return out;
  }
  endpoint local() const override { return plain_->local(); }
  void close() override { plain_->close(); }

 private:
  std::unique_ptr<listener> plain_;
  std::shared_ptr<tls_acceptor> acceptor_;
};

}  // namespace

awaitable<result<std::unique_ptr<stream>>> tls_client(environment env,
                                                      std::unique_ptr<stream> plain,
                                                      std::shared_ptr<const tls_keys> keys,
                                                      std::string host, const char* ca_setting) {
  const std::string peer = (host.empty() ? "" : host + " at ") + format(plain->remote());
  if (host.empty() && !keys->knows_peers()) {
    co_return fail(errc::invalid,
                   "TLS handshake with " + peer +
                       ": cannot verify the certificate because no host name was given");
  }
  auto c =
      std::make_shared<tls_connection>(env, std::move(plain), std::move(keys), host, ca_setting);
  std::unique_ptr<stream> out = std::make_unique<tls_stream>(c);
  auto shaking = tls_connection::shake(c);
  const auto done = co_await std::move(shaking);
  if (!done) co_return with_context("TLS handshake with " + peer, done.error());
  co_return out;
}

std::unique_ptr<listener> tls_listener(environment env, std::unique_ptr<listener> plain,
                                       tls_policy terms) {
  // Use only half of the CPUs for handshakes, because the event loop also needs one.
  const unsigned at_once = std::max(env.loop.pool_threads(lane::search) / 2, 1U);
  auto acceptor =
      std::make_shared<tls_acceptor>(env, std::move(terms), plain->local().port, at_once);
  return std::make_unique<tls_or_plain_listener>(std::move(plain), std::move(acceptor));
}

}  // namespace oklog::env
