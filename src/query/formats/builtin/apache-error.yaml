name: apache-error
description: The error log of the Apache HTTP Server
service: apache2
hints: [apache, httpd]
entries:
  - '[{time:Sat Jan}] [{module}:{level}] [pid {pid:number}{_}] [client {_:word}] {message}'
  - '[{time:Sat Jan}] [{module}:{level}] [pid {pid:number}{_}] {message}'
  # Apache 2.2 writes neither the module nor the port.
  - '[{time:Sat Jan}] [{level}] [client {client}] {message}'
  - layout: '[{time:Sat Jan}] [{level}] {message}'
    common: true
# A message may quote a visitor's text, so these patterns match only at its start.
fields:
  - regex: '\A(?:\[[^\]\n]*\] |\w+\.c\(\d+\): |\((?:OS )?-?\w+\)[^:\n]*: +)+?\[client (?P<client>[^\] ]*?[^:\] ])(?::\d+)?\]'
  - regex: '\A(?:\[[^\]\n]*\] |\w+\.c\(\d+\): |\((?:OS )?-?\w+\)[^:\n]*: +)+(?:\w+: ){0,3}attempt to connect to (?:Unix domain socket )?(?P<upstream>\S+) \('
  - regex: '\A(?:\[[^\]\n]*\] |\w+\.c\(\d+\): |\((?:OS )?-?\w+\)[^:\n]*: +)+(?:\w+: )?error reading status line from remote server (?P<upstream>[^,\s]+)'
  - regex: '\A(?:\[[^\]\n]*\] |\w+\.c\(\d+\): |\((?:OS )?-?\w+\)[^:\n]*: +)+AH0161[78]: user (?P<user>[^:\n]*?)(?:: authentication failure| not found(?::|\s*$))'
  - ', referer: {referer:word}'
levels: {trace1: trace, trace2: trace, trace3: trace, trace4: trace, trace5: trace, trace6: trace, trace7: trace, trace8: trace}
samples:
  - text: '[Sat Jan 02 12:45:57.864902 2027] [auth_basic:error] [pid 135:tid 139] [client 192.0.2.10:47474] AH01617: user anna: authentication failure for "/admin": Password Mismatch'
    expect: {level: error, module: auth_basic, client: 192.0.2.10, user: anna}
  - text: '[Sat Jan 02 12:45:42.003142 2027] [proxy:error] [pid 135:tid 171] (111)Connection refused: AH00957: http: attempt to connect to 10.0.0.8:9000 (10.0.0.8:9000) failed'
    expect: {upstream: '10.0.0.8:9000'}
  - text: '[Sat Jan 02 12:45:42.003142 2027] [php:warn] [pid 135] [client 2001:db8::7:5050] PHP Warning:  Undefined variable $sum'
    expect: {level: warn, client: '2001:db8::7'}
