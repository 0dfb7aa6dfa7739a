// Contains lines with more than one level, or with a level that is merely quoted. Each line is
// preceded by its level under the current rules and under version 4, where "-" means no level.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "oklog/base/text.h"

namespace oklog::test {

// An arrow represents a tab, and a pilcrow represents a line feed.
inline constexpr std::string_view quoted_level_table = R"table(
# A header takes precedence over its message.
info error 2026-12-30 12:00:01.100 GMT [650] a@b LOG:  statement: update t set level='error'
error info 2026-12-30 12:00:02.100 GMT [651] a@b ERROR:  job 7 with level=info cannot be queued
error info 2026-12-30 12:00:02 UTC [7]: [1-1] user=a,db=b ERROR:  no job with level=info
error info ERROR:  no job with level=info
warn fatal 2026-12-30T12:00:00.1Z 8 [Warning] [MY-010055] [Server] rule severity=critical
error debug 2026/12/30 12:00:00 [error] 7#7: *1 upstream sent {"level":"debug"}
warn info [Wed Dec 30 12:00:00.1 2026] [php:warn] [pid 7] bad value level=info
info error 2026-12-30 12:00:00,120 - shop - INFO - changed level=error
info error INFO:root:got {'level': 'error'}
info error INFO:root:changed level=error
info error INFO:     changed level=error
info fatal INFO saved the finding severity=critical
info debug [INFO] changed level=debug
info debug [INFO] level=debug was requested
info error 12:00:00.120 [main] INFO  c.s.Cart - reply: {"level":"ERROR"}
info error 2026-12-30T12:00:00.1Z→info→cart.go:88→saved→{"level": "error"}
info error INFO[0003] saved level=error
info error I1230 12:00:00.000111 1 a.go:41] got {"level":"error"}
info error I, [2026-12-30T12:00:00.1 #7]  INFO -- : saved level=error
info error [2026-12-30 12:00:00] app.INFO: saved {"level":"error"}
info error Dec 30 12:00:00 web1 shop[7]: INFO saved level=error
# The first level of a logfmt message is its own.
info debug time=2026-12-30T12:00:00Z level=INFO msg="changed" level=debug
info fatal level=info msg=finding severity=critical
info error level=info msg=reply {"level":"error"}
info info time="2026-12-30 12:00:00" msg="got ERROR from x" level=info
error error level=error something went wrong
error error msg=Something went wrong level=error user=John Smith
error error Dec 30 12:00:00 web1 shop[7]: level=error msg=gone
error error 2026/12/30 12:00:00 payment failed, level=error, user=7
error error payment failed level=error¶→at Cart.pay(Cart.java:7)
# A quoted level does not count, even if the line has no other.
- error 2026-12-30 12:00:01 GMT [650] a@b STATEMENT:  update t set level='error'
- error 2026-12-30T12:00:00.1Z→8 Query→select * from t where level='error' limit 1
- error 2026/12/30 12:00:00 the bank replied {"level":"error"}
- error the bank replied {"level":"error"} after 3 tries
- debug the user set level=debug for one module
- debug starting with log_level=debug on port 80
- error 银行拒绝 {"level":"error"}
error info 1.2.3.4 - - [30/Dec/2026:12:00:00 +0000] "POST /a HTTP/1.1" 502 5 {"level":"info"}
# A prefix does not turn JSON into a quotation.
error error 2026-12-30T12:00:00.1Z stdout F {"level":"error"}
error error Dec 30 12:00:00 web1 shop[7]: {"level":"error"}
error error 2026-12-30 12:00:00 UTC web | {"level":"error"}
error error shop cart-0 server {"time":"12:00:00","level":"error"}
error error {"level":"error"} pid=7
# Inputs append the level that a library sent.
error info the bank refused with level=error {"code":17,"level":"info"}
error info reply: level=ERROR logger=shop {"level":"info"}
error info {"level":"info"} was rejected level=error
info info saved the finding level=info {"a":1}
info fatal saved the finding level=info severity=critical
error error Note: payment failed level=error
error info Note: payment failed sent_level=error
error error Note: payment failed severity=ERROR
info info Error: none found level=info
warn warn DEBUG mode is enabled level=warn
warn warn ALERT: disk almost full level=warn
error error level=debug is not allowed level=error
info info 3 ERROR lines found level=info
info error order paid level=info severity_text=Information level=error
info error order paid level=info severity_number=10 user=7 level=error
error error changed level=debug level=error severity_text=Failure
# Loki's structured metadata counts if the message has no level.
warn - disk almost full detected_level=warn
error - payment failed detected_level=info severity_text=ERROR user=7
error - payment failed severity_text=ERROR detected_level=info
warn - detected_level=warn {"msg":"slow"}
error error detected_level=info {"log":"ERROR gone"}
error error ERROR gone detected_level=info
error error user=7 detected_level=info level=error
- - payment failed detected_level=unknown
- - the filter severity_text=ERROR was saved
# The level of a whole stream never overrides the application's.
error error level=info {"level":"error"}
error info level=error msg=gone level=info
error info ERROR gone level=info
error info at=error code=H12 pid=router level=info
info error I261230 06:10:08.1 1 server.go:7 started level=error
error info <30>Dec 30 12:00:00 web1 shop[7]: ERROR gone
info error <27>Dec 30 12:00:00 web1 shop[7]: {"level":"info"}
error error <27>Dec 30 12:00:00 web1 shop[7]: gone
error info {"PRIORITY":"6","_TRANSPORT":"stdout","MESSAGE":"ERROR gone"}
info error {"PRIORITY":"3","CONTAINER_ID":"9f86","MESSAGE":"INFO started"}
error error {"PRIORITY":"3","CONTAINER_ID":"9f86","MESSAGE":"gone"}
error error {"PRIORITY":"3","MESSAGE":"Note: payment failed"}
info error {"level":3,"_container_id":"9f86","short_message":"INFO started"}
info error {"severity":"ERROR","logName":"projects/a/logs/stderr","textPayload":"INFO up"}
error info {"level":"info","stream":"stdout","log":"{\"level\":\"error\"}"}
info info {"level":"info","stream":"stdout","msg":"ERROR: none found"}
error error 2026-12-30T12:00:00.1Z→4bf9→INFO→{"level":"error"}
info info 2026-12-30T12:00:00.10+0000 [APP/PROC/WEB/0] ERR {"level":"info"}
info info Wed Dec 30 12:00:00 2026 daemon.err shop[7]: level=info msg=started
# Node.js
error - /srv/a.js:3¶  pay();¶  ^¶¶ReferenceError: pay is not defined¶    at a.js:3:3
error - TypeError: x is not a function¶    at pay (/srv/a.js:3:3)
- - called from¶    at pay (/srv/a.js:3:3)
)table";

struct quoted_level_line {
  std::string_view level;  // This and `earlier` are empty if the line has no level.
  std::string_view earlier;
  std::string text;
};

inline std::vector<quoted_level_line> quoted_level_lines() {
  std::vector<quoted_level_line> all;
  for (std::string_view row : split(trim(quoted_level_table), '\n')) {
    if (row.starts_with('#')) continue;
    const std::string_view level = trim(take_until(row, ' '), "-");
    const std::string_view earlier = trim(take_until(row, ' '), "-");
    std::string text(row);
    for (const auto& [mark, meant] : {std::pair<std::string_view, char>("→", '\t'), {"¶", '\n'}}) {
      while (text.find(mark) != text.npos) text.replace(text.find(mark), mark.size(), 1, meant);
    }
    all.push_back({level, earlier, std::move(text)});
  }
  return all;
}

}  // namespace oklog::test
