name: tomcat
description: The logs of Apache Tomcat, such as catalina.out
service: tomcat
hints: [tomcat, catalina]
entries:
  - '{time:02-Jan-2027} {level} [{thread}] {logger:word} {message}'
  - '{time:02-Jan-2027} {level:AM FEINSTEN|PLUS PRÉCIS|LE PLUS PRÉCIS|MUY DETALLADO|MÁS DETALLADO|MAIS DETALHADO|O MAIS DETALHADO|보다 미세|가장 미세} [{thread}] {logger:word} {message}'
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
      02-Jan-2027 12:45:58.947 SEVERE [http-nio-8080-exec-7] org.apache.catalina.core.StandardWrapperValve.invoke Servlet.service() for servlet [jsp] threw exception

      1: <% String s = null; s.length(); %>
      Stacktrace:] with root cause
      	java.lang.NullPointerException: Cannot invoke "String.length()" because "s" is null
      		at org.apache.jsp.order_jsp._jspService(order_jsp.java:121)
    expect: {thread: http-nio-8080-exec-7, logger: org.apache.catalina.core.StandardWrapperValve.invoke}
  - text: '02-Mär-2027 12:45:58.947 SCHWERWIEGEND [main] org.apache.catalina.core.StandardContext.startInternal Ein Listener wurde nicht gestartet'
    expect: {level: error, thread: main}
