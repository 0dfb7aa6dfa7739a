#include "features/signon/node/session_issuer.h"

#include <algorithm>
#include <set>
#include <utility>

#include "features/signon/cookie_cipher.h"
#include "features/signon/node/signed_token.h"
#include "node/access/authorizer.h"
#include "oklog/access/group_digest.h"
#include "oklog/base/backoff.h"

namespace oklog::signon {
namespace {

// A session is renewed this long before its token expires, because browsers run the timers of a
// hidden tab only once a minute.
constexpr duration renewal_lead = std::chrono::minutes(2);
// A browser that missed the response to a renewal can get it again for this long.
constexpr duration renewal_remembered = std::chrono::seconds(30);
constexpr duration renewal_patience = std::chrono::seconds(30);
constexpr std::size_t sessions_remembered_max = 10'000;
// The second attempt to renew a session is not delayed, and these pauses precede the later ones.
constexpr backoff renewal_pauses(std::chrono::seconds(2), std::chrono::minutes(1));
constexpr unsigned own_failures_max = 5;
constexpr duration outage_assumed = std::chrono::seconds(10);
constexpr duration revocation_patience = std::chrono::seconds(1);
constexpr std::size_t revocations_max = 100;

node::session_identity identity_of_session(const web_session& session) {
  return {session.name, session.nonce, session.ends - access::page_session_age};
}

session_outcome failed_with(web_session session, sign_in_failure failure) {
  return {std::move(session), std::move(failure)};
}

}  // namespace

session_issuer::session_issuer(const node::node_core& core, issuer_keys& keys, provider& idp,
                               std::string redirect_uri)
    : core_(core), keys_(keys), provider_(idp), redirect_uri_(std::move(redirect_uri)) {}

sign_in_result<std::vector<std::string>> session_issuer::groups_with_access(
    const access::person& user) const {
  std::set<std::string> digests;
  bool may_read = false;
  for (const std::string& group : user.groups) {
    const access::person member{user.name, {group}, user.until};
    const access::attempt attempt{.needs = access::scope::open, .signed_on = &member};
    const auto found = core_.auth.rules().who(attempt, core_.env.clock.now());
    const auto* who = std::get_if<access::principal_ptr>(&found);
    if (who == nullptr || (*who)->grants.empty()) continue;
    digests.insert(access::group_digest(group));
    may_read = may_read || std::ranges::any_of((*who)->grants, [](const auto& grant) {
                 return grant->may(access::scope::read);
               });
  }
  const auto refuse = [&user](std::string_view reason, std::string remedy) {
    return sign_in_failure{failure_kind::refused,
                           user.name + " has no access: " + std::string(reason), std::move(remedy)};
  };
  if (user.claim == access::groups_claim::missing) {
    const node::oidc_options& options = core_.settings.oidc;
    const bool asked = options.groups_from_userinfo;
    return refuse(
        std::string("oklog looks for groups in the claim that -oidc.groups-claim selects, but ") +
            (asked ? "the ID token and UserInfo have" : "the ID token has") +
            " no claim named \"" + options.groups_claim + "\"",
        std::string("An administrator must add the claim at the provider, or correct that "
                    "flag. Some providers include groups only for a scope that is listed in "
                    "-oidc.scopes, or omit the claim for a user who has no groups.") +
            (asked ? "" : " If only UserInfo lists the groups, set -oidc.groups-from-userinfo."));
  }
  if (user.claim != access::groups_claim::present) {
    return refuse(core_.auth.refusal_for_groups(user).sentence,
                  "Ask an administrator to make this change.");
  }
  if (!may_read) {
    return refuse(digests.empty() ? core_.auth.refusal_for_groups(user).sentence
                                  : "none of your groups has permission to read logs",
                  "Ask an administrator to add you to a group that has access, or to add a group: "
                  "line with the read permission to the access file.");
  }
  if (digests.size() > session_groups_max) {
    return refuse("more than " + std::to_string(session_groups_max) +
                      " of your groups are in the access file",
                  "Ask an administrator to grant the permissions through fewer groups.");
  }
  return std::vector<std::string>(digests.begin(), digests.end());
}

// Extends the session to the expiry of the ID token, if that token is valid.
env::awaitable<session_outcome> session_issuer::apply(web_session session, token_response tokens) {
  if (tokens.refresh_token.size() > refresh_token_bytes_max) {
    core_.env.log.warn(
        "a session cannot be renewed, because its refresh token is too long",
        {{"bytes", tokens.refresh_token.size()}, {"limit", refresh_token_bytes_max}});
    session.refresh_token.clear();
  } else if (!tokens.refresh_token.empty()) {
    session.refresh_token = std::move(tokens.refresh_token);
  }
  const node::oidc_options& options = core_.settings.oidc;
  if (needs_other_key(tokens.id_token, keys_.known(), options, core_.env.clock.now())) {
    co_await keys_.refresh();
  }
  const wall_time now = core_.env.clock.now();
  auto user = check_id_token(tokens.id_token, keys_.known(), options,
                             {session.nonce, session.subject}, now);
  if (user && options.groups_from_userinfo) {
    const auto claims = co_await provider_.user_info(std::move(tokens.access_token));
    if (!claims) {
      sign_in_failure failure = co_await diagnose(claims.error(), true);
      co_return failed_with(std::move(session), std::move(failure));
    }
    user = with_user_info(std::move(*user), *claims, options);
  }
  if (!user) co_return failed_with(std::move(session), user.error());
  session.name = user->person.name;  // The audit log also names a user who is refused.
  auto groups = groups_with_access(user->person);
  if (!groups) co_return failed_with(std::move(session), groups.error());
  if (session.ends == wall_time()) {
    session.ends = core_.auth.sign_outs().next_start(user->person.name) + access::page_session_age;
  }
  session.subject = user->subject;
  outage_until_ = {};
  session.groups = std::move(*groups);
  session.until = std::min(user->person.until, session.ends);
  session.renew_at = session.until;
  if (!session.refresh_token.empty() && session.until < session.ends) {
    session.renew_at -= std::min<duration>((session.until - now) / 2, renewal_lead);
  }
  co_return session_outcome{std::move(session), std::nullopt};
}

// Some providers, such as Dex, respond with status 500 if a user has been deleted. To tell this
// from an outage, the node sends a made-up code or token, which a working provider rejects.
env::awaitable<sign_in_failure> session_issuer::diagnose(oauth_error error,
                                                         bool from_user_info) {
  sign_in_failure failure = explain(error, redirect_uri_);
  if (error.kind != oauth_failure::unreachable) co_return failure;
  if (core_.env.clock.boot() < outage_until_) co_return failure;
  const auto is_down = [this](const auto& trial) {
    return !trial && explain(trial.error(), redirect_uri_).kind == failure_kind::outage;
  };
  bool fails_for_everyone = false;
  if (from_user_info) {
    const auto trial = co_await provider_.user_info(random_text());
    fails_for_everyone = is_down(trial);
  } else {
    oauth_form form{{"grant_type", "authorization_code"},
                    {"code", random_text()},
                    {"redirect_uri", redirect_uri_},
                    {"code_verifier", random_text()}};
    const auto trial = co_await provider_.request_tokens(std::move(form));
    fails_for_everyone = is_down(trial);
  }
  if (fails_for_everyone) {
    outage_until_ = core_.env.clock.boot() + outage_assumed;
    co_return failure;
  }
  co_return sign_in_failure{
      failure_kind::temporary,
      "the identity provider is running, but this request failed: " + error.message,
      "Try again. If that fails, ask an administrator to check your account at the provider."};
}

// During an outage, a session is kept until it expires, because its user could not sign in again.
void session_issuer::note_renewal(const web_session& session,
                                  std::optional<sign_in_failure>& failure) {
  if (!failure) {
    failures_.erase(session.nonce);
    return;
  }
  const wall_time now = core_.env.clock.now();
  std::erase_if(failures_, [now](const auto& entry) { return now >= entry.second.session_ends; });
  if (failures_.size() >= sessions_remembered_max) failures_.erase(failures_.begin());
  failed_renewals& failed = failures_[session.nonce];
  failed.session_ends = session.ends;
  failed.retry_at = core_.env.clock.boot();
  if (++failed.count > 1) failed.retry_at += renewal_pauses.after(failed.count - 2);
  if (failure->kind == failure_kind::temporary && ++failed.own_count >= own_failures_max) {
    failure = sign_in_failure{failure_kind::refused, failure->cause, "Sign in again."};
    failed.retry_at = boot_time::max();
  }
  failed.last = *failure;
  // Repeating an old failure must not make the status report an outage that has ended.
  if (failed.last.kind == failure_kind::outage) failed.last.kind = failure_kind::temporary;
}

env::awaitable<session_outcome> session_issuer::create(sign_in_attempt attempt, std::string code) {
  web_session session;
  session.nonce = attempt.nonce;
  oauth_form form{{"grant_type", "authorization_code"},
                  {"code", std::move(code)},
                  {"redirect_uri", redirect_uri_},
                  {"code_verifier", attempt.verifier}};
  auto tokens = co_await provider_.request_tokens(std::move(form));
  if (!tokens) {
    sign_in_failure failure = co_await diagnose(tokens.error());
    co_return failed_with(std::move(session), std::move(failure));
  }
  co_return co_await apply(std::move(session), std::move(*tokens));
}

env::awaitable<session_outcome> session_issuer::request_renewal(web_session session) {
  auto tokens = co_await provider_.renew(session.refresh_token);
  if (!tokens) {
    sign_in_failure failure = co_await diagnose(tokens.error());
    if (failure.kind == failure_kind::refused) failure.remedy = "Sign in again.";
    co_return failed_with(std::move(session), std::move(failure));
  }
  if (!tokens->id_token.empty()) co_return co_await apply(std::move(session), std::move(*tokens));
  // Without an ID token, the user's current groups are unknown, so the session is not extended.
  core_.env.log.warn("a session cannot be renewed, because the provider returned no ID token",
                     {{"person", session.name}});
  if (!tokens->refresh_token.empty() && tokens->refresh_token.size() <= refresh_token_bytes_max) {
    session.refresh_token = std::move(tokens->refresh_token);
  }
  session.renew_at = session.ends = session.until;
  co_return session_outcome{std::move(session), std::nullopt};
}

env::awaitable<session_outcome> session_issuer::renew(web_session session) {
  const boot_time now = core_.env.clock.boot();
  const auto failed = failures_.find(session.nonce);
  if (failed != failures_.end() && now < failed->second.retry_at) {
    co_return failed_with(std::move(session), failed->second.last);
  }
  const bool full = renewals_.size() >= sessions_remembered_max;
  std::erase_if(renewals_, [now, full](const auto& entry) {
    return entry.second->outcome && (full || now - entry.second->finished_at >= renewal_remembered);
  });
  // The key includes the expiry, because some providers never replace a refresh token.
  const std::string key =
      session.nonce + std::to_string(unix_ms(session.until)) + " " + session.refresh_token;
  const auto [entry, is_first] = renewals_.try_emplace(key);
  if (is_first) entry->second = std::make_shared<renewal>(core_.env.loop);
  const std::shared_ptr<renewal> shared = entry->second;
  if (is_first) {
    shared->outcome = co_await request_renewal(session);
    note_renewal(session, shared->outcome->failure);
    shared->finished_at = core_.env.clock.boot();
    shared->finished.notify();
    const bool token_unused = shared->outcome->session.refresh_token == session.refresh_token;
    if (shared->outcome->failure && token_unused) renewals_.erase(key);
  }
  if (!shared->outcome) co_await shared->finished.wait_for(renewal_patience);
  if (shared->outcome) co_return *shared->outcome;
  const oauth_error timeout{oauth_failure::unreachable, "it did not respond in time"};
  co_return failed_with(std::move(session), explain(timeout, redirect_uri_));
}

bool session_issuer::has_ended(const web_session& session) const {
  return core_.auth.sign_outs().has_ended(identity_of_session(session));
}

env::awaitable<void> session_issuer::end(const http::request& r, web_session session) {
  auto ending = core_.auth.sign_outs().end(r, identity_of_session(session));
  auto revoking = revoke(std::move(session));
  co_await env::both(core_.env.loop, std::move(ending), std::move(revoking));
}

env::awaitable<void> session_issuer::revoke(web_session session) {
  if (session.refresh_token.empty()) co_return;
  const auto done = std::make_shared<env::event>(core_.env.loop);
  tasks_->spawn(request_revocation(std::move(session), done));
  co_await done->wait_for(revocation_patience);
}

env::awaitable<void> session_issuer::request_revocation(web_session session,
                                                        std::shared_ptr<env::event> done) {
  oauth_result<bool> revoked =
      oauth_error{oauth_failure::unreachable, "too many revocations are in progress"};
  if (++revocations_ <= revocations_max) revoked = co_await provider_.revoke(session.refresh_token);
  --revocations_;
  done->notify();
  if (revoked && *revoked) co_return;
  const std::string reason =
      revoked ? "the provider has no revocation endpoint" : revoked.error().message;
  core_.env.log.warn("cannot revoke the refresh token of a session that has ended",
                     {{"person", session.name}, {"reason", reason}});
}

}  // namespace oklog::signon
