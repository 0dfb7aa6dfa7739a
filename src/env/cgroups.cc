#include "env/cgroups.h"

#include "oklog/base/text.h"

namespace oklog::env {
namespace {

constexpr std::size_t facts_bytes_max = std::size_t{64} * 1024;

// Each line has the form ID:CONTROLLERS:PATH. Returns "" if the process is in no such group.
std::string_view group_path(std::string_view groups, std::string_view controller) {
  const std::string wanted = "," + std::string(controller) + ",";
  while (!groups.empty()) {
    std::string_view line = take_until(groups, '\n');
    (void)take_until(line, ':');
    const std::string controllers = "," + std::string(take_until(line, ':')) + ",";
    if (controllers.find(wanted) != std::string::npos && line.starts_with('/')) return line;
  }
  return {};
}

}  // namespace

std::string facts_in(filesystem& fs, const std::string& path) {
  const auto file = fs.open_read(path);
  std::string text(file ? facts_bytes_max : 0, '\0');
  const auto got = file ? (*file)->read_at(0, text.data(), text.size()) : result<std::size_t>(0U);
  text.resize(got ? *got : 0);
  return text;
}

std::optional<std::uint64_t> number_of(std::string_view text, std::string_view word) {
  while (!text.empty()) {
    std::string_view line = take_until(text, '\n');
    if (!line.starts_with(word)) continue;
    line = trim_left(line.substr(word.size()), " ");
    if (const auto n = take_number<std::uint64_t>(line)) return n;
  }
  return std::nullopt;
}

std::vector<std::string> cgroup_directories(std::string_view groups, std::string_view controller) {
  std::string root = "/sys/fs/cgroup";
  if (!controller.empty()) root.append("/").append(controller);
  std::vector<std::string> directories;
  for (std::string_view path = group_path(groups, controller); path.size() > 1;
       path = path.substr(0, path.rfind('/'))) {
    directories.push_back(root + std::string(path));
  }
  directories.push_back(root);  // A container sees its own group as the root.
  return directories;
}

}  // namespace oklog::env
