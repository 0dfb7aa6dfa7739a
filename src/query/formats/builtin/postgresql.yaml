name: postgresql
description: The server log of PostgreSQL, with the log_line_prefix of PostgreSQL itself, Debian, Red Hat, Amazon RDS or pgBadger
service: postgresql
hints: [postgres, pgsql]
entries:
  - '{time:2027-01-02} [{pid:number}] {level}:  {message}'
  - '{time:2027-01-02} [{pid:number}] {user:word}@{database:word} {level}:  {message}'
  - '{time:2027-01-02} [{pid:number}]: {_}user={user},db={database},{_} {level}:  {message}'
  - '{time:2027-01-02}:{client:text}:{user}@{database}:[{pid:number}]:{level}:  {message}'
  - '{time:2027-01-02} [{pid:number}-{_:number}] {user:word}@{database:word} {level}:  {message}'
  - '< {time:2027-01-02} >{_: |}{level}:  {message}'
  # Any other prefix that begins with the time.
  - layout: '{time:2027-01-02} {_} {level:LOG|WARNING|ERROR|FATAL|PANIC|NOTICE|INFO|DEBUG}:  {message}'
    common: true
continuations:
  - '{time:2027-01-02} [{pid:number}] {_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT}:  {message}'
  - '{time:2027-01-02} [{pid:number}] {user:word}@{database:word} {_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT}:  {message}'
  - '{time:2027-01-02} [{pid:number}]: {_} {_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT}:  {message}'
  - '{time:2027-01-02}:{_}:[{pid:number}]:{_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT}:  {message}'
  - '{time:2027-01-02} {_} {_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT}:  {message}'
  - '< {time:2027-01-02} >{_: |}{_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT}:  {message}'
fields:
  - 'LOG:  {_:00000: |}duration: {duration:ms} ms'
  - 'LOG:  {_:00000: |}duration: {_:number} ms  {_:statement|execute|bind|parse}{_}: {statement:lines}'
  - 'LOG:  {_:00000: |}{_:statement|execute}{_}: {statement:lines}'
  - 'STATEMENT:  {statement:lines}'
  - 'authentication failed for user "{user}"'
  - 'connection received: host={client}'
  - 'no pg_hba.conf entry for host "{client}", user "{user}", database "{database}"'
  - ',client={client} {_:word}:  '
samples:
  - text: |
      2027-01-02 12:44:18.539 CET [702] shop@orders LOG:  duration: 1303.103 ms  execute <unnamed>: select count(*)
      	from products where id > $1
      2027-01-02 12:44:18.539 CET [702] shop@orders DETAIL:  parameters: $1 = '6'
    expect: {level: info, user: shop, database: orders, duration: 1303.103ms, statement: "select count(*)\n\tfrom products where id > $1"}
  - text: |
      2027-01-02 12:45:57.913 IST [937] ERROR:  duplicate key value violates unique constraint "orders_pkey"
      2027-01-02 12:45:57.913 IST [937] DETAIL:  Key (id)=(1) already exists.
      2027-01-02 12:45:57.913 IST [937] STATEMENT:  insert into orders(id, total) values (1, 10)
    expect: {level: error, statement: 'insert into orders(id, total) values (1, 10)'}
  - text: '2027-01-02 12:46:22 UTC:10.0.0.5(52314):shop@orders:[1004]:FATAL:  password authentication failed for user "shop"'
    expect: {level: fatal, client: 10.0.0.5, user: shop, database: orders}
  - text: '2027-01-02 12:46:22 UTC [1004]: user=shop,db=orders,app=psql,client=10.0.0.5 LOG:  statement: select 1'
    expect: {client: 10.0.0.5, user: shop, statement: select 1}
  - text: '< 2027-01-02 12:46:22.120 UTC > LOG:  00000: duration: 4500.1 ms  statement: select 2'
    expect: {duration: 4500.1ms, statement: select 2}
