#include "output/smtp.h"

#include <algorithm>
#include <array>
#include <utility>

#include "oklog/base/base64.h"
#include "oklog/base/text.h"
#include "oklog/env/connect.h"
#include "oklog/env/secret_file.h"
#include "oklog/env/task_group.h"

namespace oklog::output {
namespace {

constexpr duration smtp_connect_wait = std::chrono::seconds(10);
constexpr duration smtp_reply_wait = std::chrono::minutes(1);
constexpr duration smtp_quit_wait = std::chrono::seconds(2);
constexpr std::uint64_t smtp_password_bytes_max = 8 << 10;
constexpr std::uint64_t smtp_ca_bytes_max = 4 << 20;

std::string smtp_base64(std::string_view bytes) {
  std::string encoded;
  append_base64(encoded, bytes);
  return encoded;
}

// Doubles the dot at the start of a line, and appends the single dot that ends the message.
std::string smtp_data(std::string_view message) {
  std::string data;
  while (!message.empty()) {
    if (message.starts_with('.')) data += '.';
    data.append(take_until(message, '\n')).append("\n");
  }
  return data + ".";
}

}  // namespace

smtp_session::smtp_session(env::environment env, smtp_options options)
    : env_(env), options_(std::move(options)) {
  env_.self = nullptr;  // Never send the cluster's credentials to the mail server.
}

result<> smtp_session::read_files() {
  if (options_.plain) return {};
  if (!options_.user.empty()) {
    const auto text =
        env::read_secret_file(env_.fs, options_.password_file, smtp_password_bytes_max);
    if (!text) return fail(errc::invalid, "smtp.password.file: " + text.error().what);
    password_ = trim_right(*text, "\r\n");
    if (password_.empty()) return fail(errc::invalid, "smtp.password.file is empty");
  }
  if (options_.ca_file.empty()) {
    static const auto system_keys = env::read_tls_keys({});  // Cached because reading is slow.
    TRY_LET(keys_, system_keys);
    return {};
  }
  auto text = env::read_given_file(env_.fs, options_.ca_file, smtp_ca_bytes_max);
  if (!text) return fail(errc::invalid, "smtp.ca.file: " + text.error().what);
  if (text->empty()) return fail(errc::invalid, "smtp.ca.file is empty");
  env::tls_texts pem;
  pem.ca = std::move(*text);
  auto keys = env::read_tls_keys(pem);
  if (!keys) return with_context("smtp.ca.file", keys.error());
  keys_ = std::move(*keys);
  return {};
}

env::awaitable<result<>> smtp_session::open() {
  const auto read = [this] { return read_files(); };
  CO_TRY(co_await env::offload(env_.loop, read));
  env::address place = options_.server;
  place.tls = false;
  CO_TRY_LET(stream_, co_await env::open_connection(env_, place, smtp_connect_wait));
  if (options_.server.tls) {
    CO_TRY(co_await start_tls());
  }
  auto greeting = co_await expect(220, "the connection", "");
  if (!greeting) {
    error e = greeting.error();
    if (e.code == errc::timeout && !options_.server.tls) {
      e.what += ". If this port expects TLS from the start, use smtps://.";
    }
    co_return e;
  }
  CO_TRY(co_await say_hello());
  if (options_.plain) co_return result<>();
  if (!options_.server.tls) {
    if (!hello_.extension("starttls")) {
      co_return fail(errc::invalid,
                     "the server does not offer STARTTLS, so nothing was sent. To send unencrypted "
                     "mail to a local relay, set smtp.plain=yes.");
    }
    CO_TRY(co_await expect(220, "STARTTLS", "STARTTLS"));
    CO_TRY(co_await start_tls());
    CO_TRY(co_await say_hello());
  }
  if (options_.user.empty()) co_return result<>();
  co_return co_await log_in();
}

env::awaitable<result<>> smtp_session::start_tls() {
  idle_ = false;
  // An attacker could have injected these bytes, so they must not be treated as a later reply.
  if (!received_.empty()) {
    co_return fail(errc::invalid, "the server sent unencrypted data after it accepted STARTTLS");
  }
  auto handshake =
      env::tls_client(env_, std::move(stream_), keys_, options_.server.host, "smtp.ca.file");
  auto secured = co_await env::with_timeout(env_.loop, smtp_connect_wait, "the TLS handshake",
                                            std::move(handshake));
  if (secured) {
    stream_ = std::move(*secured);
    co_return result<>();
  }
  co_return secured.error();
}

env::awaitable<result<>> smtp_session::say_hello() {
  std::string own = options_.hello;
  if (own.empty()) {
    const std::string ip = env_.net.address_towards(stream_->remote());
    const std::string family = ip.contains(':') ? "IPv6:" : "";
    own = ip.empty() ? "localhost" : "[" + family + ip + "]";
  }
  CO_TRY_LET(hello_, co_await expect(250, "EHLO", "EHLO " + own));
  co_return result<>();
}

env::awaitable<result<>> smtp_session::log_in() {
  const std::string offered = " " + hello_.extension("auth").value_or("") + " ";
  if (offered.contains(" plain ")) {
    CO_TRY(co_await expect(334, "AUTH PLAIN", "AUTH PLAIN"));
    encoded_password_ = smtp_base64('\0' + options_.user + '\0' + password_);
  } else if (offered.contains(" login ")) {
    CO_TRY(co_await expect(334, "AUTH LOGIN", "AUTH LOGIN"));
    CO_TRY(co_await expect(334, "smtp.user", smtp_base64(options_.user)));
    encoded_password_ = smtp_base64(password_);
  } else {
    co_return fail(errc::invalid,
                   "the server offers neither AUTH PLAIN nor AUTH LOGIN. If it needs no password, "
                   "remove smtp.user and smtp.password.file.");
  }
  CO_TRY(
      co_await expect(235, "the login with smtp.user and smtp.password.file", encoded_password_));
  co_return result<>();
}

std::uint64_t smtp_session::size_max() const {
  return parse_number<std::uint64_t>(hello_.extension("size").value_or("")).value_or(0);
}

env::awaitable<result<std::vector<smtp_reply>>> smtp_session::send(
    const std::string& from, const std::vector<std::string>& to, const std::string& message) {
  std::string mail = "MAIL FROM:<" + from + ">";
  if (hello_.extension("size")) mail += " SIZE=" + std::to_string(message.size());
  CO_TRY_LET(const smtp_reply sender, co_await ask("MAIL FROM", mail));
  std::vector<smtp_reply> replies(to.size(), sender);
  if (!sender.positive()) co_return replies;
  for (std::size_t i = 0; i < to.size(); ++i) {
    CO_TRY_LET(replies[i], co_await ask("RCPT TO", "RCPT TO:<" + to[i] + ">"));
  }
  if (std::ranges::none_of(replies, &smtp_reply::positive)) co_return replies;
  CO_TRY_LET(smtp_reply verdict, co_await ask("DATA", "DATA"));
  if (verdict.positive()) {
    co_return fail(errc::invalid,
                   "the server did not accept the DATA command as expected: " + verdict.text());
  }
  if (verdict.code == 354) {
    CO_TRY_LET(verdict, co_await ask("the message", smtp_data(message)));
  }
  for (smtp_reply& reply : replies) {
    if (reply.positive()) reply = verdict;
  }
  co_return replies;
}

env::awaitable<void> smtp_session::quit() {
  if (!idle_) co_return;
  auto leaving = exchange("QUIT");
  (void)co_await env::with_timeout(env_.loop, smtp_quit_wait, "QUIT", std::move(leaving));
}

env::awaitable<result<smtp_reply>> smtp_session::ask(std::string step, std::string command) {
  auto asking = exchange(std::move(command));
  step.insert(0, "waiting for the server's reply to ");
  co_return co_await env::with_timeout(env_.loop, smtp_reply_wait, step, std::move(asking));
}

env::awaitable<result<smtp_reply>> smtp_session::expect(unsigned code, std::string step,
                                                        std::string command) {
  CO_TRY_LET(smtp_reply reply, co_await ask(step, std::move(command)));
  if (reply.code == code) co_return reply;
  // Hide the password, because a server may echo a command that it does not understand.
  std::erase_if(reply.lines, [this](const std::string& line) {
    return !encoded_password_.empty() && line.contains(encoded_password_);
  });
  co_return fail(reply.code / 100 == 4 ? errc::busy : errc::invalid,
                 "the server rejected " + step + ": " + reply.text());
}

env::awaitable<result<smtp_reply>> smtp_session::exchange(std::string command) {
  idle_ = false;
  if (!command.empty()) {
    command += "\r\n";
    CO_TRY(co_await stream_->write(command));
  }
  std::array<char, 1024> buffer{};
  while (true) {
    CO_TRY_LET(std::optional<smtp_reply> reply, take_smtp_reply(received_));
    if (reply) {
      idle_ = true;
      co_return std::move(*reply);
    }
    CO_TRY_LET(const std::size_t n, co_await stream_->read_some(buffer.data(), buffer.size()));
    if (n == 0) co_return fail(errc::closed, "the server closed the connection");
    received_.append(buffer.data(), n);
  }
}

}  // namespace oklog::output
