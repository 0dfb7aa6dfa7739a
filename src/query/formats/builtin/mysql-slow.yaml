name: mysql-slow
description: The slow query log of MySQL and MariaDB
service: mysql
hints: [slow]
entries:
  - "# Time: {time}\n# User@Host: {_}"
  # The time is left out if it equals that of the previous entry.
  - '# User@Host: {_}'
  - layout: '{_:word}, Version: {_} started with:'
    common: true
continuations:
  - '# {_:Thread_id|Query_time}: {_}'
fields:
  - '# User@Host: {user}[{_}] @{_}[{client:text}]'
  - regex: '\A(?:# Time: .*\n)?# User@Host: .*\] @ (?P<client>\S+) \[\]'
  - 'Schema: {database:word}  '
  - "\nuse `{database}`;"
  - "\nuse {database:word};"
  - '# Query_time: {duration:s}  Lock_time: {lock_time:s} Rows_sent: {rows_sent:number}  Rows_examined: {rows_examined:number}'
  - '# Query_time: {duration:s}'
  - "timestamp={_:number};\n{statement:lines}"
samples:
  - text: |
      # Time: 270102 12:44:18
      # User@Host: crm[crm] @ localhost [127.0.0.1]
      # Thread_id: 6  Schema: crm  QC_hit: No
      # Query_time: 2.300432  Lock_time: 0.000125  Rows_sent: 1  Rows_examined: 1
      # Rows_affected: 0  Bytes_sent: 129
      SET timestamp=1798890258;
      select balance from accounts where changed > '2027-01-01 12:00:00';
    expect:
      time: 270102 12:44:18
      user: crm
      client: 127.0.0.1
      database: crm
      duration: 2.300432s
      statement: select balance from accounts where changed > '2027-01-01 12:00:00';
  - text: |
      # Time: 2027-01-02T11:44:18.123456Z
      # User@Host: root[root] @ localhost []  Id:     8
      # Query_time: 1.000210  Lock_time: 0.000000 Rows_sent: 1  Rows_examined: 1
      use crm;
      SET timestamp=1798890257;
      select sleep(1);
    expect: {user: root, client: localhost, database: crm, duration: 1.000210s, rows_sent: 1}
