#include "oklog/api/store_api.h"

#include <algorithm>
#include <optional>

#include "api/guest_query.h"
#include "api/params.h"
#include "oklog/api/route_list.h"
#include "oklog/query/calculation.h"
#include "oklog/query/field_sample.h"

namespace oklog::api {
namespace {

using http::method;
using http::request;
using http::responder;

constexpr std::size_t values_shown_max = 1000;

parameters no_end() {
  return {{"to", format(ulid_max)}};
}

env::awaitable<result<>> handle_query(query_service& service, question_setting with, breadth b,
                                      const request& r, responder& out) {
  CO_TRY_LET(auto q, co_await read_listed_query(r, with));
  co_await service.answer_query(std::move(q), b, out);
  co_return result<>{};
}

env::awaitable<result<>> handle_sorted(query_service& service, question_setting with, breadth,
                                       const request& r, responder& out) {
  CO_TRY_LET(auto q, co_await read_listed_query(r, with));
  if (q.count_only || q.context.wanted() || r.param("order")) {
    co_return bad_request("this route does not support 'count', 'order', 'before' or 'after'");
  }
  const std::uint64_t limit = q.limit == no_limit ? sorted_lines_default : q.limit;
  auto sorting = sort_request::parse(r.param("sort").value_or(""), limit);
  if (!sorting) co_return with_context("parsing 'sort'", sorting.error());
  CO_TRY(service.check_sorting_support("sorting by a field"));
  co_await service.answer_sorted(std::move(q), std::move(*sorting), out);
  co_return result<>{};
}

env::awaitable<result<>> handle_stream(query_service& service, question_setting with, breadth b,
                                       const request& r, responder& out) {
  parameters endless = no_end();
  CO_TRY_LET(auto q, co_await read_listed_query(r, with, std::move(endless)));
  co_await service.answer_stream(std::move(q), b, out);
  co_return result<>{};
}

std::size_t values_shown(const query& q, std::size_t preset) {
  return q.limit == no_limit ? preset : std::min<std::uint64_t>(q.limit, values_shown_max);
}

result<count_ask> read_count(const request& r, const query& q,
                             const std::vector<std::string>& names,
                             std::optional<std::string_view> calc = std::nullopt) {
  count_ask how;
  how.progress = r.param("progress") == "1";
  TRY_LET(how.asked, count_question::make(names, q.extracted, calc, q.ignore_case));
  return how;
}

result<std::uint64_t> read_sample(const request& r) {
  const auto lines = number_param<std::uint64_t>(r, "sample", sample_lines);
  if (lines && *lines >= 1 && *lines <= sample_lines_max) return *lines;
  return bad_request("parsing 'sample': expected a whole number from 1 to " +
                     std::to_string(sample_lines_max) + " lines");
}

// The values of a parameter that may be repeated, with commas between them.
std::string all_values_of(const request& r, std::string_view name) {
  std::string all;
  for (const http::parameter& p : r.query) {
    if (p.name == name) all.append(all.empty() ? "" : ",").append(p.value);
  }
  return all;
}

env::awaitable<result<time_zone>> read_count_zone(query_service& service, const request& r) {
  const auto changes = r.param("zone_changes");
  if (const auto offset = number_param<std::int64_t>(r, "zone", 0)) {
    co_return time_zone::of_changes(*offset, changes.value_or(""));
  }
  if (changes)
    co_return bad_request("with 'zone_changes', the zone must be given in seconds ahead of UTC");
  std::string name(r.param("zone").value_or(""));
  CO_TRY_LET(const env::zone_ptr named, co_await service.find_zone(std::move(name)));
  co_return *named;
}

env::awaitable<result<histogram_axis>> read_axis(query_service& service, const request& r,
                                                 const query& q) {
  const auto every = r.param("every");
  if (!every) co_return histogram_axis::over(q.from, q.asked_to(), q.buckets);
  const auto step = count_step::parse(*every);
  if (!step) co_return bad_request("parsing 'every': expected a duration such as 1m or 1h");
  const auto zone = co_await read_count_zone(service, r);
  if (!zone) co_return bad_request("parsing 'zone': " + zone.error().what);
  co_return histogram_axis::by_calendar(*step, *zone, q.from, q.asked_to());
}

env::awaitable<result<>> handle_histogram(query_service& service, question_setting with, breadth,
                                          const request& r, responder& out) {
  CO_TRY_LET(auto q, co_await read_listed_query(r, with));
  if (r.method == method::head) {  // nothing in its head depends on what is counted
    out.set("Content-Type", "application/json");
    co_return co_await out.begin(200);
  }
  std::vector<std::string> names;
  if (r.param("by")) names.push_back(all_values_of(r, "by"));
  CO_TRY_LET(auto how, read_count(r, q, names));
  CO_TRY_LET(how.axis, co_await read_axis(service, r, q));
  how.values_max = values_shown(q, how.values_max);
  co_await service.answer_histogram(std::move(q), std::move(how), out);
  co_return result<>{};
}

env::awaitable<result<>> handle_fields(query_service& service, question_setting with, breadth,
                                       const request& r, responder& out) {
  CO_TRY_LET(auto q, co_await read_listed_query(r, with));
  if (r.method == method::head) {
    out.set("Content-Type", "application/json");
    co_return co_await out.begin(200);
  }
  const std::size_t values_max = values_shown(q, values_shown_usually);
  const auto name = r.param("name");
  const auto by = r.param("by");
  if (!name && !by) {
    CO_TRY_LET(const std::uint64_t lines, read_sample(r));
    co_await service.answer_fields(std::move(q), lines, values_max, out);
    co_return result<>{};
  }
  std::vector<std::string> names{std::string(name.value_or(""))};
  if (by) names.push_back(all_values_of(r, "by"));
  CO_TRY_LET(auto how, read_count(r, q, names));
  how.over_time = false;
  how.axis = histogram_axis::over(q.from, q.asked_to(), 1);
  how.values_max = values_max;
  co_await service.answer_histogram(std::move(q), std::move(how), out);
  co_return result<>{};
}

result<count_ask> read_calc(const request& r, const query& q) {
  std::vector<std::string> names;
  if (r.param("by")) names.push_back(all_values_of(r, "by"));
  const std::string calc = all_values_of(r, "calc");
  TRY_LET(count_ask how, read_count(r, q, names, calc));
  const auto min_lines = number_param<std::uint64_t>(r, "min_lines", 0);
  if (!min_lines) return bad_request("parsing 'min_lines': expected a whole number");
  how.min_lines = *min_lines;
  how.over_time = r.param("every") || r.param("buckets");
  how.axis = histogram_axis::over(q.from, q.asked_to(), 1);
  how.values_max = values_shown(q, values_shown_usually);
  return how;
}

env::awaitable<result<>> handle_calc(query_service& service, question_setting with, breadth,
                                     const request& r, responder& out) {
  CO_TRY_LET(auto q, co_await read_listed_query(r, with));
  CO_TRY_LET(auto how, read_calc(r, q));
  if (how.asked.calc->has_conditions()) {
    CO_TRY(service.check_sorting_support("conditions in calculations"));
  }
  if (how.over_time) {
    CO_TRY_LET(how.axis, co_await read_axis(service, r, q));
  }
  if (r.method == method::head) {
    out.set("Content-Type", "application/json");
    co_return co_await out.begin(200);
  }
  co_await service.answer_histogram(std::move(q), std::move(how), out);
  co_return result<>{};
}

// A time, a condition, or a value of `version`.
result<> read_new_since(std::string_view since, wall_time now, query& q, pattern_question& asked) {
  if (q.from_given)
    return bad_request("'new_since' already sets the start of the range, so omit 'from'");
  asked.only_new = true;
  if (const auto from = parse_from(since, now)) {
    if (q.asked_to() < *from) return bad_request("'new_since' is later than 'to'");
    q.from = *from;
    return {};
  }
  if (since.empty()) return bad_request("parsing 'new_since': expected a time or a version");
  const bool condition = since.find_first_of("=~<>") != since.npos;
  asked.since_condition = std::string(condition ? "" : "version=").append(since);
  const auto valid = where_clause::make({asked.since_condition}, false);
  if (!valid) return with_context("parsing 'new_since'", valid.error());
  return {};
}

result<count_ask> read_patterns(const request& r, wall_time now, query& q) {
  count_ask how;
  how.progress = r.param("progress") == "1";
  how.asked.fields = std::make_shared<const grouping>(grouping::by_shapes(q.extracted.formats()));
  how.values_max = values_shown(q, patterns_shown_usually);
  const auto order = parse_pattern_order(r.param("sort").value_or("rare"));
  if (!order) return with_context("parsing 'sort'", order.error());
  how.patterns.order = *order;
  if (!r.param("buckets")) q.buckets = pattern_buckets_usually;
  if (q.buckets > pattern_buckets_max) {
    return bad_request("parsing 'buckets': the maximum for patterns is " +
                       std::to_string(pattern_buckets_max));
  }
  if (const auto since = r.param("new_since")) {
    TRY(read_new_since(*since, now, q, how.patterns));
  }
  how.axis = histogram_axis::over(q.from, q.asked_to(), q.buckets);
  return how;
}

env::awaitable<result<>> handle_patterns(query_service& service, question_setting with, breadth,
                                         const request& r, responder& out) {
  // The default of `from` must not be held against an earlier `to`.
  const bool open_start = r.param("new_since") && !r.param("from");
  parameters before;
  if (open_start) before.emplace_back("from", format(ulid_min));
  CO_TRY_LET(auto q, co_await read_listed_query(r, with, std::move(before)));
  if (open_start) q.from_given = false;
  CO_TRY_LET(auto how, read_patterns(r, with.clock.now(), q));
  if (r.method == method::head) {
    out.set("Content-Type", "application/json");
    co_return co_await out.begin(200);
  }
  co_await service.answer_histogram(std::move(q), std::move(how), out);
  co_return result<>{};
}

env::awaitable<result<>> handle_sightings(query_service& service, question_setting with, breadth,
                                          const request& r, responder& out) {
  CO_TRY_LET(auto q, co_await read_listed_query(r, with));
  if (!q.list)
    co_return bad_request(
        "the 'list' parameter is required, and must name a list that has been uploaded");
  if (r.param("limit"))
    co_return bad_request("'limit' is not supported by this route, which always returns all rows");
  if (r.method == method::head) {
    out.set("Content-Type", "application/json");
    co_return co_await out.begin(200);
  }
  count_ask how;
  how.progress = r.param("progress") == "1";
  how.asked.fields = std::make_shared<const grouping>(grouping::by_list(q.list));
  how.axis = histogram_axis::over(q.from, q.asked_to(), 1);
  co_await service.answer_histogram(std::move(q), std::move(how), out);
  co_return result<>{};
}

env::awaitable<result<>> handle_labels(query_service& service, question_setting with, breadth,
                                       const request& r, responder& out) {
  CO_TRY_LET(auto q, read_query(r, with.clock));
  CO_TRY(bind_formats(q, with.formats));
  std::string name;
  for (const http::parameter& p : r.query) {
    if (p.name == "label" && name.empty()) name = p.value;
  }
  co_await service.answer_labels(std::move(q), std::move(name), out);
  co_return result<>{};
}

env::awaitable<result<>> redirect_to_query(const request&, responder& out) {
  out.set("Location", "/store/query");
  return out.send(307, "");
}

}  // namespace

env::awaitable<result<>> answer_store_route(std::string_view word, query_service& service,
                                            const env::clock& clock, const request& r,
                                            responder& out, list_service* lists) {
  constexpr breadth all = breadth::cluster;
  const question_setting with{clock, lists, service.formats()};
  if (word == "query") co_return co_await handle_query(service, with, all, r, out);
  if (word == "sorted") co_return co_await handle_sorted(service, with, all, r, out);
  if (word == "histogram") co_return co_await handle_histogram(service, with, all, r, out);
  if (word == "fields") co_return co_await handle_fields(service, with, all, r, out);
  if (word == "calc") co_return co_await handle_calc(service, with, all, r, out);
  if (word == "patterns") co_return co_await handle_patterns(service, with, all, r, out);
  if (word == "sightings") co_return co_await handle_sightings(service, with, all, r, out);
  co_return fail(errc::not_found, "there is no such route");
}

void add_store_routes(http::router& routes, query_service& service, const env::clock& clock,
                      list_service* lists) {
  const question_setting with{clock, lists, service.formats()};
  const auto add = [&](const char* path, auto handle, breadth b) {
    add_route(routes, method::get, path, handle, std::ref(service), with, b);
  };
  add("/store/query", handle_query, breadth::cluster);
  add("/store/_query", handle_query, breadth::this_node);
  add("/store/sorted", handle_sorted, breadth::cluster);
  add("/store/histogram", handle_histogram, breadth::cluster);
  add("/store/fields", handle_fields, breadth::cluster);
  add("/store/calc", handle_calc, breadth::cluster);
  add("/store/patterns", handle_patterns, breadth::cluster);
  add("/store/sightings", handle_sightings, breadth::cluster);
  add("/store/labels", handle_labels, breadth::cluster);
  add("/store/stream", handle_stream, breadth::cluster);
  add("/store/_stream", handle_stream, breadth::this_node);
  add_route(routes, method::get, "/store/", redirect_to_query);
}

}  // namespace oklog::api
