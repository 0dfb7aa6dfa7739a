// The labels and the topic of followed files. Docker's names and a pod's labels come from outside
// the file, and may come late or change. While a file's topic is unknown or refused, its lines wait
// in the file, where they hold up no others (rule K35).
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

namespace oklog::input {

struct followed_file;

// What was worked out for one file.
struct file_origin {
  bool stale = true;
  std::vector<label> added;           // by Docker or Kubernetes
  std::array<std::string, 3> topics;  // by a container's stream; empty: the ingester's
  std::string undecided;              // why they are not known yet
  bool lacks_pod = false;
  std::uint64_t pod_changes = 0;  // of the table, when it was asked
  std::optional<docker_names> docker;
  boot_time docker_due{};  // to be read again
};

class file_origins {
 public:
  // `pods` may be null. `learned` is called when a file may have stopped waiting.
  file_origins(env::environment env, std::shared_ptr<pod_table> pods, std::function<void()> learned)
      : env_(env), pods_(std::move(pods)), learned_(std::move(learned)), asked_(env.loop) {}

  void configure(const std::vector<file_rule>& rules);
  // Until its task is stopped.
  env::awaitable<void> run(sink& to);
  void add_status(std::vector<source_status>& all) const;

  // Call this before each reading. True if the labels have changed: it needs new streams (rule K3).
  bool refresh(followed_file& f, const file_rule& rule, const sink& to);
  bool waits(const followed_file& f, const sink& to) const;
  // Empty unless it has waited for a label longer than a new file usually does.
  std::string why_it_waits(const followed_file& f) const;
  // REQUIRES: refresh().
  static origin of(const followed_file& f, const file_rule& rule, std::uint8_t stream);

 private:
  struct docker_question {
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
  std::optional<std::string> needs_pods_;  // the name of an input that does
  std::vector<docker_question> questions_;
};

}  // namespace oklog::input
