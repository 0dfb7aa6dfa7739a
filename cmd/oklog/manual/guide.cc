#include "cmd/oklog/manual/guide.h"

#include <algorithm>
#include <iterator>

namespace oklog::cmd {
namespace {

constexpr std::string_view words_are_a_search =
    "SEARCH has the same syntax as -search. Its words match in any order and ignore case, and it "
    "may include conditions such as status>=500.";
constexpr std::string_view word_is_a_member =
    "NAME is a node's name, its ID or a prefix of its ID, as shown by `oklog members`.";

constexpr command_guide command_guides[] = {
    {.verb = "query",
     .examples = R"(
  oklog query timeout                             # find "timeout" in the last hour
  oklog query -from 14:00 -to 14:30 -i error      # search a time range, ignoring case
  oklog query -where level=error                  # filter by a field or label
  oklog query -search 'timeout status>=500' -C 3  # match words and fields, and show context
  oklog query -n 20 -f                            # show the last 20 lines, then follow new ones
  oklog query -top status -from 1d                # count the last day's lines by status
  oklog query -every 1m -by level                 # count the lines of each level per minute
  oklog query -sort took                          # show the 20 slowest requests
  oklog query -calc 'p95(took), percent(status>=500)' -by path  # compute statistics for each path
  oklog query timeout app.log 'app.log.*'         # search files (use - for standard input)
)",
     .words = "WORD is case-sensitive text to search for. If you give several words, a line must "
              "contain all of them. If files follow the first word, oklog searches those files "
              "instead of the stored lines.",
     .groups = {{"SELECT LINES", "from to where search q not i regex topic list"},
                {"SEARCH FILES OR A CASE", "files case"},
                {"OUTPUT", "n f sort m C H o fields json lines"},
                {"COUNT", "c top every calc by"}}},
    {.verb = "stream",
     .examples = R"(
  oklog stream             # show every new line
  oklog stream -i error    # show new lines that contain "error", ignoring case
  oklog stream -m 1 READY  # wait for a line that contains "READY", then exit
)",
     .words = "WORD is case-sensitive text to search for.",
     .groups = {{"SELECT LINES", "where search i regex topic"}, {"OUTPUT", "m H time json"}}},
    {.verb = "grep",
     .examples = R"(
  oklog grep -i error app.log                      # search a plain, .gz or .zst file
  oklog grep -rn --include='*.log' panic /var/log  # search a directory recursively
  journalctl | oklog grep -C2 oom                  # search standard input
  oklog grep -E 'GET .* 50[0-9]' -from 1d          # search the stored lines of the last day
)",
     .words = "PATTERN is a basic regular expression. If you give the pattern with -e or -f "
              "instead, all arguments are treated as files.",
     .groups = {{"MATCH", "i v w E F r"},
                {"OUTPUT", "n c l o C json"},
                {"STORED LINES", "from to where"}}},
    {.verb = "tail",
     .examples = R"(
  oklog tail              # show the last 10 stored lines
  oklog tail -n 50 error  # show the last 50 lines that contain "error"
  oklog tail -f           # show the last 10 lines, then follow new ones
)",
     .words = "WORD is case-sensitive text to search for. If you name files, oklog reads them "
              "instead of the stored lines.",
     .groups = {{"SELECT LINES", "where search i topic"}, {"OUTPUT", "n f H time json"}}},
    {.verb = "logs",
     .examples = R"(
  oklog logs --since 10m                       # show the lines of the last 10 minutes
  oklog logs -f --tail 20 error                # show the last 20 matches, then follow new ones
  oklog logs --namespace shop --container web  # show the logs of a Kubernetes container
  oklog logs --unit nginx --priority err       # show the errors of a systemd unit
)",
     .words = "WORD is case-sensitive text to search for. Unlike in kubectl logs, it is not the "
              "name of a pod.",
     .groups = {{"SELECT LINES",
                 "from namespace container selector previous unit priority where search"},
                {"OUTPUT", "n f H pod-prefix time json"}}},
    {.verb = "changes",
     .examples = R"(
  oklog changes                          # compare the last 30 minutes with the 2.5 hours before
  oklog changes -from 2h namespace=shop  # examine the last two hours of one namespace
  oklog changes -against 1d              # compare with the same time yesterday
  oklog changes -from 03:00 -to 03:30    # examine an earlier incident
)",
     .words = words_are_a_search,
     .groups = {{"COMPARE", "from to against topic"}, {"OUTPUT", "o json"}}},
    {.verb = "patterns",
     .examples = R"(
  oklog patterns -where level=warn         # group the last hour's warnings, rarest first
  oklog patterns -from 1d -sort growth     # show the fastest-growing patterns first
  oklog patterns -new-since 1d             # show patterns that first appeared in the last day
  oklog patterns -new-since version=1.4.2  # show patterns that are new since that release
  oklog query -where _pattern=ID           # show the lines that match one pattern
)",
     .words = words_are_a_search,
     .groups = {{"SELECT LINES", "from to where topic new-since"}, {"OUTPUT", "sort m json"}}},
    {.verb = "fields",
     .examples = R"(
  oklog fields                   # list the fields of the last hour's lines
  oklog fields service=checkout  # list the fields of one service
  oklog fields app.log           # list the fields in a file
  oklog query -top status        # count all values of one field
)",
     .words = words_are_a_search,
     .groups = {{"SELECT LINES", "from to where topic files"}, {"OUTPUT", "o json"}}},
    {.verb = "topics",
     .examples = R"(
  oklog topics                     # list all topics
  oklog topics -from 1h            # list the topics that have lines in the last hour
  oklog query -topic web -from 5m  # show the recent lines of one topic
)",
     .groups = {{"FLAGS", "from to bytes json"}}},
    {.verb = "labels",
     .examples = R"(
  oklog labels                                   # list all labels, such as host and source
  oklog labels source                            # show the log volume of each source
  oklog labels source -where host=web1 -from 1d  # limit that list to one host and the last day
  oklog query -where host=web1                   # show the lines from one host
)",
     .words = "NAME is the name of a label, such as host or source.",
     .groups = {{"FLAGS", "from to topic where json"}}},
    {.verb = "case",
     .examples = R"(
  oklog case add leak trace_id=4bf92f35 -note 'ticket 812'  # preserve matches and their context
  oklog case add leak -where host=web1 -from 2d -C 0        # add more lines, without context
  oklog query -case leak -top host                          # count the case's lines by host
  oklog case key keys                                       # create a signing key (only once)
  oklog case export leak leak-export -key keys/case.key     # export the case and sign it
  oklog case close leak                                     # stop preserving the case's lines
)",
     .words = "NAME is the name of the case. SEARCH selects the lines to add, and has the same "
              "syntax as -search. `remove` is an alias for `close`.",
     .actions = "add list show close remove export key",
     .groups = {{"ADD LINES", "from to where search topic C note"},
                {"EXPORT", "key timestamp"},
                {"OUTPUT", "json"}}},
    {.verb = "mcp", .examples = R"(
  claude mcp add oklog -- oklog mcp               # add oklog to Claude Code
  codex mcp add oklog -- oklog mcp -store node-1  # add oklog to Codex, using a remote node
)"},
    {.verb = "forward",
     .examples = R"(
  oklog forward -file '/var/log/**/*.log' node-1  # follow files, even across log rotation
  oklog forward -system node-1 node-2             # send system logs, with node-2 as a fallback
  oklog forward -fleet node-1 -tags web           # read the inputs assigned by `oklog agents`
  oklog forward app.log.1.gz app.log              # send these files once, to localhost:7651
  tail -F app.log | oklog forward node-1          # send standard input
)",
     .words = "An argument that names an existing file is read as a file. Any other argument is "
              "the address of a node, written as HOST or HOST:PORT.",
     .groups = {{"READ THIS MACHINE'S LOGS", "file system journal multiline time"},
                {"READ FROM KAFKA OR RABBITMQ", "kafka kafka.topic kafka.restore mq mq.queue"},
                {"CONFIGURE", "config fleet tags"},
                {"SEND", "topic label prefix ack token.file"}}},
    {.verb = "import",
     .examples = R"(
  oklog import old/data/store                     # import into the node on this machine
  oklog import old/data/store old/data/ingest n1  # import into n1, including lines still queued
)",
     .words = "An argument that names an existing directory is imported. Any other argument is the "
              "address of a node, written as HOST or HOST:PORT.",
     .groups = {{"FLAGS", "topic topics"}}},
    {.verb = "output run",
     .examples = R"(
  # Send the last day's errors to Elasticsearch, then keep sending new ones.
  oklog output run -from 1d -q ERROR es://search:9200/logs-%Y.%m.%d
  # Send all lines to Kafka, starting from one hour ago.
  oklog output run kafka://broker/logs
  # Write the last seven days to daily files and exit, for example in a cron job.
  oklog output run -from 7d -to now 'file:/backup/%Y-%m-%d.log.zst'
  # Send errors to a webhook that requires a token.
  oklog output run -where 'level>=error' -set token.file=/etc/hook https://hook.example.org/
)",
     .words = "URL is the destination, and must be the last argument. WORD is case-sensitive text "
              "to search for.",
     .groups = {{"SELECT LINES", "from to q where search topic"}, {"SEND", "set name again"}}},
    {.verb = "testsvc", .examples = R"(
  oklog testsvc -rate 100 | oklog forward localhost:7651  # send 100 test lines per second
)"},
    {.verb = "ingeststore",
     .examples = R"(
  oklog ingeststore                                  # run a node, with its data in ./data
  oklog ingeststore -listen localhost -file app.log  # follow a file; allow only local clients
  oklog ingeststore -listen localhost -system        # collect the journal and /var/log instead
  oklog ingeststore -store.segment-retain 30d        # keep lines for 30 days
  oklog ingeststore -peer node-1 -peer node-2        # join a cluster
)",
     .groups = {{"READ THIS MACHINE'S LOGS", "file system journal fleet"},
                {"RECEIVE", "ingest.syslog ingest.otlp ingest.fluent mask strip-color"},
                {"STORE", "store.path ingest.path store.segment-retain bucket bucket.keep"},
                {"NETWORK AND CLUSTER", "listen api peer site cluster.keyring"},
                {"ACCESS CONTROL",
                 "access ui.url oidc.issuer oidc.client-id oidc.client-secret-file "
                 "oidc.cli-client-id"}}},
    {.verb = "ingest",
     .examples = R"(
  oklog ingest -peer store-1 -peer store-2  # run an ingester and join a cluster
)",
     .groups = {{"RECEIVE", "ingest.fast ingest.durable ingest.syslog ingest.path"},
                {"CONNECT", "listen api peer access"}}},
    {.verb = "store",
     .examples = R"(
  oklog store -peer store-1 -peer store-2  # run a store and join a cluster
)",
     .groups = {{"STORE",
                 "store.path store.segment-retain store.segment-replication-factor bucket"},
                {"CONNECT", "listen api peer access"}}},
    {.verb = "agents",
     .examples = R"(
  oklog agents                               # list agents, starting with any that have problems
  oklog agents show web7                     # show an agent's inputs and progress
  oklog agents apply nginx.yaml              # add or update the input that this file defines
  oklog agents apply nginx.yaml -percent 10  # roll it out to 10% of the machines first
  oklog agents stop nginx -host web7         # stop an input on one host (or: start, reset, delete)
  oklog agents undo nginx                    # restore the previous version of an input
  oklog agents tag web7 -add db -remove web  # change an agent's tags
  # nginx.yaml could contain: {name: nginx, tags: [web], path: /var/log/nginx/*.log}
)",
     .words = "NAME is usually the name of an input. For `apply` it is a file, and for `tag` and "
              "`forget` it is a host. `show` and `remove` accept an input or a host. `remove` "
              "deletes an input, or removes an agent from the list.",
     .actions =
         "list inputs show apply stop start reset delete remove undo history tag forget adopt",
     .groups = {{"SELECT AGENTS", "host tag percent"},
                {"CHANGE", "add remove to yes"},
                {"OUTPUT", "json"}}},
    {.verb = "agents adopt", .examples = R"(
  oklog agents adopt  # run this on the agent's machine, as the agent's user
)"},
    {.verb = "alert",
     .examples = R"(
  # Notify a webhook if more than 3 lines in 5 minutes contain "OutOfMemory".
  oklog alert add oom -q OutOfMemory -over 5m -more-than 3 -notify https://hook/...
  # Notify Alertmanager if a host sends no lines for 10 minutes.
  oklog alert add quiet -by host -over 10m -fewer-than 1 -notify alertmanager://am:9093
  # Watch the error rate, but only during working hours.
  oklog alert add errors -calc 'percent(status>=500)' -above 5% -during 'Mon-Fri 08:00-20:00'
  # Report error patterns that have not occurred in the last 7 days.
  oklog alert add unusual -where level=error -new 7d -notify https://hook/...
  # Define a receiver that users with the `alert` permission may use for the topic shop.
  oklog alert allow chat -topic shop -notify https://hook/...
  oklog alert receivers                      # list the receivers defined with `allow`
  oklog alert list                           # list the alert rules
  oklog alert test oom                       # send a test notification
  oklog alert mute quiet -for 2h -only web1  # mute notifications about one host for two hours
  oklog alert pause oom -for 2h              # stop evaluating a rule for two hours
)",
     .words = "NAME is the name of the alert rule, or of a receiver for `allow` and `disallow`. "
              "`receivers remove` is an alias for `disallow`. To match text, use -search or -q.",
     .actions = "add list show test mute unmute pause resume remove allow disallow receivers",
     .groups = {{"SELECT LINES", "q where search topic"},
                {"WHEN TO FIRE",
                 "over more-than fewer-than calc above min-lines new by for during"},
                {"NOTIFY", "notify set template changes repeat only"},
                {"OUTPUT", "json"}}},
    {.verb = "output",
     .examples = R"(
  # Send all new errors to Elasticsearch.
  oklog output add to-es -q ERROR es://search:9200/logs-%Y.%m.%d
  # Write daily files on the node that runs the output, starting from seven days ago.
  oklog output add backup -from 7d 'file:/backup/%Y-%m-%d.log.zst'
  oklog output list        # list the managed outputs
  oklog output show to-es  # show an output's progress, rejected lines and change history
  # Write the last day's lines to a file on this machine, and then exit.
  oklog output run -from 1d -to now file:recent.log
)",
     .words = "NAME is the name of the managed output, and URL is its destination. To match text, "
              "use -search or -q.",
     .actions = "add list show pause resume remove run",
     .groups = {{"SELECT LINES", "from q where search topic"},
                {"SEND", "set replace"},
                {"OUTPUT", "json"}}},
    {.verb = "retention",
     .examples = R"(
  oklog retention                                    # list each topic's retention period and size
  oklog retention debug -disk 1d -bucket none        # keep one day on disk, and none in the bucket
  oklog retention audit -disk 7d -bucket 2y          # keep a week on disk, and 2y in the bucket
  oklog retention web -disk 90d -bucket 1y -dry-run  # estimate the cost without changing anything
  oklog retention debug -remove                      # return to the default retention
)",
     .words = "A single argument is always treated as a topic. `remove TOPIC` is the same as "
              "`TOPIC -remove`.",
     .actions = "remove",
     .groups = {{"FLAGS", "disk bucket remove dry-run json"}}},
    {.verb = "config",
     .examples = R"(
  oklog config export                        # print all rules as YAML, without secrets
  oklog config export rules                  # write rules/config.yaml and the lists that it uses
  oklog config apply rules                   # show the changes, and apply them if you confirm
  oklog config apply rules -dry-run          # exit with code 4 if there are differences
  oklog config apply rules -set prod -prune  # also delete prod's rules that are not in the files
)",
     .words = "FILE is a YAML file, or - for standard input. If you give a directory, `apply` "
              "reads all YAML files below it.",
     .actions = "export apply",
     .groups = {{"EXPORT", "secrets"},
                {"APPLY", "dry-run yes set prune anyway"},
                {"OUTPUT", "json"}}},
    {.verb = "formats",
     .examples = R"(
  oklog formats                                  # list the built-in and custom formats
  oklog formats show postgresql                  # print a format's YAML
  oklog formats test /var/log/nginx/error.log    # show how a log would be read
  oklog formats test app.log -formats shop.yaml  # try your own format before you add it
  oklog formats add shop.yaml                    # add or replace a format for the whole cluster
  oklog formats remove shop                      # remove a custom format
)",
     .words = "NAME is the name of a format. FILE is a YAML file for `add`, and a log for `test`. "
              "Use - for standard input.",
     .actions = "list show add remove test",
     .groups = {{"ADD AND REMOVE", "anyway"}, {"TEST", "format formats"}, {"OUTPUT", "json"}}},
    {.verb = "drop",
     .examples = R"(
  # Drop successful health checks in the topic web.
  oklog drop add health -topic web -search '"GET /healthz" status=200'
  # Keep the debug lines of only 1% of the traces.
  oklog drop add debug -search level=debug -keep 1% -by trace_id
  oklog drop add cap -topic shop -above 5MB/s  # limit a topic to 5 MB/s on each ingester
  oklog drop                                   # list the rules and how much each has dropped
  oklog drop remove health                     # remove a rule
)",
     .words = "NAME is the name of the drop rule. To match text, use -search.",
     .actions = "list add remove",
     .groups = {{"SELECT LINES", "topic search keep by above"},
                {"CONFIRM", "dry-run yes"},
                {"OUTPUT", "json"}}},
    {.verb = "erase",
     .examples = R"(
  oklog erase -where user=1042 -dry-run       # count the matching lines by topic and day
  oklog erase -where user=1042                # count them, and erase them if you confirm
  oklog erase -q AKIAIOSFODNN7 -from 2d -yes  # erase the lines that contain a leaked key
  oklog erase list                            # show the receipts of earlier erasures
)",
     .words = "ID identifies an erasure, as shown by `oklog erase list`. To select the lines to "
              "erase, you must use a flag such as -q, -where or -search.",
     .actions = "list end",
     .groups = {{"SELECT LINES", "q where topic from to"},
                {"ERASE", "dry-run yes once"},
                {"OUTPUT", "json"}}},
    {.verb = "status",
     .examples = R"(
  oklog status                            # check the cluster
  oklog status -agent web7:7650           # check an agent that was started with -api
  oklog status || echo 'needs attention'  # use the exit code in a script
  oklog status -losses                    # list lines that were lost, rejected or stalled
  oklog status -dismiss all               # hide those entries after you have dealt with them
)",
     .words = "SUBJECT limits -dismiss to the entries with this subject, or from this agent.",
     .groups = {{"FLAGS", "losses dismiss agent json"}}},
    {.verb = "members",
     .examples = R"(
  oklog members -store node-1  # list the nodes in node-1's cluster
  oklog members remove n3      # remove a node that is permanently lost
)",
     .words = "`remove NAME` is the same as `oklog forget NAME`.",
     .actions = "remove",
     .groups = {{"FLAGS", "all json"}}},
    {.verb = "drain",
     .examples = R"(
  oklog drain n3          # move the data on n3 to the other nodes
  oklog drain 01KAHX3V5Q  # select the node by the first characters of its ID
)",
     .words = word_is_a_member,
     .groups = {{"FLAGS", "cancel no-wait"}}},
    {.verb = "forget",
     .examples = R"(
  oklog forget n3               # remove n3, which was stopped cleanly
  oklog forget -accept-loss n3  # remove n3 after it crashed and lost its disk
  oklog forget 01KAHX3V5Q       # select the node by the first characters of its ID
)",
     .words = word_is_a_member,
     .groups = {{"FLAGS", "accept-loss"}}},
    {.verb = "verify",
     .examples = R"(
  oklog verify -fast  # check all stored data without limiting the read rate
)",
     .groups = {{"FLAGS", "fast rate bucket json"}}},
    {.verb = "backup",
     .examples = R"(
  oklog backup /backup/oklog                 # create a backup, or update an existing one
  oklog backup -prune /backup/oklog          # also delete expired lines from the backup
  oklog query -files /backup/oklog -i error  # search the backup without restoring it
)",
     .words = "DIR must be a new or empty directory, or an earlier backup of the same cluster. To "
              "restore a backup, see `oklog help restore`.",
     .groups = {{"FLAGS", "prune quick accept-loss json"}}},
    {.verb = "bucket",
     .examples = R"(
  oklog bucket                                   # show the contents of the bucket
  oklog bucket adopt 01KAHX3V5Q8ZP4M2T7RB6N9CWD  # take over the data of a cluster that was lost
  oklog bucket accept-loss                       # stop reporting objects missing from the bucket
)",
     .words = "OLD-ID is the full ID of the other cluster, as shown by `oklog bucket`.",
     .actions = "adopt accept-loss erase-versions",
     .groups = {{"FLAGS", "former json"}}},
    {.verb = "tls",
     .examples = R"(
  oklog tls certs n1,10.0.0.1 n2,10.0.0.2  # create a CA and two node certificates in ./certs
)",
     .words =
         "DIR is the directory to write the files to. One certificate is created for each HOST."},
    {.verb = "segment",
     .examples = R"(
  oklog segment -verify data/store/*.flushed  # describe these files and verify their checksums
)",
     .words = "Each FILE is a data file that an ingester or a store has written."},
    {.verb = "restore",
     .examples = R"(
  oklog restore /backup -store.path data/store  # restore into an empty data directory
  oklog restore /backup -erasures old/erasures  # also apply erasures made after the backup
  oklog restore resume -dry-run                 # preview the effects of resuming the new cluster
  oklog restore resume -old-cluster-gone        # resume it, and accept the old cluster's agents
)",
     .words = "DIR is the directory that contains the backup. If that directory is named resume, "
              "write ./resume.",
     .actions = "resume",
     .groups = {{"RESTORE", "store.path erasures allow-partial json"},
                {"RESUME", "old-cluster-gone allow-erased-lines dry-run yes"}}},
    {.verb = "cat",
     .examples = R"(
  oklog cat data | grep error                   # search all lines in a data directory
  oklog cat data/store/quarantine/*             # print the readable lines of damaged files
  ssh n1 'cat /backup/*.flushed' | oklog cat -  # read data files from standard input
  oklog cat -text data/store > lines.zst        # write one file that zstdcat can read
)",
     .words = "You can give either local paths or s3:// addresses, but not both.",
     .groups = {{"FLAGS", "text json"}}},
    {.verb = "login", .examples = R"(
  oklog login -store https://logs.example.com  # sign in to the cluster at this address
  oklog login -store https://n1,https://n2     # use one sign-in for either of two nodes
)"},
    {.verb = "logout", .examples = R"(
  oklog logout                    # sign out of every cluster, unless OKLOG_STORE is set
  oklog logout -store https://n1  # sign out of one cluster
  oklog logout -user ana          # as an admin, end all of ana's web UI sessions
)"},
    {.verb = "token",
     .examples = R"(
  oklog token grafana -may read -topics web,db            # allow reading two topics
  oklog token agents -may write -limit 50MB/s -until 90d  # allow sending lines for 90 days
  oklog token ops -may admin -add /etc/oklog/access       # add an admin to the access file
)",
     .words = "NAME identifies the person or service that uses the token. It is the first field of "
              "the token's line in the access file."},
};

}  // namespace

command_guide guide_of(std::string_view verb) {
  const auto* at = std::ranges::find(command_guides, verb, &command_guide::verb);
  if (at == std::end(command_guides)) return {};
  return *at;
}

}  // namespace oklog::cmd
