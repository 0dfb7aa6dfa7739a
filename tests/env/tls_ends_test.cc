#include "env/tls_ends.h"

#include <catch2/catch.hpp>

#include "oklog/env/task_group.h"

namespace oklog::env {
namespace {

wall_time moment(const char* text, const char* usual) {
  return parse_rfc3339(text != nullptr ? text : usual).value();
}

tls_subject subject(std::string name, std::vector<std::string> hosts, const char* begins,
                    const char* expires) {
  tls_subject who;
  who.name = std::move(name);
  who.hosts = std::move(hosts);
  who.begins = moment(begins, "2025-01-01T00:00:00Z");
  who.expires = moment(expires, "2035-01-01T00:00:00Z");
  return who;
}

awaitable<void> accept_and_shake(listener& at, tls_ends* out) {
  auto accepted = co_await at.accept();
  if (!accepted) co_return;
  out->server = std::move(*accepted);
  // Waiting for data drives the handshake, because the client sends no data until it has verified
  // the server.
  const auto ready = co_await out->server->wait_readable();
  (void)ready;
}

awaitable<void> dial_tls(environment env, endpoint to, tls_keys_ptr keys, std::string host,
                         tls_ends* out) {
  auto plain = co_await env.net.connect(to);
  REQUIRE(plain);
  auto shaking = tls_client(env, std::move(*plain), std::move(keys), std::move(host));
  auto done = co_await std::move(shaking);
  if (!done) {
    out->refused = done.error().what;
    co_return;
  }
  out->client = std::move(*done);
  const auto said = co_await out->client->write("?");
  if (!said) out->refused = said.error().what;
}

}  // namespace

const tls_pair& test_authority() {
  static const tls_pair made =
      make_authority(subject("the test's authority", {}, nullptr, nullptr)).value();
  return made;
}

tls_pair test_pair(std::string name, std::vector<std::string> hosts, const char* begins,
                   const char* expires) {
  const auto who = subject(std::move(name), std::move(hosts), begins, expires);
  return issue_certificate(test_authority(), who).value();
}

tls_keys_ptr server_keys() {
  static const tls_pair own = test_pair("server", {"server", "127.0.0.1", "10.0.0.1", "10.0.0.2"});
  tls_texts pem;
  pem.cert = own.cert;
  pem.key = own.key;
  pem.ca = test_authority().cert;
  return read_tls_keys(pem).value();
}

tls_keys_ptr client_keys(const std::string& name) {
  tls_texts pem;
  pem.ca = test_authority().cert;
  if (!name.empty()) {
    const tls_pair own = test_pair(name, {});
    pem.cert = own.cert;
    pem.key = own.key;
  }
  return read_tls_keys(pem).value();
}

tls_policy terms_with(tls_keys_ptr keys, bool plain_too) {
  tls_policy terms;
  terms.keys = [kept = std::move(keys)] { return kept; };
  terms.plain_too = plain_too;
  return terms;
}

awaitable<void> connect_tls_ends(environment server, environment client, std::string ip,
                                 tls_policy terms, tls_keys_ptr keys, std::string host,
                                 tls_ends* out) {
  endpoint any;
  any.ip = ip;
  auto plain = server.net.listen(any);
  REQUIRE(plain);
  out->at = tls_listener(server, std::move(*plain), std::move(terms));
  auto dialling = dial_tls(client, out->at->local(), std::move(keys), std::move(host), out);
  co_await both(client.loop, accept_and_shake(*out->at, out), std::move(dialling));
  if (!out->refused.empty() || !out->server) co_return;
  char first = 0;
  const auto got = co_await out->server->read_some(&first, 1);
  if (first != '?') out->refused = got ? "the first byte is another one" : got.error().what;
}

awaitable<std::string> all_of(stream& from) {
  std::string all;
  while (true) {
    char piece[4096];
    const auto n = co_await from.read_some(piece, sizeof piece);
    if (!n) all.append("!").append(name(n.error().code));
    if (!n || *n == 0) co_return all;
    all.append(piece, *n);
  }
}

awaitable<result<>> send_whole(stream& to, std::string text) {
  CO_TRY(co_await to.write(text));
  co_return to.shutdown_send();
}

}  // namespace oklog::env
