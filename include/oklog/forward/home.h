// Records which clusters an agent has sent lines to, in a file next to the spool. The agent keeps
// accepting those clusters, but refuses another one that has taken over an address (rule K85).
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/base/time.h"
#include "oklog/base/ulid.h"

namespace oklog {

class home_cluster {
 public:
  static constexpr std::string_view file_name = "cluster";
  // Creating a file with this name makes the agent join another cluster.
  static constexpr std::string_view adoption_file = "adopt";

  // `noted` is the saved file's text, if any. It is ignored if the configured addresses changed.
  home_cluster(std::string_view noted, std::vector<std::string> addresses);

  // Returns false if the file is damaged, meaning that text() could not have produced it.
  static bool is_intact(std::string_view noted);
  // Returns a sentence that explains how to move the agent with this spool to a refused cluster.
  static std::string adoption_advice(const std::string& spool);

  // In the following functions, `cluster` is the ID that `node` reports, or empty if it has none
  // yet, and `others` are the other nodes that it lists.

  // Returns true if the node belongs to a known cluster, or if no cluster ID is known yet. A known
  // node is accepted whatever ID it reports, because that ID can change when clusters merge.
  bool recognizes(std::string_view cluster, const ulid& node,
                  const std::vector<ulid>& others = {}) const;
  // Like recognizes(), but also accepts a new node that has no cluster ID. While such a node is the
  // current one, this also accepts an ID that the node may have received in the meantime.
  bool admits(std::string_view cluster, const ulid& node,
              const std::vector<ulid>& others = {}) const;
  // Makes an accepted node's cluster the current one. Returns true if the file must be saved.
  // `now` should come from the node's clock, because it is compared with the time in cluster IDs.
  bool learn(std::string_view cluster, const ulid& node, const std::vector<ulid>& others,
             wall_time now = {});

  // Returns when the agent last went from one cluster to another, unless the two have merged since.
  std::optional<wall_time> moved() const { return moved_; }
  // Returns the ID of the cluster that the agent left, which may be empty. REQUIRES: moved().
  const std::string& former_id() const { return clusters_[1].id; }

  // An ingester's last known address. It is saved in case all configured ingesters disappear.
  struct ingester {
    std::string address;
    bool tls = false;
    friend bool operator==(const ingester&, const ingester&) = default;
  };
  const std::map<ulid, ingester>& ingesters() const { return ingesters_; }
  // Replaces the list of ingesters. Returns true if the file must be saved again.
  bool set_ingesters(std::map<ulid, ingester> all);

  // Forgets all clusters, so that the agent joins the next cluster that responds.
  void forget();

  // Returns the current cluster's ID, or an empty string if it is not known yet.
  const std::string& id() const { return clusters_.front().id; }
  std::string text() const;  // The contents of the file.

 private:
  // These limits keep the file smaller than 1 MiB.
  static constexpr std::size_t clusters_max = 20;
  static constexpr std::size_t ids_max = 20;
  static constexpr std::size_t members_max = 1000;

  struct known_cluster {
    std::string id;
    std::set<std::string, std::less<>> earlier_ids;
    std::set<ulid> members;  // This includes nodes that have left.

    bool matches(std::string_view cluster, const ulid& node, const std::vector<ulid>& others) const;
    void set_id(std::string_view cluster);
    void add(const ulid& node);
    friend bool operator==(const known_cluster&, const known_cluster&) = default;
  };

  std::vector<std::string> addresses_;  // Sorted.
  // The most recently used cluster comes first. It has no members until a node has responded.
  std::vector<known_cluster> clusters_ = std::vector<known_cluster>(1);
  std::optional<wall_time> moved_;
  std::map<ulid, ingester> ingesters_;
};

}  // namespace oklog
