#include "input/journal/journal_record.h"

#include <fnmatch.h>

#include <algorithm>
#include <array>
#include <optional>

#include "input/file/docker_names.h"
#include "input/journal/journal_service.h"
#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/intake/logfmt.h"
#include "oklog/query/derived_labels.h"
#include "oklog/record/pushed_labels.h"

namespace oklog::input {

namespace {

constexpr std::size_t field_value_bytes_max = std::size_t{4} * 1024;  // Longer values are cut off.
// Messages longer than this are not searched for a level.
constexpr std::size_t levelled_bytes_max = std::size_t{1} << 20;
constexpr std::string_view all_own_fields = "*";
constexpr std::string_view no_fields = "none";
// The values of MESSAGE_ID for journald's "Suppressed N messages" and "Missed N kernel messages".
constexpr std::string_view suppressed_id = "a596d6fe7bfa4994828e72309e95d61e";
constexpr std::string_view kernel_missed_id = "e9bf28e6e834481bb6f48f548ad13606";

std::optional<unsigned> priority_of(const journal_entry& entry) {
  const std::string_view text = entry.find("PRIORITY");
  if (text.size() != 1 || text[0] < '0' || text[0] > '7') return std::nullopt;
  return static_cast<unsigned>(text[0] - '0');
}

// The Docker and Podman log drivers give every line of standard error the same priority.
bool is_of_container(const journal_entry& entry) {
  return !entry.find("CONTAINER_ID").empty();
}

std::string_view stream_of_container(const journal_entry& entry) {
  const auto priority = priority_of(entry);
  if (!priority || !is_of_container(entry)) return {};
  return *priority < 4 ? "stderr" : "stdout";
}

// Returns a name for the service if the label `app` would change at each deployment, because it is
// the container's id (Docker's default tag) or a generated name. Otherwise returns an empty text.
std::string_view service_of_container(const journal_entry& entry) {
  const std::string_view name = entry.find("CONTAINER_NAME");
  const std::string_view tag = entry.find("SYSLOG_IDENTIFIER");
  const bool tag_is_id = !tag.empty() && tag == entry.find("CONTAINER_ID");
  if (!tag_is_id && !tag.empty() && tag != name) return {};
  const std::string_view service = service_in_container_name(name);
  return service.empty() && tag_is_id ? name : service;
}

// Returns a key that groups the entries whose relative order must be preserved. The Docker daemon
// writes the entries of unrelated containers, so each container gets its own key.
std::string order_group_of(const journal_entry& entry, const journal_units& units) {
  std::string group(entry.find("_HOSTNAME"));
  const std::string_view source = source_of(entry, units);
  group.append(1, '\0').append(source);
  if (source.find("docker") != source.npos)
    group.append(1, '\0').append(entry.find("CONTAINER_NAME"));
  return group;
}

// Identifies the output stream of a process or a container. Returns 0 for the entries of syslog and
// of the journal's own API, because each of those is a whole message.
std::uint64_t writer_of(const journal_entry& entry, std::string_view source) {
  const journal_number place = number_of(entry.cursor);
  const bool is_output = entry.find("_TRANSPORT") == "stdout" || is_of_container(entry);
  if (!is_output || place.number == 0) return 0;
  const std::string_view stream = entry.find("_STREAM_ID");
  std::uint64_t hash = 0;
  for (const std::string_view part :
       {place.series, stream.empty() ? source : stream, entry.find("_PID"),
        entry.find("SYSLOG_IDENTIFIER"), entry.find("CONTAINER_ID"), stream_of_container(entry)}) {
    hash = xxh3_64(part, hash);
  }
  return hash | 1U;
}

// Queries recognise a JSON object only at the very end of a line.
bool ends_in_json(std::string_view message) {
  if (!trim_right(message).ends_with('}')) return false;
  return message.front() == '{' || message.find(" {") != message.npos;
}

bool is_own_field(std::string_view name) {
  static constexpr std::array<std::string_view, 9> known{
      "MESSAGE",         "MESSAGE_ID",        "PRIORITY",
      "SYSLOG_FACILITY", "SYSLOG_IDENTIFIER", "SYSLOG_PID",
      "SYSLOG_RAW",      "SYSLOG_TIMESTAMP",  "TID"};
  const bool ours = name.starts_with('_') || name.starts_with("CONTAINER_PARTIAL_");
  return !ours && std::find(known.begin(), known.end(), name) == known.end();
}

bool names(const std::vector<std::string>& fields, std::string_view name) {
  return std::find(fields.begin(), fields.end(), name) != fields.end();
}

void add_fields(std::string& to, const journal_entry& entry, const std::vector<std::string>& wanted,
                bool all_own, bool& truncated) {
  all_own = all_own || names(wanted, all_own_fields);
  std::vector<journal_field> some;
  for (std::size_t i = 0; i < entry.size(); ++i) {
    const journal_field f = entry.field(i);
    if (names(wanted, f.name) || (all_own && is_own_field(f.name))) some.push_back(f);
  }
  // Sort the fields, because the journal returns them in no particular order.
  std::sort(some.begin(), some.end());
  for (const journal_field& f : some) {
    truncated = truncated || f.value.size() > field_value_bytes_max;
    intake::append_field(to, f.name, f.value.substr(0, field_value_bytes_max));
  }
}

std::string text_with_fields(const journal_rule& rule, const journal_entry& entry,
                             std::string_view message, line_level level, bool pid_first,
                             bool& truncated) {
  std::string fields;
  // If the message is empty, add all of the program's fields, because they are the only content.
  if (!pid_first) add_fields(fields, entry, rule.fields, message.empty(), truncated);
  const std::string_view pid = entry.find("_PID");
  const std::string_view told_pid = pid.empty() ? entry.find("SYSLOG_PID") : pid;
  // Omit the PID for a container's line, because it is the PID of Docker.
  if (!told_pid.empty() && !is_of_container(entry)) intake::append_field(fields, "pid", told_pid);
  if (level != line_level::none) intake::append_field(fields, "level", name(level));
  if (pid_first) add_fields(fields, entry, rule.fields, message.empty(), truncated);
  return intake::with_fields(message, fields);
}

// Adds only the requested fields, and puts them first so that a JSON object stays at the end.
std::string text_alone(const journal_rule& rule, const journal_entry& entry,
                       std::string_view message, bool& truncated) {
  std::string out;
  if (!names(rule.fields, no_fields)) add_fields(out, entry, rule.fields, false, truncated);
  if (!out.empty()) out += ' ';
  return out.append(message);
}

std::string_view without_last_feed(std::string_view message) {
  if (message.ends_with('\n')) message.remove_suffix(1);
  return message;
}

// Joins the values with line feeds, because a program may give an entry several MESSAGE fields.
std::string all_messages_of(const journal_entry& entry) {
  std::string out;
  for (std::size_t i = 0; i < entry.size(); ++i) {
    const journal_field f = entry.field(i);
    if (f.name != "MESSAGE" || f.value.empty()) continue;
    if (!out.empty()) out += '\n';
    out += without_last_feed(f.value);
  }
  return out;
}

journal_loss loss_in(const journal_entry& entry, const journal_units& units, bool truncated) {
  const auto source = [&] { return std::string(source_of(entry, units)); };
  const std::string_view id = entry.find("MESSAGE_ID");
  if (id == suppressed_id) {
    const auto lines = parse_number<std::uint64_t>(entry.find("N_DROPPED"));
    return {loss::kind_code("journal_suppressed"), source(), lines.value_or(0)};
  }
  if (id == kernel_missed_id) return {loss::kind_code("journal_suppressed"), "the kernel"};
  if (truncated) return {loss::kind_code("journal_truncated"), source(), 1};
  if (entry.find("_LINE_BREAK") == "line-max")
    return {loss::kind_code("input_line_split"), source()};
  return {};
}

bool holds_matches(const std::vector<std::string>& matches, const journal_entry& entry) {
  return std::all_of(matches.begin(), matches.end(), [&](const std::string& match) {
    const std::string_view name = std::string_view(match).substr(0, match.find('=') + 1);
    return std::any_of(matches.begin(), matches.end(), [&](const std::string& other) {
      return other.starts_with(name) && entry.holds(other);
    });
  });
}

}  // namespace

journal_number number_of(std::string_view cursor) {
  journal_number out;
  std::string_view number;
  while (!cursor.empty()) {
    const std::string_view part = take_until(cursor, ';');
    if (part.starts_with("s=")) out.series = part.substr(2);
    if (part.starts_with("i=")) number = part.substr(2);
  }
  const auto parsed = parse_number<std::uint64_t>(number, 16);
  if (!parsed || out.series.empty()) return {};
  out.number = *parsed;
  return out;
}

std::string_view cursor_part(std::string_view cursor, std::string_view prefix) {
  while (!cursor.empty()) {
    const std::string_view part = take_until(cursor, ';');
    if (part.starts_with(prefix)) return part.substr(prefix.size());
  }
  return {};
}

std::optional<std::uint64_t> cursor_usec(std::string_view cursor) {
  return parse_number<std::uint64_t>(cursor_part(cursor, "t="), 16);
}

journal_recorder::journal_recorder(std::vector<journal_rule> rules, std::string boot,
                                   own_process own)
    : rules_(std::move(rules)), formats_(rules_), boot_(std::move(boot)), own_(std::move(own)) {
  for (journal_rule& rule : rules_) {
    for (std::string& unit : rule.units) unit = whole_unit_name(unit);
  }
}

journal_record journal_recorder::record(const journal_entry& entry) {
  const journal_units units = units_of(entry);
  const journal_rule* const rule = rule_for(entry, units);
  if (rule == nullptr) return {};
  std::string message = all_messages_of(entry);
  const line_level level = level_to_add(entry, message);
  const bool alone = ends_in_json(message) || names(rule->fields, no_fields);
  journal_record out;
  out.rule = static_cast<std::size_t>(rule - rules_.data());
  const std::string_view source = source_of(entry, units);
  journal_format format = formats_.choose(*rule, out.rule, entry, source, message);
  // If no fields may be appended to the text, the level becomes a label instead.
  out.from = make_origin(*rule, entry, units, alone ? level : line_level::none, format.label);
  bool truncated = message.size() + sizeof("MESSAGE=") > journal_entry::value_bytes_max;
  // A format ignores the appended fields only if they begin with the PID.
  const bool pid_first = !format.label.empty();
  out.text = alone ? text_alone(*rule, entry, message, truncated)
                   : text_with_fields(*rule, entry, message, level, pid_first, truncated);
  out.loss = loss_in(entry, units, truncated);
  out.ms = std::max<std::uint64_t>(entry.usec / 1000, 1);
  out.number = number_of(entry.cursor).number;
  out.writer = writer_of(entry, source);
  if (out.writer == 0 || format.starts == nullptr || message.find('\n') != message.npos) return out;
  out.starts = format.starts;
  out.format = std::move(format.splitting);
  out.message = std::move(message);
  out.priority = static_cast<std::uint8_t>(priority_of(entry).value_or(0));
  return out;
}

// The entry's own `app` label overrides the agent's, and the other labels have never won over it.
bool journal_recorder::is_named_by_user(const journal_rule& rule) const {
  const labels_ptr& shared = formats_.settings().labels;
  const auto is_given = [&](std::string_view name) {
    return std::ranges::count(rule.labels, name, &label::name) > 0 ||
           (shared && name != "app" && shared->find(name) != nullptr);
  };
  return is_given("service") || is_given(service_name_label) || is_given("app");
}

const journal_rule* journal_recorder::rule_for(const journal_entry& entry,
                                               const journal_units& units) const {
  if (is_own_entry(own_, entry)) return nullptr;
  const auto found = std::find_if(rules_.begin(), rules_.end(), [&](const journal_rule& rule) {
    return holds(rule, entry, units);
  });
  return found == rules_.end() ? nullptr : &*found;
}

bool journal_recorder::holds(const journal_rule& rule, const journal_entry& entry,
                             const journal_units& units) const {
  if (rule.this_boot && entry.find("_BOOT_ID") != boot_) return false;
  if (rule.priority) {
    const auto priority = priority_of(entry);
    if (!priority || *priority > *rule.priority) return false;
  }
  const bool of_unit = rule.units.empty() || std::any_of(rule.units.begin(), rule.units.end(),
                                                         [&](const std::string& unit) {
                                                           return is_of_unit(units, unit);
                                                         });
  return of_unit && holds_matches(rule.matches, entry);
}

// Returns the priority as a level, unless it is probably just a default. Standard output has a
// default priority, and `logger "ERROR: disk full"` always uses "notice".
line_level journal_recorder::level_to_add(const journal_entry& entry, std::string_view message) {
  const auto priority = priority_of(entry);
  if (!priority || is_of_container(entry)) return line_level::none;
  const line_level said = level_of_syslog(*priority);
  if (said > line_level::info) return said;
  if (said == line_level::info && entry.find("_TRANSPORT") == "stdout") return line_level::none;
  const auto own_level = [&] { return fields_.level(message); };
  const bool own =
      message.size() <= levelled_bytes_max && added_formats::without(own_level) != line_level::none;
  return own ? line_level::none : said;
}

origin_ptr journal_recorder::make_origin(const journal_rule& rule, const journal_entry& entry,
                                         const journal_units& units, line_level level,
                                         std::string_view format) {
  const std::string_view series = number_of(entry.cursor).series;
  const std::array<journal_field, 9> made{{{host_label, entry.find("_HOSTNAME")},
                                           {source_label, source_of(entry, units)},
                                           {"app", entry.find("SYSLOG_IDENTIFIER")},
                                           {"unit", units.system},
                                           {"boot", entry.find("_BOOT_ID")},
                                           {"container", entry.find("CONTAINER_NAME")},
                                           {"stream", stream_of_container(entry)},
                                           {"level", name(level)},
                                           {format_label, format}}};
  std::string key = std::to_string(&rule - rules_.data());
  key.append(1, '\0').append(series).append(1, '\0').append(entry.find("_TRANSPORT"));
  for (const journal_field& l : made) key.append(1, '\0').append(l.value);
  if (const auto known = origins_.find(key); known != origins_.end()) return known->second;
  std::vector<label> labels;
  const std::string_view service = service_of_container(entry);
  if (!service.empty() && std::ranges::count(rule.labels, "service", &label::name) == 0) {
    labels.push_back({"service", std::string(service)});
    mark_as_yielding(labels);
  }
  if (!formats_.settings().keeps_old_defaults && !is_named_by_user(rule)) {
    add_inferred_service(labels, service_of_unit(entry, source_of(entry, units)));
  }
  for (const journal_field& l : made) labels.push_back({std::string(l.name), std::string(l.value)});
  labels.insert(labels.end(), rule.labels.begin(), rule.labels.end());
  auto out = std::make_shared<origin>();
  out->topic = rule.topic;
  out->labels = std::make_shared<const label_set>(std::move(labels));
  if (!series.empty()) {
    out->identity = "journal " + std::string(series);
    out->order_group = out->identity + order_group_of(entry, units);
  }
  // Limit the cache, because a program may use a different identifier for every line.
  if (origins_.size() >= origins_max) origins_.clear();
  origins_.emplace(std::move(key), out);
  return out;
}

namespace {

constexpr std::string_view manager_scope = "init.scope";  // systemd itself runs in this scope.

// Returns the unit that an entry is about. Only entries from root may name another program's unit.
std::string_view named_unit(const journal_entry& entry) {
  if (entry.find("_PID") == "1") {
    if (const auto unit = entry.find("UNIT"); !unit.empty()) return unit;
  }
  if (entry.find("_UID") != "0") return {};
  for (const std::string_view name : {"COREDUMP_UNIT", "OBJECT_SYSTEMD_UNIT"}) {
    if (const auto unit = entry.find(name); !unit.empty()) return unit;
  }
  return {};
}

bool names_a_service(std::string_view unit) {
  return !unit.empty() && !unit.ends_with(".scope") && !unit.ends_with(".slice");
}

}  // namespace

journal_units units_of(const journal_entry& entry) {
  journal_units out;
  out.process = entry.find("_SYSTEMD_UNIT");
  out.system = named_unit(entry);
  if (out.system.empty()) out.system = out.process;
  out.user = entry.find("_SYSTEMD_USER_UNIT");
  const std::string_view told = out.user == manager_scope ? entry.find("USER_UNIT") : "";
  if (!told.empty()) out.user = told;
  out.slice = entry.find("_SYSTEMD_SLICE");
  return out;
}

std::string whole_unit_name(std::string_view typed) {
  static constexpr std::array<std::string_view, 11> types{
      ".service", ".socket", ".target", ".device", ".mount", ".automount",
      ".swap",    ".timer",  ".path",   ".slice",  ".scope"};
  const bool typed_whole = std::any_of(
      types.begin(), types.end(), [typed](std::string_view type) { return typed.ends_with(type); });
  const bool pattern = typed.find_first_of("*?[") != typed.npos;
  return std::string(typed) + (typed_whole || pattern ? "" : ".service");
}

bool is_of_unit(const journal_units& units, const std::string& unit) {
  const std::array<std::string_view, 4> all{units.system, units.process, units.user, units.slice};
  return std::any_of(all.begin(), all.end(), [&unit](std::string_view one) {
    if (one.empty()) return false;
    return one == unit || ::fnmatch(unit.c_str(), std::string(one).c_str(), 0) == 0;
  });
}

std::string_view source_of(const journal_entry& entry, const journal_units& units) {
  const std::string_view unit = units.user.empty() ? units.system : units.user;
  if (names_a_service(unit)) return unit;
  for (const std::string_view name : {"SYSLOG_IDENTIFIER", "_COMM", "_TRANSPORT"}) {
    if (const auto value = entry.find(name); !value.empty()) return value;
  }
  return "journal";
}

}  // namespace oklog::input
