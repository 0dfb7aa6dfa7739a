#include "oklog/record/merge.h"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <numeric>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "oklog/base/assert.h"

namespace oklog {

// A stable natural merge sort (Knuth 5.2.4, without timsort's galloping): finds the runs that are
// in order already, lengthens short ones by insertion, and merges neighbours. Before each merge the
// ends that lie in order already are cut off by binary search, so that neighbours that hardly
// overlap cost hardly anything: records received together are nearly sorted, and copies of one
// partition overlap only at their seams.
template <class T, class Less>
class run_sorter {
 public:
  run_sorter(std::vector<T>& scratch, Less less) : scratch_(scratch), less_(less) {}

  void sort(T* first, T* last) {
    find_runs(first, last);
    while (starts_.size() > 2) {  // the last entry is the end
      std::size_t kept = 0;
      for (std::size_t i = 0; i + 1 < starts_.size(); i += 2) {
        if (i + 2 < starts_.size()) merge(starts_[i], starts_[i + 1], starts_[i + 2]);
        starts_[kept++] = starts_[i];
      }
      starts_[kept++] = last;
      starts_.resize(kept);
    }
  }

 private:
  static constexpr std::ptrdiff_t run_min = 24;

  void find_runs(T* first, T* last) {
    starts_.clear();
    for (T* at = first; at < last;) {
      starts_.push_back(at);
      T* end = at + 1;
      while (end < last && !less_(*end, end[-1])) ++end;
      if (end - at < run_min && end < last) {
        T* const stop = at + std::min<std::ptrdiff_t>(run_min, last - at);
        for (; end < stop; ++end) insert(at, end);
        while (end < last && !less_(*end, end[-1])) ++end;
      }
      at = end;
    }
    starts_.push_back(last);
  }

  // Puts *at into its place among the sorted [first, at).
  void insert(T* first, T* at) {
    const T value = *at;
    T* to = at;
    for (; to > first && less_(value, to[-1]); --to) *to = to[-1];
    *to = value;
  }

  void merge(T* a, T* b, T* end) {
    if (!less_(*b, b[-1])) return;
    a = std::upper_bound(a, b, *b, less_);
    end = std::lower_bound(b, end, b[-1], less_);
    if (b - a <= end - b) {
      merge_up(a, b, end);
    } else {
      merge_down(a, b, end);
    }
  }

  // The left side waits in scratch; output grows upwards.
  void merge_up(T* a, T* b, T* end) {
    scratch_.assign(a, b);
    const T* left = scratch_.data();
    const T* const left_end = left + scratch_.size();
    while (left < left_end && b < end) {
      const bool right_first = less_(*b, *left);
      *a++ = right_first ? *b : *left;
      b += right_first ? 1 : 0;
      left += right_first ? 0 : 1;
    }
    std::copy(left, left_end, a);
  }

  // The right side waits in scratch; output grows downwards.
  void merge_down(T* a, T* b, T* end) {
    scratch_.assign(b, end);
    const T* const right_begin = scratch_.data();
    const T* right = right_begin + scratch_.size();
    while (right > right_begin && b > a) {
      const bool left_last = less_(right[-1], b[-1]);
      *--end = left_last ? b[-1] : right[-1];
      b -= left_last ? 1 : 0;
      right -= left_last ? 0 : 1;
    }
    std::copy_backward(right_begin, right, end);
  }

  std::vector<T>& scratch_;
  std::vector<T*> starts_;
  Less less_;
};

namespace {

struct by_id {
  bool operator()(const merge_ref& a, const merge_ref& b) const {
    return a.id.hi < b.id.hi || (a.id.hi == b.id.hi && a.id.lo < b.id.lo);
  }
};

// Every topic once, sorted, and for each batch the place of each of its topics among them. Batches
// of many topics repeat each other's, so they are looked up first and only the different ones
// sorted.
struct topic_ranks {
  std::vector<std::string> topics;
  std::vector<std::vector<std::uint32_t>> of_batch;
};

topic_ranks rank_topics(const std::vector<const batch*>& batches) {
  topic_ranks r;
  std::unordered_map<std::string_view, std::uint32_t> found;
  std::vector<std::string_view> names;
  for (const batch* b : batches) {
    std::vector<std::uint32_t>& indices = r.of_batch.emplace_back();
    indices.reserve(b->topics().size());
    for (const std::string& t : b->topics()) {
      const auto [at, added] = found.try_emplace(t, static_cast<std::uint32_t>(names.size()));
      if (added) names.push_back(t);
      indices.push_back(at->second);
    }
  }
  std::vector<std::uint32_t> order(names.size());
  std::iota(order.begin(), order.end(), 0U);
  std::sort(order.begin(), order.end(),
            [&](std::uint32_t a, std::uint32_t b) { return names[a] < names[b]; });
  std::vector<std::uint32_t> rank(names.size());
  for (std::uint32_t i = 0; i < order.size(); ++i) {
    rank[order[i]] = i;
    r.topics.emplace_back(names[order[i]]);
  }
  for (auto& indices : r.of_batch) {
    for (std::uint32_t& i : indices) i = rank[i];
  }
  return r;
}

// Writes the refs of one batch, each at the cursor of its topic.
void place_refs(const batch& b, std::uint32_t index, const std::vector<std::uint32_t>& ranks,
                std::vector<merge_ref*>& cursors) {
  const char* const text = b.text().data();
  const std::size_t text_size = b.text().size();
  std::size_t at = 0;
  std::uint32_t n = 0;
  auto continued = b.continuations().begin();
  for (const id_run& run : b.runs()) {
    const std::uint32_t rank = ranks[run.topic];
    merge_ref* out = cursors[rank];
    for (std::uint32_t i = 0; i < run.count; ++i, ++n) {
      const std::size_t size =
          b.lengths().empty() ? line_size(text + at, text_size - at) : b.lengths()[n];
      const bool flag = continued != b.continuations().end() && *continued == n;
      if (flag) ++continued;
      const auto size_and_flag = static_cast<std::uint32_t>(size << 1 | (flag ? 1U : 0U));
      *out++ = {ulid::make(run.ms, run.stream, run.seq + i), static_cast<std::uint32_t>(at),
                size_and_flag, index, rank};
      at += size + 1;
    }
    cursors[rank] = out;
  }
}

// Among [first, last), all of one topic and id: sorts by text, drops equal ones, counts conflicts.
// Returns the new end.
merge_ref* settle(merge_ref* first, merge_ref* last, merged& m,
                  const std::vector<const batch*>& batches) {
  const auto text = [&](const merge_ref& r) { return view(m, r, batches).text; };
  std::stable_sort(first, last, [&](const merge_ref& a, const merge_ref& b) {
    const record_view left = view(m, a, batches);
    const record_view right = view(m, b, batches);
    const auto order = left.text <=> right.text;
    return order != 0 ? order < 0 : knows_more(left, right);
  });
  merge_ref* const end = std::unique(
      first, last, [&](const merge_ref& a, const merge_ref& b) { return text(a) == text(b); });
  m.equal_dropped += static_cast<std::uint64_t>(last - end);
  m.conflicts += static_cast<std::uint64_t>(end - first - 1);
  return end;
}

// Compacts one sorted topic [first, last) to `out`, which is at most `first`. Returns the new end.
merge_ref* drop_equal(merge_ref* first, merge_ref* last, merge_ref* out, merged& m,
                      const std::vector<const batch*>& batches) {
  while (first < last) {
    merge_ref* end = first + 1;
    while (end < last && end->id == first->id) ++end;
    merge_ref* const kept = end - first == 1 ? end : settle(first, end, m, batches);
    if (out == first) {
      out = kept;
    } else {
      out = std::copy(first, kept, out);
    }
    first = end;
  }
  return out;
}

std::vector<std::uint32_t> record_offsets(const batch& b) {
  std::vector<std::uint32_t> offsets;
  offsets.reserve(b.records());
  b.for_each([&](const record_view& r) {
    offsets.push_back(static_cast<std::uint32_t>(r.text.data() - b.text().data()));
  });
  return offsets;
}

}  // namespace

added_part added_part_of(const merged& m, const merge_ref& r, const batch& from) {
  const std::vector<std::uint32_t>& offsets = m.offsets[r.batch];
  const auto at = std::lower_bound(offsets.begin(), offsets.end(), r.offset);
  return from.added().of(static_cast<std::uint32_t>(at - offsets.begin()), r.size());
}

merged merge(const std::vector<const batch*>& batches) {
  merged m;
  topic_ranks ranks = rank_topics(batches);
  m.topics = std::move(ranks.topics);
  std::vector<std::size_t> starts(m.topics.size() + 1, 0);
  m.offsets.resize(batches.size());
  for (std::size_t i = 0; i < batches.size(); ++i) {
    const batch& b = *batches[i];
    ASSERT(b.bytes() <= std::numeric_limits<std::uint32_t>::max() / 2, "batch under 2 GiB");
    for (const id_run& run : b.runs()) starts[ranks.of_batch[i][run.topic] + 1] += run.count;
    m.records_in += b.records();
    if (!b.added().empty()) m.offsets[i] = record_offsets(b);
  }
  for (std::size_t i = 1; i < starts.size(); ++i) starts[i] += starts[i - 1];

  m.refs.resize(m.records_in);
  std::vector<merge_ref*> cursors;
  for (std::size_t i = 0; i + 1 < starts.size(); ++i) cursors.push_back(m.refs.data() + starts[i]);
  for (std::uint32_t i = 0; i < batches.size(); ++i) {
    place_refs(*batches[i], i, ranks.of_batch[i], cursors);
  }

  std::vector<merge_ref> scratch;
  run_sorter<merge_ref, by_id> sorter(scratch, by_id{});
  merge_ref* out = m.refs.data();
  for (std::size_t i = 0; i + 1 < starts.size(); ++i) {
    merge_ref* const first = m.refs.data() + starts[i];
    merge_ref* const last = m.refs.data() + starts[i + 1];
    sorter.sort(first, last);
    out = drop_equal(first, last, out, m, batches);
  }
  m.refs.resize(static_cast<std::size_t>(out - m.refs.data()));
  ASSERT(m.records_in == m.refs.size() + m.equal_dropped, "records in = out + dropped");
  return m;
}

}  // namespace oklog
