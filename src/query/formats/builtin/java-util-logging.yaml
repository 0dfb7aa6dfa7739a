name: java-util-logging
description: The default format of java.util.logging, which has two lines for each message
entries:
  - "{time:Jan 02, 2027} {logger:word} {method_name:word}\n{level}: {message}"
  - "{time:Jan 02, 2027} {logger:word}\n{level}: {message}"
  - "{time:Jan 02, 2027} {logger:word} {method_name:word}\n{level:AM FEINSTEN|PLUS PRÉCIS|LE PLUS PRÉCIS|MUY DETALLADO|MÁS DETALLADO|MAIS DETALHADO|O MAIS DETALHADO|보다 미세|가장 미세}: {message}"
  - layout: 'Exception in thread "{thread}" {message}'
    common: true
# These words are from OpenJDK's own translations.
levels: {
  SCHWERWIEGEND: error, WARNUNG: warn, KONFIGURATION: debug, FEIN: debug, FEINER: trace, AM FEINSTEN: trace,
  GRAVE: error, AVERTISSEMENT: warn, INFOS: info, PRÉCIS: debug, PLUS PRÉCIS: trace, LE PLUS PRÉCIS: trace,
  ADVERTENCIA: warn, INFORMACIÓN: info, CONFIGURAR: debug, DETALLADO: debug, MUY DETALLADO: trace, MÁS DETALLADO: trace,
  AVVERTENZA: warn, INFORMAZIONI: info, CONFIGURAZIONE: debug, BUONO: debug, MIGLIORE: trace, OTTIMALE: trace,
  ADVERTÊNCIA: warn, INFORMAÇÕES: info, CONFIGURAÇÃO: debug, DETALHADO: debug, MAIS DETALHADO: trace, O MAIS DETALHADO: trace,
  ALLVARLIG: error, VARNING: warn, KONFIG: debug, FIN: debug, FINARE: trace, FINASTE: trace,
  重大: error, 警告: warn, 情報: info, 構成: debug, 普通: debug, 詳細: debug, 最も詳細: trace,
  심각: error, 경고: warn, 정보: info, 구성: debug, 미세: debug, 보다 미세: trace, 가장 미세: trace,
  严重: error, 信息: info, 配置: debug, 详细: debug, 较详细: trace, 非常详细: trace,
  嚴重: error, 資訊: info, 組態: debug, 較詳細: trace, 最詳細: trace}
samples:
  - text: |
      Jan 02, 2027 7:01:22 AM com.shop.Billing main
      SEVERE: Posting failed
      java.lang.IllegalStateException: ledger is unreachable
      	at com.shop.Billing.post(Billing.java:4)
    expect: {level: error, logger: com.shop.Billing, message: Posting failed}
  - text: |
      janv. 02, 2027 3:31:55 P.M. com.shop.Billing main
      AVERTISSEMENT: Le grand livre est lent
    expect: {time: 'janv. 02, 2027 3:31:55 P.M.', level: warn, logger: com.shop.Billing}
