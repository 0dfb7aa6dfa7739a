#include "oklog/store/partition_file.h"

#include <algorithm>
#include <map>
#include <optional>

#include "oklog/segment/joined_segment.h"
#include "oklog/store/segment_erasure.h"
#include "store/write/column_maker.h"
#include "store/write/piece_writer.h"
#include "store/write/topic_merge.h"

namespace oklog {
namespace {

partition_file file_of_segment(const segment_ptr& s) {
  partition_file made;
  made.file = std::shared_ptr<env::file>(s, s->file->file.get());
  made.bytes = s->file_bytes;
  made.digest = made.with_lost = s->footer.digest;
  made.labels = s->footer.streams.labels;
  return made;
}

result<partition_file> file_of_parts(const std::vector<segment_ptr>& parts) {
  TRY_LET(joined_segment joined, join_segments(parts));
  partition_file made;
  made.file = std::move(joined.file);
  made.bytes = joined.bytes;
  made.digest = made.with_lost = joined.digest;
  made.labels = joined.labels;
  return made;
}

// Collects the readable blocks and labels of a partition's segments.
struct readable_part {
  std::map<std::string, std::vector<topic_block>> blocks;  // Keyed by topic.
  stream_labels labels;
  set_digest digest;  // Covers all records of the segments, including unreadable ones.
  std::uint64_t lost_records = 0;
  bool columnar = false;
  bool by_service = false;

  result<> add(const store_segment& s, bool damaged) {
    digest.add(s.footer.digest);
    by_service = by_service || s.footer.by_service;
    columnar = columnar || s.footer.has_columnar_blocks();
    for (std::size_t i = 0; i < s.footer.blocks.size(); ++i) {
      const store_block& b = s.footer.blocks[i];
      if (damaged && !load_block(s.block(i))) {
        lost_records += b.header.records;
      } else {
        blocks[s.footer.topics[b.topic]].push_back({&s, &b});
      }
    }
    if (!s.streams) return {};
    const auto known = s.streams->get();
    if (!known && !damaged) return known.error();
    if (known) labels.add(**known);
    return {};
  }
};

// Returns the digest of the records that were dropped as duplicates or as erased.
result<set_digest> merge_readable(readable_part& from, const partition& where,
                                  const erased_ptr& listed, piece_writer& to) {
  const merge_target target{where, ulid_max, &to, &to, listed.get()};
  merge_counts counts;
  for (auto& [topic, blocks] : from.blocks) {
    std::stable_sort(blocks.begin(), blocks.end(), [](const topic_block& a, const topic_block& b) {
      return a.block->header.min < b.block->header.min;
    });
    topic_merge merge(topic, std::move(blocks), target, counts);
    TRY(merge.run());
  }
  TRY(to.finish());
  counts.dropped.add(counts.erased);
  return counts.dropped;
}

result<partition_file> file_by_merge(env::filesystem& fs, const std::string& dir, ulid unique,
                                     const partition_segments& of) {
  readable_part readable;
  for (const segment_ptr& s : of.sound) {
    TRY(readable.add(*s, false));
  }
  for (const segment_ptr& s : of.damaged) {
    TRY(readable.add(*s, true));
  }
  const segment_ptr& any = of.sound.empty() ? of.damaged.front() : of.sound.front();
  if (readable.blocks.empty()) {
    // Segments cannot be empty, so if nothing is readable, use a damaged one to show what was lost.
    partition_file made = file_of_segment(any);
    made.lost_records = readable.lost_records;
    made.with_lost = readable.digest;
    return made;
  }
  std::optional<column_maker> maker;
  if (readable.columnar || readable.by_service) maker.emplace(unique.lo);
  if (maker) maker->allow_templates(of.templates);
  id_source ids(unique);
  // The file is not assigned to any store, so it is written like a file that is staged for sending.
  const piece_placement staged{[&any](const partition&) { return any->footer.write_set; }, "none"};
  piece_writer writer(fs, dir, ids, ~0ULL, staged, readable.labels, maker ? &*maker : nullptr);
  // Group by service only if an input was grouped, which proves that all nodes support it (K30).
  if (readable.by_service) writer.sort_by_service(service_sizes(compact_config()));
  const auto dropped = merge_readable(readable, any->footer.partition, of.erased, writer);
  if (!dropped) return writer.abandon(dropped.error());
  if (writer.published().empty()) {
    if (dropped->count + readable.lost_records == readable.digest.count) return partition_file();
    return fail(errc::corruption, "records are missing from the segment's blocks");
  }
  const auto opened = open_published(fs, dir, writer.published());
  if (!opened) return writer.abandon(opened.error());
  TRY(fs.remove(opened->front()->file->path));  // The open file remains readable.
  partition_file made = file_of_segment(opened->front());
  made.lost_records = readable.lost_records;
  made.with_lost = readable.digest;
  made.with_lost.subtract(*dropped);
  const bool adds_up = made.digest.count + made.lost_records == made.with_lost.count &&
                       (made.lost_records > 0 || made.digest == made.with_lost);
  if (!adds_up)
    return fail(errc::corruption,
                "the digest of the output does not match the digest of the inputs");
  return made;
}

result<bool> has_erased_records(const partition_segments& of) {
  for (const segment_ptr& s : of.sound) {
    if (!of.erased || s->file->erased.is_clean(of.erased)) continue;
    TRY_LET(const auto held, find_erased_holding(*s, *of.erased));
    if (held.records.count > 0) return true;
  }
  return false;
}

}  // namespace

result<partition_file> make_partition_file(env::filesystem& fs, const std::string& dir, ulid unique,
                                           const partition_segments& of) {
  // Verify the checksums, so that a file with undetected damage cannot become the only copy.
  for (const segment_ptr& s : of.sound) {
    const auto checked = check_file_hash(*s);
    if (checked) continue;
    s->file->doubt(checked.error().what);
    return with_context(s->name, checked.error());
  }
  TRY_LET(const bool erasing, has_erased_records(of));
  if (erasing || !of.damaged.empty() || !can_join(of.sound))
    return file_by_merge(fs, dir, unique, of);
  if (of.sound.size() == 1) return file_of_segment(of.sound.front());
  return file_of_parts(of.sound);
}

}  // namespace oklog
