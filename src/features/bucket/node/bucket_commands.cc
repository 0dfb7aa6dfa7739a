#include "features/bucket/node/bucket_commands.h"

#include "node/cluster/ask_members.h"
#include "oklog/cluster/bucket_choice.h"

namespace oklog::node {
namespace {

constexpr duration others_list_within = std::chrono::seconds(15);

env::awaitable<result<bool>> have_store_list(env::environment env, std::string api) {
  CO_TRY(co_await api::ask_to_list_bucket(env, std::move(api), others_list_within));
  co_return true;
}

}  // namespace

env::awaitable<std::vector<std::string>> bucket_commands::tell_stores() {
  std::vector<cluster::member> stores = context_.members.others(in_service);
  std::erase_if(stores, [](const cluster::member& m) { return !bucket_choice_of(m.data); });
  const member_question<bool> ask = [this](const cluster::member& m) {
    return have_store_list(context_.env, format(m.data.api()));
  };
  const auto answers =
      co_await ask_members(context_.env.loop, std::move(stores), others_list_within, ask);
  std::vector<std::string> untold;
  for (const member_answer<bool>& one : answers) {
    if (!one.answer) untold.push_back(format(one.member.data.api()));
  }
  co_return untold;
}

env::awaitable<result<api::bucket_report>> bucket_commands::adopt(ulid old, bool is_former) {
  CO_TRY(co_await manifests_.adopt(old, is_former));
  std::vector<std::string> untold = co_await tell_stores();
  api::bucket_report now = co_await manifests_.report();
  now.untold = std::move(untold);
  co_return now;
}

env::awaitable<result<api::bucket_losses>> bucket_commands::accept_losses() {
  CO_TRY_LET(api::bucket_losses accepted, co_await manifests_.accept_losses());
  CO_TRY_LET(accepted.former_ids, co_await former_.decline_all());
  (void)co_await tell_stores();  // Other stores catch up at their next listing.
  co_return accepted;
}

env::awaitable<result<api::erased_versions>> bucket_commands::erase_versions() {
  CO_TRY(manifests_.check_may_write());
  auto done = co_await versions_.erase_all();
  if (!done) co_return fail(errc::unavailable, done.error().what);
  (void)co_await tell_stores();  // Other stores catch up within `timing::hold`.
  co_return done;
}

env::awaitable<result<>> bucket_commands::list_now() {
  watch_.list_soon();  // Ensures a listing even if the requesting store disconnects.
  versions_.look_again();
  former_.list_soon();
  const result<> listed = co_await context_.index.refresh_all();
  if (!listed) co_return fail(errc::unavailable, listed.error().what);
  co_return listed;
}

}  // namespace oklog::node
