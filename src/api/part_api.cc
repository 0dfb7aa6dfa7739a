#include "oklog/api/part_api.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "api/guest_query.h"
#include "api/params.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"
#include "oklog/query/calculation.h"
#include "oklog/query/formats/definitions.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/lists/inline_list.h"
#include "oklog/query/series_question.h"
#include "oklog/query/sort/id_set.h"
#include "oklog/query/sought_shapes.h"
#include "oklog/query/stream_costs.h"
#include "oklog/query/tables/block_table.h"
#include "oklog/record/topic.h"
#include "oklog/segment/block.h"

namespace oklog::api {
namespace {

using http::method;
using http::request;
using http::responder;

// For the end of an answer whose last frame has come.
constexpr duration end_wait = std::chrono::milliseconds(200);

std::string path_of(half h, const char* route) {
  return std::string(h == half::ingest ? "/ingest/" : "/store/") + route;
}

constexpr std::size_t near_answer_max = 4 * near_bytes_max;
constexpr std::uint64_t costs_bytes_max = 256 * 1024 * 1024;  // cost_values_max long values

// A list of partitions_max, patterns, and a %-encoded list of entries.
constexpr std::uint64_t request_bytes_max =
    std::uint64_t{4} * 1024 * 1024 + 3 * inline_list_bytes_max;

struct part_setting {
  const env::clock& clock;
  list_service* lists;  // may be null
  series_parser parse_series;
  table_parser parse_table;  // may be empty
};

struct part_request {
  part_ask what;
  std::vector<neighbour_ask> asks;
  bool history = false;
  late_request late;
  std::string label;
  std::optional<std::string> streams;
};

error bad_near() {
  return fail(errc::invalid, "parsing 'near': expected TOPIC,STREAM,ULID,BEFORE,AFTER");
}

std::optional<histogram_axis> parse_axis(std::string_view text, const query& q,
                                         std::uint32_t spans_max) {
  auto axis = histogram_axis::parse(text, spans_max);
  if (axis && axis->begin_ms > q.from.ms()) axis.reset();
  return axis;
}

result<sums_ask> parse_sums(std::string_view text, const std::optional<std::string>& calc,
                            const part_ask& what) {
  sums_ask sums;
  sums.before_ms = parse_number<std::uint64_t>(take_until(text, ',')).value_or(~0ULL);
  const auto axis = parse_axis(text, what.q, histogram_buckets_max);
  if (!axis || sums.before_ms > ulid::ms_max || sums.before_ms <= what.q.from.ms()) {
    return fail(errc::invalid, "parsing 'sums': expected BEFORE_MS,BEGIN_MS,WIDTH_MS,SPANS");
  }
  sums.axis = *axis;
  if (calc) {
    TRY_LET(calculation parsed, calculation::parse(*calc));
    sums.calc = std::make_shared<const calculation>(std::move(parsed));
  }
  if (!calc && what.by && what.by->sorting()) return sums;
  const std::vector<std::string> none;
  const bool fits =
      (calc ? sums.calc->field_names() : none) == (what.by ? what.by->measured() : none) &&
      (!calc || !what.by || sums.calc->conditions() == what.by->condition_texts()) &&
      !(calc && what.by && (what.by->names().size() > 1 || what.by->sorting()));
  if (!fits) return fail(errc::invalid, "'sums_calc' does not match 'by' and 'measured'");
  return sums;
}

void add_sums(const sums_ask& sums, std::vector<http::parameter>& form) {
  // A node that knows only spans of equal width ignores this name, and sends hashes (rule K32).
  const char* const name = sums.axis.edges_ms ? "uneven_sums" : "sums";
  form.push_back({name, std::to_string(sums.before_ms) + "," + sums.axis.text()});
  if (!sums.calc) return;
  std::string functions;
  for (const calc_function& f : sums.calc->functions())
    functions.append(functions.empty() ? "" : ",").append(f.text);
  form.push_back({"sums_calc", functions});
}

// Reads the fields that lines are grouped by, measured or sorted by.
result<> read_grouping(const std::vector<http::parameter>& form, part_ask& ask) {
  std::vector<std::string> names;
  std::vector<std::string> measured;
  std::vector<std::string> conditions;
  for (const http::parameter& p : form) {
    if (p.name == "by") names.push_back(p.value);
    if (p.name == "measured") measured.push_back(p.value);
    if (p.name == "tested") conditions.push_back(p.value);
    if (p.name != "sorted") continue;
    std::string_view text = p.value;
    const std::uint64_t limit = parse_number<std::uint64_t>(take_until(text, ',')).value_or(0);
    TRY_LET(const sort_request sorting, sort_request::parse(text, limit));
    ask.by = std::make_shared<const grouping>(grouping::for_sorting(sorting, ask.q.extracted));
  }
  if (names.empty() && measured.empty()) return {};
  TRY_LET(grouping fields, grouping::make(names, ask.q.extracted, measured));
  if (!conditions.empty()) {
    TRY(fields.set_conditions(conditions, ask.q.ignore_case, ask.q.extracted));
  }
  ask.by = std::make_shared<const grouping>(std::move(fields));
  return {};
}

void add_grouping(const grouping& fields, std::vector<http::parameter>& form) {
  if (const auto& sorting = fields.sorting()) {
    form.push_back({"sorted", std::to_string(sorting->limit) + "," + sorting->text()});
    return;
  }
  for (const std::string& name : fields.names()) form.push_back({"by", name});
  for (const std::string& name : fields.measured()) form.push_back({"measured", name});
  if (fields.condition_count() == 0) return;
  for (const std::string& text : fields.condition_texts()) form.push_back({"tested", text});
}

// A node with other rules of shapes ignores all of this, and says so (rule K32).
result<> read_shapes(const std::vector<http::parameter>& form, part_ask& what) {
  bool asked = false;
  std::vector<std::string> sought;
  std::vector<pattern_id> known;
  for (const http::parameter& p : form) {
    if (p.name == "shapes") asked = p.value == std::to_string(shape_rules);
    if (p.name == "shape_services") what.shape_services = true;
    if (p.name == "sought") sought.push_back(p.value);
    if (p.name != "known") continue;
    const auto id = parse_pattern_id(p.value);
    if (!id) return fail(errc::invalid, "parsing 'known': expected a pattern ID");
    known.push_back(*id);
  }
  if (!asked) return {};
  const auto too_long = [](const std::string& text) { return text.size() > 2 * shape_bytes_max; };
  if (sought.size() > sought_shapes_max || known.size() > known_ids_max ||
      std::ranges::any_of(sought, too_long)) {
    return fail(errc::invalid, "'sought' or 'known' is too large");
  }
  what.by = std::make_shared<const grouping>(grouping::by_shapes(what.q.extracted.formats()));
  if (sought.empty()) return {};
  what.q.sought = std::make_shared<const sought_shapes>(std::move(sought), std::move(known));
  return {};
}

void add_shapes(const query& q, std::vector<http::parameter>& form) {
  form.push_back({"shapes", std::to_string(shape_rules)});
  form.push_back({"shape_services", "1"});
  if (!q.sought) return;
  for (const std::string& text : q.sought->texts()) form.push_back({"sought", text});
  for (const pattern_id& id : q.sought->known()) form.push_back({"known", format(id)});
}

// A node with other rules of series ignores it, and says so (rule K32).
result<> read_series(const std::vector<http::parameter>& form, const series_parser& parse,
                     part_ask& what) {
  const auto given = std::ranges::find(form, "series", &http::parameter::name);
  if (given == form.end()) return {};
  auto series = parse(given->value, what.q.extracted.formats());
  if (!series) return with_context("parsing 'series'", series.error());
  const bool other_counts = what.by || (what.sums && what.sums->calc);
  if (other_counts)
    return fail(errc::invalid, "'series' cannot be combined with other aggregations");
  what.table = std::move(*series);
  return {};
}

// A node that does not know the question ignores it, and sends no table_header (rule K32).
result<> read_table(const std::vector<http::parameter>& form, const table_parser& parse,
                    part_ask& what) {
  const auto given = std::ranges::find(form, "table", &http::parameter::name);
  if (given == form.end() || !parse) return {};
  const bool other_counts = what.by || what.table || (what.sums && what.sums->calc);
  if (other_counts)
    return fail(errc::invalid, "'table' cannot be combined with other aggregations");
  what.table = parse(given->value, what.q.extracted.formats());
  return {};
}

result<duration> parse_late_age(const http::parameter& p) {
  const auto ms = parse_number<std::int64_t>(p.value);
  if (!ms || *ms < 0 || *ms > any_age / std::chrono::milliseconds(1)) {
    return fail(errc::invalid, "parsing '" + p.name + "': expected an age in milliseconds");
  }
  return duration(std::chrono::milliseconds(*ms));
}

result<part_request> read_form(const std::vector<http::parameter>& form, const part_setting& with,
                               list_ptr list) {
  part_request read;
  parameters params;
  std::shared_ptr<const id_set> only_ids;
  std::optional<std::string> sums;
  std::optional<std::string> calc;
  for (const http::parameter& p : form) {
    if (p.name == "near") {
      TRY_LET(neighbour_ask ask, parse_near(p.value));
      read.asks.push_back(std::move(ask));
    } else if (p.name == "partitions") {
      TRY_LET(read.what.partitions, parse_partitions(p.value));
    } else if (p.name == "pin") {
      read.what.pin = p.value;
    } else if (p.name == "node") {
      read.what.node = p.value;
    } else if (p.name == "hashes") {
      read.what.hashes = p.value == "1";
    } else if (p.name == "estimate") {
      read.what.estimate_only = p.value == "1";
    } else if (p.name == "ids") {
      TRY_LET(id_set ids, id_set::parse(p.value));
      only_ids = std::make_shared<const id_set>(std::move(ids));
    } else if (p.name == "sums" || p.name == "uneven_sums") {
      sums = p.value;
    } else if (p.name == "sums_calc") {
      calc = p.value;
    } else if (p.name == "label") {
      read.label = p.value;
    } else if (p.name == "streams") {
      read.streams = p.value;
    } else if (p.name == "history") {
      read.history = p.value == "1";
    } else if (p.name == "late_max") {
      TRY_LET(read.late.age_max, parse_late_age(p));
    } else if (p.name == "late_min") {
      TRY_LET(read.late.age_min, parse_late_age(p));
    } else {
      params.emplace_back(p.name, p.value);
    }
  }
  if (read.asks.size() > near_asks_max)
    return fail(errc::invalid, "there are too many 'near' parameters");
  params.push_back(label_rules_mark(first_label_rules));  // An older node does not name a version.
  TRY_LET(read.what.q, parse_query(params, with.clock.now(), std::move(list)));
  TRY(bind_peer_formats(read.what.q, params));
  if (!read.what.hashes) read.what.q.only_ids = std::move(only_ids);
  TRY(read_grouping(form, read.what));
  TRY(read_shapes(form, read.what));
  if (read.what.q.list && std::ranges::count(form, "sightings", &http::parameter::name) > 0) {
    read.what.by = std::make_shared<const grouping>(grouping::by_list(read.what.q.list));
  }
  if (sums) {
    TRY_LET(read.what.sums, parse_sums(*sums, calc, read.what));
  }
  TRY(read_series(form, with.parse_series, read.what));
  TRY(read_table(form, with.parse_table, read.what));
  return read;
}

env::awaitable<result<part_request>> read_request(const request& r, const part_setting& with) {
  CO_TRY_LET(auto form, http::parse_query(r.body));
  // Like an older version, it then does not count the list among the conditions that it has
  // understood, and the node that asks filters the records (rule K32).
  if (with.lists == nullptr) std::erase_if(form, [](const auto& p) { return p.name == "list"; });
  parameters named;
  for (const http::parameter& p : form) {
    if (p.name == "list") named.emplace_back(p.name, p.value);
  }
  CO_TRY_LET(list_ptr list, inline_list_in(named));
  if (!list) {
    CO_TRY_LET(list, co_await list_named_in(named, with.lists));
  }
  co_return read_form(form, with, std::move(list));
}

env::awaitable<result<>> handle_part(part_service& service, part_setting with, half h,
                                     const request& r, responder& out) {
  CO_TRY_LET(auto read, co_await read_request(r, with));
  co_await service.answer_part(std::move(read.what), h, out);
  co_return result<>{};
}

env::awaitable<result<>> handle_near(part_service& service, part_setting with, half h,
                                     const request& r, responder& out) {
  CO_TRY_LET(auto read, co_await read_request(r, with));
  if (read.asks.empty()) co_return bad_request("the 'near' parameter is required");
  // Widens the range by which the blocks are chosen.
  read.what.q.context.before = 1;
  read.what.q.context.all_streams = read.asks.front().of.all();
  co_await service.answer_near(std::move(read.what), h, std::move(read.asks), out);
  co_return result<>{};
}

env::awaitable<result<>> handle_costs(part_service& service, part_setting with, half h,
                                      const request& r, responder& out) {
  CO_TRY_LET(auto read, co_await read_request(r, with));
  if (read.streams) {
    read.what.streams = parse_axis(*read.streams, read.what.q, stream_spans_max);
    if (!read.what.streams || read.what.streams->edges_ms) {
      co_return bad_request("parsing 'streams': expected BEGIN_MS,WIDTH_MS,SPANS");
    }
  }
  co_await service.answer_costs(std::move(read.what), h, std::move(read.label), out);
  co_return result<>{};
}

env::awaitable<result<>> handle_live(part_service& service, part_setting with, const request& r,
                                     responder& out) {
  CO_TRY_LET(auto read, co_await read_request(r, with));
  read.what.q.from_given = read.history;
  co_await service.answer_live(std::move(read.what.q), read.late, out);
  co_return result<>{};
}

// The query carries its log formats, so that all nodes use the same definitions (rule K59).
std::vector<http::parameter> form_of(const query& q, bool aggregates = false) {
  std::vector<http::parameter> form;
  for (auto& [name, value] : to_peer_parameters(q)) form.push_back({name, value});
  if (q.extracted.label_rules() == current_label_rules && (aggregates || !q.where.empty())) {
    auto [name, value] = label_rules_mark(current_label_rules);
    form.push_back({std::move(name), std::move(value)});
  }
  if (!aggregates && !q.where.asks_records() && q.format_name.empty()) return form;
  for (auto& [name, value] : formats_for_peer(q)) form.push_back({name, value});
  return form;
}

std::vector<http::parameter> form_of(const part_ask& what) {
  auto form = form_of(what.q, what.by || what.table);
  if (what.hashes) form.push_back({"hashes", "1"});
  if (what.hashes && what.by && what.by->is_by_shapes()) {
    add_shapes(what.q, form);
  } else if (what.hashes && what.by && what.by->list()) {
    form.push_back({"sightings", "1"});
  } else if (what.hashes && what.by) {
    add_grouping(*what.by, form);
  }
  if (what.hashes && what.table) {
    form.push_back({what.counted().series ? "series" : "table", what.table->text()});
  }
  if (what.hashes && what.sums) add_sums(*what.sums, form);
  if (what.q.only_ids) form.push_back({"ids", what.q.only_ids->text()});
  if (what.estimate_only) form.push_back({"estimate", "1"});
  if (!what.node.empty()) form.push_back({"node", what.node});
  if (!what.pin.empty()) form.push_back({"pin", what.pin});
  if (!what.partitions.empty()) {
    form.push_back({"partitions", format_partitions(what.partitions)});
  }
  return form;
}

constexpr std::array<refusal_rule, 3> part_refusals{
    {{409, errc::conflict, "a different node is running at that address"},
     {410, errc::unavailable, "its snapshot for this query has expired"},
     {429, errc::unavailable, "it is running too many queries"}}};

env::awaitable<result<part_answer>> ask(const http::client& by, std::string url, std::string body) {
  http::client client = by.with(peer_timeouts(part_head_wait, part_gap));
  const call_terms terms{.rules = part_refusals, .unknown_route = errc::unavailable};
  CO_TRY_LET(auto answer,
             co_await open_call(client, question(std::move(url), std::move(body)), terms));
  co_return part_answer(std::move(answer));
}

}  // namespace

count_question part_ask::counted() const {
  const auto* const of_blocks = dynamic_cast<const block_question*>(table.get());
  count_question asked = of_blocks != nullptr ? of_blocks->as_count() : count_question();
  asked.fields = by;
  if (sums) asked.calc = sums->calc;
  asked.series = std::dynamic_pointer_cast<const series_question>(table);
  return asked;
}

result<neighbour_ask> parse_near(std::string_view text) {
  std::vector<std::string_view> fields;
  while (fields.size() < 5) fields.push_back(take_until(text, ','));
  const auto stream = parse_number<std::uint64_t>(fields[1], 16);
  const bool all = fields[0].empty() && fields[1].empty();
  const bool one = valid_topic(fields[0]) && stream &&
                   (*stream <= ulid::stream_max || *stream >= process_sources_min);
  const auto id = parse_ulid(fields[2]);
  const auto before = parse_number<std::uint32_t>(fields[3]);
  const auto after = parse_number<std::uint32_t>(fields[4]);
  if (!(all || one) || !id || !before || !after) return bad_near();
  if (std::max(*before, *after) > near_records_max) return bad_near();
  neighbour_ask ask;
  ask.of.topic = std::string(fields[0]);
  if (one) ask.of.stream = *stream;
  ask.id = *id;
  ask.before = *before;
  ask.after = *after;
  return ask;
}

std::string format_near(const neighbour_ask& ask) {
  char stream[16];
  const auto end = std::to_chars(stream, stream + sizeof stream, ask.of.stream, 16).ptr;
  const std::string_view hex = ask.of.all() ? "" : std::string_view(stream, end);
  return ask.of.topic + "," + std::string(hex) + "," + format(ask.id) + "," +
         std::to_string(ask.before) + "," + std::to_string(ask.after);
}

void add_part_routes(http::router& routes, half h, part_service& service, const env::clock& clock,
                     series_parser parse_series, list_service* lists, table_parser parse_table) {
  const part_setting with{clock, lists, std::move(parse_series), std::move(parse_table)};
  const auto add = [&](const char* route, auto handle) {
    add_route(routes, method::post, path_of(h, route), handle, std::ref(service), with, h)
        .body_bytes_max = request_bytes_max;
  };
  add("_query", handle_part);
  add("_context", handle_near);
  add("_labels", handle_costs);
  if (h != half::ingest) return;
  add_route(routes, method::post, "/ingest/_stream", handle_live, std::ref(service), with)
      .body_bytes_max = request_bytes_max;
}

env::awaitable<result<part_answer>> ask_part(http::client by, std::string address, half h,
                                             part_ask what) {
  std::string body = http::format_query(form_of(what));
  co_return co_await ask(by, http::url_of(address, path_of(h, "_query")), std::move(body));
}

env::awaitable<result<near_answer>> ask_near(http::client by, std::string address, half h,
                                             part_ask what, std::vector<neighbour_ask> asks) {
  std::string body = http::format_query(form_of(what));
  for (const neighbour_ask& ask : asks) body += "&near=" + http::percent_encode(format_near(ask));
  const std::string path = path_of(h, "_context");
  CO_TRY_LET(auto answer, co_await ask(by, http::url_of(address, path), std::move(body)));
  env::scheduler& loop = by.environment().loop;
  near_answer got;
  std::size_t bytes = 0;
  while (true) {
    CO_TRY_LET(auto frame, co_await answer.next());
    if (!frame) break;
    bytes += frame->bytes.size();
    if (bytes > near_answer_max) co_return fail(errc::corruption, "its response is too large");
    if (frame->kind == part_kind::end) {
      CO_TRY_LET(const answer_summary summary, parse_summary(frame->bytes));
      got.covered = summary.covered;
      got.cut =
          std::ranges::count(got.covered.missing, gap_kind::context_limit, &coverage_gap::kind) > 0;
    } else if (frame->kind == part_kind::block) {
      const auto decode = [&] { return decode_block(frame->bytes, text_check::frame); };
      CO_TRY_LET(batch records, co_await env::offload(loop, decode));
      got.records.push_back(std::move(records));
    } else if (frame->kind == part_kind::alive && !frame->bytes.empty()) {
      CO_TRY_LET(got.stops, parse_stops(frame->bytes));
    }
  }
  co_return std::move(got);
}

env::awaitable<result<said_costs>> ask_costs(http::client by, std::string address, half h,
                                             part_ask what, std::string name, duration silence) {
  auto form = form_of(what);
  if (!name.empty()) form.push_back({"label", name});
  if (what.streams) form.push_back({"streams", what.streams->text()});
  const std::string path = path_of(h, "_labels");
  http::client client = by.with(peer_timeouts(silence, silence));
  const call_terms terms{.feature = "labels"};
  http::client_request request = question(http::url_of(address, path), http::format_query(form));
  CO_TRY_LET(auto answer, co_await open_call(client, std::move(request), terms));
  if (what.q.where.search() != nullptr && !answer.header(search_header)) {
    co_return fail(errc::not_found, "it runs an older version that does not support search=");
  }
  if (needs_label_rules(what.q) && !answer.header(label_rules_header)) {
    co_return fail(errc::not_found,
                   "it runs an older version in which service does not fall back to service_name");
  }
  const std::size_t conditions = what.q.where.size();
  if (what.q.where.asks_derived() && conditions > 0 &&
      answer.header("X-Oklog-Where") != std::to_string(conditions)) {
    co_return fail(errc::not_found, "it runs an older version that does not support _stream.NAME");
  }
  CO_TRY_LET(const std::string body, co_await answer.read_all(costs_bytes_max));
  const auto parse = [&] { return parse_costs(body, name); };
  CO_TRY_LET(said_costs said, co_await env::offload(by.environment().loop, parse));
  if (what.streams && !said.streams) {
    co_return fail(errc::not_found, "it runs an older version that cannot list streams");
  }
  co_return std::move(said);
}

env::awaitable<result<part_answer>> ask_live(http::client by, std::string address, query q,
                                             late_request late) {
  constexpr duration millisecond = std::chrono::milliseconds(1);
  auto form = form_of(q);
  if (late.is_set()) form.push_back({"late_max", std::to_string(late.age_max / millisecond)});
  if (late.omits_recent()) form.push_back({"late_min", std::to_string(late.age_min / millisecond)});
  if (q.from_given) form.push_back({"history", "1"});
  std::string body = http::format_query(form);
  co_return co_await ask(by, http::url_of(address, "/ingest/_stream"), std::move(body));
}

// An older one tells only its oldest time, or nothing.
id_stretches part_answer::queued(const answer_summary& first) const {
  if (auto told = parse_stretches(answer_.header(queued_header).value_or(""))) return *told;
  if (first.holds_from_ms >= ulid::ms_max) return {};
  return {id_stretch::of_ms(first.holds_from_ms, ulid::ms_max)};
}

env::awaitable<result<std::optional<part_frame>>> part_answer::next() {
  for (;;) {
    CO_TRY_LET(auto frame, frames_.next());
    if (frame) co_return std::move(frame);
    if (frames_.ended()) {
      // Only behind the end of the body may the connection serve another question.
      answer_.expect_within(end_wait);
      (void)co_await answer_.next();
      co_return std::optional<part_frame>{};
    }
    CO_TRY_LET(auto piece, co_await answer_.next());
    if (!piece) co_return fail(errc::closed, "its response was cut off");
    heard_ += piece->size();
    frames_.feed(*piece);
  }
}

}  // namespace oklog::api
