// Tests the limits, timeouts and shutdown of HTTP/2 connections on virtual time. Real clients are
// tested in grpc_test.py.
#include <array>
#include <catch2/catch.hpp>
#include <random>

#include "http/grpc.h"
#include "http/http2_frames.h"
#include "http/served.h"
#include "oklog/base/base64.h"
#include "oklog/base/percent.h"

namespace oklog::http {
namespace {

using namespace std::chrono_literals;

env::awaitable<result<>> echo_after_delay(env::scheduler& loop, seen& s, const request& req,
                                          responder& out) {
  ++s.calls;
  co_await loop.sleep(3s);
  s.cancelled = co_await env::is_cancelled();
  co_return co_await out.send(200, req.body);
}

// A server whose route /slow echoes the body after three seconds.
struct http2_server : served {
  http2_server() {
    const auto slow = [this](const request& req, responder& out) {
      return echo_after_delay(here.env().loop, s, req, out);
    };
    routes.add(route(method::post, "/slow", scope::write, slow)).allows_http2 = true;
    start();
  }
};

class http2_client {
 public:
  explicit http2_client(served& at) : at_(at) {
    const env::endpoint to{at.here.ip(), 80};
    stream_ = at.world.run(at.there.env().net.connect(to)).value();
    send(frames::preface());
  }

  // Sends the bytes, and gives the server time to receive them.
  void send(const std::string& bytes) {
    (void)at_.world.run(stream_->write(bytes));
    at_.world.run_for(200ms);
  }

  // Returns the concatenated payloads of the frames of that kind that have arrived on the stream.
  std::string received(frames::kind type, std::uint32_t stream) {
    read();
    std::string_view rest = in_;
    std::string all;
    for (const frames::frame& f : frames::split(rest)) {
      if (f.type == type && f.stream == stream) all += f.payload;
    }
    return all;
  }
  std::string body(std::uint32_t stream) { return received(frames::kind::data, stream); }
  std::string goaways() { return received(frames::kind::goaway, 0); }
  bool is_closed() {
    read();
    return closed_;
  }

 private:
  void read() {
    std::array<char, 4096> piece{};
    while (!closed_) {
      const auto got = stream_->read_now(piece.data(), piece.size());
      if (!got && got.error().code == errc::busy) return;
      closed_ = !got || *got == 0;
      if (got) in_.append(piece.data(), *got);
    }
  }

  served& at_;
  std::unique_ptr<env::stream> stream_;
  std::string in_;
  bool closed_ = false;
};

// Returns the payloads of the two GOAWAY frames of a graceful shutdown.
std::string graceful_goaways(std::uint32_t last_stream) {
  using frames::big_endian;
  return big_endian(0x7fffffff) + big_endian(0) + big_endian(last_stream) + big_endian(0);
}

TEST_CASE_METHOD(http2_server, "http2: requests on one connection run concurrently", "[http]") {
  http2_client client(*this);
  client.send(frames::post(1, "/slow", "one") + frames::post(3, "/slow", "two"));
  client.send(frames::post(5, "/echo", "three"));
  world.run_for(3s);
  CHECK(client.body(1) == "one");
  CHECK(client.body(3) == "two");
  CHECK_THAT(client.body(5), Catch::Contains("requires HTTP/1.1"));
  CHECK_FALSE(client.is_closed());
}

TEST_CASE_METHOD(http2_server, "http2: a reset cancels only its own request", "[http]") {
  http2_client client(*this);
  client.send(frames::post(1, "/slow", "one") + frames::post(3, "/slow", "two"));
  client.send(frames::cancel(1));
  CHECK(s.cancelled);
  world.run_for(3s);
  CHECK(client.body(1).empty());
  CHECK(client.body(3) == "two");
}

TEST_CASE_METHOD(http2_server, "http2: a dismissed client's requests are finished", "[http]") {
  http2_client client(*this);
  client.send(frames::post(1, "/slow", "before"));
  the_server().dismiss_http2_clients();
  client.send(frames::post(3, "/slow", "on its way"));
  world.run_for(1s);
  client.send(frames::post(5, "/slow", "too late"));
  world.run_for(3s);
  CHECK(client.body(1) == "before");
  CHECK(client.body(3) == "on its way");
  CHECK(s.calls == 2);
  CHECK(client.goaways() == graceful_goaways(3));
  CHECK(client.is_closed());
}

TEST_CASE_METHOD(http2_server, "http2: a draining server finishes requests and ends", "[http]") {
  http2_client busy(*this);
  http2_client idle(*this);
  busy.send(frames::post(1, "/slow", "one"));
  the_server().drain();
  REQUIRE(world.run_until([&] { return tasks.size() == 0; }, 10s));
  CHECK(busy.body(1) == "one");
  CHECK(idle.goaways() == std::string(8, '\0'));
}

TEST_CASE_METHOD(http2_server, "http2: an idle connection ends gracefully despite pings",
                 "[http]") {
  http2_client client(*this);
  for (int i = 0; i < 14; ++i) {
    world.run_for(10s);
    client.send(frames::encode(frames::kind::ping, 0, 0, "12345678"));
  }
  CHECK(client.received(frames::kind::ping, 0).size() == std::size_t{14} * 8);
  CHECK(client.goaways().empty());
  world.run_for(20s);
  CHECK(client.goaways() == graceful_goaways(0));
  CHECK(client.is_closed());
}

TEST_CASE_METHOD(http2_server, "http2: a client that has pushed for long is asked to reconnect",
                 "[http]") {
  limits.push_age = 10s;
  http2_client client(*this);
  world.run_for(20s);
  client.send(frames::post(1, "/slow", "one"));
  world.run_for(5s);
  CHECK(client.body(1) == "one");
  CHECK(client.goaways() == graceful_goaways(1));
}

TEST_CASE_METHOD(http2_server, "http2: a slow body is refused, and the connection stays open",
                 "[http]") {
  http2_client client(*this);
  client.send(frames::begin_post(1, "/slow"));
  world.run_for(13s);
  CHECK_THAT(client.body(1), Catch::Contains("too slowly"));
  CHECK(client.received(frames::kind::reset, 1) == frames::big_endian(0));
  CHECK_FALSE(client.is_closed());
}

TEST_CASE_METHOD(http2_server, "http2: a body that stalls after a large start frees its memory",
                 "[http]") {
  const bool trickles = GENERATE(false, true);
  limits.bodies_bytes = 325'000;
  const std::string piece(16'000, 'x');
  const std::string data = frames::encode(frames::kind::data, 0, 1, piece);
  http2_client stalled(*this);
  stalled.send(frames::begin_post(1, "/slow"));
  for (int i = 0; i < 20; ++i) {  // A steady sender may take longer than a minute.
    world.run_for(5s);
    stalled.send(data);
  }
  for (int i = 0; i < 5; ++i) {
    world.run_for(10s);
    if (trickles) stalled.send(frames::encode(frames::kind::data, 0, 1, "x"));
  }
  http2_client other(*this);
  other.send(frames::post(1, "/slow", piece));
  CHECK_THAT(other.body(1), Catch::Contains("too many large requests"));
  CHECK(stalled.body(1).empty());
  world.run_for(11s);
  other.send(frames::post(3, "/slow", piece));
  world.run_for(4s);
  CHECK(other.body(3) == piece);
  CHECK_THAT(stalled.body(1), Catch::Contains("stalled"));
}

TEST_CASE_METHOD(http2_server, "http2: streams are limited per connection and per node", "[http]") {
  limits.http2.streams = 2;
  limits.http2.node_streams = 3;
  http2_client first(*this);
  http2_client second(*this);
  first.send(frames::post(1, "/slow", "a") + frames::post(3, "/slow", "b") +
             frames::post(5, "/slow", "c"));
  second.send(frames::post(1, "/slow", "d") + frames::post(3, "/slow", "e"));
  CHECK(first.received(frames::kind::reset, 5) == frames::big_endian(7));  // REFUSED_STREAM
  CHECK_THAT(second.body(3), Catch::Contains("too many requests"));
  CHECK(s.calls == 3);
  world.run_for(3s);
  second.send(frames::post(5, "/slow", "e"));
  CHECK(s.calls == 4);
}

TEST_CASE_METHOD(http2_server, "http2: bodies are limited per connection and per node", "[http]") {
  limits.http2.bodies_bytes = 1000;
  limits.bodies_bytes = 1500;
  const std::string body(600, 'x');
  http2_client first(*this);
  http2_client second(*this);
  http2_client third(*this);
  first.send(frames::post(1, "/slow", body) + frames::post(3, "/slow", body));
  second.send(frames::post(1, "/slow", body));
  third.send(frames::post(1, "/slow", body));
  world.run_for(3s);
  CHECK(first.body(1) == body);
  CHECK_THAT(first.body(3), Catch::Contains("too many large requests"));
  CHECK(second.body(1) == body);
  CHECK_THAT(third.body(1), Catch::Contains("too many large requests"));
  third.send(frames::post(3, "/slow", body));
  world.run_for(3s);
  CHECK(third.body(3) == body);
}

TEST_CASE_METHOD(http2_server, "http2: resets are limited per connection and per node", "[http]") {
  limits.http2.resets = 3;
  limits.http2.node_resets = 5;
  const auto reset = [](http2_client& client, std::uint32_t stream) {
    client.send(frames::begin_post(stream, "/slow") + frames::cancel(stream));
  };
  http2_client first(*this);
  http2_client second(*this);
  for (const std::uint32_t stream : {1U, 3U, 5U}) reset(first, stream);
  world.run_for(10s);
  for (const std::uint32_t stream : {7U, 9U, 11U}) reset(first, stream);
  CHECK_FALSE(first.is_closed());
  reset(first, 13);
  CHECK_THAT(first.goaways(), Catch::Contains("too many streams were reset"));
  CHECK(first.is_closed());
  reset(second, 1);
  CHECK_FALSE(second.is_closed());
  reset(second, 3);
  CHECK(second.is_closed());
}

TEST_CASE_METHOD(http2_server, "http2: headers that do not end close the connection", "[http]") {
  limits.http2.continuations = 2;
  http2_client client(*this);
  client.send(frames::encode(frames::kind::headers, 0, 1, frames::header_block("/slow")));
  SECTION("because they are too slow") {
    world.run_for(10s);
    CHECK_THAT(client.goaways(), Catch::Contains("took too long"));
  }
  SECTION("because they have too many frames") {
    for (int i = 0; i < 3; ++i) client.send(frames::encode(frames::kind::continuation, 0, 1));
    CHECK_THAT(client.goaways(), Catch::Contains("too many frames"));
  }
  SECTION("because they expand too much") {
    // This adds a header to the dynamic table, and then refers to it a thousand times.
    const std::string block = "\x40\x01x\x64" + std::string(100, 'y') + std::string(1000, '\xbe');
    client.send(frames::encode(frames::kind::continuation, 0, 1, block));
    CHECK_THAT(client.goaways(), Catch::Contains("too long"));
    CHECK_THAT(client.body(1), Catch::Contains("16 KiB in total"));
  }
  CHECK(client.is_closed());
}

TEST_CASE_METHOD(http2_server, "http2: a client that never reads is disconnected", "[http]") {
  limits.idle = 1h;
  const env::endpoint to{here.ip(), 80};
  const auto stream = world.run(there.env().net.connect(to)).value();
  std::string pings;
  for (int i = 0; i < 500; ++i) pings += frames::encode(frames::kind::ping, 0, 0, "12345678");
  const std::string preface = frames::preface();
  result<> sent = world.run(stream->write(preface));
  for (int i = 0; sent && i < 10'000; ++i) {
    sent = world.run(stream->write(pings));
    world.run_for(10ms);
  }
  CHECK_FALSE(sent);
}

TEST_CASE("grpc: every temporary failure is UNAVAILABLE with RetryInfo", "[http]") {
  for (const unsigned status : {429U, 503U, 504U, 507U}) {
    const whole_response error = grpc_error(status, "100% full\n");
    CHECK(error.body.empty());
    CHECK(find(error.headers, "grpc-status") == "14");
    CHECK(find(error.headers, "grpc-message") == "100%25 full%0A");
    const auto details = from_base64(find(error.headers, "grpc-status-details-bin").value());
    CHECK_THAT(details.value(), Catch::Contains("google.rpc.RetryInfo"));
  }
}

TEST_CASE_METHOD(served, "grpc: RetryInfo has the delay of the handler's Retry-After", "[http]") {
  const auto busy = [](const request&, responder& out) {
    out.set("Retry-After", "7");
    return out.send_error(429, "wait");
  };
  routes.add(route(method::post, "/busy", scope::write, busy)).allows_http2 = true;
  const reply got =
      ask("POST /busy HTTP/1.1\r\nHost: server\r\nConnection: close\r\nContent-Length: 5\r\n"
          "Content-Type: application/grpc\r\n\r\n" +
          std::string(5, '\0'));
  const std::string_view name = "grpc-status-details-bin: ";
  REQUIRE(got.has(name));
  const std::string rest = got.text.substr(got.text.find(name) + name.size());
  CHECK(from_base64(rest.substr(0, rest.find('\r'))).value().ends_with("\x0a\x02\x08\x07"));
}

TEST_CASE("grpc: a long error message is truncated between characters", "[http]") {
  std::string text = "x";
  for (int i = 0; i < 1000; ++i) text += "\xc3\xa9";
  const whole_response error = grpc_error(400, text);
  CHECK(percent_decode(find(error.headers, "grpc-message").value()).value() ==
        text.substr(0, 1023));
}

TEST_CASE("grpc: a message round-trips, unless bytes are added or removed", "[http]") {
  std::mt19937 random(GENERATE(1U, 2U, 3U));
  for (int i = 0; i < 100; ++i) {
    const std::string message(random() % 70'000, static_cast<char>(random()));
    const std::string framed = grpc_success(message).body;
    request call;
    call.body = framed + "x";
    CHECK(unwrap_grpc_message(call).has_value());
    call.body = framed.substr(0, random() % framed.size());
    CHECK(unwrap_grpc_message(call).has_value());
    call.body = framed;
    CHECK_FALSE(unwrap_grpc_message(call).has_value());
    CHECK(call.body == message);
  }
}

}  // namespace
}  // namespace oklog::http
