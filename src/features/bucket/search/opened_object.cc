#include "features/bucket/search/opened_object.h"

#include <algorithm>
#include <map>

#include "features/bucket/search/fetched_file.h"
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

// Rule B13.
result<> check_fetched_block(const store_block& expected, std::string_view bytes) {
  const block_header& want = expected.header;
  TRY_LET(const block_header h,
          read_block_header(bytes.substr(0, want.header_frame_bytes), expected.offset));
  const bool same = h.placed && h.text_hash == want.text_hash && h.min == want.min &&
                    h.max == want.max && h.records == want.records;
  if (same && xxh3_64(bytes.substr(want.header_frame_bytes)) == want.text_hash) return {};
  return fail(errc::corruption, "its hash differs from the footer's");
}

// The blocks of a footer that may hold records of `old`. They ascend by topic, then by id.
std::vector<std::size_t> blocks_covering(const store_footer& f, const block_ref& old) {
  const auto before = [&](const store_block& b) {
    const std::string& topic = f.topics[b.topic];
    return topic < old.topic || (topic == old.topic && b.header.max < old.min);
  };
  std::vector<std::size_t> found;
  auto at = std::partition_point(f.blocks.begin(), f.blocks.end(), before);
  for (; at != f.blocks.end() && f.topics[at->topic] == old.topic && at->header.min <= old.max;
       ++at) {
    found.push_back(static_cast<std::size_t>(at - f.blocks.begin()));
  }
  return found;
}

// Blocking. If records with one id lay on both sides of an old cut, both blocks get them all. They
// overlap, so a scan merges them.
result<> rebuild_block(block_ref& old, const std::vector<block_ref>& covering) {
  batch records;
  bool fits = true;
  for (const block_ref& source : covering) {
    TRY_LET(const batch all, load_block(source));
    all.for_each([&](const record_view& r) {
      if (r.id < old.min || old.max < r.id) return;
      fits = fits && records.has_room_for(r);
      if (fits) records.add(r);
    });
  }
  if (!fits || records.records() < old.records) {
    return fail(errc::corruption, "it was replaced by one with other lines while it was read");
  }
  encoded_block block = encode_block(records, block_compression_level);
  place_block(block.bytes, old.offset, 0);
  old.records = block.header.records;
  old.raw_bytes = block.header.raw_bytes;
  old.header_frame_bytes = block.header.header_frame_bytes;
  old.text_frame_bytes = block.header.text_frame_bytes;
  old.columnar = false;
  old.id_parts = nullptr;
  old.file = file_of_block(old.file->path, old.offset, std::move(block.bytes));
  return {};
}

}  // namespace

std::size_t opened_object::index_of(const block_ref& block) const {
  const std::vector<store_block>& all = segment_->footer.blocks;
  const auto at = std::partition_point(
      all.begin(), all.end(), [&](const store_block& b) { return b.offset < block.offset; });
  return static_cast<std::size_t>(at - all.begin());
}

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
      if (listed->meets(block.min, block.max, block.topic)) blocks.push_back(std::move(block));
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

// Returns those that do not fit the footer.
env::awaitable<std::vector<block_ref*>> opened_object::fetch_as_planned(
    const std::vector<block_ref*>& blocks) {
  std::vector<std::size_t> which;
  which.reserve(blocks.size());
  for (const block_ref* const block : blocks) which.push_back(index_of(*block));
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
  std::map<std::size_t, std::size_t> places;  // of each block of `now`, in `which`
  std::vector<std::size_t> which;
  for (const block_ref* const block : blocks) {
    for (const std::size_t i : blocks_covering(now.footer, *block)) {
      if (places.try_emplace(i, which.size()).second) which.push_back(i);
    }
  }
  const files got = co_await read_blocks(now, which);
  for (block_ref* const block : blocks) {
    const auto rebuild = [&]() -> result<> {
      std::vector<block_ref> covering;
      for (const std::size_t i : blocks_covering(now.footer, *block)) {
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
