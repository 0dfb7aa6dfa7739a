#include "agent/fleet_inputs.h"

#include <algorithm>

#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/base/state_checksum.h"
#include "oklog/base/text.h"
#include "oklog/document/document.h"
#include "oklog/env/task_group.h"

namespace oklog::node {

namespace {

constexpr std::uint64_t fleet_memory_bytes_max = std::uint64_t{64} * 1024 * 1024;
constexpr duration write_again_after = std::chrono::seconds(10);
constexpr duration look_for_resets_each = std::chrono::seconds(1);
constexpr unsigned id_letters = 4;
constexpr std::size_t texts_kept = 1000;
// Limits the iterations of settle() for one change, in case it would otherwise loop forever.
constexpr int steps_max = 1000;

// Builds an ID from the host name and random letters, because machines may share a name.
std::string new_agent_id(const std::string& host, prng& random) {
  static constexpr std::string_view letters = "abcdefghijkmnpqrstuvwxyz23456789";
  std::string id;
  for (const char c : host) {
    if (is_alphanumeric(c) || (!id.empty() && (c == '.' || c == '-' || c == '_'))) id += c;
    if (id.size() == 50) break;
  }
  id += id.empty() ? "agent-" : "-";
  for (unsigned i = 0; i < id_letters; ++i) id += letters[random.below(letters.size())];
  return id;
}

// Returns the ID at the start of a damaged file, or an empty string if the ID is damaged too.
std::string salvaged_agent_id(std::string_view text) {
  constexpr std::string_view before = "\n \"id\": \"";
  text.remove_prefix(std::min(text.find(before), text.size()));
  const std::size_t end = text.find("\",\n");
  if (!text.starts_with(before) || end == text.npos || end < before.size()) return "";
  const std::string id(text.substr(before.size(), end - before.size()));
  return document::valid_name(id) ? id : "";
}

}  // namespace

fleet_inputs::fleet_inputs(env::environment env, const fleet_options& how, std::string directory,
                           input::agent_formats& formats)
    : env_(env), how_(how), directory_(std::move(directory)), formats_(formats), over_(env.loop) {}

env::awaitable<void> fleet_inputs::begin() {
  if (!directory_.empty()) co_await read_memory();
  if (!how_.id.empty()) memory.id = how_.id;
  if (memory.id.empty()) memory.id = new_agent_id(how_.host, env_.random);
  memory.tried.begin();
  memory.tried.follow(memory.known);
  use_formats();
  co_await settle();
}

env::awaitable<void> fleet_inputs::read_memory() {
  const std::string path = directory_ + "/" + std::string(fleet_memory::file_name);
  const auto read = [&] { return env::read_file(env_.fs, path, fleet_memory_bytes_max); };
  const auto text = co_await env::offload(env_.loop, read);
  if (!text && text.error().code == errc::not_found) co_return;
  auto read_before = text ? fleet_memory::parse(*text) : result<fleet_memory>(text.error());
  if (read_before) {
    memory = std::move(*read_before);
    on_disk_ = *text;
    co_return;
  }
  if (text) memory.id = salvaged_agent_id(*text);
  std::string what =
      "cannot read the saved fleet state, so fleet inputs are paused until a node sends them again";
  if (memory.id.empty() && how_.id.empty()) {
    what +=
        ". The agent also gets a new ID, and loses the tags that were added with `oklog agents "
        "tag`. Remove the old ID with `oklog agents forget`";
  }
  env_.log.error(what, {{"file", path}, {"err", read_before.error().what}});
}

env::awaitable<void> fleet_inputs::end() {
  memory.tried.end();
  write_again_.reset();
  (void)co_await write_memory();
}

void fleet_inputs::follow(const fleet::orders& said) {
  memory.known = fleet::merged(memory.known, said);
  memory.tried.follow(memory.known);
  use_formats();
}

// A definition that this version cannot read is left out, so that the other formats still apply.
void fleet_inputs::use_formats() {
  if (std::exchange(definitions_, memory.known.formats) == memory.known.formats) return;
  formats_error_.clear();
  std::vector<format_ptr> readable;
  for (const std::string& definition : definitions_) {
    if (result<format_ptr> parsed = parse_format_definition(definition)) {
      readable.push_back(std::move(*parsed));
      continue;
    }
    formats_error_ = "this version of oklog cannot read the cluster's log format " +
                     text_in(parse_json(definition), "name") + ". Upgrade this agent";
  }
  if (const result<> used = formats_.set_cluster_formats(std::move(readable)); !used) {
    formats_error_ = "the cluster's log formats cannot be used: " + used.error().what;
  }
  if (!formats_error_.empty()) env_.log.warn(formats_error_);
}

// Returns false if the fleet state could not be saved.
env::awaitable<bool> fleet_inputs::write_memory() {
  if (directory_.empty()) co_return true;
  const std::string text = memory.text();
  if (text == on_disk_) co_return true;
  const boot_time now = env_.clock.boot();
  if (write_again_ && now < *write_again_) co_return false;
  const std::string name(fleet_memory::file_name);
  const auto write = [&] { return env::write_file(env_.fs, directory_, name, text); };
  const auto written = co_await env::offload(env_.loop, write);
  if (written) {
    on_disk_ = text;
    write_again_.reset();
    error_.clear();
    co_return true;
  }
  write_again_ = now + write_again_after;
  error_ = "new inputs cannot be started because the fleet state cannot be saved: " +
           written.error().what;
  if (const auto times = failures_.note(now)) {
    env_.log.error(
        "cannot save the fleet state, so no new inputs will be started until it can be saved",
        {{"directory", directory_}, {"err", written.error().what}, {"times", times}});
  }
  co_return false;
}

// Returns true if at least one input was refused.
bool fleet_inputs::refuse_forbidden() {
  bool found = false;
  for (const auto& one : memory.tried.to_run()) {
    if (one.is.text.empty() || allowed_.contains(one.is.text)) continue;
    if (allowed_.size() >= texts_kept) allowed_.clear();
    const input::given_input given{one.name, one.is.text};
    const auto allowed = input::check_allowed(given, how_.allow);
    if (allowed) {
      allowed_.insert(one.is.text);
      continue;
    }
    const auto why = allowed.error().code == errc::conflict ? fleet::trials::refusal::not_allowed
                                                            : fleet::trials::refusal::does_not_work;
    const std::string& sentence = allowed.error().what;
    env_.log.warn("refused an input from the fleet", {{"input", one.name}, {"why", sentence}});
    memory.tried.refuse(one.name, why, sentence);
    found = true;
  }
  return found;
}

// Applies the inputs. Returns true if one failed, so another version may have to be tried.
env::awaitable<bool> fleet_inputs::give() {
  std::vector<input::given_input> all;
  for (auto& one : memory.tried.to_run()) all.push_back({one.name, one.is.text});
  if (all == given_ || (!all.empty() && all == impossible_)) co_return false;
  const auto given = co_await how_.inputs->give(all);
  if (given) {
    env_.log.info("applied the fleet's inputs", {{"inputs", all.size()}});
    given_ = std::move(all);
    impossible_.clear();
    co_return false;
  }
  if (given.error().code == errc::cancelled) co_return false;
  impossible_ = std::move(all);
  blame(given.error());
  co_return true;
}

// Records the failure of the input that the error names.
void fleet_inputs::blame(const oklog::error& why) {
  env_.log.warn("a fleet input failed on this machine", {{"why", why.what}});
  const std::string name = cause_value(why, causes::invalid_input, "name");
  if (!name.empty()) memory.tried.refuse(name, fleet::trials::refusal::does_not_work, why.what);
}

// Runs as a separate task, because a reset waits for a spool write and the disk may be full.
env::awaitable<void> fleet_inputs::reset_inputs() {
  while (true) {
    for (const std::string& name : memory.tried.resets_due()) {
      const auto done = co_await how_.inputs->reset(name);
      const auto stopped = co_await env::is_cancelled();
      if (stopped) co_return;
      // The input has not started yet.
      const bool later =
          !done && (done.error().code == errc::busy || done.error().code == errc::not_found);
      if (later) continue;
      if (done) {
        env_.log.info("reading an input again from the beginning", {{"input", name}});
      } else {
        env_.log.warn("cannot read an input again from the beginning",
                      {{"input", name}, {"why", done.error().what}});
      }
      memory.tried.reset_done(name);
      co_await settle();
    }
    (void)co_await over_.wait_for(look_for_resets_each);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
}

env::awaitable<void> fleet_inputs::settle() {
  while (busy_) {
    co_await over_.wait();
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
  busy_ = true;
  for (int step = 0; step < steps_max; ++step) {
    if (refuse_forbidden()) continue;
    const bool written = co_await write_memory();
    const bool changed_meanwhile = written && !directory_.empty() && memory.text() != on_disk_;
    if (changed_meanwhile) continue;
    if (written && memory.tried.wants_note()) {
      memory.tried.noted();
      continue;  // Start over, because this machine may not allow the new version.
    }
    const bool changed = co_await give();
    if (!changed) break;
  }
  busy_ = false;
  over_.notify();
}

env::awaitable<void> fleet_inputs::pass(duration d, std::vector<input::source_status> seen) {
  std::map<std::string, fleet::input_observation, std::less<>> all;
  for (const input::source_status& s : seen) {
    const auto [at, fresh] = all.try_emplace(s.input);
    if (!fresh && s.is_skipped) continue;  // A skipped file does not show that the input works.
    fleet::input_observation& sight = at->second;
    sight.lines += s.lines;
    sight.behind += s.behind;
    sight.failing = (fresh || sight.failing) && !s.error.empty();
    if (sight.error.empty()) sight.error = s.error;
  }
  const bool decided = memory.tried.pass(d, all);
  if (decided || write_again_) co_await settle();
}

std::string fleet_memory::text() const {
  ordered_json j;
  j["id"] = id;
  j["cluster"] = cluster;
  if (adopts) j["adopts"] = true;
  j["nodes"] = nodes;
  j["ingesters"] = ingesters;
  j["orders"] = parse_ordered_json(fleet::to_json(known));
  j["tried"] = parse_ordered_json(tried.to_json());
  return with_checksum(json_text(j, 1) + "\n");
}

result<fleet_memory> fleet_memory::parse(std::string_view text) {
  TRY_LET(const state_text checked, verify_checksum(text));
  const ordered_json j = parse_ordered_json(checked.json);
  if (!j.contains("orders") || !j.contains("tried")) {
    return fail(errc::corruption, "not a JSON object with orders");
  }
  fleet_memory out;
  out.id = text_in(j, "id");
  out.cluster = text_in(j, "cluster");
  out.adopts = flag_in(j, "adopts");
  out.nodes = texts_in(j, "nodes");
  out.ingesters = texts_in(j, "ingesters");
  TRY_LET(out.known, fleet::parse_orders(j["orders"].dump()));
  TRY_LET(out.tried, fleet::trials::parse(j["tried"].dump()));
  return out;
}

}  // namespace oklog::node
