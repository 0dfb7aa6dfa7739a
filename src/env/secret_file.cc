#include "oklog/env/secret_file.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "env/descriptor.h"
#include "oklog/env/container.h"

namespace oklog::env {
namespace {

constexpr std::size_t account_bytes_max = std::size_t{16} * 1024;

std::string user_name() {
  std::array<char, account_bytes_max> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  const uid_t id = ::geteuid();
  const int failed = ::getpwuid_r(id, &entry, buffer.data(), buffer.size(), &found);
  return failed == 0 && found != nullptr ? found->pw_name : std::to_string(id);
}

std::string group_name() {
  std::array<char, account_bytes_max> buffer{};
  group entry{};
  group* found = nullptr;
  const gid_t id = ::getegid();
  if (in_container()) return std::to_string(id);  // The host does not know the container's groups.
  const int failed = ::getgrgid_r(id, &entry, buffer.data(), buffer.size(), &found);
  return failed == 0 && found != nullptr ? found->gr_name : std::to_string(id);
}

bool is_refused(const std::string& path, int flags) {
  const descriptor fd(::open(path.c_str(), flags | O_CLOEXEC | O_NONBLOCK | O_NOCTTY));
  return !fd.valid() && errno == EACCES;
}

// Returns the first directory in the path that this process cannot enter, or an empty string.
std::string closed_directory(const std::string& path) {
  for (std::size_t slash = path.find('/', 1); slash != path.npos;
       slash = path.find('/', slash + 1)) {
    if (is_refused(path.substr(0, slash) + "/.", O_PATH)) return path.substr(0, slash);
  }
  return "";
}

// Returns the commands that root can run to make the file readable by this process's group.
std::string how_to_share(const std::string& path) {
  return "chown root:" + group_name() + " " + path + "; chmod 640 " + path +
         (in_container() ? " (run this on the host, with the path of the mounted file)" : "");
}

// Returns advice on how to make the file readable, or "" if permissions are not the problem.
std::string how_to_read(const std::string& path) {
  // A container's root may lack the capability to read other users' files.
  if ((::geteuid() == 0 && !in_container()) || !is_refused(path, O_RDONLY)) return "";
  const std::string closed = closed_directory(path);
  const std::string way_in =
      closed.empty() ? ""
                     : "chown root:" + group_name() + " " + closed + "; chmod 750 " + closed + "; ";
  return ". This process runs as " + user_name() + ": " + way_in + how_to_share(path);
}

std::string how_to_close(const std::string& path) {
  struct stat st {};
  const bool of_another = ::stat(path.c_str(), &st) == 0 && st.st_uid != ::geteuid();
  return of_another ? how_to_share(path) : "chmod 600 " + path;
}

}  // namespace

result<std::string> read_secret_file(filesystem& fs, const std::string& path, std::uint64_t limit) {
  const auto open = fs.readable_by_others(path);
  if (open && *open) {
    return fail(errc::invalid,
                path + " is readable by every user on this machine. To restrict it, run: " +
                    how_to_close(path) + " (for a Kubernetes secret, set defaultMode: 0440)");
  }
  auto text = open ? read_given_file(fs, path, limit) : result<std::string>(open.error());
  if (text) return text;
  error why = text.error();
  why.what += how_to_read(path);
  return why;
}

}  // namespace oklog::env
