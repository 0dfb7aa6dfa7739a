#include "features/standing/node/transfer_job.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "features/standing/node/old_nodes.h"
#include "features/standing/node/outputs.h"
#include "features/standing/node/transfer_loop.h"
#include "features/standing/transfer_rule.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/error_cause.h"

namespace oklog::node {
namespace {

// The retry delay after an error that a user must fix, such as a missing password file.
constexpr duration retry_transfer_after = std::chrono::seconds(15);

class transfer_job final : public standing_job {
 public:
  transfer_job(env::environment env, std::string own_api, refused_directory& refused,
               const erasure_source& erasures, api::list_service* lists, std::string name,
               std::string document, state_journal& journal,
               std::function<position_holders()> holders)
      : env_(env),
        own_api_(std::move(own_api)),
        refused_(refused),
        erasures_(erasures),
        lists_(lists),
        name_(std::move(name)),
        document_(std::move(document)),
        journal_(journal),
        search_(env, journal, std::move(holders)),
        stopped_(env.loop) {}

  env::awaitable<void> run() override;
  void stop() override;
  api::standing_status status() const override;
  std::optional<boot_time> failing_since() const override;

 private:
  env::awaitable<result<>> find_list();
  result<> make_loop();
  void note(const error& e);

  env::environment env_;
  std::string own_api_;
  refused_directory& refused_;
  const erasure_source& erasures_;
  api::list_service* lists_;
  list_ptr list_;
  std::string name_;
  std::string document_;
  state_journal& journal_;
  position_search search_;
  std::unique_ptr<transfer_loop> loop_;
  std::optional<error> failed_;  // The reason why the job could not start.
  boot_time failed_at_;
  bool stopping_ = false;
  env::event stopped_;
};

env::awaitable<result<>> transfer_job::find_list() {
  CO_TRY_LET(const standing::transfer_rule rule, standing::parse_transfer(document_));
  if (rule.list.empty()) co_return result<>{};
  if (lists_ == nullptr)
    co_return fail(errc::invalid, "this node does not support searching with lists");
  CO_TRY_LET(list_, co_await lists_->find(rule.list, api::list_use::alert, std::nullopt));
  co_return result<>{};
}

// This function may block while it reads certificate files.
result<> transfer_job::make_loop() {
  TRY_LET(const standing::transfer_rule rule, standing::parse_transfer(document_));
  TRY_LET(query question, api::parse_saved_query(rule.question, list_));
  TRY_LET(auto to, open_output(env_, rule.to, rule.settings));
  reading what;
  what.node = own_api_;
  what.output = name_;
  what.name = api::format_saved_query(question);
  what.question = standing::without_own_audit(std::move(question));
  what.from_ms = static_cast<std::uint64_t>(unix_ms(rule.from));
  loop_ = std::make_unique<transfer_loop>(env_, std::move(what), std::move(to),
                                          refused_.open(name_), journal_);
  loop_->use_erasures(erasures_);
  loop_->use_search(search_);
  return {};
}

env::awaitable<void> transfer_job::run() {
  while (!stopping_) {
    const auto make_dirs = [this] { return env_.fs.make_dirs(refused_.path()); };
    auto done = co_await env::offload(env_.loop, make_dirs);
    if (done) done = co_await find_list();
    if (stopping_) co_return;
    if (done) done = make_loop();
    if (done) done = co_await loop_->run();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled || stopping_) co_return;
    if (done) continue;  // The plan has changed.
    note(done.error());
    (void)co_await stopped_.wait_for(retry_transfer_after);
  }
}

void transfer_job::stop() {
  stopping_ = true;
  stopped_.notify();
  if (loop_) loop_->stop();
}

void transfer_job::note(const error& e) {
  failed_ = e;
  failed_at_ = env_.clock.boot();
  env_.log.error("cannot start a managed output; retrying", {{"name", name_}, {"err", e.what}});
}

std::optional<boot_time> transfer_job::failing_since() const {
  if (!loop_ || !loop_->given().trouble) return std::nullopt;
  return loop_->given().trouble_since;
}

api::standing_status transfer_job::status() const {
  api::standing_status s;
  s.state = "running";
  const boot_time now = env_.clock.boot();
  if (const auto rule = standing::parse_transfer(document_)) s.to = output::shown(rule->to);
  if (loop_) {
    const output::batch_sender_state& given = loop_->given();
    const reading_state read = loop_->read();
    s.behind = loop_->behind();
    s.given = given.given - given.refused;
    s.given_a_second = loop_->given_a_second();
    s.refused = given.refused;
    if (given.refused > 0) s.refused_in = loop_->refused_path();
    s.error = loop_->last_error();
    if (!given.last_error.empty()) s.error_ago = now - given.last_error_at;
    if (given.trouble || read.trouble) s.state = "retrying";
    if (!given.trouble && !read.missing.empty()) {
      s.error = "some lines may not have been sent yet: " + read.missing.front();
      s.error_ago = duration{};
    }
    if (const output_plan& plan = loop_->plan(); !given.trouble && !plan.absent_stores.empty()) {
      if (plan.state == output_plan::mode::waiting) s.state = "waiting";
      s.error = "some lines are held back, because stores that may have the position are down";
      s.error_ago = duration{};
    }
    if (read.trouble) s.error = "cannot read from the cluster: " + read.trouble->what;
    if (!loop_->note_trouble().empty()) s.error = loop_->note_trouble();
  }
  if (failed_ && (!loop_ || loop_->given().given == 0)) {
    s.state = "retrying";
    s.error = failed_->what;
    s.error_ago = now - failed_at_;
  }
  return s;
}

}  // namespace

result<> check_transfer(std::string_view document) {
  TRY_LET(const standing::transfer_rule rule, standing::parse_transfer(document));
  const auto output = check_output(rule.to, rule.settings);
  if (!output) return at_key("to", output.error());
  return {};
}

result<> check_nodes_send(std::string_view document, const new_formats& formats) {
  const std::string_view setting = newer_output_setting(document);
  if (setting.empty() || standing::parse_transfer(document)->paused) return {};
  const std::vector<ulid> older = formats.outdated(cluster::output_settings_format);
  if (older.empty()) return {};
  return fail(errc::invalid, "node " + formats.name_of(older.front()) +
                                 " runs an older version that does not support the setting " +
                                 std::string(setting) + ". Upgrade all nodes first");
}

job_factory transfer_maker(env::environment env, std::string own_api, refused_directory& refused,
                           const erasure_source& erasures, api::list_service* lists,
                           std::function<position_holders(const std::string& name)> holders) {
  return
      [env, own_api = std::move(own_api), &refused, &erasures, lists, holders = std::move(holders)](
          const std::string& name, const document::edition& is, state_journal& journal) {
        return std::make_unique<transfer_job>(env, own_api, refused, erasures, lists, name, is.text,
                                              journal, [holders, name] { return holders(name); });
      };
}

}  // namespace oklog::node
