#include "cmd/oklog/command_caller.h"

#include <algorithm>
#include <cstdio>

#include "cmd/oklog/access/login.h"
#include "cmd/oklog/access/saved_logins.h"
#include "cmd/oklog/erase_secret.h"
#include "cmd/oklog/flag_places.h"
#include "cmd/oklog/progress.h"
#include "oklog/access/token.h"
#include "oklog/base/text.h"
#include "oklog/base/utf16.h"
#include "oklog/env/secret_file.h"
#include "oklog/env/task_group.h"
#include "oklog/env/tls.h"
#include "oklog/http/url.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr const char* token_variable = "OKLOG_TOKEN";
constexpr std::uint64_t authorities_bytes_max = std::uint64_t{4} * 1024 * 1024;
constexpr duration renewal_retry_pause = std::chrono::seconds(5);

// Accepts only text that is valid in a header or session greeting. Errors never quote the token.
result<std::string> read_token(std::string_view text, const std::string& source) {
  text = trim(without_mark(text));
  if (text.empty()) return fail(errc::invalid, source + " is empty, but should contain a token");
  const auto visible = [](char c) { return c > 0x20 && c < 0x7f; };
  if (std::all_of(text.begin(), text.end(), visible)) return std::string(text);
  return fail(errc::invalid,
              source + " must contain only the token, without spaces or non-ASCII characters");
}

result<std::string> read_token_file(env::filesystem& fs, const std::string& path) {
  auto text = env::read_secret_file(fs, path, access::authorization_bytes_max);
  if (!text) {
    return fail(text.error().code,
                place_of_flag("token.file", path) + "cannot read the token: " + text.error().what);
  }
  return read_token(*text, excerpt(path));
}

bool is_ip(std::string_view host) {
  return host.contains(':') || host.find_first_not_of("0123456789.") == host.npos;
}

std::string place_of(const env::address& a) {
  return format(env::endpoint{a.host, a.port});
}

}  // namespace

result<command_caller::secrets> command_caller::load() const {
  secrets s;
  const std::string usual = usual_token_file();
  if (!given_.token.empty() && !file_typed_) {
    TRY_LET(s.token, read_token(given_.token, token_variable));
    s.source = token_variable;
  } else if (!given_.token_file.empty()) {
    TRY_LET(s.token, read_token_file(env_.fs, given_.token_file));
    s.source = excerpt(given_.token_file);
  } else if (!usual.empty() && env_.fs.readable_by_others(usual).has_value()) {
    // The check above fails if HOME is another user's directory, as it may be after su or sudo.
    auto token = read_token_file(env_.fs, usual);
    if (!token && token.error().code != errc::not_found) return token.error();
    if (token) s.token = std::move(*token);
    if (token) s.source = excerpt(usual);
  }
  TRY(load_login(s));
  if (given_.ca.empty()) return s;
  auto authorities = env::read_given_file(env_.fs, given_.ca, authorities_bytes_max);
  if (!authorities) return at_flag("tls.ca", authorities.error());
  auto keys = env::read_tls_keys({"", "", std::move(*authorities)});
  if (!keys) {
    return with_context(place_of_flag("tls.ca") + "-tls.ca " + excerpt(given_.ca), keys.error());
  }
  s.keys = std::move(*keys);
  return s;
}

result<> command_caller::load_login(secrets& into) const {
  if (base_.empty() || !into.token.empty()) return {};
  TRY_LET(saved_logins all, read_logins(env_.fs));
  const saved_login* const found = find_login(all, base_);
  if (found != nullptr) into.login = std::make_shared<const saved_login>(*found);
  return {};
}

result<> command_caller::use_login(const std::string& base) {
  base_ = base;
  return load_login(known_);
}

result<> command_caller::read() {
  TRY_LET(known_, load());
  (void)erase_from_command_line(given_.token);
  return {};
}

void command_caller::expect(const std::string& typed_url) {
  if (const auto node = http::parse_url(typed_url)) typed_.insert(node->host);
}

std::optional<int> command_caller::begin(const flags& f, const std::string& base) {
  expect(base);
  command_ = f.verb();
  return begin(f, std::vector<env::address>());
}

std::optional<int> command_caller::begin(const flags& f, const std::vector<env::address>& typed) {
  for (const env::address& at : typed) expect(at);
  file_typed_ = f.typed("token.file");
  const auto done = read();
  if (done) return std::nullopt;
  return say(f.verb().c_str(), done.error().what, exit_usage);
}

env::environment command_caller::env() {
  env::environment with_us = env_;
  with_us.self = this;
  return with_us;
}

void command_caller::hear_of_tls(const env::address& peer, bool does) {
  const std::pair place(peer.host, peer.port);
  if (does) {
    tls_peers_.insert(place);
  } else {
    tls_peers_.erase(place);
  }
}

// Discovered nodes are contacted over TLS only if -tls.ca or an address requests it, because this
// machine may not trust their CA.
std::optional<env::tls_start> command_caller::tls(const env::address& to) {
  const bool wanted = by_tls_ || !given_.ca.empty();
  if (!to.tls && !(wanted && tls_peers_.contains({to.host, to.port}))) return std::nullopt;
  by_tls_ = true;
  if (!known_.keys) {
    auto of_system = env::read_tls_keys({});
    if (!of_system) {
      env_.log.error(
          "cannot read this machine's trusted CA certificates. Use -tls.ca to specify a CA file",
          {{"err", of_system.error().what}});
      return std::nullopt;
    }
    known_.keys = std::move(*of_system);
  }
  const bool known_by_name = given_.ca.empty() || typed_.contains(to.host) || !is_ip(to.host);
  return env::tls_start{known_.keys, known_by_name ? to.host : ""};
}

std::string command_caller::token(const env::address& to, const env::stream& over) {
  return !known_.token.empty() && may_send(to, over) ? known_.token : "";
}

bool command_caller::needs_renewal() const {
  return is_signed_in() && known_.login->needs_renewal(env_.clock.now());
}

env::awaitable<result<>> command_caller::renew() {
  if (!renewal_failure_ || env_.clock.boot() >= next_renewal_) {
    auto renewed = co_await renew_login(env_, base_);
    if (renewed) {
      known_.login = std::make_shared<const saved_login>(std::move(*renewed));
      renewal_failure_.reset();
      co_return result<>{};
    }
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return fail(errc::cancelled, "the request was cancelled");
    // Another command may have saved a newer token, which works until it expires.
    secrets saved;
    const auto read_saved = [this, &saved] { return load_login(saved); };
    const result<> loaded = co_await env::offload(env_.loop, read_saved);
    if (loaded && saved.login) known_.login = std::move(saved.login);
    renewal_failure_ = renewed.error();
    next_renewal_ = env_.clock.boot() + renewal_retry_pause;
  }
  // If the sign-in has ended, the request is sent without it, because the node may not need one.
  const bool has_expired = is_signed_in() && known_.login->has_expired(env_.clock.now());
  if (!has_expired || renewal_failure_->code == errc::not_found) co_return result<>{};
  // Callers would take errc::unavailable to mean that the node is down.
  co_return fail(errc::busy, "cannot renew your sign-in: " + renewal_failure_->what +
                                 ". Try again later, or use an oklog token in the meantime");
}

// Returns an empty string unless the token has expired and cannot be renewed.
std::string command_caller::why_login_ended() const {
  const bool is_final = renewal_failure_ && renewal_failure_->code == errc::not_found;
  if (!is_final || !is_signed_in() || !known_.login->has_expired(env_.clock.now())) return "";
  return "your sign-in has ended, because " + renewal_failure_->what +
         ". Run `oklog login -store " + known_.login->address_list() + "`";
}

std::string command_caller::login_token(const env::address& to, const env::stream& over,
                                        std::string_view target) {
  if (const std::string ended = why_login_ended(); !ended.empty()) {
    if (!std::exchange(reported_login_end_, true)) warn(ended);
    return "";
  }
  if (known_.login->covers(to, target)) return may_send(to, over) ? known_.login->id_token : "";
  note_withheld(to,
                "you did not sign in to that address. This command contacts nodes directly, so "
                "use an oklog token, or list every node's address from `oklog members` in "
                "`oklog login -store`");
  return "";
}

bool command_caller::may_send(const env::address& to, const env::stream& over) {
  if (given_.token_plain || env::is_private(over)) return true;
  std::string remedy = "Use an https:// address (tls:// for sending lines)";
  if (tls_peers_.contains({to.host, to.port})) {
    remedy = "That node accepts TLS, so add -tls.ca with the certificate of the cluster's CA";
  } else if (!typed_.contains(to.host)) {
    remedy = "Set up TLS on the nodes and use -tls.ca";
  }
  note_withheld(to, "the connection is not encrypted. " + remedy +
                        ", or add -token.plain to send the token unencrypted");
  return false;
}

void command_caller::note_withheld(const env::address& to, std::string reason) {
  why_withheld_ = "was not sent to " + place_of(to) + " because " + std::move(reason);
  const bool first = withheld_from_.empty();
  withheld_from_.emplace(to.host, to.port);
  if (first) warn("your token " + printable(why_withheld_));
}

void command_caller::warn(const std::string& warning) const {
  if (command_.empty()) {
    env_.log.warn(warning);
    return;
  }
  end_progress();
  std::fprintf(stderr, "oklog %s: warning: %s\n", command_.c_str(), warning.c_str());
}

void command_caller::show_warning(std::string_view sentence) {
  if (std::exchange(last_warning_, sentence) != sentence) warn(printable(sentence));
}

bool command_caller::has_withheld_token_from(const std::string& api) const {
  const auto at = env::parse_api_address(api, 0);
  return at && withheld_from_.contains({at->host, at->port});
}

std::optional<env::proof_header> command_caller::prove(const env::address& to,
                                                       const env::stream& over,
                                                       const env::outgoing_request& what) {
  const std::string ours = is_signed_in() ? login_token(to, over, what.target) : token(to, over);
  if (ours.empty()) return std::nullopt;
  return env::proof_header{"Authorization", "Bearer " + ours};
}

std::string command_caller::why_refused(unsigned status) const {
  if (std::string ended = why_login_ended(); !ended.empty()) {
    return command_.empty() ? ended
                            : "this request requires a sign-in, so follow the warning above";
  }
  if (known_.token.empty() && !is_signed_in()) {
    return std::string(status == 401 ? "this cluster requires a token"
                                     : "this request requires a token") +
           ". Set " + token_variable + ", use -token.file FILE, or save the token in " +
           excerpt(usual_token_file());
  }
  if (!withheld_from_.empty()) {
    return command_.empty() ? "this cluster requires a token, but yours " + why_withheld_
                            : "this cluster requires a token, so follow the warning above";
  }
  if (is_signed_in()) {
    return status == 403 ? "your account does not have permission for this request. Ask an "
                           "administrator to grant the permission to one of your groups"
                         : "your sign-in was refused. Run `oklog login -store " +
                               known_.login->address_list() + "`";
  }
  if (status == 403)
    return "the token in " + known_.source +
           " does not have permission for this request. Use another token, or ask an administrator "
           "to grant the permission";
  const bool whole = access::is_token(known_.token) || access::is_signed_token(known_.token);
  return "the token in " + known_.source + " was refused" +
         (whole ? ". Ask an administrator whether it is still valid for this cluster"
                : " because it is mistyped or incomplete. Check that you copied the whole token");
}

env::awaitable<std::string> command_caller::refused(unsigned status) {
  std::string why = why_refused(status);
  if (known_.token.empty() && !is_signed_in() && !base_.empty()) {
    const auto settings = co_await request_login_settings(env(), base_);
    if (settings) why += ". To use your account instead, run `oklog login -store " + base_ + "`";
  }
  co_await reload();
  co_return why;
}

env::awaitable<void> command_caller::reload() {
  const auto again = [this] { return load(); };
  auto fresh = co_await env::offload(env_.loop, again);
  if (fresh) {
    known_ = std::move(*fresh);
  } else if (reload_failures_.note(env_.clock.boot()) > 0) {
    env_.log.warn(
        "cannot reload the token or the CA certificates, so the previous ones remain in use",
        {{"err", fresh.error().what}});
  }
}

}  // namespace oklog::cmd
