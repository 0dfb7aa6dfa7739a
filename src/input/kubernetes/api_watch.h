// Follows one collection of Kubernetes' API server: lists it page by page, then watches it from the
// list's version on. It lists again if the server no longer has that version. Loop thread only.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "input/tls_caller.h"
#include "oklog/base/backoff.h"
#include "oklog/base/json.h"
#include "oklog/http/client.h"
#include "oklog/input/kubernetes.h"

namespace oklog::input {

struct api_collection {
  std::string path;           // "/api/v1/pods"
  std::string selector = {};  // of fields
  // Only its present state matters. It is listed from the server's cache, and after each failure.
  bool is_state = false;
};

// A page of a list, or changes.
struct api_news {
  struct change {
    json object;  // without its spec
    bool deleted = false;
  };
  std::vector<change> changes;
  std::string version;  // of the collection: after these changes, or after the last page
  bool begins_list = false;
  bool more_pages = false;
};

// Versions are numbers that go up. 0 if this one is not.
std::uint64_t version_number(std::string_view version);

class api_watch {
 public:
  api_watch(env::environment env, kubernetes_api api, api_collection of);
  api_watch(const api_watch&) = delete;
  api_watch& operator=(const api_watch&) = delete;

  // The next news are those after `version`; if it is empty, a list.
  void begin_after(std::string version);
  // Retries until there are news. Error: cancelled.
  env::awaitable<result<api_news>> next();

  // The last failure, until a watch is open again.
  const std::string& trouble() const { return trouble_; }
  std::uint64_t failures() const { return failures_; }

 private:
  using parameters = std::vector<http::parameter>;

  env::awaitable<result<api_news>> attempt();
  env::awaitable<result<api_news>> list_page();
  env::awaitable<result<json>> read_page(std::size_t limit);
  env::awaitable<result<>> open_watch();
  result<api_news> take_lines();
  env::awaitable<result<http::client_response>> get(parameters query);
  void note_failure(const error& why);

  env::environment env_;
  kubernetes_api api_;
  api_collection of_;
  tls_caller caller_;
  http::client client_;
  std::string version_;    // empty: a list comes next
  std::string next_page_;  // the server's token
  bool doubted_ = false;   // `version_` may be of a cluster that has been replaced
  std::optional<http::client_response> watch_;
  boot_time opened_{};
  std::string unread_;  // of the watch
  backoff retry_{std::chrono::milliseconds(200), std::chrono::seconds(10)};
  duration asked_pause_{};  // by Retry-After
  std::string trouble_;
  std::uint64_t failures_ = 0;
};

}  // namespace oklog::input
