#include "features/signon/node/signed_token.h"

#include <algorithm>
#include <optional>

#include "features/signon/cookie_cipher.h"
#include "node/access/refusals.h"
#include "oklog/access/digest.h"
#include "oklog/base/base64.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog::signon {
namespace {

namespace denied = node::denied;

// The issuer's clock may be ahead by this much. No such allowance applies to a token's expiry.
constexpr duration issuer_ahead_max = std::chrono::minutes(1);
constexpr std::size_t person_name_bytes_max = 255;
constexpr double claim_seconds_max = 9e9;  // A `wall_time` overflows in 2262.

// Returns the Unix epoch if the claim is missing.
wall_time time_claim(const json& claims, std::string_view name) {
  const double seconds = std::clamp(number_in(claims, name), 0.0, claim_seconds_max);
  return wall_time(std::chrono::seconds(static_cast<std::int64_t>(seconds)));
}

// Returns null if there is no such claim. Each dot in `name` either leads into an object or is part
// of a member's name, as in "resource_access.logs.example.com.roles".
const json* find_claim(const json& claims, std::string_view name) {
  if (const json& whole = member_in(claims, name); !whole.is_null()) return &whole;
  for (std::size_t dot = name.find('.'); dot != name.npos; dot = name.find('.', dot + 1)) {
    const json& inner = member_in(claims, name.substr(0, dot));
    if (!inner.is_object()) continue;
    if (const json* found = find_claim(inner, name.substr(dot + 1))) return found;
  }
  return nullptr;
}

// The claim may be a single string or an array.
std::vector<std::string> list_claim(const json& claims, std::string_view name) {
  const json* const claim = find_claim(claims, name);
  if (claim == nullptr) return {};
  if (claim->is_string()) return {claim->get<std::string>()};
  std::vector<std::string> texts;
  for (const json& one : *claim) {
    if (claim->is_array() && one.is_string()) texts.push_back(one.get<std::string>());
  }
  return texts;
}

std::vector<std::string> groups_in(const json& claims, const node::oidc_options& options) {
  const json* const claim = find_claim(claims, options.groups_claim);
  if (claim == nullptr || !claim->is_object() || !options.groups_from_keys) {
    return list_claim(claims, options.groups_claim);
  }
  std::vector<std::string> keys;
  for (const auto& [key, value] : claim->items()) {
    if (!value.is_null() && value != false) keys.push_back(key);
  }
  return keys;
}

// If a person has too many groups, Entra ID replaces the claim with _claim_names or hasgroups.
access::groups_claim state_of_groups(const json& claims, const node::oidc_options& options) {
  const std::string_view name = options.groups_claim;
  const json* const claim = find_claim(claims, name);
  if (claim != nullptr && (claim->is_string() || claim->is_array())) {
    return access::groups_claim::present;
  }
  if (claim != nullptr && claim->is_object()) {
    return options.groups_from_keys ? access::groups_claim::present : access::groups_claim::object;
  }
  const bool omitted = member_in(claims, "_claim_names").contains(name) ||
                       (name == "groups" && claims.contains("hasgroups"));
  return omitted ? access::groups_claim::omitted : access::groups_claim::missing;
}

// Returns "" if the token contains no usable name.
std::string person_name(const json& claims) {
  const bool unverified =
      member_in(claims, "email_verified") == false || text_in(claims, "email_verified") == "false";
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
  for (const std::string_view claim : {"email", "preferred_username", "sub"}) {
    if (claim == "email" && unverified) continue;
    std::string name = text_in(claims, claim);
    const bool fits = !name.empty() && name.size() <= person_name_bytes_max;
    if (fits && std::ranges::none_of(name, is_control)) return name;
  }
  return {};
}

bool is_listed_audience(std::string_view audience, const node::oidc_options& expected) {
  const auto is_listed = [audience](std::string_view ours) { return trim(ours) == audience; };
  return !audience.empty() && std::ranges::any_of(split(expected.audience, ','), is_listed);
}

bool is_our_audience(std::string_view audience, const node::oidc_options& expected) {
  return !audience.empty() &&
         (audience == expected.client_id || audience == expected.cli_client_id ||
          is_listed_audience(audience, expected));
}

// Some providers list all related clients as audiences. The client that received the token is then
// in `azp`, or in `client_id` if the token is an access token (RFC 9068).
bool belongs_to_other_client(const json& claims, const node::oidc_options& expected) {
  const auto is_listed = [&](const std::string& name) {
    return is_listed_audience(name, expected);
  };
  const auto is_ours = [&](const std::string& name) { return is_our_audience(name, expected); };
  const auto clients = list_claim(claims, claims.contains("azp") ? "azp" : "client_id");
  return !std::ranges::all_of(clients, is_ours) &&
         std::ranges::none_of(list_claim(claims, "aud"), is_listed);
}

std::optional<http::refusal> check_claims(const json& claims, const node::oidc_options& expected,
                                          wall_time now) {
  if (text_in(claims, "iss") != expected.issuer) return denied::token_issuer;
  const auto is_ours = [&](const std::string& name) { return is_our_audience(name, expected); };
  if (std::ranges::none_of(list_claim(claims, "aud"), is_ours)) return denied::token_audience;
  if (belongs_to_other_client(claims, expected)) return denied::token_of_other_client;
  if (now >= time_claim(claims, "exp")) return denied::token_expired;
  if (now + issuer_ahead_max < time_claim(claims, "nbf")) return denied::token_early;
  return std::nullopt;
}

bool is_only_for_client(const json& claims, const node::oidc_options& expected) {
  const std::vector<std::string> audiences = list_claim(claims, "aud");
  const auto is_ours = [&](const std::string& name) { return is_our_audience(name, expected); };
  return std::ranges::count(audiences, expected.client_id) > 0 &&
         std::ranges::all_of(audiences, is_ours) &&
         (!claims.contains("azp") || text_in(claims, "azp") == expected.client_id);
}

// The provider has only just issued the token, so its `iat` claim shows the provider's time.
sign_in_failure clock_failure(const json& claims, wall_time now) {
  const auto seconds = (now - time_claim(claims, "iat")) / std::chrono::seconds(1);
  return {failure_kind::outage,
          std::string("the new ID token ") +
              (now >= time_claim(claims, "exp") ? "has already expired" : "is not valid yet") +
              ", and this node's clock is " + std::to_string(seconds < 0 ? -seconds : seconds) +
              (seconds < 0 ? " seconds behind" : " seconds ahead of") + " the provider's",
          "An administrator must synchronize both clocks, for example with NTP."};
}

sign_in_failure invalid_token(std::string_view cause, const char* remedy) {
  return {failure_kind::refused, std::string(cause), remedy};
}

sign_in_failure audience_failure(const json& claims, const node::oidc_options& expected) {
  std::string others;
  for (const std::string& name : list_claim(claims, "aud")) {
    if (!is_our_audience(name, expected)) others.append(others.empty() ? "" : ",").append(name);
  }
  return invalid_token("the ID token was issued for an audience other than -oidc.client-id" +
                           (others.empty() ? "" : " (" + excerpt(others, 300) + ")"),
                       "If the provider adds further audiences, an administrator must list them "
                       "in -oidc.audience. oklog then accepts all tokens for those audiences.");
}

std::string subject_hash(const json& claims) {
  return base64url(access::as_text(access::sha256(text_in(claims, "sub"))));
}

}  // namespace

node::sign_on::verdict check_token(std::string_view token, const key_set& keys,
                                   const node::oidc_options& expected, wall_time now) {
  if (token.size() > signed_token_bytes_max) return denied::token_too_long;
  std::string_view rest = token;
  const json header = parse_json(from_base64(take_until(rest, '.')).value_or(""));
  const json claims = parse_json(from_base64(take_until(rest, '.')).value_or(""));
  std::string name = person_name(claims);
  if (!header.is_object() || name.empty()) return denied::token_malformed;
  // Keys and URLs in the header (jwk, jku, x5c, x5u) are never used.
  const signature s{text_in(header, "alg"), text_in(header, "kid"), from_base64(rest).value_or("")};
  if ((s.algorithm != rs256 && s.algorithm != es256) || header.contains("crit")) {
    return denied::token_algorithm;
  }
  if (const auto no = check_claims(claims, expected, now)) return *no;
  if (!keys.has_signed(token.substr(0, token.rfind('.')), s)) return denied::token_signature;
  return access::person{std::move(name), groups_in(claims, expected), time_claim(claims, "exp"),
                        state_of_groups(claims, expected)};
}

bool needs_other_key(std::string_view token, const key_set& keys,
                     const node::oidc_options& expected, wall_time now) {
  const node::sign_on::verdict found = check_token(token, keys, expected, now);
  const auto* refusal = std::get_if<http::refusal>(&found);
  return refusal != nullptr && refusal->code == denied::token_signature.code;
}

sign_in_result<verified_user> check_id_token(std::string_view token, const key_set& keys,
                                             const node::oidc_options& expected,
                                             const token_binding& binding, wall_time now) {
  constexpr const char* check_client = "An administrator must check the client at the provider.";
  std::string_view rest = token.substr(0, signed_token_bytes_max);
  take_until(rest, '.');
  const json claims = parse_json(from_base64(take_until(rest, '.')).value_or(""));
  node::sign_on::verdict verdict = check_token(token, keys, expected, now);
  const auto* refusal = std::get_if<http::refusal>(&verdict);
  const std::string_view code = refusal != nullptr ? refusal->code : "";
  const bool complete = !text_in(claims, "sub").empty() && number_in(claims, "iat") > 0 &&
                        number_in(claims, "exp") > 0;
  if (code == denied::token_malformed.code || (!complete && code != denied::token_too_long.code)) {
    return invalid_token("the provider returned no ID token with the claims sub, iat and exp",
                         check_client);
  }
  if (code == denied::token_expired.code || code == denied::token_early.code ||
      now + issuer_ahead_max < time_claim(claims, "iat")) {
    return clock_failure(claims, now);
  }
  if (code == denied::token_signature.code) {
    return sign_in_failure{failure_kind::outage, std::string(refusal->sentence),
                           "Try again in a minute, when the node has fetched the issuer's keys."};
  }
  if (refusal != nullptr && code != denied::token_audience.code) {
    return invalid_token(refusal->sentence, check_client);
  }
  if (refusal != nullptr || !is_only_for_client(claims, expected)) {
    return audience_failure(claims, expected);
  }
  const bool is_first = binding.subject.empty();
  if ((is_first || claims.contains("nonce")) && text_in(claims, "nonce") != binding.nonce) {
    return invalid_token("the ID token's nonce belongs to another sign-in", "Sign in again.");
  }
  std::string subject = subject_hash(claims);
  if (!is_first && subject != binding.subject) {
    return invalid_token("the renewed ID token belongs to another user", "Sign in again.");
  }
  return verified_user{std::get<access::person>(std::move(verdict)), std::move(subject)};
}

sign_in_result<verified_user> with_user_info(verified_user user, const json& claims,
                                             const node::oidc_options& expected) {
  if (subject_hash(claims) != user.subject) {
    return invalid_token("the UserInfo response and the ID token have different sub claims",
                         "An administrator must check the client at the provider.");
  }
  // Providers that omit the groups from the ID token usually omit the user's name too.
  const bool is_unnamed = user.person.name == text_in(claims, "sub");
  if (is_unnamed) user.person.name = person_name(claims);
  const access::groups_claim state = state_of_groups(claims, expected);
  if (state == access::groups_claim::missing) return user;
  user.person.groups = groups_in(claims, expected);
  user.person.claim = state;
  return user;
}

}  // namespace oklog::signon
