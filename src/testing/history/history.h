// One history: a whole cluster on virtual time, drawn from a seed. First things go wrong, for a
// minute or two, then all is healed, and within a bounded time there must be quiet: queues empty,
// no copy missing, replicas equal, answers full. Then a little more is sent, streamed and asked,
// and everybody stops in order.
#pragma once

#include <map>
#include <string>

#include "testing/history/plan.h"

namespace oklog::history {

// What has happened in histories with rules or a bucket.
struct keeping_figures {
  std::uint64_t histories = 0;
  std::uint64_t rules = 0;        // that were saved
  std::uint64_t class_files = 0;  // on disks, of topics with a rule
  std::uint64_t aged = 0;         // files that were deleted from disks for good
  std::uint64_t requests = 0;     // to the bucket
  std::uint64_t uploaded = 0;     // objects, as are the following
  std::uint64_t listed = 0;
  std::uint64_t replaced = 0;
  std::uint64_t expired = 0;
  std::uint64_t lost = 0;
  std::uint64_t weeks = 0;
  std::uint64_t moved = 0;     // files that were deleted from disks since the bucket has them
  std::uint64_t searched = 0;  // answers with lines that only the bucket has
  std::uint64_t adoptions = 0;
};

// What has happened in histories with erasures.
struct erasing_figures {
  std::uint64_t histories = 0;
  std::uint64_t confirmed = 0;  // commands, as are the following
  std::uint64_t failed = 0;
  std::uint64_t excluding = 0;  // of the confirmed ones
  std::uint64_t partial = 0;    // of the confirmed ones: their search did not reach every node
  std::uint64_t listed = 0;     // records
  std::uint64_t late = 0;       // records that were added to a list later
  std::uint64_t repeated = 0;   // erased records that were sent again
  std::uint64_t restored = 0;   // erased records that a backup brought back
  std::uint64_t in_bucket = 0;  // records that were in the bucket when they were erased
  std::uint64_t said_gone = 0;  // by a receipt, of one disk, and compared with it
  std::uint64_t said_left = 0;
};

// Counts the uses of template blocks, in histories whose senders write free text.
struct template_figures {
  std::uint64_t histories = 0;
  std::uint64_t blocks = 0;    // Template blocks on the stores' disks.
  std::uint64_t merged = 0;    // Files that replaced several files with template blocks.
  std::uint64_t erased = 0;    // Erased records that had been in a template block.
  std::uint64_t uploaded = 0;  // Template blocks in the bucket.
};

// Counts the checks for which histories with demanding clients exist.
struct demanding_figures {
  std::uint64_t histories = 0;
  std::uint64_t context_results = 0;
  std::uint64_t paused_results = 0;
  std::uint64_t label_lists = 0;
  std::uint64_t stream_checks = 0;
  std::uint64_t brief_splits = 0;  // These healed just after a node was declared down.
  std::uint64_t grown_nodes = 0;   // These had lines that were only in the bucket.
  std::uint64_t unconfirmed_erasures = 0;
};

// Counts what the alert rules of a history have done.
struct alerting_figures {
  std::uint64_t histories = 0;
  std::uint64_t firing = 0;
  std::uint64_t resolved = 0;
  std::uint64_t partial = 0;  // Firing notifications that said that lines may be missing.
  std::uint64_t reports = 0;  // Periods with lines that a rule reported as late or missed.
};

// Counts the episodes in histories that check managed outputs against an oracle.
struct output_figures {
  std::uint64_t histories = 0;
  std::uint64_t raised_cutoffs = 0;  // Lines expired before the retention period was raised.
  std::uint64_t slow_backlogs = 0;
  std::uint64_t missing_positions = 0;  // A store without an output's position was left alone.
  std::uint64_t expired_waits = 0;      // It stayed alone for more than ten minutes.
  std::uint64_t replaced_clusters = 0;
};

struct outcome {
  std::string failure;  // the first violation; empty: none
  duration failed_at{};
  std::uint64_t hash = 0;  // of all that happened
  std::uint64_t events = 0;
  duration simulated{};
  duration until_quiet{};  // after everything was healed
  std::uint64_t lines_sent = 0;
  std::uint64_t lines_kept = 0;  // acknowledged
  std::uint64_t lines_released = 0;
  std::uint64_t records_found = 0;  // at the end
  std::uint64_t commits = 0;
  std::uint64_t pieces_repaired = 0;
  std::uint64_t full = 0;  // answers, by what they said to cover
  std::uint64_t degraded = 0;
  std::uint64_t partial = 0;
  std::uint64_t none = 0;
  std::uint64_t streams = 0;
  std::uint64_t refusals = 0;  // by disks, each told of in a log
  std::uint64_t given = 0;     // records, by standing queries
  std::uint64_t given_again = 0;
  std::uint64_t given_elsewhere = 0;   // times that another node went on with one
  std::uint64_t claims = 0;            // of answers, that all of a machine's lines are there
  std::uint64_t orders_written = 0;    // versions of documents about agents
  std::uint64_t orders_followed = 0;   // of these, by some agent
  std::uint64_t column_histories = 0;  // 1 if the plan has columns
  std::uint64_t columnar_blocks = 0;   // that the judge has read on the stores' disks
  std::uint64_t service_histories = 0;
  std::uint64_t service_files = 0;      // that the judge has read
  std::uint64_t overlapping_files = 0;  // of these: blocks of one topic overlap in time
  std::uint64_t drop_histories = 0;
  std::uint64_t lines_dropped = 0;
  std::uint64_t lines_reported_lost = 0;
  keeping_figures keeping;
  erasing_figures erasing;
  template_figures templates;
  demanding_figures demanding;
  alerting_figures alerting;
  output_figures outputs;
  std::map<fault, std::uint64_t> faults;
  std::map<std::string, std::uint64_t> tallies;  // Keyed by the label that the summary prints.
};

// `print_logs`: what the nodes log, with virtual time, to stderr.
outcome run_history(const plan& p, bool print_logs = false);

}  // namespace oklog::history
