# Prometheus: what wakes somebody. Each summary is a heading of docs/operating.md.
groups:
  - name: oklog
    rules:
      - alert: OklogDown
        # Of all targets, whatever their job is called, those that were nodes within two days.
        expr: (up == 0) and on (job, instance) count_over_time(oklog_cluster_size[2d])
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: A node died
          description: "{{ $labels.instance }} does not answer."
      - alert: OklogDiskFull
        expr: oklog_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A disk is full
          description: "{{ $labels.instance }} takes no lines until there is room."
      - alert: OklogDiskFills
        expr: oklog_disk_full_in_seconds >= 0 and oklog_disk_full_in_seconds < 86400
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: A disk is full
          description: "A disk of {{ $labels.instance }} is full in {{ $value | humanizeDuration }}."
      - alert: OklogDiskFails
        expr: oklog_disk_unwritable == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A disk fails
          description: "A data directory of {{ $labels.instance }} cannot be written to."
      - alert: OklogAnswersPartial
        expr: oklog_answers_coverage == 2
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Answers are partial
          description: "Answers of {{ $labels.instance }} may lack lines; oklog status says whose."
      - alert: OklogLinesWait
        expr: oklog_ingest_unconsumed_bytes > 1e9 and deriv(oklog_ingest_unconsumed_bytes[10m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Lines wait, and are not stored
          description: "{{ $value | humanize1024 }}B wait at {{ $labels.instance }}."
      - alert: OklogTooFewStores
        expr: oklog_store_short_of_stores == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: Lines wait, and are not stored
          description: Fewer stores run than copies are wanted.
      - alert: OklogCopiesMissing
        expr: oklog_store_under_replicated_partitions > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A node died
          description: "{{ $value }} partitions have had too few copies for an hour."
      - alert: OklogQuarantine
        expr: oklog_store_quarantined_files > 0 or oklog_ingest_lost_segments > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Quarantine
          description: "{{ $labels.instance }} has damaged files of which something may be missing."
      - alert: OklogClockJumped
        expr: oklog_store_retention_frozen == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A clock is wrong
          description: "{{ $labels.instance }} deletes nothing, since its clock has jumped."
      - alert: OklogSizeCutsHistory
        expr: oklog_store_size_alarm == 1
        labels: {severity: warning}
        annotations:
          summary: Size cuts history short
          description: "{{ $labels.instance }} has cut a topic's rule short, or lost half of its history within a day."
      - alert: OklogBucketUnusable
        expr: oklog_bucket_usable == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The bucket fails
          description: "{{ $labels.instance }} cannot list its bucket or write to it; oklog status says why."
      - alert: OklogBucketBehind
        expr: oklog_bucket_waiting_partitions > 0
        for: 12h
        labels: {severity: warning}
        annotations:
          summary: The bucket fails
          description: "{{ $labels.instance }} has been behind with its uploads for 12 hours: {{ $value }} partitions wait."
      - alert: OklogStandingBehind
        expr: oklog_standing_behind_seconds > 600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A standing query is behind
          description: "{{ $labels.name }} is {{ $value | humanizeDuration }} behind."
      - alert: OklogAgentLost
        expr: max by (state) (oklog_agents{state="lost"}) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: An agent is lost
          description: "{{ $value }} machines have had no agent for an hour; oklog agents names them."
      - alert: OklogCertificateExpires
        expr: oklog_tls_certificate_expires_seconds - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A certificate expires
          description: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
