#include "oklog/output/notify.h"

#include <algorithm>
#include <array>
#include <set>

#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"
#include "output/kinds.h"
#include "output/mail.h"
#include "output/notify_template.h"
#include "output/receiver_kinds.h"

namespace oklog::output {
namespace {

struct receiver_kind {
  bool (*matches)(const std::string& address);
  // The space-separated names of the settings that this kind uses. "smtp.*" stands for all names
  // with that prefix, "@connection" for `connection_settings` and "@login" for `login_settings`.
  std::string_view own;
  result<> (*check)(const std::string& address, const settings& how);
  opened_notifier (*open)(env::environment env, const std::string& address, const settings& how,
                          const std::string& body_template);
};

constexpr std::string_view connection_settings =
    "ca.file header proxy proxy.user proxy.password.file";
constexpr std::string_view login_settings = "user password.file token.file header.file plain";

template <auto Open>
opened_notifier fixed_body(env::environment env, const std::string& address, const settings& how,
                           const std::string&) {
  return Open(env, address, how);
}

// clang-format off
constexpr std::array receiver_kinds{
  receiver_kind{is_hook, "@connection @login", check_hook, open_hook},
  receiver_kind{is_alertmanager, "@connection @login label.*", check_alertmanager,
                fixed_body<open_alertmanager>},
  receiver_kind{is_pagerduty, "@connection plain pagerduty.*", check_pagerduty,
                fixed_body<open_pagerduty>},
  receiver_kind{is_teams, "@connection", check_teams, fixed_body<open_teams>},
  receiver_kind{is_mail, "smtp.*", check_mail, fixed_body<open_mail>},
};
// clang-format on

const receiver_kind* receiver_kind_of(const std::string& address) {
  const auto found = std::ranges::find_if(
      receiver_kinds, [&address](const receiver_kind& k) { return k.matches(address); });
  return found == receiver_kinds.end() ? nullptr : &*found;
}

std::vector<std::string_view> settings_used_by(const std::string& address) {
  std::vector<std::string_view> names;
  const receiver_kind* const k = receiver_kind_of(address);
  if (k == nullptr) return names;
  for (std::string_view entry : split(k->own, ' ')) {
    if (entry == "@connection") entry = connection_settings;
    if (entry == "@login") entry = login_settings;
    for (const std::string_view name : split(entry, ' ')) names.push_back(name);
  }
  return names;
}

settings settings_for(const std::string& address, settings how) {
  std::erase_if(how, [&address](const auto& one) { return !uses_setting(address, one.first); });
  return how;
}

// Returns true for the kinds of receiver that version 0.4.0 supported.
bool is_early_receiver(const std::string& address) {
  return is_hook(address) || is_alertmanager(address);
}

result<> check_receiver_address(const std::string& address, const settings& how) {
  if (const receiver_kind* const k = receiver_kind_of(address)) {
    return k->check(address, settings_for(address, how));
  }
  const bool bare = !address.contains(':') || address.starts_with("mailto:");
  if (bare && address.contains('@')) {
    return fail(errc::invalid,
                excerpt(address) +
                    " is only a recipient. To send e-mail, name the server too, as in "
                    "smtp://mail.example.com/ops@example.com");
  }
  return fail(errc::invalid,
              excerpt(shown(address)) +
                  " cannot receive alerts. Use https://... (a webhook), pagerduty:us, "
                  "teams+https://..., alertmanager://HOST:9093, or smtp://... (e-mail)");
}

result<> check_setting_is_used(const std::vector<std::string>& addresses, const std::string& name) {
  std::set<std::string_view> known;
  for (const std::string& address : addresses) {
    // Version 0.4.0 accepted labels for a webhook.
    if (uses_setting(address, name) || (is_hook(address) && name.starts_with("label."))) return {};
    for (const std::string_view one : settings_used_by(address)) known.insert(one);
  }
  if (known.contains(name + ".file")) {
    return fail(errc::invalid, "a " + name +
                                   " must be stored in a file instead of a setting. Use " + name +
                                   ".file=/etc/oklog/" + name);
  }
  std::string list;
  for (const std::string_view one : known) list.append(list.empty() ? "" : ", ").append(one);
  return fail(errc::invalid, "none of these receivers uses the setting " + excerpt(name) +
                                 ". The valid settings are " + list);
}

// A secret must not reach a server that it was not issued for.
result<> check_secret_has_one_server(const std::vector<std::string>& addresses,
                                     const std::string& name) {
  if (!name.ends_with(".file") || name.ends_with("ca.file") || name.starts_with("proxy.")) {
    return {};
  }
  std::set<std::string> servers;
  for (const std::string& address : addresses) {
    if (uses_setting(address, name)) servers.insert(server_in(address));
  }
  if (servers.size() <= 1) return {};
  return fail(errc::invalid, name +
                                 " would be sent to all of these addresses, but they are on "
                                 "different servers. Create a separate rule for each server");
}

}  // namespace

bool uses_setting(const std::string& address, const std::string& name) {
  return std::ranges::any_of(settings_used_by(address), [&name](std::string_view own) {
    return own.ends_with('*') ? name.starts_with(trim_right(own, "*")) : name == own;
  });
}

result<> check_notifiers(const std::vector<std::string>& addresses, const settings& how,
                         const std::string& body_template) {
  for (const std::string& address : addresses) {
    const result<> valid = check_receiver_address(address, how);
    if (valid) continue;
    // The address is to blame only if it fails in the same way without any settings.
    const result<> alone = check_receiver_address(address, {});
    const bool is_same = !alone && alone.error().what == valid.error().what;
    return blame_key(is_same ? "notify" : "settings", valid.error());
  }
  if (addresses.empty()) return check_template(body_template, how);
  for (const auto& [name, value] : how) {
    result<> valid = check_setting_is_used(addresses, name);
    if (valid) valid = check_secret_has_one_server(addresses, name);
    if (!valid) return blame_key("settings", valid.error());
  }
  if (!body_template.empty() && std::ranges::none_of(addresses, is_early_receiver)) {
    return with_cause(invalid_key("template", "only webhooks (http:// or https://) use a template"),
                      {causes::invalid_template});
  }
  return check_template(body_template, how);
}

result<std::unique_ptr<notifier>> open_notifier(env::environment env, const std::string& address,
                                                const settings& how,
                                                const std::string& body_template) {
  TRY(check_receiver_address(address, how));
  TRY(check_template(body_template, how));
  return receiver_kind_of(address)->open(env, address, settings_for(address, how), body_template);
}

std::string newer_receiver_feature(const std::vector<std::string>& addresses, const settings& how,
                                   const std::string& body_template) {
  for (const std::string& address : addresses) {
    const bool known = receiver_kind_of(address) != nullptr;
    if (known && !is_early_receiver(address)) return "the receiver " + shown(address);
  }
  if (how.contains("proxy")) return "the setting proxy";
  return newer_template_feature(body_template);
}

}  // namespace oklog::output
