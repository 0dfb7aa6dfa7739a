#include "oklog/query/formats/service_names.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/query/formats/format_set.h"

namespace oklog {
namespace {

// Each list holds lower-case words that are separated by spaces.
constexpr std::string_view log_directories = "log logs logfiles";
constexpr std::string_view generic_directories =
    "app application applications apps archive bin build code current data desktop dev documents "
    "downloads etc files host hostfs html lib local main media mnt old opt out output private "
    "projects releases root rootfs run runtime services share shared shm sites spool src srv "
    "storage "
    "supervisor temp tmp usr var vhosts work workspace www";
// The subdirectories of these are named after a user or a machine, or have random names.
constexpr std::string_view parents_of_unnamed = "home hosts remote temp tmp user users";
constexpr std::string_view log_extensions = "bz2 csv err gz json jsonl log ndjson out txt xz zst";
// These words say which of a program's logs a file is.
constexpr std::string_view log_kinds =
    "access debug err error errors info log logs out output slow stderr stdout";
constexpr std::string_view date_words =
    "mon tue wed thu fri sat sun jan feb mar apr may jun jul aug sep oct nov dec";
// These files may have the format of one program, although other programs write to them.
constexpr std::string_view shared_syslog_files = "auth daemon messages secure sudo syslog user";
// Distributions use different names for the units, directories and files of these programs.
constexpr auto program_synonyms = std::to_array<std::string_view>(
    {"apache apache2 httpd", "audit auditd", "mysql mysqld mariadb", "mongod mongodb",
     "nginx openresty", "php-fpm", "postgresql postgres pgsql", "redis valkey", "ssh sshd",
     "tomcat"});

bool list_has_word(std::string_view list, std::string_view word) {
  const std::string folded = fold_ascii(word);
  while (!list.empty()) {
    if (take_until(list, ' ') == folded) return true;
  }
  return false;
}

// Turns php8.2-fpm into php-fpm, and tomcat-10.1 into tomcat.
std::string without_version(std::string_view name) {
  std::string bare = fold_ascii(name);
  std::erase_if(bare, [](char c) { return is_digit(c) || c == '.'; });
  return std::string(trim(bare, "-_"));
}

// Returns the list of a known program's names, or "".
std::string_view synonyms_of_program(std::string_view name) {
  const std::string bare = without_version(name);
  const auto* const found = std::ranges::find_if(
      program_synonyms, [&bare](std::string_view list) { return list_has_word(list, bare); });
  return found != program_synonyms.end() ? *found : std::string_view();
}

// Returns true for a number, a date or a time, such as 20270102 or 2027-01-02T10.
bool is_number_or_date(std::string_view text) {
  return !text.empty() && is_digit(text.front()) &&
         text.find_first_not_of("0123456789-_.:+TZ") == text.npos;
}

bool is_temporary_directory(std::string_view name) {
  return name.starts_with("tmp") && name.size() > 3;  // mktemp and Python use this prefix.
}

// Returns the first specific directory below the last log directory, as in /var/log/nginx/site, or
// else the nearest one above it, as in /srv/shop/current/logs.
std::string_view program_directory(std::span<const std::string_view> directories) {
  std::string_view chosen;
  bool follows_logs = false;
  bool is_settled = false;
  for (std::size_t i = 0; i < directories.size(); ++i) {
    const std::string_view name = directories[i];
    if (list_has_word(log_directories, name)) {
      follows_logs = true;
      is_settled = false;
    } else if (is_temporary_directory(name) ||
               (i > 0 && list_has_word(parents_of_unnamed, directories[i - 1]))) {
      chosen = {};
      follows_logs = is_settled = false;
    } else if (!is_settled && !name.empty() && !name.starts_with('.') && !is_number_or_date(name) &&
               !list_has_word(generic_directories, name) && !list_has_word(log_kinds, name) &&
               !list_has_word(parents_of_unnamed, name)) {
      chosen = name;
      is_settled = follows_logs;
    }
  }
  return chosen;
}

// The words of a file's name, without its extensions, dates and numbers.
struct undated_name {
  std::string program;  // All words that are not in `log_kinds`. It may be empty.
  std::string kind;     // The first word that is in `log_kinds`. It may be empty.
  bool is_dated = false;
};

undated_name undated_name_of(std::string_view name) {
  constexpr std::size_t year_digits = 4;
  undated_name out;
  char separator = '-';
  for (bool is_first = true; !name.empty(); is_first = false) {
    std::string_view word = name.substr(0, name.find_first_of("-_."));
    const char before = std::exchange(separator, word.size() < name.size() ? name[word.size()] : 0);
    name.remove_prefix(std::min(word.size() + 1, name.size()));
    if (!is_first && before == '.' && list_has_word(log_extensions, word)) {
      out.is_dated = out.is_dated || std::ranges::any_of(name, is_digit);
      break;
    }
    // The 2 in php8.2-fpm is a part of the version.
    const bool is_version = before == '.' && !out.is_dated && !out.program.empty() &&
                            is_digit(out.program.back()) && word.size() <= 2 && separator != '.';
    if (!is_version &&
        (is_number_or_date(word) || (!is_first && list_has_word(date_words, word)))) {
      out.is_dated = true;
      continue;
    }
    if (const auto bare = trim_right(word, "0123456789");
        word.size() - bare.size() >= year_digits) {
      word = bare;
      out.is_dated = true;
    }
    if (list_has_word(log_kinds, word)) {
      if (out.kind.empty()) out.kind = word;
    } else if (!word.empty()) {
      out.program.append(out.program.empty() ? 0 : 1, before).append(word);
    }
  }
  return out;
}

bool names_same_program(std::string_view name, std::string_view service) {
  const std::string bare = without_version(name);
  return bare == without_version(service) || list_has_word(synonyms_of_program(service), bare);
}

}  // namespace

std::string service_of_file(std::string_view path, const log_format* format) {
  std::vector<std::string_view> directories = split(path, '/');
  const undated_name file = undated_name_of(directories.back());
  directories.pop_back();
  const std::string_view directory = program_directory(directories);
  const std::string_view service = format != nullptr ? format->service() : std::string_view();
  if (!service.empty() && !is_builtin_format(format->name())) return std::string(service);
  if (!service.empty() && !list_has_word(shared_syslog_files, file.program)) {
    // Prefer this machine's name for the program, such as apache2, which its other files get too.
    if (names_same_program(directory, service) || directory.find(service) != directory.npos)
      return std::string(directory);
    return names_same_program(file.program, service) ? file.program : std::string(service);
  }
  if (!directory.empty()) return std::string(directory);
  if (!file.program.empty()) return file.program;
  // A path says more than "error" does, but a dated path would be a new service every day.
  if (!file.is_dated && std::ranges::none_of(directories, is_number_or_date)) return "";
  return file.kind.empty() ? "log" : file.kind;
}

std::vector<std::string> file_services_of_unit(std::string_view unit) {
  constexpr std::string_view server_suffix = "-server";
  std::vector<std::string> names{std::string(unit)};
  const auto add = [&names](std::string_view name) {
    if (!name.empty() && std::ranges::count(names, name) == 0) names.emplace_back(name);
  };
  if (unit.ends_with(server_suffix)) unit.remove_suffix(server_suffix.size());
  add(unit);
  for (const std::string_view name : split(synonyms_of_program(unit), ' ')) add(name);
  return names;
}

}  // namespace oklog
