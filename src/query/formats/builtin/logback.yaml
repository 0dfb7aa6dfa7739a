name: logback
description: The default format of Logback and Log4j 2, with or without a date
entries:
  - '{time} [{thread}] {_:level} {logger:word} {_:--|-} {message}'
  - layout: 'Exception in thread "{thread}" {message}'
    common: true
samples:
  - text: '12:00:00.123 [main] INFO com.shop.Billing -- Posted invoice 7'
    expect: {thread: main, logger: com.shop.Billing, message: Posted invoice 7}
  - text: |
      2027-01-02 12:00:00,123 [pool-1-thread-2] ERROR c.s.Billing - Posting failed
      java.lang.IllegalStateException: ledger is unreachable
      	at com.shop.Billing.post(Billing.java:4)
    expect: {thread: pool-1-thread-2, logger: c.s.Billing, message: Posting failed}
