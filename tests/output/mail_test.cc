// Tests e-mail against a scripted server. mail_test.py covers TLS and authentication
// with a real one.
#include "output/mail.h"

#include <catch2/catch.hpp>
#include <map>
#include <set>

#include "oklog/base/prng.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "output/mail_message.h"
#include "output/smtp_reply.h"
#include "testing/sim/world.h"

namespace oklog::output {
namespace {

using namespace std::chrono_literals;
using mailboxes = std::vector<std::string>;

class scripted_smtp {
 public:
  struct mail {
    mailboxes to;
    std::string text;
  };

  scripted_smtp() {
    auto got = here.env().net.listen({here.ip(), 25});
    REQUIRE(got);
    listener_ = std::move(*got);
    tasks_.spawn(run());
  }
  ~scripted_smtp() {
    to_.reset();
    tasks_.stop();
    (void)world.run_until([&] { return tasks_.size() == 0; }, 1h);
  }

  result<std::string> send(const notice& n) {
    if (!to_) {
      const std::string address = "smtp://server:25/a@x.org,b@x.org,a@x.org";
      REQUIRE(check_mail(address, how));
      to_ = open_mail(there.env(), address, how);
    }
    return world.run(to_->send(std::vector<notice>(1, n)));
  }
  error failure(const notice& n) {
    const auto sent = send(n);
    REQUIRE_FALSE(sent);
    return sent.error();
  }

  sim::world world{5};
  sim::host& here = world.add_host("server");
  sim::host& there = world.add_host("oklog");
  settings how{{"smtp.from", "oklog@x.org"}, {"smtp.plain", "yes"}};
  // Each key is the start of a command, or "." for the end of a message. An empty reply means that
  // the server does not respond.
  std::map<std::string, std::string> replies{{"DATA", "354 go on"}};
  std::size_t rejected_bytes_min = SIZE_MAX;
  std::string commands;
  std::vector<mail> mails;  // This includes the messages that the server then rejected.

 private:
  std::string reply_to(const std::string& line) {
    if (in_data_ && line != ".") {
      next_.text += line + "\n";
      return "";
    }
    commands += line + "\n";
    std::string reply = "250 ok";
    for (const auto& [start, text] : replies) {
      if (line.starts_with(start)) reply = text;
    }
    if (line.starts_with("MAIL")) next_ = {};
    if (line.starts_with("RCPT") && reply.starts_with('2')) next_.to.push_back(line.substr(9, 7));
    if (in_data_ && next_.text.size() >= rejected_bytes_min) reply = "552 too much mail data";
    if (in_data_) mails.push_back(next_);
    in_data_ = reply.starts_with("354");
    return reply;
  }

  env::awaitable<void> run() {
    while (true) {
      auto got = co_await listener_->accept();
      if (!got) co_return;
      std::string out = "220 hello\r\n";
      std::string in;
      char buffer[1000];
      while (true) {
        if (!out.empty()) {
          (void)co_await (*got)->write(out);
        }
        out.clear();
        const auto n = co_await (*got)->read_some(buffer, sizeof buffer);
        if (!n || *n == 0) break;
        in.append(buffer, *n);
        for (std::size_t end = 0; (end = in.find("\r\n")) != in.npos; in.erase(0, end + 2)) {
          const std::string reply = reply_to(in.substr(0, end));
          if (!reply.empty()) out += reply + "\r\n";
        }
      }
    }
  }

  std::unique_ptr<env::listener> listener_;
  env::task_group tasks_{world.loop()};
  std::unique_ptr<notifier> to_;
  mail next_;
  bool in_data_ = false;
};

notice mail_notice(const std::string& id = "1") {
  notice n;
  n.rule = "oom";
  n.condition = "more than 0 in 5m";
  n.count = 1;
  n.lines = {"OutOfMemory\n\tat Main.java:7"};
  n.id = id;
  return n;
}

std::string mail_header(const std::string& message, const std::string& name) {
  const std::size_t at = message.find(name + ": ");
  if (at == message.npos) return "";
  const std::size_t begin = at + name.size() + 2;
  return message.substr(begin, message.find_first_of("\r\n", begin) - begin);
}

std::string formatted_mail(const notice& n, duration later = {}) {
  const mail_envelope envelope{"oklog@x.org", {"a@x.org"}};
  return mail_message(n, envelope, from_unix_ms(1'766'350'800'123) + later, 1 << 20);
}

TEST_CASE("mail: invalid addresses and settings are refused", "[output]") {
  const settings from{{"smtp.from", "oklog@x.org"}};
  CHECK(check_mail("smtps://[::1]:465/o'neil+ops@x.org,root@localhost", from));
  CHECK(check_mail("smtp://m/a@x.org", {{"smtp.user", "u@x.org"}, {"smtp.password.file", "/p"}}));
  std::string many = "smtp://m/a@x.org";
  for (int i = 0; i < 50; ++i) many += ",a" + std::to_string(i) + "@x.org";
  for (const std::string& address :
       mailboxes{"smtp://m", "smtp://m/", "smtp:///a@x.org", "smtp://m:x/a@x.org", "smtp://m/a",
                 "smtp://m/a@x.org,", "smtp://m/a@x.org>\r\nRCPT TO:<b@x.org", "smtp://m/a@b@x.org",
                 "smtp://m/a@x.org?cc=b@x.org", "smtp://u:hunter2@m/a@x.org", many}) {
    INFO(address);
    const auto checked = check_mail(address, from);
    REQUIRE_FALSE(checked);
    CHECK_THAT(checked.error().what, !Catch::Contains("hunter2"));
  }
  CHECK_FALSE(check_mail("smtp://m/a@x.org", {}));
  CHECK_FALSE(check_mail("smtps://m/a@x.org", {{"smtp.from", "a@x.org"}, {"smtp.plain", "yes"}}));
  for (settings how : std::vector<settings>{
           {{"smtp.to", "b@x.org"}},
           {{"smtp.password", "hunter2"}},
           {{"smtp.user", "u"}},
           {{"smtp.plain", "true"}},
           {{"smtp.hello", "a b"}},
           {{"smtp.from", "a@x.org\nBcc: b@x.org"}},
           {{"smtp.plain", "yes"}, {"smtp.user", "u"}, {"smtp.password.file", "/p"}}}) {
    INFO(how.begin()->first);
    how.insert(from.begin(), from.end());
    CHECK_FALSE(check_mail("smtp://m/a@x.org", how));
  }
}

TEST_CASE(
    "mail: reminder and resolution emails have unique message IDs and appear in the alert's thread",
    "[output]") {
  notice n = mail_notice();
  const std::string first = formatted_mail(n);
  CHECK(mail_header(first, "Date") == "Sun, 21 Dec 2025 21:00:00 +0000");
  CHECK_THAT(first, Catch::Contains("  OutOfMemory\r\n  \tat Main.java:7\r\n"));
  const std::string id = mail_header(first, "Message-ID");
  CHECK(mail_header(formatted_mail(n, 1h), "Message-ID") == id);
  std::set<std::string> ids{id};
  n.reminder = true;
  for (const duration later : {4h, 8h}) {
    const std::string reminder = formatted_mail(n, later);
    CHECK_THAT(mail_header(reminder, "Subject"), Catch::StartsWith("[oklog] Still firing: "));
    CHECK(mail_header(reminder, "In-Reply-To") == id);
    CHECK(ids.insert(mail_header(reminder, "Message-ID")).second);
  }
  n.reminder = n.fires = false;
  CHECK(mail_header(formatted_mail(n), "References") == id);
  CHECK(ids.insert(mail_header(formatted_mail(n), "Message-ID")).second);
  n.test = n.fires = true;
  CHECK_THAT(mail_header(formatted_mail(n), "Subject"), Catch::StartsWith("[oklog] Test: "));
  CHECK(mail_header(formatted_mail(n), "References").empty());
  CHECK(ids.insert(mail_header(formatted_mail(n), "Message-ID")).second);
}

TEST_CASE("mail: a dot at the start of a line cannot end the message", "[output]") {
  scripted_smtp server;
  notice n = mail_notice();
  n.link = ".";
  n.lines = {std::string(200, '.')};
  REQUIRE(server.send(n));
  REQUIRE(server.mails.size() == 1);
  CHECK_THAT(server.mails[0].text, Catch::Contains("\n..\n"));
  CHECK(server.commands == "EHLO [" + server.there.ip() +
                               "]\nMAIL FROM:<oklog@x.org>\nRCPT TO:<a@x.org>\nRCPT TO:<b@x.org>\n"
                               "DATA\n.\nQUIT\n");
}

TEST_CASE("mail: a retry goes only to the recipients that were deferred", "[output]") {
  scripted_smtp server;
  server.replies["RCPT TO:<b"] = "450 greylisted";
  notice n = mail_notice();
  n.reminder = GENERATE(false, true);
  const error e = server.failure(n);
  CHECK(e.code == errc::busy);
  CHECK_THAT(e.what, Catch::Contains("b@x.org (450 greylisted)"));
  server.replies.erase("RCPT TO:<b");
  server.world.run_for(10s);
  REQUIRE(server.send(n));
  REQUIRE(server.mails.size() == 2);
  CHECK(server.mails[0].to == mailboxes{"a@x.org"});
  CHECK(server.mails[1].to == mailboxes{"b@x.org"});
  CHECK(server.mails[0].text == server.mails[1].text);
}

TEST_CASE(
    "mail: a recipient that the server keeps deferring delays other recipients only for a limited "
    "time",
    "[output]") {
  scripted_smtp server;
  server.replies["RCPT TO:<b"] = "452 mailbox full";
  CHECK(server.failure(mail_notice()).code == errc::busy);
  server.world.run_for(1min);
  CHECK(server.failure(mail_notice()).code == errc::invalid);
  server.world.run_for(15min);
  CHECK(server.failure(mail_notice()).code == errc::conflict);
  CHECK(server.failure(mail_notice("2")).code == errc::conflict);
  CHECK(server.mails.size() == 2);
  server.world.run_for(2h);
  CHECK(server.failure(mail_notice("3")).code == errc::busy);
}

TEST_CASE(
    "mail: at every SMTP step, a 4xx reply causes a retry and a 5xx reply is a permanent failure",
    "[output]") {
  scripted_smtp server;
  const std::string step = GENERATE("MAIL", "RCPT", "DATA", ".");
  server.replies[step] = "451 later";
  CHECK(server.failure(mail_notice()).code == errc::busy);
  server.world.run_for(1h);
  CHECK(server.failure(mail_notice()).code == errc::busy);
  server.replies[step] = "554-no\r\n554 never";
  const error e = server.failure(mail_notice());
  CHECK(e.code == errc::conflict);
  CHECK_THAT(e.what, Catch::Contains("a@x.org, b@x.org (554 no never)"));
}

TEST_CASE("mail: a message is shortened to fit the size limit that the server announces",
          "[output]") {
  scripted_smtp server;
  server.replies["EHLO"] = "250-server\r\n250 SIZE 2000";
  notice n = mail_notice();
  n.lines.assign(100, "a line with ümlauts");
  REQUIRE(server.send(n));
  const std::string& text = server.mails.at(0).text;
  const std::size_t size = text.size() + static_cast<std::size_t>(std::ranges::count(text, '\n'));
  CHECK(size <= 2000);
  CHECK_THAT(server.commands, Catch::Contains("SIZE=" + std::to_string(size) + "\n"));
  CHECK_THAT(text, Catch::Contains("=C3=BCmlauts") && Catch::EndsWith("[Shortened to fit.]\n"));
  server.replies["EHLO"] = "250-server\r\n250 SIZE 100";
  CHECK(server.failure(n).code == errc::conflict);
}

TEST_CASE("mail: a message that is rejected as too large is sent again in a shorter form",
          "[output]") {
  scripted_smtp server;
  server.rejected_bytes_min = 2000;
  notice n = mail_notice();
  n.lines.assign(3, "no tea" + std::string(3000, '.'));
  REQUIRE(server.send(n));
  CHECK(server.mails.size() > 1);
  CHECK(server.mails.back().to == mailboxes{"a@x.org", "b@x.org"});
  CHECK_THAT(server.mails.back().text, Catch::Contains("no tea"));
  server.rejected_bytes_min = 1;
  CHECK(server.failure(n).code == errc::conflict);
}

TEST_CASE("mail: sending fails if the server's reply is missing, malformed or never ends",
          "[output]") {
  scripted_smtp server;
  server.replies["."] = "";
  CHECK(server.failure(mail_notice()).code == errc::timeout);
  server.replies["EHLO"] = "250-" + std::string(20'000, 'x');
  CHECK_THAT(server.failure(mail_notice()).what, Catch::Contains("longer than 16 KiB"));
  server.replies["EHLO"] = "HTTP/1.1 400 Bad Request";
  CHECK_THAT(server.failure(mail_notice()).what, Catch::Contains("not SMTP"));
}

TEST_CASE("mail: nothing is sent unless STARTTLS succeeds", "[output]") {
  scripted_smtp server;
  server.how.erase("smtp.plain");
  CHECK_THAT(server.failure(mail_notice()).what, Catch::Contains("smtp.plain=yes"));
  server.replies["EHLO"] = "250-server\r\n250 STARTTLS";
  server.replies["STARTTLS"] = "454 not now";
  CHECK(server.failure(mail_notice()).code == errc::busy);
  server.replies["STARTTLS"] = "220 go on\r\n250 injected";
  CHECK_FALSE(server.send(mail_notice()));
  CHECK_THAT(server.commands, !Catch::Contains("MAIL FROM"));
}

TEST_CASE("smtp: replies are parsed correctly regardless of how they are split into packets",
          "[output]") {
  prng random(20'261'230);
  for (int round = 0; round < 500; ++round) {
    std::vector<smtp_reply> written(1 + random.below(4));
    std::string bytes;
    for (smtp_reply& reply : written) {
      reply.code = static_cast<unsigned>(200 + random.below(400));
      reply.lines.resize(1 + random.below(4));
      for (std::string& line : reply.lines) {
        for (auto n = random.below(30); n > 0; --n)
          line += static_cast<char>(14 + random.below(242));
        const char* const separator = &line != &reply.lines.back() ? "-" : line.empty() ? "" : " ";
        bytes.append(std::to_string(reply.code)).append(separator).append(line);
        bytes += random.chance(1, 4) ? "\n" : "\r\n";
      }
    }
    std::vector<smtp_reply> read;
    std::string received;
    for (std::size_t at = 0, step = 0; at < bytes.size(); at += step) {
      step = 1 + random.below(40);
      received += bytes.substr(at, step);
      while (const auto reply = take_smtp_reply(received).value()) read.push_back(*reply);
    }
    REQUIRE(read == written);
  }
  for (std::string wrong : {"25\r\n", "250x\r\n", "199 a\r\n", "600 a\r\n", "250-a\r\n251 b\r\n"}) {
    CHECK_FALSE(take_smtp_reply(wrong));
  }
}

}  // namespace
}  // namespace oklog::output
