#include "env/tls_engine.h"

#include <openssl/err.h>

#include <algorithm>

#include "env/tls_certificate.h"
#include "env/tls_keys.h"
#include "oklog/base/assert.h"

namespace oklog::env {
namespace {

bool is_ip(const std::string& host) {
  const std::unique_ptr<ASN1_OCTET_STRING, freed_by<ASN1_OCTET_STRING_free>> ip(
      a2i_IPADDRESS(host.c_str()));
  ERR_clear_error();
  return ip != nullptr;
}

// Returns explanations for common errors and alerts. Other errors are shown with OpenSSL's text.
std::string meaning_of(unsigned long code) {
  switch (ERR_GET_REASON(code)) {
    case SSL_R_WRONG_VERSION_NUMBER:
    case SSL_R_HTTP_REQUEST:
    case SSL_R_PACKET_LENGTH_TOO_LONG:
      return "the peer is not using TLS";
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
      return "the peer does not trust the CA that issued our certificate";
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
      return "the peer reports that our certificate has expired";
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
      return "the peer rejected our certificate";
    case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE:
      return "the peer rejected the TLS handshake, either because it has no certificate or because "
             "there is no cipher that both sides support";
    case SSL_R_TLSV1_ALERT_PROTOCOL_VERSION:
    case SSL_R_UNSUPPORTED_PROTOCOL:
      return "there is no TLS version that both sides support (oklog requires TLS 1.2 or later)";
    default:
      return "";
  }
}

}  // namespace

tls_engine::tls_engine(std::shared_ptr<const tls_keys> keys, wall_time now, http2_choice http2)
    : keys_(std::move(keys)), http2_(http2) {
  begin(keys_->inside().server.get(), now);
  SSL_set_accept_state(ssl_.get());
}

tls_engine::tls_engine(std::shared_ptr<const tls_keys> keys, wall_time now, const std::string& host,
                       const char* ca_setting)
    : keys_(std::move(keys)), host_(host), ca_setting_(ca_setting) {
  begin(keys_->inside().client.get(), now);
  SSL_set_connect_state(ssl_.get());
  if (host.empty()) return;
  if (is_ip(host)) {
    X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl_.get()), host.c_str());
  } else {
    SSL_set_tlsext_host_name(ssl_.get(), host.c_str());
    SSL_set1_host(ssl_.get(), host.c_str());
  }
}

void tls_engine::begin(SSL_CTX* context, wall_time now) {
  ssl_.reset(SSL_new(context));
  BIO* const through = BIO_new(method());
  ASSERT(ssl_ && through != nullptr, "OpenSSL has memory");
  BIO_set_data(through, this);
  BIO_set_init(through, 1);
  SSL_set_bio(ssl_.get(), through, through);
  SSL_set_app_data(ssl_.get(), this);
  SSL_set_verify(ssl_.get(), SSL_get_verify_mode(ssl_.get()), verify);
  X509_VERIFY_PARAM_set_time(
      SSL_get0_param(ssl_.get()),
      std::chrono::floor<std::chrono::seconds>(now).time_since_epoch().count());
}

const BIO_METHOD* tls_engine::method() {
  static const BIO_METHOD* const made = [] {
    BIO_METHOD* m = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "oklog");
    BIO_meth_set_read_ex(m, take);
    BIO_meth_set_write_ex(m, give);
    // The only control request that we support is a flush, which has nothing to do.
    BIO_meth_set_ctrl(m,
                      [](BIO*, int what, long, void*) -> long { return what == BIO_CTRL_FLUSH; });
    return m;
  }();
  return made;
}

int tls_engine::take(BIO* from, char* out, std::size_t size, std::size_t* taken) {
  auto* self = static_cast<tls_engine*>(BIO_get_data(from));
  BIO_clear_retry_flags(from);
  if (!self->received.empty()) {
    *taken = self->received.copy(out, size);
    self->received.erase(0, *taken);
    return 1;
  }
  if (self->take_below(out, size, taken)) return 1;
  if (!self->ended_ && !self->lost_) BIO_set_retry_read(from);
  return 0;
}

bool tls_engine::take_below(char* out, std::size_t size, std::size_t* taken) {
  if (below_ == nullptr || ended_ || lost_) return false;
  const auto got = below_->read_now(out, size);
  if (!got && got.error().code != errc::busy) lost_ = got.error();
  ended_ = got && *got == 0;
  if (!got || ended_) return false;
  *taken = *got;
  return true;
}

int tls_engine::give(BIO* to, const char* bytes, std::size_t size, std::size_t* given) {
  BIO_clear_retry_flags(to);
  static_cast<tls_engine*>(BIO_get_data(to))->to_send.append(bytes, size);
  *given = size;
  return 1;
}

// A client with a bad certificate is still accepted, because access control decides what it may do.
int tls_engine::verify(int good, X509_STORE_CTX* at) {
  if (good == 1) return 1;
  void* const ssl = X509_STORE_CTX_get_ex_data(at, SSL_get_ex_data_X509_STORE_CTX_idx());
  auto* self = static_cast<tls_engine*>(SSL_get_app_data(static_cast<SSL*>(ssl)));
  if (self->problem_.empty()) {
    X509* const about = X509_STORE_CTX_get_current_cert(at);
    self->problem_ =
        describe_verify_error(about, X509_STORE_CTX_get_error(at), self->host_, self->ca_setting_);
  }
  return SSL_is_server(static_cast<SSL*>(ssl));
}

// If no protocol is chosen, clients use HTTP/1.1.
int tls_engine::choose_protocol(SSL* ssl, const unsigned char** chosen, unsigned char* chosen_size,
                                const unsigned char* offered, unsigned offered_size,
                                void* /*unused*/) {
  const http2_choice choice = static_cast<tls_engine*>(SSL_get_app_data(ssl))->http2_;
  const unsigned char* http2 = nullptr;
  bool offers_http1 = false;
  // Each name follows a byte with its length. OpenSSL has already validated the list.
  for (unsigned at = 0; at < offered_size; at += 1U + offered[at]) {
    const std::string_view name(reinterpret_cast<const char*>(offered + at + 1), offered[at]);
    if (name == "h2") http2 = offered + at;
    if (name == "http/1.1") offers_http1 = true;
  }
  const bool allowed = choice == http2_choice::always ||
                       (choice == http2_choice::unless_http1_offered && !offers_http1);
  if (http2 == nullptr || !allowed) return SSL_TLSEXT_ERR_NOACK;
  *chosen_size = *http2;
  *chosen = http2 + 1;
  return SSL_TLSEXT_ERR_OK;
}

tls_step tls_engine::shake() {
  ERR_clear_error();
  const int done = SSL_do_handshake(ssl_.get());
  if (done == 1) return tls_step::done;
  const int code = SSL_get_error(ssl_.get(), done);
  if (code == SSL_ERROR_WANT_READ) return tls_step::wants_more;
  if (problem_.empty()) problem_ = why_failed(code);
  ERR_clear_error();
  return tls_step::failed;
}

std::string tls_engine::why_failed(int code) {
  const std::string known = code == SSL_ERROR_SSL ? meaning_of(ERR_peek_error()) : "";
  return known.empty() ? take_openssl_error() : known;
}

std::string tls_engine::peer() const {
  if (!problem_.empty()) return "";
  const x509_ptr theirs(SSL_get1_peer_certificate(ssl_.get()));
  return theirs ? name_in(theirs.get()) : "";
}

void tls_engine::note_lost(int code) {
  if (!lost_ && ended_) {
    lost_ =
        fail(errc::closed, "read: the connection closed unexpectedly, without a TLS close_notify");
  }
  if (!lost_) lost_ = fail(errc::closed, "read: TLS error: " + why_failed(code));
  ERR_clear_error();
}

result<std::size_t> tls_engine::read_now(char* out, std::size_t size) {
  std::size_t all = 0;
  while (all < size) {
    ERR_clear_error();
    std::size_t n = 0;
    const int got = SSL_read_ex(ssl_.get(), out + all, size - all, &n);
    all += n;
    if (got == 1) continue;
    const int code = SSL_get_error(ssl_.get(), got);
    const bool over = code != SSL_ERROR_WANT_READ && code != SSL_ERROR_ZERO_RETURN;
    if (over) note_lost(code);
    if (all > 0) break;
    if (over) return *lost_;
    if (code == SSL_ERROR_ZERO_RETURN) return std::size_t{0};
    return fail(errc::busy, "read: no data is available yet");
  }
  return all;
}

bool tls_engine::has_news() {
  ERR_clear_error();
  char first = 0;
  std::size_t n = 0;
  const int got = SSL_peek_ex(ssl_.get(), &first, 1, &n);
  if (got == 1) return true;
  const int code = SSL_get_error(ssl_.get(), got);
  if (code != SSL_ERROR_WANT_READ && code != SSL_ERROR_ZERO_RETURN) note_lost(code);
  return code != SSL_ERROR_WANT_READ;
}

result<> tls_engine::encrypt(std::string_view bytes) {
  ERR_clear_error();
  std::size_t n = 0;
  if (SSL_write_ex(ssl_.get(), bytes.data(), bytes.size(), &n) == 1) return {};
  return fail(errc::closed, "write: TLS error: " + take_openssl_error());
}

void tls_engine::send_close_notify() {
  ERR_clear_error();
  SSL_shutdown(ssl_.get());
  ERR_clear_error();
}

}  // namespace oklog::env
