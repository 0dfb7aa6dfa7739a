#include "node/access/peer_caller.h"

#include <utility>

#include "node/access/misdirected_requests.h"
#include "oklog/env/tls.h"

namespace oklog::node {

peer_caller::peer_caller(env::environment env, const config& c, const membership& members,
                         const cluster_keys& keys, tls_source tls)
    : env_(env), config_(c), members_(members), keys_(keys), tls_(std::move(tls)) {}

// Returns the node at this address, or null. If several nodes have used it, prefers a running node.
const cluster::member* peer_caller::member_at(const env::address& to) const {
  const auto place = cluster::make_address(to.host, to.port);
  if (!place || members_.all().empty()) return nullptr;
  if (format(env::endpoint{to.host, to.port}) == own_address_) return &members_.self();
  const cluster::member* found = nullptr;
  for (const cluster::member& m : members_.all()) {
    if (m.data.api() != *place) continue;
    if (found == nullptr || (in_service(m) && !in_service(*found))) found = &m;
  }
  return found;
}

// Nodes connect by IP address, which few certificates include, so any certificate from the
// cluster's own CA is accepted. TLS is not used without such a CA, because anyone can get a
// certificate from a public CA.
std::optional<env::tls_start> peer_caller::tls(const env::address& to) {
  auto keys = tls_();
  if (!keys || !keys->knows_peers()) return std::nullopt;
  const cluster::member* const peer = member_at(to);
  if (peer == nullptr || !takes_tls(peer->data)) return std::nullopt;
  const bool is_self = peer->id == members_.self().id;
  if (is_self && !config_.tls.require) return std::nullopt;  // The traffic stays on this machine.
  return env::tls_start{std::move(keys), ""};
}

std::optional<env::proof_header> peer_caller::prove(const env::address& to, const env::stream&,
                                                    const env::outgoing_request& what) {
  const cluster::member* const peer = member_at(to);
  if (peer == nullptr) return std::nullopt;
  const ulid self = members_.self().id;
  // Without a keyring, only this process can verify its own signatures.
  const bool asks_itself = peer->id == self && !config_.access.file.empty();
  if (!keys_.shared() && !asks_itself) return name_recipients(members_, *peer);
  const access::asked asked{what.method, what.target, peer->id};
  std::string proof =
      access::prove(keys_.proofs(), asked, what.body, self, env_.clock.now(), env_.random.next());
  return env::proof_header{std::string(access::proof_header), std::move(proof)};
}

}  // namespace oklog::node
