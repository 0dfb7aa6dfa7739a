// oklog: one binary, a command for each thing it does.
#include <algorithm>
#include <cctype>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <vector>

#include "cmd/oklog/flags.h"
#include "cmd/oklog/forward/agent_flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/manual/commands.h"
#include "cmd/oklog/manual/help.h"
#include "cmd/oklog/spelling.h"
#include "cmd/oklog/verbs.h"
#include "oklog/access/digest.h"
#include "oklog/base/version.h"
#include "oklog/query/terminal.h"
#include "oklog/segment/directory.h"

extern const char* const built_from;  // the commit: cmake/write_commit.cmake defines it

namespace {

using namespace oklog::cmd;

enum class listed_in { short_help, full_help };
using enum listed_in;

struct verb {
  listed_in listed;
  const char* name;  // This is null for a heading.
  const char* help;
  int (*run)(const std::vector<std::string>&) = nullptr;
  bool goes_on = false;  // a service: warn of every unknown variable
};

// The short help must fit on one screen, so it lists at most 24 commands. A subcommand that has its
// own row must follow its parent.
constexpr verb verbs[] = {
    {short_help, nullptr, "START HERE"},
    {short_help, "ingeststore", "Run a node that receives, stores and searches logs",
     run_ingeststore, true},
    {short_help, "forward", "Follow log files or read stdin, and send lines to a node", run_forward,
     true},
    {short_help, "query", "Search logs", run_query},
    {short_help, "status", "Check the cluster's health", run_status},
    {short_help, nullptr, "SEARCH AND ALERT"},
    {short_help, "tail", "Show the most recent lines", run_tail},
    {full_help, "stream", "Show new lines as they arrive", run_stream},
    {full_help, "grep", "Search using grep's flags", run_grep},
    {full_help, "logs", "Search using kubectl and journalctl flags", run_logs},
    {short_help, "changes", "Find new errors, slowdowns and silent services", run_changes},
    {short_help, "patterns", "Group similar lines", run_patterns},
    {short_help, "fields", "List fields and their common values", run_fields},
    {full_help, "topics", "List topics", run_topics},
    {short_help, "labels", "List labels and their log volume", run_labels},
    {full_help, "mcp", "Run an MCP server for AI assistants", run_mcp},
    {short_help, "login", "Sign in with your company's account", run_login},
    {full_help, "logout", "Sign out, and revoke the saved tokens", run_logout},
    {short_help, "alert", "Manage alert rules", run_alert},
    {short_help, nullptr, "MANAGE DATA"},
    {short_help, "output", "Send lines to Elasticsearch, Kafka, files or other systems",
     run_standing},
    {full_help, "output run", "Run an output in the foreground", run_transfer, true},
    {full_help, "case", "Preserve and export lines for an investigation", run_case},
    {short_help, "formats", "List, test and add the formats that give logs their fields",
     run_formats},
    {short_help, "retention", "Show or set how long each topic's lines are kept", run_keep},
    {short_help, "drop", "Drop, sample or rate-limit incoming lines", run_drop},
    {short_help, "erase", "Permanently delete matching lines", run_erase},
    {short_help, "backup", "Back up a running cluster to a directory", run_backup},
    {short_help, "restore", "Restore a backup into a new cluster", run_restore},
    {full_help, "bucket", "Inspect the S3 bucket or recover from it", run_bucket},
    {full_help, "import", "Import data from the original OK Log", run_import},
    {short_help, nullptr, "MANAGE THE CLUSTER"},
    {full_help, "members", "List nodes", run_members},
    {short_help, "agents", "List and configure agents", run_agents},
    {short_help, "config", "Export or apply the cluster's rules as YAML files", run_config},
    {full_help, "drain", "Move a node's data to other nodes", run_drain},
    {full_help, "forget", "Remove a permanently stopped node", run_forget},
    {short_help, "token", "Create an access token", run_token},
    {short_help, "tls", "Create TLS certificates", run_tls},
    {full_help, "health", "Like status, but ignores the loss log (for health checks)", run_health},
    {short_help, "ingest", "Run a node that only receives lines", run_ingest, true},
    {short_help, "store", "Run a node that only stores and searches lines", run_store, true},
    {full_help, nullptr, "ADVANCED"},
    {full_help, "verify", "Check stored data and compare replicas", run_verify},
    {full_help, "segment", "Inspect data files", run_segment},
    {full_help, "cat", "Print the lines in data files", run_cat},
    {full_help, "testsvc", "Generate test lines", run_testsvc},
};

// Returns the name that the command had up to version 0.7.0, or "" if it was never renamed.
std::string older_name_of(const verb& v) {
  if (v.run == run_keep) return "keep";
  if (v.run == run_standing) return "standing";
  return v.run == run_transfer ? "transfer" : "";
}

std::string usage(bool all) {
  std::string s =
      "oklog collects, stores and searches logs on one machine or a cluster.\n\n"
      "USAGE\n  oklog <command> [flags]\n";
  for (const verb& v : verbs) {
    if (v.listed == full_help && !all) continue;
    if (v.name == nullptr) {
      s += "\n" + std::string(v.help) + "\n";
      continue;
    }
    std::string name = v.name;
    name.resize(13, ' ');
    s += wrapped(v.help, "  " + name);
  }
  return s +
         "\nCommands connect to localhost unless you set -store HOST or OKLOG_STORE.\n"
         "Run 'oklog help <command>' for examples, and add -all to see every flag.\n" +
         (all ? "The older names keep, standing and transfer still work.\n"
                "See also 'oklog version' and 'oklog completion bash'.\n"
              : "Run 'oklog help -all' to list the other commands.\n");
}

const verb* find_verb(std::string name) {
  std::transform(name.begin(), name.end(), name.begin(),
                 [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  const auto* at = std::find_if(std::begin(verbs), std::end(verbs), [&name](const verb& v) {
    return v.name != nullptr && !name.empty() && (name == v.name || name == older_name_of(v));
  });
  return at == std::end(verbs) ? nullptr : at;
}

int unknown_command(const std::string& name) {
  std::fprintf(stderr, "oklog: unknown command \"%s\"", oklog::excerpt(name).c_str());
  const std::string hint = hint_for_command(name);
  std::vector<std::string> names{"help", "version", "completion"};
  for (const verb& v : verbs) {
    if (v.name != nullptr) names.insert(names.end(), {v.name, older_name_of(v)});
  }
  const auto meant = names_misspelt(name, names);
  if (!hint.empty()) {
    std::fputs(hint.c_str(), stderr);
  } else if (name.starts_with('-')) {
    std::fputs("; the command comes first, followed by its flags", stderr);
  } else if (!meant.empty()) {
    const verb* v = find_verb(meant.front());
    std::fprintf(stderr, "; did you mean \"oklog %s\"?", v ? v->name : meant.front().c_str());
  } else {
    std::fputs("; to search your logs, run \"oklog query WORD\"", stderr);
  }
  std::fputs("\nRun 'oklog help -all' to list all commands.\n", stderr);
  return exit_usage;
}

// Returns a prefix such as "OKLOG_OUTPUT_RUN_".
std::string variable_prefix(std::string command) {
  for (char& c : command) c = c == ' ' ? '_' : static_cast<char>(std::toupper(c));
  return "OKLOG_" + command + "_";
}

// Returns OKLOG_KEEP_DISK for OKLOG_RETENTION_DISK, or "" if the variable has no older name.
std::string older_variable(const verb& v, const std::string& variable) {
  const std::string prefix = variable_prefix(v.name);
  if (older_name_of(v).empty() || !variable.starts_with(prefix)) return "";
  return variable_prefix(older_name_of(v)) + variable.substr(prefix.size());
}

std::string value_of_variable(const std::string& name) {
  const char* const value = std::getenv(name.c_str());
  return value == nullptr ? "" : value;
}

// Copies each variable that has the command's older name to its current name, unless that is set.
void adopt_older_variables(const verb& v) {
  if (older_name_of(v).empty()) return;
  for (const std::string& current : variables_of(v.run)) {
    const std::string older = older_variable(v, current);
    const std::string value = value_of_variable(older);
    if (value.empty() || value == value_of_variable(current)) continue;
    if (value_of_variable(current).empty()) {
      ::setenv(current.c_str(), value.c_str(), 1);
      continue;
    }
    std::string warning = "ignoring the environment variable " + older;
    warning.append(", because ").append(current).append(" is also set");
    (void)say(v.name, warning, exit_done);
  }
}

// A misspelt variable has no effect, which nobody would notice otherwise.
void name_unknown_variables(const verb& v) {
  const std::vector<std::string> set = oklog_variables();
  if (set.empty()) return;
  std::vector<std::string> known{root_spool_variable};
  for (const verb& other : verbs) {
    if (other.run == nullptr) continue;
    for (std::string& name : variables_of(other.run)) {
      if (std::string older = older_variable(other, name); !older.empty()) known.push_back(older);
      known.push_back(std::move(name));
    }
  }
  std::sort(known.begin(), known.end());
  known.erase(std::unique(known.begin(), known.end()), known.end());
  for (const std::string& sentence : about_unknown(set, known, !v.goes_on)) {
    (void)say(v.name, sentence, exit_done);
  }
}

command_list describe_all() {
  command_list all;
  for (const verb& v : verbs) {
    if (v.run != nullptr) all.push_back({v.name, v.help, facts_of(v.run), older_name_of(v)});
  }
  return all;
}

int run(std::vector<std::string> args) {
  if (args.empty()) {
    std::fputs(usage(false).c_str(), stderr);
    return exit_usage;
  }
  std::string first = args.front();
  args.erase(args.begin());
  if (first == "--version" || first == "-version" || first == "version" || first == "-V") {
    std::printf("oklog %s (commit %s, data formats up to %u)\nOpenSSL %s\n", OKLOG_VERSION,
                built_from, oklog::directory_format_last, oklog::access::openssl_version());
    return exit_done;
  }
  if (first == "help" || first == "-h" || first == "-help" || first == "--help") {
    const bool all = std::erase_if(args, asks_for_all) > 0;
    if (args.empty()) {
      std::fputs(usage(all).c_str(), stdout);
      return exit_done;
    }
    first = args.front();
    args.erase(args.begin());
    // A subcommand may have its own help.
    args.resize(args.empty() || args.front().starts_with('-') ? 0 : 1);
    args.emplace_back("--help");
    if (all) args.emplace_back("--all");
  }
  if (first == "help" || first == "version") {
    std::fputs(usage(true).c_str(), stdout);
    return exit_done;
  }
  if (const auto meant = accepted_command(first); !meant.empty()) {
    first = meant.front();
    args.insert(args.begin(), meant.begin() + 1, meant.end());
  }
  if (first == "completion") return run_completion(args, describe_all());
  if (first == "manual") return run_manual(args, describe_all());
  const verb* v = find_verb(first);
  if (v == nullptr) return unknown_command(first);
  if (v->run == run_standing) {
    const auto action = args.begin() + static_cast<std::ptrdiff_t>(first_word_of_transfer(args));
    if (action != args.end() && *action == "run") {
      args.erase(action);
      v = find_verb("output run");
    }
  }
  name_unknown_variables(*v);
  adopt_older_variables(*v);
  return v->run(args);
}

}  // namespace

int main(int argc, char** argv) {
  return run(std::vector<std::string>(argv + 1, argv + argc));
}
