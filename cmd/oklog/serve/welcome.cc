#include "cmd/oklog/serve/welcome.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "cmd/oklog/human.h"
#include "oklog/base/shell_word.h"
#include "oklog/base/text.h"
#include "oklog/cluster/address.h"
#include "oklog/env/container.h"
#include "oklog/env/task_group.h"
#include "oklog/output/output.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr duration welcome_poll = std::chrono::milliseconds(200);
constexpr int welcome_polls_for_inputs = 10;
constexpr int welcome_polls_in_silence = 25;  // If startup takes longer, the log is shown.
constexpr std::size_t welcome_label_width = 11;
constexpr std::size_t welcome_skipped_files_max = 5;

struct sources_read {
  std::vector<std::string> files;
  std::vector<std::string> others;
  std::vector<std::string> failing;
  std::vector<std::string> at_end;  // Files that are not empty, but from which nothing was read.
  std::uint64_t lines = 0;
  bool settled = true;  // True if every input has found its sources and caught up.
};

sources_read look_at_sources(const std::vector<const input::input*>& inputs) {
  sources_read all;
  for (const input::input* in : inputs) {
    const std::vector<input::source_status> sources = in->status();
    if (sources.empty()) all.settled = false;
    for (const input::source_status& s : sources) {
      all.lines += s.lines;
      if (!s.error.empty()) {
        all.failing.push_back(s.error.find(s.name) == s.error.npos ? s.name + ": " + s.error
                                                                   : s.error);
      } else if (s.note.empty()) {
        (s.name.starts_with('/') ? all.files : all.others).push_back(s.name);
        if (s.behind > 0) all.settled = false;
        if (s.offset > 0 && s.bytes == 0 && s.behind == 0) all.at_end.push_back(s.name);
      }
    }
  }
  return all;
}

std::string welcome_row(const std::string& label, const std::string& text) {
  std::string head = "  " + label;
  head.resize(welcome_label_width, ' ');
  // A command must stay on one line.
  return label == "Next" || label.empty() ? head + printable(text) + "\n"
                                          : wrapped(printable(text), head);
}

// Returns the deepest directory that contains all these absolute paths, or "" for the root.
std::string common_directory_of(const std::vector<std::string>& paths) {
  std::string common = paths.front();
  for (const std::string& path : paths) {
    while (!common.empty() && !path.starts_with(common + "/")) common.resize(common.rfind('/'));
  }
  return common;
}

std::string reading_sentence(const sources_read& read) {
  std::vector<std::string> parts = read.others;
  if (read.files.size() == 1) parts.push_back(read.files.front());
  if (read.files.size() > 1) {
    const std::string where = common_directory_of(read.files);
    parts.push_back(with_commas(read.files.size()) + " files" +
                    (where.empty() ? "" : " in " + where));
  }
  if (parts.empty()) return "nothing yet";
  if (read.lines == 0) return join_with(parts, ", ") + " (no new lines yet)";
  return join_with(parts, ", ") + " (" + with_commas(read.lines) +
         (read.lines == 1 ? " line" : " lines") + " so far)";
}

std::string reading_sentence(const starting_node& node, const sources_read& read) {
  if (!node.inputs.empty()) return reading_sentence(read);
  if (!node.config.ingest) return "the lines that the cluster's ingesters receive";
  return std::string("only lines that are sent to this node") +
         (node.config.store ? " (add -system to read this machine's logs)" : "");
}

std::string access_sentence(const starting_node& node) {
  std::vector<std::string> open;
  bool api_open = false;
  for (const auto& [name, at] : node.process.addresses()) {
    const auto address = cluster::make_address(at.ip, at.port);  // Nullopt for a Unix socket.
    if (!address || address->is_loopback()) continue;
    open.push_back(address->is_unspecified() ? ":" + std::to_string(at.port) : env::format(at));
    api_open = api_open || name == "api";
  }
  const std::string who =
      open.empty() ? "this machine only" : "open to the network on " + join_with(open, ", ");
  const std::string& rules = node.config.access.file;
  if (!rules.empty()) return who + "; permissions are set in the file " + rules;
  if (open.empty()) return who + "; all its users can read, write and erase logs";
  return who +
         (api_open ? "; anyone there can read, write and erase logs" : ", without a password") +
         (env::in_container() ? " (publish these ports only on 127.0.0.1, or use -access)"
                              : " (restrict it with -listen localhost or -access)");
}

// Returns the address that a client on this machine would use for the given port.
std::string address_to_type(const starting_node& node, std::string_view port) {
  const auto& all = node.process.addresses();
  env::endpoint at = std::ranges::find_if(all, [port](auto& a) { return a.first == port; })->second;
  if (at.ip == "::" || at.ip == "0.0.0.0" || at.ip == "127.0.0.1") at.ip = "localhost";
  return env::format(at);
}

std::string credentials_to_type(const node::config& c) {
  return (c.tls.require ? " -tls.ca " + shell_word(c.tls.ca) : "") +
         (c.access.file.empty() ? "" : " -token.file FILE");
}

std::string ingester_to_type(const starting_node& node) {
  return shell_word((node.config.tls.require ? "tls://" : "") + address_to_type(node, "fast"));
}

std::string next_command_rows(const starting_node& node, const sources_read& read) {
  const node::config& c = node.config;
  const std::string credentials = credentials_to_type(c);
  const std::string api = (c.tls.require ? "https://" : "") + address_to_type(node, "api");
  const std::string flags =
      credentials + (api == "localhost:7650" ? "" : " -store " + shell_word(api));
  if (!c.ingest || !c.store || !c.gossip.peers.empty())
    return welcome_row("Next", "oklog status" + flags);
  if (read.lines > 0) return welcome_row("Next", "oklog query" + flags + " -from 1d -i error");
  return welcome_row("Next", "echo hello world | oklog forward" + credentials + " " +
                                 ingester_to_type(node) + " && oklog query" + flags + " world");
}

std::string data_directories_of(const node::config& c) {
  std::vector<std::string> paths;
  if (c.ingest) paths.push_back(c.in.path);
  if (c.store) paths.push_back(c.st.log.path);
  std::error_code unknown;
  for (std::string& path : paths)
    path = std::filesystem::absolute(path, unknown).lexically_normal();
  return join_with(paths, ", ");
}

// Reports skipped old files. A restart with `-start beginning` would not read them, because their
// read positions are already saved.
std::string old_file_rows(const log_entry& skipped, const sources_read& read,
                          const std::string& flags, const std::string& ingester) {
  const std::string first = skipped.field("first");
  const std::size_t count = parse_number<std::size_t>(skipped.field("files")).value_or(1);
  std::vector<std::string> names = read.at_end.size() == count ? read.at_end : std::vector{first};
  names.resize(std::min(names.size(), welcome_skipped_files_max));
  std::string text = "The existing lines of " + join_with(names, ", ");
  if (count > names.size()) text += " and " + with_commas(count - names.size()) + " more";
  text += std::string(" were skipped because the ") + (count == 1 ? "file has" : "files have") +
          " not changed for over a day. New lines will still be read. `-start beginning` includes "
          "old files, but only on the first start. To send a skipped file now, run this command "
          "with any token, label or mask flags that you use:";
  return welcome_row("Skipped", text) + welcome_row("", "oklog forward" + flags + " -time line " +
                                                            shell_word(first) + " " + ingester);
}

// `flags` and `ingester` are used in the command that sends a skipped file.
std::string start_note_rows(start_log& log, const sources_read& read, const std::string& flags,
                            const std::string& ingester) {
  std::string rows;
  for (const start_log::note& note : log.take_notes()) {
    const std::string more = " (and " + with_commas(note.more) + " more like this)";
    rows += reports_old_files(note.first)
                ? old_file_rows(note.first, read, flags, ingester)
                : welcome_row("Note", note.first.sentence() + (note.more > 0 ? more : ""));
  }
  return rows;
}

std::string not_read_row(const sources_read& read, const std::string& advice) {
  if (read.failing.empty()) return "";
  const std::size_t more = read.failing.size() - 1;
  const std::string rest = " (and " + with_commas(more) + " more" + advice + ")";
  return welcome_row("Not read", read.failing.front() + (more > 0 ? rest : ""));
}

std::string welcome_screen(const starting_node& node) {
  const node::config& c = node.config;
  const sources_read read = look_at_sources(node.inputs);
  const std::string url =
      (c.tls.cert.empty() ? "http://" : "https://") + address_to_type(node, "api");
  std::string out = "oklog is running. Ctrl-C stops it.\n\n";
  out += c.store ? welcome_row("Web UI", url + "/ui/") : welcome_row("API", url);
  out += welcome_row("Reading", reading_sentence(node, read));
  out += not_read_row(read, "; see `oklog status`");
  out += welcome_row("Access", access_sentence(node));
  out += welcome_row("Data", data_directories_of(c));
  if (!node.log_file.empty()) out += welcome_row("Log", node.log_file);
  out += start_note_rows(node.log, read, credentials_to_type(c),
                         c.ingest ? ingester_to_type(node) : "HOST");
  return out + next_command_rows(node, read) + "\n";
}

std::string welcome_screen(const starting_agent& agent) {
  const node::forward_config& c = agent.config;
  const sources_read read = look_at_sources(agent.inputs);
  std::vector<std::string> to;
  for (const env::address& at : c.targets) to.push_back(format(at));
  if (!c.output.empty()) to = {output::shown(c.output)};
  std::vector<std::string> fleet;
  for (const env::address& at : c.fleet.nodes)
    fleet.push_back(format(env::endpoint{at.host, at.port}));
  std::string out = "oklog forward is running. Ctrl-C stops it.\n\n";
  out += welcome_row("Reading", reading_sentence(read)) + not_read_row(read, "");
  out += welcome_row("Sending",
                     to.empty() ? "to the cluster's ingesters" : "to " + join_with(to, ", "));
  if (!fleet.empty()) out += welcome_row("Fleet", "managed through " + join_with(fleet, ", "));
  out += welcome_row("Spool", c.spool.empty() ? "in memory only (-spool none)" : c.spool);
  if (!agent.log_file.empty()) out += welcome_row("Log", agent.log_file);
  const std::string flags = c.topic.empty() ? "" : " -topic " + shell_word(c.topic);
  return out + start_note_rows(agent.log, read, flags, to.empty() ? "HOST" : shell_word(to[0])) +
         "\n";
}

// Prints on the thread pool, because writing to a terminal may block.
env::awaitable<void> print_for_welcome(env::scheduler& loop, start_log& log, std::string text) {
  co_await env::offload(loop, [&] { std::fputs(text.c_str(), stderr); });
  log.end_start();
}

env::awaitable<void> wait_for_inputs(env::scheduler& loop,
                                     const std::vector<const input::input*>& inputs) {
  for (int polls = 1; polls <= welcome_polls_for_inputs; ++polls) {
    co_await loop.sleep(welcome_poll);
    const bool ended = co_await env::is_cancelled();
    if (ended || (polls > 1 && look_at_sources(inputs).settled)) co_return;
  }
}

env::awaitable<void> welcome_when_ready(env::scheduler& loop, const starting_node& node) {
  for (int polls = 1; !node.process.ready(); ++polls) {
    co_await loop.sleep(welcome_poll);
    const bool ended = co_await env::is_cancelled();
    if (ended) co_return;
    if (polls != welcome_polls_in_silence) continue;
    std::string text = "oklog is still starting.\n" + start_note_rows(node.log, {}, "", "HOST");
    co_await print_for_welcome(loop, node.log, std::move(text));
  }
  node.log.hide_info(true);
  co_await wait_for_inputs(loop, node.inputs);
  const bool ended = co_await env::is_cancelled();
  if (!ended) co_await print_for_welcome(loop, node.log, welcome_screen(node));
}

env::awaitable<void> welcome_when_ready(env::scheduler& loop, const starting_agent& agent) {
  co_await wait_for_inputs(loop, agent.inputs);
  const bool ended = co_await env::is_cancelled();
  if (!ended) co_await print_for_welcome(loop, agent.log, welcome_screen(agent));
}

env::awaitable<int> run_beside_welcome(env::scheduler& loop, env::awaitable<int> work,
                                       env::awaitable<void> welcome) {
  env::task_group welcoming(loop);
  welcoming.spawn(std::move(welcome));
  const int code = co_await std::move(work);
  welcoming.stop();
  co_await welcoming.join();
  co_return code;
}

}  // namespace

env::awaitable<int> run_with_welcome(env::scheduler& loop, starting_node node) {
  auto running = run_beside_welcome(loop, node.process.run(), welcome_when_ready(loop, node));
  co_return co_await std::move(running);
}

env::awaitable<int> run_with_welcome(env::scheduler& loop, starting_agent agent) {
  auto running = run_beside_welcome(loop, agent.forwarder.run(), welcome_when_ready(loop, agent));
  co_return co_await std::move(running);
}

}  // namespace oklog::cmd
