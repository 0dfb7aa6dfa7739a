// Reads each node's replica of the cluster's rules from its disk, and notices when one is lost.
#pragma once

#include <map>
#include <string>

#include "oklog/document/document.h"
#include "testing/history/fleet.h"

namespace oklog::history {

class rule_replicas {
 public:
  explicit rule_replicas(fleet& nodes) : nodes_(nodes) {}

  // Returns the directory that has the node's documents.
  const std::string& home(std::size_t node) const;
  // Returns the documents that would survive a power failure. A damaged file has none.
  const document::document_set& durable(std::size_t node);
  // Returns the merged documents of all other nodes.
  document::document_set durable_elsewhere(std::size_t node);

  // Returns a number that changes whenever a fault destroys the node's replica.
  unsigned generation(std::size_t node);
  // Call this when a fault destroys a replica, but not the whole disk.
  void note_damage(std::size_t node);

 private:
  struct parsed_file {
    std::string text;
    document::document_set documents;
  };

  fleet& nodes_;
  std::map<std::size_t, parsed_file> files_;
  std::map<std::size_t, unsigned> generations_;
};

}  // namespace oklog::history
