// Sends the requests of `oklog query`, and judges how complete the answers are.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "cmd/oklog/pattern_flags.h"
#include "cmd/oklog/query/options.h"
#include "oklog/base/ulid.h"
#include "oklog/env/env.h"
#include "oklog/http/client.h"
#include "oklog/query/coverage.h"

namespace oklog::cmd {

// The state of one run of `oklog query`.
struct query_session {
  query_session(env::environment e, query_options opts, std::string store_url)
      : env(e), options(std::move(opts)), base(std::move(store_url)), client(e) {}

  env::environment env;
  query_options options;
  std::string base;  // "http://host:port"
  http::client client;
  bool of_go = false;  // the node that answers runs Go's OK Log
  bool has_matches = false;  // Lines matched a sorted query, even if none of them was printed.
  std::function<void(const http::client_response&)> on_head;  // called before each answer's body
};

// The parameters of one request, apart from the patterns.
struct question {
  std::string from;
  std::string to;
  bool descending = false;
  std::optional<std::uint64_t> limit;
  bool context = false;
};
question question_of(const query_options& o);
// Whether the matches are found first, and their range is then requested again. That is needed for
// the last lines, which are printed oldest first, and when context lines would count towards a
// limit.
bool asks_twice(const query_options& o);
// The first and the second of those requests.
question finding_question(const query_options& o);
question showing_question(const query_options& o, const ulid& lowest, const ulid& highest);

std::vector<http::parameter> parameters_of(const query_options& o, const question& q);
http::client_request request_of(const query_session& s, const question& q);

// Sends the request. If the store is unreachable or refuses, prints why and returns nothing.
env::awaitable<std::optional<http::client_response>> ask(query_session& s,
                                                         http::client_request request);

// One line on stderr, "oklog COMMAND: ...". Returns exit_error.
int complain(const std::string& what);

// The coverage that an answer's headers promise.
coverage promised_by(const http::client_response& r);
// The actual coverage of an answer that was read to its end, from its last line or, for older
// nodes, its trailers. Partial if neither arrived.
coverage covered_by(const http::client_response& r);
// Prints what is missing from a finished answer, and returns the exit code.
int verdict(const query_session& s, const coverage& covered, bool found);

// Removes the summary, the last line of an answer, which says that the answer is complete and what
// it covers, and adds it to the trailers, where older nodes send it. Also removes keep-alives,
// which are empty lines.
class summary_line final : public http::body_filter {
 public:
  // `promised`: an answer that lacks the summary is an error.
  explicit summary_line(bool promised) : promised_(promised) {}

  void pass(std::string& piece) override;
  result<> end(std::string& rest, http::header_list& trailers) override;

 private:
  std::string held_;     // the last line so far, where it may be the summary
  bool inside_ = false;  // what was passed on ended in the middle of a line
  bool promised_;
};

// Nodes of Go's OK Log, during a migration. They search for one text or regex between two absolute
// times, and silently ignore everything else.

bool is_go_answer(const http::client_response& r);
// Finds out with an empty query. `base` is "http://host:port".
env::awaitable<bool> is_go_node(http::client& client, std::string base);

// An error message if such a node would ignore one of the flags. Otherwise empty.
std::string lacking_in_go(const pattern_flags& p);
std::string lacking_in_go(const query_options& o);
// The same URL, with absolute times for "5m" and "now".
std::string with_calendar_times(const std::string& url, wall_time now);
coverage covered_by_go(const http::client_response& r);

}  // namespace oklog::cmd
