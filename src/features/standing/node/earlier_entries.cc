#include "features/standing/node/earlier_entries.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "oklog/api/records_api.h"
#include "oklog/api/saved_question.h"
#include "oklog/query/reading/split_entry.h"
#include "oklog/query/shape.h"

namespace oklog::node {
namespace {

// Returns true if one of the first matches has this pattern, or is this part of an entry.
env::awaitable<result<bool>> finds_earlier_line(const feed_setup& setup, query q,
                                                std::string sought) {
  constexpr std::uint64_t examined_lines_max = 500;
  for (std::string& word : longest_fixed_words(sought)) q.also.push_back(std::move(word));
  q.from_given = true;
  q.limit = examined_lines_max;
  CO_TRY_LET(api::records_response answer,
             co_await api::ask_records(setup.client, setup.node, std::move(q)));
  bool found = false;
  while (!found) {
    CO_TRY_LET(const auto piece, co_await answer.next());
    if (!piece) break;
    if (!piece->records) continue;
    piece->records->for_each([&](const record_view& r) {
      if (found) return;
      const std::string shape = shape_of(r.text);
      found = is_entry_part(sought) ? is_line_of_part(shape, sought) : shape == sought;
    });
  }
  co_return found;
}

}  // namespace

env::awaitable<result<bool>> was_stored_earlier(const feed_setup& setup, unseen_entry entry) {
  CO_TRY_LET(query q, api::parse_saved_query(entry.question));
  q.from = entry.from;
  // Later matches are left to the rule itself. Otherwise, two new entries that arrive out of order
  // would hide each other.
  const std::uint64_t end_ms = std::min(entry.reread_since_ms, entry.line.ms());
  if (end_ms > entry.from.ms()) {
    q.to = ulid::highest(end_ms - 1);
    CO_TRY_LET(const bool found, co_await finds_earlier_line(setup, q, entry.shape));
    if (found) co_return true;
  }
  if (entry.line.ms() <= entry.from.ms()) co_return false;
  CO_TRY_LET(q, query_for_split_lines(std::move(q)));
  q.to = ulid::highest(entry.line.ms() - 1);
  const std::vector<std::string> parts = entry_parts(entry.shape);
  for (const std::string& part : parts) {
    CO_TRY_LET(const bool found, co_await finds_earlier_line(setup, q, part));
    if (!found) co_return false;
  }
  co_return true;
}

}  // namespace oklog::node
