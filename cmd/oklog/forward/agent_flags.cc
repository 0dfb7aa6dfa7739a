#include "cmd/oklog/forward/agent_flags.h"

#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "cmd/oklog/machine_name.h"
#include "oklog/input/topics.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr const char* no_spool = "none";
constexpr const char* system_spool = "/var/lib/oklog-agent";
constexpr std::uint64_t spool_bytes_min = std::uint64_t{1024} * 1024;

std::string variable_or(const char* name, const std::string& otherwise) {
  const char* value = std::getenv(name);
  return value != nullptr && *value != '\0' ? value : otherwise;
}

result<label> read_label(const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == text.npos)
    return fail(errc::invalid, excerpt(text) + " must have the form NAME=VALUE");
  label l{text.substr(0, equals), text.substr(equals + 1)};
  if (!valid_label_name(l.name)) {
    return fail(errc::invalid, excerpt(l.name) +
                                   " is not a valid label name: use letters, digits, _ . -, " +
                                   "beginning with a letter or _");
  }
  return l;
}

result<node::full_policy> read_policy(const std::string& text) {
  if (text == "block") return node::full_policy::block;
  if (text == "drop-oldest") return node::full_policy::drop_oldest;
  if (text == "drop-newest") return node::full_policy::drop_newest;
  return fail(errc::invalid, "must be block, drop-oldest or drop-newest");
}

// The image names a directory in its volume. The system's directory still takes precedence if it
// holds a spool or someone has mounted a volume there.
std::string spool_of_root() {
  namespace fs = std::filesystem;
  const fs::path in_volume = variable_or(root_spool_variable, system_spool);
  std::error_code ignored;
  const auto is_used = [&ignored](const fs::path& spool) {
    return fs::exists(spool / "LOCK", ignored);
  };
  if (is_used(system_spool)) return system_spool;
  if (is_used(in_volume)) return in_volume;
  // Without its capabilities, root cannot write to a volume that belongs to the image's user.
  const fs::path written = fs::exists(in_volume, ignored) ? in_volume : in_volume.parent_path();
  const bool is_writable = ::access(written.c_str(), W_OK) == 0 || errno == ENOENT;
  return is_writable && !fs::exists(system_spool, ignored) ? in_volume.string() : system_spool;
}

}  // namespace

std::string usual_spool() {
  std::string given = variable_or("STATE_DIRECTORY", "");
  if (!given.empty()) return given;
  if (::geteuid() == 0) return spool_of_root();
  const std::string home = variable_or("HOME", "/tmp") + "/.local/state";
  return variable_or("XDG_STATE_HOME", home) + "/oklog-agent";
}

void delivery_flags::declare(flags& to, bool of_node) {
  to.add(
      "label", labels_,
      "add the label NAME=VALUE to all lines (repeatable); the host label is added automatically");
  if (!of_node) {
    to.add("topic", topic_,
           "topic for all lines, or a template that uses labels, such as '{namespace}' (default: "
           "the ingester's topic)");
  }
  to.add(
      "ack", ack_,
      "when a line counts as delivered: fast (it would survive a crash of the ingester process), "
      "durable (it is on the ingester's disk) or replicated (all of its replicas are stored). The "
      "default is durable for files and queues, and otherwise depends on the ingester's port");
  to.add("spool", spool_,
         "directory that holds unacknowledged lines and the read position of each file; use none "
         "to keep them in memory, which is the default for standard input");
  to.add_bytes("spool.size", spool_bytes_,
               "maximum size of the spool, in compressed bytes; see -on-full");
}

void agent_flags::declare(flags& to) {
  delivery_.declare(to, false);
  to.add(
      "on-full", on_full_,
      "what to do with standard input when the spool is full: block, drop-oldest or drop-newest");
  declare_masks(to, masks_);
  cmd::declare(to, who_);
  to.add("tls.cert", tls_.cert,
         "PEM certificate file, which lets the -api port accept TLS as well as plain connections");
  to.add("tls.key", tls_.key,
         "PEM file with the certificate's private key (default: the -tls.cert file)");
}

// The values in `config` are the defaults.
std::optional<int> delivery_flags::apply(const flags& from, node::forward_config& config) const {
  config.host = machine_name();
  config.host_name = machine_name;
  for (const std::string& text : labels_) {
    auto l = read_label(text);
    if (!l) return from.wrong_value("label", text, l.error().what);
    config.labels.push_back(std::move(*l));
  }
  if (const auto valid = input::check_topic(topic_); !valid) {
    return from.wrong("topic", valid.error().what);
  }
  config.topic = topic_;
  if (!ack_.empty()) {
    const auto ack = session::parse_promise(ack_);
    if (!ack) return from.wrong("ack", ack.error().what);
    config.ack = *ack;
  }
  if (spool_bytes_ < spool_bytes_min)
    return from.wrong("spool.size", "must be at least 1048576 bytes (1MiB)");
  config.spool_bytes = spool_bytes_;
  if (!spool_.empty()) config.spool = spool_ == no_spool ? "" : spool_;
  return std::nullopt;
}

std::optional<int> agent_flags::apply(const flags& from, bool runs_on,
                                      node::forward_config& config) const {
  if (const auto code = read_masks(from, masks_, config.filter)) return code;
  if (runs_on) config.ack = session::promise::durable;
  if (runs_on) config.spool = usual_spool();
  if (const auto code = delivery_.apply(from, config)) return code;
  const bool in_image = !variable_or(root_spool_variable, "").empty();
  if (in_image && config.spool == system_spool && ::access(system_spool, F_OK) != 0) {
    (void)say("forward",
              "the spool is not in a volume, so a new container would store its lines again. Mount "
              "a volume at " +
                  config.spool,
              exit_done);
  }
  const auto policy = read_policy(on_full_);
  if (!policy) return from.wrong("on-full", policy.error().what);
  config.on_full = *policy;
  if (!from.given("api") && from.typed("tls.cert")) {
    return from.wrong(
        "tls.cert",
        "applies only to the agent's own API port, which is not enabled. Enable it with -api");
  }
  if (tls_.cert.empty() && !tls_.key.empty()) {
    return from.wrong("tls.key", "requires a certificate. Specify one with -tls.cert");
  }
  config.tls = tls_;
  return std::nullopt;
}

}  // namespace oklog::cmd
