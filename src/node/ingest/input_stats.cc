#include "node/ingest/input_stats.h"

#include <algorithm>
#include <utility>

#include "node/access/refusals.h"
#include "oklog/base/text.h"
#include "oklog/loss/report.h"
#include "oklog/query/terminal.h"

namespace oklog::node {
namespace {

constexpr duration part_length = std::chrono::seconds(10);
constexpr duration clean_every = std::chrono::minutes(1);
constexpr std::string_view other_names = "others";

std::int64_t part_at(boot_time t) {
  return t.time_since_epoch() / part_length;
}

std::optional<duration> ago(const std::optional<boot_time>& t, boot_time now) {
  return t ? std::optional(now - *t) : std::nullopt;
}

}  // namespace

void recent_rate::add(std::uint64_t n, boot_time now) {
  if (since_ == boot_time{}) since_ = now;
  const std::int64_t part = part_at(now);
  const std::int64_t passed = std::min<std::int64_t>(part - part_, parts);
  for (std::int64_t i = 1; i <= passed; ++i) {
    counts_[static_cast<std::size_t>(part_ + i) % parts] = 0;
  }
  part_ = std::max(part_, part);
  counts_[static_cast<std::size_t>(part_) % parts] += n;
}

double recent_rate::per_second(boot_time now) const {
  const std::int64_t part = part_at(now);
  std::uint64_t n = 0;
  for (std::int64_t i = 0; i < static_cast<std::int64_t>(parts); ++i) {
    const std::int64_t p = part_ - i;
    if (p >= 0 && part - p < static_cast<std::int64_t>(parts)) {
      n += counts_[static_cast<std::size_t>(p) % parts];
    }
  }
  const boot_time oldest = boot_time(part_length * (part - static_cast<std::int64_t>(parts) + 1));
  const double over = in_seconds(now - std::max(since_, oldest));
  return static_cast<double>(n) / std::max(over, 1.0);
}

input_stats::input& input_stats::of(std::string_view name) {
  name = name.substr(0, name_bytes_max);
  auto found = inputs_.find(name);
  if (found != inputs_.end()) return found->second;
  if (inputs_.size() >= inputs_max) name = other_names;
  input& in = inputs_[std::string(name)];
  const metric_labels by{{"input", std::string(name)}};
  in.lines = registry_.make_counter("oklog_input_lines_total", "Lines received, by input.", by);
  in.bytes =
      registry_.make_counter("oklog_input_bytes_total", "Bytes of text received, by input.", by);
  in.refused = registry_.make_counter(
      "oklog_input_refused_total",
      "Requests, messages and lines that an input refused. oklog status shows the reasons.", by);
  return in;
}

input_stats::peer& input_stats::of(input& in, std::string_view from) {
  from = from.substr(0, name_bytes_max);
  const boot_time now = env_.clock.boot();
  auto known = in.peers.find(from);
  if (known == in.peers.end()) {
    if (peers_ >= peers_max && now - cleaned_ >= clean_every) forget_old();
    if (peers_ >= peers_max) from = other_names;
    const auto [at, added] = in.peers.try_emplace(std::string(from));
    peers_ += added ? 1 : 0;
    known = at;
  }
  known->second.heard = now;
  return known->second;
}

void input_stats::forget_old() {
  const boot_time now = env_.clock.boot();
  cleaned_ = now;
  peers_ = 0;
  for (auto& [name, in] : inputs_) {
    std::erase_if(in.peers, [&](const auto& one) { return now - one.second.heard >= remembered; });
    peers_ += in.peers.size();
  }
}

void input_stats::note(std::string_view input, const sender_id& from, std::uint64_t lines,
                       std::uint64_t bytes) {
  if (lines == 0) return;
  known_.note_delivery(input, from);
  const boot_time now = env_.clock.boot();
  auto& in = of(input);
  peer& p = of(in, from.shown());
  in.all_lines += lines;
  in.recent.add(lines, now);
  in.last = now;
  in.lines.add(static_cast<double>(lines));
  in.bytes.add(static_cast<double>(bytes));
  p.lines += lines;
  p.recent.add(lines, now);
  p.last = now;
  p.address = from.ip;
}

void input_stats::note_refused(std::string_view input, const sender_id& from, std::string_view why,
                               rejection how, std::uint64_t lines) {
  // A sender that keeps retrying is told to wait, but the operator must fix its token.
  if (why == denied::too_many_attempts.sentence) why = "the token is invalid, expired or revoked";
  known_.note_rejection(input, from, why, how, lines);
  const std::uint64_t entries = std::max<std::uint64_t>(lines, 1);
  auto& in = of(input);
  peer& p = of(in, from.shown());
  in.all_refused += entries;
  in.refused.add(static_cast<double>(entries));
  p.refused += entries;
  p.error = why.substr(0, error_bytes_max);
  p.error_at = p.heard;
}

void input_stats::note_tls_failure(const env::tls_failure& failure) {
  const auto found = port_names_.find(failure.port);
  if (found == port_names_.end()) return;
  const std::string& name = found->second;
  const sender_id from{failure.client.ip};
  // A client of an HTTP port may not be a sender, and a health check may abandon its handshake.
  if (name == api_port_name || name == otlp_port_name) {
    return known_.note_rejection(name, from, failure.reason, rejection::handshake, 0);
  }
  note_refused(name, from, failure.reason,
               failure.abandoned ? rejection::handshake : rejection::connection);
}

void input_stats::report(loss::kind_code code, std::string_view input, const sender_id& from,
                         std::uint64_t lines, named_values values) {
  loss::event e{.subject = excerpt(from.shown()), .lines = lines, .topic = from.topic};
  values.emplace("sender", e.subject);
  values.emplace("input", input);
  e.values = std::move(values);
  loss::report(env_, code, std::move(e));
}

void input_stats::note_cut_labels(std::string_view input, const sender_id& from,
                                  const std::vector<std::string>& names) {
  const std::string list = join_with(names, ", ");
  if (!list.empty()) report("labels_cut", input, from, 0, {{"labels", list}});
}

void input_stats::note_open(std::string_view input) {
  of(input);
}

void input_stats::note_connected(std::string_view input, int change) {
  of(input).connected += change;
}

api::input_status input_stats::status_of(const std::string& name, const input& in) const {
  const boot_time now = env_.clock.boot();
  api::input_status s;
  s.name = name;
  s.connected = static_cast<std::uint64_t>(std::max<std::int64_t>(0, in.connected));
  s.lines = in.all_lines;
  s.refused = in.all_refused;
  s.lines_a_second = in.recent.per_second(now);
  s.last = ago(in.last, now);
  for (const auto& [from, p] : in.peers) {
    if (now - p.heard >= remembered) continue;
    ++s.senders;
    s.peers.push_back({from, p.lines, p.recent.per_second(now), ago(p.last, now), p.refused,
                       p.error, ago(p.error_at, now), p.address});
  }
  const auto since = [](const std::optional<duration>& d) { return d.value_or(duration::max()); };
  std::stable_sort(s.peers.begin(), s.peers.end(), [&](const auto& a, const auto& b) {
    return std::pair(since(a.error_ago), since(a.last)) <
           std::pair(since(b.error_ago), since(b.last));
  });
  if (s.peers.size() > peers_told) s.peers.resize(peers_told);
  return s;
}

std::vector<api::input_status> input_stats::now() const {
  std::vector<api::input_status> all;
  for (const auto& [name, in] : inputs_) all.push_back(status_of(name, in));
  return all;
}

void tracked_sender::note_cut_off() {
  book_.report("line_cut_off", input_, from_, 0);
}

void tracked_sender::note_lines(const ingest::line_source& source, std::uint64_t bytes) {
  const auto increase = [](std::uint64_t& counted, std::uint64_t total) {
    return total > counted ? total - std::exchange(counted, total) : 0;
  };
  // A long line is rejected when it begins, but `lines()` counts it only when it ends.
  const std::uint64_t accepted =
      increase(accepted_, source.lines() - std::min(source.lines(), source.forbidden()));
  note(accepted, bytes);
  if (const std::uint64_t n = increase(split_, source.split())) {
    book_.report("lines_split", input_, from_, n);
  }
  if (const std::uint64_t n = increase(forbidden_, source.forbidden())) {
    book_.note_refused(input_, from_,
                       "you do not have permission to write to the topics of these lines",
                       accepted > 0 ? rejection::partial : rejection::whole, n);
  }
}

}  // namespace oklog::node
