// Lists every kind of loss and stall. Log lines, metrics, the status and the manual's table are all
// generated from this table. Code that only looks kinds up should include kinds.h instead, so that
// it is not recompiled when a row changes.
#pragma once

#include <array>
#include <chrono>

#include "oklog/loss/kinds.h"

namespace oklog::loss {
namespace rows {

using namespace std::chrono_literals;
using enum effect;

// Each row needs a scenario in tests/node/loss_kinds_test.cc and a translation in the web UI.
inline constexpr auto kind_table = std::to_array<kind>({
    // Senders that are rejected
    {"sender_rejected", rejected, origin::node,
     "the node rejected {lines} from {sender} ({input}): {reason}",
     "Correct the cause soon, because many senders discard rejected lines", 1min,
     "a sender's lines are being rejected", 5min},
    {"stranger_rejected", rejected, origin::node,
     "the node rejected {lines} from {sender} ({input}), which had not delivered any lines to it "
     "in the last day: {reason}",
     "If this is one of your senders, correct its settings or its entry in the access file"},
    {"proxied_client_rejected", rejected, origin::node,
     "the node rejected {lines} from an unidentified client of the proxy {subject} ({input}): "
     "{reason}",
     "Find the client in the proxy's log, and correct its settings if it is one of your senders"},
    {"tls_handshake_failed", rejected, origin::node,
     "the node could not establish a connection with {subject} ({input}): {reason}",
     "If this is one of your clients, correct its TLS settings or the node's certificate"},
    {"pushed_to_store", rejected, origin::node,
     "the node rejected {lines} from {subject}, because it runs only a store",
     "Send logs to a node that runs `oklog ingest` or `oklog ingeststore`"},
    {"topic_forbidden", rejected, origin::node,
     "lines from {sender} are rejected because that sender does not have permission to write to "
     "their topics, such as {topic}",
     "Add the topics to the sender's line in the access file, or stop sending them", 0s,
     "lines for some topics are rejected", 10min},
    {"too_many_topics", rejected, origin::node,
     "this node has reached its limit of {n} topics per hour, so {sender} must retry lines for new "
     "topics such as {topic}",
     "Derive topics from a label that has fewer distinct values", 0s,
     "lines for some topics are rejected", 10min},
    {"pushes_not_replicated", rejected, origin::node,
     "the node told senders to retry {times} {times|push|pushes} that required a replicated "
     "acknowledgement, because {reason}",
     "Make sure that enough stores are up and have disk space before the senders stop retrying", 0s,
     "pushes cannot be replicated"},
    {"port_crowded", stalled, origin::node, "{detail}",
     "Make the senders use fewer connections, or spread them over more nodes", 0s,
     "too many senders are connected", 10min},
    {"sender_limited", stalled, origin::node,
     "the sender {subject} has exceeded its rate limit, so the node is slowing it down",
     "Send less, or raise its limit in the access file"},

    // Lines that a node changes or discards as they arrive
    {"labels_cut", altered, origin::node,
     "lines from {sender} ({input}) have too many labels, or labels that are too long. These "
     "labels were dropped or shortened, so queries cannot filter by them: {labels}",
     "Send fewer labels, or put the values in the lines themselves"},
    {"timestamps_replaced", altered, origin::node,
     "the node replaced the timestamps of {lines} from {sender} ({input}) with the arrival time, "
     "because they were too old or more than five minutes in the future",
     "Check the sender's clock and time zone, and the retention period"},
    {"timestamps_invalid", altered, origin::node,
     "the node used the arrival time as the timestamp of {lines} from {sender} ({input}), because "
     "the sender's timestamp was invalid, or was an ambiguous date such as 03/04/2026",
     "Send Unix times, or write the year first, as in 2026-12-21T14:03:01Z"},
    {"timestamps_doubtful", altered, origin::node,
     "the timestamps of {lines} from {sender} ({input}) may be wrong by hours, because they have "
     "no time zone and no zone brings them within ten minutes of their arrival",
     "Correct the sender's clock, or make it send its time zone. To find such lines, search a day "
     "further back"},
    {"mask_depth_exceeded", altered, origin::agent,
     "-mask and -strip-color did not examine all of the text in some lines, because it was nested "
     "in more than three quoted strings. These lines may contain secrets",
     "Search for lines with eight backslashes in a row, and erase any that contain secrets. Add a "
     "mask for the escaped form, or stop wrapping the lines so often"},
    {"lines_split", altered, origin::node,
     "the node split {lines} from {sender} ({input}) that exceeded the length limit, so a search "
     "cannot match text that spans two pieces",
     "Send shorter lines, or raise -ingest.max-line"},
    {"topics_replaced", altered, origin::node,
     "the node stored {lines} in the topic {subject} instead of a new topic, because it had "
     "reached its limit of {n} topics per hour",
     "Check that the first word of each line is a topic, and use fewer topics"},
    {"line_cut_off", lost, origin::node,
     "the node discarded an incomplete line or message from {sender} ({input}), because the "
     "connection ended in the middle of it",
     "Use a protocol with acknowledgements, such as that of `oklog forward`, so that the sender "
     "sends such lines again"},
    {"sender_disconnected", lost, origin::node,
     "the node disconnected {sender} ({input}), which kept sending while the node was stopping, so "
     "its last lines may be lost",
     "Use a protocol with acknowledgements, such as that of `oklog forward`, so that the sender "
     "sends such lines again"},
    {"datagrams_dropped", lost, origin::node,
     "the kernel dropped {lines} on the input {subject}, because datagrams arrived faster than the "
     "node could read them",
     "Use TCP or RELP, or run `sysctl -w net.core.rmem_max=8388608` and restart the node"},
    {"audit_dropped", lost, origin::node,
     "the node dropped {lines} of the audit log, because {reason}",
     "Check the node's disk, and look in the topic {subject} for a client that sends many "
     "requests"},

    // Stored data and retention
    {"lines_dropped_by_rule", skipped, origin::node, "the drop rule {subject} dropped {lines}",
     "To keep such lines, run `oklog drop remove {subject}`"},
    {"lines_too_old", lost, origin::node,
     "the stores discarded {lines} on arrival, because the retention period had already passed",
     "Check the senders' clocks and backlogs, or keep the topic longer with `oklog retention`"},
    {"retention_paused", stalled, origin::node,
     "expired lines are not being deleted yet, because the stored lines have a gap of more than a "
     "day, which can mean that the clock is wrong",
     "Check the clock. Deletion resumes one hour after the node's start"},
    {"retention_shortened", lost, origin::node,
     "-store.segment-retain was shortened from {from} to {to}, so some stored lines expire early",
     "If this was a mistake, set it back and recover the *.trashed files before "
     "-store.segment-purge has passed"},
    {"size_limit_deleted", lost, origin::node,
     "the size limit deleted {lines} before the end of the retention period",
     "Raise -store.segment-retain-size, or shorten the retention period"},
    {"segments_lost", lost, origin::node,
     "damaged or missing segment files could not be restored from a replica, so {lines} may be "
     "lost",
     "Check the disk, and restore the files from a backup if you have one"},
    {"queue_lines_lost", lost, origin::node,
     "files in the ingester's queue could not be read completely, so {lines} may be lost",
     "Check the disk that holds -ingest.path"},
    {"lines_hidden", skipped, origin::node,
     "the node received {lines} while it could reach too few stores, so queries and alerts on "
     "other nodes may have missed them",
     "The lines are not lost. Once all nodes are connected, repeat any query of that time range "
     "whose result you rely on"},
    {"node_lines_lost", lost, origin::node,
     "node {subject} was removed with -accept-loss, and may have held the only replica of {lines}",
     "If the senders still have the lines, send them again"},
    {"bucket_lines_lost", lost, origin::node,
     "the loss of {lines} in missing or damaged objects was accepted with `oklog bucket "
     "accept-loss`",
     "Make sure that no lifecycle rule or other program deletes objects from the bucket"},
    {"restored_with_gaps", lost, origin::node, "{detail}",
     "If the senders still have the lines, send them again"},

    // The loss log itself
    {"loss_log_damaged", unknown, origin::agent,
     "the loss log could not be read completely, so earlier losses may not be listed",
     "Check the disk, and look for those losses in the process's own log. Then run `oklog status "
     "-dismiss loss_log_damaged`. To clear an agent's own list, delete losses.json.damaged from "
     "its spool"},

    // Outputs and alerts
    {"output_missed_lines", lost, origin::node,
     "the output {subject} may have missed lines from {from} to {to}, because they were deleted "
     "before it had sent them",
     "Keep lines for longer than the output can be paused or its destination can be down"},
    {"output_lines_rejected", rejected, origin::node,
     "the destination of the output {subject} permanently rejected {lines} with {reason}",
     "`oklog output show {subject}` names the file that holds those lines and the reasons"},
    {"output_rejecting", stalled, origin::node,
     "the destination of the output {subject} is rejecting most of its lines",
     "Run `oklog output show {subject}` to find the reasons, and fix the destination", 1min,
     "a destination is rejecting an output's lines", 5min},
    {"output_labels_dropped", altered, origin::agent,
     "the index at {subject} rejected the labels or the topic of some lines, so these lines were "
     "stored without those fields",
     "Install the index template from docs/reference/elasticsearch.md"},
    {"output_paused", stalled, origin::node,
     "the output {subject} is paused, and will miss any lines that expire in the meantime",
     "To continue, run `oklog output resume {subject}`"},
    {"output_position_missing", stalled, origin::node,
     "the output {subject} is holding back the lines from {from} to {to}, because its position "
     "may be on stores that are down ({nodes})",
     "Start those stores. If their disks are lost, run `oklog forget` for each of them", 10min,
     "an output cannot find its position"},
    {"output_position_lost", lost, origin::node,
     "the output {subject} may have missed lines from {from} to {to}, because the stores that had "
     "its position were lost",
     "To send the lines of that period, run `oklog output run` with -from and -to"},
    {"alert_lines_late", skipped, origin::node,
     "the alert {subject} ignored {lines} that arrived too late for its time window",
     "To count such lines, increase its -over or -delay. `oklog alert show {subject}` shows how "
     "late they were"},
    {"alert_period_missed", skipped, origin::node,
     "the alert {subject} may have missed an incident between {from} and {to}, because it was not "
     "running or could not read all lines",
     "`oklog alert show {subject}` prints a command that finds the lines of that period"},
    {"pattern_lines_late", skipped, origin::node,
     "the alert {subject} ignored {lines} that arrived more than an hour late",
     "To check these lines for new patterns, run the command that `oklog alert show {subject}` "
     "prints"},
    {"notification_given_up", lost, origin::node,
     "the alert {subject} gave up on a notification to {receiver}",
     "Find the reason in the node's log, and check the receiver with `oklog alert test {subject}`"},

    // Agents and their spools
    {"agent_stuck", stalled, origin::node,
     "the agent on {subject} has {waiting} {waiting|line|lines} waiting, and has made no progress "
     "for at least five minutes",
     "Check that the agent is running, and read its log. If the machine is permanently gone, "
     "dismiss this problem",
     5min, "an agent has stopped delivering lines"},
    {"agent_silent", stalled, origin::node,
     "the fleet agent {subject} has not reported for at least a minute",
     "Check its machine, or run `oklog agents forget {subject}` if it will not return"},
    {"spool_unwritable", stalled, origin::agent,
     "the agent has paused its inputs because it cannot write to its spool: {reason}",
     "Free up space on that disk or repair it, and the agent will continue where it stopped", 30s,
     "an agent has paused its inputs"},
    {"lines_set_aside", stalled, origin::agent,
     "the agent has set aside {lines} that the nodes rejected",
     "The agent retries them every hour, and its log gives the reason for the rejection"},
    {"spool_full", lost, origin::agent, "the agent dropped {lines} because its spool was full",
     "Find out why the lines were not delivered in time. Increase -spool.size, or use -on-full "
     "block to make the sending program wait"},
    {"spool_damaged", lost, origin::agent,
     "the agent could not read {lines} from its spool {subject}, because {reason}",
     "Check that disk, unless the machine crashed or the agent was killed at that time"},
    {"spool_missing", lost, origin::agent,
     "the agent on {subject} started without its former spool, so it may store lines again, and "
     "any lines that were waiting in that spool are lost",
     "Keep the -spool directory on a disk that survives restarts, and do not delete its files"},
    {"lines_undelivered", lost, origin::agent, "the agent may have lost {lines}, because {reason}",
     "Send these lines again unless they came from a followed file or a queue. A spool on disk "
     "(-spool) keeps lines until a node has acknowledged them"},
    {"agent_output_rejected", rejected, origin::agent,
     "{subject} permanently rejected {lines} from the agent",
     "The agent's log gives the reason. If the spool is on disk, the lines are saved there in "
     "output.refused.jsonl"},
    {"agent_redated", altered, origin::agent,
     "the agent gave {lines} a new timestamp, because the original one was in the future or older "
     "than the retention period",
     "Check the clock and time zone of the program that wrote them, or keep the topic for longer"},

    // The inputs of agents
    {"input_failing", stalled, origin::agent, "{subject} is paused or unreadable: {reason}",
     "Fix the cause, and the agent will continue where it stopped", 30s,
     "an agent cannot read an input"},
    {"file_deleted", lost, origin::agent,
     "{subject} or one of its rotated files was deleted or truncated before the agent had read it "
     "to the end, so at least {bytes} bytes are missing",
     "Keep rotated files for longer, and check whether a rate limit or a full spool delays the "
     "agent"},
    {"file_missed", lost, origin::agent,
     "{subject} was rotated so quickly that the agent could not open at least {files} of its "
     "files, so all lines in those files are missing",
     "Rotate the file less often, or keep more rotated files"},
    {"file_replaced", lost, origin::agent,
     "{subject} was replaced, truncated or deleted while the agent was stopped or paused, so the "
     "agent may have missed its last lines",
     "Rotate the file by renaming it, and keep the old file until the agent has read it"},
    {"file_skipped", skipped, origin::agent, "the agent skipped {lines} of {subject}: {reason}",
     "If you need those lines, pipe them to `oklog forward` as plain text. Otherwise, add the path "
     "to the input's `exclude` patterns"},
    {"file_too_old", skipped, origin::agent,
     "when the agent began to follow {subject}, it skipped the existing lines of files that were "
     "more than a day old, such as {file}",
     "If you need those lines, pipe the files to `oklog forward -time line`. For new inputs, use "
     "-start to choose where reading begins"},
    {"file_not_followed", skipped, origin::agent,
     "{subject} is a growing text file that -system does not follow",
     "To store its lines, add -file '{subject}'. To hide this note, add the same pattern to "
     "-exclude"},
    {"file_copies_journal", skipped, origin::agent,
     "-system skips {subject}, because its recent lines are also in the journal",
     "The agent will read the file again if it gets other lines. To store both copies, add -file "
     "'{subject}'"},
    {"file_redated", altered, origin::agent,
     "the agent gave {lines} of {subject} a later timestamp, because the original one was older "
     "than the retention period",
     "To keep such timestamps, extend the retention period with `oklog retention` before you send "
     "old files"},
    {"input_dates_ambiguous", altered, origin::agent,
     "the agent ignored the timestamps in {subject}, because their format is ambiguous (03/04/2026 "
     "could be March 4 or April 3)",
     "Make the program write dates such as 2026-03-04"},
    {"input_quote_unclosed", altered, origin::agent,
     "a CSV row in {subject} has a quote that is not closed, so its lines were stored separately "
     "and its later columns cannot be read",
     "Make the program close each quoted cell and double the quotes within it. A row with line "
     "breaks may have at most 128 KiB"},
    {"input_cr_lines", altered, origin::agent,
     "lines in {subject} end in a carriage return (CR) without a line feed, so several of them are"
     " stored as one line",
     "Make the program end its lines with LF or CRLF, or convert them with the `tr` command"},
    {"input_line_split", altered, origin::agent,
     "some lines of {subject} were stored in several parts, because they were too long or were "
     "finished much later",
     "Make the program write shorter lines, each in one piece. A search finds only text that lies "
     "within one part"},
    {"journal_gap", lost, origin::agent,
     "the agent could not read {lines} from {subject}: {reason}",
     "Check the journal with `journalctl --verify`. If it is intact, raise SystemMaxUse in "
     "journald.conf, so that entries are kept for longer"},
    {"journal_suppressed", lost, origin::agent,
     "journald discarded {lines} from {subject}, which was logging too quickly",
     "Raise LogRateLimitBurst in the service's unit file, or log_buf_len for the kernel"},
    {"journal_truncated", altered, origin::agent,
     "the agent truncated {lines} from {subject} in the journal, because a field exceeded 4 KiB or "
     "the message exceeded 16 MiB",
     "Use `journalctl --all -o verbose` on that machine to see the whole entries"},
    {"broker_deleted", lost, origin::agent,
     "the agent could not read {lines} from {subject} in time: {reason}",
     "Make the broker keep messages for longer, and check whether the agent was stopped or is too "
     "slow"},
    {"kafka_recreated", lost, origin::agent,
     "the Kafka topic was recreated, so the agent reads {subject} from the beginning and may have "
     "missed the old topic's last messages",
     "Before you delete a topic, wait until `oklog status -agent` shows no unread messages"},
    {"message_skipped", skipped, origin::agent,
     "the agent could not store {lines} from {subject}: {reason}",
     "Check the program that publishes these messages"},
    {"message_not_decompressed", altered, origin::agent,
     "the agent could not decompress {lines} from {subject}, and stored the raw bytes instead: "
     "{reason}",
     "Make the publisher set content_encoding to the compression that it uses"},
    {"redelivery_skipped", skipped, origin::agent,
     "the agent skipped {lines} that RabbitMQ redelivered from {subject}, because it had already "
     "received identical messages",
     "This is harmless unless your publishers send identical messages. If they do, give each "
     "message a unique message_id"},
    {"socket_overflow", lost, origin::agent,
     "the kernel dropped {lines} on {subject}, because datagrams arrived faster than the agent "
     "could read them",
     "Send the lines over TCP, and check whether a full spool delays the agent"},
    {"file_unseen", lost, origin::agent,
     "the agent may have missed lines of {subject}, because {reason}",
     "Keep log files and stopped containers for longer, and check whether the agent was delayed"},
});

}  // namespace rows

using rows::kind_table;

// Looks up a code in `kind_table` at compile time, so an unknown code is a compile error.
struct kind_code {
  consteval kind_code(const char* code) {
    while (kind_table.at(index).code != code) ++index;
  }
  constexpr const kind& row() const { return kind_table[index]; }
  constexpr operator std::string_view() const { return row().code; }

  std::size_t index = 0;
};

}  // namespace oklog::loss
