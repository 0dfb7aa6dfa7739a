#include "oklog/store/compact.h"

#include <algorithm>

#include "oklog/base/invariant.h"
#include "store/write/merge_layout.h"
#include "store/write/piece_writer.h"
#include "store/write/service_census.h"
#include "store/write/topic_merge.h"
#include "store/write/unconverted_files.h"

namespace oklog {

namespace {

topic_blocks blocks_by_topic(const std::vector<segment_ptr>& inputs) {
  topic_blocks topics;
  for (const segment_ptr& s : inputs) {
    for (const store_block& b : s->footer.blocks) {
      topics[s->footer.topics[b.topic]].push_back({s.get(), &b});
    }
  }
  for (auto& [topic, blocks] : topics) {
    std::stable_sort(blocks.begin(), blocks.end(), [](const topic_block& a, const topic_block& b) {
      return a.block->header.min < b.block->header.min;
    });
  }
  return topics;
}

std::vector<std::string> joined_write_sets(const std::vector<segment_ptr>& inputs) {
  std::vector<std::string> all;
  for (const segment_ptr& s : inputs) {
    all.insert(all.end(), s->footer.write_set.begin(), s->footer.write_set.end());
  }
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

// Before anything is written: a stream's labels may stand in another input than its records (K28).
// Error: io, corruption of one input, which is named.
result<> gather_labels(const std::vector<segment_ptr>& inputs, stream_labels& into,
                       merge_counts& counts) {
  for (const segment_ptr& s : inputs) {
    if (!s->streams) continue;
    const auto known = s->streams->get();
    if (!known) {
      counts.damaged = s.get();
      return known.error();
    }
    into.add(**known);
  }
  return {};
}

// Has both writers sort by service, if the inputs gain from that.
result<> choose_order(const compact_plan& plan, const compact_config& config, service_census census,
                      data_directory& home, piece_writer& main, piece_writer& tail) {
  for (const segment_ptr& s : plan.inputs) census.add_segment(*s);
  TRY_LET(const bool sorts, census.decide(home));
  if (!sorts) return {};
  const topic_blocks topics = blocks_by_topic(plan.inputs);
  const service_sizes sizes(config);
  main.sort_by_service(sizes, choose_cuts(topics, ulid_min, plan.seam, config.target_bytes));
  tail.sort_by_service(sizes, choose_cuts(topics, plan.seam, ulid_max, config.target_bytes));
  return {};
}

// Merges the plan's inputs through both writers. Success: every output is on disk, and the inputs'
// sets are what the outputs' and the dropped records' make together (K11).
result<> merge_inputs(const compact_plan& plan, piece_writer& main, piece_writer& tail,
                      const erased_records* listed, shortcut_set disabled, merge_counts& counts) {
  INVARIANT(std::ranges::all_of(plan.inputs,
                                [&plan](const segment_ptr& s) {
                                  return s->footer.partition ==
                                         plan.inputs.front()->footer.partition;
                                }),
            "K6: a merge never combines different partitions");
  merge_target target{plan.inputs.front()->footer.partition, plan.seam, &main, &tail, listed};
  input_indexes indexes;
  if (!disabled.has(shortcut::reuse_indexes)) target.indexes = &indexes;
  for (auto& [topic, blocks] : blocks_by_topic(plan.inputs)) {
    topic_merge merge(topic, std::move(blocks), target, counts);
    TRY(merge.run());
  }
  TRY(main.finish());
  TRY(tail.finish());
  set_digest in;
  for (const segment_ptr& s : plan.inputs) in.add(s->footer.digest);
  set_digest out = counts.dropped;
  out.add(counts.erased);
  for (const auto& p : main.published()) out.add(p.footer.digest);
  for (const auto& p : tail.published()) out.add(p.footer.digest);
  if (in != out)
    return fail(errc::corruption,
                "the digest of the merged segments does not match the digest of their inputs");
  return {};
}

}  // namespace

compact_job::compact_job(env::filesystem& fs, std::string dir, ulid unique, compact_config config,
                         std::vector<segment_ptr> segments, bool at_rest, merge_numbers merged)
    : fs_(&fs),
      dir_(std::move(dir)),
      unique_(unique),
      config_(config),
      segments_(std::move(segments)),
      at_rest_(at_rest),
      merged_(std::move(merged)) {}

void compact_job::run() {
  compact_plan plan = plan_compaction(segments_, at_rest_, config_, merged_);
  if (plan.kind == compact_kind::none && at_rest_ && maker_) {
    const wall_time now = from_unix_ms(static_cast<std::int64_t>(unique_.ms()));
    const auto file = std::ranges::find_if(segments_, [&](const segment_ptr& s) {
      return !merged_.contains(s->name) && may_be_unconverted(*s, now) &&
             gains_from_conversion(*s, *maker_, sorts_in_);
    });
    if (file != segments_.end()) plan = {compact_kind::sequential, {*file}};
  }
  segments_.clear();
  kind_ = plan.kind;
  inputs_ = plan.inputs.size();
  if (plan.kind == compact_kind::none) {
    done_ = compacted{};
    return;
  }
  // The inputs go only after all outputs are there.
  if (const std::uint64_t bytes = sum_bytes(plan.inputs); bytes > config_.room_bytes) {
    done_ = fail(errc::busy, "compact: " + std::to_string(bytes) +
                                 " bytes need to be merged, but the disk is nearly full");
    return;
  }
  id_source ids(unique_);
  const std::vector<std::string> write_set = joined_write_sets(plan.inputs);
  const auto kept = [&write_set](const partition&) { return write_set; };
  stream_labels labels;
  piece_writer main(*fs_, dir_, ids, config_.target_bytes, {kept, ""}, labels, maker_.get(),
                    config_.writing);
  piece_writer tail(*fs_, dir_, ids, config_.target_bytes, {kept, ""}, labels, maker_.get(),
                    config_.writing);
  // The tail is small, and is merged again soon.
  if (config_.keep_shapes) main.keep_shapes();
  merge_counts counts;
  compacted done;
  bool merged = false;
  const auto write_all = [&]() -> result<> {
    TRY(gather_labels(plan.inputs, labels, counts));
    if (sorts_in_ != nullptr) {
      TRY(choose_order(plan, config_, service_census(labels, *maker_), *sorts_in_, main, tail));
    }
    TRY(merge_inputs(plan, main, tail, listed_.get(), config_.writing.disabled, counts));
    merged = true;
    TRY_LET(done.outputs, open_published(*fs_, dir_, main.published()));
    TRY_LET(const auto tails, open_published(*fs_, dir_, tail.published()));
    done.outputs.insert(done.outputs.end(), tails.begin(), tails.end());
    return {};
  };
  const result<> written = write_all();
  if (!written) {
    // What cannot be read of an output says nothing about the inputs.
    if (!merged) note_damage(plan, counts.damaged, written.error());
    done_ = with_context("compact", tail.abandon(main.abandon(written.error())));
    return;
  }
  done.kind = plan.kind;
  done.inputs = std::move(plan.inputs);
  // Every output is on disk under its name (C1): now, and not before, the inputs may go (C2).
  done.erased = counts.erased.count;
  if (done.erased == 0) remove_inputs(done);
  done.dropped = counts.dropped.count;
  done.conflicts = counts.conflicts;
  done.label_conflicts = labels.conflicts();
  done.written_bytes = main.written_bytes() + tail.written_bytes();
  done.copied_blocks = main.copied_blocks() + tail.copied_blocks();
  done.reused_indexes = main.reused_indexes() + tail.reused_indexes();
  done.encoded_blocks = main.encoded_blocks() + tail.encoded_blocks();
  done_ = std::move(done);
}

void compact_job::remove_inputs(compacted& done) const {
  for (const segment_ptr& s : done.inputs) {
    const auto removed = fs_->remove(dir_ + "/" + s->name);
    if (!removed) done.unremoved.push_back(removed.error());
  }
}

// Which inputs are not to be tried again: the one whose block is bad, or, where the sums differ,
// any of them. They stay live: what can be read of them is.
void compact_job::note_damage(const compact_plan& plan, const store_segment* bad,
                              const error& why) {
  if (bad == nullptr && why.code != errc::corruption) return;  // a full disk damages nothing
  for (const segment_ptr& s : plan.inputs) {
    if (bad == nullptr || s.get() == bad) damaged_.push_back(s->name);
  }
}

}  // namespace oklog
