#include "node/lists/hashed_files.h"

#include "oklog/base/size_text.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

// Concurrent changes are limited because each one holds a whole file in memory.
constexpr std::size_t hashed_changes_at_once = 4;
constexpr duration hashed_turn_patience = std::chrono::minutes(1);
constexpr duration hashed_download_patience = std::chrono::seconds(50);
constexpr const char* hashed_damaged_suffix = ".damaged";

result<> remove_if_present(env::filesystem& fs, const std::string& path) {
  auto removed = fs.remove(path);
  if (!removed && removed.error().code == errc::not_found) return {};
  return removed;
}

// Callers pass a disk error on to a client or another node, so this node must log it here.
void log_hashed_file_error(const env::environment& env, std::string_view message,
                           const std::string& path, const error& failure) {
  if (failure.code == errc::cancelled) return;
  env.log.error(message, {{"path", path}, {"err", failure.what}});
}

}  // namespace

// An exclusive lock on one file. Create it immediately after wait_until_free() succeeds.
class hashed_files::turn {
 public:
  turn(hashed_files& of, std::string name) : of_(of), name_(std::move(name)) {
    of_.busy_.insert(name_);
  }
  turn(const turn&) = delete;
  turn& operator=(const turn&) = delete;
  ~turn() {
    of_.busy_.erase(name_);
    of_.freed_.notify();
  }

 private:
  hashed_files& of_;
  std::string name_;
};

hashed_files::hashed_files(env::environment env, const membership& members, options how)
    : env_(env),
      members_(members),
      how_(std::move(how)),
      client_(env, how_.folder),
      freed_(env.loop) {}

env::awaitable<result<>> hashed_files::open(std::string home) {
  dir_ = home + "/" + how_.folder;
  const auto list = [&]() -> result<std::vector<env::dir_entry>> {
    TRY_LET(auto all, env_.fs.list(dir_));
    for (const env::dir_entry& e : all) {
      // If the removal fails, the next write of the same file overwrites the leftover.
      if (e.name.ends_with(how_.suffix + ".tmp")) (void)env_.fs.remove(dir_ + "/" + e.name);
    }
    return all;
  };
  const auto found = co_await env::offload(env_.loop, list);
  if (!found && found.error().code == errc::not_found) co_return result<>{};
  if (!found) co_return with_context(dir_, found.error());
  for (const env::dir_entry& e : *found) {
    const std::string name = e.name.substr(0, e.name.find('.'));
    if (e.kind != env::file_kind::regular || !api::is_hashed_name(name)) continue;
    const std::string rest = e.name.substr(name.size());
    if (rest == how_.suffix + hashed_damaged_suffix) damaged_.insert(name);
    if (rest != how_.suffix) continue;
    files_[name] = {e.bytes, env_.clock.boot()};
    bytes_ += e.bytes;
  }
  co_return result<>{};
}

void hashed_files::add_routes(http::router& routes) {
  api::add_hashed_file_routes(routes, how_.folder, *this);
}

std::string hashed_files::path_of(const std::string& name) const {
  return dir_ + "/" + name + how_.suffix;
}

std::set<std::string> hashed_files::names() const {
  std::set<std::string> all;
  for (const auto& file : files_) all.insert(file.first);
  return all;
}

env::awaitable<result<>> hashed_files::wait_until_free(std::string name) {
  const boot_time until = env_.clock.boot() + hashed_turn_patience;
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
    if (!busy_.contains(name) && busy_.size() < hashed_changes_at_once) co_return result<>{};
    if (env_.clock.boot() >= until) co_return fail(errc::busy, "too many files are being copied");
    co_await freed_.wait_for(until - env_.clock.boot());
  }
}

env::awaitable<result<>> hashed_files::write(const std::string& name, const std::string& bytes) {
  if (how_.before_write) {
    CO_TRY(co_await how_.before_write());
  }
  if (bytes_ + bytes.size() > how_.bytes_max) {
    co_return fail(errc::no_space, how_.folder + "/ already holds " + bytes_text(bytes_) +
                                       " and is limited to " + bytes_text(how_.bytes_max));
  }
  bytes_ += bytes.size();
  const auto publish = [&]() -> result<> {
    TRY(env_.fs.make_dirs(dir_));
    TRY(env::write_file(env_.fs, dir_, name + how_.suffix, bytes));
    return remove_if_present(env_.fs, path_of(name) + hashed_damaged_suffix);
  };
  const auto written = co_await env::offload(env_.loop, publish);
  if (!written) {
    log_hashed_file_error(env_, "cannot write a file", path_of(name), written.error());
    bytes_ -= bytes.size();
    co_return written;
  }
  forget(name);  // Drop the entry of any unreadable file that this write replaced.
  files_[name] = {bytes.size(), env_.clock.boot()};
  damaged_.erase(name);
  co_return result<>{};
}

env::awaitable<result<std::string>> hashed_files::put(std::string bytes) {
  if (bytes.size() > how_.file_bytes_max) {
    co_return fail(errc::invalid, "the file is larger than " + bytes_text(how_.file_bytes_max));
  }
  const auto hash = [&] { return api::hashed_name(bytes); };
  std::string name = co_await env::offload(env_.loop, hash);
  CO_TRY(co_await wait_until_free(name));
  const turn mine(*this, name);
  if (!has(name)) {
    CO_TRY(co_await write(name, bytes));
  }
  files_[name].used = env_.clock.boot();
  co_return std::move(name);
}

env::awaitable<result<std::string>> hashed_files::read(std::string name) {
  if (!has(name)) co_return fail(errc::not_found, "this node does not have that file");
  const auto load = [&]() -> result<std::string> {
    auto bytes = env::read_file(env_.fs, path_of(name), how_.file_bytes_max);
    const bool too_large = !bytes && bytes.error().code == errc::invalid;
    if (too_large || (bytes && api::hashed_name(*bytes) != name)) {
      return fail(errc::corruption, path_of(name) + " does not match its hash");
    }
    return bytes;
  };
  auto bytes = co_await env::offload(env_.loop, load);
  if (!bytes && bytes.error().code == errc::io) {
    log_hashed_file_error(env_, "cannot read a file", path_of(name), bytes.error());
  }
  if (bytes || busy_.contains(name)) co_return std::move(bytes);
  if (bytes.error().code == errc::not_found) forget(name);
  if (bytes.error().code == errc::corruption) co_await set_aside(name);
  co_return std::move(bytes);
}

env::awaitable<void> hashed_files::set_aside(std::string name) {
  if (!has(name)) co_return;
  const turn mine(*this, name);
  forget(name);
  damaged_.insert(name);
  const std::string path = path_of(name);
  const auto rename = [&] { return env_.fs.rename(path, path + hashed_damaged_suffix); };
  const auto moved = co_await env::offload(env_.loop, rename);
  env_.log.error("a file does not match its hash; it will be fetched from another node",
                 {{"path", path}, {"set_aside", moved.has_value()}});
  if (!moved) log_hashed_file_error(env_, "cannot rename a damaged file", path, moved.error());
}

void hashed_files::forget(const std::string& name) {
  const auto at = files_.find(name);
  if (at == files_.end()) return;
  bytes_ -= at->second.bytes;
  files_.erase(at);
}

env::awaitable<result<>> hashed_files::remove(std::string name) {
  CO_TRY(co_await wait_until_free(name));
  if (!has(name) && !damaged_.contains(name)) co_return result<>{};
  const turn mine(*this, name);
  const auto unlink = [&]() -> result<> {
    TRY(remove_if_present(env_.fs, path_of(name)));
    TRY(remove_if_present(env_.fs, path_of(name) + hashed_damaged_suffix));
    return env_.fs.sync_dir(dir_);
  };
  const auto removed = co_await env::offload(env_.loop, unlink);
  if (!removed) {
    log_hashed_file_error(env_, "cannot delete a file", path_of(name), removed.error());
    co_return removed;
  }
  forget(name);
  damaged_.erase(name);
  co_return result<>{};
}

env::awaitable<result<>> hashed_files::download(ulid from, std::string name) {
  const cluster::member* const peer = members_.find(from);
  if (peer == nullptr) co_return fail(errc::not_found, "no node has that ID");
  auto asking = client_.fetch(format(peer->data.api()), from, name, how_.file_bytes_max);
  CO_TRY_LET(const std::string bytes,
             co_await env::with_timeout(env_.loop, hashed_download_patience, "the file",
                                        std::move(asking)));
  const auto hash = [&] { return api::hashed_name(bytes); };
  const std::string received = co_await env::offload(env_.loop, hash);
  if (received != name)
    co_return fail(errc::corruption, "the file that it sent does not match the hash");
  co_return co_await write(name, bytes);
}

env::awaitable<result<>> hashed_files::fetch_from(ulid from, std::string name) {
  const auto own = co_await read(name);
  const bool unreadable = !own && own.error().code == errc::io;
  CO_TRY(co_await wait_until_free(name));
  const turn mine(*this, name);
  if (unreadable || !has(name)) co_return co_await download(from, name);
  files_[name].used = env_.clock.boot();
  co_return result<>{};
}

env::awaitable<result<>> hashed_files::fetch(std::string name) {
  if (has(name) && !busy_.contains(name)) {
    files_[name].used = env_.clock.boot();
    co_return result<>{};
  }
  std::vector<cluster::member> peers = members_.others(in_service);
  env_.random.shuffle(peers);
  const auto is_alive = [](const cluster::member& m) { return m.state == cluster::state::alive; };
  std::stable_partition(peers.begin(), peers.end(), is_alive);
  error why = fail(errc::not_found, "no running node has the file");
  for (const cluster::member& peer : peers) {
    const auto fetched = co_await fetch_from(peer.id, name);
    if (fetched) co_return fetched;
    const errc code = fetched.error().code;
    if (code == errc::no_space || code == errc::io || code == errc::cancelled) co_return fetched;
    if (code == errc::not_found) continue;
    why = fail(errc::unavailable, format(peer.data.api()) + ": " + fetched.error().what);
  }
  co_return why;
}

env::awaitable<result<>> hashed_files::copy_to(const cluster::member& to, std::string name) {
  return client_.tell(format(to.data.api()), to.id, std::move(name), node());
}

env::awaitable<result<std::set<std::string>>> hashed_files::names_on(const cluster::member& other) {
  return client_.names(format(other.data.api()), other.id);
}

}  // namespace oklog::node
