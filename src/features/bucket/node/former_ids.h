// Tracks the cluster IDs that this cluster's nodes used earlier, and finds the hours for which the
// bucket holds objects under those IDs. The objects are not searched until an operator adopts them,
// so results for those hours are partial (rule B11). Loop thread only.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "features/bucket/id_record.h"
#include "features/bucket/node/bucket_context.h"
#include "node/documents/document_keeper.h"

namespace oklog::node {

// Describes the objects of a former ID that this cluster has not adopted.
struct unadopted_objects {
  ulid cluster;
  std::uint64_t from = 0;  // The first and last hour, inclusive.
  std::uint64_t to = 0;
  bool listed = false;    // If false, the hours are all those that could have been uploaded.
  bool declined = false;  // True if an operator has chosen not to adopt the objects.
};

// Saves `id` as an ID that this node has used, unless it is 0 or already recorded.
env::awaitable<result<>> record_cluster_id(document_keeper& documents, ulid id);

// Lists the objects of cluster `id`. Includes the clusters that it has adopted, because adopting it
// makes those searchable too.
env::awaitable<result<bucket::content_totals>> list_unadopted_objects(const bucket_context& context,
                                                                      ulid id);

class former_ids {
 public:
  // The arguments must outlive this object.
  former_ids(const bucket_context& context, document_keeper& documents)
      : context_(context), documents_(documents) {}

  // Records this node's IDs and lists the former IDs' objects until the task is stopped.
  env::awaitable<void> run();
  // Makes the next round list the objects again.
  void list_soon();

  // Returns nullopt if `id` is not known as a former ID of this cluster's nodes.
  std::optional<bucket::id_record> find(const ulid& id) const;
  std::vector<unadopted_objects> unadopted() const;
  // Stops reporting the unadopted objects as missing, and returns their IDs.
  env::awaitable<result<std::vector<ulid>>> decline_all();

 private:
  struct listing {
    std::optional<bucket::content_totals> totals;  // Empty until a listing succeeds.
    boot_time next = {};
  };

  std::map<ulid, bucket::id_record> records() const;
  env::awaitable<void> round();
  env::awaitable<result<>> record_own_ids();

  const bucket_context& context_;
  document_keeper& documents_;
  std::map<ulid, listing> listings_;
  boot_time next_write_ = {};
};

}  // namespace oklog::node
