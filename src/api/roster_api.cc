#include "oklog/api/roster_api.h"

#include "api/floor_codecs.h"
#include "api/json_codecs.h"
#include "api/params.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"

namespace oklog::api {
namespace {

using http::method;
using http::request;
using http::responder;

constexpr std::size_t api_bytes_max = 256;
constexpr at_most unix_ms_codec{ulid::ms_max};

constexpr json_struct life_json([](auto& f, auto& s) {
  f("id", s.id);
  f("epoch", s.epoch);
});

constexpr json_struct damaged_start_json([](auto& f, auto& pair) {
  f("id", pair.first);
  f("start", pair.second);
});

// A map as a list, in which no id may occur twice.
struct damaged_starts_codec {
  static ordered_json write(const std::map<ulid, std::uint64_t>& starts) {
    ordered_json list = ordered_json::array();
    for (const auto& one : starts) list.push_back(damaged_start_json.write(one));
    return list;
  }
  static bool read(const json& from, std::map<ulid, std::uint64_t>& to) {
    return from.is_array() && std::all_of(from.begin(), from.end(), [&to](const json& element) {
             std::pair<ulid, std::uint64_t> one;
             return damaged_start_json.read(element, one) && to.insert(one).second;
           });
  }
};

struct column_choice_codec {
  static ordered_json write(cluster::column_choice choice) { return name(choice); }
  static bool read(const json& from, cluster::column_choice& to) {
    if (from.is_string()) to = cluster::parse_column_choice(from.get_ref<const std::string&>());
    return from.is_string();
  }
};

struct site_proof_codec {
  static ordered_json write(cluster::site_proof proof) {
    return proof == cluster::site_proof::given ? "given" : "withdrawn";
  }
  static bool read(const json& from, cluster::site_proof& to) {
    to = from == "given" ? cluster::site_proof::given : cluster::site_proof::withdrawn;
    return from.is_string();
  }
};

constexpr json_struct queue_json([](auto& f, auto& e) {
  f("id", e.queue);
  f("starts", e.queue_starts);
});

constexpr json_struct removal_floors_json([](auto& f, auto& floors) {
  f("off_disk", floors.off_disk, topic_floors_codec{});
  f("discarded", floors.discarded, topic_floors_codec{});
});

constexpr json_struct size_cuts_json([](auto& f, auto& cuts) {
  f("floors", cuts.floors, topic_floors_codec{});
  f("alarms", cuts.alarms);
});

constexpr json_struct store_entry_json([](auto& f, auto& e) {
  f("id", e.id);
  f("epoch", e.epoch);
  f("revision", e.revision);
  f("starts", e.starts);
  f("factor", e.factor);
  f("proved", e.proved);
  f("admitted", e.admitted);
  f.added("introduced", e.introduced);
  f("draining", e.draining);
  f.optional("full", e.full);
  f("floor", e.floor);
  f("api", e.api);
  f("gone", e.gone, life_json);
  f("clean_knew", e.clean_knew, life_json);
  f.optional("damaged_start", e.damaged_start);
  f.optional("clean_saw", e.clean_saw, damaged_starts_codec{});
  if (f.reading || e.queue != ulid{}) f.added("queue", e, queue_json);
  f.optional("reads", e.reads);
  f.optional("retain_ms", e.retain_ms);
  f.optional("columns", e.columns, column_choice_codec{});
  f.optional("templates", e.templates, column_choice_codec{});
  if (e.removed) f("removed", *e.removed, removal_floors_json);
  f.optional("size_cuts", e.cuts, size_cuts_json);
  f.optional("site", e.site);
  f.optional("site_proof", e.spread, site_proof_codec{});
  f.optional("name", e.name);
});

bool read_store(const json& j, cluster::roster& to) {
  cluster::store_entry e;
  if (j.contains("removed")) e.removed.emplace();
  if (!store_entry_json.read(j, e) || !cluster::check_site_name(e.site)) return false;
  if (!j.contains("introduced")) e.introduced = e.admitted;
  const std::size_t longest = std::max({e.gone.size(), e.clean_knew.size(), e.clean_saw.size()});
  return longest <= cluster::roster_gone_max && e.factor > 0 && e.api.size() <= api_bytes_max &&
         e.name.size() <= api_bytes_max && to.put(std::move(e));
}

constexpr json_struct low_water_json([](auto& f, auto& low) {
  f("starts", low.starts);
  f("uptime_ms", low.uptime_ms);
  f("ms", low.ms, unix_ms_codec);
});

constexpr json_struct last_word_json([](auto& f, auto& word) {
  f("incarnation", word.incarnation);
  f("uptime_ms", word.uptime_ms);
  f("ms", word.ms, unix_ms_codec);
});

constexpr json_struct ingester_entry_json([](auto& f, auto& e) {
  f("id", e.id);
  f("starts", e.starts);
  f("handed_over", e.handed_over);
  f.added("incarnation", e.incarnation);
  f.optional("away_ms", e.away_ms, unix_ms_codec);
  f.optional("queue_starts", e.queue_starts);
  f("low_water", e.low_water, low_water_json);
  f.optional("reads", e.reads);
  f.optional("last_word", e.last_word, last_word_json);
  // Stores of the first version require it.
  f.derived("given_up", e.handed_over && e.given_up_ms > 0 ? e.starts : 0);
  f("given_up_ms", e.given_up_ms, unix_ms_codec);
  f("api", e.api);
  f.optional("stopped", e.stopped);
  f.optional("returned_ms", e.returned_ms, unix_ms_codec);
  f.optional("name", e.name);
});

bool read_ingester(const json& j, cluster::roster& to) {
  cluster::ingester_entry e;
  if (!ingester_entry_json.read(j, e)) return false;
  // The first version wrote up to which start an ingester was given up.
  std::uint64_t given_up = 0;
  if (j.contains("given_up") && !plain_value::read(j["given_up"], given_up)) return false;
  e.handed_over = e.handed_over || (given_up > 0 && given_up >= e.starts);
  return e.api.size() <= api_bytes_max && e.name.size() <= api_bytes_max && to.put(e);
}

constexpr json_struct retired_json([](auto& f, auto& pair) {
  f("id", pair.first);
  f("epoch", pair.second.epoch);
  f("loss_ms", pair.second.loss_ms, unix_ms_codec);
  f.optional("elsewhere", pair.second.elsewhere);
  f.optional("returned_ms", pair.second.returned_ms, unix_ms_codec);
});

bool read_retired(const json& j, cluster::roster& to) {
  std::pair<ulid, cluster::retirement> one;
  return retired_json.read(j, one) && to.retire(one.first, one.second);
}

// Who answers is said, too: the same address may be another store's by now.
env::awaitable<result<>> send_roster(const roster_service& service,
                                     const result<written_roster>& ours, const env::clock& clock,
                                     std::optional<hash128> known, unsigned unchanged,
                                     responder& out) {
  if (!ours) co_return fail(errc::unavailable, ours.error().what);
  out.set("X-Oklog-Time", std::to_string(unix_ms(clock.now())));
  out.set(store_header, format(service.store()));
  if (known == ours->hash) co_return co_await out.send(unchanged, "");
  co_return co_await out.send_json(200, *ours->json, http::json_headers::plain);
}

env::awaitable<result<>> handle_merge_roster(roster_service& service, const env::clock& clock,
                                             const request& r, responder& out) {
  auto theirs = parse_roster(r.body);
  if (!theirs) co_return bad_request("the body is not a valid roster");
  const auto ours = co_await service.exchange(std::move(*theirs));
  co_return co_await send_roster(service, ours, clock, xxh3_128(r.body), 204, out);
}

env::awaitable<result<>> handle_show_roster(const roster_service& service, const env::clock& clock,
                                            const request& r, responder& out) {
  const auto text = r.param("unless");
  const auto unless = parse_hash128(text.value_or(""));
  if (text && !unless) co_return bad_request("'unless' is not a valid hash");
  const auto ours = service.written();
  co_return co_await send_roster(service, ours, clock, unless, 304, out);
}

}  // namespace

std::string to_json(const cluster::roster& r) {
  const ordered_json none = ordered_json::array();
  ordered_json j{{"stores", none}, {"ingesters", none}, {"retired", none}};
  for (const auto& [id, e] : r.stores()) j["stores"].push_back(store_entry_json.write(e));
  for (const auto& [id, e] : r.ingesters()) j["ingesters"].push_back(ingester_entry_json.write(e));
  for (const auto& one : r.retirements()) j["retired"].push_back(retired_json.write(one));
  return json_text(j) + "\n";
}

result<cluster::roster> parse_roster(std::string_view text) {
  const error wrong = fail(errc::corruption, "the store sent an invalid roster");
  if (text.size() > roster_bytes_max) return wrong;
  const json j = parse_json(text);
  cluster::roster r;
  const bool valid =
      read_each(j, "stores", [&r](const json& one) { return read_store(one, r); }) &&
      read_each(j, "ingesters", [&r](const json& one) { return read_ingester(one, r); }) &&
      read_each(j, "retired", [&r](const json& one) { return read_retired(one, r); });
  if (!valid) return wrong;
  return r;
}

void add_roster_routes(http::router& routes, roster_service& service, const env::clock& clock) {
  add_route(routes, method::post, "/store/_roster", handle_merge_roster, std::ref(service),
            std::ref(clock))
      .body_bytes_max = roster_bytes_max;
  add_route(routes, method::get, "/store/_roster", handle_show_roster, std::ref(service),
            std::ref(clock));
}

roster_client::roster_client(env::environment env)
    : env_(env), client_(env, peer_timeouts(std::chrono::seconds(5))) {}

env::awaitable<result<roster_client::answer>> roster_client::look(std::string api, ulid of,
                                                                  const written_roster& ours) {
  http::client_request what;
  what.url = http::url_of(api, "/store/_roster?unless=") + to_hex(ours.hash);
  return ask(std::move(what), of, ours.hash);
}

env::awaitable<result<roster_client::answer>> roster_client::tell(std::string api, ulid to,
                                                                  const written_roster& ours) {
  http::client_request what;
  what.method = method::post;
  what.url = http::url_of(api, "/store/_roster");
  what.body = *ours.json;
  return ask(std::move(what), to, ours.hash);
}

// Each store's roster names itself, also where an older version does not say who answers.
env::awaitable<result<roster_client::answer>> roster_client::ask(http::client_request what,
                                                                 ulid store, hash128 ours) {
  const boot_time begun = env_.clock.boot();
  CO_TRY_LET(auto got, co_await client_.send(std::move(what)));
  CO_TRY_LET(const std::string body, co_await got.read_all(roster_bytes_max));
  const error another = fail(errc::conflict, "a different store is running at that address");
  const auto said_by = got.header(store_header);
  if (said_by && *said_by != format(store)) co_return another;
  answer a;
  a.hash = ours;
  if (got.status() == 200) {
    CO_TRY_LET(a.theirs, parse_roster(body));
    if (a.theirs->store(store) == nullptr) co_return another;
    a.hash = xxh3_128(body);
  } else if (got.status() != 204 && got.status() != 304) {
    const errc code = got.status() == 404 ? errc::not_found : errc::unavailable;
    co_return fail(code, "the store responded with status " + std::to_string(got.status()));
  }
  const auto ms = parse_number<std::int64_t>(got.header("X-Oklog-Time").value_or("")).value_or(0);
  if (ms > 0 && ms <= static_cast<std::int64_t>(ulid::ms_max / 16)) {
    const duration half = (env_.clock.boot() - begun) / 2;
    a.clock_offset = std::chrono::milliseconds(ms - unix_ms(env_.clock.now() - half));
  }
  co_return a;
}

}  // namespace oklog::api
