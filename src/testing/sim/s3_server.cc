// Handles the simulated S3 server's connections. It avoids http::server, because that class has the
// routes and limits of a node's API, and timers that run even when the server is idle.
#include "testing/sim/s3_server.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/http/responder.h"
#include "oklog/http/url.h"
#include "testing/sim/s3_bucket.h"

namespace oklog::sim {

namespace {

constexpr std::uint16_t s3_port = 9000;

// Appends the next received bytes to `in`. Returns false when the connection has ended.
env::awaitable<bool> read_more_from(env::stream& from, std::string& in) {
  const result<> readable = co_await from.wait_readable();
  if (!readable) co_return false;
  const std::size_t had = in.size();
  constexpr std::size_t piece = 16 << 10;
  in.resize(had + piece);
  const result<std::size_t> got = co_await from.read_some(in.data() + had, piece);
  in.resize(had + (got ? *got : 0));
  co_return in.size() > had;
}

std::optional<http::request> parse_s3_head(std::string_view head) {
  std::string_view first = take_until(head, '\n');
  const auto method = http::parse_method(take_until(first, ' '));
  auto target = http::parse_target(take_until(first, ' '));
  if (!method || !target) return std::nullopt;
  http::request out;
  out.method = *method;
  out.path = std::move(target->path);
  out.query = std::move(target->query);
  while (!head.empty()) {
    std::string_view line = take_until(head, '\n');
    const std::string_view name = take_until(line, ':');
    out.headers.push_back({std::string(name), std::string(trim(line))});
  }
  return out;
}

}  // namespace

class s3_server::impl {
 public:
  impl(world& w, const std::string& host_name)
      : host(w.add_host(host_name)),
        contents(host.env()),
        world_(w),
        env_(host.env()),
        tasks_(env_.loop) {
    auto listener = env_.net.listen({"::", s3_port});
    ASSERT(listener, "s3_server: cannot listen on a new host");
    listener_ = std::move(*listener);
    tasks_.spawn(accept_all());
  }
  ~impl() {
    if (host.paused()) host.resume();
    tasks_.stop();
    world_.run_until([this] { return tasks_.size() == 0; }, std::chrono::minutes(1));
  }

  sim::host& host;
  s3_bucket contents;
  std::vector<s3_request> requests;
  std::function<void(const s3_request&)> told;
  std::size_t most_at_once = 0;

 private:
  env::awaitable<void> accept_all() {
    for (;;) {
      auto accepted = co_await listener_->accept();
      if (!accepted) co_return;
      tasks_.spawn(serve(std::move(*accepted)));
    }
  }

  env::awaitable<void> serve(std::unique_ptr<env::stream> stream) {
    std::string in;
    bool open = !contents.faults.away;
    while (open) {
      const std::size_t end = in.find("\r\n\r\n");
      if (end == in.npos) {
        open = co_await read_more_from(*stream, in);
        continue;
      }
      std::optional<http::request> request = parse_s3_head(std::string_view(in).substr(0, end));
      if (!request || contents.faults.away) break;
      in.erase(0, end + 4);
      request->remote = stream->remote();
      most_at_once = std::max(most_at_once, ++at_once_);
      open = co_await carry_out(*stream, in, std::move(*request));
      --at_once_;
    }
    stream->close(contents.faults.away);
  }

  // Handles one request. Returns false if the connection can no longer be used.
  env::awaitable<bool> carry_out(env::stream& stream, std::string& in, http::request request) {
    const s3_request described = describe_s3_request(request);
    requests.push_back(described);
    if (told) told(described);
    const std::size_t size =
        parse_number<std::size_t>(request.header("Content-Length").value_or("")).value_or(0);
    while (in.size() < size) {
      const bool more = co_await read_more_from(stream, in);
      if (!more) co_return false;
    }
    request.body = in.substr(0, size);
    in.erase(0, size);
    if (contents.faults.away) co_return false;
    if (contents.faults.silent) {
      (void)co_await read_more_from(stream, in);  // Wait until the client disconnects.
      co_return false;
    }

    http::responder::options how;
    how.keep_alive =
        request.header("Connection") != "close" && !request.header("Transfer-Encoding");
    how.send_stall = std::chrono::hours(1);
    s3_response answer = contents.answer(std::move(request));
    if (contents.faults.delay > duration::zero()) co_await env_.loop.sleep(contents.faults.delay);
    if (answer.lost || contents.faults.away) {
      stream.close(true);
      co_return false;
    }
    http::responder out(env_, stream, how);
    const result<> sent = co_await out.send(answer.status, std::move(answer.headers), answer.body);
    co_return sent&& how.keep_alive;
  }

  world& world_;
  env::environment env_;
  std::unique_ptr<env::listener> listener_;
  env::task_group tasks_;
  std::size_t at_once_ = 0;
};

s3_server::s3_server(world& w, const std::string& host_name)
    : impl_(std::make_unique<impl>(w, host_name)) {}
s3_server::~s3_server() = default;

std::string s3_server::endpoint() const {
  return "http://" + impl_->host.name() + ":" + std::to_string(s3_port);
}
sim::host& s3_server::host() {
  return impl_->host;
}
s3_faults& s3_server::faults() {
  return impl_->contents.faults;
}
std::map<std::string, s3_object>& s3_server::objects() {
  return impl_->contents.objects;
}
std::map<std::string, std::vector<s3_version>>& s3_server::old_versions() {
  return impl_->contents.old_versions;
}
std::size_t s3_server::open_uploads() const {
  return impl_->contents.uploads.size();
}
std::vector<s3_request>& s3_server::requests() {
  return impl_->requests;
}
void s3_server::on_request(std::function<void(const s3_request&)> told) {
  impl_->told = std::move(told);
}
std::size_t s3_server::most_at_once() const {
  return impl_->most_at_once;
}

}  // namespace oklog::sim
