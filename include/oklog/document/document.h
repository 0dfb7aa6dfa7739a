// Named, versioned documents, such as managed outputs and alerts, configure the whole cluster.
// Every node stores all of them. A merge takes the union of the versions, so all nodes end up with
// the same history and current version, regardless of the order of merges. This code does no I/O.
#pragma once

#include <array>
#include <bitset>
#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/hash.h"
#include "oklog/base/result.h"
#include "oklog/base/ulid.h"

namespace oklog::document {

inline constexpr std::size_t documents_max = 10'000;  // Excludes deleted documents.
inline constexpr std::size_t names_max = 50'000;      // Includes deleted documents.
inline constexpr std::size_t text_bytes_max = std::size_t{64} * 1024;
inline constexpr std::size_t bytes_max = std::size_t{16} * 1024 * 1024;  // Current versions only.
inline constexpr std::size_t versions_kept = 20;  // Per document. A final deletion never expires.
inline constexpr std::size_t past_bytes_max = std::size_t{8} * 1024 * 1024;  // All old versions.

// Any user with read access may write saved searches and dashboards. These have separate limits, so
// that they cannot crowd out other kinds of documents or their history.
inline constexpr std::string_view search_kind = "search";
inline constexpr std::string_view dashboard_kind = "board";
inline bool is_saved_kind(std::string_view kind) {
  return kind == search_kind || kind == dashboard_kind;
}
inline constexpr std::size_t saved_documents_max = 1000;
inline constexpr std::size_t saved_names_max = 10'000;
inline constexpr std::size_t saved_bytes_max = std::size_t{4} * 1024 * 1024;
inline constexpr std::size_t saved_past_bytes_max = std::size_t{2} * 1024 * 1024;

// If two versions are written during a network partition, the higher one wins on every node.
struct version {
  std::uint64_t number = 0;  // One more than the highest number its writer saw. 0 means none.
  ulid id;
  friend auto operator<=>(const version&, const version&) = default;
};
inline constexpr std::uint64_t version_number_max = 1ULL << 53;
std::string format(const version& v);  // "7.01KAHX..."
result<version> parse_version(std::string_view text);

struct edition {
  version at;
  version before;  // The version that the writer intended to replace.
  ulid born;       // The ID of the first version that used the document's current runtime state.
  std::string author;  // A name from the access file, or a network address.
  std::uint64_t written_ms = 0;
  bool deleted = false;  // If true, `text` is empty.
  std::string text;      // JSON
  friend auto operator<=>(const edition&, const edition&) = default;
};

// Returns true if `name` matches [A-Za-z0-9][A-Za-z0-9_.-]* and has at most 64 bytes.
bool valid_name(std::string_view name);

// Checks that `text` is one JSON object. Fails with `errc::invalid` ("line 3, column 7: ...").
result<> check_object(std::string_view text);

// Returns true if the document's JSON has "paused": true.
bool is_paused(std::string_view text);

struct title {
  std::string kind;  // "transfer", "alert"
  std::string name;
  friend auto operator<=>(const title&, const title&) = default;
};

// Documents are hashed into slices so that two nodes need to exchange only the slices that differ.
inline constexpr std::size_t slices = 256;
using slice_set = std::bitset<slices>;
using slice_digests = std::array<hash128, slices>;
std::size_t slice_of(const title& t);
hash128 digest_of(const slice_digests& all);

class document_set {
 public:
  // Returned pointers are valid until the next change.

  // Returns the current version, or null if the document does not exist or was deleted.
  const edition* find(const title& of) const;
  // Like find(), but may return a version that marks a deletion.
  const edition* newest(const title& of) const;
  // Returns the current versions of all documents of one kind, keyed by name.
  std::map<std::string, const edition*> all(std::string_view kind) const;
  // Like all(), but includes deleted documents.
  std::map<std::string, const edition*> all_newest(std::string_view kind) const;
  // Returns up to `versions_kept` versions, including deletions, with the newest first.
  std::vector<edition> history(const title& of) const;

  // Makes `next` the current version and fills in its `at` and `born`. It gets a new `born` if the
  // name was unused or `keeps_state` is false. Fails with `conflict` unless `next.before` is the
  // current version (or empty if there is none), with `not_found` if there is nothing to delete,
  // with `invalid` for a bad name or size, and with `no_space` if a limit above is reached.
  result<edition> write(const title& of, edition next, const ulid& fresh, bool keeps_state = true);
  // Merges in the versions from `other`, and returns true if anything changed.
  bool merge(const document_set& other);

  // Returns true if old versions may have been dropped for lack of space, either here or on a node
  // built from commit d87743d, where all kinds share one limit. Nodes' histories could then differ.
  bool past_is_full() const;

  // Returns one hash per slice. The hashes depend only on the documents in each slice.
  slice_digests digests() const;
  hash128 digest() const { return digest_of(digests()); }
  document_set only(const slice_set& which) const;
  // Returns as many slices of `which` as fit in `bytes`, but at least one non-empty slice.
  slice_set first_of(const slice_set& which, std::size_t bytes) const;
  bool empty() const { return documents_.empty(); }
  std::size_t size() const { return documents_.size(); }  // Includes deleted documents.

  std::string to_json() const;
  // Validates the input. Fails with `corruption`, or with `invalid` if a newer version wrote it.
  static result<document_set> parse(std::string_view json);

  friend bool operator==(const document_set&, const document_set&) = default;

 private:
  result<> has_room(const title& of, const edition& next) const;
  void forget_past();

  std::map<title, std::vector<edition>> documents_;  // Newest first. Never empty.
};

// Returns the versions that lost to a concurrent write, which means that they are not ancestors of
// the current version. `history` must be sorted newest first.
std::vector<version> overruled(const std::vector<edition>& history);

}  // namespace oklog::document
