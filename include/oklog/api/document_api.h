// The HTTP API for the cluster's replicated documents (see document/document.h). Any node accepts a
// change. It responds once the change is on disk on three nodes, or on all live nodes if fewer.
//
//   GET /documents/KIND
//       {"documents":[{"name":...,"version":...,"author":...,"written":RFC 3339,
//       "document":{...}} ...]}
//   GET /documents/KIND/NAME
//       Returns one document. ?history=1 returns {"name":...,"versions":[...]}, newest first. In
//       each version, "before" is the version that it replaced. A deletion has "deleted":true.
//       A version that lost a conflict during a network split has "overruled":true.
//   PUT /documents/KIND/NAME
//       Stores the body. Requires If-Match: VERSION, or If-None-Match: * for a new document.
//       Returns 200 with the document, 400 with the error and its position, or 409 with the current
//       version. A 504 means that replication is unconfirmed, but the change may still take effect.
//   DELETE /documents/KIND/NAME
//       Requires If-Match: VERSION. Returns 200 with the deletion's version, or 404, 409 or 504.
//
// Reading requires access to all topics, and writing requires the admin role. Saved searches and
// dashboards have their own rules (see saved_documents.h). Hidden documents are omitted or return
// 404, and a document that the client may not change has "read_only":true. A feature may add routes
// with different permissions. For replication between nodes, see document_exchange_api.h.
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
  virtual const document::document_set& document_set() const = 0;
  // Returns true if this version of oklog supports documents of this kind.
  virtual bool knows(std::string_view kind) const = 0;
  // Stores `next` as the current version, with the client of `by` as its author. Fails with
  // `invalid` if the content is invalid, or with any error of document::shelf::write(). After `io`
  // or `unavailable`, nothing has changed. After `timeout` or `cancelled`, too few nodes have
  // confirmed the change, but it may still take effect.
  virtual env::awaitable<result<document::edition>> write(const http::request& by,
                                                          document::title of,
                                                          document::edition next) = 0;
};

// `service` must outlive the router.
void add_document_routes(http::router& routes, document_service& service);

// Returns the text of a document as shown to one client, or nullopt if the document is hidden.
using document_view = std::function<std::optional<std::string>(std::string_view text)>;
// Creates the view for a topic-restricted client. Returns null if the client may not read `kind`.
using document_viewer =
    std::function<document_view(const access::principal& who, std::string_view kind)>;
// Adds a route for reading `path`. If the path ends with "*", also adds routes for writing.
void add_document_routes(http::router& routes, std::string_view path, document_service& service,
                         const document_viewer& viewer);

struct named_edition {
  std::string name;
  document::edition is;
};

// Client functions for commands. `node` is the base URL. They fail with `invalid` (with the node's
// message), `not_found`, `conflict` (with the current version), `unavailable` or `timeout`.
env::awaitable<result<std::vector<named_edition>>> list_documents(http::client by, std::string node,
                                                                  std::string kind);
env::awaitable<result<named_edition>> read_document(http::client by, std::string node,
                                                    document::title of);
// Returns the document's versions, including deletions, with the newest first.
env::awaitable<result<std::vector<document::edition>>> read_history(http::client by,
                                                                    std::string node,
                                                                    document::title of);
// `before` is the version to replace. For a new document, its number must be 0.
env::awaitable<result<named_edition>> write_document(http::client by, std::string node,
                                                     document::title of, std::string text,
                                                     document::version before);
env::awaitable<result<>> delete_document(http::client by, std::string node, document::title of,
                                         document::version before);

}  // namespace oklog::api
