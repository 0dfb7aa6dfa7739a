#include "features/erase/node/one_time_queries.h"

#include "oklog/erasure/erasure_question.h"

namespace oklog::node {

one_time_queries::questions one_time_queries::read(const erasure_set& all) const {
  questions found;
  for (const auto& [id, e] : all.all()) {
    if (e->facts.found.takes_late_lines || e->question.empty()) continue;
    const auto known = questions_.find(id);
    found[id] = known != questions_.end() ? known->second : once_question(*e);
  }
  return found;
}

erasures_ptr one_time_queries::added_to_those_in_force() {
  const std::shared_ptr<const erasure_set> all = keeper_.written();
  const bool same_in_force = all->in_force() == in_force_;
  if (same_in_force && all->digest() == read_at_) return together_;
  read_at_ = all->digest();
  questions now = read(*all);
  if (same_in_force && now == questions_) return together_;
  questions_ = std::move(now);
  in_force_ = all->in_force();
  auto together = std::make_shared<erasures_in_force>(*in_force_);
  for (erasure_in_force& e : together->each) {
    if (const auto at = questions_.find(e.id); at != questions_.end()) e.question = at->second;
    if (e.stopped_question) e.question = e.stopped_question;
  }
  together_ = std::move(together);
  return together_;
}

}  // namespace oklog::node
