name: php-fpm
description: The log of PHP's FastCGI process manager
service: php-fpm
hints: [fpm]
entries:
  - '[{time:02-Jan-2027}] {level:DEBUG|NOTICE|WARNING|ERROR|ALERT}: [pool {pool:word}] {message}'
  - '[{time:02-Jan-2027}] {level:DEBUG|NOTICE|WARNING|ERROR|ALERT}: {message}'
fields:
  - ", script '{script}'"
  - '(request: "{method:word} {path:word}")'
  - '(request: "{_:word} {url_path:word}?'
  - '(request: "{_:word} {url_path:word}")'
  - 'executing too slow ({duration:s} sec)'
  - 'execution timed out ({duration:s} sec)'
  - 'exited on signal {signal:number}'
samples:
  - text: '[02-Jan-2027 12:46:00] WARNING: [pool www] child 218, script ''/var/www/html/slow.php'' (request: "GET /slow.php?id=7") executing too slow (1.000139 sec), logging'
    expect: {level: warn, pool: www, url_path: /slow.php, duration: 1.000139s}
  - text: '[02-Jan-2027 12:43:05] NOTICE: ready to handle connections'
    expect: {level: info, message: ready to handle connections}
