#include "oklog/intake/syslog.h"

#include <algorithm>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "intake/syslog_message.h"
#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/intake/delivery.h"
#include "oklog/intake/logfmt.h"
#include "oklog/intake/sender_clock.h"
#include "oklog/query/level.h"

namespace oklog::intake {
namespace {

// The number of programs per hour that get their own stream. Without this limit, programs with a
// changing number in their name would create a stream for each message.
constexpr std::size_t streams_an_hour = 10'000;
constexpr std::uint64_t hour_ns = 3600 * ns_per_second;
constexpr std::size_t clocks_max = 100'000;
// Each connection has its own reader, so the buffer of an unusually long message is not kept.
constexpr std::size_t line_buffer_bytes_max = 4096;

// Returns true for parameters that describe the transport rather than the message.
bool is_of_transport(const syslog_params::param& p) {
  return p.id == "timeQuality" || (p.id == "meta" && p.name == "sequenceId");
}

// Returns true if the severity may apply to all output of a program. `logger` uses "notice", and
// programs that forward standard output and error use "info" and "err" and always add a timestamp.
bool may_be_default(const syslog_message& m) {
  constexpr unsigned err = 3;
  constexpr unsigned notice = 5;
  constexpr unsigned info = 6;
  constexpr unsigned daemon = 3;
  if (m.severity == notice) return true;
  // Libraries also use "err", so it overrides a sentence such as "Note: payment failed".
  const bool is_sentence = m.text.size() > 1 && is_letter(m.text[0]) && m.text[1] >= 'a';
  return m.date &&
         (m.severity == info || (m.severity == err && (m.facility == daemon || !is_sentence)));
}

}  // namespace

struct syslog_reader::memory {
  // The source of a message. Consecutive messages usually have the same source.
  struct program {
    std::string host;
    std::string app;
    std::uint64_t machine = 0;  // A hash of the peer and host.
    std::uint32_t stream = 0;
    bool shared = false;  // If true, programs share the stream, so the line names its own.
  };

  // --- State that is kept across deliveries
  syslog_parse_options terms;
  std::unordered_map<std::uint64_t, sender_clock> clocks;  // Keyed by a hash of machine and host.
  std::unordered_set<std::uint64_t> programs;              // Hashes of this hour's programs.
  std::uint64_t hour = 0;
  std::string fields;  // A buffer for the message's fields.
  std::string name;    // A buffer for a parameter's name.
  std::string value;
  std::string line;  // A buffer for the message together with its fields.

  // --- State for the current delivery
  delivery* to = nullptr;
  std::string peer;
  std::uint64_t now_ns = 0;
  std::int64_t node_zone = 0;                                // In seconds east of UTC.
  std::unordered_map<std::uint64_t, std::uint32_t> streams;  // Keyed by the program's hash.
  std::optional<program> last;

  const program& program_of(const syslog_message& m);
  bool may_have_stream(std::uint64_t hash);
  std::uint32_t stream_of(const program& p, std::uint64_t hash);
  std::uint64_t date(const syslog_message& m, std::uint64_t machine);
  void add_fields(const syslog_message& m);
};

// Returns Unix nanoseconds, or 0 to use the current time. A whole-second timestamp becomes the
// instant in that second that is closest to the arrival time, so that lines stay in order.
std::uint64_t syslog_reader::memory::date(const syslog_message& m, std::uint64_t machine) {
  if (!m.date || !m.date->clock_is_set || terms.dates == syslog_dates::ignored) return 0;
  const date_text& written = m.date->written;
  const auto now = static_cast<std::int64_t>(now_ns / ns_per_second);
  auto at = seconds_of(written, now);
  if (at && written.zone) {
    *at -= std::int64_t{*written.zone} * 60;
  } else if (at) {
    if (clocks.size() >= clocks_max) clocks.clear();
    const sender_clock::reading found = clocks[machine].to_utc(*at, now, node_zone);
    if (found.doubtful) to->count_doubtful_date();
    at = found.utc;
  }
  if (!at || *at <= 0) return 0;
  const auto ns = static_cast<std::uint64_t>(*at) * ns_per_second;
  if (written.finest == date_text::part::fraction) {
    return ns + static_cast<std::uint64_t>(written.ns) % ns_per_second;
  }
  if (terms.dates == syslog_dates::as_written) return ns;
  return std::clamp(now_ns, ns, ns + ns_per_second - 1);
}

bool syslog_reader::memory::may_have_stream(std::uint64_t hash) {
  if (now_ns / hour_ns != hour) {
    hour = now_ns / hour_ns;
    programs.clear();
  }
  if (programs.contains(hash)) return true;
  if (programs.size() >= streams_an_hour) return false;
  programs.insert(hash);
  return true;
}

std::uint32_t syslog_reader::memory::stream_of(const program& p, std::uint64_t hash) {
  const auto known = streams.find(p.shared ? 0 : hash);
  if (known != streams.end()) return known->second;
  std::vector<label> labels;
  if (!p.shared && !p.host.empty()) labels.push_back({std::string(host_label), p.host});
  if (!p.shared && !p.app.empty()) {
    labels.push_back({std::string(source_label), p.app});
    labels.push_back({"app", p.app});
  }
  labels.insert(labels.end(), terms.labels.begin(), terms.labels.end());
  const std::uint32_t stream = to->open_stream(std::move(labels));
  streams.emplace(p.shared ? 0 : hash, stream);
  return stream;
}

const syslog_reader::memory::program& syslog_reader::memory::program_of(const syslog_message& m) {
  if (last && last->host == m.host && last->app == m.app) return *last;
  program p;
  p.host = m.host;
  p.app = m.app;
  p.machine = xxh3_64(m.host, xxh3_64(peer));
  const std::uint64_t hash = xxh3_64(m.app, p.machine);
  p.shared = !may_have_stream(hash);
  p.stream = stream_of(p, hash);
  return last.emplace(std::move(p));
}

void syslog_reader::memory::add_fields(const syslog_message& m) {
  // Do not append the PID to a JSON message, so that the message can stay unchanged.
  const bool object = m.text.starts_with('{') && m.text.ends_with('}');
  if (!m.pid.empty() && !object) append_field(fields, "pid", m.pid);
  if (!m.id.empty()) append_field(fields, "msgid", m.id);
  if (!m.sequence.empty()) append_field(fields, "sequence", m.sequence);
  syslog_params params(m.data);
  while (const auto p = params.next()) {
    if (is_of_transport(*p)) continue;
    name.assign(p->id).append(".").append(p->name);
    value.clear();
    for (std::size_t i = 0; i < p->value.size(); ++i) {
      const bool escape = p->value[i] == '\\' && i + 1 < p->value.size() &&
                          std::string_view("\"\\]").find(p->value[i + 1]) != std::string_view::npos;
      value += p->value[escape ? ++i : i];
    }
    append_field(fields, name, value);
  }
  if (m.severity)
    append_sent_level(fields, m.text, level_of_syslog(*m.severity), may_be_default(m));
}

syslog_reader::syslog_reader(syslog_parse_options terms) : m_(std::make_unique<memory>()) {
  m_->terms = std::move(terms);
}
syslog_reader::~syslog_reader() = default;

void syslog_reader::begin(delivery& to, std::string_view peer, wall_time now) {
  m_->to = &to;
  m_->peer = peer;
  m_->now_ns =
      static_cast<std::uint64_t>(std::max<std::int64_t>(0, now.time_since_epoch().count()));
  m_->node_zone = m_->terms.node_zone.offset_at(unix_ms(now) / 1000);
  m_->streams.clear();
  m_->last.reset();
}

void syslog_reader::read(std::string_view message) {
  message = trim_right(message, std::string_view("\r\n\0", 3));
  if (message.empty()) return m_->to->skip();
  const syslog_message m = read_syslog_message(message, m_->terms.logplex);
  const memory::program& by = m_->program_of(m);
  m_->fields.clear();
  if (by.shared && !m.host.empty()) append_field(m_->fields, "host", m.host);
  if (by.shared && !m.app.empty()) append_field(m_->fields, "app", m.app);
  m_->add_fields(m);
  m_->to->go_on_in(by.stream);
  m_->to->add(with_fields(m.text, m_->fields, m_->line), m_->date(m, by.machine));
  if (m_->line.capacity() > line_buffer_bytes_max) std::string().swap(m_->line);
}

}  // namespace oklog::intake
