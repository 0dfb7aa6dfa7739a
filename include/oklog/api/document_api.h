// The documents of a cluster (document/document.h) over HTTP. Any node accepts a change, and
// answers once three nodes have it on disk, or all living nodes if there are fewer.
//
//   GET /documents/KIND
//       {"documents":[{"name":...,"version":...,"author":...,"written":RFC 3339,
//       "document":{...}} ...]}
//   GET /documents/KIND/NAME
//       One such object. With ?history=1: {"name":...,"versions":[...]}, newest first. Each version
//       also has "before", the version that it replaced. It may have "deleted":true instead of a
//       document, and "overruled":true if it was written during a network split and another won.
//   PUT /documents/KIND/NAME
//       The body is the document. Needs If-Match: VERSION, or If-None-Match: * for a new one.
//       200 the object; 400 the reason, with its place; 409 the object or deletion that is in force
//       instead; 504 not yet known to be on enough disks, but it may still come into force.
//   DELETE /documents/KIND/NAME
//       Needs If-Match: VERSION. 200 the version that deletes it; 404, 409, 504.
//
// Reading needs access to all topics; changing needs the admin role. Saved searches and boards are
// the exception (saved_documents.h): hidden ones are left out or answer 404, and one that the
// client may not change has "read_only":true. A feature may give its kinds routes with other
// rights. For the exchange between nodes see document_exchange_api.h.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "oklog/document/document.h"
#include "oklog/http/client.h"
#include "oklog/http/router.h"

namespace oklog::api {

class document_service {
 public:
  virtual ~document_service() = default;
  virtual const document::shelf& shelf() const = 0;
  // Whether this version supports the kind.
  virtual bool knows(std::string_view kind) const = 0;
  // Puts `next` in force, with the sender of `by` as its author. Errors: those of
  // document::shelf::write(); invalid (not valid for its kind); io and unavailable (nothing has
  // changed); timeout and cancelled (it is on too few disks, but may still come into force).
  virtual env::awaitable<result<document::edition>> write(const http::request& by,
                                                          document::title of,
                                                          document::edition next) = 0;
};

// `service` outlives the router.
void add_document_routes(http::router& routes, document_service& service);

// The text of a document as one client sees it; nothing if it is hidden.
using document_view = std::function<std::optional<std::string>(std::string_view text)>;
// For a client that has only some topics. Null if it may not read this kind.
using document_viewer =
    std::function<document_view(const access::principal& who, std::string_view kind)>;
// The routes of one path: it is read and, if it ends with "*", written.
void add_document_routes(http::router& routes, std::string_view path, document_service& service,
                         const document_viewer& viewer);

struct named_edition {
  std::string name;
  document::edition is;
};

// For commands. `node` is the base URL. Errors: invalid (with the node's reason), not_found,
// conflict (naming the version that is in force), unavailable, timeout.
env::awaitable<result<std::vector<named_edition>>> list_documents(http::client by, std::string node,
                                                                  std::string kind);
env::awaitable<result<named_edition>> read_document(http::client by, std::string node,
                                                    document::title of);
// Newest first, including deletions.
env::awaitable<result<std::vector<document::edition>>> read_history(http::client by,
                                                                    std::string node,
                                                                    document::title of);
// `before` is the version that it replaces; number 0 for a new document.
env::awaitable<result<named_edition>> write_document(http::client by, std::string node,
                                                     document::title of, std::string text,
                                                     document::version before);
env::awaitable<result<>> delete_document(http::client by, std::string node, document::title of,
                                         document::version before);

}  // namespace oklog::api
