name: spring-boot
description: The default format of Spring Boot 1 to 3, with or without tracing
entries:
  - '{time} {_:level} {pid:number} --- [{thread}] {logger:word} : {message}'
  # Later versions add the application's name, and tracing adds the IDs of the trace and the span.
  - '{time} {_:level} {pid:number} --- {_}] {logger:word} : {message}'
  - '{time} {_:level} [{_}] {pid:number} --- {_}] {logger:word} : {message}'
  - '{time} {_:level} --- {_}] {logger:word} : {message}'
  - layout: 'Exception in thread "{thread}" {message}'
    common: true
fields:
  # The thread is in the last brackets, unless they hold the IDs or the spaces that replace them.
  - regex: '\A.*? --- (?:\[[^\]\n]*\] )*?\[(?P<thread>(?:[^\[\]\n]|\[[^\]\n]*\])*)\] (?:\[(?: *|[0-9a-f]{16,}-[0-9a-f]{16})\] )?[^\[\s]'
samples:
  - text: '2027-01-02 12:00:00.123  INFO 1 --- [           main] o.s.b.w.embedded.tomcat.TomcatWebServer  : Tomcat started on port(s): 8080 (http)'
    expect: {thread: main, logger: o.s.b.w.embedded.tomcat.TomcatWebServer, message: 'Tomcat started on port(s): 8080 (http)'}
  - text: |
      2027-01-02T12:00:00.123+01:00 ERROR 4711 --- [shop] [nio-8080-exec-1] com.shop.PayController                   : Payment failed

      java.lang.IllegalStateException: the card was declined
      	at com.shop.PayController.pay(PayController.java:31) ~[classes/:na]
    expect: {thread: nio-8080-exec-1, logger: com.shop.PayController, message: Payment failed}
  - text: '2027-01-02 12:00:00.123  WARN [shop,4bf92f3577b34da6,00f067aa0ba902b7] 1 --- [io-8080-exec-10] com.shop.Stock : Only 3 left'
    expect: {thread: io-8080-exec-10, logger: com.shop.Stock}
  - text: '2027-01-02T12:00:00.123Z ERROR 1 --- [nio-8080-exec-1] [4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7] com.shop.Pay : Payment failed'
    expect: {thread: nio-8080-exec-1, logger: com.shop.Pay}
