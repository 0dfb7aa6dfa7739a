// An S3 client for one bucket. Keys are relative to the prefix, and need no escaping. Use the
// client only on the loop thread.
//
// At first, 16 requests run concurrently, and the limit grows to 64 while requests succeed. A 503,
// a 429, a timeout or a broken connection halves the limit, and the request is retried a few times
// with randomized exponential backoff. The client needs no conditional writes (rule B12).
//
// Error messages name the cause and never contain secrets. Besides `cancelled`, the codes are:
//   not_found    The object does not exist.
//   invalid      Retrying cannot help (credentials, permissions, region, bucket, archive, lock).
//   unavailable  The server was unreachable, slow or throttling on every attempt.
//   corruption   The response does not match the request.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "oklog/env/env.h"
#include "oklog/store/bucket_options.h"

namespace oklog::bucket {

struct entry {
  std::string key;
  std::uint64_t bytes = 0;
  wall_time modified{};   // According to the bucket's clock.
  bool archived = false;  // True if the object must be restored from an archive before reading.
};

// One version of an object, or a delete marker, in a bucket with versioning.
struct object_version {
  std::string key;
  std::string id;
  wall_time modified{};  // According to the bucket's clock.
  bool marker = false;
  bool latest = false;  // True if this is the latest version of its key.
  // Set if the server reports that this version was replaced or deleted. If it does not report
  // when, this is the time of the upload.
  std::optional<wall_time> retired = {};
};

struct listing {
  std::vector<entry> objects;        // Sorted by key.
  std::vector<std::string> folders;  // Each includes its trailing slash.
};

struct list_request {
  std::string prefix;
  std::string after = {};  // Only keys that sort after this key are listed.
  bool folders = false;    // If true, keys with a further slash are grouped into folders.
};

struct byte_range {
  std::uint64_t offset = 0;
  std::uint64_t size = 0;
};

struct fetched_range {
  std::string bytes;  // Shorter than requested only at the end of the object.
  std::uint64_t object_bytes = 0;
};

// These totals include retries.
struct traffic {
  std::uint64_t requests = 0;
  std::uint64_t failures = 0;
  std::uint64_t bytes_read = 0;
  std::uint64_t bytes_written = 0;
};

// The source of requests, such as one query. Connections are given to callers in round-robin order.
struct caller {
  traffic used;
  // True if a user is waiting. Requests then time out after a few seconds without any response, and
  // later requests fail immediately until the server responds to some other request.
  bool hurried = false;
};

struct failed_read {
  std::string key;
  error why;
};

class client {
 public:
  // Nothing is read or sent before the first request.
  client(env::environment env, client_options options);
  ~client();

  // `by` may be null. Otherwise, it must outlive the call.
  env::awaitable<result<listing>> list(list_request what, caller* by = nullptr);
  // Reads a whole object. Fails with `corruption` if the object is larger than `bytes_max`.
  env::awaitable<result<std::string>> get(std::string key, std::uint64_t bytes_max,
                                          caller* by = nullptr);
  // A range past the end returns the object's size and no bytes. REQUIRES: range.size > 0.
  env::awaitable<result<fetched_range>> get(std::string key, byte_range range,
                                            caller* by = nullptr);
  env::awaitable<result<>> put(std::string key, std::string body);
  // Uploads the first `bytes` of a file, which must not change because it is read twice, in chunks,
  // on the thread pool. A file that is too large for one PUT is sent as a multipart upload.
  env::awaitable<result<>> put(std::string key, env::file& body, std::uint64_t bytes);
  // Retries each part separately. A failed upload is aborted immediately or before the next upload.
  // The part size grows if there would be more than 10,000 parts. REQUIRES: bytes > 0.
  env::awaitable<result<>> put_in_parts(std::string key, env::file& body, std::uint64_t bytes,
                                        std::uint64_t part_bytes);
  // Succeeds if there is no such object.
  env::awaitable<result<>> remove(std::string key);

  // Requests the bucket's versioning status. Returns true if versioning is or ever was enabled.
  env::awaitable<result<bool>> get_versioning();
  // Lists all versions of the keys with the prefix, sorted by key and then oldest first. Fails with
  // `not_found` if the server does not implement this request.
  env::awaitable<result<std::vector<object_version>>> list_versions(std::string prefix);
  // Permanently deletes a version, but never bypasses an object lock. Succeeds if the version does
  // not exist. REQUIRES: `id` was returned by list_versions().
  env::awaitable<result<>> remove_version(std::string key, std::string id);
  // Returns true if get_versioning() or a delete marker has shown that the bucket keeps versions.
  // A version id proves nothing, because Cloudflare R2 sends one although it has no versioning.
  bool keeps_versions() const;

  const location& where() const;
  // Returns the bucket's time based on its last Date header, if there has been one (rule B10).
  std::optional<wall_time> clock() const;
  // Returns the error of the last request, or "" if it succeeded or the object did not exist.
  const std::string& trouble() const;
  // Returns the last failed read for a waiting user, until the object is read or found missing.
  const std::optional<failed_read>& unreadable() const;
  // Records that a search has found an object damaged.
  void note_damage(failed_read damage);
  // Returns the last such object for two minutes.
  std::optional<failed_read> recent_damage() const;
  const traffic& total() const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace oklog::bucket
