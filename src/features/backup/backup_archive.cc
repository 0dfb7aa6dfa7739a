#include "features/backup/backup_archive.h"

#include "features/backup/backup_contents.h"
#include "features/backup/restored_gaps.h"
#include "oklog/erasure/erasure_set.h"
#include "oklog/segment/directory.h"
#include "oklog/segment/index_cache.h"
#include "oklog/segment/names.h"

namespace oklog::backup {
namespace {

result<erasure> read_listed_erasure(env::filesystem& fs, const std::string& dir,
                                    const listed_file& file) {
  TRY_LET(const std::string bytes, env::read_file(fs, source_of(fs, dir, file), file.bytes));
  return decode_erasure(bytes);
}

archive open_listed_files(env::filesystem& fs, const std::string& dir, const contents& found,
                          std::uint64_t from_ms, std::uint64_t to_ms) {
  archive opened;
  std::vector<erasure> erasures = found.erasures;
  const auto indexes = std::make_shared<index_cache>();
  for (const listed_file& file : found.listed.files) {
    if (file.path.starts_with("erasures/")) {
      auto one = read_listed_erasure(fs, dir, file);
      if (one) erasures.push_back(std::move(*one));
      if (!one)
        opened.covered.add_missing(gap_kind::unreadable,
                                   file.path + " is damaged, so erased lines may be shown");
    } else if (const auto lost = gap_without(file)) {
      auto segment = open_store_segment(fs, dir, file.path);
      if (!segment) {
        if (!lost->overlaps(from_ms, to_ms)) continue;
        opened.covered.add_missing(gap_kind::unreadable, segment.error().what + ", so lines " +
                                                             range_text(*lost) + " are missing");
        continue;
      }
      segment->file->indexes = indexes;
      opened.segments.push_back(std::make_shared<const store_segment>(std::move(*segment)));
    }
  }
  erasure_set all;
  all.merge(erasures);
  if (!all.in_force()->listed->empty()) opened.erased = all.in_force()->listed;
  return opened;
}

result<archive> open_data(env::filesystem& fs, const std::string& dir, std::uint64_t from_ms,
                          std::uint64_t to_ms) {
  TRY_LET(archive opened, open_archive(fs, dir));
  opened.covered.given_up = gaps_of_kind(
      gap_kind::lost, restored_gap_notes(overlapping(read_restored_gaps(fs, dir), from_ms, to_ms)));
  return opened;
}

}  // namespace

result<archive> open_backup_or_data(env::filesystem& fs, const std::string& dir,
                                    const ulid& needed_from, const ulid& needed_to,
                                    std::string& damage) {
  const std::uint64_t from_ms = needed_from.ms();
  const std::uint64_t to_ms = needed_to.ms();
  if (read_directory_kind(fs, dir)) return open_data(fs, dir, from_ms, to_ms);
  auto found = read_contents(fs, dir);
  if (!found && found.error().code == errc::not_found) return open_archive(fs, dir);
  if (!found) return with_context(dir, found.error());
  archive opened = open_listed_files(fs, dir, *found, from_ms, to_ms);
  if (!opened.covered.missing.empty()) {
    // Retry, because a concurrent backup may have replaced the manifest and deleted files.
    TRY_LET(found, read_contents(fs, dir));
    opened = open_listed_files(fs, dir, *found, from_ms, to_ms);
  }
  damage = found->rebuilt ? "" : found->damage;
  const manifest& listed = found->listed;
  const gap_list gaps = overlapping(listed.gaps, from_ms, to_ms);
  for (std::string& why : describe_gaps(gaps, false))
    opened.covered.add_missing(gap_kind::lost, std::move(why));
  opened.covered.given_up = gaps_of_kind(gap_kind::lost, describe_gaps(gaps, true));
  const auto complete_ms = static_cast<std::uint64_t>(unix_ms(listed.complete_to));
  if (found->rebuilt) {
    opened.covered.add_missing(gap_kind::unreadable,
                               found->damage + ", and missing files cannot be detected");
  } else if (!listed.complete && to_ms >= complete_ms) {
    opened.covered.add_missing(gap_kind::cut_off,
                               "the last run of `oklog backup` was incomplete" +
                                   (complete_ms == 0 ? ""
                                                     : ", so the backup is complete only up to " +
                                                           format_rfc3339(listed.complete_to)));
  }
  return opened;
}

}  // namespace oklog::backup
