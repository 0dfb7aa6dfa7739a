#include "input/journal/journal_access.h"

#include <vector>

namespace oklog::input {
namespace {

constexpr std::size_t journal_directories_max = 10'000;

struct journal_survey {
  std::size_t files = 0;
  std::string refused;  // the first that cannot be opened, and why
};

void note_journal_file(env::filesystem& fs, const std::string& path, journal_survey& to) {
  const auto opened = fs.open_given(path);
  if (!opened && opened.error().code == errc::not_found) return;  // it has just gone
  ++to.files;
  if (!opened && to.refused.empty()) to.refused = opened.error().what;
}

void survey_directory(env::filesystem& fs, const std::string& directory, journal_survey& to) {
  const auto entries = fs.list(directory);
  if (!entries && entries.error().code != errc::not_found && to.refused.empty()) {
    to.refused = entries.error().what;
  }
  if (!entries) return;
  for (const env::dir_entry& e : *entries) {
    if (e.name.ends_with(".journal")) note_journal_file(fs, directory + "/" + e.name, to);
  }
}

// Includes the subdirectories of individual machines.
void survey_tree(env::filesystem& fs, const std::string& top, journal_survey& to) {
  survey_directory(fs, top, to);
  const auto entries = fs.list(top);
  if (!entries) return;
  std::size_t directories = 0;
  for (const env::dir_entry& e : *entries) {
    if (e.kind != env::file_kind::directory || ++directories > journal_directories_max) continue;
    survey_directory(fs, top + "/" + e.name, to);
  }
}

}  // namespace

std::string read_id(env::filesystem& fs, const std::string& path) {
  // Files in /proc report no size.
  std::string id(100, '\0');
  const auto file = fs.open_given(path);
  const auto read = file ? (*file)->read_at(0, id.data(), id.size()) : file.error();
  id.resize(read ? *read : 0);
  std::erase_if(id, [](char c) { return c == '-' || c == '\n'; });
  return id;
}

std::string id_of_this_boot(env::filesystem& fs) {
  return read_id(fs, "/proc/sys/kernel/random/boot_id");
}

std::string journal_trouble(env::filesystem& fs, const std::string& place) {
  journal_survey found;
  std::string where = place;
  if (place.empty()) {
    const std::string id = read_id(fs, "/etc/machine-id");
    where = "/var/log/journal/" + id + " or /run/log/journal/" + id;
    survey_directory(fs, "/var/log/journal/" + id, found);
    survey_directory(fs, "/run/log/journal/" + id, found);
  } else if (const auto facts = fs.facts_of(place);
             facts && facts->kind == env::file_kind::regular) {
    note_journal_file(fs, place, found);
  } else {
    survey_tree(fs, place, found);
  }
  if (!found.refused.empty()) {
    return found.refused +
           ": only members of the group systemd-journal may read all of the "
           "journal (usermod -aG systemd-journal USER, then start this again)";
  }
  if (found.files > 0) return "";
  return "there are no journal files in " + where +
         (place.empty() ? ": does systemd-journald run on this machine? In a container, name the "
                          "directory of the host's journal"
                        : "");
}

}  // namespace oklog::input
