#include "cmd/oklog/spelling.h"

#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <regex>

#include "oklog/base/ascii.h"
#include "oklog/base/edit_distance.h"
#include "oklog/base/text.h"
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
    {as_command, "search find get show print", "query"},
    {as_command, "log", "logs"},
    {as_command, "follow watch listen streams", "stream"},
    {as_command, "send push ship load collect upload", "forward"},
    {as_command, "start run serve server node daemon", "ingeststore"},
    {as_command, "nodes cluster peers ps", "members"},
    {as_command, "ping check info top df", "status"},
    {as_command, "healthcheck", "health"},
    {as_command, "delete del remove rm purge wipe redact", "erase",
     " That command permanently deletes lines. To remove a node, use \"oklog forget NAME\". To "
     "remove an alert rule, use \"oklog alert remove NAME\", and similarly for other objects."},
    {as_command, "retain ttl expire expiry prune cleanup rotate", "retention"},
    {as_command, "filter sample discard ignore throttle", "drop"},
    {as_command, "alarm alerting notify monitor rules", "alert"},
    {as_command, "export copy", "output run",
     " That command sends lines to files or another system. See also \"oklog backup\" and \"oklog "
     "config export\"."},
    {as_command, "snapshot", "backup"},
    {as_command, "recover recovery", "restore"},
    {as_command, "outputs sink sinks", "output"},
    {as_command, "s3 archive", "bucket"},
    {as_command, "hold evidence investigate", "case"},
    {as_command, "diff compare anomalies", "changes"},
    {as_command, "auth user users access password", "token"},
    {as_command, "signin signon sso", "login"},
    {as_command, "signout", "logout"},
    {as_command, "cert certs certificate certificates ssl", "tls"},
    {as_command, "ls list index indexes indices", "topics"},
    {as_command, "sort slowest", "query -sort FIELD"},
    {as_command, "schema keys columns describe", "fields"},
    {as_command, "count", "query -c"},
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
    {"query", "sort-by sortby order-by orderby slowest", "sort"},
    {"query", "group-by groupby group", "by"},
    {"query", "desc descending", "",
     "; -sort FIELD prints the highest values first, and -order desc the newest lines"},
    {"query", "asc ascending", "", "; for the lowest values, use -sort FIELD:asc"},
    {"query", "sum avg average mean min max median percentile p50 p90 p95 p99", "",
     "; use -calc with a function, as in -calc 'sum(bytes)' or -calc 'p95(took)'"},
    {"query", "distinct unique uniq", "",
     "; use -calc 'count(distinct FIELD)' to count the values, or -top FIELD to list them"},
    {"query alert", "rate ratio percent error-rate", "",
     "; for a share of the lines, use -calc 'percent(status>=500)'"},
    {"alert", "hours between schedule when active business-hours working-hours quiet-hours", "",
     "; give the hours in which the rule may fire, as in -during 'Mon-Fri 08:00-20:00'"},
    {"alert", "timezone time-zone tz", "zone"},
    {"logs tail", "sort", "", "; did you mean -order desc, or oklog query -sort FIELD?"},
    {"query", "F", "", "; patterns are literal unless -regex is given"},
    {"stream", "from since n tail", "",
     "; to show stored lines before new ones, use oklog query -f"},
    {"stream", "f", "", "; oklog stream always follows new lines, so leave this flag out"},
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
    {anywhere, "count", "c"},
    {anywhere, "ignore-case", "i"},
    {anywhere, "output format", "o"},
    {anywhere, "verbose", "v"},
    {anywhere, "invert-match", "invert"},
    {anywhere, "after-context", "A"},
    {anywhere, "before-context", "B"},
    {anywhere, "timestamps", "time"},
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
    {"query logs tail stream", "raw", "", "; did you mean -o raw?"},
    {"query logs tail patterns", "csv", "", "; did you mean -o csv?"},
    {anywhere, "fixed-strings", searches, "; patterns are literal unless -regex is given"},
    {anywhere, "xe", searches, "; to see the most recent lines, use oklog tail"},
    {anywhere, "no-pager", searches, "; oklog does not use a pager, so leave it out"},
    {anywhere, "all-containers", searches,
     "; oklog shows all containers by default, so leave it out"},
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
