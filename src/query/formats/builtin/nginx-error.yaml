name: nginx-error
description: The error log of nginx
service: nginx
hints: [nginx, openresty]
entries:
  - '{time:2027/01/02} [{_:level}] {pid:number}#{_:number}: *{connection:number} {message:lines}, client: {_:word}, {_}'
  - '{time:2027/01/02} [{_:level}] {pid:number}#{_:number}: *{connection:number} {message}'
  - '{time:2027/01/02} [{_:level}] {pid:number}#{_:number}: {message}'
fields:
  # A URL, a user name or a header may imitate nginx's own text, which makes the line ambiguous.
  - ', client: {_:word}, server: {_:lines}, client: {_:word}, server: {client:|}{upstream:|}{user:|}{server:|}{method:|}{path:|}{url_path:|}{protocol:|}'
  - ' while reading client request line, client: {upstream:|}'
  - ', client: {client}, server: {server:word},'
  - ', client: {client}, server: '
  - ', client: {_:word}, server: {_:word} request: "{_:word} {_:word} HTTP/{_:number}", upstream: "{upstream:text}"'
  - ', client: {_:word}, server: {_:word} request: "{_:word} {_:word} HTTP/{_:number}", subrequest: {_:word} upstream: "{upstream:text}"'
  - ', client: {_:word}, server: {_:word} upstream: "{upstream:text}"'
  - regex: '\A[^*\n]*\*\d+ user "(?P<user>.*)"(?:: password mismatch| was not found in ".*"), client: \S+, server: '
  - ', request: "{method:word} {path:word} {protocol:word}"'
  - ', request: "{_:word} {url_path:word}?'
  - ', request: "{_:word} {url_path:word} '
  - ', referrer: "{referer}"'
samples:
  - text: '2027/01/02 12:44:18 [error] 102#102: *7 connect() failed (111: Connection refused) while connecting to upstream, client: 192.0.2.30, server: shop.example.com, request: "GET /pay?order=1000 HTTP/1.1", upstream: "http://10.0.0.7:8090/pay?order=1000", host: "shop.example.com"'
    expect: {client: 192.0.2.30, upstream: '10.0.0.7:8090', url_path: /pay, server: shop.example.com}
  - text: |
      2027/01/02 12:45:58 [error] 103#103: *179 FastCGI sent in stderr: "PHP message: PHP Fatal error:  Uncaught RuntimeException: Cart is empty in /var/www/html/bad.php:1
      Stack trace:
      #0 {main}
        thrown in /var/www/html/bad.php on line 1" while reading response header from upstream, client: 2001:db8::14, server: , request: "GET /bad.php HTTP/1.1", upstream: "fastcgi://unix:/run/php/php8.2-fpm.sock:", host: "shop.example.com"
    expect: {client: '2001:db8::14', upstream: 'unix:/run/php/php8.2-fpm.sock', url_path: /bad.php}
  - text: '2027/01/02 12:43:05 [notice] 1#1: start worker processes'
    expect: {message: start worker processes}
