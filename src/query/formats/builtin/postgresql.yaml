name: postgresql
description: The server log of PostgreSQL, with the log_line_prefix of PostgreSQL itself, Debian, Red Hat, Amazon RDS, Azure or pgBadger
service: postgresql
hints: [postgres, pgsql]
entries:
  - '{time:2027-01-02} [{pid:number}] {_:@ |}{level}:  {message}'
  - '{time:2027-01-02} [{pid:number}] {_:[user|[db}={_} {level}:  {message}'
  # If the user's name contains @, a pattern under `fields` splits it from the database.
  - '{time:2027-01-02} [{pid:number}{_:word} {_:word}@{_:word}@{_:word} {level}:  {message}'
  - '{time:2027-01-02} [{pid:number}] {user:word}@{database:word} {level}:  {message}'
  - '{time:2027-01-02} [{pid:number}]: {_:user|db}={_} {level}:  {message}'
  - '{time:2027-01-02} [{pid:number}]: [{_}] {_:user|db}={_} {level}:  {message}'
  - '{time:2027-01-02}:{client}({_:number}):{_:word}@{_:word}@{_:word}:[{pid:number}]:{level}:  {message}'
  - '{time:2027-01-02}:{client}({_:number}):{user}@{database}:[{pid:number}]:{level}:  {message}'
  - '{time:2027-01-02}:{client:text}:{user}@{database}:[{pid:number}]:{level}:  {message}'
  - '{time:2027-01-02} [{pid:number}-{_:number}] {user:word}@{database:word} {level}:  {message}'
  - '< {time:2027-01-02} >{_: |}{level}:  {message}'
  - '{time:2027-01-02}-{_:word}.{_:word}-{level}:  {message}'
  # Any other prefix that begins with the time.
  - layout: '{time:2027-01-02} {level}:  {message}'
    common: true
  - layout: '{time:2027-01-02} [{pid:number}{_:]|-}{_} {level}:  {message}'
    common: true
  - layout: '{time:2027-01-02} {_} {level}:  {message}'
    common: true
continuations:
  - '{time:2027-01-02} [{pid:number}] {_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT}:  {message}'
  - '{time:2027-01-02} [{pid:number}] {user:word}@{database:word} {_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT}:  {message}'
  - '{time:2027-01-02}:{_}:[{pid:number}]:{_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT}:  {message}'
  - '{time:2027-01-02}-{_:word}-{_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT}:  {message}'
  - '{time:2027-01-02} {_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT|BACKTRACE|DETALLE|DETALHE|DICA|COMANDO|DÉTAIL|DETTAGLI|詳細|დეტალები|상세정보|ПОДРОБНОСТИ|DETALJ|ВІДОМОСТІ|详情|詳情|TIPP|ASTUCE |SUGGERIMENTO|ヒント|მინიშნება|힌트|ПОДСКАЗКА|TIPS|УКАЗІВКА|提示|ANFRAGE|CONSULTA|REQUÊTE |問い合わせ|მოთხოვნა|쿼리|ЗАПРОС|FRÅGA|ЗАПИТ|查询|查詢|ZUSAMMENHANG|CONTEXTO|CONTEXTE |CONTESTO|文脈|კონტექსტი|내용|КОНТЕКСТ|KONTEXT|上下文|ANWEISUNG|SENTENCIA|INSTRUCTION |ISTRUZIONE|文|ოპერატორი|명령 구문|ОПЕРАТОР|SATS|ІНСТРУКЦІЯ|语句|陳述式}:  {message}'
  - '{time:2027-01-02} {_} {_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT|BACKTRACE|DETALLE|DETALHE|DICA|COMANDO|DÉTAIL|DETTAGLI|詳細|დეტალები|상세정보|ПОДРОБНОСТИ|DETALJ|ВІДОМОСТІ|详情|詳情|TIPP|ASTUCE |SUGGERIMENTO|ヒント|მინიშნება|힌트|ПОДСКАЗКА|TIPS|УКАЗІВКА|提示|ANFRAGE|CONSULTA|REQUÊTE |問い合わせ|მოთხოვნა|쿼리|ЗАПРОС|FRÅGA|ЗАПИТ|查询|查詢|ZUSAMMENHANG|CONTEXTO|CONTEXTE |CONTESTO|文脈|კონტექსტი|내용|КОНТЕКСТ|KONTEXT|上下文|ANWEISUNG|SENTENCIA|INSTRUCTION |ISTRUZIONE|文|ოპერატორი|명령 구문|ОПЕРАТОР|SATS|ІНСТРУКЦІЯ|语句|陳述式}:  {message}'
  - '< {time:2027-01-02} >{_: |}{_:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT}:  {message}'
fields:
  - 'LOG:  {_:00000: |}duration: {duration:ms} ms'
  - 'LOG:  {_:00000: |}duration: {_:number} ms  {_:statement|execute|bind|parse}{_}: {statement:lines}'
  - 'LOG:  {_:00000: |}{_:statement|execute}{_}: {statement:lines}'
  - 'STATEMENT:  {statement:lines}'
  - 'ANWEISUNG:  {statement:lines}'
  - 'COMANDO:  {statement:lines}'
  - 'SENTENCIA:  {statement:lines}'
  - 'INSTRUCTION :  {statement:lines}'
  - 'ISTRUZIONE:  {statement:lines}'
  - '文:  {statement:lines}'
  - 'ოპერატორი:  {statement:lines}'
  - '명령 구문:  {statement:lines}'
  - 'ОПЕРАТОР:  {statement:lines}'
  - 'SATS:  {statement:lines}'
  - 'ІНСТРУКЦІЯ:  {statement:lines}'
  - '语句:  {statement:lines}'
  - '陳述式:  {statement:lines}'
  - ':  {_:00000: |}{_:Dauer: |duración: |duração: |durée : |durata: |期間: |ხანგრძლივობა: |실행시간: |продолжительность: |varaktighet |тривалість: |耗时: |持續時間: |varaktighet: |수행시간: }{duration:ms} {_:ms|ミリ秒|მწმ|мс|毫秒}'
  - ':  {_:00000: |}{_:Dauer: |duración: |duração: |durée : |durata: |期間: |ხანგრძლივობა: |실행시간: |продолжительность: |varaktighet |тривалість: |耗时: |持續時間: |varaktighet: |수행시간: }{_:number} {_:ms|ミリ秒|მწმ|мс|毫秒}{_:,| }{_}: {statement:lines}'
  - ':  {_:00000: |}{_:Anweisung|sentencia|comando|instruction |istruzione|文|ოპერატორი|명령 구문|оператор|sats|语句|陳述式}: {statement:lines}'
  - ':  {_:00000: |}{_:Ausführen|ejecutar|executar|exécute|esecuzione di|実行|გაშვება|쿼리실행|выполнение|kör|виконувати|执行|執行} {_}: {statement:lines}'
  # A client chooses the names of its application and database, which may imitate other keys.
  - 'client={_},client={_:word} {_:level}:  {client:|}'
  - 'host={_},client={_:word} {_:level}:  {client:|}'
  - 'user={_},user={_} {_:level}:  {user:|}'
  # The prefix ends at the first colon that two spaces follow. A statement cannot set these fields.
  - regex: '\A(?:[^:\n]|:[^ \n]|: [^ \n])*?(?::? \[?|[,\[])user=(?P<user>[^=:\n]*?),\w+='
  - regex: '\A(?:[^:\n]|:[^ \n]|: [^ \n])*?(?::? \[?|[,\[])user=(?P<user>\[[^\]\s]*\]|[^,\s\]]*)'
  - regex: '\A(?:[^:\n]|:[^ \n]|: [^ \n])*?(?::? \[?|[,\[])db=(?P<database>\[[^\]\s]*\]|[^,\s\]]*)'
  - regex: '\A(?:[^:\n]|:[^ \n]|: [^ \n])*?(?::? \[?|[,\[])(?:client|host)=(?P<client>\[[^\]\s]*\]|[^,\s\]]*)'
  - regex: '\A\S+ \S+ (?:\S+ (?:\[[\d-]+\]:? )*|\S+\(\d+\):)(?P<user>[^\s=:]+)@(?P<database>[^@\s:]+)[ :]'
  - regex: '\A(?:[^:\n]|:[^ \n]|: [^ \n])*:  (?:\w{5}: )?\w+ authentication failed for user "(?P<user>.*)"\r?(?:\n|\z)'
  - regex: '\A(?:[^:\n]|:[^ \n]|: [^ \n])*:  (?:\w{5}: )?(?:(?:replication )?connection authorized:|disconnection: session time: \S+) user=(?P<user>.*?)(?: database=| application_name=| SSL|\s*$)'
  - regex: '\A(?:[^:\n]|:[^ \n]|: [^ \n])*:  (?:\w{5}: )?(?:connection received: host=|no pg_hba.conf entry for host ")(?P<client>[^"\s]*)(?:", user "(?P<user>[^"]*)", database "(?P<database>[^"]*)"[^"\n]*$)?'
# These words are from PostgreSQL's own message catalogues.
levels: {
  WARNUNG: warn, HINWEIS: info, FEHLER: error, PANIK: fatal,
  DEPURAÇÃO: debug, AVISO: warn, NOTA: info, ERRO: error, PÂNICO: fatal,
  ATTENTION: warn, ERREUR: error,
  ATTENZIONE: warn, NOTIFICA: info, ERRORE: error, FATALE: fatal, PANICO: fatal,
  გამართვა: debug, ჟურნალი: info, ინფორმაცია: info, გაფრთხილება: warn, შეცდომა: error, ფატალური: fatal, პანიკა: fatal,
  디버그: debug, 로그: info, 정보: info, 경고: warn, 알림: info, 오류: error, 치명적오류: fatal, 손상: fatal,
  ОТЛАДКА: debug, СООБЩЕНИЕ: info, ИНФОРМАЦИЯ: info, ПРЕДУПРЕЖДЕНИЕ: warn, ЗАМЕЧАНИЕ: info, ОШИБКА: error, ВАЖНО: fatal, ПАНИКА: fatal,
  LOGG: info, VARNING: warn, NOTIS: info, FEL: error, FATALT: fatal,
  НАЛАГОДЖЕННЯ: debug, ЗАПИСУВАННЯ: info, ІНФОРМАЦІЯ: info, ПОПЕРЕДЖЕННЯ: warn, ПОВІДОМЛЕННЯ: info, ПОМИЛКА: error, ФАТАЛЬНО: fatal, ПАНІКА: fatal,
  调试: debug, 日志: info, 信息: info, 警告: warn, 注意: info, 错误: error, 致命错误: fatal, 灾难性错误: fatal,
  除錯: debug, 日誌: info, 資訊: info, 錯誤: error, 致命錯誤: fatal, 嚴重錯誤: fatal}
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
  - text: '2027-01-02 12:46:22 UTC [7]: [3-1] db=orders,user=shop LOG:  duration: 1500.2 ms  statement: select 1'
    expect: {user: shop, database: orders, duration: 1500.2ms}
  - text: '2027-01-02 12:46:22 UTC-682db34a.5b4-ERROR:  division by zero'
    expect: {level: error, message: division by zero}
  - text: |
      2027-01-02 12:46:22.120 CET [702] shop@orders FEHLER:  Division durch Null
      2027-01-02 12:46:22.120 CET [702] shop@orders ANWEISUNG:  select 1/0
    expect: {level: error, statement: select 1/0}
