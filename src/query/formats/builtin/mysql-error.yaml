name: mysql-error
description: The error log of MySQL and MariaDB
service: mysql
hints: [mysql, mariadb]
entries:
  - '{time:2027-01-02T} {thread:number} [{level}] [MY-{_:number}] [{logger:word}] {message}'
  - '{time:2027-01-02} {thread:number} [{level:Note|Warning}] {message}'
  - layout: '{time:2027-01-02} {thread:number} [{level:ERROR|System}] {message}'
    common: true
  # The report of a crash begins with the timestamp of older versions.
  - '{time:270102 } [{level:Note|Warning|ERROR}] {message}'
  - layout: '{time} {_:UTC |}- mysqld got signal {signal:number} ;'
    level: fatal
# A client chooses the names of its user and database, which may imitate the text around them.
fields:
  - regex: '\A[^\[\n]*(?:\[[^\]\n]*\] )+Access denied for user ''(?P<user>.*)''@''(?P<client>[^''\s]*)'' \(using password: \w+\)[^''\n]*$'
  - regex: '\A[^\[\n]*(?:\[[^\]\n]*\] )+Access denied for user ''(?P<user>[^''\n]*)''@''(?P<client>[^''\s]*)''(?: to database ''(?P<database>[^''\n]*)'')?[^''\n]*$'
  - regex: '\A[^\[\n]*(?:\[[^\]\n]*\] )+Aborted connection \d+ to db: ''(?P<database>.*?)'' user: ''(?P<user>.*)'' host: ''(?P<client>[^''\s]*)'''
levels: {System: info}
samples:
  - text: "2027-01-02 12:46:28 14 [Warning] Access denied for user 'crm'@'10.0.0.5' (using password: YES)"
    expect: {level: warn, user: crm, client: 10.0.0.5}
  - text: |
      270102 12:47:06 [ERROR] /usr/sbin/mariadbd got signal 11 ;
      Sorry, we probably made a mistake, and this is a bug.
    expect: {level: error}
  - text: '2027-01-02T11:43:05.123456Z 0 [System] [MY-010931] [Server] /usr/sbin/mysqld: ready for connections.'
    expect: {level: info, logger: Server}
  - text: '2027-01-02T12:00:05Z UTC - mysqld got signal 11 ;'
    expect: {level: fatal, signal: 11}
