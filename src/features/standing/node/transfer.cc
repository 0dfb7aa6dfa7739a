#include "features/standing/node/transfer.h"

#include <utility>

#include "features/standing/node/journal_files.h"
#include "features/standing/node/outputs.h"
#include "features/standing/node/transfer_loop.h"
#include "features/standing/transfer_rule.h"
#include "oklog/api/saved_question.h"

namespace oklog::node {
namespace {

// A journal that discards everything, for an output that does not save its progress.
class null_journal final : public state_journal {
 public:
  env::awaitable<result<std::vector<std::string>>> read() override {
    co_return std::vector<std::string>();
  }
  env::awaitable<result<>> add(std::string) override { co_return result<>{}; }
  env::awaitable<result<>> replace(std::string) override { co_return result<>{}; }
  std::size_t loose_bytes() const override { return 0; }
};

}  // namespace

class transfer::impl {
 public:
  impl(env::environment env, transfer_config config) : env_(env), config_(std::move(config)) {}

  result<> open();
  env::awaitable<result<>> run() { return loop_->run(); }
  void stop() { loop_->stop(); }
  transfer_state state() const;

 private:
  env::environment env_;
  transfer_config config_;
  std::unique_ptr<env::file_lock> lock_;
  std::unique_ptr<state_journal> journal_;
  std::unique_ptr<transfer_loop> loop_;
};

result<> transfer::impl::open() {
  TRY_LET(auto to, open_output(env_, config_.to, config_.settings));
  std::unique_ptr<output::refused_records> refused;
  if (config_.directory.empty()) {
    journal_ = std::make_unique<null_journal>();
  } else {
    TRY(env_.fs.make_dirs(config_.directory));
    TRY_LET(lock_, env_.fs.lock(config_.directory + "/LOCK"));
    journal_ = open_local_journal(env_, config_.directory);
    refused = output::refused_in(env_, config_.directory, "records");
  }
  reading what;
  what.node = config_.node;
  what.output = output::shown(config_.to);
  what.question = config_.question;
  what.name = api::format_saved_query(config_.question);
  what.from_ms = config_.from_ms;
  what.to_ms = config_.to_ms;
  loop_ = std::make_unique<transfer_loop>(env_, std::move(what), std::move(to), std::move(refused),
                                          *journal_);
  return {};
}

transfer_state transfer::impl::state() const {
  const reading_state read = loop_->read();
  const output::batch_sender_state& given = loop_->given();
  transfer_state s;
  s.given = given.given;
  s.refused = given.refused;
  s.given_bytes = given.given_bytes;
  s.given_a_second = loop_->given_a_second();
  s.reached_ms = read.reached_ms;
  s.live = read.live;
  s.behind = loop_->behind();
  s.node_trouble = read.trouble;
  s.output_trouble = given.trouble;
  s.note_trouble = loop_->note_trouble();
  s.refused_path = loop_->refused_path();
  s.missing = read.missing;
  s.expired = read.expired;
  return s;
}

transfer::transfer(env::environment env, transfer_config config)
    : impl_(std::make_unique<impl>(env, std::move(config))) {}
transfer::~transfer() = default;

result<> transfer::open() {
  return impl_->open();
}
env::awaitable<result<>> transfer::run() {
  return impl_->run();
}
void transfer::stop() {
  impl_->stop();
}
transfer_state transfer::state() const {
  return impl_->state();
}

}  // namespace oklog::node
