// A folder of the data directory whose files are named by their SHA-256, and which nodes fetch from
// each other (api/hashed_files_api.h): the lists of alerts, the segments of cases. A file is
// checked whenever it is received or read, and is handled whole, in memory. The owner decides which
// files are needed, and when they go. Loop thread only.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "node/cluster/membership.h"
#include "oklog/api/hashed_files_api.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"

namespace oklog::node {

class hashed_files final : public api::hashed_file_service {
 public:
  struct options {
    std::string folder;                // "lists"; it is created with its first file
    std::string suffix;                // of the files on disk: ".list"
    std::uint64_t file_bytes_max = 0;  // of one file
    std::uint64_t bytes_max = 0;       // of all together
    // Awaited before each write, if set. Its error refuses the file.
    std::function<env::awaitable<result<>>()> before_write = nullptr;
  };
  struct entry {
    std::uint64_t bytes = 0;
    boot_time used{};  // when it was last put or fetched, or else found at the start
  };

  // `members` outlives it.
  hashed_files(env::environment env, const membership& members, options how);

  // Lists the folder in the data directory `home`, and deletes unfinished files.
  env::awaitable<result<>> open(std::string home);
  void add_routes(http::router& routes);

  bool has(const std::string& name) const { return files_.contains(name); }
  const std::map<std::string, entry>& files() const { return files_; }
  std::uint64_t bytes() const { return bytes_; }
  std::string path_of(const std::string& name) const;

  // Returns the name. Success: on disk. Errors: invalid (too large), no_space (the limit of the
  // folder, or the disk), io.
  env::awaitable<result<std::string>> put(std::string bytes);
  // Errors: not_found, io, corruption. A damaged file is renamed to *.damaged, and no longer counts
  // as present; a good copy or remove() deletes it.
  env::awaitable<result<std::string>> read(std::string name) override;
  // Success if there is no such file.
  env::awaitable<result<>> remove(std::string name);
  // The names of the files that were set aside as damaged.
  const std::set<std::string>& damaged() const { return damaged_; }

  // Unless the file is here, asks the members in service in turn. Success: on this disk. Errors:
  // not_found (none of them has it), unavailable (some did not answer), and those of put().
  env::awaitable<result<>> fetch(std::string name);
  // A file that is here already is checked, and fetched only if it is damaged.
  env::awaitable<result<>> fetch_from(ulid from, std::string name) override;
  // Makes another member fetch a file of this node. Success: it has a sound copy on disk.
  env::awaitable<result<>> copy_to(const cluster::member& to, std::string name);
  env::awaitable<result<std::set<std::string>>> names_on(const cluster::member& other);

  ulid node() const override { return members_.self().id; }
  std::set<std::string> names() const override;

 private:
  class turn;

  env::awaitable<result<>> wait_until_free(std::string name);
  env::awaitable<result<>> download(ulid from, std::string name);
  env::awaitable<result<>> write(const std::string& name, const std::string& bytes);
  env::awaitable<void> set_aside(std::string name);
  void forget(const std::string& name);

  env::environment env_;
  const membership& members_;
  options how_;
  api::hashed_file_client client_;
  std::string dir_;
  std::map<std::string, entry> files_;
  std::set<std::string> damaged_;
  std::uint64_t bytes_ = 0;     // including writes in progress
  std::set<std::string> busy_;  // being fetched, written or removed
  env::event freed_;
};

}  // namespace oklog::node
