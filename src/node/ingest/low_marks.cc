#include "node/ingest/low_marks.h"

#include <algorithm>

#include "oklog/base/invariant.h"

namespace oklog::node {
namespace {

// A store has this many unconfirmed marks only if the responses that carry them keep getting lost.
constexpr std::size_t marks_max = 16;

}  // namespace

void low_marks::expect(const ulid& store, boot_time since, std::uint64_t ms) {
  if (stores_.contains(store)) return;
  told& t = stores_[store];
  t.marks.push_back({{0, 0, ms}});
  t.last = since;
}

cluster::low_water low_marks::tell(const ulid& store, const cluster::low_water& heard,
                                   cluster::low_water is, boot_time now, std::uint64_t run) {
  last_number_ = std::max(last_number_ + 1, is.uptime_ms);
  is.uptime_ms = last_number_;
  if (now < anything_until_) is.ms = 0;
  told& t = stores_[store];
  if (run != 0 && run == t.released) return is;
  t.last = now;
  auto& marks = t.marks;
  const auto at = std::ranges::find(marks, heard, &sent_mark::mark);
  if (at != marks.end()) marks.erase(marks.begin(), at);
  marks.push_back({is, run});
  if (marks.size() > marks_max) {
    REACHED("a store left too many low-water marks unconfirmed");
    // Merge the two oldest marks, keeping the later time because it is the stricter limit.
    marks[1].mark.ms = std::max(marks[0].mark.ms, marks[1].mark.ms);
    if (marks[0].run != marks[1].run) marks[1].run = 0;
    marks.erase(marks.begin());
  }
  INVARIANT(marks.size() <= marks_max && marks.back().mark == is,
            "K27: an ingester remembers the mark that it has sent");
  INVARIANT(std::ranges::is_sorted(marks, {}, [](const sent_mark& m) { return m.mark.uptime_ms; }),
            "K27: marks are remembered in the order in which they were sent");
  return is;
}

// The mark that expect() assumed, whose number is 0, is released too. The sender was running after
// this ingester started, so no later process of that store can have such a mark.
void low_marks::release(const ulid& store, std::uint64_t run, boot_time now) {
  told& t = stores_[store];
  t.released = run;
  std::erase_if(t.marks,
                [run](const sent_mark& m) { return m.run == run || m.mark.uptime_ms == 0; });
  if (t.marks.empty()) t.last = now;  // The entry must stay, so that expect() has no effect.
}

bool low_marks::all_know(std::uint64_t ms, boot_time now) {
  std::erase_if(stores_,
                [now](const auto& s) { return now - s.second.last > cluster::mark_forgotten; });
  const auto knows = [ms](const auto& s) {
    const auto& marks = s.second.marks;
    return std::ranges::all_of(marks, [ms](const sent_mark& m) { return m.mark.ms <= ms; });
  };
  return std::all_of(stores_.begin(), stores_.end(), knows);
}

}  // namespace oklog::node
