#include "cmd/oklog/query/request.h"

#include <algorithm>

#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/query/query_formats.h"
#include "cmd/oklog/query/refusal.h"
#include "cmd/oklog/query/stream_status.h"
#include "oklog/base/text.h"
#include "oklog/http/retry_after.h"
#include "oklog/http/url.h"
#include "oklog/query/calculation.h"
#include "oklog/query/query.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr const char* no_end =
    "the result may be incomplete because the end of the response did not arrive. A proxy in front "
    "of the store drops HTTP trailers, which newer stores no longer need";

// A store that is busy says when to ask again.
constexpr unsigned tries_max = 3;
constexpr duration retry_wait_min = std::chrono::seconds(1);
constexpr duration retry_wait_max = std::chrono::seconds(5);

constexpr std::size_t summary_bytes_max = 1 << 20;

// `line` may be incomplete. Records begin with a ULID, or with {"ulid".
bool may_be_summary(std::string_view line) {
  constexpr std::string_view mark = "{\"coverage\"";
  const std::size_t known = std::min(line.size(), mark.size());
  return !line.empty() && line.size() <= summary_bytes_max &&
         line.substr(0, known) == mark.substr(0, known);
}

void drop_empty_lines(std::string& text, bool inside) {
  if (!inside) text.erase(0, std::min(text.find_first_not_of('\n'), text.size()));
  for (std::size_t at = text.find("\n\n"); at != text.npos; at = text.find("\n\n", at)) {
    const std::size_t next = std::min(text.find_first_not_of('\n', at), text.size());
    text.erase(at + 1, next - at - 1);
    ++at;
  }
}

constexpr unsigned partial_content = 206;

std::string passes_over(const char* flag) {
  return flag == nullptr
             ? ""
             : std::string(
                   "the node runs the original OK Log (written in Go), which does not support ") +
                   flag +
                   ". Omit that option, or use -store to query a node that runs this version";
}

const char* unknown_pattern(const pattern_flags& p) {
  if (p.searched || !p.search.empty()) return "-search";
  if (p.list) return "-list";
  if (p.patterns.size() > 1) return "several patterns";
  if (!p.also.empty()) return "-and";
  if (!p.without.empty()) return "-not";
  if (p.ignore_case) return "-i";
  if (p.invert) return "-invert";
  if (!p.topics.empty()) return "-topic";
  if (!p.where.empty()) return "-where";
  if (!p.extract.empty()) return "-extract";
  if (!p.format_name.empty()) return "-format";
  if (p.names) return "-H";
  if (p.bare) return "-bare";
  return p.json() ? "-o json" : nullptr;
}

// A question that every version understands, and that costs nothing.
http::client_request empty_question(const std::string& base) {
  http::client_request nothing;
  nothing.method = http::method::head;
  nothing.url = base + "/store/query?from=1970-01-01T00%3A00%3A00Z&to=1970-01-01T00%3A00%3A00Z&q=";
  return nothing;
}

env::awaitable<bool> answers_queries(http::client& client, std::string base) {
  http::client_request nothing = empty_question(base);
  const auto answer = co_await client.send(std::move(nothing));
  const bool answers = answer && answer->status() != 404;
  co_return answers;
}

bool has_conditions(const table_flags& t) {
  const auto calc = calculation::parse(t.functions());
  return calc && calc->has_conditions();
}

// Sorting and conditions in calculations were added together.
env::awaitable<bool> has_sorting_route(http::client& client, std::string base) {
  http::client_request probe;
  probe.method = http::method::head;
  probe.url = base + "/store/sorted";
  const auto response = co_await client.send(std::move(probe));
  const bool is_missing = response && response->status() == 404;
  co_return !is_missing;
}

}  // namespace

question question_of(const query_options& o) {
  question q;
  q.from = o.from;
  q.to = o.to;
  q.descending = o.descending();
  q.limit = o.first ? o.first : o.last;
  q.context = o.context_wanted().wanted();
  return q;
}

bool asks_twice(const query_options& o) {
  return (o.last && !o.descending()) || (o.first && o.context_wanted().wanted());
}

question finding_question(const query_options& o) {
  question q = question_of(o);
  q.descending = q.descending || o.last;
  q.context = false;
  return q;
}

question showing_question(const query_options& o, const ulid& lowest, const ulid& highest) {
  question q = question_of(o);
  q.limit.reset();
  q.from = format(lowest);
  q.to = format(highest);
  return q;
}

std::vector<http::parameter> parameters_of(const query_options& o, const question& q) {
  std::vector<http::parameter> p{{"from", q.from}, {"to", q.to}};
  o.pattern.append_to(p);
  if (o.count) p.push_back({"count", "1"});
  if (!o.table.sort.empty()) p.push_back({"sort", o.table.sort});
  if (q.descending && o.table.sort.empty()) p.push_back({"order", "desc"});
  if (q.limit) p.push_back({"limit", std::to_string(*q.limit)});
  if (q.context) {
    const context_lines c = o.context_wanted();
    p.push_back({"before", std::to_string(c.before)});
    p.push_back({"after", std::to_string(c.after)});
    p.push_back({"context", o.context});
  }
  p.push_back({"summary", "1"});
  return p;
}

http::client_request request_of(const query_session& s, const question& q) {
  http::client_request r;
  // -stats needs only the headers, but -explain reports on a query that has run.
  r.method = s.options.stats && !s.options.explain ? http::method::head : http::method::get;
  const char* const route = s.options.table.sort.empty() ? "/store/query?" : "/store/sorted?";
  r.url = s.base + route + http::format_query(parameters_of(s.options, q));
  return r;
}

env::awaitable<std::optional<http::client_response>> ask(query_session& s,
                                                         http::client_request request) {
  const std::string where = request.url.substr(0, request.url.find('?'));
  if (s.of_go) request.url = with_calendar_times(request.url, s.env.clock.now());
  auto answer = co_await s.client.send(request);
  if (answer && answer->status() == 400 && !s.of_go) {
    s.of_go = co_await is_go_node(s.client, s.base);
    if (s.of_go) {
      request.url = with_calendar_times(request.url, s.env.clock.now());
      answer = co_await s.client.send(request);
    }
  }
  for (unsigned tries = 1; answer && tries < tries_max; ++tries) {
    const auto wait = http::retry_after(answer->status(), answer->headers(), s.env.clock.now());
    if (!wait) break;
    co_await s.env.loop.sleep(std::clamp(*wait, retry_wait_min, retry_wait_max));
    answer = co_await s.client.send(request);
  }
  if (!answer) {
    (void)complain("-store " + s.options.store + ": " +
                   with_advice_if_refused(answer.error()).what);
    co_return std::nullopt;
  }
  const bool by_go = is_go_answer(*answer);
  if (answer->status() == 200 || (by_go && answer->status() == 206)) {
    s.of_go = by_go;
    std::string unknown =
        by_go ? lacking_in_go(s.options) : not_understood(s.options.pattern, *answer);
    if (unknown.empty() && !by_go && !answer->header(format_header))
      unknown = co_await check_older_node_formats(s);
    if (!unknown.empty()) {
      (void)complain(unknown);
      co_return std::nullopt;
    }
    const bool new_node = answer->header("X-Oklog-Last-Line") == "summary";
    answer->read_through(std::make_unique<summary_line>(new_node));
    if (new_node) answer->expect_within(stream_silence_max);  // older nodes send no keep-alives
    if (s.on_head) s.on_head(*answer);
    co_return std::move(*answer);
  }
  const std::string route = where.substr(where.rfind('/') + 1);
  const bool own_command = route == "patterns" || route == "changes";
  if (answer->status() == 404 && (own_command || route == "sorted" || route == "calc")) {
    const bool has_store = co_await answers_queries(s.client, s.base);
    if (has_store) {
      (void)complain(too_old_for(own_command ? route : route == "calc" ? "-calc" : "-sort"));
      co_return std::nullopt;
    }
  }
  if (answer->status() == 400 && has_conditions(s.options.table)) {
    const bool supported = co_await has_sorting_route(s.client, s.base);
    if (!supported) {
      (void)complain(too_old_for("conditions in -calc"));
      co_return std::nullopt;
    }
  }
  const std::string why = co_await refusal(s.env, *answer);
  (void)complain(where + ": " + why);
  co_return std::nullopt;
}

int complain(const std::string& what) {
  return say(running_verb(), what, exit_error);
}

coverage promised_by(const http::client_response& r) {
  coverage promised;
  promised.state = state_named(r.header("X-Oklog-Coverage").value_or(""));
  return promised;
}

coverage covered_by(const http::client_response& r) {
  if (is_go_answer(r)) return covered_by_go(r);
  const auto summary = parse_summary(http::find(r.trailers(), "X-Oklog-Summary").value_or(""));
  if (summary) return summary->covered;
  coverage covered;
  const auto last = http::find(r.trailers(), "X-Oklog-Coverage");
  covered.state = state_named(last.value_or(""));
  if (!last) covered.missing.push_back({gap_kind::cut_off, no_end});
  return covered;
}

int verdict(const query_session& s, const coverage& covered, bool found) {
  const query_options& o = s.options;
  const int code = found ? exit_done : exit_failed;
  coverage said = covered;
  if (o.last && !o.from_given) said.since.reset();  // nobody asked for what is gone
  if (o.pattern.disks_only) say_bucket_left_out(running_verb(), said);
  say_coverage(said);
  say_sources(said, s.env.clock.now());
  const bool cut = !covered.missing.empty() && covered.missing.back().kind == gap_kind::cut_off;
  if (covered.state == coverage_state::partial && !cut && !s.of_go && status_can_help(covered)) {
    (void)complain("run `oklog status -store " + o.store + "` to see the cause and how to fix it");
  }
  return covered.state != coverage_state::partial || o.allow_partial ? code : exit_partial;
}

void summary_line::pass(std::string& piece) {
  if (!held_.empty()) {
    piece.insert(0, held_);
    held_.clear();
  }
  drop_empty_lines(piece, inside_);
  if (piece.empty()) return;
  const bool complete = piece.back() == '\n';
  const std::string_view text(piece.data(), piece.size() - (complete ? 1 : 0));
  const std::size_t before = text.rfind('\n');
  const std::size_t begin = before == text.npos ? 0 : before + 1;
  if ((begin > 0 || !inside_) && may_be_summary(text.substr(begin))) {
    held_ = piece.substr(begin);
    piece.resize(begin);
    inside_ = false;
  } else {
    inside_ = !complete;
  }
}

result<> summary_line::end(std::string& rest, http::header_list& trailers) {
  if (held_.ends_with('\n')) {
    held_.pop_back();
    std::erase_if(trailers,
                  [](const http::header& h) { return http::same_name(h.name, "X-Oklog-Summary"); });
    trailers.push_back({"X-Oklog-Summary", std::move(held_)});
    return {};
  }
  if (promised_) return fail(errc::closed, "the response ended without its summary line");
  rest = std::move(held_);
  return {};
}

bool is_go_answer(const http::client_response& r) {
  return r.header("X-Oklog-Nodes-Queried") && !r.header("X-Oklog-Coverage");
}

env::awaitable<bool> is_go_node(http::client& client, std::string base) {
  http::client_request nothing = empty_question(base);
  const auto answer = co_await client.send(std::move(nothing));
  co_return answer&& is_go_answer(*answer);
}

std::string lacking_in_go(const pattern_flags& p) {
  return passes_over(unknown_pattern(p));
}

std::string lacking_in_go(const query_options& o) {
  const char* unknown = unknown_pattern(o.pattern);
  if (o.count) unknown = "-c";
  if (o.first) unknown = "-m";
  if (o.last) unknown = "-n";
  if (o.descending()) unknown = "-order";
  if (o.context_wanted().wanted()) unknown = "context lines (-A, -B, -C)";
  if (o.follow) unknown = "-f";
  if (o.table.counts() || o.table.rows) unknown = "tables";
  return passes_over(unknown);
}

std::string with_calendar_times(const std::string& url, wall_time now) {
  const std::size_t mark = url.find('?');
  auto parameters = http::parse_query(mark == url.npos ? "" : url.substr(mark + 1));
  if (!parameters) return url;
  for (http::parameter& p : *parameters) {
    if (p.name != "from" && p.name != "to") continue;
    const auto id = p.name == "from" ? parse_from(p.value, now) : parse_to(p.value, now);
    if (id) p.value = format_ulid_time(*id);
  }
  return url.substr(0, mark) + "?" + http::format_query(*parameters);
}

coverage covered_by_go(const http::client_response& r) {
  coverage covered;
  const std::string errors(r.header("X-Oklog-Error-Count").value_or("0"));
  if (r.status() == partial_content || parse_number<std::uint64_t>(errors).value_or(0) > 0) {
    covered.add_missing(gap_kind::node_failed, errors + " of the cluster's stores did not respond");
  }
  return covered;
}

}  // namespace oklog::cmd
