#include "server/lost_node_report.h"

#include <algorithm>
#include <string>

#include "node/coverage/declared_losses.h"
#include "oklog/cluster/node_name.h"
#include "oklog/loss/report.h"

namespace oklog::node {

void report_lost_node(const env::environment& env, storer& st, const membership& members,
                      const ulid& id) {
  std::uint64_t from_ms = ulid::ms_max;
  std::uint64_t to_ms = 0;
  for (const declared_loss& lost : declared_losses(st.roster().roster())) {
    if (lost.id != id) continue;
    from_ms = std::min(from_ms, lost.from_ms);
    to_ms = std::max(to_ms, lost.shown_to_ms());
  }
  if (to_ms == 0) return;
  // Queries give no start in this case, because any line within the retention period may be lost.
  if (from_ms == 0) from_ms = st.log().promised().lowest() * window_ms;
  // A replacement may already have the same name, so the entry also keeps the ID.
  const cluster::member* const m = members.find(id);
  std::string name =
      m != nullptr ? cluster::node_name_of(m->data) : st.roster().roster().node_name(id);
  if (name.empty()) name = format(id);
  loss::report(env, "node_lines_lost",
               {.subject = name,
                .from = from_unix_ms(static_cast<std::int64_t>(from_ms)),
                .to = from_unix_ms(static_cast<std::int64_t>(to_ms)),
                .values = {{"id", format(id)}}});
  loss::report_end(env, "node_lines_lost", name);
}

void remove_returned_nodes(const cluster::roster& known, std::vector<loss::entry>& losses) {
  const std::vector<declared_loss> lost = declared_losses(known);
  std::erase_if(losses, [&](const loss::entry& entry) {
    if (entry.code != "node_lines_lost") return false;
    const auto id = parse_ulid(loss::subject_id_of(entry));
    if (!id || std::ranges::count(lost, *id, &declared_loss::id) > 0) return false;
    // The roster also forgets a loss once its lines have expired, which is not a return.
    const auto store = known.retirements().find(*id);
    const auto ingester = known.ingesters().find(*id);
    return (store != known.retirements().end() && store->second.returned_ms > 0) ||
           (ingester != known.ingesters().end() && ingester->second.returned_ms > 0);
  });
}

}  // namespace oklog::node
