// Rule B9: finds objects whose records are all in a later object of their partition, while this
// store has exactly the later one on its disk. Loop thread only.
#pragma once

#include <map>
#include <set>
#include <utility>

#include "features/bucket/node/bucket_context.h"
#include "features/bucket/node/due_jobs.h"

namespace oklog::node {

class merge_prover {
 public:
  explicit merge_prover(const bucket_context& context)
      : context_(context), due_(context.env.clock) {}

  // Compares a few objects whose turn has come. Errors: those of the client.
  env::awaitable<result<>> round(bucket::contents_ptr known);
  // The objects of that day that a manifest may leave out, each with the hash of the one that has
  // its records. A young object is not among them: its store may be waiting to delete its copy
  // (B3).
  std::map<bucket::object_name, ulid> contained(const bucket::stored_day& day) const;

 private:
  struct comparison {
    bucket::stored_object part;
    bucket::object_name whole;
  };
  std::vector<comparison> due_comparisons(const bucket::stored_cluster& cluster);
  std::optional<bucket::object_name> name_on_disk(const partition& where) const;
  env::awaitable<result<>> compare(comparison what);

  const bucket_context& context_;
  due_jobs due_;
  std::map<bucket::object_name, ulid> contained_;
  std::map<bucket::object_name, ulid> not_contained_;  // in the one that it was last compared with
};

}  // namespace oklog::node
