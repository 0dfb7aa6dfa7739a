#include "node/ingest/known_senders.h"

#include <algorithm>
#include <utility>

#include "oklog/access/token.h"
#include "oklog/base/hash.h"
#include "oklog/base/json_fields.h"
#include "oklog/loss/kinds.h"
#include "oklog/loss/report.h"

namespace oklog::node {
namespace {

constexpr const char* senders_name = "senders.json";
constexpr std::uint64_t senders_bytes_max = std::uint64_t{4} * 1024 * 1024;
constexpr duration save_new_senders_every = std::chrono::seconds(10);
constexpr duration save_senders_every = std::chrono::hours(1);
constexpr std::string_view known_sender_rejected = "sender_rejected";

constexpr json_struct known_sender_json([](auto& f, auto& s) {
  f("ip", s.ip);
  f.optional("hash", s.hash);
  f.optional("topic", s.topic);
  f("delivered", s.delivered);
});
constexpr json_struct known_senders_json([](auto& f, auto& all) {
  f("senders", all, known_sender_json);
});

}  // namespace

// The hash needs no salt, because a token has 160 random bits, and passwords are never hashed.
credential credential_of(const access::principal* who, std::string_view token) {
  const bool named = who != nullptr && (who->by_token() || who->by == access::proof_kind::node);
  const std::uint64_t hash = access::is_token(token) ? xxh3_64(token) : 0;
  return {named ? who->name : "", static_cast<std::uint32_t>(hash)};
}

env::awaitable<void> known_senders::open(std::string directory) {
  directory_ = std::move(directory);
  const std::string path = directory_ + "/" + senders_name;
  const auto read = [&] { return env::read_file(env_.fs, path, senders_bytes_max); };
  const auto text = co_await env::offload(env_.loop, read);
  if (text ? known_senders_json.read(parse_json(*text), senders_)
           : text.error().code == errc::not_found) {
    co_return;
  }
  env_.log.warn("cannot read the list of recent senders, so they count as new", {{"path", path}});
}

env::awaitable<void> known_senders::save_if_due() {
  const boot_time now = env_.clock.boot();
  const duration pause = has_new_ ? save_new_senders_every : save_senders_every;
  if (!changed_ || saving_ || (!stopped_ && saved_at_ && now - *saved_at_ < pause)) co_return;
  std::erase_if(senders_, [this](const auto& one) { return has_expired(one.second); });
  const std::string text = json_text(known_senders_json.write(senders_)) + "\n";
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

// A sender stays known while its rejections continue, so that its problem outlasts a weekend.
bool known_senders::has_expired(const sender& s) const {
  const wall_time now = env_.clock.now();
  return now - s.delivered > remembered &&
         now - s.rejected > loss::find_kind(known_sender_rejected)->ends_after;
}

void known_senders::end_rejections(const std::string& key, sender& s) {
  if (std::exchange(s.rejected, {}) == wall_time{}) return;
  loss::report_end(env_, known_sender_rejected, key);
}

void known_senders::note_delivery(const sender_id& from) {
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
  s.since_start = true;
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

void known_senders::note_rejection(std::string_view input, const sender_id& from,
                                   std::string_view why, rejection how, std::uint64_t lines) {
  if (stopped_ || how == rejection::unreported) return;
  const auto found = find(from, how);
  const bool is_known = found != senders_.end() && !has_expired(found->second);
  loss::event e{.subject = is_known ? found->first : from.key(),
                .lines = lines,
                .topic = is_known ? found->second.topic : from.topic};
  e.values = {{"sender", e.subject == from.ip ? from.ip : e.subject + " at " + from.ip},
              {"input", std::string(input)},
              {"reason", std::string(why)}};
  loss::report(env_, is_known ? known_sender_rejected : "stranger_rejected", std::move(e));
  if (!is_known) return;
  found->second.rejected = env_.clock.now();
  if (how == rejection::partial) end_rejections(found->first, found->second);
}

}  // namespace oklog::node
