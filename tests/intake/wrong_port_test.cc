#include "oklog/intake/wrong_port.h"

#include <catch2/catch.hpp>
#include <cstddef>
#include <string>

namespace oklog::intake {
namespace {

TEST_CASE("wrong port: no part of a browser's request is mistaken for log lines") {
  for (const char* header : {"Origin: null", "sec-fetch-site: none", "User-Agent: Mozilla/5.0"}) {
    const std::string head = "POST /a?b HTTP/1.1\r\nHost: n1\r\n" + std::string(header) + "\r\n";
    for (std::size_t size = 0; size < head.size(); ++size) {
      CAPTURE(header, size);
      CHECK(check_for_browser(head.substr(0, size)) ==
            (size <= head.find('\n') ? browser_verdict::unfinished_line
                                     : browser_verdict::unfinished_headers));
    }
    CHECK(check_for_browser(head) == browser_verdict::yes);
  }
}

TEST_CASE("wrong port: logged requests and requests from curl do not come from a browser") {
  for (const char* text : {"GET /tea HTTP/1.1\n", "GET /tea 200", "GET tea", "GETS", "\n",
                           "GET /tea HTTP/1.1\r\nGET /cup HTTP/1.1\r\n",
                           "GET /tea HTTP/1.1\nHost: n1\nOrigin: null\n",
                           "POST / HTTP/1.1\r\nHost: n\r\nUser-Agent: curl\r\n\r\nOrigin: x\r\n"}) {
    CAPTURE(text);
    CHECK(check_for_browser(text) == browser_verdict::no);
  }
}

TEST_CASE("wrong port: a long URL does not hide a request from the syslog port") {
  CHECK(is_http_request("POST /" + std::string(1000, 'a')));
  CHECK_FALSE(is_http_request("POST /" + std::string(1000, 'a') + " 200\n"));
  CHECK_FALSE(is_http_request("POST /tea"));
}

}  // namespace
}  // namespace oklog::intake
