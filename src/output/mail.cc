#include "output/mail.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>

#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/query/terminal.h"
#include "output/kinds.h"
#include "output/mail_message.h"
#include "output/notify_text.h"
#include "output/smtp.h"

namespace oklog::output {
namespace {

constexpr std::size_t mail_recipients_max = 50;
constexpr std::size_t mailbox_bytes_max = 254;
constexpr std::size_t mail_bytes_max = 256 << 10;
constexpr std::size_t unfinished_mails_max = 1000;
constexpr duration mail_session_wait = std::chrono::minutes(5);
// If the server defers only some recipients, retrying them delays later notices for all the others.
// Retries therefore slow down after `deferred_hurry`, stop after `deferred_patience`, and resume
// after `deferred_memory`.
constexpr duration deferred_hurry = std::chrono::seconds(30);
constexpr duration deferred_patience = std::chrono::minutes(15);
constexpr duration deferred_memory = std::chrono::hours(2);

bool is_mail_word(std::string_view text, std::string_view punctuation) {
  return !text.empty() && text.size() <= mailbox_bytes_max &&
         std::ranges::all_of(text, [&](char c) {
           return is_alphanumeric(c) || punctuation.contains(c);
         });
}

// Rejects any character that has a special meaning in an SMTP command or a header.
bool is_mailbox(std::string_view text) {
  if (text.size() > mailbox_bytes_max) return false;
  const std::string_view local = take_until(text, '@');
  return is_mail_word(local, ".+-_='&") && is_mail_word(text, ".-");
}

result<> check_mail_settings(const settings& how) {
  constexpr std::array<std::string_view, 6> known{
      "smtp.from", "smtp.user", "smtp.password.file", "smtp.ca.file", "smtp.plain", "smtp.hello"};
  for (const auto& [name, value] : how) {
    if (!name.starts_with("smtp.")) continue;
    if (std::ranges::find(known, name) == known.end()) {
      return fail(errc::invalid,
                  "unknown e-mail setting " + excerpt(name) +
                      ". The valid settings are smtp.from, smtp.user, smtp.password.file, "
                      "smtp.ca.file, smtp.plain and smtp.hello.");
    }
    if (value.empty() || value != printable(value)) {
      return fail(errc::invalid, name + " requires exactly one value, without control characters");
    }
  }
  if (how.contains("smtp.user") != how.contains("smtp.password.file")) {
    return fail(errc::invalid, "set both smtp.user and smtp.password.file, or neither of them");
  }
  if (how.contains("smtp.hello") && !is_mail_word(setting(how, "smtp.hello"), ".-")) {
    return fail(errc::invalid, "smtp.hello must be a host name, such as logs.example.com");
  }
  return {};
}

result<smtp_options> read_smtp_options(std::string_view address, const settings& how) {
  TRY(check_mail_settings(how));
  smtp_options o;
  TRY_LET(o.plain, yes_or_no(how, "smtp.plain", false));
  o.hello = setting(how, "smtp.hello");
  o.user = setting(how, "smtp.user");
  o.password_file = setting(how, "smtp.password.file");
  o.ca_file = setting(how, "smtp.ca.file");
  const bool tls = address.starts_with("smtps:");
  if (o.plain && (tls || !o.user.empty() || !o.ca_file.empty())) {
    return fail(errc::invalid,
                "smtp.plain=yes turns off encryption, so it cannot be combined with smtps://, "
                "smtp.password.file or smtp.ca.file");
  }
  address.remove_prefix(address.find("://") + 3);
  const std::string place(take_until(address, '/'));
  const std::uint16_t submission_port = tls ? 465 : 587;
  auto server = env::parse_address("tcp://" + place, o.plain ? std::uint16_t{25} : submission_port);
  if (!server || place.contains('@') || address.empty()) {
    // The error does not quote the address, because it may contain a password.
    return fail(errc::invalid,
                "an e-mail address must name the server and then the recipients, as in "
                "smtp://mail.example.com:587/ops@example.com,dev@example.com. To log in, set "
                "smtp.user and smtp.password.file.");
  }
  o.server = std::move(*server);
  o.server.tls = tls;
  return o;
}

result<mail_envelope> read_mail_envelope(std::string_view address, const settings& how) {
  mail_envelope e;
  address.remove_prefix(address.find("://") + 3);
  take_until(address, '/');
  for (const std::string_view to : split(address, ',')) {
    if (!is_mailbox(to)) {
      return fail(errc::invalid, "the recipient \"" + excerpt(to) +
                                     "\" is not a plain ASCII address such as ops@example.com. "
                                     "Separate recipients with commas and no spaces.");
    }
    if (std::ranges::find(e.to, to) == e.to.end()) e.to.emplace_back(to);
    if (e.to.size() > mail_recipients_max) {
      return fail(errc::invalid, "an e-mail can have at most 50 recipients, so use a mailing list");
    }
  }
  e.from = setting(how, how.contains("smtp.from") ? "smtp.from" : "smtp.user");
  if (is_mailbox(e.from)) return e;
  return fail(errc::invalid,
              "e-mail requires a sender address without a display name, such as "
              "smtp.from=oklog@example.com");
}

// The enhanced status codes 5.2.3 and 5.3.4 also mean that a message is too large (RFC 3463).
bool rejects_size(const smtp_reply& reply) {
  return reply.code == 552 ||
         (reply.code >= 500 && !reply.lines.empty() &&
          (reply.lines[0].starts_with("5.2.3 ") || reply.lines[0].starts_with("5.3.4 ")));
}

class mailer final : public notifier {
 public:
  mailer(env::environment env, smtp_options options, mail_envelope envelope)
      : env_(env), options_(std::move(options)), envelope_(std::move(envelope)) {}

  std::size_t at_once() const override { return 1; }
  bool needs_repeats() const override { return false; }
  void close_connections() override {}
  env::awaitable<result<std::string>> send(std::vector<notice> all) override;

 private:
  // Holds the progress of one message across attempts.
  struct delivery {
    wall_time date;
    std::vector<std::string> waiting;  // The recipients that have not accepted or rejected it yet.
    std::string accepted;              // The server's reply, if any recipient accepted the message.
    std::string rejected;              // The permanent rejections.
    std::string deferred;              // The temporary rejections from the last attempt.
    std::optional<notice> shorter = {};  // Replaces a notice that was rejected as too large.
    bool was_shortened = false;          // True if the last attempt ended with such a rejection.
  };

  env::awaitable<result<>> attempt(smtp_session& session, const notice& n, delivery& d);
  result<std::string> verdict(const notice& n, const delivery& d);
  errc urgency_of_deferred();

  env::environment env_;
  const smtp_options options_;
  const mail_envelope envelope_;
  std::map<std::string, delivery> unfinished_;
  std::optional<boot_time> deferred_since_;
};

env::awaitable<result<std::string>> mailer::send(std::vector<notice> all) {
  result<std::string> outcome = std::string();
  for (const notice& n : all) {
    const std::string key = n.id + (n.fires ? "+" : "-") + (n.reminder ? "reminder" : "");
    if (!unfinished_.contains(key)) {
      if (unfinished_.size() >= unfinished_mails_max) unfinished_.erase(unfinished_.begin());
      unfinished_[key] = {env_.clock.now(), envelope_.to, "", "", ""};
    }
    delivery& d = unfinished_[key];
    result<> sent;
    do {
      d.was_shortened = false;
      smtp_session session(env_, options_);
      auto sending = attempt(session, n, d);
      sent =
          co_await env::with_timeout(env_.loop, mail_session_wait, "sending", std::move(sending));
      co_await session.quit();
    } while (d.was_shortened);
    if (sent) {
      outcome = verdict(n, d);
    } else {
      outcome = sent.error();
    }
    if (outcome || outcome.error().code == errc::conflict) unfinished_.erase(key);
    if (!outcome) co_return with_context("e-mail via " + options_.server.host, outcome.error());
  }
  co_return outcome;
}

env::awaitable<result<>> mailer::attempt(smtp_session& session, const notice& n, delivery& d) {
  CO_TRY(co_await session.open());
  const std::uint64_t announced = session.size_max();
  const std::size_t limit =
      announced > 0 && announced < mail_bytes_max ? announced : mail_bytes_max;
  const notice current = d.shorter.value_or(n);
  const std::string message = mail_message(current, envelope_, d.date, limit);
  if (message.size() > limit) {
    co_return fail(errc::conflict, "the message was not sent, because it exceeds the limit of " +
                                       std::to_string(limit) + " bytes even without log lines");
  }
  CO_TRY_LET(const std::vector<smtp_reply> replies,
             co_await session.send(envelope_.from, d.waiting, message));
  if (std::ranges::any_of(replies, rejects_size)) {
    const auto size = [&](const notice& cut) {
      return mail_message(cut, envelope_, d.date, limit).size();
    };
    d.shorter = halved(current, size);
    d.was_shortened = size(*d.shorter) < message.size();
  }
  const std::vector<std::string> tried = std::move(d.waiting);
  d.waiting.clear();
  d.deferred.clear();
  for (std::size_t i = 0; i < tried.size(); ++i) {
    if (replies[i].positive()) {
      d.accepted = replies[i].text();
      continue;
    }
    const bool permanent = replies[i].code >= 500 && !(d.was_shortened && rejects_size(replies[i]));
    if (!permanent) d.waiting.push_back(tried[i]);
    std::string& list = permanent ? d.rejected : d.deferred;
    list.append(list.empty() ? "" : ", ").append(tried[i]);
    // If consecutive recipients got the same reply, show the reply only once.
    const bool shared = i + 1 < tried.size() && replies[i + 1] == replies[i];
    if (!shared) list.append(" (").append(replies[i].text()).append(")");
  }
  co_return result<>();
}

result<std::string> mailer::verdict(const notice& n, const delivery& d) {
  if (d.waiting.empty()) deferred_since_.reset();
  if (d.waiting.empty() && d.rejected.empty()) return d.accepted;
  std::string text = "the server";
  errc code = errc::conflict;
  if (!d.rejected.empty()) text += " permanently rejected the message for " + d.rejected;
  if (!d.waiting.empty()) {
    text +=
        (d.rejected.empty() ? " temporarily rejected the message for " : ", and temporarily for ");
    text += d.deferred;
    code = d.accepted.empty() || n.test ? errc::busy : urgency_of_deferred();
  }
  if (!d.accepted.empty()) text += ". It accepted the other recipients";
  if (code == errc::conflict) text += ". This message will not be sent again";
  return fail(code, text + ".");
}

// After errc::invalid, the caller sends other alerts first and retries this one minutes later.
errc mailer::urgency_of_deferred() {
  const boot_time now = env_.clock.boot();
  if (!deferred_since_ || now - *deferred_since_ > deferred_memory) deferred_since_ = now;
  if (now - *deferred_since_ < deferred_hurry) return errc::busy;
  return now - *deferred_since_ < deferred_patience ? errc::invalid : errc::conflict;
}

}  // namespace

bool is_mail(const std::string& address) {
  return address.starts_with("smtp://") || address.starts_with("smtps://");
}

result<> check_mail(const std::string& address, const settings& how) {
  TRY(read_smtp_options(address, how));
  TRY(read_mail_envelope(address, how));
  return {};
}

std::unique_ptr<notifier> open_mail(env::environment env, const std::string& address,
                                    const settings& how) {
  return std::make_unique<mailer>(env, read_smtp_options(address, how).value(),
                                  read_mail_envelope(address, how).value());
}

}  // namespace oklog::output
