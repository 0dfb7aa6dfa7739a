// The person who looks after retention in a history: changes the rules of topics, accepts what the
// bucket has lost, and lets a new cluster adopt an old one.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "oklog/base/json.h"
#include "testing/history/bucket_judge.h"
#include "testing/history/keep_times.h"

namespace oklog::history {

class keeping_operator {
 public:
  keeping_operator(sim::world& world, fleet& nodes, bucket_judge& objects, keep_times& times,
                   const plan& p, keeping_figures& figures, std::function<void(std::string)> wrong);

  // Until its task is stopped.
  env::awaitable<void> work_for_ever();
  // The numbers choose a topic and its times.
  void change_rule(std::uint64_t topic, std::uint64_t choice);
  // From now on no request is delayed on its way.
  void heal() { healed_ = true; }
  // From now on what the bucket has lost is given up.
  void begin_accepting_losses() { accepts_losses_ = true; }
  // For a new cluster.
  void write_rules_again();
  void adopt(const std::string& cluster) { to_adopt_ = cluster; }

  // What is still to do; empty: every node follows the last rules, and the adoption is done.
  std::string undone() const;

 private:
  struct wish {
    std::optional<keep_time> rule;  // nothing: the topic has none
    bool saved = true;
    bool confirmed = false;
    unsigned looks = 0;  // that found a node with another rule
  };
  std::optional<std::size_t> some_store();
  env::awaitable<void> save(std::size_t node, std::string topic);
  env::awaitable<void> confirm();
  bool follows(const json& answer, const std::string& topic) const;
  env::awaitable<void> accept_losses(std::size_t node);
  env::awaitable<void> ask_to_adopt(std::size_t node);

  sim::world& world_;
  fleet& nodes_;
  bucket_judge& objects_;
  keep_times& times_;
  const plan& plan_;
  keeping_figures& figures_;
  std::function<void(std::string)> wrong_;
  prng random_;
  std::map<std::string, wish> wishes_;  // by topic
  bool unanswered_ = false;             // a request may still be on its way
  bool healed_ = false;
  bool accepts_losses_ = false;
  std::string to_adopt_;
  std::string last_refusal_;
};

}  // namespace oklog::history
