#include "testing/history/segment_files.h"

#include <algorithm>
#include <span>
#include <tuple>

#include "oklog/record/topic.h"
#include "oklog/segment/block.h"
#include "oklog/segment/ingest_segment.h"
#include "oklog/segment/store_segment.h"
#include "testing/sim/disk.h"

namespace oklog::history {
namespace {

void add_sent(const batch& records, std::vector<file_record>& out) {
  records.for_each([&out](const record_view& r) {
    if (r.topic != audit_topic) out.push_back({r.id, std::string(r.topic), std::string(r.text)});
  });
}

void add_records(const std::vector<block_ref>& blocks, file_content& out) {
  for (const block_ref& b : blocks) {
    columnar_details details;
    const auto loaded = load_block(b, &details);
    if (!loaded) {
      out.damaged = true;
      continue;
    }
    out.columnar_blocks += b.columnar ? 1 : 0;
    const std::size_t first = out.records.size();
    add_sent(*loaded, out.records);
    if (!b.columnar || details.rules != 0) continue;
    ++out.template_blocks;
    for (const file_record& r : std::span(out.records).subspan(first))
      out.in_templates.push_back(r.id);
  }
}

bool any_blocks_overlap(std::vector<block_ref> blocks) {
  std::ranges::sort(blocks, {}, [](const block_ref& b) { return std::tie(b.topic, b.min); });
  const auto meet = [](const block_ref& a, const block_ref& b) {
    return a.topic == b.topic && b.min <= a.max;
  };
  return std::ranges::adjacent_find(blocks, meet) != blocks.end();
}

}  // namespace

std::optional<file_content> read_store_file(const std::string& name, std::string bytes) {
  sim::disk desk;
  desk.plant_file("/" + name, std::move(bytes));
  const auto segment = open_store_segment(desk, "", name);
  if (!segment) return std::nullopt;
  file_content out;
  out.where = segment->footer.partition;
  out.topics = segment->footer.topics;
  const std::vector<block_ref> blocks = segment->blocks(ulid_min, ulid_max);
  out.by_service = segment->footer.by_service;
  out.overlapping = out.by_service && any_blocks_overlap(blocks);
  add_records(blocks, out);
  return out;
}

std::optional<file_content> read_ingest_file(const std::string& name, std::string bytes) {
  sim::disk desk;
  desk.plant_file("/" + name, std::move(bytes));
  const auto contents = scan_ingest_segment(desk, "/" + name, false);
  if (!contents) return std::nullopt;
  file_content out;
  out.damaged = contents->damaged_blocks > 0;
  add_records(contents->blocks, out);
  return out;
}

std::vector<file_record> salvage_records(std::string_view bytes) {
  std::vector<file_record> found;
  for (std::size_t at = 0; at + block_probe_bytes <= bytes.size(); ++at) {
    const std::string_view rest = bytes.substr(at);
    const std::uint64_t frame = header_frame_size(rest);
    if (frame == 0 || frame > rest.size()) continue;
    const auto header = read_block_header(rest.substr(0, frame), at);
    if (!header || header->bytes() > rest.size()) continue;
    const auto records = decode_block(rest.substr(0, header->bytes()));
    if (!records) continue;
    add_sent(*records, found);
    at += header->bytes() - 1;
  }
  return found;
}

}  // namespace oklog::history
