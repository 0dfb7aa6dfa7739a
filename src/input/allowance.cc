#include "oklog/input/allowance.h"

#include <algorithm>
#include <cctype>
#include <filesystem>

#include "input/file/file_search.h"
#include "oklog/base/text.h"

namespace oklog::input {
namespace {

const std::string system_logs = "/var/log";
// The links in /var/log/containers point to these files. The pattern matches only logs, because
// Docker keeps a container's environment, including passwords, in the same directory.
const std::string container_logs = "/var/lib/docker/containers/*/*.log*";

std::string lower_case(std::string text) {
  std::transform(text.begin(), text.end(), text.begin(),
                 [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return text;
}

// Normalises a path, so that "/var/log/../x/" becomes "/var/x".
std::string normal_path(std::string_view path) {
  std::string out = std::filesystem::path(path).lexically_normal().string();
  while (out.size() > 1 && out.back() == '/') out.pop_back();
  return out;
}

bool lies_in(const std::string& place, const std::string& path) {
  if (place == "/" || path == place) return true;
  if (path.starts_with(place) && path[place.size()] == '/') return true;
  return path_matches(place, path) || path_matches(place + "/**", path);
}

void add_place(allowance& to, const std::string& place) {
  if (to.files && std::find(to.files->begin(), to.files->end(), place) == to.files->end()) {
    to.files->push_back(place);
  }
}

std::vector<std::string> split_words(const std::vector<std::string>& words) {
  std::vector<std::string> out;
  for (const std::string& some : words) {
    for (const std::string_view part : split(some, ',')) {
      const std::string_view word = trim(part, " ");
      if (!word.empty()) out.emplace_back(word);
    }
  }
  return out;
}

result<> allow(allowance& to, const std::string& word) {
  const std::string known = lower_case(word);
  if (word.starts_with('/')) {
    add_place(to, normal_path(word));
  } else if (known == "containers") {
    add_place(to, "/var/log/containers");
    add_place(to, "/var/log/pods");
    add_place(to, container_logs);
  } else if (known == "all") {
    const bool commands = to.exec;
    to = {std::nullopt, true, true, true, true, true, commands};
  } else if (known == "kafka") {
    to.kafka = true;
  } else if (known == "host") {
    to.host = true;
  } else if (known == "socket") {
    to.socket = true;
    to.open_socket = true;
  } else if (known == "exec") {
    to.exec = true;
  } else if (known == "journald" || known == "journal") {
    to.journal = true;
  } else if (known != "none") {
    return fail(errc::invalid,
                "\"" + word +
                    "\" is not valid. Use the absolute path or pattern of a directory, or one of "
                    "containers, journald, kafka, host, socket, exec, all or none");
  }
  return {};
}

}  // namespace

allowance usual_allowance() {
  allowance usual;
  usual.files = allowed_paths{system_logs, container_logs};
  return usual;
}

result<allowance> parse_allowance(const std::vector<std::string>& words) {
  const std::vector<std::string> all = split_words(words);
  const auto is_none = [](const std::string& word) { return lower_case(word) == "none"; };
  allowance out = usual_allowance();
  if (std::any_of(all.begin(), all.end(), is_none))
    out = {allowed_paths(), false, false, false, false};
  for (const std::string& word : all) {
    TRY(allow(out, word));
  }
  return out;
}

std::string to_text(const allowance& a) {
  if (!a.files && a.journal && a.kafka && a.open_socket) return a.exec ? "all, exec" : "all";
  std::string out;
  const auto add = [&out](const std::string& what) { out += (out.empty() ? "" : ", ") + what; };
  if (!a.files) add("all files");
  for (const std::string& place : a.files.value_or(allowed_paths())) {
    add(place == container_logs ? "containers" : place);
  }
  if (a.journal) add("journald");
  if (a.kafka) add("kafka");
  if (a.host) add("host");
  if (a.socket) add(a.open_socket ? "socket" : "sockets on 127.0.0.1");
  if (a.exec) add("exec");
  return out.empty() ? "nothing" : out;
}

bool leads_within(const allowed_paths& places, std::string_view directory) {
  if (lies_within(places, directory)) return true;
  if (!directory.starts_with('/')) return false;
  if (directory == "/") return !places.empty();
  const auto names = std::count(directory.begin(), directory.end(), '/');
  return std::any_of(places.begin(), places.end(), [&](const std::string& place) {
    std::size_t end = 0;  // The end of the pattern's first `names` components.
    for (auto n = names; n > 0 && end != place.npos; --n) end = place.find('/', end + 1);
    return end != place.npos && path_matches(place.substr(0, end), directory);
  });
}

bool lies_within(const allowed_paths& places, std::string_view path) {
  if (!path.starts_with('/')) return false;
  const std::string normal = normal_path(path);
  return std::any_of(places.begin(), places.end(),
                     [&normal](const std::string& place) { return lies_in(place, normal); });
}

}  // namespace oklog::input
