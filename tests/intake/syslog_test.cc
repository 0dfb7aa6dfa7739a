#include "oklog/intake/syslog.h"

#include <catch2/catch.hpp>

#include "intake/taken.h"

namespace oklog::intake {
namespace {

constexpr std::int64_t syslog_now_ms = 1'797'822'400'000;  // 2026-12-21T03:06:40Z

taken_record read_one(syslog_reader& reader, const std::string& message,
                      std::int64_t now_ms = syslog_now_ms) {
  delivery_options terms = test_terms();
  terms.now_ms = static_cast<std::uint64_t>(now_ms);
  terms.since_ms = 1;  // Accept timestamps of any age.
  terms.latest_ms = terms.now_ms + 300'000;
  delivery to(std::move(terms));
  reader.begin(to, "10.0.0.1", from_unix_ms(now_ms));
  reader.read(message);
  auto all = take_all(to);
  REQUIRE(all.size() == 1);
  return all[0];
}

std::int64_t unix_ms_of(const taken_record& r) {
  return static_cast<std::int64_t>(r.id.ms());
}

taken_record read_one(const std::string& message) {
  syslog_reader reader;
  return read_one(reader, message);
}

struct example {
  std::string message;
  std::string text;
  std::string labels = "host=10.0.0.1";
  std::int64_t ago_ms = 0;
};

void check(const std::vector<example>& all) {
  for (const example& e : all) {
    INFO(e.message);
    const taken_record r = read_one(e.message);
    CHECK(r.text == e.text);
    CHECK(r.labels == e.labels);
    CHECK(syslog_now_ms - unix_ms_of(r) == e.ago_ms);
  }
}

}  // namespace

TEST_CASE("syslog: RFC 5424 messages are parsed with and without their optional parts") {
  const std::string sshd = "app=sshd host=web1 source=sshd";
  check({
      {"<38>1 2026-12-21T03:05:07.250001Z web1 sshd 812 - - Accepted key",
       "Accepted key pid=812 level=info", sshd, 92'750},
      {"<35>1 2026-12-21T04:05:07+01:00 web1 sshd - ID47 [a@1 n=\"q \\\"x\\\" \\]\" m=\"3\"][b "
       "o=\"\"] "
       "\xEF\xBB\xBF"
       "Gone",
       "Gone msgid=ID47 a@1.n=\"q \\\"x\\\" ]\" a@1.m=3 b.o=\"\" level=error", sshd, 92'001},
      {"<13>1 - - - - - -", "level=info"},
      {"<13>1 - - - - - - ", "level=info"},
      {"<13>1 - web1 - - - [timeQuality tzKnown=\"1\"][meta sequenceId=\"7\"] hello",
       "hello level=info", "host=web1"},
      {"<13>1 - web1 - - -  by rsyslog", "by rsyslog level=info", "host=web1"},
      {"<13>1 - web1 - - -     at x.y", "    at x.y level=info", "host=web1"},
      {"<13>1 - web1 - - - [broken x=\"1 hello", "[broken x=\"1 hello level=info", "host=web1"},
  });
}

TEST_CASE("syslog: RFC 3164 messages from programs, Docker and other machines are parsed") {
  const std::string cron = "app=CRON host=web1 source=CRON";
  check({
      {"<78>Dec 21 03:06:40 web1 CRON[99]: (root) CMD (true)",
       "(root) CMD (true) pid=99 level=info", cron},
      {"<78>2026-12-21T03:06:39.5+00:00 web1 CRON[99]: x", "x pid=99 level=info", cron, 500},
      {"<30>Dec 21 03:06:40 9f86d081884c[1234]: {\"level\":\"error\"}", "{\"level\":\"error\"}",
       "app=9f86d081884c host=10.0.0.1 source=9f86d081884c"},
      {"<13>Dec  1 03:06:40 web1 su: 'su root' failed", "'su root' failed level=info",
       "app=su host=web1 source=su", 20LL * 86'400'000 - 999},
      {"<13>Dec 21 03:06:40 web1 no tag here", "no tag here level=info", "host=web1"},
      {"<13>Dec 21 03:06:40 WARNING: hot", "WARNING: hot"},
      {"<11>hello world", "hello world level=error"},
      {"<11>cron[7]: done", "done pid=7 level=error", "app=cron host=10.0.0.1 source=cron"},
      {"<13>Dec 21 03:06:40 fe80::1 a: b", "b level=info", "app=a host=fe80::1 source=a"},
  });
}

TEST_CASE("syslog: messages from network devices are parsed") {
  const std::string text = "%SYS-5-CONFIG_I: Configured from console";
  check({
      {"<189>123: Dec 21 03:06:40.000: " + text, text + " sequence=123 level=info"},
      {"<189>123: *Mar  1 00:00:07.001: " + text, text + " sequence=123 level=info"},
      {"<189>45: core1: Dec 21 03:06:39.500 UTC: " + text, text + " sequence=45 level=info",
       "host=core1", 500},
      {"<189>: 2026 Dec 21 03:06:39.500 UTC: " + text, text + " level=info", "host=10.0.0.1", 500},
      {"<166>Dec 21 2026 03:06:40 fw1 : %ASA-6-302013: Built", "%ASA-6-302013: Built level=info",
       "host=fw1"},
      {"<166>Dec 21 2026 03:06:40: %ASA-6-302013: Built", "%ASA-6-302013: Built level=info"},
      {"<188>Dec 21 03:06:40 2026 SW-HP01 %%10WEB/4/LOGIN: admin",
       "%%10WEB/4/LOGIN: admin level=warn", "host=SW-HP01"},
      {"<141>Dec 21 03:06:40 2026 ap7 cli[2242]: up", "up pid=2242 level=info",
       "app=cli host=ap7 source=cli"},
      {"<189>Dec 21 03:06:39.500 NewYork: " + text, text + " level=info", "host=10.0.0.1", 500},
      {"<189>Dec 21 03:06:39.500 EST5EDT: " + text, text + " level=info", "host=10.0.0.1", 500},
      {"<134>1 1797822399.500000000 MX84 flows allow src=1.2.3.4",
       "flows allow src=1.2.3.4 level=info", "host=MX84", 500},
      {"<189>date=2026-12-21 time=03:06:40 devname=\"FG\" level=\"warning\"",
       "date=2026-12-21 time=03:06:40 devname=\"FG\" level=\"warning\""},
  });
}

TEST_CASE("syslog: text that is not syslog is stored as a line, and line endings are stripped") {
  check({
      {"2026-12-21 03:00:00 ERROR x", "2026-12-21 03:00:00 ERROR x"},
      {"<192>x", "<192>x"},
      {"<13x", "<13x"},
      {"<>x", "<>x"},
      {std::string("a\r\n\0", 4), "a"},
      {"<13>Dec 21 03:06:40 web1 a: b\nc\r\n", "b\nc level=info", "app=a host=web1 source=a"},
      {"<13>Dec 32 03:06:40 web1 a: b", "b level=info", "app=a host=web1 source=a"},
  });
  syslog_reader reader;
  delivery to(test_terms());
  reader.begin(to, "10.0.0.1", from_unix_ms(syslog_now_ms));
  reader.read("\r\n");
  reader.read("");
  CHECK(to.entries() == 2);
  CHECK(take_all(to).empty());
}

TEST_CASE("syslog: the sender's time zone is inferred from its timestamps") {
  for (const char* local : {"Dec 21 04:06:40", "Dec 20 22:06:39", "Dec 21 08:36:40"}) {
    const taken_record r = read_one("<13>" + std::string(local) + " web1 a: b");
    CHECK(syslog_now_ms - unix_ms_of(r) < 1000);
  }
  syslog_reader reader;
  read_one(reader, "<13>Dec 21 08:36:40 web1 a: b");
  // A delayed message uses the same zone, whereas another machine has its own zone.
  CHECK(unix_ms_of(read_one(reader, "<13>Dec 21 08:16:40 web1 a: b")) ==
        syslog_now_ms - 1'200'000 + 999);
  CHECK(unix_ms_of(read_one(reader, "<13>Dec 21 02:46:40 web2 a: b")) ==
        syslog_now_ms - 1'200'000 + 999);
}

TEST_CASE(
    "syslog: a timestamp without a year gets the year that puts it closest to the current time") {
  constexpr std::int64_t new_year = 1'798'761'601'000;  // 2027-01-01T00:00:01Z
  syslog_reader reader;
  CHECK(unix_ms_of(read_one(reader, "<13>Dec 31 23:59:59 web1 a: b", new_year)) == new_year - 1001);
  CHECK(unix_ms_of(read_one(reader, "<13>Jan  1 00:00:01 web1 a: b", new_year)) == new_year);
}

TEST_CASE("syslog: program names that differ only by a number do not create separate streams") {
  syslog_reader reader;
  delivery to(test_terms());
  reader.begin(to, "10.0.0.1", from_unix_ms(syslog_now_ms));
  for (int i = 0; i < 10'010; ++i) {
    reader.read("<13>Dec 21 03:06:40 web1 job" + std::to_string(i) + ": x");
  }
  const auto all = take_all(to);
  REQUIRE(all.size() == 10'010);
  CHECK(all[9'999].labels == "app=job9999 host=web1 source=job9999");
  CHECK(all[10'009].labels == "host=10.0.0.1");
  CHECK(all[10'009].text == "x host=web1 app=job10009 level=info");
}

TEST_CASE("syslog: a library's severity overrides the message, but that of a stream does not") {
  const std::string head = "Dec 21 03:06:40 web1 shop: ";
  CHECK(read_one("<11>Note: failed").text == "Note: failed sent_level=error");
  CHECK(read_one("<14>Error: none found").text == "Error: none found sent_level=info");
  CHECK(read_one("<11>" + head + "Note: failed").text == "Note: failed sent_level=error");
  CHECK(read_one("<14>" + head + R"(saved this {"level":"error"})").text ==
        R"(saved this sent_level=info {"level":"error"})");
  CHECK(read_one("<11>" + head + "INFO started").text == "INFO started");
  CHECK(read_one("<27>" + head + "warning: old").text == "warning: old");
  CHECK(read_one("<30>" + head + "error: gone").text == "error: gone");
  CHECK(read_one("<13>" + head + "ERROR: gone").text == "ERROR: gone");
}

}  // namespace oklog::intake
