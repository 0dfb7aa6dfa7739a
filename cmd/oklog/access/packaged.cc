#include "cmd/oklog/access/packaged.h"

#include <grp.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

namespace oklog::cmd {
namespace {

constexpr const char* settings_of_service = "/etc/oklog/";
constexpr const char* group_of_service = "oklog";
constexpr mode_t file_for_group = 0640;
constexpr mode_t directory_for_group = 0750;

bool is_of_service(const std::string& path) {
  std::error_code unseen;
  return std::filesystem::canonical(path, unseen).string().starts_with(settings_of_service);
}

}  // namespace

result<std::vector<std::string>> give_to_service(const std::vector<std::string>& paths) {
  std::vector<std::string> given;
  const group* const service = ::geteuid() == 0 ? ::getgrnam(group_of_service) : nullptr;
  if (service == nullptr) return given;
  for (const std::string& path : paths) {
    if (!is_of_service(path)) continue;
    std::error_code unseen;
    const bool directory = std::filesystem::is_directory(path, unseen);
    const mode_t mode = directory ? directory_for_group : file_for_group;
    if (::chown(path.c_str(), 0, service->gr_gid) != 0 || ::chmod(path.c_str(), mode) != 0) {
      return fail(errc::io, path + ": " + std::generic_category().message(errno));
    }
    given.push_back(path);
  }
  return given;
}

}  // namespace oklog::cmd
