#include "cmd/oklog/case/search.h"

#include "cmd/oklog/case/request.h"
#include "cmd/oklog/case/screen.h"
#include "oklog/query/record_writer.h"

namespace oklog::cmd {

env::awaitable<bool> enter_case(query_session& s) {
  query_options& o = s.options;
  const auto view = co_await ask_for_case(s.env, s.base, o.in_case);
  if (!view) {
    (void)complain(view.error().what);
    co_return false;
  }
  for (const std::string& sentence : partial_additions(*view)) (void)complain(sentence);
  s.base = case_url(s.base, o.in_case);
  if (o.from_given) co_return true;
  if (o.to == "now") o.to = format_ulid_time(view->last);
  const auto end = parse_to(o.to, s.env.clock.now());
  o.from = format_ulid_time(end ? std::min(*end, view->first) : view->first);
  co_return true;
}

}  // namespace oklog::cmd
