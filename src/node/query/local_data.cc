#include "node/query/local_data.h"

#include <algorithm>
#include <limits>

#include "node/coverage/accounts.h"
#include "node/coverage/own_gaps.h"
#include "node/coverage/query_floors.h"
#include "node/query/data_searcher.h"
#include "node/query/erasure_barrier.h"
#include "node/query/old_hours.h"
#include "oklog/base/invariant.h"
#include "oklog/store/context.h"

namespace oklog::node {
namespace {

void note_floor(coverage& covered, const ulid& from, std::uint64_t floor) {
  const std::uint64_t floor_ms = floor * window_ms;
  if (from.ms() < floor_ms) covered.since = wall_time(std::chrono::milliseconds(floor_ms));
}

}  // namespace

local_data::local_data(env::environment env, ingester* in, storer* st, const membership& members,
                       metrics_registry& registry)
    : env_(env),
      in_(in),
      st_(st),
      members_(members),
      holdings_(env, members, in != nullptr ? &in->holdings() : nullptr),
      searcher_(std::make_unique<data_searcher>(env, st, registry)) {}
local_data::~local_data() = default;

const cluster::roster& local_data::roster() const {
  static const cluster::roster none;
  return st_ ? st_->roster().roster() : none;
}

std::optional<hash128> local_data::roster_hash() const {
  if (!st_) return std::nullopt;
  const auto written = st_->roster().on_disk();
  return written ? std::optional(written->hash) : std::nullopt;
}

duration local_data::round_max() const {
  return st_ ? st_->options().round_max() : store_options().round_max();
}

env::awaitable<source_coverage> local_data::sources(query q) {
  co_await holdings_.refresh();
  co_return holdings_.judge(q);
}

bool local_data::alone() const {
  const bool met = members_.unmet_peers().empty() || roster().introduced();
  const auto may_hold_data = [](const cluster::member& m) {
    return in_service(m) || took_records(m);
  };
  return met && !roster().others_matter(members_.self().id) &&
         std::ranges::none_of(members_.others(), may_hold_data);
}

// Context lines can cross time parts, so a direct read must list all blocks at once. In contrast,
// cluster_answer fetches the context of a few matches at a time.
bool local_data::can_read_directly(const query& q) const {
  if (bucket_ && bucket_->is_needed_for(q)) return false;
  if (!st_ || !q.context.wanted() || q.count_only) return true;
  std::size_t blocks = 0;
  for (const segment_ptr& s : st_->log().snapshot(q.from, q.to).segments) {
    blocks += s->footer.blocks.size();
  }
  return blocks <= searcher_->blocks_at_once();
}

// The cluster may have nodes that this node has not discovered yet (rule K19).
void local_data::add_doubt(coverage& covered) const {
  if (!members_.doubt().empty()) covered.add_missing(gap_kind::unknown_nodes, members_.doubt());
}

void local_data::add_notes(const query& q, coverage& to) const {
  if (notes_) std::ranges::move(notes_(q), std::back_inserter(to.given_up));
}

void local_data::add_ingester(ulid from, ulid to, pinned_data& p) const {
  if (!in_) return;
  p.unconsumed = in_->log().snapshot(from, to);
  add_gaps(*in_, st_, from.ms(), to.ms(), p.covered);
  add_twin(members_, env_.clock.boot(), p.covered);
}

void local_data::add_store(ulid from, ulid to, pinned_data& p) const {
  if (!st_) return;
  p.stored = st_->log().snapshot(from, to);
  add_gaps(*st_, from.ms(), to.ms(), p.covered);
  if (!in_) add_twin(members_, env_.clock.boot(), p.covered);
  // The coordinating node adds the retention cutoffs of the query's topics from the roster.
  note_floor(p.covered, from, st_->log().promised().lowest());
}

pinned_data local_data::pin_ingester(ulid from, ulid to) const {
  pinned_data p;
  add_ingester(from, to, p);
  return p;
}

pinned_data local_data::pin_store(ulid from, ulid to) const {
  pinned_data p;
  add_store(from, to, p);
  return p;
}

// The ingester must be pinned before the store (rule K17).
pinned_data local_data::pin_all(const query& q, api::breadth b) const {
  if (only_) return *only_;
  const auto [from, to] = context_range(q);
  pinned_data p = pin_ingester(from, to);
  add_store(from, to, p);
  if (st_) {
    topic_floors on_disk = st_->log().promised();
    on_disk.raise(st_->log().removed().off_disk);
    note_floor(p.covered, from, highest_floor(on_disk, &q));
    p.covered.size_floor = size_floor_of(roster(), &q);
  }
  if (b == api::breadth::cluster) {
    add_doubt(p.covered);
    add_notes(q, p.covered);
  }
  if (std::string why = erasures_.doubt(); !why.empty())
    p.covered.add_missing(gap_kind::node_failed, std::move(why));
  if (bucket_) p.covered.add(bucket_->note_for_disks(q));
  return p;
}

coverage local_data::expected_coverage_from(const query& q) const {
  const auto now_ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  if (!q.from_given || st_ == nullptr) {
    coverage c;
    add_doubt(c);
    query live = q;
    live.from = ulid::lowest(now_ms);
    add_notes(live, c);
    return c;
  }
  accounting who = account_now(env_, members_, roster(), q);
  who.to_ms = now_ms;
  if (bucket_) bucket_->predict(who);
  coverage c = expected_coverage(who, members_, *st_, in_);
  add_notes(q, c);
  return c;
}

// Reads matches for a client of this node. The scan formats or counts them without another copy.
class local_data::reader final : public match_source {
 public:
  reader(local_data& data, query q, match_form form, std::size_t memory, api::breadth b)
      : data_(data), q_(std::move(q)), form_(std::move(form)), memory_(memory), breadth_(b) {}

  env::awaitable<void> open() override {
    co_await data_.erasures_.catch_up(data_.env_.loop, data_.members_);
    (void)erasures_.update(data_.erasures_, q_);
    q_.erased = erasures_.listed();
    pinned_ = data_.pin_all(q_, breadth_);
    if (breadth_ == api::breadth::cluster && !data_.only_) {
      pinned_.covered.sources = data_.holdings_.judge(q_);
    }
    data_searcher& searcher = data_.searcher();
    scan_options options = searcher.scan_options_for(memory_);
    options.as_records = form_.as_records() || wants_context();
    options.packer = form_.packer;
    if (form_.counts != nullptr) searcher.prepare_for(*form_.counts);
    const bool in_one_span = q_.context.wanted() && form_.counts == nullptr;
    const std::size_t at_once =
        in_one_span ? std::numeric_limits<std::size_t>::max() : searcher.blocks_at_once();
    search_.emplace(data_.env_, q_, searcher.supply(q_, pinned_, at_once, nullptr),
                    std::move(options), form_.counts, nullptr);
  }

  env::awaitable<query_stats> estimate() override {
    query_stats first = co_await data_.searcher().estimate(q_, pinned_);
    first.nodes_queried = 1;
    co_return first;
  }

  bool done() const override { return search_->done(); }

  env::awaitable<result<std::string>> step(const taker& take, env::lane on) override {
    if (search_->current() == nullptr) {
      CO_TRY(co_await begin_span());
    }
    const scan& s = *search_->current();
    if (!has_output() && !s.done()) co_await search_->advance();
    // A client may read for hours, so new erasures apply. A count keeps those from its start.
    if (form_.counts == nullptr && erasures_.update(data_.erasures_, q_)) {
      search_->hide(erasures_.listed());
      if (context_) context_->hide(erasures_.listed());
    }
    std::string piece;
    if (has_output()) piece = co_await env::offload(data_.env_.loop, take, on);
    if (context_) data_.searcher().note_unread(context_->take_failures(), pinned_.covered);
    if (s.done() && !context_busy_) co_await end_span();
    co_return std::move(piece);
  }

  env::awaitable<void> finish() override {
    if (search_ && search_->current() != nullptr) co_await end_span();
  }

  std::string take_output() override {
    if (!context_) return search_->current()->take_output();
    std::string piece;
    context_busy_ = context_->take_from(*search_->current(), piece);
    return piece;
  }

  void take_records(const std::function<bool(const record_view&)>& fn) override {
    search_->current()->take_records(fn);
  }

  const time_histogram* pending_counts() const override {
    const scan* const s = search_ ? search_->current() : nullptr;
    return s != nullptr ? &s->counts() : nullptr;
  }

  query_stats stats() const override {
    query_stats all = search_->summary().stats;
    all.nodes_queried = 1;
    return all;
  }

  coverage answered() const override {
    coverage all = search_->summary().covered;
    all.add(pinned_.covered);
    return all;
  }

  coverage covered() const override {
    coverage all = answered();
    if (stats().unlabelled) all.add_unlabelled();
    return all;
  }

 private:
  bool wants_context() const { return form_.packer && q_.context.wanted(); }
  bool has_output() const {
    return form_.counts == nullptr && (context_busy_ || search_->current()->has_output());
  }

  env::awaitable<result<>> begin_span() {
    CO_TRY(co_await search_->begin_span());
    if (!wants_context()) co_return result<>{};
    const auto list_blocks = [this] {
      const auto [from, to] = context_range(q_);
      std::vector<block_ref> blocks = pinned_.stored.blocks(from, to);
      blocks.insert(blocks.end(), pinned_.unconsumed.begin(), pinned_.unconsumed.end());
      context_.emplace(q_, std::move(blocks), data_.searcher().context_blocks());
      context_->set_tap(form_.context_tap);
    };
    co_await env::offload(data_.env_.loop, list_blocks);
    co_return result<>{};
  }

  env::awaitable<void> end_span() {
    co_await search_->stop_span();
    if (form_.counts != nullptr) form_.counts->add(search_->current()->take_counts());
    search_->end_span();
  }

  local_data& data_;
  query q_;
  erasure_barrier erasures_;
  const match_form form_;
  const std::size_t memory_;
  const api::breadth breadth_;
  pinned_data pinned_;
  std::optional<range_search> search_;
  std::optional<context_writer> context_;
  bool context_busy_ = false;  // The context writer has more output, even without new matches.
};

std::unique_ptr<match_source> local_data::read(query q, match_form form, std::size_t memory,
                                               api::breadth b) {
  INVARIANT(b != api::breadth::cluster || alone(),
            "K19: a node speaks for the whole cluster only if it is alone");
  return std::make_unique<reader>(*this, std::move(q), std::move(form), memory, b);
}

namespace {

// The pinned data of the ingester or the store, as a source of a cluster_answer.
class pinned_role final : public own_part {
 public:
  // `held` need not list partitions, because they are taken from `days` on demand.
  pinned_role(data_searcher& data, api::half h, pinned_data p, std::size_t memory,
              store_catalogue held = {}, catalogue_days days = {})
      : data_(data),
        half_(h),
        p_(std::move(p)),
        held_(std::move(held)),
        days_(std::move(days)),
        memory_(memory) {}

  const coverage& covered() const override { return p_.covered; }
  env::awaitable<id_stretches> queued(const query& q) const override { return data_.queued(q, p_); }
  catalogue_days days() const override { return days_; }
  const store_catalogue& held() const override {
    if (held_.partitions.empty()) held_.partitions = join_days("", days_).partitions;
    return held_;
  }
  env::awaitable<query_stats> estimate(api::part_ask what) const override {
    const pinned_data some = p_.only(what.partitions);
    co_return co_await data_.estimate(what.q, some);
  }
  env::awaitable<result<answer_summary>> give(api::part_ask what, batch_sink& to) override {
    const pinned_data some = p_.only(what.partitions);
    co_return co_await data_.send_matches(what, half_, some, memory_, to);
  }
  env::awaitable<api::near_answer> give_near(api::part_ask what,
                                             std::vector<neighbour_ask> asks) override {
    const pinned_data some = p_.only(what.partitions);
    co_return co_await data_.find_near(what.q, some, asks);
  }
  env::awaitable<said_costs> give_costs(api::part_ask what, std::string name) override {
    const pinned_data some = p_.only(what.partitions);
    co_return co_await data_.find_costs(what, some, std::move(name));
  }

 private:
  data_searcher& data_;
  api::half half_;
  pinned_data p_;
  mutable store_catalogue held_;
  catalogue_days days_;
  std::size_t memory_;
};

}  // namespace

std::shared_ptr<own_part> local_data::pin(api::half h, ulid from, ulid to, std::size_t memory) {
  if (h == api::half::ingest) {
    if (in_ == nullptr) return nullptr;
    return std::make_shared<pinned_role>(*searcher_, h, pin_ingester(from, to), memory);
  }
  if (st_ == nullptr) return nullptr;
  const store_log& log = st_->log();
  const bool cached = !disabled().has(shortcut::cached_catalogs);
  // The catalogue of an empty range has only the store's ID and its retention cutoffs.
  store_catalogue held =
      cached ? log.catalogue(1, 0) : log.catalogue(window_of(from), window_of(to));
  catalogue_days days = cached ? log.catalogue_by_day(window_of(from), window_of(to))
                               : split_by_day(held, extents_of(log, held));
  return std::make_shared<pinned_role>(*searcher_, h, pin_store(from, to), memory, std::move(held),
                                       std::move(days));
}

}  // namespace oklog::node
