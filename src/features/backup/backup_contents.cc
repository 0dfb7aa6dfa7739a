#include "features/backup/backup_contents.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "features/backup/file_names.h"
#include "features/backup/restored_gaps.h"
#include "oklog/access/evidence.h"
#include "oklog/cluster/abilities.h"
#include "oklog/segment/joined_segment.h"
#include "oklog/segment/names.h"

namespace oklog::backup {
namespace {

constexpr std::size_t describe_piece_bytes = std::size_t{1} << 20;
constexpr std::uint64_t manifest_file_bytes_max = std::uint64_t{1} << 30;

// The formats that the files of a rebuilt backup may use.
constexpr cluster::formats formats_of_files =
    cluster::labels_format | cluster::columns_format | cluster::classes_format |
    cluster::erasure_format | cluster::cases_format | cluster::closed_ranges_format |
    cluster::services_format;

using sizes_by_path = std::map<std::string, std::uint64_t>;

result<sizes_by_path> list_own_files(env::filesystem& fs, const std::string& dir) {
  TRY_LET(const std::vector<own_file> files, find_own_files(fs, dir));
  sizes_by_path all;
  for (const own_file& file : files) {
    if (!file.unfinished) all[file.path] = file.bytes;
  }
  return all;
}

// Version 0.5.0 wrote no checksum, so a flipped bit in its manifest may go unnoticed by the parser.
// This corrects a wrong path or size by finding the file that has the entry's SHA-256.
bool correct_entries(env::filesystem& fs, const std::string& dir, manifest& listed) {
  const auto on_disk = list_own_files(fs, dir);
  if (!on_disk) return false;
  sizes_by_path unlisted = *on_disk;
  for (const listed_file& file : listed.files) unlisted.erase(file.path);
  bool corrected = false;
  for (listed_file& file : listed.files) {
    const auto correct_from = [&](const std::string& path) {
      const auto found = describe_file(fs, dir, path);
      if (!found || found->sha256 != file.sha256) return;
      file.path = final_path(path);
      file.bytes = found->bytes;
      corrected = true;
    };
    auto at = on_disk->find(staged_path(file));
    if (at == on_disk->end()) at = on_disk->find(file.path);
    if (at != on_disk->end()) {
      if (at->second != file.bytes) correct_from(at->first);
      continue;
    }
    for (const auto& [path, bytes] : unlisted) {
      if (bytes == file.bytes) correct_from(path);
    }
  }
  return corrected;
}

// A directory without a readable manifest counts as a backup if it has lines or erasures, but none
// of the files that only nodes write.
bool has_only_backup_data(env::filesystem& fs, const std::string& dir, const sizes_by_path& files) {
  constexpr std::array node_files{"oklog.json", "LOCK", "roster.json", "starts"};
  const auto exists = [&](const char* name) { return fs.open_read(dir + "/" + name).has_value(); };
  return std::ranges::none_of(node_files, exists) &&
         std::ranges::any_of(files, [](const auto& file) {
           return parse_store_name(file.first) || is_erasure_path(file.first);
         });
}

// Lists the files that are in a backup's directory, and derives the manifest's other keys from
// them.
class contents_scanner {
 public:
  contents_scanner(env::filesystem& fs, const std::string& dir) : fs_(fs), dir_(dir) {}

  result<> add(const std::string& path, std::uint64_t bytes) {
    return parse_store_name(path) ? add_segment(path, bytes) : add_other(path, bytes);
  }
  bool read_any() const { return read_any_; }

  // Returns true if the directory has exactly the files that `mirror` lists.
  bool agrees_with(const manifest& mirror) const {
    return !has_staged_erasure_ && mirror.files.size() == files_.size() &&
           std::ranges::all_of(mirror.files, [this](const listed_file& file) {
             const auto at = files_.find(file.path);
             return at != files_.end() &&
                    (parse_store_name(file.path) || at->second.sha256 == file.sha256);
           });
  }

  // `earlier` has whatever is known from an outdated mirror or from the damaged manifest.
  contents finish(manifest earlier) {
    for (const listed_file& file : std::exchange(earlier.files, {})) {
      const auto at = files_.find(file.path);
      if (at != files_.end() && parse_store_name(file.path)) at->second = file;
      if (const auto lost = gap_without(file); lost && at == files_.end()) {
        add_gap(earlier.gaps, *lost);
      }
      // Backups never delete an erasure, so readers must find out that this one is missing.
      if (at == files_.end() && is_erasure_path(file.path)) files_[file.path] = file;
    }
    contents found{std::move(earlier), "", true, std::move(erasures_)};
    manifest& listed = found.listed;
    for (auto& [path, file] : files_) listed.files.push_back(std::move(file));
    if (listed.nodes.empty()) listed.nodes.assign(stores_.begin(), stores_.end());
    listed.taken = std::max(listed.taken, newest_);
    listed.complete_to = {};
    listed.complete = false;
    listed.cutoff.reset();
    listed.erasures_applied = false;
    listed.in_use |= formats_of_files;
    return found;
  }

 private:
  result<> add_segment(const std::string& name, std::uint64_t bytes) {
    files_[name] = {name, bytes, ""};
    // The ID in the name has the time at which a backup run wrote the file.
    if (const auto id = parse_ulid(parse_store_name(name)->id)) {
      newest_ = std::max(newest_, from_unix_ms(static_cast<std::int64_t>(id->ms())));
    }
    const auto segment = open_store_segment(fs_, dir_, name);
    if (!segment) return is_damage(segment.error()) ? result<>{} : segment.error();
    read_any_ = true;
    for (const std::string& store : segment->footer.write_set) {
      if (const auto id = parse_ulid(store)) stores_.insert(*id);
    }
    return {};
  }

  // REQUIRES: A file is added before its staged versions, as in the order of their names.
  result<> add_other(const std::string& path, std::uint64_t bytes) {
    const auto found = describe_file(fs_, dir_, path);
    if (!found && !is_damage(found.error())) return found.error();
    read_any_ = read_any_ || found.has_value();
    listed_file file{final_path(path), bytes, found ? found->sha256 : ""};
    const bool staged = file.path != path;
    if (staged && staged_path(file) != path) return {};
    if (!is_erasure_path(file.path)) {
      if (const std::string hash = hash_in_name(file.path); !hash.empty()) file.sha256 = hash;
      files_[file.path] = file;  // A staged version is always the newer one.
      return {};
    }
    const auto text = env::read_file(fs_, dir_ + "/" + path, erasure_file_bytes_max);
    auto decoded = text ? decode_erasure(*text) : text.error();
    if (decoded) erasures_.push_back(std::move(*decoded));
    if (!decoded) file.sha256.clear();
    has_staged_erasure_ = has_staged_erasure_ || staged;
    files_.try_emplace(file.path, file);
    return {};
  }

  env::filesystem& fs_;
  const std::string& dir_;
  std::map<std::string, listed_file> files_;
  std::vector<erasure> erasures_;
  std::set<ulid> stores_;
  wall_time newest_ = from_unix_ms(1);  // Zero would mean that no run has ever finished.
  bool has_staged_erasure_ = false;
  bool read_any_ = false;
};

// The mirror may be outdated, because version 0.5.0 does not update it and a run may be interrupted
// before it does. It could then omit newer lines and erasures, so it must agree with the directory.
result<contents> recover_contents(env::filesystem& fs, const std::string& dir, const error& why,
                                  std::string_view damaged_text) {
  const auto text = env::read_file(fs, dir + "/" + mirror_name, manifest_file_bytes_max);
  auto mirror = text ? parse_manifest(*text) : text.error();
  if (text && !mirror && mirror.error().code == errc::invalid) return mirror.error();
  TRY_LET(const sizes_by_path files, list_own_files(fs, dir));
  const std::optional<ulid> cluster = cluster_in_damaged(damaged_text);
  if (!mirror && !cluster && !has_only_backup_data(fs, dir, files)) {
    return why.code == errc::io ? why : fail(errc::not_found, dir + " is not a backup");
  }
  contents_scanner scanner(fs, dir);
  for (const auto& [path, bytes] : files) {
    TRY(scanner.add(path, bytes));
  }
  // If no file is readable, the cause is the disk or the user's permissions.
  if (why.code == errc::io && !mirror && !scanner.read_any()) return why;
  std::string damage = std::string(manifest_name) + " is damaged or missing, so ";
  if (mirror && scanner.agrees_with(*mirror)) {
    return contents{std::move(*mirror), damage + mirror_name + " was used instead", false, {}};
  }
  manifest earlier;
  earlier.cluster = cluster.value_or(ulid{});
  contents found = scanner.finish(mirror ? std::move(*mirror) : std::move(earlier));
  found.damage = damage + "the list of files was rebuilt from the directory";
  for (gap& g : read_restored_gaps(fs, dir)) add_gap(found.listed.gaps, std::move(g));
  return found;
}

// Version 0.5.0 omits the gaps when it replaces the manifest, but it leaves the mirror unchanged.
void recover_gaps(env::filesystem& fs, const std::string& dir, manifest& listed) {
  const auto text = env::read_file(fs, dir + "/" + mirror_name, manifest_file_bytes_max);
  if (auto mirror = text ? parse_manifest(*text) : text.error()) {
    listed.gaps = std::move(mirror->gaps);
  }
  for (gap& g : read_restored_gaps(fs, dir)) add_gap(listed.gaps, std::move(g));
}

}  // namespace

result<contents> read_contents(env::filesystem& fs, const std::string& dir) {
  const auto text = env::read_file(fs, dir + "/" + manifest_name, manifest_file_bytes_max);
  if (!text && !is_damage(text.error())) return text.error();
  if (!text) return recover_contents(fs, dir, text.error(), "");
  auto listed = parse_manifest(*text);
  if (!listed && listed.error().code == errc::invalid) return listed.error();
  if (!listed) return recover_contents(fs, dir, listed.error(), *text);
  contents found{std::move(*listed), "", false, {}};
  if (!found.listed.has_checksum && correct_entries(fs, dir, found.listed)) {
    found.damage = std::string(manifest_name) +
                   " has a damaged entry, so the file was identified " + "by its checksum";
  }
  if (!found.listed.has_checksum) recover_gaps(fs, dir, found.listed);
  return found;
}

gap_list read_restored_gaps(env::filesystem& fs, const std::string& dir) {
  const auto text = env::read_file(fs, dir + "/documents.json", manifest_file_bytes_max);
  const auto documents = text ? document::document_set::parse(*text) : text.error();
  return documents ? restored_gaps(*documents) : gap_list();
}

result<listed_file> describe_file(env::filesystem& fs, const std::string& dir,
                                  const std::string& path,
                                  const std::function<void(std::size_t)>& on_read) {
  TRY_LET(const auto in, fs.open_read(dir + "/" + path));
  listed_file found{path, 0, {}};
  access::sha256_stream hash;
  std::string piece(describe_piece_bytes, '\0');
  for (std::size_t got = piece.size(); got == piece.size(); found.bytes += got) {
    TRY_LET(got, in->read_at(found.bytes, piece.data(), piece.size()));
    hash.update(std::string_view(piece).substr(0, got));
    if (on_read) on_read(got);
  }
  found.sha256 = access::to_hex(hash.finish());
  return found;
}

result<> check_segment(env::filesystem& fs, const std::string& dir, const std::string& name) {
  TRY_LET(const store_segment segment, open_store_segment(fs, dir, name));
  return check_file_hash(segment);
}

}  // namespace oklog::backup
