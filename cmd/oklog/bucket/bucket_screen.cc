#include "cmd/oklog/bucket/bucket_screen.h"

#include <algorithm>

#include "cmd/oklog/human.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

std::string bucket_time_text(const std::optional<wall_time>& time) {
  return time ? format_whole_seconds(*time) : "-";
}

std::string loss_lines(const api::bucket_losses& losses) {
  std::string text;
  const auto add = [&](std::string_view title, const api::named_losses& some) {
    if (some.count == 0) return;
    text.append(title).append(": ").append(with_commas(some.count)).append("\n");
    for (const std::string& name : some.names)
      text.append("  ").append(printable(name)).append("\n");
    if (some.count > some.names.size()) text += "  ...\n";
  };
  add("lost objects", losses.lost);
  add("damaged objects", losses.damaged);
  add("objects with lines missing due to damage", losses.incomplete);
  add("days whose object list was lost", losses.days);
  return text;
}

std::string lives_table(const std::vector<api::cluster_usage>& lives) {
  std::vector<std::vector<std::string>> rows{
      {"CLUSTER", "", "OBJECTS", "SIZE", "FROM", "TO", "LISTED UNTIL"}};
  for (const api::cluster_usage& life : lives) {
    rows.push_back({format(life.id), rows.size() == 1 ? "this one" : "adopted",
                    with_commas(life.objects), bytes_text(life.bytes), bucket_time_text(life.from),
                    bucket_time_text(life.to), bucket_time_text(life.listed_until)});
  }
  return columns(rows);
}

std::string neighbours_table(const std::vector<api::bucket_neighbour>& others) {
  std::vector<std::vector<std::string>> rows{
      {"OTHER CLUSTER", "LAST SEEN RUNNING", "CONTINUED BY"}};
  for (const api::bucket_neighbour& other : others) {
    rows.push_back({format(other.id), bucket_time_text(other.last_alive),
                    other.continued_by ? format(*other.continued_by) : "-"});
  }
  return columns(rows);
}

}  // namespace

bool is_former_id(const api::bucket_report& report, const ulid& id) {
  return std::ranges::any_of(report.lives,
                             [&id](const auto& life) { return life.id == id && life.former; });
}

std::string bucket_text(const api::bucket_report& report) {
  std::string text = printable(report.where) + "\n";
  if (!report.problem.empty()) {
    text += wrapped("The bucket cannot be listed at the moment: " + printable(report.problem));
  } else if (report.lives.empty()) {
    text += "This cluster has no ID yet, so it has not written anything to the bucket.\n";
  }
  if (!report.lives.empty()) text += "\n" + lives_table(report.lives);
  if (!report.others.empty()) {
    text += "\n" + neighbours_table(report.others);
    text += "If this cluster replaces one whose nodes are lost, run `oklog bucket adopt ID`.\n";
    text += "If one of this cluster's own nodes used that ID earlier, add -former.\n";
  }
  for (const ulid& id : report.losses.former_ids) {
    text += "\nA node of this cluster used to have the ID " + format(id) + ".\n";
    text += "Results for its period are partial until you run one of these commands:\n";
    text += "  oklog bucket adopt " + format(id) + "\n  oklog bucket accept-loss\n";
  }
  if (report.losses.has_lost_data()) {
    text += "\n" + loss_lines(report.losses);
    text +=
        "Results for these time ranges are marked as partial until you run `oklog bucket "
        "accept-loss`.\n";
  }
  return text;
}

std::string adoption_text(const api::bucket_report& report, const ulid& old) {
  std::string text = "This cluster has adopted the data of cluster " + format(old) + "\n";
  const bool is_former = is_former_id(report, old);
  for (const api::cluster_usage& life : report.lives) {
    if (life.id != old || !life.to) continue;
    text += wrapped("You can now search that cluster's lines from " + bucket_time_text(life.from) +
                    " to " + bucket_time_text(life.to) + " (" + bytes_text(life.bytes) +
                    (is_former ? ")."
                               : "). Any lines that it had not uploaded are missing, unless you "
                                 "restored them from a backup."));
  }
  for (const std::string& store : report.untold) {
    text += wrapped(
        "Store " + printable(store) +
        " has not confirmed the adoption, so its results may omit these lines for a few minutes.");
  }
  if (is_former) return text + "The adopted lines follow this cluster's retention periods.\n";
  return text + wrapped(
                    "The adopted lines keep their original retention periods, but those periods do "
                    "not apply to new lines. Add the old cluster's `oklog retention` rules again, "
                    "unless you restored them from a backup.");
}

std::string erased_versions_text(const api::erased_versions& done) {
  std::string text = "Deleted " + with_commas(done.deleted) +
                     (done.deleted == 1 ? " old version.\n" : " old versions.\n");
  for (const std::string& sentence : done.obstacles) text += wrapped(printable(sentence));
  return done.obstacles.empty() ? text + "No remaining version contains erased lines.\n" : text;
}

std::string accepted_losses_text(const api::bucket_losses& losses) {
  if (losses.empty()) return "There are no new losses in the bucket to accept.\n";
  std::string text = loss_lines(losses);
  for (const ulid& id : losses.former_ids) {
    text += wrapped("The objects under the former ID " + format(id) +
                    " stay in the bucket, and are not searched, erased or expired. You can still "
                    "adopt them, or delete them with an S3 client.");
  }
  return text +
         "These losses are now accepted. Query results still mention them but are no longer "
         "partial.\n";
}

}  // namespace oklog::cmd
