// The orders of one agent: what it should read, derived from a node's documents.
//
// An agent stops an input only when a version says so. Inputs that a node does not mention keep
// running, and an order based on an older version than the agent knows is ignored, since that node
// is out of date. See merged().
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
  gone,  // deleted, or not meant for this agent any more
};
inline constexpr std::array<std::string_view, 3> wanted_words{"running", "paused", "gone"};

struct order {
  std::string name;              // of the document
  document::version decided_by;  // its newest version
  // The version that `input` comes from: an earlier one while the newest is tried on other agents.
  // Number 0, with no input: the nodes no longer have that version, and the agent keeps what it
  // has.
  document::version version;
  wanted state = wanted::running;
  std::string input;         // JSON; empty where it is gone
  std::vector<ulid> resets;  // meant for this agent, ascending
  friend bool operator==(const order&, const order&) = default;
};

struct orders {
  std::vector<std::string> tags;  // in force
  document::version tagged_by;    // the document about the agent; number 0: there is none
  std::vector<order> inputs;      // by name
  friend bool operator==(const orders&, const orders&) = default;
};

// Reads the documents once, for many agents.
class order_maker {
 public:
  explicit order_maker(const document::shelf& all);
  ~order_maker();
  order_maker(order_maker&&) noexcept;
  order_maker& operator=(order_maker&&) noexcept;

  // `has` names the inputs that the agent got from earlier orders; those that it should drop are
  // returned as gone. `own_tags` are the tags that it was started with.
  orders make(std::string_view id, std::string_view host, std::vector<std::string> own_tags,
              const std::vector<std::string>& has) const;

 private:
  struct state;
  std::unique_ptr<state> state_;
};
// The same for one agent.
orders orders_for(const document::shelf& all, std::string_view id, std::string_view host,
                  std::vector<std::string> own_tags, const std::vector<std::string>& has);

// The orders of an agent that followed `known` and now receives `said` from any node. A node with
// an older version of an input or of the agent's tags changes nothing. The last gone_kept removed
// inputs are remembered, so that such a node cannot bring them back.
inline constexpr std::size_t gone_kept = 1000;
orders merged(const orders& known, const orders& said);

std::string to_json(const orders& o);
// Validates everything. Error: corruption.
result<orders> parse_orders(std::string_view json);
// Equal for equal orders. An agent sends the digest of its last orders, and waits for different
// ones.
std::string digest_of(const orders& o);

}  // namespace oklog::fleet
