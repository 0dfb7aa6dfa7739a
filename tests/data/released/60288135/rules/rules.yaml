# Apply this file with `oklog config apply`.

retention:
  - topic: audit
    disk: 30y

drop:
  - name: health
    topic: probes
    q: healthz

alerts:
  - name: panic
    topic: web
    q: panic
    over: 1h
    more-than: 0
