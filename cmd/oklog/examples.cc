#include "cmd/oklog/examples.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace oklog::cmd {
namespace {

constexpr std::pair<std::string_view, std::string_view> examples[] = {
    {"agents",
     R"(  oklog agents                            all agents, those with problems first
  oklog agents show web7                  what it reads, and its progress
  oklog agents apply nginx.yaml           {name: nginx, tags: [web], path: /var/log/nginx/*.log}
  oklog agents apply nginx.yaml -percent 10
  oklog agents stop nginx -host web7      start, reset, delete
  oklog agents undo nginx                 back to the previous version
  oklog agents tag web7 -add db -remove web
)"},
    {"alert",
     R"(  oklog alert add oom -q OutOfMemory -over 5m -more-than 3 -notify https://hook/...
  oklog alert add quiet -by host -over 10m -fewer-than 1 -notify alertmanager://am:9093
  oklog alert add unusual -where level=error -new 7d -notify https://hook/...
  oklog alert list
  oklog alert test oom                     send a test notification
  oklog alert allow chat -topic shop -notify https://hook/...
  oklog alert receivers                    whom the right `alert` may name in -notify
)"},
    {"forward",
     R"(  journalctl -fo with-unit | oklog forward localhost:7652
  tail -F app.log | oklog forward ingester-1 ingester-2   the second takes over from the first
  oklog forward app.log                                   send a file once, to localhost:7651
  oklog forward app.log.2.gz app.log.1 app.log ingester-1
)"},
    {"import",
     R"(  oklog import old/data/store                      to the node on this machine
  oklog import old/data/store old/data/ingest n1   including lines that had not reached a store
)"},
    {"ingeststore",
     R"(  oklog ingeststore -file '/var/log/**/*.log'         with this machine's logs
  oklog ingeststore                                   one node, data in ./data
  oklog ingeststore -store.segment-retain 30d         keep lines for a month
  oklog ingeststore -peer node-1 -peer node-2         join a cluster
)"},
    {"ingest", "  oklog ingest -peer store-1 -peer store-2\n"},
    {"store", "  oklog store -peer store-1 -peer store-2\n"},
    {"query",
     R"(  oklog query timeout                                 lines of the last hour with "timeout"
  oklog query ERROR timeout                           lines that have both words
  oklog query -from 14:00 -to 14:30 -i error          ignore case
  oklog query -from yesterday -regex 'GET .* 50\d'
  oklog query -n 20 -f                                the last 20 lines, then new ones
  oklog query -C 3 panic                              3 lines around each match
  oklog query -where host=web1 -where 'source~nginx' -H
  oklog query -top status -from 1d                    how many lines have each status
  oklog query -every 1m -by level                     lines over time, a column for each level
  oklog query -calc 'p95(took), count' -by path       numbers from fields
  oklog query -extract 'in (?P<ms>\d+)ms' -calc 'max(ms)' -every 5m
  oklog query -o json -from 5m | jq -r .line
  oklog query timeout app.log 'app.log.*'             search files; - is standard input
)"},
    {"grep",
     R"(  oklog grep -i error app.log              search a file; compressed ones (.gz, .zst) too
  oklog grep -rn --include='*.log' panic /var/log
  journalctl | oklog grep -C2 oom          search a pipe
  oklog grep -E 'GET .* 50[0-9]' -from 1d  search what is stored
)"},
    {"tail",
     R"(  oklog tail               the last 10 lines that are stored
  oklog tail -n 50 error   the last 50 with "error"
  oklog tail -f            the last 10, then new ones
)"},
    {"logs",
     R"(  oklog logs --since 10m
  oklog logs -f --tail 20 error
  oklog logs --namespace shop --container web
  oklog logs --unit nginx --priority err
)"},
    {"stream",
     R"(  oklog stream                      everything that comes in
  oklog stream -i error
  oklog stream -m 1 READY && echo   wait for a line
)"},
    {"topics",
     R"(  oklog topics
  oklog topics -from 1h
  oklog query -topic web -from 5m   the lines of one topic
)"},
    {"labels",
     R"(  oklog labels                       host, source and all other labels
  oklog labels source                the size of each source
  oklog labels source -where host=web1 -from 1d
  oklog query -where host=web1       the lines of one host
)"},
    {"changes",
     R"(  oklog changes                          the last half hour against the five before
  oklog changes -from 2h namespace=shop  only these lines
  oklog changes -against 1d              against the same time yesterday
  oklog changes -from 03:00 -to 03:30    an earlier incident
)"},
    {"patterns",
     R"(  oklog patterns -where level=warn            the last hour's warnings, rarest first
  oklog patterns -from 1d -sort growth        what has become more frequent
  oklog patterns -new-since 1d                what never occurred before
  oklog patterns -new-since version=1.4.2     ... before that release
  oklog query -where _pattern=ID              the lines of one pattern
)"},
    {"transfer",
     R"(  oklog transfer -from 1d -q ERROR es://search:9200/logs-%Y.%m.%d   and keep going
  oklog transfer kafka://broker/logs                                 starting an hour ago
  oklog transfer -from 7d -to now 'file:/backup/%Y-%m-%d.log.zst'    once, by cron
  oklog transfer -where 'level>=error' -set token.file=/etc/hook https://hook.example.org/
)"},
    {"testsvc", "  oklog testsvc -rate 100 | oklog forward localhost:7651\n"},
    {"mcp",
     R"(  claude mcp add oklog -- oklog mcp                   tell Claude Code to start it
  codex mcp add oklog -- oklog mcp -store node-1      the same for Codex, with another node
)"},
    {"members", "  oklog members -store node-1\n"},
    {"standing",
     R"(  oklog standing add to-es -q ERROR es://search:9200/logs-%Y.%m.%d
  oklog standing add backup -from 7d 'file:/backup/%Y-%m-%d.log.zst'   on the node that runs it
  oklog standing list
  oklog standing show to-es    its progress, what was refused, who changed it
)"},
    {"status", "  oklog status || mail -s 'oklog needs attention' ops@example.org\n"},
    {"verify", "  oklog verify -fast\n"},
    {"bucket",
     "  oklog bucket\n"
     "  oklog bucket adopt 01KAHX3V5Q8ZP4M2T7RB6N9CWD   after all nodes were lost\n"
     "  oklog bucket accept-loss\n"},
    {"drain",
     "  oklog drain n3             a name that `oklog members` shows\n"
     "  oklog drain 01KAHX3V5Q     or the beginning of an id\n"},
    {"case",
     R"(  oklog case add leak trace_id=4bf92f35 -note 'ticket 812'   with 5 lines of context
  oklog case add leak -where host=web1 -from 2d -C 0         grows the case
  oklog query -case leak -top host                           search it
  oklog case key keys                                        once
  oklog case export leak leak-export -key keys/case.key
  oklog case close leak
)"},
    {"keep",
     R"(  oklog keep                                     all topics: times, sizes and oldest lines
  oklog keep debug -disk 1d -bucket none         a day on disk, and never in the bucket
  oklog keep audit -disk 7d -bucket 2y           a week on disk, and two years in the bucket
  oklog keep web -disk 90d -bucket 1y -dry-run   what would that cost?
  oklog keep debug -remove                       like all other topics again
)"},
    {"drop",
     R"(  oklog drop add health -topic web -search '"GET /healthz" status=200'
  oklog drop add debug -search level=debug -keep 1% -by trace_id
  oklog drop add cap -topic shop -above 5MB/s
  oklog drop                  each rule, and what it has dropped
  oklog drop remove health
)"},
    {"erase",
     R"(  oklog erase -where user=1042 -dry-run       what would go, by topic and day?
  oklog erase -where user=1042                the same, then it asks
  oklog erase -q AKIAIOSFODNN7 -from 2d -yes  a key that was logged by mistake
  oklog erase list                            the receipts
)"},
    {"forget",
     "  oklog forget n3             a name that `oklog members` shows\n"
     "  oklog forget 01KAHX3V5Q     or the beginning of an id\n"},
    {"segment", "  oklog segment -verify data/store/*.flushed\n"},
    {"cat",
     R"(  oklog cat data | grep error                  everything in a data directory
  oklog cat data/store/quarantine/*            what is left of damaged files
  ssh n1 'cat /backup/*.flushed' | oklog cat -
  oklog cat -text data/store > lines.zst       for zstdcat lines.zst
)"},
    {"tls", "  oklog tls certs n1,10.0.0.1 n2,10.0.0.2\n"},
    {"token",
     R"(  oklog token grafana -may read -topics web,db
  oklog token agents -may write -limit 50MB/s -until 90d
  oklog token ops -may admin -add /etc/oklog/access
)"},
};

}  // namespace

std::string_view examples_of(std::string_view verb) {
  const auto* at = std::find_if(std::begin(examples), std::end(examples),
                                [verb](const auto& e) { return e.first == verb; });
  return at == std::end(examples) ? std::string_view() : at->second;
}

}  // namespace oklog::cmd
