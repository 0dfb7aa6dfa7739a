#include "env/posix_watch.h"

#include <fcntl.h>
#include <sys/inotify.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <csignal>
#include <cstring>
#include <map>
#include <mutex>
#include <set>

#include "env/descriptor.h"
#include "env/posix_error.h"
#include "oklog/env/task_group.h"

namespace oklog::env {

namespace asio = boost::asio;

namespace {

constexpr std::uint32_t watched_events = IN_MODIFY | IN_CREATE | IN_DELETE | IN_MOVED_FROM |
                                         IN_MOVED_TO | IN_ATTRIB | IN_DELETE_SELF | IN_MOVE_SELF |
                                         IN_ONLYDIR;

// On these file systems, inotify misses changes that are made by other machines or in lower layers.
// The magic numbers come from statfs(2), because the headers define only some of them.
bool tells_of_all_changes(const std::string& directory) {
  struct statfs st {};
  if (::statfs(directory.c_str(), &st) != 0) return false;
  constexpr std::array<std::uint32_t, 16> silent = {
      0x00006969,  // nfs
      0x0000517b,  // smb
      0xff534d42,  // cifs
      0xfe534d42,  // smb2
      0x65735546,  // fuse
      0x01021997,  // 9p
      0x794c7630,  // overlay
      0x00c36400,  // ceph
      0x5346414f,  // afs
      0x01161970,  // gfs2
      0x7461636f,  // ocfs2
      0x0bd00bd0,  // lustre
      0x47504653,  // gpfs
      0x786f4256,  // vboxsf
      0x00009fa0,  // proc
      0x62656572,  // sysfs
  };
  const auto type = static_cast<std::uint32_t>(st.f_type);
  return std::find(silent.begin(), silent.end(), type) == silent.end();
}

class posix_watch final : public dir_watch {
 public:
  posix_watch(scheduler& loop, descriptor fd) : loop_(loop), readiness_(loop.executor()) {
    if (!fd.valid()) return;
    fd_ = fd.get();
    readiness_.assign(fd.release());
  }

  bool add(const std::string& directory) override {
    if (fd_ < 0 || !tells_of_all_changes(directory)) return false;
    const std::lock_guard held(lock_);
    const int number = ::inotify_add_watch(fd_, directory.c_str(), watched_events);
    if (number < 0) return false;      // ENOSPC means fs.inotify.max_user_watches was reached.
    names_[number].insert(directory);  // Links can give one directory several names.
    return true;
  }

  void remove(const std::string& directory) override {
    const std::lock_guard held(lock_);
    const auto at = std::find_if(names_.begin(), names_.end(), [&](const auto& watched) {
      return watched.second.contains(directory);
    });
    if (at == names_.end()) return;
    at->second.erase(directory);
    if (!at->second.empty()) return;
    (void)::inotify_rm_watch(fd_, at->first);  // This fails harmlessly if the directory is gone.
    names_.erase(at);
  }

  // The kernel grants a read lease only if no process has the file open for writing. We must own
  // the file or have CAP_LEASE.
  bool may_be_written(const std::string& path) override {
    const descriptor file(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC));
    if (!file.valid() || !tells_of_all_changes(path)) return true;
    // If another process opens the file during the lease, it blocks and we receive a signal. Use
    // SIGURG because it is ignored by default.
    if (::fcntl(file.get(), F_SETSIG, SIGURG) != 0) return true;
    if (::fcntl(file.get(), F_SETLEASE, F_RDLCK) != 0) return true;
    (void)::fcntl(file.get(), F_SETLEASE, F_UNLCK);
    return false;
  }

  awaitable<void> wait(duration limit) override {
    if (fd_ < 0) {
      co_await loop_.sleep(limit);
      co_return;
    }
    // Errors can be ignored, because they only mean that take() will return no changes.
    auto waiting = readable();
    (void)co_await with_timeout(loop_, limit, "waiting for file changes", std::move(waiting));
  }

  dir_changes take() override {
    dir_changes out;
    written_.clear();
    alignas(inotify_event) std::array<char, std::size_t{16} * 1024> buffer;
    while (fd_ >= 0) {
      const auto n = uninterrupted([&] { return ::read(fd_, buffer.data(), buffer.size()); });
      if (n <= 0) break;
      read_events(std::string_view(buffer.data(), static_cast<std::size_t>(n)), out);
    }
    std::sort(out.entries.begin(), out.entries.end());
    out.entries.erase(std::unique(out.entries.begin(), out.entries.end()), out.entries.end());
    return out;
  }

 private:
  awaitable<result<>> readable() {
    const auto [ec] = co_await readiness_.async_wait(asio::posix::stream_descriptor::wait_read,
                                                     asio::as_tuple(asio::use_awaitable));
    if (ec) co_return fail(errc::cancelled, "stopped waiting for file changes");
    co_return result<>();
  }

  void read_events(std::string_view bytes, dir_changes& out) {
    const std::lock_guard held(lock_);
    while (bytes.size() >= sizeof(inotify_event)) {
      inotify_event event{};
      std::memcpy(&event, bytes.data(), sizeof event);
      const std::string_view padded = bytes.substr(sizeof event, event.len);
      bytes.remove_prefix(sizeof event + event.len);
      if ((event.mask & IN_Q_OVERFLOW) != 0) out.missed = true;
      const auto at = names_.find(event.wd);
      if (at == names_.end()) continue;
      const std::string name(padded.substr(0, padded.find('\0')));
      for (const std::string& directory : at->second) {
        dir_changes::entry entry{directory, name};
        add_event(event, entry, out);
        // Skip repeated entries, because a busy file generates thousands of events.
        if (out.entries.empty() || out.entries.back() != entry) {
          out.entries.push_back(std::move(entry));
        }
      }
      if ((event.mask & IN_IGNORED) != 0) names_.erase(at);
    }
  }

  void add_event(const inotify_event& event, const dir_changes::entry& at, dir_changes& out) {
    using kind = dir_changes::event::kind;
    if ((event.mask & IN_MOVED_FROM) != 0) {
      rename_cookie_ = event.cookie;
      renamed_from_ = at;
    } else if ((event.mask & (IN_CREATE | IN_MOVED_TO)) != 0) {
      const bool renamed = (event.mask & IN_MOVED_TO) != 0;
      const bool paired = renamed && event.cookie == rename_cookie_;
      out.events.push_back({renamed ? kind::renamed : kind::created, at,
                            paired ? renamed_from_ : dir_changes::entry(),
                            (event.mask & IN_ISDIR) != 0});
      written_.erase(at);
    } else if ((event.mask & IN_MODIFY) != 0 && written_.insert(at).second) {
      out.events.push_back({kind::written, at});
    }
  }

  scheduler& loop_;
  asio::posix::stream_descriptor readiness_;  // Owns `fd_`.
  int fd_ = -1;
  std::mutex lock_;
  // The watched directories, keyed by watch descriptor.
  std::map<int, std::set<std::string>> names_;
  std::set<dir_changes::entry> written_;  // The files whose writes take() has already listed.
  std::uint32_t rename_cookie_ = 0;       // Links the two events of the latest rename.
  dir_changes::entry renamed_from_;
};

}  // namespace

std::unique_ptr<dir_watch> make_posix_watch(scheduler& loop) {
  return std::make_unique<posix_watch>(loop, descriptor(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)));
}

}  // namespace oklog::env
