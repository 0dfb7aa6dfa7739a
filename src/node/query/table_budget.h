// The memory that the tables of all questions on this node share: counts by value, calculations,
// patterns, sightings and the series of LogQL (rule K23).
//
// One question of a client at a time may go beyond it, up to its own limits, so that a small node
// still answers each question. Any other one that finds no room drops its tables, waits for that
// turn, and begins again. Loop thread only.
#pragma once

#include <algorithm>
#include <memory>

#include "node/query/match_source.h"
#include "node/turns.h"
#include "oklog/env/env.h"
#include "oklog/query/table_memory.h"

namespace oklog::node {

// Shorter than clients wait for the head of an answer.
inline constexpr duration table_room_wait = std::chrono::seconds(20);
// The first pieces of a scan may fill tables this large before they can be charged.
inline constexpr std::size_t table_start_bytes = std::size_t{16} * 1024 * 1024;

class table_budget {
 public:
  table_budget(env::scheduler& loop, std::size_t bytes)
      : loop_(loop),
        memory_(std::make_shared<table_memory>(bytes)),
        beyond_(loop, 1),
        starts_(loop, std::max<std::size_t>(bytes / table_start_bytes, 2)) {}

  const std::shared_ptr<table_memory>& memory() const { return memory_; }

 private:
  friend class question_room;
  env::scheduler& loop_;
  std::shared_ptr<table_memory> memory_;
  turns beyond_;
  turns starts_;  // of questions whose tables have not been charged yet
};

// What one question takes of the budget, until it is destroyed.
class table_charge {
 public:
  // `memory` may be null: then everything fits.
  explicit table_charge(std::shared_ptr<table_memory> memory) : memory_(std::move(memory)) {}
  ~table_charge() { clear(); }
  table_charge(const table_charge&) = delete;
  table_charge& operator=(const table_charge&) = delete;

  // Charges these tables instead of the previous ones. `pending` may be null. False if they have
  // grown and there is no room for that.
  bool set(const time_histogram& counts, const time_histogram* pending);
  // Charges table_start_bytes until the next set(). False if there is no room for that.
  bool reserve();
  // What is charged now stays so, beside the tables that are set later.
  void keep() { kept_ = charged_; }
  void clear();

 private:
  std::shared_ptr<table_memory> memory_;
  std::size_t charged_ = 0;
  std::size_t kept_ = 0;
};

// The same for the question of a client, which may go beyond the budget.
class question_room {
 public:
  // `all` outlives it.
  explicit question_room(table_budget& all)
      : all_(all), charge_(all.memory_), beyond_(all.beyond_), start_(all.starts_) {}

  // The same question, whose scans are charged to the budget too.
  count_question charged(count_question asked) const;
  // Waits a few seconds until the question may begin. False if it has to wait() instead.
  env::awaitable<bool> start();
  // Call it as the tables grow. False if they have to be dropped.
  bool fits(const time_histogram& counts, const time_histogram* pending);
  void keep() { charge_.keep(); }
  // Call it once the tables are dropped. After a success everything fits. Errors: busy, with a
  // sentence for the client; cancelled.
  env::awaitable<result<>> wait();

 private:
  table_budget& all_;
  table_charge charge_;
  turn beyond_;
  turn start_;
};

}  // namespace oklog::node
