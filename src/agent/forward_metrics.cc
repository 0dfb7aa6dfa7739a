#include "agent/forward_metrics.h"

namespace oklog::node {

forward_metrics::forward_metrics(metrics_registry& r)
    : bytes(r.make_counter("oklog_forward_bytes_total", "Bytes sent to ingesters.")),
      records(r.make_counter("oklog_forward_records_total", "Lines sent to ingesters.")),
      disconnects(r.make_counter("oklog_forward_disconnects_total",
                                 "Connections to ingesters that were lost or refused.")),
      short_writes(r.make_counter("oklog_forward_short_writes_total",
                                  "Connections lost in the middle of a write.")),
      broken_lines(r.make_counter("oklog_forward_broken_lines_total",
                                  "Lines over 16 MiB cut in two by a lost connection.")),
      acknowledged(r.make_counter("oklog_forward_acknowledged_records_total",
                                  "Lines that an ingester has acknowledged.")),
      again(r.make_counter("oklog_forward_blocks_sent_again_total",
                           "Blocks sent again because they were not acknowledged.")),
      refused(r.make_counter("oklog_forward_blocks_refused_total",
                             "Blocks that an ingester has refused.")),
      redated(r.make_counter(
          "oklog_forward_redated_records_total",
          "Lines given another date because their own was in the future or beyond retention.")),
      dropped(r.make_counter("oklog_forward_dropped_records_total",
                             "Lines dropped because the spool was full (-on-full).")),
      moves(
          r.make_counter("oklog_forward_moves_total", "Moves to an ingester with fewer sessions.")),
      sessions(r.make_gauge("oklog_forward_sessions", "Sessions with ingesters.")),
      waiting_bytes(r.make_gauge("oklog_forward_spool_bytes",
                                 "Compressed bytes that wait for an acknowledgement.")),
      waiting_records(
          r.make_gauge("oklog_forward_spool_records", "Lines that wait for an acknowledgement.")),
      waiting_seconds(r.make_gauge("oklog_forward_spool_wait_seconds",
                                   "How long the longest-waiting line has been in the spool.")),
      aside(r.make_gauge("oklog_forward_blocks_set_aside",
                         "Blocks that several ingesters have refused; tried again each hour.")) {
  r.alias_untyped("oklog_forward_disconnects_total", "oklog_forward_disconnects");
  r.alias_untyped("oklog_forward_short_writes_total", "oklog_forward_short_writes");
}

}  // namespace oklog::node
