# Prometheus alert rules for oklog. Each summary is the heading in docs/operating.md that explains what to do.
#
# OklogNeedsAttention and OklogDown together fire whenever `oklog status` reports a PROBLEM. The other critical and warning
# rules single out some of those problems. Rules with the severity "info" can fire while the verdict is OK, so do not page on them.
groups:
  - name: oklog
    rules:
      - alert: OklogNeedsAttention
        expr: max without (instance) (oklog_status_warnings) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Check the cluster's health
          description: "The cluster reports the problem {{ $labels.code }}. Run oklog status to see the details and the remedy."
      - alert: OklogDown
        # This matches every target that was an oklog node in the last two days, whatever its job name is.
        expr: (up == 0) and on (job, instance) count_over_time(oklog_cluster_size[2d])
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: A node is down
          description: "{{ $labels.instance }} is not responding. Restart the node."
      - alert: OklogDiskFull
        expr: oklog_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A disk is full
          description: "{{ $labels.instance }} cannot accept lines until you free some disk space."
      - alert: OklogDiskFills
        expr: oklog_disk_full_in_seconds >= 0 and oklog_disk_full_in_seconds < 86400
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: A disk is full
          description: "A disk on {{ $labels.instance }} will be full in {{ $value | humanizeDuration }} at the current rate."
      - alert: OklogDiskFails
        expr: oklog_disk_unwritable == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A disk cannot be written to
          description: "{{ $labels.instance }} cannot write to one of its data directories. Run oklog status to see why."
      - alert: OklogAnswersPartial
        expr: oklog_answers_coverage == 2
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Query results are partial
          description: "Query results from {{ $labels.instance }} may be missing lines. Run oklog status to see why."
      - alert: OklogLinesWait
        expr: oklog_ingest_unconsumed_bytes > 1e9 and deriv(oklog_ingest_unconsumed_bytes[10m]) > 0
        for: 10m
        labels: {severity: info}
        annotations:
          summary: Lines are queued but not stored
          description: "The queue on {{ $labels.instance }} has reached {{ $value | humanize1024 }}B and is still growing."
      - alert: OklogTooFewStores
        expr: oklog_store_short_of_stores == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: Lines are queued but not stored
          description: "Fewer stores are accepting data than the replication factor requires. Run `oklog status` to see whether they are down or full."
      - alert: OklogCopiesMissing
        expr: oklog_store_under_replicated_partitions > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A node is down
          description: "{{ $value }} partitions have been under-replicated for an hour. Run oklog status to see why."
      - alert: OklogQuarantine
        expr: oklog_store_quarantined_files > 0 or oklog_ingest_lost_segments > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Files are in quarantine
          description: "{{ $labels.instance }} has damaged files, so some lines may be missing."
      - alert: OklogClockJumped
        expr: oklog_store_retention_frozen == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A clock is wrong
          description: "{{ $labels.instance }} has stopped deleting old data because its clock jumped."
      - alert: OklogSizeCutsHistory
        expr: oklog_store_size_alarm == 1
        labels: {severity: warning}
        annotations:
          summary: The size limit deletes lines early
          description: "To stay within its size limit, {{ $labels.instance }} has deleted lines that a retention rule should keep, or half of its history within a day."
      - alert: OklogBucketUnusable
        expr: oklog_bucket_usable == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The bucket is failing
          description: "{{ $labels.instance }} cannot list its bucket or write to it. Run oklog status to see why."
      - alert: OklogBucketBehind
        expr: oklog_bucket_waiting_partitions > 0
        for: 12h
        labels: {severity: info}
        annotations:
          summary: The bucket is failing
          description: "{{ $labels.instance }} has been behind with its uploads for 12 hours, and {{ $value }} partitions are waiting."
      - alert: OklogStandingBehind
        expr: oklog_standing_behind_seconds > 600
        for: 10m
        labels: {severity: info}
        annotations:
          summary: A managed output or alert is behind
          description: "The managed output or alert {{ $labels.name }} is {{ $value | humanizeDuration }} behind."
      - alert: OklogAgentLost
        expr: max by (state) (oklog_agents{state="lost"}) > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: An agent has stopped reporting
          description: "The agents on {{ $value }} machines have not reported for an hour. Run oklog agents to list them."
      - alert: OklogCertificateExpires
        expr: oklog_tls_certificate_expires_seconds - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A certificate is about to expire
          description: "The TLS certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
