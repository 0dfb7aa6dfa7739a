#include "store/summary/summary_counts.h"

#include <algorithm>
#include <unordered_map>

#include "oklog/base/bytes.h"
#include "oklog/segment/erased_blocks.h"
#include "store/summary/summarize.h"

namespace oklog {

std::optional<decline_reason> why_not_countable(const query& q, const histogram_axis& axis,
                                                const ulid& min, const ulid& max) {
  if (min < q.from || q.to < max) return decline_reason::partly_selected;
  if (axis.bucket_of(min.ms()) != axis.bucket_of(max.ms())) return decline_reason::several_buckets;
  return std::nullopt;
}

std::optional<decline_reason> summary_counter::count(const summary_selection& block,
                                                     const stream_list& streams,
                                                     std::string_view topic, std::uint32_t span,
                                                     group_counter& out) {
  rows_.clear();
  groups_.clear();
  const std::span<const stream_kind* const> kinds = streams_.kinds_of(streams);
  if (kinds.size() > 1) {
    // The list of streams is the largest page, so it is read only if it can help.
    const auto is_uniform = [&](const stream_kind* kind) { return add_row(*kind, block, 0); };
    if (!std::ranges::all_of(kinds, is_uniform) || !divide_by_streams(block))
      return decline_reason::mixed_streams;
  } else {
    bool divided = add_row(*kinds.front(), block, block.records);
    for (std::size_t i = 0; !divided && i < judge_.pages().size(); ++i)
      divided = divide_by_values(*kinds.front(), {block.block, block.records, judge_.pages()[i]});
    if (!divided) return decline_reason::no_statistics;
  }
  for (const row& r : rows_) {
    out.add_total(topic, span, r.lines);
    if (by_ != nullptr)
      out.add_group(std::string_view(groups_).substr(r.begin, r.size), span, r.lines);
  }
  return std::nullopt;
}

bool summary_counter::divide_by_streams(const summary_selection& all) {
  rows_.clear();
  const summary_page* const page = judge_.page_of(summary_of_streams);
  if (page == nullptr || page->of(all.block).lines != all.records) return false;
  return std::ranges::all_of(page->of(all.block).shares, [&](const summary_page::share& share) {
    bytes_reader in(page->values()[share.value]);
    const auto stream = in.take_int<std::uint64_t>();
    return in.ok() && add_row(streams_.kind_of(stream), all, share.lines);
  });
}

bool summary_counter::divide_by_values(const stream_kind& kind, summary_selection some) {
  rows_.clear();
  const summary_page::entry& entry = some.page->of(some.block);
  if (entry.shares.empty() || entry.lines > some.records) return false;
  if (entry.lines < some.records && !add_row(kind, some, some.records - entry.lines)) return false;
  return std::ranges::all_of(entry.shares, [&](const summary_page::share& share) {
    some.value = share.value;
    return add_row(kind, some, share.lines);
  });
}

// Returns false if the query might match or group these lines differently from each other.
bool summary_counter::add_row(const stream_kind& kind, const summary_selection& some,
                              std::uint64_t lines) {
  const truth holds = judge_.holds(kind, some);
  if (holds != truth::yes) return holds == truth::no;
  const std::size_t begin = groups_.size();
  for (std::size_t i = 0; i < kind.groups.size(); ++i) {
    const bool from_text = (kind.from_text >> i & 1) != 0;
    if (from_text && judge_.needs_format(kind, by_->asked()[i])) return false;
    const summary_page* const page = from_text ? judge_.page_of(by_->asked()[i]) : nullptr;
    const auto value = from_text ? some.value_on(page) : summary_selection::lacking;
    if (!value) return false;
    const std::size_t before = groups_.size();
    if (*value == summary_selection::lacking) {
      if (from_text && judge_.may_state_service(by_->asked()[i], some)) return false;
      groups_ += kind.groups[i];
    } else {
      append_values(groups_, {&page->values()[*value], 1});
    }
    // Numeric values are aggregated line by line, so that work is left to the parallel scan.
    const bool has_value = groups_[before] != 0;
    if (has_value && i >= by_->first_field(by_->names().size())) return false;
  }
  rows_.push_back({begin, groups_.size() - begin, lines});
  return true;
}

bool may_count_by_summary(const scan_task& task, const scan_block& block) {
  const block_ref& ref = block.ref;
  if (!task.plan->uses(shortcut::count_statistics) || ref.statistics_tried) return false;
  if (!ref.summaries || !ref.streams || !block.alone_in_topic) return false;
  if (why_not_countable(task.q, task.plan->empty.axis(), ref.min, ref.max)) return false;
  const std::optional<erased_lines> hidden = known_erased_lines(ref, task.q.erased);
  return hidden && hidden->empty();
}

std::vector<std::size_t> count_by_summaries(const scan_task& task,
                                            std::span<const scan_block> blocks,
                                            time_histogram& counts, query_stats& stats) {
  std::unordered_map<const data_file*, std::size_t> numbers;
  std::vector<std::vector<const scan_block*>> files;
  for (const scan_block& block : blocks) {
    const auto [at, fresh] = numbers.try_emplace(block.ref.file.get(), files.size());
    (fresh ? files.emplace_back() : files[at->second]).push_back(&block);
  }
  summary_judge judge(*task.plan);
  file_streams streams(*task.plan);
  summary_counter counter(*task.plan, judge, streams);
  group_counter found;
  std::vector<std::size_t> counted;
  const std::uint64_t before = counts.total();
  for (std::vector<const scan_block*>& file : files) {
    if (task.stop || counts.bytes() > index_table_bytes_max) break;
    std::ranges::sort(file, {}, [](const scan_block* b) { return b->ref.number; });
    judge.set_file(file.front()->ref.summaries);
    (void)streams.set_file(file.front()->ref.labels);  // The scan reports unreadable labels.
    for (std::size_t i = 0; i < file.size(); ++i) {
      const block_ref& ref = file[i]->ref;
      if (i == 0 || file[i - 1]->ref.topic != ref.topic) streams.set_topic(ref.topic);
      const std::uint32_t span = counts.axis().bucket_of(ref.min.ms());
      const auto why =
          counter.count({ref.number, ref.records}, *ref.streams, ref.topic, span, found);
      if (why) stats.profile.note_declined(shortcut::count_statistics, *why, 1);
      if (!why) counted.push_back(file[i]->number);
    }
    (void)counts.add(found.batch());
    found.clear();
  }
  stats.blocks_counted += counted.size();
  stats.records_matched += counts.total() - before;
  stats.profile.note(shortcut::count_statistics, counted.size());
  return counted;
}

}  // namespace oklog
