// Sends records to Kafka at "kafka://BROKER[:9092][,BROKER...]/TOPIC". The librdkafka client runs
// on its own thread, which receives batches from the event loop and sends back the results.

#include <memory>

#include "oklog/env/side_thread.h"
#include "oklog/env/task_group.h"
#include "oklog/input/kafka_settings.h"
#include "output/kafka_address.h"
#include "output/kafka_producer.h"
#include "output/kinds.h"

namespace oklog::output {
namespace {

constexpr std::size_t kafka_batch_bytes = std::size_t{4} << 20;
constexpr std::uint32_t kafka_batch_records = 40'000;  // librdkafka queues up to 100,000.
constexpr duration kafka_batch_wait = std::chrono::milliseconds(200);
// The client is polled at least this often.
constexpr duration poll_interval_max = std::chrono::seconds(1);

// A batch for the producer thread. `done` marks the records that were accepted before an error.
struct kafka_job {
  std::uint64_t number = 0;
  std::shared_ptr<const batch> records;
  std::shared_ptr<std::vector<bool>> done;
};
struct kafka_job_result {
  std::uint64_t number = 0;
  result<std::vector<refused_record>> given;
};

// Runs a Kafka producer on its own thread.
class kafka_writer {
 public:
  kafka_writer(env::environment env, const input::kafka_library& library, kafka_address to)
      : fs_(env.fs), library_(library), to_(std::move(to)) {}

  result<> start(env::scheduler& loop) {
    TRY_LET(thread_, env::side_thread::start(loop, [this](env::side_thread& t) { run(t); }));
    return {};
  }
  bool started() const { return thread_ != nullptr; }
  void begin(kafka_job job);
  env::awaitable<result<std::vector<refused_record>>> until_answered(std::uint64_t number);

 private:
  void run(env::side_thread& thread);
  result<std::vector<refused_record>> write_now(const kafka_job& job,
                                                const std::function<bool()>& stopping);

  env::filesystem& fs_;
  const input::kafka_library& library_;
  kafka_address to_;
  std::unique_ptr<kafka_producer> producer_;  // Used only on the producer thread.
  env::mailbox<kafka_job> jobs_;              // Read by the producer thread.
  env::mailbox<kafka_job_result> answers_;    // Read by the event loop.
  std::unique_ptr<env::side_thread> thread_;  // Declared last so that it is destroyed first.
};

void kafka_writer::begin(kafka_job job) {
  const std::size_t bytes = job.records->bytes();
  jobs_.put(std::move(job), bytes);
  thread_->wake_thread();
}

env::awaitable<result<std::vector<refused_record>>> kafka_writer::until_answered(
    std::uint64_t number) {
  while (true) {
    for (kafka_job_result& a : answers_.take()) {
      if (a.number == number) co_return std::move(a.given);
    }
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped while writing to Kafka");
    co_await thread_->wait_for_thread();
  }
}

void kafka_writer::run(env::side_thread& thread) {
  const auto stopping = [&thread] { return thread.stopping(); };
  while (!thread.stopping()) {
    const std::vector<kafka_job> jobs = jobs_.take();
    for (const kafka_job& job : jobs) {
      answers_.put({job.number, write_now(job, stopping)}, sizeof(kafka_job_result));
      thread.wake_loop();
    }
    if (jobs.empty()) thread.wait(-1, poll_interval_max);
    if (producer_) producer_->poll();
  }
  producer_.reset();
}

// A new client is opened after an error, so that no stale delivery reports arrive and passwords are
// reread.
result<std::vector<refused_record>> kafka_writer::write_now(const kafka_job& job,
                                                            const std::function<bool()>& stopping) {
  if (!producer_) {
    TRY_LET(const auto settings, all_settings(fs_, to_));
    TRY_LET(producer_, kafka_producer::open(library_, settings));
  }
  auto given = producer_->write(*job.records, to_.topic, *job.done, stopping);
  if (!given) producer_.reset();
  return given;
}

class kafka_output final : public output {
 public:
  kafka_output(env::environment env, const input::kafka_library& library, kafka_address to)
      : env_(env), writer_(env, library, std::move(to)) {}

  terms wants() const override {
    return {kafka_batch_bytes, kafka_batch_records, kafka_batch_wait, 1};
  }

  env::awaitable<result<std::vector<refused_record>>> give(const batch& records) override {
    if (records.empty()) co_return std::vector<refused_record>();
    if (!writer_.started()) {
      CO_TRY(writer_.start(env_.loop));
    }
    // If this is a retry of the failed batch, records that Kafka has accepted are skipped.
    const hash128 is = xxh3_128(records.text(), records.min().lo ^ records.max().lo);
    if (!done_ || is != last_) {
      done_ = std::make_shared<std::vector<bool>>(records.records());
    }
    last_ = is;
    writer_.begin({++jobs_, std::make_shared<const batch>(records), done_});
    auto given = co_await writer_.until_answered(jobs_);
    if (given) done_.reset();
    co_return given;
  }

 private:
  env::environment env_;
  kafka_writer writer_;
  std::uint64_t jobs_ = 0;
  hash128 last_;
  std::shared_ptr<std::vector<bool>> done_;
};

}  // namespace

result<> check_kafka(const std::string& address, const settings& how) {
  TRY(parse_kafka_address(address, how));
  return {};
}

result<std::unique_ptr<output>> open_kafka(env::environment env, const std::string& address,
                                           const settings& how) {
  TRY_LET(kafka_address to, parse_kafka_address(address, how));
  TRY_LET(const input::kafka_library* const library, input::load_kafka_library());
  return std::unique_ptr<output>(std::make_unique<kafka_output>(env, *library, std::move(to)));
}

}  // namespace oklog::output
