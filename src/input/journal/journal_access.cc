#include "input/journal/journal_access.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace oklog::input {
namespace {

constexpr std::size_t journal_directories_max = 10'000;

constexpr std::size_t journal_files_max = 7168;  // This is the limit of libsystemd.
constexpr std::size_t skipped_journals_max = 100;

// journald adds a tilde to the name of a file that was not closed properly.
bool is_journal_name(std::string_view name) {
  return name.ends_with(".journal") || name.ends_with(".journal~");
}

// libsystemd enters only the subdirectories that are named after a machine's id.
bool is_machine_directory(std::string name) {
  constexpr std::size_t id_digits = 32;
  constexpr std::size_t uuid_size = 36;
  if (name.size() == uuid_size) std::erase(name, '-');
  return name.size() == id_digits && name.find_first_not_of("0123456789abcdefABCDEF") == name.npos;
}

class skipped_journal_search {
 public:
  using opener = std::function<result<>(const std::string& file)>;
  skipped_journal_search(env::filesystem& fs, const opener& try_open)
      : fs_(fs), try_open_(try_open) {}

  // Checks a directory that libsystemd reads. If `machine` is not empty, libsystemd reads only that
  // machine's subdirectory.
  void check(const std::string& directory, bool is_top, const std::string& machine = {}) {
    for (const env::dir_entry& e : entries_of(directory)) {
      const std::string path = directory + "/" + e.name;
      if (is_journal_name(e.name)) {
        check_file(path);
      } else if (e.kind == env::file_kind::regular) {
        if (e.name.find(".journal.") == e.name.npos) continue;
        add({path,
             "the file name does not end in .journal. If the file is compressed, decompress it"});
      } else if (is_top && (machine.empty() ? is_machine_directory(e.name) : e.name == machine)) {
        check(path, false);
      } else {
        look_below(path, 0);
      }
    }
  }

  std::vector<skipped_journal> take() { return std::move(found_); }

 private:
  std::vector<env::dir_entry> entries_of(const std::string& directory) {
    if (++directories_ > journal_directories_max) return {};
    auto entries = fs_.list(directory);
    if (entries) return std::move(*entries);
    const errc code = entries.error().code;
    if (code != errc::not_found && code != errc::invalid) add({directory, entries.error().what});
    return {};
  }

  void check_file(const std::string& path) {
    if (++files_ == journal_files_max + 1) {
      add({path, "libsystemd can open at most " + std::to_string(journal_files_max) + " files",
           true});
    }
    // Files that cannot be opened are reported by journal_trouble() instead.
    if (files_ > journal_files_max || !fs_.open_given(path)) return;
    const result<> opened = try_open_(path);
    if (!opened && fs_.facts_of(path)) add({path, opened.error().what, true});
  }

  // Reports the directories that have journal files, in a tree that libsystemd does not enter.
  void look_below(const std::string& directory, std::size_t depth) {
    constexpr std::size_t depth_most = 8;
    const std::vector<env::dir_entry> entries = entries_of(directory);
    if (std::ranges::any_of(entries, is_journal_name, &env::dir_entry::name)) {
      add({directory,
           "this input does not read the journal files in this directory. Unless another input "
           "reads them, add -journal " +
               directory});
    }
    for (const env::dir_entry& e : entries) {
      if (e.kind != env::file_kind::directory || depth == depth_most) continue;
      look_below(directory + "/" + e.name, depth + 1);
    }
  }

  void add(skipped_journal one) {
    if (found_.size() < skipped_journals_max) return found_.push_back(std::move(one));
    if (!std::exchange(is_cut_, true))
      found_.back().why += "; more journals are being skipped than can be listed";
  }

  env::filesystem& fs_;
  const opener& try_open_;
  std::vector<skipped_journal> found_;
  std::size_t directories_ = 0;
  std::size_t files_ = 0;
  bool is_cut_ = false;
};

struct journal_inventory {
  std::size_t files = 0;
  std::string refused;  // The error for the first file that cannot be opened.
};

void note_journal_file(env::filesystem& fs, const std::string& path, journal_inventory& to) {
  const auto opened = fs.open_given(path);
  if (!opened && opened.error().code == errc::not_found) return;  // The file was just deleted.
  ++to.files;
  if (!opened && to.refused.empty()) to.refused = opened.error().what;
}

void survey_directory(env::filesystem& fs, const std::string& directory, journal_inventory& to) {
  const auto entries = fs.list(directory);
  if (!entries && entries.error().code != errc::not_found && to.refused.empty()) {
    to.refused = entries.error().what;
  }
  if (!entries) return;
  for (const env::dir_entry& e : *entries) {
    if (is_journal_name(e.name)) note_journal_file(fs, directory + "/" + e.name, to);
  }
}

// Checks a directory and its per-machine subdirectories.
void survey_tree(env::filesystem& fs, const std::string& top, journal_inventory& to) {
  survey_directory(fs, top, to);
  const auto entries = fs.list(top);
  if (!entries) return;
  std::size_t directories = 0;
  for (const env::dir_entry& e : *entries) {
    if (e.kind == env::file_kind::regular || !is_machine_directory(e.name)) continue;
    if (++directories > journal_directories_max) break;
    survey_directory(fs, top + "/" + e.name, to);
  }
}

}  // namespace

std::string read_id(env::filesystem& fs, const std::string& path) {
  // Use a fixed-size buffer, because files in /proc report a size of 0.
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

std::vector<skipped_journal> skipped_journals(
    env::filesystem& fs, const std::string& place,
    const std::function<result<>(const std::string& file)>& try_open) {
  skipped_journal_search search(fs, try_open);
  if (!place.empty()) {
    search.check(place, true);
    return search.take();
  }
  const std::string id = read_id(fs, "/etc/machine-id");
  search.check("/var/log/journal", true, id);
  search.check("/run/log/journal", true);
  return search.take();
}

std::string journal_trouble(env::filesystem& fs, const std::string& place) {
  journal_inventory found;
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
           ". Only members of the systemd-journal group can read the whole journal. Run `usermod "
           "-aG systemd-journal USER`, then restart oklog";
  }
  if (found.files > 0) return "";
  return "there are no journal files in " + where +
         (place.empty() ? ". Check that systemd-journald is running. In a container, specify the "
                          "directory of the host's journal"
                        : "");
}

}  // namespace oklog::input
