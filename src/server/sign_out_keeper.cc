#include "server/sign_out_keeper.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "api/guest_query.h"
#include "node/access/authorizer.h"
#include "node/cluster/new_formats.h"
#include "node/documents/document_keeper.h"
#include "oklog/api/route_list.h"

namespace oklog::node {
namespace {

constexpr const char* sign_outs_kind = "signouts";
constexpr duration sign_out_retry_pause = std::chrono::seconds(5);

document::title sign_outs_title(std::size_t shard) {
  return {sign_outs_kind, std::to_string(shard)};
}

}  // namespace

sign_out_keeper::sign_out_keeper(node_core core, http::router& routes) : core_(std::move(core)) {
  core_.documents.add_private_kind(sign_outs_kind);
  core_.documents.on_change([this] { read_documents(); });
  core_.auth.use_sign_outs(*this);
  api::add_route(routes, http::method::post, "/-/sessions/end", &sign_out_keeper::end_all, this)
      .outlives_client = true;
  read_documents();
}

// The history is read too, because it has the versions that lost to a concurrent write.
void sign_out_keeper::read_documents() {
  const document::document_set& documents = core_.documents.document_set();
  for (std::size_t shard = 0; shard < shards_.size(); ++shard) {
    shard_state& state = shards_[shard];
    const std::vector<document::edition> history = documents.history(sign_outs_title(shard));
    std::vector<document::version> versions;
    for (const document::edition& edition : history) {
      versions.push_back(edition.at);
      if (std::ranges::count(state.versions, edition.at) > 0) continue;
      sign_out_list list = sign_out_list::parse(edition.text);
      state.known.merge(list);
      if (versions.size() == 1) state.saved = std::move(list);
    }
    state.versions = std::move(versions);
  }
}

// Expiry alone never causes a write, so nodes whose clocks differ do not undo each other's writes.
env::awaitable<result<>> sign_out_keeper::save(std::size_t shard) {
  shard_state& state = shards_[shard];
  state.known.prune(core_.env.clock.now());
  if (state.saved.includes(state.known)) co_return result<>{};
  if (state.known.shrink() && overflows_.note(core_.env.clock.boot())) {
    core_.env.log.warn(
        "there are too many sign-outs to list separately, so some older web UI sessions were ended "
        "too, and their users must sign in again");
  }
  co_return co_await core_.documents.write_own(sign_outs_title(shard), state.known.to_json());
}

env::awaitable<void> sign_out_keeper::run() {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    const std::uint64_t version = core_.documents.version();
    for (std::size_t shard = 0; shard < shards_.size(); ++shard) {
      const result<> saved = co_await save(shard);
      if (saved || saved.error().code == errc::cancelled) continue;
      if (!failures_.note(core_.env.clock.boot())) continue;
      core_.env.log.warn("cannot save a sign-out, so other nodes may still accept the session",
                         {{"err", saved.error().what}});
    }
    if (version != core_.documents.version()) continue;
    co_await core_.documents.changed().wait_for(sign_out_retry_pause);
  }
}

bool sign_out_keeper::has_ended(const session_identity& session) const {
  return shards_[sign_out_list::shard_of(session.user)].known.has_ended(session);
}

wall_time sign_out_keeper::next_start(std::string_view user) const {
  return shards_[sign_out_list::shard_of(user)].known.next_start(user, core_.env.clock.now());
}

bool sign_out_keeper::has_older_nodes() const {
  return !core_.formats.nobody_lacks(cluster::sign_outs_format);
}

env::awaitable<result<>> sign_out_keeper::publish(const http::request& r, std::string_view user) {
  CO_TRY(co_await save(sign_out_list::shard_of(user)));
  co_return co_await core_.documents.spread(r);
}

env::awaitable<void> sign_out_keeper::end(const http::request& r, session_identity session) {
  if (has_ended(session)) co_return;
  if (shards_[sign_out_list::shard_of(session.user)].known.end(session, core_.env.clock.now())) {
    core_.env.log.warn(
        "a user has reached the limit on sign-outs, so all their sessions were ended",
        {{"person", session.user}, {"limit", sign_out_list::user_entries_max}});
  }
  const result<> published = co_await publish(r, session.user);
  if (published || !r.warn) co_return;
  r.warn("other nodes may still accept the session: " + published.error().what);
}

env::awaitable<result<>> sign_out_keeper::end_all(const http::request& r, http::responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, api::needs_all_topics);
  if (!core_.auth.guards()) {
    co_return fail(errc::invalid, "there are no sessions, because this node has no access file");
  }
  const std::string user(r.param("user").value_or(""));
  if (user.empty()) co_return fail(errc::invalid, "user: expected the name of a user or a token");
  shards_[sign_out_list::shard_of(user)].known.end_all(user, core_.env.clock.now());
  if (has_older_nodes() && r.warn) {
    r.warn(
        "some nodes run an older version, and they will accept these sessions until you upgrade "
        "them");
  }
  CO_TRY(co_await publish(r, user));
  co_return co_await out.send_text(200, "OK\n");
}

}  // namespace oklog::node
