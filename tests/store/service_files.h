// Writes files that are sorted by service, with blocks that the test chooses.
#pragma once

#include <catch2/catch.hpp>

#include "oklog/columns/encoder.h"
#include "oklog/segment/store_segment.h"
#include "store/summary/summarize.h"
#include "store/write/column_rules.h"

namespace oklog::service_files {

enum class encoding { text, fields, templates };

// Falls back to a text block if the lines do not allow the encoding.
inline encoded_block encode(columns::encoder& encoder, const batch& records, encoding how) {
  std::string frames;
  const bool encoded =
      how != encoding::text && records.lengths().empty() &&
      (how == encoding::fields
           ? encoder.encode(records.text(), frames)
           : encoder.encode_templates(records.text(), frames)) == columns::outcome::encoded;
  return encoded ? encode_columnar_block(frames, records)
                 : encode_block(records, block_compression_level, {});
}

// Writes each batch as one block. Without `has_summaries`, the file is not sorted by service and
// has no levels, like a file of oklog 0.6.0 in which each topic has one service. REQUIRES: each
// batch has one topic and ascending IDs, the topics are in ascending order, all IDs are within one
// hour, and `dir` exists.
inline store_segment write(env::filesystem& fs, const std::string& dir,
                           const std::vector<batch>& blocks, const stream_labels& labels,
                           encoding how, std::uint64_t unique = 1, bool has_summaries = true) {
  auto writer = store_segment_writer::create(fs, dir, {window_of(blocks.front().min()), 0}, {"a"},
                                             format(ulid{1, unique}));
  REQUIRE(writer);
  if (has_summaries) (*writer)->set_by_service();
  (*writer)->label(labels);
  column_rules rules;
  columns::encoder encoder(rules, unique);
  for (const batch& records : blocks) {
    encoded_block block = encode(encoder, records, how);
    const auto summary = has_summaries ? summarize(block, records) : block_summary();
    REQUIRE(summary);
    const auto ids = block.header.columnar ? encoder.ids() : std::vector<columns::text_span>();
    block_filter filter = build_filter(records.text(), block.bytes.size(), ids);
    set_digest digest;
    records.for_each([&digest](const record_view& r) { digest.add(r); });
    const result<> appended = (*writer)->append(std::move(block), records.topics().front(), digest,
                                                std::move(filter), shares_of(records));
    REQUIRE(appended);
    (*writer)->keep_summary(*summary);
  }
  const auto published = (*writer)->publish();
  REQUIRE(published);
  auto segment = open_store_segment(fs, dir, published->name);
  REQUIRE(segment);
  return std::move(*segment);
}

inline store_segment write(env::filesystem& fs, const std::string& dir,
                           const std::vector<batch>& blocks, const stream_labels& labels,
                           bool columnar, std::uint64_t unique = 1) {
  return write(fs, dir, blocks, labels, columnar ? encoding::fields : encoding::text, unique);
}

}  // namespace oklog::service_files
