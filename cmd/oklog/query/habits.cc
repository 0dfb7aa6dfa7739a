#include "cmd/oklog/query/habits.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>

#include "cmd/oklog/labels/costs.h"
#include "cmd/oklog/query/file_set.h"
#include "cmd/oklog/query/log_choice.h"
#include "cmd/oklog/spelling.h"
#include "oklog/api/why_api.h"
#include "oklog/base/shell_word.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/input/journal.h"
#include "oklog/query/level.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// `theirs` lists alternatives, separated by spaces. In `ours`, {} stands for the value.
struct habit {
  std::string_view theirs;
  std::string_view ours;
};

// These flags take no value. An empty replacement means that oklog already behaves that way.
constexpr habit foreign_switches[] = {
    {"all-containers all-namespaces A init-containers ephemeral-containers ignore-errors no-follow "
     "only-log-lines insecure-skip-tls-verify-backend no-pager x catalog a l full no-full "
     "no-hostname quiet system merge case-sensitive",
     ""},
    {"all-pods", "--pod-prefix"},
    {"p", "--previous"},
    {"timestamps=short timestamps=default", "-time"},
    {"b", "--boot"},
    {"k", "--dmesg"},
    {"r reverse", "-order desc"},
    {"n lines", "-n 10"},
    {"e xe ex pager-end", "-n 1000"},
    {"ef xf xef", "-n 10 -f"}};

constexpr habit foreign_options[] = {
    {"max-log-requests pod-running-timeout o=cat", ""},
    {"l", "--selector {}"},
    {"s", "-from {}"},
    {"exclude-container",
     "-where container!~{} -where k8s.container.name!~{} -where k8s_container_name!~{}"},
    {"exclude-pod", "-where pod!~{} -where k8s.pod.name!~{} -where k8s_pod_name!~{}"},
    {"p", "--priority {}"},
    {"eu xeu", "-n 1000 --unit {}"},
    {"xu", "--unit {}"},
    {"eg xeg", "-n 1000 -g {}"},
    {"o=short o=short-iso o=short-iso-precise o=short-precise o=short-full o=with-unit",
     "-time -H"},
    {"output-fields", "-fields {}"}};

// These flags select lines by the label in `ours`. If one is repeated, any of its values may match.
constexpr habit label_options[] = {{"node", "host"}, {"identifier", "app"}};

// These flags have no equivalent, so `ours` is advice.
constexpr habit refused_flags[] = {
    {"kubeconfig cluster", "To choose the oklog node to query, use -store HOST"},
    {"include", "To show only lines that match a regular expression, use -regex -q PATTERN"},
    {"e", "To search for text, use -q TEXT. To omit lines as stern does, use -not TEXT"},
    {"E", "For a regular expression, use -regex. To omit a container, use --exclude-container"},
    {"exclude", "To omit lines, use -not TEXT, and add -regex for a regular expression"},
    {"highlight", "oklog highlights the text that you search for, as in `oklog logs WORD`"},
    {"container-state", "Stopped containers are included. For the previous run, use --previous"},
    {"field-selector", "To filter by a label, use -where, as in -where host=NAME"},
    {"template template-file", "To choose what is printed, use -fields time,pod,line or -o json"},
    {"limit-bytes", "Limit the number of lines with -m N, or pipe the output to `head -c BYTES`"},
    {"utc timezone", "Set the time zone in the environment, as in `TZ=UTC oklog logs -time`"},
    {"no-tail", "To print all stored lines, use --tail all"},
    {"user user-unit", "Find the service with `oklog labels source`, then use -where source=NAME"},
    {"M machine", "To select a machine, use -where host=NAME"},
    {"cursor after-cursor cursor-file show-cursor",
     "Print each line's ID with -ulid, and continue from that line with -from ID"},
    {"D directory file root", "Store the journal first with `oklog forward -journal PATH`"},
    {"N field", "To list labels or their values, run `oklog labels` or `oklog labels NAME`"},
    {"disk-usage", "To see how much disk space is used, run `oklog status`"},
    {"vacuum-time vacuum-size vacuum-files",
     "To change the retention period, use `oklog retention`"}};

// These are the beginnings of arguments such as deploy/web and _PID=1.
constexpr habit foreign_words[] = {
    {"pod/ pods/ po/", "-where pod={}"},
    {"deployment/ deployments/ deploy/ statefulset/ statefulsets/ sts/ daemonset/ daemonsets/ ds/ "
     "replicaset/ rs/ job/ jobs/ service/ svc/",
     "-where pod~^{}-"},
    {"_SYSTEMD_UNIT= UNIT=", "--unit {}"},
    {"SYSLOG_IDENTIFIER= _COMM=", "--identifier {}"},
    {"CONTAINER_NAME=", "--container {}"},
    {"PRIORITY=", "--priority {}"},
    {"_PID=", "-where pid={}"},
    {"_HOSTNAME=", "-where host={}"},
    {"_BOOT_ID=", "-where boot={}"}};

template <std::size_t size>
const habit* find_habit(const habit (&table)[size], std::string_view typed) {
  const habit* const at = std::ranges::find_if(
      table, [typed](const habit& h) { return std::ranges::count(split(h.theirs, ' '), typed); });
  return at == std::end(table) ? nullptr : at;
}

void append_ours(const habit& h, const std::string& value, std::vector<std::string>& to) {
  for (const std::string_view part : split(h.ours, ' ')) {
    if (part.empty()) continue;
    std::string& word = to.emplace_back(part);
    if (const std::size_t at = word.find("{}"); at != word.npos) word.replace(at, 2, value);
  }
}

std::string word_to_type(const std::string& text) {
  return shell_word(excerpt(text));
}

void hint_at_text(const std::string& verb, const std::string& word, const std::string& advice) {
  (void)say(verb.c_str(), "\"" + excerpt(word) + "\" is treated as text to search for. " + advice,
            exit_done);
}

void examine_word(const std::string& word, query_options& o) {
  if (word == "+") {
    hint_at_text("logs", word,
                 "To match either of two conditions, use -search, as in -search 'source=kernel OR "
                 "unit=nginx.service'");
    return;
  }
  const std::size_t end = word.find_first_of("/=") + 1;  // 0 if there is no "/" or "=".
  if (end == 0 && o.possible_pod.empty()) o.possible_pod = word;
  const habit* const known = find_habit(foreign_words, word.substr(0, end));
  if (known == nullptr || end == word.size()) return;
  std::vector<std::string> ours;
  append_ours(*known, word.substr(end), ours);
  std::string advice =
      "To select lines by their origin, use " + ours[0] + " " + word_to_type(ours[1]);
  if (ours[1].starts_with("pod")) advice += ". With OpenTelemetry, the label is k8s.pod.name";
  hint_at_text("logs", word, advice);
  o.word_hinted = true;
}

// Returns true for a query in the style of Splunk or LogsQL, such as "error | stats count()".
bool is_pipeline(const std::string& word) {
  const auto has_stage = [&word](const char* stage) { return word.contains(stage); };
  return std::ranges::any_of(std::array{"| stats", "| count", "| sort", "| top"}, has_stage);
}

struct typed_flag {
  std::string text;   // This is the whole argument without its dashes.
  std::string name;   // This is the part of `text` before any "=".
  std::string value;  // This is the part after "=", or else the next argument, if there is one.

  bool joined() const { return text != name; }
  bool has_word() const { return !value.empty() && !value.starts_with('-'); }
  bool has_number() const { return all_digits(trim_left(value, "-+")); }
};

// Returns oklog's equivalent of the flag, and whether it consumes the value. Some one-letter flags
// mean different things in different tools, so the flag's value determines which is meant.
std::pair<const habit*, bool> translation_of(const typed_flag& t) {
  const std::string severity = t.value.substr(0, t.value.find(".."));
  const bool priority =
      input::parse_journal_priority(severity) || level_of_word(severity) != line_level::none;
  const bool is_switch = (t.name == "p" && !priority) || (t.name == "l" && !t.has_word());
  const habit* option = find_habit(foreign_options, t.name + "=" + t.value);
  if (option == nullptr) option = find_habit(foreign_options, t.name);
  if (option != nullptr && !is_switch && !t.value.empty()) return {option, true};
  const bool counts_lines = t.name == "n" || t.name == "lines";
  if ((counts_lines || t.name == "A") && t.has_number()) return {};
  if ((counts_lines || t.name == "e") && t.has_word()) return {};
  return {find_habit(foreign_switches, t.joined() && t.value == "true" ? t.name : t.text), false};
}

// Returns a hint if the flag exists in oklog but seems to be used with another tool's meaning.
std::string about_other_meaning(const typed_flag& t) {
  const std::string value = word_to_type(t.value);
  constexpr std::size_t boot_id_digits = 32;
  if ((t.name == "b" || t.name == "boot") && (t.has_number() || t.value.size() == boot_id_digits)) {
    return "--boot takes no value and selects the current boot. For another boot, find its ID with "
           "`oklog labels boot`, then use -where boot=ID with -from";
  }
  if (t.name == "q" && !t.joined() && t.value.starts_with('-')) {
    return "-q searches for the text " + value + ". If you meant journalctl's --quiet, omit -q";
  }
  if (!t.has_word() || t.text.ends_with("=true") || t.text.ends_with("=false")) return "";
  if (t.name == "c") return "-c counts lines. To select a container, use --container " + value;
  if (t.name == "u" || t.name == "fu") {
    return "-u selects a topic. To select a systemd unit, use --unit " + value;
  }
  if (t.name == "t") return "-t prints timestamps. To select a program, use --identifier " + value;
  if (t.name == "n" && !t.has_number()) {
    return "-n sets the number of lines. To select a namespace, use --namespace " + value;
  }
  if (t.name == "context" && t.value != "stream" && t.value != "all") {
    return "-context does not select a Kubernetes cluster. To choose a node, use -store HOST";
  }
  return "";
}

}  // namespace

std::optional<int> translate_habits(const flags& f, std::vector<std::string>& args,
                                    query_options& o) {
  std::vector<std::string> out;
  std::map<std::string, std::vector<std::string>> label_values;
  std::size_t i = 0;
  for (; i < args.size() && args[i] != "--"; ++i) {
    std::string arg = args[i];
    if (arg.size() < 2 || arg[0] != '-') {
      examine_word(out.emplace_back(arg), o);
      continue;
    }
    if (arg == "--output" || arg.starts_with("--output=")) arg.replace(0, 8, "-o");
    const std::string text = arg.substr(arg[1] == '-' ? 2 : 1);
    const bool has_next = i + 1 < args.size();
    typed_flag t{text, text.substr(0, text.find('=')), has_next ? args[i + 1] : ""};
    if (t.joined()) t.value = text.substr(t.name.size() + 1);
    if (text.find_first_of("bp") == 0 && all_digits(trim_left(text.substr(1), "-"))) {
      t = {text, text.substr(0, 1), text.substr(1)};  // This handles -p3 and -b-1.
    }
    const std::string hint = about_other_meaning(t);
    if (!hint.empty()) (void)say("logs", hint, exit_done);
    if (!hint.empty() && (t.name == "b" || t.name == "n" || t.name == "context")) return exit_usage;
    if (const auto [known, has_value] = translation_of(t); known != nullptr) {
      append_ours(*known, t.value, out);
      if (has_value && !t.joined()) ++i;
    } else if (const habit* const label = find_habit(label_options, t.name);
               label != nullptr && !t.value.empty()) {
      label_values[std::string(label->ours)].push_back(t.value);
      if (!t.joined()) ++i;
    } else if (const habit* const refused = find_habit(refused_flags, t.name)) {
      const std::string flag = arg.substr(0, arg.find('='));
      return say("logs", flag + " is not supported. " + std::string(refused->ours), exit_usage);
    } else {
      // In a pipe, --prefix remains the same as -H, because scripts may parse that output.
      if (t.name == "prefix" && ::isatty(STDOUT_FILENO) == 1) arg = "--pod-" + text;
      out.push_back(arg);
      const bool takes_value = f.first_word({arg, "word"}) == 2;
      if (has_next && !t.joined() && (takes_value || !hint.empty())) out.push_back(args[++i]);
    }
  }
  for (const auto& [name, values] : label_values) {
    out.insert(out.begin(), {"-where", any_value_condition(name, values)});
  }
  args.erase(args.begin(), args.begin() + static_cast<std::ptrdiff_t>(i));
  args.insert(args.begin(), out.begin(), out.end());
  return std::nullopt;
}

void hint_at_other_meanings(const flags& f, const query_options& o) {
  const auto hint = [&f](const std::string& text) { (void)say(f.verb().c_str(), text, exit_done); };
  const auto word_after = [&f](const std::string& flag) {
    const std::size_t at = f.words_before(flag);
    return f.typed(flag) && f.value(flag) && at < f.words().size() ? f.words()[at] : "";
  };
  std::string excluded = word_after("v");
  // `-v -q TEXT` gets no hint, because that is how OK Log's users ask for details.
  if (excluded.empty() || names_file(excluded)) excluded = o.words.empty() ? "" : o.words.back();
  if (f.typed("v") && o.verbose && !excluded.empty()) {
    hint("-v prints details of the request. To show lines that do not contain a word, use -not " +
         word_to_type(excluded));
  }
  const std::string period = word_after("time");
  if (!period.empty() && interval_meant(period) == period) {
    hint("-time prints each line's timestamp. To set the time range, use -from " + period);
  }
  std::error_code unknown;
  const std::string file = word_after("f");
  if (o.files.empty() && std::filesystem::is_regular_file(file, unknown)) {
    hint("-f follows the node's new lines, and searches them for the text " + word_to_type(file) +
         ". To follow that file, run `tail -F FILE | oklog query WORD -`. To search for each of "
         "its lines, use -list FILE");
  }
  if (all_digits(o.table.top)) {
    hint("-top needs the name of a field. Use -top FIELD -m " + excerpt(o.table.top) +
         " for the most frequent values, or -sort FIELD -m " + excerpt(o.table.top) +
         " in `oklog query` for the lines with the highest values");
  }
  for (const std::string& name : {o.table.top, o.table.by}) {
    const std::string interval = name == "time" ? "1m" : interval_meant(name);
    if (interval.empty() || !o.table.counts()) continue;
    hint("\"" + excerpt(name) + "\" is treated as the name of a field. To count lines over time, " +
         "use -every " + interval);
  }
}

bool hint_at_where(const std::string& verb, const std::vector<std::string>& words) {
  for (const std::string& word : words) {
    if (is_pipeline(word)) {
      hint_at_text(verb, word,
                   "Instead of a pipeline, use flags such as -c, -top path, -every 1m, -calc "
                   "'p95(took)' -by path or -sort took");
      return true;
    }
    for (const query_warning& w : query_warnings({{"q", word}}, warning_level::hint)) {
      // The command has already printed certain warnings. Other hints wait for an empty result.
      const bool is_field_term = w.code == "search_syntax" && !word.contains(' ');
      if (w.level != warning_level::probable && w.code != "condition" && !is_field_term) continue;
      (void)say(verb.c_str(), w.text, exit_done);
      return true;
    }
  }
  return false;
}

env::awaitable<void> hint_at_pod(query_session& s) {
  const query_options& o = s.options;
  const std::string& word = o.possible_pod;
  const std::vector<std::string> names = kubernetes_label_names("pod");
  for (const std::string& name : names) {
    std::string condition = name + "~";
    condition += word;  // stern treats its argument as a regular expression.
    std::vector<http::parameter> asked{
        {"from", o.from}, {"to", o.to}, {"where", condition}, {"bucket", "no"}};
    auto asking = ask_costs(s.env, s.base, name, std::move(asked));
    const auto pods =
        co_await env::with_timeout(s.env.loop, api::why_patience, "a hint", std::move(asking));
    if (!pods) co_return;
    if (pods->rows.empty()) continue;
    if (std::ranges::count(pods->rows, word, &cost_row::name) > 0) condition[name.size()] = '=';
    hint_at_text("logs", word, "To select pods by name, use -where " + word_to_type(condition));
    co_return;
  }
}

}  // namespace oklog::cmd
