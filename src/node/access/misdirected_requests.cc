#include "node/access/misdirected_requests.h"

#include "oklog/api/call.h"
#include "oklog/base/text.h"

namespace oklog::node {
namespace {

constexpr const char* recipients_header = "X-Oklog-Recipients";

// A signature that cannot be verified is no sign of a stranger while a keyring is being introduced.
bool is_signed_by_stranger(std::string_view header, const http::request& r,
                           const membership& members, const cluster_keys& keys, wall_time now) {
  std::string_view fields = header;
  (void)take_until(fields, ' ');
  const result<ulid> sender = parse_ulid(take_until(fields, ' '));
  if (!sender || members.find(*sender) != nullptr) return false;
  const access::asked request{http::name(r.method), r.target, members.self().id};
  const auto proof = access::check_proof(keys.proofs(), header, request, now);
  return !proof && proof.error().code != errc::timeout;
}

bool is_misdirected(const http::request& r, const membership& members, const cluster_keys& keys,
                    wall_time now) {
  if (const auto recipients = r.header(recipients_header)) {
    return recipients->find(format(members.self().id)) == std::string_view::npos;
  }
  const auto proof = r.header(access::proof_header);
  return proof && is_signed_by_stranger(*proof, r, members, keys, now);
}

// Every caller treats the status 503 as a node that is unavailable, and tries again later.
env::awaitable<result<>> refuse_as_misdirected() {
  co_return fail(errc::unavailable, "a different node is running at that address");
}

// Commands name no recipient, so they use these headers to notice another node when they reconnect.
void name_responder(const cluster::member& self, http::responder& out) {
  out.set(api::node_header, format(self.id));
  const ulid cluster = identity_of(self.data).cluster;
  if (cluster != ulid{}) out.set("X-Oklog-Cluster", format(cluster));
}

}  // namespace

env::proof_header name_recipients(const membership& members, const cluster::member& peer) {
  std::string ids = format(peer.id);
  for (const cluster::member& m : members.all()) {
    if (m.id != peer.id && in_service(m) && m.data.api() == peer.data.api()) {
      ids += "," + format(m.id);
    }
  }
  return {recipients_header, std::move(ids)};
}

void refuse_misdirected_requests(env::environment env, const membership& members,
                                 const cluster_keys& keys, http::router& routes) {
  for (http::route& route : routes.routes()) {
    route.handle = [env, &members, &keys, handle = std::move(route.handle)](const http::request& r,
                                                                            http::responder& out) {
      if (is_misdirected(r, members, keys, env.clock.now())) return refuse_as_misdirected();
      if (r.path == "/store/stream") name_responder(members.self(), out);
      return handle(r, out);
    };
  }
}

}  // namespace oklog::node
