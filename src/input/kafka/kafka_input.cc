#include "input/kafka/kafka_input.h"

#include <algorithm>
#include <utility>

#include "input/report_loss.h"
#include "oklog/base/hash.h"
#include "oklog/env/task_group.h"
#include "oklog/record/given_stream.h"

namespace oklog::input {
namespace {

// Limits the open streams, of which there is one per partition and `key` label. A stream that is
// closed and reopened keeps its ID.
constexpr std::size_t open_streams_max = 2000;
// librdkafka repeats its warnings on every retry, so each is logged only at this interval.
constexpr duration same_warning_after = std::chrono::hours(1);
constexpr std::size_t warnings_max = 100;
constexpr std::size_t restored_streams_max = 200'000;

bool is_pattern(const std::string& topic) {
  return topic.starts_with('^');
}

}  // namespace

kafka_input::kafka_input(env::environment env, settings how, starter start)
    : env_(env), how_(std::move(how)), start_(std::move(start)), more_taken_(env.loop) {
  for (const std::string& topic : how_.topics) by_topic_.try_emplace(topic);
}

env::awaitable<result<>> kafka_input::run(sink& to) {
  kafka_start_offsets known(to.states());
  CO_TRY_LET(source_, start_(std::move(known)));
  env::task_group tasks(env_.loop);
  tasks.spawn(commit_safe(to));
  tasks.spawn(take_notes(to));
  const result<> ended = co_await take_news(to);
  tasks.stop();
  co_await tasks.join();
  commit_up_to(to.safe());
  leave_all(to);
  const auto stop = [this] { source_->stop(); };
  co_await env::offload(env_.loop, stop);
  source_.reset();
  if (!ended && ended.error().code != errc::cancelled) co_return ended.error();
  co_return result<>{};
}

env::awaitable<result<>> kafka_input::take_news(sink& to) {
  while (true) {
    std::vector<kafka_event> some = co_await source_->news();
    if (some.empty()) co_return result<>{};
    const std::size_t before = ours_.size();
    std::vector<kafka_event> messages;
    for (kafka_event& n : some) {
      if (n.is == kafka_event::kind::message || n.is == kafka_event::kind::tombstone) {
        messages.push_back(std::move(n));
        continue;
      }
      // Process a partition's messages before handling its revocation.
      std::vector<kafka_event> earlier = std::exchange(messages, {});
      CO_TRY(co_await take_messages(to, std::move(earlier)));
      hear(to, n);
      if (n.is != kafka_event::kind::place) continue;
      position place{std::move(n.key), std::move(n.text)};
      const std::span<const piece> nothing;
      CO_TRY_LET(last_, co_await to.add(0, nothing, std::move(place)));
    }
    CO_TRY(co_await take_messages(to, std::move(messages)));
    log_partitions(before);
  }
}

void kafka_input::hear(sink& to, const kafka_event& news) {
  if (news.is == kafka_event::kind::assigned) {
    ours_.insert(news.of);
    by_topic_.try_emplace(news.of->topic);
  }
  if (news.is == kafka_event::kind::revoked) leave(to, news.of);
  if (news.is == kafka_event::kind::lost) leave_all(to);
}

env::awaitable<void> kafka_input::take_notes(sink& to) {
  while (true) {
    const std::vector<kafka_event> some = co_await source_->notes();
    if (some.empty()) co_return;
    for (const kafka_event& n : some) note(to, n);
  }
}

void kafka_input::note(const sink& to, const kafka_event& news) {
  switch (news.is) {
    case kafka_event::kind::behind:
      behind_[{news.of->topic, news.of->number}] = news.number;
      break;
    case kafka_event::kind::lost:
      behind_.clear();
      note_trouble(news.text);
      break;
    case kafka_event::kind::trouble:
      note_trouble(news.text);
      break;
    case kafka_event::kind::well:
      if (!trouble_.empty()) env_.log.info("Kafka is reachable again", {{"broker", how_.broker}});
      trouble_.clear();
      break;
    case kafka_event::kind::deleted:
      by_topic_[news.of->topic].deleted += news.number;
      report(to, "broker_deleted", news,
             "Kafka deleted offsets " + news.text + " of partition " +
                 std::to_string(news.of->number));
      break;
    case kafka_event::kind::recreated:
      report(to, "kafka_recreated", news, "");
      break;
    case kafka_event::kind::warning:
      note_warning(news.text);
      break;
    case kafka_event::kind::remark:
      env_.log.debug("librdkafka", {{"said", news.text}});
      break;
    default:
      break;
  }
}

// Logs only when the error changes, not on every retry.
void kafka_input::note_trouble(const std::string& why) {
  if (trouble_ == why) return;
  trouble_ = why;
  env_.log.warn("cannot read from Kafka; retrying", {{"broker", how_.broker}, {"err", why}});
}

void kafka_input::note_warning(const std::string& said) {
  const boot_time now = env_.clock.boot();
  const auto before = warnings_.find(said);
  if (before != warnings_.end() && now - before->second < same_warning_after) return;
  if (warnings_.size() >= warnings_max) warnings_.clear();
  warnings_.insert_or_assign(said, now);
  env_.log.warn("librdkafka reported a warning", {{"broker", how_.broker}, {"said", said}});
}

void kafka_input::report(const sink& to, loss::kind_code code, const kafka_event& news,
                         std::string reason) {
  loss::event e{"kafka " + how_.broker + "/" + news.of->topic, news.number, how_.topic};
  if (!reason.empty()) e.values["reason"] = std::move(reason);
  report_loss(env_, to, code, std::move(e));
}

void kafka_input::log_partitions(std::size_t before) {
  if (ours_.size() == before) return;
  env_.log.info("reading from Kafka", {{"broker", how_.broker}, {"partitions", ours_.size()}});
}

stream_number kafka_input::stream_of(sink& to, const kafka_event& message) {
  if (message.original) return restored_stream_of(to, message);
  open_stream& s = streams_[{message.of, message.key, 0}];
  s.used = batches_;
  if (s.is != 0) return s.is;
  const std::string partition = std::to_string(message.of->number);
  std::vector<label> labels{{std::string(source_label), message.of->topic}};
  if (how_.label_partition) labels.push_back({"partition", partition});
  if (!message.key.empty()) labels.push_back({"key", message.key});
  labels.insert(labels.end(), how_.labels.begin(), how_.labels.end());
  origin from;
  from.topic = how_.topic;
  from.labels = std::make_shared<const label_set>(std::move(labels));
  from.identity = "kafka:" + message.of->cluster + "/" + message.of->topic + "/" + partition;
  s.is = to.open(from);
  return s.is;
}

stream_number kafka_input::restored_stream_of(sink& to, const kafka_event& message) {
  const kafka_original& original = *message.original;
  std::uint64_t hash = xxh3_64(original.topic, original.id.stream());
  for (const label& l : original.labels) hash = xxh3_64(l.value, xxh3_64(l.name, hash));
  open_stream& s = streams_[{message.of, "", hash}];
  s.used = batches_;
  if (s.is != 0) return s.is;
  std::vector<label> labels = original.labels;
  labels.insert(labels.end(), how_.labels.begin(), how_.labels.end());
  origin from;
  from.topic = original.topic;
  from.labels = std::make_shared<const label_set>(std::move(labels));
  from.identity = identity_of_stream(original.id.stream());
  // An ingester rejects a stream ID that is used with two topics or label sets (rule K3). With any
  // other identity, the sink derives a stream ID from the identity, topic and labels.
  if (restored_.size() >= restored_streams_max) restored_.clear();
  if (restored_.try_emplace(original.id.stream(), hash).first->second != hash) {
    from.identity = "kafka:" + from.identity;
  }
  s.is = to.open(from);
  return s.is;
}

env::awaitable<result<>> kafka_input::take_messages(sink& to, std::vector<kafka_event> messages) {
  if (messages.empty()) co_return result<>{};
  ++batches_;
  std::map<stream_number, share> by_stream;
  std::map<kafka_partition_ptr, std::uint64_t> ends;
  std::map<kafka_partition_ptr, stream_number> last_streams;
  for (const kafka_event& m : messages) {
    ends[m.of] = m.number + 1;
    if (m.is == kafka_event::kind::tombstone) continue;
    piece p;
    p.text = m.text;
    p.ms = m.ms;
    p.number = m.number;
    if (m.original) {
      p.ms = m.original->id.ms();
      p.number = m.original->id.seq() - 1;
      p.continuation = m.original->continuation;
    }
    const stream_number stream = stream_of(to, m);
    share& s = by_stream[stream];
    s.of = m.of;
    s.pieces.push_back(p);
    stream_number& last = last_streams[m.of];
    last = std::max(last, stream);
    counts& c = by_topic_[m.of->topic];
    ++c.lines;
    c.bytes += m.text.size();
  }
  for (auto& [stream, s] : by_stream) {
    position after;
    if (last_streams[s.of] == stream) {
      after = {kafka_start_offsets::name_of(*s.of), std::to_string(ends[s.of])};
    }
    CO_TRY(co_await add(to, stream, std::move(s.pieces), std::move(after)));
  }
  for (const auto& [of, end] : ends) taken_.push_back({of, end, last_});
  more_taken_.notify();
  close_unused(to);
  co_return result<>{};
}

env::awaitable<result<>> kafka_input::add(sink& to, stream_number stream, std::vector<piece> pieces,
                                          position after) {
  std::span<const piece> rest(pieces);
  while (!rest.empty()) {
    std::size_t count = 0;
    for (std::size_t bytes = 0; count < rest.size(); ++count) {
      bytes += rest[count].text.size() + 1;
      if (count > 0 && bytes > sink::add_bytes_max) break;
    }
    position behind;
    if (count == rest.size()) behind = std::exchange(after, {});
    const result<mark> in_sink = co_await to.add(stream, rest.first(count), std::move(behind));
    if (!in_sink) co_return in_sink.error();
    last_ = *in_sink;
    rest = rest.subspan(count);
  }
  co_return result<>{};
}

// If too many streams are open, closes the least recently used half.
void kafka_input::close_unused(sink& to) {
  if (streams_.size() <= open_streams_max) return;
  std::vector<std::uint64_t> used;
  for (const auto& [of, s] : streams_) used.push_back(s.used);
  const auto middle = used.begin() + static_cast<std::ptrdiff_t>(used.size() / 2);
  std::nth_element(used.begin(), middle, used.end());
  std::erase_if(streams_, [&, latest = *middle](const auto& entry) {
    const open_stream& s = entry.second;
    if (s.used > latest || s.used == batches_) return false;
    to.close(s.is);
    return true;
  });
}

// The partition's new owner rereads the uncommitted messages, and the stores remove duplicates.
void kafka_input::leave(sink& to, const kafka_partition_ptr& of) {
  std::erase_if(taken_, [&](const taken& t) { return t.of == of; });
  std::erase_if(streams_, [&](const auto& entry) {
    if (std::get<kafka_partition_ptr>(entry.first) != of) return false;
    to.close(entry.second.is);
    return true;
  });
  ours_.erase(of);
}

void kafka_input::leave_all(sink& to) {
  while (!ours_.empty()) {
    const kafka_partition_ptr one = *ours_.begin();
    leave(to, one);
  }
}

env::awaitable<void> kafka_input::commit_safe(sink& to) {
  while (true) {
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (taken_.empty()) {
      co_await more_taken_.wait();
      continue;
    }
    const result<> safe = co_await to.until_safe(taken_.front().in_sink);
    if (!safe) co_return;
    commit_up_to(to.safe());
  }
}

void kafka_input::commit_up_to(mark safe) {
  std::map<kafka_partition_ptr, std::uint64_t> ends;
  for (; !taken_.empty() && taken_.front().in_sink <= safe; taken_.pop_front()) {
    ends[taken_.front().of] = taken_.front().end;
  }
  for (const auto& [of, end] : ends) source_->safe(of, end);
}

std::vector<source_status> kafka_input::status() const {
  const bool found = std::any_of(by_topic_.begin(), by_topic_.end(),
                                 [](const auto& t) { return !is_pattern(t.first); });
  std::vector<source_status> all;
  for (const auto& [topic, c] : by_topic_) {
    if (found && is_pattern(topic)) continue;
    source_status s;
    s.name = "kafka " + how_.broker + "/" + topic;
    s.input = how_.name;
    s.lines = c.lines;
    s.bytes = c.bytes;
    s.dropped = c.deleted;
    for (const auto& [of, count] : behind_) s.behind += of.first == topic ? count : 0;
    s.error = trouble_;
    all.push_back(std::move(s));
  }
  return all;
}

}  // namespace oklog::input
