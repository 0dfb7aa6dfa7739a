// The routes and client with which nodes replicate documents (see document/document.h). A node only
// pulls documents, and only from addresses that it learned through gossip. An outsider therefore
// cannot push unvalidated documents, even if the cluster has no access file.
//
//   GET /documents/_exchange[?unless=HASH]
//       Returns the concatenated hashes of all slices, or 304 if their combined digest is HASH.
//   GET /documents/_exchange?slices=SET
//       Returns the documents in as many of these slices as fit, and lists those slices in
//       X-Oklog-Slices. SET is a bitmap of 64 hex digits that starts with the first slice.
//   POST /documents/_exchange?from=ULID
//       Makes the receiver fetch changes from the given node. Returns 200 once the changes are on
//       the receiver's disk, or 503 on failure.
//
// 200 and 304 responses have the node's ID in X-Oklog-Node. Versions without documents return 404.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "oklog/document/document.h"
#include "oklog/env/env.h"
#include "oklog/http/client.h"
#include "oklog/http/router.h"

namespace oklog::api {

// The size limit for a response. Only a response with a single slice of documents may exceed it.
inline constexpr std::size_t exchange_bytes = std::size_t{1} << 20;
inline constexpr std::uint64_t exchange_bytes_max = std::uint64_t{32} << 20;

// A snapshot of the documents that have been saved to disk.
struct written_documents {
  explicit written_documents(document::document_set s)
      : all(std::move(s)), slices(all.digests()), digest(document::digest_of(slices)) {}
  document::document_set all;
  document::slice_digests slices;
  hash128 digest;
};
using written_documents_ptr = std::shared_ptr<const written_documents>;

class document_exchange {
 public:
  virtual ~document_exchange() = default;
  virtual ulid node() const = 0;
  virtual written_documents_ptr written() const = 0;  // Never null.
  // Fetches the documents of node `from` and saves them to disk. Fails with `not_found` if the node
  // is unknown, with `busy`, or with an error from document_peer_client.
  virtual env::awaitable<result<>> fetch_from(ulid from) = 0;
};

// `service` must outlive the router.
void add_document_exchange_routes(http::router& routes, document_exchange& service);

// `api` is always "host:port". The methods fail with `conflict` if a different node responds,
// `not_found` if the peer is too old, or `corruption`, `unavailable`, `timeout` or `cancelled`.
class document_peer_client {
 public:
  explicit document_peer_client(env::environment env);

  // Returns the slice hashes of node `of`, or nullopt if that node's documents match `ours`.
  env::awaitable<result<std::optional<document::slice_digests>>> look(
      std::string api, ulid of, const written_documents& ours);
  struct some {
    document::document_set documents;
    document::slice_set slices;  // The slices that were sent in full.
  };
  env::awaitable<result<some>> fetch(std::string api, ulid of, document::slice_set slices);
  // Makes node `to` fetch the documents of node `from`, and waits until it has saved them.
  env::awaitable<result<>> tell(std::string api, ulid to, ulid from);

 private:
  http::client client_;
};

}  // namespace oklog::api
