#include "server/slice_keeper.h"

#include "node/cluster/ask_members.h"
#include "node/cluster/new_formats.h"
#include "node/documents/document_keeper.h"
#include "node/store/storer.h"
#include "oklog/api/catalogue_api.h"

namespace oklog::node {
namespace {

constexpr duration slices_adjust_every = std::chrono::minutes(5);
// A change to the plan is made at least this far in advance, so that it reaches all stores in time.
constexpr duration slices_lead_time = std::chrono::minutes(10);
constexpr duration slices_answer_wait = std::chrono::seconds(30);
constexpr std::uint64_t slices_hours_back = 2;

document::title slices_title() {
  return {"slices", "plan"};
}

}  // namespace

// Returns true if the cluster has several stores and all of them support slices. An older store
// would keep writing partitions that span the whole hour, and these would overlap every slice.
bool slice_keeper::applies() const {
  const cluster::roster& known = core_.store->roster().roster();
  const auto is_store = [&known](const ulid& id) { return known.counts(id); };
  return core_.knows(cluster::slices_format) && known.counted().size() > 1 &&
         std::ranges::none_of(core_.formats.outdated(cluster::slices_format), is_store);
}

void slice_keeper::read_plan() {
  const document::edition* const now = core_.documents.document_set().find(slices_title());
  if (plan_ && (now == nullptr || now->text == text_)) return;
  slice_plan plan;
  plan.set(0, core_.settings.st.first_slice_bits);
  if (now != nullptr) {
    text_ = now->text;
    if (auto read = slice_plan::parse(text_)) {
      plan = std::move(*read);
    } else {
      core_.env.log.warn(
          "cannot read the number of partitions per hour, so counting lines in busy periods may be "
          "slow",
          {{"err", read.error().what}});
    }
  }
  plan_ = std::make_shared<const slice_plan>(std::move(plan));
}

void slice_keeper::apply() {
  read_plan();
  core_.store->log().set_slices(applies() ? plan_ : nullptr);
}

env::awaitable<void> slice_keeper::run() {
  while (true) {
    co_await core_.env.loop.sleep(slices_adjust_every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (applies() && core_.documents.caught_up()) co_await adjust();
  }
}

// Returns k such that 2^k slices per hour have about the target size at the recent log volume.
// Stores that do not respond are ignored, because other stores hold replicas of their partitions.
env::awaitable<unsigned> slice_keeper::bits_wanted(std::vector<cluster::member> others,
                                                   std::uint64_t window) {
  const std::uint64_t from = window - std::min(window, slices_hours_back);
  api::catalogue_client client(core_.env);
  const member_question<store_catalogue> ask = [&](const cluster::member& m) {
    return client.ask(format(m.data.api()), format(m.id), from, window);
  };
  auto asking = ask_members(core_.env.loop, std::move(others), slices_answer_wait, ask);
  auto answers = co_await std::move(asking);
  std::vector<store_catalogue> all;
  all.push_back(core_.store->log().catalogue(from, window));
  for (auto& one : answers) {
    if (one.answer) all.push_back(std::move(*one.answer));
  }
  co_return slice_bits_for(all, core_.settings.st.slice_bytes);
}

env::awaitable<void> slice_keeper::adjust() {
  std::vector<cluster::member> others = core_.members.others(
      [](const cluster::member& m) { return in_service(m) && has_store(m.data.role); });
  const auto is_lower = [this](const cluster::member& m) { return m.id < core_.members.self().id; };
  if (std::ranges::any_of(others, is_lower)) co_return;
  const wall_time now = core_.common_time.clock.now();
  const std::uint64_t present = oldest_window(now, {});
  const std::uint64_t first = oldest_window(now + slices_lead_time, {}) + 1;
  const unsigned bits = co_await bits_wanted(std::move(others), present);
  const bool stopped = co_await env::is_cancelled();
  read_plan();
  slice_plan plan = *plan_;
  if (stopped || !plan.set(first, bits)) co_return;
  const result<> written = co_await core_.documents.write_own(slices_title(), plan.to_json());
  if (!written) {
    core_.env.log.warn("cannot save the number of partitions per hour",
                       {{"err", written.error().what}});
    co_return;
  }
  const wall_time begin = from_unix_ms(static_cast<std::int64_t>(first * window_ms));
  core_.env.log.info(
      "changing the number of partitions per hour because the log volume has changed",
      {{"from", format_rfc3339(begin)}, {"slices", std::uint64_t{1} << bits}});
}

}  // namespace oklog::node
