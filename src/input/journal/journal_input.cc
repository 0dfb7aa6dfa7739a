#include "input/journal/journal_input.h"

#include <algorithm>

#include "input/report_loss.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/input/agent_formats.h"

namespace oklog::input {
namespace {

// If this many streams are open, all of them are closed and then reopened as needed.
constexpr std::size_t journal_streams_max = 1000;
// The time that may pass between journald timestamping an entry and writing it.
constexpr duration writing_takes = std::chrono::seconds(1);
constexpr duration formats_checked_every = std::chrono::milliseconds(250);

// Returns the name of the state that holds journal_settings::earlier_rule_until for an input.
std::string earlier_rule_state(const std::string& input_name) {
  return "joining:" + input_name;
}

journal_settings journal_settings_of(const sink& to, const std::string& input_name) {
  const auto until = to.states().find(earlier_rule_state(input_name));
  return {to.formats().known(), to.formats().keeps_old_defaults(), to.defaults().labels,
          until != to.states().end() ? parse_number<std::uint64_t>(until->second).value_or(0) : 0};
}

}  // namespace

journal_input::journal_input(env::environment env, const std::string& place, starter start,
                             std::vector<std::string> names, std::optional<std::string> topic)
    : env_(env),
      name_("journal:" + place + "#"),
      start_(std::move(start)),
      names_(std::move(names)),
      topic_(std::move(topic)) {
  for (const std::string& name : names_) by_name_.try_emplace(name);
  status_.name = "systemd journal" + (place.empty() ? "" : " " + place);
}

std::vector<source_status> journal_input::status() const {
  std::vector<source_status> out;
  for (const auto& [name, count] : by_name_) {
    source_status& now = out.emplace_back(status_);
    if (!name.empty()) now.name += " (" + name + ")";
    now.input = name;
    now.lines = count.lines;
    now.bytes = count.bytes;
    if (source_) now.behind = source_->waiting();
  }
  for (const skipped_journal& one : skipped_) {
    source_status& s = out.emplace_back();
    s.name = one.path;
    s.input = names_.front();
    (one.is_error ? s.error : s.note) = "skipped: " + one.why;
    s.is_skipped = !one.is_error;
  }
  for (const auto& [name, is_known] : is_format_known_) {
    if (is_known) continue;
    source_status& s = out.emplace_back();
    s.name = status_.name;
    s.input = names_.front();
    s.is_warning = true;
    s.note = "this agent does not know the log format " + name +
             ", so it cannot join that format's entries. Correct the name, or define the format";
  }
  return out;
}

std::uint64_t journal_input::read_until_ms() const {
  if (!reached_) return 0;
  const duration ago = env_.clock.boot() - *reached_ + writing_takes;
  return static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(env_.clock.now() - ago), 0));
}

journal_cursors journal_input::places_in(const sink& to) const {
  journal_cursors out;
  const auto& states = to.states();
  for (auto at = states.lower_bound(name_); at != states.end() && at->first.starts_with(name_);
       ++at) {
    const std::string machine = at->first.substr(name_.size());
    if (machine.find('#') == machine.npos) out.emplace(machine, at->second);
  }
  return out;
}

env::awaitable<result<mark>> journal_input::forget_places(sink& to) {
  journal_cursors places = places_in(to);
  if (places.empty()) places.emplace("", "");
  mark last = 0;
  for (const auto& [machine, cursor] : places) {
    const std::span<const piece> none;
    position beginning{name_ + machine, std::string(journal_beginning)};
    CO_TRY_LET(last, co_await to.add(0, none, std::move(beginning)));
  }
  co_return last;
}

env::awaitable<result<>> journal_input::run(sink& to) {
  if (!to.states().contains(earlier_rule_state(name_))) {
    std::uint64_t until = 0;
    for (const auto& [machine, cursor] : places_in(to)) {
      until = std::max(until, cursor_usec(cursor).value_or(0));
    }
    const std::span<const piece> none;
    position boundary{earlier_rule_state(name_), std::to_string(until)};
    CO_TRY(co_await to.add(0, none, std::move(boundary)));
  }
  CO_TRY_LET(source_, start_(places_in(to)));
  formats_fingerprint_ = to.formats().fingerprint();
  if (const result<> started = source_->start(journal_settings_of(to, name_)); !started) {
    source_.reset();
    co_return started.error();
  }
  env::task_group tasks(env_.loop);
  tasks.spawn(follow_formats(&to));
  result<> ended = co_await take_news(to);
  tasks.stop();
  co_await tasks.join();
  close_streams(to);
  const auto stop = [this] { source_->stop(); };
  co_await env::offload(env_.loop, stop);
  source_.reset();
  if (!ended && ended.error().code != errc::cancelled) co_return ended.error();
  co_return result<>{};
}

env::awaitable<void> journal_input::follow_formats(const sink* to) {
  while (true) {
    co_await env_.loop.sleep(formats_checked_every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    for (auto& [name, is_known] : is_format_known_) {
      is_known = to->formats().known().find(name) != nullptr;
    }
    if (formats_fingerprint_ == to->formats().fingerprint()) continue;
    formats_fingerprint_ = to->formats().fingerprint();
    source_->configure(journal_settings_of(*to, name_));
  }
}

env::awaitable<result<>> journal_input::take_news(sink& to) {
  while (true) {
    const std::vector<journal_event> some = co_await source_->news();
    if (some.empty()) co_return result<>{};
    for (std::size_t at = 0; at < some.size();) {
      const journal_event& next = some[at];
      if (next.is == journal_event::kind::record) {
        CO_TRY_LET(at, co_await add_run(to, some, at));
        continue;
      }
      if (next.is == journal_event::kind::passed) {
        const std::span<const piece> none;
        position after{name_ + next.machine, next.cursor};
        const auto noted = co_await to.add(0, none, std::move(after));
        if (!noted) co_return noted.error();
      } else {
        note(to, next);
      }
      ++at;
    }
  }
}

env::awaitable<result<std::size_t>> journal_input::add_run(sink& to,
                                                           const std::vector<journal_event>& news,
                                                           std::size_t at) {
  const journal_event& first = news[at];
  std::vector<piece> pieces;
  std::size_t bytes = 0;
  for (; at < news.size(); ++at) {
    const journal_event& n = news[at];
    const bool joins = n.is == journal_event::kind::record && n.record.from == first.record.from &&
                       n.machine == first.machine;
    if (!joins || (!pieces.empty() && bytes + n.record.text.size() + 1 > sink::add_bytes_max))
      break;
    bytes += n.record.text.size() + 1;
    piece p;
    p.text = n.record.text;
    p.ms = n.record.ms;
    p.number = n.record.number;
    pieces.push_back(p);
    if (const journal_loss& l = n.record.loss; l.code) {
      const wall_time when = from_unix_ms(static_cast<std::int64_t>(p.ms));
      report_loss(env_, to, *l.code, {l.subject, l.lines, n.record.from->topic, when, when});
    }
  }
  position after{name_ + first.machine, news[at - 1].cursor};
  const stream_number stream = stream_of(to, first.record.from);
  const result<mark> added = co_await to.add(stream, pieces, std::move(after));
  if (!added) co_return added.error();
  counts& of_rule = by_name_[names_.at(first.record.rule)];
  of_rule.lines += pieces.size();
  of_rule.bytes += bytes;
  co_return at;
}

stream_number journal_input::stream_of(sink& to, const origin_ptr& from) {
  if (const auto known = streams_.find(from.get()); known != streams_.end()) {
    return known->second.number;
  }
  if (streams_.size() >= journal_streams_max) close_streams(to);
  const stream_number number = to.open(*from);
  streams_.emplace(from.get(), open_stream{from, number});
  return number;
}

void journal_input::close_streams(sink& to) {
  for (const auto& [from, stream] : streams_) to.close(stream.number);
  streams_.clear();
}

void journal_input::report_gap(const sink& to, loss::event gap, const std::string& reason) {
  gap.values["reason"] = reason;
  if (!topic_) return loss::report(env_, "journal_gap", std::move(gap));
  gap.topic = *topic_;
  report_loss(env_, to, "journal_gap", std::move(gap));
}

void journal_input::note(const sink& to, const journal_event& news) {
  switch (news.is) {
    case journal_event::kind::opened:
      if (!broken_.empty()) env_.log.info("resumed reading the journal", {{"of", status_.name}});
      broken_.clear();
      break;
    case journal_event::kind::missing:
      report_gap(to, {status_.name, news.missing, "", news.from, news.to}, news.text);
      break;
    case journal_event::kind::trouble:
      trouble_ = news.text;
      if (trouble_.empty()) break;
      env_.log.warn("part of the journal cannot be read",
                    {{"of", status_.name}, {"err", trouble_}});
      break;
    case journal_event::kind::skipped:
      for (const skipped_journal& one : news.skipped) {
        if (std::ranges::count(skipped_, one) > 0) continue;
        if (one.is_error) {
          report_gap(to, {.subject = one.path}, one.why);
        } else {
          env_.log.warn("skipping a journal", {{"path", one.path}, {"why", one.why}});
        }
      }
      skipped_ = news.skipped;
      break;
    case journal_event::kind::broken:
      // Log only when the error changes, not on every retry.
      if (broken_ != news.text) {
        env_.log.warn("cannot read the journal; retrying",
                      {{"of", status_.name}, {"err", news.text}});
      }
      broken_ = news.text;
      break;
    case journal_event::kind::reached:
      if (trouble_.empty()) reached_ = news.at;
      break;
    case journal_event::kind::record:
    case journal_event::kind::passed:
      break;
  }
  // Prefer the access problem, because it is the likely cause of any read error.
  status_.error = trouble_.empty() ? broken_ : trouble_;
}

}  // namespace oklog::input
