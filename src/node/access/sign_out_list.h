// Lists the web UI sessions that were ended before they expired (rule K79). Lists can be merged in
// any order, and no operation other than expiry ever revives a session. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "oklog/base/time.h"

namespace oklog::node {

struct session_identity {
  std::string user;
  std::string id;  // Any text that distinguishes the session from the user's other sessions.
  wall_time began{};
};

class sign_out_list {
 public:
  // Each user belongs to one of `shards` lists. These limits keep the history of all lists near
  // 3 MB, so that it cannot displace the history of all other documents.
  static constexpr std::size_t shards = 32;
  static constexpr std::size_t entries_max = 128;
  static constexpr std::size_t user_entries_max = 32;

  static std::size_t shard_of(std::string_view user);
  static sign_out_list parse(std::string_view text);  // Skips invalid entries.
  std::string to_json() const;

  bool has_ended(const session_identity& session) const;
  // Returns the earliest time from `now` on at which a new session of the user may begin.
  wall_time next_start(std::string_view user, wall_time now) const;
  // Returns true if this list ends every session that `other` ends.
  bool includes(const sign_out_list& other) const;

  // Returns true if the user has reached the limit, so that all their sessions were ended.
  bool end(const session_identity& session, wall_time now);
  void end_all(std::string_view user, wall_time now);
  void merge(const sign_out_list& other);
  // Removes the entries that are redundant, or whose sessions have expired.
  void prune(wall_time now);
  // Replaces entries with broader ones until the list fits. Returns true if it had to do so.
  bool shrink();

 private:
  std::int64_t cutoff(std::string_view key) const;
  void raise(const std::string& key, std::int64_t began_ms);
  void remove_redundant();

  // An entry ends the sessions under its key that began at or before its Unix time. The key is
  // "USER.SESSION" for one session, "USER" for one user, or "" for every user in this list.
  std::map<std::string, std::int64_t, std::less<>> entries_;
};

}  // namespace oklog::node
