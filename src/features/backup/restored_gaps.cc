#include "features/backup/restored_gaps.h"

#include <algorithm>

namespace oklog::backup {
namespace {

constexpr std::size_t restored_ranges_shown_max = 5;

constexpr json_struct restored_gaps_json([](auto& f, auto& gaps) { f("gaps", gaps, gap_json); });

document::title restored_gaps_title() {
  return {restored_gaps_kind, "restore"};
}

}  // namespace

gap_list restored_gaps(const document::document_set& all) {
  gap_list gaps;
  if (const document::edition* const found = all.find(restored_gaps_title())) {
    (void)restored_gaps_json.read(parse_json(found->text), gaps);  // Use whatever is readable.
  }
  // The source lets a backup recognize a gap again after pruning has shortened it.
  for (gap& g : gaps) g.source = format_rfc3339(g.from) + "/" + format_rfc3339(g.to);
  return gaps;
}

result<> record_restored_gaps(document::document_set& all, gap_list gaps, const ulid& version_id) {
  const document::edition* const current = all.find(restored_gaps_title());
  if (current == nullptr && gaps.empty()) return {};
  for (gap& g : gaps) g.cause = gap_cause::restored;
  document::edition next;
  if (current != nullptr) next.before = current->at;
  next.author = "oklog restore";
  next.written_ms = version_id.ms();
  for (duration slack{};; slack = 2 * slack + std::chrono::hours(1)) {
    gaps = joined(std::move(gaps), slack);
    next.text = json_text(restored_gaps_json.write(gaps));
    if (next.text.size() <= document::text_bytes_max) break;
  }
  TRY(all.write(restored_gaps_title(), std::move(next), version_id));
  return {};
}

std::vector<std::string> restored_gap_notes(gap_list gaps) {
  if (gaps.empty()) return {};
  for (gap& g : gaps) g.accepted = false;  // The note is the same for both.
  gaps = joined(std::move(gaps));
  std::string note = "the cluster was restored from an incomplete backup, so lines may be missing ";
  for (std::size_t i = 0; i < std::min(gaps.size(), restored_ranges_shown_max); ++i) {
    note.append(i == 0 ? "" : ", and ").append(range_text(gaps[i]));
  }
  if (gaps.size() > restored_ranges_shown_max) {
    note += ", and in further gaps " +
            range_text({gaps[restored_ranges_shown_max].from, gaps.back().to, ""});
  }
  return {note};
}

}  // namespace oklog::backup
