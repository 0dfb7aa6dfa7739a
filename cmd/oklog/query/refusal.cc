#include "cmd/oklog/query/refusal.h"

#include "oklog/api/call.h"

namespace oklog::cmd {

env::awaitable<std::string> refusal(env::environment env, http::client_response& r) {
  using origin = api::refusal::origin;
  api::refusal why = co_await api::read_refusal(env, r);
  if (why.from == origin::proxy || why.from == origin::access) co_return why.sentence;
  if (why.status == 404)
    why.sentence += "; ask a node that has a store (`oklog members` shows which)";
  co_return "the store answered " + std::to_string(why.status) + ": " + why.sentence;
}

}  // namespace oklog::cmd
