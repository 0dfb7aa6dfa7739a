// Runs a thread that keeps a Kafka consumer in its group and passes messages to the event loop.

#include "input/kafka/kafka_consumer.h"
#include "input/kafka/kafka_input.h"
#include "input/kafka/kafka_restore.h"
#include "input/kafka/kafka_source.h"
#include "oklog/env/env.h"
#include "oklog/env/side_thread.h"
#include "oklog/env/task_group.h"
#include "oklog/input/kafka.h"
#include "oklog/input/kafka_library.h"
#include "oklog/input/kafka_settings.h"

#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace oklog::input {

class kafka_thread final : public kafka_source {
 public:
  // The thread calls this each time before it joins the group, because passwords may change.
  using subscriber = std::function<result<kafka_subscription>()>;
  kafka_thread(env::environment env, const kafka_library& library, subscriber what,
               kafka_start_offsets places)
      : clock_(env.clock), library_(library), what_(std::move(what)), places_(std::move(places)) {}
  result<> start(env::environment env);

  env::awaitable<std::vector<kafka_event>> news() override { return thread_.take(); }
  env::awaitable<std::vector<kafka_event>> notes() override { return thread_.take_from(notes_); }
  void safe(const kafka_partition_ptr& of, std::uint64_t offset) override;
  void stop() override { thread_.join(); }

 private:
  struct safe_offset {
    kafka_partition_ptr of;
    std::uint64_t offset;
  };

  // The following functions run on the reader thread.
  result<> connect_and_read();
  result<> keep_reading(kafka_consumer& from);
  bool hold_back(kafka_consumer& from);
  void read_arrived(kafka_consumer& from);
  void store_safe(kafka_consumer& to);
  void tell(kafka_event news);
  void tell_lost(const std::string& why);

  const env::clock& clock_;
  const kafka_library& library_;
  subscriber what_;
  kafka_start_offsets places_;           // Used only by the reader thread.
  std::optional<boot_time> held_since_;  // When the event queue became full.
  std::string trouble_;                  // The error that stopped the previous consumer.
  env::mailbox<kafka_event> notes_;      // Read by the event loop.
  env::mailbox<safe_offset> safe_;       // Filled by the event loop.
  env::reader_thread<kafka_event> thread_;
};

namespace {

// librdkafka's debug messages are dropped while more than this many bytes are queued.
constexpr std::size_t kafka_notes_bytes_max = std::size_t{1} << 20;

constexpr duration poll_wait = std::chrono::milliseconds(100);
constexpr int messages_at_once = 1000;  // The thread does its other work after this many messages.
// The group evicts a consumer that does not poll. A paused consumer can keep polling, but pausing
// discards prefetched messages, so the consumer is paused only after the queue was full this long.
constexpr duration unpolled_max = std::chrono::seconds(3);
constexpr duration look_around_every = std::chrono::seconds(5);
constexpr backoff kafka_retry(std::chrono::seconds(15), std::chrono::seconds(15));

}  // namespace

result<> kafka_thread::start(env::environment env) {
  const auto failed = [this](const error& why) { tell_lost(why.what); };
  return thread_.start(
      env, kafka_retry, [this] { return connect_and_read(); }, failed);
}

void kafka_thread::safe(const kafka_partition_ptr& of, std::uint64_t offset) {
  safe_.put({of, offset}, sizeof(safe_offset));
}

void kafka_thread::tell(kafka_event news) {
  std::size_t bytes = news.text.size() + news.key.size();
  if (news.original) {
    for (const label& l : news.original->labels) bytes += sizeof l + l.name.size() + l.value.size();
  }
  if (news.is < kafka_event::kind::behind) return thread_.put(std::move(news), bytes);
  if (news.is == kafka_event::kind::remark && notes_.bytes() >= kafka_notes_bytes_max) return;
  notes_.put(std::move(news), sizeof(kafka_event) + bytes);
}

void kafka_thread::tell_lost(const std::string& why) {
  trouble_ = why;
  const kafka_event lost{kafka_event::kind::lost, nullptr, 0, 0, why};
  thread_.put(lost, why.size());
  notes_.put(lost, sizeof lost + why.size());
  thread_.wake_loop();
}

result<> kafka_thread::connect_and_read() {
  held_since_.reset();
  TRY_LET(kafka_subscription what, what_());
  what.trouble = trouble_;
  TRY_LET(const auto consumer, kafka_consumer::open(library_, std::move(what), places_, clock_));
  result<> ended = keep_reading(*consumer);
  store_safe(*consumer);
  return ended;
}

result<> kafka_thread::keep_reading(kafka_consumer& from) {
  boot_time look_due = clock_.boot() + look_around_every;
  while (!thread_.stopping()) {
    store_safe(from);
    if (!hold_back(from)) read_arrived(from);
    from.check_partitions();
    TRY(from.sound());
    if (clock_.boot() < look_due) continue;
    from.look_around();
    look_due = clock_.boot() + look_around_every;
  }
  return {};
}

// Applies backpressure. Returns true if the consumer should not be polled now.
bool kafka_thread::hold_back(kafka_consumer& from) {
  if (!(held_since_ ? thread_.half_full() : thread_.full())) {
    held_since_.reset();
    from.resume();
    return false;
  }
  if (!held_since_) held_since_ = clock_.boot();
  if (clock_.boot() - *held_since_ >= unpolled_max) {
    from.pause();
    return false;
  }
  thread_.wait(-1, poll_wait);
  return true;
}

void kafka_thread::read_arrived(kafka_consumer& from) {
  std::optional<kafka_event> got = from.next(poll_wait);
  if (!got) return;
  for (int n = 0; got; ++n) {
    tell(std::move(*got));
    if (n >= messages_at_once || thread_.full()) break;
    got = from.next(duration::zero());
  }
  thread_.wake_loop();
}

void kafka_thread::store_safe(kafka_consumer& to) {
  for (const safe_offset& s : safe_.take()) to.store(s.of, s.offset);
}

namespace {

constexpr std::uint64_t settings_bytes_max = std::uint64_t{64} * 1024;

result<kafka_subscription> subscription_of(env::filesystem& fs, const kafka_options& options) {
  std::vector<kafka_setting> of_file;
  if (!options.settings_file.empty()) {
    TRY_LET(const std::string text,
            env::read_given_file(fs, options.settings_file, settings_bytes_max));
    auto read = parse_kafka_settings(text);
    if (!read) return with_context(options.settings_file, read.error());
    of_file = std::move(*read);
  }
  kafka_subscription out;
  TRY_LET(out.settings, all_kafka_settings(options, of_file));
  out.topics = options.topics;
  out.key = options.key;
  out.headers = options.headers;
  out.restore = options.restore;
  return out;
}

}  // namespace

result<std::unique_ptr<input>> make_kafka_input(env::environment env, kafka_options options) {
  if (options.topics.empty()) return fail(errc::invalid, "no Kafka topic was specified");
  TRY(check_restored_topics(options.restore));
  TRY_LET(const kafka_library* const library, load_kafka_library());
  // Validate the settings now, so that a mistake stops the command instead of every connection.
  TRY_LET(const kafka_subscription first, subscription_of(env.fs, options));
  TRY(kafka_consumer::check(*library, first.settings));
  kafka_input::settings how;
  how.broker = first_kafka_broker(first.settings);
  how.topics = options.topics;
  how.topic = options.topic;
  how.labels = options.labels;
  how.label_partition = options.label_partition;
  how.name = options.name;
  auto start = [env, library, options = std::move(options)](
                   kafka_start_offsets places) -> result<std::unique_ptr<kafka_source>> {
    const auto subscription = [env, options] { return subscription_of(env.fs, options); };
    auto thread = std::make_unique<kafka_thread>(env, *library, subscription, std::move(places));
    TRY(thread->start(env));
    return std::unique_ptr<kafka_source>(std::move(thread));
  };
  return std::unique_ptr<input>(
      std::make_unique<kafka_input>(env, std::move(how), std::move(start)));
}

}  // namespace oklog::input
