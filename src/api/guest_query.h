// Restricts queries to the topics that the client may read. All such restriction happens here.
// Other nodes receive the restricted query, so they also search only the permitted topics.
#pragma once

#include "oklog/access/principal.h"
#include "oklog/env/clock.h"
#include "oklog/env/scheduler.h"
#include "oklog/http/message.h"
#include "oklog/query/query.h"

namespace oklog::api {

class list_service;

// Holds the objects that are needed to parse a query. They must outlive the routes.
struct question_setting {
  const env::clock& clock;
  list_service* lists;  // If null, the list= parameter is rejected.
  const format_set& formats;
};

// Returns the list named by list=, or null if there is none. May fail like list_service::find().
env::awaitable<result<std::shared_ptr<const entry_list>>> list_named_in(const parameters& params,
                                                                        list_service* lists);

// Appends the parameters in the request's URL to `before`.
parameters with_own_parameters(const http::request& r, parameters before);

// Restricts `q` to the topics that `who` may read. If no topics remain, the query matches nothing.
void restrict_query(const access::principal& who, query& q);
// Parses and restricts a request's query, and warns the client if it selects forbidden topics.
// `before` is prepended to the request's parameters.
result<query> read_query(const http::request& r, const env::clock& clock, parameters before = {});
// Like read_query(), but also supports the list= parameter and custom log formats.
env::awaitable<result<query>> read_listed_query(const http::request& r, question_setting with,
                                                parameters before);
env::awaitable<result<query>> read_listed_query(const http::request& r, question_setting with);

// Returns true if the client may see totals that cover all topics.
bool sees_totals(const access::principal& who);

// The body of the 403 response from routes that require access to all topics.
inline constexpr std::string_view needs_all_topics =
    "this request requires access to all topics, but you have access to only some of them";

}  // namespace oklog::api
