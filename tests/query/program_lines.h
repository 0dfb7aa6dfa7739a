// Contains the request lines of web frameworks, lines of other programs with their levels, and
// ordinary lines that only resemble them.
#pragma once

#include <string_view>

namespace oklog::test {

// Each line is followed by an indented line with all the fields that it must have.
inline constexpr std::string_view request_table = R"table(
INFO:     10.0.0.7:5555 - "GET /pay HTTP/1.1" 500 Internal Server Error
  client=10.0.0.7 method=GET path=/pay protocol=HTTP/1.1 status=500 level=info
INFO:     [::1]:5555 - "POST /pay?a HTTP/1.1" 201 Created
  client=::1 method=POST path=/pay?a protocol=HTTP/1.1 status=201 level=info
[30/Dec/2026 06:10:08] "GET /pay HTTP/1.1" 500 145
  method=GET path=/pay protocol=HTTP/1.1 status=500 bytes=145 level=error
::1 - - [Wed, 30 Dec 2026 06:10:08 GMT] "PUT /pay HTTP/1.1" 204 -
  method=PUT path=/pay protocol=HTTP/1.1 status=204
[2026-12-30 06:10:08 +0000] [7] [INFO] ::1 - - [30/Dec/2026:06:10:08 +0000] "GET / 1.1" 404 12
  method=GET path=/ protocol=1.1 status=404 bytes=12 level=info
127.0.0.1 -  30/Dec/2026:06:10:08 +0000 "GET /index.php" 502
  method=GET path=/index.php status=502 level=error
2026/12/30 06:10:08 "GET http://shop:3333/pay HTTP/1.1" from 127.0.0.1:5555 - 200 12B in 1.2ms
  method=GET path=/pay protocol=HTTP/1.1 client=127.0.0.1 status=200 bytes=12
[GIN] 2026/12/30 - 06:10:08 | 500 |    1.204ms |      10.0.0.7 | POST     "/pay"
  status=500 client=10.0.0.7 method=POST path=/pay level=error
[GIN] 2026/12/30 - 06:10:08 | 200 |    41.5µs |             ::1 | DELETE   "/pay/7"
  status=200 client=::1 method=DELETE path=/pay/7
06:10:08 | 404 |     1.2ms | 127.0.0.1 | GET | /pay | Cannot GET /pay
  status=404 client=127.0.0.1 method=GET path=/pay
GET /pay 500 12.345 ms - 21
  method=GET path=/pay status=500 total_ms=12.345 bytes=21 level=error
GET /pay 304 512.3 ms - -
  method=GET path=/pay status=304 total_ms=512.3
GET /pay 200 503 - 12.345 ms
  method=GET path=/pay status=200 bytes=503 total_ms=12.345
::ffff:10.0.0.7 - GET /pay HTTP/1.1 200 21 - 1.5 ms
  client=::ffff:10.0.0.7 method=GET path=/pay protocol=HTTP/1.1 status=200 bytes=21 total_ms=1.5
Dec 30 06:10:08 web1 shop[7]: GET /pay 200 1.5 ms - 21
  host=web1 app=shop pid=7 method=GET path=/pay status=200 total_ms=1.5 bytes=21
--> GET /pay 503 12ms 21b
  method=GET path=/pay status=503 level=error
GET /pay 200 in 12ms
  method=GET path=/pay status=200
[2026-12-30 06:10:08.123] http: GET /pay (512 ms) 200
  method=GET path=/pay total_ms=512 status=200
HTTP GET /pay 500 [0.01, 127.0.0.1:5555]
  method=GET path=/pay status=500 client=127.0.0.1 level=error
[E 261230 06:10:08 web:2344] 500 GET /pay (10.0.0.7) 12.34ms
  status=500 method=GET path=/pay client=10.0.0.7 total_ms=12.34 level=error
[Wed Dec 30 06:10:08 2026] 127.0.0.1:5555 [404]: GET /pay - No such file or directory
  client=127.0.0.1 status=404 method=GET path=/pay
[06:10:08 INF] HTTP GET /pay responded 200 in 12.3456 ms
  method=GET path=/pay status=200 total_ms=12.3456 level=info
Request finished HTTP/1.1 GET http://shop:5000/pay - 500 - text/plain 12.3ms
  protocol=HTTP/1.1 method=GET path=/pay status=500 level=error
Request finished HTTP/1.1 POST http://shop:5000/pay application/json 512 - 201 - - 12.3ms
  protocol=HTTP/1.1 method=POST path=/pay status=201
router: completed GET /pay for 10.0.0.7:5555, 200 OK in 1.2ms
  method=GET path=/pay client=10.0.0.7 status=200
1798611008.123    245 10.0.0.7 TCP_MISS/503 4012 GET http://shop.example/ - HIER_NONE/- text/html
  total_ms=245 client=10.0.0.7 status=503 bytes=4012 method=GET path=/ level=error
1798611008.123    545 10.0.0.7 TCP_TUNNEL/200 4012 CONNECT shop.example:443 - HIER_NONE/- -
  total_ms=545 client=10.0.0.7 status=200 bytes=4012 method=CONNECT
[Wed Dec 30 06:10:08 2026] GET /pay => generated 145 bytes in 12 msecs (HTTP/1.1 500) 2 headers
  method=GET path=/pay bytes=145 total_ms=12 protocol=HTTP/1.1 status=500 level=error
Completed 500 Internal Server Error in 12ms (ActiveRecord: 1.2ms)
  status=500 level=error
I, [2026-12-30T06:10:08.123456 #7]  INFO -- : [4f1c] Completed 200 OK in 512ms
  status=200 level=info
06:10:08.123 [info] Sent 404 in 412µs
  status=404 level=info
)table";

inline constexpr std::string_view program_table = R"table(
error [1798611008] unbound[812:0] error: could not open socket
info Dec 30 06:10:08 unbound[812:0] notice: init module 0: validator
info 30-Dec-2026 06:10:08.123 queries: info: client 10.0.0.7#5555: query
error Dec 30 06:10:08 mx dovecot: imap(bob)<7><abc>: Error: open() failed
info Dec 30 06:10:08 imap-login: Info: Login
error Wed Dec 30 06:10:08 2026 : Error: Ignoring request
error 2026-12-30 06:10:08.123+0000: 123: error : virNetSocketReadWire:1 : End of file
error 2026-12-30 06:10:08.12 spid51      Error: 18456, Severity: 14, State: 8.
error E261230 06:10:08.123456 412 server/init.go:12 [n1] 5  disk stall detected
warn 2026-12-30T06:10:08.123Z stderr F W261230 06:10:08.123456 412 kv/store.go:12 slow
error Dec 30 06:10:08.123: %LINK-3-UPDOWN: Interface Gi0/1, changed state to down
info 000123: *Mar  1 18:46:11.123 UTC: %SYS-5-CONFIG_I: Configured from console
warn Dec 30 2026 06:10:08 fw1 : %ASA-4-106023: Deny tcp
debug 2026 Dec 30 06:10:08 nx1 %ETHPORT-7-IF_UP: up
error RP/0/RSP0/CPU0:Dec 30 06:10:08.123 UTC: ifmgr[200]: %PKT_INFRA-LINK-3-UPDOWN : down
warn Dec 30 2026 06:10:08 HUAWEI %%01IFNET/4/LINK_STATE(l)[0]:down
error 2026-12-30T06:10:08.123+0000 E  STORAGE  [initandlisten] gone
warn 2026-12-30 06:10:08.123456: W tensorflow/core/util.cc:12] slow
error [12/30/26 6:10:08:123 UTC] 0000001a webapp        E com.ibm.ws.Foo SRVE0293E: gone
error [#|2026-12-30T06:10:08.123+0000|SEVERE|glassfish|javax|gone|#]
fatal 2026-12-30 06:10:08,123 CRIT Supervisor is running as root
error E/ActivityManager( 123): gone
debug 12-30 06:10:08.123 D/Wifi    ( 123): scan
error =ERROR REPORT==== 30-Dec-2026::06:10:08.123456 ===
error =CRASH REPORT==== 30-Dec-2026::06:10:08 ===
error Wed Dec 30 06:10:08 2026 daemon.err dnsmasq[7]: gone
info Dec 30 06:10:08 box user.info kernel: up
error [1234:5678:1230/061008.123456:ERROR:gpu_init.cc(12)] gone
fatal (gnome-shell:123): GLib-GObject-CRITICAL **: 06:10:08.123: gone
error [    12.345] (EE) Failed to load module
error error[E0382]: borrow of moved value
error E (1234) wifi: gone
error E[2026-12-30|06:10:08.123] gone
fatal [2026-12-30 06:10:08 +0000] critical/ApiListener: gone
error 2026-12-30T06:10:08.123Z error vpxd[123] [Originator@6876 sub=Default] gone
error at=error code=H12
warn msg=slow log_level=WARNING
)table";

inline constexpr std::string_view ordinary_table = R"table(
GET /pay 500
GET /pay 500 ms
GET /pay took 500 ms
GET /pay 500 rows
GET /pay 999 12ms
retrying "GET /pay" 500 times
TARGET /pay 500 12ms
upstream timed out, request: "GET /pay HTTP/1.1", upstream: 503
500 GET /pay requests were sent
Completed 500 jobs in 12ms
Completed 500 in 12ms
the import has Completed 500 Orders in 12ms
Sent 500 in 12ms
copied /var/a to /var/b 500 12ms
10:00:00 jobs[7] error: 0, warning: 2
10:00:00 connection reset by peer: error: ignored
usage: info: prints the version
2026-12-30 06:10:08 CET DETAIL: error: is a value
E261230 is the part number of the pump
I/O (5): retried
A/B test( 12): started
disk is 80 %FULL
%2F-3-x
10:00:00 I AM here
10:00:00 mail.example.com accepted
10:00:00 opened info/Readme
water log_level=high
)table";

}  // namespace oklog::test
