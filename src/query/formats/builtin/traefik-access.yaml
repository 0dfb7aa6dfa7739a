name: traefik-access
description: The access log of Traefik, which adds the router, upstream and duration to the combined format
service: traefik
hints: [traefik]
multiline: false
entries:
  - '{_:word} - {_} [{time}] "{_}" {_:word} {_:word} "{_}" "{_}" {_:number} "{router:word}" "{upstream}" {duration:ms}ms'
samples:
  - text: '192.0.2.28 - - [02/Jan/2027:11:45:41 +0000] "GET /search?q=tea HTTP/1.1" 502 11 "-" "-" 17 "search@file" "http://10.0.0.7:9200" 3ms'
    expect: {router: search@file, upstream: '10.0.0.7:9200', duration: 3ms}
  - text: '192.0.2.28 - - [02/Jan/2027:11:45:41 +0000] "GET /x HTTP/1.1" 404 19 "-" "curl/7.88.1" 18 "-" "-" 0ms'
    expect: {router: '', upstream: '', duration: 0ms}
