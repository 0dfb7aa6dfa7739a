#include <algorithm>
#include <list>
#include <utility>

#include "input/machine_origin.h"
#include "input/report_loss.h"
#include "oklog/base/find_bytes.h"
#include "oklog/base/seldom.h"
#include "oklog/base/text.h"
#include "oklog/env/address.h"
#include "oklog/env/task_group.h"
#include "oklog/input/lines.h"
#include "oklog/input/machine.h"

namespace oklog::input {
namespace {

constexpr std::size_t clients_max = 256;
constexpr duration port_again = std::chrono::seconds(5);
constexpr const char* this_machine = "127.0.0.1";

std::string address_of(const socket_options& o) {
  return (o.udp ? "udp://" : "tcp://") + format(o.at);
}

class socket_input final : public input {
 public:
  socket_input(env::environment env, socket_options options)
      : env_(env), how_(std::move(options)), serving_(env.loop) {}

  env::awaitable<result<>> run(sink& to) override {
    while (true) {
      result<> ended;
      if (how_.udp) {
        ended = co_await receive(to);
      } else {
        ended = co_await serve(to);
      }
      const bool stopped = co_await env::is_cancelled();
      if (stopped || finishing_) break;
      note_trouble(ended ? "" : ended.error().what);
      co_await env_.loop.sleep(port_again);
    }
    if (!finishing_) serving_.stop();
    co_await serving_.join();
    co_return result<>{};
  }

  // Stops accepting connections, and reads only the data that clients have already sent.
  bool finish() override {
    finishing_ = true;
    if (listener_) listener_->close();
    if (port_) port_->close();
    for (const auto& client : clients_) (void)client->finish();
    return listener_ != nullptr || port_ != nullptr;
  }

  std::vector<source_status> status() const override {
    source_status s = status_;
    for (const auto& client : clients_) add_counts(s, *client);
    return {s};
  }

 private:
  using client_list = std::list<std::unique_ptr<line_input>>;

  env::awaitable<result<>> serve(sink& to) {
    CO_TRY_LET(listener_, env_.net.listen(how_.at));
    note_trouble("");
    result<> ended;
    while (ended) {
      auto client = co_await listener_->accept();
      if (!client) {
        ended = client.error();
      } else if (clients_.size() >= clients_max) {
        if (const auto times = rejections_.note(env_.clock.boot())) {
          env_.log.warn("a socket input rejected a client because too many are connected",
                        {{"address", address_of(how_)},
                         {"client", format((*client)->remote())},
                         {"times", times}});
        }
        (*client)->close(true);
        note_trouble("rejecting new connections because the limit of 256 has been reached");
      } else {
        serving_.spawn(read_client(std::move(*client), &to));
      }
    }
    listener_.reset();
    co_return ended;
  }

  env::awaitable<void> read_client(std::unique_ptr<env::stream> client, sink* to) {
    clients_.push_back(std::make_unique<line_input>(env_, std::move(client), ""));
    clients_.back()->set_origin(origin_);
    const auto at = std::prev(clients_.end());
    (void)co_await (*at)->run(*to);  // If the connection breaks, the client must reconnect.
    add_counts(status_, **at);
    clients_.erase(at);
  }

  env::awaitable<result<>> receive(sink& to) {
    CO_TRY_LET(port_, env_.net.bind_datagram(how_.at));
    note_trouble("");
    const stream_number stream = to.open(origin_);
    result<> ended;
    while (ended) {
      auto packet = co_await port_->receive();
      if (packet) {
        ended = co_await take(to, stream, std::move(packet->bytes));
        const std::uint64_t before = std::exchange(status_.dropped, port_->lost());
        if (status_.dropped <= before) continue;
        report_loss(env_, to, "socket_overflow",
                    {status_.name, status_.dropped - before, origin_.topic});
      } else {
        ended = packet.error();
      }
    }
    to.close(stream);
    port_.reset();
    co_return ended;
  }

  env::awaitable<result<>> take(sink& to, stream_number stream, std::string lines) {
    if (lines.empty()) co_return result<>{};
    if (lines.back() != '\n') lines += '\n';
    piece p;
    p.text = lines;
    p.lines = count_line_feeds(lines);
    position nowhere;
    const auto added = co_await to.add(stream, std::span<const piece>(&p, 1), std::move(nowhere));
    if (!added) co_return added.error();
    status_.lines += p.lines;
    status_.bytes += lines.size();
    co_return result<>{};
  }

  static void add_counts(source_status& to, const line_input& client) {
    const source_status s = client.status().front();
    to.lines += s.lines;
    to.bytes += s.bytes;
  }

  void note_trouble(const std::string& error) {
    if (error != status_.error && !error.empty()) {
      env_.log.warn("a socket input reported an error",
                    {{"address", address_of(how_)}, {"err", error}});
    }
    status_.error = error;
  }

  env::environment env_;
  socket_options how_;
  origin origin_ = machine_origin(how_.is, address_of(how_));
  source_status status_ = machine_status(how_.is, address_of(how_));
  std::unique_ptr<env::listener> listener_;
  std::unique_ptr<env::datagram> port_;
  client_list clients_;
  env::task_group serving_;
  seldom rejections_;
  bool finishing_ = false;
};

}  // namespace

result<socket_options> parse_socket(std::string_view text) {
  constexpr std::string_view udp = "udp://";
  constexpr std::string_view tcp = "tcp://";
  socket_options out;
  out.udp = text.starts_with(udp);
  std::string_view place = text;
  if (out.udp || text.starts_with(tcp)) place.remove_prefix(tcp.size());
  if (place.starts_with(':') && all_digits(place.substr(1))) place.remove_prefix(1);
  const std::string whole =
      (all_digits(place) ? std::string(this_machine) + ":" : "") + std::string(place);
  auto at = env::parse_listen_address(whole, 0);
  if (!at || at->port == 0) {
    return fail(
        errc::invalid,
        "\"" + std::string(text) +
            "\" is not a valid listen address. Use an address such as tcp://127.0.0.1:5140");
  }
  out.at = std::move(*at);
  return out;
}

bool is_open_to_others(const socket_options& o) {
  return o.at.ip != env::both_loopbacks && o.at.ip != "::1" && !o.at.ip.starts_with("127.");
}

std::unique_ptr<input> make_socket_input(env::environment env, socket_options options) {
  return std::make_unique<socket_input>(env, std::move(options));
}

}  // namespace oklog::input
