// oklog: one binary, a command for each thing it does.
#include <algorithm>
#include <cctype>
#include <cstdio>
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

struct verb {
  const char* name;
  const char* help;
  int (*run)(const std::vector<std::string>&);
  bool goes_on = false;  // a service: warn of every unknown variable
};

constexpr verb verbs[] = {
    {nullptr, "START HERE", nullptr},
    {"ingeststore", "Run a node that receives, stores and searches logs", run_ingeststore, true},
    {"forward", "Follow log files or read stdin, and send lines to a node", run_forward, true},
    {"query", "Search logs", run_query},
    {"status", "Check the cluster's health", run_status},
    {nullptr, "SEARCH", nullptr},
    {"tail", "Show the most recent lines", run_tail},
    {"stream", "Show new lines as they arrive", run_stream},
    {"grep", "Search using grep's flags", run_grep},
    {"logs", "Search using kubectl and journalctl flags", run_logs},
    {"changes", "Find new errors, slowdowns and silent services", run_changes},
    {"patterns", "Group similar lines", run_patterns},
    {"fields", "List fields and their common values", run_fields},
    {"topics", "List topics", run_topics},
    {"labels", "List labels and their log volume", run_labels},
    {"mcp", "Run an MCP server for AI assistants", run_mcp},
    {"login", "Sign in with your company's account", run_login},
    {"logout", "Sign out, and revoke the saved tokens", run_logout},
    {nullptr, "ALERT AND EXPORT", nullptr},
    {"alert", "Manage alert rules", run_alert},
    {"transfer", "Run an output to Elasticsearch, Kafka or another system", run_transfer, true},
    {"standing", "Manage outputs that the cluster runs for you", run_standing},
    {"case", "Preserve and export lines for an investigation", run_case},
    {nullptr, "MANAGE DATA", nullptr},
    {"formats", "List, test and add the formats that give logs their fields", run_formats},
    {"keep", "Show or set retention by topic", run_keep},
    {"drop", "Drop, sample or rate-limit incoming lines", run_drop},
    {"erase", "Permanently delete matching lines", run_erase},
    {"backup", "Back up a running cluster to a directory", run_backup},
    {"restore", "Restore a backup into a new cluster", run_restore},
    {"bucket", "Inspect the S3 bucket or recover from it", run_bucket},
    {"import", "Import data from the original OK Log", run_import},
    {nullptr, "MANAGE THE CLUSTER", nullptr},
    {"members", "List nodes", run_members},
    {"agents", "List and configure agents", run_agents},
    {"config", "Export or apply the cluster's rules as YAML files", run_config},
    {"drain", "Move a node's data to other nodes", run_drain},
    {"forget", "Remove a permanently stopped node", run_forget},
    {"token", "Create an access token", run_token},
    {"tls", "Create TLS certificates", run_tls},
    {"health", "Like status, but ignores the loss log (for health checks)", run_health},
    {nullptr, "ADVANCED", nullptr},
    {"ingest", "Run a node that only receives lines", run_ingest, true},
    {"store", "Run a node that only stores and searches lines", run_store, true},
    {"verify", "Check stored data and compare replicas", run_verify},
    {"segment", "Inspect data files", run_segment},
    {"cat", "Print the lines in data files", run_cat},
    {"testsvc", "Generate test lines", run_testsvc},
};

std::string usage() {
  std::string s =
      "oklog collects, stores and searches logs on one machine or a cluster.\n\n"
      "USAGE\n  oklog <command> [flags]\n";
  for (const verb& v : verbs) {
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
         "Run 'oklog help <command>' for examples, and add -all to see every flag.\n"
         "See also 'oklog version' and 'oklog completion bash'.\n";
}

const verb* find_verb(std::string name) {
  std::transform(name.begin(), name.end(), name.begin(),
                 [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  const auto* at = std::find_if(std::begin(verbs), std::end(verbs), [&name](const verb& v) {
    return v.name != nullptr && name == v.name;
  });
  return at == std::end(verbs) ? nullptr : at;
}

int unknown_command(const std::string& name) {
  std::fprintf(stderr, "oklog: unknown command \"%s\"", oklog::excerpt(name).c_str());
  const std::string hint = hint_for_command(name);
  std::vector<std::string> names{"help", "version", "completion"};
  for (const verb& v : verbs) {
    if (v.name != nullptr) names.emplace_back(v.name);
  }
  const auto meant = names_misspelt(name, names);
  if (!hint.empty()) {
    std::fputs(hint.c_str(), stderr);
  } else if (name.starts_with('-')) {
    std::fputs("; the command comes first, followed by its flags", stderr);
  } else if (!meant.empty()) {
    std::fprintf(stderr, "; did you mean \"oklog %s\"?", meant.front().c_str());
  } else {
    std::fputs("; to search your logs, run \"oklog query WORD\"", stderr);
  }
  std::fputs("\nRun 'oklog help' to list all commands.\n", stderr);
  return exit_usage;
}

// A misspelt variable has no effect, which nobody would notice otherwise.
void name_unknown_variables(const verb& v) {
  const std::vector<std::string> set = oklog_variables();
  if (set.empty()) return;
  std::vector<std::string> known{root_spool_variable};
  for (const verb& other : verbs) {
    if (other.run == nullptr) continue;
    for (std::string& name : variables_of(other.run)) known.push_back(std::move(name));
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
    if (v.run != nullptr) all.push_back({v.name, v.help, facts_of(v.run)});
  }
  return all;
}

int run(std::vector<std::string> args) {
  if (args.empty()) {
    std::fputs(usage().c_str(), stderr);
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
      std::fputs(usage().c_str(), stdout);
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
    std::fputs(usage().c_str(), stdout);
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
  name_unknown_variables(*v);
  return v->run(args);
}

}  // namespace

int main(int argc, char** argv) {
  return run(std::vector<std::string>(argv + 1, argv + argc));
}
