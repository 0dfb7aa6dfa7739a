#include "agent/agent.h"

#include <algorithm>
#include <limits>
#include <set>

#include "oklog/base/hash.h"
#include "oklog/base/json.h"
#include "oklog/base/size_text.h"
#include "oklog/base/version.h"
#include "oklog/env/caller.h"
#include "oklog/env/repeat.h"
#include "oklog/forward/split_block.h"
#include "oklog/loss/kinds.h"

namespace oklog::node {

namespace {

// How long the agent keeps trying to deliver lines after it receives a stop signal.
constexpr duration last_wait = std::chrono::seconds(5);
// After an ingester has replied that it does not support sessions, how long to keep looking for one
// that does. A node may start to offer sessions a second or two after its first start.
constexpr duration newer_wait = std::chrono::seconds(3);
constexpr duration look_for_adoption_each = std::chrono::seconds(2);
constexpr duration look_for_changes_each = std::chrono::seconds(1);
// The agent requests a new welcome at this interval if the ingester sends no updates. It also does
// so while its clock differs from the ingester's, because either clock may be adjusted gradually.
constexpr duration refresh_welcome_each = std::chrono::seconds(15);
constexpr std::int64_t clocks_differ_ms = 1000;
constexpr std::int64_t offset_logged_from_ms = 5000;
constexpr duration formats_checked_each = std::chrono::seconds(2);
constexpr duration long_wait_min = std::chrono::minutes(1);
constexpr duration long_wait_logged_each = std::chrono::minutes(10);
constexpr duration contact_check = std::chrono::milliseconds(100);
constexpr std::uint16_t durable_port_of_ingesters = 7652;
constexpr std::uint64_t home_file_bytes_max = std::uint64_t{1024} * 1024;
// How long a new session waits for its cluster to be saved, in case the disk hangs.
constexpr duration home_saved_within = std::chrono::seconds(5);
// How long the status shows that the agent has refused a cluster, or has moved to another one.
constexpr duration refusal_shown_for = std::chrono::seconds(30);
constexpr duration cluster_change_shown_for = std::chrono::hours(7 * 24);
constexpr std::size_t learned_max = 256;
// A welcome that lists fewer nodes than this has not been truncated.
constexpr std::size_t greeting_names_max = 150;

// Blocks go to another ingester after this long without a reply. Old lines and replicated lines get
// more time, because their acknowledgement must wait for the stores.
constexpr duration answer_wait = std::chrono::seconds(5);
constexpr duration slow_answer_wait = std::chrono::minutes(1);
constexpr duration old_idle_max = std::chrono::seconds(30);

// Returns the value of the `host` label, which defaults to the given host name.
std::string host_of(const forward_config& config, std::string host) {
  for (const label& l : config.labels) {
    if (l.name == host_label) host = l.value;
  }
  return host;
}

agent_sink::settings sink_settings(const forward_config& config) {
  agent_sink::settings how;
  how.topic = config.topic;
  how.host = config.host;
  how.labels = config.labels;
  how.prefix = config.prefix;
  how.spool_bytes = config.spool_bytes;
  how.on_full = config.on_full;
  how.filter = config.filter;
  how.fail_fast = config.fail_fast;
  how.formats = config.formats;
  how.follows_files = !config.ends && !config.dates;
  return how;
}

bool name_only_tls(const std::vector<env::address>& all) {
  return std::all_of(all.begin(), all.end(), [](const env::address& at) { return at.tls; });
}

std::vector<ulid> ids_of_ingesters(const session::welcome& host) {
  std::vector<ulid> ids;
  ids.reserve(host.ingesters.size());
  for (const session::peer& p : host.ingesters) ids.push_back(p.id);
  return ids;
}

}  // namespace

agent::agent(env::environment env, const forward_config& config, forward_metrics& metrics)
    : env_(env),
      config_(config),
      metrics_(metrics),
      news_(env.loop),
      tasks_(env.loop),
      feeding_(env.loop),
      greeter_(
          env, config.ack, !config.labels.empty(),
          [this](const session::welcome& host, const ingester_target& target) {
            return admit(host, target);
          },
          [this](const session::welcome& update) { hear_update(update); }),
      only_tls_(name_only_tls(config.targets.empty() ? config.fleet.nodes : config.targets)) {}

env::awaitable<void> agent::begin_formats() {
  std::optional<input::position> defaults = config_.formats->restore(sink_->states());
  if (defaults && spool_->on_disk() && !config_.piped) {
    const std::span<const input::piece> nothing;
    (void)co_await sink_->add(0, nothing, std::move(*defaults));
  }
  if (!config_.formats->has_file()) co_return;
  tasks_.spawn(env::every(env_.loop, formats_checked_each,
                          [this] { return config_.formats->reload_file(env_); }));
}

std::string agent::config_warning() const {
  const std::string warning = config_.config_warning ? config_.config_warning() : "";
  return warning.empty() ? config_.formats->file_error() : warning;
}

env::awaitable<result<>> agent::start() {
  if (config_.spool.empty()) {
    spool_ = std::make_unique<spool>();
  } else {
    const auto open = [&] { return spool::open(env_.fs, config_.spool); };
    auto opened = co_await env::offload(env_.loop, open);
    if (!opened && opened.error().code == errc::busy) {
      co_return fail(errc::busy,
                     config_.spool +
                         " is in use by another oklog forward process. Stop that process, or " +
                         "choose another directory with -spool DIR");
    }
    if (!opened) co_return with_context("-spool " + config_.spool, opened.error());
    spool_ = std::move(*opened);
    if (config_.losses) co_await env_.losses->open(config_.spool);
  }
  co_await load_home();
  report_spool_damage();
  out_ = std::make_unique<outgoing>(*spool_, env_.clock.boot());
  agent_sink::settings how = sink_settings(config_);
  how.answered = [this] {
    return output_lane_ ? output_lane_->answers() : lane_ && lane_->current() != nullptr;
  };
  sink_ = std::make_unique<agent_sink>(env_, std::move(how), *spool_, *out_, metrics_, news_);
  parts_.emplace(agent_parts{env_, *spool_, *out_, *sink_, metrics_, news_, greeter_, tasks_});
  const auto known = [this] { return others(); };
  const bool copies = config_.ack == session::promise::replicated;
  const duration patience = copies ? slow_answer_wait : answer_wait;
  const session_lane::settings prompt{false, patience, {}};
  const session_lane::settings old{true, slow_answer_wait, old_idle_max};
  lane_ = std::make_unique<session_lane>(*parts_, prompt, config_.targets, known);
  if (config_.fail_fast) lane_->fail_fast();
  old_lane_ = std::make_unique<session_lane>(*parts_, old, config_.targets, known);
  balancer_ = std::make_unique<balancer>(*parts_, *lane_, [this] {
    return learned_before_move_ ? std::vector<ingester_target>() : others();
  });
  retrier_ = std::make_unique<block_retrier>(
      *parts_, [this] { return everybody(); }, [this] { renew_sessions(); });
  tasks_.spawn(sink_->write_blocks());
  co_await begin_formats();
  if (config_.output.empty()) {
    begin_lanes();
  } else {
    CO_TRY(begin_output());
  }
  co_await begin_fleet();
  host_name_ = config_.host;
  const std::string host = host_of(config_, host_name_);
  const std::string id = fleet_ ? fleet_->id() : config_.fleet.id;
  reporter_ = std::make_unique<backlog_reporter>(*parts_, id.empty() ? host : id, host,
                                                 [this] { return read_until_ms(); });
  report_new_spool(host);
  if (config_.losses) losses_.emplace(*parts_, config_.topic);
  if (config_.host_name) {
    tasks_.spawn(
        env::every(env_.loop, look_for_changes_each, [this] { return follow_host_name(); }));
  }
  co_return result<>{};
}

// The agent keeps its ID when the host is renamed, so that it is not counted as a second agent.
env::awaitable<void> agent::follow_host_name() {
  const std::string name = config_.host_name();
  if (name.empty() || name == host_name_) co_return;
  env_.log.info("the host name has changed", {{"host", name}, {"before", host_name_}});
  host_name_ = name;
  sink_->set_host(name);
  parts_->held.said.host = host_of(config_, name);
  if (fleet_) fleet_->set_host(name);
}

env::awaitable<void> agent::load_home() {
  std::string noted;
  std::string damage;
  if (!config_.spool.empty()) {
    const std::string path = config_.spool + "/" + std::string(home_cluster::file_name);
    const auto read = [&] { return env::read_file(env_.fs, path, home_file_bytes_max); };
    auto note = co_await env::offload(env_.loop, read);
    if (note) noted = std::move(*note);
    if (note && !home_cluster::is_intact(noted)) damage = path + " is damaged";
    if (!note && note.error().code != errc::not_found) damage = note.error().what;
  }
  has_run_before_ = !noted.empty();
  std::vector<std::string> named;
  for (env::address a : config_.targets) {
    a.tls = false;  // Switching to TLS does not make it a different ingester.
    named.push_back(format(a));
  }
  if (!config_.output.empty()) named = {output::shown(config_.output)};
  // A fleet agent changes cluster only through `oklog agents adopt`, not when its flags change.
  if (config_.output.empty() && !config_.fleet.nodes.empty()) named = {"fleet"};
  home_ = std::make_unique<home_cluster>(noted, std::move(named));
  logged_move_ = home_->moved();
  learned_before_move_ = logged_move_.has_value();
  for (const auto& [id, at] : home_->ingesters()) learn_ingester({id, at.address, at.tls});
  if (damage.empty()) co_return;
  env_.log.error(
      home_->id().empty()
          ? "cannot determine which cluster this spool belongs to, so its lines will be sent to "
            "the first cluster that responds"
          : "cannot read the whole saved list of the cluster's nodes, so it will be fetched again",
      {{"err", damage}});
  home_changed_ = true;
}

// Standard input is never read twice, so only the other inputs depend on the saved positions.
void agent::report_new_spool(const std::string& host) {
  if (!spool_->on_disk() || config_.piped) return;
  session::holdings& report = parts_->held.said;
  report.spool = 1 + xxh3_64(config_.spool) % 1'000'000;
  if (!spool_->damage().no_files) return;
  if (has_run_before_) return loss::report(env_, "spool_missing", {.subject = host});
  report.new_spool_ms = sink_->now_ms();
  env_.log.info("the spool is new. If this agent has run before, it may store lines again",
                {{"spool", config_.spool}});
}

void agent::report_spool_damage() const {
  const auto report = [this](std::uint64_t lines, const std::string& reason) {
    loss::report(env_, "spool_damaged",
                 {.subject = config_.spool, .lines = lines, .values = {{"reason", reason}}});
  };
  const spool_damage& d = spool_->damage();
  if (d.blocks + d.bytes > 0) {
    report(d.records,
           "the spool is damaged. Inputs continue from their last readable positions, so other "
           "lines may be stored twice");
  } else if (d.empty_file && spool_->positions().empty()) {
    report(0,
           "a file is damaged or empty, and all saved read positions are lost. Inputs begin as "
           "they did on their first start, so lines may be stored twice or skipped");
  } else if (d.torn > 0) {
    report(0,
           "the last write was incomplete or damaged. Files and queues are read again from their "
           "last saved position, but lines from other inputs in that write are lost");
  }
  for (const std::string& file : d.refused_files) {
    report(0, "a file of refused lines is damaged. You can delete " + file);
  }
}

// A node reports the inputs of its built-in agent itself. It also reports a fleet agent's input if
// none of its sources can be read.
std::vector<loss::event> agent::failing_inputs(const std::vector<input::source_status>& all) const {
  std::set<std::string_view> working;
  for (const input::source_status& s : all) {
    if (s.error.empty() && s.note.empty()) working.insert(s.input);
  }
  std::vector<loss::event> failing;
  for (const input::source_status& s : all) {
    const bool fleet_reports_it = fleet_ && !fleet_->is_silent() && !working.contains(s.input);
    if (s.error.empty() || s.is_loss || !config_.losses || fleet_reports_it) continue;
    if (failing.size() == loss::entries_max) break;
    failing.push_back({.subject = s.name, .values = {{"reason", s.error}}});
  }
  return failing;
}

// Returns the delay until the next check, which is longer if there are very many sources.
env::awaitable<duration> agent::report_stalls() {
  constexpr std::size_t sources_per_delay = 20'000;
  const std::vector<input::source_status> all = sources();
  failing_.assign(failing_inputs(all));
  loss::event aside;
  for (const auto& [number, b] : spool_->blocks()) {
    const std::string* const topic = b.aside ? only_topic_of(b) : nullptr;
    const bool is_forbidden = topic != nullptr && sink_->topics().forbidden.contains(*topic);
    if (b.aside && !is_forbidden) aside.lines += b.records;  // sources() lists forbidden topics.
  }
  if (aside.lines == 0) set_aside_.end();
  if (aside.lines > 0) set_aside_.begin(std::move(aside));
  co_return (1 + static_cast<int>(all.size() / sources_per_delay)) * rate_each;
}

void agent::begin_lanes() {
  tasks_.spawn(run_lane(lane_.get()));
  tasks_.spawn(run_lane(old_lane_.get()));
  tasks_.spawn(balancer_->run());
  tasks_.spawn(retrier_->run());
  refreshed_at_ = env_.clock.boot();
  tasks_.spawn(env::every(env_.loop, look_for_changes_each, [this] { return refresh_welcome(); }));
  tasks_.spawn(save_home());
  if (config_.spool.empty()) return;
  greeter_.before_use([this] { return wait_until_home_is_saved(); });
  tasks_.spawn(
      env::every(env_.loop, look_for_adoption_each, [this] { return look_for_adoption(); }));
}

result<> agent::begin_output() {
  TRY_LET(auto to, output::open(env_, config_.output, config_.output_settings));
  // Without an ingester, use this machine's clock and assume unlimited retention.
  const std::int64_t now = std::max<std::int64_t>(unix_ms(env_.clock.now()), 0);
  sink_->set_clock(static_cast<std::uint64_t>(now), 0);
  session::welcome unlimited;
  unlimited.kept.emplace();
  sink_->learn_kept_times(unlimited);
  output_lane_ =
      std::make_unique<output_lane>(*parts_, std::move(to), output::shown(config_.output));
  tasks_.spawn(output_lane_->run());
  return {};
}

env::awaitable<void> agent::run_lane(session_lane* lane) {
  const bool by_fleet = !config_.fleet.nodes.empty();
  if (by_fleet) co_await wait_for_fleet(false);
  bool stopped = co_await lane->run();
  while (by_fleet && !stopped) {
    co_await wait_for_fleet(true);
    stopped = co_await lane->run();
  }
  if (!stopped) {
    given_up_ = true;
    feeding_.stop();  // Stop the inputs, because no ingester will accept their lines.
  }
  news_.notify();
}

// A fleet agent also gets its inputs from its cluster, so it never moves to a new node by itself.
bool agent::accepts(const session::welcome& host) const {
  const std::vector<ulid> listed = ids_of_ingesters(host);
  return config_.fleet.nodes.empty() ? home_->admits(host.cluster, host.node, listed)
                                     : home_->recognizes(host.cluster, host.node, listed);
}

// Spooled lines must not go to another cluster that has taken over an ingester's address.
result<> agent::admit(const session::welcome& host, const ingester_target& target) {
  const std::string address = format(target.at);
  if (accepts(host)) {
    if (refused_ && refused_->address == address) refused_.reset();
    learn(host, target);
    return {};
  }
  std::string reason = "the ingester at " + address + " belongs to another cluster";
  if (host.cluster.empty()) {
    reason += ", or has not joined one yet";
  } else if (rejected_.note(address, env_.clock.boot())) {
    env_.log.error(
        "an ingester belongs to another cluster than this agent, so no lines are sent to it. " +
            home_cluster::adoption_advice(config_.spool),
        {{"target", address}, {"cluster", host.cluster}, {"before", home_->id()}});
  }
  refused_ = refused_ingester{address, host.cluster, reason, env_.clock.boot()};
  return fail(errc::conflict, std::move(reason));
}

const agent::refused_ingester* agent::recent_refusal() const {
  return refused_ && env_.clock.boot() - refused_->at < refusal_shown_for ? &*refused_ : nullptr;
}

// A refusal comes first, because the lane's last error may be about another address.
std::string agent::connection_error() const {
  const std::string& last = lane_->error();
  const refused_ingester* const refused = lane_->current() ? nullptr : recent_refusal();
  if (refused == nullptr || refused->reason == last) return last;
  return refused->reason + (last.empty() ? "" : "; " + last);
}

// Handles the result of home_cluster::learn().
void agent::note_home(bool changed) {
  home_changed_ = home_changed_ || changed;
  if (std::exchange(logged_move_, home_->moved()) == home_->moved() || !home_->moved()) return;
  learned_before_move_ = true;
  env_.log.warn(cluster_change(), {{"cluster", home_->id()}, {"before", home_->former_id()}});
}

std::string agent::cluster_change() const {
  const auto name = [](const std::string& id) {
    return id.empty() ? "a new cluster that has no ID yet" : "cluster " + id;
  };
  const std::string& before = home_->former_id();
  return "the agent changed clusters at " + format_whole_seconds(*home_->moved()) +
         ", and now sends its lines to " + name(home_->id()) +
         ". Its earlier lines are in its former cluster" + (before.empty() ? "" : " " + before) +
         ", which it still accepts";
}

void agent::log_rejected_address(const std::string& address, std::string_view reason) {
  if (!rejected_.note(address, env_.clock.boot())) return;
  env_.log.warn("ignoring the address of an ingester", {{"address", address}, {"reason", reason}});
}

// Returns false if the ingester's address cannot be parsed.
bool agent::learn_ingester(const session::peer& p) {
  auto at = env::parse_address(p.address, ingester_port());
  if (!at) {
    log_rejected_address(p.address, at.error().what);
    return false;
  }
  if (env_.self != nullptr) env_.self->hear_of_tls(*at, p.tls);
  at->tls = only_tls_;
  if (only_tls_ && !p.tls) {
    log_rejected_address(p.address, "it does not offer TLS, which this agent requires");
    learned_.erase(p.id);
  } else if (learned_.size() < learned_max || learned_.contains(p.id)) {
    learned_.insert_or_assign(p.id, ingester_target{*at, p.id});
  }
  return true;
}

// Applies the parts of a welcome that can change during a session. The welcome's time does not set
// the clock, because an update may have been delayed for a long time.
void agent::learn_cluster(const session::welcome& host) {
  std::vector<ulid> ids;
  std::map<ulid, home_cluster::ingester> named;
  for (const session::peer& p : host.ingesters) {
    if (!learn_ingester(p)) continue;
    ids.push_back(p.id);
    named[p.id] = {p.address, p.tls};
  }
  // The list contains all running ingesters, unless it was truncated to fit on one line.
  const bool names_all = !ids.empty() && ids.size() < greeting_names_max;
  const auto is_gone = [&](const auto& known) {
    return known.first != host.node && std::find(ids.begin(), ids.end(), known.first) == ids.end();
  };
  if (names_all) std::erase_if(learned_, is_gone);
  if (accepts(host)) {
    const wall_time now = from_unix_ms(static_cast<std::int64_t>(host.time_ms));
    note_home(home_->learn(host.cluster, host.node, ids_of_ingesters(host), now));
    if (!ids.empty()) learned_before_move_ = false;
    // A fleet agent saves its ingesters in the fleet state instead.
    if (config_.fleet.nodes.empty() && home_->set_ingesters(std::move(named))) home_changed_ = true;
  }
  sink_->learn_kept_times(host);
  news_.notify();
}

void agent::hear_update(const session::welcome& update) {
  const auto apart = static_cast<std::int64_t>(update.time_ms - sink_->now_ms());
  doubts_clock_ = doubts_clock_ || std::abs(apart) >= clocks_differ_ms;
  learn_cluster(update);
}

// Opens a second session to get a new welcome, which has the current time and cluster state.
env::awaitable<void> agent::refresh_welcome() {
  const session_ptr link = lane_->current();
  if (!link) co_return;
  const bool regularly =
      !link->talk.host()->sends_updates || std::abs(sink_->clock_offset_ms()) >= clocks_differ_ms;
  const bool due = regularly && env_.clock.boot() - refreshed_at_ >= refresh_welcome_each;
  if (!due && !doubts_clock_ && !sink_->clock_was_set()) co_return;
  refreshed_at_ = env_.clock.boot();
  const auto second = co_await greeter_.open_beside(*link);
  if (second) (*second)->stream->close();  // Ignore errors, since the main session detects them.
}

void agent::learn(const session::welcome& host, const ingester_target& target) {
  learn_cluster(host);
  if (target.id) learned_.insert_or_assign(host.node, ingester_target{target.at, host.node});
  sink_->set_clock(host.time_ms, host.since_ms);
  doubts_clock_ = false;
  log_clock_offset();
  plain_topics topics;
  if (!host.topic.empty()) topics.topic = host.topic;
  topics.dynamic = host.dynamic_topics;
  sink_->set_plain_topics(std::move(topics));
  sink_->set_line_bytes_max(host.max_line);
}

void agent::log_clock_offset() {
  const std::int64_t offset = sink_->clock_offset_ms();
  if (std::abs(offset - logged_offset_ms_) < offset_logged_from_ms) return;
  const bool agree = std::abs(offset) < offset_logged_from_ms;
  logged_offset_ms_ = agree ? 0 : offset;
  if (agree) {
    env_.log.info("this machine's clock matches the ingester's clock again");
    return;
  }
  const auto apart = std::chrono::round<std::chrono::seconds>(std::chrono::milliseconds(offset));
  env_.log.warn(
      "this machine's clock differs from the ingester's clock, so new lines are timestamped with "
      "the ingester's time",
      {{offset < 0 ? "ahead" : "behind", format_duration(std::chrono::abs(apart))}});
}

std::uint16_t agent::ingester_port() const {
  return config_.targets.empty() ? durable_port_of_ingesters : config_.targets.front().port;
}

std::vector<ingester_target> agent::others() const {
  std::vector<ingester_target> all;
  for (const auto& [id, target] : learned_) all.push_back(target);
  if (!fleet_) return all;
  for (env::address at : fleet_->ingesters()) {
    at.tls = at.tls || only_tls_;
    const auto is_it = [&](const ingester_target& t) { return t.at == at; };
    // The cluster confirms this address, even if a restored or replaced node now uses it.
    if (!fleet_->is_silent()) std::erase_if(all, is_it);
    if (std::none_of(all.begin(), all.end(), is_it)) all.push_back({at, std::nullopt});
  }
  if (!all.empty() || !config_.targets.empty() || !fleet_->is_silent()) return all;
  // Older nodes do not list ingesters, so try the fleet nodes themselves.
  for (env::address at : config_.fleet.nodes) {
    at.port = durable_port_of_ingesters;
    all.push_back({std::move(at), std::nullopt});
  }
  return all;
}

std::vector<ingester_target> agent::everybody() const {
  std::vector<ingester_target> all = others();
  for (const env::address& at : config_.targets) all.push_back({at, std::nullopt});
  return all;
}

env::awaitable<void> agent::save_home() {
  if (config_.spool.empty()) co_return;
  std::optional<boot_time> failed;
  while (true) {
    while (home_changed_ || (failed && env_.clock.boot() - *failed >= rate_each)) {
      home_changed_ = false;
      saving_home_ = true;
      const std::string text = home_->text();
      const std::string name(home_cluster::file_name);
      const auto write = [&] { return env::write_file(env_.fs, config_.spool, name, text); };
      const auto written = co_await env::offload(env_.loop, write);
      saving_home_ = false;
      if (!written && !failed) {
        env_.log.warn("cannot save the cluster ID", {{"err", written.error().what}});
      }
      failed = written ? std::nullopt : std::optional(env_.clock.boot());
      news_.notify();
    }
    (void)co_await news_.wait_for(rate_each);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
}

// If the agent sent lines first and then crashed, it might refuse that cluster after its restart.
env::awaitable<void> agent::wait_until_home_is_saved() {
  const boot_time until = env_.clock.boot() + home_saved_within;
  while ((home_changed_ || saving_home_) && env_.clock.boot() < until) {
    (void)co_await news_.wait_for(contact_check);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
}

env::awaitable<agent::contact> agent::wait_for_ingester() {
  std::optional<boot_time> met_old;
  while (true) {
    if (output_lane_ || lane_->current()) co_return contact::made;
    const auto stopped = co_await env::is_cancelled();
    if (stopped || given_up_) co_return contact::none;
    const boot_time now = env_.clock.boot();
    if (greeter_.met_old_one() && !met_old) met_old = now;
    if (met_old && now - *met_old >= newer_wait) co_return contact::plain_lines_only;
    (void)co_await news_.wait_for(contact_check);
  }
}

env::awaitable<bool> agent::finds_sessions() {
  const std::vector<ingester_target> all = everybody();
  for (const ingester_target& target : all) {
    const auto link = co_await greeter_.open(target);
    if (!link) continue;
    (*link)->stream->close();
    co_return true;
  }
  co_return false;
}

env::awaitable<void> agent::run_input(input::input* source) {
  const auto ended = co_await source->run(*sink_);
  const bool stopped = feeding_.stopping();  // Being stopped is not a failure.
  if (!ended && !stopped) {
    input_failed_ = true;
    const auto sources = source->status();
    const std::string name = sources.empty() ? "an input" : sources.front().name;
    env_.log.error("cannot read " + name + " to the end", {{"err", ended.error().what}});
  }
  news_.notify();
}

env::awaitable<int> agent::run(input_list inputs) {
  inputs_ = std::move(inputs);
  for (const auto& source : inputs_) feeding_.spawn(run_input(source.get()));
  tasks_.spawn(measure_rates());
  tasks_.spawn(env::repeat(env_.loop, [this] { return report_stalls(); }));
  if (stopping_) stop_inputs();
  if (given_up_) feeding_.stop();
  co_await feeding_.join();
  sink_->finish();
  while (!all_acknowledged() && !given_up_) {
    (void)co_await news_.wait_for(contact_check);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) break;
  }
  const int code = report();
  const bool is_done = all_acknowledged() && all_read();
  if (losses_) losses_->leave();
  if (!output_lane_ && (is_done || lane_->current())) co_await reporter_->leave(is_done);
  co_return code;
}

std::uint64_t agent::read_until_ms() const {
  if (inputs_.empty()) return 0;
  std::uint64_t until = std::numeric_limits<std::uint64_t>::max();
  for (const auto& source : inputs_) until = std::min(until, source->read_until_ms());
  return until;
}

bool agent::has_found_sources() const {
  return std::ranges::all_of(inputs_,
                             [](const auto& source) { return source->has_found_sources(); });
}

bool agent::all_read() const {
  const auto is_read = [](const std::unique_ptr<input::input>& source) {
    const auto all = source->status();
    return std::all_of(all.begin(), all.end(), [](const auto& s) { return s.behind == 0; });
  };
  return std::all_of(inputs_.begin(), inputs_.end(), is_read);
}

bool agent::all_acknowledged() const {
  return sink_->written() && spool_->bytes() == 0 && out_->under_way() == 0;
}

std::uint64_t agent::waiting_records() const {
  std::uint64_t records = sink_->unwritten_records();
  for (const auto& [number, b] : spool_->blocks()) records += b.records;
  return records;
}

std::string agent::why_rejected() const {
  const bool rejected = config_.fail_fast && given_up_ && !stopping_;
  return rejected ? lane_->error() : "";
}

int agent::report() {
  const std::uint64_t acknowledged = out_->acknowledged_records();
  const std::uint64_t waiting = waiting_records();
  const std::uint64_t unwritten = sink_->unwritten_records();
  if (waiting > 0 && spool_->on_disk() && unwritten == 0) {
    env_.log.warn(
        "some lines have not been acknowledged. They remain in the spool and will be sent after "
        "the next start",
        {{"acknowledged", acknowledged}, {"waiting", waiting}, {"spool", config_.spool}});
    const bool wrong_targets = given_up_ && !stopping_;
    return input_failed_ || wrong_targets ? 1 : 0;
  }
  if (waiting > 0) {
    loss::report(env_, "lines_undelivered",
                 {.lines = spool_->on_disk() ? unwritten : waiting,
                  .from = env_.clock.now() - waited(),
                  .values = {{"reason", "it stopped before they were saved or acknowledged"}}});
    env_.log.error("stopped before all lines were acknowledged",
                   {{"acknowledged", acknowledged}, {"not_acknowledged", waiting}});
    return 1;
  }
  if (output_lane_ && output_lane_->refused() > 0) {
    env_.log.error("the output permanently refused some lines",
                   {{"acknowledged", acknowledged}, {"refused", output_lane_->refused()}});
    return 1;
  }
  if (sink_->dropped() > 0) {
    env_.log.error("lines were dropped because the spool was full",
                   {{"acknowledged", acknowledged}, {"dropped", sink_->dropped()}});
    return 1;
  }
  if (!why_rejected().empty()) return 1;  // The agent was rejected before it read anything.
  const auto say = input_failed_ ? &logger::info : &logger::debug;
  (env_.log.*say)("all lines are acknowledged", {{"acknowledged", acknowledged}});
  return input_failed_ ? 1 : 0;
}

void agent::stop_inputs() {
  if (inputs_.empty()) return;  // The inputs have not started yet.
  bool wait = false;
  for (const auto& source : inputs_) wait = source->finish() || wait;
  if (!wait) feeding_.stop();
}

void agent::stop() {
  if (stopping_) return;
  stopping_ = true;
  stop_inputs();
  tasks_.spawn(give_up_later());
}

env::awaitable<void> agent::give_up_later() {
  co_await env_.loop.sleep(last_wait);
  const auto ended = co_await env::is_cancelled();
  if (ended) co_return;
  given_up_ = true;
  feeding_.stop();
  news_.notify();
}

env::awaitable<void> agent::read_secrets_again() {
  if (env_.self != nullptr) co_await env_.self->reload();
}

void agent::reload() {
  tasks_.spawn(read_secrets_again());
  tasks_.spawn(config_.formats->reload_file(env_));
  for (const auto& source : inputs_) source->reload();
}

env::awaitable<void> agent::end() {
  for (env::task_group* group : {&feeding_, &tasks_}) {
    group->stop();
    co_await group->join();
  }
  if (fleet_) co_await fleet_->end();
  co_await env_.losses->flush();
  if (!spool_ || !spool_->has_notes()) co_return;
  const auto job = spool_->begin_write({});
  const auto run = [&] { job->run(); };
  co_await env::offload(env_.loop, run);
  (void)spool_->end_write(*job);  // A failure only causes blocks to be resent.
}

// Measures the rates of active sources only, because there may be 100,000 idle ones.
void agent::measure_busy() {
  std::map<std::string, input::source_status> busy;
  for (const auto& source : inputs_) {
    for (input::source_status& s : source->busy_status()) busy.insert_or_assign(s.name, s);
  }
  for (auto& [name, r] : rates_) {
    if (!busy.contains(name)) r.bytes_a_second = r.lines_a_second = 0;
  }
  for (const auto& [name, s] : busy) {
    rate& r = rates_[name];
    r.bytes_a_second =
        static_cast<double>(s.bytes - std::min(s.bytes, r.bytes)) / in_seconds(rate_each);
    r.lines_a_second =
        static_cast<double>(s.lines - std::min(s.lines, r.lines)) / in_seconds(rate_each);
    r.bytes = s.bytes;
    r.lines = s.lines;
  }
}

// Removes the rates of sources that no longer exist, such as deleted files.
void agent::forget_rates() {
  std::set<std::string> there;
  for (input::source_status& s : sources()) there.insert(std::move(s.name));
  std::erase_if(rates_, [&there](const auto& r) { return !there.contains(r.first); });
}

env::awaitable<void> agent::measure_rates() {
  for (std::uint64_t round = 1;; ++round) {
    measure_busy();
    if (round % forget_rates_every == 0) forget_rates();
    show_waiting();
    if (greeter_.met_old_one() && !lane_->current() && !std::exchange(logged_old_, true)) {
      env_.log.warn(
          "the ingesters that respond are too old to acknowledge lines. Lines will wait until you "
          "upgrade an ingester");
    }
    co_await env_.loop.sleep(rate_each);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
}

duration agent::waited() const {
  const auto since = out_ ? out_->waiting_since() : std::nullopt;
  return since ? env_.clock.boot() - *since : duration::zero();
}

std::string agent::long_wait() const {
  if (waited() < long_wait_min) return "";
  std::string why = output_lane_ ? output_lane_->error() : connection_error();
  if (!output_lane_ && lane_->current()) {
    why = "the ingester at " + format(lane_->current()->place) + " has not acknowledged them";
  }
  return "lines have waited for " +
         format_duration(std::chrono::floor<std::chrono::seconds>(waited())) +
         (why.empty() ? "" : ": " + why);
}

void agent::show_waiting() {
  if (const std::string wait = long_wait(); !wait.empty()) {
    if (!wait_warnings_) wait_warnings_.emplace(long_wait_logged_each);
    if (wait_warnings_->note(env_.clock.boot()) > 0) {
      env_.log.warn(wait, {{"lines", waiting_records()}});
    }
  } else if (std::exchange(wait_warnings_, std::nullopt)) {
    env_.log.info("lines are no longer delayed");
  }
  metrics_.waiting_seconds.set(in_seconds(waited()));
  metrics_.waiting_bytes.set(static_cast<double>(spool_->bytes()));
  metrics_.waiting_records.set(static_cast<double>(waiting_records()));
}

// The following code handles the fleet, and moving the agent to another cluster.

namespace {

fleet::source_report source_as_told(const input::source_status& s) {
  fleet::source_report out;
  out.name = s.name;
  out.position = s.offset;
  out.behind = s.behind;
  out.lines = s.lines;
  out.error = s.error;
  return out;
}

}  // namespace

env::awaitable<void> agent::begin_fleet() {
  if (config_.fleet.nodes.empty()) co_return;
  fleet_link::surroundings around{config_.spool, *home_, *config_.formats, {}, {}, {}, {}};
  around.heard = [this](bool home_changed) {
    note_home(home_changed);
    news_.notify();
  };
  around.describe = [this] { return describe(); };
  around.sources = [this] { return sources(); };
  around.has_room = [this] {
    return sink_->disk_error().empty() && spool_->bytes() < config_.spool_bytes / 2;
  };
  fleet_ = std::make_unique<fleet_link>(env_, config_.fleet, std::move(around));
  co_await fleet_->begin(tasks_);
}

std::vector<input::source_status> agent::sources() const {
  std::vector<input::source_status> all;
  for (const auto& one : inputs_) {
    auto some = one->status();
    all.insert(all.end(), std::make_move_iterator(some.begin()),
               std::make_move_iterator(some.end()));
  }
  if (sink_) sink_->topics().add_status(all);
  if (sink_ && sink_->refused_is_full()) all.push_back(full_refused_status());
  return all;
}

input::source_status agent::full_refused_status() const {
  input::source_status s;
  s.name = spool_->on_disk() ? spool_->directory() + "/refused" : "refused lines";
  s.error = "the limit of " + bytes_text(config_.spool_bytes) +
            " (-spool.size) has been reached, so inputs with refused topics are paused" +
            (config_.on_full == full_policy::block ? "" : " or are dropping lines");
  return s;
}

fleet::agent_report agent::describe() const {
  fleet::agent_report r;
  r.version = OKLOG_VERSION;
  r.waiting_lines = waiting_records();
  r.waiting_bytes = spool_->bytes();
  r.dropped_lines = sink_->dropped();
  if (!sink_->disk_error().empty()) {
    r.error = "inputs are paused because the spool is not writable: " + sink_->disk_error();
  } else if (output_lane_ && !output_lane_->answers()) {
    r.error = output_lane_->shown() + " is not accepting lines: " + output_lane_->error();
  } else if (!lane_->current() && !connection_error().empty()) {
    r.error = "no ingester is accepting lines: " + connection_error();
  } else {
    r.error = long_wait();
  }
  r.config_warning = config_warning();
  if (r.error.empty()) r.error = r.config_warning;
  std::map<std::string, fleet::input_report> by_name;
  for (const input::source_status& s : sources()) {
    if (!s.note.empty() && !s.is_warning) continue;  // This entry is a note, not a source.
    fleet::input_report& i = by_name[s.input];
    i.name = s.input;
    if (s.is_warning) {
      i.note += (i.note.empty() ? "" : "; ") + s.name + ": " + s.note;
      continue;
    }
    i.lines += s.lines;
    i.bytes += s.bytes;
    i.behind += s.behind;
    if (const auto measured = rates_.find(s.name); measured != rates_.end()) {
      i.lines_a_second += measured->second.lines_a_second;
      i.bytes_a_second += measured->second.bytes_a_second;
    }
    if (i.error.empty()) i.error = s.error;
    i.sources.push_back(source_as_told(s));
  }
  for (auto& [name, i] : by_name) {
    r.lines_a_second += i.lines_a_second;
    r.bytes_a_second += i.bytes_a_second;
    const auto more_behind = [](const fleet::source_report& a, const fleet::source_report& b) {
      return a.behind > b.behind;
    };
    std::stable_sort(i.sources.begin(), i.sources.end(), more_behind);
    if (i.sources.size() > fleet::sources_told) {
      i.sources_more = i.sources.size() - fleet::sources_told;
      i.sources.resize(fleet::sources_told);
    }
    r.inputs.push_back(std::move(i));
  }
  return r;
}

// Waits until the fleet has listed an ingester. `again` is true if all known ingesters failed.
env::awaitable<void> agent::wait_for_fleet(bool again) {
  while (again || everybody().empty()) {
    (void)co_await news_.wait_for(rate_each);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    again = false;
  }
}

env::awaitable<void> agent::look_for_adoption() {
  const std::string note = config_.spool + "/" + std::string(home_cluster::adoption_file);
  const auto look = [&] { return env_.fs.facts_of(note); };
  const auto found = co_await env::offload(env_.loop, look);
  const std::uint64_t inode = found ? found->inode : 0;
  const bool is_new = inode != std::exchange(adoption_inode_, inode) && inode != 0;
  if (is_new) co_await adopt(note);
}

// Leaves the current cluster. Even lines that are already spooled go to the next cluster.
env::awaitable<void> agent::adopt(std::string note) {
  env_.log.warn("this agent has left its cluster and will join the next one that responds",
                {{"before", home_->id()}});
  home_->forget();
  learned_.clear();
  rejected_.clear();
  refused_.reset();
  if (fleet_) co_await fleet_->adopt();
  const std::string text = home_->text();
  const std::string name(home_cluster::file_name);
  const auto take_note = [&]() -> result<> {
    TRY(env::write_file(env_.fs, config_.spool, name, text));
    return env_.fs.remove(note);
  };
  const auto taken = co_await env::offload(env_.loop, take_note);
  if (!taken) env_.log.error("cannot save the new cluster ID", {{"err", taken.error().what}});
  home_changed_ = true;  // The write above may have replaced a newer file.
  renew_sessions();
}

void agent::renew_sessions() {
  for (session_lane* lane : {lane_.get(), old_lane_.get()}) {
    if (lane->current()) lane->current()->leaving = true;
  }
  news_.notify();
}

// The following code produces /-/status and the per-source metrics.

namespace {

ordered_json session_json(const session_lane& lane, bool old, const std::string& error) {
  ordered_json out;
  const session_ptr& link = lane.current();
  out["for"] = old ? "old records" : "new records";
  out["connected"] = link != nullptr;
  if (link) {
    out["address"] = format(link->place);
    out["node"] = format(link->talk.host()->node);
    out["unanswered"] = link->unanswered.size();
  }
  if (!error.empty()) out["error"] = error;
  return out;
}

ordered_json output_lane_json(const output_lane& lane) {
  ordered_json out{{"address", lane.shown()}, {"refused", lane.refused()}};
  if (!lane.answers()) out["error"] = lane.error();
  return out;
}

// Quotes a label value for Prometheus.
std::string quoted(const std::string& value) {
  std::string out = "\"";
  for (const char c : value) {
    if (c == '\\' || c == '"') out += '\\';
    if (c == '\n') {
      out += "\\n";
    } else {
      out += c;
    }
  }
  return out + "\"";
}

ordered_json input_status_json(const input::source_status& s, double bytes_a_second) {
  ordered_json one;
  one["name"] = s.name;
  if (!s.input.empty()) one["input"] = s.input;
  if (!s.format.empty()) one["format"] = s.format;
  one["lines"] = s.lines;
  one["bytes"] = s.bytes;
  one["bytes_a_second"] = bytes_a_second;
  one["position"] = s.offset;
  one["behind"] = s.behind;
  one["held_back"] = s.held_back;
  one["dropped"] = s.dropped;
  if (!s.error.empty()) one["error"] = s.error;
  if (!s.note.empty()) one["note"] = s.note;
  return one;
}

}  // namespace

std::string agent::status_json() const {
  ordered_json out;
  out["version"] = OKLOG_VERSION;
  out["agent"] = true;
  out["sessions"] = ordered_json::array();
  if (lane_ && !output_lane_) {
    out["sessions"].push_back(session_json(*lane_, false, connection_error()));
  }
  if (output_lane_) out["output"] = output_lane_json(*output_lane_);
  if (old_lane_ && old_lane_->current()) {
    out["sessions"].push_back(session_json(*old_lane_, true, old_lane_->error()));
  }
  if (home_) out["cluster"] = home_->id();
  if (home_ && home_->moved() && env_.clock.now() - *home_->moved() < cluster_change_shown_for) {
    out["cluster_change"] = {{"time", format_whole_seconds(*home_->moved())},
                             {"before", home_->former_id()},
                             {"text", cluster_change()}};
  }
  if (const refused_ingester* const refused = recent_refusal()) {
    out["refused_cluster"] = {{"address", refused->address},
                              {"cluster", refused->cluster},
                              {"text", refused->reason},
                              {"remedy", home_cluster::adoption_advice(config_.spool)}};
  }
  if (fleet_) out["fleet"] = parse_ordered_json(fleet_->status_json());
  const std::string warning = config_warning();
  if (config_.config_warning || !warning.empty()) out["config_warning"] = warning;
  if (config_.formats->keeps_old_defaults()) out["old_defaults"] = config_.formats->defaults_note();
  out["ingesters_known"] = learned_.size();
  if (sink_) {
    std::uint64_t aside = 0;
    std::uint64_t oldest = 0;
    for (const auto& [number, b] : spool_->blocks()) {
      aside += b.aside ? 1 : 0;
      if (!b.aside && (oldest == 0 || b.oldest_ms < oldest)) oldest = b.oldest_ms;
    }
    ordered_json& s = out["spool"];
    s["directory"] = spool_->directory();
    s["bytes"] = spool_->bytes();
    s["bytes_max"] = config_.spool_bytes;
    s["lines"] = waiting_records();
    const std::uint64_t now = sink_->now_ms();
    s["oldest_seconds"] = oldest == 0 || now < oldest ? 0 : (now - oldest) / 1000;
    s["waited_seconds"] = waited() / std::chrono::seconds(1);
    if (const std::string wait = long_wait(); !wait.empty()) s["warning"] = wait;
    if (const std::string note = sink_->pause_note(); !note.empty()) s["note"] = note;
    s["blocks_set_aside"] = aside;
    s["refused_bytes"] = spool_->aside_bytes();
    s["refused_bytes_max"] = config_.spool_bytes;
    s["acknowledged"] = out_->acknowledged_records();
    s["dropped"] = sink_->dropped();
    if (!sink_->disk_error().empty()) s["error"] = sink_->disk_error();
  }
  out["inputs"] = ordered_json::array();
  for (const input::source_status& s : sources()) {
    const auto measured = rates_.find(s.name);
    const double rate = measured == rates_.end() ? 0.0 : measured->second.bytes_a_second;
    out["inputs"].push_back(input_status_json(s, rate));
  }
  out["losses"] = ordered_json::array();
  for (const loss::entry& e : env_.losses->entries()) {
    // A built-in agent shares its log with the node and with other agents.
    if (!e.agent.empty() || loss::find_kind(e.code)->origin != loss::origin::agent) continue;
    ordered_json& one = out["losses"].emplace_back(loss::to_json(e));
    one["text"] = loss::sentence_of(e);
    one["remedy"] = loss::remedy_of(e);
  }
  return json_text(out, 2) + "\n";
}

std::vector<std::string> agent::failing_sources() const {
  constexpr std::size_t shown_max = 20;
  std::vector<std::string> out;
  for (const input::source_status& s : sources()) {
    if (!s.error.empty() && out.size() < shown_max) out.push_back(s.name + ": " + s.error);
  }
  return out;
}

std::string agent::source_metrics() const {
  struct shown {
    const char* name;
    const char* kind;
    const char* help;
    std::uint64_t input::source_status::*value;
  };
  static constexpr shown all[] = {
      {"oklog_input_lines_total", "counter", "Lines read.", &input::source_status::lines},
      {"oklog_input_bytes_total", "counter", "Bytes read.", &input::source_status::bytes},
      {"oklog_input_behind", "gauge", "Bytes or messages waiting in the source.",
       &input::source_status::behind},
      {"oklog_input_held_back_bytes_total", "counter", "Bytes delayed by the source's rate limit.",
       &input::source_status::held_back},
      {"oklog_input_dropped_lines_total", "counter", "Lines dropped.",
       &input::source_status::dropped},
  };
  std::vector<input::source_status> sources;
  for (const auto& source : inputs_) {
    const auto some = source->status();
    std::copy_if(some.begin(), some.end(), std::back_inserter(sources),
                 [](const input::source_status& s) { return s.note.empty(); });
  }
  std::string out;
  for (const shown& m : all) {
    if (sources.empty()) break;
    out += std::string("# HELP ") + m.name + " " + m.help + "\n# TYPE " + m.name + " " + m.kind;
    out += "\n";
    for (const input::source_status& s : sources) {
      out += std::string(m.name) + "{source=" + quoted(s.name) + "} " + std::to_string(s.*m.value);
      out += "\n";
    }
  }
  return out;
}

namespace {

constexpr std::uint64_t pause_min_ms = 2500;
constexpr std::uint64_t pause_spread_ms = 5000;
// After this many checks without a move to another ingester, the checks become less frequent.
// Otherwise, thousands of agents would fill each ingester's log.
constexpr unsigned calm_after = 20;
constexpr unsigned calm_factor = 10;

}  // namespace

duration balancer::next_pause() {
  const auto pause =
      std::chrono::milliseconds(pause_min_ms + parts_.env.random.below(pause_spread_ms));
  return calm_ < calm_after ? pause : calm_factor * pause;
}

env::awaitable<void> balancer::run() {
  co_await parts_.env.loop.sleep(next_pause());
  auto checks = env::repeat(parts_.env.loop, [this] { return check(); });
  co_await std::move(checks);
}

env::awaitable<duration> balancer::check() {
  const bool moved = co_await try_another();
  calm_ = moved ? 0 : calm_ + 1;
  co_return next_pause();
}

// Returns the current ingester's session count, including `link`, or 0 if it does not respond.
env::awaitable<std::uint64_t> balancer::sessions_at(session_ptr link) {
  const auto question = co_await parts_.greeter.open_beside(*link);
  if (!question) co_return 0;
  const std::uint64_t sessions = (*question)->talk.host()->sessions;
  (*question)->stream->close();
  co_return sessions - std::min<std::uint64_t>(sessions, 1);  // Exclude the temporary session.
}

env::awaitable<bool> balancer::try_another() {
  const session_ptr link = lane_.current();
  if (!link || link->leaving || link->ended) co_return false;
  std::vector<ingester_target> others = others_();
  std::erase_if(others, [&](const ingester_target& t) { return t.id == link->talk.host()->node; });
  if (others.empty()) co_return false;
  const std::size_t one = parts_.env.random.below(others.size());
  const auto other = co_await parts_.greeter.open(others[one]);
  if (!other) co_return false;
  const std::uint64_t theirs = (*other)->talk.host()->sessions;  // This includes our new session.
  const std::uint64_t ours = co_await sessions_at(link);
  const bool fewer = 5 * theirs <= 4 * ours;
  const bool moves =
      fewer && lane_.current() == link && parts_.env.random.chance(ours - theirs, ours);
  if (!moves) {
    (*other)->stream->close();
    co_return false;
  }
  parts_.metrics.moves.add();
  parts_.env.log.debug("moving to an ingester with fewer senders",
                       {{"address", format((*other)->place)}, {"theirs", theirs}, {"ours", ours}});
  lane_.move_to(*other);
  co_return true;
}

}  // namespace oklog::node
