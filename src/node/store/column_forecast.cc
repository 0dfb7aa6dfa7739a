#include "node/store/column_forecast.h"

#include <algorithm>

#include "node/notices.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr duration forecast_look_every = std::chrono::seconds(1);
// An estimate is repeated after this time, or sooner if the store has doubled in size.
constexpr duration forecast_lasts = std::chrono::hours(6);
constexpr duration forecast_pause_min = std::chrono::seconds(10);
constexpr std::uint64_t template_percent_min = 5;  // Smaller savings are not worth a note.

}  // namespace

env::awaitable<void> column_forecast::run() {
  return env::every(env_.loop, forecast_look_every, [this] { return update(); });
}

bool column_forecast::is_our_turn() const {
  const auto undecided = [this](const cluster::member& m) {
    const cluster::store_entry* store = store_.roster().roster().store(m.id);
    if (store == nullptr) return false;
    const auto open_choice = wants_columns(store->columns) ? store->templates : store->columns;
    return open_choice == cluster::column_choice::undecided;
  };
  const auto comes_first = [&](const cluster::member& m) {
    return m.id < members_.self().id && in_service(m) && undecided(m);
  };
  return undecided(members_.self()) && std::ranges::none_of(members_.others(), comes_first);
}

bool column_forecast::is_stale() const {
  if (!saving_) return store_.log().segments() > 0;
  const duration age = env_.clock.boot() - estimated_;
  const bool doubled = store_.log().bytes() > 2 * saving_->file_bytes;
  return age >= (doubled ? forecast_pause_min : forecast_lasts);
}

env::awaitable<void> column_forecast::update() {
  if (!is_our_turn() || !is_stale()) co_return;
  const std::vector<segment_ptr> segments = store_.log().live();
  const std::uint64_t seed = env_.random.next();
  const auto estimate = [&] { return estimate_column_saving(segments, seed); };
  saving_ = co_await env::offload(env_.loop, estimate, env::lane::upkeep);
  estimated_ = env_.clock.boot();
}

void column_forecast::add_notes(std::vector<api::notice>& notes) const {
  if (!saving_ || !is_our_turn()) return;
  const auto add = [&](notice_code code, std::uint64_t bytes, std::uint64_t percent_min) {
    const std::uint64_t percent = 100 * bytes / std::max<std::uint64_t>(saving_->file_bytes, 1);
    if (percent < percent_min) return;
    notes.push_back(make_notice(code, {{"percent", std::to_string(percent)}}));
  };
  const bool has_columns = wants_columns(store_.roster().self().columns);
  if (!has_columns) add("columns_would_save", saving_->saved_bytes, 0);
  add("templates_would_save", saving_->template_bytes, template_percent_min);
}

}  // namespace oklog::node
