// Lists of entries (query/entry_list.h), which questions name with list=NAME.
//
//   PUT /store/lists/NAME   The body is the canonical text, and NAME its SHA-256. The node keeps
//                           it, and lets the other nodes fetch it. 200 {"entries":N,"bytes":N};
//                           429: lists that are in use fill the room
//   GET /store/lists/NAME   The same answer if a node has the list; this one has it then, too. The
//                           entries are never given out. from=ULID: the member to ask first
//
// With for=alert, which needs `admin`, the list takes room of the alerts instead of the searches.
// An older version answers 404.
#pragma once

#include <optional>
#include <string>

#include "oklog/base/ulid.h"
#include "oklog/http/client.h"
#include "oklog/http/router.h"
#include "oklog/query/entry_list.h"

namespace oklog::api {

enum class list_use { search, alert };

// Parses a canonical text, and names it. Blocks. Error: invalid.
result<list_ptr> named_list(std::string text);

class list_service {
 public:
  virtual ~list_service() = default;
  // From memory, the disk, or another node. Errors: invalid (no node has it), busy, unavailable,
  // no_space, io.
  virtual env::awaitable<result<list_ptr>> find(std::string name, list_use use,
                                                std::optional<ulid> from) = 0;
  virtual env::awaitable<result<list_ptr>> take(std::string name, std::string text,
                                                list_use use) = 0;
};

// `lists` outlives the router.
void add_list_routes(http::router& routes, list_service& lists);

// `node` is a base URL. Errors: not_found (an older version), invalid (with the node's reason),
// busy, unavailable, timeout, cancelled.
env::awaitable<result<>> send_list(http::client by, const std::string& node, const list_ptr& list,
                                   list_use use);
// Makes the node fetch the list from the member `from`.
env::awaitable<result<>> announce_list(http::client by, const std::string& node,
                                       const std::string& name, list_use use, ulid from);

}  // namespace oklog::api
