#include "server/node.h"

#include <algorithm>

#include "node/access/access_report.h"
#include "node/access/misdirected_requests.h"
#include "node/access/page_login.h"
#include "node/cluster/addresses.h"
#include "node/cluster/gossip.h"
#include "node/ingest/ingester.h"
#include "node/ingest/label_gate.h"
#include "node/lists/list_shelf.h"
#include "node/memory_limits.h"
#include "node/store/storer.h"
#include "oklog/access/token.h"
#include "oklog/api/admin_api.h"
#include "oklog/api/document_api.h"
#include "oklog/api/document_exchange_api.h"
#include "oklog/api/elastic_api.h"
#include "oklog/api/holdings_api.h"
#include "oklog/api/intake_service.h"
#include "oklog/api/roster_api.h"
#include "oklog/api/search_api.h"
#include "oklog/api/status_api.h"
#include "oklog/api/why_api.h"
#include "oklog/base/version.h"
#include "oklog/cluster/node_name.h"
#include "oklog/env/memory.h"
#include "oklog/env/repeat.h"
#include "server/lost_node_report.h"
#include "server/missing_files.h"
#include "server/process_impl.h"
#include "server/query_delay.h"
#include "server/refused_pushes.h"

namespace oklog::node {

// Rule K16: what the others know of our id is not what this directory holds. Under another one it
// is a store like any that comes with records.
// For the next start, which has to follow. `in` may be null. Where its directory is a copy, too, it
// gets a new id as well: kept under its old one it would pass for all that ever waited there. What
// has been done, and what is to be done, is in the log.
env::awaitable<void> take_new_ids(env::environment env, storer& st, ingester* in);

// A member that is gone for good is given up by hand, and so may be what it alone had.
// `st`: null where this node has none. Errors: conflict, with what to do; not_found.
env::awaitable<result<>> forget_member(env::environment env, storer* st, const membership& members,
                                       gossip& others, ulid id, bool accept_loss);

namespace {

constexpr duration senders_patience = std::chrono::seconds(1);
constexpr duration hand_over_step = std::chrono::milliseconds(20);
constexpr duration leave_patience = std::chrono::seconds(2);
constexpr duration free_space_every = std::chrono::seconds(30);
constexpr duration host_name_every = std::chrono::seconds(2);
constexpr duration clock_check_every = std::chrono::seconds(1);
constexpr duration losses_every = std::chrono::seconds(1);

}  // namespace

env::awaitable<result<>> process::impl::open() {
  CO_TRY(co_await tls_.files().open());
  tls_.on_failure([this](const env::tls_failure& failure) { note_tls_failure(failure); });
  const auto measure = [this] { return limits_for(env::look_at_memory(env_.fs).total); };
  memory_limits room = co_await env::offload(env_.loop, measure);
  room.stream_memory = std::min(room.stream_memory, config_.stream_memory_max);
  live_.limit(room.stream_shared);
  const std::string& home = config_.store ? config_.st.log.path : config_.in.path;
  CO_TRY(co_await open_erasures(home));
  // The store first: it must know how often the ingester's directory was opened before.
  if (config_.store) {
    storer_ = std::make_unique<storer>(env_, config_.st, registry_, members_, disk_);
    storer_->use_erasures(*erasures_);
    CO_TRY(co_await storer_->open());
    storer_->roster().open_site(config_.site);
  }
  if (config_.ingest) {
    ingester_ =
        std::make_unique<ingester>(in_common_time(), config_.in, registry_, disk_, live_, members_);
    ingester_->guard(authorizer_);
    ingester_->book().known().set_proxy_check(
        [this](std::string_view ip) { return authorizer_.is_proxy(ip); });
    authorizer_.audit().write_to(
        [this](const std::string& line) { return ingester_->write_audit(line); });
    CO_TRY(co_await ingester_->open());
    inlet_ = std::make_unique<inlet>(*ingester_, authorizer_, room.pushed, config_.in);
    co_await inlet_->open();
    config_.in.tls_alone = config_.tls.require;
    ports_ = make_ports(*inlet_, tls_, config_.in);
    disk_.add(config_.in.path, [this] { return ingester_->log().queue().bytes; });
  }
  data_directory* const queue = ingester_ ? &ingester_->log().directory() : nullptr;
  data_directory* const kept = storer_ ? &storer_->log().directory() : nullptr;
  if (storer_) {
    // The last one is the store's.
    disk_.add(config_.st.log.path,
              [this] { return storer_->log().bytes() + storer_->log().trash_bytes(); });
    disk_.reclaim_from(*storer_);
    co_await storer_->roster().open_queue(queue);
  } else {
    clock_ = std::make_unique<store_clocks>(env_, members_, registry_);
  }
  formats_ = std::make_unique<new_formats>(env_, members_, storer_ ? &storer_->roster() : nullptr,
                                           new_formats::directories{queue, kept});
  follow_formats();
  co_await open_columns();
  co_await find_denied_files();
  co_await disk_.look();
  queries_ = std::make_unique<query_services>(in_common_time(), ingester_.get(), storer_.get(),
                                              live_, members_, registry_, room);
  queries_->local.use_erasures(*erasures_);
  past before = past_of(home, storer_ ? &storer_->roster() : nullptr);
  auto opening = gossip_.open(std::move(before));
  CO_TRY(co_await std::move(opening));
  co_await erasures_->begin(self_id(), *formats_, gossip_.may_be_missed());
  CO_TRY(co_await open_documents(home));
  CO_TRY(co_await open_lists(home));
  co_await losses_.open(home);
  if (ingester_) co_await report_queue_losses(env_, *ingester_);
  if (storer_) slices_ = std::make_unique<slice_keeper>(core(home));
  features_.emplace(core(home));
  for (const auto& f : *features_) {
    CO_TRY(co_await f->open());
  }
  co_return co_await authorizer_.open();
}

void process::impl::follow_formats() {
  formats_->on_begin([this](cluster::formats all) {
    gossip_.set_in_force(all);
    if (inlet_) inlet_->origins().update();
  });
  if (ingester_) ingester_->labels().follow([this] { return formats_->not_yet(); });
  if (inlet_) {
    inlet_->follow([this] { return formats_->nobody_lacks(cluster::exact_pushes_format); });
    inlet_->origins().follow(
        [this] { return formats_->nobody_lacks(cluster::label_rules_format); });
  }
}

env::awaitable<result<>> process::impl::open_documents(std::string home) {
  if (storer_) {
    CO_TRY(co_await mark_missing_documents(env_, *storer_, !gossip_.may_be_missed()));
  }
  documents_ = std::make_unique<document_keeper>(env_, members_, authorizer_, registry_);
  CO_TRY(co_await documents_->open(home, self_id()));
  documents_->add_saved_kinds(
      [this] { return formats_->outdated(cluster::documents_v2_format).empty(); });
  co_return result<>{};
}

env::awaitable<void> process::impl::find_denied_files() {
  const bool in_store = storer_ && storer_->log().unreadable() > 0;
  const bool in_queue = ingester_ && ingester_->log().lost().count() > 0;
  if (!in_store && !in_queue) co_return;
  const auto count = [&] {
    return denied_files{in_store ? count_denied_files(env_.fs, config_.st.log.path) : 0,
                        in_queue ? count_denied_files(env_.fs, config_.in.path) : 0};
  };
  denied_ = co_await env::offload(env_.loop, count);
}

env::awaitable<result<>> process::impl::open_erasures(std::string home) {
  erasures_ = std::make_unique<erasure_keeper>(env_, members_, registry_);
  const auto opened = co_await erasures_->open(home);
  if (opened) co_return opened;
  const std::string flag = config_.store ? "-store.path " : "-ingest.path ";
  co_return with_context(flag + home, opened.error());
}

env::awaitable<result<>> process::impl::open_lists(std::string home) {
  if (!cluster::keeps_up(config_.reads, cluster::lists_format)) co_return result<>{};
  lists_ = std::make_unique<list_shelf>(env_, members_, registry_);
  co_return co_await lists_->open(std::move(home));
}

node_core process::impl::core(std::string home) {
  return {.env = env_,
          .common_time = in_common_time(),
          .settings = config_,
          .home = std::move(home),
          .registry = registry_,
          .members = members_,
          .disk = disk_,
          .auth = authorizer_,
          .formats = *formats_,
          .erasures = *erasures_,
          .documents = *documents_,
          .queries = *queries_,
          .in = ingester_.get(),
          .store = storer_.get(),
          .lists = lists_.get(),
          .own_url = [this] { return http::url_of(own_address(api_->local()), ""); },
          .page_url = [this] { return page_address(); }};
}

env::awaitable<void> process::impl::open_columns() {
  if (!storer_ || !cluster::keeps_up(config_.reads, cluster::columns_format)) co_return;
  columns_ = std::make_unique<column_switch>(env_, members_, *storer_, *formats_, registry_);
  forecast_ = std::make_unique<column_forecast>(env_, members_, *storer_);
  storer_->on_merge([this] {
    slices_->apply();
    return columns_->before_merge();
  });
  co_await columns_->open();
}

std::vector<api::notice> process::impl::column_notes() const {
  std::vector<api::notice> notes = columns_->notes();
  forecast_->add_notes(notes);
  return notes;
}

void process::impl::note_tls_failure(const env::tls_failure& failure) {
  if (ingester_) return ingester_->book().note_tls_failure(failure);
  if (stopping_) return;
  loss::event e{.subject = failure.client.ip};
  e.values = {{"input", std::string(api_port_name)}, {"reason", failure.reason}};
  loss::report(env_, "tls_handshake_failed", std::move(e));
}

result<> process::impl::listen() {
  auto api = listen_at(disk_.environment(), "-api", config_.api, config_.api_anywhere);
  if (!api) return with_context("-api " + format(config_.api), api.error());
  // Most routes need HTTP/1.1, so browsers and other clients that offer it must keep using it.
  api_ = tls_.add_tls(std::move(*api), env::http2_choice::unless_http1_offered);
  addresses_.emplace_back("api", api_->local());
  addresses_.emplace_back("cluster", gossip_.local());
  if (!ingester_) return {};
  routes_.set_port_name(api_port_name);
  ingester_->book().name_port(api_->local().port, api_port_name);
  TRY(ingester_->listen());
  addresses_.emplace_back("fast", ingester_->fast_address());
  addresses_.emplace_back("durable", ingester_->durable_address());
  if (const auto bulk = ingester_->bulk_address()) addresses_.emplace_back("bulk", *bulk);
  if (const auto& at = config_.in.otlp) {
    auto otlp = tls_.listen_plain(*at);
    if (!otlp) return with_context("-ingest.otlp " + format(*at), otlp.error());
    otlp_ = tls_.add_tls(std::move(*otlp), env::http2_choice::always);
    addresses_.emplace_back("otlp", otlp_->local());
    otlp_routes_.set_port_name(otlp_port_name);
    ingester_->book().name_port(otlp_->local().port, otlp_port_name);
  }
  for (const auto& p : ports_) {
    TRY(p->listen());
    p->add_addresses(addresses_);
  }
  if (gossip_.may_be_missed()) ingester_->close_ports();
  return {};
}

env::awaitable<void> process::impl::take_new_id() {
  co_await take_new_ids(env_, *storer_, ingester_.get());
  failed_ = true;
  stop();
}

std::string process::impl::not_ready() const {
  if (stopping_) return "the node is shutting down";
  if (!ready_ && serving_.size() > 0) {
    return "the node is starting, and will accept lines once other nodes have registered it, or "
           "after a few seconds if no node responds";
  }
  if (!ready_) return "the node is starting";
  std::string why = disk_.why();
  const std::string refusals = ingester_ ? ingester_->refusals() : "";
  if (!refusals.empty()) why += (why.empty() ? "" : "; ") + refusals;
  const duration offset = clocks().error();
  if (offset != duration::zero()) {
    const auto whole = std::chrono::round<std::chrono::seconds>(std::chrono::abs(offset));
    why += (why.empty() ? "" : "; ") + ("this node's clock differs by " + format_duration(whole)) +
           " from the other nodes' clocks, so lines are timestamped with their time. Correct this "
           "node's clock";
  }
  return why;
}

void process::impl::look_at_clock() {
  peer_clocks& known = clocks();
  known.look(env_.clock.now(), env_.clock.boot());
  time_.correct(known.error());
  members_.set_clock_wrong(known.error() != duration::zero());
}

env::awaitable<void> process::impl::check_clock() {
  look_at_clock();
  // If the clock is set back by more than the retention period, new lines would count as expired
  // until the roster's next round.
  const auto now_ms = static_cast<std::uint64_t>(unix_ms(time_.now()));
  if (storer_ && members_.since_ms().value_or(0) > now_ms) {
    members_.set_since(storer_->roster().roster(), now_ms);
  }
  co_return;
}

// Says where we are: one log line, and the file that tests and scripts wait for.
env::awaitable<result<>> process::impl::announce() {
  env_.log.info("ready", {{"version", OKLOG_VERSION},
                          {"role", name(role_of(config_))},
                          {"addresses", format(addresses_)}});
  const auto open = open_to_others(config_);
  if (open) env_.log.info("this node has no access control", {{"advice", open->text}});
  co_return co_await write_addresses(env_, config_.addr_file, addresses_);
}

// Lines of which others do not know would be missing from their answers.
env::awaitable<result<>> process::impl::open_for_lines() {
  const std::function<bool()> stopping = [this] { return stopping_; };
  co_await gossip_.make_known(stopping);
  if (stopping_) co_return result<>{};
  look_at_clock();
  if (ingester_) {
    CO_TRY(ingester_->open_ports());
  }
  for (const auto& p : ports_) taking_.spawn(p->run());
  if (agent_) {
    CO_TRY(co_await begin_agent());
  }
  ready_ = true;
  for (const auto& f : *features_) f->on_ready(loops_);
  if (agent_) co_await agent_->wait_for_sources();
  co_return co_await announce();
}

void process::impl::make_agent(local_inputs what) {
  const auto& key = config_.access.own_key;  // which itself is never sent
  const bool guarded = !config_.access.file.empty();
  const std::string secret =
      guarded ? access::token_hash({reinterpret_cast<const char*>(key.data()), key.size()}) : "";
  own_agent::node_side node{
      caller_,
      [this] { return tls_.files().keys(); },
      secret,
      config_.tls.require,
      {config_.in.log.receive.topic, config_.in.log.receive.mode == ingest::topic_mode::dynamic}};
  agent_ = std::make_unique<own_agent>(env_, std::move(what), std::move(node), registry_);
  if (guarded) authorizer_.expect_own_agent(secret);
}

env::awaitable<result<>> process::impl::begin_agent() {
  const auto lines = env::parse_address(own_address(ingester_->durable_address()), 0);
  const auto api = env::parse_address(own_address(api_->local()), 0);
  if (!lines || !api) co_return fail(errc::invalid, "this node has no address of its own");
  const auto share_formats = [this] { agent_->use_formats(queries_->local.formats()); };
  share_formats();
  documents_->on_change(share_formats);
  co_return co_await agent_->begin(*lines, *api);
}

// From here on others see us.
env::awaitable<result<>> process::impl::start() {
  auto gossiping = gossip_.start(self(), api_->local(), gossiping_);
  CO_TRY(co_await std::move(gossiping));
  caller_.set_own_address(own_address(api_->local()));
  // Other nodes, and this one's store, ask by address, which no page elsewhere can make a browser
  // send.
  if (!limits_.hosts.empty()) {
    const auto allow = [this](const std::string& ip) {
      limits_.hosts.push_back(ip.find(':') == ip.npos ? ip : "[" + ip + "]");
    };
    allow(api_->local().ip);
    allow(ip_text(members_.self().data.gossip));
    gossip_.on_moved([allow](const cluster::address& at) { allow(ip_text(at)); });
    for (const char* own : {"127.0.0.1", "::1", "localhost"}) allow(own);
  }
  co_await refuse_foreign_hosts();
  if (storer_) co_await storer_->roster().begin();
  co_await formats_->look();  // a node that is alone has them from its first line on
  if (columns_) co_await columns_->look();
  documents_->warn_of_single_copies([this] { return has_other_nodes(); });
  queries_->local.use_formats_check([this] { return documents_->caught_up(); });
  gossip_.on_packet(std::bind_front(&link_watch::note_packet, &links_.emplace(env_, members_)));
  make_upkeep();
  for (const auto& f : *features_) f->start(loops_);
  add_routes();
  delay_queries_until_caught_up(env_, *documents_, routes_);
  // A proxy sends a person's groups three times: in the token, in its own cookie, and in a header.
  if (!config_.oidc.issuer.empty()) limits_.head_bytes = access::authorization_bytes_max;
  server_ = std::make_unique<http::server>(env_, *api_, routes_, limits_, http_metrics_,
                                           authorizer_.guards() ? &authorizer_ : nullptr);
  if (otlp_) server_->add_port(*otlp_, otlp_routes_);
  // The authorizer has already validated these settings.
  auto addresses = client_addresses::make(config_.access.proxies, config_.api_hosts).value();
  input_stats* const stats = ingester_ ? &ingester_->book() : nullptr;
  server_->on_failure(refused_pushes(env_, stats, authorizer_, std::move(addresses)));
  loops_.spawn(dismissals_->run());
  loops_.spawn(sign_outs_->run());
  serving_.spawn(server_->run());
  authorizer_.start(loops_);
  loops_.spawn(disk_.run());
  loops_.spawn(tls_.files().run());
  loops_.spawn(formats_->run());
  if (columns_) {
    loops_.spawn(columns_->run());
    loops_.spawn(forecast_->run());
  }
  loops_.spawn(env::every(env_.loop, free_space_every, [this] { return publish_free_space(); }));
  loops_.spawn(env::every(env_.loop, clock_check_every, [this] { return check_clock(); }));
  loops_.spawn(env::every(env_.loop, losses_every, [this] {
    const auto& filter = config_.in.log.receive.filter;
    if (filter && filter->take_depth_warning()) loss::report(env_, "mask_depth_exceeded", {});
    return losses_.tick();
  }));
  if (config_.in.host_name) {
    loops_.spawn(env::every(env_.loop, host_name_every, [this] { return follow_host_name(); }));
  }
  loops_.spawn(links_->run());
  loops_.spawn(status_->run());
  loops_.spawn(documents_->run());
  if (slices_) loops_.spawn(slices_->run());
  loops_.spawn(queries_->local.holdings().run());
  if (ingester_) ingester_->start(loops_);
  if (clock_) loops_.spawn(clock_->run());
  if (storer_) {
    storer_->roster().on_restored([this] { loops_.spawn(take_new_id()); });
    loops_.spawn(storer_->roster().run());
    storer_->start(loops_, ingester_ ? own_address(api_->local()) : "");
    upkeep_->start(loops_);
  }
  co_return result<>{};
}

env::awaitable<void> process::impl::refuse_foreign_hosts() {
  if (authorizer_.guards() || !limits_.hosts.empty()) co_return;
  if (open_to_others(config_) && !config_.api_local) co_return;
  host_names_.emplace(env_, config_, api_->local().port);
  co_await host_names_->refresh();
  limits_.is_foreign_host = [this](std::string_view host) { return host_names_->is_foreign(host); };
  limits_.usual_hosts = host_names_->usual();
  loops_.spawn(env::every(env_.loop, host_name_every, [this] { return host_names_->refresh(); }));
}

env::awaitable<void> process::impl::follow_host_name() {
  gossip_.set_name(cluster::node_name_from(config_.in.host_name(), config_.gossip.name));
  co_return;
}

env::awaitable<void> process::impl::publish_free_space() {
  env::disk_space space = disk_.space();
  // As in `df` and `oklog status`, space that is reserved for root does not count.
  if (space.used_bytes > 0) space.total_bytes = space.used_bytes + space.free_bytes;
  if (disk_.store_full()) space.free_bytes = 0;  // its reserve may be more than a sixteenth
  gossip_.set_free_space(space);
  if (ingester_ && ingester_->met_stores()) gossip_.set_met_stores();
  co_return;
}

// A push with old lines waits for the stores' polls (rule K27), which end when this node leaves.
// Its lines are already stored, so a client that got no response would send them a second time.
env::awaitable<void> process::impl::finish_pushes(boot_time until) {
  while (inlet_ && inlet_->has_open_pushes() && env_.clock.boot() < until) {
    co_await env_.loop.sleep(hand_over_step);
  }
}

// Other stores take what is still here, as long as there are any.
env::awaitable<void> process::impl::hand_over(boot_time until) {
  const auto takes = [](const cluster::member& m) {
    return in_service(m) && has_store(m.data.role);
  };
  while (ingester_ && ingester_->log().queue().segments > 0 && env_.clock.boot() < until) {
    if (std::ranges::none_of(members_.others(), takes)) break;
    co_await env_.loop.sleep(hand_over_step);
  }
}

// Nodes that are down count too. Only the roster can tell a stopped store from a removed one.
bool process::impl::has_other_nodes() const {
  const auto counts = [this](const cluster::member& m) {
    return in_service(m) || took_records(m) || !storer_;
  };
  return !members_.doubt().empty() || std::ranges::any_of(members_.others(), counts) ||
         (storer_ && storer_->roster().roster().counted().size() > 1);
}

bool process::impl::start_counted() const {
  return storer_ ? storer_->log().start_counted() : ingester_->log().directory().start_counted();
}

// Whether what nobody has consumed stays here. What a store holds is accounted for by the rosters.
bool process::impl::keeps_records() const {
  if (!ingester_) return false;
  // Where its store was put back from a copy, its queue may have been, too.
  if (storer_ && !storer_->roster().doubt().empty()) return true;
  if (members_.stores_unannounced()) return true;
  // An uncounted start cannot be told from the next one: what is said of it must hold for both.
  const ingest::ingest_log& log = ingester_->log();
  return log.queue().segments > 0 || !log.drained() || !log.lost().none() || !start_counted();
}

// With one replica, the other stores cannot tell a drained store from one that was lost with its
// data (rule K15). This runs after all tasks have ended, so that no data can arrive after the
// check.
env::awaitable<void> process::impl::retire_if_drained(bool left_with_records) {
  if (!storer_ || !storer_->roster().self().draining) co_return;
  const store_log& log = storer_->log();
  const bool empty =
      log.segments() == 0 && !log.lacks_something() && status_->now().store->case_files == 0;
  result<> retired = fail(errc::conflict, "it may still hold lines that no other store has");
  if (empty && !left_with_records && !keeps_records()) {
    retired = co_await storer_->roster().retire_self();
  }
  if (retired) {
    env_.log.info("this node is drained, so the cluster no longer depends on it");
    co_return;
  }
  env_.log.warn(
      "the cluster still depends on this draining node. To remove it without a loss, start it "
      "again, wait for `oklog drain` to finish, and stop it",
      {{"reason", retired.error().what}});
}

env::awaitable<int> process::impl::run() {
  const auto opened = co_await open();
  if (!opened) {
    env_.log.error("cannot start", {{"err", opened.error().what}});
    co_return 1;
  }
  if (const auto listening = listen(); !listening) {
    env_.log.error("cannot start", {{"err", listening.error().what}});
    co_return 1;
  }
  const auto started = co_await start();
  if (!started) {
    env_.log.error("cannot start", {{"err", started.error().what}});
    api_->close();
    gossiping_.stop();
    co_await gossiping_.join();
    co_return 1;
  }
  int code = 0;
  const auto opened_for_lines = co_await open_for_lines();
  if (!opened_for_lines) {
    env_.log.error("cannot start", {{"err", opened_for_lines.error().what}});
    code = 1;
    stopping_ = true;
  }
  while (!stopping_) co_await stop_.wait();
  const bool kept = co_await drain();
  co_return kept && !failed_ ? code : 1;
}

env::awaitable<bool> process::impl::drain() {
  bool everything_kept = true;
  const boot_time until = env_.clock.boot() + config_.drain_timeout;
  env_.log.info("stopping: no longer accepting lines, and writing received lines to disk");
  server_->dismiss_http2_clients();
  if (agent_) co_await agent_->end();
  std::vector<env::awaitable<void>> leaving;
  for (const auto& p : ports_) leaving.push_back(p->drain(senders_patience));
  for (const auto& f : *features_) leaving.push_back(f->drain());
  co_await env::all(env_.loop, std::move(leaving));
  taking_.stop();
  co_await taking_.join();
  if (ingester_) {
    const duration longest = config_.drain_timeout / 2;
    co_await ingester_->drain(std::min(senders_patience, longest), longest);
    const auto kept = co_await write_everything(*ingester_);
    if (!kept) {
      everything_kept = false;
      env_.log.error("cannot write the received lines to disk", {{"err", kept.error().what}});
    }
  }
  if (storer_) co_await storer_->drain(until);
  co_await finish_pushes(until);
  co_await hand_over(until);
  if (storer_ && !keeps_records()) co_await storer_->roster().note_empty_queue();
  const bool left_with_records = keeps_records();
  if (storer_) storer_->roster().begin_leaving();
  co_await gossip_.leave(left_with_records, leave_patience);
  // An ingester that starts after this point sees that the store has left, and does not expect it.
  if (storer_) co_await storer_->release_ingesters();
  gossiping_.stop();
  server_->drain();
  api_->close();
  loops_.stop();
  serving_.stop();
  co_await loops_.join();
  co_await gossiping_.join();
  co_await serving_.join();
  co_await losses_.flush();
  co_await retire_if_drained(left_with_records);
  if (ingester_) {
    const auto left = ingester_->log().queue();
    env_.log.info("stopped", {{"segments_left", left.segments},
                              {"bytes_left", left.bytes},
                              {"ingester_keeps_records", keeps_records()}});
  } else {
    env_.log.info("stopped");
  }
  co_return everything_kept;
}

process::process(env::environment env, config c)
    : impl_(std::make_unique<impl>(env, std::move(c))) {}
process::~process() = default;
env::environment process::with_loss_log(env::environment env) {
  return impl_->losses().environment(env);
}
void process::read_locally(local_inputs what) {
  impl_->make_agent(std::move(what));
}
env::awaitable<int> process::run() {
  co_return co_await impl_->run();
}
void process::stop() {
  impl_->stop();
}
void process::reload() {
  impl_->reload();
}
void process::report_config(const config_state& state) {
  impl_->config_state_ = &state;
}
const std::vector<std::pair<std::string, env::endpoint>>& process::addresses() const {
  return impl_->addresses_;
}
const http::router& process::routes() const {
  return impl_->routes();
}
bool process::ready() const {
  return impl_->ready_;
}

// More than a store's jobs can keep waiting for their disk at once (four pieces that come in, one
// that is fetched, a merge, a compaction, retention, a scrub): what the ingester writes, maybe to
// another disk, must not wait behind them.
unsigned pool_threads() {
  return 16;
}

cluster::role role_of(const config& c) {
  if (c.ingest && c.store) return cluster::role::ingeststore;
  return c.ingest ? cluster::role::ingest : cluster::role::store;
}

void process::impl::make_upkeep() {
  status_reporter::parts parts;
  parts.members = &members_;
  parts.links = &*links_;
  parts.disk = &disk_;
  parts.denied = denied_;
  parts.tls = &tls_.files();
  parts.in = ingester_.get();
  if (inlet_) parts.topics = &inlet_->topics();
  parts.ingest_path = config_.in.path;
  parts.not_ready = [this] { return not_ready(); };
  parts.clocks = &clocks();
  parts.formats = formats_.get();
  parts.auth = &authorizer_;
  parts.open_to_others = open_to_others(config_);
  if (columns_) parts.columns = [this] { return column_notes(); };
  parts.features = &*features_;
  parts.documents = documents_.get();
  parts.bucket = queries_->local.bucket();
  parts.local = agent_.get();
  parts.config = config_state_;
  if (storer_) {
    upkeep_ = std::make_unique<upkeep>(env_, config_.st, *storer_, members_, disk_, registry_);
    parts.st = storer_.get();
    parts.repair = &upkeep_->repair();
    parts.deleted = &upkeep_->deleted();
    parts.factor = config_.st.replication_factor;
  }
  status_ = std::make_unique<status_reporter>(env_, std::move(parts), registry_);
}

api::members_view process::impl::members_now() const {
  api::members_view now;
  now.members = gossip_.machine().members();
  set_identity(now.members.front().data, identity_of(members_.self().data));
  now.sites = members_.sites();
  const boot_time at = env_.clock.boot();
  for (const stranger& s : members_.strangers(at)) {
    now.refused.push_back({s.id, s.data, at - s.last});
  }
  return now;
}

std::string process::impl::page_address() const {
  if (!config_.page_url.empty()) return config_.page_url;
  const std::string place = format(members_.self().data.api());
  return (tls_.has_certificate() ? "https://" : "http://") + place;
}

void process::impl::add_routes() {
  api::add_health_routes(routes_, [this] { return not_ready(); });
  api::add_metrics_route(routes_, [this] {
    status_->count_warnings();
    return registry_.text() + (agent_ ? agent_->source_metrics() : "");
  });
  api::add_forget_route(routes_, [this](ulid id, bool loss) {
    return forget_member(env_, storer_.get(), members_, gossip_, id, loss);
  });
  add_login_routes(routes_, authorizer_);
  api::add_search_route(routes_);
  api::add_status_route(routes_, *status_);
  const std::string& home = config_.store ? config_.st.log.path : config_.in.path;
  dismissals_ = std::make_unique<dismissal_keeper>(core(home), *status_, routes_);
  sign_outs_ = std::make_unique<sign_out_keeper>(core(home), routes_);
  api::add_members_route(
      routes_, [this] { return members_now(); }, env_.clock);
  api::add_top_route(routes_, {.takes_lines = config_.ingest, .has_page = config_.store});
  api::add_document_routes(routes_, *documents_);
  api::add_document_exchange_routes(routes_, *documents_);
  if (lists_) lists_->add_routes(routes_);
  for (const auto& f : *features_) f->add_routes(routes_);
  const auto who = [this] { return members_.all(); };
  if (ingester_) {
    api::add_ingest_routes(routes_, *ingester_);
    api::add_lines_route(routes_, *inlet_);
    api::add_elastic_routes(routes_, *inlet_);
    api::add_loki_routes(routes_, *inlet_);
    api::add_otlp_route(routes_, *inlet_);
    api::add_otlp_route(otlp_routes_, *inlet_);
    api::add_part_routes(routes_, api::half::ingest, queries_->peers, time_,
                         feature_set::series_parser(), lists_.get(), feature_set::table_parser());
    api::add_holdings_route(
        routes_, [this](bool silent) { return queries_->local.holdings().report(silent); });
    api::add_cluster_route(routes_, "/ingest/_clusterstate", who);
  } else {
    api::explain_missing_otlp_route(routes_);
  }
  if (storer_) {
    api::add_store_routes(routes_, queries_->clients, time_, lists_.get());
    api::add_why_route(routes_, env_, queries_->local.formats());
    api::add_records_routes(routes_, queries_->clients, time_, lists_.get());
    api::add_part_routes(routes_, api::half::store, queries_->peers, time_,
                         feature_set::series_parser(), lists_.get(), feature_set::table_parser());
    api::add_pin_routes(routes_, queries_->peers, time_);
    replicas_ = std::make_unique<replicas>(env_, storer_->log(), members_, storer_->roster(), disk_,
                                           registry_);
    api::add_roster_routes(routes_, storer_->roster(), env_.clock);
    api::add_replica_routes(routes_, *replicas_);
    api::add_catalogue_routes(routes_, storer_->log(), env_.loop);
    verifier_ = std::make_unique<verifier>(env_, storer_->log(), upkeep_->deleted());
    api::add_verify_route(routes_, *verifier_);
    api::add_confirm_route(routes_, upkeep_->confirming());
    api::add_drain_route(routes_, [this](bool on) { return storer_->roster().set_draining(on); });
    api::add_cluster_route(routes_, "/store/_clusterstate", who);
    api::add_page_routes(routes_);
  }
  refuse_misdirected_requests(env_, members_, keys_, routes_);
}

ulid process::impl::self_id() const {
  const std::string& id = storer_ ? storer_->log().store_id() : ingester_->log().directory().id();
  return parse_ulid(id).value();
}

cluster::member process::impl::self() const {
  cluster::member m;
  m.id = self_id();
  m.data.role = role_of(config_);
  m.data.api_port = api_->local().port;
  m.data.version = OKLOG_VERSION;
  set_node_name(m.data, cluster::node_name_from(config_.in.machine, config_.gossip.name));
  m.data.replication_factor = config_.st.replication_factor;
  set_takes_tls(m.data, tls_.has_certificate());
  m.data.met_stores = ingester_ && ingester_->met_stores();
  set_abilities(m.data, {config_.reads, formats_->in_force()});
  set_line_ports(m.data, line_ports_of(addresses_));
  set_documents_known(m.data, cluster::documents_known);
  if (config_.runs_as_root) set_runs_as_root(m.data);
  for (const auto& f : *features_) f->describe(m.data);
  m.data.starts = storer_ ? storer_->log().starts() : ingester_->log().directory().starts();
  return m;
}

env::awaitable<result<>> forget_member(env::environment env, storer* st, const membership& members,
                                       gossip& others, ulid id, bool accept_loss) {
  if (st == nullptr)
    co_return fail(errc::conflict,
                   "this node has no store. Send the request to a node that has one");
  const cluster::member* m = members.find(id);
  if (m != nullptr && in_service(*m)) {
    co_return fail(errc::conflict,
                   "cannot remove that node because it is still running. Stop it first");
  }
  if (!accept_loss) co_return co_await st->roster().hold_for_gone(id);
  // On disk first: others take from gossip that it left, and would not say what is lost.
  const auto given_up = co_await st->roster().give_up(id);
  if (!given_up && given_up.error().code != errc::not_found) co_return given_up;
  report_lost_node(env, *st, members, id);
  const auto gossiped = others.forget(id);
  const bool unknown = !given_up && given_up.error().code == errc::not_found;
  co_return unknown ? gossiped : given_up;
}

env::awaitable<void> take_new_ids(env::environment env, storer& st, ingester* in) {
  const auto any = [&env] { return format(ulid{env.random.next() >> 3, env.random.next()}); };
  const std::string id = any();
  const std::string queue = any();
  const auto done = co_await env::offload(env.loop, [&]() -> result<> {
    if (in != nullptr && st.roster().queue_restored()) {
      TRY(in->log().directory().change_id(queue));
    }
    return st.log().change_id(id);
  });
  if (done) {
    env.log.error(
        "the data directory was restored from a copy, so it was given a new ID; start this node "
        "again",
        {{"was", st.log().store_id()}, {"is", id}});
  } else {
    env.log.error("cannot give the data directory a new ID", {{"err", done.error().what}});
  }
}

}  // namespace oklog::node
