#include "oklog/loss/log.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "loss/slot.h"
#include "oklog/base/json_fields.h"
#include "oklog/base/utf8.h"
#include "oklog/env/task_group.h"
#include "oklog/loss/kinds.h"

namespace oklog::loss {
namespace {

constexpr const char* file_name = "losses.json";
constexpr const char* damaged_suffix = ".damaged";
constexpr std::uint64_t file_bytes_max = std::uint64_t{32} * 1024 * 1024;
constexpr duration save_changes_every = std::chrono::seconds(10);
constexpr duration log_kind_every = std::chrono::seconds(10);
constexpr duration log_entry_every = std::chrono::minutes(10);
constexpr duration dismissal_delay = std::chrono::seconds(10);
constexpr std::size_t name_bytes_max = 256;
// This limits the names and values of an entry together.
constexpr std::size_t values_bytes_max = 1000;
constexpr std::size_t value_bytes_max = 750;

constexpr json_struct summed_entry_json([](auto& f, auto& s) {
  f("key", s.key);
  f("lines", s.lines);
  f("times", s.times);
});
// These members are saved next to those of the slot's entry.
constexpr json_struct saved_slot_json([](auto& f, auto& s) {
  f.optional("summed", s.summed, summed_entry_json);
});

// Keeps both ends of a long text, because paths and error messages often differ only at the end.
std::string shortened(std::string_view text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return std::string(text);
  constexpr std::string_view gap = "...";
  const std::size_t half = (std::max(bytes_max, gap.size()) - gap.size()) / 2;
  return std::string(text.substr(0, half)).append(gap).append(text.substr(text.size() - half));
}

void limit_size(entry& e) {
  for (std::string* text : {&e.subject, &e.topic, &e.agent, &e.host}) {
    // Otherwise a subject would change when it is saved as JSON, and then get a second entry.
    *text = with_replacements(shortened(*text, name_bytes_max));
  }
  std::size_t room = values_bytes_max;
  for (const auto& [key, value] : std::exchange(e.values, {})) {
    if (key.size() >= room) continue;
    room -= key.size();
    const std::size_t size = std::min({value.size(), room, value_bytes_max});
    e.values.emplace(key, shortened(value, size));
    room -= size;
  }
  if (e.reasons.size() > reasons_max) e.reasons.resize(reasons_max);
  for (reason_count& r : e.reasons) r.text = shortened(r.text, value_bytes_max);
}

entry entry_of(kind_code code, event from, wall_time now) {
  entry e;
  e.code = code.row().code;
  e.subject = std::move(from.subject);
  e.topic = std::move(from.topic);
  e.id = static_cast<std::uint64_t>(unix_ms(now));
  e.values = std::move(from.values);
  e.lines = from.lines;
  e.uncounted = from.lines == 0;
  e.times = 1;
  e.to = from.to.value_or(now);
  e.from = std::min(from.from.value_or(now), e.to);
  e.began = e.last = now;
  limit_size(e);
  return e;
}

bool has_same_subject(const entry& a, const entry& b) {
  return std::tie(a.code, a.agent, a.subject, a.topic, a.overflow) ==
             std::tie(b.code, b.agent, b.subject, b.topic, b.overflow) &&
         subject_id_of(a) == subject_id_of(b);
}

// `since` is the time at which the entry's current series of events began.
bool is_silenced(const entry& e, wall_time since, const std::vector<dismissal>& all) {
  return std::ranges::any_of(all, [&](const auto& d) { return d.covers(e) && since <= d.at; });
}

bool is_same_agent_entry(const entry& known, const entry& sent) {
  if (std::tie(known.code, known.subject, known.overflow) !=
      std::tie(sent.code, sent.subject, sent.overflow)) {
    return false;
  }
  if (known.agent == sent.agent) return known.id == sent.id || known.held;
  // A token must not replace an entry of a topic to which it may not write.
  return !known.held && (known.topic.empty() || known.topic == sent.topic) &&
         is_resent_copy(sent, known);
}

// Returns true if the agent has moved `known` to one of the overflow entries in its report.
bool is_summed_up_by_agent(const entry& known, const std::vector<entry>& report) {
  // The agent's estimate of the clock offset changes between reports.
  constexpr duration slack = std::chrono::seconds(5);
  const auto includes_it = [&](const entry& e) {
    return e.overflow && e.agent == known.agent && e.code == known.code &&
           e.began - slack <= known.began && known.last - slack <= e.last;
  };
  const auto repeats_it = [&](const entry& e) { return is_same_agent_entry(known, e); };
  return !known.overflow && std::ranges::any_of(report, includes_it) &&
         std::ranges::none_of(report, repeats_it);
}

bool is_absent(env::filesystem& fs, const std::string& path) {
  const auto opened = fs.open_read(path);
  return !opened && opened.error().code == errc::not_found;
}

struct saved_slots {
  std::vector<slot> slots;
  std::string failure;  // Empty if the whole file was read.
  bool has_damaged_copy = false;
};

saved_slots load_slots(env::filesystem& fs, const std::string& path) {
  saved_slots saved;
  const auto text = env::read_file(fs, path, file_bytes_max);
  if (!text && text.error().code == errc::not_found) {
    saved.has_damaged_copy = !is_absent(fs, path + damaged_suffix);
    if (saved.has_damaged_copy) saved.failure = "it was damaged, and has not been saved since";
    return saved;
  }
  const json all = parse_json(text ? *text : "");
  if (!member_in(all, "losses").is_array()) {
    saved.failure = text ? "it is not valid" : text.error().what;
  }
  for (const json& one : list_in(all, "losses")) {
    slot loaded;
    if (read_entry(one, loaded.e) && find_kind(loaded.e.code) != nullptr &&
        saved_slot_json.read(one, loaded)) {
      saved.slots.push_back(std::move(loaded));
    } else {
      saved.failure = "some of its entries are invalid, or come from a newer version";
    }
  }
  if (!saved.failure.empty())
    saved.has_damaged_copy = fs.rename(path, path + damaged_suffix).has_value();
  return saved;
}

void log_entry(logger& to, const entry& e, std::uint64_t events) {
  to.warn(sentence_of(e), {{"kind", e.code}, {"events", events}, {"advice", remedy_of(e)}});
}

}  // namespace

bool dismissal::covers(const entry& e) const {
  return !e.held && (code.empty() || code == e.code) &&
         (subject.empty() || subject == e.subject || subject == e.host ||
          subject == subject_id_of(e));
}

void report(const env::environment& env, kind_code code, event e) {
  if (env.losses != nullptr) return env.losses->report(code, std::move(e));
  log_entry(env.log, entry_of(code, std::move(e), env.clock.now()), 1);
}

void report_end(const env::environment& env, kind_code code, std::string_view subject) {
  if (env.losses != nullptr) env.losses->report_end(code, subject);
}

stall::stall(const env::environment& env, kind_code code) : env_(env), code_(code) {
  if (env_.losses != nullptr) env_.losses->stalls_.push_back(this);
}

stall::~stall() {
  if (env_.losses != nullptr) std::erase(env_.losses->stalls_, this);
}

void stall::begin(event e) {
  const auto [at, is_new] = subjects_.try_emplace(e.subject);
  if (is_new) at->second.since = env_.clock.boot() - e.lasted;
  if (is_new && env_.losses == nullptr) report(env_, code_, e);
  at->second.details = std::move(e);
}

void stall::assign(std::vector<event> all) {
  std::map<std::string, state> before = std::exchange(subjects_, {});
  for (event& e : all) {
    subjects_.insert(before.extract(e.subject));
    begin(std::move(e));
  }
}

log::log(const env::environment& env, metrics_registry& registry) : env_(env), saved_(env.loop) {
  for (const kind& k : all_kinds()) {
    const metric_labels by{{"kind", std::string(k.code)}};
    counters_[std::string(k.code)] = {
        registry.make_counter(
            "oklog_loss_events_total",
            "Events in which lines were lost, skipped, rejected, altered or stalled.", by),
        registry.make_counter("oklog_loss_lines_total",
                              "Lines that those events affected, if their number is known.", by)};
  }
}

log::~log() {
  for (stall* holder : stalls_) holder->env_.losses = nullptr;
}

env::environment log::environment(env::environment e) {
  e.losses = this;
  return e;
}

void log::count(const entry& e) {
  counters& of_kind = counters_.at(e.code);
  of_kind.events.add();
  of_kind.lines.add(static_cast<double>(e.lines));
}

void log::report(kind_code code, event from) {
  const boot_time now = env_.clock.boot();
  const boot_time since = now - from.lasted;
  const entry e = entry_of(code, std::move(from), env_.clock.now());
  count(e);
  const std::uint64_t events = state_.with([&](state& s) {
    slot added{e, since, now, now + code.row().ends_after};
    const auto is_same = [&e](const slot& one) { return has_same_subject(one.e, e); };
    const auto known = std::find_if(s.slots.rbegin(), s.slots.rend(), is_same);
    if (known != s.slots.rend() && std::exchange(known->until, {}) > now) {
      added.since = std::min(since, known->since);
      added.silenced = known->silenced;
    }
    added.silenced |= is_silenced(e, e.last - (now - added.since), s.dismissals);
    const bool continues = known != s.slots.rend() && e.last - known->e.last <= episode_gap &&
                           !is_dismissed(known->e, s.dismissals);
    // A condition that goes on for days, such as a drop rule, must not fill the process's log.
    if (continues) added.logged = known->logged;
    const bool is_due = !added.logged || now - *added.logged >= log_entry_every;
    const std::uint64_t unlogged =
        is_due ? s.log_rates.try_emplace(e.code, log_kind_every).first->second.note(now) : 0;
    if (unlogged > 0) added.logged = now;
    if (continues) {
      added.e = std::move(known->e);
      added.e.add(e);
      *known = std::move(added);
    } else {
      insert_slot(s.slots, std::move(added), s.dismissals, env_.clock);
    }
    if (is_remembered(e)) s.changed = true;
    // A flood of subjects must not cause a write every second.
    s.has_new_entry |= !continues && s.slots.size() < entries_per_kind_max;
    return unlogged;
  });
  if (events > 0) log_entry(env_.log, e, events);
}

void log::report_end(kind_code code, std::string_view subject) {
  state_.with([&](state& s) {
    for (slot& one : s.slots) {
      if (one.e.code == code.row().code && one.e.subject == subject && one.e.agent.empty())
        one.until = {};
    }
  });
}

void log::accept(const std::string& agent, const std::string& host, std::vector<entry> all) {
  const boot_time now = env_.clock.boot();
  std::erase_if(all, [](const entry& e) {
    const kind* const k = find_kind(e.code);
    return k == nullptr || k->origin != origin::agent;
  });
  for (entry& e : all) {
    e.agent = agent;
    e.host = host.empty() ? std::string(agent_id_of(e)) : host;
    e.nodes.clear();
    e.last = std::clamp(e.last, wall_time{}, env_.clock.now());
    e.began = std::clamp(e.began, wall_time{}, e.last);
    e.lasted = std::min(e.lasted, env_.clock.now().time_since_epoch());
    limit_size(e);
  }
  state_.with([&](state& s) {
    for (slot& one : s.slots) {
      if (one.e.agent == agent) one.until = {};
    }
    std::erase_if(s.slots, [&](const slot& one) {
      return one.e.agent == agent && is_summed_up_by_agent(one.e, all);
    });
    for (const entry& e : all) {
      slot added{e, now - e.lasted, now, e.ongoing ? now + 3 * agents_repeat_every : boot_time{}};
      added.silenced = is_silenced(e, env_.clock.now() - e.lasted, s.dismissals);
      const auto known = std::ranges::find_if(
          s.slots, [&](const slot& one) { return is_same_agent_entry(one.e, e); });
      const bool is_saved = is_remembered(e) && !is_dismissed(e, s.dismissals);
      if (known != s.slots.end()) {
        s.changed |= is_saved && known->e.times != e.times;
        *known = std::move(added);
      } else if (slot* const sum = is_saved ? overflow_with(s.slots, e) : nullptr) {
        const std::uint64_t times = sum->e.times;
        add_to_overflow(*sum, std::move(added), now);
        s.changed |= sum->e.times != times;
      } else {
        s.changed |= is_saved;
        insert_slot(s.slots, std::move(added), s.dismissals, env_.clock);
      }
    }
  });
}

void log::set_dismissals(std::vector<dismissal> all) {
  state_.with([&](state& s) {
    for (slot& one : s.slots) {
      const wall_time since = env_.clock.now() - (env_.clock.boot() - one.since);
      one.silenced |= is_silenced(one.e, since, all);
      // An event that came while the dismissal was on its way must not keep the earlier ones
      // listed.
      const auto is_just_after = [&e = one.e](const dismissal& d) {
        return d.covers(e) && e.began <= d.at && d.at < e.last && e.last - d.at < dismissal_delay;
      };
      if (one.e.agent.empty() && !one.e.overflow && std::ranges::any_of(all, is_just_after)) {
        one.e.from = one.e.to = one.e.began = one.e.last;
        one.e.lines = 0;
        one.e.times = 1;
        one.e.reasons.clear();
        one.e.uncounted = s.changed = true;
      }
    }
    s.dismissals = std::move(all);
  });
}

slot log::slot_of(const stall& holder, const stall::state& held) const {
  const boot_time now = env_.clock.boot();
  slot s{entry_of(holder.code_, held.details, env_.clock.now()), held.since, now, boot_time::max()};
  s.e.held = true;
  s.e.id = 0;
  s.e.began -= now - held.since;
  if (!held.details.from) s.e.from = std::min(s.e.began, s.e.to);
  return s;
}

std::vector<entry> log::entries() {
  std::vector<slot> slots = state_.with([](const state& s) {
    std::vector<slot> shown = s.slots;
    std::erase_if(shown, [&s](const slot& one) { return is_dismissed(one.e, s.dismissals); });
    return shown;
  });
  for (const stall* holder : stalls_) {
    for (const auto& [subject, held] : holder->subjects_) {
      insert_slot(slots, slot_of(*holder, held), {}, env_.clock);
    }
  }
  std::vector<entry> all;
  for (slot& s : slots) {
    entry& e = s.e;
    e.ongoing = s.until > env_.clock.boot();
    e.lasted = e.ongoing ? s.heard - s.since : duration::zero();
    const auto& threshold = kind_of(e).problem_after;
    e.problem = e.ongoing && !s.silenced && threshold && e.lasted >= *threshold;
    const bool is_recent = is_remembered(e) && env_.clock.now() - e.last <= remembered_for;
    if (e.ongoing || is_recent) all.push_back(std::move(e));
  }
  std::ranges::stable_sort(all, std::greater(),
                           [](const entry& e) { return std::tie(e.problem, e.last); });
  return all;
}

env::awaitable<void> log::open(std::string dir) {
  const std::string path = dir + "/" + file_name;
  const auto load = [&] { return load_slots(env_.fs, path); };
  saved_slots saved = co_await env::offload(env_.loop, load);
  dir_ = std::move(dir);
  state_.with([&](state& s) {
    std::ranges::move(std::exchange(s.slots, {}), std::back_inserter(saved.slots));
    for (slot& one : saved.slots) insert_slot(s.slots, std::move(one), {}, env_.clock);
  });
  if (saved.failure.empty()) co_return;
  env_.log.warn("cannot read the loss log, so the status omits earlier losses",
                {{"path", path}, {"err", saved.failure}});
  event damage{.subject = path};
  if (saved.has_damaged_copy) damage.values = {{"copy", path + damaged_suffix}};
  report("loss_log_damaged", std::move(damage));
  report_end("loss_log_damaged", path);
  co_await flush();
}

// An agent cannot be told to dismiss entries, so deleting the damaged file has that effect.
env::awaitable<void> log::forget_deleted_damage() {
  const auto has_copy = [](const slot& one) {
    return one.e.agent.empty() && one.e.values.contains("copy") && is_sign_of_damage(one.e);
  };
  const auto is_listed = [&](const state& s) { return std::ranges::any_of(s.slots, has_copy); };
  if (!state_.with(is_listed)) co_return;
  const std::string path = dir_ + "/" + file_name + damaged_suffix;
  const auto look = [&] { return is_absent(env_.fs, path); };
  const bool is_deleted = co_await env::offload(env_.loop, look);
  if (!is_deleted) co_return;
  state_.with([&](state& s) {
    std::erase_if(s.slots, has_copy);
    s.changed = s.has_new_entry = true;
  });
}

env::awaitable<void> log::tick() {
  const boot_time now = env_.clock.boot();
  for (stall* holder : stalls_) {
    const duration threshold = holder->code_.row().problem_after.value_or(duration::zero());
    std::uint64_t due = 0;
    entry example;
    for (auto& [subject, held] : holder->subjects_) {
      if (now - held.since < threshold || std::exchange(held.logged, true)) continue;
      example = slot_of(*holder, held).e;
      count(example);
      ++due;
    }
    if (due > 0) log_entry(env_.log, example, due);
  }
  co_await forget_deleted_damage();
  const bool is_urgent = state_.with([](const state& s) { return s.has_new_entry; });
  if ((is_urgent && !save_failed_) || now - saved_at_ >= save_changes_every) co_await flush();
}

env::awaitable<void> log::flush() {
  while (saving_) {
    co_await saved_.wait();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
  }
  if (dir_.empty()) co_return;
  const std::string text = state_.with([](state& s) {
    s.has_new_entry = false;
    if (!std::exchange(s.changed, false)) return std::string();
    ordered_json all = {{"losses", ordered_json::array()}};
    for (const slot& one : s.slots) {
      if (!is_remembered(one.e)) continue;
      ordered_json& saved = all["losses"].emplace_back(to_json(one.e));
      if (!one.summed.empty()) saved.update(saved_slot_json.write(one));
    }
    return json_text(all) + "\n";
  });
  if (text.empty()) co_return;
  saving_ = true;
  const auto write = [&] { return env::write_file(env_.fs, dir_, file_name, text); };
  const auto written = co_await env::offload(env_.loop, write);
  saving_ = false;
  saved_.notify();
  saved_at_ = env_.clock.boot();
  if (!written) state_.with([](state& s) { s.changed = true; });
  if (!std::exchange(save_failed_, !written) && !written) {
    env_.log.warn("cannot save the loss log, so a restart would forget recent losses",
                  {{"err", written.error().what}});
  }
}

}  // namespace oklog::loss
