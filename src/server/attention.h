// Turns a node's status into warnings and notes. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/disk/fill_forecast.h"
#include "oklog/api/status_api.h"
#include "oklog/cluster/member.h"
#include "server/config_state.h"

namespace oklog::node {

api::notice too_few_stores(std::uint64_t alive, std::uint64_t wanted);
// How long an ingester can buffer lines while nothing is consumed.
api::notice room_left(const std::string& node, duration full_in);
// Nothing if all running stores have the same replication factor.
std::optional<api::notice> different_factors(const std::vector<cluster::member>& all);
api::notice clocks_apart(const ulid& store, duration offset, const ulid& node);

// The most urgent first. Missing nodes are listed in `s.answers`, not here.
std::vector<api::notice> attention_of(const api::node_status& s);
std::vector<api::notice> notes_of(const api::node_status& s);
// Adds a note if the store's disk cannot hold `limit` bytes, even without other programs' files.
void add_size_limit_note(std::uint64_t limit, const api::disk_status& disk,
                         std::vector<api::notice>& notes);
std::vector<api::notice> config_notices(const config_state& state);

// Adds an alias for each notice whose code was split off from a released code that still applies.
void add_older_codes(std::vector<api::notice>& notices);

}  // namespace oklog::node
