#include "cmd/oklog/forward/kubernetes_flags.h"

#include <cstdlib>

#include "cmd/oklog/flag_places.h"
#include "oklog/base/text.h"
#include "oklog/http/url.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr const char* account_of_pod = "/var/run/secrets/kubernetes.io/serviceaccount";

// Returns an empty string if the process is not running in a pod.
std::string api_url_of_pod() {
  const char* const host = std::getenv("KUBERNETES_SERVICE_HOST");
  const char* const port = std::getenv("KUBERNETES_SERVICE_PORT");
  if (host == nullptr || port == nullptr) return {};
  const std::string name = host;
  return "https://" + (name.contains(':') ? "[" + name + "]" : name) + ":" + port;
}

result<> check_object_name(const std::string& flag, const std::string& name) {
  const bool plain = name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") == name.npos;
  if (plain && !name.empty() && is_alphanumeric(name.front())) return {};
  return invalid_flag(flag.substr(1),
                      flag + ": \"" + excerpt(name) + "\" is not a valid Kubernetes name");
}

}  // namespace

void kubernetes_flags::declare(flags& to) {
  to.add("kubernetes.node", node_,
         "this machine's Kubernetes node name, which is used to look up the labels of its pods");
  to.add("kubernetes.events", events_, "read Kubernetes events");
  to.add_names("kubernetes.namespace", namespaces_,
               "read only the events of this namespace (repeatable)");
  to.add("kubernetes.url", url_,
         "URL of the Kubernetes API server (default: from KUBERNETES_SERVICE_HOST and "
         "KUBERNETES_SERVICE_PORT); no token is sent to an http:// URL, such as that of kubectl "
         "proxy");
  to.add("kubernetes.account", account_,
         "directory that contains the token and ca.crt files (default: the pod's service account "
         "directory)");
}

bool kubernetes_flags::given() const {
  return events_ || !node_.empty() || !namespaces_.empty() || !url_.empty() || !account_.empty();
}

result<input::kubernetes_api> kubernetes_flags::api() const {
  const std::string text = url_.empty() ? api_url_of_pod() : url_;
  if (text.empty())
    return fail(errc::invalid, "-kubernetes.url is required when oklog is not running in a pod");
  const auto url = http::parse_url(text);
  if (!url) return at_flag("kubernetes.url", url.error());
  if (!url->tls && !account_.empty()) {
    return invalid_flag(
        "kubernetes.account",
        "-kubernetes.account requires an https:// URL, because tokens are never sent unencrypted");
  }
  return input::kubernetes_api{url->origin() + std::string(trim_right(url->target, "/")),
                               account_.empty() ? account_of_pod : account_};
}

result<inputs> kubernetes_flags::make_events(env::environment env) const {
  if (!events_ && !namespaces_.empty()) {
    return invalid_flag("kubernetes.namespace",
                        "-kubernetes.namespace has no effect without -kubernetes.events");
  }
  if (!events_ && node_.empty() && given()) {
    return invalid_flag(url_.empty() ? "kubernetes.account" : "kubernetes.url",
                        "-kubernetes.url and -kubernetes.account have no effect without "
                        "-kubernetes.node or -kubernetes.events");
  }
  inputs out;
  if (!events_) return out;
  TRY_LET(const input::kubernetes_api server, api());
  for (const std::string& space : namespaces_) {
    TRY(check_object_name("-kubernetes.namespace", space));
    out.push_back(input::make_events_input(env, server, space));
  }
  if (out.empty()) out.push_back(input::make_events_input(env, server, ""));
  return out;
}

result<std::shared_ptr<input::pod_table>> kubernetes_flags::make_pods(env::environment env) const {
  if (node_.empty()) return std::shared_ptr<input::pod_table>();
  TRY(check_object_name("-kubernetes.node", node_));
  TRY_LET(input::kubernetes_api server, api());
  return input::make_pod_table(env, std::move(server), node_);
}

}  // namespace oklog::cmd
