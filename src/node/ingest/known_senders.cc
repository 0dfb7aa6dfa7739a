#include "node/ingest/known_senders.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "oklog/access/token.h"
#include "oklog/base/hash.h"
#include "oklog/base/json_fields.h"
#include "oklog/loss/kinds.h"
#include "oklog/loss/report.h"
#include "oklog/query/terminal.h"

namespace oklog::node {
namespace {

constexpr const char* senders_name = "senders.json";
constexpr std::uint64_t senders_bytes_max = std::uint64_t{8} * 1024 * 1024;
constexpr std::size_t machine_name_bytes_max = 100;
constexpr duration save_new_senders_every = std::chrono::seconds(10);
constexpr duration save_senders_every = std::chrono::hours(1);
constexpr loss::kind_code known_sender_rejected = "sender_rejected";

constexpr json_struct known_sender_json([](auto& f, auto& s) {
  f("ip", s.ip);
  f.optional("hash", s.hash);
  f.optional("topic", s.topic);
  f("delivered", s.delivered);
});
constexpr json_struct known_machine_json([](auto& f, auto& m) {
  f.optional("name", m.name);
  f.optional("topic", m.topic);
  f("delivered", m.delivered);
  f("ports", m.ports);
});
constexpr json_struct known_senders_json([](auto& f, auto& all) {
  f("senders", std::get<0>(all), known_sender_json);
  f.added("machines", std::get<1>(all), known_machine_json);
});

bool is_tls_failure(rejection kind) {
  return kind == rejection::connection || kind == rejection::handshake;
}

std::string_view port_of(std::string_view input, const sender_id& from) {
  return from.port.empty() ? input : from.port;
}

// Removes the number from a port's name, such as "oklog forward :7651".
std::string_view protocol_of(std::string_view port) {
  return port.substr(0, port.rfind(':'));
}

}  // namespace

// The hash needs no salt, because a token has 160 random bits, and passwords are never hashed.
credential credential_of(const access::principal* who, std::string_view token) {
  const bool named = who != nullptr && (who->by_token() || who->by == access::auth_method::node);
  const std::uint64_t hash = access::is_token(token) ? xxh3_64(token) : 0;
  return {named ? who->name : "", static_cast<std::uint32_t>(hash)};
}

env::awaitable<void> known_senders::open(std::string directory) {
  directory_ = std::move(directory);
  const std::string path = directory_ + "/" + senders_name;
  const auto read = [&] { return env::read_file(env_.fs, path, senders_bytes_max); };
  const auto text = co_await env::offload(env_.loop, read);
  auto lists = std::tie(senders_, machines_);
  const bool is_valid = text && known_senders_json.read(parse_json(*text), lists);
  if (machines_.empty()) {  // Older versions saved only the last address of each sender.
    for (const auto& [key, s] : senders_) {
      machine& m = machines_[s.ip];
      m.delivered = std::max(m.delivered, s.delivered);
    }
  }
  if (is_valid || (!text && text.error().code == errc::not_found)) co_return;
  env_.log.warn("cannot read the list of recent senders, so they count as new",
                {{"path", path}, {"err", text ? "the file is damaged" : text.error().what}});
}

env::awaitable<void> known_senders::save_if_due() {
  const boot_time now = env_.clock.boot();
  const duration pause = has_new_ ? save_new_senders_every : save_senders_every;
  if (!changed_ || saving_ || (!stopped_ && saved_at_ && now - *saved_at_ < pause)) co_return;
  forget_expired();
  const std::string text =
      json_text(known_senders_json.write(std::tie(senders_, machines_))) + "\n";
  changed_ = has_new_ = false;
  saved_at_ = now;
  saving_ = true;
  const auto write = [&] { return env::write_file(env_.fs, directory_, senders_name, text); };
  const auto written = co_await env::offload(env_.loop, write);
  saving_ = false;
  if (written) co_return;
  changed_ = true;
  env_.log.warn("cannot save the list of recent senders", {{"err", written.error().what}});
}

bool known_senders::is_being_rejected(wall_time last_rejection) const {
  return env_.clock.now() - last_rejection <= loss::find_kind(known_sender_rejected)->ends_after;
}

// A sender stays known while its rejections continue, so that its problem outlasts a weekend.
bool known_senders::has_expired(wall_time delivered, wall_time rejected) const {
  return env_.clock.now() - delivered > remembered && !is_being_rejected(rejected);
}

void known_senders::forget_expired() {
  const auto is_expired = [this](const auto& one) {
    return has_expired(one.second.delivered, one.second.rejected);
  };
  std::erase_if(senders_, is_expired);
  std::erase_if(machines_, is_expired);
  for (auto& one : machines_) {
    machine& m = one.second;
    std::erase_if(m.ports, [&](const auto& port) { return has_expired(port.second, m.rejected); });
  }
}

void known_senders::end_rejections(const std::string& key, sender& s) {
  if (std::exchange(s.rejected, {}) == wall_time{}) return;
  loss::report_end(env_, known_sender_rejected, key);
}

void known_senders::note_machine(std::string_view port, const sender_id& from) {
  if (machines_.size() >= machines_max && !machines_.contains(from.ip)) return;
  machine& m = machines_[from.ip];
  const std::string name = excerpt(from.shown(), machine_name_bytes_max);
  if (m.ports.empty()) std::tie(m.name, m.topic) = std::tie(name, from.topic);
  if (m.name != name) m.name.clear();
  if (m.topic != from.topic) m.topic.clear();
  m.delivered = env_.clock.now();
  auto used = m.ports.find(port);
  if (used == m.ports.end()) {
    used = m.ports.emplace(port, m.delivered).first;
    has_new_ = true;
  }
  used->second = m.delivered;
  m.rejected = {};
  if (!std::exchange(m.reported, false)) return;
  // A sender without a name has the same subject, but only its own delivery ends its problem.
  const auto unnamed = senders_.find(from.ip);
  if (unnamed == senders_.end() || !is_being_rejected(unnamed->second.rejected)) {
    loss::report_end(env_, known_sender_rejected, from.ip);
  }
}

void known_senders::note_delivery(std::string_view input, const sender_id& from) {
  note_machine(port_of(input, from), from);
  const bool named = !from.proof.name.empty();
  changed_ = true;
  // A name that is new at an address usually means that the sender there has been given a token.
  const auto address = named ? senders_.find(from.ip) : senders_.end();
  if (address != senders_.end() && address->second.names.insert(from.proof.name).second) {
    end_rejections(address->first, address->second);
  }
  const bool is_full = senders_.size() >= (named ? 2 : 1) * addresses_max;
  if (is_full && !senders_.contains(from.key())) return;
  const auto [at, is_new] = senders_.try_emplace(from.key());
  sender& s = at->second;
  has_new_ |= is_new;
  s.ip = from.ip;
  s.hash = named ? from.proof.hash : 0;
  if (is_new) s.topic = from.topic;
  if (s.topic != from.topic) s.topic.clear();
  s.delivered = env_.clock.now();
  s.since_start = env_.clock.boot();
  end_rejections(at->first, s);
}

// A restart may have changed what the node can tell about a sender. Until the sender delivers
// again, its address is therefore enough to recognise it, unless the request has a wrong token.
known_senders::sender_map::iterator known_senders::find(const sender_id& from, rejection how) {
  auto found = senders_.find(from.proof.name);
  if (found == senders_.end() && (from.proof.hash != 0 || how == rejection::connection)) {
    found = std::ranges::find_if(senders_, [&](const auto& one) {
      const sender& s = one.second;
      return from.proof.hash != 0 ? s.hash == from.proof.hash : !s.since_start && s.ip == from.ip;
    });
  }
  if (found != senders_.end()) return found;
  found = senders_.find(from.ip);
  const bool is_other =
      found != senders_.end() && found->second.since_start && from.key() != from.ip;
  return is_other ? senders_.end() : found;
}

// Returns null unless the rejection counts against an address that has delivered recently.
known_senders::machine* known_senders::find_machine(std::string_view port, const sender_id& from,
                                                    rejection kind) {
  const auto found = machines_.find(from.ip);
  if (found == machines_.end() || kind == rejection::partial) return nullptr;
  machine& m = found->second;
  if (has_expired(m.delivered, m.rejected)) return nullptr;
  if (!is_tls_failure(kind) || m.ports.empty()) return &m;
  const auto used = m.ports.find(port);
  return used != m.ports.end() && !has_expired(used->second, m.rejected) ? &m : nullptr;
}

void known_senders::note_rejection(std::string_view input, const sender_id& from,
                                   std::string_view why, rejection how, std::uint64_t lines) {
  if (stopped_ || how == rejection::unreported) return;
  const bool is_proxy = is_proxy_ && is_proxy_(from.ip);
  machine* const host = is_proxy ? nullptr : find_machine(port_of(input, from), from, how);
  if (host != nullptr) {
    if (!is_being_rejected(host->rejected)) host->rejected_since = env_.clock.boot();
    host->rejected = env_.clock.now();
  }
  const auto found = how == rejection::handshake ? senders_.end() : find(from, how);
  sender* known = found != senders_.end() ? &found->second : nullptr;
  if (known != nullptr && has_expired(known->delivered, known->rejected)) known = nullptr;
  // Machines that share a token must not hide the one whose requests all fail.
  if (known != nullptr && host != nullptr && known->since_start > host->rejected_since) {
    known = nullptr;
  }

  loss::event e{.subject = from.key(), .lines = lines, .topic = from.topic};
  std::string name = from.proof.name;
  if (known != nullptr) {
    e.subject = name = found->first;
    e.topic = known->topic;
  } else if (host != nullptr) {
    e.subject = from.ip;
    e.topic = host->topic;
    e.lasted = env_.clock.boot() - host->rejected_since;
    e.values.emplace("address", from.ip);
    // A sender that uses another protocol is probably another program on that machine.
    const auto has_same_protocol = [&](const auto& used) {
      return protocol_of(used.first) == protocol_of(port_of(input, from));
    };
    if (name.empty() && std::ranges::any_of(host->ports, has_same_protocol)) name = host->name;
    host->reported = true;
  }
  e.values.emplace("sender", name.empty() || name == from.ip ? from.ip : name + " at " + from.ip);
  e.values.emplace("input", input);
  e.values.emplace("reason", why);
  if (known != nullptr || host != nullptr) {
    loss::report(env_, known_sender_rejected, std::move(e));
  } else if (is_tls_failure(how)) {
    loss::report(env_, "tls_handshake_failed", std::move(e));
  } else if (is_proxy && name.empty()) {
    loss::report(env_, "proxied_client_rejected", std::move(e));
  } else {
    loss::report(env_, "stranger_rejected", std::move(e));
  }
  if (known == nullptr) return;
  known->rejected = env_.clock.now();
  if (how == rejection::partial) end_rejections(found->first, *known);
}

}  // namespace oklog::node
