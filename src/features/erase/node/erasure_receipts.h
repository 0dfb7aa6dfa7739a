// Collects every node's progress on erasures and combines it into receipts. Loop thread only.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "features/erase/erase_api.h"
#include "node/erasures/erasure_keeper.h"

namespace oklog::node {

class erasure_confirmer;
class list_shelf;
class roster_keeper;

// Returns a message for each case that contains any of these records.
using case_finder = std::function<env::awaitable<std::vector<std::string>>(erased_ptr list)>;

// Returns the other clusters that have objects in this cluster's bucket.
using cluster_finder = std::function<std::vector<ulid>()>;

// Returns a list such as "n1, n2 and 5 more". `more` counts further names that are not given.
std::string first_names(const std::vector<std::string>& names, std::uint64_t more = 0);

// Returns this node's progress, on all erasures if `ids` is empty. `lists` may be null.
api::node_remains remains_here(const erasure_keeper& keeper, const list_shelf* lists,
                               const std::vector<ulid>& ids);

class erasure_receipts final : public api::receipt_service {
 public:
  // The arguments must outlive this object. `lists` may be null.
  erasure_receipts(env::environment env, const membership& members, const roster_keeper& roster,
                   const erasure_keeper& keeper, erasure_confirmer& confirmer,
                   const list_shelf* lists, bool has_bucket)
      : env_(env),
        members_(members),
        roster_(roster),
        keeper_(keeper),
        confirmer_(confirmer),
        lists_(lists),
        has_bucket_(has_bucket) {}

  void on_cases(case_finder find) { find_cases_ = std::move(find); }
  void on_other_clusters(cluster_finder find) { find_clusters_ = std::move(find); }

  env::awaitable<result<std::vector<api::erase_receipt>>> receipts(std::optional<ulid> id) override;
  // Returns a receipt for each ID that this node knows, in the order of `ids`. If the nodes'
  // reports show that an erasure has become confirmed, this function also records that.
  env::awaitable<std::vector<api::erase_receipt>> gather(std::vector<ulid> ids) const;
  env::awaitable<std::vector<std::string>> cases_with(erased_ptr list) const;
  // Describes the copies of the lines that an erasure cannot remove.
  std::vector<std::string> beyond_reach(const erasure_findings& found) const;
  // Returns the node's display name.
  std::string name_of(const ulid& node) const;
  // Returns the display names in alphabetical order.
  std::vector<std::string> names_of(const std::vector<ulid>& nodes) const;

 private:
  // The report of a node that may have lines. `place.state` is set only if it did not respond.
  struct node_report {
    api::location_receipt place;
    std::map<ulid, api::erasure_on_node> said;
  };

  env::awaitable<std::vector<node_report>> ask_nodes(const std::vector<ulid>& ids) const;
  void add_absent(std::vector<node_report>& nodes) const;
  std::optional<wall_time> away_since(const ulid& node) const;
  std::vector<std::string> former_nodes() const;
  std::vector<ulid> other_clusters() const;
  static std::string about_question(const erasure& e, bool once,
                                    const std::vector<node_report>& nodes);
  static std::string about_lists(const ulid& id, const std::vector<node_report>& nodes);
  static std::set<ulid> nodes_with(const ulid& id, const std::vector<node_report>& nodes);
  void add_confirmation(const erasure& e, const std::vector<node_report>& nodes,
                        api::erase_receipt& receipt) const;
  api::erase_receipt receipt_of(const erasure& e, const std::vector<node_report>& nodes) const;

  env::environment env_;
  const membership& members_;
  const roster_keeper& roster_;
  const erasure_keeper& keeper_;
  erasure_confirmer& confirmer_;
  const list_shelf* lists_;
  bool has_bucket_;
  case_finder find_cases_;  // This function and the next may be unset.
  cluster_finder find_clusters_;
};

}  // namespace oklog::node
