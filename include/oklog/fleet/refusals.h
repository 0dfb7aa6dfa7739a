// The refusals of documents that the page translates. Codes and the names of values never change;
// the English may be reworded. tests/data/node_codes.json lists them for the page's tests.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/base/result.h"

namespace oklog::fleet {

using refusal_values = std::map<std::string, std::string, std::less<>>;

struct refusal_template {
  std::string_view code;
  std::string_view text;  // {name} stands for a value; it ends with words

  // An error of errc::invalid. REQUIRES: a value for each name.
  error with(const refusal_values& values) const;
};

inline constexpr refusal_template invalid_tag{"invalid_tag",
                                              "{member}: \"{tag}\" is no tag; it has up to 64 "
                                              "letters, digits and _ . : / - and begins with a "
                                              "letter or digit; \"web+eu\" are those with both"};
inline constexpr refusal_template invalid_host{
    "invalid_host", "{member}: \"{host}\" is no host; expected names such as \"web1\" or \"db*\""};
inline constexpr refusal_template share_cannot_grow{
    "share_cannot_grow",
    "the share of agents cannot grow while version {version} does not work on some of those that "
    "have it ({who}): write a version that does, with the same share, or forget these agents"};

inline constexpr std::array refusal_templates{invalid_tag, invalid_host, share_cannot_grow};

struct coded_refusal {
  std::string_view code;
  refusal_values values;
};
// The inverse of with(), since an error carries only its sentence. Empty for all other errors.
std::optional<coded_refusal> identify_refusal(const error& e);

}  // namespace oklog::fleet
