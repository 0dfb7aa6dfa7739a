name: java-util-logging
description: The default format of java.util.logging, which has two lines for each message
entries:
  - "{time:Jan 02, 2027} {logger:word} {method_name:word}\n{level}: {message}"
  - "{time:Jan 02, 2027} {logger:word}\n{level}: {message}"
  - layout: 'Exception in thread "{thread}" {message}'
    common: true
samples:
  - text: |
      Jan 02, 2027 7:01:22 AM com.shop.Billing main
      SEVERE: Posting failed
      java.lang.IllegalStateException: ledger is unreachable
      	at com.shop.Billing.post(Billing.java:4)
    expect: {level: error, logger: com.shop.Billing, message: Posting failed}
