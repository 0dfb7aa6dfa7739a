// Which handler answers which request. Built once at start-up, then only read.
//
// A path is taken exactly, or as a prefix that ends in '/'; an exact one wins over a prefix, a
// longer prefix over a shorter. One path may have several routes with different methods. What GET
// answers HEAD answers, too, except between nodes, where some GETs change something. Every route
// declares its scope: what whoever asks must be allowed.
//
// "/*" at the beginning of a path is any first word that no other route begins with, and that is
// not reserved: "/*/_bulk". Such routes are asked last, and only for the methods that they have.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/access/scope.h"
#include "oklog/http/message.h"
#include "oklog/http/responder.h"

namespace oklog::http {

using access::scope;

// An error that a handler returns before it has begun its answer is sent as the refusal: the status
// is status_of() its code, and the body is its sentence, which must be safe to show to the client.
// After the answer has begun, an error only means that the client sees a reset.
//
// Both references live until the handler's coroutine has ended. Never a capturing lambda coroutine:
// a lambda that calls a named coroutine function is fine.
using handler = std::function<env::awaitable<result<>>(const request&, responder&)>;

// invalid 400, not_found 404, conflict 409, busy 429, io and corruption 500, timeout 504, no_space
// 507, all others 503. For any other status a handler calls responder::send_error() itself.
unsigned status_of(errc code);

enum class path_kind { exact, prefix };

struct route {
  route(method_set m, std::string p, scope s, handler h)
      : methods(m), path(std::move(p)), needs(s), handle(std::move(h)) {}

  method_set methods;
  std::string path;
  scope needs;
  handler handle;
  path_kind kind = path_kind::exact;
  // If true, the handler is not cancelled when the client disconnects. It must limit its own time.
  bool outlives_client = false;
  std::uint64_t body_bytes_max = 0;  // 0: the server's
  // Of the path and query together, if they may be longer than the server's limit.
  std::size_t target_bytes_max = 0;
  // Answered also where all connections are taken. Always so for what nodes ask.
  bool has_own_place = false;
  // The same bytes for everybody, so that it does not matter which page or proxy asks: neither Host
  // nor Origin is looked at.
  bool is_static = false;
  // Against DNS rebinding: pages must have been opened under a name that is known to be ours, even
  // if the route only reads.
  bool needs_known_host = false;
  // If true, the route also serves HTTP/2 and gRPC. Its handler must send its response all at once.
  bool allows_http2 = false;
  // Of every answer at this path: refusals, too, whoever refuses.
  header_list always;

  // The path as metrics name it: "/ui/*" for a prefix.
  std::string label() const { return kind == path_kind::prefix ? path + "*" : path; }
};

class router {
 public:
  // REQUIRES: no other route has the same path, kind and method. Returns it for refinement until
  // the next add().
  route& add(route r);
  // That first word is never what "/*" stands for, though nothing here may begin with it.
  void reserve(std::string_view word) { words_.emplace(word); }
  // The opposite: "/*" stands for that word wherever no route that begins with it takes the
  // request. A pattern such as "*/_doc" instead shares every first word for paths of that form.
  void share(std::string_view word) { shared_words_.emplace(word); }
  // Makes the 404 response for `path` explain why it is not served. `why` must be a constant.
  // `path` may also be a pattern such as "*/_search".
  void explain(std::string_view path, std::string_view why) { explanations_.emplace(path, why); }

  // Encodes the errors of some requests in their own protocol, including errors that occur before a
  // handler runs. It returns nullopt for all other requests.
  using error_encoder = std::function<std::optional<error_body>(const request&, unsigned status,
                                                                std::string_view sentence)>;
  void add_error_encoder(error_encoder encoder) { error_encoders_.push_back(std::move(encoder)); }
  std::optional<error_body> encode_error(const request& r, unsigned status,
                                         std::string_view sentence) const;

  struct match {
    const route* found = nullptr;
    const route* nearest = nullptr;  // of that path, whatever its methods
    method_set allowed;              // where the path is known and the method is not: 405
    std::string_view explanation;    // See explain().
  };
  match find(method m, std::string_view path) const;
  const std::vector<route>& routes() const { return routes_; }
  std::vector<route>& routes() { return routes_; }

  // The name of the port that serves these routes. `name` must be a constant.
  void set_port_name(std::string_view name) { port_name_ = name; }
  std::string_view port_name() const { return port_name_; }

 private:
  match find_as_written(method m, std::string_view path) const;

  std::string_view port_name_;
  std::vector<route> routes_;
  std::set<std::string, std::less<>> words_;  // with which paths begin
  std::set<std::string, std::less<>> shared_words_;
  std::map<std::string, std::string_view, std::less<>> explanations_;
  std::vector<error_encoder> error_encoders_;
};

}  // namespace oklog::http
