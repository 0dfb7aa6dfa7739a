#include "features/bucket/node/bucket_supply.h"

namespace oklog::node {

env::awaitable<std::optional<block_supplier::span>> bucket_supply::next(const scan_plan&) {
  std::optional<bucket::search_range> found = co_await search_.next_span();
  co_await visit_.excuse_expired(search_);
  done_ = !found;
  if (!found) co_return std::nullopt;
  co_return span{found->q.from, found->q.to, std::move(found->blocks)};
}

std::unique_ptr<scan_driver> bucket_supply::drive(scan& s) {
  return std::make_unique<scan_driver>(visit_.context().env.loop, s, env::lane::search, &search_);
}

}  // namespace oklog::node
