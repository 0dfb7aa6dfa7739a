#include "node/documents/document_keeper.h"

#include <algorithm>

#include "node/documents/machine_reach.h"
#include "oklog/api/saved_documents.h"
#include "oklog/base/invariant.h"
#include "oklog/base/json.h"
#include "oklog/cluster/abilities.h"
#include "oklog/cluster/node_name.h"
#include "oklog/document/refusals.h"
#include "oklog/env/container.h"
#include "oklog/env/state_file.h"

namespace oklog::node {

namespace {

// This interval is short so that a new peer is contacted quickly. Until that first contact, this
// node's documents may be out of date, so it rejects agents.
constexpr duration alone_pause = std::chrono::milliseconds(500);
constexpr std::size_t fetches_max = 32;
// This allows for JSON escapes and for twice the total size limit of documents, because both sides
// of a network split may have reached that limit.
constexpr std::uint64_t file_bytes_max = std::uint64_t{256} << 20;
constexpr const char* damaged_key = "damaged_ms";

}  // namespace

document_keeper::document_keeper(env::environment env, membership& members, authorizer& auth,
                                 metrics_registry& registry)
    : env_(env),
      members_(members),
      authorizer_(auth),
      client_(env),
      kept_(std::make_shared<const api::written_documents>(document::document_set())),
      file_(env, documents_name, *this),
      changed_(env.loop),
      in_force_(registry.make_gauge("oklog_documents",
                                    "Number of configuration documents that this node stores for "
                                    "the cluster, including deleted ones.")) {}

void document_keeper::add_saved_kinds(std::function<bool()> upgraded) {
  upgraded_ = std::move(upgraded);
  for (const std::string_view kind : {document::search_kind, document::dashboard_kind}) {
    const auto fit = [kind](std::string_view text) { return api::check_saved(kind, text); };
    kinds_[std::string(kind)] = {fit, nullptr, false};
  }
}

env::awaitable<result<>> document_keeper::open(std::string dir, ulid own) {
  file_.set_directory(std::move(dir));
  own_ = own;
  const std::string path = file_.path();
  state_text text;
  document::document_set read;
  const auto load = [&]() -> result<> {
    TRY_LET(text, env::read_state(env_.fs, path, file_bytes_max));
    TRY_LET(read, document::document_set::parse(text.json));
    return {};
  };
  const auto loaded = co_await env::offload(env_.loop, load);
  if (loaded) {
    kept_ = std::make_shared<const api::written_documents>(std::move(read));
    in_force_.set(static_cast<double>(kept_->all.size()));
  } else if (loaded.error().code == errc::corruption) {
    REACHED("a node found its documents damaged at startup");
    const auto move = [&] {
      return env::set_aside_state(env_.fs, file_.directory(), documents_name);
    };
    CO_TRY(co_await env::offload(env_.loop, move));
    env_.log.error(
        "the documents of the cluster (managed outputs, alerts and other configuration) could not "
        "be read, so this node will fetch them from the other nodes. If there are no other nodes, "
        "follow the advice of `oklog status`",
        {{"put_aside", path + env::damaged_state_suffix}, {"err", loaded.error().what}});
  } else if (loaded.error().code != errc::not_found) {
    co_return with_context(path, loaded.error());
  }
  const auto look = [&] { return env::has_damaged_state(env_.fs, path); };
  const bool has_damaged = co_await env::offload(env_.loop, look);
  if (has_damaged) {
    damaged_ms_ = loaded ? count_in(parse_json(text.json), damaged_key)
                         : static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  }
  // This adds a checksum to the file of an older version, or records the damage.
  if (loaded ? !text.verified : has_damaged) co_await rewrite();
  co_return result<>{};
}

// The damage is recorded in the file itself, so that restoring the file also ends the problem.
std::string document_keeper::file_text(const document::document_set& all) const {
  std::string text = all.to_json();
  if (damaged_ms_ == 0) return text;
  return text.insert(1,
                     "\"" + std::string(damaged_key) + "\":" + std::to_string(damaged_ms_) + ",");
}

env::awaitable<void> document_keeper::rewrite() {
  exchanged_file::change_steps steps;
  steps.encode = [this]() -> result<std::optional<std::string>> {
    return std::optional(file_text(kept_->all));
  };
  steps.commit = [] {};
  const result<bool> written = co_await file_.change(steps);
  if (written) co_return;
  env_.log.warn("cannot update documents.json", {{"err", written.error().what}});
}

std::string document_keeper::damaged_file() const {
  return damaged_ms_ == 0 ? "" : file_.path() + env::damaged_state_suffix;
}

// A node that is new, or whose file is damaged too, has no version from before the damage.
bool document_keeper::has_replacement() const {
  if (!pulled_once_) return false;
  for (const auto& [kind, rules] : kinds_) {
    for (const auto& [name, newest] : kept_->all.all_newest(kind)) {
      if (kept_->all.history({kind, name}).back().written_ms < damaged_ms_) return true;
    }
  }
  return false;
}

env::awaitable<void> document_keeper::check_damage() {
  if (damaged_ms_ == 0) co_return;
  const std::string path = file_.path();
  const auto look = [&] { return env::has_damaged_state(env_.fs, path); };
  const bool has_damaged = co_await env::offload(env_.loop, look);
  // A write in progress reads `damaged_ms_` in the thread pool.
  if (file_.writing() || (has_damaged && !has_replacement())) co_return;
  REACHED_IF(has_damaged, "another node replaced damaged documents");
  damaged_ms_ = 0;
  env_.log.info(has_damaged ? "another node has replaced the damaged documents"
                            : "the damaged documents were deleted, so their loss is accepted");
  co_await rewrite();
}

env::awaitable<result<bool>> document_keeper::change(change_fn fn) {
  api::written_documents_ptr next;
  exchanged_file::change_steps steps;
  steps.encode = [&]() -> result<std::optional<std::string>> {
    document::document_set all = kept_->all;
    TRY_LET(const bool differs, fn(all));
    if (!differs) return std::optional<std::string>();
    next = std::make_shared<const api::written_documents>(std::move(all));
    return std::optional(file_text(next->all));
  };
  steps.commit = [&] {
    INVARIANT(next && next->all != kept_->all, "only a real change of the documents is published");
    kept_ = std::move(next);
    in_force_.set(static_cast<double>(kept_->all.size()));
    file_.clear_confirmed();
    for (const auto& listener : listeners_) listener();
    changed_.notify();
  };
  const result<bool> changed = co_await file_.change(steps);
  if (!changed && next) {
    REACHED("a change of the documents could not be saved");
    env_.log.error("cannot save the cluster's configuration documents",
                   {{"err", changed.error().what}});
  }
  co_return changed;
}

std::vector<cluster::member> document_keeper::others() const {
  return members_.others([this](const cluster::member& m) {
    return m.id != own_ && in_service(m) && cluster::documents_known_by(m.data) > 0;
  });
}

bool document_keeper::caught_up() const {
  return pulled_once_ || others().empty();
}

env::awaitable<void> document_keeper::run() {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    co_await file_.exchange_with_some(others());
    co_await check_damage();
    co_await file_.pause(changed_, fixed_pause());
  }
}

std::optional<duration> document_keeper::fixed_pause() const {
  const std::vector<cluster::member> peers = others();
  if (peers.empty()) return alone_pause;
  const auto confirmed = [this](const cluster::member& m) {
    return file_.confirmed().contains(m.id);
  };
  if (std::all_of(peers.begin(), peers.end(), confirmed)) return exchanged_file::longest_pause;
  return std::nullopt;
}

env::awaitable<result<>> document_keeper::push(ulid peer, std::string api) {
  return client_.tell(std::move(api), peer, own_);
}

env::awaitable<result<bool>> document_keeper::pull(ulid peer, std::string api) {
  const api::written_documents_ptr ours = kept_;
  CO_TRY_LET(const auto theirs, co_await client_.look(api, peer, *ours));
  document::slice_set left;
  for (std::size_t i = 0; theirs && i < document::slices; ++i) {
    left[i] = (*theirs)[i] != ours->slices[i];
  }
  while (left.any()) {
    CO_TRY_LET(const auto some, co_await client_.fetch(api, peer, left));
    if (some.slices.none())
      co_return fail(errc::corruption, "it sent none of the requested documents");
    const auto merge = [&some](document::document_set& all) -> result<bool> {
      return all.merge(some.documents);
    };
    CO_TRY(co_await change(merge));
    left &= ~some.slices;
  }
  pulled_once_ = true;
  const bool has_all = !theirs || *theirs == kept_->slices;
  if (has_all && (theirs || ours == kept_)) file_.confirm(peer);
  co_return has_all;
}

env::awaitable<result<>> document_keeper::fetch_from(ulid from) {
  const std::vector<cluster::member> all = others();
  const auto at = std::find_if(all.begin(), all.end(),
                               [&from](const cluster::member& m) { return m.id == from; });
  if (at == all.end()) co_return fail(errc::not_found, "no node has that ID");
  if (fetches_ >= fetches_max)
    co_return fail(errc::busy, "too many fetches from other nodes are in progress");
  ++fetches_;
  const auto fetched = co_await pull(from, format(at->data.api()));
  --fetches_;
  if (!fetched) co_return fetched.error();
  co_return result<>{};
}

void document_keeper::report_failure(const ulid& peer, const std::string& /*api*/,
                                     const error& why) {
  members_.report_failed_request(peer);
  env_.log.warn("cannot synchronize the cluster's configuration documents with another node",
                {{"node", format(peer)}, {"err", why.what}});
}

// Timeouts for replicating a change, and for catching up with other nodes before a write.

namespace {

constexpr duration spread_patience = std::chrono::seconds(5);
constexpr duration catch_up_patience = std::chrono::seconds(3);

}  // namespace

env::awaitable<result<document::edition>> document_keeper::write(const http::request& by,
                                                                 document::title of,
                                                                 document::edition next) {
  co_await wait_until_caught_up();
  const kind_rules& rules = kinds_.at(of.kind);
  if (!next.deleted) {
    CO_TRY(document::check_object(next.text));
  }
  if (rules.look) {
    CO_TRY(co_await rules.look(by, of, next));
  } else if (!next.deleted) {
    if (rules.complete) {
      const document::edition* const before = document_set().find(of);
      next.text = rules.complete(std::move(next.text),
                                 before != nullptr ? before->text : std::string_view());
    }
    CO_TRY(rules.fit(next.text));
    if (rules.for_nodes) {
      CO_TRY(may_reach_machine(by, of, next.text));
    }
    if (rules.decide) {
      CO_TRY(co_await rules.decide(of, next.text));
    }
  }
  const auto ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  const ulid fresh{ulid::lowest(ms).hi | (env_.random.next() & 0xffff), env_.random.next()};
  next.written_ms = ms;
  next.author = by.who->name.empty() ? authorizer_.ip_of(by) : by.who->name;
  document::edition done;
  const bool saved = document::is_saved_kind(of.kind);
  const bool mixed = saved && !upgraded_();
  const auto put = [&](document::document_set& all) -> result<bool> {
    if (!next.deleted) {
      TRY(check_room(rules, all, of));
    }
    const document::edition* const now = all.find(of);
    const bool keeps_state = rules.keeps_state == nullptr || now == nullptr || next.deleted ||
                             rules.keeps_state(now->text, next.text);
    TRY_LET(done, saved ? api::write_saved(all, of, next, fresh, by.who->topics)
                        : all.write(of, next, fresh, keeps_state));
    // Reject this, or older nodes would drop the history of alerts and inputs to free space (K30).
    if (mixed && all.past_is_full()) return document::saved_needs_upgrade.with({});
    return true;
  };
  CO_TRY(co_await change(put));
  audit_change(by, of, done);
  INVARIANT(document_set().newest(of) != nullptr && document_set().newest(of)->at >= done.at,
            "a node has a change in its own documents before it acknowledges the change");
  CO_TRY(co_await spread(by));
  co_return done;
}

// An existing document may always be changed, even if its kind is over the limit.
result<> document_keeper::check_room(const kind_rules& rules, const document::document_set& all,
                                     const document::title& of) {
  if (rules.most == 0 || all.find(of) != nullptr) return {};
  const std::size_t now = all.all(of.kind).size();
  if (now < rules.most) return {};
  return fail(errc::no_space, "there are already " + std::to_string(now) + " " + of.kind +
                                  "s, and " + rules.why_no_more);
}

env::awaitable<result<>> document_keeper::amend(std::string kind, amendment rewrite) {
  const auto put = [&](document::document_set& all) -> result<bool> {
    const document::document_set before = all;
    for (const auto& [name, is] : before.all(kind)) {
      std::optional<std::string> text = rewrite({kind, name}, is->text);
      if (!text) continue;
      document::edition next;
      next.before = is->at;
      next.author = "oklog";
      next.written_ms = is->written_ms;
      next.text = std::move(*text);
      // The new ID is just above the old one, so that a concurrent write by a user wins.
      TRY(all.write({kind, name}, std::move(next), ulid{is->at.id.hi, is->at.id.lo + 1}));
    }
    return all != before;
  };
  CO_TRY(co_await change(put));
  co_return result<>{};
}

env::awaitable<result<>> document_keeper::write_own(document::title of, std::string text) {
  document::edition next;
  next.author = "oklog";
  next.written_ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  next.text = std::move(text);
  const ulid fresh{ulid::lowest(next.written_ms).hi, env_.random.next()};
  const auto put = [&](document::document_set& all) -> result<bool> {
    if (const document::edition* const now = all.find(of)) next.before = now->at;
    TRY(all.write(of, next, fresh));
    return true;
  };
  CO_TRY(co_await change(put));
  co_return result<>{};
}

// Waits because a node that just started may have missed changes, which its next write would undo.
// The wait has a timeout, because the other nodes may never return.
env::awaitable<void> document_keeper::wait_until_caught_up() {
  const boot_time until = env_.clock.boot() + catch_up_patience;
  const auto done = [this] {
    return pulled_once_ || (others().empty() && members_.doubt().empty());
  };
  while (!done() && env_.clock.boot() < until) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    co_await changed_.wait_for(std::chrono::milliseconds(50));
  }
}

// Even if anyone may change documents, anonymous remote clients must not use them to access files
// on the nodes. Any node may run a document, so if one of them runs as root, the same applies to
// local users other than root. All these clients may still pause and resume an existing document.
result<> document_keeper::may_reach_machine(const http::request& by, const document::title& of,
                                            std::string_view text) const {
  const bool forwarded =
      by.header("X-Forwarded-For") || by.header("Forwarded") || by.header(http::relayed_header);
  const bool here = client_addresses::is_local(by.remote.ip) && !forwarded;
  const access::auth_method proof = by.who->by;
  const bool known = proof != access::auth_method::none && proof != access::auth_method::open_line;
  if (known || !reaches_machine(text)) return {};
  const document::edition* const now = document_set().find(of);
  if (now != nullptr && same_but_paused(now->text, text)) return {};
  if (!here) {
    const std::string alternative =
        env::in_container()
            ? "run the command in the node's container, with `docker exec` or `kubectl exec`"
            : "send the request from the node's own machine (localhost), without a proxy";
    return fail(errc::invalid,
                "this configuration refers to files or programs on the nodes, so you must use a "
                "token from an access file (docs/access.md) or " +
                    alternative);
  }
  const auto root =
      std::ranges::find_if(members_.all(), cluster::runs_as_root, &cluster::member::data);
  if (root == members_.all().end()) return {};
  if (by.connection != nullptr && by.connection->peer_is_root()) return {};
  return fail(errc::invalid,
              "this configuration refers to files or programs on the nodes, and node " +
                  cluster::describe_member(*root) +
                  " runs as root. Run the command with sudo, use a token from an access file "
                  "(docs/access.md), or run that node as an ordinary user");
}

void document_keeper::audit_change(const http::request& by, const document::title& of,
                                   const document::edition& e) {
  if (!authorizer_.guards()) return;
  const std::string what = of.kind + " " + of.name + ": version " + format(e.at) +
                           (e.deleted ? " deletes it" : " is in force");
  authorizer_.audit().note({"document",
                            what,
                            by.who->name,
                            std::string(access::name(by.who->by)),
                            authorizer_.ip_of(by),
                            {}});
}

// Waits until three nodes have the change, or all live nodes if there are fewer. The timeout is
// long enough for gossip to detect a node that has just failed.
env::awaitable<result<>> document_keeper::spread(const http::request& request) {
  exchanged_file::spread_rules rules;
  rules.peers = [this] { return others(); };
  rules.patience = spread_patience;
  rules.in_other_site = [this](const ulid& id) { return members_.in_other_site(id); };
  const exchanged_file::spread_outcome outcome = co_await file_.spread(rules);
  const bool is_only_copy = outcome.enough_disks && outcome.saved.empty();
  REACHED_IF(!outcome.enough_disks, "a change of the documents reached too few nodes in time");
  REACHED_IF(is_only_copy && has_other_nodes_ && has_other_nodes_(),
             "a node that was cut off accepted a change of the documents");
  if (is_only_copy && request.warn && has_other_nodes_ && has_other_nodes_()) {
    request.warn(
        "only this node has saved the change, because it cannot reach the other nodes. They will "
        "get the change when they reconnect, unless this node is lost first. Run `oklog status` "
        "for details");
  }
  co_return outcome.enough_disks;
}

}  // namespace oklog::node
