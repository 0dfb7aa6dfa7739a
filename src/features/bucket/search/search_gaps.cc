#include "features/bucket/search/search_gaps.h"

#include <algorithm>

#include "oklog/base/invariant.h"
#include "oklog/base/size_text.h"

namespace oklog::bucket {
namespace {

std::string gap_time(std::uint64_t ms) {
  return format_rfc3339(from_unix_ms(static_cast<std::int64_t>(ms)));
}

// Builds one message for a group of objects that failed with the same error code.
std::string gap_sentence(const stored_object& first, const stored_object& last, std::size_t count,
                         const error& why) {
  const bool one = count == 1;
  std::string text = one ? "an object" : std::to_string(count) + " objects";
  text += " in the bucket, with lines from " + gap_time(first.name.where.window * window_ms) +
          " to " + gap_time((last.name.where.window + 1) * window_ms) + ", ";
  if (why.code == errc::not_found) {
    text += one ? "is missing" : "are missing";
  } else if (why.code == errc::corruption) {
    text += one ? "is damaged" : "are damaged";
  } else {
    text += "cannot be read";
  }
  text += (one ? ": " : ", such as ") + first.key();
  return why.code == errc::not_found ? text : text + ": " + why.what;
}

}  // namespace

void search_gaps::add_unreadable(const object_ptr& object, const error& why) {
  REACHED_IF(why.code == errc::not_found, "an object was missing when a query read it");
  unreadable_.try_emplace({object->name, object->cluster}, unreadable{object, why});
}

void search_gaps::add_stop(const id_range& unread, const error& why) {
  REACHED("a search of the bucket stopped early");
  const std::uint64_t ms = std::clamp((descending() ? unread.max : unread.min).ms(), q_.from.ms(),
                                      std::max(q_.from.ms(), q_.to.ms()));
  if (!stop_ || (descending() ? stop_->ms < ms : ms < stop_->ms)) stop_ = stop{ms, why};
}

std::vector<object_ptr> search_gaps::gone() const {
  std::vector<object_ptr> objects;
  for (const auto& [name, u] : unreadable_) {
    if (u.why.code == errc::not_found) objects.push_back(u.object);
  }
  return objects;
}

void search_gaps::excuse(const object_ptr& object) {
  unreadable_.erase({object->name, object->cluster});
}

coverage search_gaps::covered(const std::vector<object_ptr>& objects, const traffic& used,
                              std::uint64_t bytes_max) const {
  coverage all;
  if (stop_) {
    const bool at_limit = stop_->why.code == errc::no_space;
    coverage_gap gap{at_limit ? gap_kind::bucket_limit : gap_kind::unreadable,
                     stop_sentence(bytes_max)};
    if (at_limit && !q_.without_totals) gap.text += cost_of_rest(objects, used);
    (descending() ? gap.to_ms : gap.from_ms) = stop_->ms;
    all.add_missing(std::move(gap));
  }
  add_unreadable_to(all);
  return all;
}

void search_gaps::add_unreadable_to(coverage& covered) const {
  std::map<errc, std::vector<const unreadable*>> by_kind;
  for (const auto& [name, u] : unreadable_) by_kind[u.why.code].push_back(&u);
  for (const auto& [kind, some] : by_kind) {
    const unreadable& first = *some.front();
    covered.add_missing(gap_kind::unreadable,
                        gap_sentence(*first.object, *some.back()->object, some.size(), first.why));
  }
}

std::string search_gaps::stop_sentence(std::uint64_t bytes_max) const {
  const std::string where = " at " + gap_time(stop_->ms) + ", and " +
                            (descending() ? "earlier" : "later") + " lines may be missing";
  if (stop_->why.code != errc::no_space) {
    return "the bucket did not respond, so the search of the bucket stopped" + where + ": " +
           stop_->why.what;
  }
  return "the search of the bucket reached its limit of " + bytes_text(bytes_max) +
         " (-bucket.query-max)" + where + ". Narrow the time range, or search for a rarer word";
}

// Assumes that the remaining objects cost as much per byte as the objects searched so far.
std::string search_gaps::cost_of_rest(const std::vector<object_ptr>& objects,
                                      const traffic& used) const {
  const auto at = static_cast<double>(stop_->ms);
  double done = 0;
  double rest = 0;
  for (const object_ptr& object : objects) {
    const id_range ids = ids_of(*object);
    const auto begin = static_cast<double>(std::max(ids.min, q_.from).ms());
    const auto end = static_cast<double>(std::min(ids.max, q_.to).ms() + 1);
    if (end <= begin) continue;
    const double bytes_per_ms =
        static_cast<double>(object->bytes) / static_cast<double>(ids.max.ms() - ids.min.ms() + 1);
    const double before = (std::clamp(at, begin, end) - begin) * bytes_per_ms;
    const double after = (end - std::clamp(at, begin, end)) * bytes_per_ms;
    done += descending() ? after : before;
    rest += descending() ? before : after;
  }
  const auto read = static_cast<double>(std::max<std::uint64_t>(used.bytes_read, 1));
  const double bytes = rest * std::min(1.0, read / std::max(done, 1.0));
  const double requests = std::max(1.0, static_cast<double>(used.requests) * bytes / read);
  return ". Searching the rest would read about " + bytes_text(static_cast<std::uint64_t>(bytes)) +
         " in " + count_text(static_cast<std::uint64_t>(requests)) + " requests (" +
         dollars_text(requests * price_of_request) +
         " at AWS list prices, plus any data transfer charges)";
}

}  // namespace oklog::bucket
