#include "testing/history/rule_replicas.h"

#include "oklog/base/state_checksum.h"
#include "testing/history/disk_judge.h"

namespace oklog::history {
namespace {

// This file is outside the data directories, so it disappears only with the whole disk.
const std::string disk_marker_path = "/etc/disk-marker";

}  // namespace

const std::string& rule_replicas::home(std::size_t node) const {
  return cluster::has_store(nodes_.role(node)) ? store_dir : ingest_dir;
}

const document::document_set& rule_replicas::durable(std::size_t node) {
  const sim::disk& disk = nodes_.host(node).stored();
  std::string text = disk.synced_contents(home(node) + "/documents.json").value_or("");
  parsed_file& file = files_[node];
  if (text == file.text) return file.documents;
  const auto verified = verify_checksum(text);
  auto parsed = verified ? document::document_set::parse(verified->json) : verified.error();
  file = {std::move(text), parsed ? std::move(*parsed) : document::document_set()};
  return file.documents;
}

document::document_set rule_replicas::durable_elsewhere(std::size_t node) {
  document::document_set merged;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (i != node) merged.merge(durable(i));
  }
  return merged;
}

unsigned rule_replicas::generation(std::size_t node) {
  sim::disk& disk = nodes_.host(node).stored();
  if (!disk.contents(disk_marker_path)) {
    disk.plant_file(disk_marker_path, "");
    note_damage(node);
  }
  return generations_[node];
}

void rule_replicas::note_damage(std::size_t node) {
  ++generations_[node];
}

}  // namespace oklog::history
