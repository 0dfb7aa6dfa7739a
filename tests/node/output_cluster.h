// A simulated cluster with a server that receives its outputs and notifications.
#pragma once

#include "features/bucket/node/manifest_cluster.h"
#include "node/loss_scenarios.h"
#include "oklog/api/status_api.h"
#include "oklog/http/server.h"

namespace oklog::node_test {

// Stores that keep lines for two days, and a destination for their outputs at http://sink/.
class output_cluster : public manifest_cluster {
 public:
  struct response {
    unsigned status = 200;
    std::string body = {};
  };

  explicit output_cluster(std::size_t count = 1) : manifest_cluster(count) {
    for (node::config& c : config) {
      c.st.bucket.client = {};
      c.st.keep_delay = std::chrono::seconds(1);
    }
    listener_ = sink_.env().net.listen({sink_.ip(), 80}).value();
    mail_listener_ = sink_.env().net.listen({sink_.ip(), 25}).value();
    routes_.add(http::route(
        http::method::post, "/*", http::scope::write,
        [this](const http::request& r, http::responder& out) { return receive(r, out); }));
    server_.emplace(sink_.env(), *listener_, routes_, limits_, metrics_);
    tasks_.spawn(server_->run());
    tasks_.spawn(reject_one_mail());
    start_cluster();
  }
  ~output_cluster() {
    tasks_.stop();
    (void)world.run_until([this] { return tasks_.size() == 0; }, std::chrono::hours(1));
  }

  void put(const std::string& target, const json& body = json::object()) {
    http::client_request request;
    request.method = http::method::put;
    request.url = "http://" + host(0).ip() + ":7650" + target;
    std::string& version = versions_[target];
    request.headers.push_back(
        {version.empty() ? "If-None-Match" : "If-Match", version.empty() ? "*" : version});
    request.body = body.dump();
    const response done = world.run(write(std::move(request), version));
    INFO(done.body);
    REQUIRE(done.status / 100 == 2);
    world.run_for(std::chrono::seconds(5));
  }
  void put_output(const json& changes = json::object()) {
    json rule{
        {"question", "topic=web"}, {"from", "2025-01-01T00:00:00Z"}, {"to", "http://sink/in"}};
    rule.update(changes);
    put("/documents/transfer/out", rule);
  }
  void put_alert(const json& changes = json::object()) {
    json rule{{"question", "topic=web"},
              {"over", "10s"},
              {"delay", "2s"},
              {"more_than", 0},
              {"notify", json::array({"http://sink/in"})}};
    rule.update(changes);
    put("/documents/alert/oom", rule);
  }
  void send_lines(const std::string& text, std::uint64_t count = 1, duration age = {}) {
    const auto ms = static_cast<std::uint64_t>(unix_ms(client_env().clock.now() - age));
    batch lines;
    for (std::uint64_t i = 0; i < count; ++i) {
      lines.add({ulid::make(ms, 9000, ++sequence_), "web", text});
    }
    REQUIRE(send_records(0, lines));
    world.run_for(std::chrono::seconds(1));
  }
  void send_old_hours(const std::string& topic = "web") {
    for (const unsigned age : {10U, 1U}) send_hour(0, hour() - age, 10, secret, topic);
    world.run_for(std::chrono::seconds(15));
  }
  void restart_with_retention(duration period) {
    for (std::size_t i = 0; i < config.size(); ++i) {
      config[i].st.log.retention.retain = period;
      restart(i);
    }
    world.run_for(std::chrono::seconds(30));
  }
  void set_destination_up(bool up) {
    respond = [up](const std::string&) { return response{up ? 200U : 503U}; };
  }
  // The destination quotes the request in its error message.
  void reject_secrets() {
    respond = [this](const std::string& body) {
      return body.find(secret) == body.npos ? response{} : response{400, "cannot parse " + body};
    };
  }
  void send_mostly_secrets(int rounds) {
    for (int i = 0; i < rounds; ++i) {
      send_lines(secret, 3);
      send_lines("fine");
      world.run_for(std::chrono::seconds(3));
    }
  }
  std::string file_in(std::size_t i, const std::string& directory, std::string_view ending) {
    for (const std::string& path : host(i).disk().files()) {
      if (path.find(directory) != path.npos && path.ends_with(ending)) return path;
    }
    FAIL("no such file in " << directory);
    return "";
  }
  void damage(const std::string& path) {
    host(0).disk().bit_flip(path, host(0).disk().contents(path)->size() / 4);
  }

  json report(std::size_t i = 0) { return parse_json(get(i, "/-/status?nodes=1")); }
  // Returns the merged entries of that kind from all running nodes.
  std::vector<loss::entry> entries(std::string_view code) {
    std::vector<loss::entry> all;
    for (std::size_t i = 0; i < config.size(); ++i) {
      if (!runs(i)) continue;
      for (loss::entry& e : api::read_status(status(i)).losses) {
        if (e.code == code) all.push_back(std::move(e));
      }
    }
    return loss::merged(std::move(all));
  }
  loss::entry only(std::string_view code) {
    const std::vector<loss::entry> all = entries(code);
    INFO(code);
    REQUIRE(all.size() == 1);
    return all.front();
  }
  wall_time hours_ago(std::uint64_t n) { return wall_time() + std::chrono::hours(hour() - n); }

  const std::string secret{private_word};
  std::function<response(const std::string&)> respond = [](const std::string&) {
    return response{};
  };
  std::size_t accepted = 0;  // The number of lines that the destination has accepted.

 private:
  awaitable<response> write(http::client_request request, std::string& version) {
    http::client client(client_env());
    auto got = co_await client.send(std::move(request));
    if (!got) co_return response{0, got.error().what};
    answer seen;
    seen.headers = got->headers();
    version = seen.header("ETag");
    auto body = co_await got->read_all(1 << 20);
    co_return response{got->status(), body ? *body : ""};
  }
  awaitable<result<>> receive(const http::request& r, http::responder& out) {
    response chosen = respond(r.body);
    if (chosen.status == 200)
      accepted += static_cast<std::size_t>(std::ranges::count(r.body, '\n'));
    http::header_list none;
    co_return co_await out.send(chosen.status, std::move(none), std::move(chosen.body));
  }
  awaitable<void> reject_one_mail() {
    auto session = co_await mail_listener_->accept();
    if (!session) co_return;
    const std::vector<std::string> replies{"220 sink\r\n", "250 sink\r\n", "250 ok\r\n",
                                           "550 " + secret + "\r\n", "221 bye\r\n"};
    std::string command(1000, ' ');
    for (const std::string& reply : replies) {
      (void)co_await (*session)->write(reply);
      (void)co_await (*session)->read_some(command.data(), command.size());
    }
  }

  sim::host& sink_ = world.add_host("sink");
  std::map<std::string, std::string> versions_;
  std::uint64_t sequence_ = 0;
  http::server_limits limits_;
  metrics_registry registry_;
  http::server_metrics metrics_{registry_};
  http::router routes_;
  std::unique_ptr<env::listener> listener_;
  std::unique_ptr<env::listener> mail_listener_;
  std::optional<http::server> server_;
  env::task_group tasks_{world.loop()};
};

}  // namespace oklog::node_test
