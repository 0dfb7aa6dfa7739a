#include "oklog/api/route_list.h"

#include "oklog/base/assert.h"

namespace oklog::api {
namespace {

using enum http::method;
using enum http::scope;
using enum answered_by;

constexpr std::string_view query_parameters =
    "from to bucket search case q regex i invert and not list topic where extract log_format "
    "order limit before after context format fields format_fields labels bare count summary "
    "continuation";
constexpr std::string_view stream_parameters =
    "from bucket search case q regex i invert and not list topic where extract log_format labels "
    "bare format fields format_fields summary continuation window";
constexpr route_entry for_searches[] = {
    {get, "/store/query", read, stores, query_parameters, "Returns the matching lines."},
    {get, "/store/sorted", read, stores,
     "from to bucket search case q regex i invert and not list topic where extract log_format "
     "sort limit format fields format_fields labels bare summary continuation",
     "Returns the matching lines that have the highest or lowest values of a field."},
    {get, "/store/stream", read, stores, stream_parameters,
     "Streams matching lines as they arrive."},
    {get, "/store/histogram", read, stores,
     "from to bucket search case q regex i invert and not list topic where extract log_format "
     "buckets every zone by limit progress summary",
     "Counts matching lines over time."},
    {get, "/store/fields", read, stores,
     "from to bucket search case q regex i invert and not list topic where extract log_format "
     "name by limit sample internal progress summary",
     "Lists the fields of matching lines, or counts how often each value of one field occurs."},
    {get, "/store/calc", read, stores,
     "from to bucket search case q regex i invert and not list topic where extract log_format "
     "calc by every zone buckets limit min_lines progress summary",
     "Calculates sums, averages, percentiles and other statistics from the fields of matching "
     "lines."},
    {get, "/store/patterns", read, stores,
     "from to bucket search case q regex i invert and not list topic where extract log_format "
     "sort new_since buckets limit progress summary",
     "Groups matching lines by pattern. It can also return only the new patterns."},
    {get, "/store/changes", read, stores,
     "from to bucket search case q regex i invert and not topic where extract log_format list "
     "against progress",
     "Returns a ranked list of [unusual changes](../changes.md) in the logs."},
    {get, "/store/sightings", read, stores,
     "from to bucket search case q regex i invert and not list topic where extract log_format "
     "progress summary",
     "Reports which entries of a list occur in the logs, with their counts, first and last times, "
     "and hosts."},
    {put, "/store/lists/*", read, every_node, "for",
     "Uploads a list in canonical form, named by its SHA-256 hash. `for=alert` requires the "
     "`admin` permission."},
    {get, "/store/lists/*", read, every_node, "for from",
     "Returns the size of a list, if any node has it."},
    {get, "/store/labels", read, stores, "from to bucket search topic where label",
     "Lists labels and topics, with the number of lines and bytes for each."},
    {get | post, "/store/records", read, stores,
     "from to bucket search case q regex i invert and not list topic where limit",
     "Returns matching lines in a binary format for programs, with their IDs, topics and labels."},
    {get | post, "/store/records/follow", read, stores,
     "from bucket search case q regex i invert and not list topic where",
     "Streams matching lines in the same binary format as they arrive."},
    {get, "/store/search", read, every_node,
     "search case q regex i invert and not topic where extract",
     "Parses a search, and returns its terms, the equivalent query parameters and any warnings."},
    {get, "/store/why", read, stores,
     "from to search case q regex i invert and not list topic where extract log_format quick "
     "older by",
     "Explains why a query found nothing, and suggests corrections."},
    {get, "/store/hours", read, stores, "from to",
     "Returns a digest for each hour of data, so that a program can reread only the hours that "
     "have changed."},
    {post, "/mcp", read, every_node, "",
     "Serves the Model Context Protocol for [AI assistants](../assistants.md)."},
    {get, "/store/", read, stores, "", "Redirects to `/store/query`."},
};

constexpr route_entry for_loki_clients[] = {
    {get | post, "/loki/api/v1/query_range", read, stores,
     "query start end since step interval limit direction",
     "Runs a LogQL query over a time range, and returns lines or metrics."},
    {get | post, "/loki/api/v1/query", read, stores, "query time",
     "Evaluates a LogQL metric query at a single point in time."},
    {get, "/loki/api/v1/tail", read, stores, "query start since limit delay_for",
     "Sends the newest lines that match a LogQL query over a WebSocket, followed by new lines as "
     "they arrive."},
    {get | post, "/api/prom/query", read, stores,
     "query regexp start end since interval limit direction",
     "Returns the lines that match a LogQL query, in Loki's legacy format."},
    {get, "/api/prom/tail", read, stores, "query regexp start since limit delay_for",
     "Works like `/loki/api/v1/tail`, but uses Loki's legacy format."},
};

constexpr route_entry for_senders[] = {
    {post | put, "/ingest/lines", write, ingesters, "topic label.NAME time ack format",
     "Accepts the log lines in the request body."},
    {post, "/gelf", write, ingesters, "topic", "Accepts GELF messages."},
    {post, "/loki/api/v1/push", write, ingesters, "", "Accepts logs from Loki clients."},
    {post, "/api/prom/push", write, ingesters, "",
     "Accepts logs from Loki clients at Loki's legacy path."},
    {post, "/v1/logs", write, ingesters, "", "Accepts OpenTelemetry logs (OTLP)."},
    {post, "/otlp/v1/logs", write, ingesters, "",
     "Accepts OpenTelemetry logs at the path that Loki uses."},
    {post, "/opentelemetry.proto.collector.logs.v1.LogsService/Export", write, ingesters, "",
     "Accepts OpenTelemetry logs over [gRPC](otlp.md)."},
    {post, "/otlp/v1/*", write, ingesters, "", "Rejects OpenTelemetry traces and metrics."},
    {post | put, "/_bulk", write, ingesters, "",
     "Accepts bulk requests from Elasticsearch clients."},
    {post | put, "/*/*", write, ingesters, "",
     "Accepts Elasticsearch documents for one index, at `/INDEX/_bulk`, `/INDEX/_doc` and "
     "`/INDEX/_create/ID`."},
};

constexpr std::string_view elastic_setting = "Returns an empty result.";
constexpr std::string_view elastic_refresh =
    "Reports success, because stored lines need no refresh.";
constexpr std::string_view elastic_setup = "Accepts the request and ignores it.";
constexpr route_entry for_elastic_clients[] = {
    {get, "/_license", open, ingesters, "", "Reports a basic license."},
    {get, "/_xpack", open, ingesters, "", "Reports that no optional feature is available."},
    {get, "/_cluster/health", open, ingesters, "", "Always reports the status green."},
    {get, "/_cluster/health/*", open, ingesters, "", "Always reports the status green."},
    {get, "/_cat/health", open, ingesters, "", "Returns an empty list."},
    {get, "/_nodes/http", open, ingesters, "", "Lists no nodes."},
    {get, "/_index_template/*", open, ingesters, "", elastic_setting},
    {post | put, "/_index_template/*", write, ingesters, "", elastic_setup},
    {get, "/_template/*", open, ingesters, "", elastic_setting},
    {post | put, "/_template/*", write, ingesters, "", elastic_setup},
    {get, "/_component_template/*", open, ingesters, "", elastic_setting},
    {post | put, "/_component_template/*", write, ingesters, "", elastic_setup},
    {get, "/_data_stream/*", open, ingesters, "", elastic_setting},
    {post | put, "/_data_stream/*", write, ingesters, "", elastic_setup},
    {get, "/_ilm/policy/*", open, ingesters, "", elastic_setting},
    {post | put, "/_ilm/policy/*", write, ingesters, "", elastic_setup},
    {get, "/_alias/*", open, ingesters, "", elastic_setting},
    {post | put, "/_alias/*", write, ingesters, "", elastic_setup},
    {get, "/_ingest/pipeline/*", open, ingesters, "", elastic_setting},
    {post | put, "/_ingest/pipeline/*", write, ingesters, "", elastic_setup},
    {get, "/_aliases", open, ingesters, "", elastic_setting},
    {post | put, "/_aliases", write, ingesters, "", elastic_setup},
    {get, "/_refresh", open, ingesters, "", elastic_refresh},
    {post | put, "/_refresh", write, ingesters, "", elastic_refresh},
    {get, "/*/_refresh", open, ingesters, "", elastic_refresh},
    {post | put, "/*/_refresh", write, ingesters, "", elastic_refresh},
    {head, "/*", open, ingesters, "", "Reports that the index `/INDEX` exists."},
    {put, "/*", write, ingesters, "",
     "Accepts an index definition and ignores it. Any other body is rejected."},
};

constexpr std::string_view loki_selection = "query start end since";
constexpr std::string_view loki_matches = "match[] match start end since";
constexpr std::string_view loki_fields = "query start end since line_limit limit field_limit";
constexpr std::string_view loki_unknown =
    "Returns Loki's 404 response for any other path, from which Grafana detects that rules cannot "
    "be edited.";
constexpr route_entry for_loki_browsing[] = {
    {get | post, "/loki/api/v1/labels", read, stores, loki_selection, "Lists label names."},
    {get | post, "/loki/api/v1/label", read, stores, loki_selection,
     "Lists label names, as `labels` does."},
    {get | post, "/loki/api/v1/label/*", read, stores, loki_selection,
     "`label/NAME/values` lists the values of a label."},
    {get | post, "/loki/api/v1/series", read, stores, loki_matches,
     "Lists the labels of each stream."},
    {get | post, "/loki/api/v1/index/stats", read, stores, loki_selection,
     "Counts the streams, lines and bytes that match a selector."},
    {get | post, "/loki/api/v1/index/volume", read, stores,
     "query start end since limit targetLabels aggregateBy",
     "Returns the log volume in bytes, grouped by label."},
    {get | post, "/loki/api/v1/index/volume_range", read, stores,
     "query start end since step limit targetLabels aggregateBy",
     "Returns the log volume in bytes over time, grouped by label."},
    {get | post, "/loki/api/v1/detected_labels", read, stores, loki_selection,
     "Lists labels, with the number of values for each."},
    {get | post, "/loki/api/v1/detected_fields", read, stores, loki_fields,
     "Lists the fields of the newest matching lines."},
    {get | post, "/loki/api/v1/detected_field/*", read, stores, loki_fields,
     "`detected_field/NAME/values` lists the values of one detected field."},
    {get | post, "/loki/api/v1/patterns", read, stores, "query start end since step",
     "Returns the most frequent line patterns, with their counts over time."},
    {get | post, "/loki/api/v1/drilldown-limits", read, stores, "",
     "Reports limits and supported features to Grafana's Logs Drilldown."},
    {get | post, "/loki/api/v1/status/buildinfo", read, stores, "",
     "Reports the version of Loki whose API oklog implements."},
    {get | post, "/loki/api/v1/format_query", read, stores, "query",
     "Validates a LogQL query and returns it in standard formatting."},
    {get | post, "/api/prom/label", read, stores, loki_selection,
     "This is the legacy path for `labels`."},
    {get | post, "/api/prom/label/*", read, stores, loki_selection,
     "This is the legacy path for `label/NAME/values`."},
    {get | post, "/api/prom/series", read, stores, loki_matches,
     "This is the legacy path for `series`."},
    {get | post, "/prometheus/api/v1/rules", read, stores, "", "Returns an empty list of rules."},
    {get | post, "/prometheus/api/v1/alerts", read, stores, "", "Returns an empty list of alerts."},
    {get | post | put | del, "/loki/api/v1/delete", read, stores, "",
     "Deletes nothing. The response refers the client to `oklog erase`."},
    {get | post | del, "/loki/api/v1/*", read, stores, "", loki_unknown},
    {get | post | del, "/api/prom/*", read, stores, "", loki_unknown},
    {get | post | del, "/prometheus/api/v1/*", read, stores, "", loki_unknown},
};

constexpr route_entry for_documents[] = {
    {get, "/documents/*", read, every_node, "history",
     "`/documents/KIND` lists the documents of one kind, and `/documents/KIND/NAME` returns one "
     "document. The kinds are `transfer`, `receiver`, `input`, `agent`, `format` and `keep`."},
    {put | del, "/documents/*", admin, every_node, "anyway",
     "Writes or deletes `/documents/KIND/NAME`. The request requires an `If-Match` or "
     "`If-None-Match` header."},
    {get, "/documents/search/*", read, every_node, "history",
     "`/documents/search/NAME` returns a saved search, and `/documents/search` lists all saved "
     "searches."},
    {put | del, "/documents/search/*", save, every_node, "",
     "Writes or deletes a saved search. The `read` permission is sufficient."},
    {get, "/documents/board/*", read, every_node, "history",
     "`/documents/board/NAME` returns a dashboard, and `/documents/board` lists all dashboards."},
    {put | del, "/documents/board/*", save, every_node, "",
     "Writes or deletes a dashboard. The `read` permission is sufficient."},
    {get, "/documents/alert", read, every_node, "",
     "Lists the alerts. A client with the `alert` permission sees only the alerts for its own "
     "topics."},
    {get, "/documents/alert/*", read, every_node, "history",
     "`/documents/alert/NAME` returns one alert."},
    {put | del, "/documents/alert/*", alert, every_node, "anyway", "Writes or deletes an alert."},
    {get, "/documents/receiver", read, every_node, "",
     "Lists the receivers that teams' alerts are allowed to notify."},
    {get, "/standing", read, every_node, "",
     "Returns the state of all managed outputs and alerts in the cluster."},
    {post, "/standing/alert/_test", alert, stores, "name",
     "Sends a test notification for the alert in the request body."},
    {get | post, "/documents/_reach", read, every_node, "",
     "Lists the agents that each input applies to, or would apply to after the change in the "
     "request body."},
    {get, "/agents", read, every_node, "brief", "Lists all agents that have reported to any node."},
    {get, "/agents/*", read, every_node, "", "`/agents/ID` returns one agent."},
    {post, "/agents/*", write, every_node, "known wait",
     "Receives an agent's status report, and responds with the agent's configuration."},
    {del, "/agents/*", admin, every_node, "",
     "Removes an agent from the list until it reports again."},
};

constexpr route_entry for_operators[] = {
    {get, "/-/healthy", open, every_node, "", "Returns 200 while the process is running."},
    {get, "/health", open, every_node, "", "This is an alias for `/-/healthy`."},
    {get, "/-/ready", open, every_node, "",
     "Returns 200 if the node is ready, or 503 with the reason if it is not."},
    {get, "/ready", open, every_node, "",
     "Works like `/-/ready`, but responds with Loki's wording."},
    {get, "/metrics", watch, every_node, "", "Returns [metrics](metrics.md) for Prometheus."},
    {get, "/-/status", watch, every_node, "nodes",
     "Returns the status of this node or of all nodes, as shown by `oklog status`."},
    {post, "/-/losses/dismiss", admin, every_node, "kind subject",
     "Hides entries of the [loss log](losses.md) on all nodes, as `oklog status -dismiss` does."},
    {get, "/-/cluster", watch, every_node, "",
     "Lists the nodes of the cluster, as seen from this node."},
    {get, "/-/keep", read, every_node, "",
     "Returns the retention period and disk usage of each topic."},
    {get, "/-/keep/plan", read, every_node, "topic disk bucket remove",
     "Estimates how much space would be saved or needed if a topic's retention rule were set or "
     "removed. It changes nothing."},
    {put | del, "/-/keep", admin, every_node, "topic disk bucket anyway",
     "Sets or removes a topic's retention rule, as `oklog retention` does."},
    {get, "/-/config/sets", read, every_node, "",
     "Lists the configuration set that owns each object, for `oklog config apply -prune`."},
    {put, "/-/config/sets", save, every_node, "set",
     "Assigns the objects in the request body to a configuration set. The client must have "
     "permission to change them."},
    {post, "/-/config/check", read, every_node, "",
     "Validates the change to an object in the request body, without saving it."},
    {get, "/-/drop", read, every_node, "entries",
     "Lists the drop rules and how much each has dropped. With `entries=1`, an admin also gets the "
     "entries of their lists."},
    {get, "/-/drop/plan", read, stores,
     "name topic search case q regex i invert and not where extract log_format list keep by "
     "above",
     "Estimates how much a drop rule would have dropped during the last hour. It changes nothing."},
    {put | del, "/-/drop", admin, stores,
     "name topic search case q regex i invert and not where extract log_format list keep by "
     "above anyway",
     "Adds, replaces or removes a drop rule, as `oklog drop` does."},
    {get, "/-/hold", admin, stores, "",
     "Shows whether a restored cluster is on hold, what retention will delete when it is resumed, "
     "and where each output will continue."},
    {post, "/-/hold/resume", admin, stores, "old-cluster-gone allow-erased-lines",
     "Ends the hold, as `oklog restore resume` does. With `old-cluster-gone=1`, the old cluster's "
     "agents are accepted. With `allow-erased-lines=1`, the hold ends even if the old cluster's "
     "erasures cannot be read from the bucket."},
    {post, "/-/erase/find", admin, stores, "dry-run",
     "Searches for the lines selected by the form in the request body, and reports what would be "
     "erased."},
    {post, "/-/erase", admin, stores, "id allow-partial",
     "Erases the lines that `/-/erase/find` found, as `oklog erase` does."},
    {post, "/-/erase/end", admin, stores, "id",
     "Stops an erasure from matching new lines, as `oklog erase end` does."},
    {get, "/-/erase", admin, stores, "id",
     "Returns the receipts of all erasures, or the receipt of one."},
    {post, "/-/drain", admin, stores, "cancel",
     "Drains the store, which stops accepting new data and deletes its replicas once other stores "
     "hold them."},
    {post, "/-/forget", admin, every_node, "name accept-loss",
     "Declares a store permanently lost, so that the cluster replaces its replicas."},
    {get, "/-/bucket", watch, stores, "",
     "Reports the bucket's contents, any lost objects and any other clusters that use it, as shown "
     "by `oklog bucket`."},
    {post, "/-/bucket/adopt", admin, stores, "id former",
     "Takes over the bucket data of a cluster whose nodes are lost, or of an ID that this "
     "cluster's nodes used earlier. This cluster then searches and expires those objects."},
    {post, "/-/bucket/accept-loss", admin, stores, "",
     "Accepts the loss of objects that are missing from the bucket, so that query results are no "
     "longer marked as partial."},
    {post, "/-/bucket/erase-versions", admin, stores, "",
     "Deletes old versions of bucket objects that contain erased lines, including those of "
     "finished erasures."},
    {post, "/store/_verify", admin, stores, "rate",
     "Reads all data in this store and reports any damage, as `oklog verify` does."},
    {post, "/store/_verify_bucket", admin, stores, "read rate object",
     "Compares the bucket's objects with its daily lists of objects. With `read=1`, it also reads "
     "every object."},
    {get, "/-/backup", admin, stores, "wait",
     "Reports which nodes a backup can copy, and up to which time it would be complete."},
    {post, "/-/backup/read", admin, stores, "",
     "Relays a file or a list of segments from the node that the body names, for `oklog backup`."},
};

constexpr route_entry for_cases[] = {
    {get, "/-/cases", admin, stores, "", "Lists all open cases, with their sizes and replicas."},
    {get, "/-/cases/*", admin, stores, "",
     "`/-/cases/NAME` shows a case. `/-/cases/NAME/store/query` searches it, with the parameters "
     "of `/store/query`. The routes `histogram`, `fields`, `calc`, `patterns` and `sightings` work "
     "in the same way."},
    {post, "/-/cases/*", admin, stores, "manifest signer timestamp",
     "`/-/cases/NAME` adds the lines that match a query to a case. The body is a form with `note` "
     "and the parameters of `/store/query`. `/-/cases/NAME/exported` records an export in the "
     "audit topic."},
    {del, "/-/cases/*", admin, stores, "additions",
     "Closes the case `/-/cases/NAME` and deletes its files, provided that `additions` still "
     "equals the number of additions to the case."},
};

constexpr route_entry for_page[] = {
    {get, "/", open, every_node, "",
     "Redirects to the web UI. Elasticsearch clients get the version information that they expect "
     "instead."},
    {get, "/ui", open, stores, "", "Redirects to the web UI."},
    {get, "/ui/*", open, stores, "", "Serves the web UI and its files."},
    {get, "/-/login", watch, every_node, "", "Returns the client's name and permissions."},
    {post, "/-/login", watch, every_node, "", "Exchanges a token for a session cookie."},
    {post, "/-/logout", open, every_node, "",
     "Ends the session that began with a token on every node, and deletes its cookie."},
    {post, "/-/sessions/end", admin, every_node, "user",
     "Ends all web UI sessions of one user on every node. Tokens stay valid."},
    {get, "/-/signin", open, stores, "to moved unchecked",
     "Begins a single sign-on by redirecting to the identity provider. `to` is the query and "
     "fragment of the web UI's address to return to."},
    {get, "/-/signin/callback", open, stores, "code state iss error error_description",
     "Finishes a single sign-on. Register this address with the identity provider."},
    {post, "/-/signin/renew", open, stores, "",
     "Renews a single sign-on session with the identity provider if it is about to expire."},
    {post, "/-/signin/end", open, stores, "",
     "Ends a single sign-on session on every node, and revokes its refresh token."},
    {get, "/-/signin/settings", open, every_node, "",
     "Returns the issuer, client ID and scopes for `oklog login`, and whether the web UI signs "
     "users in."},
};

constexpr std::string_view ingest_part_parameters =
    "from to search case q regex i invert and not topic where hashes by labels node";
constexpr std::string_view store_part_parameters =
    "from to search case q regex i invert and not topic where hashes by labels node pin partitions "
    "estimate";
constexpr route_entry between_nodes[] = {
    {get, "/ingest/next", internal, ingesters, "shard wait reads", "Leases a segment to a store."},
    {get, "/ingest/waiting", internal, ingesters, "wait store run heard",
     "Waits until a segment is available to lease."},
    {post, "/ingest/release", internal, ingesters, "store run",
     "Reports that a store is stopping, so that lines with old timestamps do not wait for it."},
    {get, "/ingest/read", internal, ingesters, "id", "Returns the contents of a leased segment."},
    {post, "/ingest/renew", internal, ingesters, "id", "Extends a lease."},
    {post, "/ingest/commit", internal, ingesters, "id hash stores damaged",
     "Confirms that the stores have a segment, so that the ingester can delete it."},
    {post, "/ingest/failed", internal, ingesters, "id", "Returns a segment to the queue."},
    {get, "/ingest/_segmentstate", internal, ingesters, "",
     "Lists the segments in the queue as text."},
    {get, "/ingest/_clusterstate", internal, ingesters, "",
     "Lists the nodes in the format of the original OK Log."},
    {get, "/ingest/_holdings", internal, ingesters, "silent",
     "Lists the agents that still have unsent lines."},
    {post, "/ingest/_query", internal, ingesters, ingest_part_parameters,
     "Returns the matching lines in the ingester's queue."},
    {post, "/ingest/_context", internal, ingesters, "near node",
     "Returns the lines around matches in the ingester's queue."},
    {post, "/ingest/_labels", internal, ingesters, "from to search topic where label node",
     "Counts the lines and bytes for each label in the ingester's queue."},
    {post, "/ingest/_stream", internal, ingesters,
     "from search case q regex i invert and not topic where history",
     "Streams matching lines as they arrive."},
    {post, "/store/_query", internal, stores, store_part_parameters,
     "Returns the matching lines in this store as binary records."},
    {get | head, "/store/_query", internal, stores, query_parameters,
     "Runs `/store/query` on this node only."},
    {get, "/store/_stream", internal, stores, stream_parameters,
     "Runs `/store/stream` on this node only."},
    {post, "/store/_context", internal, stores, "near node pin partitions",
     "Returns the lines around matches in this store."},
    {post, "/store/_labels", internal, stores,
     "from to search topic where label node pin partitions",
     "Counts the lines and bytes for each label in this store."},
    {post, "/store/_pin", internal, stores, "from to roster beside days",
     "Prevents segments from being deleted while a query reads them."},
    {post, "/store/replicate", internal, stores, "piece window shard hash from holders",
     "Makes this store fetch a segment from another store."},
    {get, "/store/_piece", internal, stores, "name reads", "Returns the contents of a segment."},
    {get, "/store/_catalogue", internal, stores, "from to unless",
     "Lists the segments in this store."},
    {post, "/store/_confirm", internal, stores, "window shard count sum labelled labels",
     "Checks whether this store has every line of a partition."},
    {get, "/store/_roster", internal, stores, "unless",
     "Returns this store's roster, which lists the known stores and ingesters."},
    {post, "/store/_roster", internal, stores, "",
     "Merges the sender's roster into this store's roster."},
    {get, "/store/_clusterstate", internal, stores, "",
     "Lists the nodes in the format of the original OK Log."},
    {get, "/documents/_exchange", internal, every_node, "unless slices",
     "Returns the documents that the requesting node does not have."},
    {post, "/documents/_exchange", internal, every_node, "from",
     "Notifies this node that another node has new documents."},
    {get, "/-/erase/_exchange", internal, every_node, "unless",
     "Lists the erasures that this node has."},
    {post, "/-/erase/_exchange", internal, every_node, "from",
     "Notifies this node that another node has new erasures."},
    {post, "/-/erase/_own", internal, every_node, "",
     "Reports which erased data is still on this node."},
    {get, "/-/lists/_files", internal, every_node, "name",
     "Returns one list, or the names of all lists."},
    {post, "/-/lists/_files", internal, every_node, "name from",
     "Makes this node fetch a list from the node given in `from`."},
    {post, "/-/erase/_files", internal, every_node, "",
     "Returns the erasures named in the request body."},
    {post, "/-/bucket/_list", internal, stores, "",
     "Makes this store refresh its listing of the bucket immediately."},
    {get, "/standing/_own", internal, every_node, "",
     "Lists the managed outputs and alerts that run on this node."},
    {post, "/standing/_end", internal, every_node, "for",
     "Hands over managed outputs and alerts to another node."},
    {post, "/standing/_notes", internal, stores, "kind name born from",
     "Stores a replica of the state of a managed output or alert."},
    {post, "/standing/_notes/read", internal, stores, "kind name born",
     "Returns the stored state of a managed output or alert."},
    {get, "/-/keep/_own", internal, every_node, "usage topic disk bucket",
     "Returns the retention rules in effect on this store, and its disk usage by topic."},
    {get, "/-/hold/_own", internal, stores, "",
     "Shows what retention will delete from this store when the hold ends."},
    {get, "/-/drop/_own", internal, every_node, "",
     "Reports how much each drop rule has dropped on this node."},
    {get, "/-/backup/_own", internal, every_node, "wait file",
     "Returns this node's report for a backup, or one of its files."},
    {get, "/-/cases/_files", internal, stores, "name",
     "Lists the case files on this store, or returns the contents of one."},
    {post, "/-/cases/_files", internal, stores, "name from",
     "Makes this store fetch a case file from another store."},
    {get, "/agents/_own", internal, every_node, "since",
     "Lists the agents that report to this node."},
    {post, "/agents/_forget", internal, every_node, "id",
     "Removes an agent from this node's list."},
};

constexpr route_chapter all_routes[] = {
    {"Searching", for_searches},
    {"Querying with Loki clients", for_loki_clients},
    {"Sending lines", for_senders},
    {"Managed outputs, alerts and the fleet", for_documents},
    {"Health and operation", for_operators},
    {"Case files", for_cases},
    {"Web UI", for_page},
    {"Loki's read API: labels, volumes, fields and patterns", for_loki_browsing},
    {"Setup requests from Elasticsearch clients", for_elastic_clients},
    {"Between nodes", between_nodes},
};

}  // namespace

std::span<const route_chapter> route_list() {
  return all_routes;
}

http::route& add_route(http::router& routes, http::method m, std::string_view path,
                       http::handler handle) {
  const route_entry* found = nullptr;
  for (const route_chapter& c : all_routes) {
    for (const route_entry& e : c.routes) {
      if (e.path == path && e.methods.has(m)) found = &e;
    }
  }
  ASSERT(found != nullptr, "a route stands in the list of routes");
  // The path "/*" is not a prefix. It matches any single path segment (see http/router.h).
  const bool is_prefix = path.size() > 2 && path.ends_with("/*");
  if (is_prefix) path.remove_suffix(1);
  http::route r(found->methods, std::string(path), found->needs, std::move(handle));
  if (is_prefix) r.kind = http::path_kind::prefix;
  return routes.add(std::move(r));
}

}  // namespace oklog::api
