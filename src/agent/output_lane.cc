#include "agent/output_lane.h"

#include "oklog/segment/block.h"

namespace oklog::node {
namespace {

constexpr duration room_wait = std::chrono::minutes(1);  // The lane checks again after this long.
constexpr duration unreadable_pause = std::chrono::seconds(1);

result<batch> records_of(const spool& from, const spooled_block& block) {
  TRY_LET(const auto bytes, from.load(block));
  TRY_LET(batch records, decode_block(*bytes));
  for (const sent_stream_ptr& s : block.streams) records.label(s->topic, s->id, s->labels);
  return records;
}

}  // namespace

output_lane::output_lane(agent_parts& parts, std::unique_ptr<output::output> to, std::string shown)
    : parts_(parts),
      to_(std::move(to)),
      shown_(std::move(shown)),
      batch_sender_(parts.env, *to_,
                    {[](const batch&) {},
                     [this](const batch& from, const std::vector<output::refused_record>& which) {
                       return keep(from, which);
                     }}),
      more_given_(parts.env.loop) {
  if (parts.store.on_disk()) {
    refused_ = output::refused_in(parts.env, parts.store.directory(), "output");
  }
}

std::string output_lane::error() const {
  const auto& trouble = batch_sender_.state().trouble;
  return trouble ? trouble->what : "";
}

env::awaitable<void> output_lane::run() {
  env::task_group tasks(parts_.env.loop);
  tasks.spawn(batch_sender_.run());
  tasks.spawn(settle());
  co_await send_blocks();
  tasks.stop();
  co_await tasks.join();
}

env::awaitable<void> output_lane::send_blocks() {
  while (true) {
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    const bool room = co_await batch_sender_.has_room(room_wait);
    if (!room) continue;
    // Send blocks in order regardless of age, because outputs are not slower for old lines.
    const auto next = parts_.out.next(false, 0);
    if (next) {
      co_await give(*next);
    } else {
      co_await parts_.news.wait();
    }
  }
}

env::awaitable<void> output_lane::give(std::uint64_t number) {
  const spooled_block* found = parts_.store.find(number);
  if (found == nullptr) {
    parts_.out.settled(number);
    co_return;
  }
  const spooled_block block = *found;
  const auto load = [&] { return records_of(parts_.store, block); };
  auto records = co_await env::offload(parts_.env.loop, load);
  if (!records && records.error().code == errc::corruption) {
    parts_.sink.discard_damaged(block, "a block is damaged (" + records.error().what + ")");
    co_return;
  }
  if (!records) {
    parts_.env.log.error("cannot read the spool", {{"err", records.error().what}});
    co_await parts_.env.loop.sleep(unreadable_pause);
    parts_.out.unanswered(number);
    co_return;
  }
  parts_.metrics.bytes.add(block.text_bytes);
  parts_.metrics.records.add(block.records);
  batch_sender_.add(std::move(*records));
  given_.push_back({number, batch_sender_.mark()});
  more_given_.notify();
}

env::awaitable<void> output_lane::settle() {
  while (true) {
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (given_.empty()) {
      co_await more_given_.wait();
      continue;
    }
    const given_block first = given_.front();
    const bool taken = co_await batch_sender_.wait_until_passed(first.mark);
    if (!taken) co_return;
    given_.pop_front();
    if (const auto* b = parts_.store.find(first.number)) {
      parts_.metrics.acknowledged.add(b->records);
    }
    parts_.out.acknowledged(first.number);
    parts_.sink.notify();
    parts_.news.notify();
  }
}

env::awaitable<result<>> output_lane::keep(const batch& from,
                                           const std::vector<output::refused_record>& which) {
  parts_.metrics.refused.add();
  // The destination's reason is left out, because it may quote a line.
  loss::report(parts_.env, "agent_output_rejected", {.subject = shown_, .lines = which.size()});
  if (!refused_)
    co_return fail(errc::unavailable,
                   "refused lines cannot be saved because there is no spool on disk (-spool)");
  co_return co_await refused_->keep(from, which);
}

}  // namespace oklog::node
