#include "node/query/look_back.h"

#include "node/query/match_sources.h"
#include "oklog/env/task_group.h"
#include "oklog/query/terminal.h"

namespace oklog::node {
namespace {

// Uses only the topics of `q`, because the start of a release does not depend on the search terms.
result<query> first_line_query(const query& q, const std::string& condition) {
  parameters params{
      {"from", format(ulid_min)}, {"to", format(q.to)}, {"limit", "1"}, {"where", condition}};
  for (std::size_t i = 0; i < q.where.size(); ++i) {
    if (q.where[i].name().is_topic()) params.emplace_back("where", q.where[i].text());
  }
  if (!q.format_name.empty()) params.emplace_back(format_parameter, q.format_name);
  TRY_LET(query first, parse_query_like(q, params));
  first.topics = q.topics;
  first.without_audit = q.without_audit;
  first.disks_only = true;
  return first;
}

}  // namespace

env::awaitable<result<ulid>> look_back::first_line(const query& q, const std::string& condition) {
  CO_TRY_LET(const query asked, first_line_query(q, condition));
  const auto matches = read_(asked, match_form());
  std::optional<ulid> first;
  const match_source::taker take = [&] {
    matches->take_records([&](const record_view& r) {
      if (!first) first = r.id;
      return true;
    });
    return std::string();
  };
  auto reading = read_matches(*matches, take, env::lane::prompt);
  const result<> read =
      co_await env::with_timeout(env_.loop, first_line_wait, "the search", std::move(reading));
  if (first) co_return *first;
  if (!read && read.error().code == errc::cancelled) co_return read.error();
  std::string why =
      "'new_since' is not a time, and no line with " + excerpt(condition) + " was found";
  if (!read) why += " within " + format_duration(first_line_wait);
  const coverage answered = matches->answered();
  if (read && answered.state == coverage_state::partial) why += " on the nodes that responded";
  if (read && answered.on_disks_since) {
    why += " since " + format_rfc3339(*answered.on_disks_since) +
           ". Older lines are in the bucket; to include them, specify a time instead";
  }
  co_return fail(errc::invalid, std::move(why));
}

env::awaitable<void> look_back::drop_old(new_patterns& patterns, bool disks_only) {
  using doubt = new_patterns::doubt;
  const boot_time deadline = env_.clock.boot() + look_back_max;
  const count_question by_shapes =
      room_.charged({std::make_shared<const grouping>(grouping::by_shapes())});
  room_.keep();
  doubt lacking = doubt::none;
  std::optional<wall_time> on_disks_since;
  while (lacking != doubt::time_limit) {
    std::optional<query> earlier = patterns.next_query();
    if (!earlier) break;
    earlier->disks_only = disks_only;
    time_histogram counts(histogram_axis(), by_shapes);
    lacking = doubt::time_limit;
    if (const duration left = deadline - env_.clock.boot(); left > duration::zero()) {
      match_form form;
      form.counts = &counts;
      const auto matches = read_(*earlier, std::move(form));
      const match_source::taker take = [&] { return matches->take_output(); };
      bool cramped = false;
      const std::function<bool()> no_room = [&] {
        cramped = !room_.fits(counts, matches->pending_counts());
        return cramped;
      };
      auto reading = read_matches(*matches, take, env::lane::prompt, no_room);
      const result<> read =
          co_await env::with_timeout(env_.loop, left, "the search", std::move(reading));
      const coverage covered = matches->covered();
      if (read && !cramped)
        lacking = covered.state == coverage_state::partial ? doubt::partial : doubt::none;
      on_disks_since = std::max(on_disks_since, covered.on_disks_since);
    }
    // Patterns that were found are old even if the search did not finish.
    const auto learn = [&] { patterns.learn(*counts.table_as<shape_table>(), lacking); };
    co_await env::offload(env_.loop, learn);
  }
  if (!disks_only || !on_disks_since) co_return;
  patterns.leave_out_bucket(ulid::lowest(static_cast<std::uint64_t>(unix_ms(*on_disks_since))));
}

}  // namespace oklog::node
