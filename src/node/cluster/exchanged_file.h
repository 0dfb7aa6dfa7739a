// A file that nodes exchange until they all have the same contents. It is used for the roster, the
// documents and the erasures (which are a directory of files).
//
// This class serializes writes and schedules exchanges with peers. Its owner holds the contents,
// merges them and implements the protocol. A change takes effect and is sent to other nodes only
// after it is on disk. Use only on the event loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "oklog/cluster/member.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"

namespace oklog::node {

// Exchanges data in both directions with the peer whose API is at `api` ("host:port").
class exchange_protocol {
 public:
  virtual ~exchange_protocol() = default;

  // Fetches and merges the peer's data. Returns true if the peer is already up to date.
  virtual env::awaitable<result<bool>> pull(ulid peer, std::string api) = 0;
  // Makes the peer merge this node's data.
  virtual env::awaitable<result<>> push(ulid peer, std::string api) = 0;
  // Called when an exchange with a peer fails, and not again until that peer has responded.
  virtual void report_failure(const ulid& peer, const std::string& api, const error& why) = 0;
};

class exchanged_file {
 public:
  static constexpr duration shortest_pause = std::chrono::milliseconds(200);
  static constexpr duration longest_pause = std::chrono::seconds(5);

  // `protocol` must outlive this object.
  exchanged_file(env::environment env, const char* name, exchange_protocol& protocol)
      : env_(env), name_(name), protocol_(protocol), written_(env.loop) {}

  // Must be called before the first change.
  void set_directory(std::string dir) { dir_ = std::move(dir); }
  const std::string& directory() const { return dir_; }
  std::string path() const { return dir_ + "/" + name_; }

  // The steps of one change. No other change runs between them.
  struct change_steps {
    // Runs first, on the event loop, and may be null. Returning false cancels the change.
    std::function<bool()> prepare;
    // Runs in the thread pool. Returns the file's new contents, or nullopt if they are unchanged.
    std::function<result<std::optional<std::string>>()> encode;
    // Replaces `encode` for an owner that writes its own files. Returns false if nothing changed.
    std::function<result<bool>()> write;
    // Runs on the event loop after the new contents are on disk.
    std::function<void()> commit;
  };
  // Returns true if the file was written. Fails with `cancelled`, or an `encode` or disk error.
  env::awaitable<result<bool>> change(const change_steps& steps);
  bool writing() const { return writing_; }
  // Returns a counter that increases with each write.
  std::uint64_t version() const { return version_; }

  // Returns the peers that the owner has marked as up to date by calling confirm().
  const std::set<ulid>& confirmed() const { return confirmed_; }
  void confirm(const ulid& peer) { confirmed_.insert(peer); }
  void clear_confirmed() { confirmed_.clear(); }

  // Exchanges data with a few random peers, preferring those that are not confirmed or failing.
  env::awaitable<void> exchange_with_some(std::vector<cluster::member> peers);
  // Waits until the next exchange is due or `news` is signaled. Unless `fixed` is set, the interval
  // doubles each time, and resets to the minimum after a write or a call to confirm().
  env::awaitable<void> pause(env::event& news, std::optional<duration> fixed);

  struct spread_rules {
    std::function<std::vector<cluster::member>()> peers;  // Returns the live peers. Called often.
    duration patience{};
    bool to_all = false;  // If true, pushes to all peers instead of stopping at three nodes.
    std::size_t pushes_at_once = 5;
    duration pause_after_failure{};
    // If a peer in another site is up, at least one such peer must confirm the change.
    std::function<bool(const ulid&)> in_other_site;
    // If set, spreading continues until this accepts the peers that have saved the change.
    std::function<bool(const std::set<ulid>&)> suffices;
  };
  struct spread_outcome {
    std::set<ulid> saved;   // The peers that have saved the data.
    result<> enough_disks;  // Fails with `timeout` if too few nodes have saved it.
  };
  // Pushes this node's data until it is on disk on three nodes, or on all live nodes if there are
  // fewer.
  env::awaitable<spread_outcome> spread(const spread_rules& rules);

 private:
  struct spreading;  // Tracks the progress of one spread() call.

  env::awaitable<void> spread_to(ulid peer, std::string api, spreading& what);
  env::awaitable<void> exchange_with(ulid peer, std::string api);

  env::environment env_;
  const char* name_;
  exchange_protocol& protocol_;
  std::string dir_;
  bool writing_ = false;
  env::event written_;  // Signaled when a write ends, even if it failed.
  std::uint64_t version_ = 0;
  std::set<ulid> confirmed_;
  std::set<ulid> failing_;  // Peers whose failure has already been reported.
  duration pause_ = shortest_pause;
  std::uint64_t progress_at_last_pause_ = 0;
};

}  // namespace oklog::node
