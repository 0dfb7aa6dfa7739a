#include "node/query/known_erasures.h"

#include "node/cluster/ask_members.h"
#include "oklog/base/invariant.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr duration erasures_learned_within = std::chrono::seconds(5);

env::awaitable<void> learn_erasures_of(env::scheduler& loop, erasure_source& source, ulid node,
                                       std::string address, std::vector<std::string>& failures) {
  auto learning = source.learn_from(node, address);
  const result<> learned =
      co_await env::with_timeout(loop, erasures_learned_within, "no response", std::move(learning));
  if (learned) co_return;
  REACHED("a query could not fetch another node's erasures");
  failures.push_back(
      "node " + format(node) + " at " + address +
      " has erasures that this node could not fetch, so the result may include erased lines: " +
      learned.error().what);
}

}  // namespace

std::string erased_mark(const erased_ptr& list, const ulid& from, const ulid& to) {
  const set_digest digest = list ? list->digest(from, to) : set_digest();
  return digest.count == 0 ? std::string() : to_hex(digest.sum);
}

erased_ptr known_erasures::listed() const {
  if (source_ == nullptr) return nullptr;
  erased_ptr list = source_->in_force()->listed;
  return list->empty() ? nullptr : list;
}

env::awaitable<std::vector<std::string>> known_erasures::learn(env::scheduler& loop,
                                                               differing_nodes from) const {
  std::vector<std::string> failures;
  if (source_ == nullptr || from.empty()) co_return failures;
  std::vector<env::awaitable<void>> learning;
  learning.reserve(from.size());
  for (const auto& node : from) {
    learning.push_back(learn_erasures_of(loop, *source_, node.first, node.second, failures));
  }
  co_await env::all(loop, std::move(learning));
  co_return failures;
}

env::awaitable<void> known_erasures::catch_up(env::scheduler& loop,
                                              const membership& members) const {
  if (source_ == nullptr || source_->caught_up()) co_return;
  differing_nodes others;
  for (const cluster::member& m : members.others()) {
    if (in_service(m) && others.size() < members_asked_max) others[m.id] = format(m.data.api());
  }
  (void)co_await learn(loop, std::move(others));  // doubt() reports if no node responded.
}

// There is no warning if this node knows of no erasures at all.
std::string known_erasures::doubt() const {
  if (source_ == nullptr || source_->caught_up() || source_->in_force()->each.empty()) return {};
  return "this node has not reached any other node since it started, so the result may include "
         "lines that were erased while it was down";
}

}  // namespace oklog::node
