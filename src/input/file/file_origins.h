// Determines the labels and topic of followed files. Docker names and pod labels come from outside
// the file, so they may arrive late or change. While a file's topic is unknown or rejected, its
// lines are left unread, so that they do not delay other files (rule K35).
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "input/file/docker_names.h"
#include "oklog/env/event.h"
#include "oklog/input/files.h"
#include "oklog/input/kubernetes.h"
#include "oklog/query/formats/service_names.h"

namespace oklog::input {

struct followed_file;

// The labels and topics that were determined for one file.
struct file_origin {
  bool stale = true;
  std::vector<label> added;           // From Docker or Kubernetes, or the inferred service.
  std::array<std::string, 3> topics;  // Indexed by container stream. Empty means the default.
  std::string undecided;              // The reason why the topics are not known yet.
  bool lacks_pod = false;
  bool sought_pod = false;        // True once pod_table::look_for() has been called for this file.
  std::uint64_t pod_changes = 0;  // The value of pod_table::changes() at the last lookup.
  std::optional<docker_names> docker;
  boot_time docker_due{};  // When to read Docker's names again.
};

// Returns the service of a file that would otherwise be named after its path (rule K58), or "".
// `whole` has all of the file's labels, including those of the agent.
std::string inferred_file_service(const std::string& source, const origin& whole,
                                  const log_format* format);

class file_origins {
 public:
  // `pods` may be null. `learned` is called when a waiting file may have become ready to read.
  file_origins(env::environment env, std::shared_ptr<pod_table> pods, std::function<void()> learned)
      : env_(env), pods_(std::move(pods)), learned_(std::move(learned)), asked_(env.loop) {}

  void configure(const std::vector<file_rule>& rules);
  // Looks up container names and pod labels until the task is stopped.
  env::awaitable<void> run(sink& to);
  void add_status(std::vector<source_status>& all) const;

  // Call before each read. Returns true if the labels changed, requiring new streams (rule K3).
  bool refresh(followed_file& f, const file_rule& rule, const sink& to);
  bool waits(const followed_file& f, const sink& to) const;
  // Explains why the file is delayed if it has waited unusually long for a label, or returns "".
  std::string why_it_waits(const followed_file& f) const;
  // Returns the origin of one of the file's streams. refresh() must have been called first.
  static origin of(const followed_file& f, const file_rule& rule, std::uint8_t stream);

 private:
  struct docker_lookup {
    std::string log;
    std::shared_ptr<file_origin> of;
    docker_names answer = {};
  };

  env::awaitable<void> answer_questions();
  void work_out(followed_file& f, const file_rule& rule, const origin& usual) const;
  bool is_new(const followed_file& f) const;

  env::environment env_;
  std::shared_ptr<pod_table> pods_;
  std::function<void()> learned_;
  env::event asked_;
  std::optional<std::string> needs_pods_;  // The name of an input that needs pod labels.
  std::vector<docker_lookup> questions_;
};

}  // namespace oklog::input
