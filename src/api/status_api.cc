#include "oklog/api/status_api.h"

#include "api/guest_query.h"
#include "oklog/api/call.h"
#include "oklog/api/loss_notices.h"
#include "oklog/api/route_list.h"
#include "oklog/api/status_verdict.h"
#include "oklog/base/json_fields.h"
#include "oklog/cluster/abilities.h"
#include "oklog/cluster/node_name.h"
#include "oklog/query/gap_json.h"
#include "oklog/query/terminal.h"

namespace oklog::api {
namespace {

constexpr std::uint64_t status_bytes_max = std::uint64_t{1024} * 1024;
constexpr duration status_wait = std::chrono::seconds(3);

constexpr json_struct member_counts_json([](auto& f, auto& m) {
  f("alive", m.alive);
  f("suspect", m.suspect);
  f("dead", m.dead);
  f("left_with_records", m.left_with_records);
  f("missing", m.missing);
});

// Not a json_struct: a state that this version does not know must not be read as "full".
struct expected_coverage_json {
  static ordered_json write(const coverage& c) {
    coverage_gaps shown = c.missing;
    shown.resize(std::min(shown.size(), missing_sentences_max));
    ordered_json j{{"coverage", name(c.state)}};
    write_gaps(j, "missing", shown);
    return j;
  }
  static bool read(const json& from, coverage& to) {
    (void)read_gaps(from, "missing", to.missing);  // The state is useful even without the gaps.
    for (const auto state :
         {coverage_state::full, coverage_state::degraded, coverage_state::partial}) {
      to.state = state;
      if (text_in(from, "coverage") == name(state)) return true;
    }
    return false;
  }
};

constexpr json_struct disk_status_json([](auto& f, auto& d) {
  f("path", d.path);
  f("total", d.total);
  f("used", d.used);
  f("free", d.free);
  f("reserve", d.reserve);
  f("full_in_s", d.full_in, in_whole_seconds);
  f("problem", d.problem);
});

constexpr json_struct ingest_status_json([](auto& f, auto& i) {
  f("segments", i.segments);
  f("bytes", i.bytes);
  f("pending", i.pending);
  f("lost", i.lost);
  f("refused", i.refused);
  f("oldest", i.oldest);
  f("senders", i.senders);
  f("sender_errors", i.sender_errors);
  f("lines_a_second", i.lines_a_second);
});

constexpr json_struct input_peer_json([](auto& f, auto& p) {
  f("from", p.from);
  f("lines", p.lines);
  f("lines_a_second", p.lines_a_second);
  f("last_s", p.last, in_whole_seconds);
  f("refused", p.refused);
  f("error", p.error);
  f("error_s", p.error_ago, in_whole_seconds);
  f.optional("address", p.address);
});

constexpr json_struct input_status_json([](auto& f, auto& i) {
  f("name", i.name);
  f("connected", i.connected);
  f("senders", i.senders);
  f("lines", i.lines);
  f("refused", i.refused);
  f("lines_a_second", i.lines_a_second);
  f("last_s", i.last, in_whole_seconds);
  f("peers", i.peers, input_peer_json);
});

constexpr json_struct store_status_json([](auto& f, auto& s) {
  f("segments", s.segments);
  f("bytes", s.bytes);
  f("partitions", s.partitions);
  f("records", s.records);
  f("oldest", s.oldest);
  f("newest", s.newest);
  f("trash_bytes", s.trash_bytes);
  f("quarantined", s.quarantined);
  f("damaged", s.damaged);
  f("unreadable", s.unreadable);
  f("missing_segments", s.missing_segments);
  f("retention_frozen_s", s.retention_frozen, in_whole_seconds);
  f("factor", s.factor);
  f("factor_in_force", s.factor_in_force);
  f("stores_alive", s.stores_alive);
  f("consuming", s.consuming);
  f("lone", s.lone);
  f("known_partitions", s.known_partitions);
  f("under_replicated", s.under_replicated);
  f("oldest_under_replicated", s.oldest_under_replicated);
  f.optional("verifying", s.verifying);
  f("draining", s.draining);
  f.optional("case_files", s.case_files);
  f.optional("pending_journals", s.pending_journals);
  f("lines_a_second", s.lines_a_second);
});

constexpr json_struct store_share_json([](auto& f, auto& s) {
  f("held_bytes", s.held_bytes);
  f("missing_bytes", s.missing_bytes);
  f("surplus_bytes", s.surplus_bytes);
});

constexpr json_struct bucket_status_json([](auto& f, auto& b) {
  f("where", b.where);
  f.derived("reachable", b.problem.empty());
  f("problem", b.problem);
  f("listed_s", b.listed_ago, in_whole_seconds);
  f("objects", b.objects);
  f("bytes", b.bytes);
  f("oldest", b.oldest);
  f("newest", b.newest);
  f("dollars_a_month", b.dollars_a_month);
  f("waiting_partitions", b.waiting_partitions);
  f("waiting_bytes", b.waiting_bytes);
  f("waiting_since", b.waiting_since);
});

constexpr json_struct access_visit_json([](auto& f, auto& v) {
  f("name", v.name);
  f("from", v.from);
  f("does", v.does);
  f("last_s", v.ago, in_whole_seconds);
  f("times", v.times);
});

constexpr json_struct held_sender_json([](auto& f, auto& s) {
  f("name", s.name);
  f("bytes", s.bytes);
});

constexpr json_struct access_status_json([](auto& f, auto& a) {
  f("open", a.open);
  f("file_error", a.file_error);
  f("by_open_line", a.by_open_line, access_visit_json);
  f("without_proof", a.without_proof);
  f("tokens_in_clear", a.tokens_in_clear, access_visit_json);
  f("held_back", a.held_back, held_sender_json);
});

struct notice_text_json {
  static ordered_json write(const notice& n) { return n.text; }
  static bool read(const json& from, notice& to) { return plain_value::read(from, to.text); }
};

constexpr json_struct notice_code_json([](auto& f, auto& n) {
  f("code", n.code);
  f("values", n.values);
});

struct time_in_seconds_json : plain_value {
  static ordered_json write(wall_time time) {
    return format_rfc3339(std::chrono::floor<std::chrono::seconds>(time));
  }
};

// A string that holds a JSON document.
struct embedded_status_json {
  static ordered_json write(const std::string& text) { return parse_ordered_json(text); }
  static bool read(const json& from, std::string& to) {
    to = json_text(from);
    return true;
  }
};

struct loss_entry_json {
  static ordered_json write(const loss::entry& e) { return loss_json(e); }
  static bool read(const json& from, loss::entry& to) { return loss::read_entry(from, to); }
};

constexpr json_struct node_status_json([](auto& f, auto& s) {
  f("node", s.node);
  f("role", s.role);
  f("version", s.version);
  f("now", s.now, time_in_seconds_json{});
  f("up_s", s.up, in_whole_seconds);
  f.derived("ready", s.not_ready.empty());
  f("reason", s.not_ready);
  f("members", s.members, member_counts_json);
  f("answers", s.answers, expected_coverage_json{});
  f("disks", s.disks, disk_status_json);
  f("ingest", s.ingest, ingest_status_json);
  f("inputs", s.inputs, input_status_json);
  f("store", s.store, store_status_json);
  f.optional("share", s.share, store_share_json);
  f.optional("bucket", s.bucket, bucket_status_json);
  f("access", s.access, access_status_json);
  f.optional("agent", s.agent, embedded_status_json{});
  f("attention", s.attention, notice_text_json{});
  f("notes", s.notes, notice_text_json{});
  f.derived("attention_codes", s.attention, notice_code_json);
  f.derived("note_codes", s.notes, notice_code_json);
  f("losses", s.losses, loss_entry_json{});  // Only a node without a loss log omits this.
});

std::string failure_of(const member_status& m, const ordered_json& said) {
  if (!m.failure.empty() || text_in(said, "node") == format(m.member.id)) return m.failure;
  return other_process_failure;
}

ordered_json member_status_json(const member_status& m) {
  ordered_json said = parse_ordered_json(m.said);
  const std::string failure = failure_of(m, said);
  ordered_json j;
  j["name"] = format(m.member.id);
  const std::string node_name = node_name_of(m.member.data);
  j["node_name"] = node_name.empty() ? ordered_json() : ordered_json(node_name);
  j["state"] = std::string(oklog::cluster::name(m.member.state));
  j["role"] = std::string(oklog::cluster::name(m.member.data.role));
  j["version"] = m.member.data.version;
  j["api"] = format(m.member.data.api());
  j["tls"] = takes_tls(m.member.data);
  j["self"] = m.self;
  j["age_s"] = in_whole_seconds.write(m.age);
  j["status"] = failure.empty() ? std::move(said) : ordered_json();
  j["error"] = failure;
  return j;
}

// For clients that may see only some topics: nothing that reveals volumes or senders.
node_status visible_to(const access::principal& who, node_status s) {
  if (sees_totals(who)) return s;
  s.disks.clear();
  s.ingest.reset();
  s.inputs.clear();
  s.store.reset();
  s.share.reset();
  s.bucket.reset();
  s.access.reset();
  s.agent.clear();
  s.attention.clear();
  s.notes.clear();
  const access::topic_limit own = who.topics_for(access::scope::read);
  std::erase_if(s.losses, [&](const loss::entry& e) {
    return e.topic.empty() ? !loss::is_sign_of_damage(e) : !own.allows(e.topic);
  });
  // Every token may know that the list is incomplete, but not on which machine or at which path.
  for (loss::entry& e : s.losses) {
    if (!e.topic.empty()) continue;
    e.subject = e.agent = e.host = {};
    e.values.clear();
  }
  add_loss_notices(s.losses, s.attention, s.notes);
  return s;
}

std::string to_json_with_nodes(const node_status& s, const std::vector<member_status>& nodes,
                               const access::principal& who) {
  const bool with_totals = sees_totals(who);
  ordered_json j = node_status_json.write(s);
  j["nodes"] = ordered_json::array();
  std::vector<node_report> reports;
  for (const member_status& m : nodes) {
    const cluster::member_data& data = m.member.data;
    const bool has_left = m.member.state == cluster::state::left && !data.kept_records;
    if (with_totals && !has_left) j["nodes"].push_back(member_status_json(m));
    const ordered_json said = parse_ordered_json(m.said);
    node_report r{format(m.member.id), node_name_of(data), std::string(name(m.member.state)),
                  has_store(data.role), data.kept_records};
    r.failure = failure_of(m, said);
    if (r.failure.empty()) r.status = visible_to(who, read_status(said));
    // The error may contain the node's address, so hide it from callers who may not see totals.
    r.failure =
        with_totals ? r.failure + ". If it is down, restart it" : "ask an admin to check it";
    reports.push_back(std::move(r));
  }
  j["verdict"] = verdict_json(verdict_of(reports));
  return json_text(j, 2) + "\n";
}

void read_codes(const json& from, const char* key, std::vector<notice>& to) {
  const auto& codes = list_in(from, key);
  if (codes.size() != to.size()) return;
  for (std::size_t i = 0; i < to.size(); ++i) (void)notice_code_json.read(codes[i], to[i]);
}

env::awaitable<result<>> handle_status(status_service& service, const http::request& r,
                                       http::responder& out) {
  const bool of_all = r.param("nodes").value_or("") == "1";
  std::vector<member_status> nodes;
  if (of_all) {
    auto collecting = r.header(fresh_statuses_header) ? service.all_fresh() : service.all();
    nodes = co_await std::move(collecting);
  }
  const node_status own = visible_to(*r.who, service.now());
  std::string text = of_all ? to_json_with_nodes(own, nodes, *r.who) : to_json(own);
  co_return co_await out.send_json(200, std::move(text), http::json_headers::utf8);
}

}  // namespace

std::string to_json(const node_status& s) {
  return json_text(node_status_json.write(s), 2) + "\n";
}

node_status read_status(const json& from) {
  node_status s;
  (void)node_status_json.read(from, s);
  read_codes(from, "attention_codes", s.attention);
  read_codes(from, "note_codes", s.notes);
  return s;
}

env::awaitable<result<std::string>> ask_status(env::environment env, std::string api) {
  http::client client(env, peer_timeouts(status_wait, status_wait));
  return call(client, get_request(http::url_of(api, "/-/status")),
              {.bytes_max = status_bytes_max, .unknown_route = errc::unavailable});
}

void add_status_route(http::router& routes, status_service& service) {
  add_route(routes, http::method::get, "/-/status", handle_status, std::ref(service))
      .has_own_place = true;
}

}  // namespace oklog::api
