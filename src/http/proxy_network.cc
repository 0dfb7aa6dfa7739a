#include "oklog/http/proxy_network.h"

#include "oklog/base/base64.h"
#include "oklog/base/text.h"
#include "oklog/env/connect.h"
#include "oklog/http/url.h"

namespace oklog::http {
namespace {

constexpr duration proxy_connect_wait = std::chrono::seconds(4);
constexpr std::size_t proxy_head_bytes_max = 8192;

// Reads one byte at a time, because the data after the response header belongs to the tunnel.
env::awaitable<result<std::string>> read_proxy_head(env::stream& from) {
  std::string head;
  while (!head.ends_with("\r\n\r\n") && !head.ends_with("\n\n")) {
    if (head.size() == proxy_head_bytes_max) {
      co_return fail(errc::invalid, "its response is not valid HTTP");
    }
    char byte = 0;
    CO_TRY_LET(const std::size_t got, co_await from.read_some(&byte, 1));
    if (got == 0) co_return fail(errc::unavailable, "it closed the connection");
    head += byte;
  }
  co_return head;
}

result<> check_proxy_head(std::string_view head, const std::string& login_hint) {
  std::string_view line = trim(take_until(head, '\n'));
  const bool is_http = take_until(line, ' ').starts_with("HTTP/1.");
  const auto status = parse_number<unsigned>(line.substr(0, 3));
  if (!is_http || !status) return fail(errc::invalid, "its response is not valid HTTP");
  if (*status / 100 == 2) return {};
  std::string why = "it responded with ";
  for (const char c : line.substr(0, 200)) why += c >= ' ' && c <= '~' ? c : '?';
  if (*status == 407) why += "; " + login_hint;
  return fail(*status >= 500 ? errc::unavailable : errc::invalid, std::move(why));
}

}  // namespace

result<proxy_options> parse_proxy(std::string_view text) {
  const error wrong = fail(errc::invalid, "expected http://[USER:PASSWORD@]HOST:PORT");
  if (text.starts_with("http://")) text.remove_prefix(std::string_view("http://").size());
  if (text.find("://") != text.npos) return wrong;
  proxy_options proxy;
  if (const auto at = text.rfind('@'); at != text.npos) {
    const auto login = percent_decode(text.substr(0, at));
    if (!login) return wrong;
    proxy.login = *login;
    text.remove_prefix(at + 1);
  }
  const auto url = parse_url("http://" + std::string(text));
  if (!url || url->target.size() > 1) return wrong;
  proxy.at = {url->host, url->port};
  return proxy;
}

env::awaitable<result<std::vector<std::string>>> proxy_network::resolve(std::string host) {
  std::vector<std::string> itself(1, host);
  co_return itself;
}

env::awaitable<result<std::unique_ptr<env::stream>>> proxy_network::connect(
    const env::endpoint& to) {
  return open_tunnel(format(to));
}

env::awaitable<result<std::unique_ptr<env::stream>>> proxy_network::open_tunnel(std::string to) {
  auto tunnel = co_await ask_for_tunnel(to);
  if (tunnel) co_return std::move(tunnel);
  co_return with_context("the proxy " + format(proxy_.at), tunnel.error());
}

env::awaitable<result<std::unique_ptr<env::stream>>> proxy_network::ask_for_tunnel(
    const std::string& to) {
  env::address proxy;
  proxy.host = proxy_.at.ip;
  proxy.port = proxy_.at.port;
  CO_TRY_LET(auto stream, co_await env::open_connection(direct_, proxy, proxy_connect_wait));
  if (!proxy_.tunnels) co_return std::move(stream);
  std::string request = "CONNECT " + to + " HTTP/1.1\r\nHost: " + to + "\r\n";
  if (!proxy_.login.empty()) {
    request += "Proxy-Authorization: Basic ";
    append_base64(request, proxy_.login);
    request += "\r\n";
  }
  request += "\r\n";
  CO_TRY(co_await stream->write(request));
  CO_TRY_LET(const std::string head, co_await read_proxy_head(*stream));
  CO_TRY(check_proxy_head(head, proxy_.login_hint));
  co_return std::move(stream);
}

}  // namespace oklog::http
