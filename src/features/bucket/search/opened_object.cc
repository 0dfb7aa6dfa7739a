#include "features/bucket/search/opened_object.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "features/bucket/search/fetched_file.h"
#include "oklog/segment/block_reach.h"
#include "oklog/segment/block_streams.h"
#include "oklog/segment/erased_blocks.h"
#include "oklog/store/segment_erasure.h"

namespace oklog::bucket {
namespace {

constexpr std::size_t erased_blocks_at_once_max = 32;

std::shared_ptr<data_file> file_of_block(const std::string& key, std::uint64_t offset,
                                         std::string bytes) {
  auto file = std::make_unique<fetched_file>(offset + bytes.size());
  file->add(offset, std::move(bytes));
  return as_data_file(key, std::move(file));
}

// Checks a fetched block against its entry in the footer (rule B13).
result<> check_fetched_block(const store_block& expected, std::string_view bytes) {
  const block_header& want = expected.header;
  TRY_LET(const block_header h,
          read_block_header(bytes.substr(0, want.header_frame_bytes), expected.offset));
  const bool same = h.placed && h.text_hash == want.text_hash && h.min == want.min &&
                    h.max == want.max && h.records == want.records;
  if (same && xxh3_64(bytes.substr(want.header_frame_bytes)) == want.text_hash) return {};
  return fail(errc::corruption, "the data does not match the hash in the object's footer");
}

// Returns the blocks in `f` that may hold the records of `old`, whose text hash was `text_hash`.
std::vector<std::size_t> blocks_covering(const store_footer& f, const block_ref& old,
                                         std::uint64_t text_hash) {
  std::vector<std::size_t> found = blocks_sharing_ids(f, old);
  for (const std::size_t i : found) {
    const block_header& h = f.blocks[i].header;
    if (h.text_hash == text_hash && h.min == old.min && h.max == old.max) return {i};
  }
  return found;
}

// A file that is grouped by service keeps multi-line records in separate blocks (rule L4).
enum class line_feeds : std::uint8_t { either, without, with };

// Returns the sorted records of `kind` that may belong to `old`, or none if they overflow a batch.
result<batch> gather_records(const block_ref& old, const std::vector<block_ref>& covering,
                             line_feeds kind) {
  batch found;
  bool fits = true;
  for (const block_ref& source : covering) {
    TRY_LET(const batch all, load_block(source));
    all.for_each([&](const record_view& r) {
      if (!may_have_id(old, r.id)) return;
      const bool is_line = !r.text.contains('\n');
      if (kind == (is_line ? line_feeds::with : line_feeds::without)) return;
      fits = fits && found.has_room_for(r);
      if (fits) found.add(r);
    });
    if (!fits) return batch();
  }
  std::vector<record_view> views;
  found.for_each([&views](const record_view& r) { views.push_back(r); });
  std::ranges::sort(views, {}, [](const record_view& r) { return std::tie(r.id, r.text); });
  batch sorted;
  for (const record_view& r : views) sorted.add(r);
  return sorted;
}

// Returns true if `records` can replace the block `old`. Extra records appear if one ID spanned two
// old blocks. A scan removes such duplicates, except in files grouped by service (rule L1).
bool can_stand_for(const block_ref& old, const batch& records) {
  if (!old.streams) return records.records() >= old.records;
  return records.records() == old.records && records.bytes() == old.raw_bytes &&
         records.min() == old.min && records.max() == old.max;
}

result<batch> former_records(const block_ref& old, const std::vector<block_ref>& covering) {
  for (const line_feeds kind : {line_feeds::either, line_feeds::without, line_feeds::with}) {
    TRY_LET(batch records, gather_records(old, covering, kind));
    if (can_stand_for(old, records)) return records;
    if (!old.streams) break;
  }
  return fail(errc::conflict,
              "the object was uploaded again with different blocks while it was being read");
}

// This function blocks.
result<> rebuild_block(block_ref& old, const std::vector<block_ref>& covering) {
  TRY_LET(const batch records, former_records(old, covering));
  encoded_block block = encode_block(records, block_compression_level);
  TRY(set_packed_ids(block, old.streams != nullptr));
  place_block(block.bytes, old.offset, 0);
  old.records = block.header.records;
  old.raw_bytes = block.header.raw_bytes;
  old.header_frame_bytes = block.header.header_frame_bytes;
  old.text_frame_bytes = block.header.text_frame_bytes;
  old.columnar = false;
  old.id_parts = nullptr;
  old.summaries = nullptr;
  old.file = file_of_block(old.file->path, old.offset, std::move(block.bytes));
  return {};
}

}  // namespace

env::awaitable<void> opened_object::fetch(std::vector<block_ref*> blocks) {
  const bool replaced =
      reopened_ && *reopened_ && (**reopened_)->footer.file_hash != segment_->footer.file_hash;
  if (!replaced) blocks = co_await fetch_as_planned(blocks);
  if (!blocks.empty()) co_await fetch_anew(blocks);
}

env::awaitable<bool> opened_object::find_erased(erased_ptr listed, erased_memo& memo,
                                                bool until_first) {
  const store_footer& footer = segment_->footer;
  if (until_first && closed_bytes_of(footer, *listed) > 0) co_return true;
  const std::set<std::uint32_t> closed = closed_topics_of(footer, *listed);
  const std::size_t count = footer.blocks.size();
  std::size_t at_once = until_first ? 1 : erased_blocks_at_once_max;
  bool any = !closed.empty();
  bool stopped = false;
  for (std::size_t next = 0; next < count && !stopped && !(any && until_first);) {
    std::vector<block_ref> blocks;
    for (; next < count && blocks.size() < at_once; ++next) {
      if (closed.contains(footer.blocks[next].topic)) continue;
      block_ref block = segment_->block(next);
      if (may_hold_erased(block, *listed)) blocks.push_back(std::move(block));
    }
    std::vector<block_ref*> wanted;
    wanted.reserve(blocks.size());
    for (block_ref& block : blocks) wanted.push_back(&block);
    co_await fetch(std::move(wanted));
    for (block_ref& block : blocks) {
      if (block.records == 0) continue;
      const auto look = [&] { return find_erased_lines(block, listed); };
      result<erased_lines> lines =
          co_await env::offload(reader_.env().loop, look, env::lane::search);
      if (!lines) give_up(block, lines.error());
      if (!lines) continue;
      any = any || !lines->empty();
      memo.note_block(listed, block.min, block.max, block.offset, std::move(*lines));
    }
    at_once = std::min(at_once * 2, erased_blocks_at_once_max);
    stopped = co_await env::is_cancelled();
  }
  co_return any;
}

env::awaitable<opened_object::files> opened_object::read_blocks(
    const store_segment& from, const std::vector<std::size_t>& which) {
  std::vector<byte_range> ranges;
  ranges.reserve(which.size());
  for (const std::size_t i : which) {
    ranges.push_back({from.footer.blocks[i].offset, from.footer.blocks[i].header.bytes()});
  }
  auto bytes = co_await reader_.read(from, ranges, reader_.block_limits());
  const auto check_one = [&](std::size_t k) -> result<std::shared_ptr<data_file>> {
    if (!bytes[k]) return bytes[k].error();
    const store_block& block = from.footer.blocks[which[k]];
    const result<> checked = check_fetched_block(block, *bytes[k]);
    if (!checked) return with_context("block at " + std::to_string(block.offset), checked.error());
    return file_of_block(from.file->path, block.offset, std::move(*bytes[k]));
  };
  const auto check_all = [&] {
    files all;
    for (std::size_t k = 0; k < which.size(); ++k) all.push_back(check_one(k));
    return all;
  };
  co_return co_await env::offload(reader_.env().loop, check_all, env::lane::search);
}

// Returns the blocks whose data does not match the footer.
env::awaitable<std::vector<block_ref*>> opened_object::fetch_as_planned(
    const std::vector<block_ref*>& blocks) {
  std::vector<std::size_t> which;
  which.reserve(blocks.size());
  for (const block_ref* const block : blocks) which.push_back(block->number);
  const files got = co_await read_blocks(*segment_, which);
  std::vector<block_ref*> misfits;
  for (std::size_t k = 0; k < blocks.size(); ++k) {
    if (got[k]) {
      blocks[k]->file = *got[k];
    } else if (got[k].error().code == errc::corruption) {
      misfits.push_back(blocks[k]);
    } else {
      give_up(*blocks[k], got[k].error());
    }
  }
  co_return std::move(misfits);
}

env::awaitable<void> opened_object::fetch_anew(const std::vector<block_ref*>& blocks) {
  if (!reopened_) reopened_ = co_await reader_.reopen(*object_);
  if (!*reopened_) {
    for (block_ref* const block : blocks) give_up(*block, reopened_->error());
    co_return;
  }
  const store_segment& now = ***reopened_;
  const auto sources_of = [&](const block_ref& old) {
    return blocks_covering(now.footer, old, segment_->footer.blocks[old.number].header.text_hash);
  };
  std::map<std::size_t, std::size_t> places;  // Maps a block of `now` to its index in `which`.
  std::vector<std::size_t> which;
  for (const block_ref* const block : blocks) {
    for (const std::size_t i : sources_of(*block)) {
      if (places.try_emplace(i, which.size()).second) which.push_back(i);
    }
  }
  const files got = co_await read_blocks(now, which);
  for (block_ref* const block : blocks) {
    const auto rebuild = [&]() -> result<> {
      std::vector<block_ref> covering;
      for (const std::size_t i : sources_of(*block)) {
        covering.push_back(now.block(i));
        TRY_LET(covering.back().file, got[places.at(i)]);
      }
      return rebuild_block(*block, covering);
    };
    const result<> rebuilt = co_await env::offload(reader_.env().loop, rebuild, env::lane::search);
    if (!rebuilt) give_up(*block, rebuilt.error());
  }
}

void opened_object::give_up(block_ref& block, const error& why) {
  reader_.note_gap(object_, {block.min, block.max}, why);
  block.records = 0;
}

}  // namespace oklog::bucket
