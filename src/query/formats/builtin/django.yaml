name: django
description: The default messages of Django, among those of its development server or Gunicorn
hints: [django]
multiline: false
entries:
  - regex: '(?P<message>(?:Internal Server Error|Not Implemented|Bad Gateway|Service Unavailable|Gateway Timeout): (?P<url_path>/\S*))\r?$'
    level: error
  - regex: '(?P<message>(?:Bad Request|Unauthorized|Forbidden|Not Found|Method Not Allowed|Too Many Requests)(?: \(.*\))?: (?P<url_path>/\S*))\r?$'
    level: warn
  - layout: 'Invalid HTTP_HOST header: {_}'
    level: error
  - 'Watching for file changes with {_:StatReloader|WatchmanReloader}'
  - '[{time:02/Jan/2027 12}] "{_}" {_:number} {_:number}'
  - layout: '[{time:2027-01-02}] [{pid:number}] [{level}] {message}'
    common: true
# The message of a database's error goes on after the traceback, and ends with an empty line.
continuations:
  - '{_:DETAIL|HINT|CONTEXT}:  {_}'
  - 'LINE {_:number}: {_}'
  - ' '
samples:
  - text: |
      Internal Server Error: /shop/products
      Traceback (most recent call last):
        File "/srv/shop/app.py", line 12, in products
      ValueError: invalid literal for int() with base 10: 'abc'
    expect: {level: error, url_path: /shop/products, message: 'Internal Server Error: /shop/products'}
  - text: 'Forbidden (CSRF cookie not set.): /shop/checkout'
    expect: {level: warn, url_path: /shop/checkout}
  - text: '[2027-01-02 12:46:13 +0100] [61] [CRITICAL] WORKER TIMEOUT (pid:365)'
    expect: {level: fatal, message: 'WORKER TIMEOUT (pid:365)'}
