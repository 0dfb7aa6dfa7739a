#include "input/amqp/amqp_connection.h"

#include <sys/time.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <string_view>
#include <system_error>
#include <utility>

#include "oklog/base/hash.h"
#include "oklog/env/authority_bundles.h"

namespace oklog::input {
namespace {

constexpr amqp_table_t no_table{0, nullptr};
constexpr int frame_bytes_max = 131'072;  // As in librabbitmq's examples. The broker may lower it.
constexpr duration rpc_limit = std::chrono::seconds(10);

constexpr int not_found_code = 404;
constexpr std::string_view stream_offset = "x-stream-offset";  // A header and argument name.

amqp_bytes_t bytes_of(const std::string& text) {
  return {text.size(), const_cast<char*>(text.data())};
}
std::string_view text_of(const amqp_bytes_t& bytes) {
  return {static_cast<const char*>(bytes.bytes), bytes.len};
}
timeval timeval_of(duration d) {
  const auto us = std::chrono::duration_cast<std::chrono::microseconds>(d).count();
  return {us / 1'000'000, us % 1'000'000};
}

// The result points into `name`.
amqp_table_entry_t entry_named(std::string_view name, amqp_field_value_kind_t kind) {
  amqp_table_entry_t entry{};
  entry.key = {name.size(), const_cast<char*>(name.data())};
  entry.value.kind = static_cast<std::uint8_t>(kind);
  return entry;
}

struct broker_reply {
  int code = 0;
  std::string text;
};

// Returns the broker's reason for closing the channel or connection, such as "NOT_FOUND - ...".
broker_reply answer_of(const amqp_method_t& method) {
  if (method.id == AMQP_CHANNEL_CLOSE_METHOD) {
    const auto* close = static_cast<const amqp_channel_close_t*>(method.decoded);
    return {close->reply_code, std::string(text_of(close->reply_text))};
  }
  if (method.id == AMQP_CONNECTION_CLOSE_METHOD) {
    const auto* close = static_cast<const amqp_connection_close_t*>(method.decoded);
    return {close->reply_code, std::string(text_of(close->reply_text))};
  }
  return {0, "unexpected response"};
}

// Returns a hash that is the same for every delivery of a message. The hash omits the headers,
// because brokers use a header to count deliveries.
std::uint64_t content_of(const amqp_envelope_t& envelope) {
  const amqp_basic_properties_t& says = envelope.message.properties;
  std::uint64_t hash = xxh3_64(text_of(envelope.exchange));
  hash = xxh3_64(text_of(envelope.routing_key), hash);
  if (says._flags & AMQP_BASIC_MESSAGE_ID_FLAG) hash = xxh3_64(text_of(says.message_id), hash);
  if (says._flags & AMQP_BASIC_TIMESTAMP_FLAG) hash ^= says.timestamp;
  return xxh3_64(text_of(envelope.message.body), hash);
}

// Returns the value of a header if it is a non-negative integer.
std::optional<std::uint64_t> number_of(const amqp_field_value_t& value) {
  std::int64_t number = -1;
  if (value.kind == AMQP_FIELD_KIND_I64) number = value.value.i64;
  if (value.kind == AMQP_FIELD_KIND_I32) number = value.value.i32;
  if (value.kind == AMQP_FIELD_KIND_I16) number = value.value.i16;
  if (number < 0) return std::nullopt;
  return static_cast<std::uint64_t>(number);
}

std::optional<std::uint64_t> header_of(const amqp_basic_properties_t& says, std::string_view name) {
  if ((says._flags & AMQP_BASIC_HEADERS_FLAG) == 0) return std::nullopt;
  for (int i = 0; i < says.headers.num_entries; ++i) {
    const amqp_table_entry_t& entry = says.headers.entries[i];
    if (text_of(entry.key) == name) return number_of(entry.value);
  }
  return std::nullopt;
}

amqp_delivery delivery_of(const amqp_envelope_t& envelope) {
  amqp_delivery out;
  out.number = envelope.delivery_tag;
  out.again = envelope.redelivered != 0;
  out.content = content_of(envelope);
  const amqp_basic_properties_t& says = envelope.message.properties;
  // AMQP timestamps are in seconds, but some senders write milliseconds.
  constexpr std::uint64_t seconds_max = 100'000'000'000;
  if (says._flags & AMQP_BASIC_TIMESTAMP_FLAG) {
    out.ms = says.timestamp < seconds_max ? says.timestamp * 1000 : says.timestamp;
  }
  out.returns = header_of(says, "x-delivery-count").value_or(0);
  out.offset = header_of(says, stream_offset);
  if (says._flags & AMQP_BASIC_CONTENT_ENCODING_FLAG) out.encoding = text_of(says.content_encoding);
  out.body = text_of(envelope.message.body);
  return out;
}

}  // namespace

amqp_connection::amqp_connection(const amqp_library& library, amqp_queue queue)
    : library_(library), queue_(std::move(queue)), state_(library.new_connection()) {}

amqp_connection::~amqp_connection() {
  if (!state_) return;
  const timeval goodbye_limit = timeval_of(std::chrono::seconds(1));
  (void)library_.set_rpc_timeout(state_, &goodbye_limit);
  if (open_) (void)library_.connection_close(state_, AMQP_REPLY_SUCCESS);
  (void)library_.destroy_connection(state_);
}

result<std::unique_ptr<amqp_connection>> amqp_connection::open(const amqp_library& library,
                                                               const amqp_address& at,
                                                               const amqp_queue& queue) {
  std::unique_ptr<amqp_connection> made(new amqp_connection(library, queue));
  if (!made->state_) return fail(errc::unavailable, "not enough memory to create a connection");
  TRY(made->connect(at));
  TRY(made->prepare_queue());
  return made;
}

result<> amqp_connection::written(const std::string& what, int status) {
  if (status == AMQP_STATUS_OK) return {};
  open_ = false;
  // While connecting, librabbitmq does not preserve the real error in errno.
  const bool system = (status == AMQP_STATUS_SOCKET_ERROR || status == AMQP_STATUS_TCP_ERROR) &&
                      errno != EINPROGRESS;
  const std::string why = system && errno != 0 ? std::generic_category().message(errno)
                                               : library_.error_string2(status);
  return fail(errc::unavailable, what + ": " + why);
}

// Returns the outcome of the last synchronous call.
result<> amqp_connection::replied(const std::string& what) {
  const amqp_rpc_reply_t reply = library_.get_rpc_reply(state_);
  if (reply.reply_type == AMQP_RESPONSE_NORMAL) return {};
  if (reply.reply_type == AMQP_RESPONSE_SERVER_EXCEPTION) {
    const broker_reply why = answer_of(reply.reply);
    // If the broker closed the whole connection rather than one channel, do not close it again.
    open_ = open_ && reply.reply.id == AMQP_CHANNEL_CLOSE_METHOD;
    return fail(why.code == not_found_code ? errc::not_found : errc::invalid,
                what + ": " + why.text);
  }
  const int status =
      reply.reply_type == AMQP_RESPONSE_NONE ? AMQP_STATUS_CONNECTION_CLOSED : reply.library_error;
  return written(what, status);
}

result<amqp_socket_t*> amqp_connection::make_socket(const amqp_address& at) {
  amqp_socket_t* const socket =
      at.tls ? library_.ssl_socket_new(state_) : library_.tcp_socket_new(state_);
  if (!socket) return fail(errc::unavailable, "not enough memory to create a socket");
  if (!at.tls) return socket;
  library_.ssl_socket_set_verify_peer(socket, at.verify);
  library_.ssl_socket_set_verify_hostname(socket, at.verify);
  // librabbitmq has no default CA certificates, so try the system's bundles.
  bool trusted = !at.verify && at.authorities.empty();
  if (!at.authorities.empty()) {
    trusted = library_.ssl_socket_set_cacert(socket, at.authorities.c_str()) == AMQP_STATUS_OK;
  }
  for (const char* file : env::authority_bundles) {
    if (trusted || !at.authorities.empty()) break;
    trusted = library_.ssl_socket_set_cacert(socket, file) == AMQP_STATUS_OK;
  }
  if (!trusted) {
    return fail(errc::invalid,
                at.authorities.empty()
                    ? "no CA certificates were found. Specify a CA file with ?cacertfile="
                    : at.authorities + " does not contain any readable certificates");
  }
  if (!at.certificate.empty() && library_.ssl_socket_set_key(socket, at.certificate.c_str(),
                                                             at.key.c_str()) != AMQP_STATUS_OK) {
    return fail(errc::invalid,
                at.certificate + " and " + at.key + " cannot be read as a certificate and its key");
  }
  return socket;
}

result<> amqp_connection::connect(const amqp_address& at) {
  TRY_LET(amqp_socket_t* const socket, make_socket(at));
  const timeval limit = timeval_of(at.connect_limit);
  const timeval answer_limit = timeval_of(rpc_limit);
  (void)library_.set_handshake_timeout(state_, &limit);
  (void)library_.set_rpc_timeout(state_, &answer_limit);
  TRY(written("cannot connect to " + at.host + ":" + std::to_string(at.port),
              library_.socket_open_noblock(socket, at.host.c_str(), at.port, &limit)));
  const auto heartbeat =
      static_cast<int>(std::chrono::duration_cast<std::chrono::seconds>(at.heartbeat).count());
  // Without this capability, the broker ends a consumer silently when its queue is deleted.
  amqp_table_entry_t notify = entry_named("consumer_cancel_notify", AMQP_FIELD_KIND_BOOLEAN);
  notify.value.value.boolean = 1;
  amqp_table_entry_t capabilities = entry_named("capabilities", AMQP_FIELD_KIND_TABLE);
  capabilities.value.value.table = {1, &notify};
  const amqp_table_t properties{1, &capabilities};
  const amqp_rpc_reply_t login = library_.login_with_properties(
      state_, at.vhost.c_str(), 0, frame_bytes_max, heartbeat, &properties, AMQP_SASL_METHOD_PLAIN,
      at.user.c_str(), at.password.c_str());
  if (login.reply_type == AMQP_RESPONSE_SERVER_EXCEPTION) {
    return fail(errc::invalid, "the broker rejected the login: " + answer_of(login.reply).text);
  }
  if (login.reply_type != AMQP_RESPONSE_NORMAL) {
    return fail(errc::unavailable, std::string("cannot log in to the broker: ") +
                                       library_.error_string2(login.library_error) +
                                       ". Check that the server is RabbitMQ and that the user, "
                                       "password and vhost are correct");
  }
  open_ = true;
  return {};
}

result<> amqp_connection::prepare_queue() {
  TRY(open_channel());
  if (!queue_.declare) return {};
  // Declare passively first, so that an existing queue is used regardless of its arguments.
  library_.queue_declare(state_, channel_, bytes_of(queue_.name), 1, 1, 0, 0, no_table);
  if (auto found = replied("queue " + queue_.name); !found) {
    if (found.error().code != errc::not_found) return found;
    TRY(declare_queue());
  }
  if (queue_.exchange.empty()) return {};
  library_.queue_bind(state_, channel_, bytes_of(queue_.name), bytes_of(queue_.exchange),
                      bytes_of(queue_.routing_key), no_table);
  return replied("cannot bind queue " + queue_.name + " to exchange " + queue_.exchange);
}

// Opens a new channel, because the broker closed the previous one when the queue was not found.
result<> amqp_connection::declare_queue() {
  TRY(open_channel());
  library_.queue_declare(state_, channel_, bytes_of(queue_.name), 0, 1, 0, 0, no_table);
  return replied("cannot create queue " + queue_.name);
}

result<> amqp_connection::open_channel() {
  ++channel_;
  library_.channel_open(state_, channel_);
  return replied("cannot open a channel");
}

// First tries to consume the queue as a stream, because a stream starts at its end unless an offset
// is given. For other queues, the broker rejects the offset and closes the channel.
result<> amqp_connection::begin() {
  as_stream_ = true;
  auto begun = consume();
  if (begun || begun.error().what.find(stream_offset) == std::string::npos) return begun;
  as_stream_ = false;
  TRY(open_channel());
  return consume();
}

result<> amqp_connection::consume() {
  library_.basic_qos(state_, channel_, 0, allowed_, 0);
  TRY(replied("cannot set the prefetch count"));
  const amqp_basic_consume_t how = next_consumer();
  library_.basic_consume(state_, channel_, how.queue, how.consumer_tag, 0, 0, 0, how.arguments);
  return replied("cannot read queue " + queue_.name);
}

// The result points into this object.
amqp_basic_consume_t amqp_connection::next_consumer() {
  static const std::string first = "first";
  from_.key = {stream_offset.size(), const_cast<char*>(stream_offset.data())};
  from_.value.kind = queue_.offset ? AMQP_FIELD_KIND_I64 : AMQP_FIELD_KIND_UTF8;
  if (queue_.offset) {
    from_.value.value.i64 = static_cast<std::int64_t>(*queue_.offset);
  } else {
    from_.value.value.bytes = bytes_of(first);
  }
  consumer_ = "oklog-" + std::to_string(++consumers_);
  amqp_basic_consume_t how{};
  how.queue = bytes_of(queue_.name);
  how.consumer_tag = bytes_of(consumer_);
  how.nowait = 1;
  if (as_stream_) how.arguments = {1, &from_};
  return how;
}

// Restarts the consumer, because a prefetch limit applies only to consumers that start later.
result<> amqp_connection::allow(std::uint16_t messages) {
  if (messages == allowed_) return {};
  const bool reads = allowed_ > 0;
  allowed_ = messages;
  if (reads) {
    amqp_basic_cancel_t end{bytes_of(consumer_), 1};
    TRY(ask(AMQP_BASIC_CANCEL_METHOD, &end));
  }
  if (messages == 0) return {};
  if (consumers_ == 0) return begin();
  amqp_basic_qos_t limit{0, allowed_, 0};
  TRY(ask(AMQP_BASIC_QOS_METHOD, &limit));
  limits_.push_back(false);
  amqp_basic_consume_t how = next_consumer();
  return ask(AMQP_BASIC_CONSUME_METHOD, &how);
}

// Sends a request without waiting. next() reads the response.
result<> amqp_connection::ask(amqp_method_number_t method, void* arguments) {
  amqp_frame_t frame{};
  frame.frame_type = AMQP_FRAME_METHOD;
  frame.channel = channel_;
  frame.payload.method = {method, arguments};
  return written("the connection was lost", library_.send_frame(state_, &frame));
}

// Sends the current prefetch limit again, which changes nothing. The broker responds in order, so
// its response shows that it has processed all earlier requests.
result<> amqp_connection::settle() {
  amqp_basic_qos_t again{0, std::max<std::uint16_t>(allowed_, 1), 0};
  limits_.push_back(true);
  return ask(AMQP_BASIC_QOS_METHOD, &again);
}

result<> amqp_connection::count_waiting() {
  if (!queue_.declare) return {};
  amqp_queue_declare_t look{};
  look.queue = bytes_of(queue_.name);
  look.passive = 1;
  return ask(AMQP_QUEUE_DECLARE_METHOD, &look);
}

int amqp_connection::descriptor() const {
  return library_.get_sockfd(state_);
}

result<std::optional<amqp_delivery>> amqp_connection::next() {
  const timeval at_once{0, 0};
  while (true) {
    library_.maybe_release_buffers(state_);
    amqp_envelope_t envelope{};
    const amqp_rpc_reply_t got = library_.consume_message(state_, &envelope, &at_once, 0);
    if (got.reply_type == AMQP_RESPONSE_NORMAL) {
      std::optional<amqp_delivery> out = delivery_of(envelope);
      library_.destroy_envelope(&envelope);
      if (!out->offset) return out;
      const bool known = queue_.offset && *out->offset < *queue_.offset;
      if (!known) return in_stream(std::move(*out));
      // The previous consumer on this connection has already delivered this message.
      TRY(written("cannot acknowledge a message",
                  library_.basic_ack(state_, channel_, out->number, 0)));
      continue;
    }
    if (got.library_error == AMQP_STATUS_TIMEOUT) return std::optional<amqp_delivery>();
    if (got.library_error != AMQP_STATUS_UNEXPECTED_STATE) {
      TRY(written("the connection was lost", got.library_error));
      return fail(errc::unavailable, "the connection was lost");
    }
    TRY_LET(auto other, read_other());
    if (other) return other;
  }
}

std::optional<amqp_delivery> amqp_connection::in_stream(amqp_delivery message) {
  const std::uint64_t expected = queue_.offset.value_or(*message.offset);
  if (!std::exchange(streaming_, true)) message.deleted = *message.offset - expected;
  queue_.offset = *message.offset + 1;
  return message;
}

// Reads a frame that is not a message. Returns nullopt if the frame is irrelevant.
result<std::optional<amqp_delivery>> amqp_connection::read_other() {
  std::optional<amqp_delivery> out;
  amqp_frame_t frame{};
  const timeval at_once{0, 0};
  const int status = library_.simple_wait_frame_noblock(state_, &frame, &at_once);
  if (status == AMQP_STATUS_TIMEOUT) return out;
  TRY(written("the connection was lost", status));
  if (frame.frame_type != AMQP_FRAME_METHOD) return out;
  const amqp_method_t& method = frame.payload.method;
  switch (method.id) {
    case AMQP_BASIC_QOS_OK_METHOD: {
      const bool settles = !limits_.empty() && limits_.front();
      if (!limits_.empty()) limits_.pop_front();
      if (settles) out.emplace().is = amqp_delivery::kind::settled;
      return out;
    }
    case AMQP_QUEUE_DECLARE_OK_METHOD:
      out.emplace().is = amqp_delivery::kind::waiting;
      out->number = static_cast<const amqp_queue_declare_ok_t*>(method.decoded)->message_count;
      return out;
    case AMQP_BASIC_CANCEL_METHOD:
      return fail(errc::unavailable, "queue " + queue_.name + " was deleted or has moved");
    case AMQP_CHANNEL_CLOSE_METHOD:
    case AMQP_CONNECTION_CLOSE_METHOD:
      open_ = open_ && method.id == AMQP_CHANNEL_CLOSE_METHOD;
      return fail(errc::unavailable, "the broker returned an error: " + answer_of(method).text);
    default:
      return out;
  }
}

result<> amqp_connection::acknowledge(std::uint64_t tag) {
  return written("cannot acknowledge a message", library_.basic_ack(state_, channel_, tag, 1));
}

result<> amqp_connection::reject(std::uint64_t tag) {
  return written("cannot reject a message", library_.basic_reject(state_, channel_, tag, 0));
}

result<> amqp_connection::beat() {
  amqp_frame_t frame{};
  frame.frame_type = AMQP_FRAME_HEARTBEAT;
  return written("the connection was lost", library_.send_frame(state_, &frame));
}

}  // namespace oklog::input
