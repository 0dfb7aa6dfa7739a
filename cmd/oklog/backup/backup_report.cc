#include "cmd/oklog/backup/backup_report.h"

#include <algorithm>

#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/progress.h"
#include "oklog/base/json.h"
#include "oklog/base/window.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t backup_ranges_shown_max = 10;

// Merges consecutive hours into half-open time ranges.
std::vector<std::pair<wall_time, wall_time>> ranges_of_hours(const backup::hour_set& hours) {
  std::vector<std::pair<wall_time, wall_time>> ranges;
  for (const std::uint64_t hour : hours) {
    const wall_time begin = from_unix_ms(static_cast<std::int64_t>(hour * window_ms));
    if (ranges.empty() || ranges.back().second != begin) ranges.emplace_back(begin, begin);
    ranges.back().second += std::chrono::hours(1);
  }
  return ranges;
}

std::string hours_paragraph(std::string_view title, const backup::hour_set& hours) {
  if (hours.empty()) return "";
  const auto ranges = ranges_of_hours(hours);
  const std::size_t shown = std::min(ranges.size(), backup_ranges_shown_max);
  std::string text = "\n" + wrapped(title);
  for (std::size_t i = 0; i < shown; ++i) {
    text += "  " + hour_text(ranges[i].first) + " to " + hour_text(ranges[i].second) + "\n";
  }
  if (shown == ranges.size()) return text;
  return text + "  and " + with_commas(ranges.size() - shown) + " more until " +
         hour_text(ranges.back().second) + " (-json lists them all)\n";
}

ordered_json hours_as_json(const backup::hour_set& hours) {
  ordered_json list = ordered_json::array();
  for (const auto& [from, to] : ranges_of_hours(hours)) {
    list.push_back({{"from", format_rfc3339(from)}, {"to", format_rfc3339(to)}});
  }
  return list;
}

// Lists the problems of this run, followed by the gaps that no admin has accepted.
std::vector<std::string> problems_of_backup(backup::backup_run& run) {
  std::vector<std::string> all = run.report.missing;
  for (std::string& why : describe_gaps(run.dir.facts().gaps, false)) all.push_back(std::move(why));
  return all;
}

std::uint64_t bytes_of_backup(backup::backup_run& run) {
  std::uint64_t bytes = 0;
  for (const auto& [path, file] : run.dir.files()) bytes += file.bytes;
  return bytes;
}

}  // namespace

backup::backup_progress printed_backup_progress(const env::clock& clock) {
  return {
      [&clock, shown = clock.boot()](const backup::backup_progress& p, bool is_new_step) mutable {
        const auto interval = std::chrono::milliseconds(stderr_is_terminal() ? 250 : 30'000);
        const bool is_due =
            is_new_step ? stderr_is_terminal() && p.total > 0 : clock.boot() - shown >= interval;
        if (!is_due) return;
        shown = clock.boot();
        const std::string text =
            std::string(p.step) + ": " + bytes_text(p.done) + " of " + bytes_text(p.total);
        if (stderr_is_terminal()) return show_progress(progress_bar(p.done, p.total) + "  " + text);
        (void)say("backup", text, exit_done);
      }};
}

std::string backup_report_text(backup::backup_run& run, const std::string& arguments) {
  const backup::backup_report& report = run.report;
  const wall_time complete_to =
      std::chrono::floor<std::chrono::seconds>(run.dir.facts().complete_to);
  const backup::gap_list& gaps = run.dir.facts().gaps;
  std::string text = has_unaccepted(gaps) ? "INCOMPLETE: " : "OK: ";
  if (!report.missing.empty()) text = "INCOMPLETE: Some data was unavailable. ";
  text += complete_to == wall_time{}
              ? "The backup is not known to be complete for any time.\n"
              : "The backup is complete up to " + format_rfc3339(complete_to) +
                    (gaps.empty() ? ".\n" : ", except for its gaps.\n");
  for (const std::string& why : problems_of_backup(run)) text += wrapped(printable(why), "  ! ");
  if (has_unaccepted(gaps)) {
    text +=
        "If these lines cannot be recovered, run `oklog backup -accept-loss " + arguments + "`.\n";
  }
  for (const std::string& why : describe_gaps(gaps, true)) text += wrapped(why, "  - ");
  text += "\nDirectory:  " + printable(run.dir.path()) +
          "\nSize:       " + bytes_text(bytes_of_backup(run)) +
          "\nCopied:     " + bytes_text(report.copied_bytes) + "\n";
  if (report.erased_lines > 0) {
    text += "Removed:    " + with_commas(report.erased_lines) +
            (report.erased_lines == 1 ? " erased line\n" : " erased lines\n");
  }
  for (const std::string& note : report.notes) text += "\n" + wrapped(printable(note));
  text += hours_paragraph(
      "Lines in these time ranges exist only in the bucket, so they were not copied:",
      report.only_in_bucket);
  text += hours_paragraph("Expired lines in these time ranges were pruned:", report.pruned);
  text += hours_paragraph(
      "Lines in these time ranges have expired on the cluster's disks but remain in the backup:",
      report.expired);
  text += hours_paragraph(
      "The cluster has lost lines in these time ranges, but the backup still has them. They will "
      "not be pruned until they expire, and new erasures cannot find them:",
      report.lost);
  text += hours_paragraph(
      "WARNING: An erasure could not search these time ranges because their lines had already "
      "expired in the cluster. The backup may still contain matching lines:",
      report.unsearched);
  if (report.unsearched.empty()) return text;
  return text + "To delete all expired lines from the backup, run `oklog backup -prune " +
         arguments + "`.\n";
}

std::string backup_report_json(backup::backup_run& run) {
  const backup::backup_report& report = run.report;
  const wall_time complete_to = run.dir.facts().complete_to;
  ordered_json all{{"directory", run.dir.path()},
                   {"complete", run.dir.facts().is_whole()},
                   {"complete_to", nullptr},
                   {"files", run.dir.files().size()},
                   {"bytes", bytes_of_backup(run)},
                   {"copied_segments", report.copied_segments},
                   {"copied_bytes", report.copied_bytes},
                   {"erased_lines", report.erased_lines},
                   {"only_in_bucket", hours_as_json(report.only_in_bucket)},
                   {"expired", hours_as_json(report.expired)},
                   {"pruned", hours_as_json(report.pruned)},
                   {"lost_in_cluster", hours_as_json(report.lost)},
                   {"not_searched_by_erasures", hours_as_json(report.unsearched)},
                   {"gaps", gaps_as_json(run.dir.facts().gaps)},
                   {"missing", problems_of_backup(run)},
                   {"notes", report.notes}};
  if (complete_to != wall_time{}) all["complete_to"] = format_rfc3339(complete_to);
  return json_text(all, 2) + "\n";
}

}  // namespace oklog::cmd
