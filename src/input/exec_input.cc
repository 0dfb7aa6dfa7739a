#include "input/machine_origin.h"
#include "oklog/env/task_group.h"
#include "oklog/input/lines.h"
#include "oklog/input/machine.h"

namespace oklog::input {
namespace {

class exec_input final : public input {
 public:
  exec_input(env::environment env, exec_options options, command_starter start)
      : env_(env), how_(std::move(options)), start_(std::move(start)) {}

  env::awaitable<result<>> run(sink& to) override {
    while (true) {
      const result<> ended = co_await run_once(to);
      const bool stopped = co_await env::is_cancelled();
      if (stopped || finishing_) co_return result<>{};
      note_end(ended);
      co_await env_.loop.sleep(how_.every);
      const bool stopped_while_waiting = co_await env::is_cancelled();
      if (stopped_while_waiting) co_return result<>{};
    }
  }

  bool finish() override {
    finishing_ = true;
    return now_ != nullptr && now_->finish();
  }

  std::vector<source_status> status() const override {
    source_status s = status_;
    if (now_) add_counts(s);
    return {s};
  }

 private:
  env::awaitable<result<>> run_once(sink& to) {
    auto output = start_(env_, how_.command);
    if (!output) co_return output.error();
    now_ = std::make_unique<line_input>(env_, std::move(*output), "");
    now_->set_origin(machine_origin(how_.is, status_.name));
    const result<> ended = co_await now_->run(to);
    add_counts(status_);
    now_.reset();
    co_return ended;
  }

  void add_counts(source_status& to) const {
    const source_status s = now_->status().front();
    to.lines += s.lines;
    to.bytes += s.bytes;
  }

  // Logs an error only if it differs from the error of the previous run.
  void note_end(const result<>& ended) {
    const std::string error = ended ? "" : ended.error().what;
    if (!error.empty() && error != status_.error) {
      env_.log.warn("a command failed; it will run again at the next interval",
                    {{"command", how_.command}, {"err", error}});
    }
    status_.error = error;
  }

  env::environment env_;
  exec_options how_;
  command_starter start_;
  std::unique_ptr<line_input> now_;  // Null between runs of the command.
  source_status status_ = machine_status(how_.is, "exec " + how_.command);
  bool finishing_ = false;
};

}  // namespace

std::unique_ptr<input> make_exec_input(env::environment env, exec_options options,
                                       command_starter start) {
  return std::make_unique<exec_input>(env, std::move(options), std::move(start));
}

}  // namespace oklog::input
