#include "oklog/cluster/member.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "oklog/base/bytes.h"
#include "oklog/cluster/abilities.h"
#include "oklog/cluster/bucket_choice.h"
#include "oklog/cluster/identity.h"
#include "oklog/cluster/node_name.h"

namespace oklog::cluster {

std::string_view name(role r) {
  switch (r) {
    case role::ingest:
      return "ingest";
    case role::store:
      return "store";
    case role::ingeststore:
      return "ingeststore";
  }
  return "unknown";
}

std::string_view name(state s) {
  switch (s) {
    case state::alive:
      return "alive";
    case state::suspect:
      return "suspect";
    case state::dead:
      return "dead";
    case state::left:
      return "left";
  }
  return "unknown";
}

// member_data::extra is a sequence of fields, each `tag u8, length u8, value`. Unknown tags come
// from newer versions, and are preserved.
//
//   1 id of the cluster, 2 its name          identity.h
//   3 what it can read and what is in force  abilities.h
//   4 where it takes lines                   abilities.h
//   5 its ports take TLS                     abilities.h
//   6 which documents it knows               abilities.h
//   7 its name                               node_name.h
//   8 its bucket                             bucket_choice.h
//   9 its offer of a cluster ID              identity.h
//  10 the same, while it waits for a peer    identity.h

namespace {

// The tag holds `awaits_peers`, because the field may take no more space than a cluster ID.
constexpr char offer_tag = 9;
constexpr char waiting_offer_tag = 10;

void put_field(std::string& extra, char tag, std::string_view value) {
  extra.push_back(tag);
  extra.push_back(static_cast<char>(value.size()));
  extra.append(value);
}

// Calls see(tag, value) for each field; what follows a field that is cut off is not read.
template <class Fn>
void for_each_field(std::string_view extra, Fn see) {
  while (extra.size() >= 2) {
    const auto size = static_cast<std::uint8_t>(extra[1]);
    if (extra.size() - 2 < size) return;
    see(extra[0], extra.substr(2, size));
    extra.remove_prefix(2U + size);
  }
}

// Names must be safe to show on a terminal.
bool printable_word(std::string_view name) {
  return std::all_of(name.begin(), name.end(), [](char c) { return c > ' ' && c < 0x7f; });
}

std::string_view field_of(const member_data& d, char tag) {
  std::string_view found;
  for_each_field(d.extra, [&](char is, std::string_view value) {
    if (is == tag) found = value;
  });
  return found;
}

void drop_offer_if_full(member_data& d) {
  if (d.extra.size() <= extra_bytes_max) return;
  std::string extra;
  for_each_field(d.extra, [&extra](char tag, std::string_view value) {
    if (tag != offer_tag && tag != waiting_offer_tag) put_field(extra, tag, value);
  });
  d.extra = std::move(extra);
}

// An empty value removes the field.
void set_field(member_data& d, char tag, std::string_view value) {
  std::string extra;
  for_each_field(d.extra, [&](char is, std::string_view other) {
    if (is != tag) put_field(extra, is, other);
  });
  if (!value.empty()) put_field(extra, tag, value);
  d.extra = std::move(extra);
  drop_offer_if_full(d);
}

}  // namespace

namespace {

constexpr char id_tag = 1;
constexpr char name_tag = 2;
constexpr std::size_t id_bytes = 16;

}  // namespace

identity identity_of(const member_data& d) {
  identity who;
  for_each_field(d.extra, [&who](char tag, std::string_view value) {
    if (tag == id_tag && value.size() == id_bytes) {
      who.cluster.hi = get_int<std::uint64_t>(value.data());
      who.cluster.lo = get_int<std::uint64_t>(value.data() + 8);
    } else if (tag == name_tag && check_cluster_name(value)) {
      who.name = value;
    }
  });
  return who;
}

void set_identity(member_data& d, const identity& who) {
  std::string extra;
  if (who.cluster != ulid{}) {
    std::string id;
    put_int(id, who.cluster.hi);
    put_int(id, who.cluster.lo);
    put_field(extra, id_tag, id);
  }
  if (!who.name.empty()) put_field(extra, name_tag, who.name);
  for_each_field(d.extra, [&extra](char tag, std::string_view value) {
    if (tag != id_tag && tag != name_tag) put_field(extra, tag, value);
  });
  d.extra = std::move(extra);
  drop_offer_if_full(d);
}

id_offer id_offer_of(const member_data& d) {
  id_offer offer;
  offer.awaits_peers = !field_of(d, waiting_offer_tag).empty();
  const std::string_view value = field_of(d, offer.awaits_peers ? waiting_offer_tag : offer_tag);
  if (value.size() >= id_bytes) {
    offer.lone_id.hi = get_int<std::uint64_t>(value.data());
    offer.lone_id.lo = get_int<std::uint64_t>(value.data() + 8);
  }
  return offer;
}

void set_id_offer(member_data& d, const id_offer& offer) {
  std::string value;
  if (offer.lone_id != ulid{}) {
    put_int(value, offer.lone_id.hi);
    put_int(value, offer.lone_id.lo);
  } else if (offer.awaits_peers) {
    value.push_back(0);
  }
  set_field(d, offer.awaits_peers ? offer_tag : waiting_offer_tag, "");
  set_field(d, offer.awaits_peers ? waiting_offer_tag : offer_tag, value);
}

ulid oldest_lone_id(std::span<const member> members) {
  ulid oldest;
  for (const member& m : members) {
    const ulid id = id_offer_of(m.data).lone_id;
    if (id != ulid{} && (oldest == ulid{} || id < oldest)) oldest = id;
  }
  return oldest;
}

std::string format(const identity& who) {
  const std::string id = who.cluster == ulid{} ? "no id yet" : format(who.cluster);
  return who.name.empty() ? id : id + " (" + who.name + ")";
}

result<> check_cluster_name(std::string_view name) {
  if (name.size() > cluster_name_bytes_max) {
    return fail(errc::invalid,
                "at most " + std::to_string(cluster_name_bytes_max) + " characters are allowed");
  }
  if (!printable_word(name)) {
    return fail(errc::invalid,
                "the name may contain only letters, digits and punctuation, without spaces");
  }
  return {};
}

cluster_relation compare(const identity& ours, const identity& theirs, bool remembered) {
  const bool both_named = !ours.name.empty() && !theirs.name.empty();
  if (both_named && ours.name != theirs.name) return cluster_relation::foreign;
  if (theirs.cluster == ulid{} || theirs.cluster == ours.cluster) return cluster_relation::same;
  if (ours.cluster == ulid{}) return cluster_relation::joins;
  if (!remembered) return cluster_relation::foreign;
  return theirs.cluster < ours.cluster ? cluster_relation::joins : cluster_relation::same;
}

namespace {

constexpr char abilities_tag = 3;  // reads varint, in force varint
constexpr char ports_tag = 4;      // fast u16, durable u16, bulk u16
constexpr char tls_tag = 5;        // one byte, 1
constexpr char documents_tag = 6;  // one byte, followed by 1 if the node runs as root
constexpr char bucket_tag = 8;     // place u32, times u16

}  // namespace

abilities abilities_of(const member_data& d) {
  bytes_reader in(field_of(d, abilities_tag));
  abilities can;
  can.reads = static_cast<formats>(in.take_varint());
  can.in_force = static_cast<formats>(in.take_varint());
  return in.ok() ? can : abilities{};
}

void set_abilities(member_data& d, const abilities& can) {
  std::string value;
  put_varint(value, can.reads);
  put_varint(value, can.in_force);
  set_field(d, abilities_tag, can == abilities{} ? "" : value);
}

line_ports line_ports_of(const member_data& d) {
  bytes_reader in(field_of(d, ports_tag));
  line_ports ports;
  ports.fast = in.take_int<std::uint16_t>();
  ports.durable = in.take_int<std::uint16_t>();
  ports.bulk = in.take_int<std::uint16_t>();
  return in.ok() ? ports : line_ports{};
}

void set_line_ports(member_data& d, const line_ports& ports) {
  std::string value;
  put_int(value, ports.fast);
  put_int(value, ports.durable);
  put_int(value, ports.bulk);
  set_field(d, ports_tag, ports == line_ports{} ? "" : value);
}

bool takes_tls(const member_data& d) {
  return field_of(d, tls_tag) == "\1";
}

void set_takes_tls(member_data& d, bool takes) {
  set_field(d, tls_tag, takes ? "\1" : "");
}

std::uint8_t documents_known_by(const member_data& d) {
  const std::string_view value = field_of(d, documents_tag);
  return value.empty() ? 0 : static_cast<std::uint8_t>(value.front());
}

void set_documents_known(member_data& d, std::uint8_t number) {
  set_field(d, documents_tag, number == 0 ? "" : std::string(1, static_cast<char>(number)));
}

// The longest names leave only one byte free, which is too little for a field of its own.
bool runs_as_root(const member_data& d) {
  const std::string_view value = field_of(d, documents_tag);
  return value.size() > 1 && value[1] == 1;
}

void set_runs_as_root(member_data& d) {
  set_field(d, documents_tag, std::string{static_cast<char>(documents_known_by(d)), 1});
}

std::optional<bucket_choice> bucket_choice_of(const member_data& d) {
  bytes_reader in(field_of(d, bucket_tag));
  bucket_choice choice;
  choice.place = in.take_int<std::uint32_t>();
  choice.times = in.take_int<std::uint16_t>();
  if (!in.ok()) return std::nullopt;
  return choice;
}

void set_bucket_choice(member_data& d, const bucket_choice& choice) {
  std::string value;
  put_int(value, choice.place);
  put_int(value, choice.times);
  set_field(d, bucket_tag, value);
}

namespace {

constexpr char node_name_tag = 7;
constexpr std::size_t node_name_bytes_max = 64;
constexpr std::size_t names_bytes_max = 72;  // both names together

std::size_t node_name_room(std::string_view cluster_name) {
  return std::min(node_name_bytes_max, names_bytes_max - cluster_name.size());
}

}  // namespace

std::string node_name_of(const member_data& d) {
  const std::string_view name = field_of(d, node_name_tag);
  return printable_word(name) ? std::string(name) : "";
}

void set_node_name(member_data& d, std::string_view name) {
  set_field(d, node_name_tag, name);
}

result<> check_node_name(std::string_view name, std::string_view cluster_name) {
  if (name.empty()) return fail(errc::invalid, "the name is empty");
  const std::size_t room = node_name_room(cluster_name);
  if (name.size() > room) {
    return fail(errc::invalid, "at most " + std::to_string(room) + " characters are allowed");
  }
  if (!printable_word(name)) {
    return fail(errc::invalid,
                "the name may contain only letters, digits and punctuation, without spaces");
  }
  return {};
}

std::string node_name_from(std::string_view machine, std::string_view cluster_name) {
  if (!printable_word(machine)) return "";
  const std::size_t room = node_name_room(cluster_name);
  if (machine.size() > room) machine = machine.substr(0, machine.find('.'));
  // Similar host names usually differ at the end.
  if (machine.size() > room) machine.remove_prefix(machine.size() - room);
  return std::string(machine);
}

}  // namespace oklog::cluster
