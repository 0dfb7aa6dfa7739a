name: redis
description: The log of Redis and Valkey
service: redis
hints: [redis, valkey]
entries:
  - '{pid:number}:{role:M|S|C|X} {time} {_:.|-|*|#} {message}'
  - '{pid:number}:signal-handler ({time}) {message}'
  - layout: '=== {_:REDIS|VALKEY} BUG REPORT START: {_}'
    common: true
fields:
  - layout: '# {_:Redis|valkey} {_:word} crashed by signal: {signal:number}'
    level: fatal
  - regex: '\A\S+ (?:\w\S* )+- Accepted (?P<client>\S+):\d+\b[^:\n]*$'
samples:
  - text: '52:M 02 Jan 2027 12:43:05.900 * Ready to accept connections'
    expect: {role: M, message: Ready to accept connections}
  - text: '52:M 02 Jan 2027 12:47:04.281 # Redis 7.0.15 crashed by signal: 11, si_code: 0'
    expect: {level: fatal, signal: 11}
  - '52:signal-handler (1798890424) Received SIGTERM scheduling shutdown...'
