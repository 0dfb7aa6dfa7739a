// A file that nodes exchange until all have the same contents: the roster, the documents, and
// (as a directory of files) the erasures.
//
// This class writes changes one at a time, and decides whom to exchange with and when. Its owner
// holds the contents, merges them, and speaks the protocol. A change takes effect, and is sent to
// others, only once it is on disk. Loop thread only.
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

// The two halves of an exchange with the peer whose API is at `api` ("host:port").
class exchange_protocol {
 public:
  virtual ~exchange_protocol() = default;

  // Merges what the peer has. True: it needs nothing from us.
  virtual env::awaitable<result<bool>> pull(ulid peer, std::string api) = 0;
  // Makes the peer merge what we have.
  virtual env::awaitable<result<>> push(ulid peer, std::string api) = 0;
  // Called once, until the peer answers again.
  virtual void report_failure(const ulid& peer, const std::string& api, const error& why) = 0;
};

class exchanged_file {
 public:
  static constexpr duration shortest_pause = std::chrono::milliseconds(200);
  static constexpr duration longest_pause = std::chrono::seconds(5);

  // `protocol` outlives it.
  exchanged_file(env::environment env, const char* name, exchange_protocol& protocol)
      : env_(env), name_(name), protocol_(protocol), written_(env.loop) {}

  // Must come before the first change.
  void set_directory(std::string dir) { dir_ = std::move(dir); }
  const std::string& directory() const { return dir_; }
  std::string path() const { return dir_ + "/" + name_; }

  // No other change runs between these steps.
  struct change_steps {
    // On the loop; may be null. False: nothing changes.
    std::function<bool()> prepare;
    // On the pool: the new text of the file, or nothing if it stays as it is.
    std::function<result<std::optional<std::string>>()> encode;
    // On the pool, instead of `encode`, for an owner that writes its own files. False: no change.
    std::function<result<bool>()> write;
    // On the loop, once that text is on disk.
    std::function<void()> commit;
  };
  // True: the file was written. Errors: cancelled, those of `encode`, those of the disk.
  env::awaitable<result<bool>> change(const change_steps& steps);
  bool writing() const { return writing_; }
  // Goes up with each write.
  std::uint64_t version() const { return version_; }

  // Peers that are known to have what they need from us. The owner decides what that means.
  const std::set<ulid>& confirmed() const { return confirmed_; }
  void confirm(const ulid& peer) { confirmed_.insert(peer); }
  void clear_confirmed() { confirmed_.clear(); }

  // One round with a few random `peers`; those that are neither confirmed nor failing come first.
  env::awaitable<void> exchange_with_some(std::vector<cluster::member> peers);
  // Waits for the next round, or for `news`. Unless it is `fixed`, the pause is shortest after a
  // write or a confirmation, and doubles while there is none.
  env::awaitable<void> pause(env::event& news, std::optional<duration> fixed);

  struct spread_rules {
    std::function<std::vector<cluster::member>()> peers;  // those in service; asked again and again
    duration patience{};
    bool to_all = false;  // goes on after three disks, until all peers have it
    std::size_t pushes_at_once = 5;
    duration pause_after_failure{};
    std::function<bool(const ulid&)> in_other_site;  // if such a peer is alive, one is waited for
  };
  // Pushes until the disks of three nodes have what this one has, or those of all that are alive.
  // Returns the peers that may still lack it. Error: timeout.
  env::awaitable<result<std::vector<ulid>>> spread(const spread_rules& rules);

 private:
  struct spreading;  // the progress of one spread()

  env::awaitable<void> spread_to(ulid peer, std::string api, spreading& what);
  env::awaitable<void> exchange_with(ulid peer, std::string api);

  env::environment env_;
  const char* name_;
  exchange_protocol& protocol_;
  std::string dir_;
  bool writing_ = false;
  env::event written_;  // a write has ended, successfully or not
  std::uint64_t version_ = 0;
  std::set<ulid> confirmed_;
  std::set<ulid> failing_;  // peers whose failure was reported
  duration pause_ = shortest_pause;
  std::uint64_t progress_at_last_pause_ = 0;
};

}  // namespace oklog::node
