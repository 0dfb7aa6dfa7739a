// The revisions of the protocol that are served. Up to 2025-11-25 a client begins with
// `initialize`; since 2026-07-28 there is no handshake, and each request names its revision in
// `_meta`.
#pragma once

#include <optional>
#include <string_view>

#include "features/mcp/protocol/json_rpc.h"
#include "oklog/http/message.h"

namespace oklog::mcp {

// The newest first.
ordered_json supported_revisions();
// What `initialize` answers: the revision that was asked for, or else the newest with a handshake.
std::string_view negotiate_revision(std::string_view asked);

bool is_stateless(const rpc_message& request);
// Why a request does not fit its revision, or the headers that it came with (null: there are none).
std::optional<rpc_error> check_revision(const rpc_message& request,
                                        const http::header_list* headers);

}  // namespace oklog::mcp
