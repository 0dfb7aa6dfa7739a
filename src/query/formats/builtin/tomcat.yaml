name: tomcat
description: The logs of Apache Tomcat, such as catalina.out
service: tomcat
hints: [tomcat, catalina]
entries:
  - '{time:02-Jan-2027} {_:level} [{thread}] {logger:word} {message}'
  - layout: 'Exception in thread "{thread}" {message}'
    common: true
samples:
  - text: |
      02-Jan-2027 12:45:58.947 SEVERE [http-nio-8080-exec-7] org.apache.catalina.core.StandardWrapperValve.invoke Servlet.service() for servlet [jsp] threw exception

      1: <% String s = null; s.length(); %>
      Stacktrace:] with root cause
      	java.lang.NullPointerException: Cannot invoke "String.length()" because "s" is null
      		at org.apache.jsp.order_jsp._jspService(order_jsp.java:121)
    expect: {thread: http-nio-8080-exec-7, logger: org.apache.catalina.core.StandardWrapperValve.invoke}
