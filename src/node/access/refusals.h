// Why access control refuses a request or a sender. Codes never change; tests/data/node_codes.json
// lists them for the page's tests.
//
// Released pages and commands look for these words, so they must stay: "a token is needed",
// "not all of one", "expired", and "your line of the access file" at the start.
#pragma once

#include <array>

#include "oklog/http/refusals.h"

namespace oklog::node::denied {

inline constexpr http::refusal token_missing{401, "a token is needed", "token_missing"};
inline constexpr http::refusal token_unknown{401, "the token is not in the access file",
                                             "token_unknown"};
inline constexpr http::refusal token_malformed{
    401, "this is not a token, or not all of one: create one with \"oklog token\"",
    "token_malformed"};
inline constexpr http::refusal token_expired{401, "the token has expired", "token_expired"};
inline constexpr http::refusal too_many_attempts{
    429, "too many attempts with this invalid token: wait a minute", "too_many_attempts"};
inline constexpr http::refusal needs_watch{
    403, "your line of the access file does not allow this: it needs watch, read or admin",
    "needs_watch"};
inline constexpr http::refusal needs_read{
    403, "your line of the access file does not allow this: it needs read or admin", "needs_read"};
inline constexpr http::refusal needs_alert{
    403, "your line of the access file does not allow this: it needs alert or admin",
    "needs_alert"};
inline constexpr http::refusal needs_write{
    403, "your line of the access file does not allow this: it needs write or admin",
    "needs_write"};
inline constexpr http::refusal needs_admin{
    403, "your line of the access file does not allow this: it needs admin", "needs_admin"};
inline constexpr http::refusal nodes_only{
    403, "only nodes of the cluster, and admins with a token, may do this", "nodes_only"};
using http::page_needs_known_host;
using http::page_needs_token;
inline constexpr http::refusal clock_skew{
    401, "the clocks of these two nodes are over 10 minutes apart: correct the one that is wrong",
    "clock_skew"};
inline constexpr http::refusal body_not_signed{
    403, "the request body does not match the node's proof", "body_not_signed"};

inline constexpr std::array all{
    token_missing,    token_unknown, token_malformed, token_expired,         too_many_attempts,
    needs_watch,      needs_read,    needs_write,     needs_admin,           nodes_only,
    page_needs_token, clock_skew,    body_not_signed, page_needs_known_host, needs_alert};

}  // namespace oklog::node::denied
