#include "node/access/authorizer.h"

#include <algorithm>
#include <utility>

#include "node/access/page_login.h"
#include "node/access/refusals.h"
#include "node/notices.h"
#include "oklog/access/token.h"
#include "oklog/http/csrf_header.h"

namespace oklog::node {
namespace {

using access::auth_method;
using access::principal;
using access::principal_ptr;
using access::scope;
using http::refusal;

// A peer's clock skew is reported only this long, because peers send requests every few seconds.
constexpr duration skew_remembered = std::chrono::minutes(2);
constexpr duration ignored_identity_remembered = std::chrono::minutes(15);
constexpr std::size_t ignored_identities_shown = 3;
constexpr std::size_t refused_target_bytes_max = 512;  // Limits the size of an audit entry.

// The activity that is reported for a client that uses the node-to-node routes.
constexpr std::string_view as_node = "node";

struct proven_node final : principal {
  access::proof proof;  // Also includes the hash of the request body.
};

refusal refusal_for(scope needed) {
  switch (needed) {
    case scope::watch:
      return denied::needs_watch;
    case scope::read:
    case scope::save:
      return denied::needs_read;
    case scope::alert:
      return denied::needs_alert;
    case scope::write:
      return denied::needs_write;
    case scope::internal:
      return denied::nodes_only;
    default:
      return denied::needs_admin;
  }
}

refusal refusal_for(access::rules::denial why) {
  switch (why) {
    case access::rules::denial::unknown_token:
      return denied::token_unknown;
    case access::rules::denial::not_a_token:
      return denied::token_malformed;
    case access::rules::denial::expired:
      return denied::token_expired;
    default:
      return denied::token_missing;
  }
}

// Returns true if this permission allows changes, for which a browser needs a token, not a cookie.
bool changes(scope s) {
  return s == scope::write || s == scope::internal || s == scope::admin || s == scope::alert;
}

// Returns true if a session cookie may authorize the request. Saving a search or dashboard requires
// an Origin header, which browsers send with every write. Cross-site writes were already rejected.
bool cookie_counts(const http::request& r, scope needed) {
  return needed == scope::save ? r.header("Origin").has_value() : !changes(needed);
}

bool is_of_browser(const http::request& r) {
  return r.header("Cookie") || r.header("Sec-Fetch-Site") ||
         r.header("User-Agent").value_or("").starts_with("Mozilla/");
}

std::uint64_t seed_of(const access::bytes32& key) {
  return xxh3_64({reinterpret_cast<const char*>(key.data()), key.size()}, 1);
}

std::string_view purpose(scope s) {
  return s == scope::internal ? as_node : access::name(s);
}

// The client counts as connected for as long as a request or session holds the returned pointer.
principal_ptr with_presence(principal_ptr who, client_history::presence here) {
  const principal* const same = who.get();
  return {std::make_shared<std::pair<principal_ptr, client_history::presence>>(std::move(who),
                                                                               std::move(here)),
          same};
}

}  // namespace

authorizer::authorizer(env::environment env, const config& c, const cluster_keys& keys,
                       const membership& members, metrics_registry& registry)
    : env_(env),
      config_(c),
      keys_(keys),
      members_(members),
      without_groups_claim_(std::string(denied::needs_groups_claim.sentence) + " \"" +
                            c.oidc.groups_claim +
                            "\". The claim must be in the ID token, because "
                            "-oidc.groups-from-userinfo applies only to the web UI's sign-in"),
      audit_(env, registry),
      failed_tokens_(seed_of(c.access.own_key)),
      refused_(registry.make_counter("oklog_access_refused_total",
                                     "Requests and connections denied by access control.")) {}

result<> authorizer::fits(const access::rules& r) const {
  const bool others = !config_.gossip.peers.empty() || members_.all().size() > 1;
  if (!others || keys_.shared() || r.has_open_line(env_.clock.now())) return {};
  return fail(
      errc::invalid,
      "the nodes of this cluster cannot authenticate to each other. Give all of them the same "
      "-cluster.keyring (head -c 32 /dev/urandom | base64 > keyring; chmod 600 keyring), or keep "
      "the line 'everyone admin * open' in the access file until they have one");
}

env::awaitable<result<>> authorizer::open() {
  auto addresses = client_addresses::make(config_.access.proxies, config_.api_hosts);
  if (!addresses) co_return addresses.error();
  addresses_ = std::move(*addresses);
  if (config_.access.file.empty()) co_return result<>{};
  auto file = std::make_unique<access_file>(env_, config_.access.file,
                                            [this](const access::rules& r) { return fits(r); });
  CO_TRY(co_await file->open());
  file_ = std::move(file);
  // Clear the lists of anonymous and non-TLS clients, because the new rules may exclude them.
  file_->on_change([this] {
    audit_.note({"access", config_.access.file, "", "", "", {}});
    by_open_line_.clear();
    in_clear_.clear();
  });
  co_return result<>{};
}

void authorizer::start(env::task_group& tasks) {
  if (!file_) return;
  tasks.spawn(file_->run());
  tasks.spawn(audit_.run());
}

env::awaitable<void> authorizer::reload() {
  if (file_) co_await file_->read_again();
}

refusal authorizer::refuse(const refusal& why, std::string_view ip, std::string_view what,
                           std::string_view person) {
  refused_.add();
  const auto times = refusals_.note(env_.clock.boot());
  if (!times) return why;
  if (person.empty()) {
    env_.log.warn(
        "access denied",
        {{"client", ip}, {"asked_for", what}, {"reason", why.sentence}, {"times", times}});
  } else {
    const bool by_certificate = why.sentence == denied::certificate_unknown.sentence;
    env_.log.warn("access denied", {{"client", ip},
                                    {by_certificate ? "certificate" : "person", person},
                                    {"asked_for", what},
                                    {"reason", why.sentence},
                                    {"times", times}});
  }
  return why;
}

refusal authorizer::refusal_for_groups(const access::person& who) const {
  if (who.claim == access::groups_claim::present) return denied::needs_group;
  if (who.claim == access::groups_claim::omitted) return denied::needs_fewer_groups;
  if (who.claim == access::groups_claim::object) return denied::needs_groups_list;
  refusal named = denied::needs_groups_claim;
  named.sentence = without_groups_claim_;
  return named;
}

void authorizer::note_node(const ulid& id) {
  const boot_time now = env_.clock.boot();
  if (members_.find(id) != nullptr) proven_[id] = now;
  std::erase_if(proven_,
                [&](const auto& one) { return now - one.second >= client_history::remembered; });
}

// Records a peer's clock skew. The peer's signature was valid, so it belongs to this cluster.
void authorizer::note_skewed(const std::string& ip, std::string why) {
  const boot_time now = env_.clock.boot();
  std::erase_if(skewed_, [now](const auto& s) { return now - s.second.last > skew_remembered; });
  skewed_[ip] = {std::move(why), now};
}

// Verifies a node's request signature. On failure, the client may still authenticate another way.
result<principal_ptr> authorizer::prove(std::string_view header, const http::request& r) {
  const access::asked what{http::name(r.method), r.target, members_.self().id};
  const wall_time now = env_.clock.now();
  auto proof = access::check_proof(keys_.proofs(), header, what, now);
  if (proof && !proofs_.take(*proof, now)) {
    proof = fail(errc::invalid, "the request signature has already been used");
  }
  if (!proof) {
    if (const auto times = bad_proofs_.note(env_.clock.boot())) {
      env_.log.warn("a node failed to authenticate",
                    {{"client", r.remote.ip}, {"reason", proof.error().what}, {"times", times}});
    }
    if (proof.error().code == errc::timeout) note_skewed(r.remote.ip, proof.error().what);
    return proof.error();
  }
  note_node(proof->sender);
  skewed_.erase(r.remote.ip);
  auto node = std::make_shared<proven_node>();
  node->name = format(proof->sender);
  node->role = access::role::node;
  node->by = auth_method::node;
  node->proof = *proof;
  return principal_ptr(std::move(node));
}

principal_ptr authorizer::resume_page(const http::request& r) const {
  const wall_time now = env_.clock.now();
  const auto session = pages_.session_in(r);
  if (!session || (!session->grants.empty() && sign_on_ == nullptr)) return nullptr;
  auto who = file_->rules().reader(*session, now);
  auto* found = std::get_if<principal_ptr>(&who);
  return found != nullptr ? std::move(*found) : nullptr;
}

// Prefers X-ID-Token, because the access token that Grafana also sends is often opaque to oklog.
std::string authorizer::token_in(const http::request& r) const {
  std::string token = access::token_of(r.header("Authorization").value_or("")).value_or("");
  if (sign_on_ == nullptr || access::is_token(token)) return token;
  return std::string(r.header("X-ID-Token").value_or(token));
}

env::awaitable<void> authorizer::prepare(const http::request& r) {
  if (sign_on_ == nullptr) co_return;
  const std::string token = token_in(r);
  if (access::is_signed_token(token)) co_await sign_on_->find_key(token);
}

// Verifies a single sign-on token. Returns nullopt if the token does not look like a JWT.
std::optional<sign_on::verdict> authorizer::identify(std::string_view token) const {
  if (!access::is_signed_token(token)) return std::nullopt;
  return sign_on_ != nullptr ? sign_on_->identify(token) : denied::no_sign_on;
}

authorizer::verdict authorizer::admit_by_rules(access::attempt a, std::string_view ip,
                                               bool encrypted) {
  const boot_time now = env_.clock.boot();
  const auto person = identify(a.token);
  if (person) a.signed_on = std::get_if<access::person>(&*person);
  auto who = file_->rules().who(a, env_.clock.now());
  const std::string_view what = purpose(a.needs);
  if (const auto* no = std::get_if<access::rules::denial>(&who)) {
    if (a.signed_on != nullptr) {
      return refuse(refusal_for_groups(*a.signed_on), ip, what, a.signed_on->name);
    }
    if (person) return refuse(std::get<refusal>(*person), ip, what);
    if (a.token.empty() && !a.certificate.empty() && *no != access::rules::denial::expired) {
      return refuse(denied::certificate_unknown, ip, what, a.certificate);
    }
    const bool slow = !a.token.empty() && !failed_tokens_.may_try(ip, a.token, now);
    return refuse(slow ? denied::too_many_attempts : refusal_for(*no), ip, what);
  }
  principal_ptr g = std::get<principal_ptr>(std::move(who));
  if (!g->may(a.needs)) {
    return refuse(refusal_for(a.needs), ip, what, a.signed_on != nullptr ? a.signed_on->name : "");
  }
  if (g->by_token() && !encrypted) {
    auto here = in_clear_.note({g->name, std::string(ip), std::string(what)}, now);
    return with_presence(std::move(g), std::move(here));
  }
  if (g->by == auth_method::open_line) {
    auto here = by_open_line_.note({"", std::string(ip), std::string(what)}, now);
    return with_presence(std::move(g), std::move(here));
  }
  return g;
}

void authorizer::audit_read(const http::request& r) {
  // Reads by nodes are not audited, because they would fill the audit topic. They come from managed
  // outputs and alerts, whose definitions have already been audited.
  if (r.who->by == access::auth_method::node) return;
  audit_event d{"read", r.path, r.who->name, std::string(access::name(r.who->by)), ip_of(r), {}};
  // Only the /store/ routes use the topic parameter, so it is not recorded for other routes.
  const bool takes_topics = r.path.starts_with("/store/");
  for (const http::parameter& p : r.query) {
    if (takes_topics && p.name == "topic" && r.who->topics.allows(p.value)) {
      d.topics.push_back(p.value);
    }
  }
  if (d.topics.empty()) d.topics = r.who->topics.names();
  audit_.note(d);
}

bool authorizer::name_refused_client(const http::request& r, audit_event& event) const {
  const std::string token = token_in(r);
  auto user = identify(token);
  if (sign_on_ != nullptr && token.empty()) user = sign_on_->resume(r);
  const client_addresses::place from = addresses_->of(r);
  access::attempt attempt{.token = token, .certificate = r.certified_name};
  if (from.proves) attempt.ip = from.ip;
  if (user) attempt.signed_on = std::get_if<access::person>(&*user);
  // The time is 1970, so that the owner of an expired token is recognized too.
  const auto found = file_->rules().who(attempt, wall_time());
  principal_ptr who = token.empty() ? resume_page(r) : nullptr;
  if (const auto* line = std::get_if<principal_ptr>(&found); line != nullptr && !who) who = *line;
  if (attempt.signed_on != nullptr) {
    event.who = attempt.signed_on->name;
    event.by = access::name(auth_method::sign_on);
    event.is_outsider = !who || who->grants.empty();
    return true;
  }
  if (!who || who->by == auth_method::open_line) return false;
  event.who = who->name;
  event.by = access::name(who->by);
  return true;
}

void authorizer::finish(const http::request& r, const http::route& to,
                        http::request_outcome outcome) {
  if (!guards()) return;
  const bool admitted = r.who->by != auth_method::none;
  const bool only_gets = r.method == http::method::get || r.method == http::method::head;
  // `oklog login` checks its token with a GET. A GET without a token is not a sign-in.
  const bool failed_sign_in =
      !admitted && to.path == "/-/login" && (!only_gets || r.header("Authorization"));
  const bool is_audited =
      to.needs == scope::admin || to.needs == scope::alert || to.needs == scope::save;
  // Many commands read before they change something, so a refusal may end them at the read.
  const bool refused_read = admitted && to.needs == scope::read && outcome.status == 403;
  if (!failed_sign_in && !refused_read && !(is_audited && (admitted || !only_gets))) return;
  audit_event event{.did = std::string(failed_sign_in ? "sign-in" : access::name(to.needs)),
                    .what = failed_sign_in || refused_read ? r.path : r.target,
                    .who = r.who->name,
                    .by = std::string(access::name(r.who->by)),
                    .from = ip_of(r),
                    .topics = {},
                    .method = std::string(http::name(r.method)),
                    .status = outcome.status,
                    .interrupted = outcome.interrupted};
  if (!admitted) {
    if (!name_refused_client(r, event)) return;
    event.what.resize(std::min(event.what.size(), refused_target_bytes_max));
  }
  audit_.note(event);
}

std::optional<refusal> authorizer::admit(http::request& r, const http::route& to) {
  if (!guards() || to.needs == scope::open) return std::nullopt;
  const auto no = authorize(r, to);
  if (!no && to.needs == scope::read) audit_read(r);
  return no;
}

std::optional<refusal> authorizer::admit_signed_in(http::request& r, const http::route& to,
                                                   const sign_on::verdict& user) {
  const auto* person = std::get_if<access::person>(&user);
  if (person == nullptr) return std::get<refusal>(user);  // Expiry is routine, so it is not logged.
  const auto deny = [&](const refusal& reason) {
    return refuse(reason, ip_of(r), purpose(to.needs), person->name);
  };
  // Browsers send no Origin with a GET. The HTTP server has already compared it with the Host.
  const bool only_gets = r.method == http::method::get || r.method == http::method::head;
  const bool from_web_ui = r.header(http::csrf_header) && (only_gets || r.header("Origin"));
  if ((changes(to.needs) || to.needs == scope::save) && !from_web_ui) {
    return deny(denied::page_needs_header);
  }
  const auto found = file_->rules().who({.needs = to.needs, .signed_on = person}, env_.clock.now());
  const auto* who = std::get_if<principal_ptr>(&found);
  if (who == nullptr) return deny(refusal_for_groups(*person));
  // An `open` line never authorizes a browser to make changes.
  if (!(*who)->may(to.needs) || (changes(to.needs) && !(*who)->by_token())) {
    return deny(refusal_for(to.needs));
  }
  r.who = *who;
  return std::nullopt;
}

std::optional<refusal> authorizer::authorize(http::request& r, const http::route& to) {
  bool skewed = false;
  if (const auto proof = r.header(access::proof_header)) {
    const auto node = prove(*proof, r);
    if (node && (*node)->may(to.needs)) {
      r.who = *node;
      return std::nullopt;
    }
    skewed = !node && node.error().code == errc::timeout;
  }
  if (!r.header("Authorization") && cookie_counts(r, to.needs)) {
    const principal_ptr reader = resume_page(r);
    if (reader && reader->may(to.needs)) {
      r.who = reader;
      return std::nullopt;
    }
  }
  if (sign_on_ != nullptr && to.needs != scope::internal && !r.header("Authorization") &&
      !r.header("X-ID-Token")) {
    if (const auto user = sign_on_->resume(r)) return admit_signed_in(r, to, *user);
  }
  const client_addresses::place from = addresses_->of(r);
  const std::string token = token_in(r);
  access::attempt a;
  a.token = token;
  // Never authorize a browser's writes by IP address, because a malicious site could send them.
  if (from.proves && !(changes(to.needs) && r.header("Origin"))) a.ip = from.ip;
  // Internal routes ignore client certificates, because a malicious site can make a browser send
  // its certificate, and an <img> request has no Origin header that would reveal this.
  if (to.needs != scope::internal) a.certificate = r.certified_name;
  a.needs = to.needs;
  verdict found = admit_by_rules(a, from.ip, from.encrypted);
  if (const auto* no = std::get_if<refusal>(&found)) return skewed ? denied::clock_skew : *no;
  r.who = std::get<principal_ptr>(std::move(found));
  if (access::is_token(token) && access::is_signed_token(r.header("X-ID-Token").value_or(""))) {
    (void)with_ignored_identity_.note({r.who->name, from.ip, ""}, env_.clock.boot());
  }
  if (changes(to.needs) && r.header("Origin") && !r.who->by_token()) {
    return refuse(denied::page_needs_token, from.ip, r.path);
  }
  // Reject browsers, because a proxy adds the user's token even to requests from malicious sites.
  if (to.needs == scope::internal && r.who->by == auth_method::sign_on && is_of_browser(r)) {
    return refuse(denied::nodes_only, from.ip, r.path);
  }
  return std::nullopt;
}

std::optional<refusal> authorizer::admit_body(const http::request& r) {
  if (r.who->by != auth_method::node) return std::nullopt;
  const auto& node = static_cast<const proven_node&>(*r.who);
  if (access::is_body(node.proof, r.body)) return std::nullopt;
  return refuse(denied::body_not_signed, r.remote.ip, as_node);
}

// A long response, such as a live tail, ends with the session that requested it.
bool authorizer::may_stay(const http::request& r) {
  if (r.who->by == auth_method::page && !pages_.session_in(r)) return false;
  if (has_renewable_session(r) && !sign_on_->resume(r)) return false;
  return may_stay(*r.who);
}

void authorizer::expect_own_agent(const std::string& secret) {
  own_agent_ = access::token_hash(secret);
}

authorizer::verdict authorizer::admit(const sender& s) {
  if (!guards()) return access::anybody();
  if (!own_agent_.empty() && access::token_hash(s.token) == own_agent_) {
    auto who = std::make_shared<principal>();
    who->name = format(members_.self().id);
    who->role = access::role::write;
    who->by = auth_method::node;
    return principal_ptr(std::move(who));
  }
  access::attempt a;
  a.token = s.token;
  if (!addresses_->is_proxy(s.ip)) a.ip = s.ip;
  a.certificate = s.certified_name;
  a.needs = scope::write;
  return admit_by_rules(a, s.ip, s.secure || client_addresses::is_local(s.ip));
}

bool authorizer::may_stay(const principal& g) const {
  const bool by_line = g.by != auth_method::none && g.by != auth_method::node;
  return !guards() || !by_line || file_->rules().still(g, env_.clock.now());
}

const std::string& authorizer::trouble() const {
  static const std::string none;
  return file_ ? file_->trouble() : none;
}

std::vector<client_history::visit> authorizer::by_open_line() const {
  // Without an `open` line in the access file, these clients are about to be disconnected anyway.
  if (!file_ || !file_->rules().has_open_line(env_.clock.now())) return {};
  return by_open_line_.recent(env_.clock.boot());
}

std::vector<client_history::visit> authorizer::tokens_in_clear() const {
  return in_clear_.recent(env_.clock.boot());
}

std::vector<api::notice> authorizer::skewed_clocks() const {
  std::vector<api::notice> out;
  for (const auto& [ip, s] : skewed_) {
    if (env_.clock.boot() - s.last > skew_remembered) continue;
    out.push_back(make_notice("peer_clock_refused", {{"ip", ip}, {"reason", s.why}}));
  }
  return out;
}

std::vector<api::notice> authorizer::ignored_identities() const {
  const boot_time now = env_.clock.boot();
  std::vector<api::notice> out;
  for (const client_history::visit& v : with_ignored_identity_.recent(now)) {
    if (now - v.last > ignored_identity_remembered || out.size() == ignored_identities_shown) break;
    out.push_back(make_notice("identities_ignored", {{"name", v.who.name}, {"ip", v.who.from}}));
  }
  return out;
}

std::vector<std::string> authorizer::without_proof() const {
  std::vector<std::string> names;
  const auto visitors = by_open_line();
  for (const cluster::member& m : members_.all()) {
    const bool asks = std::any_of(visitors.begin(), visitors.end(), [&](const auto& v) {
      return v.who.does == as_node && v.who.from == ip_text(m.data.gossip);
    });
    if (asks && in_service(m) && !proven_.contains(m.id)) names.push_back(format(m.id));
  }
  std::sort(names.begin(), names.end());
  return names;
}

}  // namespace oklog::node
