// Defines the warnings ("attention") and notes ("notes") that a node can report in /-/status,
// except for those about lost or stalled lines, which are in loss/kind_table.h.
//
// Never change a code or its placeholder names, because the web UI uses them to translate and sort
// messages. The English text may be reworded. Add each new code here, in tests/data/node_codes.json
// and in ui/src/words/said_zh.ts. Tests check that these three files agree.
#pragma once

#include <array>
#include <string>
#include <string_view>

namespace oklog::api {

struct notice_template {
  std::string_view code;
  // {name} is replaced by a value. {name|one|many} becomes `one` if the value is 1, or else `many`.
  std::string_view text;
  // Follows `text`. It is separate only where the status verdict extends the first sentence.
  std::string_view remedy = {};

  std::string full_text() const {
    return std::string(text).append(remedy.empty() ? "" : ". ").append(remedy);
  }
};

inline constexpr auto notice_templates = std::to_array<notice_template>({
    // Disks and data
    {"trash_uses_space",
     "the store's trash uses {n} MiB, which is freed when -store.segment-purge has passed. To free "
     "that space now, delete *.trashed and *.released in {path}"},
    {"trash_freed_early",
     "the disk was nearly full, so this node deleted {size} of its trash early, most recently at "
     "{when}. That trash held only partitions that the size limit (-store.segment-retain-size) had "
     "removed"},
    {"disk_filling",
     "the disk that holds {path} will be full in {time} at the current rate. Free some disk space, "
     "or shorten the retention period with `oklog retention` or -store.segment-retain"},
    {"disk_full",
     "the disk is nearly full on {nodes}, so new lines are not accepted there. On {node}, "
     "{remedy}"},
    {"disk_full_unsaved",
     "the disk is full on {nodes}, so new lines are not accepted there. On {node}, {remedy}. Do "
     "not restart a node while its disk is full, because some lines may exist only in memory"},
    {"disk_needs_space",
     "only {free} is free on the disk that holds {path}. Free some disk space or enlarge the disk. "
     "If you have raised -disk.reserve, you can also lower it"},
    {"topic_grew",
     "the topic {topic} has grown by {mb} MB of text since {since}, sent by {hosts}. Stop the "
     "sender. To erase all lines in the topic since that time, run `{command}`"},
    {"topic_largest",
     "no topic has grown unusually fast. The largest topic is {topic}, sent by {hosts}. To erase "
     "its older lines, run `{command}`"},
    {"disk_used_by_others",
     "other files use {others} on the disk that holds {path}, while this node's data uses only "
     "{own}. Delete some of those files or enlarge the disk. If you have raised -disk.reserve, you "
     "can also lower it"},
    {"size_limits_reach",
     "because of -store.segment-retain-size, topics without a retention rule go back only to "
     "{since} ({reach} instead of {time})"},
    {"size_halved_reach",
     "the size limit (-store.segment-retain-size) has deleted half of the history of topics "
     "without a retention rule within one day. They now go back only to {since} ({reach} instead "
     "of {time}). Stop the sender that is flooding the store, or raise the limit. Deleted "
     "partitions stay in the trash for {trash}, or until the disk is nearly full"},
    {"size_cuts_rule",
     "the size limit (-store.segment-retain-size) is deleting lines of the topic {topic} earlier "
     "than its retention rule allows. The topic is complete only from {since} ({reach} instead of "
     "{time}). Raise the limit, or shorten retention with `oklog retention`. Deleted partitions "
     "stay in the trash for {trash}, or until the disk is nearly full"},
    {"size_cut_rule_earlier",
     "the topic {topic} is complete only from {since} ({reach} instead of {time}), because older "
     "lines were deleted to stay within -store.segment-retain-size"},
    {"size_limit_too_high",
     "-store.segment-retain-size ({limit}) has no effect, because the disk that holds {path} would "
     "be full first. Even without other files, the store can use at most {usable} there, after the "
     "space that the file system and -disk.reserve hold back. Lower the limit"},
    {"write_failing",
     "the ingester cannot write to its disk and keeps retrying. Repair the disk before you restart "
     "this node, because some lines may exist only in memory"},
    {"disk_unresponsive",
     "this node has been waiting for its disk for {time}, so it may be unable to store or search "
     "lines. Check dmesg and the disk's load. Repair the disk before you restart this node, "
     "because some lines may exist only in memory"},
    {"queue_damaged",
     "{n} {n|segment|segments} in the ingester's queue cannot be read completely. The node's log "
     "has the details. Check the files in {path}/quarantine, then delete them"},
    {"segments_missing",
     "{n} of the store's segment files disappeared while the node was stopped. Query results list "
     "the missing files. Stop the node, restore the files to {path}, and start it again. If the "
     "files are permanently lost, delete {path}/quarantine/missing-segments"},
    {"segments_deleted",
     "another program has deleted {n} segment {n|file|files} from {path}, which may hold the only "
     "replica of some lines. Do not restart this node, because it can read and restore the files "
     "only while it keeps running. Stop that program, and make sure that the directory is writable "
     "and has free space. The node's log has the details"},
    {"segments_deleted_replicated",
     "another program has deleted {n} segment {n|file|files} from {path}. Other stores had "
     "replicas of these lines at the last check. Stop that program, and make sure that the "
     "directory is writable and has free space, so that this node can restore the files. The "
     "node's log has the details"},
    {"segments_restored",
     "this node restored {n} segment {n|file|files} that another program had deleted from {path}, "
     "most recently at {when}. No lines were lost. Stop that program. To free disk space, use "
     "`oklog retention` or `oklog erase` instead"},
    {"files_quarantined",
     "{n} damaged {n|file is|files are} in {path}/quarantine. This node is checking whether other "
     "stores have the same lines. Delete any files that remain there when you no longer need them"},
    {"files_unreadable",
     "{n} of the store's files could not be read when the node started. The node's log has the "
     "details. Repair the disk, then restart the node"},
    {"segments_damaged",
     "{n} {n|segment is|segments are} damaged. Lines that another store has are being restored "
     "automatically, and the readable part is kept until it expires"},
    {"only_copy_damaged",
     "{n} {n|segment is|segments are} damaged. The lost lines cannot be restored from a replica, "
     "because this is the only store. The readable part is kept until it expires"},
    // Topics that are derived from labels
    {"topics_need_upgrade",
     "some nodes are too old to derive topics from labels, so they reject such lines or put them "
     "all in one topic. Upgrade these nodes: {nodes}"},
    // Replication
    {"too_few_stores",
     "new lines are staying in the ingesters' queues because the replication factor is {wanted}, "
     "but only {alive} {alive|store is|stores are} accepting data. Start the missing stores, or "
     "add a store. A new store counts once you have run `oklog forget` for the missing ones, or "
     "after -store.repair-after. To run a single store, set -store.segment-replication-factor 1"},
    {"stores_not_accepting",
     "new lines are staying in the ingesters' queues because the replication factor is {wanted}, "
     "but only {alive} {alive|store is|stores are} accepting data, although none is down. A store "
     "accepts no data while it is full, draining or joining, or for 30 seconds after it failed to "
     "save a replica. If this continues, check the stores' logs"},
    {"stores_needed",
     "new lines are staying in the ingesters' queues because the replication factor is {wanted}, "
     "but the cluster has only {n} {n|store|stores}. Add a store, or restart all stores with a "
     "smaller -store.segment-replication-factor"},
    {"queue_stalled",
     "no store has fetched lines from this node's queue for {time}. The lines are safe and "
     "searchable. Check the stores' logs, and check that the stores can reach this node"},
    {"merge_stalled",
     "this store has been unable to finish storing lines from a queue for {time}. The lines are "
     "safe and searchable. Check this node's disk, load and log, and check that it can reach the "
     "other stores"},
    {"buffer_time_left",
     "at the current rate, node {id} has enough disk space to queue new lines for {time}"},
    {"under_replicated",
     "{n} {n|partition is|partitions are} under-replicated, going back to {oldest}. The replicas "
     "will be replaced once enough stores are accepting data"},
    {"repairing",
     "{n} {n|partition is|partitions are} under-replicated, going back to {oldest}. The cluster "
     "replaces missing replicas automatically. If a store is down, this starts after "
     "-store.repair-after (10 minutes by default)"},
    {"verifying_replicas",
     "the stores are verifying replicas of {n} {n|partition|partitions}, because a store has just "
     "started or reconnected. This usually takes a few seconds. Wait before you stop another node"},
    {"factors_differ",
     "the stores have different replication factors ({factors}), so the largest one applies. Use "
     "the same -store.segment-replication-factor on all stores"},
    {"single_store",
     "each line has one replica because this is the only store. The cluster will keep {n} replicas "
     "once it has {n} stores"},
    {"draining",
     "this store is being drained and has {n} {n|partition|partitions} left to move. To put it "
     "back into service, run `oklog drain -cancel {id}`"},
    {"drained",
     "this store has been drained, so it is empty and you can stop it. To put it back into "
     "service, run `oklog drain -cancel {id}`"},
    // Bucket access and uploads
    {"bucket_away",
     "the bucket {url} cannot be reached: {reason}. Check the network and -bucket.endpoint. Until "
     "the bucket is available, old partitions stay on disk and queries that need the bucket return "
     "partial results"},
    {"bucket_refuses",
     "the bucket {url} cannot be used: {reason}. Until this is fixed, old partitions stay on disk "
     "and queries that need the bucket return partial results"},
    {"bucket_not_listable",
     "the bucket {url} can be written to, but not listed. Grant s3:ListBucket to the access key. "
     "Until then, nothing is uploaded, old partitions stay on disk, and queries that need the "
     "bucket return partial results. The error was: {reason}"},
    {"bucket_read_only",
     "the bucket {url} can be searched, but not written to: {reason}. Check the access key's "
     "permissions. Until this is fixed, old partitions stay on disk"},
    {"bucket_reads_failing",
     "searches cannot read from the bucket {url}, so their results are partial. The last object "
     "that failed was {key}: {reason}"},
    {"bucket_objects_archived",
     "{n} {n|object|objects} in the bucket {n|is|are} in an archive class (GLACIER or "
     "DEEP_ARCHIVE), which cannot be searched. Remove the lifecycle rule that moves objects there, "
     "then restore {n|the object|the objects} and copy {n|it|them} to another storage class. Do "
     "not delete {n|it|them}, because no lines have been lost"},
    {"bucket_keeps_versions",
     "the bucket {url} keeps old versions of objects, and oklog deletes those only for erasures. "
     "Retention therefore frees no space in the bucket unless you add a lifecycle rule that "
     "expires noncurrent versions"},
    {"bucket_versions_remain",
     "old versions of objects in the bucket may still contain lines that were removed by {n} "
     "{n|erasure|erasures}, such as {id}: {reason}"},
    {"bucket_room_left",
     "while partitions cannot be moved to the bucket, the disk that holds {path} has enough space "
     "for {time} at the current rate. After that, senders will have to wait"},
    {"bucket_clock_differs",
     "the bucket's clock and this node's clock differ by {time}. Requests still work, and the "
     "earlier clock is used to decide which data has expired. Correct the clock that is wrong"},
    {"bucket_missing_on_store",
     "store {id} at {api} has no bucket configured, so it cannot search the bucket, and it deletes "
     "old partitions even if they have not been uploaded. Restart it with -bucket {url}"},
    {"bucket_differs_on_store",
     "store {id} at {api} uses a bucket other than {url}. Use the same -bucket on all stores"},
    {"bucket_times_differ",
     "store {id} at {api} has a different -bucket.keep or -bucket.hold than this store, so objects "
     "may be deleted after the shorter period. Use the same values on all stores"},
    {"bucket_waits_for_upgrade",
     "nothing is uploaded to the bucket, and old partitions stay on disk, until you upgrade these "
     "nodes: {nodes}"},
    {"bucket_waits_for_cluster",
     "uploads to the bucket will start once the cluster has an ID and has discovered all its "
     "nodes. A new single node waits up to 10 minutes for other nodes to join"},
    {"bucket_uploading",
     "{n} {n|partition is|partitions are} waiting to be uploaded to the bucket ({mb} MB), going "
     "back to {oldest}"},
    {"bucket_uploads_behind",
     "{n} {n|partition has|partitions have} expired on disk, but {n|is|are} being kept until the "
     "upload to the bucket has finished. The oldest partition waiting for upload is from {oldest}. "
     "If this continues, check the node's log and its connection to the bucket"},
    {"bucket_upload_failing",
     "the partition {partition} cannot be uploaded, or cannot be read back after the upload: "
     "{reason}. The partition stays on disk, and the upload will be retried"},
    {"bucket_week_failing",
     "the search filters for the week starting {from} cannot be combined in the bucket: {reason}. "
     "No lines are lost, but searches of that week need more requests. The node will try again"},
    // Columns
    {"columns_would_save",
     "storing structured lines as columns would save about {percent}% of the disk space. To enable "
     "this, start one store with -store.columns on. Older versions of oklog can then no longer "
     "open the data. To keep storing text, use -store.columns off"},
    {"columns_turned_off",
     "all stores write text instead of columns because store {id} at {api} was started with "
     "-store.columns off. To use columns, restart it with -store.columns all or on"},
    {"columns_wait_for_store",
     "all stores write text until store {id} at {api} has learned that columns are enabled. "
     "Restart that store. If it will not return, run `oklog forget {id}`"},
    {"templates_would_save",
     "storing free text as templates would save about {percent}% of the disk space. To enable "
     "this, use -store.columns all. You then need `oklog cat` instead of zstdcat to print the data "
     "files"},
    {"templates_turned_off",
     "all stores write free text as plain text because store {id} at {api} was started with "
     "-store.columns on. To use templates, restart it with -store.columns all"},
    {"templates_wait_for_store",
     "all stores write free text as plain text until store {id} at {api} has learned that "
     "templates are enabled. Upgrade that store, or start it if it is down. If it will not return, "
     "run `oklog forget {id}`"},
    // Erasures, retention by topic, and the errors and warnings shown before a retention change
    {"erasure_unconfirmed",
     "erasure {id} is not confirmed, because too few nodes have saved it, so other nodes may still "
     "return the erased lines. Start or reconnect the nodes that `oklog erase list {id}` names"},
    {"erasure_overdue",
     "erasure {id} has not finished after more than an hour, and is still waiting for {places}. "
     "For details, run `oklog erase list {id}`"},
    {"erasure_ahead",
     "the time range of erasure {id} ends in the future, so new lines that match it are erased "
     "until {until}. Check the nodes' clocks, and run `oklog erase list {id}` for details"},
    {"erasure_full",
     "erasure {id} has reached the maximum number of lines that it can list, so matching lines "
     "that arrive late are not erased. For details, run `oklog erase list {id}`"},
    {"erasure_stopped",
     "erasure {id} has stopped erasing further lines because this version of oklog interprets its "
     "query differently. Start a new erasure, then run `oklog erase end {id}`"},
    {"documents_damaged",
     "the cluster's settings, such as alerts, outputs and retention rules, are missing on this "
     "node, because documents.json was damaged and no other node has supplied a replacement yet. "
     "Start the other nodes, or stop this node and copy documents.json from a backup into the "
     "directory of {file}. To continue without those settings, create your retention rules again "
     "and then delete {file}"},
    {"roster_damaged",
     "roster.json was damaged and no other store has supplied a replacement yet, so this node may "
     "not know of all stores or of earlier losses. Start the other stores. If there are none, "
     "delete {file}, which does not affect any stored lines"},
    {"keep_rules_lost",
     "no lines expire on this node while documents.json is damaged, because there is no keep.json "
     "that says which retention rules exist. The size limit still applies"},
    {"erasure_damaged",
     "the erasure file {file} is damaged and no other node has supplied a replacement yet, so the "
     "erased lines may reappear. Start the other nodes, or restore the file from a backup"},
    {"keep_disk_pending",
     "in about {time}, disk retention for the topic {topic} will be shortened from {from} to {to}. "
     "To cancel this, run `{command}`"},
    {"keep_bucket_pending",
     "in about {time}, bucket retention for the topic {topic} will be shortened from {from} to "
     "{to}. To cancel this, run `{command}`"},
    {"keep_bucket_ending",
     "in about {time}, the topic {topic} will no longer be kept in the bucket. To cancel this, run "
     "`{command}`"},
    {"keep_deletes_objects",
     "in about {time}, retention for the topic {topic} will be shortened from {from} to {to}, and "
     "its older objects in the bucket will be permanently deleted. To cancel this, run "
     "`{command}`"},
    {"keep_deletes_objects_soon",
     "at {when}, retention for the topic {topic} will be shortened from {from} to {to}, and {n} "
     "{n|object|objects} will be permanently deleted from the bucket. To cancel this, run "
     "`{command}`"},
    {"keep_waits_for_upgrade",
     "retention rules set with `oklog retention` will take effect once you upgrade these nodes: "
     "{nodes}"},
    {"keep_rule_unreadable",
     "this version of oklog cannot read the retention rule {name}, so this node still uses the "
     "topic's previous retention periods. Upgrade this node, or set the rule again with `oklog "
     "retention`"},
    {"keep_rules_unsure",
     "the retention rules (`oklog retention`) may have changed, so this node deletes nothing until "
     "it has contacted the other nodes or another {time} has passed"},
    {"keep_audit_too_short",
     "the topic oklog-audit must be kept for at least 30 days, but this change would keep it for "
     "only {time}"},
    {"keep_too_short",
     "a retention period of {time} is too short, because lines are deleted an hour at a time. The "
     "unit m means minutes, so write months as days, such as 90d"},
    {"keep_no_bucket",
     "the cluster has no bucket. Start the stores with -bucket, or set only the disk retention"},
    {"keep_bucket_too_short",
     "the bucket retention ({bucket}) must not be shorter than the disk retention ({disk}), "
     "because both are measured from a line's timestamp"},
    {"keep_too_many_rules", "the limit of {max} rules has been reached. Remove a rule first"},
    {"keep_alert_needs", "the alert {name} needs the lines of the last {time}"},
    {"keep_transfer_behind",
     "the managed output {name} has not yet sent the lines of the last {time}"},
    {"keep_transfer_stopped",
     "the managed output {name} is not running, and may still need older lines"},
    {"keep_agent_behind",
     "the agent on {host} has not yet delivered the lines of the last {time}, and lines that have "
     "already expired on arrival are dropped"},
    {"keep_more_agents_behind", "{n} more {n|agent is|agents are} also behind"},
    {"keep_unseen_topic",
     "no lines are stored for the topic {topic}. Check the spelling with `oklog topics`"},
    {"keep_leaves_bucket",
     "the topic {topic} will no longer be uploaded to the bucket. Its lines that are already there "
     "will be deleted, unless they share a partition with topics that stay in the bucket. To keep "
     "them, run `{command}`"},
    {"keep_older_lines_stay",
     "the rule applies only to new lines. {n} stored {n|line shares|lines share} partitions with "
     "topics that are kept longer, and will remain until {until} at the latest. Of these, "
     "{overdue} {overdue|is|are} already older than {time}. To erase lines older than that, run "
     "`{command}`"},
    {"keep_older_objects_stay",
     "{n} {n|object|objects} in the bucket {n|contains|contain} lines of {topic} together with "
     "topics that are kept longer, and will remain until {until} at the latest. To erase lines "
     "older than {time}, run `{command}`"},
    {"keep_disk_waits_for_bucket",
     "lines stay on disk until their whole day has been uploaded to the bucket, which can take up "
     "to 31 hours"},
    {"keep_will_not_fit",
     "at the current rate, the data will not fit on the disks. Add disk space, or shorten the disk "
     "retention of {topic} or other topics"},
    {"keep_not_counted", "these figures are incomplete: {detail}"},
    // Cases
    {"case_copies_missing",
     "the case {name} has only {copies} of {wanted} replicas. The stores will create the others "
     "once enough stores are running and have space within -store.cases-max. For details, run "
     "`oklog case show {name}`"},
    {"case_files_missing",
     "{n} {n|file|files} of the case {name} {n|is|are} not on any running store, so queries of the "
     "case return partial results. Start any stores that are down, or restore one store's cases/ "
     "directory from a backup and restart that store"},
    // The contents of the bucket
    {"bucket_objects_lost",
     "the bucket has lost {n} {n|object|objects} ({names}), so query results for the affected time "
     "are partial. If a lifecycle rule deletes objects from the bucket, remove it, because oklog "
     "deletes expired objects itself. Partitions that are still on disk will be uploaded again. "
     "Restore the other objects, or run `oklog bucket accept-loss`"},
    {"bucket_objects_changed",
     "{n} {n|object|objects} in the bucket {n|is|are} damaged ({names}). Partitions that are still "
     "on disk will be uploaded again. Restore the other objects, or run `oklog bucket "
     "accept-loss`"},
    {"bucket_objects_incomplete",
     "{n} {n|object|objects} in the bucket {n|is|are} missing lines that were damaged on every "
     "disk ({names}). Query results for the affected time are partial until you run `oklog bucket "
     "accept-loss`"},
    {"bucket_lists_lost",
     "the bucket has lost the daily object list for {n} {n|day|days} ({names}), and may also have "
     "lost objects, so query results for {n|that day|those days} are partial. If a lifecycle rule "
     "deletes objects from the bucket, remove it. Then run `oklog bucket accept-loss`"},
    {"bucket_list_unreadable",
     "the bucket's daily object list for {day} cannot be read: {reason}. Until this is fixed, "
     "query results for that day are partial and its partitions stay on disk"},
    {"bucket_lists_failing",
     "the bucket's daily object lists cannot be updated: {reason}. Until this is fixed, partitions "
     "may stay on disk or in the bucket longer than they should"},
    {"bucket_deletions_refused",
     "{n} expired {n|object|objects} could not be deleted from the bucket, such as {name}: "
     "{reason}. Check the access key's permissions and the bucket's object lock. The deletion is "
     "retried every day"},
    {"bucket_time_shortened",
     "at {when}, bucket retention will be shortened from {from} to {to}, and {n} "
     "{n|object|objects} will be permanently deleted. To cancel this, restart the stores with "
     "-bucket.keep {from} before that time"},
    {"bucket_adopted_cluster_runs",
     "this cluster has adopted the data of cluster {id}, but that cluster is still writing to the "
     "bucket, so its objects are treated as read-only. Stop that cluster's nodes, or undo the "
     "adoption by deleting {key} from the bucket"},
    {"bucket_has_other_clusters",
     "the bucket also holds lines from {n} other {n|cluster|clusters} ({ids}), which this cluster "
     "neither reads nor deletes. If this cluster replaces one whose nodes were lost, run `oklog "
     "bucket adopt ID`. If one of its own nodes used that ID earlier, add -former"},
    {"bucket_former_id",
     "a node of this cluster used to have the cluster ID {id}. The lines in the bucket under that "
     "ID are not searched, erased or expired, so query results for their period are partial. To "
     "take them over, run `oklog bucket adopt {id}`. If you do not want them, run `oklog bucket "
     "accept-loss`"},
    // Cluster membership
    {"members_suspect",
     "{n} {n|node is|nodes are} not responding to the other nodes. Check that {n|it is|they are} "
     "running and reachable"},
    {"peer_unreachable",
     "requests between nodes fail because {nodes} cannot reach {node} at {api} ({reason}). Check "
     "that the node is running, that no firewall blocks this address, and that the node advertises "
     "the right one (-cluster.advertise-addr)"},
    {"address_unreachable",
     "node {node} is running, but {nodes} cannot reach it at its advertised address {api}. Its "
     "packets arrive from {source} instead. Restart it with -cluster.advertise-addr set to an "
     "address that all nodes can reach, or let the firewall pass the current one"},
    {"member_dead", "node {id} at {api} is down",
     "Restart it. If its disk is permanently lost, run {command}"},
    {"member_needed", "node {id} at {api} is down",
     "Restart it, because it may hold the only replica of some lines. Removing the node would lose "
     "those lines, so run {command} only if its disk is permanently lost"},
    {"member_kept_lines",
     "node {id} at {api} was stopped before all its queued lines had been moved to the stores",
     "Restart it. If its disk is permanently lost, run {command}"},
    {"member_not_seen",
     "node {id} at {api} has not been seen for a day, or since this node started",
     "Restart it. If its disk is permanently lost, run {command}"},
    {"member_stopped", "node {id} at {api} was stopped",
     "Restart it. If it will not return, run {command} to replace its replicas immediately"},
    {"member_replaced",
     "node {other} now uses the address {api}, which belonged to node {id}. Start the old node "
     "with its data directory. If it was recreated with an empty one, mount its old directory or "
     "volume. If the old node's disk is permanently lost, run {command}"},
    {"member_directory_changed",
     "node {name} has returned with {starts|an empty|a different} data directory, so the cluster "
     "is missing its previous one. If that is a mistake, stop the node, mount the previous "
     "directory or volume, and start the node again. If the previous directory is permanently lost "
     "or no longer needed, run {command}"},
    {"member_duplicated",
     "two running nodes have the ID of node {id} because a data directory was copied. Stop the "
     "node that runs on the copy, set store_id to {new_id} in the oklog.json file in its "
     "-store.path (or -ingest.path if it has no store), and start it again"},
    {"replacing_copies",
     "the other stores are replacing the replicas that node {id} held. The node is reported as "
     "missing until they have finished"},
    {"cannot_replace_copies",
     "the replicas that node {id} held cannot be replaced, because the replication factor is "
     "{wanted} but only {running} {running|store is|stores are} running. Add a store. "
     "Alternatively, restart all stores with a smaller -store.segment-replication-factor, then run "
     "{command}"},
    {"only_copy_missing",
     "node {id} may hold the only replica of some lines, because {n} {n|store is|stores are} down. "
     "Restart it. If its disk is permanently lost, run {command}"},
    {"queue_changed",
     "node {id} at {api} was started with a different -ingest.path than before. Stop the node, "
     "mount or move the old directory to that path, and start it again. If the old directory is "
     "permanently lost, run {command}"},
    {"queue_changed_node_down",
     "the node that was at {api} was started with a different -ingest.path than before. Stop the "
     "node, mount or move the old directory to that path, and start it again. If the old directory "
     "is permanently lost, run {command}"},
    {"absent_store_factor",
     "the replication factor is {n} because of store {id}, which is not running. If that store is "
     "permanently lost, run {command}"},
    // Clocks
    {"clock_jumped",
     "the clock has jumped, so deletion by age or size is paused for another {time}. If the clock "
     "is now correct, stop the node, delete {path}/clock-jumped, and start the node again"},
    {"clock_ahead",
     "the clock of store {id} is {time} ahead of the clock of node {other}. Correct the clock that "
     "is wrong"},
    {"clock_behind",
     "the clock of store {id} is {time} behind the clock of node {other}. Correct the clock that "
     "is wrong"},
    {"peer_clock_refused",
     "requests from the node at {ip} are rejected: {reason}. Correct the clock that is wrong"},
    // Access control and TLS
    {"no_access_control",
     "anyone who can reach this node can read, write and delete all logs. To restrict access, use "
     "an access file (-access). `oklog token ops -may admin` prints the first line for that file"},
    {"access_file_invalid",
     "the access file cannot be used, so the last valid version stays in effect until you correct "
     "it: {reason}"},
    {"open_line_clients",
     "these clients have access only through the 'open' line of the access file: {clients}. Give "
     "them tokens (`oklog token`) before you delete that line"},
    {"open_line_nodes",
     "these nodes cannot authenticate yet, so they depend on the 'open' line of the access file: "
     "{nodes}. Upgrade them, and give them the same -cluster.keyring"},
    {"identities_ignored",
     "requests from {ip} carry both the token {name} and a user's identity (X-ID-Token). The "
     "identity is ignored, so every user gets the token's permissions. In Grafana's data source, "
     "either remove the token and use -oidc.issuer, or turn off Forward OAuth Identity"},
    {"tokens_unencrypted",
     "these clients send their tokens unencrypted, so others on the network can read them: "
     "{clients}. Use https:// and tls:// addresses instead"},
    {"tls_files_invalid",
     "the new TLS files cannot be used, so the previous ones stay in effect until you correct "
     "them: {reason}"},
    {"certificate_expired",
     "the certificate {file} expired on {day}. Clients will reject TLS connections to this node "
     "until you replace it"},
    {"certificate_expiring",
     "the certificate {file} expires on {day}. Replace the file, and the node will reload it "
     "automatically"},
    // Configuration
    {"restart_needed",
     "these settings have changed, and will take effect when you restart this node: {settings}"},
    {"config_invalid",
     "the configuration is invalid, so this node would fail to restart. Correct this error first: "
     "{detail}"},
    {"config_mistake",
     "the configuration has a mistake, so it may be misread and is not reloaded: {detail}"},

    // For these codes, the caller supplies the whole message.
    {"not_ready", "{detail}"},
    {"standing_query_stuck", "{detail}"},
    {"fleet_problem", "{detail}"},
    {"local_input_failing", "{detail}"},
    {"local_old_defaults",
     "this node splits the lines of its own inputs and names their services as an earlier version "
     "did, because that version began to read them. To join multiline entries and name services "
     "after their programs, restart the node once with -new-defaults"},
    {"foreign_node_refused", "{detail}"},
    {"labels_waiting", "{detail}"},
    {"old_node_excluded", "{detail}"},
    {"upgrade_incomplete", "{detail}"},
    // Single sign-on
    {"groups_without_issuer",
     "the group: lines in the access file have no effect because single sign-on is not configured. "
     "Start the node with -oidc.issuer and -oidc.audience"},
    {"issuer_without_groups",
     "nobody can sign in through -oidc.issuer until the access file has a line for a group, such "
     "as 'shop read shop group:shop-devs'"},
    {"issuer_keys_missing",
     "nobody can use single sign-on, because the signing keys of {issuer} could not be loaded: "
     "{reason}"},
    {"issuer_away",
     "the signing keys of {issuer} cannot be refreshed, so only tokens signed with previously "
     "loaded keys work: {reason}"},
    {"sign_in_failing", "users cannot sign in with {issuer}: {reason}"},
    {"sign_on_old_node",
     "node {node} runs an older version that does not support single sign-on, and it will not "
     "start if its access file uses group: or alert. Upgrade that node"},
    // Restored clusters and drop rules
    {"cluster_on_hold",
     "this cluster was restored from a backup and is on hold. Retention, size limits, drop rules, "
     "alerts, managed outputs, fleet inputs and writes to the bucket are suspended. To end the "
     "hold, run `oklog restore resume`"},
    {"old_erasures_unread",
     "the old cluster's erasures cannot be read from the bucket, so lines that were erased after "
     "the backup may be visible: {reason}. Fix this before you run `oklog restore resume`"},
    {"drop_rules_in_force", "these drop rules are in effect (see `oklog drop`): {names}"},
    {"drop_cap_reached",
     "the drop rule {name} has dropped lines in the last 5 minutes because they exceeded {rate}. "
     "To see which senders produce the most lines, run `oklog labels`"},
    {"drop_needs_upgrade",
     "some nodes run an older version that ignores drop rules and does not mention them in query "
     "results. Upgrade these nodes: {nodes}"},
    {"drop_earlier_origin",
     "this rule does not see the source and service that oklog adds to lines from Filebeat, "
     "Logstash and Fluentd, because it was first saved while a node ran oklog 0.7.0 or earlier. If "
     "it should, remove it and add it again once all nodes are upgraded"},
    {"drop_earlier_service",
     "in this rule, \"service\" means only a field or label with that name, because the rule was "
     "first saved while a node ran oklog 0.7.0 or earlier. To include the services that oklog "
     "derives, use service_name instead"},
    {"drop_rule_unreadable",
     "this version of oklog cannot read the drop rule {name}, so it keeps the lines that the rule "
     "would drop. Upgrade this node"},
    {"format_unusable",
     "this node cannot use the log format {name} ({reason}). Replace the format with `oklog "
     "formats "
     "add`, or remove it with `oklog formats remove`"},
    {"format_misfits",
     "{n} of the last {total} sampled lines from {stream} do not fit the log format {name}, so "
     "they lack its fields and may have the wrong level. To see such lines, run `oklog formats "
     "test FILE -format {name}`. Then correct the format with `oklog formats add`, or give the "
     "sender another format or `-format none`"},
    {"format_loss_drop",
     "the log format {format} was changed or removed, so the drop rule {name} may no longer find "
     "{fields} in new lines, and may drop more or fewer lines. Restore the format with `oklog "
     "formats add`, save the rule again with `oklog drop add`, or remove the rule"},
    {"format_loss_alert",
     "the log format {format} was changed or removed, so it no longer provides {fields} to the "
     "alert {name}. Restore the format with `oklog formats add`, or change or remove the alert. "
     "If the alert does not need this format, save the alert again"},
    {"format_loss_output",
     "the log format {format} was changed or removed, so it no longer provides {fields} to the "
     "managed output {name}. Restore the format with `oklog formats add`, or change or remove "
     "the output. If the output does not need this format, save the output again"},
    // Warnings in the preview of a drop rule
    {"drop_takes_everything", "this rule could drop every line in its topics"},
    {"drop_alert_needs", "the alert {name} needs lines that match this rule"},
    {"drop_transfer_needs", "the managed output {name} needs lines that match this rule"},
    {"drop_alert_may_need",
     "the alert {name} might need lines that match this rule, although none of the most recent "
     "ones match the alert"},
    {"drop_transfer_may_need",
     "the managed output {name} might need lines that match this rule, although none of the most "
     "recent ones match the output"},
    {"drop_preview_partial",
     "only part of the last hour could be searched, so the rule may drop more lines than this "
     "preview shows"},
    {"drop_cap_for_each",
     "the rate limit applies to each ingester separately, so fewer lines are dropped if they "
     "arrive at several ingesters"},
    {"drop_field_missing",
     "none of the matching lines has the field {field}, so -by has no effect on them"},
    {"drop_few_values",
     "the field {field} has only {values} distinct values and the sample keeps {kept} of them, so "
     "the share of lines kept may differ greatly from the share that you requested"},
    {"drop_too_many_values",
     "the field {field} has too many distinct values to count, so the rule may drop more lines "
     "than this preview shows"},
    {"drop_replaces", "this rule replaces an existing rule with the same name: {flags}"},
    // Sites
    {"site_may_fail",
     "the cluster can tolerate the failure of any one site. Stores per site: {sites}"},
    {"site_away",
     "the cluster cannot tolerate the failure of another site while stores are missing in {sites}"},
    {"site_needed",
     "the cluster depends on each of these sites: {sites}. If one fails, stored lines can still be "
     "found, but query results may be partial and new lines stay in the ingesters' queues. Add "
     "stores so that at least {n} remain in the other sites"},
    {"sites_unproved",
     "the cluster cannot tolerate a site failure yet, because some lines are not confirmed to be "
     "in two sites. The stores are copying and checking those lines. If this continues, look for a "
     "site whose stores are all full or draining"},
    {"site_alone",
     "no other site can be reached, so each node stores only the lines from its own queue, and "
     "ingesters without a store keep their lines queued. If the other sites are permanently lost, "
     "run `oklog forget -accept-loss` for their nodes"},
    {"sites_uneven",
     "the sites have different numbers of stores ({sites}), so each store in a smaller site holds "
     "more data"},
    {"site_takeover_room",
     "if the site {site} is down for longer than -store.repair-after, this store must take over "
     "about {n} MiB, but it has only {free} MiB free. Add disk space or stores, or shorten the "
     "retention period"},
    {"site_unknown",
     "it is not known whether the cluster can tolerate a site failure, because some stores have no "
     "site. Set -site on these stores: {nodes}"},
    {"sites_await_flag",
     "replicas will not be spread across sites until you also set -site on these stores: {nodes}"},
    {"sites_await_upgrade",
     "replicas are not spread across sites because node {node} runs an older version. Upgrade that "
     "node"},
    {"single_site",
     "all stores are in the site {site}, so the cluster cannot tolerate the failure of that site"},
    {"sites_single_copy",
     "the cluster cannot tolerate a site failure because each line has only one replica. Raise "
     "-store.segment-replication-factor"},
});

}  // namespace oklog::api
