#include "oklog/store/archive.h"

#include <iterator>
#include <optional>

#include "oklog/erasure/erasure_set.h"
#include "oklog/segment/directory.h"
#include "oklog/segment/ingest_segment.h"
#include "oklog/segment/names.h"
#include "oklog/store/erasure_files.h"
#include "oklog/store/quarantine.h"

namespace oklog {
namespace {

constexpr const char* manifest_name = "oklog.json";
constexpr const char* lock_name = "LOCK";

struct member {
  std::string path;
  segment_kind kind;
  std::vector<env::dir_entry> entries;
  std::unique_ptr<env::file_lock> lock;
};

bool holds(const std::vector<env::dir_entry>& entries, std::string_view name) {
  for (const env::dir_entry& e : entries) {
    if (e.name == name && e.kind == env::file_kind::regular) return true;
  }
  return false;
}

result<member> open_member(env::filesystem& fs, const std::string& path) {
  member m;
  m.path = path;
  TRY_LET(m.kind, read_directory_kind(fs, path));
  TRY_LET(m.entries, fs.list(path));
  // Not created where it is missing: a copy needs none.
  if (!holds(m.entries, lock_name)) return m;
  auto lock = fs.lock(path + "/" + lock_name);
  if (!lock && lock.error().code == errc::busy) {
    return fail(
        errc::busy,
        path + " is in use by a running node. Query that node with `oklog query -store` instead");
  }
  // Any other error: what cannot be locked, such as a read-only disk, is no running node's.
  if (lock) {
    m.lock = std::move(*lock);
    TRY_LET(m.entries, fs.list(path));
  }
  return m;
}

result<std::vector<member>> find_members(env::filesystem& fs, const std::string& path) {
  std::vector<member> all;
  TRY_LET(const auto entries, fs.list(path));
  if (holds(entries, manifest_name)) {
    TRY_LET(member m, open_member(fs, path));
    all.push_back(std::move(m));
    return all;
  }
  for (const env::dir_entry& e : entries) {
    if (e.kind != env::file_kind::directory) continue;
    const std::string inner = path + "/" + e.name;
    const auto there = fs.list(inner);
    if (!there || !holds(*there, manifest_name)) continue;
    TRY_LET(member m, open_member(fs, inner));
    all.push_back(std::move(m));
  }
  if (!all.empty()) return all;
  return fail(
      errc::not_found,
      path +
          " is not a data directory, because neither it nor any of its subdirectories contains " +
          manifest_name);
}

void add_store(env::filesystem& fs, const member& m, archive& out) {
  const auto indexes = std::make_shared<index_cache>();
  for (const env::dir_entry& e : m.entries) {
    const auto name = parse_store_name(e.name);
    if (!name || e.kind != env::file_kind::regular || name->state != segment_state::flushed)
      continue;
    auto opened = open_store_segment(fs, m.path, e.name);
    if (opened) {
      opened->file->indexes = indexes;
      out.segments.push_back(std::make_shared<const store_segment>(std::move(*opened)));
    } else {
      out.covered.add_missing(gap_kind::unreadable, opened.error().what);
    }
  }
  const auto lying = count_quarantined(fs, m.path);
  if (!lying)
    out.covered.add_missing(gap_kind::unreadable, m.path + "/quarantine cannot be listed");
  if (lying && lying->uncompared > 0) {
    out.covered.add_missing(gap_kind::unreadable,
                            std::to_string(lying->uncompared) +
                                " damaged files are in the store's quarantine directory");
  }
}

void add_ingest(env::filesystem& fs, const member& m, archive& out) {
  for (const env::dir_entry& e : m.entries) {
    const auto name = parse_ingest_name(e.name);
    if (!name || e.kind != env::file_kind::regular) continue;
    const std::string path = m.path + "/" + e.name;
    auto found = scan_ingest_segment(fs, path, false);
    if (!found) {
      out.covered.add_missing(gap_kind::unreadable, path + ": " + found.error().what);
      continue;
    }
    if (name->state == segment_state::packing && !found->trailer) continue;  // a copy, unfinished
    for (const std::string& damage : found->damage)
      out.covered.add_missing(gap_kind::unreadable, path + ": " + damage);
    out.blocks.insert(out.blocks.end(), std::make_move_iterator(found->blocks.begin()),
                      std::make_move_iterator(found->blocks.end()));
  }
  const auto lying = lost_in_quarantine(fs, m.path);
  if (!lying)
    out.covered.add_missing(gap_kind::unreadable, m.path + "/quarantine cannot be listed");
  if (lying && !lying->empty()) {
    out.covered.add_missing(gap_kind::unreadable,
                            std::to_string(lying->size()) +
                                " damaged segments are in the ingester's quarantine directory");
  }
}

void add_erased(const erased_ptr& more, archive& out) {
  if (!more || more->empty()) return;
  out.erased = out.erased ? std::make_shared<erased_records>(united(*out.erased, *more)) : more;
}

result<> add_erasures(env::filesystem& fs, const member& m, archive& out) {
  const erasure_files files(fs, m.path);
  TRY_LET(const erasure_files::contents found, files.read());
  erasure_set all;
  (void)all.merge(found.intact);
  add_erased(all.in_force()->listed, out);
  for (const ulid& id : found.damaged) {
    out.covered.add_missing(gap_kind::unreadable,
                            m.path + ": the list of lines for erasure " + format(id) +
                                " is damaged, so erased lines may appear in the results");
  }
  return {};
}

}  // namespace

void archive::add(archive other) {
  segments.insert(segments.end(), other.segments.begin(), other.segments.end());
  blocks.insert(blocks.end(), std::make_move_iterator(other.blocks.begin()),
                std::make_move_iterator(other.blocks.end()));
  covered.add(other.covered);
  add_erased(other.erased, *this);
}

result<archive> open_archive(env::filesystem& fs, const std::string& path) {
  TRY_LET(const std::vector<member> members, find_members(fs, path));
  archive out;
  for (const member& m : members) {
    TRY(add_erasures(fs, m, out));
    if (m.kind == segment_kind::store) {
      add_store(fs, m, out);
    } else {
      add_ingest(fs, m, out);
    }
  }
  return out;
}

}  // namespace oklog
