// The errors that access control returns. Their codes must never change, and are listed in
// tests/data/node_codes.json for the web UI's tests.
//
// Released web UIs and commands match these phrases, so they must stay: "a token is needed", "not
// all of one", "expired", and the prefix "your line of the access file".
#pragma once

#include <array>

#include "oklog/http/refusals.h"

namespace oklog::node::denied {

inline constexpr http::refusal token_missing{401, "a token is needed", "token_missing"};
// This is a more detailed form of token_missing, so it has the same code and is not in `all`.
inline constexpr http::refusal certificate_unknown{
    401,
    "a token is needed, because the access file has no cert: entry for the common name in the "
    "client's certificate",
    "token_missing"};
inline constexpr http::refusal token_unknown{401, "the token is not in the access file",
                                             "token_unknown"};
inline constexpr http::refusal token_malformed{
    401,
    "the value sent is not a token, or not all of one. Check that you copied it completely, or "
    "create a token with \"oklog token\"",
    "token_malformed"};
inline constexpr http::refusal token_expired{401, "the token has expired", "token_expired"};
inline constexpr http::refusal too_many_attempts{
    429,
    "there have been too many attempts with this invalid token. Wait a minute before you try again",
    "too_many_attempts"};
inline constexpr http::refusal needs_watch{
    403,
    "your line of the access file does not allow this request, which requires the watch, read or "
    "admin permission",
    "needs_watch"};
inline constexpr http::refusal needs_read{403,
                                          "your line of the access file does not allow this "
                                          "request, which requires the read or admin permission",
                                          "needs_read"};
inline constexpr http::refusal needs_alert{403,
                                           "your line of the access file does not allow this "
                                           "request, which requires the alert or admin permission",
                                           "needs_alert"};
inline constexpr http::refusal needs_write{403,
                                           "your line of the access file does not allow this "
                                           "request, which requires the write or admin permission",
                                           "needs_write"};
inline constexpr http::refusal needs_admin{
    403,
    "your line of the access file does not allow this request, which requires the admin permission",
    "needs_admin"};
inline constexpr http::refusal nodes_only{
    403, "only nodes of the cluster and admins with a token may make this request", "nodes_only"};
using http::page_needs_known_host;
using http::page_needs_token;
inline constexpr http::refusal clock_skew{
    401,
    "the clocks of these two nodes are more than 10 minutes apart. Correct the clock that is wrong",
    "clock_skew"};
inline constexpr http::refusal body_not_signed{
    403, "the request body does not match the node's signature", "body_not_signed"};

// Sign-on
inline constexpr http::refusal no_sign_on{
    401, "single sign-on is not enabled on this node, because it was started without -oidc.issuer",
    "no_sign_on"};
inline constexpr http::refusal token_too_long{
    401, "the token is longer than 16 KiB. Configure its issuer to include fewer groups",
    "token_too_long"};
inline constexpr http::refusal token_algorithm{
    401, "the token is not signed with plain RS256 or ES256", "token_algorithm"};
inline constexpr http::refusal token_issuer{401, "the token's issuer does not match -oidc.issuer",
                                            "token_issuer"};
inline constexpr http::refusal token_audience{
    401, "the token's audience does not match -oidc.audience", "token_audience"};
// This is a more detailed form of token_audience, so it has the same code and is not in `all`.
inline constexpr http::refusal token_of_other_client{
    401,
    "the token was issued to another application. To accept that application's tokens, add its "
    "client ID to -oidc.audience",
    "token_audience"};
inline constexpr http::refusal token_early{
    401, "the token is not valid yet. Check that the clocks of the node and the issuer agree",
    "token_early"};
inline constexpr http::refusal token_signature{
    401, "the token is not signed by a known key of the issuer", "token_signature"};
inline constexpr http::refusal needs_group{
    403, "none of the groups in your token is in the access file", "needs_group"};
// The authorizer appends the name of the claim to this sentence.
inline constexpr http::refusal needs_groups_claim{
    403,
    "your token lists no groups. Configure the issuer to add them, or correct -oidc.groups-claim. "
    "The token has no claim named",
    "needs_groups_claim"};
// This is a more detailed form of needs_groups_claim, so it has the same code and is not in `all`.
inline constexpr http::refusal needs_groups_list{
    403,
    "the claim that -oidc.groups-claim selects is an object instead of a list. To use its keys as "
    "groups, set -oidc.groups-from-keys on the nodes",
    "needs_groups_claim"};
inline constexpr http::refusal needs_fewer_groups{
    403,
    "the issuer omitted the groups from your token because you belong to too many. Configure it to "
    "include only the groups that are assigned to this application",
    "needs_fewer_groups"};
inline constexpr http::refusal session_expired{
    401, "your session must be renewed. Open the web UI, and then try again", "session_expired"};
inline constexpr http::refusal session_ended{401, "your session has ended. Sign in again",
                                             "session_ended"};
inline constexpr http::refusal page_needs_header{
    403, "a change that is made with a session cookie needs the Origin and X-Oklog-Csrf headers",
    "page_needs_header"};

inline constexpr std::array all{
    token_missing,    token_unknown,   token_malformed,  token_expired,         too_many_attempts,
    needs_watch,      needs_read,      needs_write,      needs_admin,           nodes_only,
    page_needs_token, clock_skew,      body_not_signed,  page_needs_known_host, needs_alert,
    no_sign_on,       token_too_long,  token_algorithm,  token_issuer,          token_audience,
    token_early,      token_signature, needs_group,      needs_groups_claim,    needs_fewer_groups,
    session_expired,  session_ended,   page_needs_header};

}  // namespace oklog::node::denied
