#include "store/write/block_task.h"

#include "oklog/segment/block_streams.h"
#include "store/summary/summarize.h"

namespace oklog {

// Records of one ULID stay in one block, so that the ranges of neighbours never touch, unless a
// reader would refuse so large a block.
bool ends_before(const batch& block, const record_view& next, bool columnar) {
  const std::size_t size = block.bytes() + next.text.size() + 1;
  const bool full = columnar
                        ? size > columns::text_bytes_target || block.records() >= columns::lines_max
                        : size > block_bytes_target;
  return (full && next.id != block.max()) || size > block_bytes_max;
}

void block_task::run(column_maker* maker) {
  outcome = copy ? add(std::move(*copy), records, copied_ids) : encode(maker);
}

result<> block_task::encode(column_maker* maker) {
  if (attempt) {
    std::optional<encoded_block> columnar = maker->build(records, *attempt);
    if (columnar) return add(std::move(*columnar), records, attempt->ids);
  }
  if (!is_long) return add_text(records);
  batch part;
  result<> added;
  records.for_each([&](const record_view& r) {
    if (!added) return;
    if (!part.empty() && ends_before(part, r, false)) {
      added = add_text(part);
      part.clear();
    }
    part.add(r);
  });
  return added ? add_text(part) : added;
}

result<> block_task::add_text(const batch& lines) {
  // The labels go to the file's index.
  return add(encode_block(lines, block_compression_level, {}), lines, {});
}

result<> block_task::add(encoded_block block, const batch& lines,
                         std::span<const columns::text_span> ids) {
  finished_block made{std::move(block)};
  lines.for_each([&made](const record_view& r) { made.digest.add(r); });
  made.filter = indexes.filter.words.empty()
                    ? build_filter(lines.text(), made.encoded.bytes.size(), ids)
                    : std::move(indexes.filter);
  if (needs_summary && indexes.summary) {
    made.summary = std::move(*indexes.summary);
  } else if (needs_summary) {
    TRY_LET(made.summary, summarize(made.encoded, lines, disabled, formats));
  }
  if (needs_patterns) {
    TRY_LET(made.patterns, patterns_of_block(made.encoded, lines, disabled));
  }
  if (packs_ids) {  // The file's writer would do this otherwise, but on the job's own thread.
    TRY(set_packed_ids(made.encoded, true));
  }
  if (needs_shares) made.shares = shares_of(lines);
  blocks.push_back(std::move(made));
  return {};
}

}  // namespace oklog
