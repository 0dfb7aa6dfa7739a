#include "input/file/docker_names.h"

#include "input/file/file_containers.h"
#include "input/file/file_scope.h"
#include "oklog/base/json.h"

namespace oklog::input {
namespace {

constexpr std::uint64_t docker_config_bytes_max = std::uint64_t{4} << 20;
constexpr std::size_t docker_line_bytes_max = std::size_t{128} << 10;  // 16 KiB, all escaped
constexpr std::size_t short_id_digits = 12;

std::string_view docker_id_of(std::string_view path) {
  constexpr std::string_view ending = "-json.log";
  if (!path.ends_with(ending)) return {};
  path.remove_suffix(ending.size());
  return path.substr(path.rfind('/') + 1);
}

std::vector<label> docker_labels(std::string name, std::string image, const json& of_container) {
  return {{"container", std::move(name)},
          {"image", std::move(image)},
          {"project", text_in(of_container, "com.docker.compose.project")},
          {"service", text_in(of_container, "com.docker.compose.service")}};
}

result<std::vector<label>> read_docker_config(env::filesystem& fs, const std::string& path) {
  TRY_LET(const std::string text, env::read_file(fs, path, docker_config_bytes_max));
  const json all = parse_json(text);
  std::string name = text_in(all, "Name");
  if (name.starts_with('/')) name.erase(0, 1);
  if (name.empty()) return fail(errc::invalid, path + " names no container");
  const json& config = member_in(all, "Config");
  return docker_labels(std::move(name), text_in(config, "Image"), member_in(config, "Labels"));
}

json first_docker_line(env::filesystem& fs, const std::string& log) {
  const auto file = fs.open_read(log);
  if (!file) return {};
  std::string text(docker_line_bytes_max, '\0');
  const auto bytes = (*file)->read_at(0, text.data(), text.size());
  return parse_json(std::string_view(text).substr(0, bytes ? text.find('\n') : 0));
}

}  // namespace

bool is_docker_log(std::string_view path) {
  return is_container_id(docker_id_of(path));
}

docker_names read_docker_names(env::filesystem& fs, const std::string& log) {
  auto labels = read_docker_config(fs, path_in(directory_of(log), "config.v2.json"));
  if (labels) return {std::move(*labels), {}};
  const json line = first_docker_line(fs, log);
  const json& attrs = member_in(line, "attrs");
  std::string name = text_in(attrs, "tag");
  if (name.empty()) name = docker_id_of(log).substr(0, short_id_digits);
  return {docker_labels(std::move(name), {}, attrs), labels.error().what};
}

}  // namespace oklog::input
