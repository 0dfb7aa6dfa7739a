#include "oklog/intake/fluent.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "intake/date_fields.h"
#include "intake/fluent_members.h"
#include "intake/fluent_otlp.h"
#include "oklog/base/ascii.h"
#include "oklog/base/result.h"
#include "oklog/base/size_text.h"
#include "oklog/intake/delivery.h"
#include "oklog/intake/logfmt.h"
#include "oklog/intake/msgpack.h"
#include "oklog/intake/unpack.h"
#include "oklog/query/fields.h"
#include "oklog/query/reading/earlier_rules.h"

namespace oklog::intake {
namespace {

struct fluent_record {
  fluent_line line;
  std::string part_of;  // The ID of the split line, or empty if the line is complete.
  bool last_part = false;
};

using kind = msgpack_value::kind;

constexpr double seconds_max = 1e10;
constexpr std::string_view part_prefix = "partial_";

fluent_member* find_text(fluent_members& all) {
  for (const std::string_view name : {"log", "message", "MESSAGE"}) {
    fluent_member* const m = find_member(all, name);
    if (m != nullptr && m->value.is_text()) return m;
  }
  return nullptr;
}

void add_label(std::vector<label>& to, std::string_view name, std::string_view value) {
  to.push_back({std::string(name), std::string(value)});
}

void move_to_label(fluent_member* m, std::string_view name, std::vector<label>& to) {
  if (m == nullptr || !m->value.is_text()) return;
  std::string_view value = m->value.text;
  if (name == "container" && value.starts_with('/')) value.remove_prefix(1);
  add_label(to, name, value);
  m->consumed = true;
}

void take_stream_label(fluent_member* m, std::vector<label>& to) {
  if (m != nullptr && (m->value.is_text("stdout") || m->value.is_text("stderr"))) {
    move_to_label(m, "stream", to);
  }
}

std::string label_name_of(std::string_view name) {
  static constexpr std::array<std::pair<std::string_view, std::string_view>, 4> known{{
      {"namespace_name", "namespace"},
      {"pod_name", "pod"},
      {"container_name", "container"},
      {"host", "node"},
  }};
  for (const auto& [theirs, ours] : known) {
    if (name == theirs) return std::string(ours);
  }
  std::string out(name);
  std::replace(out.begin(), out.end(), '/', '_');
  return out;
}

// Converts the pod metadata from Fluent Bit's filter into labels. The pod's own labels come first,
// so that the Kubernetes names override them. Annotations are omitted because they can be long.
result<> take_pod_labels(fluent_member* m, std::vector<label>& to) {
  if (m == nullptr || m->value.is != kind::map) return {};
  TRY_LET(fluent_members pod, read_members(m->written));
  if (const fluent_member* own = find_member(pod, "labels");
      own != nullptr && own->value.is == kind::map) {
    TRY_LET(const fluent_members labels, read_members(own->written));
    for (const fluent_member& l : labels) {
      if (l.value.is_text()) add_label(to, label_name_of(l.name), l.value.text);
    }
  }
  for (const std::string_view name : {"namespace_name", "pod_name", "container_name", "host"}) {
    move_to_label(find_member(pod, name), label_name_of(name), to);
  }
  m->consumed = true;
  return {};
}

// Fields from Docker's --log-opt labels= or env= apply to all lines, so they become labels.
void take_container_labels(fluent_members& all, std::vector<label>& to) {
  for (fluent_member& m : all) {
    if (!m.consumed && m.value.is_text() && valid_label_name(m.name)) move_to_label(&m, m.name, to);
  }
}

bool is_true(const fluent_member* m) {
  return m != nullptr &&
         (m->value.is_text("true") || (m->value.is == kind::boolean && m->value.number != 0));
}

void read_part(fluent_members& all, fluent_record& to) {
  const fluent_member* const id = find_member(all, "partial_id");
  if (id == nullptr || !id->value.is_text()) return;
  to.part_of = id->value.text;
  to.last_part = is_true(find_member(all, "partial_last"));
  for (fluent_member& m : all) m.consumed = m.consumed || m.name.starts_with(part_prefix);
}

// Drops the redundant fields that container runtimes add to each line.
void drop_repeated(fluent_members& all, std::uint64_t ns) {
  for (const std::string_view name : {"logtag", "_p"}) {
    fluent_member* const m = find_member(all, name);
    if (m != nullptr && m->value.is_text("F")) m->consumed = true;
  }
  fluent_member* const time = find_member(all, "time");
  if (time == nullptr || !time->value.is_text()) return;
  const auto stated = parse_stated_time(time->value.text);
  if (stated && *stated / ns_per_second == ns / ns_per_second) time->consumed = true;
}

// Adds the level and host of a journal entry. Fluent Bit can strip the underscores from the
// journal's field names, or convert the names to lower case.
void add_journal_facts(fluent_members& all, std::string_view text_name, fluent_line& line) {
  const bool lower_case = text_name == "message";
  if (!lower_case && text_name != "MESSAGE") return;
  const auto field = [&](std::string_view upper, std::string_view lower) {
    const std::string_view name = lower_case ? lower : upper;
    const fluent_member* m = find_member(all, name);
    if (m == nullptr && name.starts_with('_')) m = find_member(all, name.substr(1));
    return m;
  };
  // Applications also use the names `message`, `priority` and `hostname`.
  if (lower_case && field("", "_boot_id") == nullptr && field("", "_systemd_unit") == nullptr &&
      field("", "syslog_identifier") == nullptr) {
    return;
  }
  const fluent_member* const host = field("_HOSTNAME", "_hostname");
  if (host != nullptr && host->value.is_text() && !host->value.text.empty()) {
    add_label(line.labels, host_label, host->value.text);
  }
  // A container's priority shows only whether the line was written to stdout or stderr.
  const fluent_member* const priority = field("PRIORITY", "priority");
  if (priority == nullptr || field("CONTAINER_ID", "container_id") != nullptr) return;
  std::string digit;
  if (find_member(all, "level") != nullptr || !append_plain(digit, priority->written)) return;
  if (digit.size() != 1 || digit[0] < '0' || digit[0] > '7') return;
  const line_level level = level_of_syslog(static_cast<unsigned>(digit[0] - '0'));
  // A low priority is often just the default, so a level in the message takes precedence.
  thread_local field_reader levels;
  const auto own_level = [&] { return levels.level(line.text); };
  if (level > line_level::info || added_formats::without(own_level) == line_level::none) {
    append_field(line.fields, "level", name(level));
  }
}

// Converts a time extension or a number of seconds to Unix nanoseconds. Returns 0 for other values.
std::uint64_t fluent_time(const msgpack_value& time) {
  if (const auto stated = time_in_extension(time)) {
    if (stated->seconds < 0 || static_cast<double>(stated->seconds) >= seconds_max) return 0;
    return static_cast<std::uint64_t>(stated->seconds) * ns_per_second + stated->ns;
  }
  if (time.is == kind::real && time.real > 0 && time.real < seconds_max) {
    return static_cast<std::uint64_t>(time.real * static_cast<double>(ns_per_second));
  }
  if (time.is == kind::natural) return parse_stated_time(std::to_string(time.number)).value_or(0);
  return 0;
}

// Decodes the record `map`, whose time is `ns`. `alone` is true if the message has only this
// record, as with Docker, whose fields describe the whole container. Fails with errc::invalid
// unless `map` is a map.
result<fluent_record> read_fluent_record(std::string_view map, std::uint64_t ns, bool alone) {
  TRY_LET(fluent_members all, read_members(map));
  fluent_record r;
  r.line.ns = ns;
  std::vector<label>& labels = r.line.labels;
  fluent_member* const text = find_text(all);
  if (text != nullptr) text->consumed = true;
  TRY(take_pod_labels(find_member(all, "kubernetes"), labels));
  fluent_member* const id = find_member(all, "container_id");
  fluent_member* const name = find_member(all, "container_name");
  const bool docker = id != nullptr && name != nullptr;
  move_to_label(id, "container_id", labels);
  move_to_label(name, "container", labels);
  take_stream_label(find_member(all, "stream"), labels);
  if (docker) take_stream_label(find_member(all, "source"), labels);
  if (text == nullptr) {
    TRY(append_json(r.line.text, map));
    return r;
  }
  r.line.text = text->value.text;
  if (r.line.text.ends_with('\n')) r.line.text.pop_back();
  read_part(all, r);
  if (docker && alone) take_container_labels(all, labels);
  drop_repeated(all, ns);
  TRY(append_members(r.line.fields, all));
  add_journal_facts(all, text->name, r.line);
  return r;
}

constexpr std::string_view no_entry = "an entry does not have the form [time, record]";
// Fluent Bit marks the start and end of a group of records with these two timestamps.
constexpr std::uint64_t group_start_seconds = 0xffffffff;
constexpr std::uint64_t group_end_seconds = 0xfffffffe;

bool is_group_marker(std::uint64_t ns) {
  return ns / ns_per_second == group_start_seconds || ns / ns_per_second == group_end_seconds;
}

error no_fluent_message(std::string_view why) {
  return fail(errc::invalid, "not a Fluent Forward message: " + std::string(why));
}

result<> read_options(msgpack_reader& from, fluent_message& m) {
  if (from.at_end()) return {};
  TRY_LET(const msgpack_value head, from.next());
  if (head.is != kind::map) return {};
  for (std::uint64_t i = 0; i < head.number; ++i) {
    TRY_LET(const std::string_view written, from.next_whole());
    TRY_LET(const msgpack_value name, msgpack_reader(written).next());
    TRY_LET(const std::string_view all, from.next_whole());
    TRY_LET(const msgpack_value value, msgpack_reader(all).next());
    if (name.is_text("chunk") && value.is_text()) m.chunk = value.text;
    if (name.is_text("fluent_signal")) m.logs = value.number == 0;
    const bool packed = name.is_text("compressed") && value.is_text() && !value.is_text("text");
    if (packed && m.is == fluent_message::mode::packed) m.packing = fold_ascii(value.text);
    if (name.is_text("size") && value.is == kind::natural) {
      m.size = std::min<std::uint64_t>(value.number, UINT32_MAX);
    }
  }
  return {};
}

// Returns the elements of an array, without its header.
std::string_view inside(std::string_view array) {
  msgpack_reader from(array);
  const auto head = from.next();
  return head ? array.substr(from.at()) : std::string_view();
}

class fluent_decoder {
 public:
  fluent_decoder(const fluent_message& m, const fluent_arrival& now, fluent_sender& from,
                 delivery& to)
      : m_(m), now_(now), from_(from), to_(to), otlp_(to) {}

  fluent_decoding add_entries(std::string_view entries) {
    msgpack_reader from(entries);
    for (std::uint64_t count = 0; !from.at_end(); ++count) {
      const std::size_t begin = from.at();
      const auto entry = from.next_whole();
      if (!entry) return refuse_rest(entries.substr(begin), count);
      add_entry(*entry);
    }
    return fluent_decoding::complete;
  }
  void add_record(msgpack_reader& from) {
    const auto time = read_time(from);
    const auto record = from.next_whole();
    if (!time || !record) {
      to_.refuse(std::string(no_entry));
    } else if (is_group_marker(*time)) {
      set_group(*record);
      to_.skip();
    } else {
      add(*record, *time);
    }
  }
  void set_group(std::string_view marker) {
    otlp_.set_group(marker);
    group_ = marker;
  }
  std::string_view group() const { return group_; }

 private:
  fluent_decoding refuse_rest(std::string_view rest, std::uint64_t entries_before) {
    const bool is_truncated = msgpack_end(UINT64_MAX).find(rest).has_value();
    const result<> checked =
        is_truncated ? m_.check_truncated(entries_before) : damaged_chunk("not valid MessagePack");
    to_.refuse(checked ? std::string(truncated_entry_text) : checked.error().what,
               m_.entries_after(entries_before));
    return checked ? fluent_decoding::complete : fluent_decoding::unreadable;
  }

  void add_entry(std::string_view entry) {
    msgpack_reader from(entry);
    const auto head = from.next();
    if (!head || head->is != kind::array || head->number < 2) {
      to_.refuse(std::string(no_entry));
      return;
    }
    add_record(from);
  }

  // Fluent Bit writes [time, metadata] instead of the time.
  result<std::uint64_t> read_time(msgpack_reader& from) {
    TRY_LET(const std::string_view whole, from.next_whole());
    msgpack_reader within(whole);
    TRY_LET(msgpack_value time, within.next());
    metadata_ = {};
    if (time.is == kind::array && time.number > 0) {
      TRY_LET(time, within.next());
      metadata_ = whole.substr(within.at());
    }
    if (time.is == kind::array || time.is == kind::map)
      return fail(errc::invalid, "an entry has no valid timestamp");
    return time.is_text() ? entry_time(time.text, to_) : fluent_time(time);
  }

  void add(std::string_view record, std::uint64_t ns) {
    const bool alone = m_.is == fluent_message::mode::message;
    // A message with a chunk ID may be resent, and must then get the same timestamp.
    const bool refines = alone && m_.chunk.empty();
    if (refines) ns = from_.seconds.refine(ns, now_.wall);
    auto read = read_fluent_record(record, ns, alone);
    if (!read) {
      to_.refuse(read.error().what);
      return;
    }
    if (const auto added = otlp_.add_to(read->line, metadata_); !added) {
      to_.refuse(added.error().what);
      return;
    }
    for (const label& l : read->line.labels) {
      if (refines && l.name == "stream") read->line.ns = from_.seconds.keep_in_order(ns, l.value);
    }
    if (!m_.tag.empty()) read->line.labels.push_back({"tag", std::string(m_.tag)});
    if (read->part_of.empty()) {
      add_line(std::move(read->line));
      return;
    }
    auto whole = from_.parts.add(read->part_of, std::move(read->line), read->last_part, now_.boot);
    if (whole) add_line(std::move(*whole));
  }

  void add_line(fluent_line line) {
    std::vector<fluent_line> one;
    one.push_back(std::move(line));
    add_parts(std::move(one), to_);
  }

  const fluent_message& m_;
  const fluent_arrival& now_;
  fluent_sender& from_;
  delivery& to_;
  fluent_otlp otlp_;
  std::string_view metadata_;  // The metadata of the current entry, or empty if it has none.
  std::string_view group_;
};

}  // namespace

std::uint64_t whole_seconds::refine(std::uint64_t ns, wall_time now) {
  if (ns == 0 || ns % ns_per_second != 0) return ns;
  const auto is_within = [ns](std::uint64_t t) { return t / ns_per_second == ns / ns_per_second; };
  const auto arrived = static_cast<std::uint64_t>(now.time_since_epoch().count());
  const std::uint64_t least = is_within(last_) ? last_ : ns;
  last_ = is_within(arrived) ? std::max(least, arrived) : least;
  return last_;
}

std::uint64_t whole_seconds::keep_in_order(std::uint64_t ns, std::string_view stream) {
  constexpr std::uint64_t one_ms = ns_per_second / 1000;
  if (ns % ns_per_second == 0 || ns != last_) return ns;  // refine() did not change the time.
  const bool has_room = ns % ns_per_second + one_ms < ns_per_second;
  if (ns / one_ms == ordered_ms_ && stream != ordered_stream_ && has_room) last_ += one_ms;
  ordered_ms_ = last_ / one_ms;
  ordered_stream_ = stream;
  return last_;
}

result<fluent_message> read_fluent(std::string_view message) {
  fluent_message m;
  msgpack_reader from(message);
  TRY_LET(const msgpack_value head, from.next());
  if (head.is == kind::nil) return m;
  if (head.is != kind::array) return no_fluent_message("it does not begin with an array");
  if (head.number < 2) return no_fluent_message("it has nothing after its tag");
  TRY_LET(const msgpack_value tag, from.next());
  if (!tag.is_text()) return no_fluent_message("its tag is not a string");
  m.tag = tag.text;
  TRY_LET(const std::string_view second, from.next_whole());
  TRY_LET(const msgpack_value what, msgpack_reader(second).next());
  if (what.is == kind::array) {
    m.is = fluent_message::mode::forward;
    m.entries = inside(second);
  } else if (what.is_text()) {
    m.is = fluent_message::mode::packed;
    m.entries = what.text;
  } else {
    if (head.number < 3) return no_fluent_message("it has no record");
    m.is = fluent_message::mode::message;
    TRY_LET(const std::string_view record, from.next_whole());
    m.entries = std::string_view(second.data(), second.size() + record.size());
  }
  TRY(read_options(from, m));
  // Some senders compress their entries without setting the option.
  if (m.is == fluent_message::mode::packed && m.packing.empty()) {
    m.packing = packing_of("", m.entries);
  }
  return m;
}

void add_parts(std::vector<fluent_line> lines, delivery& to) {
  to.use_tags_as_origins();
  for (fluent_line& l : lines) {
    if (!l.fields.empty()) l.text = with_fields(l.text, l.fields);
    to.set_labels(std::move(l.labels));
    to.add(l.text, l.ns);
  }
}

std::string oversized_entry_text(std::uint64_t bytes_max) {
  return "a single entry exceeds " + limit_text(bytes_max) +
         ". Make the program log smaller entries";
}

error damaged_chunk(std::string_view cause) {
  return fail(errc::invalid, "the chunk is damaged (" + std::string(cause) +
                                 "). If the sender keeps retrying it, move the chunk out of the "
                                 "sender's buffer directory");
}

result<> fluent_message::check_truncated(std::uint64_t count) const {
  if (entries_after(count) == 1) return {};
  return damaged_chunk("it has fewer entries than it announces");
}

fluent_decoding decode_fluent(const fluent_message& m, const fluent_arrival& now,
                              fluent_sender& from, delivery& to) {
  if (m.is == fluent_message::mode::nothing) return fluent_decoding::complete;
  if (!m.logs) {
    to.refuse("the message contains metrics or traces, but oklog stores only logs");
    return fluent_decoding::complete;
  }
  // A sender that waits for an ack sends nothing more, so do not wait for the rest of split lines.
  fluent_sender own;
  fluent_decoder decoder(m, now, m.chunk.empty() ? from : own, to);
  const bool is_large = m.entries.size() > fluent_whole_bytes_max;
  fluent_decoding outcome = fluent_decoding::complete;
  if (m.is == fluent_message::mode::message && is_large) {
    to.refuse(oversized_entry_text(fluent_whole_bytes_max));
  } else if (m.is == fluent_message::mode::message) {
    msgpack_reader record(m.entries);
    decoder.add_record(record);
  } else if (is_large) {
    return fluent_decoding::needs_pieces;
  } else if (m.packing.empty()) {
    outcome = decoder.add_entries(m.entries);
  } else {
    const auto entries = unpack(m.packing, m.entries, fluent_whole_bytes_max);
    if (!entries) return fluent_decoding::needs_pieces;
    outcome = decoder.add_entries(*entries);
  }
  add_parts(own.parts.take_all(), to);
  return outcome;
}

void decode_fluent_piece(const fluent_message& m, std::string_view entries,
                         const fluent_arrival& now, fluent_sender& from, std::string& group,
                         delivery& to) {
  fluent_decoder decoder(m, now, from, to);
  if (!group.empty()) decoder.set_group(group);
  decoder.add_entries(entries);
  group = std::string(decoder.group());
}

}  // namespace oklog::intake
