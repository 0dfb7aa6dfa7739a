// Passes log formats around as their definitions (see log_format::definition()). Queries carry them
// to other nodes, and drop rules and erasures save them (rules K59 and E21). This code does no I/O.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/formats/format_set.h"
#include "oklog/query/query.h"

namespace oklog {

// The repeatable parameter that holds one definition. Clients cannot set it.
inline constexpr std::string_view definition_parameter = "format_definition";

std::vector<std::string> definitions_of(std::span<const format_ptr> formats);
// Returns the values of `definition_parameter`.
std::vector<std::string> definitions_in(const parameters& params);
// Fails with `invalid` if this version cannot read one of the definitions.
result<std::vector<format_ptr>> parse_definitions(const std::vector<std::string>& definitions);

// Returns the definitions of all formats, including built-in ones, that can affect the conditions
// of the query or the values of `grouping_field`.
std::vector<std::string> definitions_used_by(const query& q, std::string_view grouping_field = {});
// Makes the query use these definitions and no other formats, not even the built-in ones.
result<> bind_definitions(query& q, const std::vector<std::string>& definitions);

// Returns the parameters from which bind_peer_formats() restores the query's formats.
parameters formats_for_peer(const query& q);
result<> bind_peer_formats(query& q, const parameters& params);

}  // namespace oklog
