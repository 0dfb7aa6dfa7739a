#include "store/write/merge_layout.h"

#include <algorithm>
#include <cmath>
#include <unordered_set>

namespace oklog {
namespace {

// Re-encoding a block is cheaper than comparing more than this many IDs per record.
constexpr std::uint64_t compared_ids_a_record = 64;

bool have_common_stream(const store_block& a, const store_block& b) {
  if (!a.streams || !b.streams) return true;
  return std::ranges::any_of(*a.streams, [&b](std::uint64_t stream) {
    return std::ranges::binary_search(*b.streams, stream);
  });
}

result<std::vector<id_run>> read_runs_of(const topic_block& at) {
  std::string buffer;
  TRY_LET(const std::string_view frame, read_header_frame(at.ref(), buffer));
  TRY_LET(block_columns ids, decode_columns(frame));
  return std::move(ids.runs);
}

bool have_common_id(const std::vector<id_run>& a, const std::vector<id_run>& b) {
  const auto is_below = [](const id_run& low, const id_run& high) {
    return ulid::make(low.ms, low.stream, low.seq + low.count - 1) <
           ulid::make(high.ms, high.stream, high.seq);
  };
  for (auto x = a.begin(), y = b.begin(); x != a.end() && y != b.end();) {
    if (is_below(*x, *y)) {
      ++x;
    } else if (is_below(*y, *x)) {
      ++y;
    } else {
      return true;
    }
  }
  return false;
}

// Returns the block's size, including its proportional share of the file's filters and footer.
double share_of_its_file(const topic_block& at) {
  const store_block& last = at.segment->footer.blocks.back();
  return static_cast<double>(at.block->header.bytes()) *
         static_cast<double>(at.segment->file_bytes) /
         static_cast<double>(last.offset + last.header.bytes());
}

}  // namespace

// The file count is rounded so that merging small files always yields fewer files, and terminates.
std::vector<file_cut> choose_cuts(const topic_blocks& topics, const ulid& from, const ulid& to,
                                  std::uint64_t file_bytes) {
  const auto each_block = [&](auto visit) {
    for (const auto& [topic, blocks] : topics) {
      for (const topic_block& at : blocks) {
        if (from <= at.block->header.min && at.block->header.min < to) visit(topic, at);
      }
    }
  };
  double all = 0;
  each_block([&all](const std::string&, const topic_block& at) { all += share_of_its_file(at); });
  const double each = all / std::max(1.0, std::round(all / static_cast<double>(file_bytes)));
  std::vector<file_cut> cuts;
  double passed = 0;
  each_block([&](const std::string& topic, const topic_block& at) {
    if (passed >= each * static_cast<double>(cuts.size() + 1))
      cuts.push_back({topic, at.block->header.min});
    passed += share_of_its_file(at);
  });
  return cuts;
}

bool is_one_ordered_service(std::string_view topic, const std::vector<topic_block>& blocks,
                            const stream_labels& labels) {
  std::map<const store_segment*, ulid> reached;
  std::unordered_set<std::uint64_t> streams;
  std::string service;
  for (const topic_block& at : blocks) {
    const auto [last, is_first] = reached.try_emplace(at.segment);
    if (!is_first && at.block->header.min < last->second) return false;
    last->second = at.block->header.max;
    if (!at.block->streams) continue;
    for (const std::uint64_t stream : *at.block->streams) {
      if (!streams.insert(stream).second) continue;
      std::string key = service_key(topic, stream, labels);
      if (!service.empty() && key != service) return false;
      service = std::move(key);
    }
  }
  return true;
}

result<bool> has_ids_of_its_own(const topic_block& own, const std::vector<topic_block>& blocks,
                                const store_segment*& damaged) {
  const block_header& header = own.block->header;
  std::vector<const topic_block*> rivals;
  std::uint64_t records = 0;
  for (const topic_block& other : blocks) {
    if (header.max < other.block->header.min) break;
    if (other.segment == own.segment || other.block->header.max < header.min) continue;
    if (!have_common_stream(*own.block, *other.block)) continue;
    rivals.push_back(&other);
    records += other.block->header.records;
  }
  if (rivals.empty()) return true;
  if (records > compared_ids_a_record * header.records) return false;
  const auto read = [&damaged](const topic_block& at) -> result<std::vector<id_run>> {
    auto runs = read_runs_of(at);
    if (runs) return runs;
    damaged = at.segment;
    return with_context(at.name(), runs.error());
  };
  TRY_LET(const auto ids, read(own));
  for (const topic_block* rival : rivals) {
    TRY_LET(const auto others, read(*rival));
    if (have_common_id(ids, others)) return false;
  }
  return true;
}

}  // namespace oklog
