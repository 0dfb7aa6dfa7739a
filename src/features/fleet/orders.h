// Computes an agent's orders (the list of inputs that it should run) from a node's documents.
//
// An agent stops an input only if a document version explicitly requires it, so inputs that a node
// does not mention keep running. An agent ignores orders that are based on an older version than it
// has already seen, because the node that sent them is out of date. See merged().
#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "features/fleet/selection.h"
#include "oklog/document/document.h"

namespace oklog::fleet {

enum class wanted {
  running,
  paused,
  gone,  // The input was deleted, or no longer selects this agent.
};
inline constexpr std::array<std::string_view, 3> wanted_words{"running", "paused", "gone"};

struct order {
  std::string name;              // The name of the input's document.
  document::version decided_by;  // The newest version of that document.
  // The version that `input` comes from, which is older while a rollout excludes this agent. If the
  // nodes no longer have it, its number is 0, `input` is empty, and the agent keeps its own copy.
  document::version version;
  wanted state = wanted::running;
  std::string input;         // The settings as JSON. Empty if the state is `gone`.
  std::vector<ulid> resets;  // The resets for this agent, in ascending order.
  friend bool operator==(const order&, const order&) = default;
};

struct orders {
  std::vector<std::string> tags;  // The tags that are currently in effect.
  document::version tagged_by;    // The version of the agent's document, or 0 if it has none.
  std::vector<order> inputs;      // Sorted by name.
  // The definitions of the cluster's custom log formats, and a number that increases with every
  // change to them. An older node sends neither.
  std::vector<std::string> formats = {};
  std::uint64_t formats_version = 0;
  friend bool operator==(const orders&, const orders&) = default;
};

// Parses the documents once and then computes the orders for any number of agents.
class order_maker {
 public:
  explicit order_maker(const document::document_set& all);
  ~order_maker();
  order_maker(order_maker&&) noexcept;
  order_maker& operator=(order_maker&&) noexcept;

  // `has` lists the inputs that the agent received in earlier orders. Any of these that it must
  // remove are returned as `gone`. `own_tags` are the tags that the agent was started with.
  orders make(std::string_view id, std::string_view host, std::vector<std::string> own_tags,
              const std::vector<std::string>& has) const;

 private:
  struct state;
  std::unique_ptr<state> state_;
};
// Computes the orders for a single agent. See order_maker::make().
orders orders_for(const document::document_set& all, std::string_view id, std::string_view host,
                  std::vector<std::string> own_tags, const std::vector<std::string>& has);

// Merges the orders that an agent has just received (`said`) into its current orders (`known`).
// Orders based on an older version of an input, the formats or the tags are ignored. The last
// `gone_kept` removed inputs are remembered, so that an outdated node cannot bring them back.
inline constexpr std::size_t gone_kept = 1000;
orders merged(const orders& known, const orders& said);

std::string to_json(const orders& o);
// Validates the orders while parsing them. Error: corruption.
result<orders> parse_orders(std::string_view json);
// Hashes the orders. An agent sends this digest with its report and waits until the orders change.
std::string digest_of(const orders& o);

}  // namespace oklog::fleet
