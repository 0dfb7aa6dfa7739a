// Encrypts and decrypts the data for one end of a TLS connection, leaving the I/O to the caller.
//
// During the handshake, the engine uses only its own buffers so that steps can run on the thread
// pool. Afterwards it reads directly from the underlying stream, which saves a copy.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "env/tls_pointers.h"
#include "oklog/env/tls.h"

namespace oklog::env {

enum class tls_step { done, wants_more, failed };

class tls_engine {
 public:
  // Creates a server-side engine. `keys` must include a certificate.
  tls_engine(std::shared_ptr<const tls_keys> keys, wall_time now, http2_choice http2);
  // Creates a client-side engine. The last two arguments are those of tls_client().
  tls_engine(std::shared_ptr<const tls_keys> keys, wall_time now, const std::string& host,
             const char* ca_setting);
  tls_engine(const tls_engine&) = delete;
  tls_engine& operator=(const tls_engine&) = delete;

  // Runs one step of the handshake, which consumes `received` and appends to `to_send`.
  tls_step shake();
  // Returns the reason for a failed handshake, or for not accepting the peer's certificate.
  const std::string& problem() const { return problem_; }
  // Returns the name in the peer's verified certificate, or an empty string if there is none.
  std::string peer() const;

  // Call this after the handshake. `below` must outlive the engine.
  void read_from(stream& below) { below_ = &below; }
  // Like stream::read_now(), but also fails with `closed` if the stream ends without close_notify.
  result<std::size_t> read_now(char* out, std::size_t size);
  // Returns true if read_now() would return data, EOF or an error.
  bool has_news();
  // Encrypts `bytes` and appends the result to `to_send`.
  result<> encrypt(std::string_view bytes);
  void send_close_notify();

  // OpenSSL calls this function to choose among the application protocols that a client offers.
  static int choose_protocol(SSL* ssl, const unsigned char** chosen, unsigned char* chosen_size,
                             const unsigned char* offered, unsigned offered_size, void* unused);

  std::string received;
  std::string to_send;

 private:
  static const BIO_METHOD* method();
  static int take(BIO* from, char* out, std::size_t size, std::size_t* taken);
  static int give(BIO* to, const char* bytes, std::size_t size, std::size_t* given);
  static int verify(int good, X509_STORE_CTX* at);
  void begin(SSL_CTX* context, wall_time now);
  std::string why_failed(int code);
  void note_lost(int code);
  bool take_below(char* out, std::size_t size, std::size_t* taken);

  std::shared_ptr<const tls_keys> keys_;
  std::string host_;
  const char* ca_setting_ = default_ca_setting;
  http2_choice http2_ = http2_choice::never;
  ssl_ptr ssl_;
  stream* below_ = nullptr;
  bool ended_ = false;         // True once the underlying stream has reached EOF.
  std::optional<error> lost_;  // The error that prevents further reads.
  std::string problem_;
};

}  // namespace oklog::env
