#include "cmd/oklog/spelling.h"

#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <regex>

#include "oklog/base/ascii.h"
#include "oklog/base/edit_distance.h"
#include "oklog/base/text.h"
#include "oklog/base/time.h"
#include "oklog/env/container.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t guessed_least = 3;  // In letters.
constexpr std::size_t meant_max = 2;

// Maps a name from another tool to its oklog equivalent. Lists are separated by spaces, and the
// first matching row is used.
struct synonym {
  std::string_view commands;  // The commands that this row applies to.
  std::string_view typed;
  std::string_view meant;        // The command or flags to suggest. All must exist.
  std::string_view advice = {};  // Replaces (for flags) or follows "did you mean".
};
constexpr std::string_view as_command = "oklog";
constexpr std::string_view anywhere;  // Excludes grep, whose flags have other meanings.
constexpr std::string_view searches = "q where";

constexpr synonym synonyms[] = {
    {as_command, "get show print", "query"},
    {as_command, "follow watch listen streams", "stream"},
    {as_command, "send push ship load collect upload", "forward"},
    {as_command, "start run serve server node daemon", "ingeststore"},
    {as_command, "nodes cluster peers ps", "members"},
    {as_command, "ping check info df", "status"},
    {as_command, "top", "status", " To count lines by a field, use \"oklog query -top FIELD\"."},
    {as_command, "healthcheck", "health"},
    {as_command, "delete del remove rm purge wipe redact", "erase",
     " That command permanently deletes lines. To remove a node, use \"oklog forget NAME\". To "
     "remove an alert rule, use \"oklog alert remove NAME\", and similarly for other objects."},
    {as_command, "retain ttl expire expiry prune cleanup rotate", "retention"},
    {as_command, "filter sample discard ignore throttle", "drop"},
    {as_command, "alarm alerting notify monitor rules", "alert"},
    {as_command, "export copy", "output run",
     " That command sends lines to files or another system, and keeps following new lines unless "
     "you add -to now. To save a time range in one file, use `oklog query -from 1d > FILE`. See "
     "also \"oklog backup\" and \"oklog config export\"."},
    {as_command, "snapshot", "backup"},
    {as_command, "recover recovery", "restore"},
    {as_command, "outputs sink sinks", "output"},
    {as_command, "s3 archive", "bucket"},
    {as_command, "hold evidence investigate", "case"},
    {as_command, "diff compare", "changes"},
    {as_command, "auth user users access password", "token"},
    {as_command, "signin signon sso", "login"},
    {as_command, "signout", "logout"},
    {as_command, "cert certs certificate certificates ssl", "tls"},
    {as_command, "ls list index", "topics"},
    {as_command, "sort slowest slow", "query -sort FIELD",
     " To list the fields, run \"oklog fields\"."},
    {as_command, "keys describe", "fields"},
    {as_command, "errors", "query -where 'level>=error'"},
    {as_command, "histogram timechart rate", "query -every 1m"},
    {as_command, "stats calc aggregate percentile", "query -calc 'p95(FIELD)' -by FIELD",
     " To count lines per minute, use \"oklog query -every 1m\". For the cluster's statistics, use "
     "\"oklog status\"."},
    {as_command, "migrate", "import"},
    {as_command, "decommission", "drain"},
    {as_command, "fsck", "verify"},
    {as_command, "inspect", "segment"},
    {as_command, "dump", "backup", " To print the lines in data files, use \"oklog cat\"."},
    {as_command, "zcat zstdcat", "cat"},
    {as_command, "label hosts sources du", "labels"},
    {as_command, "agent fleet inputs", "agents"},
    {as_command, "apply", "config apply", " For agent inputs, see also \"oklog agents apply\"."},

    {"query logs tail", "host", "",
     "; did you mean -store (the node to connect to), or -where host=NAME?"},
    {"query", "H I L R h l r s w x", "", "; for grep's flags, use oklog grep"},
    {"query", "slowest slow longest largest", "",
     "; give the field to sort by, as in -sort took -m 10. To list the fields, run `oklog fields`"},
    {"query", "min max", "",
     "; use -m N to limit the lines, -from 5m to set the time range, or -calc 'max(FIELD)'"},
    {"query", "sum avg average mean median p50 p75 p90 p95 p99 percentile quantile agg aggregate",
     "", "; use -calc with a function, as in -calc 'sum(bytes)' or -calc 'p95(took)' -by path"},
    {"query", "histogram timechart per interval step bucket span", "",
     "; to count lines per minute, use -every 1m. To count them by a field, use -top FIELD"},
    {"query logs tail", "count", "", "; use -c to count the lines, or -m N to print the first N"},
    {"query logs tail stream", "or", "", "; to match either of two terms, use -search 'a OR b'"},
    {"tail", "head first", "", "; to show the first N lines, use oklog query -m N"},
    {"keep retention", "days hours period duration time for ttl keep retain set age max-age", "",
     "; give the topic and the period, as in `oklog retention default -disk 30d`"},
    {"keep retention", "topic", "",
     "; give the topic as an argument, as in `oklog retention default -disk 30d`"},
    {"erase", "before older-than", "",
     "; use -to, as in `oklog erase -topic default -to 30d` for lines older than 30 days"},
    {"erase", "y f force confirm", "yes"},
    {"erase", "match matching contains text", "q"},
    {"query", "distinct unique uniq", "",
     "; use -calc 'count(distinct FIELD)' to count the values, or -top FIELD to list them"},
    {"query", "rate", "",
     "; use -every 1m for lines per minute, or -calc 'percent(status>=500)' for a share of them"},
    {"query alert", "rate ratio percent error-rate", "",
     "; for a share of the lines, use -calc 'percent(status>=500)'"},
    {"alert", "hours between schedule when active business-hours working-hours quiet-hours", "",
     "; give the hours in which the rule may fire, as in -during 'Mon-Fri 08:00-20:00'"},
    {"alert", "timezone time-zone tz", "zone"},
    {"alert", "less-than lt under", "",
     "; use -fewer-than for a number of lines, or -below with -calc"},
    {"alert", "greater-than gt threshold", "",
     "; use -more-than for a number of lines, or -above with -calc"},
    {"alert", "window within", "over"},
    {"alert", "webhook url", "notify"},
    {"logs tail", "sort", "", "; did you mean -order desc, or oklog query -sort FIELD?"},
    {"stream", "from since n tail", "",
     "; to show stored lines before new ones, use oklog query -f"},
    {"output", "to name state again", "", "; only oklog output run has this flag"},
    {"forward", "f files", "",
     "; use -file FILE to follow a file, or `oklog forward FILE` to send it once"},
    {"forward", "addr host server store", "",
     "; give the node's address as an argument, as in oklog forward HOST:7651"},

    {anywhere, "since since-time start begin S", "from"},
    {anywhere, "until end U", "to"},
    {anywhere, "tail lines last", "n"},
    {anywhere, "head limit max-count", "m"},
    {anywhere, "follow", "f"},
    {anywhere, "grep e g pattern filter search", "q"},
    {anywhere, "ignore-case", "i"},
    {anywhere, "output format", "o"},
    {anywhere, "verbose", "v"},
    {anywhere, "invert-match", "invert"},
    {anywhere, "E P regexp extended-regexp", "regex"},
    {anywhere, "host server", "store"},
    {anywhere, "host port listen bind", "api"},
    {anywhere, "data data-dir", "store.path"},
    {anywhere, "join seeds", "peer"},
    {anywhere, "replicas", "store.segment-replication-factor"},
    {anywhere, "retention", "store.segment-retain"},

    // These are flags of `kubectl logs` and `journalctl`.
    {anywhere, "container", searches, "; did you mean -where container=NAME?"},
    {anywhere, "namespace", searches, "; did you mean -where namespace=NAME?"},
    {anywhere, "pod", searches, "; did you mean -where pod=NAME?"},
    {anywhere, "selector l label", searches,
     "; to select lines by label, use a condition such as -where app=web"},
    {anywhere, "u unit", searches, "; did you mean -where unit=NAME.service?"},
    {anywhere, "exclude-unit without-unit exclude-identifier T exclude-namespace exclude-host",
     searches, "; to omit lines by label, use a condition such as -where unit!=nginx.service"},
    {anywhere, "fu", searches, "; did you mean -f -where unit=NAME.service?"},
    {anywhere, "identifier source", searches, "; did you mean -where source=NAME?"},
    {anywhere, "t", searches, "; did you mean -time, or -where source=NAME?"},
    {anywhere, "p", searches,
     "; did you mean -where 'level>=error'? For kubectl's -p, use oklog logs --previous"},
    {anywhere, "priority level severity", searches, "; did you mean -where 'level>=error'?"},
    {anywhere, "previous", searches, "; did you mean oklog logs --previous?"},
    {anywhere, "k dmesg", searches, "; did you mean -where source=kernel?"},
    {anywhere, "b boot", searches, "; did you mean oklog logs --boot?"},
    {anywhere, "list-boots", searches, "; did you mean oklog labels boot?"},
    {anywhere, "hostname", searches, "; did you mean -where host=NAME?"},
    {anywhere, "service", searches, "; did you mean -where service=NAME, or source=NAME?"},
    {anywhere, "facility", searches, "; did you mean -where facility=NAME?"},
    {anywhere, "user", searches, "; did you mean -where user=NAME?"},
    {anywhere, "r reverse", searches, "; did you mean -order desc?"},
    {anywhere, "fixed-strings", searches, "; patterns are literal unless -regex is given"},
    {anywhere, "xe", searches, "; to see the most recent lines, use oklog tail"},
    {anywhere, "no-pager", searches, "; oklog does not use a pager, so leave it out"},
    {anywhere, "all-containers", searches,
     "; oklog shows all containers by default, so leave it out"},
};

// These commands only read. A command that changes anything never accepts a guess.
constexpr std::string_view reading_commands =
    "query tail logs stream patterns changes fields topics labels";

constexpr std::pair<std::string_view, std::string_view> command_guesses[] = {
    {"search find", "query"}, {"count", "query -c"},         {"log", "logs"},
    {"anomalies", "changes"}, {"indexes indices", "topics"}, {"schema columns", "fields"}};

bool is_any_value(std::string_view) {
  return true;
}

bool is_interval(std::string_view value) {
  return !interval_meant(value).empty();
}

bool is_field_like(std::string_view value) {
  return !value.empty() && !is_digit(value.front()) && value.front() != '-';
}

bool is_not_count(std::string_view value) {
  return !all_digits(value);
}

// The first row applies whose flag exists in the command and that accepts the value.
struct flag_guess {
  std::string_view typed;
  accepted_flag meant;
  bool (*accepts)(std::string_view value) = is_any_value;
  std::string_view commands = reading_commands;
};

constexpr flag_guess flag_guesses[] = {
    // These guesses set the time range.
    {"since since-time start begin newer-than S", {"from", "{}"}},
    {"until end older-than U", {"to", "{}"}},
    {"last past", {"from", "{}"}, is_not_count},
    {"today", {"from", "today"}},
    {"after", {"from", "{}"}, is_not_count},  // With a number, it would be grep's -A.
    {"before", {"to", "{}"}, is_not_count},

    // These guesses select lines.
    {"grep e g pattern", {"q", "{}"}},
    {"filter query", {"search", "{}"}},
    {"exclude without", {"not", "{}"}},
    {"ignore-case", {"i", ""}},
    {"invert-match", {"invert", ""}},
    {"E P regexp extended-regexp", {"regex", ""}},
    {"F fixed-strings", {"regex", "false"}},
    {"level severity", {"where", "level>={}"}, is_field_like},
    {"service", {"where", "service={}"}},
    {"container", {"where", "container={}"}},
    {"namespace", {"where", "namespace={}"}},
    {"pod", {"where", "pod={}"}},
    {"hostname", {"where", "host={}"}},
    {"source", {"where", "source={}"}},
    {"facility", {"where", "facility={}"}},
    {"dmesg", {"where", "source=kernel"}},

    // These guesses limit and order the lines.
    {"tail lines last", {"n", "{}"}},
    {"limit max-count", {"n", "{}"}, is_any_value, "tail"},
    {"limit max-count head first", {"m", "{}"}, is_any_value, "query logs stream patterns"},
    {"follow", {"f", ""}},
    {"follow f", {}, is_any_value, "stream"},
    {"after-context", {"A", "{}"}},
    {"before-context", {"B", "{}"}},
    {"sort-by sortby order-by orderby", {"sort", "{}"}},
    {"slowest", {"sort", "{}"}, is_field_like, "query"},
    {"reverse desc descending", {"order", "desc"}},
    {"asc ascending", {"order", "asc"}},

    // These guesses count and calculate.
    {"count", {"c", ""}, is_not_count},
    {"count-by", {"top", "{}"}},
    {"group-by groupby group", {"by", "{}"}},
    {"interval step bucket span per histogram", {"every", "{}"}, is_interval},
    {"per-minute", {"every", "1m"}},
    {"per-hour", {"every", "1h"}},
    {"per-day", {"every", "1d"}},
    {"sum", {"calc", "sum({})"}, is_field_like},
    {"avg average mean", {"calc", "avg({})"}, is_field_like},
    {"min", {"calc", "min({})"}, is_field_like},
    {"max", {"calc", "max({})"}, is_field_like},
    {"median p50", {"calc", "p50({})"}, is_field_like},
    {"p75", {"calc", "p75({})"}, is_field_like},
    {"p90", {"calc", "p90({})"}, is_field_like},
    {"p95", {"calc", "p95({})"}, is_field_like},
    {"p99", {"calc", "p99({})"}, is_field_like},

    // These guesses choose the output and the node.
    {"output", {"o", "{}"}},
    {"columns select", {"fields", "{}"}},
    {"format", {"o", "{}"}, is_any_value, "topics labels"},
    {"raw", {"o", "raw"}, is_any_value, "query tail logs stream"},
    {"csv", {"o", "csv"}, is_any_value, "query tail logs patterns fields"},
    {"timestamps", {"time", ""}},
    {"verbose", {"explain", ""}},
    {"no-pager", {}},
    {"all-containers", {}, is_any_value, "query tail stream"},
    {"server", {"store", "{}"}},
};

bool is_listed(std::string_view word, std::string_view list) {
  const std::vector<std::string_view> words = split(list, ' ');
  return std::find(words.begin(), words.end(), word) != words.end();
}

bool separates(char c) {
  return c == '.' || c == '-' || c == '_';
}

std::string folded(std::string_view name) {
  std::string out = fold_ascii(name);
  std::replace_if(out.begin(), out.end(), separates, '-');
  return out;
}

// Returns true if one name is the last part of the other, like "retain" and "segment-retain".
bool is_end(std::string_view typed, std::string_view name) {
  if (typed.size() > name.size()) std::swap(typed, name);
  if (typed.size() < guessed_least || typed.size() == name.size()) return false;
  return name.ends_with(typed) && name[name.size() - typed.size() - 1] == '-';
}

// "replication" of "store-segment-replication-factor", "expl" of "explain".
bool begins_part(std::string_view typed, std::string_view name) {
  if (typed.size() < guessed_least) return false;
  for (std::size_t at = name.find(typed); at != name.npos; at = name.find(typed, at + 1)) {
    if (at == 0 || name[at - 1] == '-') return true;
  }
  return false;
}

constexpr std::string_view settings_begin = "OKLOG_";

bool is_kubernetes(const std::string& name) {
  static const std::regex theirs(
      "OKLOG_(.*_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT(_[0-9]+_(TCP|UDP|SCTP)(_.*)?)?)");
  return std::regex_match(name, theirs);
}

}  // namespace

std::vector<std::string> accepted_command(std::string_view typed) {
  for (const auto& [guesses, meant] : command_guesses) {
    if (!is_listed(fold_ascii(typed), guesses)) continue;
    const std::vector<std::string_view> words = split(meant, ' ');
    return {words.begin(), words.end()};
  }
  return {};
}

std::optional<accepted_flag> accept_flag(std::string_view command, std::string_view typed,
                                         std::string_view next,
                                         const std::function<bool(std::string_view)>& has_flag) {
  for (const flag_guess& g : flag_guesses) {
    if (!is_listed(command, g.commands) || !is_listed(typed, g.typed) || !g.accepts(next)) continue;
    if (g.meant.name.empty() || has_flag(g.meant.name)) return g.meant;
  }
  return std::nullopt;
}

std::string interval_meant(std::string_view word) {
  constexpr std::pair<std::string_view, const char*> units[] = {
      {"second sec", "1s"}, {"minute min", "1m"}, {"hour", "1h"}, {"day", "1d"}, {"week", "1w"}};
  for (const auto& [names, interval] : units) {
    if (is_listed(word, names)) return interval;
  }
  return !all_digits(word) && parse_long_duration(word) ? std::string(word) : "";
}

std::string hint_for_command(std::string_view typed) {
  for (const synonym& s : synonyms) {
    if (s.commands != as_command || !is_listed(fold_ascii(typed), s.typed)) continue;
    return "; did you mean \"oklog " + std::string(s.meant) + "\"?" + std::string(s.advice);
  }
  return "";
}

std::string hint_for_flag(std::string_view command, std::string_view typed,
                          const std::function<bool(std::string_view)>& has_flag) {
  for (const synonym& s : synonyms) {
    const bool applies =
        s.commands == anywhere ? command != "grep" : is_listed(command, s.commands);
    if (!applies || !is_listed(typed, s.typed)) continue;
    const std::vector<std::string_view> needed = split(s.meant, ' ');
    if (!s.meant.empty() && !std::all_of(needed.begin(), needed.end(), has_flag)) continue;
    return s.advice.empty() ? "; did you mean -" + std::string(s.meant) + "?"
                            : std::string(s.advice);
  }
  return "";
}

std::vector<std::string> names_misspelt(std::string_view typed,
                                        const std::vector<std::string>& names) {
  const std::string wanted = folded(typed);
  std::size_t fewest = typed.size() < 7 ? 1 : 2;
  std::vector<std::string> out;
  for (const std::string& name : names) {
    if (std::min(typed.size(), name.size()) < guessed_least) continue;
    const std::size_t edits = edit_distance(wanted, folded(name));
    if (edits > fewest) continue;
    if (edits < fewest) out.clear();
    fewest = edits;
    out.push_back(name);
  }
  return out;
}

std::vector<std::string> names_meant(std::string_view typed,
                                     const std::vector<std::string>& names) {
  const std::string wanted = folded(typed);
  std::vector<std::string> meant = names_misspelt(typed, names);
  for (const auto means : {is_end, begins_part}) {
    if (!meant.empty()) break;
    std::copy_if(names.begin(), names.end(), std::back_inserter(meant),
                 [&](const std::string& name) { return means(wanted, folded(name)); });
  }
  return meant.size() > meant_max ? std::vector<std::string>() : meant;
}

std::vector<std::string> oklog_variables() {
  std::vector<std::string> out;
  for (char** at = ::environ; at != nullptr && *at != nullptr; ++at) {
    const std::string_view entry(*at);
    std::string name(entry.substr(0, entry.find('=')));
    if (name == env::container_variable) continue;
    if (name.starts_with(settings_begin) && !is_kubernetes(name)) out.push_back(std::move(name));
  }
  std::sort(out.begin(), out.end());
  return out;
}

std::vector<std::string> about_unknown(const std::vector<std::string>& set,
                                       const std::vector<std::string>& known, bool misspelt_alone) {
  std::vector<std::string> names;  // The OKLOG_ prefix is removed, because it is never misspelt.
  names.reserve(known.size());
  for (const std::string& k : known) names.push_back(k.substr(settings_begin.size()));
  std::vector<std::string> out;
  for (const std::string& name : set) {
    if (std::find(known.begin(), known.end(), name) != known.end()) continue;
    std::string meant;
    for (const std::string& one : names_misspelt(name.substr(settings_begin.size()), names)) {
      meant += (meant.empty() ? "" : " or ") + std::string(settings_begin) + one;
    }
    if (meant.empty() && misspelt_alone) continue;
    out.push_back("ignoring the environment variable " + excerpt(name) +
                  ", which is not a setting" +
                  (meant.empty() ? "" : "; did you mean " + meant + "?"));
  }
  return out;
}

}  // namespace oklog::cmd
