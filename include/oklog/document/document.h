// Named, versioned documents that configure the whole cluster, such as standing queries and alerts.
// Every node keeps all of them. Merging is a union of versions, so all nodes end up with the same
// versions and the same one in force, in whatever order they exchange them. Pure.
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

inline constexpr std::size_t documents_max = 10'000;  // in force
inline constexpr std::size_t names_max = 50'000;      // deleted ones, too
inline constexpr std::size_t text_bytes_max = std::size_t{64} * 1024;
inline constexpr std::size_t bytes_max = std::size_t{16} * 1024 * 1024;  // of those in force
inline constexpr std::size_t versions_kept = 20;  // per document; a final deletion is kept forever
inline constexpr std::size_t past_bytes_max = std::size_t{8} * 1024 * 1024;  // of all old versions

// Every reader may write saved searches and boards. They do not count towards the limits above and
// have these instead, so that they cannot crowd out the other kinds or their history.
inline constexpr std::string_view search_kind = "search";
inline constexpr std::string_view board_kind = "board";
inline bool is_saved_kind(std::string_view kind) {
  return kind == search_kind || kind == board_kind;
}
inline constexpr std::size_t saved_documents_max = 1000;
inline constexpr std::size_t saved_names_max = 10'000;
inline constexpr std::size_t saved_bytes_max = std::size_t{4} * 1024 * 1024;
inline constexpr std::size_t saved_past_bytes_max = std::size_t{2} * 1024 * 1024;

// If two are written during a network split, the higher one wins everywhere.
struct version {
  std::uint64_t number = 0;  // one more than the highest that its writer saw; 0: no version
  ulid id;
  friend auto operator<=>(const version&, const version&) = default;
};
inline constexpr std::uint64_t version_number_max = 1ULL << 53;
std::string format(const version& v);  // "7.01KAHX..."
result<version> parse_version(std::string_view text);

struct edition {
  version at;
  version before;  // the version that it was meant to replace
  ulid born;       // Identifies the saved state. It is the id of the first version that used it.
  std::string author;  // a name from the access file, or an address
  std::uint64_t written_ms = 0;
  bool deleted = false;  // then there is no text
  std::string text;      // JSON
  friend auto operator<=>(const edition&, const edition&) = default;
};

// [A-Za-z0-9][A-Za-z0-9_.-]*, at most 64 bytes.
bool valid_name(std::string_view name);

// Whether the text is one JSON object. Error: invalid, "line 3, column 7: ...".
result<> check_object(std::string_view text);

// Whether its member "paused" is true.
bool is_paused(std::string_view text);

struct title {
  std::string kind;  // "transfer", "alert"
  std::string name;
  friend auto operator<=>(const title&, const title&) = default;
};

// Documents are hashed into slices, and two nodes exchange only the slices that differ.
inline constexpr std::size_t slices = 256;
using slice_set = std::bitset<slices>;
using slice_digests = std::array<hash128, slices>;
std::size_t slice_of(const title& t);
hash128 digest_of(const slice_digests& all);

class shelf {
 public:
  // Returned pointers are valid until the next change.

  // The version in force; null if there is none, or if it is a deletion.
  const edition* find(const title& of) const;
  // The same, but it may be a deletion.
  const edition* newest(const title& of) const;
  // Those of a kind that are in force, by name.
  std::map<std::string, const edition*> all(std::string_view kind) const;
  // The same, including deletions.
  std::map<std::string, const edition*> all_newest(std::string_view kind) const;
  // Newest first, deletions too; at most versions_kept.
  std::vector<edition> history(const title& of) const;

  // Puts a new version in force, and fills in its `at` and `born`. `next.before` must be the
  // version in force, or empty if there is none. Errors: conflict (it is not), not_found (nothing
  // to delete), invalid (name, size), no_space (the limits above). The new version gets a new
  // `born` if the name was free, or if `keeps_state` is false.
  result<edition> write(const title& of, edition next, const ulid& fresh, bool keeps_state = true);
  // True if this shelf has changed.
  bool merge(const shelf& other);

  // Whether old versions take so much room that some may have been dropped, here or on a node of
  // d87743d, which has one limit for all kinds. Such nodes would then keep different ones.
  bool past_is_full() const;

  // Equal if the contents are equal.
  slice_digests digests() const;
  hash128 digest() const { return digest_of(digests()); }
  shelf only(const slice_set& which) const;
  // The slices of `which` that fit into `bytes`; at least one that is not empty.
  slice_set first_of(const slice_set& which, std::size_t bytes) const;
  bool empty() const { return documents_.empty(); }
  std::size_t size() const { return documents_.size(); }  // deleted ones, too

  std::string to_json() const;
  // Validates everything. Errors: corruption; invalid if a newer version wrote it.
  static result<shelf> parse(std::string_view json);

  friend bool operator==(const shelf&, const shelf&) = default;

 private:
  result<> has_room(const title& of, const edition& next) const;
  void forget_past();

  std::map<title, std::vector<edition>> documents_;  // newest first, never empty
};

// The versions that lost against a concurrent write: the one in force does not descend from them.
// `history`: newest first.
std::vector<version> overruled(const std::vector<edition>& history);

}  // namespace oklog::document
