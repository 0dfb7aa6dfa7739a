#include "cmd/oklog/unused_flags.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/text.h"

namespace oklog::cmd {
namespace {

// Describes a situation in which some flags have no effect. The lists are separated by commas.
// Flags that a command already refuses or warns about are omitted, so they are reported only once.
struct unused_rule {
  std::string_view commands;  // Each command may include a subcommand, as in "alert pause".
  std::string_view names;     // With "*", all flags except the listed and connection flags.
  // The rule applies only if one entry of `with` is given and no entry of `without` is. An entry is
  // a flag name, NAME=VALUE to match a value prefix, or WORD for any positional argument.
  std::string_view with = {};
  std::string_view without = {};
  std::string_view modes = {};   // If not empty, the rule applies only in these modes.
  std::string_view reason = {};  // If not empty, this replaces the generated explanation.
};

constexpr std::string_view connection_flags = "store,token.file,token.plain,tls.ca";
constexpr std::string_view line_printers = "query,tail,logs,stream";
constexpr std::string_view input_readers = "forward,ingeststore";
// `forward` either runs as an agent, or sends standard input or the named files and then exits.
constexpr std::string_view agent_or_once = "agent,once";

constexpr unused_rule unused_rules[] = {
    // These flags belong to other subcommands.
    {"alert pause,alert resume,alert remove,alert disallow,alert receivers remove",
     "*,extract,format,for,only,repeat,min-lines,during,zone"},
    {"alert list,alert show,alert test,alert receivers",
     "*,extract,format,json,for,only,repeat,min-lines,during,zone"},
    {"alert allow", "list-column,list-exact"},
    {"output pause,output resume,output remove", "*,extract,format,list,list-column,list-exact"},
    {"output list,output show", "*,extract,format,list,list-column,list-exact,json"},
    {"agents list,agents forget", "*,json,tag,host"},
    {"agents inputs,agents show,agents history", "*,json"},
    {"agents apply", "*,json,tag,host,wait,yes,percent"},
    {"agents reset", "*,json,tag,host,wait,yes"},
    {"agents stop,agents start,agents delete,agents remove", "*,json,tag,host,wait"},
    {.commands = "agents undo",
     .names = "tag,host",
     .reason = "on which agents get the earlier version. It only selects the agents that this "
               "command waits for"},
    {"agents undo", "*,json,wait,to"},
    {"agents tag", "*,json,tag,host,add,remove"},

    {.commands = "stream",
     .names = "window",
     .reason = "because a stream removes duplicates by itself"},

    // These flags require another flag.
    {.commands = "logout", .names = "token.file,token.plain,tls.ca", .without = "user"},
    {.commands = "alert add", .names = "set,template", .without = "notify"},
    {.commands = "query,tail,logs,stream,changes,patterns,fields,erase",
     .names = "regex",
     .without = "q,and,not,search,WORD",
     .reason = "without a pattern"},
    {.commands = "alert add,output add,drop add",
     .names = "regex",
     .without = "q,and,not,search",
     .reason = "without a pattern"},
    {.commands = "query,tail,stream,changes,patterns,fields,erase",
     .names = "i",
     .without = "q,and,not,search,where,list,extract,calc,WORD",
     .reason = "without a pattern or a condition"},
    {.commands = "alert add,output add,drop add",
     .names = "i",
     .without = "q,and,not,search,where,list,extract,calc",
     .reason = "without a pattern or a condition"},
    {.commands = "forward,ingeststore,ingest,store",
     .names = "config.expand-env",
     .without = "config"},
    {.commands = "forward", .names = "addr.file", .without = "api"},

    // These flags are overridden by another flag.
    {line_printers, "ulid,time", "o=json,o=csv,fields,c,top,every,calc,stats,nocopy"},
    {line_printers, "H,color", "o=json,o=csv,fields,top,every,calc,stats,nocopy"},
    {line_printers, "time", "ulid"},
    {line_printers, "order", "c,top,every,calc"},
    {"changes,members,grep", "color", "json"},
    {"verify", "rate", "fast"},
    {"drain", "no-wait", "cancel"},
    {"status,health", "store", "agent"},
    {"status,health", "losses", "dismiss"},
    {"output run", "again", "state=none"},

    // These flags apply only when lines come from a different source.
    {.commands = "query,tail,logs,patterns,fields",
     .names = "store,token.file,token.plain",
     .modes = "files",
     .reason = "when searching files"},
    {.commands = "query,tail,logs,patterns,fields",
     .names = "tls.ca",
     .without = "files=s3://",
     .modes = "files",
     .reason = "when searching files"},
    {.commands = "grep",
     .names = "store,token.file,token.plain,tls.ca,from,to,topic,where",
     .modes = "files",
     .reason = "when searching files, because it applies only to stored lines"},
    {.commands = "grep",
     .names = "include,exclude,exclude-dir,I",
     .modes = "stored",
     .reason = "when searching stored lines"},

    // These flags apply only when lines go to a different destination.
    {.commands = "forward",
     .names = "token.file,token.plain,tls.ca",
     .without = "fleet,config=etcd",
     .modes = "output",
     .reason = "when sending to another system. Use -set to give that system's credentials and CA"},

    // These flags configure an input that is not in use. Inputs in -config have their own keys.
    {.commands = input_readers,
     .names = "exclude,start,limit",
     .without = "file,system",
     .modes = agent_or_once},
    {.commands = input_readers, .names = "time", .without = "file,system", .modes = "agent"},
    {.commands = input_readers,
     .names = "format,multiline",
     .without = "file,system,journal,journal.unit,journal.priority,journal.match,journal.boot,"
                "journal.start,journal.fields",
     .modes = "agent",
     .reason = "without -file, -system or -journal"},
    {.commands = "forward",
     .names = "new-defaults",
     .modes = "once",
     .reason = "when sending standard input or files once"},
    {.commands = input_readers, .names = "zone", .with = "time=now", .modes = "agent"},
    {.commands = input_readers,
     .names = "exec.interval",
     .without = "exec",
     .modes = agent_or_once},
    {.commands = input_readers,
     .names = "kafka.group,kafka.start,kafka.key,kafka.headers,kafka.partition,kafka.set,"
              "kafka.settings,kafka.restore",
     .without = "kafka",
     .modes = agent_or_once},
    {.commands = input_readers,
     .names = "mq.declare,mq.exchange,mq.routing-key,mq.prefetch,mq.set-aside",
     .without = "mq,mq.url-file",
     .modes = agent_or_once},
    {.commands = input_readers,
     .names = "mq.routing-key",
     .without = "mq.exchange",
     .modes = "agent"},
    {.commands = input_readers, .names = "mq", .with = "mq.url-file", .modes = "agent"},
    {.commands = input_readers,
     .names = "config.password-file",
     .without = "config=etcd",
     .modes = agent_or_once,
     .reason = "unless -config names a key in etcd"},
    {.commands = input_readers,
     .names = "fleet.allow",
     .with = "config",
     .without = "fleet,config=etcd",
     .modes = "agent",
     .reason = "without -fleet, unless -config names a key in etcd"},
    {.commands = "forward",
     .names = "agent.id",
     .modes = "once",
     .reason = "when sending standard input or files once"},
};

bool is_in_list(std::string_view name, std::string_view list) {
  return std::ranges::count(split(list, ','), name) > 0;
}

// Returns the first of the entries that is given, or an empty view.
std::string_view first_given(const flags& f, std::string_view entries) {
  for (const std::string_view entry : split(entries, ',')) {
    std::string_view wanted = entry;
    const auto value = f.value(std::string(take_until(wanted, '=')));
    if (entry == "WORD" ? !f.words().empty() : value && value->starts_with(wanted)) return entry;
  }
  return {};
}

// Returns the entry of `commands` that is being run, or an empty view.
std::string_view matching_command(const flags& f, std::string_view commands) {
  std::string run = f.verb() + " ";
  for (const std::string& word : f.words()) run.append(word).append(" ");
  if (f.words().empty()) run += "list ";  // This is the default subcommand.
  for (const std::string_view command : split(commands, ',')) {
    if (run.starts_with(std::string(command) + " ")) return command;
  }
  return {};
}

// If the rule applies to this flag, returns the end of the sentence "-NAME has no effect ...".
std::optional<std::string> why_unused(const unused_rule& rule, const flags& f,
                                      const std::string& name, std::string_view mode) {
  const bool listed = is_in_list(name, rule.names);
  const bool named =
      rule.names.starts_with('*') ? !listed && !is_in_list(name, connection_flags) : listed;
  if (!named || !is_in_list(mode, rule.modes)) return std::nullopt;
  const std::string_view command = matching_command(f, rule.commands);
  std::string with(first_given(f, rule.with));
  if (command.empty() || with.empty() != rule.with.empty()) return std::nullopt;
  if (!first_given(f, rule.without).empty()) return std::nullopt;
  if (!rule.reason.empty()) return std::string(rule.reason);
  std::ranges::replace(with, '=', ' ');
  if (!with.empty()) return "with -" + with;
  if (rule.without.empty()) return "on `oklog " + std::string(command) + "`";
  std::string needed;
  for (const std::string_view other : split(rule.without, ',')) {
    needed.append(needed.empty() ? "without -" : " or -").append(other);
  }
  return needed;
}

}  // namespace

void warn_of_unused_flags(const flags& f, std::string_view mode) {
  for (const std::string& name : f.typed_names()) {
    for (const unused_rule& rule : unused_rules) {
      const auto why = why_unused(rule, f, name, mode);
      if (!why) continue;
      (void)say(f.verb().c_str(), "warning: -" + name + " has no effect " + *why, exit_done);
      break;
    }
  }
}

}  // namespace oklog::cmd
