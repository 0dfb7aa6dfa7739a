// The screen of `oklog status`, drawn from what the members answered to /-/status. All text from
// members is made safe for a terminal. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cmd/oklog/ask_cluster.h"
#include "oklog/api/status_verdict.h"

namespace oklog::cmd {

struct cluster_status {
  std::vector<seen_member> members;    // all, as one node sees them
  std::vector<member_answer> answers;  // of those in service
  // The IDs of the members to which the token was not sent, because the connection is unencrypted.
  std::set<std::string> asked_without_token = {};
  bool ignores_losses = false;  // If true, the loss log has no effect on the verdict or the screen.
};

// One for each of `s.answers`; a member that did not answer has an empty one.
using node_statuses = std::vector<api::node_status>;
node_statuses statuses_of(const cluster_status& s);
// The verdict's nodes are in the order of `s.answers`, followed by those that are not running.
api::status_verdict verdict_from(const cluster_status& s, const node_statuses& nodes);

// Sentences; empty: all is well.
std::vector<std::string> attention_of(const cluster_status& s);
// The members' answers unchanged, and what needs attention.
ordered_json status_json(const cluster_status& s);
// If `wrap` is true, long sentences are wrapped for a terminal.
std::string status_screen(const cluster_status& s, bool wrap = false);
// Returns `head`, followed by `text` as a sentence with a full stop and a line feed.
std::string status_sentence(const std::string& head, std::string text, bool wrap,
                            bool capitalize = true);

// Parts of that screen, each for all nodes together, and empty if there is nothing to show.
// What lies in the bucket, since when, what it costs, and what waits for upload.
std::string bucket_screen(const node_statuses& nodes);
// How evenly the stores are filled, and how much each has of its share. The JSON is null if no
// store answered.
std::string balance_screen(const cluster_status& s, const node_statuses& nodes,
                           bool stores_missing = false);
ordered_json balance_json(const cluster_status& s, const node_statuses& nodes);
// A row for each input that was busy or refused lines recently, and the quiet ones in one line.
std::string input_screen(const node_statuses& nodes);
// What is left to do before the open line can be removed, and senders over their limit.
std::string access_screen(const node_statuses& nodes);

}  // namespace oklog::cmd
