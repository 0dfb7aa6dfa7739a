// Implements `oklog import`, which sends data from the original OK Log (written in Go) to a node.

#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "agent/forward.h"
#include "cmd/oklog/command_caller.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/store_url.h"
#include "cmd/oklog/verbs.h"
#include "oklog/base/size_text.h"
#include "oklog/env/real.h"
#include "oklog/input/go_data.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"
#include "oklog/record/topic_template.h"

namespace oklog::cmd {
namespace {

constexpr std::uint16_t import_port = 7652;  // The durable ingest port.

struct import_words {
  std::vector<std::string> directories;
  std::vector<env::address> ingesters;
};

result<import_words> sort_import_words(const std::vector<std::string>& words) {
  import_words out;
  for (const std::string& word : words) {
    std::error_code unknown;
    if (std::filesystem::is_directory(word, unknown)) {
      out.directories.push_back(word);
    } else if (unknown == std::errc::permission_denied && word.contains('/')) {
      return fail(errc::invalid, excerpt(word) + ": " + unknown.message());
    } else if (!word.contains("://") && word.contains('/')) {
      return fail(errc::invalid, excerpt(word) + ": there is no such directory");
    } else {
      TRY_LET(env::address ingester, env::parse_address(word, import_port));
      out.ingesters.push_back(std::move(ingester));
    }
  }
  if (!out.directories.empty()) return out;
  return fail(errc::invalid,
              "no directory to import was given. Specify the old node's -store.path directory, "
              "such as data/store");
}

std::string import_progress(const input::source_status& now, std::size_t segments) {
  return progress_bar(now.offset, segments) + ", " + with_commas(now.offset) + " of " +
         with_commas(segments) + " segments, " + count_text(now.lines) + " lines";
}

env::awaitable<int> import_all(env::environment e, node::forwarder& forwarder,
                               const input::go_data_input& data, std::size_t segments, bool named) {
  if (!named) {
    const auto there = co_await reach_localhost(e, import_port);
    if (!there) {
      co_return say("import",
                    "no node is running on this machine (" + there.error().what +
                        "). Start one with `oklog ingeststore`, or import into another node with "
                        "`oklog import DIRECTORY HOST`",
                    exit_failed);
    }
  }
  const auto progress = [&] { return import_progress(data.status().front(), segments); };
  auto sending = with_progress(e.loop, forwarder.run(), progress);
  const int code = co_await std::move(sending);
  if (code == exit_done) {
    std::printf("%s\n", data.outcome().c_str());
    std::fflush(stdout);
    const result<> complete = data.check_complete();
    co_return complete ? exit_done : say("import", printable(complete.error().what), exit_failed);
  }
  const std::string why = forwarder.why_rejected();
  if (why.empty()) co_return code;
  co_return say("import", "no ingester accepted the lines: " + why, exit_failed);
}

int import_from(const import_words& words, input::go_data_options what, const flags& f,
                const credentials& who) {
  env::real_world world(make_stderr_logger(log_level::warn), 2);
  for (const std::string& directory : words.directories) {
    auto some = input::find_go_data(world.env().fs, directory);
    if (!some) return say("import", some.error().what, exit_usage);
    what.files.insert(what.files.end(), some->begin(), some->end());
  }
  node::forward_config config;
  config.ack = session::promise::durable;
  config.ends = true;
  config.fail_fast = true;
  config.targets = words.ingesters;
  if (config.targets.empty()) config.targets.push_back({"localhost", import_port});
  const std::string warning =
      about_other_store(std::getenv("OKLOG_STORE"), config.targets, !words.ingesters.empty());
  if (!warning.empty()) say("import", warning, exit_done);
  command_caller self(world.env(), who);
  if (const auto code = self.begin(f, config.targets)) return *code;
  const std::size_t segments = what.files.size();
  auto data = input::make_go_data_input(node::with_loss_log(world.env(), config), std::move(what));
  const input::go_data_input& read = *data;
  std::vector<std::unique_ptr<input::input>> inputs;
  inputs.push_back(std::move(data));
  node::forwarder forwarder(self.env(), std::move(config), std::move(inputs));
  return world.run(import_all(world.env(), forwarder, read, segments, !words.ingesters.empty()),
                   end_by);
}

}  // namespace

int run_import(const std::vector<std::string>& args) {
  input::go_data_options what;
  credentials who;
  std::vector<std::string> words;
  flags f(
      "import",
      "Imports the data directories of the original OK Log (written in Go) into a node, keeping "
      "each line's timestamp. Stop the old node first. The directories are not modified. A line is "
      "stored only once, even if you import it again or it appears in several directories.",
      "[flags] DIRECTORY... [INGESTER...]");
  f.add("topic", what.topic,
        "topic to assign to all imported lines (default: the ingester's default topic)");
  f.add("topics", what.has_topics,
        "use the first word of each line as its topic; set this if the old node ran with "
        "-topic-mode=dynamic");
  declare(f, who);
  f.add_positional(words);
  if (auto code = f.parse(args)) return *code;
  if (is_topic_template(what.topic)) {
    return f.wrong(
        "topic",
        "cannot be a template, because imported lines have no labels. Use a fixed topic name");
  }
  if (!what.topic.empty() && !valid_topic(what.topic)) {
    return f.wrong(
        "topic", "must contain only letters, digits, _ and -, and be at most 128 characters long");
  }
  if (!what.topic.empty() && what.has_topics) {
    return f.wrong("topic",
                   "cannot be combined with -topics, which reads the topic from each line");
  }
  const auto sorted = sort_import_words(words);
  if (!sorted) return say("import", sorted.error().what, exit_usage);
  return import_from(*sorted, std::move(what), f, who);
}

}  // namespace oklog::cmd
