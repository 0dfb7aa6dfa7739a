#include "testing/history/admin_machine.h"

namespace oklog::history {

env::awaitable<reply> admin_machine::send(http::client_request request) {
  return nodes_.ask_from(host_, std::move(request), std::chrono::seconds(20));
}

env::awaitable<reply> admin_machine::get(std::string url) {
  http::client_request request;
  request.url = std::move(url);
  return send(std::move(request));
}

env::awaitable<reply> admin_machine::post(std::string url) {
  http::client_request request;
  request.method = http::method::post;
  request.url = std::move(url);
  return send(std::move(request));
}

}  // namespace oklog::history
