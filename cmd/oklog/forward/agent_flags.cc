#include "cmd/oklog/forward/agent_flags.h"

#include <unistd.h>

#include <cstdlib>

#include "cmd/oklog/machine_name.h"
#include "oklog/input/topics.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr const char* no_spool = "none";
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

}  // namespace

std::string usual_spool() {
  std::string given = variable_or("STATE_DIRECTORY", "");
  if (!given.empty()) return given;
  if (::geteuid() == 0) return "/var/lib/oklog-agent";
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
    if (!l) return from.wrong("label", l.error().what);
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
