// The memory budget that all aggregation tables on this node share (rule K23). One client query at
// a time may exceed it, up to the query's own limits, so that a small node can still run any query.
// Others that do not fit drop their tables, wait for that turn and restart. Loop thread only.
#pragma once

#include <algorithm>
#include <memory>

#include "node/query/match_source.h"
#include "node/turns.h"
#include "oklog/env/env.h"
#include "oklog/query/table_memory.h"

namespace oklog::node {

// This is shorter than the time for which clients wait for response headers.
inline constexpr duration table_room_wait = std::chrono::seconds(20);
// The first tasks of a scan may fill tables up to this size before they can be charged.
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
  friend class query_reservation;
  env::scheduler& loop_;
  std::shared_ptr<table_memory> memory_;
  turns beyond_;
  turns starts_;  // This limits the queries whose tables have not been charged yet.
};

// Holds one query's share of the budget until it is destroyed.
class table_charge {
 public:
  // If `memory` is null, there is no limit.
  explicit table_charge(std::shared_ptr<table_memory> memory) : memory_(std::move(memory)) {}
  ~table_charge() { clear(); }
  table_charge(const table_charge&) = delete;
  table_charge& operator=(const table_charge&) = delete;

  // Replaces the charge. Returns false if the tables have grown too large. `pending` may be null.
  bool set(const time_histogram& counts, const time_histogram* pending);
  bool reserve();  // Charges table_start_bytes until set(). Returns false if over budget.
  // Keeps the current charge in addition to the tables that are passed to set() later.
  void keep() { kept_ = charged_; }
  void clear();

 private:
  std::shared_ptr<table_memory> memory_;
  std::size_t charged_ = 0;
  std::size_t kept_ = 0;
};

// Like table_charge, but for a client's query, which may exceed the budget.
class query_reservation {
 public:
  // `all` must outlive this object.
  explicit query_reservation(table_budget& all)
      : all_(all), charge_(all.memory_), beyond_(all.beyond_), start_(all.starts_) {}

  // Returns a copy of `asked` whose scans are also charged to the budget.
  count_question charged(count_question asked) const;
  // Waits a few seconds for permission to start. Returns false if the caller must wait() instead.
  env::awaitable<bool> start();
  // Call this as the tables grow. Returns false if they must be dropped.
  bool fits(const time_histogram& counts, const time_histogram* pending);
  void keep() { charge_.keep(); }
  // Call this after dropping the tables. If it succeeds, fits() always returns true. Fails with
  // `busy`, which has a message for the client, or with `cancelled`.
  env::awaitable<result<>> wait();

 private:
  table_budget& all_;
  table_charge charge_;
  turn beyond_;
  turn start_;
};

}  // namespace oklog::node
