#include "oklog/cluster/abilities.h"

#include <catch2/catch.hpp>

#include "cluster/lone_swim.h"
#include "oklog/cluster/identity.h"

namespace oklog::cluster {

TEST_CASE(
    "K30: a node announces its supported data formats in gossip that older versions can still "
    "parse") {
  member_data d = data_of(1);
  CHECK(abilities_of(d) == abilities{});
  CHECK(line_ports_of(d) == line_ports{});
  CHECK_FALSE(takes_tls(d));
  set_identity(d, {{7, 9}, std::string(cluster_name_bytes_max, 'n')});
  const abilities can{~formats{0}, ~formats{0}};
  const line_ports ports{7651, 7652, 65535};
  set_abilities(d, can);
  set_line_ports(d, ports);
  set_takes_tls(d, true);
  set_documents_known(d, 255);
  set_identity(d, {{8, 9}, std::string(cluster_name_bytes_max, 'm')});
  CHECK(abilities_of(d) == can);
  CHECK(line_ports_of(d) == ports);
  CHECK(takes_tls(d));
  CHECK(documents_known_by(d) == 255);
  CHECK(identity_of(d).cluster == ulid{8, 9});
  CHECK(d.extra.size() <= extra_bytes_max);
  set_abilities(d, {});
  set_line_ports(d, {});
  set_takes_tls(d, false);
  set_documents_known(d, 0);
  CHECK(documents_known_by(d) == 0);
  CHECK_FALSE(takes_tls(d));
  CHECK(abilities_of(d) == abilities{});
  CHECK(line_ports_of(d) == line_ports{});
  CHECK(identity_of(d).cluster == ulid{8, 9});
}

TEST_CASE("abilities: a node reports that it runs as root in one byte that older versions ignore") {
  member_data d = data_of(1);
  set_documents_known(d, documents_known);
  CHECK_FALSE(runs_as_root(d));
  const std::size_t size = d.extra.size();
  set_runs_as_root(d);
  CHECK(runs_as_root(d));
  CHECK(documents_known_by(d) == documents_known);
  CHECK(d.extra.size() == size + 1);
}

TEST_CASE("abilities: a truncated list of supported formats in a gossip message is ignored") {
  member_data d = data_of(1);
  for (const std::string& value : {std::string("\x03\x01\x81", 3), std::string("\x03\x00", 2),
                                   std::string("\x04\x05\x01\x02\x03\x04\x05", 7)}) {
    d.extra = value;
    CHECK(abilities_of(d) == abilities{});
    CHECK(line_ports_of(d) == line_ports{});
  }
}

TEST_CASE(
    "K30: a node counts as up to date if it can read every data format that the cluster uses") {
  CHECK(keeps_up(0, 0));
  CHECK(keeps_up(labels_format, 0));
  CHECK(keeps_up(labels_format, labels_format));
  CHECK_FALSE(keeps_up(0, labels_format));
  CHECK_FALSE(keeps_up(labels_format, labels_format | 2));
}

}  // namespace oklog::cluster
