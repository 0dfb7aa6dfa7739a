#include "http/http2_session.h"

#include <nghttp2/nghttp2.h>

#include <array>
#include <map>
#include <utility>
#include <vector>

#include "oklog/base/ascii.h"
#include "oklog/base/assert.h"
#include "oklog/http/url.h"

namespace oklog::http {
namespace {

// Large windows let a distant client send a whole batch without waiting. They do not bound our
// memory, because bodies are read at once and counted against the server's limits.
constexpr std::int32_t stream_window_bytes = 4 << 20;
constexpr std::int32_t connection_window_bytes = 16 << 20;
// Headers that are too long get a response. Above this multiple of the limit, the session ends,
// because a few compressed bytes can expand to any amount of work.
constexpr std::size_t head_excess_factor = 4;
// nghttp2 ends the session at the start of a header above 64 KiB, and reports only a compression
// error. Such a header fills its frame, so that error in a frame of this size is attributed to it.
constexpr std::size_t full_frame_bytes_min = 8 << 10;
constexpr refusal long_http2_head{431, "the headers are too long"};

std::string_view as_chars(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// Presents headers in nghttp2's format, with the lower-case names that HTTP/2 requires.
class http2_fields {
 public:
  explicit http2_fields(header_list headers, std::uint8_t flags = NGHTTP2_NV_FLAG_NONE)
      : headers_(std::move(headers)) {
    fields_.reserve(headers_.size());
    for (header& h : headers_) {
      h.name = fold_ascii(h.name);
      fields_.push_back({reinterpret_cast<std::uint8_t*>(h.name.data()),
                         reinterpret_cast<std::uint8_t*>(h.value.data()), h.name.size(),
                         h.value.size(), flags});
    }
  }
  const nghttp2_nv* data() const { return fields_.data(); }
  std::size_t size() const { return fields_.size(); }

 private:
  header_list headers_;
  std::vector<nghttp2_nv> fields_;
};

void append_http2_frame(std::string& out, std::uint8_t type, unsigned flags, stream_id id,
                        std::string_view payload) {
  for (const unsigned shift : {16U, 8U, 0U}) out += static_cast<char>(payload.size() >> shift);
  out += static_cast<char>(type);
  out += static_cast<char>(flags);
  for (const unsigned shift : {24U, 16U, 8U, 0U}) {
    out += static_cast<char>(static_cast<std::uint32_t>(id) >> shift);
  }
  out += payload;
}

// Encodes a short response without trailers, for a session that has failed. The headers are
// literals, so they do not depend on the session's compression state.
std::string encode_last_response(stream_id id, whole_response response) {
  const http2_fields fields(std::move(response.headers), NGHTTP2_NV_FLAG_NO_INDEX);
  nghttp2_hd_deflater* deflater = nullptr;
  const int outcome = nghttp2_hd_deflate_new(&deflater, NGHTTP2_DEFAULT_HEADER_TABLE_SIZE);
  ASSERT(outcome == 0, "nghttp2 has memory");
  std::vector<std::uint8_t> block(nghttp2_hd_deflate_bound(deflater, fields.data(), fields.size()));
  const ssize_t size =
      nghttp2_hd_deflate_hd(deflater, block.data(), block.size(), fields.data(), fields.size());
  nghttp2_hd_deflate_del(deflater);
  ASSERT(size >= 0, "nghttp2 has memory");
  unsigned flags = NGHTTP2_FLAG_END_HEADERS;
  if (response.body.empty()) flags |= NGHTTP2_FLAG_END_STREAM;
  std::string out;
  append_http2_frame(out, NGHTTP2_HEADERS, flags, id,
                     as_chars(block.data(), static_cast<std::size_t>(size)));
  if (!response.body.empty()) {
    append_http2_frame(out, NGHTTP2_DATA, NGHTTP2_FLAG_END_STREAM, id, response.body);
  }
  return out;
}

// Collects the headers of a request, which nghttp2 has already checked for invalid characters.
struct http2_head {
  stream_id id = 0;
  request req;
  std::optional<refusal> refused;

  void add(std::string_view name, std::string_view value, const server_limits& limits) {
    if (name == ":method") {
      const auto known = parse_method(value);
      if (known) req.method = *known;
      if (!known) refused = refusal{405, "this method is not supported"};
    } else if (name == ":path") {
      set_target(value, limits);
    } else if (name == ":authority" || (name == "host" && req.host.empty())) {
      req.host = value;
    } else if (req.headers.size() == limits.headers) {
      refused = refusal{431, "there are too many headers"};
    } else if (!name.starts_with(':')) {
      req.headers.push_back({std::string(name), std::string(value)});
    }
  }

  void set_target(std::string_view target, const server_limits& limits) {
    if (target.size() > limits.target_bytes) {
      refused = refusal{414, "the path and query of the request are too long"};
      return;
    }
    auto where = parse_any_target(target);
    if (!where) {
      refused = refusal{400, "the path or query of the request is not valid"};
      return;
    }
    req.target = target;
    req.path = std::move(where->path);
    req.query = std::move(where->query);
  }
};

}  // namespace

struct http2_session::impl {
  struct open_stream {
    bool responded = false;
    std::string body;  // The part of the response that has not been sent yet.
    header_list trailers;
  };

  // A request whose headers were so long that they ended the session. The GOAWAY waits for its
  // response, because clients retry a request that has none.
  struct last_request {
    http2_head head;
    std::string output = {};  // The GOAWAY, and later the response in front of it.
    bool responded = false;
  };

  impl(const server_limits& given_limits, listener& given_listener)
      : limits(given_limits), to(given_listener) {}

  static impl& of(void* self) { return *static_cast<impl*>(self); }

  int fail_with(std::string_view why) {
    if (problem.empty()) problem = why;
    return NGHTTP2_ERR_CALLBACK_FAILURE;
  }

  static int begin_frame(nghttp2_session* /*session*/, const nghttp2_frame_hd* frame, void* self) {
    impl& s = of(self);
    if (frame->type == NGHTTP2_GOAWAY) s.client_is_leaving = true;
    const bool continues = frame->type == NGHTTP2_CONTINUATION;
    s.continuations = continues ? s.continuations + 1 : 0;
    s.frames_bytes = (continues ? s.frames_bytes : 0) + frame->length;
    if (s.continuations <= s.limits.http2.continuations) return 0;
    return s.fail_with("the request headers are split into too many frames");
  }

  static int begin_headers(nghttp2_session* /*session*/, const nghttp2_frame* frame, void* self) {
    impl& s = of(self);
    s.head_bytes = 0;
    s.head.reset();
    if (frame->headers.cat != NGHTTP2_HCAT_REQUEST) return 0;  // Trailers are ignored.
    s.streams.try_emplace(frame->hd.stream_id);
    s.head.emplace().id = frame->hd.stream_id;
    return 0;
  }

  static int add_header(nghttp2_session* /*session*/, const nghttp2_frame* /*frame*/,
                        const std::uint8_t* name, std::size_t name_size, const std::uint8_t* value,
                        std::size_t value_size, std::uint8_t /*flags*/, void* self) {
    impl& s = of(self);
    s.head_bytes += name_size + value_size + 4;  // HTTP/1.1 also counts ": " and CR LF.
    if (s.head_bytes > head_excess_factor * s.limits.head_bytes) {
      return s.fail_with(long_http2_head.sentence);
    }
    if (!s.head) return 0;
    if (s.head_bytes > s.limits.head_bytes) {
      s.head->refused = long_http2_head;
    } else {
      s.head->add(as_chars(name, name_size), as_chars(value, value_size), s.limits);
    }
    return 0;
  }

  static int add_data(nghttp2_session* /*session*/, std::uint8_t /*flags*/, stream_id id,
                      const std::uint8_t* bytes, std::size_t size, void* self) {
    of(self).to.on_body(id, as_chars(bytes, size));
    return 0;
  }

  static bool ends_stream(const nghttp2_frame_hd& frame) {
    return (frame.type == NGHTTP2_HEADERS || frame.type == NGHTTP2_DATA) &&
           (frame.flags & NGHTTP2_FLAG_END_STREAM) != 0;
  }

  static int frame_received(nghttp2_session* /*session*/, const nghttp2_frame* frame, void* self) {
    impl& s = of(self);
    const stream_id id = frame->hd.stream_id;
    if (frame->hd.type == NGHTTP2_HEADERS && s.head && s.head->id == id) {
      http2_head whole = std::move(*s.head);
      s.head.reset();
      s.to.on_head(id, std::move(whole.req), whole.refused);
    }
    if (ends_stream(frame->hd)) s.to.on_end(id);
    return 0;
  }

  static int frame_sent(nghttp2_session* session, const nghttp2_frame* frame, void* self) {
    const stream_id id = frame->hd.stream_id;
    if (ends_stream(frame->hd) && nghttp2_session_get_stream_remote_close(session, id) == 0) {
      return nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, id, NGHTTP2_NO_ERROR);
    }
    impl& s = of(self);
    const bool failed = frame->hd.type == NGHTTP2_GOAWAY && frame->goaway.error_code != 0;
    if (failed && !s.last && s.has_long_head(frame->goaway.error_code)) {
      s.last = last_request{std::move(*s.head)};
      s.head.reset();
      s.terminated = true;
      if (s.problem.empty()) s.problem = long_http2_head.sentence;
    }
    // Go's gRPC client closes every connection with a GOAWAY that nghttp2 finds invalid.
    if (failed && s.problem.empty() && !s.client_is_leaving) {
      s.problem = nghttp2_http2_strerror(frame->goaway.error_code);
    }
    return 0;
  }

  static int stream_closed(nghttp2_session* /*session*/, stream_id id, std::uint32_t /*error*/,
                           void* self) {
    impl& s = of(self);
    if (s.head && s.head->id == id) s.head.reset();
    const auto closed = s.streams.extract(id);
    if (closed && !closed.mapped().responded) s.to.on_reset(id);
    return 0;
  }

  static ssize_t read_response(nghttp2_session* session, stream_id id, std::uint8_t* out,
                               std::size_t size, std::uint32_t* flags,
                               nghttp2_data_source* /*source*/, void* self) {
    const auto found = of(self).streams.find(id);
    if (found == of(self).streams.end()) return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
    open_stream& from = found->second;
    const std::size_t copied = from.body.copy(reinterpret_cast<char*>(out), size);
    from.body.erase(0, copied);
    if (from.body.empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    if (from.body.empty() && !from.trailers.empty()) {
      *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
      const http2_fields trailers(std::move(from.trailers));
      if (nghttp2_submit_trailer(session, id, trailers.data(), trailers.size()) != 0) {
        return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
      }
    }
    return static_cast<ssize_t>(copied);
  }

  // Returns true if the incomplete headers are too long, given the error that ends the session.
  bool has_long_head(std::uint32_t error_code) const {
    if (!head) return false;
    return head_bytes > limits.head_bytes || frames_bytes > limits.head_bytes ||
           (error_code == NGHTTP2_COMPRESSION_ERROR && frames_bytes >= full_frame_bytes_min);
  }

  void open() {
    nghttp2_session_callbacks* callbacks = nullptr;
    nghttp2_option* options = nullptr;
    const bool allocated =
        nghttp2_session_callbacks_new(&callbacks) == 0 && nghttp2_option_new(&options) == 0;
    ASSERT(allocated, "nghttp2 has memory");
    nghttp2_session_callbacks_set_on_begin_frame_callback(callbacks, begin_frame);
    nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks, begin_headers);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, add_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, add_data);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, frame_received);
    nghttp2_session_callbacks_set_on_frame_send_callback(callbacks, frame_sent);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, stream_closed);
    nghttp2_option_set_no_closed_streams(options, 1);
    nghttp2_session* made = nullptr;
    const int outcome = nghttp2_session_server_new2(&made, callbacks, this, options);
    nghttp2_option_del(options);
    nghttp2_session_callbacks_del(callbacks);
    ASSERT(outcome == 0, "nghttp2 has memory");
    codec.reset(made);
  }

  // Ends the session if a call to nghttp2 has failed.
  void check(ssize_t outcome) {
    if (outcome < 0) terminate(nghttp2_strerror(static_cast<int>(outcome)));
  }

  void send_goaway(std::uint32_t code, std::string_view why) const {
    // This fails only without memory, and the connection is about to be closed in any case.
    (void)nghttp2_submit_goaway(codec.get(), NGHTTP2_FLAG_NONE,
                                nghttp2_session_get_last_proc_stream_id(codec.get()), code,
                                reinterpret_cast<const std::uint8_t*>(why.data()), why.size());
  }

  void terminate(std::string_view why) {
    if (std::exchange(terminated, true)) return;
    if (problem.empty()) problem = why;
    send_goaway(NGHTTP2_ENHANCE_YOUR_CALM, problem);
  }

  const server_limits& limits;
  listener& to;
  std::map<stream_id, open_stream> streams;
  std::optional<http2_head> head;  // HTTP/2 never interleaves the headers of two requests.
  std::size_t head_bytes = 0;
  std::size_t frames_bytes = 0;  // The size of the latest frame and its continuations.
  std::optional<last_request> last;
  unsigned continuations = 0;
  bool client_is_leaving = false;
  bool terminated = false;
  std::string problem;
  std::unique_ptr<nghttp2_session, decltype(&nghttp2_session_del)> codec{nullptr,
                                                                         nghttp2_session_del};
};

http2_session::http2_session(const server_limits& limits, listener& to)
    : impl_(std::make_unique<impl>(limits, to)) {
  impl_->open();
  nghttp2_session* const codec = impl_->codec.get();
  const std::array<nghttp2_settings_entry, 2> settings{{
      {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, static_cast<std::uint32_t>(limits.http2.streams)},
      {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, stream_window_bytes},
  }};
  impl_->check(nghttp2_submit_settings(codec, NGHTTP2_FLAG_NONE, settings.data(), settings.size()));
  impl_->check(
      nghttp2_session_set_local_window_size(codec, NGHTTP2_FLAG_NONE, 0, connection_window_bytes));
}

http2_session::~http2_session() = default;

void http2_session::receive(std::string_view bytes) {
  if (impl_->terminated) return;
  impl_->check(nghttp2_session_mem_recv(
      impl_->codec.get(), reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()));
}

void http2_session::take_output(std::string& out) {
  std::optional<impl::last_request>& last = impl_->last;
  while (!last) {
    const std::uint8_t* bytes = nullptr;
    const ssize_t size = nghttp2_session_mem_send(impl_->codec.get(), &bytes);
    impl_->check(size);
    if (size <= 0) return;
    (last ? last->output : out).append(as_chars(bytes, static_cast<std::size_t>(size)));
    if (!last) continue;
    impl_->to.on_head(last->head.id, std::move(last->head.req), long_http2_head);
    impl_->to.on_end(last->head.id);
  }
  if (last->responded) out += std::exchange(last->output, {});
}

void http2_session::respond(stream_id id, whole_response response) {
  response.headers.insert(response.headers.begin(), {":status", std::to_string(response.status)});
  if (std::optional<impl::last_request>& last = impl_->last) {
    if (id != last->head.id || std::exchange(last->responded, true)) return;
    last->output.insert(0, encode_last_response(id, std::move(response)));
    return;
  }
  const auto found = impl_->streams.find(id);
  if (found == impl_->streams.end() || found->second.responded) return;
  const bool only_headers = response.body.empty() && response.trailers.empty();
  found->second = {true, std::move(response.body), std::move(response.trailers)};
  const http2_fields fields(std::move(response.headers));
  const nghttp2_data_provider body{{}, impl::read_response};
  impl_->check(nghttp2_submit_response(impl_->codec.get(), id, fields.data(), fields.size(),
                                       only_headers ? nullptr : &body));
}

void http2_session::announce_shutdown() {
  impl_->check(nghttp2_submit_shutdown_notice(impl_->codec.get()));
}

void http2_session::stop_accepting() {
  if (impl_->problem.empty()) impl_->send_goaway(NGHTTP2_NO_ERROR, {});
}

void http2_session::terminate(std::string_view why) {
  impl_->terminate(why);
}

std::optional<stream_id> http2_session::incomplete_head() const {
  return impl_->head ? std::optional(impl_->head->id) : std::nullopt;
}

bool http2_session::finished() const {
  if (impl_->last) return impl_->last->responded;
  nghttp2_session* const codec = impl_->codec.get();
  return impl_->terminated ||
         (nghttp2_session_want_read(codec) == 0 && nghttp2_session_want_write(codec) == 0);
}

const std::string& http2_session::problem() const {
  return impl_->problem;
}

}  // namespace oklog::http
